#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value_from.hpp>
#include <cmath>
#include <cstdio>
#include <span>

#include "app/cli/commands.h"
#include "app/cli/plan_request.h"
#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/estimate/planner/calibration.h"
#include "engine/estimate/planner/plan_advice.h"
#include "engine/estimate/planner/plan_json.h"
#include "engine/estimate/planner/plan_text.h"
#include "engine/estimate/planner/recommendations.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

using PlanTable = std::vector<std::vector<std::string>>;

constexpr std::size_t kListedPlans = 10;

std::span<const RankedPlan> firstPlans(std::span<const RankedPlan> plans, std::size_t count) {
    return plans.first(std::min(count, plans.size()));
}

boost::json::object plannedJson(const PlannedTraining& planned, std::size_t top) {
    const auto& [request, notes, list] = planned;
    boost::json::array plans, rejected;
    for (const RankedPlan& ranked : firstPlans(list.plans, top)) plans.push_back(planJson(request, ranked));
    for (const RejectedChoice& one : list.rejected)
        rejected.push_back({{"choice", one.choice}, {"reason", one.reason}});
    boost::json::object json{{"model", titleOf(request.model)},
                             {"parameters", request.model.parameters()},
                             {"device", gpuOf(request.gpu, request.memoryGb).title},
                             {"devices", request.devices},
                             {"batch", request.batch},
                             {"sequence", request.model.sequence},
                             {"estimate", true},
                             {"notes", boost::json::value_from(notes)},
                             {"valid_plans", list.plans.size()},
                             {"fitting_plans", list.fitting},
                             {"rejected", std::move(rejected)}};
    if (list.fitting == 0) json["advice"] = adviceIfNothingFits(request, list);
    boost::json::array& recommended = json["recommended"].emplace_array();
    for (const Recommendation& one : recommendPlans(list))
        recommended.push_back({{"goal", one.goal},
                               {"text", one.method + ' ' + one.reason},
                               {"plan", planJson(request, list.plans[one.plan])}});
    json["plans"] = std::move(plans);
    return json;
}

std::string requestText(const PlanRequest& request) {
    const LanguageModel& model = request.model;
    const Gpu gpu = gpuOf(request.gpu, request.memoryGb);
    return "Model:    " + std::string(titleOf(model)) + ", " + groupedDigits(model.parameters()) +
           " parameters (" + counted(model.layers, "layer") + ", width " + groupedDigits(model.width) + ", " +
           counted(model.heads, "head") + ", vocabulary " + groupedDigits(model.vocabulary) + ")\n" +
           "Cluster:  " + groupedDigits(request.devices) + " × " + gpu.title + ", " +
           std::to_string(gpu.perMachine) + " per machine, " +
           formatText("%g Gbit/s per machine\n", gpu.machineBandwidth * 8 / 1e9) +
           "Batch:    " + groupedDigits(request.batch) + " × " + groupedDigits(model.sequence) + " tokens\n";
}

std::string planTableText(std::span<const RankedPlan> plans) {
    PlanTable lines{{"Recompute", "t", "p", "d", "b", "v", "ZeRO", "Step", "MFU", "Memory", "Computing",
                     "Recomputing", "Transfers", "Bubble", "Fits"}};
    lines.reserve(plans.size() + 1);
    for (const auto& [plan, estimate] : plans) {
        const StepBreakdown& time = estimate.time;
        const auto percent = [&time](double seconds) {
            return formatText("%.0f%%", 100 * seconds / time.seconds());
        };
        lines.push_back(
            {std::string(nameOf(plan.layers.recompute)), std::to_string(plan.tensor),
             std::to_string(plan.pipeline), std::to_string(plan.data), std::to_string(plan.microBatch),
             std::to_string(plan.chunks), std::to_string(plan.zero),
             formatText("%.*f s", time.seconds() < 1 ? 3 : 2, time.seconds()),
             formatText("%.1f%%", 100 * estimate.mfu), memoryText(estimate.memory.peak),
             percent(time.compute + time.update), percent(time.recompute),
             percent(time.tensorTransfer + time.pipelineTransfer + time.dataTransfer), percent(time.bubble),
             estimate.fits()
                 ? "yes"
                 : "no, by " + memoryText(estimate.memory.peak - estimate.memory.capacity.value_or(0))});
    }
    return inColumns(lines, 1);
}

