// What a verdict says that slow workers, slow links and faults cost, against real reruns without them.
// RONDO_SEED and RONDO_DRAWS choose other draws.
#include <QRegularExpression>
#include <QTest>
#include <boost/json/serialize.hpp>
#include <random>
#include <set>

#include "engine/spec/link_sharing.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_fault_costs {

using namespace rondo;
using namespace rondo::test;

namespace {

class Draw {
  public:
    explicit Draw(unsigned seed) : random_(seed) {}
    std::int64_t below(std::int64_t end) { return static_cast<std::int64_t>(random_()) % end; }
    double fraction() { return static_cast<double>(below(1000)) / 1000; }
    std::int64_t logBetween(double low, double high) {
        return std::llround(low * std::pow(high / low, fraction()));
    }
    template <class Item>
    Item oneOf(const std::vector<Item>& items) {
        return items[static_cast<std::size_t>(below(std::ssize(items)))];
    }

  private:
    std::mt19937 random_;
};

RunSpec plainRun(Draw& draw, double maxWork) {
    std::int64_t workers = draw.logBetween(2, std::min(128.0, maxWork / 20));
    const ClientsSpec clients{.clients = workers, .fraction = draw.oneOf<double>({0.5, 1})};
    const auto algorithm = draw.oneOf<AlgorithmSpec>(
        {AllReduceAlgorithm{}, AllReduceAlgorithm{.collective = Collective::Tree}, ParameterServerAlgorithm{},
         ParameterServerAlgorithm{.mode = ServerMode::Async},
         ParameterServerAlgorithm{.mode = ServerMode::Async, .sharedBudget = true},
         ParameterServerAlgorithm{.mode = ServerMode::Stale}, GossipAlgorithm{}, MapReduceAlgorithm{},
         LocalSgdAlgorithm{.period = 4}, ZeroAlgorithm{.stage = 3}, PipelineAlgorithm{}, TensorAlgorithm{},
         HybridAlgorithm{}, FederatedAlgorithm{.clients = clients}, LargeBatchAlgorithm{.clients = clients}});
    RunSpec spec;
    spec.algorithm = algorithm;
    if (traitsOf(spec).shardsModel()) workers = 4;
    if (auto* hybrid = std::get_if<HybridAlgorithm>(&spec.algorithm))
        *hybrid = {.data = 2, .pipeline = 2, .tensor = 1};
    spec.workers = workers;
    spec.runOn = RunOn::Virtual;
    spec.batch = 8;
    spec.data = SpiralsData{.train = std::max<std::int64_t>(500, 20 * workers), .test = 60};
    spec.model = MlpModel{{16, 16, 16}};
    spec.cluster.deviceGflops = 0.01;
    spec.cluster.link.gbitPerS = draw.oneOf<double>({0.1, 1});
    const std::int64_t steps = draw.logBetween(20, std::min(5000.0, maxWork / static_cast<double>(workers)));
    const bool isLocal = traitsOf(spec).trainsLocally();
    (clientsOf(spec) ? spec.stop.rounds : spec.stop.steps) =
        isLocal ? std::min<std::int64_t>(steps, 100) : steps;
    spec.evaluateEvery = 0;
    if (!traitsOf(spec).shardsModel())
        spec.split =
            draw.oneOf<SplitSpec>({IidSplit{}, IidSplit{}, ShardsSplit{}, DirichletSplit{.alpha = 2}});
    return spec;
}

void addCauses(Draw& draw, RunSpec& spec, const Report& plain) {
    std::set<std::int64_t> overridden;
    for (std::int64_t left = 1 + draw.below(2); left > 0; --left) {
        WorkerOverride own{draw.below(spec.workers)};
        if (draw.below(3) > 0)
            own.speed = draw.oneOf<double>({0.1, 0.25, 0.5, 0.9});
        else
            own.gbitPerS = draw.oneOf<double>({0.001, 0.01});
        if (std::ssize(overridden) + 1 < spec.workers && overridden.insert(own.worker).second)
            spec.cluster.overrides.push_back(own);
    }
    for (std::int64_t left = 1 + draw.below(3); left > 0; --left) {
        using enum FaultKind;
        FaultSpec fault{.kind = draw.oneOf<FaultKind>({Slow, Slow, Pause, DegradeLink, CutLink}),
                        .worker = draw.below(spec.workers)};
        const bool isOfLink = fault.kind == DegradeLink || fault.kind == CutLink;
        if (isOfLink && !clientsOf(spec))
            fault.peer = serversOf(spec) > 0 ? spec.workers : (fault.worker + 1) % spec.workers;
        if (draw.below(2) == 0)
            fault.atStep = std::llround(0.8 * draw.fraction() * static_cast<double>(plain.steps));
        else
            fault.atSecond = 0.8 * draw.fraction() * plain.seconds;
        const bool needsDuration = fault.kind == Pause || fault.kind == CutLink;
        if (needsDuration || draw.below(2) == 0)
            fault.forSeconds = (0.05 + 2 * draw.fraction()) * plain.seconds;
        if (!needsDuration) fault.factor = 2 + draw.fraction() * (isOfLink ? 200 : 8);
        spec.faults.push_back(fault);
    }
    if (const auto stop = draw.below(5); stop == 0) {
        spec.stop.seconds = 1.5 * plain.seconds;
    } else if (stop == 1 && plain.testAccuracy) {
        spec.stop.accuracy = *plain.testAccuracy;
        spec.evaluateEvery = std::max<std::int64_t>(1, plain.steps / 10);
    }
}

/// The fraction of the time that a real rerun saves for the same work, without anything that is wrong with
/// these workers.
double gainWithout(const Report& report, const std::set<std::int64_t>& workers) {
    RunSpec spec = report.spec;
    std::erase_if(spec.cluster.overrides,
                  [&](const WorkerOverride& own) { return workers.contains(own.worker); });
    std::erase_if(spec.faults, [&](const FaultSpec& fault) { return workers.contains(fault.worker); });
    if (!spec.stop.seconds && !spec.stop.accuracy) return 1 - train(spec).report.seconds / report.seconds;
    spec.stop = {};
    if (traitsOf(spec).lockStep()) {
        (clientsOf(spec) ? spec.stop.rounds : spec.stop.steps) = report.steps;
        return 1 - train(spec).report.seconds / report.seconds;
    }
    // Asynchronous workers are stopped at the time that gives them about the same number of samples.
    spec.stop = report.spec.stop;
    spec.stop.accuracy.reset();
    spec.stop.seconds = report.seconds;
    const double samples = report.samplesPerSecond * report.seconds;
    for (double low = 0, high = report.seconds; high - low > 0.004 * report.seconds;) {
        spec.stop.seconds = (low + high) / 2;
        const Report tried = train(spec).report;
        (tried.samplesPerSecond * tried.seconds < samples - 0.5 ? low : high) = *spec.stop.seconds;
    }
    return 1 - train(spec).report.seconds / report.seconds;
}

std::set<std::int64_t> namedWorkers(const Bottleneck& found) {
    std::set<std::int64_t> named;
    if (found.rank) named.insert(*found.rank);
    if (found.cause.starts_with("The link between")) return named;
    static const QRegularExpression name("(?:[Ww]orker|[Cc]lient|[Ss]tage) (\\d+)");
    for (const auto& match : name.globalMatch(QString::fromStdString(found.cause)))
        named.insert(match.captured(1).toLongLong());
    return named;
}

}  // namespace

