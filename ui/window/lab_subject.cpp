#include "ui/window/lab_subject.h"

#include <QFileInfo>
#include <algorithm>

#include "engine/lessons/page_recording.h"
#include "ui/html/demo_lesson.h"
#include "ui/pages/course/views/chart/chart_history.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/study/study_lab.h"
#include "ui/run/form/question_page.h"
#include "ui/tr.h"
#include "ui/views/comparison/side_by_side.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/lab_modes.h"

namespace rondo::ui {

namespace {

Problem labRefusal(const QString& why) {
    return {{}, why.toStdString()};
}

/// Empty unless the user has named the run that began at this time.
std::string givenNameOf(const KeptRuns& kept, qint64 begun) {
    const auto entry =
        std::ranges::find(kept.entries(), begun, [](const KeptRuns::Entry& one) { return one.run->begun; });
    return entry == kept.entries().end() || entry->automaticName ? std::string() : entry->name.toStdString();
}

PageSubject::Run runInStore(const RunStore& store, const QString& recording, const KeptRuns& kept) {
    return {store.spec(), recording.toStdString(), givenNameOf(kept, store.started()->unixMilliseconds)};
}

std::string largeViewOf(const LabSubjectParts& lab) {
    if (lab.page.showsDerivation()) return "derivation";
    const Panel* large = &lab.panels.featured();
    for (const Panel& panel : lab.panels.table())
        if (!lab.panels.featured().widget->isVisible() && panel.widget->isVisible())
            large = &panel;  // it is enlarged
    const bool isMap = large->place == PanelPlace::Picture && lab.panels.get<TopologyView>().map();
    return isMap ? "map" : large->name;
}

void plotCurves(PageSubject& subject, std::string_view y, Along along, const RunSpec& spec) {
    subject.picture = "curves";
    subject.options = {{.key = "y", .value = std::string(y)}, {.key = "x", .value = keyOfAlong(along, spec)}};
}

/// The large view as a page names it, with its quantity and its axis.
PageSubject subjectOfView(const std::string& view, const LabSubjectParts& lab) {
    PageSubject subject{.runs = {}, .picture = view, .question = lab.kept.question()};
    if (subject.question.text == lab.document.example().question.text)
        subject.hint = lab.document.example().hint.toStdString();
    const CurvePlot& curves = lab.panels.get<CurvePlot>();
    const RunSpec& spec = curves.canvas().shownSpec();
    if (view == "curves" && !serves(spec)) {
        const QuantityInfo& plot = infoOf(curves.canvas().mainPlot(subject.question.measure));
        plotCurves(subject, plot.column, curves.along(), spec);
        if (plot.unit == CurveUnit::Loss && curves.isLogarithmic())
            subject.options.push_back({.key = "scale", .value = "log"});
    } else if (const AnswerView& answer = lab.panels.get<AnswerView>();
               view == "answer" && answer.showsCurves()) {
        // It has one plot over the work and one over time.
        const Along work = answer.countsRounds() ? Along::Steps : Along::Epochs;
        plotCurves(subject, infoOf(quantityOf(answer.figure().curves.metric)).column,
                   subject.question.isAboutSpeed() ? Along::Seconds : work, spec);
    } else if (view == "answer" || view == "compare") {
        subject.picture = "bars";
    }
    return subject;
}

Result<PageSubject> withPair(PageSubject subject, const SideBySide& pair, const KeptRuns& kept) {
    for (const std::size_t index : {0, 1}) {
        RunColumn& column = pair.column(index);
        if (!column.run()) return labRefusal(tr("The two runs are still being read. Try again in a moment."));
        subject.runs.push_back(runInStore(column.store(), column.file(), kept));
        if (const auto playhead = column.focus().playhead()) subject.moment = playhead->seconds;
    }
    return subject;
}

Result<PageSubject> withTickedRuns(PageSubject subject, const LabSubjectParts& lab) {
    for (const KeptRuns::Entry& entry : lab.kept.entries()) {
        if (!entry.shown) continue;
        const bool isOnScreen = lab.kept.isOnScreen(entry) && !lab.controller.recordingFile().isEmpty();
        const QString file = isOnScreen ? lab.controller.recordingFile()
                                        : lab.controller.recordings().fileOf(entry.run->begun);
        if (file.isEmpty() && (entry.run->spec.runOn != RunOn::Virtual ||
                               entry.run->settingsAsRun() != entry.run->spec || !entry.run->forks.empty()))
            return labRefusal(
                tr("%1 cannot be on a page, because Runs has no recording of it.").arg(entry.name));
        subject.runs.push_back(
            {entry.run->spec, file.toStdString(), givenNameOf(lab.kept, entry.run->begun)});
    }
    return subject;
}

PageSubject::Run runOfSettings(const RunSpec& spec, const ExampleAnswers& answers) {
    const ExampleAnswers::Result* result = answers.resultOf(spec);
    const bool isRecorded = result && QFileInfo::exists(result->recording);
    return {spec, isRecorded ? result->recording.toStdString() : std::string()};
}

}  // namespace

Result<PageSubject> subjectInLab(const LabSubjectParts& lab, bool updatesPage) {
    const std::string view = largeViewOf(lab);
    PageSubject subject = subjectOfView(view, lab);
    if (const SideBySide* pair = lab.modes.pair().shown())
        return withPair(std::move(subject), *pair, lab.kept);
    if (lab.modes.study().isActive())
        return labRefusal(tr("A lecture cannot show a study. Export its figure, and add that as a picture."));
    if (lab.modes.outside().isActive())
        return labRefusal(tr("A lecture cannot show a script or a trace. Export it as a web page instead."));
    const ExampleAnswers& answers = lab.modes.answers();
    if (view == "answer" && lab.page.isCompact()) {
        for (const std::optional<RunSpec>& spec : lab.question.alternatives())
            if (spec && answers.resultOf(*spec)) subject.runs.push_back(runOfSettings(*spec, answers));
        if (!subject.runs.empty()) return subject;
    }
    if (const auto playhead = lab.focus.playhead(); playhead && playhead->mode == Playhead::Mode::Held)
        subject.moment = playhead->seconds;
    const auto isTickedByHand = [](const KeptRuns::Entry& one) { return one.shown && one.isKept; };
    // A timeline stays a timeline, which has room for two runs.
    const bool tabShowsTicks =
        lab.panels.get<ComparisonPanel>().isVisible() && (view == "topology" || lab.kept.tickedCount() == 2);
    const bool showsTicks = view == "curves" || tabShowsTicks;
    const bool compares = view == "answer" || view == "compare" || (view == "curves" && !updatesPage) ||
                          (showsTicks && std::ranges::any_of(lab.kept.entries(), isTickedByHand));
    if (compares && lab.kept.tickedCount() > 1) return withTickedRuns(std::move(subject), lab);
    for (const std::optional<RunSpec>& spec : lab.question.alternatives())
        if (spec && !subject.question.controls.empty())
            subject.alternatives.push_back(runOfSettings(*spec, answers));
    if (!lab.panels.get<TopologyView>().showsRun()) {
        subject.moment.reset();
        subject.runs.push_back(runOfSettings(lab.document.validSpec(), answers));
        return subject;
    }
    if (lab.controller.recordingFile().isEmpty())
        return labRefusal(tr("This run was not recorded, so a page cannot keep it."));
    subject.runs.push_back(runInStore(lab.controller.store(), lab.controller.recordingFile(), lab.kept));
    return subject;
}

Preset exampleInLab(const LabSubjectParts& lab) {
    Preset example = lab.document.example();
    example.question = lab.kept.question();
    return example;
}

Result<DemoSubject> demoInLab(const LabSubjectParts& lab) {
    const Preset example = exampleInLab(lab);
    if (example.question.measures(Metric::ReconstructionError))
        return labRefusal(tr("This example has no training runs that a lecture could keep."));
    if (lab.focus.liarsHidden() && lab.document.validSpec().attack.index() != 0)
        return labRefusal(tr("Its pages would show the attackers, who are hidden."));
    const ExampleAnswers& answers = lab.modes.answers();
    QStringList recordings;
    for (const std::optional<RunSpec>& spec : lab.question.alternatives()) {
        recordings << QString::fromStdString(spec ? runOfSettings(*spec, answers).recording : std::string());
        if (spec && !readPageRecording(recordings.last().toStdString()))
            return labRefusal(
                tr("Not all alternatives have a recording. Press Run all, and then add the example again."));
    }
    if (recordings.size() - recordings.count(QString()) < 2)
        return labRefusal(tr("With these settings, the example has no two alternatives."));
    const RunSpec& settings = lab.document.validSpec();
    QString shown = lab.controller.recordingFile();
    if (const auto recorded = readPageRecording(shown.toStdString());
        !recorded || !isSameRun(recorded->spec, settings))
        shown = QString::fromStdString(runOfSettings(settings, answers).recording);
    DemoSubject demo = subjectOfDemo(example, recordings, shown);
    // The chart has one seed and one rate, which a fair check may have overruled.
    if (answers.isCheckedFairly())
        demo.why = tr("Checked fairly: %1")
                       .arg(figureOfDemo(example, answers.grid()).wordings.value(0))
                       .toStdString();
    return demo;
}

void showCurvesOf(const LessonView& view, CurvePlot& curves) {
    curves.canvas().reveal(quantityWithColumn(view.option("y", "test_accuracy")).value());
    curves.setAlong(alongOfKey(view.option("x", "step")));
    curves.setLogarithmic(view.option("scale") == "log");
}

}  // namespace rondo::ui
