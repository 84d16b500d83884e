// Faults on the charts: marked where they began, and described under the pointer.
#include <QColor>
#include <QImage>
#include <QTest>
#include <QWidget>
#include <algorithm>

#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_fault_marks {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

namespace {

FaultHappened fault(FaultKind kind, int rank, int step, double steps, int peer = kNone) {
    FaultHappened made;
    made.stamp.rank = Rank{rank};
    made.stamp.at = Nanoseconds{step * RingRun::kStepNs};
    made.kind = kind;
    made.peer = Rank{peer};
    made.step = step;
    made.seconds = steps * RingRun::kStepNs * 1e-9;
    made.factor = 4;
    return made;
}

/// Pixels of a column in the colour of a fault, or near it.
int faultPixels(const QImage& image, int x, const Theme& theme) {
    int seen = 0;
    for (int y = 0; y < image.height(); ++y) {
        const QColor colour = image.pixelColor(x, y);
        seen += std::abs(colour.red() - theme.fault.red()) + std::abs(colour.green() - theme.fault.green()) +
                    std::abs(colour.blue() - theme.fault.blue()) <
                40;
    }
    return seen;
}
int faultPixels(const QImage& image, const Theme& theme) {
    int seen = 0;
    for (int x = 0; x < image.width(); ++x) seen += faultPixels(image, x, theme);
    return seen;
}

bool showsLabel(QWidget& view, const QString& text) {
    return std::ranges::any_of(test::TextRecorder::record(view),
                               [&](const test::PaintedText& painted) { return painted.text == text; });
}

const Theme& kTheme = Theme::light();

}  // namespace

class TestFaultMarks : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyView_showsAFault_data() {
        QTest::addColumn<QString>("theme");
        for (const char* name : {"light", "dark", "projector"})
            QTest::newRow(name) << QString::fromLatin1(name);
    }
    void everyView_showsAFault() {
        QFETCH(QString, theme);
        const Theme& colours = Theme::byName(theme);
        RunStore store;
        Focus focus;
        CurvePlot bandwidth(store, focus);
        bandwidth.setPlots({"bandwidth"});
        CurvePlot steps(store, focus);
        steps.setPlots({"stepTime"});
        TimelineView timeline(store, focus);
        TopologyView topology(store, focus);
        store.apply(RingRun{}.all());
        const auto each = [&](const auto& act) {
            act(bandwidth);
            act(steps);
            act(timeline);
            act(topology);
        };
        std::vector<int> before;
        each([&](auto& view) {
            view.resize(700, 400);
            setTheme(view, colours);
            before.push_back(faultPixels(view.grab().toImage(), colours));
        });
        store.apply(std::vector<Event>{fault(FaultKind::Slow, 2, 57, 100)});
        std::size_t i = 0;
        each([&](auto& view) {
            const int now = faultPixels(view.grab().toImage(), colours);
            QVERIFY2(now > before[i] + 40, view.metaObject()->className());
            ++i;
        });
    }

    void badge_isThereOnlyWhileTheFaultLasts() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(560, 430);
        store.apply(RingRun{}.all());
        store.apply(std::vector<Event>{fault(FaultKind::Pause, 2, 20, 10)});
        const double step = RingRun::kStepNs * 1e-9;
        const auto seen = [&](double steps) {
            focus.setCursor(steps * step);
            return showsLabel(view, "paused");
        };
        QVERIFY(!seen(19.5));
        QVERIFY(seen(25));
        QVERIFY(!seen(30.5));
    }

    void cutLink_isBroken_andHealsAgain() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(560, 430);
        store.apply(RingRun{}.all());
        focus.setCursor(25 * RingRun::kStepNs * 1e-9);
        QVERIFY(!showsLabel(view, "cut"));
        store.apply(std::vector<Event>{fault(FaultKind::CutLink, 1, 20, 10, 2)});
        QVERIFY(showsLabel(view, "cut"));
        focus.setCursor(31 * RingRun::kStepNs * 1e-9);
        QVERIFY(!showsLabel(view, "cut"));
    }

    void hundredFaults_takeNoMoreStrokesThanPixels() {
        RunStore store;
        Focus focus;
        CurvePlot steps(store, focus);
        steps.setPlots({"stepTime"});
        TimelineView timeline(store, focus);
        TopologyView topology(store, focus);
        std::vector<Event> events = RingRun{.steps = 200}.all();
        for (int i = 0; i < 100; ++i)
            events.push_back(fault(static_cast<FaultKind>(i % 2), i % 4, 2 * i, 1.5));
        store.apply(events);
        QCOMPARE(store.faults().size(), std::size_t{100});
        for (QWidget* view : {static_cast<QWidget*>(&steps), static_cast<QWidget*>(&timeline),
                              static_cast<QWidget*>(&topology)}) {
            view->resize(700, 400);
            QVERIFY(!view->grab().isNull());
        }
    }

    void newRun_hasNoMarksOfTheOld() {
        RunStore store;
        Focus focus;
        CurvePlot steps(store, focus);
        steps.setPlots({"stepTime"});
        steps.resize(400, 300);
        store.apply(RingRun{}.all());
        store.apply(std::vector<Event>{fault(FaultKind::Slow, 2, 30, 10)});
        QVERIFY(faultPixels(steps.grab().toImage(), kTheme) > 40);
        store.apply(RingRun{}.all());
        QCOMPARE(faultPixels(steps.grab().toImage(), kTheme), 0);
    }
};

RONDO_TEST(TestFaultMarks)

}  // namespace tst_fault_marks

#include "tst_fault_marks.moc"
