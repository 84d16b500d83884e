// A class: a host, machines that join it, and the controller of a window that watches; and the options of
// `rondo` that join one.
#include <signal.h>

#include <QSignalSpy>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "ui/run/sources/join_process.h"
#include "ui/run/sources/run_controller.h"

namespace tst_class {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;
using State = JoinProcess::State;

namespace {

const QStringList kShort{"--set", "workers=1", "--set", "stop={\"steps\":12}", "--set", "data.train=600"};
const QStringList kLong{"--set", "workers=1",      "--set", "stop={\"steps\":100000}",
                        "--set", "data.train=600", "--set", "data.test=100"};
constexpr int kPatience = 60'000;

JoinPlace placeOf(const HostProgram& host, const QString& name = {}) {
    return {host.url, host.code6, {}, name};
}

}  // namespace

class TestClass final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void workerAndViewer_followARunToItsEnd() {
        const QTemporaryDir folder;
        HostProgram host(kShort, {"--quiet"});
        RunStore store;
        RunController controller(store, {kCli}, folder.path());
        JoinProcess worker(JoinProcess::Role::Worker, kCli);
        QSignalSpy ended(&controller, &RunController::runEnded);
        QSignalSpy news(&worker, &JoinProcess::changed);
        bool trained = false;
        connect(&worker, &JoinProcess::changed, this, [&] { trained = trained || worker.part(); });
        controller.watch(placeOf(host));
        QTRY_COMPARE_WITH_TIMEOUT(controller.watcher().state(), State::Joined, kPatience);
        worker.join(placeOf(host, "desk 7"));
        QTRY_COMPARE_WITH_TIMEOUT(ended.count(), 1, kPatience);
        QCOMPARE(store.state(), RunState::Finished);
        QCOMPARE(store.steps().size(), std::size_t(12));
        QVERIFY(!store.report().isEmpty());
        QVERIFY(trained);
        QCOMPARE(worker.name(), QString("desk 7"));
        QCOMPARE(host.code(), 0);
        QTRY_VERIFY_WITH_TIMEOUT(worker.away() && controller.watcher().away(), kPatience);
        QVERIFY2(worker.endedWell(), qPrintable(worker.whyAway()));
        QVERIFY2(controller.watcher().endedWell(), qPrintable(controller.watcher().whyAway()));
    }

    void wrongCode_isShownAsTheReason() {
        SKIP_UNLESS_EXHAUSTIVE();
        HostProgram host(kShort, {"--quiet"});
        JoinProcess viewer(JoinProcess::Role::Viewer, kCli), worker(JoinProcess::Role::Worker, kCli);
        JoinPlace place = placeOf(host);
        place.code = host.code6.startsWith("222-222") ? "333-333" : "222-222";
        for (JoinProcess* stranger : {&viewer, &worker}) {
            stranger->join(place);
            QTRY_VERIFY_WITH_TIMEOUT(stranger->away(), kPatience);
            QVERIFY2(stranger->whyAway().contains("code"), qPrintable(stranger->whyAway()));
            QVERIFY(!stranger->endedWell());
        }
    }

    void addressWithoutAHost_isShownAsTheReason() {
        JoinProcess viewer(JoinProcess::Role::Viewer, kCli);
        viewer.join({"ws://127.0.0.1:1", "K7M-Q2X", {}, {}});
        QTRY_VERIFY_WITH_TIMEOUT(viewer.away(), kPatience);
        QVERIFY2(viewer.whyAway().contains("connection refused"), qPrintable(viewer.whyAway()));
    }

    void malformedAddress_isShownAsTheReason() {
        JoinProcess viewer(JoinProcess::Role::Viewer, kCli);
        viewer.join({"ws://127.0.0.1:many", "K7M-Q2X", {}, {}});
        QTRY_VERIFY_WITH_TIMEOUT(viewer.away(), kPatience);
        QVERIFY2(viewer.whyAway().contains("is not a port"), qPrintable(viewer.whyAway()));
    }

