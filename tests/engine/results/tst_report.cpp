#include <QTest>
#include <boost/json/serialize.hpp>
#include <limits>

#include "tests/support/samples/full_report.h"
#include "tests/support/test_main.h"

namespace tst_report {

using namespace rondo;

namespace {

std::string written(const Report& report, const ReportLimits& limits = {}) {
    return boost::json::serialize(toJson(report, limits));
}

}  // namespace

class TestReport : public QObject {
    Q_OBJECT

  private Q_SLOTS:
    void report_survivesARoundTrip() {
        for (const Report& report : {test::fullReport(), Report{}}) {
            const auto read = readReport(written(report));
            QVERIFY(read);
            QCOMPARE(written(*read).c_str(), written(report).c_str());
        }
    }

    void missingValues_areNullOrAbsentAsReleased() {
        Report report;
        report.epsilon = std::numeric_limits<double>::infinity();
        report.leftOut.emplace();
        report.stages = {{2, 1.5}, {}, {}, {}};
        report.faults.emplace_back().kind = FaultKind::Kill;
        const boost::json::object json = toJson(report);
        for (const char* key :
             {"test_accuracy", "weights_sha256", "weights_l2", "epsilon", "bubble_fraction"})
            QVERIFY2(json.at(key).is_null(), key);
        for (const char* key : {"error", "clients", "compression", "staleness", "liars", "privacy",
                                "backdoor_accuracy", "answered"})
            QVERIFY2(!json.contains(key), key);
        QVERIFY(json.at("left_out").as_array().empty());
        QVERIFY(json.at("peak_activations").at(0).is_int64() &&
                json.at("peak_activations").at(1).is_double());
        const boost::json::object& fault = json.at("faults").at(0).as_object();
        QVERIFY(fault.at("for_seconds").is_null() && !fault.contains("peer") && !fault.contains("factor"));
    }

    void otherVersions_areReadAsFarAsTheyAreKnown() {
        const auto report = readReport(R"({"status": "stopped", "later": 1, "steps": "many", "seconds": 2,
            "spec": {"batch": 7, "later": true}, "bottleneck": {"kind": "later", "text": "Slow.", "later": 1},
            "history": [{"step": 5, "later": 1, "test_loss": 0.5}, 3], "traffic": {"payload_bytes": 9},
            "answered": 6, "latency_ms": {"p95": 1.5, "p999": 4}})");
        QVERIFY(report);
        QCOMPARE(report->status, RunState::Stopped);
        QCOMPARE(report->steps, 0);
        QCOMPARE(report->seconds, 2.0);
        QCOMPARE(report->spec.batch, 7);
        QCOMPARE(report->bottleneck.text(), std::string("Slow."));
        QVERIFY(report->history.at(0).testLoss == 0.5);
        QCOMPARE(report->traffic.payloadBytes, 9);
        QVERIFY(report->serving && report->serving->latencyMs.p95 == 1.5);
        QVERIFY(!report->testAccuracy && !report->stages && !report->leftOut);
    }

    void textThatIsNoObject_isNoReport() {
        for (const char* text : {"", "[]", "{\"status\":"}) QVERIFY2(!readReport(text), text);
    }

    void limits_keepTheTotalsAndTheLastEvaluation() {
        Report report = test::fullReport();
        report.history.clear();
        for (std::int64_t step = 1; step <= 10; ++step) report.history.push_back({.step = step});
        const auto read = readReport(written(report, {.history = 4, .links = 1}));
        QVERIFY(read && read->links.empty());
        QCOMPARE(read->traffic, report.traffic);
        QCOMPARE(read->rankTraffic.at(1).sent, 800);
        QCOMPARE(read->history.size(), std::size_t{4});
        QCOMPARE(read->history.back().step, 10);
    }

    void prediction_survivesARoundTrip() {
        const boost::json::object json = toJson(test::fullPrediction());
        Prediction read;
        readPrediction(json, read);
        QCOMPARE(boost::json::serialize(toJson(read)).c_str(), boost::json::serialize(json).c_str());
    }

    void predictedTrafficBeyond64Bits_isNotTaken() {
        Prediction huge = test::fullPrediction(), read;
        huge.steps = std::numeric_limits<std::int64_t>::max();
        readPrediction(toJson(huge), read);
        QVERIFY(read.steps == huge.steps && !read.totals && read.sentPerStep.empty());
    }
};

RONDO_TEST(TestReport)

}  // namespace tst_report

#include "tst_report.moc"
