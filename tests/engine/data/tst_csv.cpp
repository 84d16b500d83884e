#include <QTemporaryDir>
#include <QTest>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <cmath>
#include <set>

#include "engine/data/dataset.h"
#include "engine/data/samples_codec.h"
#include "engine/data/sources/data_files.h"
#include "engine/data/sources/overview.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_csv {

using namespace rondo;

namespace {

const QString kClean(
    "größe,width,colour,kind\n5.1,3.5,red,a\n4.9,3,blau,b\n6.25,1200.5,red,b\n1234,2.75,Öl,a\n7,1,red,a\n");

QByteArray utf16(const QString& text) {
    QByteArray bytes("\xFF\xFE");
    for (const QChar c : text)
        (bytes += static_cast<char>(c.unicode())) += static_cast<char>(c.unicode() >> 8);
    return bytes;
}

/// Pictures of 8×8 pixels with the labels 0 to 2.
QByteArray pictures(bool labelFirst, const char* labelName) {
    QByteArray text;
    const auto row = [&](const QByteArray& label, auto pixel) {
        QByteArrayList cells;
        for (int i = 0; i < 64; ++i) cells += pixel(i);
        cells.insert(labelFirst ? 0 : 64, label);
        text += cells.join(',') + '\n';
    };
    if (labelName) row(labelName, [](int i) { return "pixel" + QByteArray::number(i); });
    for (int sample = 0; sample < 30; ++sample)
        row(QByteArray::number(sample % 3),
            [&](int i) { return QByteArray::number(i == 0 || i == 63 ? 0 : (sample * i * 7 + i) % 256); });
    return text;
}

/// The features of a sample with this label, of which there is one.
std::vector<float> featuresOf(const Samples& samples, std::uint8_t label) {
    const auto sample =
        std::find(samples.labels.begin(), samples.labels.end(), label) - samples.labels.begin();
    const std::int64_t count = samples.shape.features();
    return {samples.values.begin() + sample * count, samples.values.begin() + (sample + 1) * count};
}

}  // namespace

