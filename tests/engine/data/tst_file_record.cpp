// A schema records how its data was read, and reading follows that record instead of guessing.
#include <QDir>
#include <QTemporaryDir>
#include <QTest>

#include "engine/base/random.h"
#include "engine/data/same_data.h"
#include "engine/stored/earlier_readings.h"
#include "tests/support/test_main.h"

namespace tst_file_record {

using namespace rondo;

/// 40 rows in which %1 is a number, %2 three more digits and %3 a class.
QString rowsLike(const QString& pattern, int offset = 0) {
    QString text;
    for (int i = offset; i < offset + 40; ++i)
        text +=
            pattern.arg(1 + i * 37 % 61).arg(100 + i * 53 % 899).arg(i % 3 == 0 ? "herb" : "shrub") + '\n';
    return text;
}

class TestFileRecord : public QObject {
    Q_OBJECT
    std::optional<QTemporaryDir> folder_;
    int reads_ = 0;

    std::string write(const QString& name, const QString& text) {
        QFile out(folder_->filePath(name));
        QDir().mkpath(QFileInfo(out).path());
        if (!out.open(QIODevice::WriteOnly) || out.write(text.toUtf8()) < 0) qFatal("cannot write the file");
        return out.fileName().toStdString();
    }
    /// As a checkpoint has it.
    static DataSchema storedSchema(const DataSpec& data) {
        return schemaFrom(toJson(loadDataset(data, 1).schema), "schema").value();
    }
    DataSchema resumed(const DataSpec& data, const DataSchema& schema) {
        reads_ = 0;
        const auto read = [this](const DataSpec& reading) -> std::shared_ptr<const Dataset> {
            ++reads_;
            return std::make_shared<Dataset>(loadDataset(reading, 1));
        };
        return readAsTrained(data, schema, read)->schema;
    }
    void expectOneReading(const DataSpec& data) {
        const DataSchema schema = storedSchema(data);
        QVERIFY(schema.testSet);
        QCOMPARE(toJson(resumed(data, schema)), toJson(schema));
        QCOMPARE(reads_, 1);
    }
    static DataSchema followed(const DataSpec& data, const DataSchema& schema) {
        return loadDataset(asRecorded(data, schema), 1).schema;
    }

  private Q_SLOTS:
    void init() { folder_.emplace(); }

    void table_isReadOnce_data() {
        QTest::addColumn<QString>("text");
        QTest::newRow("no header") << rowsLike("%1,%2,%3");
        QTest::newRow("title and total")
            << "Plants\n\na;b;kind\n" + rowsLike("%1,5;1.%2;%3") + "Total;1,5;\nSee the notes\n";
        QTest::newRow("sep and units") << "sep=|\na|b|kind\ncm|kg|\n" + rowsLike("%1.5|1,%2|%3");
        QTest::newRow("amounts") << "a,b,kind\n" + rowsLike("%1,\"$4,%2\",%3");
        QTest::newRow("comments") << "# made\n# a b kind\n" + rowsLike("%1  %2 %3") + "# more\n" +
                                         rowsLike("%1 %2 %3", 40);
        QTest::newRow("two files") << "a,b,kind\n" + rowsLike("%1,%2,%3") + "a,b,kind\n" +
                                          rowsLike("%1,%2,%3", 40);
        QTest::newRow("row names") << "a\tb\tkind\n" + rowsLike("r%2\t%1\t%2\t%3");
        QTest::newRow("dates, quotes") << "\"day\nof it\",b,kind\n" + rowsLike("13/02/2%2,%1,%3");
        QTest::newRow("regression") << "kind,b,price\n" + rowsLike("%3,%2,%1.%2");
    }
    void table_isReadOnce() {
        QFETCH(QString, text);
        CsvData data{.path = write("t.csv", text)};
        expectOneReading(data);
        data.holdOut = HoldOut::Latest;
        expectOneReading(data);
        data.testPath = write("other.csv", text);
        expectOneReading(data);
    }

    void drawnTable_isDividedWhole_andFollowsItsRecord() {
        int divided = 0;
        for (std::uint64_t seed = 0; seed < 150; ++seed) {
            Random random(seed);
            const std::uint64_t rows = 2 + random.below(seed % 2 == 0 ? 12 : 300), each = 1 + random.below(9);
            const std::uint64_t copies = 1 + random.below(3), sites = 1 + random.below(5);
            const double noise = random.uniform();
            QString text = "n,site,patient,day,a,b,label\n";
            double walk = 0;
            for (std::uint64_t row = 0; row < rows; ++row) {
                Random subject(seed + row / each);
                walk += random.normal();
                const QStringList cells{
                    QString::number(3 * row),
                    QString("s%1").arg(row / each % sites),
                    random.below(20) == 0 ? "" : QString("p%1").arg(row / each),
                    random.below(20) == 0 ? "" : QString("2024/1/%1 %2:00").arg(1 + row / 24).arg(row % 24),
                    QString::number(subject.normal() + noise * random.normal()),
                    QString::number(walk),
                    seed % 3 == 0 ? QString::number(walk + noise) : QString::number(subject.below(3))};
                text += (cells.join(u',') + u'\n').repeated(static_cast<qsizetype>(copies));
            }
            CsvData data{
                .path = write("t.csv", text), .label = "label", .client = seed % 5 < 2 ? "site" : ""};
            data.holdOut = static_cast<HoldOut>(random.below(4));
            if (seed % 7 == 0) data.group = "site";
            try {
                const DataSchema schema = storedSchema(data);
                QVERIFY(schema.train > 0 && schema.test > 0);
                QCOMPARE(schema.train + schema.test, static_cast<std::int64_t>(rows * copies));
                QCOMPARE(followed(data, schema).fingerprint, schema.fingerprint);
                ++divided;
            } catch (const BadInput& bad) {
                QVERIFY2(rows < 40 || data.holdOut == HoldOut::Groups || !data.group.empty(), bad.what());
            }
        }
        QVERIFY(divided > 100);
    }

