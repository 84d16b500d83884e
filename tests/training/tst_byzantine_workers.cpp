// Byzantine workers against robust aggregation on parameter servers and in gossip.
#include <QRegularExpression>
#include <QTest>
#include <mutex>

#include "engine/algorithms/robustness/attacks.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_byzantine_workers {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Ten workers; long enough to learn most digits, with batches from which honest ones learn nearly the same.
RunSpec tenWorkers(AlgorithmSpec algorithm) {
    RunSpec spec = smallSpec(RunOn::Virtual, 10, 200);
    spec.data = DigitsData{4000, 500};
    spec.optimizer = SgdOptimizer{0.4, 0, 0};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 150};
    spec.evaluateEvery = 0;
    return spec;
}

RunSpec attacked(RunSpec spec, AttackSpec attack, DefenceSpec defence, double share = 0.2) {
    spec.attack = attack;
    spec.liars.share = share;
    spec.defence = defence;
    spec.assumedAttackers.share = share;
    return spec;
}

struct JudgementLog final : EventSink {
    using EventSink::publish;
    std::mutex mutex;
    std::vector<UpdatesJudged> all;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        for (const Event& event : batch)
            if (const auto* judged = std::get_if<UpdatesJudged>(&event)) all.push_back(*judged);
    }
};

std::string refusalOf(const RunSpec& spec) {
    std::string all;
    for (const Problem& problem : validate(spec)) all += problem.where + ": " + problem.what + "\n";
    return all;
}

const ParameterServerAlgorithm kOneServer{}, kTwoServers{.servers = 2};
const GossipAlgorithm kFull{.graph = GraphKind::Full}, kTorus{.graph = GraphKind::Torus};

}  // namespace

