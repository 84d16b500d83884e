// Child processes and local sockets, as the launcher of workers uses them.
#include <signal.h>

#include <QTest>
#include <system_error>

#include "engine/base/platform/subprocess.h"
#include "tests/support/test_main.h"

namespace tst_subprocess {

using namespace rondo::platform;

class TestSubprocess : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void inputOutputAndExitCode_arrive() {
        Subprocess child({"sh", "-c", "cat; head -c 200000 /dev/zero >&2; exit 3"});
        QVERIFY(child.write("abc") == 3u);
        QVERIFY(child.readAll({}) == "abc" + std::string(200'000, '\0'));
        QVERIFY(!child.succeeded() && !child.write("more"));
    }
    void missingProgram_throws() {
        QVERIFY_THROWS_EXCEPTION(std::system_error, Subprocess({"/no/such/program"}));
    }
    void destructor_endsTheChild() {
        std::string pid;
        {
            Subprocess child({"sh", "-c", "echo $$; exec sleep 1000"});
            while (!pid.ends_with('\n')) pid += child.read().value();
            QCOMPARE(::kill(std::stoi(pid), 0), 0);
        }
        QCOMPARE(::kill(std::stoi(pid), 0), -1);
    }
    void localSocket_connectsOnlyWhileItListens() {
        const std::string name = "rondo-test-" + std::to_string(QCoreApplication::applicationPid());
        QCOMPARE(connectToOwnUser(name), -1);
        const OwnedDescriptor listener(listenForOwnUser(name));
        QCOMPARE(acceptOwnUser(listener.get()), -1);
        const OwnedDescriptor client(connectToOwnUser(name)), server(acceptOwnUser(listener.get()));
        QVERIFY(client.get() >= 0 && server.get() >= 0);
    }
};

RONDO_TEST(TestSubprocess)

}  // namespace tst_subprocess

#include "tst_subprocess.moc"
