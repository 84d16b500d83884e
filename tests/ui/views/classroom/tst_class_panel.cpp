// The Class tab, used as a person does, against a training process of our own: this very program, started
// with --fake-engine.
#include <QAbstractButton>
#include <QApplication>
#include <QCheckBox>
#include <QClipboard>
#include <QComboBox>
#include <QFontMetrics>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMessageBox>
#include <QPointer>
#include <QPushButton>
#include <QScrollBar>
#include <QTableView>
#include <QTest>
#include <QTimer>
#include <QToolButton>
#include <QWidget>
#include <iostream>

#include "engine/events/event_blocks.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/classroom/class_board.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/views/classroom/host_card.h"
#include "ui/views/classroom/vote_invitation.h"

namespace tst_class_panel {

using namespace rondo;
using namespace rondo::test;
using namespace rondo::ui;

namespace {

constexpr int kBrowsers = 120;

/// A room with three machines; a port of 1 is taken, a port of 2 opens a room and then kills this program.
int fakeEngine() {
    std::cout << BlockWriter::header() << std::flush;
    std::map<std::uint32_t, MemberChanged> members;
    for (std::string line; std::getline(std::cin, line);) {
        const auto command = parseCommand(line);
        if (!command) return 3;
        if (std::holds_alternative<Quit>(*command)) return 0;
        if (const auto* open = std::get_if<OpenRoom>(&*command)) {
            if (open->listen == ":1") {
                RoomChanged refused;
                refused.detail = "port 1 needs rights that we don't have; choose one above 1023";
                writeEvents({refused});
                continue;
            }
            RoomChanged room = madeRoom(open->code.empty() ? "K7M-Q2X" : open->code);
            room.url = (open->plain ? "ws://192.168.1.20" : "wss://192.168.1.20") + open->listen;
            room.securePage = open->secure;
            room.joinLine = "rondo-cli worker --join " + room.url + " --code " + room.code;
            writeEvents({room, RespondentsChanged{{}, open->browsers ? kBrowsers : 0}});
            for (std::uint32_t i = 1; i <= 3; ++i) {
                members[i] = madeMember(i, "desk-" + std::to_string(i));
                writeEvents({members[i]});
            }
            if (open->listen == ":2" && open->code.empty()) return 4;
        } else if (const auto* rename = std::get_if<RenameMember>(&*command)) {
            members[rename->member].name = rename->name;
            writeEvents({members[rename->member]});
        } else if (const auto* remove = std::get_if<RemoveMember>(&*command)) {
            members[remove->member].state = MemberChanged::State::Removed;
            members[remove->member].detail = remove->why;
            writeEvents({members[remove->member]});
        } else if (const auto* browsers = std::get_if<AllowBrowsers>(&*command)) {
            writeEvents({RespondentsChanged{{}, browsers->allowed ? kBrowsers : 0}});
        } else if (std::holds_alternative<CloseRoom>(*command)) {
            writeEvents({RoomChanged{}});
        }
    }
    return 0;
}

/// Presses a button of the question that comes next.
void answer(const QString& button) {
    QTimer::singleShot(0, qApp, [button] {
        auto* box = qobject_cast<QMessageBox*>(QApplication::activeModalWidget());
        if (!box) return answer(button);
        for (QAbstractButton* one : box->buttons())
            if (one->text().remove('&') == button) return one->click();
        box->reject();
    });
}

/// The panel and what it needs, as the window puts them together.
struct Room {
    EngineProcess engine{{QCoreApplication::applicationFilePath(), {QStringLiteral("--fake-engine")}}};
    RoomKeeper keeper{engine};
    ClassPanel panel{keeper};
    BlockReader reader;

