// The pictures of a shared cluster: their index, their finding, their text, and the mouse and keyboard.
#include <QMenu>
#include <QSignalSpy>
#include <QTest>
#include <random>

#include "engine/shared_cluster/jobs_examples.h"
#include "engine/shared_cluster/jobs_json.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/svg_device.h"
#include "ui/pages/shared_cluster/views/cluster_finding.h"
#include "ui/pages/shared_cluster/views/cluster_style.h"
#include "ui/pages/shared_cluster/views/completion_view.h"
#include "ui/pages/shared_cluster/views/gantt_view.h"
#include "ui/pages/shared_cluster/views/machines_view.h"
#include "ui/pages/shared_cluster/views/move_target.h"
#include "ui/pages/shared_cluster/views/policies_view.h"
#include "ui/pages/shared_cluster/views/series_view.h"
#include "ui/pages/shared_cluster/views/sweep_chart.h"
#include "ui/pages/shared_cluster/views/sweep_view.h"

namespace tst_cluster_views {

using namespace rondo;
using namespace rondo::ui;
using Kind = ClusterFinding::Kind;

JobsSpec example(const std::string& name) {
    return *jobsSpecFrom(*loadJobsJson(test::sourcePath("resources/jobs/") + name + ".json"));
}

std::shared_ptr<const ClusterIndex> indexed(const JobsSpec& spec) {
    auto jobs = simulateJobs(spec, {.history = true});
    if (!jobs) throw std::runtime_error(jobs.error());
    return std::make_shared<const ClusterIndex>(std::make_shared<SimulatedJobs>(std::move(jobs).value()));
}

/// Each job is given by its arrival, devices and seconds.
JobsSpec plainJobs(int machines, int devices, const std::vector<std::tuple<double, int, double>>& jobs) {
    JobsSpec spec{.cluster = {.machines = machines, .devicesPerMachine = devices}};
    spec.jobs.reserve(jobs.size());
    for (const auto& [arrival, size, seconds] : jobs)
        spec.jobs.push_back({.arrivalSeconds = arrival, .devices = size, .seconds = seconds});
    return spec;
}

JobsSpec randomJobs(int count, int machines, PolicyKind policy) {
    std::mt19937 random(7);
    std::vector<std::tuple<double, int, double>> jobs(count);
    for (int job = 0; job < count; ++job)
        jobs[job] = {job * 4.0 / machines, 1 << random() % 3, 1 + random() % 20};
    JobsSpec spec = plainJobs(machines, 4, jobs);
    spec.scheduler = {.kind = policy, .switchSeconds = 0.2};
    return spec;
}

QString plain(QString text) {
    return text.replace(QChar(0x00a0), u' ');
}

void show(QWidget& view, QSize size) {
    view.resize(size);
    view.show();
    QVERIFY(QTest::qWaitForWindowExposed(&view));
}

void drag(QWidget& view, QPointF from, QPointF to, Qt::KeyboardModifiers modifiers = {}) {
    QTest::mousePress(&view, Qt::LeftButton, modifiers, from.toPoint());
    QTest::mouseMove(&view, to.toPoint());
    view.grab();
    QTest::mouseRelease(&view, Qt::LeftButton, modifiers, to.toPoint());
}

class TestClusterViews : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void index_agreesWithAScanOfTheHistory() {
        JobsSpec failing = randomJobs(60, 2, PolicyKind::Las);
        failing.failures = {.mtbfSeconds = 60, .restartSeconds = 1};
        for (const JobsSpec& spec : {failing, example("multiplexing"), example("migration")}) {
            const auto index = indexed(spec);
            const JobsOutcome& outcome = index->outcome();
            const int devices = index->plan().cluster.devices();
            for (int sample = 0; sample <= 200; ++sample) {
                const Nanoseconds time = outcome.end * sample / 200;
                std::vector<std::pair<Nanoseconds, int>> queue, foundQueue;
                std::vector<std::vector<int>> jobsOn(devices);
                for (const JobSegment& segment : outcome.history.segments) {
                    if (segment.begin > time || segment.end <= time) continue;
                    QVERIFY(*index->segmentAt(segment.job, time) == segment);
                    if (segment.placement == kNone) queue.emplace_back(segment.begin, segment.job);
                    if (segment.placement == kNone) continue;
                    for (const int device : outcome.history.placements[segment.placement])
                        jobsOn[device].push_back(segment.job);
                }
                std::ranges::sort(queue);
                for (const auto& entry : index->queueAt(time, 1000))
                    foundQueue.emplace_back(entry.begin, entry.id);
                QVERIFY(foundQueue == queue);
                QCOMPARE(index->queuedJobs().at(time), static_cast<double>(queue.size()));
                double held = 0;
                for (int device = 0; device < devices; ++device) {
                    QVERIFY(std::ranges::is_permutation(index->tenuresAt(device, time), jobsOn[device], {},
                                                        &Tenure::job));
                    held += !jobsOn[device].empty();
                }
                QCOMPARE(index->heldDevices().at(time), held);
            }
            QVERIFY(std::abs(index->heldDevices().mean(outcome.begin, outcome.end) / devices -
                             outcome.allocation) < 1e-6);
            QVERIFY(std::abs(index->computingDevices().mean(outcome.begin, outcome.end) / devices -
                             outcome.utilisation) < 1e-6);
        }
    }

