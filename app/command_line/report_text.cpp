#include "app/command_line/report_text.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <optional>

#include "app/command_line/program.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/core/plain_number.h"
#include "engine/core/result.h"
#include "engine/core/text.h"
#include "engine/data/row_reader.h"
#include "engine/data/schema_text.h"

namespace rondo::cli {

std::string byStageText(const std::vector<double>& values) {
    constexpr std::size_t kMost = 16;
    const bool all = values.size() <= kMost;
    std::string text;
    for (std::size_t i = 0; i < (all ? values.size() : 3); ++i)
        text += (i > 0 ? ", " : "") + roundedNumber(values[i]);
    return all ? text : text + " ... " + roundedNumber(values.back());
}

std::string bubbleTheoryText(const RunSpec& spec) {
    std::optional<ClosedForm> form;
    try {
        form = bubbleTheory(spec);
    } catch (const BadInput&) {
        return {};  // the data in a file may have another shape than the settings say
    }
    if (!form) return {};
    char value[40];
    std::snprintf(value, sizeof value, "%.2f %%", 100 * form->value);
    return form->formula + " = " + value + " with stages alike and messages that take no time (" +
           form->source + ")";
}

namespace {

std::string row(const char* name, const std::string& text) {
    char head[32];
    std::snprintf(head, sizeof head, "%-18s ", name);
    return head + text + '\n';
}
template <class... Args>
requires(sizeof...(Args) > 0) std::string row(const char* name, const char* pattern, Args... args) {
    char text[200];
    std::snprintf(text, sizeof text, pattern, args...);
    return row(name, std::string(text));
}

std::string wholeNumber(std::int64_t value) {
    return roundedNumber(static_cast<double>(value));
}
/// "12,345 messages"
std::string countedInGroups(std::int64_t count, const char* thing) {
    const std::string plain = counted(count, thing);
    return wholeNumber(count) + plain.substr(plain.find(' '));
}

std::optional<double> predictedOf(const Report& report, const char* name) {
    const auto* value = report.predicted.if_contains(name);
    return value && value->is_number() ? std::optional(value->to_number<double>()) : std::nullopt;
}

/// The predicted seconds for the steps that were made: a run may be stopped before its last step.
std::string theoryOf(const Report& report) {
    const auto number = [&](const char* name) { return predictedOf(report, name); };
    const auto steps = static_cast<double>(report.steps);
    std::optional<double> seconds = number("seconds");
    // The seconds of all planned steps say nothing about a run that ended early.
    if (const auto each = number("step_seconds"); !report.serving && number("steps") != steps)
        seconds = each ? std::optional(*each * steps) : std::nullopt;
    if (!seconds || *seconds <= 0) return {};
    char text[120];
    std::snprintf(text, sizeof text, "  (theory%s says %s s, %+.2f %%)",
                  report.faults.empty() ? "" : " without faults", roundedNumber(*seconds, 6).c_str(),
                  100 * (report.seconds / *seconds - 1));
    return text;
}

std::string stagesOf(const Report& report) {
    const StagesReport& stages = *report.stages;
    std::string text;
    if (stages.bubbleFraction) {
        char head[120], theory[60] = "";
        if (const auto expected = predictedOf(report, "bubble_fraction"))
            std::snprintf(theory, sizeof theory, "  (theory says %.2f %%)", 100 * *expected);
        std::snprintf(head, sizeof head, "%.2f %% of the longest stage%s", 100 * *stages.bubbleFraction,
                      theory);
        text += row("bubble", std::string(head));
        if (const std::string form = bubbleTheoryText(report.spec); !form.empty()) text += row("", form);
    }
    if (!stages.peakActivations.empty())
        text += row("peak activations", byStageText(stages.peakActivations) + " micro-batches, by stage");
    const auto& versions = stages.weightVersions;
    if (!versions.empty())
        text +=
            row("weight versions", byStageText({versions.begin(), versions.end()}) + " at once, by stage");
    const auto& delay = stages.weightDelay;
    if (std::any_of(delay.begin(), delay.end(), [](auto updates) { return updates > 0; }))
        text += row("weight delay", byStageText({delay.begin(), delay.end()}) + " updates, by stage");
    return text;
}

std::string compressionOf(const Report& report) {
    const CompressionReport& compression = *report.compression;
    if (compression.encodedBytes == 0) return row("compression", std::string("nothing was sent"));
    const double ratio =
        static_cast<double>(compression.denseBytes) / static_cast<double>(compression.encodedBytes);
    char text[160], theory[60] = "", error[60] = "";
    if (const auto expected = predictedOf(report, "compression_ratio"))
        std::snprintf(theory, sizeof theory, " (theory says %s)", roundedNumber(*expected, 6).c_str());
    if (compression.error)
        std::snprintf(error, sizeof error, ", %.3g of a gradient's length left out", *compression.error);
    std::snprintf(text, sizeof text, "%s times fewer bytes%s%s", roundedNumber(ratio, 6).c_str(), theory,
                  error);
    return row("compression", std::string(text));
}

std::string stalenessOf(const Report& report) {
    double updates = 0, gradients = 0;
    for (std::size_t age = 0; age < report.staleness->size(); ++age) {
        const auto count = static_cast<double>((*report.staleness)[age]);
        gradients += count;
        updates += count * static_cast<double>(age);
    }
    if (gradients == 0) return {};
    return row("staleness", "%s updates on average, at most %d; clocks at most %lld apart",
               roundedNumber(updates / gradients, 3).c_str(), static_cast<int>(report.staleness->size()) - 1,
               static_cast<long long>(report.clockSpreadMax));
}

std::string faultsOf(const Report& report) {
    constexpr std::size_t kMost = 5;
    std::string text;
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
        const FaultHappened& fault = report.faults[i];
        if (i == kMost) {
            text += row("", "and %zu more, which the JSON report lists", report.faults.size() - kMost);
            break;
        }
        const std::string between =
            "worker " + std::to_string(fault.stamp.rank.value) +
            (fault.peer.value == kNone ? "" : " and " + std::to_string(fault.peer.value));
        char when[80], length[40] = "";
        std::snprintf(when, sizeof when, " at %s s, step %d",
                      roundedNumber(secondsOf(fault.stamp.at), 6).c_str(), fault.step + 1);
        if (std::isfinite(fault.seconds))
            std::snprintf(length, sizeof length, ", for %s s", roundedNumber(fault.seconds, 6).c_str());
        text += row(i == 0 ? "faults" : "", std::string(nameOf(fault.kind)) + ": " + between + when + length);
    }
    return text;
}

/// "2.25 ms on average (theory says 2.25), 95 % within 6.1, 99 % within 9.4"
std::string timesText(const RequestTimes& times, const Report& report, const char* name) {
    const auto number = [](const char* before, std::optional<double> value) {
        return value ? before + roundedNumber(*value) : std::string();
    };
    const auto* expected = report.predicted.if_contains(name);
    const auto theory = [&](const char* before, const char* figure) {
        const auto* value =
            expected && expected->is_object() ? expected->as_object().if_contains(figure) : nullptr;
        return number(before,
                      value && value->is_number() ? std::optional(value->to_number<double>()) : std::nullopt);
    };
    std::string says = theory("", "mean");
    if (says.empty()) {
        says = theory("at least ", "at_least");
        const std::string most = theory("at most ", "at_most");
        says += (says.empty() || most.empty() ? "" : ", ") + most;
    }
    return (times.mean ? roundedNumber(*times.mean) + " ms on average" : "") +
           (says.empty() ? "" : " (theory says " + says + ")") + number(", 95 % within ", times.p95) +
           number(", 99 % within ", times.p99);
}

std::string servingOf(const Report& report) {
    const ServingFigures& serving = *report.serving;
    std::string text = row("answers", wholeNumber(serving.answered.value_or(0)) + " in " +
                                          countedInGroups(report.steps, "batch"));
    if (serving.askedAgain.value_or(0) > 0)
        text += row("asked again", "%lld, since their machine had vanished",
                    static_cast<long long>(*serving.askedAgain));
    if (report.testAccuracy) text += row("right answers", "%.2f %%", 100 * *report.testAccuracy);
    if (serving.latencyMs.mean) {
        text += row("latency", timesText(serving.latencyMs, report, "latency_ms"));
        text += row("of it waiting", timesText(serving.waitMs, report, "wait_ms"));
    }
    const auto most = predictedOf(report, "answers_per_second");
    text += row("answers/s", roundedNumber(serving.answersPerSecond.value_or(0)) +
                                 (most ? "  (theory says " + roundedNumber(*most) + ")" : ""));
    if (serving.utilisation) text += row("workers busy", "%.1f %% of their time", 100 * *serving.utilisation);
    if (serving.meanQueue) text += row("queue", roundedNumber(*serving.meanQueue) + " requests on average");
    if (serving.machineSeconds) text += row("machine seconds", roundedNumber(*serving.machineSeconds, 6));
    return text;
}

/// "2, 5, 9"; of many only the first.
std::string numbersText(const std::vector<std::int64_t>& numbers) {
    constexpr std::size_t kMost = 12;
    std::string text;
    for (std::size_t i = 0; i < std::min(kMost, numbers.size()); ++i)
        text += (i == 0 ? "" : ", ") + std::to_string(numbers[i]);
    if (numbers.size() > kMost) text += " and " + std::to_string(numbers.size() - kMost) + " more";
    return text.empty() ? "none" : text;
}

/// Who lied, and what came of it.
std::string trustOf(const Report& report) {
    std::string text;
    if (!report.liars.empty()) text += row("liars", numbersText(report.liars));
    if (report.leftOut) text += row("left out", numbersText(*report.leftOut));
    if (report.backdoorAccuracy)
        text += row("back door", "%.2f %% of marked pictures", 100 * *report.backdoorAccuracy);
    return text;
}

}  // namespace

