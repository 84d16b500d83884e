// Ablation: which runs are trained.
#include "engine/explanation/ablation.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/run_size.h"
#include "engine/base/result.h"
#include "engine/data/same_data.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/learning_rates.h"
#include "engine/results/example_question.h"
#include "engine/results/learning_checks.h"
#include "engine/results/suspects/plain_twin.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/rate_search.h"

namespace rondo {

namespace {

bool endedAtItsLength(const Report& report) {
    const RunSpec& spec = report.spec;
    const auto* privacy = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    return report.status == RunState::Finished && !spec.stop.accuracy && !spec.stop.seconds &&
           !(privacy && privacy->budget);
}

bool isKill(const FaultSpec& fault) {
    return fault.kind == FaultKind::Kill;
}

/// Of all workers together. Those of lost updates count, because the run was meant to learn from them.
double samplesOf(const Report& report) {
    const AlgorithmTraits traits = traitsOf(report.spec);
    const double measured = report.samplesPerSecond * report.seconds;
    if (traits.synchrony != Synchrony::Synchronous && !traits.hasClients() && measured > 0) return measured;
    return static_cast<double>(report.steps) *
           samplesPerStep(report.spec, inspectData(report.spec.data).trainSamples);
}

/// The run as a simulation with enough evaluations for a curve, and no more.
RunSpec simulationOf(const Report& report) {
    constexpr std::int64_t kMinEvaluations = 4, kEvaluations = 10;
    RunSpec spec = asSimulation(report.spec);
    // A simulation ends when it loses a worker, whereas real workers continue.
    if (report.spec.runOn != RunOn::Virtual) spec.faults.clear();
    const std::int64_t evaluations = std::ssize(report.history), period = traitsOf(spec).stepsPerRound;
    if ((evaluations < kMinEvaluations || evaluations > 2 * kEvaluations) && !spec.stop.accuracy)
        spec.evaluateEvery = period * std::max<std::int64_t>(1, report.steps / kEvaluations / period);
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) federated->baselines = false;
    // Every variant must read the label as the run did, also without the attack that needed classes.
    if (mainScoreOf(RunSpec{.data = spec.data}) != mainScoreOf(report))
        spec.data = withTarget(spec.data, report.data.targetKind());
    // Nor may a variant without differential privacy or clients choose another kind of test set.
    if (report.data.testSet == TestSet::Random)
        spec.data = withRandomTestSet(spec.data, report.data.copiesTogether);
    return spec;
}

/// Without kills, and with a length at which it trains on the run's samples whatever it learns.
RunSpec withFixedSamples(RunSpec spec, const Report& report) {
    const bool hadKills = std::erase_if(spec.faults, isKill) > 0;
    if (endedAtItsLength(report) && !hadKills) return spec;
    const double perStep = samplesPerStep(spec, inspectData(spec.data).trainSamples);
    const std::int64_t steps = std::max<std::int64_t>(1, std::llround(samplesOf(report) / perStep));
    // The cosine was planned for the whole length, which the run has not reached.
    if (annealsUntilEnd(spec) && stepLimitOf(spec) > spec.rateSchedule.warmupSteps)
        spec.rateSchedule.decaySteps = stepLimitOf(spec);
    spec.stop = {};
    (clientsOf(spec) ? spec.stop.rounds : spec.stop.steps) = steps;
    // Fast workers have made more of these steps than slow ones.
    if (auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
        server && server->mode == ServerMode::Async && !annealsUntilEnd(spec))
        server->sharedBudget = true;
    return spec;
}

RunSpec validated(const RunSpec& spec) {
    Result<RunSpec> valid = runSpecFrom(toStandardJson(spec));
    if (!valid) throw BadInput(valid.problems());
    return *std::move(valid);
}

SearchSubject subjectOf(const Report& report) {
    requireFiles(report.spec.data);
    const bool isSimulated = report.spec.runOn == RunOn::Virtual;
    const RunSpec simulation = simulationOf(report);
    const Trial base{isSimulated ? "This run" : "This run, simulated",
                     validated(withFixedSamples(simulation, report))};
    SearchSubject subject{.run = base,
                          .base = base,
                          .twin = validated(plainTwinOf(base.spec, samplesOf(report))),
                          .suspects = suspectsOf(base.spec),
                          .simulatedScore = {},
                          .guessScore = scoreOfGuessing(report),
                          .score = judgedScoreOf(report)};
    if (isSimulated) subject.simulatedScore = boundedScoreOf(RunOutcome::of(report), subject.score);
    if (std::ranges::any_of(simulation.faults, isKill)) {
        subject.run.spec = validated(simulation);
        subject.base.label = "No lost workers";
    }
    for (Suspect& suspect : subject.suspects)
        if (suspect.kind == kDataSuspect && looksIid(report.spec, report.signs.skew))
            suspect.name = "the split of the data";
    return subject;
}

/// The trials on which the answer's figures rest.
std::vector<Trial> trialsToConfirm(const SearchSubject& subject, const SearchState& state) {
    if (!state.twin || state.obstacle != Explanation::Obstacle::None) return {};
    std::vector<Trial> trials{subject.run, *state.twin};
    for (const Lead& lead : state.leads) {
        trials.insert(trials.end(), {lead.before, lead.after});
        if (lead.tuned) trials.push_back(lead.tuned->trial);
    }
    if (state.last) trials.push_back(*state.last);
    for (const SearchState::Acquittal& acquittal : state.acquittals) {
        trials.insert(trials.end(), {acquittal.without, acquittal.withIt});
        if (acquittal.removal) trials.insert(trials.end(), {subject.base, *acquittal.removal});
    }
    if (!state.offers.empty()) trials.push_back(subject.base);
    trials.insert(trials.end(), state.offers.begin(), state.offers.end());
    return trials;
}

}  // namespace

