// What `cmake --install` makes: a tree that is moved and then used without the sources, and files for other
// programs, which those programs accept.
#include <QDir>
#include <QDirIterator>
#include <QMimeDatabase>
#include <QProcess>
#include <QRegularExpression>
#include <QStandardPaths>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_installed {

using namespace rondo::test;

/// Finds the paths of a checkout's files and folders. The checkout's own path counts only if it is deep
/// enough to be distinctive: "/rondo" also begins URLs and ends the paths of installed folders.
QRegularExpression pathsInto(const QString& checkout) {
    QStringList endings;
    for (const QString& entry : QDir(sourcePath()).entryList(QDir::AllEntries | QDir::NoDotAndDotDot))
        endings << '/' + QRegularExpression::escape(entry) + "\\b";
    if (checkout.count('/') > 1) endings << "/?\\x00";
    const QString bytes = QString::fromLatin1(checkout.toUtf8());
    return QRegularExpression("(?<![\\w.])" + QRegularExpression::escape(bytes) + '(' + endings.join('|') +
                              ')');
}

class TestInstalled final : public QObject {
    Q_OBJECT
    /// Starts a program of the tree ("bin/…") or of this computer.
    Outcome start(const QString& program, const QStringList& arguments) {
        QProcess process;
        auto environment = headlessIn(folder_);
        environment.insert("LC_ALL", "C.UTF-8");
        process.setProcessEnvironment(environment);
        process.setWorkingDirectory(folder_.path());
        process.start(program.startsWith("bin/") ? tree_ + '/' + program : program, arguments);
        return outcomeOf(process);
    }
    QString read(const QString& name) {
        QFile file(tree_ + "/share/" + name);
        return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
    }
    QTemporaryDir folder_;
    QString tree_ = folder_.filePath("moved");

  private Q_SLOTS:
    void initTestCase() {
        const Outcome installed =
            start("cmake", {"--install", buildPath(), "--strip", "--prefix", folder_.filePath("first")});
        QVERIFY2(installed.code == 0, qPrintable(installed.err));
        QVERIFY(QDir().rename(folder_.filePath("first"), tree_));
    }

    void tree_hasFourPrograms_andNothingPointsToTheSources() {
        const QRegularExpression sources = pathsInto(sourcePath());
        QStringList programs;
        QDirIterator files(tree_, QDir::Files, QDirIterator::Subdirectories);
        while (files.hasNext()) {
            QFile file(files.next());
            if (files.fileInfo().isExecutable()) programs << QDir(tree_).relativeFilePath(file.fileName());
            QVERIFY(file.open(QIODevice::ReadOnly));
            QVERIFY2(!QString::fromLatin1(file.readAll()).contains(sources), qPrintable(file.fileName()));
        }
        programs.sort();
        QCOMPARE(programs, (QStringList{"bin/rondo", "bin/rondo-cli", "libexec/rondo/rondo-bench",
                                        "libexec/rondo/rondo-trainer"}));
        QStringList folders = QDir(tree_).entryList(QDir::AllEntries | QDir::NoDotAndDotDot);
        if (folders.removeOne("lib"))  // the compiler is not the system's
            QCOMPARE(QDir(tree_ + "/lib/rondo").entryList(QDir::Files),
                     (QStringList{"libgcc_s.so.1", "libstdc++.so.6"}));
        QCOMPARE(folders, (QStringList{"bin", "libexec", "share"}));
    }

    void checkoutCalledRondo_isNotMistakenForTheProgramsOwnNames() {
        const QRegularExpression sources = pathsInto("/rondo");
        for (const char* program : {"/bin/rondo", "/libexec/rondo/rondo-trainer"}) {
            QFile file(tree_ + program);
            QVERIFY(file.open(QIODevice::ReadOnly));
            QCOMPARE(sources.match(QString::fromLatin1(file.readAll())).captured(), QString());
        }
        QVERIFY(sources.match("at /rondo/build/deps/boost/usr/include/boost/json.hpp").hasMatch());
    }

    void preset_isFoundByName_andTrains() {
        const Outcome run = start("bin/rondo-cli", {"run", "welcome", "--json", "--set", "data.train=400",
                                                    "--set", "data.test=100", "--set", "stop.steps=5"});
        QVERIFY2(run.code == 0, qPrintable(run.err));
        QCOMPARE(run.json()["steps"].toInt(), 5);
    }

