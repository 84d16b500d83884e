// The CPU time of sets of runs in the window, as a multiple of their time in the terminal. Run it by hand,
// alone on the machine: QT_QPA_PLATFORM=offscreen build/tests/bench_studies [answers|explain|runs]
#include <unistd.h>

#include <QApplication>
#include <QElapsedTimer>
#include <QProcess>
#include <QTimer>
#include <boost/json/serialize.hpp>
#include <fstream>
#include <functional>
#include <print>

#include "tests/support/programs/programs.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/accuracy_explainer.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/run/form/setup_form.h"

namespace {

using namespace rondo;
using namespace rondo::ui;

/// The CPU seconds of a process and of all its descendants, living or ended.
double cpuSecondsOf(qint64 process) {
    QFile file(QStringLiteral("/proc/%1/stat").arg(process));
    if (!file.open(QIODevice::ReadOnly)) return 0;
    const QByteArray line = file.readAll();
    const QList<QByteArray> fields = line.mid(line.lastIndexOf(')') + 2).split(' ');
    constexpr int kFirstTime = 11, kTimes = 4;  // utime, stime, cutime and cstime
    double seconds = 0;
    for (const QByteArray& ticks : fields.mid(kFirstTime, kTimes))
        seconds += ticks.toDouble() / static_cast<double>(sysconf(_SC_CLK_TCK));
    for (const qint64 child : test::childrenOf(process)) seconds += cpuSecondsOf(child);
    return seconds;
}

struct Cost {
    double cpu = 0, wall = 0;  ///< seconds
};

Cost costOf(const std::function<void()>& work) {
    const double before = cpuSecondsOf(getpid());
    QElapsedTimer clock;
    clock.start();
    work();
    return {cpuSecondsOf(getpid()) - before, static_cast<double>(clock.elapsed()) / 1e3};
}

Cost costInTerminal(const QStringList& arguments) {
    return costOf([&] {
        QProcess process;
        process.setStandardOutputFile(QProcess::nullDevice());
        process.setStandardErrorFile(QProcess::nullDevice());
        process.start(test::kCli, QStringList{"run"} + arguments);
        process.waitForFinished(-1);
        if (process.exitCode() != 0) throw std::runtime_error(arguments.join(' ').toStdString() + " failed");
    });
}

void idle(int milliseconds) {
    QEventLoop loop;
    QTimer::singleShot(milliseconds, &loop, &QEventLoop::quit);
    loop.exec();
}

/// A window that has not made a set of runs before, so their process has yet to start.
class Lab {
  public:
    explicit Lab(const QString& file) {
        window_->resize(1366, 768);
        window_->openFirst(file);
        window_->showPlace(Place::Lab);
        window_->show();
        idle(1'500);  // the training process loads LibTorch
    }
    void run() {
        window_->startRun();
        window_->controller().setSpeed(0);
        settle();
    }
    /// The window would otherwise run the alternatives for each value of the second control.
    void keepFirstControl() {
        boost::json::value demo = window_->document().demo();
        demo.at("controls").as_array().resize(1);
        window_->document().setDemo(demo);
        idle(500);
    }
    void press(const QString& button) {
        if (!test::clickInForm(window_->setup(), button))
            throw std::runtime_error("there is no " + button.toStdString());
        settle();
    }
    void explain() {
        window_->findChild<AccuracyExplainer*>()->action().trigger();
        settle();
    }

  private:
    void settle() const {
        const auto* answers = window_->findChild<ExampleAnswers*>();
        const auto* explainer = window_->findChild<AccuracyExplainer*>();
        do idle(50);
        while (window_->controller().busy() || answers->isRunning() || explainer->isTraining());
    }
    const test::WindowFolder folder_{test::kEngine};
    const decltype(folder_.open(false)) window_ = folder_.open(false);
};

void printCosts(const QString& what, const Cost& window, const Cost& terminal) {
    std::println("{:<42} CPU {:5.1f} s / {:5.1f} s = {:.2f}   wall {:5.1f} s / {:5.1f} s", what.toStdString(),
                 window.cpu, terminal.cpu, window.cpu / terminal.cpu, window.wall, terminal.wall);
    std::fflush(stdout);
}

/// Like the terminal, Run all has to make the first run too.
void measureAnswers() {
    for (const QString example : {"stale-momentum", "top-k", "unequal-data"}) {
        const QString file = test::kRuns + example + ".json";
        {
            Lab lab(file);
            lab.keepFirstControl();
            const Cost window = costOf([&] { lab.press("Run all"); });
            printCosts("Run all, " + example, window, costInTerminal({example, "--answer"}));
        }
        Lab lab(file);
        lab.keepFirstControl();
        const Cost window = costOf([&] {
            lab.press("Run all");
            lab.press("Check fairly");
        });
        printCosts("and Check fairly, " + example, window, costInTerminal({example, "--fair"}));
    }
}

/// The runs of a pair train on the same number of samples.
void measureExplanations() {
    const QTemporaryDir folder;
    const QString file = folder.filePath("run.json");
    for (const std::int64_t steps : {100, 1'000}) {
        double withFewWorkers = 0;
        for (const std::int64_t workers : {4, 40}) {
            std::ofstream(file.toStdString())
                << boost::json::object{{"run_on", "simulated"},
                                       {"workers", workers},
                                       {"batch", 160 / workers},
                                       {"model", {{"kind", "mlp"}, {"hidden", boost::json::array{32}}}},
                                       {"optimizer", {{"kind", "sgd"}, {"learning_rate", 3}}},
                                       {"stop", boost::json::object{{"steps", steps}}}};

            Lab lab(file);
            lab.run();
            const Cost window = costOf([&] { lab.explain(); });
            const Cost alone = costInTerminal({file}),
                       start = costInTerminal({file, "--set", "stop.steps=1"});
            Cost terminal = costInTerminal({file, "--explain"});
            terminal.cpu -= alone.cpu - start.cpu;  // the run that is explained
            terminal.wall -= alone.wall - start.wall;
            printCosts(QStringLiteral("Explain, %1 steps on %2 workers").arg(steps).arg(workers), window,
                       terminal);
            if (withFewWorkers == 0)
                withFewWorkers = terminal.cpu;
            else
                std::println("  40 workers / 4 workers = {:.2f}", terminal.cpu / withFewWorkers);
        }
    }
}

/// The window records every run.
void measureSingleRuns() {
    const QTemporaryDir folder;
    for (const QString example :
         {"thousand-workers", "federated", "pipeline-gpipe", "serve-queue", "large-llama3"}) {
        Lab lab(test::kRuns + example + ".json");
        const Cost window = costOf([&] { lab.run(); });
        printCosts("Run, " + example, window, costInTerminal({example}));
        printCosts("  against --record", window,
                   costInTerminal({example, "--record", folder.filePath("run.rondo")}));
    }
}

}  // namespace

int main(int argc, char** argv) try {
    const QApplication application(argc, argv);
    QApplication::setStyle(QStringLiteral("Fusion"));
    const auto isWanted = [&](const char* part) { return argc < 2 || std::string_view(argv[1]) == part; };
    std::puts("window / terminal");
    if (isWanted("answers")) measureAnswers();
    if (isWanted("explain")) measureExplanations();
    if (isWanted("runs")) measureSingleRuns();
} catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 1;
}
