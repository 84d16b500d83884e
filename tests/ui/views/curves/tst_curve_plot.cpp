#include <QAction>
#include <QApplication>
#include <QComboBox>
#include <QImage>
#include <QMenu>
#include <QPushButton>
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>
#include <QToolButton>
#include <QWheelEvent>
#include <cmath>

#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"

namespace tst_curve_plot {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;
using rondo::test::RingRun;
using enum CurveQuantity;

namespace {

/// A plot of a store and of kept runs, at its size in the Lab.
struct Drawn {
    RunStore store;
    Focus focus;
    KeptRuns kept;
    CurvePlot view{store, focus};

    Drawn() {
        kept.follow(store);
        view.setKept(kept);
        resize({470, 440});
    }
    void resize(QSize size) {
        view.resize(size);
        view.show();
        QCoreApplication::processEvents();
    }
    const CurveCanvas::Scene& scene() const { return view.canvas().scene(); }
    const CurveChart& chart(CurveQuantity quantity) const {
        return scene().charts.at(static_cast<std::size_t>(quantities().indexOf(quantity)));
    }
    QList<CurveQuantity> quantities() const {
        QList<CurveQuantity> all;
        for (const CurveChart& one : scene().charts) all << one.quantity;
        return all;
    }
    /// Opens the menu of a title, from 1, and clicks an entry.
    bool choose(int title, const QString& entry) {
        QTest::mouseClick(view.findChild<QWidget*>(QString("plotTitle%1").arg(title)), Qt::LeftButton);
        auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        if (!menu) return false;
        const QList<QAction*> entries = menu->actions();
        const auto found = std::ranges::find(entries, entry, &QAction::text);
        if (found != entries.end()) (*found)->trigger();
        menu->close();
        return found != entries.end();
    }
    void turnWheel(QPointF at, int notches) {
        QWheelEvent wheel(at, at, {}, {0, 120 * notches}, Qt::NoButton, Qt::NoModifier, Qt::NoScrollPhase,
                          false);
        QCoreApplication::sendEvent(&view.canvas(), &wheel);
    }
    QStringList texts() const {
        QStringList all;
        for (const auto& painted : test::TextRecorder::record(view.canvas())) all << painted.text;
        return all;
    }
    bool says(const QString& words) const { return texts().join(' ').contains(words); }
};

template <class Change>
std::vector<Event> withSettings(const ComparedRun& run, Change change) {
    RunSpec spec = run.spec();
    change(spec);
    std::vector<Event> events = run.events();
    std::get<RunStarted>(events[0]).spec = toText(spec);
    return events;
}

/// Its loss is 10¹⁴ from step 12 on.
std::vector<Event> explodingRun() {
    std::vector<Event> events = ComparedRun{.name = "Exploding", .begun = 99}.events();
    for (Event& event : events)
        if (auto* step = std::get_if<StepCompleted>(&event); step && step->step >= 11) step->loss = 1e14;
    return events;
}

std::vector<Event> trustEvents(double backdoor, double epsilon) {
    return {TrustMeasured{{}, 10, backdoor / 2, epsilon / 2}, TrustMeasured{{}, 20, backdoor, epsilon}};
}

}  // namespace

class tst_curve_plot : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void fourPlots_shareTheirXAxis_andStayBesideManyRuns() {
        Drawn plot;
        plot.store.apply(RingRun{.ended = false}.all());
        for (const char* words : {"Loss", "Test accuracy", "Busiest link", "Step time", "theory 11.5"})
            QVERIFY2(plot.says(words), words);
        for (int runs = 0; runs <= 30; ++runs) {
            QCOMPARE(plot.quantities(), QList({TestLoss, Accuracy, Link, StepTime}));
            for (const CurveChart& chart : plot.scene().charts) {
                QVERIFY(chart.frame.area.height() >= (runs == 0 ? 120 : 90));
                QCOMPARE(chart.frame.xHigh, plot.chart(TestLoss).frame.xHigh);
            }
            ComparedRun{.workers = runs + 1, .begun = runs + 1}.keepIn(plot.kept);
        }
        plot.resize({348, 310});
        QCOMPARE(plot.quantities(), QList({TestLoss, Accuracy}));
        plot.view.showSection("bandwidth");
        QCOMPARE(plot.quantities(), QList({TestLoss, Link}));
        plot.store.clear();
        QVERIFY(plot.scene().current.empty());
    }

