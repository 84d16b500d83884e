#include <cstdio>
#include <filesystem>
#include <string>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "engine/algorithms/doubts.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/predict.h"
#include "engine/checkpoint/model_data.h"
#include "engine/checkpoint/start_weights.h"
#include "engine/checkpoint/tensor_file.h"
#include "engine/config/data_paths.h"
#include "engine/core/plain_number.h"
#include "engine/core/text.h"
#include "engine/data/client_split.h"
#include "engine/data/data_files.h"
#include "engine/ranks/data_source.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

/// True if the data can be read now without taking it away from the run, and in reasonable time. If its files
/// are not there at all, the prediction is made for samples as most files of their kind have them.
bool canLoad(const RunSpec& spec) {
    constexpr std::int64_t kMaxGenerated = 100'000;
    if (!isFromFiles(spec.data))  // only an unequal split depends on the samples themselves
        return (clientsOf(spec) || workersOwnSamples(spec)) && promisedSamples(spec.data) <= kMaxGenerated;
    std::string path;
    DataSpec data = spec.data;
    changePaths(data, [&](const std::string& one) { return path.empty() ? path = one : one; });
    std::error_code unknown;
    if (std::filesystem::is_fifo(path, unknown)) return false;
    // A path may also name a set of files that begin alike.
    if (std::filesystem::exists(path, unknown) || unknown || factsOfFiles(data)) return true;
    std::fprintf(stderr, "note: data.path: %s isn't there, so the size of its samples is assumed\n",
                 path.c_str());
    return false;
}

/// Throws BadInput if a pretrained model or a teacher is there but does not fit.
void checkModelFiles(const RunSpec& spec, const SampleShape& shape, const DataSchema* schema) {
    for (const auto& [setting, file] : {std::pair("model.start_from", spec.weights.startFrom),
                                        std::pair("distill.from", spec.distill.from)}) {
        if (file.empty()) continue;
        if (std::error_code unknown; !std::filesystem::exists(file, unknown)) {
            std::fprintf(stderr, "note: %s: %s does not exist yet, and the run needs it\n", setting,
                         file.c_str());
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

/// Reads and splits the data as a run would, so that both refuse the same files. Fills in `schema`.
Prediction predictWithData(const RunSpec& spec, DataSchema& schema) {
    if (!canLoad(spec)) {
        checkModelFiles(spec, expectedShape(spec.data), nullptr);
        return predict(spec);
    }
    const auto loaded = loadData(spec, {});
    const Dataset& data = *loaded;
    const ClientSplit split =
        clientsOf(spec) ? splitAmongClients(spec, data.train) : splitAmongWorkers(spec, data.train);
    checkModelFiles(spec, data.train.shape, &data.schema);
    schema = data.schema;
    if (const std::string unused = unusedSamplesText(split, data, clientsOf(spec) ? "client" : "worker");
        !unused.empty())
        std::fprintf(stderr, "warning: %s\n", unused.c_str());
    return predict(spec, data.train.size(), data.train.shape, split.amounts());
}

void printSchema(const DataSchema& schema) {
    std::fputs(schemaText(schema).c_str(), stdout);
    for (const std::string& note : schema.notes)
        std::printf("%-20s %s.\n", "data note", withoutCommands(note).c_str());
    for (const std::string& warning : schema.warnings)
        std::printf("%-20s %s.\n", "data warning", withoutCommands(warning).c_str());
}

void printRow(const char* name, const std::optional<double>& value, const char* unit) {
    if (value) std::printf("%-20s %s %s\n", name, roundedNumber(*value, 6).c_str(), unit);
}

void printParts(const Prediction::Parts& parts, const RunSpec& spec) {
    if (parts.bubbleFraction)
        std::printf("%-20s %.2f %% of the longest stage\n", "bubble", 100 * *parts.bubbleFraction);
    if (const std::string form = bubbleTheoryText(spec); !form.empty())
        std::printf("%-20s %s\n", "", form.c_str());
    const std::vector<double> versions(parts.weightVersions.begin(), parts.weightVersions.end());
    std::printf("%-20s %s micro-batches, by stage\n", "peak activations",
                byStageText(parts.peakActivations).c_str());
    std::printf("%-20s %s at once, by stage\n", "weight versions", byStageText(versions).c_str());
}

void printTimes(const char* name, const RequestTimes& times) {
    printRow(name, times.mean, "ms on average");
    if (times.mean) return;
    printRow(name, times.atLeast, "ms on average at least");
    printRow(times.atLeast ? "" : name, times.atMost, "ms on average at most");
}

void printDoubts(const RunSpec& spec) {
    for (const Problem& doubt : doubtsAbout(spec)) std::puts(doubt.what.c_str());
}

void printServing(const RunSpec& spec, const Prediction& p) {
    printTimes("latency", p.serving->latencyMs);
    printTimes("of it waiting", p.serving->waitMs);
    printRow("answers", p.serving->answersPerSecond, "a second");
    if (p.serving->utilisation)
        std::printf("%-20s %.1f %% of their time\n", "workers busy", 100 * *p.serving->utilisation);
    printRow("queue", p.serving->meanQueue, "requests on average");
    printRow("whole run", p.seconds, "s");
    printDoubts(spec);
    if (spec.runOn != RunOn::Virtual)
        std::puts("Times are predicted for run_on virtual, whose cluster is known.");
}

}  // namespace

int predictCommand(const PredictOptions& options) {
    const RunSpec spec = load(options.settings);
    DataSchema schema;
    const Prediction p = predictWithData(spec, schema);
    if (options.json) {
        boost::json::object json = toJson(p);
        if (isFromFiles(spec.data) && !schema.classes.empty()) json["data"] = toJson(schema);
        for (const Problem& doubt : doubtsAbout(spec))
            std::fprintf(stderr, "warning: %s\n", doubt.what.c_str());
        std::printf("%s\n", prettyPrint(json).c_str());
        return kDone;
    }
    std::printf("%-20s %lld\n", "parameters", static_cast<long long>(p.parameters));
    if (p.serving) {
        printServing(spec, p);
        printSchema(schema);
        return kDone;
    }
    if (p.steps) std::printf("%-20s %lld\n", "steps", static_cast<long long>(*p.steps));
    std::printf("%-20s %s in %s\n", "payload per step", counted(p.payloadPerStep(), "byte").c_str(),
                counted(p.messagesPerStep, "message").c_str());
    printRow("compute per step", p.computeSeconds, "s");
    printRow("collective per step", p.collectiveSeconds, "s");
    printRow("step", p.stepSeconds, "s");
    printRow("whole run", p.seconds,
             !p.secondsBound             ? "s"
             : p.secondsBound == "lower" ? "s or more"
                                         : "s or less");
    printRow("rate", p.samplesPerSecond, "samples/s");
    printRow("epsilon spent", p.epsilon, "");
    if (p.parts) printParts(*p.parts, spec);
    if (p.mostLiars)
        std::printf("%-20s %lld in a round at most\n", "lies withstood",
                    static_cast<long long>(*p.mostLiars));
    printDoubts(spec);
    if (p.serverSees) std::printf("%s.\n", p.serverSees->c_str());
    if (const auto privacy = p.steps ? summarisePrivacy(spec, *p.steps) : std::nullopt)
        std::fputs(privacy->text().c_str(), stdout);
    printSchema(schema);
    if (spec.runOn != RunOn::Virtual)
        std::puts(
            "Seconds are predicted for run_on virtual, whose cluster is known; this computer is measured "
            "instead.");
    return kDone;
}

}  // namespace rondo::cli