    void leafFile_thatIsCutAnywhere_isRefused() {
        const QString text =
            R"({"users": ["a"], "user_data": {"a": {"x": [[1, [2]], [null, 4e2], [5, 6]], "y": [0, "1", 1]}}})";
        QCOMPARE(storedSchema(CsvData{.path = write("whole.json", text)}).columns.size(), 4);
        for (qsizetype size = 0; size < text.size(); ++size)
            QVERIFY_THROWS_EXCEPTION(BadInput,
                                     loadDataset(CsvData{.path = write("cut.json", text.first(size))}, 1));
    }

    void table_followsDecisionsThatTodayWouldNotMake() {
        const CsvData data{.path = write("t.csv", "a,b,kind\n" + rowsLike("%1,1.%2,%3"))};
        const DataSchema schema = storedSchema(data);
        DataSchema other = schema;
        other.files.at(0).format.firstLine = 4;
        other.files.at(0).format.skippedLines = {9, 7, 30};
        QCOMPARE(followed(data, other).train + followed(data, other).test, 35);
        other = schema;
        other.files.at(0).format.decimalMark = ",";
        QVERIFY(std::abs(followed(data, other).columns[1].mean / schema.columns[1].mean - 1000) < 1e-6);
        other = schema;
        other.columns[0].role = ColumnRole::Ignored;
        QCOMPARE(followed(data, other).columns[0].role, ColumnRole::Ignored);
        other = schema;
        other.testSet = TestSet::Latest;
        QCOMPARE(followed(data, other).fingerprint,
                 storedSchema(CsvData{.path = data.path, .holdOut = HoldOut::Latest}).fingerprint);
    }

    void folder_followsTheRolesOfItsFiles_untilOneIsAdded() {
        for (int offset = 0; const char* name : {"east.csv", "east_test.csv", "val.csv", "west.csv"})
            write(name, "a,b,kind\n" + rowsLike("%1,%2,%3", offset += 40));
        const CsvData data{.path = folder_->path().toStdString()};
        expectOneReading(data);
        DataSchema other = storedSchema(data);
        QCOMPARE(other.files.at(2).role, FileRole::Unused);
        other.files[2] = {"val.csv", FileRole::Train, "val"};
        other = followed(data, other);
        QCOMPARE(other.clients(), (std::vector<std::string>{"east", "val", "west"}));
        QCOMPARE(resumed(data, other).fingerprint, other.fingerprint);
        write("north.csv", "a,b,kind\n" + rowsLike("%1,%2,%3", 400));
        QVERIFY(!dataChanges(other, resumed(data, other)).empty());
        QCOMPARE(reads_, 2);
    }

    void images_followTheRolesOfTheirFolders() {
        for (int shade = 0; const QString part : {"train", "test", "val"})
            for (const QString name : {"/a/1", "/a/2", "/b/1", "/b/2"})
                write("raw/" + part + name + ".pgm", QString("P2 2 1 255 %1 9\n").arg(shade += 7));
        const ImagesData data{.path = folder_->path().toStdString(), .side = 4};
        expectOneReading(data);
        DataSchema other = storedSchema(data);
        QCOMPARE(other.files.at(1).name, "raw/test");
        std::swap(other.files.at(1).name, other.files.at(2).name);
        QVERIFY(followed(data, other).fingerprint != other.fingerprint);
    }

    void tableThatWasSavedAgain_stillResumes() {
        const QString rows = rowsLike("%1,%2,%3");
        const CsvData data{.path = write("t.csv", "a,b,kind\n" + rows)};
        const DataSchema schema = storedSchema(data);
        write("t.csv", "Plants\n\na;b;kind\n" + QString(rows).replace(',', ';'));
        QVERIFY(dataChanges(schema, resumed(data, schema)).empty());
    }

    void damagedRecord_givesWayToTheGuess() {
        const CsvData data{.path = write("t.csv", "a,b,kind\n" + rowsLike("%1,%2,%3"))};
        const DataSchema schema = storedSchema(data);
        const std::vector<std::function<void(DataSchema&)>> damages{
            [](DataSchema& one) { one.files[0].format.width = INT64_MAX; },
            [](DataSchema& one) { one.files[0].format.width = 0; },
            [](DataSchema& one) { one.files[0].format.firstLine = INT64_MAX; },
            [](DataSchema& one) { one.files[0].format.headerLine = 5000; },
            [](DataSchema& one) {
                one.files[0].format.skippedLines = {-1, 5};
            },
            [](DataSchema& one) { one.files[0].format.names.assign(9, "x"); },
            [](DataSchema& one) { one.files[0].format.separator = "\n"; },
            [](DataSchema& one) { one.columns[0].type = ColumnType::Pixel; },
            [](DataSchema& one) { one.columns[1].role = ColumnRole::Label; },
            [](DataSchema& one) { one.columns[0].role = ColumnRole::Client; },
            [](DataSchema& one) { one.image.emplace(); }};
        for (const auto& damage : damages) {
            DataSchema other = schema;
            damage(other);
            QCOMPARE(resumed(data, other).fingerprint, schema.fingerprint);
        }
    }

    void privateRows_leaveNoRecordInAModel() {
        const CsvData data{.path = write("t.csv", "a,b,kind\n" + rowsLike("%1,%2,%3")),
                           .use = {.privateRows = true}};
        expectOneReading(data);
        QVERIFY(storedSchema(data).shareable().files.empty());
    }
};

RONDO_TEST(TestFileRecord)

}  // namespace tst_file_record

#include "tst_file_record.moc"
