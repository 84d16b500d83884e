// The explanation of an accuracy, with invented results in place of training.
#include <QTest>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/base/random.h"
#include "engine/model/learning_rates.h"
#include "engine/results/ablation.h"
#include "engine/results/learning_checks.h"
#include "engine/results/learning_curves.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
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

Explanation explain(const RunSpec& spec, const Accuracy& accuracyOf) {
    Ablation ablation(reportOf(spec, accuracyOf(spec)));
    for (auto runs = ablation.nextRuns(); !runs.empty(); runs = ablation.nextRuns())
        ablation.add(RunOutcome::of(reportOf(runs.back().spec, accuracyOf(runs.back().spec))));
    return ablation.explanation().value();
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
        QCOMPARE(kindsOf(found.harmless), QStringList("compression"));
        QCOMPARE(found.headline(),
                 "The attack costs 80 points of accuracy. The non-IID data costs 30 points. Compression "
                 "costs nothing measurable.");
        QStringList remedies;
        for (const Explanation::Variant& variant : found.variants)
            if (variant.remedy) remedies << QString::fromStdString(variant.remedy->title);
        QCOMPARE(remedies, QStringList("Use the median"));
    }

    void aRateThatIsAHundredTimesTooHigh_doesNotHideAnotherCause() {
        const RunSpec spec = settingsWith({"optimizer.learning_rate=20", "compression.kind=sign"});
        const Explanation found = explain(spec, [](const RunSpec& run) {
            if (configuredRate(run) > 1) return 0.1;
            return run.compression.index() == 0 ? 0.9 : 0.7;
        });
        QCOMPARE(kindsOf(found.causes), QStringList({"learning_rate", "compression"}));
        QCOMPARE(found.rateExponent, -2);
    }

    void theNoiseOfAnUnstableRun_makesNoCause() {
        const RunSpec spec =
            settingsWith(kServer + QStringList{"algorithm.mode=async", "split.kind=dirichlet"});
        for (std::uint64_t seed = 1; seed <= 12; ++seed) {
            Random random(seed);
            const Explanation found = explain(spec, [&](const RunSpec& run) {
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
        while (!ablation.explanation()) {
            const RunSpec next = ablation.nextRuns().front().spec;
            ablation.add(RunOutcome::of(reportOf(next, accuracyOf(next))));
        }
        QCOMPARE(ablation.runsDone(), std::size_t{3});  // the control, at three rates
        QVERIFY(ablation.explanation()->headline().starts_with(
            "Provisional, from one seed: Compression costs 20"));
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
        QCOMPARE(found.variants.at(1).remedy.value().spec.runOn, RunOn::Threads);
    }

    void everyRemoval_keepsTheSamples_andLeavesNoSuspect_data() {
        QTest::addColumn<QString>("settings");
        for (const char* row :
             {"batch=128 optimizer.warmup_steps=10", "algorithm.kind=local_sgd stop={\"rounds\":3}",
              "algorithm.kind=federated algorithm.local_epochs=5 algorithm.buffer=5 stop={\"rounds\":6}",
              "algorithm.kind=federated privacy.kind=dp split.kind=shards stop={\"rounds\":6}",
              "algorithm.kind=pipeline workers=2 algorithm.schedule=pipedream batch=1024",
              "algorithm.kind=gossip defence.kind=median attack.kind=noise split.kind=same",
              "algorithm.kind=parameter_server algorithm.mode=stale compression.kind=top_k",
              "algorithm.overlap=false algorithm.average=false"})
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
        QVERIFY(suspectsOf(control).empty());
        QVERIFY(std::abs(samplesOf(control) / samplesOf(spec) - 1) < 0.04);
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
