// A run reports ε only where it is known to hold, also after a resume and in a replay.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <cmath>
#include <fstream>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/base/plain_number.h"
#include "engine/base/random.h"
#include "engine/events/recording.h"
#include "engine/stored/runs/stored_epsilon.h"
#include "engine/training/branch/branch_plan.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_privacy_guarantee {

using namespace rondo;

const std::string kReleased = test::sourcePath("tests/training/released/");
const QString kSites = QString(R"(data={"kind": "csv", "path": "%1sites.csv", "test": 0.2})")
                           .arg(kReleased.c_str()),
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

enum class RowChange : std::uint8_t { None, NoFeature, NoCells, UnknownLabel, Outliers };

/// Writes six rows for each of `clients` sites. Those of the site `changed` are subject to `change`.
void writeSites(const QString& file, std::uint64_t seed, int clients, int changed, RowChange change) {
    std::ofstream table(file.toStdString());
    table << "site,age,drug,label\n";
    Random random(seed);
    for (int row = 0; row < 6 * clients; ++row) {
        const RowChange own = row / 6 == changed ? change : RowChange::None;
        const double age = 50 + 9 * random.normal();
        const char* drug = random.below(2) == 0 ? "aspirin" : "statin";
        table << 's' << row / 6 << ',';
        if (own == RowChange::NoCells)
            table << ",,\n";
        else if (own == RowChange::Outliers)
            table << 1e4 * age << ",rare,a\n";
        else
            table << (own == RowChange::NoFeature ? "" : std::to_string(age)) << ',' << drug << ','
                  << (own == RowChange::UnknownLabel ? 'z' : "ab"[row % 2]) << '\n';
    }
}