    void testLoss_isPlottedAboveAFallingTrainingLoss() {
        Drawn plot;
        std::vector<Event> events = ComparedRun{}.events();
        for (Event& event : events)
            if (auto* test = std::get_if<Evaluated>(&event)) test->testLoss = test->step / 32.0;
        plot.store.apply(events);
        QVERIFY(plot.says("test 3.1") && plot.says("training 0.0200"));
        QVERIFY(plot.chart(TestLoss).frame.yHigh > 100 / 32.0);
        QCOMPARE(plot.scene().current[Loss].raw.size(), std::size_t{100});
    }

    void busiestLink_integratesToTheBitsThatItSent_liveAndInAReplay() {
        const RingRun run{.steps = 300};
        Drawn live, replay;
        for (const Event& event : run.all()) live.store.apply(std::span(&event, 1));
        replay.store.apply(run.all());
        for (Drawn* plot : {&live, &replay}) {
            plot->view.setAlong(Along::Seconds);
            double shown = 0, sent = 0, before = plot->store.steps().front().begin;
            for (const CurveXY& point : plot->scene().current[Link].line)
                shown += point.y * (point.x - std::exchange(before, point.x));
            for (const auto& [link, counter] : plot->store.links())
                if (link.from == 0) sent += 8 * static_cast<double>(counter.payloadBytes);
            QVERIFY2(std::abs(shown / sent - 1) < 0.01, qPrintable(QString::number(shown / sent)));
        }
    }

    void busiestLink_ofSampledClients_staysLevelInALongRun() {
        constexpr int kRounds = 300, kClients = 10;
        constexpr Nanoseconds kRound{10'000'000};
        std::vector<Event> events = RingRun{}.start();
        RunSpec spec = RingRun{.steps = kRounds}.spec();
        spec.algorithm.emplace<FederatedAlgorithm>().clients.clients = kClients;
        std::get<RunStarted>(events[0]).spec = toText(spec);
        for (int round = 0; round < kRounds; ++round) {
            const Rank client{round % kClients};
            const Stamp end{1, client, 0, (round + 1) * kRound};
            events.emplace_back(Message{.stamp = end,
                                        .from = client,
                                        .to = Rank{kClients},
                                        .payloadBytes = 1000,
                                        .step = round,
                                        .begin = round * kRound + kRound / 2});
            events.emplace_back(StepCompleted{end, round, 0, 1.0});
        }
        Drawn plot;
        plot.store.apply(events);
        const std::vector<CurveXY>& line = plot.scene().current[Link].line;
        QVERIFY(line.size() > 100);
        QVERIFY(std::abs(line.back().y / (8 * 1000 / secondsOf(kRound)) - 1) < 0.01);
    }

    void droppedMessages_leaveNoRateThatIsTooLow() {
        Drawn plot;
        std::vector<Event> events = RingRun{}.all();
        events.insert(events.begin() + 1, EventsDropped{{}, 500});
        plot.store.apply(events);
        QVERIFY(plot.scene().current[Link].line.empty() && plot.says("too fast"));
    }

    void title_isAMenuOfTheOtherQuantities() {
        Drawn plot;
        plot.store.apply(RingRun{}.all());
        QVERIFY(!plot.choose(3, "Bubble") && !plot.choose(3, "Mean staleness"));
        QVERIFY(plot.choose(3, "Total traffic") && plot.choose(1, "Step time"));
        QCOMPARE(plot.quantities(), QList({StepTime, Accuracy, Traffic, TestLoss}));
        QCOMPARE(plot.scene().current[Traffic].line.back().y, 1.92e6);
        plot.view.reset();
        QCOMPARE(plot.quantities(), QList({TestLoss, Accuracy, Link, StepTime}));
    }

