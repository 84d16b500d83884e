// A headline compares accuracy only at equal samples or equal time, and credits no single one of several
// changes.
#include <QTest>

#include "tests/support/test_main.h"
#include "ui/run/settings/strategies.h"
#include "ui/views/comparison/outcome.h"
#include "ui/views/comparison/pair_words.h"

namespace tst_equal_budget {

using namespace rondo;
using namespace rondo::ui;

/// A finished run of 100 samples a step, with an evaluation after every ten steps.
KeptRun finishedRun(const std::vector<double>& accuracies, double stepSeconds) {
    KeptRun run{.spec = newExperiment(), .ending = {}};
    for (const double accuracy : accuracies) {
        const int step = 10 * static_cast<int>(run.accuracy.size() + 1);
        run.accuracy.push_back(
            {.step = step, .seconds = step * stepSeconds, .value = accuracy, .done = step});
    }
    run.spec.stop.steps = run.accuracy.back().step;
    run.metrics[Metric::Steps] = run.accuracy.back().step;
    run.metrics[Metric::Seconds] = run.accuracy.back().seconds;
    run.metrics[Metric::StepSeconds] = stepSeconds;
    run.metrics[Metric::SamplesPerSecond] = 100 / stepSeconds;
    run.metrics[Metric::TestAccuracy] = accuracies.back();
    return run;
}

QString headlineOf(const KeptRun& changed, const KeptRun& previous) {
    return ChangeOutcome::of(changed, previous, {}, false).wordings.value(0);
}

class TestEqualBudget final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aLongerRun_isComparedWhereTheShorterOneEnded() {
        const KeptRun shorter = finishedRun({0.6, 0.77}, 1);
        KeptRun longer = finishedRun({0.5, 0.7, 0.8, 0.86}, 1);
        longer.spec.algorithm = GossipAlgorithm{};
        for (const QString& text : {headlineOf(longer, shorter), headlineOf(shorter, longer)}) {
            QVERIFY2(
                text.contains("at equal samples (2,000)") && text.contains("70%") && text.contains("77%"),
                qPrintable(text));
            QVERIFY2(!text.contains("86%") && text.contains("40 steps"), qPrintable(text));
        }
    }

    void withoutAnEvaluationThere_accuracyIsLeftOut() {
        KeptRun longer = finishedRun({0.5, 0.7, 0.8, 0.86}, 1);
        longer.accuracy.erase(longer.accuracy.begin() + 1);
        longer.spec.algorithm = GossipAlgorithm{};
        const QString text = headlineOf(longer, finishedRun({0.6, 0.77}, 2));
        QVERIFY2(text.contains("a step takes", Qt::CaseInsensitive) && !text.contains("accuracy"),
                 qPrintable(text));
    }

    void runsThatStopAtTheSameTime_areComparedThere() {
        KeptRun slow = finishedRun({0.6, 0.77}, 2), fast = finishedRun({0.5, 0.7, 0.8, 0.86}, 1);
        slow.spec.stop = fast.spec.stop = {.seconds = 40};
        fast.spec.algorithm = GossipAlgorithm{};
        const QString text = headlineOf(fast, slow);
        QVERIFY2(text.contains("at equal time is 86%") && text.contains("77%"), qPrintable(text));
    }

    void aChangeOfTheLengthAlone_comparesTheFinalAccuracies() {
        QCOMPARE(headlineOf(finishedRun({0.6, 0.77, 0.8, 0.86}, 1), finishedRun({0.6, 0.77}, 1)),
                 QString("Test accuracy is 86% with 40 steps, and 77% with 20 steps."));
    }

    void twoChanges_areCreditedTogether() {
        KeptRun server = finishedRun({0.6}, 2);
        const KeptRun ring = finishedRun({0.6}, 1);
        server.spec.algorithm = ParameterServerAlgorithm{};
        QVERIFY(pairHeadlines(server, ring, {}, false).first().startsWith("The ring is 2"));
        server.spec.cluster.overrides = {{.worker = 2, .speed = 0.2}};
        const QString text = pairHeadlines(server, ring, {}, false).first();
        QVERIFY2(text.startsWith("With the ring and") && text.contains("worker 2 slowed"), qPrintable(text));
    }
};

RONDO_TEST(TestEqualBudget)

}  // namespace tst_equal_budget

#include "tst_equal_budget.moc"
