// The explanation of an accuracy, with invented results in place of training.
#include <QTest>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/base/phrases.h"
#include "engine/base/random.h"
#include "engine/explanation/ablation.h"
#include "engine/model/learning_rates.h"
#include "engine/results/example_question.h"
#include "engine/results/learning_checks.h"
#include "engine/results/suspects/plain_twin.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/learning_curves.h"
#include "tests/support/test_main.h"

namespace tst_ablation {

using namespace rondo;

namespace {

using Accuracy = std::function<double(const RunSpec&)>;

RunSpec settingsWith(const QStringList& assignments) {
    boost::json::value json = toStandardJson(RunSpec());
    for (const QString& one : QStringList{"run_on=simulated", "workers=8", "stop.steps=120"} + assignments)
        json = withAssignment(json, one.toStdString()).value();
    return runSpecFrom(json).value();
}

/// Each evaluation has one of these accuracies, and a loss that falls as they rise.
Report reportOf(const RunSpec& spec, const std::vector<double>& accuracies, double stepSeconds = 0.01) {
    Report report;
    report.spec = spec;
    report.steps = stepLimitOf(spec).value();
    report.seconds = stepSeconds * static_cast<double>(report.steps);
    for (const double accuracy : accuracies) {
        HistoryEntry entry;
        entry.step = report.steps * (std::ssize(report.history) + 1) / std::ssize(accuracies);
        entry.seconds = stepSeconds * static_cast<double>(entry.step);
        report.testAccuracy = entry.testAccuracy = accuracy;
        report.testLoss = entry.testLoss = -std::log(accuracy);
        report.history.push_back(entry);
    }
    return report;
}

Report reportOf(const RunSpec& spec, double accuracy) {
    return reportOf(spec, std::vector(4, accuracy));
}

Explanation explain(const RunSpec& spec, const Accuracy& accuracyOf, std::optional<double> reported = {}) {
    Ablation ablation(reportOf(spec, reported.value_or(accuracyOf(spec))));
    Ablation::Progress progress = ablation.progress();
    for (; !progress.next.empty(); progress = ablation.progress())
        for (const Trial& trial : progress.next)
            ablation.add(trial.purpose, RunOutcome::of(reportOf(trial.spec, accuracyOf(trial.spec))));
    return progress.explanation.value();
}

/// 90% at the best value, and less on either side of it.
double peakAt(double best, double value) {
    return std::max(0.1, 0.9 - 0.3 * std::pow(std::log10(value / best), 2));
}

QStringList remediesOf(const Explanation& explanation) {
    QStringList remedies;
    for (const Explanation::Variant& variant : explanation.variants)
        if (variant.remedy) remedies << QString::fromStdString(joinedWithAnd(variant.remedy->set));
    return remedies;
}

QStringList kindsOf(const std::vector<Explanation::Finding>& findings) {
    QStringList kinds;
    for (const Explanation::Finding& one : findings) kinds << QString::fromStdString(one.kind);
    return kinds;
}

bool isSkewed(const RunSpec& spec) {
    return !std::holds_alternative<IidSplit>(spec.split);
}

const QStringList kServer{"algorithm.kind=parameter_server"};

}  // namespace

class TestAblation final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void anAttack_doesNotHideNonIidData_andNeitherIsRemovedAsARemedy() {
        const RunSpec spec = settingsWith(
            kServer + QStringList{"attack.kind=sign_flip", "split.kind=labels", "compression.kind=fp16"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            if (isAttacked(run) && !std::holds_alternative<MedianDefence>(run.defence)) return 0.1;
            return isSkewed(run) ? 0.6 : 0.9;
        });
        QCOMPARE(kindsOf(found.causes), QStringList({"attack", "data"}));
        QCOMPARE(kindsOf(found.harmless), QStringList({"compression", "batch"}));
        QCOMPARE(
            found.headline(),
            "One worker reaches 90% on the same samples; this run reaches 10% (means of 3 seeds). The attack "
            "costs 50 points of accuracy. The non-IID data costs another 30 points. Apart from that, "
            "compression and the global batch of 256 cost nothing measurable.");
        QCOMPARE(remediesOf(found), QStringList("defence.kind=median"));
        QVERIFY(found.details().ends_with("a longer run were not tested."));
    }

    void aRateThatIsAHundredTimesTooHigh_doesNotHideAnotherCause() {
        const RunSpec spec = settingsWith({"optimizer.learning_rate=20", "compression.kind=sign"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            if (configuredRate(run) > 1) return 0.1;
            return run.compression.index() == 0 ? 0.9 : 0.7;
        });
        QCOMPARE(kindsOf(found.causes), QStringList({"learning_rate", "compression"}));
        QVERIFY(found.causes.front().isTooHigh);
    }

