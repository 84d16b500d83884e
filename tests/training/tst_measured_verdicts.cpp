// Verdicts and the slowest step come from what happened in a run, not from its settings.
#include <QRegularExpression>
#include <QTest>
#include <boost/json/parse.hpp>

#include "engine/base/random.h"
#include "engine/data/batches/client_split.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_measured_verdicts {

using namespace rondo;

/// `changes` are assignments as for --set, with spaces between them.
RunSpec specWith(const QString& changes) {
    boost::json::value settings = boost::json::parse(R"({"run_on": "simulated", "workers": 4, "batch": 16,
        "data": {"kind": "digits", "train": 960, "test": 200}, "model": {"kind": "mlp", "hidden": [32, 32, 32]},
        "optimizer": {"kind": "sgd", "learning_rate": 0.1}, "stop": {"steps": 12}})");
    for (const QString& change : changes.split(' ', Qt::SkipEmptyParts))
        settings = valueOrThrow(withAssignment(settings, change.toStdString()));
    return valueOrThrow(runSpecFrom(settings));
}

const QString kClients = R"(algorithm={"kind":"federated","clients":4,"fraction":1} stop={"rounds":2} )";
const QString kBridge = R"(workers=6 algorithm={"kind":"gossip","graph":"edges"} )"
                        "algorithm.edges=[[0,1],[0,2],[1,2],[3,4],[3,5],[4,5],[2,3]] ";
const QString kStraggler =
    R"(cluster.device_gflops=0.5 faults=[{"kind":"slow","worker":3,"at_step":0,"factor":20}] )";

class TestMeasuredVerdicts : public QObject {
    Q_OBJECT
    static Verdict verdictWith(const QString& changes) {
        return verdictOn(test::train(specWith(R"(model={"kind":"logistic"} )" + changes)).report);
    }

  private Q_SLOTS:
    void slowestStep_holdsAWholePause_data() {
        QTest::addColumn<QString>("changes");
        for (const char* changes : {"evaluate_every=5", "evaluate_every=0", "faults.0.at_step=0",
                                    "faults.0.at_step=11", "algorithm.kind=gossip", "algorithm.kind=pipeline",
                                    "algorithm.kind=parameter_server algorithm.mode=async"})
            QTest::newRow(changes) << changes;
    }
    void slowestStep_holdsAWholePause() {
        QFETCH(QString, changes);
        const QString pause = R"(faults=[{"kind":"pause","worker":2,"at_step":6,"for_seconds":1}] )";
        const double slowest = test::train(specWith(pause + changes)).report.slowestStepSeconds.value_or(0);
        QVERIFY2(slowest >= 1 && slowest < 1.05, qPrintable(QString::number(slowest)));
    }

    void slowestStep_ofAFederatedRun_isItsLongestRound() {
        RunSpec spec = test::clientsSpec(FederatedAlgorithm{.clients = test::kTen}, RunOn::Virtual, 4);
        spec.cluster.devices = {{.kind = DeviceKind::Phone, .dropout = 0.2}, {.kind = DeviceKind::Laptop}};
        spec.quantitySkew = 1;
        spec.evaluateEvery = 1;
        double longest = 0, previous = 0;
        for (const HistoryEntry& round : test::train(spec).report.history)
            longest = std::max(longest, round.seconds - std::exchange(previous, round.seconds));
        spec.evaluateEvery = 0;
        test::compareClosely(test::train(spec).report.slowestStepSeconds.value_or(0), longest, 1e-9,
                             "slowest");
    }

