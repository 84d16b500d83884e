// An example resumes with its checkpoint's own settings.
#include <QJsonArray>

#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/resumed_example.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_resumed_example {

using namespace rondo;
using namespace rondo::test;

class TestResumedExample : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void checkpoint_endsAsItsOwnSettingsWould() {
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

    void editsInTheWindow_carryOver_alsoIfTheExampleWasRenamed() {
        RunSpec edited = *loadRunSpec(kRuns.toStdString() + "first-run.json");
        edited.workers = 6;
        Checkpoint saved{.spec = edited};
        std::get<DigitsData>(saved.spec.data).train = 4000;
        const auto resumed = resumedEditedExample(saved, edited.name, edited);
        QVERIFY(resumed && resumed->spec == saved.spec);
        QVERIFY(!resumedEditedExample(saved, "My own experiment", edited));
        saved.spec.name = "Another name";
        QVERIFY(!resumedEditedExample(saved, edited.name, edited));
        saved.isOfThisVersion = false;
        QVERIFY(resumedEditedExample(saved, edited.name, edited));
    }
};

RONDO_TEST(TestResumedExample)

}  // namespace tst_resumed_example

#include "tst_resumed_example.moc"
