// Schedules in a V in the window: their pictures, which are kept in <build>/tests/screenshots.
#include <QApplication>
#include <QDir>
#include <QTest>

#include "engine/preview/step_preview.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/timeline/message_path.h"
#include "ui/views/timeline/schedule_marks.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_v_pictures {

using namespace rondo;
using namespace rondo::ui;

namespace {

/// Keeps a picture of the widget, and returns what is wrong with its text.
QString auditedPicture(QWidget& widget, const QString& name) {
    QDir().mkpath("screenshots");
    widget.grab().save(QString("screenshots/v_%1.png").arg(name));
    return test::textProblems(widget).join('\n');
}

}  // namespace

class TestVPictures : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pictures_haveNoClippedText() {
        const std::pair<const Theme*, QString> themes[] = {
            {&Theme::light(), "light"}, {&Theme::dark(), "dark"}, {&Theme::projector(), "projector"}};
        RunStore store;
        Focus focus;
        TimelineView timeline(store, focus);
        TopologyView diagram(store, focus);
        ScheduleBoard board;
        timeline.resize(1366, 300);
        diagram.resize(700, 400);
        board.resize(1366, 600);
        for (QWidget* view : std::initializer_list<QWidget*>{&timeline, &diagram, &board}) view->show();
        store.apply(test::PipelineRun(ScheduleChoice::DualPipeV).all(2));
        timeline.zoomToAll();
        board.setPreview(resolveRun(test::PipelineRun().spec));
        board.compareWith({ScheduleChoice::ZbV, ScheduleChoice::DualPipeV});
        QTRY_VERIFY(board.compared().at(0)->figures() && board.compared().at(1)->figures());
        for (const auto& [theme, name] : themes) {
            setTheme(timeline, *theme);
            setTheme(diagram, *theme);
            setTheme(board, *theme);
            QCoreApplication::processEvents();
            QString problems = auditedPicture(timeline, "timeline_" + name);
            problems += auditedPicture(diagram, "diagram_" + name);
            problems += auditedPicture(board, "board_" + name);
            QCOMPARE(problems, QString());
        }
    }

    void diagram_leadsDownTheStagesAndBack() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(700, 400);
        RunSpec spec = test::PipelineRun(ScheduleChoice::ZbV).spec;
        store.apply(previewStep(resolveRun(spec)));
        view.grab();
        const DiagramLayout layout = view.diagram().layout();
        QCOMPARE(layout.links.size(), 6u);
        QVERIFY(!layout.linkOf({3, 0}));
        QVERIFY(layout.linkOf({1, 2})->from.y() < layout.linkOf({2, 1})->from.y());

        *stagesOf(spec) = {
            .schedule = ScheduleChoice::Hand, .order = "0F0,0B0/2F0,2B0/1F0,1B0/3F0,3B0", .microBatches = 1};
        store.apply(previewStep(resolveRun(spec)));
        QCOMPARE(auditedPicture(view, "diagram_free"), QString());
        QVERIFY(view.diagram().layout().linkOf({0, 2}) && !view.diagram().layout().linkOf({0, 1}));
    }

    void passAtTheTurn_hasNoMessage() {
        RunStore store;
        store.apply(test::PipelineRun(ScheduleChoice::ZbV).all(1));
        for (const LaneSpan& span : laneOf(store, 3, Lane::Compute)->spans()) {
            if (span.phase != Phase::Forward) continue;
            QCOMPARE(sentBy(store, {3, Lane::Compute, span}) != nullptr, span.chunk == 1);
            QCOMPARE(receivedBy(store, {3, Lane::Compute, span}) != nullptr, span.chunk == 0);
        }
    }

    void marks_knowBothPassesOfAPair() {
        const ScheduleMarks marks(*makeSchedule(ScheduleKind::DualPipeV, 2, 4));
        QVERIFY(marks.isPaired(0, {.phase = Phase::Forward, .microBatch = 3, .chunk = 0}));
        QVERIFY(marks.isPaired(0, {.phase = Phase::BackwardInput, .microBatch = 1, .chunk = 1}));
        QVERIFY(!marks.isPaired(0, {.phase = Phase::Forward, .microBatch = 1, .chunk = 1}));
        QVERIFY(!ScheduleMarks(*makeSchedule(ScheduleKind::Interleaved, 2, 4, 2)).any());
    }
};

RONDO_TEST(TestVPictures)

}  // namespace tst_v_pictures

#include "tst_v_pictures.moc"
