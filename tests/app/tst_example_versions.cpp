// An example resumes the checkpoints of every version that it has had.
#include <QJsonArray>

#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/example_versions.h"
#include "engine/training/checkpoint/resume.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_example_versions {

using namespace rondo;
using namespace rondo::test;

/// Does not validate, because one example has no data until the user names a folder.
RunSpec settingsIn(const boost::json::value& json) {
    RunSpec spec;
    Problems problems;
    readInto(spec, json.as_object(), problems);
    if (!problems.empty()) throw BadInput(problems);
    return spec;
}

bool areSame(const RunSpec& one, const RunSpec& other) {
    return changedSettings({.spec = one}, other).empty();
}

class TestExampleVersions : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyVersion_isListedAndChosenForItsCheckpoints() {
        for (const QString& name : QDir(kRuns).entryList({"*.json"})) {
            if (name == "presets.json") continue;
            const std::string file = (kRuns + name).toStdString();
            const RunSpec present = settingsIn(*loadJson(file));
            const auto versions = versionsOfExample(file);
            QVERIFY2(!versions.empty() && areSame(settingsIn(versions.back()), present),
                     qPrintable(
                         name +
                         " has changed; append its settings to versions.jsonl, and keep the earlier lines"));
            for (const boost::json::value& version : versions) {
                const RunSpec saved = settingsIn(version);
                const auto earlier = earlierExampleFor(saved, file, {});
                QVERIFY2(areSame(saved, earlier ? earlier->spec : present), qPrintable(name));
                QCOMPARE(earlier.has_value(), !areSame(saved, present));
            }
        }
    }

    void earlierCheckpoint_endsAsItsOwnVersionWould() {
        const QTemporaryDir folder;
        const QString checkpoint = folder.filePath("state.safetensors");
        const QStringList run{"run", "first-run", "--json", "--set", "workers=3"},
            earlier = run + QStringList{"--set", "data.train=4000"};
        QCOMPARE(call(earlier + QStringList{"--set", "stop.steps=10", "--checkpoint", checkpoint}).code, 0);
        const QJsonObject resumed = call(run + QStringList{"--resume", checkpoint}).json();
        QCOMPARE(resumed["steps"].toInt(), 60);
        QCOMPARE(resumed["weights_sha256"], call(earlier).json().value("weights_sha256"));
        QVERIFY(resumed["notices"].toArray().at(0).toString().contains("data.train is 4000 instead of 3840"));
        // What the user asks for is never replaced, and another example does not take the checkpoint.
        QCOMPARE(call(run + QStringList{"--resume", checkpoint, "--set", "data.train=3840"}).code, 2);
        QCOMPARE(call({"run", "straggler-strikes", "--resume", checkpoint}).code, 2);
    }

    void editsInTheWindow_carryOverToTheEarlierVersion() {
        RunSpec edited = *loadRunSpec(kRuns.toStdString() + "first-run.json");
        edited.workers = 6;
        RunSpec saved = edited;
        std::get<DigitsData>(saved.data).train = 4000;
        const auto earlier = earlierEditedExampleFor(saved, edited.name, edited);
        QVERIFY(earlier && earlier->spec == saved);
        QVERIFY(!earlierEditedExampleFor(saved, "My own experiment", edited));
    }
};

RONDO_TEST(TestExampleVersions)

}  // namespace tst_example_versions

#include "tst_example_versions.moc"
