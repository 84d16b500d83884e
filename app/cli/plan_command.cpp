#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value_from.hpp>
#include <cstdio>
#include <span>

#include "app/cli/commands.h"
#include "app/cli/plan_measurements.h"
#include "app/cli/plan_request.h"
#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/model/named_models.h"
#include "engine/planner/calibration.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/plan_advice.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_json.h"
#include "engine/planner/plan_text.h"
#include "engine/planner/recommendations.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

using PlanTable = std::vector<std::vector<std::string>>;

std::span<const RankedPlan> firstPlans(std::span<const RankedPlan> plans, std::size_t count) {
    return plans.first(std::min(count, plans.size()));
}

/// " --lora 16 --sequence 2048"
std::string addedOptions(const PlanRequest& asked, const PlanRequest& offered) {
    std::string text;
    const auto add = [&](const char* flag, std::int64_t before, std::int64_t after) {
        if (after != before) text += flag + std::to_string(after);
    };
    add(" --lora ", asked.loraRank.value_or(0), offered.loraRank.value_or(0));
    add(" --weight-bits ", asked.weightBits, offered.weightBits);
    add(" --optimizer-bits ", asked.optimizerBits, offered.optimizerBits);
    add(" --sequence ", asked.model.sequence, offered.model.sequence);
    return offered.offload == asked.offload ? text : text + " --offload";
}

std::string adviceText(const PlanRequest& request, const PlanList& list, const char* separator) {
    std::string advice = adviceIfNothingFits(request, list);
    for (const LeanerTraining& leaner : leanerTrainingThatFits(request))
        advice +=
            separator + ("For " + leaner.method) + ", add" + addedOptions(request, leaner.request) + '.';
    return advice;
}

boost::json::object plannedJson(const PlannedTraining& planned, std::size_t top) {
    const auto& [request, notes, list] = planned;
    boost::json::array plans, rejected;
    for (const RankedPlan& ranked : firstPlans(list.plans, top)) plans.push_back(planJson(request, ranked));
    for (const RejectedChoice& one : list.rejected)
        rejected.push_back({{"choice", one.choice}, {"reason", one.reason}});
    boost::json::object json{{"model", titleOf(request.model)},
                             {"parameters", request.model.parameters()},
                             {"active_parameters", request.model.activeParameters()},
                             {"device", gpuOf(request.gpu, request.memoryGb).title},
                             {"devices", request.devices},
                             {"batch", request.batch},
                             {"sequence", request.model.sequence},
                             {"estimate", true},
                             {"notes", boost::json::value_from(notes)},
                             {"accuracy", accuracyText(request)},
                             {"valid_plans", list.plans.size()},
                             {"fitting_plans", list.fitting},
                             {"rejected", std::move(rejected)}};
    if (request.loraRank)
        json["trainable_parameters"] = trainedParameters(request.model, layerOptionsOf(request));
    if (list.fitting == 0) json["advice"] = adviceText(request, list, " ");
    boost::json::array& recommended = json["recommended"].emplace_array();
    for (const Recommendation& one : recommendPlans(list))
        recommended.push_back({{"goal", one.goal},
                               {"text", one.method + ' ' + one.reason},
                               {"plan", planJson(request, list.plans[one.plan])}});
    json["plans"] = std::move(plans);
    return json;
}

std::string expertsText(const LanguageModel& model) {
    if (!model.hasExperts()) return {};
    const ExpertParts& experts = model.parts.experts;
    return "Experts:  " + std::to_string(experts.perToken) + " of " + std::to_string(experts.count) +
           " per token in " + counted(model.expertLayers(), "layer") + ", " +
           groupedDigits(model.activeParameters()) + " active parameters\n";
}

std::string clusterText(const PlanRequest& request) {
    const Gpu gpu = gpuOf(request.gpu, request.memoryGb);
    std::string text = groupedDigits(request.devices) + " × " + gpu.title;
    if (request.memoryGb) text += " with " + memoryText(gpu.memoryBytes);
    if (request.devices <= gpu.perMachine) return text;
    return text + ", " + std::to_string(gpu.perMachine) + " per machine, " +
           formatText("{:g} Gbit/s per machine", gpu.machineBandwidth * 8 / 1e9);
}

std::string requestText(const PlanRequest& request) {
    const LanguageModel& model = request.model;
    return "Model:    " + std::string(titleOf(model)) + ", " + groupedDigits(model.parameters()) +
           " parameters (" + counted(model.layers, "layer") + ", width " + groupedDigits(model.width) + ", " +
           counted(model.heads, "head") + ", vocabulary " + groupedDigits(model.vocabulary) + ")\n" +
           expertsText(model) + "Cluster:  " + clusterText(request) +
           "\nBatch:    " + groupedDigits(request.batch) + " × " + groupedDigits(model.sequence) + " tokens" +
           (request.loraRank ? "\n" : ", training all parameters\n");
}

std::string fitsText(const PlanRequest& request, const RankedPlan& ranked) {
    const RankMemory& memory = ranked.estimate.memory;
    if (!memory.fits()) return "no, by " + memoryText(memory.peak - memory.capacity.value_or(0));
    const bool inPyTorch = peakWithoutFusedKernels(request, ranked.plan) <= memory.capacity;
    if (ranked.estimate.isTight()) return inPyTorch ? "tight" : "tight, only in Megatron-LM";
    return inPyTorch ? "yes" : "only in Megatron-LM";
}

