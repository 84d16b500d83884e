// A lesson's view reads the same numbers from a preview as from the run.
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/lessons/figure.h"
#include "engine/lessons/run_metrics.h"
#include "tests/support/runs/every_algorithm.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_run_preview {

using namespace rondo;
using namespace rondo::test;

RunSpec shapeOnlySpec(const AlgorithmSpec& algorithm, std::int64_t workers, bool straggler) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 8);
    spec.data = DigitsData{.train = 64 * workers, .test = 16};
    spec.model = MlpModel{{64, 64, 64}};
    spec.weights = {.modelled = true};
    spec.algorithm = algorithm;
    spec.cluster.deviceGflops = 1;
    if (straggler) spec.cluster.overrides = {{.worker = workers - 1, .speed = 0.25}};
    spec.stop = {.steps = 100};
    return spec;
}

const std::vector<std::pair<const char*, RunSpec>>& settings() {
    static const std::vector<std::pair<const char*, RunSpec>> all{
        {"ring", shapeOnlySpec(AllReduceAlgorithm{.overlap = false}, 8, false)},
        {"ring with overlap and a straggler", shapeOnlySpec(AllReduceAlgorithm{}, 4, true)},
        {"tree", shapeOnlySpec(AllReduceAlgorithm{.collective = Collective::Tree}, 8, false)},
        {"server", shapeOnlySpec(ParameterServerAlgorithm{}, 16, false)},
        {"sharded server", shapeOnlySpec(ParameterServerAlgorithm{.servers = 4}, 8, false)},
        {"server with a straggler", shapeOnlySpec(ParameterServerAlgorithm{}, 4, true)},
        {"asynchronous", shapeOnlySpec(ParameterServerAlgorithm{.mode = ServerMode::Async}, 4, false)},
        {"stale", shapeOnlySpec(ParameterServerAlgorithm{.mode = ServerMode::Stale}, 4, true)},
        {"gossip", shapeOnlySpec(GossipAlgorithm{}, 6, false)},
        {"gpipe", shapeOnlySpec(pipeline(ScheduleChoice::GPipe), 4, false)},
        {"1f1b", shapeOnlySpec(pipeline(ScheduleChoice::OneFOneB), 4, false)}};
    return all;
}

std::optional<double> valueIn(const boost::json::value& metrics, const std::string& expression) {
    RunReports reports;
    reports.set("run", metrics);
    const auto value = figureOf(expression, reports.at("run"));
    return value ? std::optional(*value) : std::nullopt;
}

class TestRunPreview final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void preview_isWithinTwoPercentOfTheRun_data() {
        QTest::addColumn<int>("row");
        int row = 0;
        for (const auto& named : settings()) QTest::newRow(named.first) << row++;
    }
    void preview_isWithinTwoPercentOfTheRun() {
        QFETCH(int, row);
        const RunSpec& spec = settings()[static_cast<std::size_t>(row)].second;
        const ResolvedRun run = resolveRun(spec);
        const Report report = TracedRun(spec).report;
        QCOMPARE(report.error, std::string());
        const boost::json::value measured = metricsOf(run, toJson(report)),
                                 predicted = previewOf(run).metrics;

        // Each expression with the value that its error is relative to.
        std::vector<std::pair<std::string, std::string>> keys;
        for (const char* key : {"steps", "seconds", "step_seconds", "samples_per_second", "step_bytes",
                                "traffic.messages", "bubble_fraction", "sum(activation_bytes.each)"})
            keys.emplace_back(key, key);
        keys.emplace_back("staleness.mean", "1 + staleness.mean");
        for (std::size_t rank = 0; rank < report.timeSplit.size(); ++rank) {
            const std::string own = "per_step." + std::to_string(rank) + ".";
            for (const char* key : {"compute", "transfer", "waiting"})
                keys.emplace_back(own + key, "step_seconds");
            for (const char* key : {"sent", "received"}) keys.emplace_back(own + key, own + key);
            keys.emplace_back("idle." + std::to_string(rank), "1");
        }
        QVERIFY(valueIn(measured, "idle.0 + per_step.0.sent"));
        for (const auto& [key, scale] : keys) {
            const auto expected = valueIn(measured, key), actual = valueIn(predicted, key);
            QVERIFY2(actual.has_value() == expected.has_value(), key.c_str());
            if (!expected) continue;
            QVERIFY2(
                std::abs(*actual - *expected) <= 0.02 * *valueIn(measured, scale),
                qPrintable(QStringLiteral("%1: %2 and %3").arg(key.c_str()).arg(*actual).arg(*expected)));
        }
    }

    void runOfUnknownLength_hasOnlyMetricsPerStep() {
        RunSpec spec = shapeOnlySpec(ParameterServerAlgorithm{}, 4, true);
        spec.stop.seconds = 0.1;
        const RunPreview preview = previewOf(resolveRun(spec));
        QVERIFY(valueIn(preview.metrics, "step_seconds + idle.0"));
        for (const char* total : {"seconds", "steps", "traffic.payload_bytes", "test_accuracy"})
            QVERIFY2(!valueIn(preview.metrics, total), total);
    }

    void runWithFaults_hasNoPreview() {
        RunSpec spec = shapeOnlySpec(AllReduceAlgorithm{}, 4, false);
        spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 3}};
        const RunPreview preview = previewOf(resolveRun(spec));
        QVERIFY(preview.events.empty() && !valueIn(preview.metrics, "step_seconds"));
    }

    void previewOfThirtyTwoRanks_simulatesFewSteps() {
        const RunPreview preview = previewOf(resolveRun(shapeOnlySpec(AllReduceAlgorithm{}, 32, false)));
        QCOMPARE(eventsOfKind<StepCompleted>(preview.events).size(), std::size_t{2});
        QCOMPARE(*valueIn(preview.metrics, "steps"), 100.0);
    }
};

RONDO_TEST(TestRunPreview)

}  // namespace tst_run_preview

#include "tst_run_preview.moc"
