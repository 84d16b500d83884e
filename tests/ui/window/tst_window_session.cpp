// The window's session, and files that changed since it was closed.
#include <QAction>
#include <QApplication>
#include <QFileDialog>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMessageBox>
#include <QPushButton>
#include <QSignalSpy>
#include <QStatusBar>
#include <QTest>
#include <QTimer>

#include "engine/base/version.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/charts/update_view.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"

namespace tst_window_session {

using namespace rondo;
using namespace rondo::ui;

namespace {

std::string settingsWithBatch(int batch) {
    return R"({"name": "Mine", "stop": {"steps": 5}, "batch": )" + std::to_string(batch) + "}";
}

}  // namespace

class TestWindowSession final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() { folder_ = std::make_unique<test::WindowFolder>(); }

    void savedSettings_areReadFromDiskAgain() {
        leaveWith("mine.json", 8, {});
        folder_->write("mine.json", settingsWithBatch(99));
        auto window = folder_->open();
        QCOMPARE(window->document().validSpec().batch, 99);
        QVERIFY(!window->document().dirty() && !window->document().undoStack().canUndo());
        QCOMPARE(window->messages().count(), 0);
    }

    void sessionOfRelease08_opens_andThenNamesItsWriter() {
        QVERIFY(QFile::copy(test::sourcePath("tests/outside/released/0.8/session.ini"),
                            folder_->path("session.ini")));
        auto window = folder_->open();
        const RunSpec& spec = window->document().readable().spec();
        QCOMPARE(spec.name, "Rain");
        QCOMPARE(spec.cluster.sites.at(0).workers, (std::vector<std::int64_t>{1, 2}));
        window->close();
        window.reset();
        QCOMPARE(folder_->session().text(kVersionKey).toStdString(), programVersion());
    }

    void unsavedSettings_stay_andAChangedFileIsReported_data() {
        QTest::addColumn<bool>("changed");
        QTest::newRow("file changed") << true;
        QTest::newRow("file as it was") << false;
    }
    void unsavedSettings_stay_andAChangedFileIsReported() {
        QFETCH(bool, changed);
        leaveWith("mine.json", 8, 16);
        if (changed) folder_->write("mine.json", settingsWithBatch(99));
        auto window = folder_->open();
        QCOMPARE(window->document().validSpec().batch, 16);
        QVERIFY(window->document().dirty());
        QCOMPARE(window->messages().count(), changed ? 1 : 0);
        QCOMPARE(window->messages().text().contains("mine.json was changed"), changed);
    }

    void removedSettings_areShownUnsaved() {
        const QString file = leaveWith("mine.json", 8, {});
        QVERIFY(QFile::remove(file));
        auto window = folder_->open();
        QCOMPARE(window->document().validSpec().batch, 8);
        QVERIFY(window->document().dirty());
        QVERIFY(window->messages().text().contains("can no longer be read"));
    }