    void utilisation_followsTheStepTime_fromTheFirstArrival() {
        const auto migration = indexed(example("migration"));
        QVERIFY(std::abs(migration->computingDevices().at(timeOf(2)) / 4 - 100.0 / 260) < 1e-6);
        QVERIFY(std::abs(migration->computingDevices().at(timeOf(12)) / 4 - 100.0 / 108) < 1e-6);

        // The first job has the link to itself until the second one arrives.
        JobsSpec spec = example("shared-link");
        spec.jobs[0].arrivalSeconds = 1000;
        spec.jobs[1].arrivalSeconds = 1009;
        const auto late = indexed(spec);
        QVERIFY(std::abs(late->computingDevices().at(timeOf(1004)) / 2 - 100.0 / 180) < 1e-6);
        QCOMPARE(late->whole().begin, 1000.0);
    }

    void contention_isWhereJobsSaturateAnUplinkTogether() {
        JobsSpec spec = example("shared-link");
        const auto together = indexed(spec);
        QCOMPARE(together->contentionOf(0).front().begin, timeOf(0.1));
        QCOMPARE(together->contentionOf(0).front().end, timeOf(0.26));
        const auto shares = together->uplinkAt(0, true, timeOf(together->openingCursor()));
        QCOMPARE(shares.size(), 2);
        QCOMPARE(shares[0].gbitPerS, 5.0);
        QVERIFY(together->openingWindow().length() < 2);
        spec.jobs[1].arrivalSeconds = 0.08;
        QVERIFY(!indexed(spec)->hasContention());
    }

