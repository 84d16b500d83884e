#include "app/cli/plan_measurements.h"

#include <array>
#include <boost/json/array.hpp>
#include <cstdio>

#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/text_columns.h"
#include "engine/planner/calibration.h"
#include "engine/planner/plan_text.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

struct RunGroup {
    const char *key, *title;
    bool (*includes)(const MeasuredRun&);
};

bool hasExpertsOrContext(const MeasuredRun& run) {
    return run.request.model.hasExperts() || run.request.context > 1;
}

using Measured = const MeasuredRun&;
constexpr auto kRunGroups = std::to_array<RunGroup>({
    {"mean_error", "all", [](Measured) { return true; }},
    {"megatron_mean_error", "the Megatron-LM papers", [](Measured run) { return run.megatron; }},
    {"fitted_mean_error", "fitted", [](Measured run) { return run.fitted; }},
    {"outside_fit_mean_error", "outside the fit", [](Measured run) { return !run.fitted; }},
    {"left_out_mean_error", "outside the fit, without the outdated runs",
     [](Measured run) { return !run.fitted && !run.outdated; }},
    {"left_out_dense_mean_error", "of these, dense without context parallelism",
     [](Measured run) { return !run.fitted && !run.outdated && !hasExpertsOrContext(run); }},
    {"left_out_expert_context_mean_error", "of these, with experts or context parallelism",
     [](Measured run) { return !run.fitted && hasExpertsOrContext(run); }},
});

std::vector<std::string> errorRow(std::string title, const ErrorSummary& errors) {
    return {std::move(title), std::to_string(errors.runs), formatText("{:.1f}%", 100 * errors.mean),
            formatText("{:+.0f}%", 100 * errors.lowest), formatText("{:+.0f}%", 100 * errors.highest)};
}

}  // namespace

int printMeasuredRuns(bool json) {
    std::vector<std::vector<std::string>> lines{
        {"Model", "GPUs", "Plan", "Measured", "Estimated", "Error", "Fit", "Source"}};
    std::vector<std::vector<std::string>> peaks{{"Peak memory", "Plan", "Measured", "Estimated", "Error"}};
    boost::json::array rows;
    for (const MeasuredRun& measured : measuredRuns()) {
        const LargeRun run = largeRunOf(measured);
        const PlanEstimate estimate = estimatePlan(run);
        const double estimated = estimate.stepSeconds(), error = estimated / measured.seconds - 1;
        lines.push_back({measured.title, groupedDigits(run.plan.gpus()) + " × " + run.gpu.title,
                         describePlan(run.plan), formatText("{:.2f} s", measured.seconds),
                         formatText("{:.2f} s", estimated), formatText("{:+.1f}%", 100 * error),
                         measured.fitted     ? "fitted"
                         : measured.outdated ? "outdated"
                                             : "left out",
                         measured.source});
        rows.push_back({{"model", measured.title},
                        {"source", measured.source},
                        {"device", run.gpu.title},
                        {"devices", run.plan.gpus()},
                        {"plan", describePlan(run.plan)},
                        {"measured_seconds", measured.seconds},
                        {"estimated_seconds", estimated},
                        {"fitted", measured.fitted},
                        {"outdated", measured.outdated}});
        if (!measured.peakGib) continue;
        const double peak = *measured.peakGib * (1 << 30);
        peaks.push_back(
            {measured.title, describePlan(run.plan), memoryText(peak), memoryText(estimate.memory.peak),
             formatText("{:+.0f}%", 100 * (static_cast<double>(estimate.memory.peak) / peak - 1))});
    }
    boost::json::object result;
    std::vector<std::vector<std::string>> summary{{"Runs", "Count", "Mean error", "Lowest", "Highest"}};
    for (const RunGroup& group : kRunGroups) {
        const ErrorSummary errors = summariseErrors(group.includes);
        result[group.key] = errors.mean;
        summary.push_back(errorRow(group.title, errors));
    }
    std::vector<std::vector<std::string>> kinds{{"Kind, without the outdated runs", "Count", "Mean error",
                                                 "Lowest", "Highest", "Outside the fit", "Their mean error"}};
    using enum PlannedRunKind;
    for (const PlannedRunKind kind : {Dense, SmallDense, LongContext, Experts, Lora}) {
        const auto isOfKind = [kind](Measured run) {
            return !run.outdated && runKindOf(run.request) == kind;
        };
        const ErrorSummary unseen =
            summariseErrors([&](Measured run) { return isOfKind(run) && !run.fitted; });
        std::vector<std::string>& row =
            kinds.emplace_back(errorRow(runKindText(kind), summariseErrors(isOfKind)));
        row.push_back(std::to_string(unseen.runs));
        row.push_back(unseen.runs > 0 ? formatText("{:.1f}%", 100 * unseen.mean) : "");
    }
    result["runs"] = std::move(rows);
    std::puts((json ? prettyPrint(result)
                    : inColumns(lines, 3) + '\n' + inColumns(peaks, 2) + '\n' + inColumns(summary, 1) + '\n' +
                          inColumns(kinds, 1))
                  .c_str());
    return kDone;
}

}  // namespace rondo::cli
