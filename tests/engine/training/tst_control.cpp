#include <QTest>

#include "engine/training/messages/control_commands.h"
#include "tests/support/test_main.h"

namespace tst_control {

using namespace rondo;

class TestControl : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyCommand_comesBackEqual() {
        const std::vector<ControlCommand> commands = {AllowBrowsers{false},
                                                      OpenRoom{.browsers = false},
                                                      StartRun{"{\n \"name\": \"a \\\" b\"}", ""},
                                                      StartRun{"{}", "/tmp/ä b.rondo"},
                                                      StartRun{.spec = "{}", .phones = true},
                                                      InvitePhones{},
                                                      InvitePhones{{true, 0.25, 10, true, 3}},
                                                      PauseRun{},
                                                      ResumeRun{},
                                                      ResumeRun{.pauseAfter = 20},
                                                      StartRun{.spec = "{}", .pauseAfter = 8},
                                                      StepRun{},
                                                      StopRun{},
                                                      SetSpeed{0},
                                                      SetSpeed{0.001},
                                                      StartRun{"{}", "a", "b", "c", 100},
                                                      WriteCheckpoint{"/tmp/a"},
                                                      WriteModel{"/tmp/a.onnx"},
                                                      AskModel{7, {0, 0.5, 1}, ""},
                                                      AskModel{-1, {}, "once upon \"a time\""},
                                                      ExamineModel{},
                                                      ReconstructPicture{8, 3},
                                                      ReconstructPicture{9, -1, "{\"batch\": 1}"},
                                                      OpenRoom{},
                                                      OpenRoom{"127.0.0.1:0", true, "K7MQ2X"},
                                                      CloseRoom{},
                                                      RenameMember{1, "Platz 7"},
                                                      RemoveMember{4294967295u, "it is late"},
                                                      OrderWorkers{{"pc1", "pc1 (2)"}},
                                                      Quit{}};
        for (const ControlCommand& command : commands) {
            const std::string line = toLine(command);
            QVERIFY(line.find('\n') == std::string::npos);
            const auto back = parseCommand(line);
            QVERIFY2(back.ok(), line.c_str());
            QVERIFY2(*back == command, line.c_str());
        }
    }
    void linesAreThoseOfTheHeader() {
        QVERIFY(toLine(PauseRun{}) == R"({"do":"pause"})");
        QVERIFY(*parseCommand(R"({"do":"speed","factor":2})") == ControlCommand(SetSpeed{2}));
        QVERIFY(*parseCommand(R"({"do":"start","spec":"x"})") == ControlCommand(StartRun{"x", ""}));
    }
    void junk_isRefused_data() {
        QTest::addColumn<QByteArray>("line");
        QTest::addColumn<QString>("says");
        QTest::newRow("empty") << QByteArray() << "not JSON";
        QTest::newRow("words") << QByteArray("stop it") << "not JSON";
        QTest::newRow("not UTF-8") << QByteArray("{\"do\":\"\xff\xfe\"}") << "not JSON";
        QTest::newRow("two values") << QByteArray("{\"do\":\"stop\"}{}") << "not JSON";
        QTest::newRow("deep") << QByteArray("{\"do\":") + QByteArray(100000, '[') << "not JSON";
        QTest::newRow("array") << QByteArray("[]") << "expected a JSON object";
        QTest::newRow("no do") << QByteArray("{}") << "do: missing";
        QTest::newRow("do=1") << QByteArray("{\"do\":1}") << "do: 1, expected a string";
        QTest::newRow("do=fly") << QByteArray("{\"do\":\"fly\"}") << "\"fly\", expected one of start";
        QTest::newRow("key") << QByteArray("{\"do\":\"stop\",\"now\":true}") << "unknown key \"now\"";
        QTest::newRow("no spec") << QByteArray("{\"do\":\"start\"}") << "spec: missing";
        QTest::newRow("record=1") << QByteArray("{\"do\":\"start\",\"spec\":\"\",\"record\":1}")
                                  << "record: 1, expected a string";
        QTest::newRow("every=-1") << QByteArray("{\"do\":\"start\",\"spec\":\"\",\"every\":-1}")
                                  << "every: -1, expected 0 or more";
        QTest::newRow("no file") << QByteArray("{\"do\":\"checkpoint\"}") << "file: missing";
        QTest::newRow("secure=1") << QByteArray("{\"do\":\"open_room\",\"secure\":1}") << "true or false";
        QTest::newRow("member=0") << QByteArray("{\"do\":\"remove\",\"member\":0,\"why\":\"\"}")
                                  << "member: 0, expected 1 to";
        QTest::newRow("member=2^32") << QByteArray("{\"do\":\"rename\",\"member\":4294967296,\"name\":\"a\"}")
                                     << "member: 4294967296, expected 1 to 4294967295";
        QTest::newRow("factor=-1") << QByteArray("{\"do\":\"speed\",\"factor\":-1}") << "0 or more";
        QTest::newRow("factor=1e999") << QByteArray("{\"do\":\"speed\",\"factor\":1e999}") << "control line";
        QTest::newRow("factor=word") << QByteArray("{\"do\":\"speed\",\"factor\":\"1\"}") << "a number";
        QTest::newRow("5 MiB") << QByteArray(5 << 20, ' ') << "longer than 4194304 bytes";
    }
    void junk_isRefused() {
        QFETCH(QByteArray, line);
        QFETCH(QString, says);
        const auto command = parseCommand(std::string_view(line.constData(), std::size_t(line.size())));
        QVERIFY(!command.ok());
        QVERIFY2(command.error().find(says.toStdString()) != std::string::npos, command.error().c_str());
    }
};

RONDO_TEST(TestControl)

}  // namespace tst_control

#include "tst_control.moc"