    void finding_namesTheCauseWithItsNumbers() {
        const auto says = [](const JobsSpec& spec, Kind kind, const QStringList& parts) {
            const ClusterFinding finding = findingOf(*indexed(spec));
            const QString text = plain(finding.text);
            const bool right = finding.kind == kind && std::ranges::all_of(parts, [&](const QString& part) {
                                   return text.contains(part);
                               });
            if (!right) qWarning() << text;
            return right;
        };
        QVERIFY(says(plainJobs(1, 4, {{0, 2, 10}, {0, 2, 5}}), Kind::Nothing, {"75%"}));
        QVERIFY(says(plainJobs(1, 4, {{0, 2, 10}, {1, 4, 5}, {1, 1, 5}}), Kind::HeadOfLineBlocking,
                     {"Job 1 needs 4 devices", "2 devices idle for 9 s"}));
        QVERIFY(
            says(plainJobs(1, 4, {{0, 3, 10}, {0, 3, 10}}), Kind::Fragmentation, {"1 device idle for 10 s"}));
        QVERIFY(says(plainJobs(1, 1, {{0, 1, 10}, {1, 1, 2}, {2, 1, 1}}), Kind::HeadOfLineBlocking,
                     {"Job 2 needs only 1 s but waits 10 s", "Job 0 run for 10 s"}));
        JobsSpec equal = plainJobs(1, 1, {{0, 1, 4}, {0, 1, 4}, {0, 1, 4}});
        QVERIFY(says(equal, Kind::Overload, {"50%", "8 s"}));
        equal.scheduler = {.kind = PolicyKind::Las, .intervalSeconds = 2, .switchSeconds = 1};
        QVERIFY(says(equal, Kind::Switching, {}));

        JobsSpec saving = plainJobs(1, 1, {{0, 1, 100}});
        saving.checkpoint = {.intervalSeconds = 20, .saveSeconds = 2};
        QVERIFY(says(saving, Kind::CheckpointCost, {"7%", "0%"}));  // 8 of 108 s
        saving.failures = {.restartSeconds = 5, .planned = {{50, 0}}};
        QVERIFY(says(saving, Kind::LostWork, {"1 failure", "9%", "7%"}));  // 11 and 8 of 119 s

        JobsSpec unequal = plainJobs(2, 1, {{0, 2, 10}});
        unequal.cluster.overrides = {{.machine = 1, .type = "Fast", .speed = 4}};
        QVERIFY(says(unequal, Kind::SlowDevices, {"4×"}));

        QVERIFY(says(example("unequal-devices"), Kind::DeviceTypes, {"Job C", "K80", "50%"}));

        JobsSpec link = example("shared-link");
        QVERIFY(says(link, Kind::SharedUplink, {"machine 0", "260 ms", "180 ms"}));
        link.jobs[1].arrivalSeconds = 0.08;
        QVERIFY(says(link, Kind::Interleaving, {"180 ms", "108 ms"}));
        link.jobs.pop_back();
        QVERIFY(says(link, Kind::SlowUplink, {"180 ms", "108 ms"}));
        QVERIFY(says(example("migration"), Kind::Migration, {"1.24 s", "260 ms to 108 ms", "9 steps"}));

        JobsSpec shared = example("multiplexing");
        QVERIFY(says(shared, Kind::Multiplexing, {"10.04 s", "20 s"}));
        shared.scheduler.multiplexing = Multiplexing::Overlap;
        QVERIFY(says(shared, Kind::DeviceMemory, {"at most 1"}));
        shared.scheduler.jobsPerDevice = 1;
        QVERIFY(says(shared, Kind::OffDevice, {"60%", "40%"}));
    }

    void moveTargets_areWhatTheSimulationDoes() {
        JobsSpec spec = plainJobs(4, 2, {{0, 3, 9}, {0, 2, 9}, {0, 2, 9}});
        spec.scheduler.placement = PlacementKind::Spread;
        const auto before = indexed(spec);
        for (int device = 0; device < 8; ++device)
            for (const Tenure& worker : before->tenuresAt(device, timeOf(1)))
                for (int machine = 0; machine < 4; ++machine) {
                    const auto target = moveTargetOf(*before, worker, machine, timeOf(1));
                    spec.migration.moves = {{1, worker.job, worker.worker, machine}};
                    const std::vector<Migration> made = indexed(spec)->outcome().migrations;
                    QCOMPARE(target.has_value(), !made.empty());
                    if (!target) continue;
                    QCOMPARE(made[0].to[worker.worker], target->device);
                    QCOMPARE(made.size() > 1 ? made[1].job : kNone, target->swapsWith);
                }
    }

    void aWorker_movesByDraggingOrByKeyboard() {
        ClusterFocus focus;
        MachinesView view(focus);
        show(view, {690, 400});
        QTest::keyClick(&view, Qt::Key_Right);  // there is no cluster yet
        focus.open(indexed(example("shared-link")));
        QSignalSpy moves(&view, &MachinesView::moveRequested),
            failures(&view, &MachinesView::failureRequested);
        const QPointF worker = view.picture().deviceRect(2).center(),
                      target = view.picture().machineRect(0).center();
        drag(view, worker, view.picture().deviceRect(3).center());
        QVERIFY(moves.isEmpty());
        QCOMPARE(focus.selectedJob(), 0);
        drag(view, worker, target);
        QCOMPARE(moves.takeFirst(), (QVariantList{0, 1, 0}));

        // In Qt 6.8, a menu takes a click only if the pointer has come from a known position.
        QTest::mouseMove(view.windowHandle(), {5, 5});
        QTest::keyClick(&view, Qt::Key_Right);
        QTest::keyClick(&view, Qt::Key_Right);
        QTest::keyClick(&view, Qt::Key_Return);
        auto* menu = view.findChild<QMenu*>(QString(), Qt::FindDirectChildrenOnly);
        QAction* move = menu->actions().front()->menu()->actions().front();
        QVERIFY(move->text().startsWith("Machine 1, swapping with"));
        move->trigger();
        QCOMPARE(moves.takeFirst(), (QVariantList{1, 0, 1}));
        QTest::mouseClick(menu, Qt::LeftButton, {}, menu->actionGeometry(menu->actions().back()).center());
        QCOMPARE(failures.value(0), QVariantList{0});

        view.setEditable(false);
        drag(view, worker, target);
        QVERIFY(moves.isEmpty());
    }

