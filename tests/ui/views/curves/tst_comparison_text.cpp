#include <QLocale>
#include <QTest>

#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "ui/views/curves/comparison_text.h"

namespace tst_comparison_text {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

namespace {

/// Reads comma-separated text as RFC 4180 has it.
QList<QStringList> read(const QString& text) {
    QList<QStringList> rows;
    QStringList row;
    QString cell;
    bool quoted = false;
    for (qsizetype i = 0; i < text.size(); ++i) {
        const QChar c = text[i];
        if (quoted) {
            if (c != '"') {
                cell += c;
            } else if (i + 1 < text.size() && text[i + 1] == '"') {
                cell += text[++i];
            } else {
                quoted = false;
            }
        } else if (c == '"') {
            quoted = true;
        } else if (c == ',') {
            row << cell;
            cell.clear();
        } else if (c == '\r' && i + 1 < text.size() && text[i + 1] == '\n') {
            ++i;
            row << cell;
            cell.clear();
            rows << row;
            row.clear();
        } else {
            cell += c;
        }
    }
    return rows;
}

}  // namespace

class tst_comparison_text : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void cleanup() { QLocale::setDefault(QLocale::c()); }

    void csv_holdsARowARun() {
        KeptRuns kept;
        ComparedRun{.seed = 7}.keepIn(kept);
        ComparedRun{.name = "Lost", .lostFrom = 50, .begun = 2}.keepIn(kept);
        const auto rows = read(sheetOf(kept, 0.65).csv());
        QCOMPARE(rows.size(), 3);
        // The columns of new metrics follow these.
        constexpr int kReleased = 28;
        QVERIFY(rows[0].mid(kReleased).contains("mean_bubble") && rows[1].size() == rows[0].size());
        QCOMPARE(rows[0].first(kReleased), QStringList({"name",
                                                        "algorithm",
                                                        "workers",
                                                        "seed",
                                                        "status",
                                                        "steps",
                                                        "seconds",
                                                        "payload_bytes",
                                                        "test_accuracy",
                                                        "final_loss",
                                                        "target_accuracy",
                                                        "seconds_to_target",
                                                        "steps_to_target",
                                                        "payload_bytes_to_target",
                                                        "bytes_received_per_client",
                                                        "bytes_sent_per_client",
                                                        "joules_per_client",
                                                        "answers_per_second",
                                                        "latency_p50_ms",
                                                        "latency_p95_ms",
                                                        "latency_p99_ms",
                                                        "machine_seconds",
                                                        "backdoor_accuracy",
                                                        "epsilon",
                                                        "bubble_fraction",
                                                        "peak_activations",
                                                        "step_seconds",
                                                        "peak_memory_bytes"}));
        QCOMPARE(rows[1].first(kReleased), QStringList({"Ring",      "Ring all-reduce, 4 workers",
                                                        "4",         "7",
                                                        "finished",  "100",
                                                        "10",        "100000",
                                                        "1",         "0.02",
                                                        "0.65",      "7",
                                                        "70",        "70000",
                                                        "",          "",
                                                        "",          "",
                                                        "",          "",
                                                        "",          "",
                                                        "",          "",
                                                        "",          "",
                                                        rows[1][26], ""}));
        QCOMPARE(rows[1][26].toDouble(), 0.1);
        QCOMPARE(rows[2][9], QString("nan"));
    }

    void oddNames_comeBackAsTheyWere_data() {
        QTest::addColumn<QString>("name");
        for (const char* name : {"a, b", "say \"ring\"", "\"", ",", "Größe ≥ 3 · β"})
            QTest::newRow(name) << QString(name);
    }
    void oddNames_comeBackAsTheyWere() {
        QFETCH(QString, name);
        KeptRuns kept;
        ComparedRun{.name = name.toStdString()}.keepIn(kept);
        const QString text = sheetOf(kept, 0.9).csv();
        QCOMPARE(read(text)[1][0], name);
        QVERIFY(text.endsWith("\r\n"));
        QCOMPARE(text.count("\r\n"), 2);
    }

    void formulas_stayText() {
        KeptRuns kept;
        ComparedRun{.name = "=1+1"}.keepIn(kept);
        ComparedRun{.name = "\t@SUM(A1)", .begun = 2}.keepIn(kept);
        QCOMPARE(read(sheetOf(kept, 0.9).csv())[1][0], QString("'=1+1"));
        const QStringList lines = sheetOf(kept, 0.9).tabbed().split('\n');
        QVERIFY(lines[1].startsWith("'=1+1\t"));
        QVERIFY(lines[2].startsWith("'@SUM(A1)\t"));
    }

    void numbers_areTheSameInEveryLanguage() {
        KeptRuns kept;
        ComparedRun{.steps = 1234, .height = 0.5}.keepIn(kept);
        const QString text = sheetOf(kept, 0.9).csv();
        QLocale::setDefault(QLocale(QLocale::German));
        QCOMPARE(sheetOf(kept, 0.9).csv(), text);
        QCOMPARE(read(text)[1][5], QString("1234"));
        QVERIFY(read(text)[1][9].startsWith("0.000405"));
    }

    void unreachedTarget_leavesItsCellsEmpty() {
        KeptRuns kept;
        ComparedRun{}.keepIn(kept);
        const auto row = read(sheetOf(kept, 1.5).csv())[1];
        QCOMPARE(row.mid(11, 3), QStringList({"", "", ""}));
    }

    void emptyTable_isTheHeaderAlone() {
        KeptRuns kept;
        QCOMPARE(read(sheetOf(kept, 0.9).csv()).size(), 1);
    }

    void clipboard_hasTabsBetweenCells() {
        KeptRuns kept;
        ComparedRun{.name = "a\tb"}.keepIn(kept);
        const QStringList lines = sheetOf(kept, 0.9).tabbed().split('\n');
        QCOMPARE(lines.size(), 3);  // the last is empty
        QCOMPARE(lines[1].split('\t').size(), lines[0].split('\t').size());
        QCOMPARE(lines[1].split('\t')[0], QString("a b"));
        KeptRuns quoted;
        ComparedRun{.name = "\"a\" b"}.keepIn(quoted);
        QVERIFY(sheetOf(quoted, 0.9).tabbed().split('\n')[1].startsWith("\"\"\"a\"\" b\"\t"));
    }
};

RONDO_TEST(tst_comparison_text)

}  // namespace tst_comparison_text

#include "tst_comparison_text.moc"
