// Ablation: which variants are trained.
#include "engine/results/ablation.h"

#include <algorithm>

#include "engine/algorithms/run_size.h"
#include "engine/base/result.h"
#include "engine/data/data_files.h"
#include "engine/results/example_question.h"
#include "engine/results/learning_checks.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// A variant that gains less with the first seed is not trained again.
constexpr double kPromisingGain = 0.015;

bool endedAtItsLength(const Report& report) {
    const RunSpec& spec = report.spec;
    const auto* privacy = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    return report.status == RunState::Finished && !spec.stop.accuracy && !spec.stop.seconds &&
           !(privacy && privacy->budget);
}

/// The run as a simulation that trains on as many samples whatever it learns, and has enough evaluations for
/// a curve.
RunSpec simulationToVary(const Report& report) {
    constexpr std::int64_t kMinEvaluations = 4, kEvaluations = 8;
    RunSpec spec = asSimulation(report.spec);
    // A simulation ends when it loses a worker, whereas real workers continue.
    if (report.spec.runOn != RunOn::Virtual) spec.faults.clear();
    if (!endedAtItsLength(report)) {
        spec.stop = {};
        (clientsOf(spec) ? spec.stop.rounds : spec.stop.steps) = report.steps;
    }
    if (std::ssize(report.history) < kMinEvaluations && report.steps >= 2 * kMinEvaluations) {
        const std::int64_t period = traitsOf(spec).stepsPerRound;
        spec.evaluateEvery = period * std::max<std::int64_t>(1, report.steps / kEvaluations / period);
    }
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) federated->baselines = false;
    // Every variant must read the label as the run did, also without the attack that needed classes.
    if (mainScoreOf(RunSpec{.data = spec.data}) != mainScoreOf(report))
        spec.data = withTarget(spec.data, report.data.targetKind());
    Result<RunSpec> valid = runSpecFrom(toStandardJson(spec));
    if (!valid) throw BadInput(valid.problems());
    return *std::move(valid);
}

}  // namespace

std::string whyNotExplainable(const RunSpec& spec) {
    if (isOutside(spec)) return "Only Rondo's own runs can be trained again, not scripts or traces.";
    if (!traitsOf(spec).trains) return "This run serves requests, so it learns nothing.";
    if (spec.weights.modelled || traitsOf(spec).represented) return "A shape-only model learns nothing.";
    return {};
}

std::string whyNotExplainable(const Report& report) {
    if (std::string why = whyNotExplainable(report.spec); !why.empty()) return why;
    if (report.status == RunState::Failed || !infoOf(mainScoreOf(report)).measured(report) ||
        report.steps <= 0)
        return "This run has no " + infoOf(mainScoreOf(report)).lowerLabel() + " to explain.";
    if (report.branch) return "A branch has no single set of settings that could be trained again.";
    // Clients get no scores if their machines have trained on data of their own.
    const bool hasOwnData =
        report.spec.runOn == RunOn::Lab && clientsOf(report.spec) && report.clientScores.empty();
    if (hasOwnData || report.signs.phones)
        return "The clients trained on their own data, which this computer does not have.";
    return {};
}

Ablation::Ablation(const Report& report)
    : original_(report.spec),
      run_{"This run", simulationToVary(report)},
      staleness_(stalenessSentence(report)) {
    requireFiles(original_.data);
    if (original_.runOn != RunOn::Virtual) {
        realScore_ = boundedScoreOf(RunOutcome::of(report));
        run_.label = "This run, simulated";
    }
    std::vector<LearningChange> removals;
    for (Suspect& suspect : suspectsOf(run_.spec)) {
        removals.push_back(suspect.removal);
        const auto without = withChanges(run_.spec, {suspect.removal});
        if (without && withChanges(run_.spec, removals)) {
            Variant removed{suspect.removal.label, *without};
            tests_.push_back({std::move(suspect), std::move(removed)});
        } else {
            removals.pop_back();
            untested_.push_back(suspect.name);
        }
    }
    control_ = controlWith(0).value_or(run_);
    if (isSameRun(original_, run_.spec) && report.faults.size() <= original_.faults.size())
        results_.push_back(RunOutcome::of(report));
    knownAtStart_ = results_.size();
}

std::optional<Ablation::Variant> Ablation::controlWith(int exponent, const Test* kept) const {
    std::vector<LearningChange> changes;
    for (const Test& test : tests_)
        if (&test != kept) changes.push_back(test.suspect.removal);
    std::string label = changes.size() == 1 ? changes.front().label : "No suspects";
    if (kept) label = "Only " + kept->suspect.name;
    if (exponent != 0) {
        const LearningChange rate = rateChange(exponent);
        label = changes.empty() ? rate.label
                                : label + ", " + (exponent < 0 ? 'a' + rate.label.substr(1) : rate.label);
        changes.push_back(rate);
    }
    const auto spec = withChanges(run_.spec, changes);
    return spec ? std::optional(Variant{label, *spec}) : std::nullopt;
}

const RunOutcome* Ablation::resultOf(const RunSpec& spec, int seed) const {
    const RunSpec wanted = repeatOf(spec, seed);
    const auto found = std::ranges::find_if(results_, [&](const RunOutcome& result) {
        return result.spec.seed == wanted.seed && isSameRun(result.spec, wanted);
    });
    return found == results_.end() ? nullptr : &*found;
}

double Ablation::scoreOf(const RunSpec& spec, int seed) const {
    const RunOutcome* result = resultOf(spec, seed);
    return result ? boundedScoreOf(*result) : 0;
}