    void recordedCounts_giveF1AndEachClientsAccuracy() {
        Drawn plot;
        plot.store.apply(ComparedRun{}.events());
        plot.store.apply(
            std::vector<Event>{PredictionsCounted{{}, 100, 2, {0, 1}, {90, 10}, {0.75F, 0.25F, NAN}}});
        QVERIFY(plot.choose(3, "Macro F1") && plot.choose(4, "Each client's accuracy"));
        // Always predicting the first class gives it an F1 of 180 / 190, and the other class 0.
        QCOMPARE(plot.scene().current[F1].line.back().y, 9.0 / 19);
        QCOMPARE(plot.view.canvas().headerOf(plot.chart(ClientAccuracy)).value, QString("25.0%"));
        QCOMPARE(plot.scene().current.clients.at(0).back().y, 0.75);
    }

    void wheel_zoomsAllPlotsAroundThePointer() {
        Drawn plot;
        plot.store.apply(ComparedRun{}.events());
        const PlotFrame whole = plot.chart(Accuracy).frame;
        const QPointF at(whole.xOf(80), whole.area.center().y());
        plot.turnWheel(at, 5);
        for (const CurveChart& chart : plot.scene().charts)
            QVERIFY(chart.frame.xLow > 50 && chart.frame.xHigh < 90);
        QVERIFY(std::abs(plot.chart(Accuracy).frame.xAt(at.x()) - 80) < 1);
        QVERIFY(plot.chart(TestLoss).frame.yHigh < 1);
        QCOMPARE(test::textProblems(plot.view), QStringList());
        plot.turnWheel(at, -9);
        QCOMPARE(plot.chart(Accuracy).frame.xLow, 0.0);
        QCOMPARE(plot.chart(Accuracy).frame.xHigh, whole.xHigh);
    }

    void pointing_givesEveryRunsValue_alsoFromAComparisonFile() {
        Drawn first, plot;
        first.store.apply(RingRun{.steps = 20}.all());
        first.kept.keep(first.store);
        first.kept.rename(first.kept.entries()[0].id, "Short");
        const QTemporaryDir folder;
        QVERIFY(writeComparison(folder.filePath("runs.rondocmp"), first.kept.entries()).empty());
        plot.kept.add(readComparison(folder.filePath("runs.rondocmp")).value());
        plot.store.apply(ComparedRun{}.events());
        const PlotFrame& frame = plot.chart(StepTime).frame;
        const auto tipAt = [&](double step) {
            return plot.view.canvas()
                .tipAt({frame.xOf(step), frame.area.center().y()})
                .replace(QChar(0xa0), ' ');
        };
        QVERIFY2(tipAt(10).endsWith(": 100 ms\nShort: 12 ms"), qPrintable(tipAt(10)));
        QVERIFY2(tipAt(50).endsWith("Short: 12 ms at its end"), qPrintable(tipAt(50)));
    }

    void everyAxis_holdsForTheRunAndForKeptRuns_data() {
        QTest::addColumn<int>("along");
        QTest::addColumn<double>("last");
        QTest::newRow("steps") << 0 << 100.0;
        QTest::newRow("seconds") << 1 << 10.0;
        QTest::newRow("epochs") << 2 << 10.0;
        QTest::newRow("bytes") << 3 << 100'000.0;
    }
    void everyAxis_holdsForTheRunAndForKeptRuns() {
        QFETCH(int, along);
        QFETCH(double, last);
        Drawn plot;
        ComparedRun{.begun = 1}.keepIn(plot.kept);
        plot.store.apply(ComparedRun{.steps = 50}.events());
        plot.view.findChild<QComboBox*>()->setCurrentIndex(along);
        QCOMPARE(plot.scene().current[Loss].line.back().x, last / 2);
        QCOMPARE(plot.scene().compared[0][Loss].line.back().x, last);
        QVERIFY(plot.chart(TestLoss).frame.xHigh >= last);
        QCOMPARE(plot.says("kB"), along == 3);
    }

