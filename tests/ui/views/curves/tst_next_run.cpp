// Every panel shows the next run exactly as a new panel would.
#include <QAction>
#include <QImage>
#include <QTest>
#include <QWidget>

#include "tests/support/exhaustive.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/focus.h"
#include "ui/views/charts/boundary_view.h"
#include "ui/views/classroom/room_keeper.h"
#include "ui/views/curves/kept_runs.h"

namespace tst_next_run {

using namespace rondo;
using namespace rondo::ui;

namespace {

using Events = std::vector<Event>;

/// Adds events of every other kind to those of steps.
Events rich(Events events) {
    const auto at = [](int rank, std::int64_t ms) {
        return Stamp{1, Rank{rank}, 0, Nanoseconds{ms * 1'000'000}};
    };
    DataPreview points;
    DecisionBoundary boundary;
    boundary.side = 8;
    for (int i = 0; i < 64; ++i) {
        points.points.insert(points.points.end(),
                             {static_cast<float>(i % 8) / 8, static_cast<float>(i) / 64});
        points.labels.push_back(static_cast<std::uint8_t>(i % 2));
        boundary.cells.push_back(static_cast<std::uint8_t>(i % 2 * 16 + i % 16));
    }
    Events more{points, boundary, Notice{at(-1, 1), Notice::Kind::Warning, 3, "slow"},
                FaultHappened{at(2, 100), FaultKind::Slow, Rank{2}, 8, 0.2, 4.0}};
    for (int i = 0; i < 12; ++i) {
        const std::int64_t ms = std::int64_t{10} * i;
        more.push_back(GradientApplied{at(4, ms), Rank{i % 4}, i % 5});
        more.push_back(ConsensusMeasured{at(-1, ms), i, 1.0 / (i + 1)});
        more.push_back(CompressionMeasured{at(0, ms), i, 100'000, 1'000, 0.5 / (i + 1)});
    }
    events.insert(events.begin() + 2, more.begin(), more.end());
    return events;
}

Events ended(Events events) {
    RunEnded end;
    end.state = RunState::Finished;
    end.stamp.at = Nanoseconds{1'000'000'000};
    end.report = R"({"status":"finished","test_accuracy":0.9,"seconds":1.0,"steps":6,"bubble_fraction":0.3})";
    events.push_back(end);
    return events;
}

const std::vector<std::pair<const char*, Events>>& runs() {
    static const std::vector<std::pair<const char*, Events>> all{
        {"pipeline", ended(test::PipelineRun(ScheduleChoice::GPipe).all(6))},
        {"ring", test::RingRun{}.all()},
        {"everything", rich(test::RingRun{.workers = 8, .virtualTime = false, .nanAtStep = 41}.all())},
        {"clients", ended(test::madeClients(20, 5))},
    };
    return all;
}

/// All panels of the window, on the screen, with a store of their own.
struct Shown {
    RunStore store;
    Focus focus;
    KeptRuns kept;
    ClassNames names;
    EngineProcess engine{{QStringLiteral("/nowhere"), {}}};
    RoomKeeper room{engine};
    QAction baseline;
    std::vector<std::unique_ptr<QWidget>> panels;

    Shown() {
        for (const Panel& panel : panelTable(store, focus, kept, names, room, {baseline, baseline})) {
            panel.widget->setObjectName(QLatin1String(panel.name));
            panel.widget->resize(900, 320);
            // The keyboard would add a frame to one of them.
            for (QWidget* child : panel.widget->findChildren<QWidget*>()) child->setFocusPolicy(Qt::NoFocus);
            panel.widget->setFocusPolicy(Qt::NoFocus);
            panel.widget->show();
            panels.emplace_back(panel.widget);
        }
    }
    std::vector<QImage> pictures() const {
        test::settleLayouts();
        for (const auto& panel : panels)
            if (const auto* data = qobject_cast<BoundaryView*>(panel.get()))
                (void)QTest::qWaitFor([data] { return !data->isReading(); }, 30'000);
        std::vector<QImage> all;
        for (const auto& panel : panels) all.push_back(panel->grab().toImage());
        return all;
    }
    void compare(const std::vector<QImage>& expected, const QString& after) const {
        const std::vector<QImage> found = pictures();
        for (std::size_t i = 0; i < found.size(); ++i) {
            if (found[i] == expected[i]) continue;
            const QString name = panels[i]->objectName();
            const QString file = QStringLiteral("screenshots/next_run_%1_%2.png").arg(name);
            QDir().mkpath(QStringLiteral("screenshots"));
            found[i].save(file.arg("after"));
            expected[i].save(file.arg("alone"));
            QFAIL(qPrintable(QStringLiteral("%1 after %2 looks different than alone").arg(name, after)));
        }
    }
};

}  // namespace

class tst_next_run : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void panels_showNothingOfTheRunBefore_data() {
        QTest::addColumn<Events>("next");
        for (const auto& [name, events] : runs()) QTest::newRow(name) << events;
        QTest::newRow("no run") << Events();
    }
    void panels_showNothingOfTheRunBefore() {
        SKIP_UNLESS_ROW("everything");
        QFETCH(Events, next);
        const auto apply = [&next](RunStore& store) { next.empty() ? store.clear() : store.apply(next); };
        Shown fresh;
        apply(fresh.store);
        const std::vector<QImage> expected = fresh.pictures();
        for (const auto& [last, before] : runs()) {
            if (QLatin1String(last) == QLatin1String(QTest::currentDataTag())) continue;
            Shown used;
            used.store.apply(before);
            used.pictures();
            apply(used.store);
            used.compare(expected, QLatin1String(last));
            if (QTest::currentTestFailed()) return;
        }
    }
};

RONDO_TEST(tst_next_run)

}  // namespace tst_next_run

#include "tst_next_run.moc"
