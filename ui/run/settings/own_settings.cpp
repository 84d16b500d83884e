#include "ui/run/settings/own_settings.h"

#include <QStringList>
#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "engine/algorithms/run_size.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/cluster_links.h"
#include "engine/model/language_model.h"
#include "engine/settings/validate.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/adjustment.h"
#include "ui/run/settings/load_settings.h"
#include "ui/run/settings/this_pc.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Serving has no batch or length of its own, so it keeps those of the ring.
RunSpec asTraining(RunSpec spec) {
    if (serves(spec)) spec.algorithm = AllReduceAlgorithm{};
    spec.task = Task::Train;
    return spec;
}

double samplesInStepOf(const RunSpec& spec, const DataFacts& data) {
    const bool readsData = !languageModelOf(spec.model);
    return samplesPerStep(asTraining(spec), readsData ? data.trainSamples : std::nullopt);
}

std::int64_t nearestCount(double value, std::int64_t max) {
    return std::llround(std::clamp(value, 1.0, static_cast<double>(max)));
}

/// A request rate below saturation, with one significant digit.
void chooseRequestRate(const ResolvedRun& run, RunSpec& next) {
    constexpr double kLoad = 0.8, kMaxSeconds = 1e6;
    const auto capacity = mostPerSecond(run.with(asSimulation(next)));
    if (!capacity || !std::isfinite(*capacity) || *capacity <= 0) return;
    const double slowest = static_cast<double>(next.requests.count) / kMaxSeconds;
    const double rate = std::max(slowest, std::min(1e9, kLoad * *capacity));
    const double unit = std::pow(10, std::floor(std::log10(rate)));
    next.requests.perSecond = QString::number(std::floor(rate / unit) * unit, 'g', 1).toDouble();
}

/// True for the settings of "Simulate this class", whose machines also host the clients.
bool simulatesClass(const RunSpec& spec) {
    return spec.cluster.link.sharing == LinkSharing::Fair && spec.cluster.serverLink.latencyUs == 0;
}

QString lengthText(const RunSpec& spec, std::int64_t count) {
    if (clientsOf(spec)) return countedText(count, tr("1 round"), tr("%1 rounds"));
    return countedText(count, tr("1 step"), tr("%1 steps"));
}

}  // namespace

void OwnSettings::adoptWorkersAndBatch(const RunSpec& spec, const RunSpec* derived) {
    constexpr std::int64_t kMaxWorkersForClients = 16;
    const bool editedWorkers = derived && spec.workers != derived->workers;
    const bool editedBatch = !derived || spec.batch != derived->batch;
    if (!clientsOf(spec)) {
        if (strategyOf(spec) != Strategy::Single) workers_ = spec.workers;
        if (workers_ == 0) workers_ = newExperiment().workers;
        if (editedWorkers || hasOwnMachines(spec.cluster)) clientHosts_.reset();
        const std::int64_t globalBatch = globalBatchOf(asTraining(spec));
        if (editedBatch || globalBatch != globalBatchOf(asTraining(*derived))) globalBatch_ = globalBatch;
        return;
    }
    // Slowed processes follow the clients of a round, so their number is no edit.
    const bool setsWorkers = (editedWorkers && !isSlowed(spec)) ||
                             (hasOwnMachines(spec.cluster) && (workers_ != spec.workers || clientHosts_));
    if (setsWorkers) {
        workers_ = spec.workers;
        clientHosts_.reset();
    } else if (workers_ == 0) {
        const bool hasMachines = spec.cluster.clientsOnWorkers || spec.runOn == RunOn::Lab;
        workers_ = hasMachines ? spec.workers : std::min(batchesPerStep(spec), kMaxWorkersForClients);
        clientHosts_ = spec.workers;
    }
    if (editedBatch || setsWorkers) globalBatch_ = workers_ * spec.batch;
}

void OwnSettings::adoptOptions(const RunSpec& spec, const RunSpec* derived) {
    const auto optionsOf = [](const RunSpec& run) {
        return std::tie(run.algorithm, run.requests, run.serving, run.batching, run.cluster.clientsOnWorkers);
    };
    const bool editedHosts =
        derived && clientsOf(spec) && !isSlowed(spec) && spec.workers != derived->workers;
    if (derived && optionsOf(spec) == optionsOf(*derived) && !editedHosts) return;
    options_[strategyOf(spec)] = spec;
    if (stagesOf(spec) && strategyOf(spec) != Strategy::LargeModel) stages_ = *stagesOf(spec);
    if (clientsOf(spec)) clients_ = *clientsOf(spec);
}