std::string planTableText(const PlanRequest& request, std::span<const RankedPlan> plans) {
    PlanTable lines{{"Recompute", "t", "c", "p", "d", "e", "b", "v", "ZeRO", "Step", "MFU", "Memory",
                     "Computing", "Recomputing", "Transfers", "Bubble", "Fits"}};
    lines.reserve(plans.size() + 1);
    for (const RankedPlan& ranked : plans) {
        const auto& [plan, estimate] = ranked;
        const StepBreakdown& time = estimate.time;
        const auto percent = [&time](double seconds) {
            return formatText("{:.0f}%", 100 * seconds / time.seconds());
        };
        lines.push_back(
            {std::string(nameOf(plan.layers.recompute)), std::to_string(plan.tensor),
             std::to_string(plan.context), std::to_string(plan.pipeline), std::to_string(plan.data),
             std::to_string(plan.expert), std::to_string(plan.microBatch), std::to_string(plan.chunks),
             std::to_string(plan.zero), formatText("{:.{}f} s", time.seconds(), time.seconds() < 1 ? 3 : 2),
             formatText("{:.1f}%", 100 * estimate.mfu), memoryText(estimate.memory.peak),
             percent(time.compute + time.update), percent(time.recompute), percent(time.transfers()),
             percent(time.bubble), fitsText(request, ranked)});
    }
    const auto dropColumn = [&lines](const char* title) {
        const auto column = std::ranges::find(lines.front(), title) - lines.front().begin();
        for (std::vector<std::string>& line : lines) line.erase(line.begin() + column);
    };
    if (std::ranges::all_of(plans, [](const RankedPlan& one) { return one.plan.context == 1; }))
        dropColumn("c");
    if (!request.model.hasExperts()) dropColumn("e");
    if (request.devices == 1)
        for (const char* title : {"t", "p", "d", "v", "ZeRO", "Transfers", "Bubble"}) dropColumn(title);
    return inColumns(lines, 1);
}

std::string answerText(const PlanRequest& request, const PlanList& list) {
    const auto figures = [&](const RankedPlan& ranked) {
        const auto budget = budgetOf(request, ranked.estimate);
        const std::string caveats = memoryCaveats(request, ranked);
        return "  " + speedText(ranked.estimate) + (budget ? " · " + budgetText(*budget) : "") + '\n' +
               (caveats.empty() ? "" : "  " + caveats + '\n');
    };
    const RankedPlan& first = list.plans.front();
    std::string text;
    if (list.plans.size() == 1) {
        text = "Plan: " + describePlan(first.plan) +
               (first.plan.fusesKernels() ? ", in Megatron-LM.\n  " : ", in PyTorch.\n  ") +
               largestOverhead(first.estimate.time) + '\n' + figures(first);
    } else {
        const std::vector<Recommendation> all = recommendPlans(list);
        for (const Recommendation& one : all) {
            const bool repeated = &one != &all.front() && one.plan == all.front().plan;
            text += one.title + ": " + one.method + (repeated ? " " : "\n  ") + one.reason + '\n' +
                    (repeated ? "" : figures(list.plans[one.plan]));
        }
    }
    return list.fitting > 0 ? text : text + adviceText(request, list, "\n  ") + '\n';
}

std::string plannedText(const PlannedTraining& planned, std::size_t top) {
    const auto& [request, notes, list] = planned;
    std::string text = requestText(request);
    for (const std::string& note : notes) text.append("Note:     ").append(note).append("\n");
    if (const std::string frameworks = frameworksText(request); !frameworks.empty())
        text += "Note:     " + frameworks + '\n';
    text += '\n' + answerText(request, list);

    const auto shown = firstPlans(list.plans, top);
    text += shown.empty() ? "\n" : '\n' + planTableText(request, shown) + '\n';
    if (list.plans.size() > 1)
        text += groupedDigits(static_cast<std::int64_t>(list.fitting)) + " of " +
                groupedDigits(std::ssize(list.plans)) + " valid plans fit in memory" +
                (shown.empty()                      ? "; --top N lists them.\n"
                 : shown.size() < list.plans.size() ? "; --top lists more.\n"
                                                    : ".\n");
    if (!shown.empty())
        for (const RejectedChoice& one : list.rejected)
            text.append("Not valid: ").append(one.choice).append(". ").append(one.reason).append("\n");
    const bool showsTimes = list.fitting > 0 || !shown.empty();
    return showsTimes ? text + accuracyText(request) + " See --measurements.\n" : text;
}

}  // namespace

int planCommand(const PlanOptions& options) {
    if (options.measurements) return printMeasuredRuns(options.json);
    const PlannedTraining planned = planFromOptions(options);
    // The text begins with the recommended plans, and the JSON lists the plans by their time alone.
    const std::size_t first =
        options.json || planned.list.fitting == 0 ? 0 : recommendPlans(planned.list).front().plan;
    const bool saved =
        options.save.empty() ||
        writeFile(options.save,
                  prettyPrint(settingsJsonOf(planned.request, planned.list.plans[first].plan)) + '\n');
    const std::size_t top = options.top ? static_cast<std::size_t>(*options.top)
                            : options.json || planned.list.plans.size() == 1 ? planned.list.plans.size()
                                                                             : 0;
    std::fputs(
        (options.json ? prettyPrint(plannedJson(planned, top)) + '\n' : plannedText(planned, top)).c_str(),
        stdout);
    return saved ? kDone : kRunFailed;
}

}  // namespace rondo::cli
