#include <algorithm>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cstdio>
#include <iostream>
#include <numeric>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/pipeline/schedule_svg.h"
#include "engine/algorithms/pipeline/schedule_text.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/settings/usual_names.h"

namespace rondo::cli {

namespace json = boost::json;

namespace {

constexpr std::size_t kMostText = 16'000'000;
constexpr std::int64_t kMostOperations = 5'000'000;  // which take half a gigabyte of memory
constexpr std::size_t kMostDrawn = 500'000;          // operations in an SVG file of many megabytes

template <class T>
T valueOf(Result<T> result) {
    if (!result) throw BadInput(result.problems());
    return std::move(result).value();
}

std::string textOfFile(const std::string& file, const char* what) {
    return valueOf(readTextFile(file, kMostText, what));
}

void requireAffordable(const char* option, std::int64_t operations) {
    if (operations <= kMostOperations) return;
    throw BadInput(Problem{option, "stages × micro-batches × chunks × steps is " +
                                       std::to_string(operations) + ", expected at most " +
                                       std::to_string(kMostOperations)});
}

ScheduleKind scheduleKindFrom(const ScheduleOptions& options) {
    constexpr std::string_view kStem = "algorithm.schedule=";
    const AcceptedName* usual = findAcceptedName(kStem, options.kind);
    if (const auto kind = scheduleKindOf(usual ? usual->value : options.kind)) return *kind;
    const bool ofPyTorch = !suggestionFor(kStem, options.kind).empty();
    throw BadInput(
        Problem{"--kind",
                (options.kind.empty() ? "missing" : options.kind) +
                    ", expected vanilla, gpipe, 1f1b, interleaved, zb_h1, zb_h2, zb_v, dualpipe_v, pipedream "
                    "or pipedream_2bw; use --file " +
                    (ofPyTorch ? "with PyTorch's CSV file of this schedule" : "for a custom schedule")});
}

PipelineSchedule scheduleFrom(const ScheduleOptions& options) {
    PipelineSchedule schedule;
    if (!options.file.empty()) {
        ImportedSchedule imported = valueOf(importSchedule(textOfFile(options.file, "a schedule")));
        for (const std::string& note : imported.notes) std::cerr << note << '\n';
        schedule = std::move(imported.schedule);
        if (options.frozen >= schedule.partCount())
            throw BadInput(Problem{"--frozen", "freezing " + std::to_string(options.frozen) + " of " +
                                                   counted(schedule.partCount(), "model chunk") +
                                                   " leaves nothing to train; use 0 to " +
                                                   std::to_string(schedule.partCount() - 1)});
        schedule = freeze(std::move(schedule), options.frozen);
    } else {
        const ScheduleKind kind = scheduleKindFrom(options);
        // Before a schedule of that size is made.
        requireAffordable("--micro-batches", std::int64_t{options.stages} * options.microBatches *
                                                 (isVShaped(kind) ? 2 : options.chunks) * options.steps);
        schedule =
            valueOf(makeSchedule(kind, options.stages, options.microBatches, options.chunks, options.frozen));
    }
    requireAffordable("--steps", std::int64_t{schedule.partCount()} * schedule.microBatches * options.steps);
    schedule.recompute = options.recompute;
    return schedule;
}

StageTimes timesFrom(const ScheduleOptions& options, const PipelineSchedule& schedule) {
    if (options.timesFile.empty())
        return StageTimes::even(schedule.stageCount(), schedule.chunks, options.times);
    const auto read = parseTimes(textOfFile(options.timesFile, "a table of times"));
    if (!read)
        throw BadInput(Problem{options.timesFile + ", " + read.problems()[0].where, read.problems()[0].what});
    const StageTimes& times = *read;
    if (times.parts.size() != static_cast<std::size_t>(schedule.partCount()))
        throw BadInput(
            Problem{options.timesFile, counted(times.parts.size(), "line") + " of times, expected " +
                                           std::to_string(schedule.partCount()) + ", one per model chunk"});
    return times;
}

/// Published formulas for the schedule, if there are any.
std::optional<PipelineTheory> theoryOf(const ScheduleOptions& options, int chunks) {
    if (!options.file.empty() || !options.timesFile.empty() || options.frozen > 0) return std::nullopt;
    return pipelineTheory({scheduleKindFrom(options), options.stages, options.microBatches, chunks,
                           options.times, options.recompute, options.steps});
}

struct Outcome {
    PipelineSchedule order;  ///< of one step
    PlayedSteps played;
    std::vector<double> peakActivations;
    std::vector<int> peakInputs;
    std::optional<PipelineTheory> theory;
    double steadyBubble = 0;
};

/// The stages' mean idle time as a fraction of the makespan, which the Lab calls the bubble.
double meanIdleFraction(const PlayedSchedule& played) {
    const double all = played.makespan * static_cast<double>(played.busy.size());
    return all > 0 ? std::max(0.0, 1 - std::accumulate(played.busy.begin(), played.busy.end(), 0.0) / all)
                   : 0;
}

/// The stages' mean idle fraction in a long run, in which a step may begin before the last one has drained.
double steadyBubbleOf(const PipelineSchedule& order, const StageTimes& times) {
    constexpr std::size_t kMaxOperations = 2'000'000;
    std::size_t operations = 1;
    for (const auto& stage : order.stages) operations += stage.size();
    // With fewer micro-batches than stages, filling takes several steps, and the pace repeats only after p.
    const int wanted = order.microBatches < 2 * order.stageCount() ? 2 * order.stageCount() : 2;
    const int steps = std::clamp(static_cast<int>(kMaxOperations / (2 * operations)), 1, wanted);
    const PlayedSchedule shorter = valueOf(playSteps(order, times, steps)).whole;
    PlayedSchedule added = valueOf(playSteps(order, times, 2 * steps)).whole;
    added.makespan -= shorter.makespan;
    for (std::size_t stage = 0; stage < added.busy.size(); ++stage) added.busy[stage] -= shorter.busy[stage];
    return meanIdleFraction(added);
}

Outcome play(const ScheduleOptions& options) {
    Outcome outcome;
    outcome.order = scheduleFrom(options);
    const StageTimes times = timesFrom(options, outcome.order);
    outcome.played = valueOf(playSteps(outcome.order, times, options.steps));
    outcome.steadyBubble = steadyBubbleOf(outcome.order, times);
    const PipelineSchedule all = options.steps > 1 ? repeated(outcome.order, options.steps) : outcome.order;
    outcome.peakActivations = all.peakActivations();
    outcome.peakInputs = all.peakInputs();
    outcome.theory = theoryOf(options, outcome.order.chunks);
    return outcome;
}

/// Writes the JSON text of the spans directly: a million of them as Boost's JSON values take seconds and a
/// gigabyte.
void appendSpans(std::string& text, const Outcome& outcome) {
    char number[40];
    const auto append = [&](const char* name, auto value) {
        text += name;
        text.append(number, std::to_chars(number, number + sizeof number, value).ptr);
    };
    text += "[";
    for (const auto& spans : outcome.played.whole.stages) {
        text += text.back() == '[' ? "{\"spans\":[" : ",{\"spans\":[";
        for (const PipelineSpan& span : spans) {
            if (text.back() == '}') text += ',';
            text += "{\"op\":\"";
            text += nameOf(span.op, outcome.order.chunks);
            append("\",\"micro_batch\":", span.op.microBatch);
            append(",\"chunk\":", span.op.chunk);
            append(",\"begin\":", span.begin);
            append(",\"end\":", span.end);
            if (span.recomputed > 0) append(",\"recomputed\":", span.recomputed);
            if (span.op.overlapsNext) text += ",\"overlaps_next\":true";
            text += '}';
        }
        text += "]}";
    }
    text += "]";
}

std::string jsonOf(const Outcome& outcome) {
    const PlayedSchedule& whole = outcome.played.whole;
    json::object told{
        {"mean_bubble", meanIdleFraction(whole)},
        {"steady_bubble", outcome.steadyBubble},
        {"bubble_rate", whole.bubbleRate},
        {"cost", whole.cost},
        {"makespan", whole.makespan},
        {"micro_batches", outcome.order.microBatches},
        {"steps", outcome.played.bubbles.size()},
        {"bubble_fraction", outcome.played.meanBubble()},
        {"bubble_fractions", json::array(outcome.played.bubbles.begin(), outcome.played.bubbles.end())},
        {"peak_activations", json::array(outcome.peakActivations.begin(), outcome.peakActivations.end())}};
    json::array placement;
    for (int part = 0; part < outcome.order.partCount(); ++part)
        placement.push_back(outcome.order.stageOf(part));
    told["placement"] = std::move(placement);
    if (outcome.order.recompute)
        told["peak_inputs"] = json::array(outcome.peakInputs.begin(), outcome.peakInputs.end());
    if (outcome.theory) {
        json::array lines;
        for (const ClosedForm& line : outcome.theory->lines)
            lines.push_back({{"name", line.name},
                             {"formula", line.formula},
                             {"source", line.source},
                             {"value", line.value}});
        told["theory"] = std::move(lines);
    }
    std::string text = json::serialize(told);
    text.back() = ',';
    text += "\"stages\":";
    appendSpans(text, outcome);
    return text + "}\n";
}

std::string textOf(const Outcome& outcome) {
    const PlayedSchedule& whole = outcome.played.whole;
    std::string text =
        formatText("bubble {:.4f}: the stages' mean idle time in the steady state\n", outcome.steadyBubble);
    text += formatText("bubble {:.4f} with the first fill and the last drain, over {}\n",
                       meanIdleFraction(whole), counted(std::ssize(outcome.played.bubbles), "step"));
    text += formatText("longest stage {}, makespan {}, bubble fraction {:.4f} of the longest stage\n",
                       roundedNumber(whole.cost, 6), roundedNumber(whole.makespan, 6), whole.bubbleRate);
    if (outcome.played.bubbles.size() > 1) {
        text += "bubble fraction per step:";
        for (const double bubble : outcome.played.bubbles) text += formatText(" {:.4f}", bubble);
        text += '\n';
    }
    text += "peak activations per stage:";
    for (const double peak : outcome.peakActivations) text += formatText(" {:.4g}", peak);
    if (outcome.order.recompute) {
        text += "\npeak stored inputs per stage:";
        for (const int peak : outcome.peakInputs) text += formatText(" {}", peak);
    }
    text += '\n';
    if (!outcome.order.placement.isLoop()) {
        text += "stage of each model chunk:";
        for (int part = 0; part < outcome.order.partCount(); ++part)
            text += formatText(" {}", outcome.order.stageOf(part));
        text += '\n';
    }
    if (!outcome.theory) return text;
    text += "theory, assuming that messages take no time:\n";
    for (const ClosedForm& line : outcome.theory->lines) {
        const std::string value = roundedNumber(line.value);
        const std::string equation = line.formula == value ? value : line.formula + " = " + value;
        text += formatText("  {}: {} ({})\n", line.label, equation, line.source);
    }
    return text;
}

int draw(const ScheduleOptions& options, const Outcome& outcome) {
    std::size_t operations = 0;
    for (const auto& spans : outcome.played.whole.stages) operations += spans.size();
    if (operations > kMostDrawn)
        throw BadInput(Problem{"--svg", std::to_string(operations) +
                                            " operations are too many to draw; the limit is " +
                                            std::to_string(kMostDrawn)});
    std::string title = options.file;
    if (title.empty())
        title = options.kind + ", " + counted(outcome.order.stageCount(), "stage") + ", " +
                counted(outcome.order.microBatches, "micro-batch");
    if (options.recompute) title += ", activation recomputation";
    if (options.frozen > 0) title += ", " + counted(options.frozen, "frozen chunk");
    if (options.steps > 1) title += ", " + std::to_string(options.steps) + " steps";
    return writeFile(options.svg, svgOf(outcome.order, outcome.played.whole, title)) ? kDone : kRunFailed;
}

}  // namespace

int scheduleCommand(const ScheduleOptions& options) {
    const Outcome outcome = play(options);
    const Result<std::string> csv = options.csv.empty() ? std::string() : toCsv(outcome.order);
    if (!csv) throw BadInput(Problem{"--csv", csv.problems().front().what});
    int code = options.svg.empty() ? kDone : draw(options, outcome);
    if (!options.csv.empty() && !writeFile(options.csv, *csv)) code = kRunFailed;
    if (const std::string why = whyPyTorchFails(outcome.order); !why.empty() && !options.csv.empty())
        std::fprintf(stderr, "warning: %s\n", why.c_str());
    print(options.json ? jsonOf(outcome) : textOf(outcome));
    return code;
}

}  // namespace rondo::cli
