// Joining and watching a class from the window: input, messages and remembered values.
#include <QAction>
#include <QApplication>
#include <QCheckBox>
#include <QDialog>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QPointer>
#include <QPushButton>
#include <QSignalSpy>
#include <QSysInfo>
#include <QTest>
#include <QWidget>

#include "tests/support/places.h"
#include "tests/support/programs/fake_rondo_cli.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/speed_button.h"
#include "ui/views/classroom/join_card.h"
#include "ui/views/classroom/join_dialog.h"
#include "ui/views/classroom/join_words.h"
#include "ui/views/panels/message_bar.h"

namespace tst_join_dialog {

using namespace rondo;
using namespace rondo::ui;
using Role = JoinProcess::Role;

namespace {

QLineEdit* edit(QWidget& dialog, const char* name) {
    return dialog.findChild<QLineEdit*>(QLatin1String(name));
}

/// A window whose children are this very program (tests/support/programs/fake_rondo_cli.h).
std::unique_ptr<MainWindow> windowIn(const test::WindowFolder& folder) {
    auto window = std::make_unique<MainWindow>(
        MainWindow::Places{.engine = {QCoreApplication::applicationFilePath(), {"no-engine"}},
                           .resources = test::sourcePath("resources"),
                           .recordings = folder.path("recordings"),
                           .sessionFile = folder.path("session.ini")});
    window->resize(1366, 768);
    window->restoreSession(false);
    window->show();
    return window;
}

QAction* action(MainWindow& window, const QString& text) {
    for (QAction* one : window.actions())
        if (one->text().remove('&') == text) return one;
    return nullptr;
}

JoinCard& card(MainWindow& window, const char* name) {
    return *window.findChild<JoinCard*>(QLatin1String(name));
}

QPushButton* button(QWidget& in, const char* name) {
    return in.findChild<QPushButton*>(QLatin1String(name));
}

}  // namespace

class TestJoinDialog final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    // Words.