    void nonIid_isSaidOnlyOfDataThatDiffers_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<bool>("differs");
        const QString dirichlet = "split.kind=dirichlet split.alpha=";
        QTest::newRow("small alpha") << kClients + dirichlet + "0.1" << true;
        QTest::newRow("large alpha") << kClients + dirichlet + "1000" << false;
        QTest::newRow("all labels") << kClients + "split.kind=labels split.per_worker=10" << false;
        QTest::newRow("tiny random shards")
            << kClients + "algorithm.clients=96 split.kind=shards split.per_worker=10" << false;
        QTest::newRow("gossip, small alpha") << "algorithm.kind=gossip " + dirichlet + "0.1" << true;
        QTest::newRow("gossip, large alpha") << "algorithm.kind=gossip " + dirichlet + "1000" << false;
        QTest::newRow("the same samples") << "algorithm.kind=gossip split.kind=same" << false;
    }
    void nonIid_isSaidOnlyOfDataThatDiffers() {
        QFETCH(QString, changes);
        QTEST(verdictWith(changes).kind == VerdictKind::NonIid, "differs");
    }

    void skewOfAnIidSplit_isTheMeanOfRealOnes() {
        Samples samples{.shape = {{1}, 3}, .values = std::vector<float>(200)};
        for (int i = 0; i < 200; ++i) samples.labels.push_back(i < 150 ? 0 : i < 195 ? 1 : 2);
        for (const char* clients : {"2", "7", "100"}) {
            RunSpec spec = specWith(kClients + "algorithm.clients=" + clients);
            constexpr int kSeeds = 2000;
            double sum = 0;
            for (spec.seed = 0; spec.seed < kSeeds; ++spec.seed)
                sum += labelDivergence(labelCounts(splitAmongClients(spec, samples), samples), 3);
            const DataSkew skew = measureSkew(splitAmongClients(spec, samples), samples).value_or(DataSkew{});
            test::compareClosely(skew.labelsIfIid, sum / kSeeds, 0.05, clients);
        }
    }

    void featureSkew_needsOwnersWhoseInputsDiffer() {
        for (const float shift : {0.0F, 2.0F}) {
            Samples samples{.shape = {{1}, 2}};
            std::vector<std::vector<std::int64_t>> parts(2);
            Random random(5);
            for (int i = 0; i < 2000; ++i) {
                const int owner = i % 2, label = i / 2 % 2;
                parts[static_cast<std::size_t>(owner)].push_back(i);
                samples.writers.push_back(owner);
                samples.labels.push_back(static_cast<std::uint8_t>(label));
                samples.values.push_back(static_cast<float>(random.normal() + 9 * label) +
                                         (owner == 1 ? shift : 0));
            }
            // Means that lie 2 apart add a variance of 1 to the noise's 1.
            const DataSkew skew = measureSkew(ClientSplit(parts), samples).value_or(DataSkew{1, 0, 1});
            QVERIFY(!skew.hasLabelSkew() && std::abs(skew.features - shift / 4) < 0.05);
        }
    }

    void bridge_isBlamedOnlyIfTheWorkersDisagree() {
        QCOMPARE(verdictWith(kBridge).kind, VerdictKind::Consensus);
        QCOMPARE(verdictWith(kBridge + "split.kind=same").kind, VerdictKind::Speed);
    }

    void dominantStraggler_isAlwaysNamed() {
        for (const QString& changes :
             {kBridge, kClients + "split.kind=shards ", kClients + "privacy.kind=secure_aggregation ",
              kClients + "attack.kind=sign_flip attack.fraction=0.25 ",
              QString("cluster.memory_gb=0.00001 ")}) {
            const Verdict verdict = verdictWith(kStraggler + changes);
            QVERIFY2(QString::fromStdString(verdict.text).contains(QRegularExpression("(Worker|Client) 3")),
                     verdict.text.c_str());
        }
    }

    void costThatAllWorkersShare_isNoAlert() {
        const Verdict healthy = verdictWith("cluster.link.gbit_per_s=0.01");
        QCOMPARE(healthy.headline, std::string("Limited by bandwidth"));
        QVERIFY(!healthy.alert && verdictWith(kStraggler).alert);
    }
};

RONDO_TEST(TestMeasuredVerdicts)

}  // namespace tst_measured_verdicts

#include "tst_measured_verdicts.moc"
