#include <algorithm>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/results/run_comparison.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

namespace json = boost::json;
using Line = std::vector<std::string>;

std::string phaseWords(std::string_view name) {
    std::string words(name);
    std::replace(words.begin(), words.end(), '_', ' ');
    return words;
}

/// Two numbers with as many digits as tell them apart.
std::pair<std::string, std::string> apart(double a, double b) {
    int digits = 4;
    while (digits < 17 && formatText("%#.*g", digits, a) == formatText("%#.*g", digits, b)) ++digits;
    return {formatText("%#.*g", digits, a), formatText("%#.*g", digits, b)};
}

/// Characters of a cell; a table with longer ones wouldn't fit a terminal.
constexpr std::size_t kMostInCell = 20;

std::string wrapped(const std::string& text, const std::string& indent = "") {
    constexpr std::size_t kWidth = 96;
    std::string lines = indent;
    std::size_t column = 0;  // behind the indent
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t end = std::min(text.find(' ', at), text.size());
        const std::string word = text.substr(at, end - at);
        const std::size_t width = charactersIn(word);
        if (column > 0 && indent.size() + column + 1 + width > kWidth) {
            lines += '\n' + indent;
            column = 0;
        }
        lines += (column > 0 ? " " : "") + word;
        column += (column > 0 ? 1 : 0) + width;
        at = end + 1;
    }
    return lines + '\n';
}

void addSettings(std::vector<Line>& lines, const std::vector<SettingDifference>& settings) {
    constexpr std::size_t kMost = 60;
    if (settings.empty())
        lines.push_back({"Settings", "equal", "", ""});
    else
        lines.push_back({"Settings that differ", "", "", ""});
    for (std::size_t i = 0; i < std::min(settings.size(), kMost); ++i) {
        const SettingDifference& one = settings[i];
        const auto words = [&](const std::optional<json::value>& value) {
            return value ? shortened(settingWords(one.row, *value), kMostInCell) : "-";
        };
        lines.push_back({"  " + one.row.label, words(one.a), words(one.b), one.row.path});
    }
    if (settings.size() > kMost)
        lines.push_back({"  " + std::to_string(settings.size() - kMost) + " more (see --json)", "", "", ""});
}

std::string differenceOf(const FigurePair& pair, bool percent) {
    if (pair.a.is_null() || pair.b.is_null()) return "";
    if (pair.a == pair.b) return "equal";
    if (!pair.a.is_number() || !pair.b.is_number()) return "different";
    const double a = pair.a.to_number<double>(), b = pair.b.to_number<double>();
    if (percent) return formatText("%+.2g points", 100 * (b - a));
    return a == 0 ? "" : (b / a < 1 ? "" : "+") + roundedNumber(100 * (b / a - 1), 3) + "%";
}

/// `factor` converts its numbers to `unit`. Times on different clocks have no difference.
void addFigure(std::vector<Line>& lines, const FigurePair& pair, const std::string& label, bool sameClock,
               MetricUnit unit, double factor = 1) {
    constexpr std::size_t kMaxText = 13;
    if (pair.a.is_null() && pair.b.is_null()) return;
    const auto cell = [&](const json::value& value) -> std::string {
        if (value.is_null()) return "-";
        if (value.is_string()) return shortened(std::string(value.get_string()), kMaxText);
        return preciseText(factor * value.to_number<double>(), unit);
    };
    const bool compares = sameClock || (unit != MetricUnit::Seconds && unit != MetricUnit::Milliseconds);
    lines.push_back({"  " + label, cell(pair.a), cell(pair.b),
                     compares ? differenceOf(pair, unit == MetricUnit::Fraction) : ""});
}

/// Names the differing settings that may explain a different loss.
std::string causeOfDifference(const std::vector<SettingDifference>& settings) {
    constexpr std::size_t kMaxNamed = 4;
    if (settings.empty())
        return "The settings are equal, so the cause is in the files, the processor or the timing.";
    if (settings.size() > kMaxNamed) return "The settings that differ are listed above.";
    std::string names;
    for (const SettingDifference& one : settings) names += (names.empty() ? "" : ", ") + one.row.path;
    return "The settings differ only in " + names + ".";
}

