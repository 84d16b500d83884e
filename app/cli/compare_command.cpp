#include <algorithm>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/results/run_comparison.h"
#include "engine/results/run_names.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/study.h"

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
    while (digits < 17 && formatText("{:#.{}g}", a, digits) == formatText("{:#.{}g}", b, digits)) ++digits;
    return {formatText("{:#.{}g}", a, digits), formatText("{:#.{}g}", b, digits)};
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

/// Of the first run with each of the others.
using Comparisons = std::vector<RunComparison>;

/// "A" to "Z", and then "AA", like the columns of a spreadsheet.
std::string letterOf(std::size_t run) {
    constexpr std::size_t kLetters = 26;
    return (run < kLetters ? "" : letterOf(run / kLetters - 1)) + static_cast<char>('A' + run % kLetters);
}

void addSettings(std::vector<Line>& lines, const Comparisons& all) {
    constexpr std::size_t kMost = 60;
    std::vector<Line> rows;
    for (std::size_t i = 0; i < all.size(); ++i)
        for (const SettingDifference& one : all[i].settings) {
            const auto words = [&](const std::optional<json::value>& value) {
                return value ? shortened(settingWords(one.row, *value), kMostInCell) : "-";
            };
            auto row = std::ranges::find(rows, one.row.path, [](const Line& line) { return line.back(); });
            if (row == rows.end()) {
                row = rows.emplace(row, lines.front().size(), words(one.a));
                row->front() = "  " + one.row.label;
                row->back() = one.row.path;
            }
            (*row)[i + 2] = words(one.b);
        }
    lines.push_back(rows.empty() ? Line{"Settings", "equal"} : Line{"Settings that differ"});
    std::copy_n(rows.begin(), std::min(rows.size(), kMost), std::back_inserter(lines));
    if (rows.size() > kMost)
        lines.push_back({"  " + std::to_string(rows.size() - kMost) + " more (see --json)"});
}

/// Each figure that any run has, with the values of the first run in `a`, and a list of the others' in `b`.
std::vector<FigurePair> mergedFigures(const Comparisons& all, std::vector<FigurePair> RunComparison::*list) {
    std::vector<FigurePair> rows;
    for (std::size_t i = 0; i < all.size(); ++i) {
        auto next = rows.begin();
        for (const FigurePair& pair : all[i].*list) {
            auto row = std::ranges::find(rows, pair.name, &FigurePair::name);
            if (row == rows.end())
                row = rows.insert(next, {pair.name, pair.a, json::array(all.size()), pair.metric});
            row->b.get_array()[i] = pair.b;
            next = row + 1;
        }
    }
    return rows;
}

std::string differenceOf(const FigurePair& pair, bool percent) {
    if (pair.a.is_null() || pair.b.is_null()) return "";
    if (pair.a == pair.b) return "equal";
    if (!pair.a.is_number() || !pair.b.is_number()) return "different";
    const double a = pair.a.to_number<double>(), b = pair.b.to_number<double>();
    if (percent) return formatText("{:+.2g} points", 100 * (b - a));
    return a == 0 ? "" : (b / a < 1 ? "" : "+") + roundedNumber(100 * (b / a - 1), 3) + "%";
}

