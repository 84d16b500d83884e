#include "engine/outside/exercise/exercise_check.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"

namespace rondo {

namespace {

double measuredCost(ExerciseCost cost, const Report& report, const RankRequest& target) {
    switch (cost) {
        case ExerciseCost::BytesPerRank:
            return static_cast<double>(std::ranges::max(report.rankTraffic, {}, &RankTraffic::sent).sent);
        case ExerciseCost::TotalBytes:
            return static_cast<double>(report.traffic.payloadBytes);
        case ExerciseCost::Rounds:
            return static_cast<double>(report.outside->messageRounds.value_or(0));
        case ExerciseCost::Seconds:
            return report.seconds;
        case ExerciseCost::Memory:
            break;
    }
    return target.measured.value_or(0);
}

/// Bytes allow for unequal chunks, and time for a schedule that is nearly the best.
double toleranceOf(ExerciseCost cost) {
    return cost == ExerciseCost::Seconds ? 1.05 : cost == ExerciseCost::Rounds ? 1 : 1.01;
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
            return "a rank holds " + factor + " the necessary memory" + figures;
        case ExerciseCost::Rounds:
            return "it needs too many rounds" + figures;
        case ExerciseCost::Seconds:
            break;
    }
    return "it takes " + factor + " the best known time" + figures;
}

/// Why a run has no result to measure; empty if it has one.
std::string whyIncorrect(const ScriptOutcome& outcome) {
    const Report& report = outcome.report;
    if (const auto& mistake = report.outside->problem)
        return mistake->text + (mistake->advice.empty() ? "" : " ") + mistake->advice;
    if (report.status != RunState::Finished)
        return report.error.empty() ? "The check was stopped." : report.error;
    // Every rank sets the targets after it has checked its values.
    const auto& targets = outcome.targets;
    const bool checked = !targets.empty() && std::ranges::count(targets, targets.front().name,
                                                                &RankRequest::name) == report.spec.workers;
    return checked ? "" : "A rank exited before its result was checked.";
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
        check.passed = check.measured <= toleranceOf(cost) * check.target;
        checks.push_back(check);
        if (!check.passed && feedback.empty())
            feedback = "Correct, but " + excessText(check, outcome.report) +
                       (worst->text.empty() ? "" : " ") + worst->text;
    }
    return feedback;
}

bool isHiddenEntry(const std::filesystem::path& path) {
    const std::string name = path.filename();
    return name.starts_with('.') || name.starts_with("__");
}

/// The file that is named like the starter, or else the only Python file, at any depth.
std::string solutionWithin(const Exercise& exercise, const std::filesystem::path& folder) {
    namespace fs = std::filesystem;
    std::vector<std::string> scripts, named;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(folder, error); entry != fs::end(entry);
         entry.increment(error)) {
        if (isHiddenEntry(entry->path()))
            entry.disable_recursion_pending();
        else if (entry->path().extension() == ".py")
            (entry->path().filename() == solutionFileOf(exercise, {}) ? named : scripts)
                .push_back(entry->path());
    }
    const auto& candidates = named.empty() ? scripts : named;
    return candidates.size() == 1 ? candidates.front() : "";
}

}  // namespace

CheckedSolution checkSolution(const Exercise& exercise, ScriptLaunch launch) {
    launch.shownSource = std::filesystem::absolute(launch.script).lexically_normal();
    launch.script = exercise.folder + "/check.py";
    ExerciseCheck check{exercise.name, true, true, "Correct, and it meets every target."};
    std::optional<ScriptOutcome> shown;
    for (const RunSpec& spec : exercise.runs) {
        const LinkTerms link = ClusterLinks(spec.cluster).nic(kNone);
        launch.spec = spec;
        launch.arguments = {launch.shownSource, plainNumber(link.latency), plainNumber(link.bytesPerSecond),
                            plainNumber(spec.cluster.deviceGflops * 1e9)};
        ScriptOutcome outcome = launchScript(launch);
        const std::string mistake = whyIncorrect(outcome);
        check.correct = mistake.empty();
        const std::string feedback = check.correct
                                         ? checkCosts(outcome, check.costs)
                                         : "It fails with " + counted(spec.workers, "rank") + ". " + mistake;
        if (check.passed || !feedback.empty()) shown = std::move(outcome);
        if (feedback.empty()) continue;
        check.passed = false;
        check.feedback = feedback;
        if (!check.correct) break;
    }
    OutsideReport details = *shown.value().report.outside;
    details.check = check;
    shown->report.outside = std::make_shared<const OutsideReport>(std::move(details));
    return {std::move(check), *std::move(shown)};
}

Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& folder) {
    std::vector<Submission> all;
    std::error_code error, ignored;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
        const std::filesystem::path& path = entry.path();
        if (isHiddenEntry(path)) continue;
        if (entry.is_directory(ignored))
            all.push_back({path.filename(), solutionWithin(exercise, path)});
        else if (path.extension() == ".py")
            all.push_back({path.stem(), path});
    }
    if (error) return Problem{folder, error.message()};
    if (all.empty())
        return Problem{folder, "no submissions; expected a Python file or a subfolder for each student"};
    std::ranges::sort(all, {}, &Submission::student);
    return all;
}

}  // namespace rondo
