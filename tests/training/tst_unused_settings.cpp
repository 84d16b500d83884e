// A setting that has no effect says so, and the warning is true.
#include <QDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/algorithms/doubts.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/data/sources/data_files.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_unused_settings {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec specWith(const QStringList& assignments) {
    RunSpec spec = smallSpec(RunOn::Virtual, 3, 4);
    spec.stop = {.steps = 3};
    boost::json::value json = toJson(spec);
    for (const QString& assignment : assignments) {
        boost::json::value* place = &json;
        for (const QString& key : assignment.section('=', 0, 0).split('.'))
            place = &(place->is_object() ? place->get_object() : place->emplace_object())[key.toStdString()];
        *place = boost::json::parse(assignment.section('=', 1).toStdString());
    }
    return parseRunSpec(boost::json::serialize(json)).value();
}

}  // namespace

class TestUnusedSettings final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void settingWithoutEffect_isNamed_data() {
        QTest::addColumn<QString>("context");
        QTest::addColumn<QString>("setting");
        const auto row = [](const char* context, const char* setting) {
            QTest::addRow("%s with %s", setting, context) << context << setting;
        };
        const char *threads = R"(run_on="threads")", *server = R"(algorithm={"kind":"parameter_server"})";
        const char* federated = R"(algorithm={"kind":"federated","clients":10})";
        row(threads, "cluster.link.gbit_per_s=0.01");
        row(threads, "cluster.device_gflops=1");
        row(threads, R"(cluster.overrides=[{"worker":0,"speed":0.5}])");
        row("workers=1", "cluster.link.latency_us=900");
        row("cluster.times.message_ms=1", "cluster.link.gbit_per_s=0.01");
        row("cluster.times.forward_ms=1", "cluster.device_gflops=1");
        row("seed=7", "cluster.groups.gbit_per_s=0.001");
        row("seed=7", "cluster.groups.size=3");
        row(R"(cluster.link.sharing="fifo")", R"(cluster.overrides=[{"worker":0,"gbit_per_s":10}])");
        row("seed=7", R"(faults=[{"kind":"slow","worker":1,"at_step":3}])");
        row("algorithm.overlap=false", "algorithm.bucket_mb=0.001");
        row(server, "algorithm.staleness=4");
        row(server, R"(algorithm.divide_by="workers")");
        row(federated, "cluster.link.second_gbit_per_s=5");
        row(federated, "cluster.link.jitter_us=500");
    }
    void settingWithoutEffect_isNamed() {
        QFETCH(QString, context);
        QFETCH(QString, setting);
        const RunSpec plain = specWith({context}), changed = specWith({context, setting});
        const QString path = setting.section('=', 0, 0);
        QVERIFY(doubtsAbout(resolveRun(plain)).empty());
        const Problems doubts = doubtsAbout(resolveRun(changed));
        QCOMPARE(doubts.size(), 1u);
        QVERIFY(QString::fromStdString(doubts[0].where).startsWith(path));
        QVERIFY(QString::fromStdString(doubts[0].what).contains(path));
        const Report before = train(plain).report, after = train(changed).report;
        QCOMPARE(after.weightsSha256, before.weightsSha256);
        if (plain.runOn == RunOn::Virtual) QCOMPARE(after.seconds, before.seconds);
    }

    void shapedLinks_haveAnEffect() {
        const QStringList processes{R"(run_on="processes")", "cluster.link.gbit_per_s=0.01"};
        QCOMPARE(unusedSettings(specWith(processes)).size(), 1u);
        QVERIFY(unusedSettings(specWith(processes + QStringList{"cluster.shaped=true"})).empty());
    }

    void servingSettings_areMatchedByTheirStandardPaths() {
        const auto spec = parseRunSpec(
            R"({"task": "serve", "serving": {"kind": "replicas", "max_batch": 1, "max_wait_ms": 77}})");
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        const Problems warnings = unusedSettings(*spec);
        QCOMPARE(warnings.size(), 1u);
        QCOMPARE(warnings[0].where, std::string("serving.max_wait_ms"));
        QVERIFY(warnings[0].what.find("serving.max_batch is 1") != std::string::npos);
    }

    void presets_haveNoUnusedSettings() {
        const QDir folder(sourcePath("resources/runs"));
        std::string warnings;
        for (const QString& name : folder.entryList({"*.json"}))
            if (name != "presets.json")
                for (const Problem& problem :
                     unusedSettings(*loadRunSpec(folder.filePath(name).toStdString())))
                    warnings += name.toStdString() + ": " + problem.what + "\n";
        QVERIFY2(warnings.empty(), warnings.c_str());
    }
};

RONDO_TEST(TestUnusedSettings)

}  // namespace tst_unused_settings

#include "tst_unused_settings.moc"
