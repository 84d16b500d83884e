#include <QAction>
#include <QApplication>
#include <QImage>
#include <QMouseEvent>
#include <QPushButton>
#include <QTest>
#include <cmath>

#include "engine/data/sources/data_files.h"
#include "engine/settings/validate.h"
#include "tests/support/samples/served_run.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/load_settings.h"
#include "ui/views/charts/knee_view.h"
#include "ui/views/charts/load_view.h"
#include "ui/views/panels/serving_panel.h"

namespace tst_serving_panel {

using namespace rondo;
using namespace rondo::ui;
using test::ServedRun;

class tst_serving_panel : public QObject {
    Q_OBJECT
    bool says(const QString& words) const {
        QString all = panel_->figures().words();
        all.replace(QChar(0xa0), ' ');
        if (!all.contains(words)) qWarning("%s", qPrintable(all));
        return all.contains(words);
    }
    void keep(const ServedRun& run) {
        RunStore store;
        store.apply(run.events());
        QCOMPARE(kept_->keep(store), KeptRuns::Answer::Kept);
    }

    QAction knee_{"Find the knee"};
    std::unique_ptr<RunStore> store_;
    std::unique_ptr<KeptRuns> kept_;
    std::unique_ptr<ServingPanel> panel_;

  private Q_SLOTS:
    void init() {
        store_ = std::make_unique<RunStore>();
        kept_ = std::make_unique<KeptRuns>();
        panel_ = std::make_unique<ServingPanel>(*store_, *kept_, knee_);
        panel_->resize(1366, 225);
        panel_->show();
        QVERIFY(QTest::qWaitForWindowExposed(panel_.get()));
    }
    void cleanup() { panel_.reset(); }

    void withoutServing_theTextSaysHowToGetIt() {
        QVERIFY2(panel_->words().contains("inference serving"), qPrintable(panel_->words()));
        QVERIFY(!panel_->latencies().isVisible());
        panel_->setPreview(ServedRun{}.spec());
        QVERIFY(panel_->latencies().isVisible());  // and with them the button that finds the knee
    }

    void figures_standBesideTheory() {
        store_->apply(ServedRun{}.events(false));
        QVERIFY(says("Requests/s: 100 (theory 100)"));
        QVERIFY(says("(theory 12.5 ms)"));
        QVERIFY(says("Utilisation: 55.0% (theory 50.0%)"));
        QVERIFY(says("Replicas now: 4"));
        store_->apply(ServedRun{}.events());
        QVERIFY(says("p95 latency: 20 ms"));
    }

    void boundsOfTheory_areWrittenAsBounds() {
        auto events = ServedRun{}.events(false);
        std::get<RunStarted>(events[0]).prediction = R"({"latency_ms": {"at_least": 10, "at_most": 20}})";
        store_->apply(events);
        QVERIFY(says("(theory 10 ms – 20 ms)"));
    }

    void histogram_marksWhatMostAnswersTook() {
        store_->apply(ServedRun{}.events());
        const auto& marks = panel_->latencies().content().marks;
        QCOMPARE(marks.size(), std::size_t{3});
        QCOMPARE(marks[0].at, 1.0);  // 10 ms
        QVERIFY(marks[2].words.contains("p99") && marks[2].words.contains("40"));
    }

    void knee_isDrawnFromRunsThatDifferInTheirLoad() {
        for (const double load : {10.0, 50.0, 90.0})
            keep(ServedRun{.perSecond = load, .latencyMs = 10 + load});
        keep(ServedRun{.perSecond = 10, .maxBatch = 8});
        keep(ServedRun{.perSecond = 50, .latencyMs = 7, .begun = 5});
        const auto& curves = panel_->knee().curves();
        QCOMPARE(curves.size(), std::size_t{2});
        QCOMPARE(curves[0].points.size(), std::size_t{3});
        QCOMPARE(curves[0].points[1].p50, 7.0);  // the latest of this load
        QCOMPARE(curves[0].points[2].p95, 200.0);
        QCOMPARE(*curves[0].points[0].theory, 12.5);
        QVERIFY2(curves[1].name.contains('8'), qPrintable(curves[1].name));
        QVERIFY(panel_->knee().isVisible());
    }

