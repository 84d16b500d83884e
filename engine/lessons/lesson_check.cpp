#include "engine/lessons/lesson_check.h"

#include <algorithm>
#include <cmath>

#include "engine/base/plain_number.h"
#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/quoted_text.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/view_kinds.h"

namespace rondo {

namespace {

void requireValue(int line, const std::string& expression, const RunReports& reports,
                  LineProblems& problems) {
    const auto value = figureOf(expression, reports);
    if (!value)
        problems.add(line, value.error());
    else if (!std::isfinite(*value))
        problems.add(line, "\"" + expression + "\" is not a finite number");
}

void requireQuotes(int line, const std::string& text, const RunReports& reports, LineProblems& problems) {
    const auto marks = marksIn(text);
    for (const Quote& quote : marks->quotes) requireValue(line, quote.expression, reports, problems);
}

/// What the view computes for the current run.
void requireViewValues(const LessonView& view, const RunReports& reports, LineProblems& problems) {
    requireQuotes(view.line, view.headline, reports, problems);
    for (const LessonView::Option& option : view.options)
        if (typeOf(view, option) == ViewKey::Type::Expression)
            requireValue(option.line, option.value, reports, problems);
}

void checkTargets(const Lesson& lesson, const LessonView& view, const std::string& presets,
                  LineProblems& problems) {
    const ViewKind& kind = *viewKindNamed(view.kind);
    for (const std::string& name : view.runs) {
        const Experiment experiment = *experimentOf(*lesson.run(name), presets);
        const ResolvedRun& run = experiment.run();
        const auto whyNoTarget = [&](const LessonNote& note) {
            return kind.whyNoClusterTarget ? kind.whyNoClusterTarget(note, *experiment.cluster())
                                           : kind.whyNoTarget(view, note, run);
        };
        if (const std::string why = kind.whyEmpty ? kind.whyEmpty(view, run) : ""; !why.empty())
            problems.add(view.line, ("the view would be empty for the run \"" + name + "\": ").append(why));
        for (const LessonNote& note : view.notes)
            if (const std::string why = note.run == name ? whyNoTarget(note) : ""; !why.empty())
                problems.add(note.line, "the note has nothing to point at: " + why);
    }
}

/// Tries every stop of one control, with the others at their start.
void checkPreviews(const Lesson& lesson, const LessonPage& page, std::size_t index,
                   const std::string& presets, LineProblems& problems) {
    const LessonControl& control = page.controls[index];
    std::vector<std::size_t> stops;
    std::ranges::transform(page.controls, std::back_inserter(stops), &LessonControl::start);
    for (stops[index] = 0; stops[index] < control.stops.size(); ++stops[index]) {
        RunReports reports;
        for (const std::string& name : page.view->runs) {
            const Experiment changed = *experimentOf(withControls(*lesson.run(name), page, stops), presets);
            auto preview = changed.preview();
            if (!preview && std::ranges::count(control.runs, name) > 0)
                return problems.add(control.line, "the run \"" + name + "\" cannot be predicted at " +
                                                      control.stops[stops[index]].label +
                                                      "; add the line needs: run");
            reports.set(name, preview ? std::move(preview->metrics) : changed.metrics());
        }
        for (const std::string& name : control.runs)
            requireViewValues(*page.view, reports.at(name), problems);
    }
}

void checkPictureOf(const Lesson& lesson, const LessonPage& page, const std::string& presets,
                    LineProblems& problems) {
    if (page.view) checkTargets(lesson, *page.view, presets, problems);
    // A recording is shown without its data files, but a prediction needs them.
    const auto lacksData = [&](const std::string& name) {
        const LessonRun& run = *lesson.run(name);
        return !run.recording.empty() && !experimentOf(run, presets)->run().data().shapeKnown;
    };
    for (std::size_t i = 0; i < page.controls.size(); ++i)
        if (!page.controls[i].needsRun && std::ranges::none_of(page.controls[i].runs, lacksData))
            checkPreviews(lesson, page, i, presets, problems);
}

void checkAnswerable(const LessonQuestion& question, const RunReports& reports, LineProblems& problems) {
    if (question.kind != Question::Kind::Number) return;
    requireValue(question.line, question.figure, reports, problems);
    if (!question.theory.empty()) requireValue(question.line, question.theory, reports, problems);
    const auto result = figureOf(question.figure, reports);
    if (result && (*result < question.low || *result > question.high))
        problems.add(question.line,
                     "the result, " + roundedNumber(*result) + ", is outside the question's range");
}

}  // namespace

RunReports reportsAt(const Lesson& lesson, const std::string& run, RunReports reports) {
    const LessonRun* const known = lesson.run(run);
    reports.current = run;
    reports.previous = known ? known->previous : std::string();
    return reports;
}

Problems checkStage(const Lesson& lesson, const std::string& file, const std::string& presets,
                    const Glossary& glossary) {
    LineProblems problems;
    for (const LessonPage& page : lesson.pages) {
        for (const PageText& text : textsOf(page))
            if (const auto marks = marksIn(text.text))
                for (const std::string& term : marks->terms)
                    if (!glossary.find(term))
                        problems.add(text.line, "the glossary has no entry for \"" + term + "\"");
        checkPictureOf(lesson, page, presets, problems);
        for (const LessonPicture& picture : page.pictures)
            if (const auto found = findPicture(lesson.folder, picture); !found)
                problems.add(picture.line, found.error());
    }
    return problems.in(file);
}

Problems checkPicture(const Lesson& lesson, const LessonPage& page, const std::string& file,
                      const std::string& presets) {
    LineProblems problems;
    checkPictureOf(lesson, page, presets, problems);
    return problems.in(file);
}

Problems checkRecordings(const Lesson& lesson, const std::string& file, const std::string& presets) {
    LineProblems problems;
    for (const LessonRun& run : lesson.runs) {
        if (!run.recording.empty() && !readPageRecording(run.recording))
            problems.add(run.line, missingRecordingText(run, *experimentOf(run, presets)));
        if (!run.recordedSettings.empty())
            problems.add(run.line,
                         "the page shows its recording, which does not have the settings of this block; "
                         "to use them, delete the recording and prepare the lecture");
    }
    return problems.in(file);
}

Problems uncheckedComparisons(const Lesson& lesson, const std::string& file) {
    if (lesson.isConverted()) return {};
    LineProblems problems;
    for (const LessonPage& page : lesson.pages)
        for (const PageText& text : textsOf(page))
            for (const std::string& sentence :
                 unclaimedComparisons(text.asserted ? text.text : "", page.claims))
                problems.add(text.line, "no claim checks the comparison in \"" + sentence + "\"");
    return problems.in(file);
}

Problems checkResults(const Lesson& lesson, const std::string& file, const RunReports& reports) {
    LineProblems problems;
    const auto at = [&](const std::string& run) { return reportsAt(lesson, run, reports); };
    for (const LessonPage& page : lesson.pages) {
        for (const Claim& claim : page.claims)
            if (std::string why = whyNot(claim, at(page.run)); !why.empty())
                problems.add(claim.line, std::move(why));
        for (const PageText& text : textsOf(page))
            if (marksIn(text.text)) requireQuotes(text.line, text.text, at(text.run), problems);
        if (page.question) checkAnswerable(*page.question, at(page.question->run), problems);
        if (page.view)
            for (const std::string& run : page.view->runs) requireViewValues(*page.view, at(run), problems);
    }
    return problems.in(file);
}

}  // namespace rondo