std::string weightsText(const WeightsComparison& weights, const std::vector<SettingDifference>& settings) {
    const std::string losses =
        "the losses that both runs recorded (" + std::to_string(weights.equalLosses) + ") are bit-identical";
    if (!weights.firstDifferent) {
        if (weights.equalAtEnd == true) return "Weights: the final weights (SHA-256) and " + losses + ".";
        if (weights.equalAtEnd == false)
            return "Weights: the final weights differ (SHA-256), although " + losses +
                   ". The difference arose too late, or is too small, to change a loss.";
        return weights.equalLosses == 0
                   ? "Weights: the runs have no losses or checksums that can be compared."
                   : "Weights: no difference was found; " + losses + ".";
    }
    const auto& [key, a, b] = *weights.firstDifferent;
    const auto [textA, textB] = apart(a, b);
    const std::string differs =
        (key.of == LossKey::Of::Train ? "the training loss at step " + std::to_string(key.step + 1)
                                      : "the test loss after step " + std::to_string(key.step)) +
        " differs (" + textA + " and " + textB + ")";
    if (weights.equalAtEnd == true)
        return "Weights: the final weights are bit-identical (SHA-256), although " + differs + ". " +
               causeOfDifference(settings);
    return "Weights: " + differs +
           (weights.equalLosses == 0 ? ", and it is the first loss that both runs recorded. "
                                     : ", and all earlier losses are bit-identical. ") +
           causeOfDifference(settings);
}

std::string timesText(const TimesComparison& times) {
    if (!times.sameClock)
        return "Times: one run is simulated and the other is measured, so their times are not comparable.";
    if (!times.compared)
        return "Times: only complete recordings of simulated runs can be compared step by step; see the "
               "means above.";
    if (!times.firstDifferent)
        return "Times: all steps that both runs recorded are identical to the nanosecond.";
    const auto end = [](const char* run, const std::optional<Span>& span) {
        return run +
               (span ? formatText(" it ends at %.9f s", secondsOf(span->stamp.at)) : " it does not occur");
    };
    const Span& span = times.firstDifferent->either();
    return "Times: the first difference is in the " + phaseWords(nameOf(span.phase)) + " phase of rank " +
           std::to_string(span.stamp.rank.value) + " at step " + std::to_string(span.step + 1) + ". " +
           end("In A", times.firstDifferent->a) + "; " + end("in B", times.firstDifferent->b) + ".";
}

std::string textOf(const RunComparison& comparison) {
    std::vector<Line> lines{{"", "A", "B", ""}};
    addSettings(lines, comparison.settings);
    lines.push_back({"Metrics", "", "", ""});
    const bool sameClock = comparison.times.sameClock;
    for (const FigurePair& pair : comparison.figures) {
        if (pair.metric)
            addFigure(lines, pair, infoOf(*pair.metric).lowerLabel(), sameClock, infoOf(*pair.metric).unit);
        else if (pair.name != "error")  // it is above the table
            addFigure(lines, pair, pair.name == "status" ? "status" : "final weights", true,
                      MetricUnit::Number);
    }
    if (!comparison.times.compared || comparison.times.firstDifferent) {
        lines.push_back({"Mean time per worker and step", "", "", ""});
        for (const FigurePair& pair : comparison.phases)
            addFigure(lines, pair, phaseWords(pair.name), sameClock, MetricUnit::Milliseconds, 1000);
    }
    return inColumns(lines, lines.front().size()) + '\n' +
           wrapped(weightsText(comparison.weights, comparison.settings)) +
           wrapped(timesText(comparison.times));
}

std::string headOf(const char* letter, const RecordedRun& run) {
    std::string text = std::string(letter) + "  " + run.file + ": " + run.spec.name + '\n';
    if (!run.report.error.empty()) text += wrapped(run.report.error, "   ");
    for (const std::string& note : run.notes) text += wrapped(note, "   ");
    return text;
}

RecordedRun readRun(const std::string& file) {
    auto run = readRecordedRun(file);
    if (!run) throw BadInput(run.problems());
    return std::move(run).value();
}

}  // namespace

int compareCommand(const CompareOptions& options) {
    const RecordedRun a = readRun(options.a), b = readRun(options.b);
    const RunComparison comparison = compareRuns(a, b);
    if (!options.json) {
        print(withoutCommands(headOf("A", a) + headOf("B", b) + '\n' + textOf(comparison), '\n'));
        return kDone;
    }
    json::object out = toJson(comparison);
    json::array notes;
    for (const RecordedRun* run : {&a, &b})
        for (const std::string& note : run->notes) notes.emplace_back(run->file + ": " + note);
    out["notes"] = std::move(notes);
    print(prettyPrint(out) + "\n");
    return kDone;
}

}  // namespace rondo::cli