    Room() {
        QObject::connect(&engine, &EngineProcess::streamBegins, &keeper, [this] { reader = BlockReader(); });
        QObject::connect(&engine, &EngineProcess::received, &keeper, [this](const QByteArray& bytes) {
            std::vector<Event> events;
            reader.feed({bytes.constData(), static_cast<std::size_t>(bytes.size())}, events);
            keeper.take(events);
        });
        setTheme(panel, Theme::light());
        panel.resize(960, 600);
        panel.show();
        QVERIFY(QTest::qWaitForWindowActive(&panel));
    }
    template <class W>
    W* part(const char* name) {
        return panel.findChild<W*>(QLatin1String(name));
    }
    void hostAt(const QString& listen) {
        part<QLineEdit>("listenAt")->setText(listen);
        QTest::mouseClick(part<QPushButton>("hostButton"), Qt::LeftButton);
    }
    bool full() {
        return QTest::qWaitFor([this] { return keeper.store().ready() == 3; }, 30'000);
    }
    QString cell(int row, int column) { return panel.model().index(row, column).data().toString(); }
};

}  // namespace

class tst_class_panel final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void closedRoom_saysWhatToDo_andOffersHost() {
        Room room;
        QVERIFY(room.part<QPushButton>("hostButton")->isVisible());
        QVERIFY(!room.panel.table().isVisible());
        QStringList words;
        for (const QLabel* label : room.panel.findChildren<QLabel*>())
            if (label->isVisible()) words << label->text();
        QCOMPARE(words.filter("shows a short code").size(), 1);
        QVERIFY(!room.part<QLabel>("hostProblem")->isVisible());
    }

    void host_showsCodeAddressLineAndMembers() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QCOMPARE(room.part<ClassCode>("joinCode")->code(), QString("K7M-Q2X"));
        const QString line = "rondo-cli worker --join wss://192.168.1.20:7077 --code K7M-Q2X";
        QCOMPARE(room.part<QLabel>("joinLine")->text(), line);
        QCOMPARE(room.panel.findChild<QrPicture*>()->text(), QString("http://192.168.1.20:7077/#K7MQ2X"));
        QCOMPARE(room.part<QLabel>("joinAddress")->text(), QString("192.168.1.20:7077"));
        QCOMPARE(room.part<QLabel>("rosterCount")->text(), QString("3 machines: 3 ready"));
        QVERIFY(room.panel.table().isVisible());
        using M = ClassModel;
        QCOMPARE(room.cell(0, M::Name), QString("desk-1"));
        QCOMPARE(room.cell(0, M::State), QString("ready"));
        QCOMPARE(room.cell(0, M::RankColumn), QString("–"));
        QCOMPARE(room.cell(0, M::Cores), QString("8"));
        QCOMPARE(room.cell(0, M::Speed), QString("52 GFLOP/s"));
        QCOMPARE(room.cell(0, M::Address), QString("192.168.1.21"));
        // Legible from the last row of a class: three times as large as other text.
        QVERIFY(room.part<ClassCode>("joinCode")->letterPixels() >= 3 * Theme::light().fontPixels);
    }

