// Pacing and the time lost to the CPU, on a simulated clock that stands in for the real one.
#include <QTest>

#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/predict.h"
#include "engine/results/step_meters.h"
#include "engine/training/ranks/pacer.h"
#include "tests/support/test_main.h"

namespace tst_pacer {

using namespace rondo;
using std::chrono::milliseconds;

namespace {

/// The milliseconds that a step of passes takes and loses, if each is modelled as 10 ms.
std::pair<double, double> stepOf(const std::vector<int>& realMilliseconds) {
    RunControl control(1, true);
    const auto runtime = makeVirtualRuntime(1, {}, 1, control);
    std::pair<double, double> result;
    runtime->run([&](Rank) {
        Pacer pacer(*runtime);
        for (const int real : realMilliseconds) {
            const Picoseconds begin = runtime->now();
            runtime->charge(milliseconds(real));
            pacer.pace(begin, milliseconds(10));
        }
        result = {1e3 * secondsOf(runtime->now()), 1e3 * secondsOf(pacer.takeLostTime())};
    });
    return result;
}

RunSpec ringOnProcesses() {
    RunSpec spec;
    spec.runOn = RunOn::Processes;
    return spec;
}

}  // namespace

class TestPacer : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void laterPasses_makeUpForOneThatOverruns() {
        QCOMPARE(stepOf({1, 2, 3}).first, 30.0);
        QCOMPARE(stepOf({25, 1, 1}).first, 30.0);
        QVERIFY(stepOf({25, 1, 1}).second == 0);
        QCOMPARE(stepOf({15, 15, 15}).first, 45.0);
        QCOMPARE(stepOf({15, 15, 15}).second, 15.0);
    }

    void aStep_losesWhatItsLongestWaitTakes() {
        CoreWaitMeter meter;
        QVERIFY(!meter.total());
        for (const double seconds : {0.25, 1.0, 0.5}) meter.add(0, seconds);
        meter.add(1, 2);
        QCOMPARE(meter.total(), std::optional(3.0));
    }

    void pacedRun_saysHowFarItFallsBehind() {
        RunSpec spec = ringOnProcesses();
        spec.cluster.paced = spec.cluster.shaped = true;
        const Prediction prediction{.stepSeconds = 0.1, .delay = Delay{}, .cores = 2};
        const auto verdictAt = [&](double step) {
            return diagnose(
                {spec,
                 prediction,
                 {.seconds = 10 * step, .steps = 10, .computing = {0.9, 0.9, 0.9, 0.9}, .coreWait = 0}});
        };
        QCOMPARE(verdictAt(0.105).text().find("PC"), std::string::npos);
        QVERIFY(verdictAt(0.115).remark.starts_with("This PC barely keeps up"));
        QCOMPARE(verdictAt(0.2).kind, BottleneckKind::Cpu);
        QCOMPARE(verdictAt(0.2).fraction, 0.5);
    }

    void stagesThatTakeTurns_haveABubble_howeverFewTheCores() {
        RunSpec spec = ringOnProcesses();
        spec.algorithm = PipelineAlgorithm{{.microBatches = 1}};
        MeasuredInterval measured{
            .seconds = 1, .steps = 10, .computing = {0.2, 0.2, 0.2, 0.3}, .coreWait = 0.02};
        QCOMPARE(diagnose({spec, {.cores = 2}, measured}).kind, BottleneckKind::Bubble);
        measured.coreWait.reset();
        QCOMPARE(diagnose({spec, {.cores = 2}, measured}).kind, BottleneckKind::Bubble);
    }

    void afterAWorkerHasLeft_theStragglerKeepsItsNumber() {
        const MeasuredInterval measured{
            .seconds = 1, .steps = 10, .computing = {0.2, 0.9, 0.2}, .places = {0, 2, 3}};
        const Bottleneck found = diagnose({ringOnProcesses(), {}, measured});
        QCOMPARE(found.rank, std::optional(2));
        QVERIFY2(found.cause.starts_with("Worker 2 is a straggler"), found.cause.c_str());
    }
};

RONDO_TEST(TestPacer)

}  // namespace tst_pacer

#include "tst_pacer.moc"
