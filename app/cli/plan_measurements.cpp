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

}  // namespace

int printMeasuredRuns(bool json) {
    std::vector<std::vector<std::string>> lines{
        {"Model", "GPUs", "Plan", "Measured", "Estimated", "Error", "Fit", "Source"}};
    boost::json::array rows;
    for (const MeasuredRun& measured : measuredRuns()) {
        const LargeRun run = largeRunOf(measured);
        const double estimated = estimatePlan(run).stepSeconds(), error = estimated / measured.seconds - 1;
        lines.push_back({measured.title, groupedDigits(run.plan.gpus()) + " × " + run.gpu.title,
                         describePlan(run.plan), formatText("%.2f s", measured.seconds),
                         formatText("%.2f s", estimated), formatText("%+.1f%%", 100 * error),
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
    }
    boost::json::object result;
    std::vector<std::vector<std::string>> summary{{"Runs", "Count", "Mean error", "Lowest", "Highest"}};
    for (const RunGroup& group : kRunGroups) {
        const ErrorSummary errors = summariseErrors(group.includes);
        result[group.key] = errors.mean;
        summary.push_back({group.title, std::to_string(errors.runs), formatText("%.1f%%", 100 * errors.mean),
                           formatText("%+.0f%%", 100 * errors.lowest),
                           formatText("%+.0f%%", 100 * errors.highest)});
    }
    result["runs"] = std::move(rows);
    std::puts((json ? prettyPrint(result)
                    : inColumns(lines, 3) + '\n' + inColumns(summary, 1) + '\n' + accuracyText())
                  .c_str());
    return kDone;
}

}  // namespace rondo::cli
