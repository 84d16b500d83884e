// Byzantine clients and robust aggregation in whole runs.
#include <QTest>
#include <algorithm>
#include <mutex>
#include <set>

#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_byzantine_clients {

using namespace rondo;
using namespace rondo::test;

namespace {

/// The reported attackers and rejected updates.
struct TrustLog final : EventSink {
    using EventSink::publish;
    std::mutex mutex;
    std::vector<LiarsDescribed> liars;
    std::vector<TrustMeasured> measured;
    std::vector<ClientReturned> returned;
    std::vector<Notice> notices;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        for (const Event& event : batch)
            std::visit(Overloaded{[&](const LiarsDescribed& e) { liars.push_back(e); },
                                  [&](const TrustMeasured& e) { measured.push_back(e); },
                                  [&](const ClientReturned& e) { returned.push_back(e); },
                                  [&](const Notice& e) { notices.push_back(e); }, [](const auto&) {}},
                       event);
    }
    bool wantsSamples() const override { return true; }
};

Report reportOf(const RunSpec& spec, EventSink& sink) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    return runTraining(spec, control, sink, {.source = dataOnce}).report;
}

/// Ten clients with a thousand digits each, all in every round: enough for 88 %.
RunSpec tenClients() {
    RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kAllTen, .localEpochs = 1}, RunOn::Virtual);
    spec.batch = 100;
    spec.data = DigitsData{10'000, 1000};
    spec.optimizer = SgdOptimizer{0.4, 0, 0};
    spec.stop.rounds = 20;
    spec.evaluateEvery = 0;
    return spec;
}

RunSpec attacked(const AttackSpec& attack, double share, const DefenceSpec& defence = {},
                 double suspected = 0.2) {
    RunSpec spec = tenClients();
    spec.attack = attack;
    spec.liars.share = share;
    spec.defence = defence;
    spec.assumedAttackers.share = suspected;
    return spec;
}

double accuracyOf(const RunSpec& spec) {
    const Report& report = trainOnce(spec).report;
    return report.status == RunState::Finished ? report.testAccuracy.value_or(0) : -1;
}

void atLeast(double value, double least) {
    QVERIFY2(value >= least, qPrintable(QStringLiteral("%1, expected at least %2").arg(value).arg(least)));
}
void below(double value, double most) {
    QVERIFY2(value < most, qPrintable(QStringLiteral("%1, expected less than %2").arg(value).arg(most)));
}

}  // namespace

