// rondo-cli bench, in its brief form: what is measured, not how fast this computer is.
#include <QJsonArray>
#include <QJsonValue>
#include <QProcess>
#include <QRegularExpression>
#include <QTest>
#include <set>
#include <tuple>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_bench {

using namespace rondo::test;

class TestBench : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void initTestCase() { qputenv("RONDO_BRIEF_BENCH", exhaustive() ? "1" : "smallest"); }

    void allReduceBench_measuresEachCollectiveBesideACopy() {
        const Outcome outcome = call({"bench", "allreduce", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        std::set<std::tuple<int, qint64, QString>> measured;
        for (const QJsonValue& entry : outcome.json()["results"].toArray()) {
            const int ranks = entry["ranks"].toInt();
            const double bytes = entry["bytes"].toDouble(), bus = entry["bus_gb_per_s"].toDouble(),
                         copy = entry["memcpy_gb_per_s"].toDouble(), latency = entry["latency_us"].toDouble();
            QVERIFY(latency > 0 && copy > 0 && entry["least_latency_us"].toDouble() <= latency);
            QVERIFY(qAbs(bus / (2.0 * (ranks - 1) / ranks * bytes / 1e3 / latency) - 1) < 1e-9);
            QVERIFY(qAbs(entry["ratio_to_memcpy"].toDouble() / (bus / copy) - 1) < 1e-9);
            measured.emplace(ranks, entry["bytes"].toInteger(), entry["collective"].toString());
        }
        std::set<std::tuple<int, qint64, QString>> expected;
        for (const qint64 bytes : {1'000, 16'000, 256'000}) {
            for (const int ranks : {2, 4})
                for (const char* way : {"ring", "naive", "tree", "halving_doubling"})
                    expected.emplace(ranks, bytes, way);
            expected.emplace(4, bytes, "hierarchical");
        }
        QVERIFY(measured == expected);
    }

    void streamBench_comparesBothDirectionsWithTcp() {
        const Outcome outcome = call({"bench", "stream", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QList<qint64> sizes;
        for (const QJsonValue& entry : outcome.json()["results"].toArray()) {
            sizes << entry["bytes"].toInteger();
            for (const char* way : {"unmasked", "masked"}) {
                const double speed = entry[QString("%1_gb_per_s").arg(way)].toDouble(),
                             ratio = entry[QString("%1_to_tcp").arg(way)].toDouble();
                QVERIFY(speed > 0 && qAbs(ratio / (speed / entry["tcp_gb_per_s"].toDouble()) - 1) < 1e-9);
            }
        }
        QCOMPARE(sizes, (QList<qint64>{64'000, 1'000'000, 8'000'000}));
    }

    void updatesBench_countsTheUpdatesThatOneHostAdds() {
        const Outcome outcome = call({"bench", "updates", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));  // a wrong mean is an error
        QList<qint64> sizes;
        for (const QJsonValue& entry : outcome.json()["results"].toArray()) {
            const double bytes = entry["bytes"].toDouble(), rate = entry["updates_per_second"].toDouble(),
                         back = entry["with_model_back_updates_per_second"].toDouble();
            sizes << entry["bytes"].toInteger();
            QCOMPARE(entry["clients"].toInt(), 8);
            QVERIFY(rate > 0 && back > 0 && entry["ratio_to_tcp"].toDouble() > 0);
            QVERIFY(qAbs(entry["gb_per_s"].toDouble() / (rate * bytes / 1e9) - 1) < 1e-9);
            QVERIFY(qAbs(entry["with_model_back_gb_per_s"].toDouble() / (2 * back * bytes / 1e9) - 1) < 1e-9);
        }
        QCOMPARE(sizes, (QList<qint64>{400'000, 8'000'000}));
    }

    void pacedBench_comparesEachRunWithItsSimulation() {
        const Outcome outcome = call({"bench", "paced", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray runs = outcome.json()["results"].toArray();
        QCOMPARE(runs.size(), exhaustive() ? 12 : 2);
        for (const auto& run : runs)
            QVERIFY(run.toObject()["same_weights"].toBool() && run.toObject()["ratio"].toDouble() > 0);
        QVERIFY(runs[1]["paced_bubble"].toDouble() > 0);
    }

    void pipelineBench_namesNoRatioWithoutItsPeer() {
        const QByteArray python = qgetenv("RONDO_PYTHON");
        qputenv("RONDO_PYTHON", "/bin/false");
        const Outcome outcome = call({"bench", "pipeline", "--json"});
        python.isEmpty() ? qunsetenv("RONDO_PYTHON") : qputenv("RONDO_PYTHON", python);
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonObject row = outcome.json()["results"].toArray().at(0).toObject();
        QVERIFY(row["samples_per_second"].toDouble() > 0 && !row.contains("ratio_to_pytorch"));
    }

    void zeroBench_showsThatWorkersHoldOnlyTheirShards() {
        const Outcome outcome = call({"bench", "zero", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray stages = outcome.json()["results"].toArray();
        QCOMPARE(stages.size(), exhaustive() ? 4 : 2);
        for (int stage = 1; stage < stages.size(); ++stage) {
            const auto saved = [&](const char* key) {
                return stages[stage - 1][key].toDouble() - stages[stage][key].toDouble();
            };
            QVERIFY(saved("peak_bytes") > 15e6);
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)  // their shadow memory stays resident
            QVERIFY2(saved("resident_bytes") > 0.4 * saved("peak_bytes"), qPrintable(outcome.out));
#endif
        }
    }

    void over_isRefusedWhereABenchHasNoSuchNetwork() {
        for (const QStringList& wrong : {QStringList{"bench", "training", "--transport", "ws"},
                                         QStringList{"bench", "allreduce", "--transport", "processes"},
                                         QStringList{"bench", "updates", "--transport", "ws"}})
            QCOMPARE(call(wrong).code, 2);
    }

    void programThatCantBeStarted_isNamedWithWhatToType() {
        const QTemporaryDir build;
        QVERIFY(QDir(build.path()).mkdir("app"));
        const QString cli = build.filePath("app/rondo-cli"), bench = build.filePath("app/rondo-bench");
        QVERIFY(QFile::copy(kCli, cli));
        QVERIFY(QFile::copy(buildPath("CMakeCache.txt"), build.filePath("CMakeCache.txt")));
        QFile notExecutable(bench);
        QVERIFY(notExecutable.open(QIODevice::WriteOnly));
        QProcess process;
        process.start(cli, {"bench", "blas"});
        const Outcome outcome = outcomeOf(process);
        QCOMPARE(outcome.code, 1);
        QVERIFY2(outcome.err.contains(bench + ": Permission denied"), qPrintable(outcome.err));
        QVERIFY2(outcome.err.endsWith(sourcePath("app/prepare rondo-cli rondo-bench\n")),
                 qPrintable(outcome.err));
    }

    void backwardBench_comparesTheHalvesWithOnePass() {
        const Outcome outcome = call({"bench", "backward", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QStringList models;
        for (const QJsonValue& entry : outcome.json()["results"].toArray()) {
            models << entry["model"].toString();
            const double whole = entry["backward_ms"].toDouble(),
                         input = entry["backward_input_ms"].toDouble(),
                         weight = entry["backward_weight_ms"].toDouble(), ratio = entry["ratio"].toDouble();
            QVERIFY2(whole > 0 && input > 0 && weight > 0 && ratio > 0 && entry["rounds"].toInt() >= 9,
                     qPrintable(outcome.out));
        }
        QCOMPARE(models, sample(QStringList{"mlp", "cnn", "transformer", "resnet20"}, 4));
    }

    void compressionBench_setsRealAndSimulatedTimesSideBySide() {
        const Outcome outcome = call({"bench", "compression", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray rows = outcome.json()["results"].toArray();
        QVERIFY(rows.size() >= 4 && rows.at(0)["real"].isDouble());
        // Compression takes the same time for any batch, and the passes grow with it.
        QVERIFY(std::abs(rows.at(0)["simulated"].toDouble() / rows.at(1)["simulated"].toDouble() - 4) < 0.01);
    }

    void coresBench_comparesRunsWithIdenticalWeights() {
        const Outcome outcome = call({"bench", "cores", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray results = outcome.json()["results"].toArray();
        QCOMPARE(results.size(), 5);
        for (const auto& entry : results) {
            const QJsonObject row = entry.toObject();
            QVERIFY(row["identical_weights"].toBool());
            QCOMPARE(row["speed_up"].toDouble(),
                     row["one_core_seconds"].toDouble() / row["two_cores_seconds"].toDouble());
        }
    }

    void servingBench_comparesWithAPlainLoop() {
        const Outcome outcome = call({"bench", "serving", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray results = outcome.json()["results"].toArray();
        QVERIFY(results.size() >= (exhaustive() ? 2 : 1));
        for (const QJsonValue entry : results)
            QVERIFY2(entry["answers_per_second"].toDouble() > 0 &&
                         entry["plain_answers_per_second"].toDouble() > 0 &&
                         entry["ratio_to_plain_libtorch"].toDouble() > 0,
                     qPrintable(outcome.out));
    }

    void defencesBench_comparesEachRuleWithTheRound() {
        const Outcome outcome = call({"bench", "robust-aggregation", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QVERIFY(outcome.json()["seconds_per_round"].toDouble() > 0);
        const auto shares = outcome.json()["to_round"].toObject();
        QCOMPARE(shares.size(), 6);
        QVERIFY2(shares.contains("clip"), "the JSON keys are the released names");
        for (const QJsonValue share : shares) QVERIFY2(share.toDouble() > 0, qPrintable(outcome.out));
    }

    void traceBench_comparesWithPython() {
        const Outcome outcome = call({"bench", "trace", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QVERIFY(outcome.json()["python_seconds"].toDouble() > 0 &&
                outcome.json()["large_peak_bytes"].toDouble() > 0);
    }

    void masksBench_comparesWithTheRoundWithout() {
        const Outcome outcome = call({"bench", "secure-aggregation", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QCOMPARE(outcome.json()["clients"].toInt(), 100);
        // It is the ratio of two measured times minus one, so other load can make it negative.
        QVERIFY2(outcome.json()["seconds_per_round"].toDouble() > 0 &&
                     outcome.json()["masks_to_round"].toDouble(-1) > -1,
                 qPrintable(outcome.out));
    }

    void trainingBench_printsEachRowAndComparesWithDdp() {
        const Outcome outcome = call({"bench", "training", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray results = outcome.json()["results"].toArray();
        QCOMPARE(results.size(), exhaustive() ? 10 : 1);
        QCOMPARE(outcome.err.count(QRegularExpression("\n(lenet|mlp|cnn|resnet) +[124] ")), results.size());
        const bool hasPeer = outcome.json()["peer"].toString().contains("DDP");
        for (const auto& entry : results) {
            const QJsonObject row = entry.toObject();
            QVERIFY(row["ratio_to_independent"].toDouble() > 0);
            QCOMPARE(row["ratio_to_ddp_gloo"].toDouble() > 0, hasPeer && row["workers"].toInt() > 1);
        }
        const QJsonArray larger = outcome.json()["course_models"].toArray();
        QCOMPARE(larger.size(), exhaustive() ? 10 : 2);
        for (const auto& entry : larger)
            QCOMPARE(entry.toObject()["ratio_to_pytorch"].toDouble() > 0, hasPeer);
    }

    void otherBenches_printTheirResult_data() {
        QTest::addColumn<QString>("arguments");
        QTest::addColumn<QString>("pattern");  // # stands for a number, which may round to 0
        QTest::newRow("allreduce ws") << "allreduce --transport ws"
                                      << "4 +4000 +ring +# +# +# +# +#×";
        QTest::newRow("training processes") << "training --transport processes"
                                            << "cnn +2 +# ";
        QTest::newRow("federated") << "federated"
                                   << "# s per round, #× as fast as a plain LibTorch loop";
        QTest::newRow("jobs") << "jobs"
                              << "las +# s +# s +#";
        QTest::newRow("join") << "join"
                              << "ready after # s.* take # s.*\nEach worker uses # MB";
        QTest::newRow("viewers") << "viewers"
                                 << "takes # µs with 2 viewers and # µs with none";
        QTest::newRow("watch") << "watch"
                               << "takes # ms of CPU time";
    }
    void otherBenches_printTheirResult() {
        QFETCH(QString, arguments);
        QFETCH(QString, pattern);
        if (arguments.contains("--transport")) SKIP_UNLESS_EXHAUSTIVE();
        const Outcome outcome = call(("bench " + arguments).split(' '));
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        QVERIFY2(outcome.out.contains(QRegularExpression(pattern.replace('#', "[0-9][0-9.]*"))),
                 qPrintable(outcome.out));
    }

    void blasBench_findsOpenBlas() {
        const auto result = call({"bench", "blas", "--json"});
        QCOMPARE(result.code, 0);
        QVERIFY2(result.json()["openblas"].toBool(), qPrintable(result.out));
        QCOMPARE(result.json()["threads"].toInt(), 1);
    }
};

RONDO_TEST(TestBench)

}  // namespace tst_bench

#include "tst_bench.moc"
