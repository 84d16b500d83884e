#include "engine/studies/without_network.h"

#include "engine/algorithms/run_size.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

bool timeCanChangeWeights(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.synchrony != Synchrony::Synchronous || traits.skipsSteps() || traits.taskFailure > 0 ||
           traits.hasClients() || !spec.faults.empty() || spec.stop.seconds ||
           spec.batchSplit != BatchSplit::Equal;
}

/// True if every step applies the mean gradient of the global batch.
bool dividesOneBatch(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    const bool takesMean =
        traits.replicasAgree && traits.stepsPerRound == 1 && (!allReduce || allReduce->average);
    const bool isPlain = std::holds_alternative<NoCompression>(spec.compression) &&
                         std::holds_alternative<NoAttack>(spec.attack) &&
                         std::holds_alternative<NoDefence>(spec.defence) && spec.privacy == PrivacySpec();
    return takesMean && isPlain && std::holds_alternative<IidSplit>(spec.split) && !workersOwnSamples(spec) &&
           !resolveRun(spec).model().trainsBatchNorm();
}

}  // namespace

std::optional<RunSpec> withoutNetwork(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool isDataParallel =
        traits.trains && !traits.shardsModel() && !traits.represented && !spec.weights.modelled;
    if (spec.runOn != RunOn::Virtual || spec.workers <= kMaxWorkersWithNetwork || !isDataParallel ||
        timeCanChangeWeights(spec) || traits.collective == Collective::SendFirst)
        return std::nullopt;
    RunSpec quick = spec;
    quick.cluster = {};
    quick.cluster.link.sharing = LinkSharing::Fifo;
    auto* allReduce = std::get_if<AllReduceAlgorithm>(&quick.algorithm);
    if (dividesOneBatch(spec)) {
        quick.batch = globalBatchOf(spec);
        quick.workers = 1;
        quick.algorithm = SingleAlgorithm{};
    } else if (allReduce && std::holds_alternative<NoCompression>(spec.compression)) {
        allReduce->collective = Collective::Tree;
        allReduce->overlap = false;
    }
    const Result<RunSpec> valid = runSpecFrom(toStandardJson(quick));
    return valid ? std::optional(*valid) : std::nullopt;
}

void standInFor(const RunSpec& spec, const Prediction& prediction, Report& report) {
    report.spec = spec;
    report.predicted = toJson(prediction);
    report.memory = prediction.memory;
    report.traffic = {};
    report.links.clear();
    report.rankTraffic.clear();
    const double seconds = predictedSeconds(prediction, report).value_or(0);
    report.samplesPerSecond = seconds > 0 ? report.samplesPerSecond * report.seconds / seconds : 0;
    report.seconds = seconds;
    for (HistoryEntry& entry : report.history) {
        entry.seconds = seconds * static_cast<double>(entry.step) /
                        static_cast<double>(std::max<std::int64_t>(1, report.steps));
        entry.payloadBytes = 0;
    }
}

}  // namespace rondo