    void ganttChart_scrubsSelectsZoomsAndPans() {
        ClusterFocus focus;
        focus.open(indexed(plainJobs(1, 1, {{0, 1, 10}, {1, 1, 2}, {2, 1, 1}})));
        GanttView view(focus, GanttRows::Jobs), byDevice(focus, GanttRows::Devices);
        show(view, {1040, 190});
        show(byDevice, {1040, 190});
        QSignalSpy scrubs(&focus, &ClusterFocus::scrubbed);
        const QPointF running = view.chart().rectOf(1, timeOf(10), timeOf(12)).center();
        QCOMPARE(view.grab().toImage().pixel(running.toPoint() - QPoint(55, 0)), jobColour(1).rgb());
        QVERIFY(plain(view.tipAt(running)).startsWith("Running from 10 s for 2 s"));
        QTest::mouseClick(&view, Qt::LeftButton, {}, running.toPoint());
        QVERIFY(focus.selectedJob() == 1 && std::abs(focus.cursor() - 11) < 0.05 && !scrubs.isEmpty());
        QTest::mouseClick(&byDevice, Qt::LeftButton, {},
                          byDevice.chart().rectOf(0, timeOf(12), timeOf(13)).center().toPoint());
        QCOMPARE(focus.selectedJob(), 2);

        QWheelEvent wheel(running, running, {}, {0, 720}, {}, {}, Qt::NoScrollPhase, false);
        QApplication::sendEvent(&view, &wheel);
        QVERIFY(focus.window().length() < 4 &&
                std::abs(view.chart().axis().secondsAt(running.x()) - 11) < 0.05);
        const double begin = focus.window().begin;
        drag(view, running - QPointF(300, 0), running, Qt::ShiftModifier);
        QVERIFY(focus.window().begin < begin - 1);
        QTest::keyClick(&view, Qt::Key_Home);
        QVERIFY(focus.cursor() == 0 && focus.window().begin == 0);
        QTest::keyClick(&view, Qt::Key_F);
        QVERIFY(focus.window() == focus.index()->whole());
    }

    void clicks_chooseAPolicyAnIntervalAJobAndATime() {
        ClusterFocus focus;
        focus.open(indexed(plainJobs(1, 1, {{0, 1, 10}, {1, 1, 2}, {2, 1, 1}})));
        PoliciesView policies(focus);
        policies.setPolicies(
            indexPolicies(focus.index()->plan(), comparePolicies(focus.index()->plan(), {.history = true})));
        show(policies, {1040, 190});
        std::vector<PolicyKind> chosen;
        connect(&policies, &PoliciesView::policyChosen, [&](PolicyKind kind) { chosen.push_back(kind); });
        QTest::mouseClick(&policies, Qt::LeftButton, {}, {300, 150});
        QTest::keyClick(&policies, Qt::Key_Down);
        QVERIFY((chosen == std::vector{PolicyKind::Las, PolicyKind::Srtf}));
        QStringList best;
        for (const auto& painted : test::TextRecorder::record(policies))
            if (painted.text.contains("5.67")) best << painted.text;
        QCOMPARE(best.size(), 1);

        CompletionView completion(focus);
        show(completion, {330, 145});
        QTest::mouseClick(&completion, Qt::LeftButton, {}, {100, 90});
        QCOMPARE(focus.selectedJob(), 1);
        SeriesView queue(focus, ClusterSeries::Queue);
        show(queue, {330, 145});
        QTest::mouseClick(&queue, Qt::LeftButton, {}, {329, 90});
        QVERIFY(focus.cursor() > 12.9);

        focus.open(indexed(example("checkpoint-interval")));
        const auto sweep = sweepCheckpointInterval(focus.index()->plan());
        SweepView view(focus);
        view.setSweep(sweep);
        show(view, {1040, 190});
        QSignalSpy intervals(&view, &SweepView::intervalChosen);
        const double wanted = sweep->points[2].intervalSeconds;
        QTest::mouseClick(&view, Qt::LeftButton, {},
                          SweepChart(*sweep, view.rect(), Theme::light()).pointOf(wanted, 0.8).toPoint());
        QCOMPARE(intervals.takeFirst(), QVariantList{wanted});
    }