    void twoCausesThatHideEachOther_areFoundWithoutBeingListed() {
        const RunSpec spec =
            settingsWith({"optimizer.weight_decay=2", "optimizer.clip_norm=0.001", "data.random_flip=true"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            return run.clipNorm || std::get<SgdOptimizer>(run.optimizer).weightDecay > 0 ? 0.1 : 0.9;
        });
        QCOMPARE(kindsOf(found.causes), QStringList({"optimizer.weight_decay", "optimizer.clip_norm"}));
        QVERIFY(kindsOf(found.harmless).contains("data.random_flip"));
        QCOMPARE(remediesOf(found), QStringList("optimizer.weight_decay=0 and optimizer.clip_norm=null"));
    }

    void aMethodsOwnNumber_isBlamedBeforeTheMethod_atTheSameEpsilon() {
        const RunSpec spec =
            settingsWith({"algorithm.kind=federated", "privacy.kind=dp", "privacy.clipping_norm=0.01"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            const auto* privacy = std::get_if<DifferentialPrivacySpec>(&run.privacy);
            if (privacy && privacy->multiplier != 1) qFatal("the noise multiplier has changed");
            return privacy ? peakAt(1, privacy->clip) - 0.01 : 0.9;
        });
        QCOMPARE(kindsOf(found.causes), QStringList("privacy"));
        QVERIFY2(found.headline().find(
                     "A clipping norm of 0.01 costs 80 points of accuracy. With a clipping norm of 1 "
                     "and the same ε, differential privacy costs 1 point.") != std::string::npos,
                 found.headline().c_str());
        QCOMPARE(remediesOf(found), QStringList("privacy.clipping_norm=1"));
    }

    void aGapThatNoSettingCloses_isThePriceOfTheStrategy() {
        const Explanation found = explain(settingsWith({"algorithm.kind=federated"}),
                                          [](const RunSpec& run) { return clientsOf(run) ? 0.88 : 0.94; });
        QVERIFY(found.causes.empty());
        QVERIFY2(found.headline().ends_with("the price of federated averaging, and not a fault."),
                 found.headline().c_str());
    }

    void nothingIsAcquitted_whereNoModelLearns() {
        const Explanation found =
            explain(settingsWith({"split.kind=labels"}), [](const RunSpec&) { return 0.1; });
        QVERIFY(found.causes.empty() && found.harmless.empty());
        QVERIFY2(found.headline().starts_with("One worker learns nothing"), found.headline().c_str());
    }

    void aRunThatIsNotReproduced_getsNoCause() {
        const Explanation found = explain(
            settingsWith({"compression.kind=sign"}),
            [](const RunSpec& run) { return run.compression.index() == 0 ? 0.9 : 0.5; }, 0.88);
        QVERIFY(found.causes.empty() && !found.isReproduced() && !found.isProvisional);
        QCOMPARE(found.headline(),
                 "Rondo cannot reproduce this run, so nothing is blamed. It reached 88%, but its simulation "
                 "reaches 50%.");
    }

    void theNoiseOfAnUnstableRun_makesNoCause() {
        const RunSpec spec =
            settingsWith(kServer + QStringList{"algorithm.mode=async", "split.kind=dirichlet"});
        for (std::uint64_t seed = 1; seed <= 12; ++seed) {
            const Explanation found = explain(spec, [&](const RunSpec& run) {
                Random random(seedFor(seed, toText(run)));
                return traitsOf(run).lockStep() ? 0.88 : 0.15 + static_cast<double>(random.below(20)) / 100;
            });
            QCOMPARE(kindsOf(found.causes), QStringList("staleness"));
        }
    }

    void aGainOfOneSeed_isProvisional_andThenWithdrawn() {
        const RunSpec spec = settingsWith({"compression.kind=sign"});
        const Accuracy accuracyOf = [&](const RunSpec& run) {
            return run.seed == spec.seed && run.compression.index() != 0 ? 0.7 : 0.9;
        };
        Ablation ablation(reportOf(spec, 0.7));
        const auto trainUntil = [&](const auto& isEnough) {
            for (;;) {
                const Ablation::Progress progress = ablation.progress();
                if (progress.explanation && isEnough(*progress.explanation))
                    return progress.explanation->headline();
                const Trial& next = progress.next.at(0);
                ablation.add(next.purpose, RunOutcome::of(reportOf(next.spec, accuracyOf(next.spec))));
            }
        };
        QCOMPARE(
            trainUntil([](const Explanation&) { return true; }),
            "Provisional, from one seed: One worker reaches 90% on the same samples; this run reaches 70%.");
        QVERIFY(trainUntil([](const Explanation& one) {
                    return !one.causes.empty();
                }).ends_with("costs 20 points of accuracy."));
        const Explanation found = explain(spec, accuracyOf);
        QVERIFY(found.causes.empty() && !found.isProvisional);
        QCOMPARE(kindsOf(found.uncertain), QStringList("compression"));
    }

