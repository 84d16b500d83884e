#include <QImage>
#include <QSignalSpy>
#include <QTest>

#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "ui/views/classroom/class_board.h"
#include "ui/views/classroom/machine_rows.h"
#include "ui/views/classroom/room_words.h"

namespace tst_room_store {

using namespace rondo;
using namespace rondo::test;
using namespace rondo::ui;
using State = MemberChanged::State;

namespace {

void feed(RoomStore& store, std::vector<Event> events) {
    store.apply(events);
}

QStringList namesOf(const RoomStore& store) {
    QStringList names;
    for (const RoomStore::Member& member : store.members())
        names << QString::fromStdString(member.known.name);
    return names;
}

}  // namespace

class tst_room_store final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void room_isThatOfItsLatestEvent() {
        RoomStore store;
        QVERIFY(!store.open());
        feed(store, {madeRoom()});
        QVERIFY(store.open());
        QCOMPARE(store.place().code, std::string("K7M-Q2X"));
        RoomChanged closed;
        closed.detail = "port 7077 is taken by another program";
        feed(store, {closed});
        QCOMPARE(store.state(), RoomStore::State::Closed);
        QCOMPARE(store.problem(), QString("port 7077 is taken by another program"));
        QVERIFY(store.place().code.empty());
    }

    void renamedMember_isStillTheSameMember() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "desk-1"), madeMember(2, "desk-2"), madeMember(1, "Ada")});
        QCOMPARE(namesOf(store), QStringList({"Ada", "desk-2"}));
    }

    void joiningMember_isPresentButNotReady() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "a", State::Joining), madeMember(2, "b"),
                     madeMember(3, "c", State::Training), madeMember(4, "d", State::Lost)});
        QCOMPARE(store.present(), 3);
        QCOMPARE(store.ready(), 2);
        QCOMPARE(rosterWords(store), QString("4 machines: 1 ready, 1 training, 1 joining, 1 disconnected"));
    }

    void removedMember_isNotShown() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "a"), madeMember(2, "b")});
        feed(store, {madeMember(1, "a", State::Removed)});
        QCOMPARE(namesOf(store), QStringList({"b"}));
    }

    void listedMachine_hasOneRowFromConnectingToTraining_inTheOrderOfTheList() {
        using Kind = LaunchStatus::Kind;
        RoomStore store;
        const auto rows = [&store] {
            QStringList all;
            for (const MachineRow& row : machineRows(store)) all << row.name() + ": " + row.stateText();
            return all.join(" | ");
        };
        std::vector<RoomStore::Listed> listed;
        for (const ListedHost& host : valueOrThrow(parseHostList("me@b:2\na", "list")))
            listed.push_back({host, {Kind::Connecting, host.label(), {}}});
        feed(store, {madeRoom(), madeMember(1, "guest")});
        store.setListed(listed);
        QCOMPARE(rows(), "b (2 workers): connecting | a: connecting | guest: ready");

        feed(store, {madeMember(2, "a"), madeMember(3, "b (2)"), madeMember(4, "b"), madeMember(2, "Ada")});
        store.setLaunchStatus({Kind::Ready, "a", {}});
        QCOMPARE(rows(), "b (2 workers): ready | Ada: ready | guest: ready");
        QCOMPARE(listedWorkerNames(store), (std::vector<std::string>{"b", "b (2)", "Ada"}));
        QCOMPARE(rosterWords(store), "3 machines: 3 ready · 4 workers");

        // The host notices a dead machine long before ssh does.
        feed(store, {madeMember(2, "Ada", State::Lost)});
        QVERIFY2(rows().contains("Ada: reconnecting"), qPrintable(rows()));
        store.setLaunchStatus({Kind::Failed, "a", "it does not answer", "No route to host", true});
        QVERIFY(rows().contains("Ada: failed: it does not answer. Rondo keeps trying.\nNo route to host"));
        feed(store, {madeMember(5, "a", State::Training)});
        QCOMPARE(rows(), "b (2 workers): ready | a: training | guest: ready");
    }

    void newAddress_keepsTheMembers() {
        RoomStore store;
        feed(store, madeClass(3));
        RoomChanged moved = madeRoom();
        moved.url = "ws://10.9.9.9:7077";
        moved.others.clear();
        feed(store, {moved});
        QVERIFY(store.hasMoved());
        QCOMPARE(store.members().size(), 3U);
        QCOMPARE(store.addresses(), QStringList{"ws://10.9.9.9:7077"});
    }

    void closedRoom_hasNoMembers() {
        RoomStore store;
        feed(store, madeClass(5));
        feed(store, {RoomChanged{}});
        QVERIFY(store.members().empty());
        QCOMPARE(store.present(), 0);
    }

    void membersOfALostHost_returnUnderTheirNames() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "a"), madeMember(2, "b"), madeMember(3, "c", State::Left)});
        store.setLost("The training process ended.");
        QCOMPARE(store.state(), RoomStore::State::Lost);
        QCOMPARE(store.place().code, std::string("K7M-Q2X"));  // members still need it to reconnect
        QCOMPARE(store.ready(), 0);
        QCOMPARE(stateWords(store.members()[0]), QString("reconnecting"));

        // The new host numbers members from 1 again, in the order in which they join.
        feed(store, {madeRoom(), madeMember(1, "b")});
        QVERIFY(store.open() && !store.codeIsNew());
        QCOMPARE(namesOf(store), QStringList({"a", "b"}));
        QVERIFY(store.members()[0].awaited && !store.members()[1].awaited);
        QCOMPARE(store.ready(), 1);
        feed(store, {madeMember(1, "b2")});
        QCOMPARE(namesOf(store), QStringList({"a", "b2"}));
        feed(store, {madeMember(2, "a"), madeMember(3, "new")});
        QCOMPARE(namesOf(store), QStringList({"a", "b2", "new"}));
        QCOMPARE(store.ready(), 3);
    }

    void codeWithAnotherCertificate_isMarkedAsNew() {
        RoomStore store;
        feed(store, {madeRoom("K7M-Q2X-ABCDE-FGHJK")});
        store.setLost("gone");
        feed(store, {madeRoom("K7M-Q2X-22222-33333")});
        QVERIFY(store.codeIsNew());
        feed(store, {RoomChanged{}});
        feed(store, {madeRoom("222-222")});
        QVERIFY(!store.codeIsNew());  // another room, whose code is new to all members anyway
    }

    void absentMember_canBeForgotten_presentOneCant() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "a"), madeMember(2, "b")});
        store.forget(0);
        QCOMPARE(store.members().size(), std::size_t{2});
        store.setLost("gone");
        store.forget(0);
        store.forget(7);
        QCOMPARE(namesOf(store), QStringList({"b"}));
    }

    void formerMembers_takeBoundedMemory_andPresentOnesStay() {
        RoomStore store;
        feed(store, {madeRoom(), madeMember(1, "stays")});
        for (std::uint32_t i = 2; i < 5000; ++i)
            feed(store, {madeMember(i, "guest " + std::to_string(i), State::Left)});
        QCOMPARE(store.members().size(), RoomStore::kMostMembers);
        QCOMPARE(store.members().front().known.name, std::string("stays"));
        QCOMPARE(store.members().back().known.member, 4999u);
    }

    void aBatchOfChanges_isSignalledOnce() {
        RoomStore store;
        const QSignalSpy any(&store, &RoomStore::changed);
        feed(store, {madeRoom(), madeMember(1, "a"), madeMember(2, "b"), madeMember(2, "b2")});
        QCOMPARE(any.size(), 1);
        feed(store, {Notice{}});
        QCOMPARE(any.size(), 1);
    }

    void figures_areFormatted() {
        MemberChanged member = madeMember(1, "a");
        QCOMPARE(roundTripWords(member).replace(QChar(0xa0), ' '), QString("740 µs"));
        QCOMPARE(speedWords(member), QString("52 GFLOP/s"));
        member.gflops = 0;
        member.roundTrip = Nanoseconds{0};
        QCOMPARE(speedWords(member), QString("–"));
        QCOMPARE(roundTripWords(member), QString("–"));
    }

    void offer_usesAllMachinesThatTheStrategyCanTake() {
        RunSpec spec;
        spec.workers = 4;
        spec.stop.steps = 10;
        QCOMPARE(labOfferOf(spec, 11).settings->workers, 11);
        QVERIFY(labOfferOf(spec, 11).words.endsWith("with 11 workers instead of 4?"));
        QCOMPARE(labOfferOf(spec, 3).settings->workers, 3);
        spec.model = MlpModel{{8, 8, 8, 8}};
        spec.algorithm = PipelineAlgorithm{};
        QCOMPARE(labOfferOf(spec, 11).settings->workers, 5);
        spec.workers = 5;
        QVERIFY(labOfferOf(spec, 11).words.endsWith("Train on 5 of them?"));
    }

    void missingMachinesOfALabRun_areCounted_data() {
        QTest::addColumn<int>("ready");
        QTest::addColumn<QString>("why");
        QTest::addColumn<QString>("line");
        QTest::newRow("no class") << -1 << "none is open"
                                  << "No class is open";
        QTest::newRow("none") << 0 << "needs 4 machines, but none is ready"
                              << "0 of 4 machines";
        QTest::newRow("one") << 1 << "needs 4 machines, but 1 is ready"
                             << "1 of 4 machines is";
        QTest::newRow("three") << 3 << "but 3 are ready"
                               << "3 of 4 machines are ready";
        QTest::newRow("all") << 4 << ""
                             << "All 4 machines are ready.";
        QTest::newRow("more") << 6 << ""
                              << "6 machines are ready. The run uses the first 4.";
    }
    void missingMachinesOfALabRun_areCounted() {
        QFETCH(int, ready);
        QFETCH(QString, why);
        QFETCH(QString, line);
        RoomStore store;
        if (ready >= 0) feed(store, {madeRoom()});
        for (int i = 1; i <= ready; ++i)
            feed(store, {madeMember(static_cast<std::uint32_t>(i), "m" + std::to_string(i))});
        QCOMPARE(whyNoLab(store, 4).isEmpty(), why.isEmpty());
        QVERIFY2(whyNoLab(store, 4).contains(why), qPrintable(whyNoLab(store, 4)));
        QVERIFY2(labWords(store, 4).contains(line), qPrintable(labWords(store, 4)));
    }

    void addressOfThisComputerOnly_isKnown() {
        RoomChanged room = madeRoom();
        QVERIFY(!onlyHere(room));
        room.url = "ws://127.0.0.1:7077";
        QVERIFY(!onlyHere(room));  // `others` are addresses for other machines
        room.others.clear();
        QVERIFY(onlyHere(room));
        room.url = "wss://[::1]:7077";
        QVERIFY(onlyHere(room));
    }

    void qrCode_hasItsFindersAndItsMargin() {
        const QImage code = qrCode("rondo-cli worker --join ws://192.168.1.20:7077 --code K7M-Q2X");
        QVERIFY(!code.isNull());
        QCOMPARE(code.width(), code.height());
        QCOMPARE((code.width() - 8 - 17) % 4, 0);  // as wide as some version of the standard
        const auto dark = [&](int x, int y) { return code.pixel(x, y) == qRgb(0, 0, 0); };
        for (int i = 0; i < code.width(); ++i)
            for (int edge = 0; edge < 4; ++edge) QVERIFY(!dark(i, edge) && !dark(edge, i));
        const int last = code.width() - 5;
        for (const QPoint corner : {QPoint(4, 4), QPoint(last - 6, 4), QPoint(4, last - 6)}) {
            for (int i = 0; i < 7; ++i) {
                QVERIFY(dark(corner.x() + i, corner.y()) && dark(corner.x(), corner.y() + i));
                QVERIFY(dark(corner.x() + i, corner.y() + 6) && dark(corner.x() + 6, corner.y() + i));
            }
            QVERIFY(!dark(corner.x() + 1, corner.y() + 1) && dark(corner.x() + 3, corner.y() + 3));
        }
        QVERIFY(qrCode({}).isNull());
        QVERIFY(qrCode(QString(4000, 'x')).isNull());
        QVERIFY(qrCode("a") != qrCode("b"));
    }
};

RONDO_TEST(tst_room_store)

}  // namespace tst_room_store

#include "tst_room_store.moc"
