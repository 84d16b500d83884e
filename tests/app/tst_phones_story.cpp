// The preset on-device-inference to its end: phones train, the model is quantised, and the C file runs on its
// own.
#include <QTest>

#include "engine/data/dataset.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_phones_story {

using namespace rondo;
using namespace rondo::test;

class TestPhonesStory final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }

  private Q_SLOTS:
    void phones_trainTogetherAndAnswerAlone() {
        const QString preset = kRuns + "on-device-inference.json";
        const int rounds = exhaustive() ? 24 : 4;
        const Outcome trained =
            call({"run", preset, "--quiet", "--json", "--weights", at("phones.safetensors"), "--set",
                  "evaluate_every=0", "--set", QString("stop.rounds=%1").arg(rounds)});
        QVERIFY2(trained.code == 0, qPrintable(trained.err));
        const QJsonObject report = trained.json();
        // Weights to and from 12 phones in each round: there is nothing else, so no sample.
        QCOMPARE(report["traffic"].toObject()["payload_bytes"].toInt(),
                 rounds * 12 * 2 * 4 * report["parameters"].toInt());

        const Outcome shrunk =
            execute({"export", at("phones.safetensors"), "--to", "c", "--out", at("phones.c"), "--json"});
        QVERIFY2(shrunk.code == 0, qPrintable(shrunk.err));
        const QJsonObject device = shrunk.json()["devices"].toArray().first().toObject();
        QCOMPARE(device["device"].toString(), "phone");
        QVERIFY(device["milliseconds"].toDouble() < 1);
        QVERIFY(device["server"].toObject()["milliseconds"].toDouble() > 50);

        QProcess cc;
        cc.start("cc", {"-std=c99", "-O2", "-DRONDO_MAIN", at("phones.c"), "-o", at("phones")});
        const Outcome compiled = outcomeOf(cc);
        QVERIFY2(compiled.code == 0, qPrintable(compiled.err));

        const auto spec = loadRunSpec(preset.toStdString());
        const Samples test = loadDataset(spec->data, static_cast<std::uint64_t>(spec->seed)).test;
        QFile samples(at("digits"));
        QVERIFY(samples.open(QIODevice::WriteOnly));
        samples.write(reinterpret_cast<const char*>(test.pixels.data()),
                      static_cast<qint64>(test.pixels.size()));
        samples.close();
        QProcess phone;
        phone.setStandardInputFile(at("digits"));
        phone.start(at("phones"));
        const QStringList answers = outcomeOf(phone).out.split('\n', Qt::SkipEmptyParts);
        QCOMPARE(answers.size(), test.size());
        int right = 0;
        for (qsizetype i = 0; i < answers.size(); ++i)
            right += answers[i].toInt() == test.labels[static_cast<std::size_t>(i)];
        const double accuracy = right / static_cast<double>(test.size());
        qInfo("%.1f%% accuracy in fp32, %.1f%% in the C file", 100 * report["test_accuracy"].toDouble(),
              100 * accuracy);
        QVERIFY(std::abs(accuracy - report["test_accuracy"].toDouble()) < 0.01);
    }
};

RONDO_TEST(TestPhonesStory)

}  // namespace tst_phones_story

#include "tst_phones_story.moc"
