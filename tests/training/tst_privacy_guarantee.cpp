// A run reports ε only where it is known to hold, also after a resume and in a replay.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/events/recording.h"
#include "engine/results/stored_epsilon.h"
#include "engine/training/branch/branch_plan.h"
#include "tests/places.h"
#include "tests/support/message_facts.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_privacy_guarantee {

using namespace rondo;

const std::string kReleased = RONDO_ROOT "/tests/training/released/";
const QString kSites = QString(R"(data={"kind": "csv", "path": "%1sites.csv"})").arg(kReleased.c_str()),
              kByColumn = R"(split={"kind": "column", "column": "site"})",
              kMasks = "privacy.secure_aggregation=true", kDeadline = "algorithm.deadline_seconds=9";

RunSpec specWith(const QStringList& changes) {
    boost::json::value settings = boost::json::parse(R"({"run_on": "simulated", "workers": 1, "batch": 4,
        "data": {"kind": "moons", "train": 48, "test": 20}, "model": {"kind": "logistic"},
        "algorithm": {"kind": "federated", "clients": 4, "fraction": 1},
        "privacy": {"kind": "dp", "delta": 1e-5}, "stop": {"rounds": 2}, "evaluate_every": 1})");
    for (const QString& change : changes) settings = withAssignment(settings, change.toStdString()).value();
    return valueOrThrow(runSpecFrom(settings));
}

Report reportOf(const QStringList& changes, const TrainingOptions& options = {}) {
    RunControl control(1, true);
    NullSink sink;
    return runTraining(specWith(changes), control, sink, options).report;
}

std::shared_ptr<const Checkpoint> checkpointIn(const std::string& file) {
    return std::make_shared<const Checkpoint>(readCheckpoint(file).value());
}

std::string noticesOf(const Report& report) {
    std::string all;
    for (const std::string& notice : report.notices) all += notice + '\n';
    return all;
}

void verifyNoEpsilon(const Report& report, const std::string& setting) {
    QVERIFY2(report.status == RunState::Finished, report.error.c_str());
    const boost::json::value json = toJson(report);
    QVERIFY(json.at("epsilon").is_null() && !report.predicted.contains("epsilon"));
    for (const boost::json::value& entry : json.at("history").as_array())
        QVERIFY(entry.at("epsilon").is_null());
    QVERIFY(json.at("privacy").at("trust").as_string().starts_with("There is no"));
    QVERIFY(!json.at("privacy").as_object().contains("server_epsilon"));
    VERIFY_FACTS(noticesOf(report), "…no privacy guarantee…" + setting + "…");
}

class TestPrivacyGuarantee : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    const std::string file_ = folder_.filePath("state.safetensors").toStdString();

  private Q_SLOTS:
    void uncoveredSettings_runWithoutEpsilon_data() {
        QTest::addColumn<QStringList>("changes");
        const auto row = [](const char* setting, const QStringList& changes) {
            QTest::newRow(setting) << changes;
        };
        row("stop.seconds", {"stop.seconds=100"});
        row("stop.epochs", {kSites, "algorithm.kind=large_batch", "stop.epochs=1"});
        row("algorithm.deadline_seconds", {kMasks, kDeadline, "privacy.added_by=clients"});
        row("cluster.devices.1.battery_joules", {kMasks, R"(cluster.devices=[{}, {"battery_joules": 9}])"});
        row("faults.1.at_second", {R"(faults=[{"at_second": 1}, {"kind": "kill", "at_second": 2}])"});
        row("faults.0.for_seconds", {kDeadline, R"(faults=[{"at_step": 1, "for_seconds": 2}])"});
        row("attack.kind=alie", {"attack.kind=alie", "attack.fraction=0.25"});
        row("data.train", {kSites, kByColumn, "data.train=40"});
        row("data.test", {kSites, kByColumn, "data.test=12"});
    }
    void uncoveredSettings_runWithoutEpsilon() {
        QFETCH(QStringList, changes);
        verifyNoEpsilon(reportOf(changes), QTest::currentDataTag());
    }

    void coveredSettings_keepEpsilonAndRounds() {
        const Report plain = reportOf({});
        QVERIFY(std::isfinite(*plain.epsilon));
        for (const QStringList& changes :
             QList<QStringList>{{kMasks},
                                {kDeadline},
                                {kSites, kByColumn, "stop.epochs=2"},
                                {R"(cluster.devices=[{"battery_joules": 1e-9}])"}}) {
            const Report report = reportOf(changes);
            QVERIFY2(report.rounds == 2 && report.epsilon == plain.epsilon, qPrintable(changes.front()));
        }
    }

    void anInjectedPause_voidsEpsilonUnderADeadline() {
        const std::array faults{FaultHappened{.kind = FaultKind::Pause, .seconds = 2}};
        QVERIFY(whyEpsilonIsVoid(specWith({}), {}, faults).empty());
        QVERIFY(!whyEpsilonIsVoid(specWith({kDeadline}), {}, faults).empty());
    }

    void aLostGuarantee_staysLost_andABudgetStillEndsTheRun() {
        reportOf({"stop.seconds=100"}, {.checkpoints = {file_}});
        verifyNoEpsilon(reportOf({"stop.rounds=3"}, {.checkpoints = {file_}, .resume = checkpointIn(file_)}),
                        "stop.seconds");
        const QStringList budget{"stop.rounds=100", "privacy.max_epsilon=15"};
        const Report last = reportOf(budget, {.resume = checkpointIn(file_)});
        verifyNoEpsilon(last, "stop.seconds");
        QCOMPARE(last.rounds, reportOf(budget).rounds);
    }

    void pretrainedWeights_areCalledPublic() {
        reportOf({}, {.checkpoints = {file_}});
        VERIFY_FACTS(noticesOf(reportOf({"model.start_from=" + QString::fromStdString(file_)})),
                     "…model.start_from…public…not counted…");
    }

    void aReleasedRunWithPooledRows_resumesOnItsOwnSamples() {
        const auto saved = checkpointIn(kReleased + "private-sites.safetensors");
        const Report report = reportOf({kSites, kByColumn, "stop.rounds=3"}, {.resume = saved});
        verifyNoEpsilon(report, "split.column");
        QCOMPARE(report.data.fingerprint, saved->schema->fingerprint);
    }

    void aReleasedRecording_warnsOnce_andCanBeBranched() {
        const std::string file = kReleased + "private-deadline.rondo";
        std::vector<Event> events = readRecording(file)->events;
        const std::size_t recorded = events.size();
        StoredEpsilonCheck check;
        check.annotate(events);
        QCOMPARE(events.size(), recorded + 1);
        VERIFY_FACTS(check.warning(), "…may not hold…algorithm.deadline_seconds…");
        const RunPast past = valueOrThrow(readPast(file, 1));
        QVERIFY(planBranch(past, {1, past.lineage.spec}));
    }
};

RONDO_TEST(TestPrivacyGuarantee)

}  // namespace tst_privacy_guarantee

#include "tst_privacy_guarantee.moc"
