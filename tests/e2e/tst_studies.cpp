// Sets of runs in the window: their one process, and studies.
#include <QJsonArray>
#include <QLabel>
#include <QPushButton>
#include <QSpinBox>
#include <QTableWidget>
#include <QTest>
#include <csignal>

#include "engine/events/recording_ends.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/pending_layouts.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/run/sources/background_runs.h"
#include "ui/views/comparison/learning_plots.h"

namespace tst_studies {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

namespace {

RunOrder orderOf(std::int64_t seed, std::int64_t steps, RunOn place = RunOn::Virtual) {
    RunSpec spec{
        .seed = seed, .runOn = place, .workers = 2, .data = MoonsData{200, 50}, .model = MlpModel{{4}}};
    spec.stop.steps = steps;
    return {spec};
}
constexpr std::int64_t kEndless = 100'000'000;

struct WatchedRuns {
    BackgroundRuns runs{kEngine, nullptr};
    QList<std::int64_t> finished, failed;  ///< seeds

    WatchedRuns() {
        QObject::connect(&runs, &BackgroundRuns::finished,
                         [this](const RunOrder& order) { finished << order.spec.seed; });
        QObject::connect(&runs, &BackgroundRuns::failed,
                         [this](const RunOrder& order) { failed << order.spec.seed; });
    }
};

QList<qint64> ownChildren() {
    return childrenOf(QCoreApplication::applicationPid());
}

}  // namespace

class TestStudies final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void allFeatures_shareOneWarmProcess() {
        WatchedRuns one, other;
        one.runs.start(orderOf(1, 3));
        QTRY_COMPARE(one.finished.size(), 1);
        const QList<qint64> process = ownChildren();
        QCOMPARE(process.size(), 1);
        other.runs.start(orderOf(2, kEndless));
        QTRY_VERIFY(other.runs.hasBegun(orderOf(2, kEndless).spec));
        QCOMPARE(ownChildren(), process);
        one.runs.start(orderOf(3, 3, RunOn::Threads));
        one.runs.start(orderOf(4, 3));
        QTest::qWait(100);
        QVERIFY(!one.runs.hasBegun(orderOf(3, 3, RunOn::Threads).spec));  // a real run waits for its turn
        other.runs.cancel();
        QTRY_COMPARE(one.finished, QList<std::int64_t>({1, 3, 4}));
        QVERIFY(other.finished.isEmpty() && other.failed.isEmpty());
    }

    void runsSideBySide_haveStartTimesOfTheirOwn() {
        constexpr int kRuns = 100;
        const QTemporaryDir folder;
        const auto fileOf = [&](int run) { return folder.filePath(QString::number(run)).toStdString(); };
        WatchedRuns watched;
        for (int run = 0; run < kRuns; ++run) {
            RunOrder order = orderOf(run, 1);
            order.recording = fileOf(run);
            watched.runs.start(order);
        }
        QTRY_COMPARE(watched.finished.size(), kRuns);
        QSet<qint64> starts;
        for (int run = 0; run < kRuns; ++run) starts << readEnds(fileOf(run))->started->unixMilliseconds;
        QCOMPARE(starts.size(), kRuns);
    }

    void aCrash_losesOnlyTheRunsUnderWay() {
        const QTemporaryDir folder;
        WatchedRuns watched;
        RunOrder lost = orderOf(1, kEndless, RunOn::Threads);
        lost.recording = folder.filePath("lost.rondo").toStdString();
        watched.runs.start(lost);
        for (const std::int64_t seed : {2, 3, 4}) watched.runs.start(orderOf(seed, 3));
        QTRY_VERIFY(watched.runs.hasBegun(lost.spec) && QFile::exists(folder.filePath("lost.rondo")));
        ::kill(static_cast<pid_t>(ownChildren().at(0)), SIGKILL);
        QTRY_COMPARE(watched.finished.size(), 3);
        QCOMPARE(watched.failed, QList<std::int64_t>{1});
        QVERIFY(!QFile::exists(folder.filePath("lost.rondo")));
    }

    void aProgramThatCannotStart_failsEachRunOnce() {
        BackgroundRuns runs("/no/such/rondo-cli", nullptr);
        int failures = 0;
        connect(&runs, &BackgroundRuns::failed, [&] { ++failures; });
        for (const std::int64_t seed : {1, 2}) runs.start(orderOf(seed, 3));
        QTRY_VERIFY(!runs.isRunning());
        QCOMPARE(failures, 2);
    }

