// The traffic of links, below the timeline's lanes.
#include <QSignalSpy>
#include <QTest>

#include "engine/results/simulated_class.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_timeline_links {

using namespace rondo;
using namespace rondo::ui;
using Tracks = std::vector<NetworkLink>;

/// Ten steps of a class of four, in which desk-2 has a slow link. In the first 40 ms, it sends 25 kB to
/// desk-3.
std::vector<Event> classEvents() {
    const test::RingRun ring{.virtualTime = false};
    RunSpec spec = ring.spec();
    spec.runOn = RunOn::Lab;
    std::vector<Event> events = ring.start();
    std::get<RunStarted>(events[0]).spec = toText(spec);
    const MeasuredClass measured{
        .machines = {{"desk-0", 50, 50}, {"desk-1", 50, 50}, {"desk-2", 5, 5}, {"desk-3", 50, 50}},
        .host = {"", 50, 50}};
    events.emplace_back(ClassMeasured{{}, classEventText(measured, {})});
    for (int step = 0; step < 10; ++step)
        for (const Event& event : ring.step(step))
            if (!std::holds_alternative<Message>(event)) events.push_back(event);
    const Nanoseconds arrival = std::chrono::milliseconds(40);
    events.emplace_back(Message{{1, Rank{1}, 0, arrival}, Rank{0}, Rank{1}, 100'000});
    events.emplace_back(Message{{1, Rank{3}, 0, arrival}, Rank{2}, Rank{3}, 25'000});
    return events;
}

struct ShownClass {
    RunStore store;
    Focus focus;
    TimelineView view{store, focus};

    ShownClass() {
        view.resize(1000, 300);
        view.show();
        store.apply(classEvents());
        view.zoomToAll();
    }
    /// In the first track, at this fraction of the run.
    QPoint inTrack(double across, double down) const {
        const QRect box = view.links();
        return box.topLeft() + QPoint(qRound(across * box.width()), qRound(down * box.height()));
    }
};

class TestTimelineLinks : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void busiestLink_isDrawnAgainstItsMeasuredCapacity() {
        ShownClass shown;
        QCOMPARE(shown.view.tracks(), (Tracks{{.index = 2}}));
        const QString busy = shown.view.tipAt(shown.inTrack(0.2, 0.5));
        QVERIFY2(busy.startsWith("Worker 2's link") && busy.contains("Out: 5 Mbit/s of 5 Mbit/s\nIn: idle\n"),
                 qPrintable(busy));
        QVERIFY(shown.view.tipAt(shown.inTrack(0.5, 0.5)).contains("Out: idle\nIn: idle\n"));
        const QImage image = shown.view.grab().toImage();
        const QRgb idle = image.pixel(shown.inTrack(0.5, 0.2));
        QVERIFY(image.pixel(shown.inTrack(0.2, 0.2)) != idle);
        QCOMPARE(image.pixel(shown.inTrack(0.2, 0.8)), idle);
    }

    void track_namesItsRatesAtThePlayhead_andAClickAsksForThePlot() {
        ShownClass shown;
        const auto outAt = [&](double seconds) {
            shown.focus.setCursor(seconds);
            for (const test::PaintedText& painted : test::TextRecorder::record(shown.view))
                if (painted.text.startsWith("out")) return painted.text.simplified();
            return QString();
        };
        QCOMPARE(outAt(0.02), "out 5 Mbit/s");
        QCOMPARE(outAt(0.07), "out idle");
        const QSignalSpy wanted(&shown.view, &TimelineView::bandwidthPlotWanted);
        QTest::mouseClick(&shown.view, Qt::LeftButton, {}, shown.inTrack(0.2, 0.5));
        QCOMPARE(wanted.count(), 1);
    }

    void track_leavesADeadWorker() {
        ShownClass shown;
        const Stamp now{.at = std::chrono::seconds(10)};
        shown.store.apply(std::vector<Event>{
            WorldChanged{.workers = 4},
            WorkersPlaced{.numbers = {0, 1, 3}, .members = {1, 2, 4}, .processes = {0, 0, 0}},
            WorldChanged{.stamp = now, .workers = 3}});
        QCOMPARE(shown.view.tracks().size(), std::size_t{1});
        QVERIFY(shown.view.tracks().front().index != 2);
    }

    void selectedLink_staysUntilItsNameIsClicked() {
        ShownClass shown;
        shown.focus.selectLink(LinkId{0, 1});
        shown.focus.selectLink({});
        QCOMPARE(shown.view.tracks(), (Tracks{{.index = 2}, {.index = 0}}));
        QVERIFY(shown.view.tipAt(shown.inTrack(0.2, 0.75)).contains("Out: 20 Mbit/s of 50 Mbit/s"));

        TimelineView exported(shown.store, shown.focus);
        exported.resize(shown.view.size());
        exported.mirror(shown.view);
        QCOMPARE(exported.tracks(), shown.view.tracks());

        QTest::mouseClick(&shown.view, Qt::LeftButton, {}, {20, shown.inTrack(0, 0.75).y()});
        QCOMPARE(shown.view.tracks(), (Tracks{{.index = 2}}));
    }

    void longRun_keepsItsBytesInBoundedMemory() {
        ByteCurve curve;
        // Each pair of transfers is reported in reverse order.
        for (int second = 0; second < 100'000; ++second) curve.add(second ^ 1, (second ^ 1) + 0.5, 10, 1000);
        QVERIFY(curve.points() <= 1000);
        QVERIFY(std::abs(curve.bytesBy(50'000) - 500'000) <= 10);
        QCOMPARE(curve.bytesBy(99'998.25), 999'985.0);
        QCOMPARE(curve.bytesBy(1e6), 1e6);
    }
};

RONDO_TEST(TestTimelineLinks)

}  // namespace tst_timeline_links

#include "tst_timeline_links.moc"
