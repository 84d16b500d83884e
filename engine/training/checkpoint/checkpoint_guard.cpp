#include "engine/training/checkpoint/checkpoint_guard.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "engine/base/atomic_file.h"
#include "engine/base/text.h"
#include "engine/results/answer.h"
#include "engine/results/learning_checks.h"
#include "engine/training/checkpoint/earlier_model.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

bool isOneFile(const std::string& a, const std::string& b) {
    std::error_code missing;
    return std::filesystem::equivalent(a, b, missing);
}

void removeIfNamed(const std::string& file) {
    std::error_code ignored;
    if (!file.empty()) std::filesystem::remove(file, ignored);
}

bool hasFiniteWeights(const Checkpoint& checkpoint) {
    const auto isFinite = [](const RankState& state) {
        const std::vector<float>* weights = findFloats(state, "weights");
        return !weights || areFinite(*weights);
    };
    return areFinite(checkpoint.finalWeights) && isFinite(checkpoint.states.common) &&
           std::ranges::all_of(checkpoint.states.own, isFinite);
}

}  // namespace

CheckpointGuard::CheckpointGuard(const CheckpointRule& rule, const ModelSpec& model, const TrainedWith& data,
                                 std::function<bool()> hasDiverged, CheckpointFiles::Tell tell)
    : file_(rule.take ? std::string() : rule.file),
      resumesFile_(isOneFile(rule.file, rule.resumedFile)),
      hasDiverged_(std::move(hasDiverged)),
      tell_(std::move(tell)) {
    if (!holdsWork(file_)) return;
    earlier_.open(file_, std::ios::binary);
    if (!resumesFile_) inspectEarlier(model, data);
}

void CheckpointGuard::inspectEarlier(const ModelSpec& model, const TrainedWith& data) {
    const auto earlier = readCheckpoint(file_);
    if (!earlier) return;
    if (earlier->stepsDone == 0) return earlier_.close();
    earlierSteps_ = earlier->stepsDone;
    const RunSpec& spec = earlier->spec;
    const std::string length = counted(earlier->stepsDone, traitsOf(spec).hasClients() ? "round" : "step");
    if (hasFinished(*earlier)) {
        isSameTask_ =
            isSameTask(spec.model, {spec.name, spec.data, spec.seed, {}, earlier->schema}, model, data);
        if (isSameTask_)
            tell_(Notice::Kind::Information,
                  "If this run finishes well, it will replace the checkpoint of a "
                  "finished run of " +
                      length + " in " + file_ + ".");
        return;
    }
    keptAs_ = keepAs(file_, newFileNameAtStep(file_, earlier->stepsDone));
    isKeptForGood_ = !keptAs_.empty();
    tell_(Notice::Kind::Warning,
          file_ + " already holds an unfinished run of " + length + ", which this run does not continue. " +
              (keptAs_.empty() ? "It cannot be kept beside the new checkpoint, so copy it now."
                               : "It is kept as " + keptAs_ +
                                     ". To continue it, stop this run and repeat the command with --resume " +
                                     keptAs_ + "."));
}

Result<std::string> CheckpointGuard::write(const std::string& file, const Checkpoint& checkpoint) {
    if (hasDiverged_() || !hasFiniteWeights(checkpoint)) return writeDiverged(file, checkpoint);
    // The second name is given now, so that the earlier file also survives a crash of this run.
    if (file == file_ && earlier_.is_open() && !resumesFile_ && keptAs_.empty())
        keptAs_ = keepAs(file_,
                         earlierSteps_ ? newFileNameAtStep(file_, *earlierSteps_) : newNameForEarlier(file_));
    if (Problems problems = writeCheckpoint(file, checkpoint); !problems.empty()) return problems;
    if (file == file_) ownSteps_ = checkpoint.stepsDone;
    return file;
}

Result<std::string> CheckpointGuard::writeDiverged(const std::string& file, const Checkpoint& checkpoint) {
    const bool isRuleFile = file == file_;
    if (isRuleFile) restoreEarlier();
    const bool goesBeside = holdsWork(file) && file != divergedFile_;
    const std::string target = goesBeside ? newFileNameAtStep(file, checkpoint.stepsDone) : file;
    if (Problems problems = writeCheckpoint(target, checkpoint); !problems.empty()) return problems;
    if (goesBeside && (!isRuleFile || divergedFile_.empty()))
        tell_(Notice::Kind::Warning,
              "Training diverged, so this run's state is saved beside " + file + " instead of replacing it.");
    if (!isRuleFile) return target;
    // One diverged state is enough, however many periodic checkpoints follow.
    if (divergedFile_ != target) removeIfNamed(std::exchange(divergedFile_, target));
    return target;
}

Problems CheckpointGuard::copyEarlierTo(const std::string& file) {
    constexpr std::size_t kBlockBytes = 1 << 20;
    std::vector<char> block(kBlockBytes);
    AtomicFile out(file);
    while (earlier_.read(block.data(), std::ssize(block)).gcount() > 0)
        out.write(std::as_bytes(std::span(block).first(static_cast<std::size_t>(earlier_.gcount()))));
    const bool isRead = !earlier_.bad();
    earlier_.close();
    if (!isRead) return {{file_, "can no longer be read"}};
    return out.finish();
}

void CheckpointGuard::restoreEarlier() {
    if (!ownSteps_ || !earlier_.is_open()) return;
    const std::int64_t steps = *ownSteps_;
    const std::string own = keepAs(file_, newFileNameAtStep(file_, steps));
    if (const Problems problems = copyEarlierTo(file_); !problems.empty())
        return tell_(Notice::Kind::Warning,
                     "The checkpoint from before this run could not be restored: " + textOf(problems));
    ownSteps_.reset();
    if (!isKeptForGood_) removeIfNamed(std::exchange(keptAs_, {}));
    std::string text = "Training diverged, so " + file_ + " again holds the checkpoint from before this run.";
    if (!own.empty())
        text += " This run's checkpoint after " + counted(steps, "step") + " is kept as " + own + ".";
    tell_(Notice::Kind::Warning, std::move(text));
}

void CheckpointGuard::conclude(const Report& report, std::int64_t resumedSteps) {
    if (report.signs.diverged) return restoreEarlier();
    if (!ownSteps_ || !earlier_.is_open() || isKeptForGood_) return;
    std::string why = isSameTask_ ? whyPoorReplacement(report) : kOtherTaskClause;
    if (resumesFile_) {
        // A checkpoint need not have been evaluated.
        const bool hasFallen = hasFallenSince(report, resumedSteps);
        if (!hasFallen && !RunEnding::of(report).learntNothing) return;
        why = hasFallen ? "this run has made the model much worse" : "this run ends no better than guessing";
        keptAs_ = newFileNameAtStep(file_, resumedSteps);
        if (const Problems problems = copyEarlierTo(keptAs_); !problems.empty())
            return tell_(Notice::Kind::Warning,
                         "The resumed checkpoint could not be kept: " + textOf(problems));
    }
    if (why.empty()) return removeIfNamed(keptAs_);
    if (!keptAs_.empty()) tell_(Notice::Kind::Warning, keptSentence(file_, keptAs_, why));
}

}  // namespace rondo
