// Ranks of a run over Gloo that a person or a launcher starts one by one.
#include <QJsonObject>
#include <QProcessEnvironment>
#include <QTest>

#include "engine/comm/gloo/gloo_network.h"
#include "engine/comm/gloo/store_server.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/reserved_port.h"
#include "tests/support/test_main.h"

namespace tst_gloo_ranks {

using namespace rondo::test;

namespace {

QStringList settings(int workers, const QString& algorithm = R"({"kind":"all_reduce"})") {
    return smallRun(algorithm, "50,40", {"--set", "workers=" + QString::number(workers)});
}
QStringList onGloo(int workers) {
    return settings(workers) + QStringList{"--set", "run_on=gloo"};
}
QStringList place(int rank, int world, const QString& port) {
    return {"--rank",   QString::number(rank), "--world-size", QString::number(world),
            "--master", "127.0.0.1:" + port,   "--timeout",    "60"};
}
/// `set` has name=value each. Variables that a launcher has set for this test itself are removed.
QProcessEnvironment variablesWith(const QStringList& set = {}) {
    QProcessEnvironment all = QProcessEnvironment::systemEnvironment();
    for (const char* name :
         {"RANK", "WORLD_SIZE", "MASTER_ADDR", "MASTER_PORT", "TORCHELASTIC_USE_AGENT_STORE"})
        all.remove(name);
    for (const QString& one : set) all.insert(one.section('=', 0, 0), one.section('=', 1));
    return all;
}

/// One process, until the test leaves it.
struct RankProcess : Program {
    explicit RankProcess(const QStringList& arguments, const QStringList& variables = {})
        : Program(arguments, {}, variablesWith(variables)) {
        setReadChannel(StandardError);  // which prints() waits for
    }
    QString errors() { return text_ += QString::fromUtf8(readAllStandardError()); }
    /// Waits until it has written this to standard error.
    bool prints(const QString& words) {
        while (!errors().contains(words))
            if (state() == NotRunning || !waitForReadyRead(60'000)) return errors().contains(words);
        return true;
    }

  private:
    QString text_;
};

}  // namespace

class TestGlooRanks : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void initTestCase() {
        if (!rondo::hasGloo()) QSKIP("this build has no Gloo");
    }
    void threeRanksStartedByHand_giveTheReportOfThreads_data() { algorithmRows(); }
    void threeRanksStartedByHand_giveTheReportOfThreads() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, algorithm);
        const QJsonObject threads =
            call(settings(3, algorithm) + QStringList{"--set", "run_on=threads"}).json();
        QCOMPARE(threads["status"].toString(), QString("finished"));
        const QStringList gloo = settings(3, algorithm) + QStringList{"--set", "run_on=gloo"};
        const QString port = QString::number(reservedPort());
        // Ranks start in reverse order.
        RankProcess two(gloo + place(2, 3, port)), one(gloo + place(1, 3, port)),
            zero(gloo + place(0, 3, port));
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
        QVERIFY2(two.code() == 0, qPrintable(two.errors()));
        const QJsonObject report = zero.json();
        QCOMPARE(report["status"].toString(), QString("finished"));
        QCOMPARE(report["steps"].toInt(), 12);
        compareUpToRounding(report, threads);
        // Only rank 0 has a report, and each process was the rank of its options.
        QVERIFY(one.json().isEmpty() && two.json().isEmpty());
        QVERIFY2(one.errors().contains("training as rank 1 of"), qPrintable(one.errors()));
        QVERIFY2(two.errors().contains("training as rank 2 of"), qPrintable(two.errors()));
    }

    void environment_namesTheRankWhereNoOptionDoes() {
        const QString port = QString::number(reservedPort());
        const auto launched = [&](int rank) {
            return QStringList{"RANK=" + QString::number(rank), "WORLD_SIZE=2", "MASTER_ADDR=127.0.0.1",
                               "MASTER_PORT=" + port};
        };
        RankProcess zero(onGloo(2), launched(0)), one(onGloo(2), launched(1));
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
        QCOMPARE(zero.json()["steps"].toInt(), 12);
        QVERIFY2(one.errors().contains("training as rank 1 of"), qPrintable(one.errors()));
    }