    void backdoorAndPrivacy_havePlotsOfTheirOwn_alsoWhenKept() {
        Drawn plot;
        plot.store.apply(ComparedRun{}.events());
        QVERIFY(!plot.says("Backdoor") && !plot.says("ε"));
        plot.store.apply(trustEvents(0.99, 1.5));
        plot.resize({500, 700});
        for (const char* words : {"Backdoor success rate", "99.0%", "Privacy loss", "1.50"})
            QVERIFY2(plot.says(words), words);
        const Sheet sheet = plot.view.sheet();
        const auto row =
            std::ranges::find_if(sheet.rows, [](const QStringList& one) { return one[8] == "1.5"; });
        QVERIFY(row != sheet.rows.end());
        QCOMPARE((*row)[7], QString("0.99"));
        plot.kept.keep(plot.store);
        plot.store.clear();
        QCOMPARE(plot.scene().compared[0][Backdoor].line.back().y, 0.99);
    }

    void aScheduledLearningRate_isPlottedBelowTheLoss_alsoWhenKept() {
        Drawn plot;
        plot.store.apply(withSettings(ComparedRun{}, [](RunSpec& spec) {
            spec.optimizer = SgdOptimizer{0.5};
            spec.rateSchedule = {10, RateSchedule::Step, 50, 0.1};
        }));
        for (const QSize size : {QSize(470, 440), QSize(706, 440)}) {
            plot.resize(size);
            QVERIFY(plot.says("Learning rate") && plot.says("Test accuracy"));
            QVERIFY(plot.chart(TestLoss).frame.area.bottom() < plot.chart(Rate).header.top());
            QCOMPARE(plot.chart(TestLoss).frame.xOf(50), plot.chart(Rate).frame.xOf(50));
        }
        plot.kept.keep(plot.store);
        plot.store.clear();
        const std::vector<CurveXY>& rates = plot.scene().compared[0][Rate].line;
        QCOMPARE(rates.at(4).y, 0.25);
        QCOMPARE(rates.at(59).y, 0.5);
        QCOMPARE(rates.at(60).y, 0.05);
    }

    void projector_showsTwoPlots_andNeverDropsTheBackdoor() {
        Drawn plot;
        setTheme(plot.view, Theme::projector());
        plot.resize({450, 405});
        plot.store.apply(ComparedRun{}.events());
        plot.store.apply(trustEvents(0.99, 1.5));
        QCOMPARE(plot.scene().charts.size(), std::size_t{2});
        QVERIFY(plot.says("Backdoor") && plot.says("Test accuracy"));
    }

    void keptRuns_areNamedInTheLegendByWhatDiffers() {
        Drawn plot;
        ComparedRun{.begun = 1}.keepIn(plot.kept);
        ComparedRun{.workers = 8, .begun = 2}.keepIn(plot.kept);
        QCOMPARE(plot.scene().legend.texts(), QStringList({"Ring, 4 workers", "Ring, 8 workers"}));
        QVERIFY(plot.scene().legendAt.y() > plot.chart(Accuracy).frame.area.bottom());
        ComparedRun{.name = "Tree", .begun = 3}.keepIn(plot.kept);
        QCOMPARE(plot.scene().legend.texts(), QStringList({"Ring, 4 workers", "Ring, 8 workers", "Tree"}));
        plot.kept.setShown(plot.kept.entries()[0].id, false);
        QCOMPARE(plot.scene().compared.size(), std::size_t{2});
    }