void OwnSettings::adoptEdits(const ResolvedRun& now) {
    const RunSpec& spec = now.spec();
    if (derived_ && strategyOf(derived_->spec) != strategyOf(spec)) derived_.reset();
    const RunSpec* derived = derived_ ? &derived_->spec : nullptr;
    adoptWorkersAndBatch(spec, derived);
    adoptOptions(spec, derived);
    const Sized sized{spec, samplesInStepOf(spec, now.data())};
    const auto lengthOf = [](const Sized& run) {
        return std::tie(run.spec.stop, run.spec.evaluateEvery, run.samplesPerStep);
    };
    if (!derived_ || lengthOf(sized) != lengthOf(*derived_)) length_ = sized;
    if (!derived || spec.split != derived->split) {
        split_ = spec.split;
        const bool namesClients = clientsOf(spec) && now.data().clients > 0;
        splitOfClients_ = namesClients ? std::optional(spec.split) : std::nullopt;
    }
    if (!serves(spec) || !derived)
        std::tie(paced_, shaped_) = std::tie(spec.cluster.paced, spec.cluster.shaped);
    if (!languageModelOf(spec.model) && strategyOf(spec) != Strategy::LargeModel) trained_ = spec;
    derived_ = sized;
}

void OwnSettings::deriveOptions(RunSpec& next, Strategy strategy, const DataFacts& data) const {
    constexpr std::int64_t kFewClients = 10;
    const auto found = options_.find(strategy);
    RunSpec options;
    if (found != options_.end())
        options = found->second;
    else if (strategy != Strategy::Serving)
        options.algorithm = usualAlgorithm(static_cast<std::size_t>(strategy), workers_);
    next.task = strategy == Strategy::Serving ? Task::Serve : Task::Train;
    next.algorithm = options.algorithm;
    next.requests = options.requests;
    next.serving = options.serving;
    next.batching = options.batching;
    if (stagesOf(next) && stages_ && strategy != Strategy::LargeModel) *stagesOf(next) = *stages_;
    ClientsSpec* clients = clientsOf(next);
    next.cluster.clientsOnWorkers =
        clients && (found != options_.end() ? options.cluster.clientsOnWorkers : simulatesClass(next));
    next.split = split_;
    if (!clients) return;
    if (clients_) *clients = *clients_;
    if (data.clients == 0) return;
    if (!std::holds_alternative<ColumnSplit>(split_)) next.split = splitOfClients_.value_or(ColumnSplit{});
    if (!std::holds_alternative<ColumnSplit>(next.split) || (clients_ && clients_->clients == data.clients))
        return;
    clients->clients = data.clients;
    if (data.clients <= kFewClients) clients->fraction = 1;
}

void OwnSettings::deriveLength(const DataFacts& data, RunSpec& next) const {
    const RunSpec& typed = length_.spec;
    const double ratio = length_.samplesPerStep / samplesInStepOf(next, data);
    const bool isAsTyped = ratio == 1 && strategyOf(next) == strategyOf(typed) &&
                           traitsOf(next).stepsPerRound == traitsOf(typed).stepsPerRound;
    // Settings that were written for serving have no length.
    const bool lacksLength = typed.stop == StopSpec{} && !serves(next);
    const RunSpec source = lacksLength ? newExperiment() : typed;
    next.stop = source.stop;
    next.evaluateEvery = source.evaluateEvery;
    if (isAsTyped) return;
    const auto converted = [ratio](std::int64_t steps) {
        return nearestCount(static_cast<double>(steps) * ratio, RunLimits::steps);
    };
    next.stop.steps = next.stop.rounds = std::nullopt;
    if (const auto steps = stepLimitOf(source))
        (clientsOf(next) ? next.stop.rounds : next.stop.steps) = converted(*steps);
    if (next.evaluateEvery > 0) next.evaluateEvery = converted(next.evaluateEvery);
}

void OwnSettings::derivePlace(RunSpec& next) const {
    next.cluster.paced = paced_ && !serves(next);
    next.cluster.shaped = shaped_ && !(paced_ && serves(next));
    if (!clientsOf(next)) return;
    const bool needsProcesses =
        next.runOn == RunOn::Processes && isSlowed(next) && !hasOwnMachines(next.cluster);
    next.workers = needsProcesses ? std::clamp<std::int64_t>(processesForClients(next), 1, RunLimits::workers)
                                  : clientHosts_.value_or(workers_);
}

void OwnSettings::deriveNetwork(const RunSpec& now, RunSpec& next) {
    if (hasModelledLinks(now)) simulatedClass_.reset();
    if (!hasModelledLinks(next) && simulatesClass(now)) {
        simulatedClass_ = now.cluster;
        dropSharedNetwork(next.cluster);
    } else if (hasModelledLinks(next) && simulatedClass_ && now.cluster.overrides.empty()) {
        next.cluster = *simulatedClass_;
        next.cluster.memoryGb = now.cluster.memoryGb;
        next.cluster.groups.size = now.cluster.groups.size;
        next.cluster.clientsOnWorkers = clientsOf(next) && next.runOn == RunOn::Virtual;
        derivePlace(next);
        std::erase_if(next.cluster.overrides,
                      [&](const WorkerOverride& own) { return own.worker >= next.workers; });
    }
}