    void code_isJudgedWhileItIsTyped_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<bool>("plain");
        QTest::addColumn<Entry>("entry");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* name, const QString& typed, bool plain, Entry entry,
                            const QString& says) { QTest::newRow(name) << typed << plain << entry << says; };
        row("nothing", "", false, Entry::Incomplete, "never contain");
        row("half", "k7m", false, Entry::Incomplete, "3 more characters");
        row("nearly", "K7M-Q2", false, Entry::Incomplete, "1 more character");
        row("small, blanks", " k7m q2x ", false, Entry::Right, "K7M-Q2X");
        row("a zero", "K7M0", false, Entry::Wrong, "Contains 0");
        row("an umlaut", "K7Ü", false, Entry::Wrong, "letters and digits");
        row("long", "K7M-Q2X-ABCDE-FGHJK", false, Entry::Right, "K7M-Q2X-ABCDE-FGHJK");
        row("too long", "K7M-Q2X-ABCDE-FGHJK2", false, Entry::Wrong, "Too long");
        row("between", "K7M-Q2X-AB", false, Entry::Incomplete, "8 more characters");
        row("plain, short", "K7M-Q2X", true, Entry::Right, "K7M-Q2X");
        row("plain, long", "K7M-Q2X-ABCDE-FGHJK", true, Entry::Wrong, "six characters");
    }
    void code_isJudgedWhileItIsTyped() {
        QFETCH(QString, typed);
        QFETCH(bool, plain);
        QFETCH(Entry, entry);
        QFETCH(QString, says);
        const Judged judged = judgeCode(typed, plain);
        QVERIFY2(judged.words.contains(says), qPrintable(judged.words));
        QCOMPARE(judged.entry, entry);
    }

    void addressFingerprintAndName_areJudgedToo() {
        QCOMPARE(judgeAddress("").entry, Entry::Incomplete);
        QCOMPARE(judgeAddress("ws://").entry, Entry::Incomplete);
        QCOMPARE(judgeAddress("ftp://host").entry, Entry::Wrong);
        QCOMPARE(judgeAddress("ws://my host").entry, Entry::Wrong);
        QCOMPARE(judgeAddress(" ws://192.168.1.20:7077 ").entry, Entry::Right);
        QCOMPARE(judgeAddress("192.168.1.20").entry, Entry::Right);
        QCOMPARE(judgeAddress("Ws://192.168.1.20:7077").entry, Entry::Right);
        QCOMPARE(judgeFingerprint("12ab").entry, Entry::Incomplete);
        QCOMPARE(judgeFingerprint(QString(64, 'a')).entry, Entry::Right);
        QCOMPARE(judgeFingerprint(QString(65, 'a')).entry, Entry::Wrong);
        QCOMPARE(judgeFingerprint("/no/such/file").entry, Entry::Wrong);
        QCOMPARE(judgeFingerprint(QString(test::sourcePath()) + "/README.md").entry, Entry::Right);
        QCOMPARE(judgeFolder("").entry, Entry::Right);
        QCOMPARE(judgeFolder("/no/such/folder").entry, Entry::Wrong);
        QCOMPARE(judgeFolder(QString(test::sourcePath())).entry, Entry::Right);
        QCOMPARE(judgeName("Büro 7").entry, Entry::Right);
        QCOMPARE(judgeName(QString(33, QChar(0xfc))).entry, Entry::Wrong);  // 66 bytes
    }

    // The dialog.

    void codeInAnySpelling_isTakenByKeys() {
        JoinDialog dialog(Role::Worker, {}, Theme::light());
        dialog.show();
        QVERIFY(QTest::qWaitForWindowActive(&dialog));
        QCOMPARE(dialog.focusWidget(), edit(dialog, "joinAddress"));
        QTest::keyClicks(dialog.focusWidget(), "ws://192.168.1.20:7077");
        QVERIFY(!dialog.complete());
        QTest::keyClick(dialog.focusWidget(), Qt::Key_Tab);
        QCOMPARE(dialog.focusWidget(), edit(dialog, "joinCode"));
        QTest::keyClicks(dialog.focusWidget(), "k7m 0");
        QVERIFY(!dialog.complete());
        QVERIFY(edit(dialog, "joinCode")->property("fault").toBool());
        QTest::keyClick(dialog.focusWidget(), Qt::Key_Return);
        QVERIFY(dialog.isVisible());
        QTest::keyClick(dialog.focusWidget(), Qt::Key_Backspace);
        QTest::keyClicks(dialog.focusWidget(), "q2x");
        QVERIFY(dialog.complete());
        QVERIFY(!edit(dialog, "joinCode")->property("fault").toBool());
        const QSignalSpy submitted(&dialog, &JoinDialog::submitted);
        QTest::keyClick(dialog.focusWidget(), Qt::Key_Return);
        QVERIFY(submitted.count() == 1 && dialog.isVisible());
        QCOMPARE(dialog.place().code, QString("k7m q2x"));
        QCOMPARE(dialog.place().name, QSysInfo::machineHostName());
    }

    void votingPageAddress_isAccepted() {
        JoinDialog dialog(Role::Worker, {}, Theme::light());
        edit(dialog, "joinCode")->setText("K7M-Q2X-ABCDE-FGHJK");
        QTest::keyClicks(edit(dialog, "joinAddress"), "https://192.168.1.20:7077");
        QVERIFY(dialog.complete());
        QCOMPARE(dialog.place().address, QString("wss://192.168.1.20:7077"));
        edit(dialog, "joinAddress")->clear();
        QTest::keyClicks(edit(dialog, "joinAddress"), "http://[::1]:7077/#K7MQ2X");
        QVERIFY(dialog.complete());
        QCOMPARE(dialog.place().address, QString("ws://[::1]:7077"));
        QCOMPARE(dialog.place().code, QString("K7M-Q2X-ABCDE-FGHJK"));  // the page's code admits no worker
    }

    void fingerprint_isAskedForOfEncryptedHostsOnly() {
        JoinDialog dialog(Role::Worker, {"ws://host", "K7M-Q2X", QString(64, 'a'), {}, {}, true},
                          Theme::light());
        dialog.show();
        QVERIFY(!edit(dialog, "joinFingerprint")->isVisible());
        QVERIFY(dialog.complete() && dialog.place().fingerprint.isEmpty());
        dialog.findChild<QCheckBox*>("joinPlain")->click();
        QVERIFY(edit(dialog, "joinFingerprint")->isVisible());
        // The additional field takes no space from the others.
        for (const char* name : {"joinAddress", "joinCode", "joinFingerprint", "joinName"}) {
            QTRY_VERIFY2(edit(dialog, name)->height() >= edit(dialog, name)->sizeHint().height(), name);
            const auto* words = edit(dialog, name)->parentWidget()->findChild<QLabel*>();
            QTRY_VERIFY2(words->y() >= edit(dialog, name)->geometry().bottom(), name);
        }
        QVERIFY(dialog.complete());
        QCOMPARE(dialog.place().fingerprint, QString(64, 'a'));
        edit(dialog, "joinFingerprint")->clear();
        QVERIFY(dialog.complete() && !dialog.place().plain);
    }

    void lineOfTheHost_fillsAllFields() {
        JoinDialog dialog(Role::Worker, {}, Theme::light());
        edit(dialog, "joinAddress")->setText("rondo-cli worker --join ws://192.168.1.20:7077 --code K7M-Q2X");
        QVERIFY(dialog.complete());
        QCOMPARE(dialog.place().address, QString("ws://192.168.1.20:7077"));
        QCOMPARE(dialog.place().code, QString("K7M-Q2X"));
        QVERIFY(!dialog.place().plain);
        edit(dialog, "joinAddress")
            ->setText("rondo-cli worker --plain --join ws://192.168.1.20:7077 --code K7M-Q2X");
        QVERIFY(dialog.complete() && dialog.place().plain);
    }

    void viewer_isNotAskedForANameOrData() {
        JoinDialog dialog(Role::Viewer, {}, Theme::light());
        dialog.show();
        QVERIFY(!dialog.findChild<QLabel*>("joinTrouble")->isVisible());
        QVERIFY(!edit(dialog, "joinName")->isVisible() && !edit(dialog, "joinData")->isVisible());
    }

    // The window.

    void wrongCode_isAnErrorInTheDialog_andSuccessShowsTheClass() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->showPlace(Place::Home);
        action(*window, "Join a class…")->trigger();
        const QPointer<JoinDialog> dialog = window->findChild<JoinDialog*>();
        edit(*dialog, "joinAddress")->setText("wrong");
        edit(*dialog, "joinCode")->setText("K7M-Q2X");
        edit(*dialog, "joinName")->setText("Ada");
        QVERIFY(!test::labelsOf(*dialog).contains("✓"));
        QTest::mouseClick(button(*dialog, "joinAccept"), Qt::LeftButton);
        QVERIFY(test::labelsOf(*dialog).contains("Waiting for the host") && !dialog->complete());
        QVERIFY(test::comesToShow(*dialog, "Wrong code."));
        QVERIFY(edit(*dialog, "joinCode")->property("fault").toBool());
        QVERIFY(dialog->complete() && dialog->place().name == "Ada");
        QCOMPARE(test::textProblems(*dialog), QStringList());
        test::keepPicture(*dialog, "join-wrong");
        QVERIFY(window->place() == Place::Home && window->messages().count() == 0);
        edit(*dialog, "joinAddress")->setText("train");
        QTest::mouseClick(button(*dialog, "joinAccept"), Qt::LeftButton);
        QTRY_VERIFY(!dialog);
        QCOMPARE(window->place(), Place::Class);
        QVERIFY(test::comesToShow(*window, "Training as Worker 2 of 4"));
        QVERIFY(window->findChild<QWidget*>("studentStage")->isVisible());
    }

    void failedJoinFromTheCommandLine_staysInTheDialog_untilItIsCancelled() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->watch({"bad", "K7M-Q2X", {}, {}});
        auto* dialog = window->findChild<JoinDialog*>();
        QVERIFY(test::comesToShow(*dialog, "Could not join the class."));
        QCOMPARE(dialog->place().code, QString("K7M-Q2X"));
        edit(*dialog, "joinAddress")->setText("good");
        QTest::mouseClick(button(*dialog, "joinAccept"), Qt::LeftButton);
        QTest::keyClick(dialog, Qt::Key_Escape);
        QVERIFY(!window->controller().watching() && window->messages().count() == 0);
    }

    void joiningFromTheMenu_showsItsState_andRemembersAllButTheCode() {
        const test::WindowFolder folder;
        {
            const auto window = windowIn(folder);
            QVERIFY(!card(*window, "joinCard").isVisible());
            action(*window, "Join a class…")->trigger();
            auto* dialog = window->findChild<JoinDialog*>();
            QVERIFY(dialog);
            edit(*dialog, "joinAddress")->setText("train");
            edit(*dialog, "joinCode")->setText("K7M-Q2X");
            edit(*dialog, "joinName")->setText("desk 7");
            QTest::mouseClick(button(*dialog, "joinAccept"), Qt::LeftButton);
            QTRY_COMPARE(card(*window, "joinCard").detail(),
                         QString("Training as Worker 2 of 4 in “Welcome”."));
            QVERIFY(card(*window, "joinCard").isVisible());
            QVERIFY(card(*window, "joinCard").title().contains("in the class at train"));
            QTest::mouseClick(button(card(*window, "joinCard"), "leaveClass"), Qt::LeftButton);
            QVERIFY(window->worker().away());
            QVERIFY(!card(*window, "joinCard").isVisible());
            window->close();
        }
        QCOMPARE(folder.session().text("class/address"), QString("train"));
        QCOMPARE(folder.session().text("class/name"), QString("desk 7"));
        QVERIFY(!folder.read("session.ini").contains("K7M"));
        const auto window = windowIn(folder);
        action(*window, "Join a class…")->trigger();
        auto* dialog = window->findChild<JoinDialog*>();
        QCOMPARE(edit(*dialog, "joinAddress")->text(), QString("train"));
        QCOMPARE(edit(*dialog, "joinName")->text(), QString("desk 7"));
        QVERIFY(edit(*dialog, "joinCode")->text().isEmpty());
    }

    void folderOfOwnData_isTheWorkersAndIsRemembered() {
        const test::WindowFolder folder;
        const QString data = folder.path(".");
        {
            const auto window = windowIn(folder);
            window->join({"arguments", "K7M-Q2X", {}, "desk 7", data});
            QTRY_VERIFY(card(*window, "joinCard").title().contains("--data " + data));
            QTRY_COMPARE(window->controller().watcher().state(), JoinProcess::State::Joined);
            QVERIFY(!card(*window, "watchCard").title().contains("--data"));
        }
        const auto window = windowIn(folder);
        action(*window, "Join a class…")->trigger();
        QCOMPARE(edit(*window->findChild<JoinDialog*>(), "joinData")->text(), data);
    }

    void workerWithoutAPart_seesTheReason() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->join({"left", "K7M-Q2X", {}, "desk 7"});
        QTRY_COMPARE(card(*window, "joinCard").detail(),
                     QString("Waiting for the next run. Its own data: samples of 8×8."));
    }

    void killedWorker_isReported_andCanJoinAgain() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->join({"crash", "K7M-Q2X", {}, "desk 7"});
        QTRY_VERIFY(window->worker().away());
        JoinCard& shown = card(*window, "joinCard");
        QVERIFY2(shown.detail().contains("exited (signal 9, killed)"), qPrintable(shown.detail()));
        QTRY_VERIFY(!window->findChild<JoinDialog*>());
        QTest::mouseClick(button(shown, "joinAgain"), Qt::LeftButton);
        auto* dialog = window->findChild<JoinDialog*>();
        QVERIFY(dialog && dialog->complete());
        QCOMPARE(dialog->place().name, QString("desk 7"));
        edit(*dialog, "joinAddress")->setText("good");
        QTest::mouseClick(button(*dialog, "joinAccept"), Qt::LeftButton);
        QTRY_COMPARE(shown.detail(), QString("Waiting for the host to start a run."));
    }

    void transport_isGreyWithAReasonWhileAClassIsWatched() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->watch({"good", "K7M-Q2X", {}, {}});
        QTRY_COMPARE(window->store().steps().size(), std::size_t(4));
        for (const char* name : {"Pause", "Step", "Reset", "Replay"}) {
            const QAction* key = action(*window, name);
            QVERIFY2(key && !key->isEnabled(), name);
            QVERIFY2(key->toolTip().contains("only its host"), qPrintable(key->toolTip()));
        }
        QVERIFY(!window->topBar().speedButton()->isEnabled());
        QVERIFY(window->topBar().status().startsWith("Watching"));
        QVERIFY(action(*window, "Stop")->isEnabled());
        window->activateWindow();  // as a window manager does when the dialog closes
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        QTest::keyClick(window.get(), Qt::Key_Period, Qt::ControlModifier);
        QVERIFY(!window->controller().watching());
        QVERIFY(action(*window, "Run")->isEnabled());
        QVERIFY(!card(*window, "watchCard").isVisible());
        QCOMPARE(window->store().steps().size(), std::size_t(4));
    }

    void droppedSamples_areCountedOnTheCard() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->watch({"lossy", "K7M-Q2X", {}, {}});
        QTRY_VERIFY(card(*window, "watchCard").detail().contains("12 events of this run were dropped"));
    }

    void workerWatchesItsClass_withoutTypingTheCodeAgain() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->join({"good", "K7M-Q2X", {}, "desk 7"});
        QTRY_COMPARE(window->store().steps().size(), std::size_t(4));
        QPushButton* watch = button(card(*window, "joinCard"), "watchToo");
        QVERIFY(!watch->isVisible());
        window->controller().stop();
        QCOMPARE(window->worker().state(), JoinProcess::State::Joined);
        QTest::mouseClick(watch, Qt::LeftButton);
        QTRY_COMPARE(window->controller().watcher().state(), JoinProcess::State::Joined);
        QTest::mouseClick(button(card(*window, "joinCard"), "leaveClass"), Qt::LeftButton);
        QVERIFY(!window->controller().watching());
    }

    void lostConnection_isReportedInAnyPlace() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->join({"good", "K7M-Q2X", {}, "desk 7"});
        QTRY_COMPARE(window->place(), Place::Class);
        window->showPlace(Place::Home);
        window->worker().giveUp("It broke");
        QVERIFY(test::clickOn(window->messages(), "Show machines"));
        QTRY_VERIFY(card(*window, "joinCard").isVisible());
    }

    void lostConnection_isDialledByTheButton() {
        const test::WindowFolder folder;
        const auto window = windowIn(folder);
        window->watch({"drop?" + folder.path("been-there"), "K7M-Q2X", {}, {}});
        JoinCard& shown = card(*window, "watchCard");
        QTRY_VERIFY2(shown.detail().startsWith("Connection broke off."), qPrintable(shown.detail()));
        QTest::mouseClick(button(shown, "dialNow"), Qt::LeftButton);
        QTRY_COMPARE(window->store().steps().size(), std::size_t(7));
    }

    void closingTheWindow_endsTheChildren() {
        const test::WindowFolder folder;
        auto window = windowIn(folder);
        window->join({"good", "K7M-Q2X", {}, "desk 7"});
        window->watch({"good", "K7M-Q2X", {}, {}});
        QTRY_COMPARE(window->worker().state(), JoinProcess::State::Joined);
        QTRY_COMPARE(window->controller().watcher().state(), JoinProcess::State::Joined);
        const auto worker = static_cast<pid_t>(window->worker().pid());
        const auto viewer = static_cast<pid_t>(window->controller().watcher().pid());
        window->close();
        window.reset();
        QVERIFY(::kill(worker, 0) != 0);
        QVERIFY(::kill(viewer, 0) != 0);
    }
};

RONDO_TEST_MAIN(int argc, char** argv) {
    if (test::FakeRondoCli::called(argc, argv)) return test::FakeRondoCli::play(argc, argv);
    if (argc == 2 && std::string(argv[1]) == "no-engine") return 0;
    QApplication application(argc, argv);
    TestJoinDialog test;
    return QTest::qExec(&test, argc, argv);
}

}  // namespace tst_join_dialog

#include "tst_join_dialog.moc"