    void killedHost_isReportedAsLostConnection() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QTemporaryDir folder;
        HostProgram host(kLong, {"--quiet"});
        RunStore store;
        RunController controller(store, {kCli}, folder.path());
        JoinProcess worker(JoinProcess::Role::Worker, kCli);
        controller.watch(placeOf(host));
        worker.join(placeOf(host, "desk 7"));
        QTRY_VERIFY_WITH_TIMEOUT(!store.steps().empty() && worker.part(), kPatience);
        ::kill(static_cast<pid_t>(host.processId()), SIGKILL);
        QTRY_COMPARE_WITH_TIMEOUT(controller.watcher().state(), State::Lost, kPatience);
        QTRY_COMPARE_WITH_TIMEOUT(worker.state(), State::Lost, kPatience);
        QVERIFY(store.interrupted());
        QVERIFY(!controller.watcher().whyLost().isEmpty() && !worker.whyLost().isEmpty());
        controller.stop();
        worker.leave();
    }

    void workerThatLeaves_isReportedByTheHost() {
        HostProgram host(kLong, {"--quiet"});
        JoinProcess worker(JoinProcess::Role::Worker, kCli);
        worker.join(placeOf(host, "desk 7"));
        QTRY_VERIFY_WITH_TIMEOUT(worker.part(), kPatience);
        worker.leave();
        QByteArray errors;
        QTRY_VERIFY_WITH_TIMEOUT((errors += host.readAllStandardError()).contains("desk 7: left"), kPatience);
        host.kill();
    }

    // rondo, from a terminal.

    void contradictingOptions_areRefusedWithTheReason_data() {
        QTest::addColumn<QStringList>("arguments");
        QTest::addColumn<QString>("reason");
        const auto row = [](const char* name, const QStringList& arguments, const char* reason) {
            QTest::newRow(name) << arguments << QString(reason);
        };
        row("code alone", {"--code", "K7M-Q2X"}, "--code: this option needs --join");
        row("name alone", {"--name", "desk 7"}, "--name: this option needs --join");
        row("no code", {"--watch", "ws://host"}, "--watch needs --code");
        row("no code to join", {"--join", "ws://host"}, "--join needs --code");
        row("bad code", {"--join", "ws://host", "--code", "K7M-0"}, "contains 0");
        row("two classes", {"--join", "ws://a", "--watch", "ws://b", "--code", "K7M-Q2X"},
            "must name the same address");
        row("file too", {"--watch", "ws://a", "--code", "K7M-Q2X", kRuns + "welcome.json"},
            "cannot watch a class and open");
        row("start too", {"--watch", "ws://a", "--code", "K7M-Q2X", "--start"}, "--watch and --start");
        row("viewer's name", {"--watch", "ws://a", "--code", "K7M-Q2X", "--name", "x"},
            "--name: this option needs --join");
        row("fingerprint without encryption",
            {"--plain", "--join", "ws://a", "--code", "K7M-Q2X", "--fingerprint", "ab"},
            "has no certificate");
        row("no number", {"--watch"}, "--watch");
    }
    void contradictingOptions_areRefusedWithTheReason() {
        QFETCH(QStringList, arguments);
        QFETCH(QString, reason);
        QProcess rondo;
        rondo.start(buildPath("app/rondo"), arguments);
        QVERIFY(rondo.waitForFinished(kPatience));
        const QString errors = QString::fromUtf8(rondo.readAllStandardError());
        QCOMPARE(rondo.exitCode(), 2);
        QVERIFY2(errors.contains(reason), qPrintable(errors));
    }

    void windowJoinsTheClassOfItsCommandLine_andHidesItsCode() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QTemporaryDir folder;
        HostProgram host(kShort, {"--quiet"});
        QProcess rondo;
        rondo.setProcessEnvironment(headlessIn(folder));
        rondo.start(buildPath("app/rondo"),
                    {"--join", host.url, "--watch", host.url, "--code", host.code6, "--name", "desk 7"});
        // Once its children are there, with arguments of their own.
        QTRY_COMPARE_WITH_TIMEOUT(seen(rondo.processId()).count("--leave-on-eof"), 2, kPatience);
        for (const QByteArray& arguments : seen(rondo.processId()).split('\n'))
            QVERIFY2(!arguments.contains(host.code6.toUtf8()), arguments);
        QCOMPARE(host.code(), 0);
        rondo.kill();
        rondo.waitForFinished();
    }

  private:
    /// The command lines of a process and its children, as `ps` shows them, one a line.
    static QByteArray seen(qint64 pid) {
        QByteArray lines = arguments(QString::number(pid));
        QFile children(QStringLiteral("/proc/%1/task/%1/children").arg(pid));
        if (!children.open(QIODevice::ReadOnly)) return lines;
        for (const QByteArray& child : children.readAll().simplified().split(' '))
            lines += '\n' + arguments(QString::fromLatin1(child));
        return lines;
    }
    static QByteArray arguments(const QString& pid) {
        QFile file(QStringLiteral("/proc/%1/cmdline").arg(pid));
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }
};

RONDO_TEST(TestClass)

}  // namespace tst_class

#include "tst_class.moc"