    void text_isNeverClippedOrOverlapping_data() {
        QTest::addColumn<QString>("name");
        for (const JobsExample& one : jobsExamples(test::sourcePath("resources")))
            QTest::newRow(one.name.c_str()) << QString::fromStdString(one.name);
        for (const char* machines : {"7", "24", "16384"}) QTest::newRow(machines) << machines;
    }
    void text_isNeverClippedOrOverlapping() {
        QFETCH(QString, name);
        JobsSpec spec =
            name.toInt() > 0 ? randomJobs(120, name.toInt(), PolicyKind::Srtf) : example(name.toStdString());
        if (name.toInt() > 0) spec.jobs[0].name = "A name that is far too long for any label <b>%1</b>";
        ClusterFocus focus;
        focus.open(indexed(spec));
        const JobsPlan& plan = focus.index()->plan();
        MachinesView machines(focus);
        GanttView jobs(focus, GanttRows::Jobs), devices(focus, GanttRows::Devices);
        SeriesView queue(focus, ClusterSeries::Queue), utilisation(focus, ClusterSeries::Utilisation);
        CompletionView completion(focus);
        PoliciesView policies(focus);
        policies.setPolicies(indexPolicies(plan, comparePolicies(plan, {.history = true})));
        SweepView sweep(focus);
        sweep.setSweep(sweepCheckpointInterval(plan));
        const QSize wide(1030, 180), small(330, 140);
        const std::vector<std::pair<ClusterView*, QSize>> views{
            {&machines, {670, 350}}, {&jobs, wide},        {&devices, wide},  {&queue, wide},
            {&utilisation, small},   {&completion, small}, {&policies, wide}, {&sweep, wide}};
        for (const Theme* theme : {&Theme::light(), &Theme::projector()})
            for (const double scale : {0.7, 1.0, 1.5})
                for (const auto& [view, size] : views) {
                    setTheme(*view, *theme);
                    view->resize(size * scale);
                    const QStringList problems = test::textProblems(*view);
                    QVERIFY2(problems.isEmpty(), qPrintable(theme->name + " × " + QString::number(scale) +
                                                            ": " + problems.join('\n')));
                }
    }

    /// An SVG file has an element for everything that is painted.
    void painting_costsInProportionToThePixels() {
        const auto painted = [](int jobs, GanttRows rows) {
            const auto index = indexed(randomJobs(jobs, 2, PolicyKind::Srtf));
            SvgDevice device({300, 100}, 100, "Gantt chart");
            QPainter painter(&device);
            GanttChart(*index, {0, 0, 300, 100}, Theme::light(), {.rows = rows, .window = index->whole()})
                .paint(painter);
            painter.end();
            return device.svg().size();
        };
        for (const GanttRows rows : {GanttRows::Jobs, GanttRows::Devices})
            QVERIFY(painted(20'000, rows) < 2 * painted(2'000, rows));
    }

    void aTruncatedHistory_isLabelled() {
        SimulatedJobs jobs = indexed(randomJobs(20, 1, PolicyKind::Fifo))->simulated();
        const Nanoseconds end = jobs.outcome.end / 2;
        jobs.outcome.history.segmentsEnd = end;
        std::erase_if(jobs.outcome.history.segments,
                      [&](const JobSegment& segment) { return segment.begin > end; });
        ClusterFocus focus;
        focus.open(std::make_shared<const ClusterIndex>(std::make_shared<SimulatedJobs>(jobs)));
        focus.setCursor(secondsOf(end) * 1.5);
        MachinesView machines(focus);
        GanttView gantt(focus, GanttRows::Devices);
        SeriesView queue(focus, ClusterSeries::Queue);
        for (ClusterView* view : std::initializer_list<ClusterView*>{&machines, &gantt, &queue}) {
            view->resize(800, 300);
            QVERIFY(
                std::ranges::any_of(test::TextRecorder::record(*view), [](const test::PaintedText& painted) {
                    return painted.text.contains("history", Qt::CaseInsensitive);
                }));
        }
    }
};

RONDO_TEST(TestClusterViews)

}  // namespace tst_cluster_views

#include "tst_cluster_views.moc"