/// A class of two machines. The first has private points, all with the same label. The report's notices
/// get all that the host has shown.
TrainingResult trainWithMachine(const QStringList& changes, std::uint8_t label,
                                const TrainingOptions& options = {}) {
    const RunSpec spec = specWith(QStringList{"run_on=processes", "workers=2"} + changes);
    auto own = std::make_shared<Dataset>(*test::dataOnce(spec, {}));
    std::ranges::fill(own->train.labels, label);
    test::Coordinated run(spec, {own});
    TrainingResult result = run.train(options);
    for (const Notice& notice : run.sink.notices) result.report.notices.push_back(notice.text);
    return result;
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

    void oneClientsRows_moveTheSumByNoMoreThanTheBound() {
        constexpr int kClients = 8;
        constexpr double kClippingNorm = 0.01;
        const QString train = folder_.filePath("train.csv"), test = folder_.filePath("test.csv");
        const QList<QStringList> variants{{},
                                          {"algorithm.kind=large_batch"},
                                          {kMasks, "privacy.added_by=clients"},
                                          {"algorithm.fraction=0.5", "workers=2"},
                                          {"compression.kind=top_k", "run_on=threads"},
                                          {"attack.kind=label_flip", "attack.fraction=0.5"}};
        std::uint64_t seed = 0;
        for (const QStringList& variant : variants) {
            writeSites(test, 100 + ++seed, 4, kNone, RowChange::None);
            const int changed = seed % 2 == 0 ? kClients - 1 : static_cast<int>(seed);
            const RunSpec spec = specWith(
                QStringList{
                    QString(R"(data={"kind": "csv", "path": "%1", "test_path": "%2", "missing": "drop"})")
                        .arg(train, test),
                    kByColumn, QString("seed=%1").arg(seed), "algorithm.clients=8", "stop.rounds=1",
                    "privacy.noise_multiplier=50", "privacy.clipping_norm=0.01",
                    "privacy.secure_mode=false"} +
                variant);
            const auto weightsAfter = [&](RowChange change) {
                writeSites(train, seed, kClients, changed, change);
                RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
                NullSink sink;
                const TrainingResult result = runTraining(spec, control, sink, {});
                // Only the seeded noise, which makes the runs comparable, may void ε.
                RunSpec secure = spec;
                std::get<DifferentialPrivacySpec>(secure.privacy).secure = true;
                const bool holds = whyEpsilonIsVoid(secure, result.report.data, result.report.faults).empty();
                return holds ? result.weights : std::vector<float>();
            };
            const std::vector<float> before = weightsAfter(RowChange::None);
            const double divisor = kClients * clientsOf(spec)->fraction;
            for (const RowChange change :
                 {RowChange::NoFeature, RowChange::NoCells, RowChange::UnknownLabel, RowChange::Outliers}) {
                const std::vector<float> after = weightsAfter(change);
                QVERIFY(!after.empty() && after.size() == before.size());
                double squares = 0;
                for (std::size_t i = 0; i < after.size(); ++i) squares += std::pow(after[i] - before[i], 2);
                const double moved = std::sqrt(squares) * divisor / kClippingNorm;
                QVERIFY2(moved <= 1.01 * (change == RowChange::Outliers ? 2 : 1),
                         qPrintable(QString("%1 clipping norms with %2").arg(moved).arg(variant.join(' '))));
            }
        }
    }

    void oneMachinesData_movesTheSumByNoMoreThanItsReportedClients_data() {
        QTest::addColumn<QString>("kind");
        QTest::addColumn<int>("clients");
        QTest::newRow("one client each") << "federated" << 2;
        QTest::newRow("FedAvg") << "federated" << 9;
        QTest::newRow("FedSGD") << "large_batch" << 6;
    }
    void oneMachinesData_movesTheSumByNoMoreThanItsReportedClients() {
        QFETCH(QString, kind);
        QFETCH(int, clients);
        const QStringList changes{"algorithm.kind=" + kind,
                                  QString("algorithm.clients=%1").arg(clients),
                                  "stop.rounds=1",
                                  "privacy.clipping_norm=0.001",
                                  "privacy.noise_multiplier=20",
                                  "privacy.secure_mode=false",
                                  R"(optimizer={"kind": "sgd", "learning_rate": 1})"};
        const TrainingResult first = trainWithMachine(changes, 0), second = trainWithMachine(changes, 1);
        double squares = 0;
        for (std::size_t i = 0; i < first.weights.size(); ++i)
            squares += std::pow(first.weights[i] - second.weights.at(i), 2);
        const double moved = std::sqrt(squares) * clients / 0.001;
        const MachinePrivacy machine = first.report.machinePrivacy.value();
        QCOMPARE(machine.clients, (clients + 1) / 2);
        QVERIFY2(moved <= 2.02 * static_cast<double>(machine.clients) && (moved > 2.02) == (clients > 2),
                 qPrintable(QString::number(moved)));

        // That is one client's mechanism with as much less noise.
        const QString noise = QString("privacy.noise_multiplier=%1")
                                  .arg(20.0 / static_cast<double>(machine.clients), 0, 'g', 17);
        test::compareClosely(machine.epsilon, *reportOf(changes + QStringList{noise}).epsilon, 1e-9, "ε");
        const boost::json::value privacy = toJson(first.report).at("privacy");
        QCOMPARE(privacy.at("machine_epsilon").as_double(), machine.epsilon);
        const std::string facts = "…machine…clients…ε…algorithm.clients…";
        QCOMPARE(noticesOf(first.report).find("machine splits") == std::string::npos, clients == 2);
        if (clients == 2) return;
        VERIFY_FACTS(noticesOf(first.report), facts);
        VERIFY_FACTS(std::string(privacy.at("trust").as_string()), facts);
    }

    void aMachinesEpsilon_isToldToItsOwner_andOutlivesTheMachine() {
        const QStringList sampled{"algorithm.clients=8", "algorithm.fraction=0.5"};
        const Report first = trainWithMachine(sampled, 0, {.checkpoints = {file_}}).report;
        const double epsilon = first.machinePrivacy.value().epsilon;
        QVERIFY(epsilon > 4 * *first.epsilon);
        VERIFY_FACTS(privacyOfThisMachine(first.spec, Rank{0}, 2),
                     "…4 clients…" + roundedNumber(epsilon, 3) + " after 2 rounds…algorithm.clients…");
        const Report resumed =
            reportOf(sampled + QStringList{"stop.rounds=3"}, {.resume = checkpointIn(file_)});
        QVERIFY(resumed.machinePrivacy.value().epsilon > epsilon);
        QVERIFY(!reportOf(sampled).machinePrivacy);
    }

    void trainingFileAsTestFile_coversNoRow() {
        const QString copy = folder_.filePath("copy.csv"),
                      sites = QString::fromStdString(kReleased + "sites.csv");
        QVERIFY(QFile::copy(sites, copy));
        VERIFY_FACTS(noticesOf(reportOf({kSites, kByColumn, "data.test_path=" + sites})),
                     "…ε covers no row…");
        VERIFY_FACTS(noticesOf(reportOf({kSites, kByColumn, "data.test_path=" + copy})),
                     "…also training samples…ε does not cover them…");
    }

    void heldOutRows_areCalledPublic() {
        const Report report = reportOf({kSites, kByColumn});
        const std::string facts = "…does not cover…held out…20%…public…data.test_path…";
        VERIFY_FACTS(noticesOf(report), facts);
        VERIFY_FACTS(std::string(toJson(report).at("privacy").at("trust").as_string()), facts);
        QVERIFY(noticesOf(reportOf({})).find("held out") == std::string::npos);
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
        const Report report =
            reportOf({kSites, kByColumn, "stop.rounds=3", "data.missing=refuse", "data.hold_out=random",
                      "data.group_copies=false", "privacy.secure_mode=false"},
                     {.resume = saved});
        verifyNoEpsilon(report, "privacy.secure_mode");
        VERIFY_FACTS(whyEpsilonIsVoid(specWith({}), report.data, {}), "…split.column…");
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
