// resources/manual/reference-cli.md is generated from the programs' manual pages, which come from the same
// grammar as --help. Run this test with RONDO_UPDATE_REFERENCES=1 to rewrite it.
#include <QDir>
#include <QRegularExpression>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_cli_reference {

using namespace rondo::test;

namespace {

const QString kPage = sourcePath("resources/manual/reference-cli.md");
const QString kDesktop = buildPath("app/rondo");

constexpr const char* kIntroduction = R"(# Command-line reference

This page is generated from the grammar of the two programs; `tests/app/tst_cli_reference.cpp` rewrites it.
The same text is available from `--help` and `man rondo-cli`. An alias is a name from an earlier release or
another spelling, and works exactly like the standard name.
)";

QString withoutRoff(QString text) {
    static const QRegularExpression markup(R"(\\f[BIR]|\\&)");
    return text.remove(markup).replace("\\-", "-").replace("\\e", "\\");
}

/// Sets options, and the aliases of commands, as code. Markdown would read some of them as markup.
QString prose(QString text) {
    static const QRegularExpression code(
        R"((--[a-z][a-z_-]*|(?<=Alias: )[a-z][a-z-]*|\S*<\w+>[\w.]*|\$[A-Z_:$]+|wss?://[A-Z:]*))");
    return text.replace(code, "`\\1`");
}

/// Converts the few roff requests that manual_page.cpp writes. An unknown request appears in the page.
QString markdownOf(const QString& program) {
    QProcess process;
    process.start(program, {"--manual", "2026-01-01"});
    QStringList lines = outcomeOf(process).out.split('\n');
    const auto next = [&] { return withoutRoff(lines.takeFirst()); };
    QString page, header = "| Argument or option | Description |";
    bool inTable = false;
    while (!lines.isEmpty()) {
        const QString line = next();
        if (line == ".TP") {
            if (!inTable) page += "\n" + header + "\n|---|---|\n";
            page += "| `" + next().replace("|", "\\|") + "` | ";
            page += prose(next()) + " |\n";
        } else if (line == ".SH NAME") {
            const QString title = next();
            page += "\n## " + title.section(" - ", 0, 0) + "\n\n" + title.section(" - ", 1) + ".\n";
        } else if (line == ".SH SYNOPSIS") {
            page += "\n```text\n" + next() + "\n```\n";
        } else if (line == ".nf") {
            page += "\n```text\n";
            for (QString text = next(); text != ".fi"; text = next()) page += text + "\n";
            page += "```\n";
        } else if (line == ".SH EXIT STATUS") {
            page += "\n### Exit codes of " + QFileInfo(program).fileName() + "\n";
            header = "| Code | Meaning |";
        } else if (line == ".SH SEE ALSO") {
            break;
        } else if (line.startsWith(".SS ")) {
            page += "\n### " + line.mid(4) + "\n";
        } else if (!line.startsWith(".TH ") && !line.startsWith(".SH ") && line != ".PP") {
            page += "\n" + prose(line) + "\n";
        }
        inTable = line == ".TP";
    }
    return page;
}

}  // namespace

class TestCliReference : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void page_matchesTheGrammar() {
        const bool hasDesktop = QFileInfo::exists(kDesktop);
        const QString generated = kIntroduction + markdownOf(kCli) + (hasDesktop ? markdownOf(kDesktop) : "");
        QFile page(kPage);
        if (qEnvironmentVariable("RONDO_UPDATE_REFERENCES") == "1") {
            QVERIFY2(hasDesktop, "the page describes rondo too, so build it first");
            QVERIFY(QDir().mkpath(QFileInfo(kPage).path()) && page.open(QIODevice::WriteOnly));
            QVERIFY(page.write(generated.toUtf8()) > 0);
            page.close();
        }
        QVERIFY(page.open(QIODevice::ReadOnly));
        QString committed = QString::fromUtf8(page.readAll());
        if (!hasDesktop) committed = committed.section("\n## rondo\n", 0, 0);
        QCOMPARE(committed.split('\n'), generated.split('\n'));  // to update: RONDO_UPDATE_REFERENCES=1
    }

    void page_hasEveryCommandAndOption() {
        const QString page = markdownOf(kCli);
        const auto offered = [](const QStringList& words) {
            return execute(QStringList("--complete") + words).out.split('\n', Qt::SkipEmptyParts);
        };
        const QStringList commands = offered({""});
        QVERIFY(commands.size() >= 16);
        for (const QString& command : commands) {
            const QString section = page.section("### rondo-cli " + command + "\n", 1).section("\n#", 0, 0);
            QVERIFY2(!section.isEmpty(), qPrintable(command));
            for (const QString& option : offered({command, "--"}))
                QVERIFY2(
                    option == "--help" || section.contains(QRegularExpression("\\| `" + option + "[ `]")),
                    qPrintable(command + " " + option));
        }
    }

    void help_namesEachFeature_andFitsATerminal() {
        const QString help = execute({"--help"}).out;
        for (const char* term :
             {"data parallelism", "pipeline parallelism", "tensor parallelism", "federated learning",
              "FedAvg", "gradient compression", "Byzantine-robust aggregation", "differential privacy",
              "secure aggregation", "gradient inversion", "inference serving", "quantisation", "ONNX",
              "resources/manual"})
            QVERIFY2(help.simplified().contains(term, Qt::CaseInsensitive), term);
        for (const QString& line : help.split('\n')) QVERIFY2(line.size() <= 80, qPrintable(line));
    }

    void help_suggestsOnlyPresetsThatExist() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString features = execute({"--help"}).out.section("PRESET):\n", 1).section("\n\n", 0, 0);
        QVERIFY(features.count('\n') >= 9);
        for (const QString& line : features.split('\n'))
            for (const QString& preset : line.section("  ", -1).trimmed().split(", "))
                QVERIFY2(execute({"predict", preset}).code == 0, qPrintable(preset));
    }
};

RONDO_TEST(TestCliReference)

}  // namespace tst_cli_reference

#include "tst_cli_reference.moc"
