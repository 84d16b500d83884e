#include "ui/window/lab_subject.h"

#include <QFileInfo>
#include <algorithm>

#include "ui/pages/lab/example_answers.h"
#include "ui/run/form/question_page.h"
#include "ui/tr.h"
#include "ui/views/comparison/side_by_side.h"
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

Result<PageSubject> withPair(PageSubject subject, const SideBySide& pair, const KeptRuns& kept) {
    subject.picture = "pair";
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
    PageSubject subject{.runs = {}, .picture = largeViewOf(lab), .question = lab.kept.question()};
    if (const SideBySide* pair = lab.modes.pair().shown())
        return withPair(std::move(subject), *pair, lab.kept);
    if (lab.modes.outside().isActive())
        return labRefusal(tr("A lecture cannot show a script or a trace. Export it as a web page instead."));
    const ExampleAnswers& answers = lab.modes.answers();
    if (subject.picture == "answer" && lab.page.isCompact()) {
        for (const std::optional<RunSpec>& spec : lab.question.alternatives())
            if (spec && answers.resultOf(*spec)) subject.runs.push_back(runOfSettings(*spec, answers));
        if (!subject.runs.empty()) return subject;
    }
    if (const auto playhead = lab.focus.playhead(); playhead && playhead->mode == Playhead::Mode::Held)
        subject.moment = playhead->seconds;
    const auto isTickedByHand = [](const KeptRuns::Entry& one) { return one.shown && one.isKept; };
    const bool showsTicks = subject.picture == "curves" || lab.panels.get<ComparisonPanel>().isVisible();
    const bool compares = subject.picture == "answer" || subject.picture == "compare" ||
                          (subject.picture == "curves" && !updatesPage) ||
                          (showsTicks && std::ranges::any_of(lab.kept.entries(), isTickedByHand));
    if (compares && lab.kept.tickedCount() > 1) return withTickedRuns(std::move(subject), lab);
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

}  // namespace rondo::ui