    void previousRun_staysInThePlots_withItsNameAndColour() {
        Drawn plot;
        const auto simulate = [](RunSpec& spec) { spec.runOn = RunOn::Virtual; };
        plot.store.apply(withSettings({.begun = 1}, simulate));
        QVERIFY(plot.scene().compared.empty());
        const QColor first = plot.scene().current.style.colour;
        const auto slow = withSettings({.begun = 2}, [&](RunSpec& spec) {
            simulate(spec);
            spec.cluster.overrides = {{0, 1, {}, 0.01}};
        });
        for (int replay = 0; replay < 2; ++replay) {
            plot.store.clear();
            plot.store.apply(slow);
            QCOMPARE(plot.scene().legend.texts(), QStringList({"Ring, worker 0 at 10 Mbit/s", "Ring"}));
        }
        QCOMPARE(plot.scene().compared[0].style.colour, first);
        QVERIFY(plot.scene().current.style.colour != first);
        // By steps the two curves would lie on top of each other.
        QCOMPARE(plot.view.findChild<QComboBox*>()->currentText(), QString("Seconds"));
        plot.store.apply(withSettings({.begun = 3}, simulate));
        QCOMPARE(plot.scene().legend.texts().last(), QString("Ring, worker 0 at 10 Mbit/s"));
        QCOMPARE(plot.scene().current.style.colour, first);  // the first simulation again
        plot.kept.startExperiment("Another");
        QVERIFY(plot.scene().compared.empty());
    }

    void keptRun_isNotDrawnTwice() {
        Drawn plot;
        plot.store.apply(ComparedRun{.begun = 1}.events());
        plot.kept.keep(plot.store);
        QVERIFY(plot.scene().compared.empty());
        plot.store.apply(ComparedRun{.workers = 2, .begun = 2}.events());
        QCOMPARE(plot.scene().legend.texts(), QStringList({"Ring, 2 workers", "Ring, 4 workers"}));
        plot.kept.setShown(plot.kept.entries().back().id, false);
        QCOMPARE(plot.scene().legend.texts(), QStringList("Ring, 4 workers"));
        QVERIFY(plot.scene().current.empty());
    }

    void hiddenAttack_isNotNamed() {
        Drawn plot;
        plot.store.apply(
            withSettings({.begun = 1}, [](RunSpec& spec) { spec.algorithm = ParameterServerAlgorithm{}; }));
        plot.store.apply(withSettings({.begun = 2}, [](RunSpec& spec) {
            spec.algorithm = ParameterServerAlgorithm{};
            spec.attack = SignFlipAttack{};
        }));
        QVERIFY(plot.scene().legend.texts().first().contains("sign"));
        plot.kept.setHidesAttack(true);
        QCOMPARE(plot.scene().legend.texts(), QStringList({"Ring (2)", "Ring"}));
    }

    void divergedRun_isClippedAndFlagged() {
        Drawn plot;
        plot.store.apply(explodingRun());
        QVERIFY(plot.says("diverged at step 12"));
        QCOMPARE(plot.view.canvas().headerOf({Loss}).value, QString("1e14"));
        QVERIFY(plot.chart(TestLoss).frame.yHigh < 5);
        QVERIFY(plot.scene().current[Loss].line[10].y < 1);  // smoothing doesn't move the divergence
        plot.kept.keep(plot.store);
        plot.store.apply(ComparedRun{}.events());
        QVERIFY(plot.says("diverged at step 12") && plot.says("Exploding, diverged"));
        QVERIFY(plot.chart(TestLoss).frame.yHigh < 5);
        plot.view.setLogarithmic(true);
        QVERIFY(plot.chart(TestLoss).frame.yHigh < 1 &&
                std::pow(10, plot.chart(TestLoss).frame.yLow) <= 0.02);
    }

    void lossThatIsNaN_isAGapWithAFlag() {
        Drawn plot;
        plot.store.apply(RingRun{.nanAtStep = 41}.all());
        QVERIFY(std::isfinite(plot.scene().current[Loss].line[40].y));
        QVERIFY(std::isnan(plot.scene().current[Loss].line[41].y));
        QVERIFY(plot.says("diverged"));
        QVERIFY(plot.view.canvas().tipAt(plot.chart(TestLoss).frame.area.center()).contains("at step 42"));
    }

