// `predict`, a fresh run and a resumed run name the same bottleneck.
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_bottleneck_commands {

using namespace rondo::test;

QJsonObject bottleneckOf(const QStringList& arguments) {
    return call(arguments + QStringList{"--json"}).json().value("bottleneck").toObject();
}

class TestBottleneckCommands : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void predict_hasTheBottleneckOfTheReport() {
        for (const QString preset : {"first-run", "pipeline-unbalanced", "large-gpt3"}) {
            const QJsonObject predicted = bottleneckOf({"predict", preset, "--set", "stop.steps=2"});
            const QJsonObject measured = bottleneckOf({"run", preset, "--set", "stop.steps=2"});
            QVERIFY(measured["fraction"].toDouble() > 0.2);
            for (const char* key : {"kind", "rank"}) QCOMPARE(predicted[key], measured[key]);
            QVERIFY(std::abs(predicted["fraction"].toDouble() - measured["fraction"].toDouble()) < 0.01);
        }
        QVERIFY(bottleneckOf({"predict", "welcome"}).isEmpty());  // real threads have no predicted times
    }

    void resumeWithOtherSettings_isJudgedByItsOwnSteps() {
        const QTemporaryDir folder;
        const QString checkpoint = folder.filePath("run.checkpoint");
        QCOMPARE(call({"run", "first-run", "--set", "stop.steps=8", "--checkpoint", checkpoint}).code, 0);
        const QStringList slower{"run",           "first-run", "--set",
                                 "stop.steps=12", "--set",     "cluster.link.gbit_per_s=0.25"};
        const QString fresh = bottleneckOf(slower).value("text").toString();
        QVERIFY(fresh.contains("250 Mbit/s"));
        QCOMPARE(bottleneckOf(slower + QStringList{"--resume", checkpoint}).value("text").toString(), fresh);
    }
};

RONDO_TEST(TestBottleneckCommands)

}  // namespace tst_bottleneck_commands

#include "tst_bottleneck_commands.moc"
