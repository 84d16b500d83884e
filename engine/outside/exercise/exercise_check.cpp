#include "engine/outside/exercise/exercise_check.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/outside/exercise/gloo_check.h"

namespace rondo {

namespace {

double measuredCost(ExerciseCost cost, const Report& report, const RankRequest& target) {
    switch (cost) {
        case ExerciseCost::BytesPerRank:
            return static_cast<double>(std::ranges::max(report.rankTraffic, {}, &RankTraffic::sent).sent);
        case ExerciseCost::TotalBytes:
            return static_cast<double>(report.traffic.payloadBytes);
        case ExerciseCost::Messages:
            return static_cast<double>(report.outside->messageRounds.value_or(0));
        case ExerciseCost::Rounds:
            return static_cast<double>(report.outside->dependentRounds.value_or(0));
        case ExerciseCost::Seconds:
            return report.seconds;
        case ExerciseCost::Memory:
            break;
    }
    return target.measured.value_or(0);
}

/// Bytes allow for unequal chunks, and time for a schedule that is nearly the best.
double toleranceOf(const CostCheck& check) {
    return check.quantity() == Quantity::Time ? 1.05 : check.quantity() == Quantity::Count ? 1 : 1.01;
}

std::string excessText(const CostCheck& check, const Report& report) {
    const std::string factor =
        check.target > 0 ? roundedNumber(check.measured / check.target, 3) + "×" : "more than";
    const std::string figures = " (" + check.textOf(check.measured) + " instead of " +
                                check.textOf(check.target) + " with " + counted(check.workers, "rank") + ").";
    const auto [least, most] = std::ranges::minmax_element(report.rankTraffic, {}, &RankTraffic::sent);
    const bool alike = least->sent * 100 >= most->sent * 99;
    switch (check.cost) {
        case ExerciseCost::BytesPerRank:
            return (alike ? "each rank" : "rank " + std::to_string(most - report.rankTraffic.begin())) +
                   " sends " + factor + " the necessary bytes" + figures;
        case ExerciseCost::TotalBytes:
            return "the ranks send " + factor + " the necessary bytes" + figures;
        case ExerciseCost::Memory:
            return "a rank holds " + factor + " the allowed memory" + figures;
        case ExerciseCost::Messages:
            return "a rank sends or receives too many messages" + figures;
        case ExerciseCost::Rounds:
            return "it needs too many rounds" + figures;
        case ExerciseCost::Seconds:
            break;
    }
    return "it takes " + factor + " the best known time" + figures;
}

/// What is wrong with the exercise's check; empty if the run does not show anything.
std::string faultOfCheck(const ScriptOutcome& outcome, const std::string& checkFile) {
    const auto isInCheck = [&](const auto& place) { return place.file == checkFile; };
    if (const auto& mistake = outcome.report.outside->problem) {
        if (mistake->kind != MistakeKind::Exception || !std::ranges::all_of(mistake->ranks, isInCheck))
            return {};
        return "the exercise's check failed. " + mistake->text +
               " Either check.py has a mistake, or it does not handle what the solution gave it.";
    }
    const bool ranToItsEnd = std::ranges::count_if(outcome.exits, [&](const RankRequest& exit) {
                                 return exit.name == "end" && (exit.file.empty() || isInCheck(exit));
                             }) == outcome.report.spec.workers;
    return ranToItsEnd && outcome.targets.empty() ? "the exercise's check.py sets no target. It must call "
                                                    "check.target() after it has checked the values."
                                                  : "";
}

/// Right values can be no more than luck or a detour if less was sent than any algorithm needs.
std::string shortfallOf(const ScriptOutcome& outcome) {
    const Report& report = outcome.report;
    for (const RankRequest& target : outcome.targets)
        for (std::size_t index = 0; index <= lastOf(ExerciseCost{}); ++index) {
            const auto cost = static_cast<ExerciseCost>(index);
            if (target.name != nameOf(cost)) continue;
            const bool isBytes = cost == ExerciseCost::BytesPerRank || cost == ExerciseCost::TotalBytes;
            if (isBytes && target.amount > 0 && report.spec.workers > 1 && report.traffic.payloadBytes == 0 &&
                target.minimum != 0)
                return "The ranks send no data to each other. All data must travel in messages.";
            const CostCheck check{cost, report.spec.workers, measuredCost(cost, report, target)};
            if (const double minimum = target.minimum.value_or(0);
                check.measured * toleranceOf(check) < minimum)
                return check.title() + ": " + check.textOf(check.measured) +
                       ", but no correct solution needs less than " + check.textOf(minimum) +
                       (isBytes ? ". All data must travel in messages, at full precision." : ".");
        }
    return {};
}

/// Why a run is not correct; empty if it is.
std::string whyIncorrect(const ScriptOutcome& outcome) {
    const Report& report = outcome.report;
    if (const auto& mistake = report.outside->problem)
        return mistake->text + (mistake->advice.empty() ? "" : " ") + mistake->advice;
    if (report.status != RunState::Finished)
        return report.error.empty() ? "The check was stopped." : report.error;
    // A rank that exits within the solution has a place in it, and one that calls os._exit() has no name.
    const bool leftEarly = std::ranges::any_of(
        outcome.exits, [](const RankRequest& exit) { return exit.name != "end" || !exit.file.empty(); });
    const auto& targets = outcome.targets;
    const bool allSetTargets =
        !targets.empty() &&
        std::ranges::count(targets, targets.front().name, &RankRequest::name) == report.spec.workers;
    return leftEarly && !allSetTargets ? "A rank exited before its result was checked."
                                       : shortfallOf(outcome);
}

/// Adds the costs of a correct run, and returns feedback on the first that is too high.
std::string checkCosts(const ScriptOutcome& outcome, std::vector<CostCheck>& checks) {
    std::string feedback;
    for (std::size_t index = 0; index <= lastOf(ExerciseCost{}); ++index) {
        const auto cost = static_cast<ExerciseCost>(index);
        const auto excess = [&](const RankRequest& target) {
            return measuredCost(cost, outcome.report, target) - target.amount.value_or(0);
        };
        const RankRequest* worst = nullptr;
        for (const RankRequest& target : outcome.targets)
            if (target.name == nameOf(cost) && (!worst || excess(target) > excess(*worst))) worst = &target;
        if (!worst) continue;
        CostCheck check{cost, outcome.report.spec.workers, measuredCost(cost, outcome.report, *worst),
                        worst->amount.value_or(0)};
        check.passed = check.measured <= toleranceOf(check) * check.target;
        checks.push_back(check);
        if (!check.passed && feedback.empty())
            feedback = "Correct, but " + excessText(check, outcome.report) +
                       (worst->text.empty() ? "" : " ") + worst->text;
    }
    return feedback;
}

/// ", in call 3 of your function (5 values)"; empty for the first call. Other ranks may be further ahead than
/// those with the mistake.
std::string failedCaseText(const ScriptOutcome& outcome) {
    const auto& mistake = outcome.report.outside->problem;
    if (!mistake) return {};
    const RankRequest* earliest = nullptr;
    for (const RankAtFault& one : mistake->ranks) {
        const auto found = outcome.cases.find(Rank{one.rank});
        if (found == outcome.cases.end()) return {};
        if (!earliest || found->second.amount < earliest->amount) earliest = &found->second;
    }
    if (!earliest) return {};
    return ", in call " + plainNumber(earliest->amount.value_or(0)) + " of your function (" + earliest->text +
           ")";
}

/// Sentences that continue the feedback.
std::string noticesText(const std::vector<std::string>& notices) {
    constexpr std::size_t kMaxNotices = 3;
    std::string text;
    for (std::size_t i = 0; i < std::min(kMaxNotices, notices.size()); ++i) text += " Note: " + notices[i];
    return text;
}

/// Lets real Gloo overrule the simulation, which knows only some of its rules.
void confirmOnGloo(const Exercise& exercise, const ScriptLaunch& launch, ExerciseCheck& check) {
    const std::int64_t ranks =
        (exercise.unevenRuns.empty() ? exercise.runs : exercise.unevenRuns).front().workers;
    const GlooVerdict verdict = checkOnGloo(launch, ranks);
    if (verdict.failed || launch.stop.stop_requested()) {
        check.correct = check.passed = false;
        check.feedback = verdict.failed ? "It works in simulation, but fails on real Gloo with " +
                                              counted(ranks, "rank") + ": " + verdict.reason + '.'
                                        : "The check was stopped.";
    } else if (!verdict.reason.empty()) {
        check.feedback += " Note: Real Gloo could not confirm this result (" + verdict.reason +
                          "). That does not affect the grade.";
    }
}

}  // namespace

CheckedSolution checkSolution(const Exercise& exercise, ScriptLaunch launch) {
    launch.shownSource = std::filesystem::absolute(launch.script).lexically_normal();
    launch.script = std::filesystem::absolute(exercise.folder + "/check.py").lexically_normal();
    ExerciseCheck check{exercise.name, true, true, "Correct, and it meets every target."};
    std::optional<ScriptOutcome> shown;
    const ClusterSpec& cluster = exercise.runs.front().cluster;  // the same for every world size
    const LinkTerms link = ClusterLinks(cluster).nic(kNone);
    launch.arguments = {launch.shownSource, plainNumber(link.latency), plainNumber(link.bytesPerSecond),
                        plainNumber(cluster.deviceGflops * 1e9)};
    std::vector<RunSpec> runs = exercise.runs;
    runs.insert(runs.end(), exercise.unevenRuns.begin(), exercise.unevenRuns.end());
    if (!exercise.unevenRuns.empty()) launch.arguments.push_back(std::to_string(exercise.runs.size()));
    std::size_t index = 0;
    std::vector<std::string> notices;  // of the smallest world size that has any
    launchScript(launch, runs, [&](ScriptOutcome outcome) {
        const bool isUneven = index >= exercise.runs.size();
        const std::string ranks = counted(runs[index++].workers, "rank") +
                                  (isUneven ? " of unequal speed" : "") + failedCaseText(outcome);
        const std::string fault = faultOfCheck(outcome, launch.script), mistake = whyIncorrect(outcome);
        check.graded = fault.empty();
        check.correct = fault.empty() && mistake.empty();
        if (isUneven && check.correct) return true;
        std::string feedback = check.correct    ? checkCosts(outcome, check.costs)
                               : !fault.empty() ? "Not graded, because " + fault
                                                : "It fails with " + ranks + ". " + mistake;
        if (isUneven) feedback += noticesText(outcome.report.notices);
        if (notices.empty()) notices = outcome.report.notices;
        if (check.passed || !feedback.empty()) shown = std::move(outcome);
        if (feedback.empty()) return true;
        check.passed = false;
        check.feedback = feedback;
        return check.correct;
    });
    if (check.correct) check.feedback += noticesText(notices);
    if (check.correct && isBuiltIn(exercise)) confirmOnGloo(exercise, launch, check);
    OutsideReport details = *shown.value().report.outside;
    details.check = check;
    shown->report.outside = std::make_shared<const OutsideReport>(std::move(details));
    return {std::move(check), *std::move(shown)};
}

}  // namespace rondo
