// The room of a window: `rondo-cli engine`, driven as the window does, and machines that join it.
#include "engine/events/recording.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_engine_room {

using namespace rondo;
using namespace rondo::test;

namespace {

using State = MemberChanged::State;

RunSpec small(int workers, int steps) {
    RunSpec spec;
    spec.runOn = RunOn::Lab;
    spec.workers = workers;
    spec.data = DigitsData{.train = 600, .test = 100};
    spec.model = MlpModel{.hidden = {20}};
    spec.stop.steps = steps;
    spec.evaluateEvery = 5;
    return spec;
}

/// Whether both desks have joined, and a run without an end is under way on them.
bool trainsOnBoth(Engine& engine) {
    if (!engine.untilReady("desk-1") || !engine.untilReady("desk-2")) return false;
    engine.send(StartRun{toText(small(2, 1'000'000)), {}});
    return engine.until([&] { return engine.steps > 3; });
}

const OpenRoom kHere{.listen = "127.0.0.1:0"};

}  // namespace

class TestEngineRoom : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void members_areRenamed_trained_removed_andReleasedAtTheEnd() {
        Engine engine;
        const RoomChanged room = engine.roomAfter(kHere);
        QVERIFY2(room.open, room.detail.c_str());
        QVERIFY(QString::fromStdString(room.url).startsWith("wss://127.0.0.1:"));
        QCOMPARE(room.code.size(), std::size_t{19});
        QVERIFY(room.joinLine.find(room.code) != std::string::npos);
        Machine first(room, "desk-1"), second(room, "desk-2");
        QVERIFY(engine.untilReady("desk-1"));
        QVERIFY(engine.untilReady("desk-2"));

        const std::uint32_t one = engine.numberOf("desk-1");
        engine.send(RenameMember{one, "Ada"});
        QVERIFY(engine.until([&] { return engine.members[one].name == "Ada"; }));

        const QTemporaryDir folder;
        const RunEnded end = engine.run(small(2, 12), folder.filePath("lab.rondo"));
        QCOMPARE(end.state, RunState::Finished);
        QCOMPARE(reportOf(end)["steps"].toInt(), 12);
        const Outcome replayed = call({"replay", folder.filePath("lab.rondo"), "--json"});
        QCOMPARE(replayed.json()["steps"].toInt(), 12);
        // The members stay for the next run, with their names and numbers.
        QVERIFY(engine.untilReady("Ada"));
        QCOMPARE(engine.run(small(2, 3)).state, RunState::Finished);
        QCOMPARE(engine.numberOf("Ada"), one);

        engine.send(RemoveMember{one, "wrong desk"});
        QVERIFY(engine.until([&] { return engine.members[one].state == State::Removed; }));
        QCOMPARE(engine.members[one].detail, std::string("wrong desk"));
        QVERIFY(first.code() > 0);
        QVERIFY(first.readAllStandardError().contains("wrong desk"));

