#include "engine/training/checkpoint/checkpoint_guard.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ranges>
#include <utility>

#include "engine/base/atomic_file.h"
#include "engine/base/format_text.h"
#include "engine/base/text.h"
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

Problems replaceByCopy(const std::string& file, const std::string& source) {
    constexpr std::size_t kBlockBytes = 1 << 20;
    std::vector<char> block(kBlockBytes);
    std::ifstream in(source, std::ios::binary);
    AtomicFile out(file);
    while (in.read(block.data(), std::ssize(block)).gcount() > 0)
        out.write(std::as_bytes(std::span(block).first(static_cast<std::size_t>(in.gcount()))));
    if (in.bad() || !in.eof()) return {{source, "can no longer be read"}};
    return out.finish();
}

bool isStillHeld(const HeldCheckpoint& held) {
    return !held.checksum.empty() && checksumOfCheckpoint(held.file) == held.checksum;
}

/// A run that is killed between giving a second name and replacing the file leaves that name behind.
std::string secondNameAtStep(const std::string& file, std::int64_t step) {
    const std::filesystem::path path(file);
    const std::filesystem::path usual = path.parent_path() / formatText("{}-step-{}{}", path.stem().string(),
                                                                        step, path.extension().string());
    std::error_code unknown;
    const bool isLeftOver = isOneFile(file, usual.string()) && !std::filesystem::is_symlink(usual, unknown) &&
                            std::filesystem::hard_link_count(usual, unknown) > 1;
    return isLeftOver ? usual.string() : keepAs(file, newFileNameAtStep(file, step));
}

}  // namespace

CheckpointGuard::CheckpointGuard(const CheckpointRule& rule, const Run& run,
                                 std::function<bool()> hasDiverged, CheckpointFiles::Tell tell)
    : file_(rule.take ? std::string() : rule.file),
      resumesFile_(isOneFile(rule.file, rule.resumedFile)),
      isPeriodic_(rule.every > 0),
      mainScore_(mainScoreFor(run.data.schema && run.data.schema->target)),
      hasDiverged_(std::move(hasDiverged)),
      tell_(std::move(tell)) {
    if (holdsWork(file_)) inspectFound(run);
}

void CheckpointGuard::inspectFound(const Run& run) {
    const Result<Checkpoint> checkpoint = readCheckpoint(file_);
    if (!checkpoint) {
        found_ = Found{.whyKept = "it is not a checkpoint"};
        return;
    }
    if (checkpoint->stepsDone == 0) return;
    const RunSpec& spec = checkpoint->spec;
    found_ = Found{.steps = checkpoint->stepsDone};
    if (!resumesFile_ && !hasFinished(*checkpoint))
        return keepUnfinished(counted(checkpoint->stepsDone, traitsOf(spec).hasClients() ? "round" : "step"));
    const TrainedWith earlier{spec.name, spec.data, spec.seed, {}, checkpoint->schema};
    if (!resumesFile_ && !isSameTask(spec.model, earlier, run.model, run.data)) {
        found_->whyKept = kOtherTaskClause;
        return;
    }
    if (spec.weights.modelled) return found_.reset();  // It has no weights to lose.

    const CheckpointNotes notes = checkpointNotesIn(file_);
    found_->best = notes.best;
    // Another seed draws a test set that the earlier model may have been trained on.
    if (!notes.best && (resumesFile_ || spec.seed == run.data.seed)) found_->best = run.score(*checkpoint);
    takeOverHeld(notes.held);
    if (!found_->best && !resumesFile_) found_->whyKept = kUnknownScoreClause;
}

void CheckpointGuard::keepUnfinished(const std::string& length) {
    const std::string kept = keepCurrent(*found_->steps);
    const std::string situation =
        file_ + " already holds an unfinished run of " + length + ", which this run does not continue. ";
    if (kept.empty()) {
        found_->whyKept = "its run is unfinished";
        return tell_(Notice::Kind::Warning,
                     situation + "It cannot be kept beside the new checkpoint, so move it now.");
    }
    tell_(Notice::Kind::Warning, situation + "It is kept as " + kept +
                                     ". To continue it, stop this run and repeat the command with --resume " +
                                     kept + ".");
}

void CheckpointGuard::takeOverHeld(const std::vector<HeldCheckpoint>& held) {
    const std::optional<TestScore> score = found_->best;
    for (const HeldCheckpoint& earlier : held) {
        // Without any scores, the checkpoints of one job replace each other like periodic ones.
        const bool isSuperseded =
            score ? whyNotAsGood(score, earlier.best, mainScore_).empty() : resumesFile_ && !earlier.best;
        if (isSuperseded && score) found_->best = bestOf(*found_->best, *earlier.best);
        if (!isStillHeld(earlier)) continue;
        if (isSuperseded)
            removeIfNamed(earlier.file);
        else
            held_.push_back(earlier);
    }
}