class TestFaultCosts : public QObject {
    Q_OBJECT
    static RunSpec smallRing() {
        RunSpec spec = runOf(AllReduceAlgorithm{}, 4);
        spec.runOn = RunOn::Virtual;
        spec.cluster.deviceGflops = 0.01;
        spec.stop = {.steps = 40};
        return spec;
    }

  private Q_SLOTS:
    void statedCost_isTheGainOfARerun_andNoLargerCauseIsPassedOver() {
        const int first = qEnvironmentVariableIntValue("RONDO_SEED"),
                  given = qEnvironmentVariableIntValue("RONDO_DRAWS");
        const int usual = exhaustive() ? 100 : 20, draws = given > 0 ? given : usual;
        int judged = 0, withoutCost = 0, wrong = 0;
        double worst = 0;
        for (int seed = first; seed < first + draws; ++seed) {
            Draw draw(static_cast<unsigned>(seed));
            RunSpec spec = plainRun(draw, draws > 20 ? 20'000 : 1'000);
            addCauses(draw, spec, train(spec).report);
            const Report report = train(spec).report;
            const Bottleneck& found = report.bottleneck;
            const auto complain = [&](const char* what, double gain) {
                qWarning("seed %d, %s, %d workers, %d steps: %s %.3f; said %.3f. %s", seed,
                         std::string(traitsOf(spec).title).c_str(), static_cast<int>(spec.workers),
                         static_cast<int>(report.steps), what, gain, found.fraction, found.text().c_str());
                qWarning("%s", boost::json::serialize(toJson(spec)).c_str());
            };
            std::set<std::int64_t> struck;
            for (const WorkerOverride& own : spec.cluster.overrides) struck.insert(own.worker);
            for (const FaultSpec& fault : spec.faults) struck.insert(fault.worker);
            const std::set<std::int64_t> named = namedWorkers(found);
            const bool namesSlowPart =
                found.kind != BottleneckKind::Server &&
                std::ranges::any_of(named, [&](auto one) { return struck.contains(one); }) &&
                !QString::fromStdString(found.cause)
                     .contains(QRegularExpression("average work|passes through|server's|other links"));
            if (found.kind != BottleneckKind::None && found.kind != BottleneckKind::Bubble && !found.isCost) {
                complain("no cost", 0);
                ++withoutCost;
                continue;
            }
            if (namesSlowPart) {
                const double gain = gainWithout(report, named), error = std::abs(gain - found.fraction);
                worst = std::max(worst, error);
                ++judged;
                wrong += error > 0.03 ? 1 : 0;
                if (error > 0.03) complain("a rerun gains", gain);
            }
            for (const std::int64_t worker : found.fraction > 0.5 ? std::set<std::int64_t>() : struck) {
                if (namesSlowPart && named.contains(worker)) continue;
                const double gain = gainWithout(report, {worker});
                if (gain < 0.2 || gain < found.fraction + 0.03) continue;
                complain("passed over", gain);
                ++wrong;
            }
        }
        qInfo(
            "%d of %d verdicts state the cost of a slow part, and the largest error is %.1f points; %d have "
            "no cost",
            judged, draws, 100 * worst, withoutCost);
        QCOMPARE(wrong, 0);
        QVERIFY(judged >= draws / 2 && withoutCost < draws / 5);
    }