std::string whyNotExplainable(const RunSpec& spec) {
    if (isOutside(spec)) return "Only Rondo's own runs can be trained again, not scripts or traces.";
    if (!traitsOf(spec).trains) return "This run serves requests, so it learns nothing.";
    if (spec.weights.modelled || traitsOf(spec).represented) return "A shape-only model learns nothing.";
    if (const std::string why = whyNoiseIsUnrepeatable(spec); !why.empty())
        return "This run cannot be repeated: " + why + '.';
    return {};
}

std::string whyNotExplainable(const Report& report) {
    if (std::string why = whyNotExplainable(report.spec); !why.empty()) return why;
    if (report.status == RunState::Failed || !infoOf(mainScoreOf(report)).measured(report) ||
        report.steps <= 0)
        return "This run has no " + infoOf(mainScoreOf(report)).lowerLabel() + " to explain.";
    if (report.branch) return "A branch has no single set of settings that could be trained again.";
    if (report.signs.resumedWithChanges)
        return "This run was resumed with other settings, so it has no single set that could be trained "
               "again.";
    // Clients get no scores if their machines have trained on data of their own.
    const bool hasOwnData =
        report.spec.runOn == RunOn::Lab && clientsOf(report.spec) && report.clientScores.empty();
    if (hasOwnData || report.signs.phones)
        return "The clients trained on their own data, which this computer does not have.";
    return {};
}

Ablation::Ablation(const Report& report)
    : original_(RunOutcome::of(report)), staleness_(stalenessSentence(report)), subject_(subjectOf(report)) {}

Ablation::Progress Ablation::progress() const {
    const SearchState state = searchCauses(subject_, results_);
    Progress progress;
    const auto want = [&](const Trial& trial, int repeat) {
        const RunSpec spec = repeatOf(trial.spec, repeat);
        // The run itself has to be reproduced as it was.
        const bool isOriginal = isSameRun(spec, subject_.run.spec);
        const RunPurpose purpose = isOriginal ? RunPurpose::Result : trial.purpose;
        const auto isIt = [&](const Trial& other) {
            return other.purpose == purpose && isSameRun(other.spec, spec);
        };
        if (!results_.of(spec, purpose) && std::ranges::none_of(progress.next, isIt))
            progress.next.push_back({trial.label, spec, {}, purpose});
    };
    for (const Trial& trial : state.missing) want(trial, 0);
    const bool isSearching = !progress.next.empty();
    if (!isSearching)
        for (int repeat = 1; repeat < kSeeds; ++repeat)
            for (const Trial& trial : trialsToConfirm(subject_, state)) want(trial, repeat);
    progress.runsLeft = progress.next.size();
    if (isSearching) {
        // A typical search tries each suspect twice and tunes two learning rates, and confirms five variants.
        constexpr std::size_t kRates = 2 * (kTypicalRateRuns + 1), kConfirmed = 5;
        const std::size_t typical = 2 * subject_.suspects.size() + kRates + 2;
        progress.runsLeft = std::max(progress.runsLeft + 2, typical - std::min(typical, runsDone())) +
                            (kSeeds - 1) * kConfirmed;
    }
    if (!state.twin) return progress;
    const bool isConfirmed = progress.next.empty() && state.obstacle == Explanation::Obstacle::None;
    progress.explanation = explanationOf(state, isConfirmed ? kSeeds : 1);
    progress.explanation->isProvisional = !progress.next.empty();
    return progress;
}

}  // namespace rondo