    void aSweepsReport_opensAsATable_andGrows() {
        const WindowFolder folder(kEngine);
        const QTemporaryDir files;
        const QString file = files.filePath("study.json");
        const Outcome swept = execute({"run",      "federated",
                                       "--set",    "data.train=500",
                                       "--set",    "data.test=200",
                                       "--set",    "algorithm.clients=10",
                                       "--set",    "algorithm.fraction=0.3",
                                       "--set",    "stop.rounds=4",
                                       "--set",    "evaluate_every=1",
                                       "--set",    "split.kind=dirichlet",
                                       "--sweep",  "algorithm.correction=none,scaffold",
                                       "--sweep",  "split.alpha=0.1,5",
                                       "--sweep",  "seed=1..3",
                                       "--report", file,
                                       "--json"});
        QVERIFY2(swept.code == 0, qPrintable(swept.err));
        const auto window = folder.open(false);
        window->resize(1366, 768);
        window->show();
        QVERIFY(QTest::qWaitForWindowExposed(window.get()));
        window->openFile(file);
        QTRY_VERIFY(window->findChild<QTableWidget*>("studyTable"));
        const auto* table = window->findChild<QTableWidget*>("studyTable");
        const auto* status = window->findChild<QLabel*>("studyStatus");
        auto* start = window->findChild<QPushButton*>("studyStart");
        QTRY_COMPARE(status->text(), QStringLiteral("Complete: 12 runs"));
        QCOMPARE(window->document().validSpec().stop.rounds, 4);
        for (int group = 0; group < 4; ++group) {
            const QJsonValue accuracy = swept.json()["groups"][group]["test_accuracy"];
            const QStringList shown = table->item(group % 2, 1 + group / 2)->text().remove('%').split("±");
            QVERIFY(std::abs(shown.at(0).toDouble() - 100 * accuracy["mean"].toDouble()) < 0.06);
            QVERIFY(std::abs(shown.at(1).toDouble() - 100 * accuracy["std"].toDouble()) < 0.06);
        }
        const ChartSeries& last = window->findChild<LineChart*>("studyCurves")->spec().series.back();
        QCOMPARE(last.name, QStringLiteral("SCAFFOLD"));
        const QJsonValue accuracy = swept.json()["groups"][2]["test_accuracy"];
        QCOMPARE(last.values.back(), accuracy["mean"].toDouble());
        QCOMPARE(last.low.back(), accuracy["mean"].toDouble() - accuracy["std"].toDouble());
        QVERIFY(!start->isVisible());
        finishPendingLayouts();
        QCOMPARE(textProblems(*window).join('\n'), QString());

        // Other settings never show the stored results, and never continue their file.
        window->document().change("stop.rounds", 5, false);
        QTRY_COMPARE(start->text(), QStringLiteral("Start…"));
        QCOMPARE(table->item(0, 1)->text(), QStringLiteral("–"));
        window->document().undoStack().undo();
        window->findChild<QSpinBox*>("studySeeds")->setValue(4);
        QTRY_VERIFY(status->text().startsWith("12 of 16 runs"));
        QCOMPARE(table->item(0, 1)->text(), QStringLiteral("3 of 4"));
        start->click();
        QTRY_COMPARE(status->text(), QStringLiteral("Complete: 16 runs"));
        QCOMPARE(execute({"compare", file, "--json"}).json()["groups"][3]["runs"].toInt(), 4);
        window->setTheme(Theme::projector());
        finishPendingLayouts();
        QCOMPARE(textProblems(*window).join('\n'), QString());
        keepPicture(*window, "study-projector");
    }

    void aStoredSweepWithoutAPlan_opensAsATable() {
        const WindowFolder folder(kEngine);
        const auto window = folder.open(false);
        window->show();
        window->openFile(sourcePath("tests/outside/released/sweep.json"));
        QTRY_VERIFY(window->findChild<QLabel*>("studyStatus"));
        QTRY_COMPARE(window->findChild<QLabel*>("studyStatus")->text(), QStringLiteral("Complete: 2 runs"));
        QVERIFY(window->findChild<QTableWidget*>("studyTable")->item(0, 1)->text().contains("±"));
        QVERIFY(!window->findChild<QSpinBox*>("studySeeds")->isEnabled());
    }

    void aFederatedAnswer_canBePlottedAgainstRounds() {
        RunOutcome outcome{RunSpec{.algorithm = FederatedAlgorithm{}}, {}};
        outcome.metrics[Metric::Steps] = 6;
        outcome.metrics[Metric::Seconds] = 2;
        outcome.metrics[Metric::SamplesPerSecond] = 450;
        for (const std::int64_t round : {2, 4, 6})
            outcome.history.push_back(
                {.step = round, .seconds = static_cast<double>(round) / 3, .testAccuracy = 0.5});
        AnswerView view;
        view.setSource([&] { return AnswerFigure{.curves = {.rows = {{"FedAvg", outcome, {}}}}}; });
        view.resize(900, 500);
        view.show();
        const auto lastX = [](const AnswerView& one) {
            return one.findChild<LearningPlots*>()->overSamples().spec().xs.back();
        };
        QCOMPARE(lastX(view), 900.0);
        QVERIFY(clickOn(view, "Rounds"));
        QCOMPARE(lastX(view), 6.0);
        AnswerView picture;
        picture.mirror(view);
        picture.show();
        QCOMPARE(lastX(picture), 6.0);
        outcome.spec.algorithm = AllReduceAlgorithm{};
        view.invalidate();
        QCOMPARE(lastX(view), 900.0);
    }
};

RONDO_TEST(TestStudies)

}  // namespace tst_studies

#include "tst_studies.moc"