    void loopbackAddressOfTheOwnName_reachesRankZero() {
        const QString port = QString::number(reservedPort());
        const auto launched = [&](int rank) {
            return QStringList{"RANK=" + QString::number(rank), "WORLD_SIZE=2", "MASTER_ADDR=127.0.1.1",
                               "MASTER_PORT=" + port};
        };
        RankProcess one(onGloo(2), launched(1)), zero(onGloo(2), launched(0));
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
    }

    /// torchrun listens at the master's port itself, with a store for all ranks.
    void storeOfALauncher_isUsed_data() {
        QTest::addColumn<bool>("later");
        QTest::newRow("LibTorch 1.13") << false;
        QTest::newRow("LibTorch 2.2 and after") << true;
    }
    void storeOfALauncher_isUsed() {
        QFETCH(bool, later);
        using rondo::StoreServer;
        const StoreServer agent("127.0.0.1", 0,
                                later ? StoreServer::Clients::Later : StoreServer::Clients::All);
        // After a failure it starts all of them again, with the same store.
        for (const char* restart : {"0", "1"}) {
            const auto launched = [&](int rank) {
                return QStringList{"RANK=" + QString::number(rank),
                                   "WORLD_SIZE=2",
                                   "MASTER_ADDR=127.0.0.1",
                                   "MASTER_PORT=" + QString::number(agent.port()),
                                   "TORCHELASTIC_USE_AGENT_STORE=True",
                                   "TORCHELASTIC_RUN_ID=none",
                                   QString("TORCHELASTIC_RESTART_COUNT=") + restart};
            };
            RankProcess one(onGloo(2), launched(1)), zero(onGloo(2), launched(0));
            QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
            QVERIFY2(one.code() == 0, qPrintable(one.errors()));
            QCOMPARE(zero.json()["steps"].toInt(), 12);
        }
    }

    void options_overrideTheEnvironment() {
        const QString port = QString::number(reservedPort());
        const QStringList wrong{"RANK=7", "WORLD_SIZE=9", "MASTER_ADDR=nowhere", "MASTER_PORT=1"};
        RankProcess zero(onGloo(2) + place(0, 2, port), wrong), one(onGloo(2) + place(1, 2, port), wrong);
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
    }

    void environmentOfALauncher_isIgnoredWithoutGloo() {
        RankProcess threads(settings(2) + QStringList{"--set", "run_on=threads"}, {"RANK=5", "WORLD_SIZE=x"});
        QVERIFY2(threads.code() == 0, qPrintable(threads.errors()));
    }

