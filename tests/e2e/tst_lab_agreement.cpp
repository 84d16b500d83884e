// Whatever the user does, the form, the picture and the legend agree, or the Lab says that they do not.
#include <sys/resource.h>

#include <QComboBox>
#include <QDir>
#include <QTest>
#include <random>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/experiment_runs.h"
#include "ui/pages/lab/transport.h"
#include "ui/pages/run_name.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_lab_agreement {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestLabAgreement final : public QObject {
    Q_OBJECT
    RunController& controller() const { return window_->controller(); }
    bool waitFor(const std::function<bool()>& holds) const { return QTest::qWaitFor(holds, 60'000); }
    bool finishRun() const {
        controller().setSpeed(0);
        return waitFor([this] {
            return !controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning() &&
                   !window_->findChild<ExperimentRuns*>()->isReading();
        });
    }
    /// The run stays live, because a step takes minutes at this speed.
    bool startSlowRun() const {
        controller().setSpeed(1e-6);
        window_->startRun();
        return waitFor([this] { return controller().state() == RunController::State::Running; });
    }
    /// The first number in a text that counts workers, or 0.
    static int workersIn(const QString& text) {
        return QRegularExpression("(\\d+) workers").match(text).captured(1).toInt();
    }

    /// Reads only what is on the screen. Empty if it is consistent.
    QString contradiction() const {
        settleLayouts();
        const auto& picture = window_->panels().get<TopologyView>();
        const auto& curves = window_->panels().get<CurvePlot>();
        const auto inForm = static_cast<int>(window_->document().validSpec().workers);
        const int inPicture = workersIn(picture.diagram().title().value(0));
        const int inName = workersIn(window_->topBar().runName()->name());
        const QString labels = labelsOf(*window_);
        if (inName != inPicture)
            return QString("the name has %1 workers, the picture %2").arg(inName).arg(inPicture);
        const bool isMarked =
            labels.contains("Your changes apply to the next run") || labels.contains("results are");
        if (inPicture != inForm && !isMarked)
            return QString("the form has %1 workers, the picture %2").arg(inForm).arg(inPicture);
        if (!window_->store().hasRun()) return {};
        const int inLegend = workersIn(curves.canvas().scene().current.names.value(0));
        if (inLegend != 0 && inLegend != window_->store().workers()) return "the legend names another run";
        if (window_->store().workers() != inPicture && !curves.graphicsEffect())
            return "old curves are not faded";
        if (!controller().busy()) return {};
        if (!window_->panels().get<TimelineView>().isVisible()) return "a live run has no timeline";
        const auto& charts = curves.canvas().scene().charts;
        return std::ranges::count(charts, CurveQuantity::TestLoss, &CurveChart::quantity) == 1
                   ? ""
                   : "no loss plot";
    }

    /// Returns what it did.
    QString act(std::mt19937& random) const {
        SettingsDocument& document = window_->document();
        switch (random() % 9) {
            case 0:
            case 1:
                document.setWorkers(static_cast<int>(2 + random() % 5));
                return "edit";
            case 2:
                document.chooseStrategy(random() % 2 == 0 ? Strategy::AllReduce : Strategy::ParameterServer);
                return "strategy";
            case 3:
                if (document.undoStack().index() > firstEdit_) document.undoStack().undo();
                return "undo";
            case 4:
                document.undoStack().redo();
                return "redo";
            case 5:
                window_->showPlace(random() % 2 == 0 ? Place::Home : Place::Runs);
                settleLayouts();
                window_->showPlace(Place::Lab);
                return "pages";
            case 6:
                controller().stop();
                return waitFor([this] { return !controller().busy(); }) ? "stop" : "no stop";
            default:
                break;
        }
        if (controller().busy()) return finishRun() ? "finish" : "no finish";
        if (window_->store().over()) window_->panels().show({"stepPair"});  // a released name
        return startSlowRun() ? "run" : "no run";
    }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    int firstEdit_ = 0;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->openAsInstalled(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        window_->showPlace(Place::Lab);
        window_->document().change("data.kind", "moons", false);
        window_->document().change("stop.steps", 6, false);
        window_->panels().feature({});
        firstEdit_ = window_->document().undoStack().index();
    }
    void cleanup() { window_.reset(); }

    void randomActions_neverContradictTheScreen_data() {
        QTest::addColumn<int>("seed");
        for (int seed = 1; seed <= (exhaustive() ? 8 : 1); ++seed) QTest::addRow("seed %d", seed) << seed;
    }
    void randomActions_neverContradictTheScreen() {
        QFETCH(int, seed);
        std::mt19937 random(static_cast<unsigned>(seed));
        QStringList done;
        for (int action = 0; action < 60; ++action) {
            done << act(random);
            QVERIFY2(!done.last().startsWith("no "), qPrintable(done.join(", ")));
            const QString wrong = contradiction();
            QVERIFY2(wrong.isEmpty(), qPrintable(wrong + " after " + done.join(", ")));
        }
        QVERIFY(done.contains("run") && done.contains("undo"));
    }

    void stepsAndRounds_shareNoAxis() {
        window_->startRun();
        QVERIFY(finishRun());
        window_->document().chooseStrategy(Strategy::Federated);
        window_->document().change("stop.rounds", 2, false);
        window_->startRun();
        QVERIFY(finishRun());
        const auto* axis = window_->findChild<QComboBox*>("curveAxis");
        QCOMPARE(axis->currentText(), "Epochs");
        QVERIFY(axis->findText("Steps") < 0 && axis->findText("Rounds") < 0);
        QCOMPARE(window_->panels().get<CurvePlot>().canvas().scene().legend.texts(),
                 QStringList({"FedAvg, 2 rounds", "Ring"}));
    }

    void onlySimulations_haveALowerPriority() {
        const auto nicenessByThread = [this] {
            QMap<QString, int> niceness;
            for (const QString& id :
                 QDir(QString("/proc/%1/task").arg(controller().enginePid())).entryList({"[0-9]*"}))
                niceness[id] = ::getpriority(PRIO_PROCESS, id.toUInt());
            return niceness;
        };
        const int own = ::getpriority(PRIO_PROCESS, 0);
        if (own > 0) QSKIP("The tests have a low priority themselves.");
        QVERIFY(startSlowRun());
        const QMap<QString, int> simulated = nicenessByThread();
        QVERIFY(std::ranges::max(simulated.values()) > own);
        QVERIFY(finishRun());
        window_->document().change("run_on", "threads", false);
        window_->document().change("stop.steps", 1'000'000, false);
        QVERIFY(startSlowRun() && waitFor([this] { return !window_->store().steps().empty(); }));
        QMap<QString, int> added = nicenessByThread();
        for (const QString& id : simulated.keys()) added.remove(id);
        QVERIFY(added.size() >= 4);
        QCOMPARE(std::ranges::max(added.values()), own);
        controller().stop();
        QVERIFY(finishRun());
    }

    void aLiveFault_namesItsRun() {
        window_->startRun();
        QVERIFY(finishRun() && startSlowRun());
        controller().injectFault({.kind = FaultKind::Slow, .worker = 1, .factor = 3});
        QVERIFY(finishRun());
        QStringList names;
        for (const KeptRuns::Entry& entry : window_->kept().entries()) names << entry.name;
        QCOMPARE(names, QStringList({"Ring", "Ring, worker 1 slowed 3×"}));
    }

    void aRunInSlowMotion_andItsCopyFromTheBackground_appearOnce() {
        window_->openFile(folder_->write("slow.json", R"({"run_on": "simulated", "workers": 2,
            "data": {"kind": "moons"}, "stop": {"steps": 4}, "demo": {"question": "How many?", "speed": 1e-6,
            "measure": ["step_seconds"], "controls": [{"path": "workers", "values": [2, 3]}]}})"));
        const auto* answers = window_->findChild<ExampleAnswers*>();
        QVERIFY(waitFor([&] { return answers->count() == 1; }) && finishRun());
        QVERIFY(clickOn(window_->setup(), "3"));
        QVERIFY(waitFor([&] { return answers->count() == 2; }) && finishRun());
        QCOMPARE(window_->kept().entries().size(), 2U);
        QCOMPARE(controller().recordings().newestFirst().size(), 2);
    }
};

RONDO_TEST(TestLabAgreement)

}  // namespace tst_lab_agreement

#include "tst_lab_agreement.moc"
