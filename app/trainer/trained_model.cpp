#include "app/trainer/trained_model.h"

#include <filesystem>

#include "app/trainer/model_file.h"
#include "engine/base/atomic_file.h"
#include "engine/base/text_file.h"
#include "engine/training/checkpoint/earlier_model.h"
#include "engine/training/checkpoint/export_origin.h"
#include "engine/training/checkpoint/model_data.h"

namespace rondo::cli {

namespace {

TrainedWith trainedWithOf(const TrainingResult& result) {
    const RunSpec& spec = result.report.spec;
    return {.run = spec.name,
            .data = spec.data,
            .seed = spec.seed,
            .schema = result.report.data,
            .bestScore = testScoreOf(result.report)};
}

/// What a run finds in its file for weights.
struct EarlierWeights {
    std::string whyKept = {};  ///< a clause, if no score can make it dispensable
    std::optional<TestScore> best = {};
};

EarlierWeights earlierExportIn(const std::string& file, const ModelSpec& model, const TrainedWith& data) {
    constexpr std::size_t kMaxExportBytes = std::size_t{2} << 30;
    const auto bytes = readBytes(file, kMaxExportBytes, "a model");
    const std::optional<ExportOrigin> origin = bytes ? ExportOrigin::foundIn(*bytes) : std::nullopt;
    if (!origin) return {kUnknownScoreClause};
    if (!origin->isSameTask(model, data)) return {kOtherTaskClause};
    return {.best = origin->bestScore};
}

EarlierWeights earlierWeightsIn(const std::string& file, const ModelSpec& model, const TrainedWith& data) {
    if (!modelKindOf(file).empty()) return earlierExportIn(file, model, data);
    if (const auto opened = TensorFile::open(file); opened && isCheckpoint(*opened))
        return {"it is a checkpoint, which also has the optimiser's state"};
    try {
        const SavedModel earlier = readModel(file);
        if (!earlier.trained) return {kUnknownScoreClause};
        if (!isSameTask(earlier.spec, *earlier.trained, model, data)) return {kOtherTaskClause};
        return {.best = earlier.trained->bestScore};
    } catch (const BadInput&) {
        return {kUnknownScoreClause};
    }
}

Problems writeModelAs(const std::string& file, const TrainingResult& result, TrainedWith trained) {
    const std::string_view kind = modelKindOf(file);
    const RunSpec& spec = result.report.spec;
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
    return writeModelAs(file, result, trainedWithOf(result));
}

Result<std::string> writeModelSafely(const std::string& file, const TrainingResult& result) {
    const Report& report = result.report;
    if (report.status == RunState::Failed || report.signs.diverged || !areFinite(result.weights))
        return writeModelOfBadRun(file, result);
    if (!holdsWork(file)) {
        if (Problems problems = writeModel(file, result); !problems.empty()) return problems;
        return std::string();
    }
    TrainedWith trained = trainedWithOf(result);
    auto [why, earlierBest] = earlierWeightsIn(file, report.spec.model, trained);
    if (why.empty()) why = whyNotAsGood(trained.bestScore, earlierBest, mainScoreOf(report));
    std::string keptAs;
    if (why.empty())
        trained.bestScore = bestOf(*trained.bestScore, *earlierBest);
    else
        keptAs = keepAs(file, newNameForEarlier(file));
    if (!why.empty() && keptAs.empty()) return unkeptProblem(file);
    if (Problems problems = writeModelAs(file, result, std::move(trained)); !problems.empty()) {
        std::error_code ignored;
        if (!keptAs.empty()) std::filesystem::remove(keptAs, ignored);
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
