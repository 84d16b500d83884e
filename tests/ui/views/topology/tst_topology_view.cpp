#include <QApplication>
#include <QContextMenuEvent>
#include <QImage>
#include <QSignalSpy>
#include <QTest>
#include <QToolButton>

#include "engine/data/sources/data_files.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "ui/views/topology/topology_view.h"

namespace tst_topology_view {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

class tst_topology_view : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void click_selectsWorkerLinkOrNothing() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        store.apply(RingRun{}.all());
        show(view);
        QSignalSpy inspected(&view, &TopologyView::inspectWanted);
        QTest::mouseClick(&view, Qt::LeftButton, {}, *view.pointOf(0));
        QCOMPARE(focus.rank(), std::optional(0));
        QTest::mouseClick(&view, Qt::LeftButton, {}, *view.pointOf(1));
        QCOMPARE(focus.rank(), std::optional(1));
        QTest::mouseClick(&view, Qt::LeftButton, {}, *view.pointOf(LinkId{0, 1}));
        QCOMPARE(focus.link(), std::optional(LinkId{0, 1}));
        QVERIFY(!focus.rank());
        QVERIFY(view.selectionRect().contains(*view.pointOf(LinkId{0, 1})));
        QCOMPARE(inspected.count(), 3);
        QTest::keyClick(&view, Qt::Key_Return);
        QCOMPARE(inspected.count(), 4);
        QTest::mouseClick(&view, Qt::LeftButton, {}, centreOfRing(view));
        QVERIFY(!focus.rank() && !focus.link() && view.selectionRect().isEmpty());
        QTest::keyClick(&view, Qt::Key_Return);
        QCOMPARE(inspected.count(), 4);
    }

    void arrows_moveTheSelection() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        store.apply(RingRun{}.all());
        show(view);
        QTest::keyClick(&view, Qt::Key_Right);
        QCOMPARE(focus.rank(), std::optional(0));
        QTest::keyClick(&view, Qt::Key_Right);
        QCOMPARE(focus.rank(), std::optional(1));
        QTest::keyClick(&view, Qt::Key_Down);
        QCOMPARE(focus.rank(), std::optional(2));
        QTest::keyClick(&view, Qt::Key_Escape);
        QVERIFY(!focus.rank());
    }

    void rightClick_selectsAndAsksForTheMenu() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        QSignalSpy wanted(&view, &TopologyView::menuWanted);
        store.apply(RingRun{}.all());
        show(view);
        const auto rightClick = [&](QPoint at) {
            QContextMenuEvent event(QContextMenuEvent::Mouse, at, view.mapToGlobal(at));
            QApplication::sendEvent(&view, &event);
        };
        rightClick(*view.pointOf(1));
        QCOMPARE(focus.rank(), std::optional(1));
        QCOMPARE(wanted.count(), 1);
        rightClick(*view.pointOf(LinkId{0, 1}));
        QCOMPARE(focus.link(), std::optional(LinkId{0, 1}));
        QCOMPARE(wanted.count(), 2);
        rightClick(centreOfRing(view));
        QCOMPARE(wanted.count(), 2);
    }

    void menuKeys_askForTheMenuOfWhatIsSelected() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        QSignalSpy wanted(&view, &TopologyView::menuWanted);
        store.apply(RingRun{}.all());
        show(view);
        QTest::keyClick(&view, Qt::Key_F10, Qt::ShiftModifier);
        QCOMPARE(focus.rank(), std::optional(0));
        QCOMPARE(wanted.count(), 1);
        focus.selectLink(LinkId{2, 3});
        QContextMenuEvent event(QContextMenuEvent::Keyboard, {}, {});
        QApplication::sendEvent(&view, &event);
        QCOMPARE(focus.link(), std::optional(LinkId{2, 3}));
        QCOMPARE(wanted.count(), 2);
    }

    void keyL_goesThroughTheLinksOfAWorker() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        RunSpec spec;
        spec.algorithm = GossipAlgorithm{};
        view.setPreview(resolveRun(spec));
        show(view);
        focus.selectRank(1);
        QTest::keyClick(&view, Qt::Key_L);
        QCOMPARE(focus.link(), std::optional(LinkId{1, 0}));
        QTest::keyClick(&view, Qt::Key_L);
        QCOMPARE(focus.link(), std::optional(LinkId{1, 2}));
        QTest::keyClick(&view, Qt::Key_L);
        QCOMPARE(focus.link(), std::optional(LinkId{1, 0}));
    }

    void gossipEdges_areDrawnAndRemoved_byMouseAndKeyboard() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        QSignalSpy drawn(&view, &TopologyView::linkDrawn), removed(&view, &TopologyView::linkRemoved);
        QSignalSpy inspected(&view, &TopologyView::inspectWanted);
        RunSpec spec;
        spec.algorithm = GossipAlgorithm{};
        view.setPreview(resolveRun(spec));
        show(view);
        QTest::mousePress(&view, Qt::LeftButton, {}, *view.pointOf(0));
        QTest::mouseRelease(&view, Qt::LeftButton, {}, *view.pointOf(2));
        QCOMPARE(drawn.takeFirst(), (QVariantList{0, 2}));
        focus.selectRank(1);
        QTest::keyClick(&view, Qt::Key_E);
        focus.selectRank(3);
        QTest::keyClick(&view, Qt::Key_Return);
        QCOMPARE(drawn.takeFirst(), (QVariantList{1, 3}));
        QVERIFY(inspected.isEmpty());
        focus.selectLink(LinkId{0, 1});
        QTest::keyClick(&view, Qt::Key_Delete);
        QCOMPARE(removed.takeFirst(), (QVariantList{0, 1}));

        store.apply(RingRun{.ended = false}.all());
        QVERIFY(!view.drawable());
        store.clear();
        QVERIFY(view.drawable());
        spec.workers = 100;
        view.setPreview(resolveRun(spec));
        QVERIFY(!view.drawable());
    }

    void workers_areAddedAndRemoved_butNotDuringARun() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        QSignalSpy added(&view, &TopologyView::addWorkerWanted),
            removed(&view, &TopologyView::removeWorkerWanted);
        view.setPreview(resolveRun(RunSpec{}));
        show(view);
        const auto buttons = view.findChildren<QToolButton*>();
        for (QToolButton* button : buttons) QTest::mouseClick(button, Qt::LeftButton);
        QCOMPARE(removed.takeFirst(), QVariantList{kNone});
        focus.selectRank(2);
        QTest::keyClick(&view, Qt::Key_Plus);
        QTest::keyClick(&view, Qt::Key_Minus);
        QCOMPARE(added.count(), 2);
        QCOMPARE(removed.takeFirst(), QVariantList{2});
        store.apply(RingRun{.ended = false}.all());
        QTest::keyClick(&view, Qt::Key_Plus);
        QCOMPARE(added.count(), 2);
        QVERIFY(buttons.front()->isHidden());
    }

    void stageBoundary_isMoved_byMouseAndKeyboard() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        QSignalSpy moved(&view, &TopologyView::boundaryMoved);
        RunSpec spec;
        spec.workers = 2;
        spec.model = MlpModel{{16, 16, 16, 16, 16}};
        spec.algorithm = PipelineAlgorithm{{.order = {}, .cut = CutBy::Hand, .cutAt = {3}}};
        view.setPreview(resolveRun(spec));
        show(view);
        QCOMPARE(view.diagram().layout().handles.size(), std::size_t{1});
        const DiagramHandle handle = view.diagram().layout().handles.front();
        const QPoint target = handle.stops.front().box.center().toPoint();
        QTest::mousePress(&view, Qt::LeftButton, {}, handle.box.center().toPoint());
        QTest::mouseMove(&view, target);
        QTest::mouseRelease(&view, Qt::LeftButton, {}, target);
        QCOMPARE(moved.count(), 1);
        QCOMPARE(moved.takeFirst(), (QVariantList{0, 1}));
        QTest::keyClick(&view, Qt::Key_B);
        QTest::keyClick(&view, Qt::Key_Right);
        QCOMPARE(moved.count(), 1);
        QCOMPARE(moved.takeFirst(), (QVariantList{0, 4}));
    }

    void banner_namesThePredictedBottleneck_withoutMovingThePicture() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        RunSpec spec = RingRun{}.spec();
        spec.algorithm = ParameterServerAlgorithm{};
        spec.cluster.overrides = {{.worker = 1, .latencyUs = {}, .gbitPerS = 0.01}};
        view.setPreview(resolveRun(spec));
        const QPoint before = *view.pointOf(1);
        QTRY_VERIFY2(view.bannerText().startsWith("Predicted: worker 1's 10 Mbit/s link is the bottleneck"),
                     qPrintable(view.bannerText()));
        QCOMPARE(*view.pointOf(1), before);
        QVERIFY(view.accessibleDescription().contains(view.bannerText()));
        QVERIFY(std::abs(*view.utilisation({1, 4}) - 1) < 0.05);  // it pushes, and then it pulls
        QVERIFY(*view.utilisation({4, 4}) < 0.1);
    }

    void hiddenPredictions_giveNothingAway_untilTheRun() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        view.setShowsPredictions(false);
        view.setPreview(resolveRun(RingRun{}.spec()));
        const QImage plain = view.grab().toImage();
        view.setShowsPredictions(true);
        QTRY_VERIFY(view.utilisation({0, 1}));
        view.setShowsPredictions(false);
        QVERIFY(view.bannerText().startsWith("Not run yet") && !view.utilisation({0, 1}));
        QCOMPARE(view.grab().toImage(), plain);
        store.apply(RingRun{}.all());
        QVERIFY(view.utilisation({0, 1}));
    }

    void asynchronousWorkers_areNotPredictedToWaitForAStraggler() {
        RunStore store;
        Focus focus;
        SceneFeed feed(store, focus);
        RunSpec spec = RingRun{}.spec();
        spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
        spec.cluster.deviceGflops = 0.1;
        spec.cluster.overrides = {{.worker = 1, .speed = 0.25, .latencyUs = {}, .gbitPerS = {}}};
        feed.setPreview(resolveRun(spec));
        QTRY_VERIFY(!feed.isPredicting());
        QVERIFY(feed.scene().sharesOf(0).compute > 0.8);
    }

    void banner_ofALiveRun_isItsDiagnosis() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        const RingRun run{.ended = false};
        store.apply(run.start());
        QCOMPARE(view.bannerText(), QString("Measuring the first step…"));
        store.apply(run.step(0));
        QVERIFY2(view.bannerText().contains("links are the largest overhead"), qPrintable(view.bannerText()));
    }

    void preview_isDrawnWithoutARun() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        RunSpec three;
        three.workers = 3;
        view.setPreview(resolveRun(three));
        const QImage ring = view.grab().toImage();
        three.workers = 6;
        view.setPreview(resolveRun(three));
        QVERIFY(view.grab().toImage() != ring);
    }

    void clearedRun_leavesThePictureToTheSettings() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        RunSpec six;
        six.workers = 6;
        view.setPreview(resolveRun(six));
        const QImage settings = view.grab().toImage();
        store.apply(RingRun{}.all());
        QVERIFY(view.grab().toImage() != settings);
        store.clear();
        QCOMPARE(view.grab().toImage(), settings);
    }

    void settingsEditedAfterARun_replaceItAtOnce() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        const RingRun run{.ended = false};
        RunSpec edited = run.spec();
        view.setPreview(resolveRun(edited));
        store.apply(run.all());
        edited.workers = 5;
        view.setPreview(resolveRun(edited));
        QCOMPARE(nodesOf(view), std::size_t{4});  // the run is still in progress
        store.apply(run.end());
        edited.workers = 6;
        view.setPreview(resolveRun(edited));
        QCOMPARE(nodesOf(view), std::size_t{6});
        QVERIFY(!view.showsRun());
        view.setPreview(resolveRun(run.spec()));
        QVERIFY(view.showsRun());
        store.apply(RingRun{.workers = 3}.all());
        QCOMPARE(nodesOf(view), std::size_t{3});
    }

    void messageUnderWayOnPause_isNamedByClickOrKey() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        const RingRun run{.ended = false};
        store.apply(run.start());
        view.setPaused(true);
        store.apply(run.step(0));
        const auto held = view.messagesHeld();
        QCOMPARE(held.size(), std::size_t{4});
        const QImage before = view.grab().toImage();
        QTest::mouseClick(&view, Qt::LeftButton, {}, held.front().first.toPoint());
        QCOMPARE(focus.link(),
                 std::optional(LinkId{held.front().second.from.value, held.front().second.to.value}));
        const QString words = view.namedMessage();
        QVERIFY2(
            words.startsWith("Worker 3 to worker 0") && words.contains("\nRing all-reduce, step 1, bucket"),
            qPrintable(words));
        QVERIFY2(words.contains("chunk"), qPrintable(words));
        QVERIFY(view.grab().toImage() != before);
        QTest::keyClick(&view, Qt::Key_M);
        QVERIFY(!view.namedMessage().isEmpty() && view.namedMessage() != words);
        QTest::keyClick(&view, Qt::Key_Escape);
        QVERIFY(view.namedMessage().isEmpty());
        view.setPaused(false);
        QTRY_VERIFY(view.messagesHeld().empty());
    }

    void leavingAndJoiningWorkers_areSeen() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        store.apply(RingRun{.ended = false}.all());
        WorldChanged world;
        world.stamp.at = Nanoseconds{static_cast<std::int64_t>(store.duration() * 1e9)};
        world.workers = 4;
        store.apply(std::vector<Event>{world});
        const QPoint second = *view.pointOf(2);
        ++world.generation;
        world.workers = 3;
        store.apply(std::vector<Event>{world});
        QCOMPARE(nodesOf(view), std::size_t{4});
        QCOMPARE(*view.pointOf(2), second);
        QVERIFY(view.pointOf(LinkId{2, 0}) && !view.pointOf(LinkId{2, 3}));
        QCOMPARE(view.diagram().title().front(), QString("Ring all-reduce · 3 workers"));
        ++world.generation;
        world.workers = 5;
        store.apply(std::vector<Event>{world});
        QCOMPARE(nodesOf(view), std::size_t{5});
        QVERIFY(view.pointOf(LinkId{4, 0}));
    }

    void dots_onlyForMessagesThatArriveWhileWatching() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        show(view);
        RingRun run{.ended = false};
        store.apply(run.start());
        const QImage still = view.grab().toImage();
        std::vector<Event> one;
        for (const Event& event : run.step(0)) {
            if (std::holds_alternative<Message>(event) && one.empty()) one.push_back(event);
        }
        store.apply(one);
        QTRY_VERIFY(view.grab().toImage() != still);
    }

    void anySizeAndAnyNumberOfWorkers_paints_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<QSize>("size");
        for (const int workers : {1, 2, 5, 64}) {
            for (const QSize size : {QSize(20, 20), QSize(280, 200), QSize(900, 600)}) {
                QTest::addRow("workers=%d size=%dx%d", workers, size.width(), size.height())
                    << workers << size;
            }
        }
    }
    void anySizeAndAnyNumberOfWorkers_paints() {
        QFETCH(int, workers);
        QFETCH(QSize, size);
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        store.apply(RingRun{.workers = workers, .steps = workers > 10 ? 0 : 2}.all());
        view.resize(size);
        QCOMPARE(view.grab().toImage().size(), size * view.devicePixelRatioF());
    }

  private:
    static std::size_t nodesOf(const TopologyView& view) { return view.diagram().layout().nodes.size(); }
    static QPoint centreOfRing(const TopologyView& view) { return (*view.pointOf(0) + *view.pointOf(2)) / 2; }
    void show(QWidget& view) {
        view.resize(698, 412);
        view.show();
        QVERIFY(QTest::qWaitForWindowExposed(&view));
    }
};

RONDO_TEST(tst_topology_view)

}  // namespace tst_topology_view

#include "tst_topology_view.moc"
