// How a lesson's probe ends in the window: with a result, a failure or a cancellation.
#include <signal.h>

#include <QDir>
#include <QProcess>
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/object.hpp>

#include "engine/settings/run_spec_json.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/pages/course/player/probe_runner.h"

namespace tst_probe_runner {

using namespace rondo;
using namespace rondo::ui;

constexpr int kPatience = 60'000;
const QString kCli = test::buildPath("app/rondo-cli");

RunSpec tinyRun() {
    return *parseRunSpec(R"({"run_on": "simulated", "workers": 1, "algorithm": {"kind": "single"},
        "data": {"kind": "digits", "train": 64, "test": 20}, "model": {"kind": "logistic"},
        "stop": {"steps": 2}})");
}

/// A runner with the signals that it has sent.
struct Probe {
    ProbeRunner runner;
    QSignalSpy failed{&runner, &ProbeRunner::failed};
    std::vector<boost::json::value> results;

    explicit Probe(RunController& controller, const QString& program = kCli) : runner(controller, program) {
        QObject::connect(&runner, &ProbeRunner::finished,
                         [this](const boost::json::value& result) { results.push_back(result); });
    }
    QString failure() {
        if (failed.empty()) failed.wait(kPatience);
        return failed.size() == 1 && results.empty() ? failed[0][0].toString() : "not exactly one failure";
    }
};

class TestProbeRunner final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_, temporary_;
    QByteArray oldTemporary_ = qgetenv("TMPDIR");
    RunStore live_;
    RunController controller_{live_, {kCli}, folder_.filePath("recordings")};

    bool train() {
        QSignalSpy ended(&controller_, &RunController::runEnded);
        controller_.run(tinyRun());
        return ended.wait(kPatience) && controller_.keepsModel();
    }
    QString script(const QByteArray& commands) const {
        QFile file(folder_.filePath("program"));
        if (file.open(QIODevice::WriteOnly)) file.write("#!/bin/sh\n" + commands + "\n");
        file.setPermissions(file.permissions() | QFile::ExeOwner);
        return file.fileName();
    }
    QStringList leftovers() const { return QDir(temporary_.path()).entryList({"rondo-probe-*"}); }

  private Q_SLOTS:
    void initTestCase() { qputenv("TMPDIR", temporary_.path().toLocal8Bit()); }
    void cleanupTestCase() { qputenv("TMPDIR", oldTemporary_); }
    void cleanup() { QCOMPARE(leftovers(), QStringList()); }

    void withoutAModel_itFailsAfterStartHasReturned() {
        RunController untrained(live_, {kCli}, folder_.path());
        Probe probe(untrained);
        probe.runner.start("int8", tinyRun());
        QVERIFY(probe.failed.empty());
        QVERIFY(probe.failure().contains("no longer has the model"));
    }

    void aCancelledProbe_isSilent_andTheNextOneRaisesNoMessage() {
        QVERIFY(train());
        const std::size_t notices = live_.notices().size();
        Probe probe(controller_);
        probe.runner.start("int8", tinyRun());
        QCoreApplication::processEvents();  // asks for the weights
        probe.runner.cancel();
        QCOMPARE(leftovers(), QStringList());
        probe.runner.start("int8", tinyRun());
        QTRY_VERIFY_WITH_TIMEOUT(!probe.results.empty() || !probe.failed.empty(), kPatience);
        QCOMPARE(leftovers(), QStringList());
        QVERIFY(probe.failed.empty());
        QCOMPARE(probe.results.size(), std::size_t{1});
        QCOMPARE(probe.results[0].at("float32").at("flash_bytes").to_number<int>(), 4 * 7850);
        // Events arrive in order, so a notice about the weights would come before this answer.
        controller_.examine();
        QTRY_VERIFY_WITH_TIMEOUT(!live_.all<ModelExamined>().empty(), kPatience);
        QCOMPARE(live_.notices().size(), notices);
    }

    void cancelling_killsTheProcess() {
        Probe probe(controller_, script("exec sleep 600"));
        probe.runner.start("inversion", tinyRun());
        QTRY_VERIFY(probe.runner.findChild<QProcess*>());
        probe.runner.cancel();
        QTRY_VERIFY_WITH_TIMEOUT(!probe.runner.findChild<QProcess*>(), kPatience);
        QVERIFY(probe.failed.empty() && probe.results.empty());
    }

    void aProcessWithoutAResult_isReportedOnce_data() {
        QTest::addColumn<QByteArray>("commands");
        QTest::addColumn<QString>("words");
        QTest::newRow("killed") << QByteArray("kill -9 $$") << "ended unexpectedly";
        QTest::newRow("refused") << QByteArray("echo needs images >&2; exit 2") << "needs images";
        QTest::newRow("incomplete") << QByteArray("echo {}") << "without a result";
        QTest::newRow("missing") << QByteArray() << "could not be started";
    }
    void aProcessWithoutAResult_isReportedOnce() {
        QFETCH(QByteArray, commands);
        QFETCH(QString, words);
        Probe probe(controller_, commands.isEmpty() ? folder_.filePath("missing") : script(commands));
        probe.runner.start("inversion", tinyRun());
        QVERIFY2(probe.failure().contains(words), qPrintable(probe.failure()));
    }

    void aTrainingProcessThatDies_failsTheProbe() {
        QVERIFY(controller_.keepsModel() || train());
        Probe probe(controller_);
        ::kill(static_cast<pid_t>(controller_.enginePid()), SIGSTOP);
        probe.runner.start("int8", tinyRun());
        QCoreApplication::processEvents();
        controller_.engine().kill();
        QVERIFY2(probe.failure().contains("The training process ended"), qPrintable(probe.failure()));
    }
};

RONDO_TEST(TestProbeRunner)

}  // namespace tst_probe_runner

#include "tst_probe_runner.moc"