    void wrongInput_isRefusedWithWhatIsAllowed_data() {
        QTest::addColumn<QStringList>("arguments");
        QTest::addColumn<QStringList>("variables");
        QTest::addColumn<QString>("says");
        const QStringList none;
        const auto row = [&](const char* name, const QStringList& arguments, const QStringList& variables,
                             const char* says) {
            QTest::newRow(name) << arguments << variables << QString(says);
        };
        row("rank too high", onGloo(2) + place(2, 2, "1"), none, "--rank: 2, expected 0 to 1");
        row("rank below 0", onGloo(2) + place(-1, 2, "1"), none, "--rank: -1, expected 0 to 1");
        row("world of another size", onGloo(2) + place(0, 3, "1"), none, "--world-size: 3, expected 2");
        row("no rank", onGloo(2) + QStringList{"--world-size", "2", "--master", "127.0.0.1:1"}, none,
            "--rank: missing");
        row("no world", onGloo(2) + QStringList{"--rank", "0", "--master", "127.0.0.1:1"}, none,
            "--world-size: missing");
        row("no master", onGloo(2) + QStringList{"--rank", "0", "--world-size", "2"}, none,
            "--master: missing");
        row("master without a port",
            onGloo(2) + QStringList{"--rank", "0", "--world-size", "2", "--master", "127.0.0.1"}, none,
            "expected HOST:PORT");
        row("rank 0 elsewhere",
            onGloo(2) + QStringList{"--rank", "0", "--world-size", "2", "--master", "192.0.2.1:29500"}, none,
            "192.0.2.1 is not an address of this machine");
        row("no number in the environment", onGloo(2), {"RANK=first", "WORLD_SIZE=2"},
            "RANK: \"first\" in the environment, expected a number");
        row("half an environment", onGloo(2), {"RANK=0", "WORLD_SIZE=2", "MASTER_ADDR=127.0.0.1"},
            "MASTER_ADDR and MASTER_PORT");
        row("a sweep", onGloo(2) + place(0, 2, "1") + QStringList{"--sweep", "seed=1,2"}, none,
            "cannot be combined with --sweep");
        row("not over Gloo", settings(2) + QStringList{"--set", "run_on=threads"} + place(0, 2, "1"), none,
            "need run_on=gloo");
    }
    void wrongInput_isRefusedWithWhatIsAllowed() {
        QFETCH(QStringList, arguments);
        QFETCH(QStringList, variables);
        QFETCH(QString, says);
        RankProcess process(arguments, variables);
        QCOMPARE(process.code(), 2);
        QVERIFY2(process.errors().contains(says), qPrintable(process.errors()));
    }

    void masterThatDoesNotAnswer_isNamedAfterTheDeadline() {
        const QString port = QString::number(reservedPort());
        RankProcess one(onGloo(2) +
                        QStringList{"--rank", "1", "--world-size", "2", "--master", "127.0.0.1:" + port} +
                        QStringList{"--timeout", "1"});
        QCOMPARE(one.code(), 1);
        QVERIFY2(one.errors().contains("cannot connect to 127.0.0.1:" + port), qPrintable(one.errors()));
    }

    void missingRanks_areNamedAfterTheDeadline() {
        RankProcess zero(onGloo(4) +
                         QStringList{"--rank", "0", "--world-size", "4", "--master",
                                     "127.0.0.1:" + QString::number(reservedPort())} +
                         QStringList{"--timeout", "2"});
        QCOMPARE(zero.code(), 1);
        QVERIFY2(zero.errors().contains("ranks 1, 2 and 3 did not connect within 2 s"),
                 qPrintable(zero.errors()));
    }

    void secondProcessOfARank_isRefused_andTheOthersTrain() {
        const QString port = QString::number(reservedPort());
        RankProcess zero(onGloo(3) + place(0, 3, port)), one(onGloo(3) + place(1, 3, port));
        QVERIFY2(one.prints("joined as rank-1"), qPrintable(one.errors()));
        RankProcess again(onGloo(3) + place(1, 3, port));
        QCOMPARE(again.code(), 2);
        QVERIFY2(again.errors().contains("already joined as rank 1"), qPrintable(again.errors()));
        RankProcess two(onGloo(3) + place(2, 3, port));
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
        QVERIFY2(two.code() == 0, qPrintable(two.errors()));
    }

    void rankWithOtherSettings_isRefusedWithTheFirstDifference() {
        const QString port = QString::number(reservedPort());
        RankProcess zero(onGloo(2) + place(0, 2, port));
        RankProcess other(onGloo(2) + QStringList{"--set", "seed=99"} + place(1, 2, port));
        QCOMPARE(other.code(), 2);
        QVERIFY2(other.errors().contains("\"seed\": 99, expected rank 0's"), qPrintable(other.errors()));
        RankProcess one(onGloo(2) + place(1, 2, port));
        QVERIFY2(zero.code() == 0, qPrintable(zero.errors()));
        QVERIFY2(one.code() == 0, qPrintable(one.errors()));
    }
};

RONDO_TEST(TestGlooRanks)

}  // namespace tst_gloo_ranks

#include "tst_gloo_ranks.moc"
