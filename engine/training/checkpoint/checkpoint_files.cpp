#include "engine/training/checkpoint/checkpoint_files.h"

#include <algorithm>
#include <exception>
#include <filesystem>

#include "engine/base/text.h"
#include "engine/training/checkpoint/checkpoint_guard.h"
#include "engine/training/checkpoint/sharded_state.h"

namespace rondo {

CheckpointWriter::CheckpointWriter(CheckpointGuard& guard, std::function<void(const Outcome&)> report)
    : guard_(guard), report_(std::move(report)) {}

CheckpointWriter::~CheckpointWriter() {
    {
        const std::lock_guard lock(mutex_);
        closing_ = true;
        changed_.notify_all();
    }
    if (thread_.joinable()) thread_.join();
}

void CheckpointWriter::write(const std::string& file, bool asked, Checkpoint checkpoint) {
    const std::lock_guard lock(mutex_);
    const auto earlier =
        std::find_if(waiting_.begin(), waiting_.end(), [&](const Job& job) { return job.file == file; });
    if (earlier == waiting_.end()) {
        waiting_.push_back({file, asked, std::move(checkpoint)});
    } else {
        earlier->asked = earlier->asked || asked;
        earlier->checkpoint = std::move(checkpoint);
    }
    if (!thread_.joinable()) thread_ = std::thread([this] { serve(); });
    changed_.notify_all();
}

void CheckpointWriter::settle() const {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return waiting_.empty() && !writing_; });
}

void CheckpointWriter::serve() {
    for (;;) {
        Job job;
        {
            std::unique_lock lock(mutex_);
            writing_ = false;
            changed_.notify_all();
            changed_.wait(lock, [&] { return closing_ || !waiting_.empty(); });
            if (waiting_.empty()) return;
            job = std::move(waiting_.front());
            waiting_.pop_front();
            writing_ = true;
        }
        Outcome outcome{job.file, job.checkpoint.stepsDone, job.asked, {}};
        try {
            const Result<std::string> written = guard_.write(job.file, job.checkpoint);
            if (written)
                outcome.file = *written;
            else
                outcome.problems = written.problems();
        } catch (const std::exception& error) {
            outcome.problems = {{job.file, error.what()}};
        }
        report_(outcome);
    }
}

CheckpointFiles::CheckpointFiles(const CheckpointRule& rule, bool dataAsFirstEdition,
                                 std::vector<float> initialWeights, std::shared_ptr<CheckpointGuard> guard,
                                 Tell tell)
    : rule_(rule),
      dataAsFirstEdition_(dataAsFirstEdition),
      initialWeights_(std::move(initialWeights)),
      guard_(std::move(guard)),
      tell_(std::move(tell)) {
    writer_.emplace(*guard_, [this](const CheckpointWriter::Outcome& outcome) { report(outcome); });
}

void CheckpointFiles::complete(Checkpoint& checkpoint) const {
    checkpoint.dataAsFirstEdition = dataAsFirstEdition_;
    checkpoint.initialWeights = initialWeights_;
    checkpoint.schema = schema_;
    checkpoint.libTorch = libTorch_;
    checkpoint.input = input_;
    if (input_) joinShards(checkpoint, *input_);
}

void CheckpointFiles::writeAfterLoss(Checkpoint checkpoint, std::int64_t first, bool complete) {
    writer_->settle();
    std::optional<std::int64_t> saved = stepsInRuleFile_;
    if (!saved && guard_->resumesFile()) saved = first;
    if (rule_.take || checkpoint.stepsDone <= saved.value_or(first)) return;
    if (!complete) {
        const std::string kept = saved ? guard_->keepCurrent(*saved) : "";
        if (saved && kept.empty()) return;
        tell_(Notice::Kind::Warning,
              "The last checkpoint has the model after " + counted(checkpoint.stepsDone, "step") +
                  ", but not the state that was on the workers, such as the optimiser's. That restarts from "
                  "zero on resuming." +
                  (saved ? " The complete checkpoint before it is kept as " + kept + "." : ""));
    }
    write({.file = rule_.file, .asked = true}, std::move(checkpoint));
}

void CheckpointFiles::end(const std::vector<Save>& open, bool failed,
                          FunctionRef<std::optional<Checkpoint>()> atEnd) {
    std::vector<std::string> files;
    for (const Save& save : open)
        if (save.asked) files.push_back(save.file);
    if (!rule_.file.empty() && !failed) files.push_back(rule_.file);
    std::optional<Checkpoint> last;
    if (unchanged_) {
        last = *unchanged_;
        std::erase_if(files, [this](const std::string& file) {
            std::error_code missing;
            return std::filesystem::equivalent(file, rule_.resumedFile, missing);
        });
    } else if (!files.empty() && !failed) {
        last = atEnd();
        if (last) complete(*last);
    }
    if (last && rule_.take) return rule_.take(*std::move(last));
    for (const std::string& file : files)
        if (last)
            writer_->write(file, true, *last);
        else
            tell_(Notice::Kind::Warning,
                  "No checkpoint was written to " + file + ", because the ranks ended at different steps.");
    writer_.reset();
    if (last && lastProblem_.empty()) guard_->markLastAsFinal();
    if (rule_.file.empty() || failed || !rule_.onFailure) return;
    // The rule's file was written last.
    if (!last)
        rule_.onFailure(rule_.file + ": not written, because the ranks ended at different steps");
    else if (!lastProblem_.empty())
        rule_.onFailure(lastProblem_);
}

std::string CheckpointFiles::latest() const {
    writer_->settle();
    const std::lock_guard lock(mutex_);
    return latest_;
}

void CheckpointFiles::report(const CheckpointWriter::Outcome& outcome) {
    const std::string problem = textOf(outcome.problems);
    if (problem.empty()) {
        const std::lock_guard lock(mutex_);
        latest_ = outcome.file;
        if (outcome.file == rule_.file) stepsInRuleFile_ = outcome.stepsDone;
    }
    const std::string steps = counted(outcome.stepsDone, "step");
    if (!problem.empty() && (outcome.asked || problem != lastProblem_))
        tell_(Notice::Kind::Warning, "The checkpoint after " + steps + " could not be written: " + problem);
    else if (problem.empty() && outcome.asked)
        tell_(Notice::Kind::Information, "Checkpoint after " + steps + ": " + outcome.file);
    lastProblem_ = problem;
}

}  // namespace rondo
