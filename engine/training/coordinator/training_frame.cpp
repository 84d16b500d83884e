#include "engine/training/coordinator/training_frame.h"

#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/outer_optimizer.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/results/client_scores.h"
#include "engine/results/large_model_report.h"
#include "engine/results/measured_memory.h"
#include "engine/results/site_traffic.h"
#include "engine/results/time_split.h"
#include "engine/training/checkpoint/federated_resume.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/coordinator/client_baselines.h"
#include "engine/training/coordinator/entered_scores.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/tensors/evaluator.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

namespace {

/// `samples` and `seconds` are the totals of the run that continued from the checkpoint.
double samplesPerSecondSince(const Checkpoint& checkpoint, std::int64_t samples, double seconds) {
    const StepTimes before = stepTimes(checkpoint.progress);
    const auto trained = static_cast<double>(samples - checkpoint.progress.samples);
    return trained > 0 ? trained / (seconds - secondsOf(before.ended - before.began)) : 0;
}

}  // namespace

void TrainingFrame::beginTraining(Runtime& clock) {
    if (!traits_.lockStep()) control_.makeIndependent();
    if (initialWeights_.empty()) initialWeights_ = firstWeights(spec_, result_.model);
    monitor_.emplace(spec_, *data_, clock, control_, sink_, sequence_, result_.model);
    showModel();
    monitor_->copyTo(options_.live);
    // Whether other machines have private data is only known once they have trained.
    if (spec_.runOn != RunOn::Lab) recordClientAccuracies();
    monitor_->voidEpsilon(epsilonVoidBecause());
    if (!resumed_) monitor_->projectEqualWeights();
    BubbleMeter::Sum before;
    if (resumed_) {
        monitor_->goOn(resumed_->progress.history);
        if (const RunSpec& saved = resumed_->spec; annealsUntilEnd(saved)) {
            const BatchPlan batches(*orders_, saved.batch, meshOf(saved).data, saved.split,
                                    BatchPlan::Start{first_, resumed_->place});
            const auto until = [&](std::int64_t epochs) { return std::optional(batches.stepsUntil(epochs)); };
            monitor_->planSteps(plannedSteps(saved, orders_->samples(), until).value_or(0));
        }
        if (const auto rounds = outerRoundsIn(resumed_->states.common))
            monitor_->continueRounds(resumed_->stepsDone, *rounds);
        monitor_->composePrivacy(privacyHistoryOf(*resumed_));
        monitor_->noteMachineClients(machineClientsOf(*resumed_));
        before = {resumed_->progress.bubbleSum, resumed_->progress.bubbleSteps};
    }
    bubbles_.emplace(ranks_, before);
}

namespace {

/// The name of the site in which each worker has trained last, by its number.
std::vector<std::string> latestSitesIn(std::span<const WorldFigures> worlds) {
    std::vector<std::string> sites;
    for (const WorldFigures& world : worlds)
        for (std::size_t rank = 0; rank < world.sites.size(); ++rank) {
            const std::size_t number =
                world.numbers.empty() ? rank : static_cast<std::size_t>(world.numbers[rank]);
            sites.resize(std::max(sites.size(), number + 1));
            sites[number] = world.sites[rank];
        }
    return sites;
}

}  // namespace

