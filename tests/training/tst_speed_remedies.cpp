// Each kind of remedy gains what it promised, and one without a price leaves the training unchanged.
#include <QTest>
#include <algorithm>
#include <cmath>

#include "engine/data/data_files.h"
#include "engine/results/speed_remedies.h"
#include "engine/settings/run_spec_json.h"
#include "tests/places.h"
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
    RunSpec spec = *loadRunSpec(RONDO_ROOT "/resources/runs/" + words.takeFirst().toStdString() + ".json");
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
        QTest::newRow("Use tree all-reduce") << "simulated-ring-8 cluster.link.latency_us=5000" << free;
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
        QFETCH(QString, settings);
        QFETCH(QString, ending);
        const RunSpec spec = shortRun(settings);
        const auto remedies = speedRemedies(resolveRun(spec));
        QVERIFY(std::ranges::is_sorted(remedies, std::greater(), &SpeedRemedy::speedup));
        const auto remedy = std::ranges::find(remedies, QTest::currentDataTag(), &SpeedRemedy::title);
        QVERIFY(remedy != remedies.end());
        QVERIFY2(remedy->text().ends_with(ending.toStdString()), remedy->text().c_str());
        const Report before = train(spec).report, after = train(changed(spec, remedy->set)).report;
        QVERIFY(std::abs(before.seconds / after.seconds / remedy->speedup - 1) < 0.1);
        if (remedy->price == SpeedRemedy::Price::None && !spec.weights.modelled)
            compareClosely(*after.updateL2, *before.updateL2, 1e-3, "the length of all updates");
    }

    void aChangeThatWouldNotFit_isNotOffered() {
        const auto offersStage2 = [](const QString& settings) {
            const auto remedies = speedRemedies(resolveRun(shortRun(settings)));
            return std::ranges::count(remedies, "Use ZeRO stage 2", &SpeedRemedy::title) > 0;
        };
        const QString slow = "zero-does-not-fit algorithm.stage=3 cluster.link.gbit_per_s=1";
        QVERIFY(!offersStage2(slow));
        QVERIFY(offersStage2(slow + " cluster.memory_gb=1"));
    }

    void aRunWithFaults_getsNoPromise() {
        const RunSpec spec = *loadRunSpec(RONDO_ROOT "/resources/runs/straggler-strikes.json");
        QVERIFY(speedRemedies(resolveRun(spec)).empty());
    }
};

RONDO_TEST(TestSpeedRemedies)

}  // namespace tst_speed_remedies

#include "tst_speed_remedies.moc"
