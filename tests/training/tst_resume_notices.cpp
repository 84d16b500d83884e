// A resumed run says what it changes or loses, and the checkpoints of released versions resume.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "engine/base/sha256.h"
#include "engine/training/checkpoint/weights_file.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_resume_notices {

using namespace rondo;
using namespace rondo::test;

namespace {

using Saved = std::shared_ptr<const Checkpoint>;

/// Eight steps of three workers, with changes as for --set.
RunSpec specWith(const QStringList& changes) {
    boost::json::value settings = boost::json::parse(R"({"run_on": "simulated", "workers": 3, "batch": 8,
        "data": {"kind": "moons", "train": 96, "test": 20}, "model": {"kind": "mlp", "hidden": [5]},
        "optimizer": {"kind": "sgd", "learning_rate": 0.05}, "stop": {"steps": 8},
        "cluster": {"compression_cost": 1}})");
    for (const QString& change : changes) settings = withAssignment(settings, change.toStdString()).value();
    RunSpec spec = runSpecFrom(settings).value();
    return spec;
}

Report reportOf(const RunSpec& spec, const TrainingOptions& options) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    return runTraining(spec, control, sink, options).report;
}

Saved checkpointIn(const std::string& file) {
    return std::make_shared<const Checkpoint>(readCheckpoint(file).value());
}

std::string noticesOf(const Report& report) {
    std::string all;
    for (const std::string& notice : report.notices) all += notice + '\n';
    return all;
}

const QString kFederated = R"(algorithm={"kind": "federated", "clients": 4, "fraction": 1})",
              kTopK = R"(compression={"kind": "top_k", "density": 0.3})",
              kStale = R"(algorithm={"kind": "parameter_server", "mode": "stale"})";

}  // namespace

