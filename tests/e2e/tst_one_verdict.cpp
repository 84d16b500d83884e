// The window, the terminal, the JSON and the exported page give the same verdict on runs of every kind.
#include <QJsonArray>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/html/run_page.h"
#include "ui/views/topology/topology_view.h"

namespace tst_one_verdict {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

QString verdictOnPage(const QString& recording) {
    const QByteArray page = runPage(recording, {}, sourcePath("resources")), lead = "type=\"text/plain\">";
    const qsizetype begin = page.indexOf(lead) + lead.size();
    // qUncompress() takes the first four bytes as a guess of the size.
    const QByteArray json =
        qUncompress(QByteArray("\0\1\0\0", 4) +
                    QByteArray::fromBase64(page.mid(begin, page.indexOf('<', begin) - begin)));
    return QJsonDocument::fromJson(json)["data"]["verdict"].toString();
}

class TestOneVerdict final : public QObject {
    Q_OBJECT
    TopologyView& picture() const { return window_->panels().get<TopologyView>(); }

    /// One window shows all recordings, so that a verdict also has to replace the one before it.
    void compareViewsOf(const QString& recording, const QJsonObject& verdict) {
        const QString text = verdict["text"].toString();
        QVERIFY(!verdict["headline"].toString().isEmpty() && text.contains(verdict["cause"].toString()));
        QCOMPARE(execute({"replay", recording, "--json"}).json()["verdict"].toObject(), verdict);
        QVERIFY(execute({"replay", recording}).out.contains(text));
        QCOMPARE(verdictOnPage(recording), text);
        window_->openFile(recording);
        QTRY_VERIFY(window_->controller().recordingFile() == recording && window_->store().over());
        QTRY_COMPARE(picture().bannerText(), text);
        QCoreApplication::processEvents();
        if (picture().isVisible()) QCOMPARE(textProblems(picture()).join('\n'), QString());
        keepPicture(*window_, QString("verdict-") + QTest::currentDataTag());
    }

    WindowFolder folder_{kEngine};
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void initTestCase() {
        window_ = folder_.open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void cleanupTestCase() { window_.reset(); }

    void everyKindOfRun_data() {
        QTest::addColumn<QStringList>("command");
        QTest::addColumn<QString>("kind");
        QTest::addColumn<QString>("words");
        const auto row = [](const char* name, const QString& command, const char* kind, const char* words,
                            const QString& path = {}) {
            QStringList arguments = command.split(' ');
            if (!path.isEmpty()) arguments << path;
            QTest::newRow(name) << arguments << kind << words;
        };
        const QString small = " --set data.train=1000 --set data.test=200",
                      few = small + " --set stop.steps=12", rounds = small + " --set stop.rounds=3";
        row("attack", "run byzantine-clients" + rounds, "attack",
            "are Byzantine, and plain averaging has no defence");
        row("defence", "run byzantine-clients --set defence.kind=multi_krum" + rounds, "attack",
            "Multi-Krum has caught");
        row("divergence", "run welcome --set optimizer.learning_rate=1000" + few, "divergence",
            "Training diverged");
        row("learning",
            "run spirals --set optimizer.learning_rate=1e-12 --set stop.steps=100 --set data.kind=digits" +
                small,
            "learning", "chance level");
        row("memory", "run zero-does-not-fit" + few, "memory", "does not fit in memory");
        row("deadlock", "run break-send-first" + few, "deadlock", "rank 0 waits");
        row("crash", R"(run straggler-strikes --set faults=[{"kind":"kill","worker":1,"at_step":2}])" + few,
            "failure", "lost 1 worker");
        row("bridge", "run hand-drawn-gossip" + few, "consensus", "single bridge");
        row("privacy", "run differential-privacy --set stop.rounds=1 --set data.test=200", "privacy",
            "spent ε = ");
        row("compression", "run top-k" + few, "compression", "smaller");
        row("non-iid", "run federated --set stop.rounds=1 --set data.test=200", "non_iid", "non-IID");
        row("straggler", "run server-or-ring-straggler --set stop.steps=5", "speed", "orker");
        row("serving", "run serve-queue", "speed", "replica");
        row("large-model", "run large-gpt3", "speed", "%");
        row("trace", "trace", "speed", "Rank 1 is a straggler",
            sourcePath("resources/traces/slow-data-loader"));
        row("watched", "follow", "mistake", "rank 0 calls barrier()",
            sourcePath("tests/outside/released/records-1"));
        const std::string start =
            "import torch, torch.distributed as dist\ndist.init_process_group('gloo')\n";
        row("script", "launch", "speed", "Bandwidth",
            folder_.write("sum.py", start + "dist.all_reduce(torch.ones(999999))\n"));
        row("mistake", "launch", "mistake", "Mismatch",
            folder_.write("sizes.py", start + "dist.all_reduce(torch.ones(1 + dist.get_rank()))\n"));
    }
    void everyKindOfRun() {
        SKIP_UNLESS_ROW("attack", "deadlock", "trace");
        QFETCH(QStringList, command);
        QFETCH(QString, kind);
        QFETCH(QString, words);
        const QString recording = folder_.path(QTest::currentDataTag() + QString(".rondo")),
                      report = folder_.path("report.json");
        const QStringList arguments = command << "--quiet";
        const bool trains = arguments.front() == "run";
        const Outcome shown = execute(arguments + QStringList{"--record", recording} +
                                      (trains ? QStringList{"--report", report} : QStringList()));
        QVERIFY2(shown.code == 0 || shown.code == 1, qPrintable(shown.err));
        const QJsonObject verdict =
            (trains ? jsonIn(report) : execute(arguments + QStringList{"--json"}).json())["verdict"]
                .toObject();
        const QString text = verdict["text"].toString();
        QVERIFY2(verdict["kind"] == kind && text.contains(words),
                 qPrintable(verdict["kind"].toString() + ": " + text));
        QVERIFY2(shown.out.contains(text), qPrintable(shown.out));
        compareViewsOf(recording, verdict);
    }

    void olderRecording_getsItsVerdictWhenItIsOpened_data() {
        QTest::addColumn<QString>("file");
        QTest::addColumn<QString>("kind");
        QTest::newRow("old-script") << "outside/released/script.rondo"
                                    << "speed";
        QTest::newRow("old-trace") << "outside/released/trace.rondo"
                                   << "speed";
        QTest::newRow("old-run") << "training/released/private-deadline.rondo"
                                 << "speed";
    }
    void olderRecording_getsItsVerdictWhenItIsOpened() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, file);
        QFETCH(QString, kind);
        const QString recording = sourcePath("tests/") + file;
        const QJsonObject verdict = execute({"replay", recording, "--json"}).json()["verdict"].toObject();
        QCOMPARE(verdict["kind"].toString(), kind);
        compareViewsOf(recording, verdict);
    }

    void prediction_isTheSameInTheTerminalAndTheWindow() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const char* example :
             {"byzantine-clients", "zero-does-not-fit", "top-k", "break-sum", "two-racks"}) {
            const QJsonObject verdict = execute({"predict", example, "--json"}).json()["verdict"].toObject();
            const QString text = verdict["text"].toString();
            QVERIFY(!text.isEmpty() && execute({"predict", example}).out.contains(text));
            window_->openFirst(kRuns + example + ".json");
            QTRY_VERIFY2_WITH_TIMEOUT(picture().bannerText().endsWith(text, Qt::CaseInsensitive),
                                      qPrintable(text + '\n' + picture().bannerText()), 30'000);
        }
    }
};

RONDO_TEST(TestOneVerdict)

}  // namespace tst_one_verdict

#include "tst_one_verdict.moc"
