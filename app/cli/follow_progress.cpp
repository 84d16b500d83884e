#include "app/cli/follow_progress.h"

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"

namespace rondo::cli {

void FollowProgress::take(const Report& report) {
    if (report.status != RunState::Running) return;
    std::string status =
        report.outside->ranks.empty() ? "Waiting for the ranks" : "Waiting for the first step";
    if (report.steps > 0) {
        status = "Step " + groupedDigits(report.steps);
        if (report.trainLoss) status += ", loss " + quantityText(*report.trainLoss, Quantity::Number);
        status += ", " + quantityText(report.outside->stepSeconds, Quantity::Time) + " per step";
    }
    announceProblem(report);
    announceVerdict(report);
    if (std::exchange(lastStatus_, status) != status || report.outside->problem) status_(status);
}

void FollowProgress::announceProblem(const Report& report) {
    const auto& problem = report.outside->problem;
    const auto kind = problem ? std::optional(problem->kind) : std::nullopt;
    if (std::exchange(problem_, kind) != kind) announce_(problem ? problem->text : "The job has continued.");
}

/// A verdict near its threshold comes and goes, so it must hold for a while.
void FollowProgress::announceVerdict(const Report& report) {
    constexpr int kSteadyReports = 4;
    if (report.bottleneck.cause.empty() || report.steps < 3) return;
    const Finding finding(report.bottleneck.kind, report.bottleneck.rank);
    repeats_ = std::exchange(latest_, finding) == finding ? std::min(repeats_ + 1, int{kSteadyReports}) : 0;
    if (repeats_ == kSteadyReports && std::exchange(announced_, finding) != finding)
        announce_("At step " + groupedDigits(report.steps) + ": " + report.bottleneck.text());
}

}  // namespace rondo::cli