class TestResumeNotices : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    Saved savedAfterFourSteps(const QStringList& settings) const {
        const std::string file = folder_.filePath("state.safetensors").toStdString();
        reportOf(specWith(settings + QStringList{"stop.steps=4"}), {.checkpoints = {file}});
        return checkpointIn(file);
    }

    static Saved released(const std::string& name) {
        return checkpointIn(sourcePath("tests/training/released/") + name + ".safetensors");
    }

  private Q_SLOTS:
    void changesAndLosses_areInTheReport_data() {
        QTest::addColumn<QStringList>("settings");
        QTest::addColumn<QStringList>("changes");
        QTest::addColumn<int>("count");
        QTest::addColumn<QString>("facts");
        const auto row = [](const char* name, const QStringList& settings, const QStringList& changes,
                            int count, const char* facts) {
            QTest::newRow(name) << settings << changes << count << facts;
        };
        row("nothing", {kTopK}, {"name=other", "evaluate_every=3"}, 0, "");
        row("nothing in SSP", {kStale}, {}, 0, "");
        row("more workers", {}, {"workers=6"}, 1, "…global batch…from 24 to 48…set batch to 4…");
        row("rate", {}, {"optimizer.learning_rate=5"}, 1, "…optimizer.learning_rate was 0.05 and is now 5…");
        row("schedule", {"optimizer.schedule=cosine", "optimizer.decay_steps=9"},
            {R"(optimizer={"kind": "sgd", "learning_rate": 0.05})"}, 1, "…optimizer.schedule was cosine…");
        row("momentum", {"optimizer.momentum=0.9"}, {"optimizer.momentum=0"}, 2,
            "…optimiser's momentum…discarded…");
        row("error feedback", {kTopK}, {"compression.kind=none"}, 2, "…was top_k…error feedback…discarded…");
        row("compression without state", {"compression.kind=fp16"}, {"compression.kind=none"}, 1,
            "…was fp16…");
        row("fewer workers", {kTopK}, {"workers=2"}, 2, "…1 removed worker…error feedback…");
        row("outer momentum", {R"(algorithm={"kind": "local_sgd", "period": 2, "outer": "nesterov"})"},
            {R"(algorithm.outer={"kind": "sgd"})"}, 2, "…outer optimiser's momentum…");
        row("FedAdam", {kFederated, "algorithm.server.kind=adam"}, {"algorithm.server.kind=momentum"}, 2,
            "…server optimiser…moments…discarded…");
        row("FedAdam to FedYogi", {kFederated, "algorithm.server.kind=adam"}, {"algorithm.server.kind=yogi"},
            1, "…was adam and is now yogi…");
        row("SCAFFOLD", {kFederated, "algorithm.correction=scaffold"}, {"algorithm.correction=none"}, 2,
            "…control variates…discarded…");
        row("lead in SSP", {kStale}, {"optimizer.learning_rate=0.01"}, 2, "…step 4…lose their lead…");
    }
    void changesAndLosses_areInTheReport() {
        QFETCH(QStringList, settings);
        QFETCH(QStringList, changes);
        QFETCH(int, count);
        QFETCH(QString, facts);
        const Report report =
            reportOf(specWith(settings + changes), {.resume = savedAfterFourSteps(settings)});
        QCOMPARE(report.status, RunState::Finished);
        VERIFY_FACTS(noticesOf(report), facts.toStdString());
        QVERIFY2(std::ssize(report.notices) == count, noticesOf(report).c_str());
        QCOMPARE(readReport(boost::json::serialize(toJson(report)))->notices, report.notices);
    }

    void stopAtOrBeforeTheCheckpoint_isFinished_withANotice() {
        for (const QStringList& settings : {QStringList{}, {kFederated}, {kStale}})
            for (const char* stop : {"stop.steps=2", "stop.steps=4"}) {
                const Report report = reportOf(specWith(settings + QStringList{stop}),
                                               {.resume = savedAfterFourSteps(settings)});
                QCOMPARE(report.status, RunState::Finished);
                QCOMPARE(report.steps, 4);
                VERIFY_FACTS(noticesOf(report), "There is nothing left to train…already has 4…");
            }
    }

    void refusal_namesTheSettingThatDiffers() {
        try {
            reportOf(specWith({"data.train=120"}), {.resume = savedAfterFourSteps({})});
            QFAIL("other data was accepted");
        } catch (const BadInput& refusal) {
            QCOMPARE(refusal.what(), "data.train: 120, expected 96 as in the checkpoint");
        }
    }

    void checkpointWithoutFingerprint_resumesWithMovedData() {
        const Saved saved = checkpointIn(sourcePath("tests/app/released/checkpoint.safetensors"));
        RunSpec spec = saved->spec;
        std::string& path = std::get<CsvData>(spec.data).path;
        path = folder_.filePath("moved.csv").toStdString();
        std::filesystem::copy_file(sourcePath("tests/app/released/plants.csv"), path);
        spec.stop = {.steps = saved->stepsDone + 2};
        const Report report = reportOf(spec, {.resume = saved});
        QCOMPARE(report.status, RunState::Finished);
        VERIFY_FACTS(noticesOf(report), "…moved from…plants.csv to…moved.csv…cannot check…");
    }

    void releasedCheckpoint_hasItsModel_andResumes_data() {
        QTest::addColumn<QString>("sha256");
        QTest::newRow("zero") << "c180e0561520ec2e12aee328bcb7a6d39b342d3d26913e659f130b3119234541";
        QTest::newRow("local-sgd") << "77a5cbd5485edddee38dedae28f13b46fcc41f0b3f248ba177a11241d085a237";
        QTest::newRow("federated") << "403a0770308b4c962c1a9bf27338bc57c411f37914340088044b09bff09ca528";
    }
    void releasedCheckpoint_hasItsModel_andResumes() {
        QFETCH(QString, sha256);
        const Saved saved = released(QTest::currentDataTag());
        const std::vector<float> weights = modelOf(*saved, *saved->input).weights;
        QCOMPARE(rondo::sha256(std::as_bytes(std::span(weights))), sha256.toStdString());
        RunSpec longer = saved->spec;
        longer.stop = {.steps = 10};
        const Report resumed = reportOf(longer, {.resume = saved}), whole = reportOf(longer, {});
        QCOMPARE(noticesOf(resumed), noticesOf(whole));
        // The link of its federated server was infinite.
        compareClosely(resumed.seconds, whole.seconds, clientsOf(longer) ? 1e-7 : 1e-12, "seconds");
        compareClosely(*resumed.updateL2, *whole.updateL2, 1e-4,
                       "update_l2");  // processors round differently
    }

    void releasedSspCheckpoint_resumesWithoutTheLead() {
        const Saved saved = released("stale");
        RunSpec longer = saved->spec;
        longer.stop = {.steps = 10};
        const Report resumed = reportOf(longer, {.resume = saved});
        QCOMPARE(resumed.steps, 10);
        VERIFY_FACTS(noticesOf(resumed), "…step 5…lose their lead…");
    }

    void releasedPrivateRunWithADeadline_opens_andWarnsAboutEpsilon() {
        const Saved saved = released("private-deadline");
        RunSpec longer = saved->spec;
        QVERIFY(validate(longer).empty());
        clientsOf(longer)->deadline.reset();
        longer.stop = {.rounds = 6};
        VERIFY_FACTS(noticesOf(reportOf(longer, {.resume = saved})),
                     "…no privacy guarantee…before the checkpoint…algorithm.deadline_seconds…");
    }
};

RONDO_TEST(TestResumeNotices)

}  // namespace tst_resume_notices

#include "tst_resume_notices.moc"