class TestByzantineClients : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyWayOfRunning_givesTheSame_data() {
        QTest::addColumn<QString>("attack");
        QTest::addColumn<QString>("defence");
        QTest::addColumn<QString>("algorithm");
        const auto row = [](const char* attack, const char* defence, const char* algorithm) {
            QTest::addRow("%s %s %s", attack, defence, algorithm)
                << QString(attack) << QString(defence) << QString(algorithm);
        };
        row("noise", "trimmed_mean", "federated");
        row("little", "none", "federated");
        row("little", "krum", "large_batch");
        row("backdoor", "multi_krum", "federated");
        row("flip_labels", "median", "large_batch");
        row("scale", "geometric_median", "federated");
        row("flip_sign", "held_out", "federated");
        row("flip_sign", "held_out", "large_batch");
        row("none", "clip", "federated");
    }
    void everyWayOfRunning_givesTheSame() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, attack);
        QFETCH(QString, defence);
        QFETCH(QString, algorithm);
        auto settings = toJson(clientsSpec(FederatedAlgorithm{.clients = kAllTen}));
        for (const QString& change :
             {"algorithm.kind=" + algorithm, "attack.kind=" + attack, "defence.kind=" + defence})
            settings = *withAssignment(settings, change.toStdString());
        RunSpec spec = *runSpecFrom(settings);
        const TrainingResult threads = train(spec);
        QCOMPARE(threads.report.error, std::string());
        QVERIFY(*threads.report.updateL2 > 0.01);
        spec.runOn = RunOn::Virtual;
        spec.workers = 3;
        const TrainingResult virtually = train(spec);
        spec.runOn = RunOn::Processes;
        const TrainingResult elsewhere = Coordinated(spec).train();
        for (const TrainingResult* other : {&virtually, &elsewhere}) {
            QCOMPARE(other->report.error, std::string());
            QCOMPARE(other->report.weightsSha256, threads.report.weightsSha256);
            QCOMPARE(other->report.liars, threads.report.liars);
            QCOMPARE(other->report.leftOut, threads.report.leftOut);
            QCOMPARE(other->report.backdoorAccuracy, threads.report.backdoorAccuracy);
        }
        QCOMPARE(threads.report.liars.empty(), attack == "none");
        QCOMPARE(threads.report.backdoorAccuracy.has_value(), attack == "backdoor");
    }

    // Up to the number of attackers that each rule tolerates.
    void flippedSigns_breakTheMean_notTheDefences_data() {
        QTest::addColumn<QString>("defence");
        QTest::addColumn<int>("liars");
        const auto row = [](int liars, const char* defence) {
            QTest::addRow("%d of 10, %s", liars, defence) << QString(defence) << liars;
        };
        for (const char* defence : {"median", "trimmed_mean", "krum"}) row(2, defence);
        row(3, "krum");
        row(4, "median");
        row(4, "trimmed_mean");
    }
    void flippedSigns_breakTheMean_notTheDefences() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(QString, defence);
        QFETCH(int, liars);
        const double share = liars / 10.0;
        RunSpec mean = attacked(SignFlipAttack{}, share);
        if (liars == 4 || defence == "krum") {
            // So close to its bound the median is nearly the least of the honest values, and Krum follows a
            // single client: honest ones must agree well, which takes more samples and shorter steps.
            mean.data = DigitsData{40'000, 1000};
            mean.optimizer = SgdOptimizer{0.1, 0, 0};
        }
        RunSpec alone = mean;
        alone.attack = NoAttack{};
        const double honest = accuracyOf(alone);
        atLeast(honest, 0.85);
        below(accuracyOf(mean), 0.3);
        RunSpec defended =
            *runSpecFrom(*withAssignment(toJson(mean), "defence.kind=" + defence.toStdString()));
        defended.assumedAttackers.share = share;
        atLeast(accuracyOf(defended), honest - 0.03);
    }

    // The attackers' updates are closer to each other than the honest ones are.
    void attackersBeyondTheBound_breakEachDefence_data() {
        QTest::addColumn<QString>("defence");
        for (const char* defence : {"median", "trimmed_mean", "krum"})
            QTest::newRow(defence) << QString(defence);
    }
    void attackersBeyondTheBound_breakEachDefence() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(QString, defence);
        const RunSpec mean = attacked(SignFlipAttack{1}, 0.6);
        RunSpec defended =
            *runSpecFrom(*withAssignment(toJson(mean), "defence.kind=" + defence.toStdString()));
        defended.assumedAttackers.share = 0.4;
        TrustLog log;
        const Report report = reportOf(defended, log);
        below(report.testAccuracy.value_or(0), 0.3);
        QVERIFY(std::any_of(log.notices.begin(), log.notices.end(), [](const Notice& notice) {
            return notice.kind == Notice::Kind::Warning &&
                   notice.text.find("tolerates at most") != std::string::npos;
        }));
    }

    void krum_rejectsAttackers_andReportsThem() {
        const RunSpec spec = attacked(SignFlipAttack{}, 0.2, MultiKrumDefence{});
        TrustLog log;
        const Report report = reportOf(spec, log);
        QCOMPARE(report.liars.size(), std::size_t{2});
        QCOMPARE(report.leftOut, std::optional(report.liars));
        QCOMPARE(log.liars.size(), std::size_t{1});
        const auto& liars = log.liars.front().liars;
        QCOMPARE(std::vector<std::int64_t>(liars.begin(), liars.end()), report.liars);
        QCOMPARE(log.returned.size(), std::size_t{200});
        for (const ClientReturned& returned : log.returned) {
            const bool lied = std::binary_search(liars.begin(), liars.end(), returned.client);
            QCOMPARE(returned.outcome == ClientReturned::Outcome::LeftOut, lied);
            QCOMPARE(returned.cosine < 0, lied);
        }
    }

    // Each client has one digit only, and all are honest.
    void krum_rejectsHonestNonIidClients() {
        SKIP_UNLESS_EXHAUSTIVE();
        RunSpec spec = tenClients();
        spec.split = LabelsSplit{1};
        const double mean = accuracyOf(spec);
        spec.defence = KrumDefence{};
        below(accuracyOf(spec), mean - 0.3);
        QVERIFY(trainOnce(spec).report.liars.empty());
        QVERIFY(trainOnce(spec).report.leftOut->size() >= 8);
    }

    void backdoor_worksWhileTheAccuracyStays_andADefenceStopsIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        const double honest = accuracyOf(tenClients());
        RunSpec spec = attacked(BackdoorAttack{}, 0.2);
        spec.evaluateEvery = 5;
        TrustLog log;
        const Report open = reportOf(spec, log);
        atLeast(*open.testAccuracy, honest - 0.03);
        atLeast(*open.backdoorAccuracy, 0.8);
        QCOMPARE(log.measured.size(), open.history.size());
        for (std::size_t i = 0; i < log.measured.size(); ++i) {
            QCOMPARE(std::optional(log.measured[i].backdoorAccuracy), open.history[i].backdoorAccuracy);
            QCOMPARE(std::int64_t{log.measured[i].step}, open.history[i].step);
        }
        spec.defence = MultiKrumDefence{};
        const Report& defended = trainOnce(spec).report;
        atLeast(*defended.testAccuracy, honest - 0.03);
        below(*defended.backdoorAccuracy, 0.1);
    }
};

RONDO_TEST(TestByzantineClients)

}  // namespace tst_byzantine_clients

#include "tst_byzantine_clients.moc"