/// Takes a row of mergedFigures(). `factor` converts its numbers to `unit`. Times on different clocks have no
/// difference.
void addFigure(std::vector<Line>& lines, const FigurePair& pair, const std::string& label, bool sameClock,
               MetricUnit unit, double factor = 1) {
    constexpr std::size_t kMaxText = 13;
    const json::array& others = pair.b.get_array();
    if (pair.a.is_null() && others == json::array(others.size())) return;
    const auto cell = [&](const json::value& value) -> std::string {
        if (value.is_null()) return "-";
        if (value.is_string()) return shortened(std::string(value.get_string()), kMaxText);
        return preciseText(factor * value.to_number<double>(), unit);
    };
    const bool compares = sameClock || (unit != MetricUnit::Seconds && unit != MetricUnit::Milliseconds);
    Line& line = lines.emplace_back(Line{"  " + label, cell(pair.a)});
    for (const json::value& other : others) line.push_back(cell(other));
    if (compares && others.size() == 1)
        line.push_back(differenceOf({pair.name, pair.a, others.front()}, unit == MetricUnit::Fraction));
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

std::string timesText(const TimesComparison& times, const std::string& letter) {
    if (!times.sameClock)
        return "Times: one run is simulated and the other is measured, so their times are not comparable.";
    if (!times.compared)
        return "Times: only complete recordings of simulated runs can be compared step by step; see the "
               "means above.";
    if (!times.firstDifferent)
        return "Times: all steps that both runs recorded are identical to the nanosecond.";
    const auto end = [](const std::string& run, const std::optional<Span>& span) {
        return run +
               (span ? formatText(" it ends at {:.9f} s", secondsOf(span->stamp.at)) : " it does not occur");
    };
    const Span& span = times.firstDifferent->either();
    return "Times: the first difference is in the " + phaseWords(nameOf(span.phase)) + " phase of rank " +
           std::to_string(span.stamp.rank.value) + " at step " + std::to_string(span.step + 1) + ". " +
           end("In A", times.firstDifferent->a) + "; " + end("in " + letter, times.firstDifferent->b) + ".";
}

std::string textOf(const Comparisons& all) {
    std::vector<Line> lines{Line(all.size() + 3)};
    for (std::size_t run = 0; run <= all.size(); ++run) lines.front()[run + 1] = letterOf(run);
    addSettings(lines, all);
    lines.push_back({"Metrics"});
    const bool sameClock = all.front().times.sameClock;
    for (const FigurePair& pair : mergedFigures(all, &RunComparison::figures)) {
        if (pair.metric)
            addFigure(lines, pair, infoOf(*pair.metric).lowerLabel(), sameClock, infoOf(*pair.metric).unit);
        else if (pair.name != "error")  // it is above the table
            addFigure(lines, pair, pair.name == "status" ? "status" : "final weights", true,
                      MetricUnit::Number);
    }
    if (std::ranges::any_of(
            all, [](const auto& one) { return !one.times.compared || one.times.firstDifferent; })) {
        lines.push_back({"Mean time per worker and step"});
        for (const FigurePair& pair : mergedFigures(all, &RunComparison::phases))
            addFigure(lines, pair, phaseWords(pair.name), sameClock, MetricUnit::Milliseconds, 1000);
    }
    for (Line& line : lines) line.resize(lines.front().size());
    std::string text = inColumns(lines, lines.front().size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        text += all.size() > 1 ? "\nA and " + letterOf(i + 1) + '\n' : "\n";
        text += wrapped(weightsText(all[i].weights, all[i].settings));
        text += wrapped(timesText(all[i].times, letterOf(i + 1)));
    }
    return text;
}

/// Two runs have the keys of their comparison. With more, `comparisons` also has one for each further run.
json::object jsonOf(const Comparisons& all, const std::vector<std::string>& files) {
    json::object out = toJson(all.front());
    if (all.size() == 1) return out;
    json::array list;
    for (const RunComparison& one : all) {
        json::object pair = toJson(one);
        pair["a"] = files.front();
        pair["b"] = files[list.size() + 1];
        list.emplace_back(std::move(pair));
    }
    out["comparisons"] = std::move(list);
    return out;
}

/// What compare introduces a run with.
struct RunHead {
    std::string file;
    RunSpec spec;  ///< with the faults that the user injected
    std::vector<std::string> notes;
};

/// A run without a name is called after its strategy. Runs with the same name are told apart by their
/// changes.
std::string headsOf(const std::vector<RunHead>& heads) {
    std::vector<RunSpec> runs(heads.size());
    std::ranges::transform(heads, runs.begin(), &RunHead::spec);
    const std::vector<std::string> changes = namesOfRuns(runs);
    std::string text;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        const auto hasThisStrategy = [&](const RunSpec& other) {
            return strategyTitle(other) == strategyTitle(runs[i]);
        };
        std::string name = runs[i].name;
        const bool isAmbiguous = std::ranges::count(runs, name, &RunSpec::name) > 1;
        const bool isUntitled = name == RunSpec().name;
        if (isUntitled)
            name = std::ranges::all_of(runs, hasThisStrategy) || changes[i].empty() ? strategyTitle(runs[i])
                                                                                    : "";
        if ((isUntitled || isAmbiguous) && !changes[i].empty())
            name += (name.empty() ? "" : " · ") + changes[i];
        text += letterOf(i) + "  " + heads[i].file + ": " + name + '\n';
        for (const std::string& note : heads[i].notes) text += wrapped(note, "   ");
    }
    return text;
}

RecordedRun readRun(const std::string& file) {
    auto run = readRecordedRun(file);
    if (!run) throw BadInput(run.problems());
    return std::move(run).value();
}

/// Empty unless one of the files is the report of a sweep. The others then join it as single runs.
std::optional<Study> sweepAmong(const std::vector<std::string>& files) {
    std::vector<Study> studies;
    studies.reserve(files.size());
    for (const std::string& file : files) studies.push_back(readStudy(file).value_or(Study{}));
    if (std::ranges::none_of(studies, &Study::isSweep)) return std::nullopt;
    if (files.size() == 1) return std::move(studies.front());
    if (areParts(studies)) return joinedParts(files, std::move(studies));
    for (std::size_t i = 0; i < files.size(); ++i)
        if (studies[i].runs.empty() && !studies[i].isSweep())
            studies[i].runs.push_back({{}, readRun(files[i]).report});
    return joinedStudies(files, studies);
}

int printSweep(const Study& sweep, bool asJson) {
    const SweepTable table = sweep.table();
    if (sweep.missing > 0)
        std::fprintf(stderr, "note: the study lacks %s\n", counted(sweep.missing, "run").c_str());
    if (asJson)
        print(prettyPrint(json::object{{"table", table.json()}, {"groups", table.groupsJson()}}) + "\n");
    else
        print(withoutCommands(table.summaryText() + (sweep.answer.empty() ? "" : '\n' + sweep.answer + '\n'),
                              '\n'));
    return kDone;
}

}  // namespace

int compareCommand(const CompareOptions& options) {
    const std::vector<std::string>& files = options.files;
    if (const auto sweep = sweepAmong(files)) return printSweep(*sweep, options.json);
    if (files.size() < 2)
        throw BadInput(Problem{files.front(),
                               "this is not the report of a sweep, so give another run to compare it with"});
    Comparisons all;
    std::vector<RunHead> heads;
    json::array notes;
    const auto introduce = [&](const RecordedRun& run) {
        heads.push_back({run.file, withLiveFaults(run.spec, run.report.faults), run.notes});
        if (!run.report.error.empty())
            heads.back().notes.insert(heads.back().notes.begin(), run.report.error);
        for (const std::string& note : run.notes) notes.emplace_back(run.file + ": " + note);
    };
    const RecordedRun first = readRun(files.front());
    introduce(first);
    for (std::size_t i = 1; i < files.size(); ++i) {
        const RecordedRun other = readRun(files[i]);
        all.push_back(compareRuns(first, other));
        introduce(other);
    }
    if (!options.json) {
        print(withoutCommands(headsOf(heads) + '\n' + textOf(all), '\n'));
        return kDone;
    }
    json::object out = jsonOf(all, files);
    out["notes"] = std::move(notes);
    print(prettyPrint(out) + "\n");
    return kDone;
}

}  // namespace rondo::cli