class TestCsv : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    std::string file(const QByteArray& text, const char* name = "table.csv") {
        QFile out(folder_.filePath(name));
        if (!out.open(QIODevice::WriteOnly) || out.write(text) != text.size()) qFatal("no file");
        return out.fileName().toStdString();
    }
    void refuses(const CsvData& data, const std::string& problem) {
        try {
            loadDataset(data, 1);
            QFAIL("taken");
        } catch (const BadInput& bad) {
            VERIFY_FACTS(bad.what(), problem);
        }
    }

  private Q_SLOTS:
    void samples_areTheSame_howeverTheTableIsSaved_data() {
        QTest::addColumn<QByteArray>("bytes");
        const QByteArray clean = kClean.toUtf8();
        const QString german =
            "größe;width;colour;kind\n5,1;3,5;red;a\n4,9;3;blau;b\n6,25;1.200,5;red;b\n1.234;2,75;Öl;a\n7;1;"
            "red;a\n";
        QTest::newRow("Windows") << QByteArray(clean).replace("\n", "\r\n");
        QTest::newRow("with a byte order mark") << "\xEF\xBB\xBF" + clean;
        QTest::newRow("without header") << clean.mid(clean.indexOf('\n') + 1);
        QTest::newRow("German spreadsheet") << german.toLatin1().replace("\n", "\r\n");
        QTest::newRow("Excel's sep=") << "sep=;\r\n" + german.toLatin1().replace("\n", "\r\n");
        QTest::newRow("Excel's Unicode text")
            << utf16(QString(german).replace(";", "\t").replace("\n", "\r\n"));
        QTest::newRow("title and empty columns") << "My table\n\n" + QByteArray(clean).replace("\n", ",,\n");
    }
    void samples_areTheSame_howeverTheTableIsSaved() {
        QFETCH(QByteArray, bytes);
        const Dataset clean = loadDataset(CsvData{.path = file(kClean.toUtf8(), "clean.csv")}, 3);
        const Dataset data = loadDataset(CsvData{.path = file(bytes)}, 3);
        QCOMPARE(data.train.shape, (SampleShape{{5}, 2}));  // two numbers, three colours
        QCOMPARE(data.train.fingerprint(), clean.train.fingerprint());
        QCOMPARE(data.test.fingerprint(), clean.test.fingerprint());
    }

    void numbers_areStandardised_andCategoriesAreFeatures() {
        const std::string path = file("n,colour,kind\n1,red,a\n3,blue,b\n5,red,c\n9,Öl,d\n");
        const CsvData data{.path = path, .testPath = file("kind,n,colour\nb,7,green\n", "test.csv")};
        const Dataset read = loadDataset(data, 1);
        QCOMPARE(read.train.shape, (SampleShape{{5}, 4}));  // blue, green, red, Öl
        const double deviation = std::sqrt((3.5 * 3.5 + 1.5 * 1.5 + 0.5 * 0.5 + 4.5 * 4.5) / 4);
        const auto scaled = [&](double value) { return static_cast<float>((value - 4.5) / deviation); };
        QCOMPARE(featuresOf(read.train, 0), (std::vector{scaled(1), 0.0f, 0.0f, 1.0f, 0.0f}));
        QCOMPARE(featuresOf(read.train, 3), (std::vector{scaled(9), 0.0f, 0.0f, 0.0f, 1.0f}));
        QCOMPARE(featuresOf(read.test, 1), (std::vector{scaled(7), 0.0f, 1.0f, 0.0f, 0.0f}));
        CsvData asWritten = data;
        asWritten.standardise = false;
        QCOMPARE(featuresOf(loadDataset(asWritten, 1).train, 3), (std::vector{9.0f, 0.0f, 0.0f, 0.0f, 1.0f}));
    }
    void columnWithOneValue_isZero() {
        const std::string path = file("n,m,kind\n0.1,1,a\n0.1,2,b\n0.1,3,a\n0.1,4,b\n");
        const Samples train = loadDataset(CsvData{.path = path}, 1).train;
        for (std::size_t i = 0; i < train.values.size(); i += 2) QCOMPARE(train.values[i], 0.0f);
    }

    void testRows_areAShareOrANumber_drawnByTheSeed() {
        QByteArray text("n,kind\n");
        for (int i = 0; i < 50; ++i) text += QByteArray::number(i) + (i < 25 ? ",a\n" : ",b\n");
        CsvData data{.path = file(text), .standardise = false};
        const auto numbersOf = [](const Samples& samples) {
            return std::set<float>(samples.values.begin(), samples.values.end());
        };
        const Dataset fifth = loadDataset(data, 1);
        QCOMPARE(fifth.test.size(), 10);
        QCOMPARE(fifth.train.size(), 40);
        std::set<float> all = numbersOf(fifth.train);
        all.merge(numbersOf(fifth.test));
        QCOMPARE(all.size(), std::size_t{50});
        QVERIFY(numbersOf(loadDataset(data, 1).test) == numbersOf(fifth.test));
        QVERIFY(numbersOf(loadDataset(data, 2).test) != numbersOf(fifth.test));
        data.test = 3;
        data.train = 20;
        QCOMPARE(loadDataset(data, 1).test.size(), 3);
        QCOMPARE(loadDataset(data, 1).train.size(), 20);
        QCOMPARE(inspectData(data).trainSamples, std::optional<std::int64_t>(20));
        data.test = 50;
        refuses(data, "data.test: …50 of the 50 rows…" + data.path + "…");
        data.test = 1.5;
        refuses(data, "data.test: …fraction below 1…whole number of rows");
    }

    void labels_areNumberedInOrder_data() {
        QTest::addColumn<QByteArray>("labels");
        QTest::addColumn<QByteArray>("numbers");
        QTest::newRow("text") << QByteArray("b Ä a z") << QByteArray("1 3 0 2");
        QTest::newRow("numbers") << QByteArray("10 9 -1 10.0") << QByteArray("2 1 0 2");
        QTest::newRow("digits and letters") << QByteArray("9 A 0 B") << QByteArray("1 2 0 3");
    }
    void labels_areNumberedInOrder() {
        QFETCH(QByteArray, labels);
        QFETCH(QByteArray, numbers);
        QByteArray text("n,label\n");
        for (const QByteArray& label : labels.split(' '))
            text += QByteArray::number(text.count('\n') - 1) + ',' + label + '\n';
        const std::string path = file(text);
        const Samples samples =
            loadDataset(CsvData{.path = path, .testPath = path, .standardise = false}, 1).train;
        for (std::size_t i = 0; i < 4; ++i)
            QCOMPARE(QByteArray::number(samples.labels[i]),
                     numbers.split(' ')[static_cast<qsizetype>(samples.values[i])]);
    }

    void categories_mayBeDigitsToo() {
        QByteArray text("doors,n,kind\n");
        for (int i = 0; i < 60; ++i)
            text +=
                (i % 4 < 3 ? QByteArray::number(2 + i % 4) : "5more") + ",1.5" + (i % 2 ? ",x\n" : ",y\n");
        QCOMPARE(loadDataset(CsvData{.path = file(text)}, 1).train.shape, (SampleShape{{5}, 2}));
    }

    void label_isNamedOrNumbered_data() {
        QTest::addColumn<QString>("label");
        for (const char* label : {"colour", "Colour", "3"}) QTest::newRow(label) << label;
    }
    void label_isNamedOrNumbered() {
        QFETCH(QString, label);
        const CsvData data{.path = file(kClean.toUtf8()), .label = label.toStdString()};
        QCOMPARE(loadDataset(data, 1).train.shape, (SampleShape{{4}, 3}));
        QCOMPARE(factsOfFiles(data)->shape, (SampleShape{{4}, 3}));
    }

    void pictures_areBytes_whereverTheirLabelIs_data() {
        QTest::addColumn<bool>("first");
        QTest::addColumn<QByteArray>("name");
        for (const bool first : {false, true})
            for (const char* name : {"", "label", "Class", "target", "y"})
                QTest::addRow("%s, %s", first ? "first" : "last", *name ? name : "without header")
                    << first << QByteArray(name);
    }
    void pictures_areBytes_whereverTheirLabelIs() {
        QFETCH(bool, first);
        QFETCH(QByteArray, name);
        const std::string path = file(pictures(first, name.isEmpty() ? nullptr : name.constData()));
        const Dataset data = loadDataset(CsvData{.path = path}, 1);
        QCOMPARE(data.train.shape, (SampleShape{{1, 8, 8}, 3}));
        QVERIFY(data.train.values.empty());
        QCOMPARE(data.train.pixels.size(), std::size_t{24} * 64);
        const std::string other = file(pictures(false, "label"), "other.csv");
        QCOMPARE(data.train.fingerprint(), loadDataset(CsvData{.path = other}, 1).train.fingerprint());
    }

    void problems_nameFileAndPlace_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<QString>("problem");
        QByteArray prices("name,price\n"), names("name,kind\n");
        for (int i = 0; i < 300; ++i) {
            prices += "a," + QByteArray::number(i) + '\n';
            names += "n" + QByteArray::number(i) + (i % 2 ? ",x\n" : ",y\n");
        }
        QTest::newRow("empty") << QByteArray() << "data.path: FILE: …no data rows";
        QTest::newRow("workbook") << QByteArray("PK\3\4 and more") << "data.path: FILE: …workbook…CSV";
        QTest::newRow("no text") << QByteArray(100, '\0') << "data.path: FILE: …binary…CSV…data.encoding…";
        QTest::newRow("missing cell")
            << QByteArray("a,b\n1,x\n,y\n")
            << "data.path: FILE: line 3, column 1 (a): empty…a number…data.missing…";
        QTest::newRow("missing label")
            << QByteArray("a,b\n1,x\n2,\n")
            << "data.path: FILE: line 3, column 2 (b): empty…a value…data.missing…";
        QTest::newRow("one column") << QByteArray("a\n1\n2\n") << "data.path: FILE: …one column…semicolon…";
        QTest::newRow("no label")
            << prices << "data.label: column 2 (price) of FILE …more than 255…\"price in 4 ranges\"…";
        QTest::newRow("libsvm") << QByteArray("+1 1:0.5 7:1 \n-1 2:1e-3 # no\n")
                                << "data.path: FILE: …LIBSVM…load_svmlight_file…numpy.savez…";
        QTest::newRow("one label") << QByteArray("a,b\n1,x\n2,x\n")
                                   << "data.label: column 2 (b) of FILE …same value…";
        QTest::newRow("names")
            << names << "data.path: FILE: has no feature column besides the label. Ignored: name (free text)";
    }
    void problems_nameFileAndPlace() {
        QFETCH(QByteArray, text);
        QFETCH(QString, problem);
        const std::string path = file(text);
        refuses(CsvData{.path = path, .missing = MissingCells::Refuse, .target = TargetKind::Class},
                problem.replace("FILE", QString::fromStdString(path)).toStdString());
    }
    void amounts_areClassesWithAWarning_orRanges() {
        QByteArray text("weight,mpg\n");
        for (int i = 0; i < 120; ++i)
            text += QByteArray::number(i * 7 % 50) + ',' + QByteArray::number(10 + i % 24) + '\n';
        CsvData data{.path = file(text)};
        const Dataset values = loadDataset(data, 1);
        QCOMPARE(values.train.shape, (SampleShape{{1}, 24}));
        QCOMPARE(values.schema.warnings.size(), std::size_t{1});
        QVERIFY(values.schema.warnings[0].find("24 numbers in mpg") != std::string::npos);
        QVERIFY(values.schema.warnings[0].find("mpg in 4 ranges") != std::string::npos);
        data.label = "mpg in 4 ranges";
        const Dataset ranges = loadDataset(data, 1);
        QCOMPARE(ranges.train.shape, (SampleShape{{1}, 4}));
        QVERIFY(ranges.schema.warnings.empty());
        QCOMPARE(overviewOf(data, 1'000'000)->schema.classes,
                 (std::vector<std::string>{"10 to 15", "16 to 21", "22 to 27", "28 to 33"}));
        for (const char* wrong : {"mpg in 1 ranges", "mpg in 4000 ranges", "mpg in x ranges"}) {
            data.label = wrong;
            refuses(data, "data.label: " + data.label + ", expected 2 to 255 ranges");
        }
        data.label = "size in 3 ranges";
        refuses(data, "data.label: " + data.path + " …no column size;…1 to 2…weight, mpg");
    }
    void equalAmounts_stayTogether() {
        QByteArray text("n,rooms\n");
        for (int i = 0; i < 60; ++i)
            text += QByteArray::number(i) + ".5," + (i < 50 ? "2" : i < 55 ? "3.5" : "7") + '\n';
        CsvData data{.path = file(text), .label = "rooms in 2 ranges"};
        QCOMPARE(overviewOf(data, 1'000'000)->schema.classes, (std::vector<std::string>{"2", "3.5 to 7"}));
        data.label = "rooms in 5 ranges";
        QCOMPARE(overviewOf(data, 1'000'000)->schema.classes, (std::vector<std::string>{"2", "3.5", "7"}));
    }
    void dates_areNamedAsDates() {
        QByteArray text("sold,day\n");
        for (int i = 0; i < 40; ++i)
            text += QByteArray::number(i % 9) + (i % 2 ? ",24.12.2025\n" : ",3.1.2026\n");
        QCOMPARE(overviewOf(CsvData{.path = file(text)}, 1'000'000)->schema.classes,
                 (std::vector<std::string>{"2025-12-24", "2026-01-03"}));
    }

    void wrongSettings_areNamed() {
        const std::string path = file("a,b,kind\n1,2,x\n3,4,y\n"), other = file("a,kind\n1,x\n", "test.csv");
        refuses(CsvData{}, "data.path: is not set…table");
        refuses(CsvData{.path = "/no/file"}, "data.path: /no/file: no such file");
        refuses(CsvData{.path = path, .label = "size"},
                "data.label: " + path + " …no column size;…1 to 3…a, b, kind");
        refuses(CsvData{.path = path, .testPath = other},
                "data.test_path: " + other + ": has no feature column b, which the training data has");
    }

    void label_isFound_whereTheLastColumnIsNone_data() {
        QTest::addColumn<QByteArray>("header");
        QTest::addColumn<QByteArray>("row");  // N: a number of its own; L: the label
        QTest::addColumn<QByteArray>("label");
        QTest::newRow("last") << QByteArray("a,b,kind") << QByteArray("N,N,L") << QByteArray("kind");
        QTest::newRow("first") << QByteArray("cultivar,b,c") << QByteArray("L,N,N") << QByteArray("cultivar");
        QTest::newRow("text between") << QByteArray("a,type,c") << QByteArray("N,tL,N") << QByteArray("type");
        QTest::newRow("beside a place")
            << QByteArray("class,x,y") << QByteArray("L,N,N") << QByteArray("class");
        QTest::newRow("called so") << QByteArray("class,b,few") << QByteArray("L,N,1") << QByteArray("class");
    }
    void label_isFound_whereTheLastColumnIsNone() {
        QFETCH(QByteArray, header);
        QFETCH(QByteArray, row);
        QFETCH(QByteArray, label);
        QByteArray text = header + '\n';
        for (int i = 0; i < 60; ++i)
            text += QByteArray(row)
                        .replace("N", QByteArray::number(i * 37 % 61) + ".5")
                        .replace("L", QByteArray::number(i % 3)) +
                    '\n';
        const std::string path = file(text);
        const auto overview = overviewOf(CsvData{.path = path}, 1'000'000);
        QCOMPARE(overview->schema.classes.size(), std::size_t{3});
        for (const auto& column : overview->schema.columns)
            QCOMPARE(column.role == ColumnRole::Label, column.name == label.toStdString());
    }

    void columnsWithLongNames_areToldApart() {
        const QByteArray question("How content are you with the following from 1 to 5: ");
        const std::string path =
            file(question + "price," + question + "taste,size\n1,5,1.5\n2,5,2.5\n1,3,3.5\n2,3,4.5\n");
        const auto overview =
            overviewOf(CsvData{.path = path, .label = question.toStdString() + "taste"}, 1000);
        QCOMPARE(overview->schema.classes, (std::vector<std::string>{"3", "5"}));
    }
    void numbersOfRows_withGaps_areLeftOutToo() {
        QByteArray text("Id,n,kind\n");
        for (int i = 0; i < 100; ++i)
            text += (i % 3 ? QByteArray::number(1000 - 7 * i) : QByteArray()) + ",1.5" +
                    (i % 2 ? ",a\n" : ",b\n");
        const CsvData data{.path = file(text), .missing = MissingCells::Fill};
        QCOMPARE(loadDataset(data, 1).train.shape, (SampleShape{{1}, 2}));
    }

    void numbersOfRows_areLeftOut_andThatIsSaid_data() {
        QTest::addColumn<QByteArray>("name");
        for (const char* name : {"", "Id", "PassengerId", "index"})
            QTest::newRow(*name ? name : "none") << QByteArray(name);
    }
    void numbersOfRows_areLeftOut_andThatIsSaid() {
        QFETCH(QByteArray, name);
        QByteArray text = name + ",n,kind\n", clean("n,kind\n");
        for (int i = 0; i < 40; ++i) {
            const QByteArray row = QByteArray::number(i * 7 % 11) + (i < 20 ? ",a\n" : ",b\n");
            text += QByteArray::number(i + 1) + ',' + row;
            clean += row;
        }
        const Dataset data = loadDataset(CsvData{.path = file(text)}, 1);
        QCOMPARE(data.train.fingerprint(),
                 loadDataset(CsvData{.path = file(clean, "clean.csv")}, 1).train.fingerprint());
        QCOMPARE(data.schema.notes.size(), std::size_t{1});
        QVERIFY(QString::fromStdString(data.schema.notes[0]).endsWith("(row numbers)"));
    }

    void missingCells_areFilledOrLeftOut_ifThatIsWanted() {
        const std::string path = file("n,colour,kind\n1,red,a\n,blue,b\n5,,a\n9,red,b\n7,red,\n3,blue,b\n"),
                          test = file("n,colour,kind\n2,red,a\n4,blue,b\n", "test.csv");
        CsvData data{.path = path, .testPath = test, .standardise = false, .missing = MissingCells::Refuse};
        refuses(data, "data.path: " + path + ": line 3, column 1 (n): empty…data.missing…");
        data.missing = MissingCells::LeaveOut;
        const Dataset whole = loadDataset(data, 1);
        QCOMPARE(whole.train.size(), 3);
        QCOMPARE(whole.train.shape, (SampleShape{{3}, 2}));
        QVERIFY(whole.schema.warnings.back().find("Dropped 3 of 8 rows") != std::string::npos);
        data.missing = MissingCells::Fill;
        const Dataset filled = loadDataset(data, 1);
        QCOMPARE(filled.train.size(), 5);  // one has no label
        QCOMPARE(filled.train.shape, (SampleShape{{4}, 2}));
        std::multiset<float> numbers;
        for (std::size_t i = 0; i < filled.train.values.size(); i += 4)
            numbers.insert(filled.train.values[i]);
        QVERIFY((numbers == std::multiset<float>{1, 3, 4.5, 5, 9}));
        QCOMPARE(inspectData(data).trainSamples, std::optional<std::int64_t>(5));
    }

    void wrongLabel_isNoMissingTable() {
        CsvData data{.path = file(kClean.toUtf8()), .label = "colou"};
        QVERIFY(!factsOfFiles(data));
        data.label = "colour";
        QCOMPARE(factsOfFiles(data)->shape, (SampleShape{{4}, 3}));  // at once
    }

    void loading_tellsHowFarItIs_andStopsAtOnce() {
        QByteArray text("a,b,kind\n");
        while (text.size() < 3'000'000) text += "1.5,2.25,x\n2.5,1.25,y\n";
        const CsvData data{.path = file(text)};
        std::vector<double> reached;
        loadDataset(data, 1, 1, {{}, [&](double share) { reached.push_back(share); }});
        QVERIFY(reached.size() > 100);
        QVERIFY(std::is_sorted(reached.begin(), reached.end()));
        QVERIFY(reached.back() <= 1);
        std::stop_source stop;
        std::size_t calls = 0;
        const auto stopSoon = [&](double) {
            if (++calls == 10) stop.request_stop();
        };
        QVERIFY_EXCEPTION_THROWN(loadDataset(data, 1, 1, {stop.get_token(), stopSoon}), DataCancelled);
        QCOMPARE(calls, std::size_t{10});
    }

    void overview_saysWhatIsUnderstood() {
        QByteArray text("länge;breite;art\n");
        for (int i = 0; i < 60; ++i)
            text +=
                QByteArray::number(i % 7) + ",5;" + QByteArray::number(i % 5) + ";art" + "abc"[i % 3] + '\n';
        const auto overview = overviewOf(CsvData{.path = file(text)}, 1'000'000);
        QCOMPARE(
            QString::fromStdString(overview->schema.summary),
            QString("60 rows with 2 numeric features, separated by semicolons, with decimal commas. The "
                    "label is art, with 3 classes (arta, artb, artc). 12 rows are held out for testing."));
        QCOMPARE(overview->rows[1], (std::vector<std::string>{"1,5", "1", "artb"}));
        QVERIFY(overview->whole);
        QVERIFY(!overviewOf(DigitsData{}, 1));
        const auto drawn = overviewOf(CsvData{.path = file(pictures(true, "label"))}, 1'000'000);
        QCOMPARE(drawn->pictures.shape, (SampleShape{{1, 8, 8}, 3}));
        QCOMPARE(drawn->pictures.size(), 12);
    }

    void longTable_isKnownFromItsBeginning_andExactlyWhenRead() {
        QByteArray text("a,b,kind\n");
        while (text.size() < 5'000'000) text += "1.5,2.25,x\n2.5,1.25,y\n";
        const std::int64_t rows = text.count('\n') - 1;
        const CsvData data{.path = file(text), .test = 100};
        const auto quick = factsOfFiles(data);
        QCOMPARE(quick->shape, (SampleShape{{2}, 2}));
        QVERIFY(std::abs(static_cast<double>(quick->train - rows + 100)) < 10);
        QCOMPARE(requireFiles(data)->train, rows - 100);
        QCOMPARE(factsOfFiles(data)->train, rows - 100);  // remembered
        QCOMPARE(loadDataset(data, 1).train.size(), rows - 100);
    }

    void samples_travelToOtherMachines() {
        const Samples samples = loadDataset(CsvData{.path = file(kClean.toUtf8())}, 1).train;
        const auto back = unpackSamples(packed(samples));
        QVERIFY2(back.ok(), back.ok() ? "" : back.error().c_str());
        QCOMPARE(back->fingerprint(), samples.fingerprint());
    }

    void settings_areReadAndWritten_andSuitModelsBeforeTheFileIsThere() {
        auto json = boost::json::parse(R"({"stop":{"steps":1},"data":{"kind":"digits","test":2000}})");
        for (const char* change : {"data.kind=csv", "data.path=/no/table.csv", "data.label=5"})
            json = withAssignment(json, change).value();
        for (const char* model : {"logistic", "mlp", "cnn"}) {
            const auto spec = runSpecFrom(withAssignment(json, std::string("model.kind=") + model).value());
            QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
            QVERIFY(spec->data == DataSpec(CsvData{.path = "/no/table.csv", .label = "5"}));
            QVERIFY(*parseRunSpec(toText(*spec)) == *spec);
        }
        json = withAssignment(json, "data.path=" + file(kClean.toUtf8())).value();
        json = withAssignment(json, "data.label=kind").value();
        for (const char* model : {"cnn", "lenet", "resnet20"}) {
            const auto spec = runSpecFrom(withAssignment(json, std::string("model.kind=") + model).value());
            QVERIFY(!spec.ok());
        }
    }
};

RONDO_TEST(TestCsv)

}  // namespace tst_csv

#include "tst_csv.moc"
