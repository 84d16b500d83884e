#include <QApplication>
#include <QContextMenuEvent>
#include <QHelpEvent>
#include <QImage>
#include <QSignalSpy>
#include <QTest>
#include <QToolTip>
#include <QWheelEvent>
#include <memory>

#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/run/store/step_history.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_timeline_view {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

class tst_timeline_view : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void rightClickOnALane_asksForTheMenuOfItsWorker() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        QSignalSpy wanted(&view, &TimelineView::menuWanted);
        store.apply(RingRun{}.all());
        view.resize(900, 300);
        view.show();
        QVERIFY(QTest::qWaitForWindowExposed(&view));
        QContextMenuEvent inLanes(QContextMenuEvent::Mouse, view.placeOf(2, Lane::Compute).center().toPoint(),
                                  {});
        QApplication::sendEvent(&view, &inLanes);
        QCOMPARE(wanted.count(), 1);
        QVERIFY(focus.rank());
        QContextMenuEvent above(QContextMenuEvent::Mouse, {400, 5}, {});
        QApplication::sendEvent(&view, &above);
        QCOMPARE(wanted.count(), 1);
        QTest::keyClick(&view, Qt::Key_F10, Qt::ShiftModifier);
        QCOMPARE(wanted.count(), 2);
    }

    void init() {
        store_ = std::make_unique<RunStore>();
        focus_ = std::make_unique<Focus>();
        view_ = std::make_unique<TimelineView>(*store_, *focus_);
        view_->resize(1366, 230);
        view_->show();
        QVERIFY(QTest::qWaitForWindowExposed(view_.get()));
        store_->apply(run_.start());
        for (int i = 0; i < 30; ++i) store_->apply(run_.step(i));
    }
    void cleanup() {
        view_.reset();
        focus_.reset();
        store_.reset();
    }

    void liveRun_showsTheLastSteps() {
        QVERIFY(view_->following());
        const double before = view_->window().end;
        QCOMPARE(view_->window(), (TimeWindow{store_->steps()[27].begin, store_->steps()[29].seconds}));
        store_->apply(run_.step(30));
        QVERIFY(view_->window().end > before);
    }

    void wheel_zoomsAtThePointerAndStopsFollowing() {
        QSignalSpy spy(view_.get(), &TimelineView::followingChanged);
        const TimeWindow before = view_->window();
        wheel({700, 120}, 120);
        QVERIFY(view_->window().length() < before.length());
        QVERIFY(!view_->following());
        QCOMPARE(spy.count(), 1);
        const TimeWindow stopped = view_->window();
        store_->apply(run_.step(30));
        QCOMPARE(view_->window(), stopped);
        QTest::keyClick(view_.get(), Qt::Key_End);
        QVERIFY(view_->following());
        QVERIFY(view_->window() != stopped);
    }

    void drag_pansWithThePointer() {
        view_->zoomToAll();
        wheel({700, 120}, 1200);
        const TimeWindow before = view_->window();
        QTest::mousePress(view_.get(), Qt::LeftButton, {}, {900, 120});
        QTest::mouseMove(view_.get(), {800, 120});
        QTest::mouseRelease(view_.get(), Qt::LeftButton, {}, {800, 120});
        QVERIFY(view_->window().begin > before.begin);
        QVERIFY(std::abs(view_->window().length() - before.length()) < 1e-9);
    }

    void shiftDragAndF_zoomToTheArea() {
        view_->zoomToAll();
        const TimeWindow before = view_->window();
        QTest::mousePress(view_.get(), Qt::LeftButton, Qt::ShiftModifier, {400, 120});
        QTest::mouseMove(view_.get(), {600, 120});
        QTest::mouseRelease(view_.get(), Qt::LeftButton, Qt::ShiftModifier, {600, 120});
        QCOMPARE(view_->window(), before);
        QTest::keyClick(view_.get(), Qt::Key_F);
        QVERIFY(view_->window().length() < before.length() * 0.25);
    }

    void keys_moveAsDocumented() {
        QTest::keyClick(view_.get(), Qt::Key_F);
        const TimeWindow all = view_->window();
        QCOMPARE(all.begin, 0.0);
        QVERIFY(all.end >= store_->duration());
        QTest::keyClick(view_.get(), Qt::Key_W);
        const TimeWindow closer = view_->window();
        QVERIFY(closer.length() < all.length());
        QTest::keyClick(view_.get(), Qt::Key_D);
        QVERIFY(view_->window().begin > closer.begin);
        QTest::keyClick(view_.get(), Qt::Key_A);
        QVERIFY(std::abs(view_->window().begin - closer.begin) < 1e-9);
        QTest::keyClick(view_.get(), Qt::Key_S);
        QVERIFY(view_->window().length() > closer.length());
    }

    void fullStopAndComma_goFromStepToStep() {
        QTest::keyClick(view_.get(), Qt::Key_Period);
        const int first = focus_->step().value();
        QTest::keyClick(view_.get(), Qt::Key_Period);
        QCOMPARE(focus_->step().value(), first + 1);
        QTest::keyClick(view_.get(), Qt::Key_Comma);
        QTest::keyClick(view_.get(), Qt::Key_Comma);
        QCOMPARE(focus_->step().value(), first - 1);
        const auto& steps = store_->steps();
        const auto index = indexOfStep(steps, first - 1).value();
        QVERIFY(view_->window().begin <= beginOf(steps, index) &&
                view_->window().end >= steps[index].seconds);
        QTest::keyClick(view_.get(), Qt::Key_Escape);
        QVERIFY(!focus_->step());
    }

    void click_selectsWorkerAndStep() {
        // The first lane's middle, at the right edge of what is shown: the last step.
        QTest::mouseClick(view_.get(), Qt::LeftButton, {}, {1200, middleOf(0)});
        QCOMPARE(focus_->rank(), std::optional(0));
        QVERIFY(focus_->step().value_or(-1) >= 28);
        QTest::mouseClick(view_.get(), Qt::LeftButton, {}, {1200, middleOf(3)});
        QVERIFY(focus_->rank().value_or(0) > 0);
    }

    void clickOnTheRuler_zoomsToThatStep() {
        view_->zoomToAll();
        QTest::mouseClick(view_.get(), Qt::LeftButton, {}, view_->ruler().center());
        QVERIFY(focus_->step().has_value());
        QVERIFY(view_->window().length() < 0.02);
    }

    void hover_movesTheSharedCursorAndLeavingTakesItAway() {
        QTest::mouseMove(view_.get(), {700, 120});
        QTRY_VERIFY(focus_->cursor().has_value());
        QVERIFY(*focus_->cursor() > view_->window().begin && *focus_->cursor() < view_->window().end);
        QEvent leave(QEvent::Leave);
        QApplication::sendEvent(view_.get(), &leave);
        QVERIFY(!focus_->cursor());
    }

    void playhead_staysInSight() {
        const auto shows = [&](double seconds) {
            return view_->window().begin <= seconds && seconds < view_->window().end;
        };
        const double early = store_->steps()[5].begin + 0.004, late = store_->steps()[20].begin;
        focus_->setPlayhead(Playhead{early, Playhead::Mode::Replay});
        QVERIFY(shows(early) && !shows(late));
        QTest::keyClick(view_.get(), Qt::Key_W);  // once zoomed, only the user moves the timeline
        focus_->setPlayhead(Playhead{late, Playhead::Mode::Replay});
        QVERIFY(!shows(late));
        focus_->setPlayhead(Playhead{late, Playhead::Mode::Held});
        QVERIFY(shows(late));
    }

    void tooltip_closesWhenItsSpanHasMoved() {
        const QPoint at(700, middleOf(0));
        QHelpEvent help(QEvent::ToolTip, at, view_->mapToGlobal(at));
        QApplication::sendEvent(view_.get(), &help);
        QTRY_VERIFY(QToolTip::isVisible());
        store_->apply(run_.step(30));
        QTRY_VERIFY(!QToolTip::isVisible());
    }

    void limitingLink_displacesWorkersOnlyOnAProjector() {
        store_->apply(RingRun{.workers = 8, .steps = 4}.all());
        view_->resize(1062, 182);
        QCOMPARE(view_->tracks().size(), 1U);
        QCOMPARE(texts().filter(QRegularExpression("^Worker \\d$")).size(), 8);
        setTheme(*view_, Theme::projector());
        view_->resize(1342, 165);
        QCOMPARE(view_->tracks().size(), 1U);
        QCOMPARE(texts().filter("of 8 ranks").size(), 1);
    }

    void eightWorkers_areAllNamedInTheBottomCard() {
        std::vector<Event> events = RingRun{.workers = 8, .steps = 4}.all();
        std::erase_if(events, [](const Event& event) { return std::holds_alternative<Message>(event); });
        store_->apply(events);
        for (const auto& [theme, size] :
             {std::pair(&Theme::light(), QSize(1062, 182)), {&Theme::projector(), QSize(1342, 165)}}) {
            setTheme(*view_, *theme);
            view_->resize(size);
            QCOMPARE(texts().filter("Worker").size(), 8);
            QVERIFY(view_->placeOf(7, Lane::Communication).bottom() <= size.height());
        }
    }

    void manyRanks_areSampledWithTheBottleneckAndTheSelectedOne() {
        store_->apply(RingRun{.workers = 40, .steps = 2, .ended = false}.all());
        store_->apply(std::vector<Event>{RunEnded{{}, RunState::Finished, R"({"status": "finished",
            "bottleneck": {"kind": "worker", "rank": 37, "fraction": 0.5, "text": "Worker 37 is slow."}})"}});
        QVERIFY(texts().contains("Worker 37"));
        QVERIFY(texts().filter("of 40 ranks").size() == 1);
        QCOMPARE(view_->tipAt({20, middleOf(37)}), QString("Worker 37 is slow."));
        for (int rank = 0; rank < 40; ++rank) {
            QTest::keyClick(view_.get(), Qt::Key_Down);
            QCOMPARE(focus_->rank(), std::optional(rank));
            QVERIFY(!view_->placeOf(rank, Lane::Compute).isEmpty());
        }
    }

    void legend_listsWhatOccursAndAdmitsThatOldTransfersIncludeWaiting() {
        std::vector<Event> events = run_.all();
        for (const bool split : {false, true}) {
            for (Event& event : events)
                if (auto* span = std::get_if<Span>(&event); span && span->phase == Phase::Synchronise)
                    span->transferOnly = split;
            store_->apply(events);
            const QStringList shown = texts();
            QCOMPARE(shown.contains("Transfer and waiting"), !split);
            QCOMPARE(shown.contains("Transfer"), split);
            QCOMPARE(shown.filter("all-reduce").isEmpty(), !split);
            QVERIFY(shown.contains("Waiting") && !shown.contains("Evaluate") && !shown.contains("Recompute"));
        }
    }

    void linkInTheHead_switchesBetweenTheWholeRunAndTheLatestSteps() {
        view_->grab();
        QTest::mouseClick(view_.get(), Qt::LeftButton, {}, {view_->width() - 40, 12});
        QCOMPARE(view_->window(), (TimeWindow{0, store_->duration()}));
        QVERIFY(texts().contains("Show latest"));
        QTest::mouseClick(view_.get(), Qt::LeftButton, {}, {view_->width() - 40, 12});
        QVERIFY(view_->following());
    }

    void newRun_isFollowedAgain() {
        view_->zoomToAll();
        QVERIFY(!view_->following());
        store_->apply(run_.start());
        QVERIFY(view_->following());
        store_->clear();
        view_->grab();  // an empty view paints too
    }

    void runLimitedByAFault_endsOnTheStepsWhereItBegan() {
        const RingRun run{.ended = false};
        store_->apply(run.all());
        const Stamp struck{1, Rank{2}, 0, Nanoseconds{40 * RingRun::kStepNs}};
        store_->apply(
            std::vector<Event>{FaultHappened{.stamp = struck, .seconds = 0.1, .factor = 4},
                               RunEnded{{}, RunState::Finished, R"({"status": "finished", "bottleneck":
                {"kind": "worker", "rank": 2, "fraction": 0.3, "text": "Worker 2 is a straggler."}})"}});
        QVERIFY(texts().join(' ').contains("Step 41") && !view_->following());
        view_->follow();
        QCOMPARE(view_->window().end, store_->steps().back().seconds);
    }

    void laneOfARankThatEndedEarlier_saysSo() {
        const RingRun run{.steps = 20};
        store_->apply(run.start());
        for (int step = 0; step < 20; ++step) store_->apply(RingRun{.workers = step < 5 ? 4 : 3}.step(step));
        store_->apply(run.end());
        QCOMPARE(texts().filter("No activity after").size(), 1);
    }

    void blockingTransfer_isDrawnOnce() {
        store_->apply(run_.start());
        std::vector<Event> events;
        for (const Lane lane : {Lane::Compute, Lane::Communication}) {
            Span span{{1, Rank{0}, 0, Nanoseconds{1000}}, Phase::Synchronise, lane};
            span.transferOnly = true;
            events.emplace_back(span);
        }
        store_->apply(events);
        QCOMPARE(texts().filter("all-reduce").size(), 1);
    }

    void smallSize_paints() {
        view_->resize(view_->minimumSizeHint());
        QVERIFY(!view_->grab().toImage().isNull());
        view_->resize(50, 20);
        view_->grab();
    }

  private:
    int middleOf(int rank) const { return view_->placeOf(rank, Lane::Compute).center().toPoint().y(); }
    QStringList texts() const {
        QStringList all;
        for (const test::PaintedText& painted : test::TextRecorder::record(*view_)) all << painted.text;
        return all;
    }
    void wheel(QPoint at, int turn) {
        QWheelEvent event(at, view_->mapToGlobal(at), {}, {0, turn}, Qt::NoButton, Qt::NoModifier,
                          Qt::NoScrollPhase, false);
        QApplication::sendEvent(view_.get(), &event);
    }

    RingRun run_;
    std::unique_ptr<RunStore> store_;
    std::unique_ptr<Focus> focus_;
    std::unique_ptr<TimelineView> view_;
};

RONDO_TEST(tst_timeline_view)

}  // namespace tst_timeline_view

#include "tst_timeline_view.moc"