    void aRealRun_isSimulated_andSaysIfThatDiffers() {
        const RunSpec spec = settingsWith({"run_on=threads", "optimizer.learning_rate=5"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            if (run.runOn != RunOn::Virtual) return 0.6;
            return configuredRate(run) > 1 ? 0.2 : 0.9;
        });
        QVERIFY(found.details().starts_with(
            "The simulation does not reproduce this run: it reaches 20%, and the real run 60%."));
        QCOMPARE(found.variants.at(2).remedy.value().spec.runOn, RunOn::Threads);
    }

    void everyRemoval_keepsTheSamples_andLeavesNoSuspect_data() {
        QTest::addColumn<QString>("settings");
        for (
            const char* row :
            {"batch=128 optimizer.warmup_steps=10", "algorithm.kind=local_sgd stop={\"rounds\":3}",
             "algorithm.kind=federated algorithm.local_epochs=5 algorithm.buffer=5 stop={\"rounds\":6}",
             "algorithm.kind=federated privacy.kind=dp split.kind=shards stop={\"rounds\":6}",
             "algorithm.kind=pipeline workers=2 algorithm.schedule=pipedream batch=1024",
             "algorithm.kind=gossip defence.kind=median attack.kind=noise split.kind=same",
             "algorithm.kind=parameter_server algorithm.mode=stale compression.kind=top_k",
             "algorithm.overlap=false algorithm.average=false",
             "optimizer.schedule=step optimizer.milestones=[5,9] optimizer.warmup_steps=3 model.frozen=1",
             R"(algorithm={"kind":"federated","deadline_seconds":1,"late_updates":"accept","server":{"kind":"yogi"}})",
             R"(algorithm.kind=large_batch cluster.devices=[{"dropout":0.5},{"dropout":0.1,"available":0.5}])"})
            QTest::newRow(row) << QString(row);
    }
    void everyRemoval_keepsTheSamples_andLeavesNoSuspect() {
        QFETCH(QString, settings);
        const RunSpec spec = settingsWith(settings.split(' '));
        const auto samplesOf = [](const RunSpec& run) {
            return samplesPerStep(run, 8000) * static_cast<double>(stepLimitOf(run).value());
        };
        std::vector<LearningChange> removals;
        for (const Suspect& suspect : suspectsOf(spec)) removals.push_back(suspect.removal);
        QVERIFY(!removals.empty());
        const RunSpec control = withChanges(spec, removals).value();
        QVERIFY(departuresOf(control).empty());
        QVERIFY(std::abs(samplesOf(control) / samplesOf(spec) - 1) < 0.04);
        const RunSpec twin = runSpecFrom(toStandardJson(plainTwinOf(spec, samplesOf(spec)))).value();
        QVERIFY(departuresOf(twin).empty() && std::abs(samplesOf(twin) / samplesOf(spec) - 1) < 0.01);
        // What a user types to get there has to lead there.
        for (const LearningChange& removal : removals) {
            const RunSpec changed = withChanges(spec, {removal}).value();
            QVERIFY2(withRemedy(spec, {.title = {}, .set = assignmentsBetween(spec, changed)}) == changed,
                     removal.label.c_str());
        }
    }

    void theVerdict_readsTheReportBeforeItSuspects() {
        Report report = reportOf(settingsWith({"algorithm.kind=federated", "algorithm.clients=3",
                                               "algorithm.fraction=1", "split.kind=dirichlet"}),
                                 0.1);
        const auto text = [&] { return QString::fromStdString(verdictOn(report).text).simplified(); };
        report.clients.assign(3, {.rounds = 8, .counted = 8});
        report.signs.skew = {0.05, 0.045, 0};
        QVERIFY2(text().endsWith("The first suspect is the learning rate."), qPrintable(text()));
        report.signs.skew->labels = 0.6;
        QVERIFY2(text().contains("non-IID"), qPrintable(text()));
        report.clients[1].counted = 0;
        QVERIFY2(text().contains("rejected every update from client 1,"), qPrintable(text()));
        report.clients.assign(3, {.rounds = 8, .counted = 0});
        clientsOf(report.spec)->deadline = 0.05;
        QCOMPARE(text(),
                 "The server aggregated none of the 24 updates that it asked for, because of the deadline of "
                 "50 ms.");
    }