class TestByzantineWorkers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void twoOfTenFlipSigns_theMeanDiverges_defencesHold_data() {
        QTest::addColumn<AlgorithmSpec>("algorithm");
        QTest::addColumn<DefenceSpec>("defence");
        QTest::addRow("median") << AlgorithmSpec(kOneServer) << DefenceSpec(MedianDefence{});
        QTest::addRow("trimmed mean") << AlgorithmSpec(kOneServer) << DefenceSpec(TrimmedMeanDefence{});
        QTest::addRow("krum") << AlgorithmSpec(kOneServer) << DefenceSpec(KrumDefence{});
        QTest::addRow("multi krum") << AlgorithmSpec(kOneServer) << DefenceSpec(MultiKrumDefence{});
        QTest::addRow("geometric median")
            << AlgorithmSpec(kOneServer) << DefenceSpec(GeometricMedianDefence{});
        QTest::addRow("median, two servers") << AlgorithmSpec(kTwoServers) << DefenceSpec(MedianDefence{});
    }
    void twoOfTenFlipSigns_theMeanDiverges_defencesHold() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(AlgorithmSpec, algorithm);
        QFETCH(DefenceSpec, defence);
        const RunSpec honest = tenWorkers(algorithm);
        const double reached = *trainOnce(honest).report.testAccuracy;
        QVERIFY2(reached > 0.8, qPrintable(QString::number(reached)));
        const double fooled = *trainOnce(attacked(honest, SignFlipAttack{}, NoDefence{})).report.testAccuracy;
        QVERIFY2(fooled < 0.3, qPrintable(QString::number(fooled)));
        const Report report = train(attacked(honest, SignFlipAttack{}, defence)).report;
        QCOMPARE(report.error, std::string());
        QVERIFY2(*report.testAccuracy > reached - 0.03,
                 qPrintable(QString("%1 of %2").arg(*report.testAccuracy).arg(reached)));
    }

    // With a constant learning rate, the attack shifts the neighbours' median a little in every step.
    void twoOfTenFlipSigns_inGossip_defencesCostALittle_data() {
        QTest::addColumn<DefenceSpec>("defence");
        QTest::addRow("median") << DefenceSpec(MedianDefence{});
        QTest::addRow("trimmed mean") << DefenceSpec(TrimmedMeanDefence{});
    }
    void twoOfTenFlipSigns_inGossip_defencesCostALittle() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(DefenceSpec, defence);
        const RunSpec honest = tenWorkers(kFull);
        const double reached = *trainOnce(honest).report.testAccuracy;
        const double fooled = *trainOnce(attacked(honest, SignFlipAttack{}, NoDefence{})).report.testAccuracy;
        QVERIFY2(fooled < 0.3, qPrintable(QString::number(fooled)));
        const Report report = train(attacked(honest, SignFlipAttack{}, defence)).report;
        QVERIFY2(*report.testAccuracy > reached - 0.06,
                 qPrintable(QString("%1 of %2").arg(*report.testAccuracy).arg(reached)));
    }

    void withoutAttackers_anAttackChangesNothing_data() {
        QTest::addColumn<AlgorithmSpec>("algorithm");
        QTest::addRow("server") << AlgorithmSpec(kOneServer);
        QTest::addRow("two servers") << AlgorithmSpec(kTwoServers);
        QTest::addRow("gossip") << AlgorithmSpec(kTorus);
    }
    void withoutAttackers_anAttackChangesNothing() {
        QFETCH(AlgorithmSpec, algorithm);
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
        spec.algorithm = algorithm;
        const Report honest = train(spec).report, same = train(attacked(spec, NoiseAttack{}, {}, 0)).report;
        QCOMPARE(same.weightsSha256, honest.weightsSha256);
        QCOMPARE(same.seconds, honest.seconds);
        QCOMPARE(messagesOf(same), messagesOf(honest));
    }

    void everyWayToRun_hasTheSameOutcome_data() {
        QTest::addColumn<AlgorithmSpec>("algorithm");
        QTest::addColumn<AttackSpec>("attack");
        QTest::addColumn<DefenceSpec>("defence");
        const auto row = [](const char* name, const AlgorithmSpec& algorithm, AttackSpec attack,
                            DefenceSpec defence) {
            QTest::addRow("%s", name) << algorithm << attack << defence;
        };
        row("server, noise, krum", kOneServer, NoiseAttack{}, KrumDefence{});
        row("server, little, median", kOneServer, AlieAttack{}, MedianDefence{});
        row("two servers, scale, trimmed mean", kTwoServers, ScaleAttack{}, TrimmedMeanDefence{});
        row("server, little, none", kOneServer, AlieAttack{1.5}, NoDefence{});
        row("gossip, noise, median", kTorus, NoiseAttack{}, MedianDefence{});
        row("gossip, scale, none", kTorus, ScaleAttack{1.5}, NoDefence{});
    }
    void everyWayToRun_hasTheSameOutcome() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(AlgorithmSpec, algorithm);
        QFETCH(AttackSpec, attack);
        QFETCH(DefenceSpec, defence);
        const RunSpec spec = attacked(runOf(algorithm, 6), attack, defence, 0.34);
        QCOMPARE(refusalOf(spec), std::string());
        Coordinated processes(spec);
        const TrainingResult apart = processes.train();
        QCOMPARE(apart.report.error, std::string());
        for (const RunOn runOn : {RunOn::Threads, RunOn::Virtual}) {
            RunSpec here = spec;
            here.runOn = runOn;
            const TrainingResult result = train(here);
            QCOMPARE(result.report.error, std::string());
            QCOMPARE(result.report.weightsSha256, apart.report.weightsSha256);
        }
    }

    void rejections_areReported() {
        RunSpec spec = smallSpec(RunOn::Threads, 5, 100);  // gradients that point the same way
        spec.data = DigitsData{2000, 100};
        spec.algorithm = kOneServer;
        spec.stop = {.steps = 6};
        spec = attacked(spec, SignFlipAttack{}, MultiKrumDefence{});
        JudgementLog log;
        RunControl control(5, false);
        const TrainingResult result = runTraining(spec, control, log, {.source = dataOnce});
        QCOMPARE(result.report.error, std::string());
        QCOMPARE(log.all.size(), std::size_t{6});
        const std::vector<std::int32_t> liars = selectAttackers(spec);
        QCOMPARE(liars.size(), std::size_t{1});
        const auto liar = static_cast<std::size_t>(liars.front());
        for (std::size_t step = 0; step < log.all.size(); ++step) {
            const UpdatesJudged& judged = log.all[step];
            QCOMPARE(judged.step, static_cast<std::int32_t>(step));
            QCOMPARE(judged.stamp.rank, Rank{5});
            QCOMPARE(judged.workers, (std::vector<std::int32_t>{0, 1, 2, 3, 4}));
            for (std::size_t i = 0; i < 5; ++i) {
                QCOMPARE(judged.leftOut[i], std::uint8_t{i == liar});
                QCOMPARE(judged.cosines[i] < 0, i == liar);
                QVERIFY(judged.lengths[i] > 0);
            }
        }
    }

    void impossibleDefences_areRefused_data() {
        QTest::addColumn<AlgorithmSpec>("algorithm");
        QTest::addColumn<AttackSpec>("attack");
        QTest::addColumn<DefenceSpec>("defence");
        QTest::addColumn<double>("share");
        QTest::addColumn<QString>("words");
        const auto row = [](const char* name, const AlgorithmSpec& algorithm, AttackSpec attack,
                            DefenceSpec defence, double share, const char* words) {
            QTest::addRow("%s", name) << algorithm << attack << defence << share << QString(words);
        };
        row("krum on shards", kTwoServers, NoAttack{}, KrumDefence{}, 0.2,
            "defence.kind: krum.*2 servers.*median or trimmed_mean");
        row("krum among neighbours", kFull, NoAttack{}, KrumDefence{}, 0.2,
            "defence.kind: krum.*neighbours.*median or trimmed_mean");
        row("little among neighbours", kFull, AlieAttack{}, MedianDefence{}, 0.2,
            "attack.kind: alie.*gossip");
        row("one neighbour", GossipAlgorithm{.graph = GraphKind::Line}, NoAttack{}, MedianDefence{}, 0.2,
            "algorithm.graph: worker 0 has 1 neighbour.*at least 2");
        row("nobody suspected", GossipAlgorithm{}, NoAttack{}, TrimmedMeanDefence{}, 0.2, "at least 0.334");
        row("all suspected", kFull, NoAttack{}, TrimmedMeanDefence{}, 0.5, "less than 0.5");
    }
    void impossibleDefences_areRefused() {
        QFETCH(AlgorithmSpec, algorithm);
        QFETCH(AttackSpec, attack);
        QFETCH(DefenceSpec, defence);
        QFETCH(double, share);
        QFETCH(QString, words);
        RunSpec spec = smallSpec(RunOn::Threads, 10, 8);
        spec.algorithm = algorithm;
        const std::string refusal = refusalOf(attacked(spec, attack, defence, share));
        QVERIFY2(QString::fromStdString(refusal).contains(QRegularExpression(words)), refusal.c_str());
    }
};

RONDO_TEST(TestByzantineWorkers)

}  // namespace tst_byzantine_workers

#include "tst_byzantine_workers.moc"