    void faultsThatHideEachOther_areNamedTogether() {
        RunSpec spec = smallRing();
        spec.faults = {{.worker = 1, .atStep = 2, .factor = 6}, {.worker = 3, .atStep = 2, .factor = 6}};
        QCOMPARE(train(spec).report.bottleneck.cause,
                 "The faults of worker 1 and worker 3 slow down the run together.");
        spec.faults = {{.worker = 3, .atStep = 0, .factor = 4}};
        spec.cluster.overrides = {{.worker = 1, .speed = 0.25}};
        QCOMPARE(train(spec).report.bottleneck.cause,
                 "The straggler worker 1 and the fault of worker 3 limit the step together.");
    }

    void atFullSpeed_aFaultGetsNoCost_evenAfterAKill() {
        RunSpec spec = smallRing();
        spec.runOn = RunOn::Threads;
        spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
        spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 3},
                       {.kind = FaultKind::Pause, .worker = 2, .atStep = 10, .forSeconds = 0.5}};
        const Bottleneck found = train(spec).report.bottleneck;
        QVERIFY2(!found.isCost && found.text().find("cost") == std::string::npos &&
                     !found.cause.starts_with("A worker was killed"),
                 found.text().c_str());
    }
};

RONDO_TEST(TestFaultCosts)

}  // namespace tst_fault_costs

#include "engine/settings/run_spec_json.h"
#include "tst_fault_costs.moc"
