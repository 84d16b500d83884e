// The manual's examples run, and the links of all documents lead somewhere.
#include <QDirIterator>
#include <QRegularExpression>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_manual {

using namespace rondo::test;

const QDir kManual(sourcePath("resources/manual"));

QString textOf(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
}

/// The anchors of a document's headings, as GitHub spells them.
QStringList anchorsOf(const QString& path) {
    QStringList anchors;
    for (const auto& heading : QRegularExpression("(?m)^#+ (.*)$").globalMatch(textOf(path)))
        anchors << heading.captured(1).toLower().remove(QRegularExpression(R"([^\w -])")).replace(' ', '-');
    return anchors;
}

/// A page's `sh` blocks, in order. Blocks that need other machines are `text`.
QString scriptOf(const QString& path) {
    QString script;
    for (const auto& block : QRegularExpression("(?ms)^(`{3,})sh\n(.*?)^\\1$").globalMatch(textOf(path)))
        script += block.captured(2);
    return script;
}

/// Without the training runs that write no file for a later command.
QString shortened(QString script) {
    return script.remove(
        QRegularExpression(R"((?m)^rondo-cli run (?!.*--(record|weights|checkpoint) )(.*\\\n)*.*\n)"));
}

QSet<QString> commandsIn(const QString& script) {
    QSet<QString> commands;
    for (const auto& call :
         QRegularExpression(R"((?m)^rondo-cli ((exercise |lesson )?[a-z]+))").globalMatch(script))
        commands << call.captured(1);
    return commands;
}

/// The pages that run by default. Together they call every command of the manual.
const QStringList kSampledPages{"benchmarks.md",
                                "checkpoints-and-recordings.md",
                                "course-in-a-browser.md",
                                "exercises.md",
                                "exports.md",
                                "homework.md",
                                "inference.md",
                                "large-models.md",
                                "memory.md",
                                "model-parallelism.md",
                                "mpi4py-scripts.md",
                                "own-data-and-models.md",
                                "profiler-traces.md",
                                "robustness-and-privacy.md",
                                "shared-cluster.md",
                                "teaching.md",
                                "training-on-phones.md",
                                "watching-a-job.md"};

class TestManual : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void examples_run_data() {
        QTest::addColumn<QString>("path");
        for (const QString& page : kManual.entryList({"*.md"}))
            if (page != "README.md" && !page.startsWith("reference-"))
                QTest::newRow(qPrintable(page)) << kManual.filePath(page);
        QTest::newRow(".github/CONTRIBUTING.md") << QString(sourcePath(".github/CONTRIBUTING.md"));
    }
    /// Each page starts in an empty folder.
    void examples_run() {
        QFETCH(QString, path);
        QString script = scriptOf(path);
        QVERIFY2(script.contains("rondo-cli "), "the page has no example");
        if (!kSampledPages.contains(QTest::currentDataTag())) SKIP_UNLESS_EXHAUSTIVE();
        if (!exhaustive()) script = shortened(script);
        const QTemporaryDir folder;
        auto environment = QProcessEnvironment::systemEnvironment();
        // Debian's Python is the one for which tests/run installs PyTorch.
        environment.insert("PATH", QString(buildPath("app/")) + ":/usr/bin:" + environment.value("PATH"));
        QProcess shell;
        shell.setProcessEnvironment(environment);
        shell.setWorkingDirectory(folder.path());
        shell.start("bash", {"-e", "-o", "pipefail", "-x", "-c", script});
        const Outcome outcome = outcomeOf(shell);
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err.right(800)));
    }

    void sampledPages_callEveryCommand() {
        QSet<QString> uncalled;
        for (const QString& page : kManual.entryList({"*.md"}))
            uncalled += commandsIn(scriptOf(kManual.filePath(page)));
        QVERIFY(uncalled.size() > 15);
        for (const QString& page : kSampledPages)
            uncalled -= commandsIn(shortened(scriptOf(kManual.filePath(page))));
        QCOMPARE(uncalled.values(), QStringList());
    }

    void links_leadToFilesAndHeadings() {
        QStringList documents{sourcePath("README.md"), sourcePath(".github/CONTRIBUTING.md")}, broken;
        for (const char* top : {"/app", "/engine", "/net", "/ui", "/resources", "/tests"})
            for (QDirIterator file(QString(sourcePath()) + top, {"*.md"}, QDir::Files,
                                   QDirIterator::Subdirectories);
                 file.hasNext();)
                documents << file.next();
        QVERIFY(documents.size() > 30);
        const QRegularExpression quotedPicture("`!\\[[^`]*`");  // an example of a lesson's syntax
        for (const QString& document : documents)
            for (const auto& link : QRegularExpression(R"(\]\(([\w./-]*)(?:#([\w-]+))?\))")
                                        .globalMatch(textOf(document).remove(quotedPicture))) {
                const QString target = link.captured(1).isEmpty()
                                           ? document
                                           : QFileInfo(document).dir().filePath(link.captured(1));
                // Only the manual's own folder is installed.
                const bool leavesManual =
                    document.startsWith(kManual.path()) && link.captured(1).startsWith("..");
                if (leavesManual || !QFileInfo::exists(target) ||
                    (link.hasCaptured(2) && !anchorsOf(target).contains(link.captured(2))))
                    broken << document + ": " + link.captured();
            }
        QVERIFY2(broken.isEmpty(), qPrintable(broken.join('\n')));
    }

    void contents_listEveryPage() {
        const QString contents = textOf(kManual.filePath("README.md"));
        for (const QString& page : kManual.entryList({"*.md"}))
            QVERIFY2(page == "README.md" || contents.contains('(' + page + ')'), qPrintable(page));
    }
};

RONDO_TEST(TestManual)

}  // namespace tst_manual

#include "tst_manual.moc"