    void chosenAddress_isInTheQrCodeAndTheJoinLine_alsoAfterReopening() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QMenu* menu = room.part<QToolButton>("chooseAddress")->menu();
        Q_EMIT menu->aboutToShow();
        QCOMPARE(menu->actions().size(), 2);
        QVERIFY(menu->actions().front()->isChecked());
        menu->actions().back()->trigger();
        for (int opened = 0; opened < 2; ++opened) {
            QCOMPARE(room.panel.findChild<QrPicture*>()->text(), QString("http://10.0.0.7:7077/#K7MQ2X"));
            QCOMPARE(room.part<QLabel>("joinLine")->text(),
                     QString("rondo-cli worker --join ws://10.0.0.7:7077 --code K7M-Q2X"));
            room.keeper.take({madeRoom()});
        }
    }

    void browserSwitch_reachesTheHost_andHidesTheQrCode() {
        Room room;
        VoteInvitation invitation(room.keeper.store(), Qt::Horizontal, &room.panel);
        invitation.setWanted(true);
        QVERIFY(invitation.isHidden());
        room.part<QCheckBox>("hostBrowsers")->click();
        room.hostAt(":7077");
        QVERIFY(room.full());
        QCOMPARE(room.keeper.respondents(), 0);
        QVERIFY(!room.panel.findChild<HostCard*>()->findChild<QrPicture*>()->isVisible() &&
                invitation.isHidden());
        QCOMPARE(room.part<QLabel>("joinAddress")->text(), QString("wss://192.168.1.20:7077"));
        QTest::keyClick(room.part<QCheckBox>("allowBrowsers"), Qt::Key_Space);
        QTRY_COMPARE_WITH_TIMEOUT(room.keeper.respondents(), kBrowsers, 30'000);
        QCOMPARE(room.part<QLabel>("voterCount")->text(), QString("%1 ready to vote").arg(kBrowsers));
        QVERIFY(room.part<QCheckBox>("hostBrowsers")->isChecked());
        QVERIFY(room.panel.findChild<HostCard*>()->findChild<QrPicture*>()->isVisible() &&
                invitation.isVisible());
        QCOMPARE(room.part<QLabel>("voteCode")->text(), QString("K7M-Q2X"));
        invitation.setWanted(false);
        QVERIFY(invitation.isHidden());
    }

    void browserSwitch_isRemembered() {
        const WindowFolder folder;
        for (const bool allowed : {true, false, true}) {
            const auto window = folder.open(false);
            QCOMPARE(window->room().store().browsersAllowed(), allowed);
            window->room().allowBrowsers(!allowed);
        }
    }

    void encryptedClass_isLegible_andLinksToThePageWithItsOwnCode() {
        const RoomChanged secure = test::madeEncryptedRoom();
        for (const Theme& theme : {Theme::light(), Theme::projector()}) {
            Room room;
            room.panel.setStyleSheet(windowSheet(theme));
            setTheme(room.panel, theme);
            room.panel.resize(860, 560);
            room.keeper.store().apply(std::vector<Event>{secure});
            QCoreApplication::processEvents();
            const QrPicture* qr = room.panel.findChild<QrPicture*>();
            QCOMPARE(qr->text(), QString("http://192.168.100.200:7077/#W9P4ZR"));
            QVERIFY(qr->isVisible() && qr->width() >= 5 * qr->modules());
            QCOMPARE(textProblems(room.panel), QStringList());
        }
    }

    void qrCode_isNotCovered_inAShortPanel() {
        Room room;
        room.panel.setStyleSheet(windowSheet(Theme::projector()));
        setTheme(room.panel, Theme::projector());
        room.hostAt(":7077");
        QVERIFY(room.full());
        const QWidget* qr = room.panel.findChild<QrPicture*>();
        const QWidget* command = room.part<QLabel>("joinLine")->parentWidget();
        for (int height = 600; height >= 440; height -= 20) {
            room.panel.resize(970, height);
            QTRY_VERIFY2(!qr->isVisible() || qr->geometry().bottom() < command->y(),
                         qPrintable(QString::number(height)));
        }
    }

    void enterInTheField_hosts_withTheChosenEncryption() {
        for (const auto& [keys, url, link] :
             {std::tuple(0, "wss:", "http:"), {1, "wss:", "https:"}, {2, "ws:", "http:"}}) {
            Room room;
            for (int key = 0; key < keys; ++key)
                QTest::keyClick(room.part<QComboBox>("encryption"), Qt::Key_Down);
            QTest::keyClick(room.part<QLineEdit>("listenAt"), Qt::Key_Return);
            QVERIFY(room.full());
            QVERIFY(room.keeper.store().place().url.starts_with(url));
            QVERIFY(room.panel.findChild<QrPicture*>()->text().startsWith(link));
        }
    }

    void board_showsTheWorkersCode_onlyOnAClickOrWithoutBrowsers() {
        RoomStore store;
        store.setBrowsersAllowed(true);
        store.apply(std::vector<Event>{test::madeEncryptedRoom()});
        ClassBoard board(store);
        const auto* command = board.findChild<QLabel*>("boardLine");
        auto* reveal = board.findChild<QPushButton*>("showCommand");
        for (int time = 0; time < 2; ++time) {
            board.show();
            QVERIFY(!command->isVisible());
            QVERIFY(board.findChild<ClassCode*>()->accessibleName().endsWith("W 9 P - 4 Z R"));
            QTest::mouseClick(reveal, Qt::LeftButton);
            QVERIFY(command->isVisible() && command->text().endsWith("K7M-Q2X-ABCDE-FGHJK") &&
                    !reveal->isVisible());
            board.close();
        }
        board.show();
        store.setBrowsersAllowed(false);
        QVERIFY(command->isVisible() &&
                board.findChild<ClassCode*>()->accessibleName().endsWith("F G H J K"));
    }

    void roomThatCantBeOpened_givesTheReason_andCanBeTriedAgain() {
        Room room;
        room.hostAt(":1");
        QTRY_VERIFY_WITH_TIMEOUT(room.part<QLabel>("hostProblem")->isVisible(), 30'000);
        QVERIFY(room.part<QLabel>("hostProblem")->text().contains("needs rights"));
        QVERIFY(room.part<QPushButton>("hostButton")->isEnabled());
        room.hostAt(":7078");
        QVERIFY(room.full());
        QVERIFY(!room.part<QLabel>("hostProblem")->isVisible());
    }

    void copy_putsTheLineOnTheClipboard() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QTest::mouseClick(room.part<QToolButton>("copyLine"), Qt::LeftButton);
        QCOMPARE(QApplication::clipboard()->text(), room.part<QLabel>("joinLine")->text());
    }

    void f2_renamesInPlace() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QTableView& table = room.panel.table();
        table.selectRow(1);
        table.setFocus();
        QTest::keyClick(&table, Qt::Key_F2);
        auto* edit = table.findChild<QLineEdit*>();
        QVERIFY(edit);
        edit->selectAll();
        QTest::keyClicks(edit, "Ada");
        QTest::keyClick(edit, Qt::Key_Return);
        QTRY_COMPARE_WITH_TIMEOUT(room.cell(1, ClassModel::Name), QString("Ada"), 30'000);
    }

    void gpuColumn_appearsWhileAMachineOffersOne() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QVERIFY(room.panel.table().isColumnHidden(ClassModel::Gpu));
        room.keeper.take(std::vector<Event>{GpuOffered{{}, 2, "NVIDIA GeForce RTX 4060"}});
        QTRY_VERIFY(!room.panel.table().isColumnHidden(ClassModel::Gpu));
        QCOMPARE(room.cell(1, ClassModel::Gpu), QString("NVIDIA GeForce RTX 4060"));
        QCOMPARE(room.cell(0, ClassModel::Gpu), QString("–"));
        room.keeper.take(std::vector<Event>{GpuOffered{{}, 2, ""}});
        QTRY_VERIFY(room.panel.table().isColumnHidden(ClassModel::Gpu));
    }

    void deleteKey_asksBeforeItRemovesAMember() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        QTableView& table = room.panel.table();
        table.selectRow(0);
        table.setFocus();
        answer("Cancel");
        QTest::keyClick(&table, Qt::Key_Delete);
        QCOMPARE(room.keeper.store().ready(), 3);
        answer("Remove");
        QTest::keyClick(&table, Qt::Key_Delete);
        QTRY_COMPARE_WITH_TIMEOUT(room.keeper.store().ready(), 2, 30'000);
        QCOMPARE(room.cell(0, ClassModel::Name), QString("desk-2"));
        QCOMPARE(room.panel.model().rowCount(), 2);
    }

    void closingARoomWithMembers_asksFirst() {
        Room room;
        room.hostAt(":7077");
        QVERIFY(room.full());
        answer("Cancel");
        QTest::mouseClick(room.part<QToolButton>("closeRoom"), Qt::LeftButton);
        QVERIFY(room.keeper.store().open());
        answer("Close");
        QTest::mouseClick(room.part<QToolButton>("closeRoom"), Qt::LeftButton);
        QTRY_VERIFY_WITH_TIMEOUT(room.part<QPushButton>("hostButton")->isVisible(), 30'000);
        QCOMPARE(room.panel.model().rowCount(), 0);
    }

    void killedProcess_isReported_andTheRoomOpensAgainWithItsCode() {
        Room room;
        // The panel's texts while the room is lost, which may take only milliseconds.
        struct {
            QString notice, state;
            bool code = false;
        } lost;
        QObject::connect(&room.keeper.store(), &RoomStore::changed, &room.panel, [&] {
            if (room.keeper.store().state() != RoomStore::State::Lost || !lost.notice.isEmpty()) return;
            lost = {room.part<QLabel>("roomNotice")->text(), room.cell(0, ClassModel::State),
                    room.part<ClassCode>("joinCode")->isVisible()};
        });
        room.hostAt(":2");
        QTRY_VERIFY_WITH_TIMEOUT(!lost.notice.isEmpty(), 30'000);
        QVERIFY2(lost.notice.contains("reopening with the same code"), qPrintable(lost.notice));
        QVERIFY(lost.state.startsWith("reconnecting\n"));
        QVERIFY(lost.code);
        QVERIFY(room.full());  // the fake engine sends its members when a room opens with a code
        QVERIFY(room.keeper.store().open());
        QCOMPARE(room.keeper.store().place().url, std::string("wss://192.168.1.20:2"));
        QCOMPARE(room.keeper.store().place().code, std::string("K7M-Q2X"));
        QCOMPARE(room.panel.model().rowCount(), 3);
        QVERIFY(!room.part<QLabel>("roomNotice")->isVisible());
    }

    void fortyMachines_scroll_andKeepTheirSelection() {
        Room room;
        room.keeper.store().apply(madeClass(40));
        QCOMPARE(room.panel.model().rowCount(), 40);
        QTableView& table = room.panel.table();
        QVERIFY(table.verticalScrollBar()->maximum() > 0);
        table.selectRow(20);
        table.scrollToBottom();
        const int place = table.verticalScrollBar()->value();
        // New measurements, which arrive each second, don't move the rows.
        std::vector<Event> measured;
        for (std::uint32_t i = 1; i <= 37; ++i) {
            MemberChanged member = room.keeper.store().members()[i - 1].known;
            member.roundTrip += std::chrono::microseconds(10);
            measured.push_back(member);
        }
        room.keeper.store().apply(measured);
        QCOMPARE(table.verticalScrollBar()->value(), place);
        QCOMPARE(table.selectionModel()->selectedRows().size(), 1);
        QCOMPARE(table.selectionModel()->selectedRows().first().row(), 20);
        QCOMPARE(room.cell(38, ClassModel::State), QString("lost\nhas sent no byte for 5 s"));
    }

    void nameStateAndReason_areInSightWithoutScrolling_data() {
        QTest::addColumn<QString>("theme");
        QTest::addColumn<int>("width");
        QTest::newRow("projector at 1366") << "projector" << 1366;
        QTest::newRow("projector at 1100") << "projector" << 1100;
        QTest::newRow("light at 1366") << "light" << 1366;
        QTest::newRow("light at 1024") << "light" << 1024;
    }
    void nameStateAndReason_areInSightWithoutScrolling() {
        QFETCH(QString, theme);
        QFETCH(int, width);
        Room room;
        room.keeper.store().apply(madeClass(40));
        MemberChanged lost = room.keeper.store().members()[38].known;
        lost.detail = "has sent no byte for 5 s, and its last answer was that it swaps memory to a disk";
        room.keeper.store().apply(std::vector<Event>{lost});
        setTheme(room.panel, Theme::byName(theme));
        room.panel.resize(1920, 260);  // columns that fitted this width are too wide for the next one
        QCoreApplication::processEvents();
        room.panel.resize(width, 260);
        QCoreApplication::processEvents();
        QTableView& table = room.panel.table();
        table.scrollTo(room.panel.model().index(38, 0));
        using M = ClassModel;
        for (const int column : {M::Name, M::State, M::Path}) {
            const QRect cell = table.visualRect(room.panel.model().index(38, column));
            QVERIFY2(table.viewport()->rect().contains(cell), qPrintable(QString::number(column)));
        }
        const QFontMetrics metrics(table.font());
        QVERIFY(table.columnWidth(M::Name) > metrics.horizontalAdvance(room.cell(38, M::Name)));
        QVERIFY(room.cell(38, M::State).endsWith(QString::fromStdString(lost.detail)));
        QVERIFY(table.rowHeight(38) >= 2 * metrics.height());
    }

    void board_showsTheCodeOverTheScreen_untilEsc() {
        Room room;
        room.keeper.store().apply(madeClass(3));
        QTest::mouseClick(room.part<QToolButton>("showToClass"), Qt::LeftButton);
        QPointer<ClassBoard> board;
        for (QWidget* one : QApplication::topLevelWidgets())
            if (auto* found = qobject_cast<ClassBoard*>(one)) board = found;
        QVERIFY(board);
        QVERIFY(QTest::qWaitForWindowExposed(board));
        QCOMPARE(board->findChild<ClassCode*>()->code(), QString("K7M-Q2X"));
        QCOMPARE(board->findChild<QrPicture*>()->text(), QString("http://192.168.1.20:7077/#K7MQ2X"));
        QTest::keyClick(board, Qt::Key_Escape);
        QTRY_VERIFY(!board);
        QTest::mouseClick(room.part<QToolButton>("showToClass"), Qt::LeftButton);  // and again
    }
};

RONDO_TEST_MAIN(int argc, char** argv) {
    if (argc > 1 && std::string_view(argv[1]) == "--fake-engine") return fakeEngine();
    QApplication application(argc, argv);
    tst_class_panel test;
    return QTest::qExec(&test, argc, argv);
}

}  // namespace tst_class_panel

#include "tst_class_panel.moc"
