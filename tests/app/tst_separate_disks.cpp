// A class whose machines share no disk. Every process has a working folder of its own, and files are named
// through /proc/self/cwd, so the same absolute path leads each process to its own file or to none.
#include <QTest>
#include <fstream>

#include "engine/base/random.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_separate_disks {

using namespace rondo::test;

const QString kOwnDisk = "/proc/self/cwd/";
const QString kFederated = R"(algorithm={"kind":"federated","clients":4,"fraction":1})";

void writeBoxes(const QString& file, std::uint64_t seed, bool withDepth) {
    std::ofstream table(file.toStdString());
    table << "width,height,clinic," << (withDepth ? "depth," : "") << "label\n";
    rondo::Random random(seed);
    for (int row = 0; row < 200; ++row) {
        const double width = random.normal(), height = random.normal();
        table << width << ',' << height << ",c" << row % 4 << ','
              << (withDepth ? std::to_string(row) + ',' : "") << (width > height ? "wide" : "tall") << '\n';
    }
}

QStringList assigning(const QStringList& changes) {
    QStringList arguments;
    for (const QString& change : changes) arguments << "--set" << change;
    return arguments;
}

class TestSeparateDisks : public QObject {
    Q_OBJECT
    QTemporaryDir teacher_, empty_, otherCopy_;
    const QStringList settings_ =
        assigning({"workers=2", "batch=8", "evaluate_every=0", R"(stop={"steps":4})",
                   R"(model={"kind":"mlp","hidden":[6,4]})",
                   QString(R"(data={"kind":"csv","path":"%1boxes.csv"})").arg(kOwnDisk)});

    QJsonObject onThreads(const QStringList& more) const {
        Program run(QStringList{"run", kRuns + "welcome.json", "--json", "--set", "run_on=threads"} +
                        settings_ + more,
                    teacher_.path());
        if (run.code() != 0) qWarning() << run.readAllStandardError();
        return run.json();
    }

  private Q_SLOTS:
    void initTestCase() {
        writeBoxes(teacher_.filePath("boxes.csv"), 1, false);
        writeBoxes(teacher_.filePath("test.csv"), 2, false);
        writeBoxes(otherCopy_.filePath("boxes.csv"), 3, true);
        std::ofstream(otherCopy_.filePath("model.safetensors").toStdString()) << "no model";
        std::ofstream(teacher_.filePath("arrivals.txt").toStdString()) << "0\n0.001\n0.002\n0.004\n0.005\n";
        QCOMPARE(onThreads({"--weights", "model.safetensors"})["status"].toString(), QString("finished"));
    }

    void workers_needNoFileOfTheHost_data() {
        QTest::addColumn<QStringList>("changes");
        for (const char* kind : {"all_reduce", "parameter_server", "gossip", "map_reduce", "local_sgd",
                                 "zero", "pipeline", "tensor"})
            QTest::newRow(kind) << QStringList{QString(R"(algorithm={"kind":"%1"})").arg(kind)};
        QTest::newRow("hybrid") << QStringList{
            R"(algorithm={"kind":"hybrid","data":1,"pipeline":2,"tensor":1})"};
        const QString rounds = R"(stop={"rounds":2})", model = kOwnDisk + "model.safetensors";
        QTest::newRow("federated") << QStringList{kFederated, rounds};
        QTest::newRow("large_batch") << QStringList{kFederated, "algorithm.kind=large_batch", rounds};
        QTest::newRow("a client for each clinic")
            << QStringList{kFederated, rounds, R"(split={"kind":"column","column":"clinic"})"};
        QTest::newRow("test file") << QStringList{kFederated, rounds,
                                                  "data.test_path=" + kOwnDisk + "test.csv"};
        QTest::newRow("starting weights") << QStringList{"model.start_from=" + model};
        QTest::newRow("starting weights of clients")
            << QStringList{kFederated, rounds, "model.start_from=" + model};
        QTest::newRow("teacher") << QStringList{"distill.from=" + model};
        QTest::newRow("teacher of clients") << QStringList{kFederated, rounds, "distill.from=" + model};
        for (const char* kind : {"replicas", "pipeline", "tensor"})
            QTest::addRow("serving with %s", kind)
                << QStringList{"task=serve", QString("serving.kind=") + kind, "model.start_from=" + model,
                               "requests.arrivals=file", "requests.path=" + kOwnDisk + "arrivals.txt"};
    }
    void workers_needNoFileOfTheHost() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QStringList, changes);
        const QString file = teacher_.filePath("report.json");
        HostProgram host(settings_ + assigning(changes), {"--report", file}, teacher_.path());
        const Program first(host.joining("no-file"), empty_.path()),
            second(host.joining("other-file"), otherCopy_.path());
        QVERIFY2(host.code() == 0, host.readAllStandardError());
        const QJsonObject report = jsonIn(file), expected = onThreads(assigning(changes));
        QVERIFY(!expected["weights_sha256"].toString().isEmpty());
        for (const char* key : {"weights_sha256", "test_accuracy", "answered"})
            QCOMPARE(report[key], expected[key]);
    }
};

RONDO_TEST(TestSeparateDisks)

}  // namespace tst_separate_disks

#include "tst_separate_disks.moc"
