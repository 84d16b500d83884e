#include <cstdio>
#include <filesystem>
#include <string>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "engine/algorithms/doubts.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/predict.h"
#include "engine/core/plain_number.h"
#include "engine/core/text.h"
#include "engine/core/user_path.h"
#include "engine/data/data_files.h"
#include "engine/data/overview.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

/// Throws BadInput if a run couldn't begin with the data's files. If they aren't there at all, the prediction
/// is made for samples as most files of their kind have them. Returns what is understood of the data, if it
/// can be read again.
std::string lookAtFiles(const DataSpec& data) {
    const std::string path = std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.path; })
                return kind.path;
            else
                return std::string();
        },
        data);
    std::error_code unknown;
    // A path may also name a set of files that begin alike.
    if (path.empty() || std::filesystem::exists(resolvedPath(path), unknown) || unknown ||
        factsOfFiles(data)) {
        constexpr std::size_t kBeginningOfFiles = 4'000'000;
        requireFiles(data);
        if (std::filesystem::is_fifo(resolvedPath(path), unknown)) return {};
        const auto overview = overviewOf(data, kBeginningOfFiles);
        return overview ? overview->schema.summary : std::string();
    }
    std::fprintf(stderr, "note: data.path: %s isn't there, so the size of its samples is assumed\n",
                 path.c_str());
    return {};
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
    const std::string understood = lookAtFiles(spec.data);
    const Prediction p = predict(spec);
    if (options.json) {
        std::printf("%s\n", prettyPrint(toJson(p)).c_str());
        return kDone;
    }
    std::printf("%-20s %lld\n", "parameters", static_cast<long long>(p.parameters));
    if (p.serving) {
        printServing(spec, p);
        if (!understood.empty()) std::printf("%-20s %s\n", "data", understood.c_str());
        return kDone;
    }
    if (p.steps) std::printf("%-20s %lld\n", "steps", static_cast<long long>(*p.steps));
    std::printf("%-20s %s in %s\n", "payload per step", counted(p.payloadPerStep(), "byte").c_str(),
                counted(p.messagesPerStep, "message").c_str());
    printRow("compute per step", p.computeSeconds, "s");
    printRow("collective per step", p.collectiveSeconds, "s");
    printRow("step", p.stepSeconds, "s");
    printRow("whole run", p.seconds, "s");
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
    if (!understood.empty()) std::printf("%-20s %s\n", "data", understood.c_str());
    if (spec.runOn != RunOn::Virtual)
        std::puts(
            "Seconds are predicted for run_on virtual, whose cluster is known; this computer is measured "
            "instead.");
    return kDone;
}

}  // namespace rondo::cli
