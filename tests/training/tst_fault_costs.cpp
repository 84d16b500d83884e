// What a verdict says that faults cost, against the same simulation without them.
#include <QRegularExpression>
#include <QTest>
#include <random>

#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_fault_costs {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec drawnRun(std::mt19937& random) {
    const std::vector<AlgorithmSpec> algorithms{
        AllReduceAlgorithm{},
        AllReduceAlgorithm{.collective = Collective::Tree},
        ParameterServerAlgorithm{},
        ParameterServerAlgorithm{.mode = ServerMode::Async},
        ParameterServerAlgorithm{.mode = ServerMode::Async, .sharedBudget = true},
        ParameterServerAlgorithm{.mode = ServerMode::Stale},
        GossipAlgorithm{},
        LocalSgdAlgorithm{.period = 4},
        ZeroAlgorithm{.stage = 3},
        PipelineAlgorithm{}};
    RunSpec spec = runOf(algorithms[random() % algorithms.size()], 4);
    spec.runOn = RunOn::Virtual;
    spec.model = MlpModel{{7, 6, 6}};
    spec.cluster.deviceGflops = 0.01;
    spec.evaluateEvery = 0;
    spec.stop = {.steps = std::array{16, 40, 100, 500}.at(random() % 4)};
    return spec;
}

/// Each strikes another worker, so that a verdict's names identify them.
std::vector<FaultSpec> drawnFaults(std::mt19937& random, const RunSpec& spec, double seconds) {
    const auto fraction = [&] { return static_cast<double>(random() % 1000) / 1000; };
    const std::int64_t first = random() % 4, count = 1 + random() % 3;
    std::vector<FaultSpec> faults;
    for (std::int64_t i = 0; i < count; ++i) {
        constexpr std::array kKinds{FaultKind::Slow, FaultKind::Slow, FaultKind::Pause,
                                    FaultKind::DegradeLink, FaultKind::CutLink};
        FaultSpec fault{.kind = kKinds.at(random() % kKinds.size()), .worker = (first + i) % 4};
        const bool isOfLink = fault.kind == FaultKind::DegradeLink || fault.kind == FaultKind::CutLink;
        if (isOfLink) fault.peer = serversOf(spec) > 0 ? 4 : fault.worker == 3 ? 2 : fault.worker + 1;
        if (random() % 2 == 0)
            fault.atStep = std::llround(0.8 * fraction() * static_cast<double>(*spec.stop.steps));
        else
            fault.atSecond = 0.8 * fraction() * seconds;
        const bool needsDuration = fault.kind == FaultKind::Pause || fault.kind == FaultKind::CutLink;
        if (needsDuration || random() % 2 == 0) fault.forSeconds = (0.1 + fraction()) * seconds;
        if (!needsDuration) fault.factor = 2 + fraction() * (isOfLink ? 200 : 6);
        faults.push_back(fault);
    }
    return faults;
}

}  // namespace

class TestFaultCosts : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void statedCost_isTheGainWithoutTheNamedFaults() {
        int judged = 0;
        double worst = 0;
        const unsigned seeds = exhaustive() ? 200 : 16;
        for (unsigned seed = 0; seed < seeds; ++seed) {
            std::mt19937 random(seed);
            RunSpec spec = drawnRun(random);
            spec.faults = drawnFaults(random, spec, train(spec).report.seconds);
            const Report report = train(spec).report;
            const QString cause = QString::fromStdString(report.bottleneck.cause);
            if (!cause.contains(QRegularExpression("fault|paused|was cut"))) continue;
            const bool isJoint = cause.startsWith("The faults of");
            std::erase_if(spec.faults, [&](const FaultSpec& fault) {
                return isJoint ? cause.contains(QString("worker %1").arg(fault.worker))
                               : fault.worker == report.bottleneck.rank;
            });
            const double gain = 1 - train(spec).report.seconds / report.seconds;
            const double error = std::abs(gain - report.bottleneck.fraction);
            if (error > 0.05)
                qWarning("seed %u, %s: said %.3f, gained %.3f. %s", seed,
                         std::string(traitsOf(spec).title).c_str(), report.bottleneck.fraction, gain,
                         qPrintable(cause));
            worst = std::max(worst, error);
            ++judged;
        }
        qInfo("%d verdicts name faults; the largest error is %.1f points", judged, 100 * worst);
        QVERIFY(judged >= static_cast<int>(seeds) / 2);
        QVERIFY(worst <= 0.05);
    }

    void faultsThatHideEachOther_areNamedTogether() {
        std::mt19937 random(0);
        RunSpec spec = drawnRun(random);
        spec.algorithm = AllReduceAlgorithm{};
        spec.faults = {{.worker = 1, .atStep = 2, .factor = 6}, {.worker = 3, .atStep = 2, .factor = 6}};
        QCOMPARE(train(spec).report.bottleneck.cause,
                 "The faults of worker 1 and worker 3 slow down the run together.");
    }
};

RONDO_TEST(TestFaultCosts)

}  // namespace tst_fault_costs

#include "tst_fault_costs.moc"
