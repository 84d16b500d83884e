// Frame times of the whole window during live runs with 1,024 ranks, and the time from an edit or a lesson's
// control to its repainted preview, each against its limit. Run it by hand, alone on the machine:
// QT_QPA_PLATFORM=offscreen build/tests/bench_window [planner|examples|lessons|replay|schedules|list|runs
// [ROW]]
#include <QApplication>
#include <QElapsedTimer>
#include <QLineEdit>
#include <QThread>
#include <QTimer>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <functional>
#include <vector>

#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/model/named_models.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/window/example_input.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/planner/planner_place.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/runs/run_list.h"
#include "ui/run/sources/preview_job.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/topology/topology_view.h"

namespace {

using namespace rondo;
using namespace rondo::ui;

constexpr double kFrameLimitMs = 16, kEditLimitMs = 100, kRerunLimitMs = 300, kBlockedLimitMs = 100;

double threadMilliseconds() {
    timespec used{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return 1e3 * static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e6;
}

/// Times every repaint of a window.
class TimedApplication final : public QApplication {
  public:
    using QApplication::QApplication;
    bool notify(QObject* receiver, QEvent* event) override {
        if (event->type() != QEvent::UpdateRequest || !receiver->isWidgetType())
            return QApplication::notify(receiver, event);
        QElapsedTimer timer;
        timer.start();
        const double before = threadMilliseconds();
        const bool handled = QApplication::notify(receiver, event);
        frames.push_back(static_cast<double>(timer.nsecsElapsed()) / 1e6);
        framesOnCpu.push_back(threadMilliseconds() - before);
        return handled;
    }
    std::vector<double> frames, framesOnCpu;  ///< the latter without the waiting for a core
};

/// The gaps between the ticks of a fast timer are the times for which the event loop was blocked.
class LoopWatch final : public QObject {
  public:
    LoopWatch() {
        sinceTick_.start();
        startTimer(4, Qt::PreciseTimer);
    }
    void print() const {
        std::printf("  blocked for at most %.0f ms   max / limit %.2f\n", longest_,
                    longest_ / kBlockedLimitMs);
    }

  private:
    void timerEvent(QTimerEvent* /*event*/) override {
        longest_ = std::max(longest_, static_cast<double>(sinceTick_.restart()));
    }
    QElapsedTimer sinceTick_;
    double longest_ = 0;
};

void waitFor(const std::function<bool()>& condition) {
    while (!condition()) QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
}

void idle(int milliseconds) {
    QEventLoop loop;
    QTimer::singleShot(milliseconds, &loop, &QEventLoop::quit);
    loop.exec();
}

void printTimes(const char* what, std::vector<double> milliseconds, double limit) {
    std::ranges::sort(milliseconds);
    if (milliseconds.empty()) milliseconds.push_back(0);
    const double p95 = milliseconds[(milliseconds.size() - 1) * 95 / 100];
    std::printf("  %-7s %5zu samples   p50 %6.1f ms   p95 %6.1f ms   max %6.1f ms   p95 / limit %.2f\n", what,
                milliseconds.size(), milliseconds[milliseconds.size() / 2], p95, milliseconds.back(),
                p95 / limit);
}

double millisecondsUntilPainted(const std::function<void()>& change) {
    QElapsedTimer timer;
    timer.start();
    change();
    for (int pass = 0; pass < 3; ++pass) QCoreApplication::processEvents();  // previews, layouts, painting
    return static_cast<double>(timer.nsecsElapsed()) / 1e6;
}

/// Makes the runs of the open lesson, and moves each of its controls to every stop.
std::vector<double> controlTimes(LessonGuide& lessons) {
    LessonPlayer& player = *lessons.player();
    std::vector<double> times;
    for (int page = 0; page < std::ssize(player.lesson().pages); ++page) {
        player.goTo(page);
        if (player.step() == LessonPlayer::Step::Predict) player.skip();
        if (player.step() == LessonPlayer::Step::Run) player.advance();
        do {
            QCoreApplication::processEvents();
            QThread::msleep(5);
        } while (lessons.isRunning() || player.results().loading());
        const std::vector<LessonControl>& controls = player.page().controls;
        for (std::size_t control = 0; control < controls.size(); ++control)
            for (std::size_t stop = 0; stop < controls[control].stops.size(); ++stop)
                times.push_back(millisecondsUntilPainted([&] { player.setControl(control, stop); }));
    }
    return times;
}

void measureLessons() {
    const test::WindowFolder folder(test::kEngine);
    const auto window = folder.open(false);
    window->resize(1920, 1080);
    window->show();
    std::vector<double> all;
    for (const LessonEntry& lesson : findLessons(test::sourcePath("resources/lessons"))) {
        window->openLesson(lesson.file);
        const std::vector<double> times = controlTimes(window->lessons());
        std::printf("lesson %s\n", qPrintable(lesson.name));
        printTimes("control", times, kEditLimitMs);
        all.insert(all.end(), times.begin(), times.end());
    }
    std::puts("all lessons");
    printTimes("control", all, kEditLimitMs);
}

/// Moves the Planner through cluster sizes for some models, including sizes on which nothing fits.
void measurePlanner() {
    const test::WindowFolder folder;
    const auto window = folder.open(false);
    window->resize(1920, 1080);
    window->showPlace(Place::Planner);
    window->show();
    PlannerDocument& planner = window->planner().document();
    planner.change(planField("batch"), 1536);
    std::vector<double> times;
    for (const char* model : {"gpt2", "gpt3", "llama3-70b", "llama3-405b"}) {
        planner.chooseModel(findNamedModel(model)->model);
        for (const int gpus : {8, 16, 64, 96, 256, 384, 512, 1024, 1536, 3072, 8192, 16'384})
            times.push_back(millisecondsUntilPainted([&] {
                planner.change(planField("devices"), gpus);
                while (planner.searching()) QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
            }));
    }
    std::puts("planner");
    printTimes("edit", times, kEditLimitMs);
}

/// From releasing a control of an example to the first painted point of the new curve, for the featured
/// examples.
void measureExamples() {
    const test::WindowFolder folder(test::kEngine);
    const auto window = folder.open(false);
    window->show();
    const auto finishRun = [&] {
        window->controller().setSpeed(0);  // an example may play in slow motion
        waitFor([&] { return !window->controller().busy(); });
    };
    const RunStore& store = window->store();
    std::vector<double> times;
    for (const Preset& example : findPresets(test::sourcePath("resources/runs"))) {
        if (example.featured == 0) continue;
        window->openFirst(example.file);
        window->startRun();
        finishRun();
        std::printf("example %s\n", qPrintable(example.title));
        std::fflush(stdout);
        const ExampleControl& control = example.question.controls.front();
        for (const boost::json::value& value : control.values) {
            if (fieldText(value) == fieldText(valueAt(window->document().json(), control.path))) continue;
            times.push_back(millisecondsUntilPainted([&] {
                test::chooseAlternative(window->setup(), control, fieldText(value));
                waitFor([&] { return KeptRun::canBeKept(store) || !window->controller().busy(); });
            }));
            if (!window->controller().busy() && store.spec() != window->document().validSpec())
                times.pop_back();
            finishRun();
        }
    }
    std::puts("examples");
    printTimes("rerun", times, kRerunLimitMs);
}

/// The window's CPU time while it repeats a step of a finished example.
void measureReplays() {
    const test::WindowFolder folder(test::kEngine);
    const auto window = folder.open(false);
    window->resize(1920, 1080);
    const auto percentOfCore = [](int milliseconds) {
        idle(500);
        const std::clock_t start = std::clock();
        idle(milliseconds);
        return 1e5 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC / milliseconds;
    };
    for (const std::string example : {"first-run", "server-async", "pipeline-gpipe", "federated"}) {
        window->showNormal();
        window->openFirst(test::sourcePath(("resources/runs/" + example + ".json").c_str()));
        window->startRun();
        window->controller().setSpeed(0);
        waitFor([&] { return !window->controller().busy(); });
        const double shown = percentOfCore(4'000);
        window->showMinimized();
        std::printf("replay of %-15s %5.1f%% of a core, minimised %.1f%%\n", example.c_str(), shown,
                    percentOfCore(1'000));
    }
}

void measureEdits(MainWindow& window) {
    const auto isComplete = [topology = window.findChild<TopologyView*>(),
                             jobs = window.findChildren<PreviewJob*>()] {
        return !topology->isPredicting() && std::ranges::none_of(jobs, &PreviewJob::pending);
    };
    waitFor(isComplete);
    const LoopWatch watch;
    std::vector<double> responses, previews;
    for (int i = 1; i <= 20; ++i)
        previews.push_back(millisecondsUntilPainted([&] {
            responses.push_back(millisecondsUntilPainted(
                [&] { window.document().change("cluster.link.gbit_per_s", 0.5 * i, true); }));
            waitFor(isComplete);
        }));
    printTimes("edits", responses, kEditLimitMs);
    printTimes("preview", previews, kEditLimitMs);
    watch.print();
    window.document().undoStack().undo();
}

/// From moving a pass among 8 stages and 32 micro-batches to its repainted prediction, above two other
/// schedules.
void measureMoves() {
    const test::WindowFolder folder(test::kEngine);
    const auto window = folder.open(false);
    window->show();
    RunSpec spec = newExperiment();
    spec.workers = 8;
    spec.batch = 128;
    spec.model = MlpModel{std::vector<std::int64_t>(7, 128)};
    spec.algorithm = PipelineAlgorithm{{.schedule = ScheduleChoice::GPipe, .microBatches = 32}};
    window->document().load(spec);
    window->panels().feature("schedules");
    const auto isComplete = [jobs = window->findChildren<PreviewJob*>()] {
        return std::ranges::none_of(jobs, &PreviewJob::pending);
    };
    waitFor(isComplete);
    PipelineSchedule order = *makeSchedule(ScheduleKind::GPipe, 8, 32);
    std::vector<double> times;
    for (std::size_t from = 32; from > 12; --from)
        times.push_back(millisecondsUntilPainted([&] {
            order = withMovedPass(order, 7, from, from - 1);
            Q_EMIT window->panels().get<ScheduleBoard>().timeline().orderEdited(order);
            waitFor(isComplete);
        }));
    std::puts("schedules");
    printTimes("moves", times, kEditLimitMs);
}

void runForAWhile(MainWindow& window) {
    QEventLoop loop;
    QObject::connect(&window.controller(), &RunController::runEnded, &loop, &QEventLoop::quit);
    QTimer::singleShot(8'000, &loop, &QEventLoop::quit);
    window.startRun();
    loop.exec();
}

/// Runs with 3,000 recordings of New experiment, which it has never listed.
void measureRunList() {
    constexpr int kRecordings = 3000, kKinds = 3;
    const test::WindowFolder folder(test::kEngine);
    const auto window = folder.open(false);
    window->show();
    window->document().startNew();
    for (int kind = 0; kind < kKinds; ++kind) {
        window->document().change("workers", 2 + kind, false);
        runForAWhile(*window);
    }
    const QStringList originals = window->controller().recordings().newestFirst();
    for (int i = kKinds; i < kRecordings; ++i)
        std::filesystem::create_hard_link(originals.at(i % kKinds).toStdString(),
                                          folder.path(QString("recordings/%1.rondo").arg(i)).toStdString());
    QElapsedTimer clock, sinceTick;
    clock.start();
    window->showPlace(Place::Runs);
    const RunListModel& model = window->findChild<RecordedRuns*>()->list().model();
    waitFor([&] { return model.runs().size() == kRecordings && model.runs()[30].read; });
    const qint64 usable = clock.elapsed();
    qint64 blocked = 0;
    for (sinceTick.start(); model.reading(); QThread::msleep(1)) {
        QApplication::processEvents();
        blocked = std::max(blocked, sinceTick.restart());
    }
    const qint64 complete = clock.restart();
    window->findChild<RecordedRuns*>()->list().findChild<QLineEdit*>()->setText("workers");
    std::printf(
        "3,000 recordings: first screen %lld ms, all read %lld ms, blocked for at most %lld ms, search %lld "
        "ms\n",
        usable, complete, blocked, clock.elapsed());
}

}  // namespace

int main(int argc, char** argv) {
    TimedApplication application(argc, argv);
    QApplication::setStyle(QStringLiteral("Fusion"));
    const auto isWanted = [&](const char* part) { return argc < 2 || std::string_view(argv[1]) == part; };
    if (isWanted("planner")) measurePlanner();
    if (isWanted("examples")) measureExamples();
    if (isWanted("lessons")) measureLessons();
    if (isWanted("replay")) measureReplays();
    if (isWanted("schedules")) measureMoves();
    if (isWanted("list")) measureRunList();
    if (!isWanted("runs")) return 0;
    const std::pair<const char*, const char*> runs[]{
        {"ring of 8", R"({"workers": 8})"},
        {"ring", R"({"algorithm": {"kind": "all_reduce", "overlap": false}})"},
        {"tree", R"({"algorithm": {"kind": "all_reduce", "collective": "tree"}})"},
        {"parameter server", R"({"algorithm": {"kind": "parameter_server"}})"},
        {"gossip", R"({"algorithm": {"kind": "gossip", "graph": "torus"}})"},
        {"hybrid", R"({"algorithm": {"kind": "hybrid", "data": 128, "pipeline": 4, "tensor": 2}})"},
    };
    for (const auto& [name, changes] : runs) {
        if (argc > 2 && std::string_view(argv[2]) != name) continue;
        boost::json::value settings =
            boost::json::parse(R"({"run_on": "simulated", "workers": 1024, "batch": 8,
            "data": {"kind": "digits", "train": 16384}, "stop": {"steps": 5000}, "evaluate_every": 0,
            "model": {"kind": "mlp", "hidden": [256, 256, 256, 256, 256, 256, 256], "weights": "shape_only"}})");
        const boost::json::value changed = boost::json::parse(changes);
        for (const auto& change : changed.as_object()) settings.as_object()[change.key()] = change.value();
        const auto spec = parseRunSpec(boost::json::serialize(settings));
        if (!spec) return std::fprintf(stderr, "%s: %s\n", name, spec.error().c_str()), 1;

        const test::WindowFolder folder(test::kEngine);
        const auto window = folder.open(false);
        window->resize(1920, 1080);
        window->document().load(*spec);
        window->showPlace(Place::Lab);
        window->show();
        idle(1'500);  // the training process loads LibTorch
        std::printf("%s, %d workers\n", name, static_cast<int>(spec->workers));
        measureEdits(*window);
        idle(500);
        const LoopWatch watch;
        application.frames.clear();
        application.framesOnCpu.clear();
        runForAWhile(*window);
        printTimes("frames", application.frames, kFrameLimitMs);
        printTimes("on CPU", application.framesOnCpu, kFrameLimitMs);
        watch.print();
    }
}
