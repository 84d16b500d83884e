// One name for one rank, wherever it is shown.
#include <QApplication>
#include <QHelpEvent>
#include <QTest>
#include <QToolTip>

#include "engine/data/sources/data_files.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "ui/kit/faults.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/step_history.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_rank_names {

using namespace rondo;
using namespace rondo::ui;

namespace {

RunSpec running(AlgorithmSpec algorithm) {
    RunSpec spec;
    spec.workers = 4;
    spec.algorithm = std::move(algorithm);
    return spec;
}

}  // namespace

class tst_rank_names : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void name_followsTheRoleOfARank_data() {
        QTest::addColumn<int>("choice");
        QTest::addColumn<QString>("third");
        QTest::addColumn<QString>("fifth");
        QTest::newRow("all-reduce") << 0 << "Worker 2"
                                    << "Server 0";
        QTest::newRow("parameter server") << 1 << "Worker 2"
                                          << "Server 0";
        QTest::newRow("pipeline") << 2 << "Stage 2"
                                  << "Server 0";
        QTest::newRow("two replicas of two stages") << 3 << "Worker 2"
                                                    << "Server 0";
        QTest::newRow("hybrid that is stages alone") << 4 << "Stage 2"
                                                     << "Server 0";
        QTest::newRow("shared layers") << 5 << "Worker 2"
                                       << "Server 0";
    }
    void name_followsTheRoleOfARank() {
        QFETCH(int, choice);
        QFETCH(QString, third);
        QFETCH(QString, fifth);
        const AlgorithmSpec algorithms[] = {
            AllReduceAlgorithm{},
            ParameterServerAlgorithm{},
            PipelineAlgorithm{},
            HybridAlgorithm{.data = 2, .pipeline = 2, .tensor = 1},
            HybridAlgorithm{.data = 1, .pipeline = 4, .tensor = 1},
            TensorAlgorithm{},
        };
        const RankNames names = RankNames::of(running(algorithms[choice]));
        QCOMPARE(rankName(2, names), third);
        QCOMPARE(rankWord(2, names), third.toLower());
        QCOMPARE(rankName(4, names), fifth);
    }
    void pipelineOfOne_isAWorker() {
        RunSpec spec = running(PipelineAlgorithm{});
        spec.workers = 1;
        QCOMPARE(rankName(0, RankNames::of(spec)), QString("Worker 0"));
    }

    void stage_isCalledThat_onItsCardItsLaneAndInItsFaults() {
        const auto run = std::make_unique<test::PipelineRun>(ScheduleChoice::GPipe, 4, 4);
        RunStore store;
        store.apply(run->all(2));
        FaultHappened slow;
        slow.stamp.rank = Rank{2};
        slow.factor = 4;
        slow.seconds = 1e9;
        slow.step = 1;
        store.apply(std::vector<Event>{slow});
        QVERIFY(cardTip(store, 2).startsWith("Stage 2\nLayers: "));
        QVERIFY2(cardTip(store, 2).contains("stage 2 is 4× slower") &&
                     cardTip(store, 2).contains("step 2 of stage 2"),
                 qPrintable(cardTip(store, 2)));
        QVERIFY(laneTip(store, 2).startsWith("Stage 2: Forward of micro-batch 0"));
        for (const QString& tip : {cardTip(store, 2), laneTip(store, 2)})
            QVERIFY2(!tip.contains("worker", Qt::CaseInsensitive), qPrintable(tip));
    }
    void worker_isCalledThat_onItsCardAndItsLane() {
        RunStore store;
        store.apply(test::RingRun{}.all());
        QVERIFY(cardTip(store, 2).startsWith("Worker 2"));
        QVERIFY(laneTip(store, 2).startsWith("Worker 2: Forward"));
    }

  private:
    static QString cardTip(const RunStore& store, int rank) {
        Focus focus;
        TopologyView view(store, focus);
        view.setPreview(resolveRun(store.spec()));
        view.resize(1200, 600);
        view.show();
        if (!QTest::qWaitForWindowExposed(&view)) return {};
        for (int y = 0; y < view.height(); y += 5)
            for (int x = 0; x < view.width(); x += 5) {
                if (view.rankAt(QPointF(x, y)) != rank) continue;
                QHelpEvent help(QEvent::ToolTip, {x, y}, view.mapToGlobal(QPoint(x, y)));
                QApplication::sendEvent(&view, &help);
                const QString tip = QToolTip::text();
                QToolTip::hideText();
                return tip;
            }
        return {};
    }
    static QString laneTip(const RunStore& store, int rank) {
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1920, 400);
        view.show();
        if (!QTest::qWaitForWindowExposed(&view)) return {};
        view.zoomToAll();
        for (const LaneSpan& span : laneOf(store, rank, Lane::Compute)->spans())
            if (span.phase == Phase::Forward)
                return view.tipAt(view.placeOf({rank, Lane::Compute, span}).center().toPoint());
        return {};
    }
};

RONDO_TEST(tst_rank_names)

}  // namespace tst_rank_names

#include "tst_rank_names.moc"