    void divergence_isFlaggedWhereTheEngineWarned() {
        Drawn plot;
        plot.store.apply(RingRun{.ended = false, .nanAtStep = 41}.all());
        plot.store.apply(std::vector<Event>{Notice{{}, Notice::Kind::Divergence, 42, "Diverged at step 43"}});
        plot.resize({706, 440});
        QVERIFY(plot.says("diverged at step 43"));
    }

    void shortRun_isNotSmoothed() {
        Drawn plot;
        const ComparedRun run{.steps = 20};
        plot.store.apply(run.events());
        for (std::size_t step = 0; step < 20; ++step)
            QCOMPARE(plot.scene().current[Loss].line[step].y, run.lossAt(static_cast<int>(step)));
    }

    void smoothing_removesNoiseWithoutLag() {
        std::vector<CurveXY> line, noisy;
        for (int i = 0; i < 400; ++i) {
            line.push_back({1.0 * i, 3 - i / 200.0});
            noisy.push_back({1.0 * i, line.back().y + (i % 2 ? 0.2 : -0.2)});
        }
        const auto straight = smoothed(line, 10), calm = smoothed(noisy, 10);
        for (std::size_t i = 0; i < 400; ++i) QVERIFY(std::abs(straight[i].y - line[i].y) < 1e-12);
        for (std::size_t i = 40; i < 390; ++i) QVERIFY(std::abs(calm[i].y - line[i].y) < 0.011);
        QCOMPARE(calm.front().y, noisy.front().y);
        QVERIFY(std::abs(calm.back().y - line.back().y) < 0.011);
        line.back().y += 4;
        QVERIFY(smoothed(line, 10).back().y < straight.back().y + 0.3);
    }