    void window_opensPresetsAndRecordings_data() {
        QTest::addColumn<QString>("file");
        QTest::newRow("preset") << "welcome";
        QTest::newRow("recording") << tree_ + "/share/rondo/recordings/welcome.rondo";
    }
    void window_opensPresetsAndRecordings() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, file);
        const Outcome window =
            start("bin/rondo", {file, "--screenshot", folder_.filePath("pictures"), "--after", "0.2"});
        QVERIFY2(window.code == 0, qPrintable(window.err));
    }

    void benchmarks_areInstalledWithTheirPeers() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Outcome bench = start("bin/rondo-cli", {"bench", "blas", "--json"});
        QVERIFY2(bench.code == 0, qPrintable(bench.err));
        QVERIFY(bench.json()["gflops"].toDouble() > 0);
        QVERIFY(read("rondo/bench/ddp_gloo.py").contains("DistributedDataParallel"));
    }

    void scriptsExercisesAndTraces_work() {
        QVERIFY(!QFile::exists(tree_ + "/share/rondo/scripts/ring_all_reduce.py"));  // it solves an exercise
        for (const QStringList& command :
             {QStringList{"launch", tree_ + "/share/rondo/scripts/neighbours.py"},
              {"exercise", "start", "broadcast", folder_.filePath("work")},
              {"trace", tree_ + "/share/rondo/traces/slow-data-loader"}}) {
            const Outcome outcome = start("bin/rondo-cli", command);
            QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        }
    }

    void manual_isInstalledWithItsImages() {
        QVERIFY(read("rondo/manual/README.md").contains("walkthrough-demo.md"));
        QVERIFY(QFile::exists(tree_ + "/share/rondo/manual/images/getting-started.png"));
    }

    void whatIsMissing_isSaidInOneSentence() {
        const QString copy = folder_.filePath("rondo-cli");
        QVERIFY(QFile::copy(tree_ + "/bin/rondo-cli", copy));
        const Outcome run = start(copy, {"run", "welcome"});
        QCOMPARE(run.code, 1);
        QVERIFY2(run.err.contains("use a link to rondo-cli, not a copy"), qPrintable(run.err));
    }

    void files_passTheirValidators_data() {
        QTest::addColumn<QString>("validator");
        QTest::addColumn<QStringList>("options");
        QTest::addColumn<QString>("file");
        const auto row = [](const char* validator, const QStringList& options, const char* file) {
            QTest::addRow("%s %s", validator, file) << validator << options << file;
        };
        row("desktop-file-validate", {}, "applications/rondo.desktop");
        row("appstreamcli", {"validate", "--no-net"}, "metainfo/org.rondo.Rondo.metainfo.xml");
        row("xmllint", {"--noout"}, "mime/packages/rondo.xml");
        for (const char* page : {"man/man1/rondo.1.gz", "man/man1/rondo-cli.1.gz"}) {
            row("man", {"--warnings", "-l"}, page);
            row("mandoc", {"-Tlint", "-Wwarning"}, page);
        }
        row("bash", {"-n"}, "bash-completion/completions/rondo-cli");
        row("zsh", {"-n"}, "zsh/vendor-completions/_rondo-cli");
        row("fish", {"-n"}, "fish/vendor_completions.d/rondo-cli.fish");
    }
    void files_passTheirValidators() {
        QFETCH(QString, validator);
        QFETCH(QStringList, options);
        QFETCH(QString, file);
        if (QStandardPaths::findExecutable(validator).isEmpty())
            QSKIP(qPrintable(validator + " is not installed"));
        const Outcome outcome = start(validator, options + QStringList(tree_ + "/share/" + file));
        QVERIFY2(outcome.code == 0 && outcome.err.isEmpty(), qPrintable(outcome.out + outcome.err));
    }

    void recording_isKnownByNameAndByContent_andOpenedByTheDesktop() {
        qputenv("XDG_DATA_DIRS", (tree_ + "/share").toLocal8Bit());
        const QString lesson = folder_.filePath("lesson");
        QVERIFY(QFile::copy(tree_ + "/share/rondo/recordings/welcome.rondo", lesson));
        const QString type = QMimeDatabase().mimeTypeForFile(lesson).name();
        QCOMPARE(type, QString("application/x-rondo-recording"));
        QCOMPARE(QMimeDatabase().mimeTypeForFile("new.rondo", QMimeDatabase::MatchExtension).name(), type);
        QVERIFY(read("applications/rondo.desktop").contains("MimeType=" + type + ";"));
    }

    void everyFile_namesThisVersion() {
        const QString version = start("bin/rondo-cli", {"--version"}).out.trimmed().section(' ', 1);
        QVERIFY(
            read("metainfo/org.rondo.Rondo.metainfo.xml").contains("<release version=\"" + version + "\""));
        QFile changelog(sourcePath("resources/install/changelog"));
        QVERIFY(changelog.open(QIODevice::ReadOnly));
        QVERIFY(changelog.readLine().startsWith("rondo (" + version.toUtf8() + ")"));
    }

    void shell_isToldWhatCanComeNext_data() {
        QTest::addColumn<QString>("program");
        QTest::addColumn<QStringList>("words");
        QTest::addColumn<QStringList>("some");
        QTest::addColumn<QStringList>("none");
        const QString cli = "bin/rondo-cli";
        QTest::newRow("command") << cli << QStringList{""} << QStringList{"run", "worker", "bench"}
                                 << QStringList{"engine", "welcome", "<file>"};
        QTest::newRow("option") << cli << QStringList{"run", "welcome", "--"}
                                << QStringList{"--set", "--help"} << QStringList{"--join", "welcome"};
        QTest::newRow("preset or file") << cli << QStringList{"run", "--set", "seed=2", "--quiet", "we"}
                                        << QStringList{"welcome", "<file>"} << QStringList{"presets", "run"};
        QTest::newRow("file of an option") << cli << QStringList{"run", "welcome", "--report", ""}
                                           << QStringList{"<file>"} << QStringList{"welcome"};
        QTest::newRow("benchmark") << cli << QStringList{"bench", ""} << QStringList{"blas"}
                                   << QStringList{"run", "<file>"};
        QTest::newRow("one of a list") << "bin/rondo" << QStringList{"--theme", ""}
                                       << QStringList{"light", "dark", "projector"} << QStringList{"<file>"};
    }
    void shell_isToldWhatCanComeNext() {
        QFETCH(QString, program);
        QFETCH(QStringList, words);
        QFETCH(QStringList, some);
        QFETCH(QStringList, none);
        const QStringList told = start(program, QStringList("--complete") + words).out.split('\n');
        for (const QString& word : some) QVERIFY2(told.contains(word), qPrintable(told.join(' ')));
        for (const QString& word : none) QVERIFY2(!told.contains(word), qPrintable(told.join(' ')));
    }
};

RONDO_TEST(TestInstalled)

}  // namespace tst_installed

#include "tst_installed.moc"
