// rondo-cli run --explain, and the figures of pipelines that follow their split.
#include <QJsonArray>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_explain {

using namespace rondo::test;

class TestExplain final : public QObject {
    Q_OBJECT
    static QStringList withSettings(QStringList arguments, const QString& assignments) {
        for (const QString& one : assignments.split(' ', Qt::SkipEmptyParts)) arguments << "--set" << one;
        return arguments;
    }
    static double predictedStep(const QString& assignments) {
        return call(withSettings({"predict", "pipeline-gpipe", "--json"}, assignments))
            .json()["step_seconds"]
            .toDouble();
    }

  private Q_SLOTS:
    void staleGradients_areNamed_andTheirRemedyWorks() {
        const QStringList run = withSettings(
            {"run", "stale-momentum", "--json", "--quiet"},
            "optimizer.momentum=0.9 optimizer.learning_rate=0.08 stop.steps=80 compression.kind=fp16");
        const Outcome explained = call(run + QStringList{"--explain"});
        QVERIFY2(explained.code == 0, qPrintable(explained.err));
        const QJsonObject explanation = explained.json().value("explanation").toObject();
        QCOMPARE(explanation["causes"].toArray().size(), 1);
        QCOMPARE(explanation["causes"][0]["kind"].toString(), "staleness");
        QCOMPARE(explanation["harmless"][0]["kind"].toString(), "compression");
        const QJsonArray variants = explanation["variants"].toArray();
        const auto remedy =
            std::ranges::find_if(variants, [](const QJsonValue& one) { return one["set"].isArray(); });
        QVERIFY(remedy != variants.end());
        const QJsonObject best = remedy->toObject();
        const QString assignments = best["set"].toVariant().toStringList().join(' ');
        QCOMPARE(call(withSettings(run, assignments)).json().value("test_accuracy"),
                 best["test_accuracies"][0]);
    }

    void momentumThatIsOnlyALargerStep_hasNoClearWinner() {
        const QStringList run = withSettings({"run", "stale-momentum", "--json", "--quiet"},
                                             "algorithm.mode=sync stop.steps=60 data.train=2048");
        const QJsonObject plain = call(run + QStringList{"--answer"}).json();
        QCOMPARE(plain["evidence"].toString(), "This rests on one seed and one learning rate.");
        QVERIFY(plain["alternatives"][0]["values"][0].toDouble() <
                plain["alternatives"][2]["values"][0].toDouble() - 0.1);
        const QJsonObject fair = call(run + QStringList{"--fair"}).json();
        const QJsonArray alternatives = fair["alternatives"].toArray();
        // With momentum, a wide range of rates is about equally good.
        QVERIFY(alternatives[0]["learning_rate"].toDouble() >= alternatives[2]["learning_rate"].toDouble());
        QVERIFY(alternatives[0]["values"][0].toDouble() > alternatives[2]["values"][0].toDouble() - 0.06);
        QVERIFY2(fair["answer"].toString().startsWith("With tuned learning rates, there is no clear winner"),
                 qPrintable(fair["answer"].toString()));
    }

    void aResumedRun_isRefusedOnlyIfItsSettingsChanged() {
        const QTemporaryDir folder;
        const QString file = folder.filePath("state.safetensors");
        const QStringList run = withSettings({"run", "stale-momentum", "--json", "--quiet"},
                                             "algorithm.mode=sync workers=2 data.train=512 stop.steps=20");
        QCOMPARE(call(run + QStringList{"--checkpoint", file}).code, 0);
        const QStringList resumed =
            withSettings(run, "stop.steps=30") + QStringList{"--resume", file, "--explain"};
        QVERIFY(call(resumed).json().value("explanation")["reproduced"].toBool());
        const Outcome changed = call(withSettings(resumed, "optimizer.learning_rate=0.0001"));
        QVERIFY2(changed.code == 1 && changed.err.contains("resumed with other settings"),
                 qPrintable(changed.err));
    }

    void aRunWithoutLearning_isRefusedBeforeItRuns() {
        for (const QStringList& arguments :
             {QStringList{"serve-queue"}, {"large-gpt3"}, {"welcome", "--answer"}}) {
            const Outcome refused = call(QStringList{"run", "--explain"} + arguments);
            QVERIFY2(refused.code == 2 && refused.err.contains("--explain"), qPrintable(refused.err));
        }
    }

    /// Eight micro-batches pass through stages that need 1.5 ms for each of their layers.
    void givenTimes_followTheShareOfTheLayers() {
        QCOMPARE(qRound(1e4 * predictedStep({})), 30 * (8 + 4 - 1));
        QCOMPARE(qRound(1e4 * predictedStep("workers=8")), 15 * (8 + 8 - 1));
        QCOMPARE(qRound(1e4 * predictedStep("algorithm.partition=manual algorithm.split_points=[5,6,7]")),
                 75 * 8 + 15 * 3);
        QCOMPARE(predictedStep("model.hidden=[16,16,16]"), predictedStep({}));
        QCOMPARE(predictedStep(
                     "cluster.times.stages=null algorithm.partition=manual algorithm.split_points=[5,6,7]"),
                 predictedStep({}));
    }

    void aSlowStage_isOfferedFewerLayers() {
        const QJsonArray remedies = call(withSettings({"predict", "pipeline-gpipe", "--json"},
                                                      R"(cluster.overrides=[{"worker":1,"speed":0.3}])"))
                                        .json()["remedies"]
                                        .toArray();
        QVERIFY(std::ranges::any_of(remedies, [](const QJsonValue& one) {
            return one["text"].toString().startsWith("Give slower stages fewer layers");
        }));
    }

    void schedule_readsPlainBackwardPasses_andGivesTheMeanIdleTime() {
        const QTemporaryDir folder;
        const auto written = [&](const QString& name, const QByteArray& text) {
            QFile file(folder.filePath(name));
            return file.open(QIODevice::WriteOnly) && file.write(text) > 0 ? file.fileName() : QString();
        };
        const Outcome plain =
            call({"schedule", "--json", "--file", written("b.txt", "F0 F1 B0 B1 # no W\nf0 b0 f1 b1")});
        QCOMPARE(
            plain.json(),
            call({"schedule", "--json", "--file", written("bw.txt", "F0 F1 BW0 BW1\nF0 BW0 F1 BW1")}).json());
        QCOMPARE(plain.code, 0);
        // The first stage works for 6 of 9 time units, and the second for 3.
        const Outcome unequal =
            call({"schedule", "--json", "--kind", "AFAB", "--stages", "2", "--micro-batches", "1", "--times",
                  written("times.txt", "2 4 0\n1 2 0\n")});
        QCOMPARE(unequal.json().value("mean_bubble").toDouble(), 0.5);
    }
};

RONDO_TEST(TestExplain)

}  // namespace tst_explain

#include "tst_explain.moc"
