// The blocks that describe a page's picture and its controls.
#include <algorithm>
#include <cmath>
#include <sstream>

#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"
#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/quoted_text.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxControlStops = 32, kMaxControlChoices = 12;

/// Reads "note @run target arguments: text", where the run is optional.
LessonNote noteOn(const LessonBlock::Line& line, const ViewKind& kind, LineProblems& problems) {
    LessonNote note{.line = line.number, .text = line.value};
    std::istringstream words(line.argument);
    words >> note.target;
    if (note.target.starts_with('@')) {
        note.run = note.target.substr(1);
        note.target.clear();
        words >> note.target;
    }
    for (std::string word; words >> word;) note.arguments.push_back(word);
    if (std::ranges::find(kind.targets, note.target) == kind.targets.end())
        problems.add(line.number, kind.targets.empty() ? "this kind of view cannot have notes"
                                                       : "a note cannot point at \"" + note.target +
                                                             "\", expected one of " + listed(kind.targets));
    if (note.text.empty()) problems.add(line.number, "the note has no text");
    return note;
}

void checkViewOption(const LessonBlock::Line& line, const ViewKind& kind, LineProblems& problems) {
    const auto key = std::ranges::find(kind.keys, line.key, &ViewKey::name);
    if (key == kind.keys.end()) {
        std::string expected = "runs:, title:, headline:, caption:, note:";
        for (const ViewKey& one : kind.keys) expected += ", " + std::string(one.name) + ":";
        return refuseKey(line, expected, problems);
    }
    const auto quantities = namesOf(Quantity{});
    const std::vector<std::string_view> words =
        key->type == ViewKey::Type::Quantity ? std::vector(quantities.begin(), quantities.end()) : key->words;
    if (!words.empty() && std::ranges::find(words, line.value) == words.end())
        problems.add(line.number, "\"" + line.value + "\", expected one of " + listed(words));
}

/// Replaces each "{{expression}}" by its exact result, with `value` as the only name.
Result<std::string> changeWith(std::string change, double value) {
    RunReports reports;
    reports.set({}, boost::json::object{{"value", value}});
    for (auto begin = change.find("{{"); begin != std::string::npos; begin = change.find("{{", begin)) {
        const auto end = change.find("}}", begin);
        if (end == std::string::npos) return Problem{{}, "{{ is never closed"};
        const auto result = figureOf(std::string_view(change).substr(begin + 2, end - begin - 2), reports);
        if (!result) return result.problems();
        change.replace(begin, end + 2 - begin, plainNumber(*result));
    }
    return change;
}

struct SliderLines {
    int line = 0;
    std::vector<std::string> values, changes;
    std::string unit;
};

void addSliderStops(const SliderLines& slider, LessonControl& control, LineProblems& problems) {
    const bool attached = slider.unit.empty() || slider.unit == "×" || slider.unit == "%";
    double last = -std::numeric_limits<double>::infinity();
    for (const std::string& typed : slider.values) {
        const double value = typedNumber(typed, false).value();
        if (!(value > last))
            return problems.add(slider.line,
                                "\"" + typed + "\", expected ascending numbers, such as 1, 2, 4");
        last = value;
        LessonControl::Stop& stop = control.stops.emplace_back();
        stop.label = inGroups(plainNumber(value)) + (attached ? "" : "\u00a0") + slider.unit;
        for (const std::string& change : slider.changes) {
            const auto filled = changeWith(change, value);
            if (!filled) return problems.add(control.line, filled.error());
            stop.changes.push_back(*filled);
        }
    }
}

}  // namespace

LessonView viewIn(const LessonBlock& block, LineProblems& problems) {
    LessonView view{.line = block.line, .kind = block.name};
    const ViewKind* kind = viewKindNamed(view.kind);
    if (!kind) {
        std::vector<std::string_view> names;
        std::ranges::transform(viewKinds(), std::back_inserter(names), &ViewKind::name);
        problems.add(block.line, "unknown view \"" + view.kind + "\", expected one of " + listed(names));
        return view;
    }
    for (const LessonBlock::Line& line : block.lines) {
        if (line.key == "runs") {
            view.runs = typedList(line.value);
        } else if (line.key == "title") {
            view.title = line.value;
        } else if (line.key == "headline") {
            view.headline = line.value;
        } else if (line.key == "caption") {
            view.caption = line.value;
        } else if (line.key == "note") {
            view.notes.push_back(noteOn(line, *kind, problems));
        } else {
            checkViewOption(line, *kind, problems);
            view.options.push_back({line.number, line.key, line.argument, line.value});
        }
    }
    for (const ViewKey& key : kind->keys)
        if (key.required && view.option(key.name).empty())
            problems.add(block.line, "this view needs a line with " + std::string(key.name) + ":");
    return view;
}

LessonControl controlIn(const LessonBlock& block, LineProblems& problems) {
    LessonControl control{.line = block.line};
    SliderLines slider;
    for (const LessonBlock::Line& line : block.lines) {
        if (line.key == "label") {
            control.label = line.value;
        } else if (line.key == "runs") {
            control.runs = typedList(line.value);
        } else if (line.key == "needs" && line.value == "run") {
            control.needsRun = true;
        } else if (line.key == "values") {
            slider.line = line.number;
            slider.values = typedList(line.value);
        } else if (line.key == "unit") {
            slider.unit = line.value;
        } else if (line.key == "set") {
            slider.changes.push_back(line.value);
        } else if (line.key == "option" && !line.argument.empty()) {
            if (control.stops.empty() || control.stops.back().label != line.argument)
                control.stops.push_back({line.argument, {}});
            control.stops.back().changes.push_back(line.value);
        } else if (line.key == "recording" && !control.stops.empty()) {
            control.stops.back().recording = line.value;
            control.needsRun = true;
        } else {
            refuseKey(line,
                      "label:, runs:, values:, unit:, set:, option NAME: and its recording:, needs: run",
                      problems);
        }
    }
    control.slider = !slider.values.empty();
    const std::size_t stops = control.stops.size() + slider.values.size();
    const std::size_t maxStops = control.slider ? kMaxControlStops : kMaxControlChoices;
    if (control.label.empty()) problems.add(block.line, "add a label: line that names the control");
    if (control.slider == slider.changes.empty() || control.slider != control.stops.empty())
        problems.add(block.line, "a control needs either values: and set:, or option NAME: lines");
    else if (stops < 2 || stops > maxStops)
        problems.add(block.line, "this control needs 2 to " + std::to_string(maxStops) + " values");
    else
        addSliderStops(slider, control, problems);
    return control;
}

}  // namespace rondo