    void recordingThatCantBeShown_isReportedOnce_data() {
        QTest::addColumn<QByteArray>("bytes");
        RunEnded failed;
        failed.state = RunState::Failed;
        failed.report = R"({"status":"failed","error":"no such folder"})";
        QTest::newRow("failed before it began") << QByteArray::fromStdString(test::streamOf({failed}));
        QTest::newRow("empty") << QByteArray();
        QTest::newRow("not a recording") << QByteArray("hello");
    }
    void recordingThatCantBeShown_isReportedOnce() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QByteArray, bytes);
        folder_->session().keepRecording(folder_->write("last.rondo", bytes.toStdString()));
        {
            auto window = folder_->open();
            QTRY_VERIFY(window->messages().text().contains("last.rondo"));
            QVERIFY(!window->store().hasRun());
        }
        QVERIFY(folder_->session().recording().isEmpty());
        auto window = folder_->open();
        QCOMPARE(window->messages().count(), 0);
    }

    void fileGiven_leavesTheRecordingOfLastTimeAlone() {
        folder_->session().keepRecording(folder_->write("last.rondo", test::streamOf(test::madeRun(12))));
        auto window = folder_->open(false);
        window->openFile(folder_->write("mine.json", settingsWithBatch(8)));
        RecordingLoader later;
        QSignalSpy loaded(&later, &RecordingLoader::loaded);
        later.load(folder_->write("other.rondo", test::streamOf(test::madeRun(2000))));
        QTRY_COMPARE(loaded.count(), 1);
        QVERIFY(!window->store().hasRun());
    }

    void fileGivenAtTheStart_setsUnsavedSettingsAsideWithoutAsking_data() {
        QTest::addColumn<bool>("start");
        QTest::newRow("opened") << false;
        QTest::newRow("started") << true;
    }
    void fileGivenAtTheStart_setsUnsavedSettingsAsideWithoutAsking() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(bool, start);
        leaveWith("mine.json", 8, 16);
        const QString other = folder_->write("other.json", settingsWithBatch(64));
        {
            auto window = folder_->open(false);
            window->openFirst(other, start);  // a question would never be answered
            if (start) window->startRun();
            QCOMPARE(window->document().validSpec().batch, 64);
            QVERIFY2(window->messages().text().contains("mine.json had unsaved changes"),
                     qPrintable(window->messages().text()));
            window->close();
        }
        auto window = folder_->open(false);
        QCOMPARE(window->document().validSpec().batch, 64);
        QVERIFY(chooseRecent(*window, "mine.json (unsaved)"));
        QCOMPARE(window->document().validSpec().batch, 16);
        QVERIFY(window->document().dirty() && window->document().file().endsWith("mine.json"));
        QVERIFY(!chooseRecent(*window, "mine.json (unsaved)"));
    }

    void presetGivenAtTheStart_opensAsFromTheMenu_withoutAsking_data() {
        QTest::addColumn<bool>("file");
        QTest::newRow("after a changed file") << true;
        QTest::newRow("after a changed preset") << false;
    }
    void presetGivenAtTheStart_opensAsFromTheMenu_withoutAsking() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(bool, file);
        leaveWith("mine.json", 8, 16);
        auto window = folder_->open(false);
        if (!file) window->document().load(RunSpec{.name = "Changed"});
        if (!file) window->document().change("batch", 16, false);
        const QString before = window->document().text();
        window->openFirst(test::sourcePath("resources/runs/gossip-ring.json"));
        // Saving asks for a name, instead of replacing the preset.
        QVERIFY(window->document().file().isEmpty() && !window->document().dirty());
        QVERIFY(std::holds_alternative<GossipAlgorithm>(window->document().validSpec().algorithm));
        QCOMPARE(window->messages().text().contains("mine.json had unsaved changes"), file);
        window->messages().dismissAll();
        QVERIFY(!window->findChild<PresetHint*>()->text().isEmpty());
        QVERIFY(chooseRecent(*window, file ? "mine.json (unsaved)" : "Changed (unsaved)"));
        QCOMPARE(window->document().text(), before);
    }

    void recordingGivenAtTheStart_setsUnsavedSettingsAside() {
        leaveWith("mine.json", 8, 16);
        auto window = folder_->open(false);
        window->openFirst(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QVERIFY(window->document().validSpec() == window->store().spec());
        QVERIFY(chooseRecent(*window, "mine.json (unsaved)"));
        QCOMPARE(window->document().validSpec().batch, 16);
        QVERIFY(window->document().dirty());
    }

    void recordingOfLastTime_leavesTheSettingsAlone() {
        {
            auto window = folder_->open(false);
            window->openFile(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
            QTRY_VERIFY(window->store().over());
            window->document().change("batch", 16, false);
            window->close();
        }
        auto window = folder_->open();
        QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QCOMPARE(window->document().validSpec().batch, 16);
    }

    void secretOfLiars_isRemembered() {
        const auto toggle = [](MainWindow& window) {
            for (const QMenu* menu : window.findChildren<QMenu*>())
                for (QAction* action : menu->actions())
                    if (action->text().contains("Hide Byzantine")) action->trigger();
        };
        const auto sentenceOf = [](MainWindow& window) {
            window.store().apply(test::madeLiars());
            return window.findChild<UpdateView*>()->words();
        };
        {
            auto window = folder_->open(false);
            QVERIFY(sentenceOf(*window).startsWith("3 of 4 attackers found"));
            toggle(*window);
            QVERIFY(sentenceOf(*window).endsWith("Attackers are hidden."));
        }
        auto window = folder_->open(false);
        QVERIFY(sentenceOf(*window).endsWith("Attackers are hidden."));
        RunSpec spec;
        spec.algorithm = FederatedAlgorithm{};
        window->document().load(spec);
        QVERIFY(!window->setup().editor("attack.kind") && window->setup().editor("defence.kind"));
        toggle(*window);
        QVERIFY(window->setup().editor("attack.kind"));
    }

    void sessionThatKeepsNothing_leavesTheFileAsItWas() {
        leaveWith("mine.json", 8, 16);
        const QByteArray before = folder_->read("session.ini");
        Session session(folder_->path("session.ini"), Session::Keeps::Nothing);
        session.keep("lab/right", 0.5);
        session.keepTheme("dark");
        session.flush();
        QCOMPARE(session.theme(), QString("dark"));
        QVERIFY(session.settings()->dirty);
        QCOMPARE(folder_->read("session.ini"), before);
    }

    void runOnTheScreen_isShownAgain_data() {
        QTest::addColumn<bool>("cleared");
        QTest::newRow("a recording") << false;
        QTest::newRow("nothing any more") << true;
    }
    void runOnTheScreen_isShownAgain() {
        QFETCH(bool, cleared);
        {
            auto window = folder_->open(false);
            window->openFile(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
            QTRY_VERIFY(!window->store().report().isEmpty());
            QTRY_VERIFY(window->statusBar()->currentMessage().startsWith("Opened run.rondo."));
            if (cleared) window->controller().clear();
            window->close();
        }
        auto window = folder_->open();
        window->show();
        RecordingLoader later;  // a longer recording: once it is read, the window's is too
        QSignalSpy loaded(&later, &RecordingLoader::loaded);
        later.load(folder_->write("other.rondo", test::streamOf(test::madeRun(2000))));
        QTRY_COMPARE(loaded.count(), 1);
        if (cleared)
            QCOMPARE(window->topBar().status(), QString("Ready"));
        else
            QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QCOMPARE(window->statusBar()->currentMessage(), QString());
    }

    void recording_keepsItsSettings_afterItsTableHasGainedAClient() {
        const auto writeTable = [this](int clients) {
            std::string text = "site,age,label\n";
            for (int row = 0; row < 120; ++row)
                text += "site" + std::to_string(row % clients) + ',' + std::to_string(row % 17) +
                        (row < 60 ? ",ill\n" : ",well\n");
            return folder_->write("visits.csv", text).toStdString();
        };
        const std::string quotedPath = '"' + writeTable(3) + '"';
        const std::string settings = R"({"data": {"kind": "csv", "path": )" + quotedPath + R"(},
            "model": {"kind": "logistic"}, "batch": 4, "split": {"kind": "column", "column": "site"},
            "algorithm": {"kind": "federated", "clients": 3, "fraction": 1}, "stop": {"rounds": 12}})";
        QVERIFY(parseRunSpec(settings));
        writeTable(12);
        QVERIFY(!parseRunSpec(settings));
        std::vector<Event> events = test::madeRun(12);
        std::get<RunStarted>(events.front()).spec = settings;

        auto window = folder_->open(false);
        window->openFile(folder_->write("run.rondo", test::streamOf(events)));
        QTRY_VERIFY(!window->store().report().isEmpty());
        QVERIFY(clientsOf(window->store().spec()));
        QCOMPARE(clientsOf(window->store().spec())->clients, 3);
        QVERIFY(window->store().resolved().data().clientNames.empty());
    }

    void saving_isConfirmedByAToast() {
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        window->openFile(folder_->write("mine.json", settingsWithBatch(8)));
        window->document().change("batch", 16, false);
        QTest::keyClick(window.get(), Qt::Key_S, Qt::ControlModifier);
        QVERIFY(!window->document().dirty());
        QCOMPARE(window->statusBar()->currentMessage(), QString("Saved mine.json."));
    }

    void openedFile_isTakenBackByOneUndo() {
        auto window = folder_->open(false);
        QVERIFY(!window->document().undoStack().canUndo());
        window->document().change("batch", 77, false);  // of a preset: no question is asked
        window->openFile(folder_->write("mine.json", settingsWithBatch(8)));
        QCOMPARE(window->document().validSpec().batch, 8);
        window->document().undoStack().undo();
        QCOMPARE(window->document().validSpec().batch, 77);
        QVERIFY(window->document().file().isEmpty());
    }

    void undoBackToASavedFile_isNoChangeByAnotherProgram() {
        {
            auto window = folder_->open(false);
            window->openFile(folder_->write("mine.json", settingsWithBatch(8)));
            window->document().load(RunSpec{});
            window->document().undoStack().undo();
            window->close();
        }
        auto window = folder_->open(false);
        QVERIFY(window->document().file().endsWith("mine.json"));
        QCOMPARE(window->messages().count(), 0);
    }

    void failedBeforeItBegan_isInTheStatus() {
        folder_->session().keepRecording(folder_->write("last.rondo", test::streamOf(test::madeRun(1))));
        auto window = folder_->open(false);
        QCOMPARE(window->topBar().status(), QString("Ready"));
        RunEnded failed;
        failed.state = RunState::Failed;
        failed.report = R"({"status":"failed","error":"data.path: no such folder"})";
        window->store().apply(std::vector<Event>{failed});
        QCOMPARE(window->topBar().status(), QString("Failed: data.path: no such folder"));
    }

    void saveAs_addsTheSuffixBeforeItAsks() {
        const std::string others = settingsWithBatch(99);
        folder_->write("taken.json", others);
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        bool asked = false;
        QTimer answer;
        connect(&answer, &QTimer::timeout, this, [&] {
            auto* open = QApplication::activeModalWidget();
            if (auto* question = qobject_cast<QMessageBox*>(open)) {
                asked = true;
                question->button(QMessageBox::No)->click();
            } else if (auto* dialog = qobject_cast<QFileDialog*>(open)) {
                if (asked) return dialog->reject();
                dialog->setDirectory(folder_->path({}));
                dialog->findChild<QLineEdit*>()->setText("taken");
                QMetaObject::invokeMethod(dialog, "accept", Qt::QueuedConnection);
            }
        });
        answer.start(0);
        QTest::keyClick(window.get(), Qt::Key_S, Qt::ControlModifier | Qt::ShiftModifier);
        QVERIFY(asked);
        QCOMPARE(folder_->read("taken.json"), QByteArray::fromStdString(others));
    }

    void saveAs_beginsInAFolderThatIsThere() {
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        window->document().change("name", "A/B", false);
        QString place, name;
        QTimer::singleShot(0, this, [&] {
            auto* dialog = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
            if (!dialog) return;
            place = dialog->directory().absolutePath();
            name = dialog->findChild<QLineEdit*>()->text();
            dialog->reject();
        });
        QTest::keyClick(window.get(), Qt::Key_S, Qt::ControlModifier | Qt::ShiftModifier);
        QVERIFY(place != "/" && QFileInfo(place).isDir());
        QCOMPARE(name, QString("A_B.json"));
    }

  private:
    static bool chooseRecent(MainWindow& window, const QString& text) {
        for (QMenu* menu : window.findChildren<QMenu*>()) {
            if (menu->title() != "Open &recent") continue;
            Q_EMIT menu->aboutToShow();
            for (QAction* entry : menu->actions())
                if (entry->text() == text) return entry->trigger(), true;
        }
        return false;
    }
    /// A session that had a file open, with an unsaved change of it or none.
    QString leaveWith(const QString& name, int saved, std::optional<int> unsaved) {
        const QString file = folder_->write(name, settingsWithBatch(saved));
        auto window = folder_->open(false);
        window->openFile(file);
        if (unsaved) window->document().change("batch", *unsaved, false);
        window->close();
        return file;
    }
    std::unique_ptr<test::WindowFolder> folder_;
};

RONDO_TEST(TestWindowSession)

}  // namespace tst_window_session

#include "tst_window_session.moc"