    void longRun_isThinned_andKeepsItsEnds() {
        RunStore store(nullptr, {.steps = 5000});
        Focus focus;
        CurvePlot plot(store, focus);
        const RingRun run{.workers = 0, .steps = 30'000, .evaluateEvery = 0};
        store.apply(run.start());
        for (int i = 0; i < run.steps; ++i) store.apply(run.step(i));
        const auto& loss = plot.canvas().scene().current[Loss];
        QVERIFY(loss.raw.size() < 1100 && loss.line.size() < 600);
        QCOMPARE(loss.line.front().y, run.lossAt(0));  // which the store has forgotten
        QCOMPARE(loss.raw.back().y, run.lossAt(run.steps - 1));
    }

    void controls_switchSmoothingAndTheAxis() {
        Drawn plot;
        plot.store.apply(RingRun{}.all());
        QVERIFY(plot.scene().current[Loss].line[30].y != RingRun{}.lossAt(30));
        for (auto* toggle : plot.view.findChildren<QToolButton*>()) QTest::mouseClick(toggle, Qt::LeftButton);
        QCOMPARE(plot.scene().current[Loss].line[30].y, RingRun{}.lossAt(30));
        QVERIFY(plot.chart(TestLoss).frame.yIsPower);
    }

    void seeds_areMeanAndDeviation() {
        Drawn plot;
        plot.view.setSmooth(false);
        ComparedRun{.seed = 1, .height = 2}.keepIn(plot.kept);
        ComparedRun{.seed = 2, .height = 4}.keepIn(plot.kept);
        QCOMPARE(plot.scene().legend.texts(), QStringList("Ring: mean of 2 seeds"));
        const auto& loss = plot.scene().compared[0][Loss];
        QCOMPARE(loss.low[9].y, 0.3 - std::sqrt(0.02));
        QCOMPARE(loss.high[9].y, 0.3 + std::sqrt(0.02));
        QCOMPARE(loss.line[9].y, 0.3);
        plot.kept.setAsOne(plot.kept.groups()[0].key, false);
        QCOMPARE(plot.scene().compared.size(), std::size_t{2});
    }

    void shapeOnlyRun_showsItsProgress_andSaysWhy() {
        Drawn plot;
        plot.store.apply(withSettings({}, [](RunSpec& spec) {
            spec.weights.modelled = true;
            spec.runOn = RunOn::Virtual;
        }));
        QVERIFY(plot.says("Steps completed") && plot.says("shape-only") && !plot.says("Training loss"));
        QCOMPARE(plot.scene().current[Progress].line.back().x, 10.0);
    }

    void newSteps_doNotRedrawTheKeptRuns() {
        Drawn plot;
        for (int i = 0; i < 3; ++i) ComparedRun{.workers = i + 1, .begun = i}.keepIn(plot.kept);
        const RingRun run{.steps = 200, .ended = false, .evaluateEvery = 0};
        plot.store.apply(run.start());
        for (int i = 0; i < 10; ++i) plot.store.apply(run.step(i));
        QCoreApplication::processEvents();
        const QImage before = plot.view.grab().toImage();
        const QSignalSpy whole(&plot.view.canvas(), &QCustomPlot::beforeReplot);
        for (int i = 10; i < 50; ++i) plot.store.apply(run.step(i));
        QVERIFY(plot.view.grab().toImage() != before);
        QCOMPARE(whole.count(), 0);
    }

    void cursor_isShared_andTheHeadersFollowIt() {
        Drawn plot;
        plot.store.apply(ComparedRun{}.events());
        const PlotFrame& frame = plot.chart(Accuracy).frame;
        const QPointF at(frame.xOf(25), frame.area.center().y());
        QMouseEvent move(QEvent::MouseMove, at, at, Qt::NoButton, Qt::NoButton, Qt::NoModifier);
        QCoreApplication::sendEvent(&plot.view.canvas(), &move);
        QCOMPARE(plot.focus.cursor(), std::optional(2.45));
        QVERIFY(plot.says("step 25") && plot.says("0.0800") && plot.says("20.0%"));
    }

    void fault_isMarkedWhereItBegan_onEveryAxis() {
        Drawn plot;
        plot.store.apply(ComparedRun{}.events());
        FaultHappened fault{{1, Rank{2}, 0, Nanoseconds{3'000'000'000}}, FaultKind::Slow};
        fault.seconds = 1;
        fault.factor = 4;
        plot.store.apply(std::vector<Event>{fault});
        for (const auto& [along, x] :
             {std::pair(Along::Steps, 30.0), {Along::Seconds, 3.0}, {Along::Epochs, 3.0}}) {
            plot.view.setAlong(along);
            const PlotFrame frame = plot.chart(TestLoss).frame;
            const double y = frame.area.center().y();
            QVERIFY(plot.view.canvas().tipAt({frame.xOf(x), y}).contains("orker 2"));
            QVERIFY(!plot.view.canvas().tipAt({frame.xOf(x / 2), y}).contains("orker 2"));
        }
    }

    void thirtyRuns_leaveEveryTextLegible() {
        Drawn plot;
        for (int i = 0; i < 30; ++i)
            ComparedRun{.workers = i + 1, .lostFrom = i % 7 == 0 ? 3 * i : -1, .begun = i}.keepIn(plot.kept);
        plot.store.apply(explodingRun());
        plot.focus.setCursor(3);
        for (const Theme* theme : {&Theme::light(), &Theme::projector()})
            for (const QSize size : {QSize(348, 310), QSize(450, 405), QSize(470, 440), QSize(1062, 412)}) {
                setTheme(plot.view, *theme);
                plot.resize(size);
                QCOMPARE(test::textProblems(plot.view).join(u';'), QString());
                QCOMPARE(plot.scene().compared.size(), std::size_t{30});
                QStringList names = plot.scene().legend.texts();
                names.removeAll("Rows in Compare:");
                QVERIFY(names.size() == 31 && names.removeDuplicates() == 0);
            }
    }
};

RONDO_TEST(tst_curve_plot)

}  // namespace tst_curve_plot

#include "tst_curve_plot.moc"
