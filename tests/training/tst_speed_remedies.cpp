// Each kind of remedy gains what it promised, and one without a price leaves the training unchanged.
#include <QTest>
#include <algorithm>
#include <cmath>

#include "engine/account/step_formula.h"
#include "engine/data/sources/data_files.h"
#include "engine/preview/step_preview.h"
#include "engine/results/speed_remedies.h"
#include "engine/results/verdict_remedies.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_speed_remedies {

using namespace rondo;
using namespace rondo::test;

RunSpec changed(const RunSpec& spec, const std::vector<std::string>& assignments) {
    boost::json::value json = toStandardJson(spec);
    for (const std::string& assignment : assignments) json = *withAssignment(json, assignment);
    return *runSpecFrom(json);
}

/// `settings` is a preset's name, followed by assignments.
RunSpec shortRun(const QString& settings) {
    QStringList words = settings.split(' ');
    RunSpec spec = *loadRunSpec(sourcePath("resources/runs/") + words.takeFirst().toStdString() + ".json");
    spec.stop = {.steps = spec.weights.modelled ? 1 : 3};
    std::vector<std::string> assignments;
    for (const QString& word : words) assignments.push_back(word.toStdString());
    return changed(spec, assignments);
}

class TestSpeedRemedies : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void remedy_gainsWhatItPromised_data() {
        QTest::addColumn<QString>("settings");
        QTest::addColumn<QString>("ending");
        const QString free = "faster", hardware = "(needs other hardware)";
        QTest::newRow("Split the batch by speed") << "server-or-ring-straggler" << free;
        QTest::newRow("Use ring all-reduce") << "server-or-ring" << free;
        QTest::newRow("Use tree all-reduce")
            << "simulated-ring-8 cluster.link.latency_us=5000 cluster.link.sharing=fifo" << free;
        QTest::newRow("Use halving-doubling") << "simulated-ring-8" << free;
        QTest::newRow("Use hierarchical all-reduce") << "two-racks algorithm.collective=ring" << free;
        QTest::newRow("Overlap with the backward pass")
            << "zero-fsdp algorithm.kind=all_reduce algorithm.overlap=false algorithm.bucket_mb=0.2" << free;
        QTest::newRow("Prefetch the next layer") << "zero-fsdp algorithm.prefetch=false" << free;
        QTest::newRow("Use ZeRO stage 2") << "zero-fsdp cluster.link.gbit_per_s=1" << free;
        QTest::newRow("Shard within each rack") << "zero-hybrid algorithm.shard_group=0" << free;
        QTest::newRow("Use 8 micro-batches") << "pipeline-unbalanced algorithm.partition=time "
                                                "algorithm.split_points=[] algorithm.micro_batches=2"
                                             << free;
        QTest::newRow("Balance the stages by time") << "pipeline-unbalanced" << free;
        QTest::newRow("Use a zero-bubble schedule") << "pipeline-gpipe" << free;
        QTest::newRow("Turn recomputation off") << "pipeline-recompute" << free;
        QTest::newRow("Interleave the stages") << "large-gpt3" << free;
        QTest::newRow("Recompute selectively") << "large-gpt3" << free;
        QTest::newRow("Compress to 16 bits") << "first-run" << QString("(changes what is learnt)");
        QTest::newRow("Use 4 servers") << "server-or-ring" << hardware;
        QTest::newRow("Double the bandwidth") << "gossip-ring" << hardware;
        QTest::newRow("Double the racks' bandwidth") << "two-racks" << hardware;
        QTest::newRow("Make all workers alike") << "unequal-workers" << hardware;
    }
    void remedy_gainsWhatItPromised() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, settings);
        QFETCH(QString, ending);
        const RunSpec spec = shortRun(settings);
        const auto remedies = speedRemedies(resolveRun(spec));
        QVERIFY(std::ranges::is_sorted(remedies, std::greater(), &RunRemedy::speedup));
        const auto remedy = std::ranges::find(remedies, QTest::currentDataTag(), &RunRemedy::title);
        QVERIFY(remedy != remedies.end());
        QVERIFY2(remedy->text().ends_with(ending.toStdString()), remedy->text().c_str());
        const Report before = train(spec).report, after = train(changed(spec, remedy->set)).report;
        QVERIFY(std::abs(before.seconds / after.seconds / remedy->speedup - 1) < 0.1);
        if (remedy->price == RunRemedy::Price::None && !spec.weights.modelled)
            compareClosely(*after.updateL2, *before.updateL2, 1e-3, "the length of all updates");
    }

    void aChangeThatWouldNotFit_isNotOffered() {
        const auto offersStage2 = [](const QString& settings) {
            const auto remedies = speedRemedies(resolveRun(shortRun(settings)));
            return std::ranges::count(remedies, "Use ZeRO stage 2", &RunRemedy::title) > 0;
        };
        const QString slow = "zero-does-not-fit algorithm.stage=3 cluster.link.gbit_per_s=1";
        QVERIFY(!offersStage2(slow));
        QVERIFY(offersStage2(slow + " cluster.memory_gb=1"));
    }

    void remedies_addressTheNamedCause_data() {
        QTest::addColumn<QString>("settings");
        QTest::addColumn<QString>("offered");
        QTest::addColumn<QString>("notOffered");
        QTest::newRow("latency") << "top-k"
                                 << ""
                                 << "Double the bandwidth";
        QTest::newRow("straggler") << "server-or-ring-straggler stop.steps=100 cluster.overrides.0.speed=0.03"
                                   << "Split the batch by speed"
                                   << "Use ring all-reduce";
        QTest::newRow("racks") << "two-racks"
                               << "Double the racks' bandwidth"
                               << "Double the bandwidth";
        QTest::newRow("attack") << "byzantine-clients"
                                << "Use the median"
                                << "Double the bandwidth";
        QTest::newRow("a majority attacks") << "byzantine-clients attack.fraction=0.6"
                                            << ""
                                            << "Use the median";
        QTest::newRow("memory") << "zero-does-not-fit"
                                << "ZeRO stage 3"
                                << "Double the bandwidth";
        QTest::newRow("memory of a ring") << "zero-does-not-fit algorithm.kind=all_reduce"
                                          << "ZeRO stage 3"
                                          << "Double the bandwidth";
    }
    void remedies_addressTheNamedCause() {
        QFETCH(QString, settings);
        QFETCH(QString, offered);
        QFETCH(QString, notOffered);
        const ResolvedRun run = resolveRun(shortRun(settings));
        const Prediction prediction = previewPrediction(run);
        const Bottleneck bottleneck = previewVerdict(run).bottleneck;
        const VerdictKind kind = verdictOn(run.spec(), evidenceIn(prediction, bottleneck)).kind;
        const auto remedies = remediesFor(run, isAboutHarm(kind) ? kind : VerdictKind::Speed,
                                          namedCause(bottleneck, prediction));
        QCOMPARE(std::ranges::count(remedies, offered.toStdString(), &RunRemedy::title),
                 offered.isEmpty() ? 0 : 1);
        QCOMPARE(std::ranges::count(remedies, notOffered.toStdString(), &RunRemedy::title), 0);
        for (const RunRemedy& remedy : remedies)
            QVERIFY2(changed(run.spec(), remedy.set) == remedy.spec, remedy.title.c_str());
    }

    void anAsynchronousRunThatStopsEarly_gainsWhatItWasPromised_data() {
        QTest::addColumn<double>("gbitPerS");
        QTest::addColumn<double>("seconds");  // enough for a steady state, for which a remedy is predicted
        QTest::addColumn<bool>("stragglerMatters");
        QTest::newRow("the server's link is full") << 0.1 << 3.0 << false;
        QTest::newRow("the workers set the pace") << 100.0 << 0.3 << true;
    }
    void anAsynchronousRunThatStopsEarly_gainsWhatItWasPromised() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(double, gbitPerS);
        QFETCH(double, seconds);
        QFETCH(bool, stragglerMatters);
        RunSpec spec = shortRun("server-async");
        spec.cluster.link.gbitPerS = gbitPerS;
        spec.stop = {.steps = 100'000, .seconds = seconds};
        const auto remedies = speedRemedies(resolveRun(spec));
        QCOMPARE(std::ranges::count(remedies, "Make all workers alike", &RunRemedy::title) > 0,
                 stragglerMatters);
        const double before = train(spec).report.samplesPerSecond;
        for (const RunRemedy& remedy : remedies)
            QVERIFY2(std::abs(train(remedy.spec).report.samplesPerSecond / before / remedy.speedup - 1) < 0.1,
                     remedy.text().c_str());
    }

    void theStepsFormula_endsInTheMeasuredTime_data() {
        QTest::addColumn<QString>("formula");
        QTest::newRow("first-run") << "compute + 2(N−1)(α + S/(Nβ)) =";
        QTest::newRow("simulated-ring-8 algorithm.bucket_mb=0.1")
            << "compute + 2(N−1)(α + S/(Nβ)) − overlap =";
        QTest::newRow("server-or-ring") << "compute + 2α + 2NS/β";
        QTest::newRow("server-or-ring cluster.link.sharing=fifo") << "compute + 2α + (N·S/K + S)/β";
        QTest::newRow("pipeline-gpipe") << "(m + p − 1)·(F + B + W) =";
    }
    void theStepsFormula_endsInTheMeasuredTime() {
        QFETCH(QString, formula);
        RunSpec spec = shortRun(QTest::currentDataTag());
        const ResolvedRun run = resolveRun(spec);
        const QString equation =
            QString::fromStdString(stepFormulaOf(run, predict(run)).value_or(StepFormula{}).equation)
                .simplified();
        QVERIFY2(equation.startsWith("Step = " + formula) && equation.endsWith(" ms"), qPrintable(equation));
        const double threeSteps = train(spec).report.seconds;
        spec.stop.steps = 4;
        const double measured = train(spec).report.seconds - threeSteps;
        QVERIFY2(std::abs(equation.section(' ', -2, -2).toDouble() / 1000 / measured - 1) < 0.02,
                 qPrintable(equation));
    }

    void aRunWithFaults_getsNoPromise() {
        const RunSpec spec = *loadRunSpec(sourcePath("resources/runs/straggler-strikes.json"));
        QVERIFY(speedRemedies(resolveRun(spec)).empty());
    }
};

RONDO_TEST(TestSpeedRemedies)

}  // namespace tst_speed_remedies

#include "tst_speed_remedies.moc"