std::string schemaText(const DataSchema& schema) {
    constexpr std::size_t kMaxColumns = 40, kNameWidth = 18;
    if (schema.summary.empty()) return {};
    std::string text = row("data", withoutCommands(schema.summary));
    std::size_t shown = 0, others = 0;
    for (const ColumnSchema& column : schema.columns) {
        if (column.type == ColumnType::Pixel) continue;
        if (column.role == ColumnRole::Feature && ++shown > kMaxColumns) {
            ++others;
            continue;
        }
        std::string name = plainCell(column.title());
        const auto width =
            static_cast<std::size_t>(std::ranges::count_if(name, [](char c) { return (c & 0xC0) != 0x80; }));
        name.append(width < kNameWidth ? kNameWidth - width : 1, ' ');
        text += row("data column", withoutCommands(name + columnText(column, true)));
    }
    if (others > 0)
        text += row("data column", "and " + counted(others, "more feature") + "; --json lists them all");
    return text;
}

std::string reportText(const Report& report) {
    std::string text =
        row("status", std::string(nameOf(report.status)) + (report.error.empty() ? "" : ": " + report.error));
    text += schemaText(report.data);
    for (const std::string& warning : report.data.warnings)
        text += row("data warning", withoutCommands(warning) + ".");
    if (report.serving)
        text += servingOf(report);
    else
        text += row("steps", wholeNumber(report.steps));
    if (!report.spec.weights.modelled && !report.serving) {  // modelled weights learn nothing
        if (report.testAccuracy) text += row("test accuracy", "%.2f %%", 100 * *report.testAccuracy);
        if (report.testLoss) text += row("test loss", "%.4f", *report.testLoss);
        if (report.trainLoss) text += row("train loss", "%.4f", *report.trainLoss);
    }
    const bool isVirtual = report.spec.runOn == RunOn::Virtual;
    text +=
        row(isVirtual ? "virtual seconds" : "seconds", roundedNumber(report.seconds, 6) + theoryOf(report));
    if (isVirtual) text += row("wall seconds", "%.2f", report.wallSeconds);
    if (!report.serving) text += row("samples/s", roundedNumber(std::round(report.samplesPerSecond)));
    LinkTraffic all;
    for (const LinkReport& link : report.links) all += link.traffic;
    text += row("payload sent", "%.3f MB in %s", static_cast<double>(all.payloadBytes) / 1e6,
                countedInGroups(all.messages, "message").c_str());
    if (report.steps > 0 && !report.bottleneck.text.empty())
        text += row("bottleneck", report.bottleneck.text);
    if (report.stages) text += stagesOf(report);
    if (report.compression) text += compressionOf(report);
    if (report.staleness) text += stalenessOf(report);
    if (report.secondEigenvalue) text += row("second eigenvalue", "%.4f", *report.secondEigenvalue);
    text += trustOf(report);
    if (report.epsilon) text += row("epsilon spent", "%.4g", *report.epsilon);
    text += faultsOf(report);
    if (report.weightsL2 && !report.serving)
        text += row("weights", "L2 %.6f, moved %.6f", *report.weightsL2, *report.updateL2);
    if (const auto privacy = summarisePrivacy(report.spec, report.rounds, report.secureRounds))
        text += privacy->text();
    return text;
}

}  // namespace rondo::cli
