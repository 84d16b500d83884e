// The table of metrics: what each row reads from a report, and that lessons quote the same number.
#include <QTest>
#include <boost/json/parse.hpp>
#include <map>
#include <set>

#include "engine/data/sources/data_files.h"
#include "engine/lessons/run_metrics.h"
#include "engine/results/metrics.h"
#include "tests/support/test_main.h"

namespace tst_metrics {

using namespace rondo;

constexpr const char* kTraining = R"({
    "status": "finished", "spec": {"workers": 2, "data": {"kind": "moons"}, "algorithm": {"kind": "pipeline"}},
    "steps": 10, "seconds": 4, "samples_per_second": 80, "parameters": 500, "test_accuracy": 0.75, "test_loss": 0.5,
    "train_loss": 0.25, "backdoor_accuracy": 0.125, "epsilon": 2, "privacy": {"machine_clients": 3, "machine_epsilon": 7},
    "history": [{"test_accuracy": 0.875}, {"test_accuracy": 0.75, "consensus_distance": 0.03125}],
    "traffic": {"payload_bytes": 3000, "messages": 60}, "phases": {"0": {"forward": 1}, "1": {"forward": 3}},
    "bubble_fraction": 0.25, "peak_activations": [2, 1], "branch": {"step": 6},
    "memory": {"fits": true, "per_rank": [
        {"parameters": 0, "gradients": 0, "optimizer": 0, "activations": 0, "buffers": 700, "peak": 700},
        {"parameters": 0, "gradients": 0, "optimizer": 0, "activations": 0, "buffers": 900, "peak": 900}]},
    "large_model": {"mfu": 0.375, "tokens_per_second": 9000},
    "clients": [{"received": 10, "sent": 1, "joules": 2}, {"received": 30, "sent": 5, "joules": 6}]})";
constexpr const char* kServing = R"({
    "status": "finished", "spec": {"data": {"kind": "moons"}}, "answered": 100, "asked_again": 3,
    "answers_per_second": 50, "latency_ms": {"mean": 4, "p50": 3, "p95": 8, "p99": 9}, "wait_ms": {"mean": 1},
    "utilisation": 0.5, "mean_queue": 1.5, "mean_batch": 2.5, "machine_seconds": 6})";

class TestMetrics : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void metrics_areReadFromTheirReport_asLessonsQuoteThem() {
        std::map<std::string, double> expected{{"test_accuracy", 0.75},
                                               {"majority_accuracy", 0.625},
                                               {"best_accuracy", 0.875},
                                               {"backdoor_accuracy", 0.125},
                                               {"epsilon", 2},
                                               {"machine_epsilon", 7},
                                               {"test_loss", 0.5},
                                               {"train_loss", 0.25},
                                               {"history.last.consensus_distance", 0.03125},
                                               {"seconds", 4},
                                               {"step_seconds", 0.4},
                                               {"answers_per_second", 50},
                                               {"latency_ms.mean", 4},
                                               {"latency_ms.p50", 3},
                                               {"latency_ms.p95", 8},
                                               {"latency_ms.p99", 9},
                                               {"wait_ms.mean", 1},
                                               {"utilisation", 0.5},
                                               {"mean_queue", 1.5},
                                               {"mean_batch", 2.5},
                                               {"machine_seconds", 6},
                                               {"answered", 100},
                                               {"asked_again", 3},
                                               {"large_model.mfu", 0.375},
                                               {"large_model.tokens_per_second", 9000},
                                               {"mean_bubble", 0.5},
                                               {"bubble_fraction", 0.25},
                                               {"max_activations", 2},
                                               {"memory.peak", 900},
                                               {"samples_per_second", 80},
                                               {"steps", 10},
                                               {"branch.step", 6},
                                               {"parameters", 500},
                                               {"traffic.payload_bytes", 3000},
                                               {"step_bytes", 300},
                                               {"traffic.messages", 60},
                                               {"bytes_received_per_client", 20},
                                               {"bytes_sent_per_client", 3},
                                               {"joules_per_client", 4}};
        Report training = readReport(kTraining).value();
        training.data.majority = {0, 0.625};
        const Report serving = readReport(kServing).value();
        for (std::size_t i = 0; i < kMetrics; ++i) {
            const MetricInfo& info = infoOf(static_cast<Metric>(i));
            const bool isServing = !info.measured(training);
            const Report& report = isServing ? serving : training;
            const auto known = expected.extract(info.key);
            if (!known) continue;
            QVERIFY2(info.measured(report) == known.mapped(), info.key);
            // Lessons take the memory from the ledger, and a schema without classes is not read back.
            if (info.metric == Metric::PeakMemory || info.metric == Metric::MajorityAccuracy) continue;
            const QString pointer = QString("/%1").arg(info.key).replace("last", "1").replace('.', '/');
            const auto quoted =
                metricsOf(resolveRun(report.spec), boost::json::parse(isServing ? kServing : kTraining));
            boost::json::error_code missing;
            const boost::json::value* found = quoted.find_pointer(pointer.toStdString(), missing);
            QVERIFY2(found && found->to_number<double>() == known.mapped(), info.key);
        }
        QVERIFY(expected.empty());
    }

    void twoMetrics_shareNoKeyAndNoLabel() {
        std::set<std::string> keys, columns, labels;
        for (std::size_t i = 0; i < kMetrics; ++i) {
            const MetricInfo& info = infoOf(static_cast<Metric>(i));
            QVERIFY2(keys.insert(info.key).second && columns.insert(info.column).second &&
                         labels.insert(info.label).second,
                     info.key);
            QVERIFY2(!QString(info.column).contains('.'), info.column);
        }
    }
};

RONDO_TEST(TestMetrics)

}  // namespace tst_metrics

#include "tst_metrics.moc"
