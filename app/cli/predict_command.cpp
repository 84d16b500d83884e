#include <boost/json/value_from.hpp>
#include <cstdio>
#include <filesystem>
#include <string>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "engine/account/account_words.h"
#include "engine/account/derivation.h"
#include "engine/algorithms/doubts.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/base/format_text.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/quantity.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/predict_delay.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/preview/step_preview.h"
#include "engine/results/memory_remedies.h"
#include "engine/results/metrics.h"
#include "engine/results/speed_remedies.h"
#include "engine/results/verdict_remedies.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/data_paths.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/checkpoint/start_weights.h"
#include "engine/training/checkpoint/tensor_file.h"
#include "engine/training/ranks/data_source.h"

namespace rondo::cli {

namespace {

/// True if the data can be read now without taking it away from the run, and in reasonable time. If its files
/// are not there at all, the prediction is made for samples as most files of their kind have them.
bool canLoad(const RunSpec& spec) {
    constexpr std::int64_t kMaxGenerated = 100'000;
    if (!isFromFiles(spec.data))  // only an unequal split depends on the samples themselves
        return (traitsOf(spec).hasClients() || workersOwnSamples(spec)) &&
               inspectData(spec.data).trainSamples <= kMaxGenerated;
    std::string path;
    DataSpec data = spec.data;
    changePaths(data, [&](const std::string& one) { return path.empty() ? path = one : one; });
    std::error_code unknown;
    if (std::filesystem::is_fifo(path, unknown)) return false;
    // A path may also name a set of files that begin alike.
    if (std::filesystem::exists(path, unknown) || unknown || factsOfFiles(data)) return true;
    std::fprintf(stderr,
                 "note: data.path: %s does not exist, so the prediction assumes a typical sample shape\n",
                 path.c_str());
    return false;
}

/// Throws BadInput if a pretrained model or a teacher is there but does not fit.
void checkModelFiles(const RunSpec& spec, const SampleShape& shape, const DataSchema* schema) {
    for (const auto& [setting, file] : {std::pair("model.start_from", spec.weights.startFrom),
                                        std::pair("distill.teacher", spec.distill.from)}) {
        if (file.empty()) continue;
        if (std::error_code unknown; !std::filesystem::exists(file, unknown)) {
            std::fprintf(stderr, "note: %s: %s does not exist yet; create it before you start the run\n",
                         setting, file.c_str());
            continue;
        }
        if (const auto opened = TensorFile::open(file); !opened)
            throw BadInput(Problem{setting, opened.error()});
        if (schema) checkStartingData(file, *schema, setting);
        if (file != spec.weights.startFrom) continue;
        const ModelPlan model = planModel(spec, shape);
        std::vector<float> weights(static_cast<std::size_t>(model.parameters()));
        takeWeightsFrom(file, model, weights);
    }
}

struct PredictedOutcome {
    Prediction prediction;
    Bottleneck bottleneck;  ///< without a text if only a run can tell
    std::vector<DerivationLine> derivation = {};
    DataSchema schema = {};
};

PredictedOutcome outcomeOf(const ResolvedRun& run, Prediction prediction,
                           std::span<const std::int64_t> amounts) {
    Prediction explained = prediction;  // the JSON has the verdict instead of the delay
    if (const auto samples = run.data().trainSamples; samples && hasModelledTimes(run.spec())) {
        explained.machines = rankTitles(run.spec(), run.data().clientNames);
        explained.delay = predictDelay(run.spec(), run.model(), *samples, amounts, prediction.steps,
                                       {clientTitles(run.spec(), run.data().clientNames)});
    }
    addAccount(explained, run, amounts);
    const auto work = predictedWork(run, prediction, amounts);
    prediction.account = explained.account;
    return {prediction, previewVerdict(run, explained).bottleneck,
            work ? deriveStep(run, prediction, *work) : std::vector<DerivationLine>()};
}

/// Reads and splits the data as a run would, so that both refuse the same files.
PredictedOutcome predictWithData(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (!canLoad(spec)) {
        checkModelFiles(spec, run.data().shape, nullptr);
        return outcomeOf(run, predict(run), {});
    }
    RunSpec reading = spec;
    reading.data = dataForModelsOf(spec);
    const auto loaded = loadData(reading, {});
    const Dataset& data = *loaded;
    const bool federated = traitsOf(spec).hasClients();
    const ClientSplit split =
        federated ? splitAmongClients(spec, data.train) : splitAmongWorkers(spec, data.train);
    checkModelFiles(spec, data.train.shape, &data.schema);
    if (const std::string unused = unusedSamplesText(split, data, federated ? "client" : "worker");
        !unused.empty())
        std::fprintf(stderr, "warning: %s\n", unused.c_str());
    const Prediction prediction = predict(spec, data.train.size(), data.train.shape, split.amounts());
    DataFacts facts{data.train.shape, data.train.size()};
    facts.clientNames = run.data().clientNames;
    const ResolvedRun loadedRun(spec, facts);
    PredictedOutcome outcome = outcomeOf(loadedRun, prediction, split.amounts());
    outcome.schema = data.schema;
    return outcome;
}

}  // namespace

int predictCommand(const PredictOptions& options) {
    const ResolvedRun run = resolveRun(load(options.settings));
    const RunSpec& spec = run.spec();
    auto [p, bottleneck, derivation, schema] = predictWithData(run);
    addRemedies(*p.memory, run);
    Verdict verdict = verdictOn(spec, evidenceIn(p, bottleneck));
    // Where the verdict names no harm, such as that on privacy, the remedies are those for the bottleneck.
    const bool forSpeed = !isAboutHarm(verdict.kind);
    const std::vector<RunRemedy> remedies =
        remediesFor(run, forSpeed ? VerdictKind::Speed : verdict.kind, namedCause(bottleneck, p));
    if (options.json) {
        boost::json::object json = toJson(p);
        json["derivation"] = toJson(derivation);
        boost::json::array& listed = json["remedies"].emplace_array();
        for (const RunRemedy& remedy : remedies)
            listed.push_back(
                {{"text", remedy.text()},
                 {"speedup", forSpeed ? remedy.speedup : predictedSpeedup(run, remedy.spec).value_or(1)},
                 {"set", boost::json::value_from(remedy.set)}});
        if (!bottleneck.cause.empty()) JsonFieldWriter{json}("bottleneck", bottleneck);
        for (const RunRemedy& remedy : remedies)
            if (!forSpeed || isAboutSpeed(verdict.kind)) verdict.remedies.push_back(remedy.text());
        json["verdict"] = toJson(verdict);
        if (isFromFiles(spec.data) && (schema.target || !schema.classes.empty()))
            json["data"] = toJson(schema);
        for (const Problem& doubt : doubtsAbout(run))
            std::fprintf(stderr, "warning: %s\n", doubt.what.c_str());
        if (!p.memory->fits) std::fprintf(stderr, "warning: %s\n", memoryWarning(*p.memory).c_str());
        std::printf("%s\n", prettyPrint(json).c_str());
        return kDone;
    }
    std::string text = predictionText(p, run);
    if (!derivation.empty()) text += derivationTitle(spec, *infoOf(Metric::StepSeconds).predicted(p)) + ":\n";
    for (const AccountEntry& entry : p.account)
        text += formatText("  {:>9}  {}\n", quantityText(entry.seconds, Quantity::Time),
                           withoutCommands(entry.resource));
    for (const DerivationLine& line : derivation) text += "  " + withoutCommands(line.text()) + '\n';
    std::vector<std::string> lines{verdict.kind == VerdictKind::None ? "" : verdict.text};
    // The remedies follow the line that they address.
    if (!bottleneck.cause.empty() && lines[0].ends_with(bottleneck.cause))
        lines[0] += bottleneck.text().substr(bottleneck.cause.size());
    else if (bottleneck.text() != verdict.text)
        lines.insert(forSpeed ? lines.end() : lines.begin(), bottleneck.text());
    for (const std::string& line : lines) text += line.empty() ? "" : line + '\n';
    for (const RunRemedy& remedy : remedies) {
        text += "  " + remedy.text() + ", with";
        for (const std::string& assignment : remedy.set)
            text += " --set " + (assignment.ends_with(']') ? '\'' + assignment + '\'' : assignment);
        text += '\n';
    }
    for (const Problem& doubt : doubtsAbout(run)) text += doubt.what + '\n';
    if (p.serverSees) text += *p.serverSees + ".\n";
    if (const auto privacy = p.steps ? summarisePrivacy(spec, *p.steps) : std::nullopt)
        text += privacy->text();
    text += schemaText(schema, true);
    if (!hasModelledTimes(spec))
        text += "Times are predicted only for a simulated cluster; add --set run_on=simulated to see them.\n";
    std::fputs(text.c_str(), stdout);
    return kDone;
}

}  // namespace rondo::cli