void Ablation::add(const RunOutcome& outcome) {
    if (!resultOf(outcome.spec)) results_.push_back(outcome);
}

Ablation::Plan Ablation::plan() const {
    Plan plan{.tests = {run_, control_},
              .rates = {-1, 1},
              .bestRate = {},
              .reference = control_,
              .added = {},
              .remedies = {}};
    for (const Test& test : tests_) plan.tests.push_back(test.removed);
    const auto accuracyAt = [this](int exponent) -> std::optional<double> {
        const auto variant = controlWith(exponent);
        if (!variant) return 0;
        return resultOf(variant->spec) ? std::optional(scoreOf(variant->spec)) : std::nullopt;
    };
    const auto lower = accuracyAt(-1), same = accuracyAt(0), higher = accuracyAt(1);
    if (!lower || !same || !higher) return plan;
    // Where a factor of ten leaves the model near chance, the rate may be further off.
    constexpr double kPoorAccuracy = 0.4;
    const RunOutcome& control = *resultOf(control_.spec);
    const bool isLost = control.ending.learntNothing || control.ending.diverged || *same < kPoorAccuracy;
    if (isLost && std::max(*lower, *higher) < std::max(kPoorAccuracy, *same + 2 * kPromisingGain))
        plan.rates = {-1, 1, -2, 2};
    if (!std::ranges::all_of(plan.rates, [&](int exponent) { return accuracyAt(exponent).has_value(); }))
        return plan;

    const int best = std::ranges::max(plan.rates, {}, accuracyAt);
    const double gain = accuracyAt(best).value_or(0) - *same;
    if (gain >= kPromisingGain) plan.bestRate = best;
    // A control that its rate ruins cannot show what a suspect costs.
    constexpr double kRuinousLoss = 0.1;
    const int rateOfReference = best < 0 && gain >= kRuinousLoss ? best : 0;
    plan.reference = controlWith(rateOfReference).value_or(control_);
    plan.tests.push_back(plan.reference);
    for (const Test& test : tests_)
        if (const auto& added = plan.added.emplace_back(controlWith(rateOfReference, &test)))
            plan.tests.push_back(*added);
    plan.isComplete =
        std::ranges::all_of(plan.tests, [this](const Variant& one) { return resultOf(one.spec); });
    if (plan.isComplete) planRemedies(plan);
    return plan;
}

void Ablation::planRemedies(Plan& plan) const {
    const double own = scoreOf(run_.spec);
    std::vector<LearningChange> changes;
    if (plan.bestRate) changes.push_back(rateChange(*plan.bestRate));
    bool isAnyCostly = false;
    for (std::size_t i = 0; i < tests_.size(); ++i) {
        const std::optional<Variant>& added = plan.added[i];
        const double cost = std::max(scoreOf(tests_[i].removed.spec) - own,
                                     added ? scoreOf(plan.reference.spec) - scoreOf(added->spec) : 0);
        if (cost < 2 * kPromisingGain) continue;
        isAnyCostly = true;
        changes.insert(changes.end(), tests_[i].suspect.remedies.begin(), tests_[i].suspect.remedies.end());
    }
    if (isAnyCostly && plan.bestRate != -1) changes.push_back(rateChange(-1));
    const auto momentum = momentumRemoval(run_.spec);
    if (momentum && (isAnyCostly || plan.bestRate.value_or(0) < 0)) changes.push_back(*momentum);
    for (const LearningChange& change : changes)
        if (const auto spec = withChanges(run_.spec, {change}))
            plan.remedies.push_back({change, {change.label, *spec}});
}

std::vector<Ablation::Variant> Ablation::repeatedIn(const Plan& plan) const {
    std::vector<Variant> variants = plan.tests;
    if (const auto rated = plan.bestRate ? controlWith(*plan.bestRate) : std::nullopt)
        variants.push_back(*rated);
    for (const Remedy& remedy : plan.remedies)
        if (scoreOf(remedy.variant.spec) >= scoreOf(run_.spec) + kPromisingGain)
            variants.push_back(remedy.variant);
    return variants;
}

std::vector<Ablation::Run> Ablation::nextRuns() const {
    const Plan now = plan();
    std::vector<Run> runs;
    const auto want = [&](const Variant& variant, int seed) {
        const RunSpec spec = repeatOf(variant.spec, seed);
        const auto isIt = [&](const Run& run) { return isSameRun(run.spec, spec); };
        if (!resultOf(spec) && std::ranges::none_of(runs, isIt)) runs.push_back({variant.label, spec});
    };
    for (const Variant& variant : now.tests) want(variant, 0);
    for (const int exponent : now.rates)
        if (const auto variant = controlWith(exponent)) want(*variant, 0);
    for (const Remedy& remedy : now.remedies) want(remedy.variant, 0);
    if (!runs.empty()) return runs;
    const std::vector<Variant> repeated = repeatedIn(now);
    for (int seed = 1; seed < kSeeds; ++seed)
        for (const Variant& variant : repeated) want(variant, seed);
    return runs;
}

std::size_t Ablation::runsLeft() const {
    const std::vector<Run> next = nextRuns();
    if (next.empty() || next.front().spec.seed != run_.spec.seed) return next.size();
    // The run, the control, two variants of each suspect unless they coincide, and one remedy.
    const std::size_t suspects = tests_.size();
    const std::size_t variants = suspects > 2 ? 3 + 2 * suspects : 1 + 2 * suspects;
    const std::size_t undecided = plan().isComplete ? 0 : variants / 2;
    return next.size() + undecided + (kSeeds - 1) * variants;
}

}  // namespace rondo