RunSpec OwnSettings::derive(const ResolvedRun& now, Strategy strategy,
                            const std::optional<AlgorithmSpec>& algorithm) {
    constexpr std::int64_t kMaxBatch = 1'000'000;
    adoptEdits(now);
    if (algorithm) {
        RunSpec& chosen = options_[strategy];
        chosen.algorithm = *algorithm;
        chosen.stop = now.spec().stop;
        chosen.rateSchedule = now.spec().rateSchedule;
        chosen = withBudgetForMode(now.spec(), chosen);
        if (stagesOf(chosen)) stages_ = *stagesOf(chosen);
    }
    // A strategy's options are fitted in a simulation, so that they do not depend on the place.
    RunSpec next = asSimulation(now.spec());
    deriveOptions(next, strategy, now.data());
    next.workers = strategy == Strategy::Single ? 1 : workers_;
    next = withMeshForWorkers(std::move(next));
    const std::int64_t batches = clientsOf(next) ? workers_ : batchesPerStep(asTraining(next));
    next.batch = nearestCount(static_cast<double>(globalBatch_) / static_cast<double>(batches), kMaxBatch);
    deriveLength(now.data(), next);
    if (serves(next) && !options_.contains(strategy)) chooseRequestRate(now, next);
    next = withOptionsFitted(next);
    next.runOn = now.spec().runOn;
    derivePlace(next);
    followPlaceWithThreads(now.spec(), next);
    derived_ = {next, samplesInStepOf(next, now.data())};
    return next;
}

RunSpec OwnSettings::withStrategy(const ResolvedRun& now, Strategy strategy) {
    return strategy == strategyOf(now.spec()) ? now.spec() : derive(now, strategy, std::nullopt);
}

RunSpec OwnSettings::withAlgorithm(const ResolvedRun& now, const AlgorithmSpec& algorithm) {
    const auto strategy = static_cast<Strategy>(algorithm.index());
    // The menu has one entry for each of the other strategies, which is the same as a click on its tile.
    const AlgorithmTraits traits = traitsOf(algorithm);
    const bool hasOptions = !traits.variantKey.empty() && !traits.sharding && strategy != Strategy::Hybrid;
    return derive(now, strategy, hasOptions ? std::optional(algorithm) : std::nullopt);
}

RunSpec OwnSettings::withPlace(const ResolvedRun& now, RunOn place, bool slowed) {
    adoptEdits(now);
    // Shaping that was turned on by itself also applies in a class.
    const bool keepsShaping =
        shaped_ && !paced_ && place != now.spec().runOn && (place == RunOn::Lab || place == RunOn::Processes);
    paced_ = slowed;
    shaped_ = slowed || keepsShaping;
    RunSpec next = now.spec();
    next.runOn = place;
    derivePlace(next);
    deriveNetwork(now.spec(), next);
    followPlaceWithThreads(now.spec(), next);
    derived_ = {next, samplesInStepOf(next, now.data())};
    return next;
}

QString OwnSettings::conversionSentence(const RunSpec& before) const {
    if (!derived_ || serves(derived_->spec)) return {};
    const RunSpec& next = derived_->spec;
    QStringList sentences;
    const std::int64_t batches = clientsOf(next) ? workers_ : batchesPerStep(next);
    if (batches * next.batch != globalBatch_)
        sentences
            << tr("The global batch is rounded from %1 to %2.").arg(globalBatch_).arg(batches * next.batch);
    else if (next.batch != before.batch && clientsOf(next))
        sentences << tr("Each client has one worker's batch size, %1.").arg(next.batch);
    else if (next.batch != before.batch && batches == 1)
        sentences << tr("The batch size is now the global batch, %1.").arg(next.batch);
    else if (next.batch != before.batch)
        sentences << tr("The global batch of %1 is now %2 batches of %3.")
                         .arg(globalBatch_)
                         .arg(batches)
                         .arg(next.batch);

    const auto typed = stepLimitOf(length_.spec), steps = stepLimitOf(next), shown = stepLimitOf(before);
    const bool changesUnit = (clientsOf(next) != nullptr) != (clientsOf(before) != nullptr);
    if (!typed || !steps || !shown || (steps == shown && !changesUnit)) return sentences.join(u' ');
    const QString wanted = countText(std::llround(static_cast<double>(*typed) * length_.samplesPerStep)),
                  trained = countText(std::llround(static_cast<double>(*steps) * derived_->samplesPerStep));
    const QString samples = wanted == trained ? tr("with the same %1 samples").arg(wanted)
                                              : tr("rounded from %1 to %2 samples").arg(wanted, trained);
    sentences << tr("The run has %1 instead of %2, %3.")
                     .arg(lengthText(next, *steps), lengthText(before, *shown), samples);
    return sentences.join(u' ');
}

}  // namespace rondo::ui
