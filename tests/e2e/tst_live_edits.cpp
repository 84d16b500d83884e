// Editing on the picture during a run: what acts on the run, what waits for the next one, and undo.
#include <QPushButton>
#include <QStatusBar>

#include "tests/support/test_main.h"
#include "tests/support/window/inspected_window.h"
#include "ui/run/store/step_history.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_live_edits {

using namespace rondo;
using namespace rondo::ui;
using Action = Popover::Action;
using Lab = test::InspectedWindow;

class TestLiveEdits final : public QObject {
    Q_OBJECT
    std::unique_ptr<Lab> lab_;

    /// Makes three steps, and returns the simulated time of the last one.
    double stepSeconds(int steps = 3) {
        RunController& controller = lab_->window->controller();
        const auto& store = lab_->window->store();
        for (int i = 0; i < steps; ++i) {
            const std::size_t before = controller.busy() ? store.steps().size() : 0;
            controller.step(lab_->spec());
            const auto done = [&] {
                return store.steps().size() > before && controller.state() == RunController::State::Paused;
            };
            if (!QTest::qWaitFor(done, 120'000)) return -1;
        }
        return secondsOfStep(store.steps(), store.steps().size() - 1);
    }
    static bool near(double value, double expected) { return std::abs(value / expected - 1) < 0.01; }

  private Q_SLOTS:
    void initTestCase() {
        lab_ = std::make_unique<Lab>(test::kEngine);
        RunSpec spec = Lab::cluster(ParameterServerAlgorithm{});
        spec.data = DigitsData{.train = 768, .test = 100};  // full batches only, so that steps are equal
        spec.cluster.deviceGflops = 0.1;
        lab_->load(spec);
    }
    void cleanupTestCase() { lab_.reset(); }

    void slowWorker_slowsTheRun_untilItIsUndone() {
        const double usual = stepSeconds();
        lab_->click(2);
        lab_->type(PartSetting::Speed, "0.25");
        const double slowest = stepSeconds();
        QVERIFY(slowest > 2 * usual && lab_->spec().cluster.overrides.empty());
        lab_->type(PartSetting::Speed, "0.5");
        const double slower = stepSeconds();
        QVERIFY(slower > 1.2 * usual && slower < 0.7 * slowest);
        lab_->undoStack().undo();
        QCOMPARE(lab_->popover.slider(PartSetting::Speed).value(), 0.25);
        QVERIFY(near(stepSeconds(), slowest));
        lab_->undoStack().undo();
        QVERIFY(near(stepSeconds(), usual));
        QCOMPARE(lab_->popover.slider(PartSetting::Speed).value(), 1.0);
        for (const FaultHappened& fault : lab_->window->store().faults())
            QVERIFY(std::isfinite(fault.seconds));
    }

    void bannerAndMetrics_followAFaultWithinTwoSteps() {
        const auto shownStepTime = [&] {
            const CurveCanvas& plots = *lab_->window->findChild<CurveCanvas*>();
            return plots.headerOf({CurveQuantity::StepTime}).value;
        };
        stepSeconds(16);
        lab_->click(1);
        lab_->type(PartSetting::Speed, "0.25");
        stepSeconds(2);
        QVERIFY2(lab_->picture.bannerText().startsWith("Worker 1 is a straggler"),
                 qPrintable(lab_->picture.bannerText()));
        lab_->undoStack().undo();
        const double usual = stepSeconds(2);
        QVERIFY2(!lab_->picture.bannerText().contains("orker 1"), qPrintable(lab_->picture.bannerText()));
        QVERIFY(near(shownStepTime().chopped(3).toDouble(), 1000 * usual));
    }

    void slowLink_isReset_andLatencyWaitsForTheNextRun() {
        const double usual = stepSeconds();
        lab_->click(LinkId{0, 6});
        lab_->type(PartSetting::Bandwidth, "10 Mbit/s");
        QVERIFY(stepSeconds() > 2 * usual);
        lab_->press(Action::Reset);
        QVERIFY(lab_->popover.note().contains("other changes to the next"));
        lab_->type(PartSetting::Latency, "50 ms");
        lab_->type(PartSetting::Bandwidth, "10 Gbit/s");
        QVERIFY(near(stepSeconds(), usual));
        QCOMPARE(lab_->spec().cluster.overrides.at(0),
                 (WorkerOverride{.worker = 0, .latencyUs = 5e4, .gbitPerS = 10}));
    }

    void cut_endsByItself_andUndoAfterTheRunDoesNothing() {
        const double usual = stepSeconds();
        lab_->click(LinkId{5, 6});
        lab_->press(Action::Cut);
        QVERIFY(near(stepSeconds(), usual));
        QCOMPARE(lab_->window->store().faults().back().kind, FaultKind::CutLink);
        lab_->type(PartSetting::Bandwidth, "10 Mbit/s");
        lab_->window->controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(!lab_->window->controller().busy(), 120'000);
        const RunSpec before = lab_->spec();
        lab_->undoStack().undo();
        QVERIFY(lab_->spec() == before && before.faults.empty());
    }

    void anOpenPopover_keepsItsSliders_whenTheRunEnds() {
        stepSeconds();
        lab_->click(2);
        lab_->window->controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(!lab_->window->controller().busy(), 120'000);
        QVERIFY(lab_->popover.slider(PartSetting::Speed).isVisible());
        QVERIFY(!lab_->popover.slider(PartSetting::Latency).isVisible());
        lab_->click(1);
        QVERIFY(lab_->popover.slider(PartSetting::Latency).isVisible());
    }

    void afterTheRun_theMenusOfOtherViews_planFaults() {
        stepSeconds();
        lab_->window->controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(!lab_->window->controller().busy(), 120'000);
        lab_->click(LinkId{1, 6});
        Lab::chooseInMenu(*lab_->window->findChild<TopologyView*>(), "Cut permanently");
        QVERIFY(lab_->spec().faults.size() == 1 && lab_->spec().faults[0].kind == FaultKind::CutLink);
        lab_->undoStack().undo();
        lab_->click(2);
        Lab::chooseInMenu(*lab_->window->findChild<TimelineView*>(), "Crash and restart");
        QVERIFY(lab_->spec().faults.size() == 1 && lab_->spec().faults[0].worker == 2);
    }

    void kill_endsTheRunWithOneMessage_whoseButtonContinuesIt() {
        RunSpec spec = Lab::cluster(AllReduceAlgorithm{});
        spec.stop.steps = 8;
        lab_->window->messages().dismissAll();
        lab_->load(spec);
        stepSeconds();
        lab_->click(2);
        lab_->press(Action::Kill);
        MainWindow& window = *lab_->window;
        window.controller().resume();
        QTRY_VERIFY_WITH_TIMEOUT(!window.controller().busy(), 120'000);
        QCOMPARE(window.messages().count(), 1);
        QCOMPARE(window.messages().text(), "Worker 2 was killed, so the others cannot finish step 4.");
        QVERIFY(window.statusBar()->currentMessage().isEmpty() &&
                !lab_->picture.bannerText().contains("killed"));
        window.messages().findChild<QPushButton*>()->click();
        QTRY_VERIFY_WITH_TIMEOUT(window.store().result() && window.store().state() == RunState::Finished,
                                 120'000);
        QCOMPARE(window.store().spec().workers, 5);
        QCOMPARE(window.store().result()->steps, 8);
    }
};

RONDO_TEST(TestLiveEdits)

}  // namespace tst_live_edits

#include "tst_live_edits.moc"
