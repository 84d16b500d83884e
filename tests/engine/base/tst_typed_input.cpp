// Input as people type and save it: numbers, names, paths, text files, cells for spreadsheets.
#include <QDir>
#include <QFile>
#include <QTemporaryDir>
#include <QTest>

#include "engine/algorithms/pipeline/schedule_text.h"
#include "engine/base/json/json_fault.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_typed_input {

using namespace rondo;

namespace {

/// `text` as UTF-16, without a mark.
std::string utf16(const QString& text, bool bigEndian) {
    std::string bytes;
    for (const QChar c : text) {
        const char high = static_cast<char>(c.unicode() >> 8), low = static_cast<char>(c.unicode());
        (bytes += bigEndian ? high : low) += bigEndian ? low : high;
    }
    return bytes;
}

/// A row called by its text, on one line.
QTestData& rowOf(const char* text) {
    QString name(text);
    name.replace('\n', QStringLiteral("\\n")).replace('\t', QStringLiteral("\\t"));
    return QTest::newRow(qPrintable(name));
}

}  // namespace

class TestTypedInput : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void numbers_areReadAsMeant_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("real");  // "a|b": either
        QTest::addColumn<QString>("whole");
        const auto row = [](const char* text, const char* real, const char* whole) {
            rowOf(text) << QString(text) << real << whole;
        };
        row("0.05", "0.05", "0.05");
        row("0,05", "0.05", "0.05");
        row("1,5", "1.5", "1.5");
        row(" 12 ", "12", "12");
        row("1.000", "1", "1|1000");
        row("1,000", "1|1000", "1|1000");
        row("1.234", "1.234", "1234");
        row("1,234", "1.234|1234", "1234");
        row("0,050", "0.05", "0.05");
        row("1.234,5", "1234.5", "1234.5");
        row("1,234.5", "1234.5", "1234.5");
        row("1.234.567", "1234567", "1234567");
        row("1'000", "1000", "1000");
        row("1’000,5", "1000.5", "1000.5");
        row("1\u202F000", "1000", "1000");
        row("1 000 000", "1000000", "1000000");
        row("1_000", "1000", "1000");
        row("1e3", "1000", "1000");
        row("1,5E-3", "0.0015", "0.0015");
        row("+5", "5", "5");
        row("−5", "-5", "-5");
        row("50 %", "0.5", "0.5");
        row("1%", "0.01", "0.01");
        row(",5", "0.5", "0.5");
        row("5.", "5", "5");
        row("٣", "3", "3");
        row("٠٫٥", "0.5", "0.5");
        row("１２", "12", "12");
        row("007", "7", "7");
        row("9007199254740993", "9007199254740993", "9007199254740993");
        for (const char* none : {"", "fast", "1 00", "1.00.0", "0x10", "1,2,3", "--1", "1e", "1e999", "nan",
                                 "inf", "5 MB", ".", "%", "1,5.0,5", "0.125,", "1.250,", "0.125,5"})
            row(none, "", "");
    }
    void numbers_areReadAsMeant() {
        QFETCH(QString, text);
        const auto read = [&](bool whole) {
            const TypedNumber number = typedNumber(text.toStdString(), whole);
            return QString::fromStdString(number.plain + (number.other.empty() ? "" : "|" + number.other));
        };
        QTEST(read(false), "real");
        QTEST(read(true), "whole");
    }

    void lists_arePartedAsTyped() {
        using Texts = std::vector<std::string>;
        QCOMPARE(typedList("200,200"), (Texts{"200", "200"}));
        QCOMPARE(typedList("[ 200, 200 ]"), (Texts{"200", "200"}));
        QCOMPARE(typedList("200 200"), (Texts{"200", "200"}));
        QCOMPARE(typedList("1.000;200"), (Texts{"1.000", "200"}));
        QCOMPARE(typedList("512,1,024"), (Texts{"512", "1,024"}));
        QCOMPARE(typedList("0-1, 1-2"), (Texts{"0-1", "1-2"}));
        QCOMPARE(typedList("0-1, 0-2,0-3"), (Texts{"0-1", "0-2", "0-3"}));
        QCOMPARE(typedList(" "), Texts{});
    }

    void names_areEqualInEverySpelling() {
        for (const char* name :
             {"all-reduce", "All Reduce", "allReduce", "ALL_REDUCE", "all‑reduce", "ａｌｌ＿reduce"})
            QVERIFY2(sameName(name, "all_reduce"), name);
        QVERIFY(!sameName("all_reduced", "all_reduce"));
        QVERIFY(!sameName("zb_h1", "zb_h2"));
        QVERIFY(!sameName("", "a"));
    }

    void textFiles_areTheSameInEveryEncoding_data() {
        QTest::addColumn<QByteArray>("bytes");
        const QString text = "Größe\t„€“\nnaïve\n";
        const auto row = [](const char* name, const std::string& bytes) {
            QTest::newRow(name) << QByteArray::fromStdString(bytes);
        };
        row("UTF-8", text.toStdString());
        row("UTF-8 with a mark", "\xEF\xBB\xBF" + text.toStdString());
        row("UTF-16 little", "\xFF\xFE" + utf16(text, false));
        row("UTF-16 big", "\xFE\xFF" + utf16(text, true));
        row("UTF-32", std::string("\xFF\xFE\0\0", 4) +
                          std::string(reinterpret_cast<const char*>(text.toStdU32String().data()),
                                      4 * static_cast<std::size_t>(text.size())));
        row("Windows-1252",
            "Gr\xF6\xDF"
            "e\t\x84\x80\x93\nna\xEFve\n");
        row("line ends of Windows", QString(text).replace("\n", "\r\n").toStdString());
        row("line ends of old Macs", QString(text).replace("\n", "\r").toStdString());
    }
    void textFiles_areTheSameInEveryEncoding() {
        QFETCH(QByteArray, bytes);
        QCOMPARE(QString::fromStdString(textFrom(bytes.toStdString())), QString("Größe\t„€“\nnaïve\n"));
    }
    void pairsAndDamage_ofEncodings() {
        const QString clef = QString::fromUtf8("a \xF0\x9D\x84\x9E\n");
        QCOMPARE(textFrom(utf16(clef, false), "utf-16le"), clef.toStdString());
        QCOMPARE(textFrom("\xFF\xFE\x34\xD8"), "\uFFFD");  // half a pair
        QCOMPARE(textFrom(withoutCutCharacter("Größe, Maß, Übung\xC3")), "Größe, Maß, Übung");
        QCOMPARE(textFrom("Maß\xC3 gut", "utf-8"), "Maß\uFFFD gut");
        QCOMPARE(textFrom("\xBF\xF3\xB3ty", "windows-1250"), "żółty");
        QCOMPARE(textFrom("żółty", "windows-1250"), "żółty");
        QCOMPARE(textFrom(std::string(100'000, '\xE9')), QString(100'000, u'é').toStdString());
        QVERIFY(isKnownEncoding("shift_jis") && !isKnownEncoding("martian") && !isKnownEncoding(""));
        QCOMPARE(textFrom(""), "");
        QCOMPARE(textFrom("\xFF\xFE"), "");
    }

    void filesThatAreNoText_areNamed() {
        const QTemporaryDir folder;
        VERIFY_FACTS(readTextFile(folder.path().toStdString(), 10, "settings").error(), "…is a folder…");
        QVERIFY(readTextFile("/no/such/file", 10, "settings").error().ends_with("no such file"));
        VERIFY_FACTS(readTextFile("/dev/zero", 1'000'000, "settings").error(),
                     "/dev/zero: …larger than 1 MB…settings");
    }

    void cells_stayText_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("cell");
        const auto row = [](const char* text, const char* cell) {
            rowOf(text) << QString(text) << QString(cell);
        };
        row("=1+1", "'=1+1");
        row("+49 30", "'+49 30");
        row("-a", "'-a");
        row("@home", "'@home");
        row("＝1+1", "'＝1+1");
        row("-0.5", "-0.5");
        row("-1e-05", "-1e-05");
        row("-", "-");
        row("Ring", "Ring");
        row("a=1", "a=1");
        row("", "");
        row("a;=1+1", "\"a;=1+1\"");
        row("=\"x\"", "\"'=\"\"x\"\"\"");
        row("a\n=1", "\"a\n=1\"");
        row("\t=1", "\"'\t=1\"");
    }
    void cells_stayText() {
        QFETCH(QString, text);
        QTEST(QString::fromStdString(csvCell(text.toStdString())), "cell");
    }

    void tablesOfTimes_areReadAsTheyAreSaved_data() {
        QTest::addColumn<QString>("text");
        for (const char* text :
             {"1.5 2.5 3\n4 5 6 0.5\n", "1,5 2,5 3\n4 5 6 0,5", "1,5;2,5;3\n4;5;6;0,5\n;;;\n",
              "1.5,2.5,3\n4,5,6,0.5\n", "1.5, 2.5, 3\n4, 5, 6, 0.5\n", "\"1,5\",\"2,5\",3\n4,5,6,\"0,5\"\n",
              "1.500, 2.500, 3.000\n4.000, 5.000, 6.000, 0.500\n", "1.5\t2.5\t3\t\n4\t5\t6\t0.5\n",
              "Times in ms\n\nforward;inputs;weights;message\n1.5;2.5;3;\n4;5;6;0.5 # the last\n"})
            rowOf(text) << QString(text);
    }
    void tablesOfTimes_areReadAsTheyAreSaved() {
        QFETCH(QString, text);
        const auto times = parseTimes(text.toStdString());
        QVERIFY2(times.ok(), times ? "" : times.error().c_str());
        QCOMPARE(times->parts.size(), 2u);
        const PassTimes &one = times->parts[0], &other = times->parts[1];
        QCOMPARE((std::vector{one.forward, one.backwardInput, one.backwardWeight, one.message}),
                 (std::vector{1.5, 2.5, 3.0, 0.0}));
        QCOMPARE((std::vector{other.forward, other.backwardInput, other.backwardWeight, other.message}),
                 (std::vector{4.0, 5.0, 6.0, 0.5}));
    }
    void wrongTimes_areReportedWithTheirLine() {
        QCOMPARE(parseTimes("1 2 3\n1 fast 3").error(), "line 2: fast, expected a number from 0 to 1e12");
        QCOMPARE(parseTimes("1;2;-3").error(), "line 1: -3, expected a number from 0 to 1e12");
        QVERIFY(parseTimes("\n1 2").error().starts_with("line 2: 2 numbers, expected forward"));
        QVERIFY(parseTimes("1,234;2;3").error().starts_with("line 1: 1,234 could mean 1.234 or 1234"));
    }

    void jsonFault_isDescribedWithItsPlace_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("place");
        QTest::addColumn<QString>("what");
        const auto row = [](const char* text, const char* place, const char* what) {
            rowOf(text) << QString(text) << place << what;
        };
        row("{\"a\": 1, // one\n\"b\": 2}", "line 1, column 10", "comments are not allowed");
        row("{\"a\": 1, # one\n\"b\": 2}", "line 1, column 10", "comments are not allowed");
        row("{\n/* all */\"a\": 1}", "line 2, column 1", "comments are not allowed");
        row("{\"a\": 1,}", "line 1, column 8", "trailing comma after the last setting");
        row("{\"a\": [1, 2,\n]}", "line 1, column 12", "trailing comma after the last item");
        row("{'a': 1}", "line 1, column 2", "single quotes");
        row("{\"ä\": „b“}", "line 1, column 7", "typographic quotes");
        row("{\"a\": 1\n \"b\": 2}", "line 1, column 8", "a comma is missing");
        row("{\"a\" 1}", "line 1, column 6", "a colon is missing");
        row("{\"a\" = 1}", "line 1, column 6", "found =, expected a colon");
        row("{a: 1}", "line 1, column 2", "key without quotes, expected \"a\"");
        row("{\"a\": ring}", "line 1, column 7", "string without quotes, expected \"ring\"");
        row("{\"a\": NaN}", "line 1, column 7", "NaN is not a JSON number");
        row("{\"a\": -Infinity}", "line 1, column 7", "-Infinity is not a JSON number");
        row("{\"a\": True}", "line 1, column 7", "True, expected true");
        row("{\"a\": 0,05, \"b\": 1}", "line 1, column 7", "0,05, expected a decimal point: 0.05");
        row("{\"a\": [0,05]}", "line 1, column 8", "0,05, expected a decimal point: 0.05");
        row("{\"a\": 1'000}", "line 1, column 7", "1'000, expected a number such as");
        row("{\"a\": +5}", "line 1, column 7", "+5, expected a number such as");
        row("{\"a\": 5 %}", "line 1, column 8", "a comma is missing");
        row("{\"a\": 25MB}", "line 1, column 7", "25MB, expected a number such as");
        row("{\"a\": {\n\"b\": 1", "line 2, column 7",
            "the text ends, but the { at line 1, column 7 has no closing }");
        row("{\"a\": [1}", "line 1, column 9", "found }, expected ]");
        row("{\"a\": 1}}", "line 1, column 9", "unmatched }");
        row("{\"a\": 1} {", "line 1, column 10", "unexpected text after");
        row("{\"a\": \"C:\\Users\"}", "line 1, column 10", "invalid escape");
        row("{\"a\": \"b\n}", "line 1, column 7", "unterminated string");
        row("{\"a\":\u00A01}", "line 1, column 6", "invisible character");
        row("workers: 4", "line 1, column 1", "the text starts with workers, expected {");
        row(" \n", "line 1, column 1", "the text is empty");
    }
    void jsonFault_isDescribedWithItsPlace() {
        QFETCH(QString, text);
        QFETCH(QString, what);
        const std::string json = text.toStdString();
        const JsonFault fault = jsonFaultIn(json);
        QVERIFY2(QString::fromStdString(fault.what).startsWith(what), fault.what.c_str());
        QTEST(QString::fromStdString(lineAndColumn(json, fault.at)), "place");
    }
    void rightJson_hasNoFault() {
        for (const char* text :
             {"{\"a\": [], \"b\": {}, \"c\": [1, -0.5e-3, true, null, \"\\u00e4\\\"\"], \"d\": 0}", "[1]",
              "0.5", "null", "\"x\""})
            QCOMPARE(jsonFaultIn(text).what, "");
    }

    void otherFiles_areNamed() {
        QCOMPARE(kindOfFile(std::string_view("RONDO\0\2\0", 8)), "a Rondo recording");
        QCOMPARE(kindOfFile("\n<!DOCTYPE html><html>"), "a web page");
        QVERIFY(kindOfFile("PK\x03\x04").starts_with("a zip file"));
        QVERIFY(kindOfFile(std::string_view("\x20\0\0\0\0\0\0\0{\"", 10)).starts_with("a .safetensors file"));
        QCOMPARE(kindOfFile("{\"workers\": 4}"), "");
        QCOMPARE(kindOfFile("{}"), "");
    }

    void paths_countFromTheFileThatNamesThem() {
        const QTemporaryDir folder;
        const std::string root = QDir(folder.path()).canonicalPath().toStdString();
        QVERIFY(QDir(folder.path()).mkpath("lab/bilder"));
        QCOMPARE(resolvedPath("bilder", root + "/lab"), root + "/lab/bilder");
        QCOMPARE(resolvedPath("../lab/bilder", root + "/lab"), root + "/lab/bilder");
        QCOMPARE(resolvedPath("bilder/letters", root + "/lab"),
                 root + "/lab/bilder/letters");  // a name in a folder
        // If there is no such file beside it, the path counts from the working directory.
        QCOMPARE(resolvedPath("nowhere", root), "nowhere");
        QCOMPARE(resolvedPath("/else/where", root), "/else/where");
        QCOMPARE(resolvedPath("", root), "");
        const std::string home = qgetenv("HOME").toStdString();
        QCOMPARE(resolvedPath("~"), home);
        QCOMPARE(resolvedPath("~/bilder", root), home + "/bilder");
        QCOMPARE(resolvedPath("~bilder"), "~bilder");
        QCOMPARE(resolvedPath("file:///home/ada/My%20data"), "/home/ada/My data");
        QCOMPARE(resolvedPath("file://localhost/a%2"), "/a%2");
    }
    void pathsOfWindows_areRecognised() {
        QVERIFY(windowsPathHint("C:\\Users\\ada").find("Windows path") != std::string::npos);
        QVERIFY(windowsPathHint("C:\new").find("Windows path") !=
                std::string::npos);  // JSON reads \n as a line end
        QVERIFY(windowsPathHint("C:/Users").find("drive letter") != std::string::npos);
        QCOMPARE(windowsPathHint("data/mnist"), "");
    }
    void pathsInFiles_areRelativeBelowThem() {
        QCOMPARE(relativePath("/home/ada", "/home/ada/data/mnist"), "data/mnist");
        QCOMPARE(relativePath("/home/ada/lab", "/home/ada/data"), "/home/ada/data");
        QCOMPARE(relativePath("/home/ada", "mnist"), "mnist");
        QVERIFY(mayBeSamePath("mnist", "/home/ada/mnist"));
        QVERIFY(mayBeSamePath("./mnist/", "mnist"));
        QVERIFY(!mayBeSamePath("/home/eve/mnist", "/home/ada/mnist"));
        QVERIFY(!mayBeSamePath("", "/home/ada/mnist"));
    }
};

RONDO_TEST(TestTypedInput)

}  // namespace tst_typed_input

#include "tst_typed_input.moc"
