#include "ui/run/settings/derived_settings.h"

#include <algorithm>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"

namespace rondo::ui {

bool isBaseline(const RunSpec& spec) {
    return traitsOf(spec.algorithm).layout == RankLayout::Alone;
}

bool hasBaseline(const RunSpec& spec) {
    return !isBaseline(spec) && !serves(spec) && !traitsOf(spec).represented && !isOutside(spec);
}

namespace {

/// A round of clients becomes as many steps as one client makes in it, each with the batches of all that were
/// chosen for it.
RunSpec withoutClients(RunSpec spec, const DataFacts& data) {
    const ClientsSpec clients = *clientsOf(spec);
    const std::int64_t each = data.trainSamples.value_or(spec.batch) / clients.clients;
    const std::int64_t steps = localWorkOf(spec, std::max<std::int64_t>(1, each)).steps;
    spec.algorithm = SingleAlgorithm{};
    spec.workers = chosenPerRound(clients);
    spec.evaluateEvery *= steps;
    for (auto* rounds : {&spec.stop.rounds, &spec.stop.steps})
        if (*rounds) **rounds *= steps;
    return spec;
}

}  // namespace

RunSpec baselineOf(const ResolvedRun& run) {
    const RunSpec spec =
        traitsOf(run.spec()).hasClients() ? withoutClients(run.spec(), run.data()) : run.spec();
    RunSpec alone = spec;
    alone.name = spec.name + " · one worker alone";
    alone.algorithm = SingleAlgorithm{};
    alone.compression = NoCompression{};
    alone.workers = 1;
    alone.batchSplit = BatchSplit::Equal;
    alone.split = IidSplit{};
    alone.quantitySkew = 0;
    alone.missingParts.clear();
    const int replicas = meshOf(spec).data;
    alone.batch = spec.batch * replicas;
    alone.attack = {};
    alone.liars = {};
    alone.defence = {};
    alone.assumedAttackers = {};
    alone.privacy = {};
    alone.cluster.devices.clear();
    alone.cluster.overrides.clear();
    alone.cluster.groups = {};
    alone.cluster.sites.clear();
    alone.cluster.serverSite.clear();
    alone.cluster.memoryGb.reset();
    alone.faults.clear();
    TimesSpec& times = alone.cluster.times;
    // The given times are those of one micro-batch on one worker, or in one layer.
    const auto microBatches = static_cast<double>(stagesOf(spec) ? stagesOf(spec)->microBatches : 1);
    const double batchFactor = times.samples ? 1 : microBatches * replicas;
    const double stages = times.stages ? 1 : static_cast<double>(spec.workers) / replicas;
    for (auto* time : {&times.forwardMs, &times.backwardInputMs, &times.backwardWeightMs})
        if (*time) **time *= batchFactor * stages;
    for (LayerTimesSpec& layer : times.layers)
        for (double* time : {&layer.forwardMs, &layer.backwardInputMs, &layer.backwardWeightMs})
            *time *= batchFactor;
    times.messageMs.reset();
    StopSpec& stop = alone.stop;
    if (stop.rounds) *stop.rounds *= traitsOf(spec).stepsPerRound;
    if (stop.rounds) stop.steps = stop.steps ? std::min(*stop.steps, *stop.rounds) : *stop.rounds;
    stop.rounds.reset();
    return alone;
}

}  // namespace rondo::ui