std::string CheckpointGuard::keepCurrent(std::int64_t steps) {
    std::string kept = secondNameAtStep(file_, steps);
    if (found_ && !ownSteps_ && !kept.empty()) {
        std::erase_if(held_, [&](const HeldCheckpoint& held) { return held.file == kept; });
        found_->keptAs = kept;
        found_->isKeptForGood = true;
    }
    return kept;
}

Problems CheckpointGuard::secureFound() {
    if (!found_ || !found_->keptAs.empty() || !holdsWork(file_)) return {};
    const std::string kept =
        found_->steps ? secondNameAtStep(file_, *found_->steps) : keepAs(file_, newNameForEarlier(file_));
    if (kept.empty()) return {unkeptProblem(file_)};
    found_->keptAs = kept;
    found_->isKeptForGood = !found_->whyKept.empty();
    if (found_->isKeptForGood) {
        tell_(Notice::Kind::Warning, keptSentence(file_, kept, found_->whyKept));
        return {};
    }
    held_.push_back({kept, checksumOfCheckpoint(kept), found_->best});
    if (isPeriodic_) announce(held_.back());
    return {};
}

void CheckpointGuard::announce(const HeldCheckpoint& held) const {
    tell_(Notice::Kind::Information,
          "The earlier " + file_ + " is kept as " + held.file + " until a model scores about as well.");
}

Result<std::string> CheckpointGuard::write(const std::string& file, const Checkpoint& checkpoint) {
    if (hasDiverged_() || !hasFiniteWeights(checkpoint)) return writeDiverged(file, checkpoint);
    const bool isRuleFile = file == file_;
    Problems problems = isRuleFile ? secureFound() : Problems();
    if (problems.empty())
        problems = writeCheckpoint(file, checkpoint,
                                   isRuleFile ? toMetadata({.held = held_}) : CheckpointMetadata());
    if (!problems.empty()) return problems;
    if (isRuleFile) ownSteps_ = checkpoint.stepsDone;
    return file;
}

Result<std::string> CheckpointGuard::writeDiverged(const std::string& file, const Checkpoint& checkpoint) {
    const bool isRuleFile = file == file_;
    if (isRuleFile) restoreFound();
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

void CheckpointGuard::restoreFound() {
    if (!ownSteps_ || !found_ || found_->keptAs.empty()) return;
    const Found found = *std::exchange(found_, std::nullopt);
    const std::int64_t steps = *ownSteps_;
    const std::string own = keepAs(file_, newFileNameAtStep(file_, steps));
    if (const Problems problems = replaceByCopy(file_, found.keptAs); !problems.empty())
        return tell_(Notice::Kind::Warning, "The checkpoint from before this run is kept as " + found.keptAs +
                                                ", but could not be restored: " + textOf(problems));
    ownSteps_.reset();
    if (!found.isKeptForGood) removeIfNamed(found.keptAs);
    std::string text = "Training diverged, so " + file_ + " again holds the checkpoint from before this run.";
    if (!own.empty())
        text += " This run's checkpoint after " + counted(steps, "step") + " is kept as " + own + ".";
    tell_(Notice::Kind::Warning, std::move(text));
}

void CheckpointGuard::conclude(const Report& report) {
    if (report.signs.diverged) return restoreFound();
    if (!ownSteps_ || !holdsWork(file_)) return;
    if (!hasWrittenFinal_ || !divergedFile_.empty() || report.status == RunState::Failed) {
        if (!isPeriodic_ && !held_.empty()) announce(held_.back());
        return;
    }
    const std::optional<TestScore> score = testScoreOf(report);
    CheckpointNotes notes{.best = score};
    std::vector<std::string> dispensable;
    for (const HeldCheckpoint& held : held_ | std::views::filter(isStillHeld)) {
        if (const std::string why = whyNotAsGood(score, held.best, mainScore_); !why.empty()) {
            tell_(Notice::Kind::Warning, keptSentence(file_, held.file, why));
            continue;
        }
        notes.best = bestOf(*notes.best, *held.best);
        dispensable.push_back(held.file);
    }
    // The last checkpoint is written before its evaluation, which a second Ctrl-C may cut short. If this
    // fails, the file is scored when the next run finds it.
    if (score || !held_.empty()) replaceCheckpointMetadata(file_, toMetadata(notes));
    std::ranges::for_each(dispensable, removeIfNamed);
}

}  // namespace rondo