void TrainingFrame::measure(std::vector<WorldFigures> finished, WorldFigures last, std::int64_t samples) {
    Report& report = result_.report;
    report.rounds = monitor_->roundsAfter(report.steps);
    report.secondEigenvalue = prediction_.secondEigenvalue;
    report.batchSizes = monitor_->batchSizes();
    WorldsMeasured worlds(servers_);
    std::set<std::int64_t> worldSizes;
    const auto hasPrivateData = [](const auto& rank) { return rank && !rank->privateWorkers.empty(); };
    finished.push_back(std::move(last));
    std::vector<std::string> sites = latestSitesIn(finished);
    for (WorldFigures& world : finished) {
        usedPrivateData_ |= std::ranges::any_of(world.ranks, hasPrivateData);
        worldSizes.insert(std::ssize(world.ranks) - servers_);
        worlds.add(std::move(world.ranks), std::move(world.numbers));
    }
    FiguresOfRanks figures = worlds.together();
    // Only workers make steps, whatever a server elsewhere reports.
    for (auto rank = static_cast<std::size_t>(worlds.workers()); rank < figures.size(); ++rank)
        if (figures[rank]) figures[rank]->lastStepEnded = Picoseconds{0};
    // As long as no step is complete, only ranks in other processes count the time of steps.
    if (report.steps > 0 || ranksAreProcesses(spec_)) report.seconds = secondsOfSteps(figures);
    if (report.seconds > 0) report.samplesPerSecond = static_cast<double>(samples) / report.seconds;
    const StepTimes earlier = resumed_ ? stepTimes(resumed_->progress) : StepTimes{};
    report.coreWait = monitor_->finishCoreWait(report.seconds - secondsOf(earlier.ended - earlier.began));
    if (const auto large = largeRunOf(spec_)) {
        // MFU is relative to this run's GPUs, so it leaves out steps that may have run on others.
        const bool changed = resumed_ && (report.branch || resumed_->spec.cluster.gpu != spec_.cluster.gpu);
        report.largeModel =
            throughputOf(*large, changed ? samplesPerSecondSince(*resumed_, samples, report.seconds)
                                         : report.samplesPerSecond);
    }
    measureInto(report, figures, worlds.workers());
    sites.resize(static_cast<std::size_t>(worlds.workers()));
    if (!traits_.hasClients() && !report.siteTraffic.empty())
        report.siteTraffic = trafficOfSites(withLastingNumbers(spec_, numbers_, sites), report.links);
    measureMemory(*report.memory, {spec_, {data_->train.shape, data_->train.size()}}, worldSizes, figures);
    if (traits_.hasClients() && spec_.runOn == RunOn::Virtual)
        report.timeSplit = splitClientTime(report, result_.model, split_.amounts());
    if (report.stages) report.stages->bubbleFraction = bubbles_->fraction();
}

/// The server counts ε as if the accounting held, so that a privacy budget still limits the rounds.
void TrainingFrame::withdrawVoidEpsilon() {
    Report& report = result_.report;
    if (!report.epsilon) return;
    if (epsilonVoidBecause().empty()) {
        const std::string injected = whyEpsilonIsVoid(spec_, data_->schema, report.faults);
        if (injected.empty()) return;
        notice(Notice::Kind::Warning, std::string(kNoGuarantee) + ", because " + injected + ".");
    }
    report.epsilon = kUnboundedEpsilon;
    if (report.machinePrivacy) report.machinePrivacy->epsilon = kUnboundedEpsilon;
    for (HistoryEntry& entry : report.history)
        if (entry.epsilon) entry.epsilon = kUnboundedEpsilon;
}

/// The host's data says nothing about clients that have their own.
bool TrainingFrame::canScoreClients() const {
    return traits_.hasClients() && !data_->test.shape.isSequence() && !usedPrivateData_ && !options_.phones;
}

void TrainingFrame::recordClientAccuracies() {
    if (!canScoreClients() || data_->schema.target) return;
    monitor_->predictions().scoreClientsWith([this](std::span<const std::uint8_t> predicted) {
        Report scored{.spec = spec_};
        scoreClients(scored, *data_, split_, predicted);
        std::vector<float> accuracies;
        accuracies.reserve(scored.clientScores.size());
        for (const ClientScore& score : scored.clientScores)
            accuracies.push_back(static_cast<float>(score.federated.value_or(std::nan(""))));
        return accuracies;
    });
}