    void aSettingThatMattersOnlyOnTheUsersData_isOffered_andNotAcquitted_data() {
        QTest::addColumn<QString>("setting");
        QTest::addColumn<bool>("showsWithFirstSeed");
        QTest::newRow("epochs") << "algorithm.local_epochs" << true;
        QTest::newRow("steps, hidden by the first seed") << "algorithm.local_steps" << false;
    }
    void aSettingThatMattersOnlyOnTheUsersData_isOffered_andNotAcquitted() {
        QFETCH(QString, setting);
        QFETCH(bool, showsWithFirstSeed);
        const RunSpec spec = settingsWith({"algorithm.kind=federated", "split.kind=labels", setting + "=4"});
        const Explanation found = explain(spec, [&](const RunSpec& run) {
            const bool drifts = std::max(traitsOf(run).localEpochs, traitsOf(run).localSteps) > 1;
            if (!isSkewed(run)) return 0.9;
            if (drifts) return 0.3;
            return showsWithFirstSeed || run.seed != spec.seed ? 0.42 : 0.32;
        });
        QCOMPARE(kindsOf(found.causes), QStringList("data"));
        QVERIFY(!kindsOf(found.harmless).contains("local_steps"));
        QVERIFY2(remediesOf(found).value(0).contains(setting + "=1"),
                 qPrintable(remediesOf(found).join(';')));
    }

    void theVerdict_leadsWithPoorLearning_data() {
        QTest::addColumn<std::vector<double>>("accuracies");
        QTest::addColumn<QString>("headline");
        QTest::newRow("swings") << std::vector{0.5, 0.3, 0.6, 0.4, 0.7} << "Training is unstable";
        QTest::newRow("falls") << std::vector{0.5, 0.8, 0.72, 0.65} << "The loss rose again";
        QTest::newRow("stays low") << std::vector{0.12, 0.15, 0.16, 0.18} << "The model learnt little";
        QTest::newRow("learns") << std::vector{0.5, 0.8, 0.76, 0.85} << "";
    }
    void theVerdict_leadsWithPoorLearning() {
        QFETCH(std::vector<double>, accuracies);
        QFETCH(QString, headline);
        Report report = reportOf(settingsWith(kServer + QStringList{"algorithm.mode=async"}), accuracies);
        report.staleness = {{0, 0, 0, 5}};
        report.bottleneck.kind = BottleneckKind::Server;
        report.bottleneck.cause = "The server's link is saturated.";
        const Verdict verdict = verdictOn(report);
        const QString text = QString::fromStdString(verdict.text);
        QVERIFY2(text.contains("A gradient was 3 updates old on average."), qPrintable(text));
        QCOMPARE(verdict.kind, headline.isEmpty() ? VerdictKind::Speed : VerdictKind::Learning);
        QCOMPARE(text.contains("The suspects are stale gradients and the learning rate."),
                 !headline.isEmpty());
        if (!headline.isEmpty()) QCOMPARE(QString::fromStdString(verdict.headline), headline);
    }

    void aFasterStep_isWeighedAgainstMoreSteps() {
        const RunSpec spec = settingsWith({});
        const RunOutcome steady = RunOutcome::of(reportOf(spec, {0.85, 0.88, 0.89, 0.89}, 0.04));
        const auto against = [&](double stepSeconds) {
            const RunOutcome hasty = RunOutcome::of(reportOf(spec, {0.5, 0.85, 0.88, 0.89}, stepSeconds));
            return QString::fromStdString(
                       tradeOffSentence(std::vector<NamedOutcome>{{"A", steady}, {"B", hasty}}))
                .simplified();
        };
        QCOMPARE(against(0.01),
                 "With B, a step is 4× faster than with A, but reaching 85% accuracy takes 2× as many steps. "
                 "It is reached first with B, after 600 ms against 1.2 s with A.");
        QVERIFY(against(0.02).contains("no clear winner") && against(0.03).contains("first with A"));
        QCOMPARE(against(0.04), "");
    }
};

RONDO_TEST(TestAblation)

}  // namespace tst_ablation

#include "tst_ablation.moc"
