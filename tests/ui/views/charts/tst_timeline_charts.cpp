// The views beside the timeline in the bottom card.
#include <QAbstractButton>
#include <QTest>

#include "engine/results/report.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/segmented_control.h"
#include "ui/views/charts/why_view.h"
#include "ui/views/panels/results_view.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_timeline_charts {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::PipelineRun;
using rondo::test::RingRun;

class tst_timeline_charts : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void why_splitsTheTimeOfEachRank() {
        RunStore store;
        Focus focus;
        WhyView view(store, focus);
        view.resize(1062, 182);
        store.apply(RingRun{.steps = 10, .ended = false}.all());
        view.grab();
        QCOMPARE(view.splits().size(), std::size_t{4});
        const TimeSplit split = view.splits()[0].split;
        QVERIFY(std::abs(split.compute + split.transfer + split.waiting - store.duration()) < 1e-9);
        // The workers compute for 9 of 12 ms, and mostly wait for their own transfers otherwise.
        QVERIFY(split.compute > 0.085 && split.transfer > 0.02 && split.waiting < 0.01);
        QTest::mouseClick(&view, Qt::LeftButton, {}, {300, 160});
        QCOMPARE(focus.rank(), std::optional(3));
    }

    void why_prefersTheReportUnlessTheCursorPicksAStep() {
        RunStore store;
        Focus focus;
        WhyView view(store, focus);
        view.resize(1062, 182);
        store.apply(RingRun{.workers = 2, .steps = 10, .ended = false}.all());
        store.apply(
            std::vector<Event>{RunEnded{{}, RunState::Finished, R"({"status": "finished", "time_split": [
            {"compute": 1, "transfer": 2, "waiting": 3}, {"compute": 4, "transfer": 1, "waiting": 1}]})"}});
        view.grab();
        QCOMPARE(view.splits()[0].split, (TimeSplit{1, 2, 3}));
        focus.setCursor(0.05);
        view.grab();
        QVERIFY(view.splits()[0].split.compute < 0.012);
    }

    void results_hideEmptySections() {
        RunStore store;
        Focus focus;
        ResultsView view(store, focus);
        view.show();
        const auto* choice = view.findChild<SegmentedControl*>();
        QVERIFY(!choice->isVisible());
        store.apply(RingRun{.steps = 4, .ended = false}.all());
        QVERIFY(!choice->isVisible() && choice->option(1).isChecked());
        store.apply(RingRun{.steps = 4}.all());
        QVERIFY(choice->option(0).isVisible() && choice->option(0).isChecked());
        QTest::mouseClick(&choice->option(1), Qt::LeftButton);
        QVERIFY(view.findChild<WhyView*>()->isVisible());
    }

    void text_isNeverElidedClippedOrOverlapping_data() {
        QTest::addColumn<int>("workers");
        for (const int workers : {0, 2, 8, 16, 40}) QTest::addRow("workers=%d", workers) << workers;
    }
    void text_isNeverElidedClippedOrOverlapping() {
        QFETCH(int, workers);
        RunStore store;
        Focus focus;
        store.apply(workers > 0 ? RingRun{.workers = workers, .steps = 4}.all()
                                : PipelineRun(ScheduleChoice::Interleaved, 4, 8, true, true).all(3));
        TimelineView timeline(store, focus);
        WhyView why(store, focus);
        QStringList problems;
        const auto audit = [&](auto& view) {
            view.show();
            for (const Theme* theme : {&Theme::light(), &Theme::projector()})
                for (const QSize size : {QSize(1062, 165), QSize(698, 412), QSize(1600, 270)}) {
                    setTheme(view, *theme);
                    view.resize(size);
                    problems << test::textProblems(view);
                }
        };
        audit(timeline);
        audit(why);
        QVERIFY2(problems.isEmpty(), qPrintable(problems.join('\n')));
    }
};

RONDO_TEST(tst_timeline_charts)

}  // namespace tst_timeline_charts

#include "tst_timeline_charts.moc"
