#include "engine/lessons/lecture/page_controls.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <filesystem>
#include <ranges>

#include "engine/base/plain_number.h"
#include "engine/base/plain_words.h"
#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_words.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxControlLabelBytes = 80;

std::optional<FormRow> rowOfControl(const ExampleControl& control, const RunSpec& spec) {
    const std::vector<FormRow> rows = allFormRows(spec);
    const auto row = std::ranges::find(rows, control.path, &FormRow::path);
    return row == rows.end() ? std::nullopt : std::optional(*row);
}

std::string assignmentOf(const std::string& path, const boost::json::value& value) {
    std::string assignment = path + '=';
    for (const std::string json = prettyPrint(value); const auto line : std::views::split(json, '\n'))
        assignment += trimmed(std::string_view(line));
    return assignment;
}

/// The assignments that turn `from` into `to`. A group with other keys or another kind is replaced as a
/// whole.
void addAssignments(std::vector<std::string>& all, const std::string& path, const boost::json::value& from,
                    const boost::json::value& to) {
    if (from == to) return;
    const auto isKept = [&](const boost::json::key_value_pair& member) {
        const boost::json::value* other = to.get_object().if_contains(member.key());
        return other && (member.key() != "kind" || *other == member.value());
    };
    if (!path.empty() &&
        !(from.is_object() && to.is_object() && std::ranges::all_of(from.get_object(), isKept)))
        return all.push_back(assignmentOf(path, to));
    for (const auto& [key, value] : to.get_object()) {
        const boost::json::value* before = from.get_object().if_contains(key);
        addAssignments(all, (path.empty() ? "" : path + '.') + std::string(key), before ? *before : nullptr,
                       value);
    }
}

/// One value of a control, tried on one run.
struct TriedValue {
    std::vector<std::string> changes;
    std::vector<double> measures;
};

struct Variation {
    std::vector<std::string> changes;
    Experiment settings;
};

class ControlTrial {
  public:
    ControlTrial(const ExampleControl& control, const ExampleQuestion& question, const LessonView& view,
                 std::span<const PageMeasure> measures, const std::string& presets)
        : control_(control), question_(question), view_(view), measures_(measures), presets_(presets) {}

    /// Empty if the view cannot show what the Lab would run for this value.
    std::optional<Variation> vary(const DraftRun& run, const boost::json::value& value) const {
        const RunSpec& own = run.settings.run().spec();
        const auto wanted = question_.with(own, control_, value);
        if (!wanted) return std::nullopt;
        std::vector changes{assignmentOf(control_.path, value)};
        std::optional<Experiment> changed = changedInto(*wanted, run, changes);
        if (!changed) {
            changes.clear();
            addAssignments(changes, {}, toStandardJson(own), toStandardJson(*wanted));
            changed = changedInto(*wanted, run, changes);
        }
        const ViewKind& kind = *viewKindNamed(view_.kind);
        if (!changed || (kind.whyEmpty && !kind.whyEmpty(view_, changed->run()).empty())) return std::nullopt;
        return Variation{std::move(changes), *std::move(changed)};
    }

    /// Empty if the page cannot predict that either.
    std::optional<TriedValue> attempt(const DraftRun& run, const boost::json::value& value) const {
        const std::optional<Variation> changed = vary(run, value);
        if (!changed) return std::nullopt;
        TriedValue tried{changed->changes, {}};
        auto preview = changed->settings.preview();
        if (!preview) return std::nullopt;
        RunReports reports;
        reports.set({}, std::move(preview->metrics));
        for (const PageMeasure& measure : measures_) {
            const auto predicted = measureOf(measure.metric, reports);
            if (!predicted || predicted->expression != measure.expression) return std::nullopt;
            tried.measures.push_back(predicted->value);
        }
        return tried;
    }

  private:
    std::optional<Experiment> changedInto(const RunSpec& wanted, const DraftRun& draft,
                                          const std::vector<std::string>& changes) const {
        LessonRun run = draft.run;
        run.changes = changes;
        const auto changed = experimentOf(run, presets_);
        return changed && isSameRun(changed->run().spec(), wanted) ? std::optional(*changed) : std::nullopt;
    }

    const ExampleControl& control_;
    const ExampleQuestion& question_;
    const LessonView& view_;
    const std::span<const PageMeasure> measures_;
    const std::string& presets_;
};

struct ControlStop {
    boost::json::value value;
    TriedValue tried;
    std::string recording = {};  ///< from the lecture's folder
};

std::string sliderLines(const ExampleControl& control, const RunSpec& spec,
                        const std::vector<ControlStop>& stops) {
    std::vector<double> values;
    values.reserve(stops.size());
    for (const ControlStop& stop : stops) values.push_back(stop.value.to_number<double>());
    std::ranges::sort(values);
    const std::string unit = rowOfControl(control, spec).value_or(FormRow()).unit;
    return "values: " + listed(values | std::views::transform(plainNumber)) + '\n' +
           (unit.empty() ? "" : "unit: " + unit + '\n') + "set: " + control.path + "={{value}}\n";
}

