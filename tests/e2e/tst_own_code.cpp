// Scripts, exercises and profiler traces in the window.
#include <QComboBox>
#include <QDropEvent>
#include <QLineEdit>
#include <QMimeData>
#include <QProcess>
#include <QTableWidget>
#include <QTest>
#include <QToolButton>

#include "engine/outside/exercise/exercise.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "tests/support/window/worksheet_dialogs.h"
#include "ui/pages/home/card.h"
#include "ui/pages/lab/outside_job.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/pages/lab/script_on_disk.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/comparison/side_by_side.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/outside/breakdown_view.h"
#include "ui/views/outside/output_view.h"
#include "ui/views/outside/script_form.h"
#include "ui/views/outside/source_view.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/settings_files.h"

namespace tst_own_code {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestOwnCode final : public QObject {
    Q_OBJECT
    /// The body begins at line 3.
    QString writeScript(const QByteArray& body) const {
        QFile file(scripts_.filePath("script.py"));
        if (file.open(QIODevice::WriteOnly))
            file.write(
                "import sys, rondo, torch, torch.distributed as dist\ndist.init_process_group('gloo'); x = "
                "torch.ones(9999)\n" +
                body);
        return file.fileName();
    }
    void runFile(const QString& file) const {
        window_->openFile(file);
        window_->startRun();
    }
    TopologyView& picture() const { return window_->panels().get<TopologyView>(); }
    SourceView& editor() const { return *window_->findChild<SourceView*>(); }
    static QString contentOf(const QString& path) {
        QFile file(path);
        return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
    }
    bool showsResult() const {
        return QTest::qWaitFor(
            [this] {
                return outsideReportOf(window_->store()) && window_->panels().featured().widget->isVisible();
            },
            60'000);
    }

    QTemporaryDir scripts_;
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->open(false);
        window_->resize(1366, 768);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void aScript_isShownBeforeItRuns() {
        const QString ran = scripts_.filePath("script.py.ran");
        window_->openFile(writeScript("open(__file__ + '.ran', 'w')"));
        QVERIFY(comesToShow(*window_, "script.py") && editor().isVisible());
        QVERIFY(editor().toPlainText().contains(".ran") && !window_->findChild<OutsideJob*>()->isVisible());
        QTRY_COMPARE(textProblems(*window_).join('\n'), QString());
        keepPicture(*window_, "script-shown");
        QVERIFY(!QFile::exists(ran));
        window_->startUnattended();
        QVERIFY(showsResult() && QFile::exists(ran));
    }

    void deadlock_isMarked_andItsRecordingCannotRun() {
        SKIP_UNLESS_EXHAUSTIVE();
        const auto settings = window_->document().json();
        runFile(writeScript("dist.send(x, (dist.get_rank() + 1) % 4)"));
        QVERIFY(showsResult());
        QVERIFY(comesToShow(*window_, "isend()"));
        QVERIFY(picture().bannerText().startsWith("Deadlock"));
        QVERIFY((window_->findChild<SourceView*>()->marks() == SourceView::RanksByLine{{3, {0, 1, 2, 3}}}));
        QVERIFY(!window_->setup().isVisible() && !window_->panels().curves()->isVisible());
        QCOMPARE(textProblems(picture()), QStringList());
        QVERIFY(window_->document().json() == settings);

        const QString recording = window_->controller().recordingFile();
        window_->document().setWorkers(3);
        QVERIFY(window_->setup().isVisible() && !window_->store().hasRun());
        window_->openFile(recording);
        QVERIFY(showsResult());
        window_->startRun();
        QVERIFY(picture().isVisible() && !window_->controller().busy());
        QVERIFY(clickOn(*window_, "Show my settings"));
        QTRY_VERIFY(window_->setup().isVisible());
    }

    void script_takesItsForm_andRunsBesideThePreviousRunWhenSaved() {
        SKIP_UNLESS_EXHAUSTIVE();
        runFile(writeScript("dist.all_reduce(x); rondo.log(loss=2)"));
        QVERIFY(showsResult());
        QVERIFY(window_->panels().curves()->isVisible());
        QVERIFY(clickOn(*window_->findChild<QWidget*>("formCard"), "Cluster"));
        for (SettingEditor* editor : window_->findChild<ScriptForm*>()->findChildren<SettingEditor*>())
            if (editor->path() == "workers") Q_EMIT editor->edited("workers", 2, false);
        window_->findChild<QLineEdit*>("scriptArguments")->setText("--tag <b>");
        writeScript("dist.all_reduce(x.half()); print(sys.argv[2])");
        QVERIFY(clickOn(*window_, "Run beside the previous run"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->findChild<SideBySide*>(), 60'000);
        QVERIFY(comesToShow(*window_, "B is 3"));
        QCOMPARE(window_->panels().get<OutputView>().toPlainText().count("<b>"), 2);
    }

    void endlessScript_isStopped() {
        SKIP_UNLESS_EXHAUSTIVE();
        runFile(writeScript("print('looping')\nwhile True: pass"));
        QTRY_VERIFY_WITH_TIMEOUT(labelsOf(*window_).contains("looping"), 60'000);
        const auto* progress = window_->findChild<OutsideJob*>();
        QVERIFY(progress->width() > window_->width() / 2);
        QVERIFY(clickOn(*progress, "Stop"));
        QVERIFY(showsResult());
        QCOMPARE(window_->store().state(), RunState::Stopped);
    }

    void anExercise_showsItsStatement_thenItsGrade_andIsTickedWhenSolved() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString file =
            QString::fromStdString(*startExercise(*findExercise("broadcast"), scripts_.path().toStdString()));
        window_->openFile(file);
        QVERIFY(comesToShow(*window_, "Copy the tensor x from rank src to every other rank, in place."));
        QVERIFY(!window_->store().hasRun() && editor().isVisible());
        QTRY_COMPARE(textProblems(*window_).join('\n'), QString());
        keepPicture(*window_, "exercise-statement");
        window_->startRun();
        QVERIFY(showsResult());
        QVERIFY(picture().bannerText().startsWith("Not solved."));
        keepPicture(*window_, "exercise-failed");

        const auto solveWith = [&](const QString& solution, const QString& grade) {
            editor().moveCursor(QTextCursor::End);
            editor().insertPlainText(
                contentOf(sourcePath("tests/outside/solutions/broadcast/") + solution + ".py"));
            window_->startRun();
            QTRY_VERIFY_WITH_TIMEOUT(picture().isVisible() && picture().bannerText().startsWith(grade),
                                     120'000);
            QCOMPARE(textProblems(picture()), QStringList());
            keepPicture(*window_, "exercise-" + solution);
        };
        const auto strip = [this] { return window_->findChild<PresetHint*>()->verdict(); };
        solveWith("wasteful", "Correct, but");
        QVERIFY2(!strip().contains("a step takes"), qPrintable(strip()));
        QVERIFY(picture().bannerText().contains("rounds 7 (target 3)"));
        solveWith("right", "Solved.");
        window_->showPlace(Place::Course);
        QStringList solved;
        for (const Card* card : window_->findChildren<Card*>())
            if (card->accessibleDescription().startsWith("Solved")) solved << card->accessibleName();
        QCOMPARE(solved, QStringList{"Exercise 1: Broadcast"});
    }

    void anEdit_isSavedAndRun_andReplacesNoNewerVersion() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString file = writeScript("dist.barrier()\n");
        runFile(file);
        QVERIFY(showsResult());
        editor().setFocus();
        editor().moveCursor(QTextCursor::End);
        QTest::keyClicks(&editor(), "if True:");
        QTest::keyClick(&editor(), Qt::Key_Return);
        QTest::keyClicks(&editor(), "dist.recv(x)");
        window_->startRun();
        QTRY_VERIFY_WITH_TIMEOUT(picture().isVisible() && picture().bannerText().startsWith("Deadlock"),
                                 60'000);
        QVERIFY(contentOf(file).endsWith("if True:\n    dist.recv(x)"));

        QTest::keyClicks(&editor(), " # mine");
        writeScript("# theirs");
        QTest::keyClick(&editor(), Qt::Key_S, Qt::ControlModifier);
        QVERIFY(contentOf(file).endsWith("# theirs"));
        QVERIFY(contentOf(scripts_.filePath("script_2.py")).endsWith("# mine"));
        QTest::keyClicks(&editor(), ", unsaved");
        window_->document().setWorkers(3);
        QVERIFY(contentOf(scripts_.filePath("script_2_2.py")).endsWith("# mine, unsaved"));
    }

    void aShippedScript_isSavedAsACopy() {
        const QString shipped = sourcePath("resources/scripts/neighbours.py"), before = contentOf(shipped);
        const QByteArray home = qgetenv("HOME");
        qputenv("HOME", scripts_.path().toUtf8());
        const QString copy = ScriptOnDisk(shipped).save(before + "# changed").path;
        qputenv("HOME", home);
        QCOMPARE(contentOf(shipped), before);
        QVERIFY(copy.endsWith("/Rondo/neighbours_2.py") && contentOf(copy).endsWith("# changed"));
        QFile::remove(copy);
    }

    void trace_namesItsStraggler_andShowsAnEstimateBesideIt() {
        window_->openFile(sourcePath("resources/traces/slow-data-loader"));
        QVERIFY(showsResult());
        QVERIFY(picture().bannerText().startsWith("Rank 1 is a straggler"));
        QVERIFY(comesToShow(*window_, "DDP (inferred)"));
        QVERIFY(window_->store().messages().empty() && !window_->panels().curves()->isVisible());
        QCOMPARE(window_->panels().featured().name, "timeline");
        QVERIFY(window_->panels().get<BreakdownView>().isVisible());
        QCOMPARE(textProblems(window_->panels().get<TimelineView>()), QStringList());
        QVERIFY(clickOn(*window_, "Network"));
        QCOMPARE(textProblems(picture()), QStringList());
        QVERIFY(
            window_->panels().get<BreakdownView>().findChild<QTableWidget*>()->item(0, 0)->text().startsWith(
                "aten::"));
        QVERIFY(clickOn(*window_, "No straggler: 42% less time (estimate)"));
        QVERIFY(comesToShow(*window_, "By this estimate: B is"));
    }

    void tracesFromTheDialog_showTheirCpus_andOneStepTime() {
        SKIP_UNLESS_EXHAUSTIVE();
        // Each GPU waits 4 ms for its CPU. Rank 0 also waits 6 ms for the profiler of rank 1.
        QString names;
        for (const int rank : {0, 1}) {
            const auto event = [](const char* category, const char* name, int fromMs, int toMs) {
                return QString("{`ph`: `X`, `cat`: `%1`, `name`: `%2`, `ts`: %3e3, `dur`: %4e3}")
                    .arg(category, name)
                    .arg(fromMs)
                    .arg(toMs - fromMs);
            };
            const int start = 6 * rank;
            const QStringList events{event("user_annotation", "ProfilerStep#1", start, 13),
                                     event("kernel", "gemm", start, start + 1),
                                     event("kernel", "gemm", start + 5, start + 6),
                                     event("kernel", "ncclKernel_AllReduce", start + 6, 13)};
            QFile file(scripts_.filePath(QString("rank%1.json").arg(rank)));
            QVERIFY(file.open(QIODevice::WriteOnly));
            file.write(("{`traceEvents`: [" + events.join(',') + "]}").toUtf8().replace('`', '"'));
            names += '"' + file.fileName() + "\" ";
        }
        const WorksheetDialogs dialogs({}, names);
        window_->findChild<SettingsFiles*>()->openByDialog();
        QVERIFY(showsResult());
        QCOMPARE(outsideReportOf(window_->store())->stepSeconds, 0.007);
        auto& timeline = window_->panels().get<TimelineView>();
        QStringList texts;
        for (const PaintedText& painted : TextRecorder::record(timeline)) texts << painted.text.simplified();
        QCOMPARE(texts.count("CPU"), 2);
        QVERIFY2(texts.contains("Step 1 · 7 ms") && texts.contains("10 ms"), qPrintable(texts.join('|')));
        QCOMPARE(textProblems(timeline), QStringList());

        window_->document().change("workers", 3, false);
        QTRY_VERIFY(picture().isVisible() && timeline.isVisible());
    }

    void severalDroppedTraces_openAsOneJob() {
        SKIP_UNLESS_EXHAUSTIVE();
        QList<QUrl> urls;
        for (const char* file :
             {"record.py", "slow-data-loader/rank1.json.gz", "slow-data-loader/rank2.json.gz"})
            urls << QUrl::fromLocalFile(QString(sourcePath("resources/traces/")) + file);
        QMimeData files;
        files.setUrls(urls);
        QDragEnterEvent enter({600, 300}, Qt::CopyAction, &files, Qt::LeftButton, {});
        QCoreApplication::sendEvent(window_.get(), &enter);
        QVERIFY(enter.isAccepted());
        QDropEvent drop({600, 300}, Qt::CopyAction, &files, Qt::LeftButton, {});
        QCoreApplication::sendEvent(window_.get(), &drop);
        QVERIFY(showsResult());
        QVERIFY((outsideReportOf(window_->store())->ranks == std::vector{1, 2}));
    }

    void aScriptOnThisPc_isShownLive_andThenSimulatedBesideIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        // It goes on until the window has shown it, which a simulated run does not wait for.
        runFile(writeScript(R"(import os, time
model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(64, 64))
optimiser = torch.optim.SGD(model.parameters(), lr=0.1)
for step in range(12):
    while step == 8 and "RONDO_WATCH" in os.environ and not os.path.exists(__file__ + ".seen"): time.sleep(0.01)
    model(torch.ones(32, 64)).square().mean().backward()
    optimiser.step())"));
        QVERIFY(showsResult());
        QVERIFY(clickOn(*window_->findChild<QWidget*>("formCard"), "Cluster"));
        for (SettingEditor* editor : window_->findChild<ScriptForm*>()->findChildren<SettingEditor*>())
            if (editor->path() == "workers") Q_EMIT editor->edited("workers", 2, false);
        QVERIFY(clickOn(*window_->findChild<ScriptForm*>(), "This PC"));
        window_->startRun();
        const RunStore& store = window_->store();
        QTRY_VERIFY_WITH_TIMEOUT(store.spec().origin == RunOrigin::Live && store.steps().size() == 8, 90'000);
        QVERIFY(!store.over() && !store.lanes().empty() && store.messages().empty());
        QTRY_VERIFY(window_->panels().curves()->isVisible() &&
                    window_->panels().get<TimelineView>().isVisible());
        QVERIFY(QFile::copy(scripts_.filePath("script.py"), scripts_.filePath("script.py.seen")));
        QTRY_VERIFY_WITH_TIMEOUT(store.ended(), 60'000);
        QCOMPARE(store.result()->steps, 12);
        QVERIFY(clickOn(*window_, "Simulate with the measured speed"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->messages().text().contains("has the measured speed"), 60'000);
        QVERIFY(window_->findChild<SideBySide*>());
        QVERIFY(store.spec().workers == 2 && store.spec().cluster.link.latencyUs == 0);
    }

    void aFolderOfRecords_showsItsHang_andGivesWayToTheForm() {
        window_->openFile(sourcePath("tests/outside/released/records-1"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().over() && window_->findChild<SourceView*>()->isVisible(),
                                 60'000);
        QVERIFY(picture().bannerText().startsWith("Mismatch"));
        QTRY_COMPARE(editor().marks().size(), std::size_t{2});
        QVERIFY(editor().isReadOnly());
        QTRY_COMPARE(textProblems(*window_).join('\n'), QString());
        window_->document().setWorkers(3);
        QVERIFY(window_->setup().isVisible() && !window_->store().hasRun());
    }

    void aWatchedJob_showsItsStepTime_andWhoPaused() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString records = scripts_.filePath("paused");
        const char* const plant =
            "import random, sys, watch_records as w; w.plant_delay(sys.argv[1], random.Random(1), "
            "w.Cause('periodic', 1, w.watch.LOAD, 0.6, 420, 2, False), 100, 50)";
        QProcess writer;
        writer.setWorkingDirectory(sourcePath("tests/outside"));
        writer.start("/usr/bin/python3", {"-B", "-c", plant, records});
        QVERIFY(writer.waitForFinished() && writer.exitCode() == 0);
        window_->openFile(records);
        const CurvePlot& plot = window_->panels().get<CurvePlot>();
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().over() && plot.isVisible(), 60'000);
        const QRegularExpression pause("ank 1.*data loading");
        QTRY_COMPARE(plot.canvas().accessibleDescription().count(pause), 4);
        QVERIFY(plot.canvas().accessibleDescription().contains("Step time"));
        const auto* axis = plot.findChild<QComboBox*>();
        QCOMPARE(QStringList({axis->itemText(0), axis->itemText(1), axis->itemText(2)}),
                 QStringList({"Steps", "Seconds", ""}));
        QTRY_COMPARE(textProblems(*window_).join('\n'), QString());
    }

    void missingScript_leavesTheFormInPlace() {
        window_->openFile(scripts_.filePath("missing.py"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->messages().text().contains("missing.py"), 60'000);
        QVERIFY(window_->setup().isVisible());
        QCOMPARE(window_->controller().recordings().newestFirst(), QStringList());
    }
};

RONDO_TEST(TestOwnCode)

}  // namespace tst_own_code

#include "tst_own_code.moc"