        QVERIFY(!engine.roomAfter(CloseRoom{}).open);
        QCOMPARE(second.code(), 0);
        QCOMPARE(engine.leave(), 0);
    }

    void runInALab_namesMissingMachines() {
        Engine engine;
        const QString none = reportOf(engine.run(small(2, 3)))["error"].toString();
        QVERIFY2(none.contains("no class is open"), qPrintable(none));
        const RoomChanged room = engine.roomAfter(kHere);
        Machine only(room, "desk-1");
        QVERIFY(engine.untilReady("desk-1"));
        const RunEnded end = engine.run(small(3, 3));
        QCOMPARE(end.state, RunState::Failed);
        const QString few = reportOf(end)["error"].toString();
        QVERIFY2(few.startsWith("workers: 3 requested, but only 1 machine"), qPrintable(few));
        // The room can still train.
        QCOMPARE(engine.run(small(1, 3)).state, RunState::Finished);
    }

    void closingTheRoom_stopsItsRunFirst() {
        Engine engine;
        const RoomChanged room = engine.roomAfter(kHere);
        Machine first(room, "desk-1"), second(room, "desk-2");
        QVERIFY(trainsOnBoth(engine));
        engine.send(CloseRoom{});
        QVERIFY(engine.until([&] { return engine.room.size() == 2; }));
        QCOMPARE(engine.ends.size(), std::size_t{1});
        QCOMPARE(engine.ends.back().state, RunState::Stopped);
        QVERIFY(reportOf(engine.ends.back())["steps"].toInt() > 3);
        QCOMPARE(first.code(), 0);
        QCOMPARE(second.code(), 0);
    }

    void killedMember_isLeftOut_andANewOneIsTakenIn() {
        Engine engine;
        const RoomChanged room = engine.roomAfter(kHere);
        Machine first(room, "desk-1"), second(room, "desk-2");
        QVERIFY(trainsOnBoth(engine));
        ::kill(static_cast<pid_t>(second.processId()), SIGKILL);
        QVERIFY(engine.until([&] { return engine.stateOf("desk-2") == State::Lost; }));
        QVERIFY(engine.until([&] { return engine.worlds.size() == 2; }));
        QCOMPARE(engine.worlds.back().workers, 1);
        QVERIFY(engine.worlds.back().why.find("desk-2") != std::string::npos);
        Machine third(room, "desk-3");
        QVERIFY(engine.until([&] { return engine.worlds.size() == 3; }));
        QCOMPARE(engine.worlds.back().workers, 2);
        engine.send(StopRun{});
        QVERIFY(engine.until([&] { return !engine.ends.empty(); }));
        QCOMPARE(engine.ends.back().state, RunState::Stopped);
    }

    void restartedHost_withTheSameCode_getsItsMembersBackByName() {
        RoomChanged room;
        std::unique_ptr<Machine> machine;
        {
            Engine lost;
            room = lost.roomAfter(kHere);
            machine = std::make_unique<Machine>(room, "desk-1");
            QVERIFY(lost.untilReady("desk-1"));
            lost.send(RenameMember{lost.numberOf("desk-1"), "Ada"});
            // The machine has to learn its new name before the host is killed.
            QByteArray errors;
            QTRY_VERIFY_WITH_TIMEOUT((errors += machine->readAllStandardError()).contains("Ada"), 60'000);
            lost.kill();
        }
        Engine engine;
        const std::string port = room.url.substr(room.url.rfind(':'));
        const RoomChanged again = engine.roomAfter(OpenRoom{"127.0.0.1" + port, false, room.code});
        QVERIFY2(again.open, again.detail.c_str());
        QCOMPARE(again.joinLine, room.joinLine);
        QVERIFY(engine.untilReady("Ada"));
    }

    void roomThatCantBeOpened_namesTheReason_data() {
        QTest::addColumn<QString>("listen");
        QTest::addColumn<QString>("code");
        QTest::addColumn<QString>("why");
        QTest::newRow("port") << "127.0.0.1:99999"
                              << ""
                              << "not a port";
        QTest::newRow("address") << "192.0.2.1:0"
                                 << ""
                                 << "not an address of this machine";
        QTest::newRow("code") << "127.0.0.1:0"
                              << "K7M"
                              << "too short";
        QTest::newRow("characters") << "127.0.0.1:0"
                                    << "K7MQ0X"
                                    << "contains 0";
    }
    void roomThatCantBeOpened_namesTheReason() {
        QFETCH(QString, listen);
        QFETCH(QString, code);
        QFETCH(QString, why);
        Engine engine;
        const RoomChanged room = engine.roomAfter(OpenRoom{listen.toStdString(), false, code.toStdString()});
        QVERIFY(!room.open);
        QVERIFY2(QString::fromStdString(room.detail).contains(why), room.detail.c_str());
    }

    void takenPort_isNamed_andAnotherWorks() {
        Engine one, other;
        const RoomChanged room = one.roomAfter(kHere);
        const std::string port = room.url.substr(room.url.rfind(':') + 1);
        const RoomChanged refused = other.roomAfter(OpenRoom{"127.0.0.1:" + port});
        QVERIFY(!refused.open);
        QVERIFY2(refused.detail.find("port " + port + " is already in use") != std::string::npos,
                 refused.detail.c_str());
        QVERIFY(other.roomAfter(kHere).open);
    }

    void encryptedRoom_isJoinedByItsLongCode() {
        Engine engine;
        const RoomChanged room = engine.roomAfter(OpenRoom{.listen = "127.0.0.1:0", .secure = true});
        QVERIFY2(room.open, room.detail.c_str());
        QVERIFY(QString::fromStdString(room.url).startsWith("wss://"));
        QCOMPARE(room.fingerprint.size(), std::size_t{64});
        Machine machine(room, "desk-1");
        QVERIFY(engine.untilReady("desk-1"));
    }

    void workersStartedForARun_areNoMembersOfTheRoom() {
        Engine engine;
        QVERIFY(engine.roomAfter(kHere).open);
        RunSpec spec = small(2, 3);
        spec.runOn = RunOn::Processes;
        QCOMPARE(engine.run(spec).state, RunState::Finished);
        QVERIFY(engine.members.empty());
    }

    void viewerOfARoom_seesRunsOfAnyKind_butNoEventsOfTheRoom() {
        Engine engine;
        const RoomChanged room = engine.roomAfter(kHere);
        const QTemporaryDir folder;
        const QString file = folder.filePath("seen.rondo");
        QProcess viewer;
        viewer.start(kCli, {"watch", "--join", QString::fromStdString(room.url), "--code",
                            QString::fromStdString(room.code), "--record", file});
        QTRY_VERIFY_WITH_TIMEOUT(QFileInfo(file).size() > 0, 60'000);
        RunSpec spec = small(2, 6);
        spec.runOn = RunOn::Virtual;
        QCOMPARE(engine.run(spec).state, RunState::Finished);
        QVERIFY(!engine.roomAfter(CloseRoom{}).open);
        QVERIFY(viewer.waitForFinished(60'000));
        const auto seen = readRecording(file.toStdString());
        QVERIFY2(seen.ok(), seen.ok() ? "" : seen.error().c_str());
        const auto has = [&](auto probe) {
            return std::any_of(seen->events.begin(), seen->events.end(), probe);
        };
        QVERIFY(has([](const Event& event) { return std::holds_alternative<RunEnded>(event); }));
        QVERIFY(!has([](const Event& event) { return std::holds_alternative<RoomChanged>(event); }));
    }
};

RONDO_TEST(TestEngineRoom)

}  // namespace tst_engine_room

#include "tst_engine_room.moc"