void TrainingFrame::scoreFinalModel() {
    Report& report = result_.report;
    if (result_.weights.empty()) return;
    recordClientAccuracies();
    PredictionLog& log = monitor_->predictions();
    const std::int64_t step = report.history.empty() ? report.steps : report.history.back().step;
    // A checkpoint has the history, but not the predictions.
    if (!log.at(step)) {
        useOneTorchThread();
        monitor_->publish(log.add(
            step, evaluate(Replica(result_.model, std::span<const float>(result_.weights)), data_->test)));
    }
    monitor_->publish(log.flush());
    const Scores& scores = *log.at(step);
    if (!scores.predicted.empty()) report.classes = scores.confusion.byClass();
    report.jackknife = jackknifeOf(scores, *data_);
    if (canScoreClients()) scoreClients(report, *data_, split_, scores.predicted, scores.outputs);
    // No noise protects the exact solution, and it knows only the host's samples.
    if (!report.data.fromTestRows && !usedPrivateData_)
        report.exactTestLoss = exactTestLoss(result_.model, *data_);
}

void TrainingFrame::compareWithBaselines() {
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec_.algorithm);
    if (!federated || !federated->baselines || options_.checkpoints.take) return;
    if (!canScoreClients() || result_.weights.empty())
        return notice(Notice::Kind::Warning,
                      "There are no baselines, because this run cannot score its clients.");
    useOneTorchThread();
    const std::string missing = addBaselines(result_.report, *data_, split_, result_.model, initialWeights_,
                                             result_.weights, control_.stopToken());
    if (!missing.empty()) notice(Notice::Kind::Information, missing);
    if (std::string gains = describeGains(result_.report); !gains.empty())
        result_.report.notices.push_back(std::move(gains));
    if (result_.report.clientScoresAreEstimates && !control_.stopToken().stop_requested())
        result_.report.notices.emplace_back(
            "The clients' scores are estimates: the test results of each class, weighted by how often the "
            "client has that class.");
}

void TrainingFrame::conclude(std::int64_t plannedSteps, const std::exception_ptr& failure) {
    Report& report = result_.report;
    report.history = monitor_->takeHistory();
    withdrawVoidEpsilon();
    if (failure) std::rethrow_exception(failure);
    if (!result_.weights.empty()) measureWeights(report, result_.weights, initialWeights_);
    if (!report.history.empty()) {
        report.testAccuracy = report.history.back().testAccuracy;
        report.testLoss = report.history.back().testLoss;
        report.testRmse = report.history.back().testRmse;
        report.testR2 = report.history.back().testR2;
        report.auc = report.history.back().auc;
        report.trainLoss = report.history.back().trainLoss;
        report.backdoorAccuracy = report.history.back().backdoorAccuracy;
    }
    scoreFinalModel();
    compareWithBaselines();
    const bool reachedPlan = hasNothingToTrain() || control_.sharedStepsLeft() == 0 ||
                             (plannedSteps > 0 && report.steps >= plannedSteps);
    report.status = reachedPlan || monitor_->conditionMet() ? RunState::Finished : RunState::Stopped;
    const auto most = roundsInBudget(spec_, monitor_->earlierPrivacy(), monitor_->machineClients());
    if (!most || report.steps < *most) return;
    if (report.epsilon == kUnboundedEpsilon)
        notice(Notice::Kind::Information, "privacy.max_epsilon ended the run after " +
                                              counted(*most, "round") +
                                              ", although the run has no privacy guarantee.");
    else if (monitor_->machineClients() > 1)
        notice(Notice::Kind::Information,
               "The privacy budget ended the run after " + counted(report.steps, "round") +
                   ". A machine splits its own data among " + counted(monitor_->machineClients(), "client") +
                   ", and with another round, its ε would exceed " +
                   plainNumber(*std::get<DifferentialPrivacySpec>(spec_.privacy).budget) + ".");
    else
        notice(Notice::Kind::Information,
               "The privacy budget is exhausted: ε = " + roundedNumber(*report.epsilon) + " after " +
                   counted(*most, "round") + ", and another round would exceed the limit of " +
                   plainNumber(*std::get<DifferentialPrivacySpec>(spec_.privacy).budget) + ".");
}

}  // namespace rondo
