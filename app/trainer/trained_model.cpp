#include "app/trainer/trained_model.h"

#include <filesystem>

#include "app/trainer/model_file.h"
#include "engine/base/atomic_file.h"
#include "engine/base/text_file.h"
#include "engine/training/checkpoint/earlier_model.h"
#include "engine/training/checkpoint/model_data.h"

namespace rondo::cli {

namespace {

TrainedWith trainedWithOf(const TrainingResult& result) {
    const RunSpec& spec = result.report.spec;
    return {spec.name, spec.data, spec.seed, {}, result.report.data};
}

/// A checkpoint never counts, because weights would replace its optimiser state.
bool holdsSameTask(const std::string& file, const TrainingResult& result) {
    const RunSpec& spec = result.report.spec;
    if (!modelKindOf(file).empty()) {
        constexpr std::size_t kMaxExportBytes = std::size_t{2} << 30;
        const auto bytes = readBytes(file, kMaxExportBytes, "a model");
        return bytes && bytes->find(originOf(spec.model, spec.data, result.report.data)) != std::string::npos;
    }
    if (const auto opened = TensorFile::open(file); !opened || isCheckpoint(*opened)) return false;
    try {
        const SavedModel earlier = readModel(file);
        return earlier.trained &&
               isSameTask(earlier.spec, *earlier.trained, spec.model, trainedWithOf(result));
    } catch (const BadInput&) {
        return false;
    }
}

Result<std::string> writeModelOfBadRun(const std::string& file, const TrainingResult& result) {
    const bool failed = result.report.status == RunState::Failed;
    const std::int64_t step = failed ? result.weightsStep : result.report.steps;
    const std::string target = holdsWork(file) ? newFileNameAtStep(file, step) : file;
    if (Problems problems = writeModel(target, result); !problems.empty()) return problems;
    if (failed)
        return "The run failed. Its last complete model, from step " + std::to_string(step) +
               ", is saved in " + target + ".";
    if (target == file) return std::string();
    return "Training diverged, so " + file + " is unchanged. The diverged model is saved in " + target + ".";
}

}  // namespace

Problems writeModel(const std::string& file, const TrainingResult& result) {
    const std::string_view kind = modelKindOf(file);
    const RunSpec& spec = result.report.spec;
    TrainedWith trained = trainedWithOf(result);
    if (kind.empty() || kind == "c")
        trained.ranges = rangesAfter(result.model, result.weights, result.firstSamples);
    if (kind.empty()) return writeWeights(file, spec.model, result.model, result.weights, trained);
    try {
        ModelPlan unfrozen = planModel(spec.model, result.model.input);
        unfrozen.setNormalisation(result.model.normalisation());
        exportModel({std::move(unfrozen), result.weights, std::move(trained), spec.model}, kind, file);
    } catch (const BadInput& bad) {
        return bad.problems();
    } catch (const std::runtime_error& unwritten) {
        return {{"", unwritten.what()}};
    }
    return {};
}

Result<std::string> writeModelSafely(const std::string& file, const TrainingResult& result) {
    const Report& report = result.report;
    if (report.status == RunState::Failed || report.signs.diverged || !areFinite(result.weights))
        return writeModelOfBadRun(file, result);
    std::string why, keptAs;
    if (holdsWork(file)) why = whyPoorReplacement(report);
    if (holdsWork(file) && why.empty() && !holdsSameTask(file, result)) why = kOtherTaskClause;
    if (!why.empty()) keptAs = keepAs(file, newNameForEarlier(file));
    if (!why.empty() && keptAs.empty())
        return Problem{file, "can't be replaced, because the earlier file can't be kept beside it"};
    if (Problems problems = writeModel(file, result); !problems.empty()) {
        std::error_code ignored;
        if (!keptAs.empty() && holdsWork(file)) std::filesystem::remove(keptAs, ignored);
        return problems;
    }
    return keptAs.empty() ? std::string() : keptSentence(file, keptAs, why);
}

void keepLastWeights(TrainingOptions& options, const std::string& file) {
    if (file.empty()) return;
    options.beforeEnd = [file](const TrainingResult& result) -> std::string {
        if (result.weights.empty() || !areFinite(result.weights)) return {};
        const Problems problems =
            writeWeights(file, result.report.spec.model, result.model, result.weights, trainedWithOf(result));
        return problems.empty() ? "" : "This run's model was not kept: " + textOf(problems) + ".";
    };
}

}  // namespace rondo::cli
