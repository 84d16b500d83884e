// The Cluster place, operated as a user does.
#include <QComboBox>
#include <QDropEvent>
#include <QMenuBar>
#include <QMessageBox>
#include <QMimeData>
#include <QSignalSpy>
#include <QTabBar>
#include <QTableWidget>
#include <QTimer>
#include <set>

#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/simulation/simulate_jobs.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/cluster_window.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/worksheet_dialogs.h"
#include "ui/pages/shared_cluster/job_list.h"
#include "ui/pages/shared_cluster/trace_dialog.h"
#include "ui/pages/shared_cluster/views/machines_view.h"
#include "ui/run/form/setting_editor.h"
#include "ui/views/panels/metrics_row.h"

namespace tst_cluster_page {

using namespace rondo;
using namespace rondo::ui;
using test::clickOn;

class TestClusterPage final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

    ClusterPlace& cluster() const { return window_->cluster(); }
    ClusterPage& page() const { return cluster().page(); }
    void openExample(const QString& name) const {
        window_->openFirst(test::sourcePath("resources/jobs/") + name + ".json");
        QVERIFY(test::settles(cluster()));
    }
    const JobsOutcome& outcome() const {
        if (!test::settles(cluster()) || !cluster().simulator().current()) qFatal("no result");
        return cluster().focus().index()->outcome();
    }
    QString metrics() const { return page().findChild<MetricsRow*>()->words().simplified(); }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}) const {
        QTest::keyClick(window_->focusWidget() ? window_->focusWidget() : window_.get(), key, modifiers);
    }
    void type(const QString& label, const QString& text) const {
        QCoreApplication::processEvents();
        for (QWidget* field : page().findChildren<QWidget*>()) {
            if (field->accessibleName() != label || !field->isVisible() || field->inherits("QSlider"))
                continue;
            field->setFocus();
            press(Qt::Key_A, Qt::ControlModifier);
            QTest::keyClicks(field, text);
            return press(Qt::Key_Return);
        }
        QFAIL(qPrintable("no field " + label));
    }
    QAction* fileEntry(const QString& text) const {
        QMenu* menu = window_->menuBar()->actions().constFirst()->menu();
        for (QMenu* inner : menu->findChildren<QMenu*>()) Q_EMIT inner->aboutToShow();
        for (QAction* entry : test::entriesOf(*menu))
            if (entry->text().remove('&') == text) return entry;
        qFatal("no entry %s", qPrintable(text));
    }
    void saveAs(const QString& entry, const QString& name) const {
        const test::WorksheetDialogs dialogs({}, folder_->path(name));
        fileEntry(entry)->trigger();
        QTRY_VERIFY(!folder_->read(name).isEmpty());
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        window_ = test::activeWindow(*folder_);
    }
    void cleanup() { window_.reset(); }

    void page_isBuiltOnFirstUse_andHomeLeadsToIt() {
        QVERIFY(!window_->findChild<ClusterPage*>());
        press(Qt::Key_K, Qt::ControlModifier);
        QTest::keyClicks(window_->topBar().search(), "Tiresias paper");
        QVERIFY(clickOn(*window_, "Scheduling policies"));
        QCOMPARE(window_->place(), Place::Cluster);
        QCOMPARE(page().tabs().tabText(page().tabs().currentIndex()), QString("Policies"));
        QVERIFY(test::comesToShow(page(), "Tiresias"));
        QVERIFY(window_->windowTitle().startsWith("Scheduling policies"));
        window_->showPlace(Place::Lab);
        QVERIFY(window_->windowTitle().startsWith(window_->document().name()));
    }

    void keysAndMenus_actOnThePlaceThatIsShown() {
        window_->document().setWorkers(3);
        openExample("scheduling");
        QVERIFY(clickOn(page(), "FIFO"));
        QCOMPARE(outcome().meanCompletionSeconds, 28.0 / 3);
        QVERIFY(metrics().contains("9.33 s"));
        press(Qt::Key_R);
        for (const double event : {2, 10, 16}) {
            press(Qt::Key_N);
            QCOMPARE(cluster().focus().cursor(), event);
        }
        press(Qt::Key_Space);
        QVERIFY(cluster().playback().playing());
        QTRY_VERIFY(cluster().focus().cursor() > 0 && cluster().focus().cursor() < 16);
        press(Qt::Key_Space);
        QVERIFY(!cluster().playback().playing());
        QCOMPARE(window_->controller().source(), RunController::Source::None);

        press(Qt::Key_Z, Qt::ControlModifier);
        QCOMPARE(outcome().meanCompletionSeconds, 35.0 / 3);
        QCOMPARE(window_->document().validSpec().workers, 3);
        press(Qt::Key_3, Qt::AltModifier);
        press(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(window_->document().validSpec().workers != 3);
        QSignalSpy run(&window_->controller(), &RunController::stateChanged);
        press(Qt::Key_Space);
        QVERIFY(!run.isEmpty() && !cluster().playback().playing());
    }

    void shiftingAJob_removesTheInterference() {
        openExample("shared-link");
        QCOMPARE(qRound(*outcome().jobs[0].stepSeconds * 1000), 260);
        QVERIFY(clickOn(page(), "Jobs"));
        QCoreApplication::processEvents();
        auto* list = page().findChild<JobList*>();
        QTest::mouseClick(list->viewport(), Qt::LeftButton, {},
                          list->visualRect(list->model()->index(1, 0)).center());
        QCOMPARE(cluster().focus().selectedJob(), 1);
        type("Arrival", "80 ms");
        QCOMPARE(qRound(*outcome().jobs[0].stepSeconds * 1000), 180);
    }

    void draggingAWorker_showsTheCostAndBreakEvenPoint() {
        openExample("shared-link");
        press(Qt::Key_R);
        auto* machines = page().findChild<MachinesView*>();
        const QPoint from = machines->picture().deviceRect(2).center().toPoint();
        const QPoint to = machines->picture().deviceRect(1).center().toPoint();
        QTest::mousePress(machines, Qt::LeftButton, {}, from);
        QTest::mouseMove(machines, to);
        QTest::mouseRelease(machines, Qt::LeftButton, {}, to);
        QTRY_VERIFY(
            test::labelsOf(page()).simplified().contains("Cost 1.24 s; pays off after 9 steps; 100 remain."));
        test::keepPicture(*window_, "cluster-dragged");
        Q_EMIT machines->moveRequested(0, 0, 0);
        QVERIFY(test::comesToShow(page(), "Move 2 was not made"));
        cluster().focus().setCursor(5);
        Q_EMIT machines->failureRequested(0);
        QCOMPARE(outcome().history.failures, (std::vector<MachineFailure>{{timeOf(5), 0}}));

        cluster().document().removeJob(0);
        QVERIFY(cluster().document().common().migration.moves.empty());
    }

    void invalidSettings_nameTheirPlace_andShowNoResult() {
        openExample("scheduling");
        QVERIFY(clickOn(page(), "Jobs"));
        for (const char* devices : {"3", "-1", "many"}) {
            type("Devices", devices);
            QVERIFY(test::comesToShow(page(), "Short, Devices: "));
            QVERIFY(!metrics().contains("11.7") && !fileEntry("Jobs as CSV…")->isEnabled());
            QCOMPARE(test::textProblems(*window_), QStringList());
            test::keepPicture(*window_, QString("cluster-invalid-") + devices);
        }
        for (int i = 0; i < 3; ++i) press(Qt::Key_Z, Qt::ControlModifier);
        QCOMPARE(outcome().meanCompletionSeconds, 35.0 / 3);
        QVERIFY(!cluster().document().dirty());
    }

    void everySetting_hasAnEditor() {
        openExample("interrupted-training");
        std::set<std::string> reached{"name",
                                      "scheduler.kind",
                                      "scheduler.placement",
                                      "cluster.sharing",
                                      "jobs.0.arrival_seconds",
                                      "jobs.0.run",
                                      "jobs.0.seconds"};
        for (const char* section : {"Jobs", "Scheduler", "Machines", "Migration", "Fault tolerance"}) {
            QVERIFY(clickOn(page(), section));
            if (section == QByteArray("Machines")) QVERIFY(clickOn(page(), "Add to Other machines"));
            QVERIFY(test::settles(cluster()));
            for (const SettingEditor* editor : page().findChildren<SettingEditor*>())
                if (editor->isVisible()) reached.insert(editor->path());
            QCOMPARE(test::textProblems(*window_), QStringList());
            test::keepPicture(*window_, QString("cluster-form-") + section);
            QVERIFY(clickOn(page(), "Back to the main settings"));
        }
        for (const auto& rows : {cluster().document().commonRows(), cluster().document().jobRows(0)})
            for (const FormRow& row : rows)
                QVERIFY2(row.editor == FormRow::Editor::Heading || reached.contains(row.path),
                         row.path.c_str());
    }

    void aJob_canBeTheLabsRun_andTheLatestEditWins() {
        window_->showPlace(Place::Cluster);
        fileEntry("New cluster")->trigger();
        QVERIFY(clickOn(page(), "Jobs") && clickOn(page(), "Add a copy of the selected job"));
        auto* workload = page().findChild<QComboBox*>();
        Q_EMIT workload->activated(workload->findText("The Lab's current settings"));
        for (const int machines : {9, 1, 3}) cluster().document().change("cluster.machines", machines);
        const JobsOutcome shown = outcome();
        QVERIFY(shown ==
                simulateJobs(cluster().document().settings().assembled(), {.history = true})->outcome);
        QVERIFY(shown.jobs.size() == 4 && shown.jobs[3].stepSeconds);
    }

    void editingOneOfManyJobs_copiesNoOther() {
        JobsSpec spec;
        spec.jobs.resize(100'000);
        ClusterDocument document;
        document.load(ClusterSettings(std::move(spec)), {});
        const JobSpec* untouched = &document.job(7);
        document.change("jobs.99999.seconds", 5);
        QVERIFY(&document.job(7) == untouched && document.job(99'999).seconds == 5);
    }

    void files_areSavedAndOpened_andARecordingIsNotSimulated() {
        openExample("scheduling");
        QVERIFY(clickOn(page(), "SRTF") && window_->isWindowModified());
        const JobsOutcome simulated = outcome();
        saveAs("Save cluster as…", "mine.json");
        QVERIFY(!window_->isWindowModified());
        QVERIFY(*jobsSpecFrom(*loadJobsJson(folder_->path("mine.json").toStdString())) ==
                cluster().document().settings().assembled());
        saveAs("Jobs as CSV…", "jobs.csv");
        QVERIFY(folder_->read("jobs.csv").contains("Narrow"));
        saveAs("Save image…", "image.svg");
        QVERIFY(folder_->read("image.svg").contains("SRTF"));
        saveAs("Save recording as…", "mine.rondo");

        const std::string file = folder_->path("mine.rondo").toStdString();
        SimulatedJobs recorded = *readJobsRecording(file);
        QVERIFY(recorded.outcome == simulated);
        recorded.outcome.meanCompletionSeconds = 7;
        QVERIFY(writeJobsRecording(file, recorded).empty());
        window_->showPlace(Place::Lab);
        window_->openFile(folder_->path("mine.rondo"));
        QTRY_COMPARE(window_->place(), Place::Cluster);
        QCOMPARE(outcome().meanCompletionSeconds, 7.0);
        QVERIFY(clickOn(page(), "Spread"));
        QCOMPARE(outcome().meanCompletionSeconds, simulated.meanCompletionSeconds);
    }

    void aJobTrace_opensWithItsGuessesShown_andOtherColumnsCanBeChosen() {
        const auto drop = [this](const QString& name, const QByteArray& text) {
            QFile file(folder_->path(name));
            QVERIFY(file.open(QIODevice::WriteOnly) && file.write(text) > 0 && file.flush());
            QMimeData data;
            data.setUrls({QUrl::fromLocalFile(file.fileName())});
            QDragEnterEvent enter({5, 5}, Qt::CopyAction, &data, Qt::LeftButton, {});
            QDropEvent event({5, 5}, Qt::CopyAction, &data, Qt::LeftButton, {});
            QCoreApplication::sendEvent(window_.get(), &enter);
            QCoreApplication::sendEvent(window_.get(), &event);
        };
        drop("trace.csv", "submit,gpus,duration\n50,4,100\n60,2,50\n70,0,5\n");
        QTRY_COMPARE(window_->place(), Place::Cluster);
        QCOMPARE(outcome().meanCompletionSeconds, 75.0);
        QVERIFY(window_->messages().text().contains("devices from gpus"));
        QVERIFY(cluster().document().file().isEmpty() && fileEntry("Trace columns…")->isEnabled());

        // Here, even a table whose columns are unknown is taken for jobs.
        drop("own.csv", "submit,cards,duration\n0,3,10\n");
        QTRY_VERIFY(window_->messages().text().contains("the number of GPUs"));
        QCOMPARE(cluster().document().jobCount(), 2);
        QVERIFY(clickOn(window_->messages(), "Choose columns…"));
        QTRY_VERIFY(window_->findChild<TraceDialog*>());
        auto* dialog = window_->findChild<TraceDialog*>();
        for (QComboBox* list : dialog->findChildren<QComboBox*>())
            if (list->accessibleName() == "Devices") list->setCurrentText("cards, such as 3");
        QVERIFY(clickOn(*dialog, "Read again"));
        QTRY_COMPARE(cluster().document().jobCount(), 1);
        QCOMPARE(cluster().document().job(0).devices, 3);
    }

    void unsavedEdits_areNeverLostSilently() {
        openExample("scheduling");
        type("Machines", "7");
        window_->close();
        window_.reset();
        window_ = test::activeWindow(*folder_);
        press(Qt::Key_5, Qt::AltModifier);
        QVERIFY(cluster().document().common().cluster.machines == 7 && window_->isWindowModified());
        QVERIFY(test::comesToShow(page(), "Tiresias"));

        fileEntry("Migration")->trigger();
        fileEntry("Scheduling policies (unsaved)")->trigger();
        QCOMPARE(cluster().document().common().cluster.machines, 7);

        saveAs("Save cluster as…", "mine.json");
        cluster().document().change("cluster.machines", 8);
        QTimer::singleShot(0,
                           [] { qobject_cast<QMessageBox*>(QApplication::activeModalWidget())->reject(); });
        fileEntry("Migration")->trigger();
        QCOMPARE(cluster().document().common().cluster.machines, 8);
    }

    void training_canBeStopped_andEndsWithTheUndisturbedWeights() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_.reset();
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = test::activeWindow(*folder_, true);
        openExample("interrupted-training");
        QTabBar* tabs = page().tabs().tabBar();
        QTest::mouseClick(tabs, Qt::LeftButton, {}, tabs->tabRect(tabs->count() - 1).center());
        QVERIFY(clickOn(page(), "Train") && clickOn(page(), "Stop training") && clickOn(page(), "Train"));
        const auto* table = page().findChild<QTableWidget*>();
        QTRY_VERIFY_WITH_TIMEOUT(table->item(1, 4)->text() == "Job A" || window_->messages().count() > 0,
                                 120'000);
        QCOMPARE(window_->messages().text(), QString());
        QVERIFY(table->item(0, 2)->text().toInt() >= 3 && table->item(1, 2)->text() == "0");
        QCOMPARE(test::textProblems(*window_), QStringList());
        test::keepPicture(*window_, "cluster-trained");
    }

    void everyExample_isLegible() {
        SKIP_UNLESS_EXHAUSTIVE();
        QStringList problems;
        for (const Theme* theme : {&Theme::light(), &Theme::dark(), &Theme::projector()}) {
            window_->setTheme(*theme);
            for (const Preset& example : findClusterExamples(test::sourcePath("resources"))) {
                cluster().files().openExample(example);
                for (const QSize size : {QSize(1366, 768), QSize(1920, 1080)}) {
                    window_->resize(size);
                    QVERIFY(test::settles(cluster()) && cluster().simulator().current());
                    const QString name = QString("cluster-%1-%2-%3")
                                             .arg(QFileInfo(example.file).baseName(), theme->name)
                                             .arg(size.width());
                    for (const QString& problem : test::textProblems(*window_))
                        problems << name + ": " + problem;
                    if (page().findChild<QLabel*>("clusterFinding")->text().isEmpty())
                        problems << name + ": no finding";
                    test::keepPicture(*window_, name);
                }
            }
        }
        QVERIFY2(problems.isEmpty(), qPrintable(problems.join('\n')));
    }
};

RONDO_TEST(TestClusterPage)

}  // namespace tst_cluster_page

#include "tst_cluster_page.moc"