    void knee_isWhereLatencyTakesOff() {
        // An M/D/1 queue: its latency has doubled at 70% load, where the curve is still flat.
        for (const double load : {10.0, 30.0, 50.0, 70.0, 80.0, 90.0, 95.0, 99.0})
            keep(ServedRun{.perSecond = load, .latencyMs = 10 + 5 * load / (100 - load)});
        const auto knee = panel_->knee().curves().front().knee();
        QVERIFY(knee);
        QVERIFY2(knee->answered >= 79 && knee->answered <= 91, qPrintable(panel_->knee().words()));
        QVERIFY(panel_->knee().words().startsWith("Knee at "));
    }

    void curveThatDoesNotTakeOff_hasNoKnee() {
        const auto kneeOf = [](double (*latency)(double)) {
            LoadCurve curve;
            for (int load = 10; load <= 100; load += 10)
                curve.points.push_back({1.0 * load, 1.0 * load, 1, latency(load), {}});
            return curve.knee();
        };
        QVERIFY(!kneeOf([](double) { return 10.0; }));
        QVERIFY(!kneeOf([](double load) { return 10 + load; }));
        QVERIFY(!kneeOf([](double load) { return std::exp(load / 20); }));  // straight, as it is drawn
        QVERIFY(!kneeOf([](double load) { return load < 100 ? 10.0 : 15.0; }));
        QCOMPARE(kneeOf([](double load) { return load < 100 ? 10.0 : 500.0; })->answered, 90.0);
    }

    void button_findsTheKnee() {
        panel_->setPreview(ServedRun{}.spec());
        int pressed = 0;
        connect(&knee_, &QAction::triggered, this, [&] { ++pressed; });
        QTest::mouseClick(panel_->findChild<QPushButton*>(), Qt::LeftButton);
        QCOMPARE(pressed, 1);
    }

    void loads_goFromATenthToATenthMore() {
        RunSpec spec = ServedRun{}.spec();
        spec.cluster.times.forwardMs = 10;
        const double most = *mostPerSecond(resolveRun(spec));
        const auto runs = runsUnderLoad(resolveRun(spec));
        QVERIFY(runs.size() > 8);
        QVERIFY(std::abs(runs.front().requests.perSecond / most - 0.1) < 1e-3);
        QVERIFY(std::abs(runs.back().requests.perSecond / most - 1.1) < 0.01);
        for (const RunSpec& run : runs) QVERIFY(run.runOn == RunOn::Virtual && validate(run).empty());
    }

    void sheet_hasEveryCount() {
        store_->apply(ServedRun{.maxBatch = 4}.events());
        const Sheet sheet = panel_->sheet();
        QCOMPARE(sheet.rows.size(), std::size_t{4});  // two latencies at 25 answers a time, two sizes
        QCOMPARE(sheet.rows.back(), QStringList({"batch", "4", "4", "288"}));
    }

    void load_isShownOverTime() {
        Focus focus;
        LoadView view(*store_, focus);
        view.resize(480, 270);
        QVERIFY(view.wordsAt(1).isEmpty());
        store_->apply(ServedRun{.busier = 8}.events());
        QVERIFY2(view.wordsAt(1).contains("5 waiting"), qPrintable(view.wordsAt(1)));
        QVERIFY2(view.wordsAt(6).contains("40 waiting") && view.wordsAt(6).contains("4 replicas"),
                 qPrintable(view.wordsAt(6)));
        QCOMPARE(view.sheet().rows.size(), std::size_t{48});
        view.show();
        QVERIFY(QTest::qWaitForWindowExposed(&view));
        const QPoint middle(240, 100);
        QMouseEvent move(QEvent::MouseMove, middle, view.mapToGlobal(middle), Qt::NoButton, Qt::NoButton,
                         Qt::NoModifier);
        QApplication::sendEvent(&view, &move);
        QVERIFY(focus.cursor());
        QVERIFY(*focus.cursor() > 4 && *focus.cursor() < 8);
        QVERIFY(!view.grab().toImage().isNull());
    }
};

RONDO_TEST(tst_serving_panel)

}  // namespace tst_serving_panel

#include "tst_serving_panel.moc"