std::string answerText(const PlanRequest& request, const PlanList& list) {
    const auto figures = [&](const PlanEstimate& estimate) {
        const auto budget = budgetOf(request, estimate);
        return "  " + speedText(estimate) + (budget ? " · " + budgetText(*budget) : "") + '\n';
    };
    const RankedPlan& first = list.plans.front();
    std::string text;
    if (list.plans.size() == 1) {
        text = "Plan: " + describePlan(first.plan) + ".\n  " + largestOverhead(first.estimate.time) + '\n' +
               figures(first.estimate);
    } else {
        for (const Recommendation& one : recommendPlans(list))
            text += one.title + ": " + one.method + "\n  " + one.reason + '\n' +
                    figures(list.plans[one.plan].estimate);
    }
    return list.fitting > 0 ? text : text + adviceIfNothingFits(request, list) + '\n';
}

std::string plannedText(const PlannedTraining& planned, std::size_t top) {
    const auto& [request, notes, list] = planned;
    std::string text = requestText(request);
    for (const std::string& note : notes) text.append("Note:     ").append(note).append("\n");
    text += '\n' + answerText(request, list);

    const auto shown = firstPlans(list.plans, top);
    text += '\n' + planTableText(shown) + '\n';
    if (list.plans.size() > 1)
        text += groupedDigits(static_cast<std::int64_t>(list.fitting)) + " of " +
                groupedDigits(std::ssize(list.plans)) + " valid plans fit in memory" +
                (shown.size() < list.plans.size() ? "; --top lists more.\n" : ".\n");
    if (list.fitting > 0 && list.fitting < list.plans.size()) {
        const RankedPlan& fastest = *std::ranges::min_element(
            list.plans, {}, [](const RankedPlan& one) { return one.estimate.stepSeconds(); });
        if (!fastest.estimate.fits())
            text += "A faster plan does not fit (" + describePlan(fastest.plan) + "). " +
                    whyItDoesNotFit(fastest) + '\n';
    }
    for (const RejectedChoice& one : list.rejected)
        text.append("Not valid: ").append(one.choice).append(". ").append(one.reason).append("\n");
    return text +
           "All times and memory sizes are estimates; --measurements compares them with published runs.\n";
}

int printMeasurements(bool json) {
    PlanTable lines{{"Model", "GPUs", "Plan", "Measured", "Estimated", "Error", "Fit", "Source"}};
    boost::json::array rows;
    struct MeanError {
        double sum = 0, rows = 0;
        void add(double error) {
            sum += std::abs(error);
            ++rows;
        }
        double mean() const { return sum / rows; }
    } all, megatron, fitted, leftOut;
    for (const MeasuredRun& measured : measuredRuns()) {
        const LargeRun run = largeRunOf(measured);
        const double estimated = estimatePlan(run).stepSeconds(), error = estimated / measured.seconds - 1;
        all.add(error);
        if (measured.megatron) megatron.add(error);
        if (!measured.outdated) (measured.fitted ? fitted : leftOut).add(error);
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
    const std::string text =
        json ? prettyPrint(boost::json::object{{"mean_error", all.mean()},
                                               {"megatron_mean_error", megatron.mean()},
                                               {"fitted_mean_error", fitted.mean()},
                                               {"left_out_mean_error", leftOut.mean()},
                                               {"runs", std::move(rows)}})
             : inColumns(lines, 3) + formatText(
                                         "\nMean error: %.1f%% on the fitted runs, %.1f%% on those left out, "
                                         "and %.1f%% on all, including the outdated ZeRO-3 runs of 2021.",
                                         100 * fitted.mean(), 100 * leftOut.mean(), 100 * all.mean());
    std::puts(text.c_str());
    return kDone;
}

}  // namespace

int planCommand(const PlanOptions& options) {
    if (options.measurements) return printMeasurements(options.json);
    const PlannedTraining planned = planFromOptions(options);
    // The text begins with the recommended plans, and the JSON lists the plans by their time alone.
    const std::size_t first =
        options.json || planned.list.fitting == 0 ? 0 : recommendPlans(planned.list).front().plan;
    const bool saved =
        options.save.empty() ||
        writeFile(options.save,
                  prettyPrint(settingsJsonOf(planned.request, planned.list.plans[first].plan)) + '\n');
    const std::size_t top = options.top    ? static_cast<std::size_t>(*options.top)
                            : options.json ? planned.list.plans.size()
                                           : kListedPlans;
    std::fputs(
        (options.json ? prettyPrint(plannedJson(planned, top)) + '\n' : plannedText(planned, top)).c_str(),
        stdout);
    return saved ? kDone : kRunFailed;
}

}  // namespace rondo::cli
