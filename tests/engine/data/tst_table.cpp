#include <QTemporaryDir>
#include <QTemporaryFile>
#include <QTest>
#include <cmath>

#include "engine/base/result.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/cells/table.h"
#include "engine/data/dataset.h"
#include "engine/data/sources/private_data.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_table {

using namespace rondo;

namespace {

/// A table as comma-separated text with plain numbers, and its header first.
QString plain(const Table& table) {
    std::vector<Table::Wanted> wanted;
    for (const Table::Column& column : table.columns())
        wanted.push_back({wanted.size(), column.words > column.numbers});
    const std::vector<TableColumn> columns = table.read(wanted);
    QStringList lines(table.hasHeader() ? 1 : 0);
    for (const Table::Column& column : table.columns())
        if (table.hasHeader()) lines[0] += QString::fromStdString(column.name) + ',';
    for (std::size_t row = 0; row < static_cast<std::size_t>(table.rows()); ++row) {
        lines += QString();
        for (const TableColumn& column : columns)
            lines.last() += (column.words.empty() ? QString::number(column.number(row), 'g', 17)
                                                  : QString::fromStdString(column.words[column.codes[row]])) +
                            ',';
    }
    return lines.join('\n');
}

}  // namespace

class TestTable : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void cell_isTheNumberThatPeopleMean_data() {
        QTest::addColumn<double>("value");
        for (const auto& [text, value] : {std::pair("5", 5.0),
                                          std::pair("-0.25", -0.25),
                                          std::pair("+7,5", 7.5),
                                          std::pair(".5", 0.5),
                                          std::pair("5.", 5.0),
                                          std::pair("0.1234567890123456789", 0.1234567890123456789),
                                          std::pair("0,1234567890123456789", 0.1234567890123456789),
                                          std::pair("1e-3", 0.001),
                                          std::pair("1,5E3", 1500.0),
                                          std::pair("1.234,5", 1234.5),
                                          std::pair("1,234,567", 1234567.0),
                                          std::pair("1 234.5", 1234.5),
                                          std::pair("1'234", 1234.0),
                                          std::pair("−5", -5.0),
                                          std::pair("12 %", 0.12),
                                          std::pair("12345678901234567", 12345678901234567.0),
                                          std::pair("$12.50", 12.5),
                                          std::pair("-$1,200.50", -1200.5),
                                          std::pair("($1,200.50)", -1200.5),
                                          std::pair("12,50 €", 12.5),
                                          std::pair("EUR 3", 3.0),
                                          std::pair("1970-01-11", 10.0),
                                          std::pair("11.1.1970", 10.0),
                                          std::pair("1970/1/11", 10.0),
                                          std::pair("1970-01-11 12:00:00", 10.5),
                                          std::pair("1970-01-11T06:00Z", 10.25)})
            QTest::newRow(text) << value;
    }
    void cell_isTheNumberThatPeopleMean() {
        QFETCH(double, value);
        const CellNumber number = cellNumber(QTest::currentDataTag());
        QVERIFY(number.is == CellNumber::Is::Sure);
        QCOMPARE(number.value, value);
    }
    void otherCells_areNoNumbers() {
        for (const char* text :
             {"",      "-",      ".",          "nan",  "inf",   "-inf",   "n/a",   "5 cm", "2024-13-15",
              "12:30", "1.2.24", "01/02/2024", "0x10", "1e300", "1,23,4", "$",     "€",    "US$",
              "(5)",   "($)",    "()",         ")",    "(-$5)", "$1(2)",  "(($5))"})
            QVERIFY2(!cellNumber(text).isNumber(), text);
    }
    void cellOfManySigns_isNoNumber() { QVERIFY(!cellNumber(std::string(1'000'000, '$') + '5').isNumber()); }
    void oneMarkBeforeThreeDigits_isOpen() {
        for (const char* text : {"1.234", "-12,345", "999.000"})
            QVERIFY2(cellNumber(text).is == CellNumber::Is::Open, text);
        for (const char* text : {"0.123", "1234.567", "1.2345"})
            QVERIFY2(cellNumber(text).is == CellNumber::Is::Sure, text);
        QCOMPARE(cellNumber("-1.234").withThousands(), -1234.0);
    }

    void table_isTheSame_howeverItIsWritten_data() {
        QTest::addColumn<QByteArray>("text");
        const QByteArray clean("size,colour\n1.5,red\n1234,\"dark, green\"\n2,red\n");
        const QByteArray german("size;colour\n1,5;red\n1.234;dark, green\n2;red\n");
        QTest::newRow("clean") << clean;
        QTest::newRow("semicolons, decimal commas") << german;
        QTest::newRow("tabs") << QByteArray(german).replace(';', '\t');
        QTest::newRow("sep=") << "sep=;\n" + german;
        QTest::newRow("any separator") << "sep=|\n" + QByteArray(german).replace(';', '|');
        QTest::newRow("all in quotes") << QByteArray(R"("size","colour")"
                                                     "\n"
                                                     R"("1,5","red")"
                                                     "\n"
                                                     R"("1.234","dark, green")"
                                                     "\n"
                                                     R"("2","red")");
        QTest::newRow("thousands") << QByteArray(clean).replace("1234", "\"1,234\"");
        QTest::newRow("title") << "Sizes of things\n\n" + clean;
        QTest::newRow("title of a spreadsheet") << "Sizes of things,\n,\n" + clean;
        QTest::newRow("empty rows and columns") << "\n" + QByteArray(clean).replace("\n", ",,\n,,,\n");
        QTest::newRow("spaces") << QByteArray(clean).replace(",", " , ").replace("dark ,  ", "dark, ");
        QTest::newRow("no line end") << clean.chopped(1);
        QTest::newRow("bars") << QByteArray(german).replace(';', '|');
    }
    void table_isTheSame_howeverItIsWritten() {
        QFETCH(QByteArray, text);
        QCOMPARE(plain(Table(text.toStdString())),
                 QString("size,colour,\n1.5,red,\n1234,dark, green,\n2,red,"));
    }

    void quotes_holdLineEndsSeparatorsAndQuotes() {
        const Table table("\"a\nb\",c\n1,\"say \"\"a\"\",\nor b\"\n2,x\n");
        QCOMPARE(plain(table), QString("a b,c,\n1,say \"a\",\nor b,\n2,x,"));
    }

    void headerOfTwoLines_namesEachColumn_data() {
        QTest::addColumn<QByteArray>("header");
        QTest::addColumn<QByteArray>("names");
        QTest::newRow("repeated") << QByteArray("Sepal,Sepal,Petal,Petal,Kind\nlength,width,length,width,\n")
                                  << QByteArray("Sepal length,Sepal width,Petal length,Petal width,Kind");
        QTest::newRow("merged cells") << QByteArray("Sepal,,Petal,,Kind\nlength,width,length,width,\n")
                                      << QByteArray("Sepal length,Sepal width,Petal length,Petal width,Kind");
        QTest::newRow("one group") << QByteArray("Age,Pay,Petal,,Kind\nyears,€,length,width,\n")
                                   << QByteArray("Age,Pay,Petal length,Petal width,Kind");
        QTest::newRow("units") << QByteArray("a,b,c,d,Kind\ncm,cm,mm,mm,\n") << QByteArray("a,b,c,d,Kind");
    }
    void headerOfTwoLines_namesEachColumn() {
        QFETCH(QByteArray, header);
        QFETCH(QByteArray, names);
        QByteArray text = header;
        for (int i = 0; i < 20; ++i)
            text += "5.1,3.5," + QByteArray::number(i) + (i % 2 ? ",0.2,x\n" : ",0.3,y\n");
        const Table table(text.toStdString());
        QCOMPARE(table.rows(), 20);
        QByteArrayList found;
        for (const Table::Column& column : table.columns()) found << QByteArray::fromStdString(column.name);
        QCOMPARE(found.join(','), names);
    }

    void header_isWhereNumbersHaveNone_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<bool>("header");
        QTest::newRow("names above numbers") << QByteArray("a,b\n1,x\n2,y\n") << true;
        QTest::newRow("numbers at once") << QByteArray("1,x\n2,y\n") << false;
        QTest::newRow("one row") << QByteArray("1,x\n") << false;
        QTest::newRow("only text") << QByteArray("a,b\nx,y\nz,y\n") << true;
        QTest::newRow("first row with a gap") << QByteArray("1,,3,x\n1,2,3,y\n4,5,6,x\n") << false;
        QTest::newRow("unnamed index") << QByteArray(",a,b\n0,1,x\n1,2,y\n") << true;
        const QByteArray sales("200;310;250;x\n180;300;290;y\n220;280;260;x\n190;290;270;y\n");
        QTest::newRow("years") << "2019;2020;2021;kind\n" + sales << true;
        QTest::newRow("newest year first") << "2021;2020;2019;kind\n" + sales << true;
        QTest::newRow("no years") << sales << false;
        QTest::newRow("years above numbers") << QByteArray("2019,2020,2021\n2,3,0\n4,3,1\n5,1,0\n") << true;
        QTest::newRow("places and a name") << QByteArray("0,1,2,class\n7,8,9,0\n5,0,9,1\n6,2,8,0\n") << true;
        QTest::newRow("numbers like the others") << QByteArray("1,2,3\n2,3,1\n4,3,2\n1,1,4\n") << false;
        QTest::newRow("missing at first") << QByteArray("?,?,3,x\n1,2,3,y\n4,5,6,x\n") << false;
        QTest::newRow("categories at once") << QByteArray("a,x\nb,y\na,y\nb,x\n") << false;
    }
    void header_isWhereNumbersHaveNone() {
        QFETCH(QByteArray, text);
        QFETCH(bool, header);
        QCOMPARE(Table(text.toStdString()).hasHeader(), header);
    }

    void whatStandsAroundATable_isPassedOver_data() {
        QTest::addColumn<QByteArray>("text");
        const QByteArray clean("size,width,colour\n1.5,2,red\n1.25,3,blue\n4.5,5,red\n");
        QTest::newRow("clean") << clean;
        QTest::newRow("notes above") << "Things\nMeasured by Ada, 1843\n\n" + clean;
        QTest::newRow("notes below") << clean + "\nSource: Ada\nin cm\n";
        QTest::newRow("comments") << "# things\n# " + clean;
        QTest::newRow("units") << QByteArray(clean).replace("colour\n", "colour\ncm,mm,\n");
        QTest::newRow("spaces") << QByteArray(clean).replace(',', ' ');
        QTest::newRow("a tab among spaces") << QByteArray(clean)
                                                   .replace(",red", "\tred")
                                                   .replace(",blue", "\tblue")
                                                   .replace(",colour", "\tcolour")
                                                   .replace(",", "   ");
        QTest::newRow("aligned") << "  " + QByteArray(clean).replace(",", "   ").replace("\n", "  \n  ");
    }
    void whatStandsAroundATable_isPassedOver() {
        QFETCH(QByteArray, text);
        QCOMPARE(plain(Table(text.toStdString())),
                 QString("size,width,colour,\n1.5,2,red,\n1.25,3,blue,\n4.5,5,red,"));
    }
    void namesOfRows_needNoNameOfTheirOwn() {
        const Table table("a b\n\"r1\" 1 x\n\"r2\" 2 y\n\"r3\" 2 x\n");
        QCOMPARE(table.nameOf(1), std::string("column 2 (a)"));
    }
    void missingCells_areGaps() {
        const Table table("a,b\n1,x\nNA,y\n,\"\"\n4,x\n5,y\n");
        const auto columns = table.read(std::vector<Table::Wanted>{{0}, {1, true}});
        QCOMPARE(columns[0].gaps.line, std::size_t{3});
        QCOMPARE(columns[0].numbers.size(), std::size_t{4});
        QVERIFY(std::isnan(columns[0].numbers[1]));
    }

    void markBeforeThreeDigits_meansWhatOtherCellsProve_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<double>("value");  // of the first cell
        QTest::newRow("decimal point elsewhere") << QByteArray("1.234;0.5;x\n987;2;y\n") << 1.234;
        QTest::newRow("decimal comma elsewhere") << QByteArray("1.234;0,5;x\n987;2;y\n") << 1234.0;
        QTest::newRow("commas part cells") << QByteArray("1.234,x\n987,y\n") << 1.234;
        QTest::newRow("in each cell") << QByteArray("1.234\tx\n9.870\ty\n") << 1.234;
    }
    void markBeforeThreeDigits_meansWhatOtherCellsProve() {
        QFETCH(QByteArray, text);
        QFETCH(double, value);
        const auto columns = Table(text.toStdString()).read(std::vector<Table::Wanted>{{0}});
        QCOMPARE(columns[0].ambiguous.count, 0);
        QCOMPARE(columns[0].numbers[0], value);
    }

    void problems_nameLineAndColumn_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<QString>("problem");
        QTest::newRow("empty cell") << QByteArray("a,b\n1,x\n\n,y\n")
                                    << "line 4, column 1 (a): empty…a number…data.missing";
        QTest::newRow("short row") << QByteArray("a,b\n1,x\n2\n")
                                   << "line 3, column 2 (b): empty…a value…data.missing";
        QTest::newRow("word") << QByteArray("sep=;\n\"a\n1\";b\n1;x\nn/a;y\n2;y\n")
                              << "line 5, column 1 (a 1): n/a…a number…data.missing";
        QTest::newRow("word in the first row")
            << QByteArray("a,b\nten,x\n1,y\n2,x\n3,y\n") << "line 2, column 1 (a): ten, expected a number";
        QTest::newRow("thousands or decimals")
            << QByteArray("1,x\n\"1,234\",y\n") << "line 2, column 1: 1,234 …ambiguous…1234…1,2340";
        QTest::newRow("long row") << QByteArray("a,b\n1,x\n2,y,z\n3,y\n")
                                  << "line 3: 3 cells, expected 2…quotes";
        QTest::newRow("open quote") << QByteArray("a,b\n1,\"x\n2,y\n")
                                    << "line 2: a quote is opened and never closed";
        QTest::newRow("text behind quotes")
            << QByteArray("a,b\n1,\"x\"y\n2,y\n") << "line 2: …closing quote of x;";
    }
    void problems_nameLineAndColumn() {
        QFETCH(QByteArray, text);
        QFETCH(QString, problem);
        try {
            QTemporaryFile file;
            QVERIFY(file.open() && file.write(text) == text.size() && file.flush());
            loadDataset(CsvData{.path = file.fileName().toStdString(), .missing = MissingCells::Refuse}, 1);
            QFAIL("taken");
        } catch (const BadInput& bad) {
            VERIFY_FACTS(bad.what(), "…: " + problem.toStdString() + "…");
        }
    }

    void beginningOfATable_hasItsWholeRows() {
        const std::string text = "a,b\n1,x\n2,\"y\nz\"\n3,x\n";
        for (const auto& [size, rows] :
             {std::pair(9, 1), std::pair(13, 1), std::pair(15, 1), std::pair(18, 2)})
            QCOMPARE(Table(text.substr(0, static_cast<std::size_t>(size)), true).rows(), rows);
    }

    void truncatedPrivateTable_isReadOrRefused() {
        const QTemporaryDir clients, machine;
        const auto write = [](const QString& path, const QByteArray& text) {
            QFile file(path);
            QVERIFY(file.open(QIODevice::WriteOnly) && file.write(text) == text.size());
        };
        for (const char* name : {"east.csv", "west.csv"})
            write(clients.filePath(name),
                  "age,sex,label\n" + QByteArray("30,f,ill\n45,m,well\n52,f,well\n").repeated(9));
        const Dataset host = loadDataset(CsvData{.path = clients.path().toStdString()}, 1);
        const QByteArray own = "label;sex;age\r\nwell;\"m\";41,5\r\n;f;33\r\nill;x;\r\n";
        std::vector<std::uint8_t> labels;
        for (qsizetype size = 0; size <= own.size(); ++size) {
            write(machine.filePath("own.csv"), own.first(size));
            try {
                const Samples read = readPrivateData(machine.path().toStdString(),
                                                     schemaForPrivateData(host.schema), host.train.shape)
                                         .train;
                QCOMPARE(std::ssize(read.values), read.size() * host.train.shape.features());
                labels = read.labels;
            } catch (const BadInput&) {
                labels.clear();
            }
        }
        QCOMPARE(labels, (std::vector<std::uint8_t>{1, 0}));
    }

    void cancelledReading_ends() {
        std::string text;
        for (int i = 0; i < 3000; ++i) text += "1,2\n";
        std::stop_source stop;
        const Table table(text, false, stop.get_token());
        stop.request_stop();
        QVERIFY_EXCEPTION_THROWN(Table(text, false, stop.get_token()), DataCancelled);
        QVERIFY_EXCEPTION_THROWN(table.read(std::vector<Table::Wanted>{{0}}, stop.get_token()),
                                 DataCancelled);
    }
};

RONDO_TEST(TestTable)

}  // namespace tst_table

#include "tst_table.moc"