std::string choiceLines(const ExampleControl& control, const RunSpec& spec,
                        const std::vector<ControlStop>& stops) {
    std::string lines;
    for (const ControlStop& stop : stops) {
        std::string name = control.nameOf(stop.value);
        if (const auto row = rowOfControl(control, spec); name.empty() && row)
            name = valueName(*row, stop.value);
        name = boost::replace_all_copy(plainWords(name.empty() ? "As shown" : name, kMaxControlLabelBytes),
                                       ":", ",");
        for (const std::string& change : stop.tried.changes)
            lines.append("option ").append(name).append(": ").append(change).append("\n");
        if (!stop.recording.empty()) lines.append("recording: ").append(stop.recording).append("\n");
    }
    return lines;
}

}  // namespace

std::string labelOfControl(const ExampleControl& control, const RunSpec& spec) {
    const auto row = control.label.empty() ? rowOfControl(control, spec) : std::nullopt;
    if (control.label.empty() && !row) return control.path;
    return plainWords(row ? row->label : control.label, kMaxControlLabelBytes);
}

Result<std::string> controlBlockFor(const ExampleControl& control, const ExampleQuestion& question,
                                    const LessonView& view, std::span<const PageMeasure> measures,
                                    std::span<const DraftRun> runs, const std::string& presets) {
    const RunSpec& first = runs.front().settings.run().spec();
    const Problem needsRun{{}, "only a run would show the effect"};
    if (measures.empty()) return needsRun;
    const boost::json::value own = control.valueIn(first);
    if (std::ranges::any_of(
            runs, [&](const DraftRun& run) { return control.valueIn(run.settings.run().spec()) != own; }))
        return Problem{{}, "its runs already differ in that"};
    boost::json::array values = control.values;
    if (!control.indexOf(own)) values.push_back(own);

    const ControlTrial trial(control, question, view, measures, presets);
    std::vector<ControlStop> stops;
    bool hasOwnValue = false;
    for (const boost::json::value& value : values) {
        const auto tried = trial.attempt(runs.front(), value);
        const auto changesAlike = [&](const DraftRun& other) {
            const auto again = trial.attempt(other, value);
            return again && again->changes == tried->changes;
        };
        if (!tried || !std::ranges::all_of(runs.subspan(1), changesAlike)) continue;
        stops.push_back({value, *tried});
        hasOwnValue = hasOwnValue || control.indexOf(value) == control.indexOf(own);
    }
    const auto hasEffect = [&](const ControlStop& stop) {
        return stop.tried.measures != stops.front().tried.measures;
    };
    if (!hasOwnValue || std::ranges::none_of(stops, hasEffect)) return needsRun;

    const bool slides = control.names.empty() && std::ranges::all_of(stops, [&](const ControlStop& stop) {
                            return stop.value.is_number() &&
                                   stop.tried.changes == std::vector{assignmentOf(control.path, stop.value)};
                        });
    return fencedBlock(
        "control", "label: " + labelOfControl(control, first) + "\nruns: " + listed(view.runs) + '\n' +
                       (slides ? sliderLines(control, first, stops) : choiceLines(control, first, stops)));
}

std::string recordedControlFor(const PageSubject& subject, const LessonView& view, const DraftRun& run,
                               const std::string& presets, std::vector<RecordingCopy>& copies) {
    const auto recorded = readPageRecording(run.run.recording);
    if (recorded && !recorded->followedItsSettings) return {};
    const RunSpec& own = run.settings.run().spec();
    const ExampleControl& control = subject.question.controls.front();
    const ControlTrial trial(control, subject.question, view, {}, presets);
    std::vector<ControlStop> stops;
    std::vector<RecordingCopy> existing;
    for (const boost::json::value& value : control.values) {
        const std::optional<Variation> changed = trial.vary(run, value);
        if (!changed) continue;
        const RunSpec& spec = changed->settings.run().spec();
        ControlStop stop{value, {changed->changes, {}}};
        if (!isSameRun(spec, own)) {
            const auto known = std::ranges::find_if(subject.alternatives, [&](const PageSubject::Run& one) {
                return isSameRun(one.spec, spec) && !one.recording.empty();
            });
            if (known == subject.alternatives.end() && spec.runOn != RunOn::Virtual) continue;
            // No other run has the name of this one, so these names are free even while the files are
            // missing.
            std::filesystem::path file = run.run.recording;
            file.replace_extension(std::to_string(stops.size() + 1) + ".rondo");
            stop.recording = "runs/" + file.filename().string();
            if (known != subject.alternatives.end()) existing.push_back({known->recording, file.string()});
        }
        stops.push_back(std::move(stop));
    }
    if (stops.size() < 2 || std::ranges::count(stops, std::string(), &ControlStop::recording) != 1) return {};
    copies = std::move(existing);
    return fencedBlock("control", "label: " + labelOfControl(control, own) + "\nruns: " + run.run.name +
                                      '\n' + choiceLines(control, own, stops));
}

}  // namespace rondo
