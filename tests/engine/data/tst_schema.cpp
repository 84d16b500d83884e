#include <QDateTime>
#include <QTemporaryDir>
#include <QTest>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <functional>

#include "engine/data/batches/client_split.h"
#include "engine/data/cells/local_date.h"
#include "engine/data/kind_readers.h"
#include "engine/data/sources/overview.h"
#include "engine/data/tables/table_samples.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/earlier_readings.h"
#include "tests/support/test_main.h"

namespace tst_schema {

using namespace rondo;

namespace {

using Row = std::function<QString(int)>;

/// A number that has nothing to do with the row's class.
QString noise(int row) {
    return QString::number(row * 37 % 61) + ".5";
}
QString kindOf(int row) {
    return row % 2 == 0 ? "herb" : "shrub";
}
bool mentions(const std::vector<std::string>& texts, const char* word) {
    return std::ranges::any_of(texts,
                               [&](const std::string& text) { return text.find(word) != std::string::npos; });
}

}  // namespace

CsvData releasedTable(const CsvData& data) {
    return std::get<CsvData>(asReleased(data));
}

class TestSchema : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    int files_ = 0;

    std::string table(const QString& header, int rows, const Row& row) {
        QString text = header.isEmpty() ? header : header + '\n';
        for (int i = 0; i < rows; ++i) text += row(i) + '\n';
        QFile out(folder_.filePath(QString::number(++files_) + ".csv"));
        if (!out.open(QIODevice::WriteOnly) || out.write(text.toUtf8()) < 0) qFatal("cannot write the table");
        return out.fileName().toStdString();
    }
    std::string plants() {
        return table("height,kind", 100, [](int i) { return noise(i) + ',' + kindOf(i); });
    }
    /// A table of 400 students with the columns that the header names.
    std::string students(const QString& header) {
        return table(header, 400, [&](int i) {
            const QMap<QString, QString> cells{
                {"id", QString::number(i + 1)},
                {"hours", QString::number(i * 37 % 101 / 10.0)},
                {"score", QString::number(40 + i * 7 % 59)},
                {"target", QString::number(i * 7 % 397)},
                {"major", QString("ABCD"[i / 3 % 4])},
                {"passed", QString::number(i % 2)},
                {"retaken", i % 40 == 0 ? QString("ab"[i / 40 % 2]) : QString()},
                {"notes", i % 3 ? "late" : "absent"},
                {"comment", "seat " + QString::number(i)}};
            QStringList row;
            for (const QString& name : header.split(',')) row << cells[name];
            return row.join(',');
        });
    }
    static DataSchema schemaOf(const CsvData& data) { return loadDataset(data, 1).schema; }

  private Q_SLOTS:
    void cleanTable_hasNoWarnings_andItsSchemaSurvivesJson() {
        const DataSchema schema = schemaOf({.path = plants()});
        QCOMPARE(schema.label, "kind");
        QCOMPARE(schema.classes, (std::vector<std::string>{"herb", "shrub"}));
        QVERIFY(schema.warnings.empty() && schema.notes.empty());
        QVERIFY(*schemaFrom(toJson(schema), "file") == schema);
    }

    void label_followsItsName_andADoubtfulGuessIsReported() {
        const auto row = [](int i) { return QString::number(i % 2) + ',' + noise(i) + ',' + "CQS"[i % 3]; };
        QCOMPARE(schemaOf({.path = table("Survived,Age,Embarked", 100, row)}).label, "Survived");
        const DataSchema doubtful = schemaOf({.path = table("lived,Age,Embarked", 100, row)});
        QCOMPARE(doubtful.label, "Embarked");
        QVERIFY(mentions(doubtful.warnings, "lived"));
    }

    void label_hasFewValues_andIsNoComment_data() {
        QTest::addColumn<QString>("header");
        for (const char* header :
             {"id,hours,major,passed,comment", "id,hours,passed,major,score", "id,score,major,passed,hours",
              "score,passed,retaken", "hours,major,passed,retaken,comment", "hours,passed,notes"})
            QTest::newRow(header) << header;
    }
    void label_hasFewValues_andIsNoComment() {
        QFETCH(QString, header);
        const CsvData data{.path = students(header)};
        QCOMPARE(schemaOf(data).label, "passed");
    }

    void lastColumn_withManyClasses_staysTheLabel() {
        const auto row = [](int i) { return QString("%1,%2,%3").arg(i % 2).arg(noise(i)).arg(i % 26); };
        QCOMPARE(schemaOf({.path = table("bold,width,letter", 200, row)}).label, "letter");
    }

    void lastColumn_withCodesOrManyNames_staysTheLabel_unlessACheckpointHasAnother() {
        const auto wards = [&](const QString& name, const QString& prefix, int classes) {
            return table("x,sex," + name, 600, [&](int i) {
                return noise(i) + (i % 7 < 3 ? ",F," : ",M,") + prefix + QString::number(101 + i % classes);
            });
        };
        const auto labelOf = [](const std::string& path) {
            return tableOverview({.path = path}, SIZE_MAX, {}).schema.label;
        };
        QCOMPARE(labelOf(wards("ward", "", 12)), "ward");
        QCOMPARE(labelOf(wards("ward", "", 60)), "ward");
        QCOMPARE(labelOf(wards("ward", "wing", 60)), "ward");
        QCOMPARE(labelOf(wards("price", "", 40)), "sex");
        const CsvData data{.path = wards("ward", "", 12)};
        const DataSchema saved = schemaOf({.path = data.path, .label = "sex"});
        QCOMPARE(loadDataset(withGuessesOf(saved, data), 1).schema.fingerprint, saved.fingerprint);
    }

    void target_thatIsAQuantity_isNotReplacedByAnotherColumn() {
        const std::string path = students("hours,passed,target");
        QVERIFY(schemaOf({.path = path}).label == "target" && schemaOf({.path = path}).target);
        QVERIFY_EXCEPTION_THROWN(schemaOf({.path = path, .target = TargetKind::Class}), BadInput);
    }

    void savedSchema_restoresItsLabel_andTheLineThatWasReadAsARow() {
        const std::string path = table("soil,height,kind,depth\ntext,?,text,?", 200, [](int i) {
            return (i % 3 ? "clay," : "sand,") + noise(i) + ',' + kindOf(i) + ',' +
                   QString::number(i % 70 + 5);
        });
        const CsvData data{.path = path, .missing = MissingCells::Fill};
        const DataSchema saved = schemaOf(
            {.path = path, .label = "depth", .missing = MissingCells::Fill, .header = HeaderRow::Yes});
        QCOMPARE(schemaOf(data).label, "kind");
        QCOMPARE(loadDataset(withGuessesOf(saved, data), 1).schema.fingerprint, saved.fingerprint);
    }

    void typesAboveCategories_areSkipped_andReported() {
        const auto row = [](int i) { return (i % 3 ? "clay," : "sand,") + kindOf(i); };
        const DataSchema schema = schemaOf({.path = table("soil,kind\n<chr>,<fct>", 60, row)});
        QCOMPARE(schema.fingerprint, schemaOf({.path = table("soil,kind", 60, row)}).fingerprint);
        QVERIFY(mentions(schema.notes, "line 2"));
        const DataSchema rare = schemaOf({.path = table("soil,kind\npeat,tree", 60, row)});
        QCOMPARE(rare.train + rare.test, 61);
    }

    void sameRows_giveSameSamples_data() {
        QTest::addColumn<QString>("header");
        QTest::addColumn<QString>("row");  // H: the height, K: the kind, I: an index with gaps
        QTest::addColumn<QString>("middle");
        QTest::newRow("index with gaps") << ",height,kind"
                                         << "I,H,K"
                                         << "";
        QTest::newRow("empty column") << "depth,height,kind"
                                      << ",H,K"
                                      << "";
        QTest::newRow("repeated header") << "height,kind"
                                         << "H,K"
                                         << "height,kind\n";
        QTest::newRow("comments") << "# a; b; c\n# d; e; f\nheight,kind"
                                  << "H,K"
                                  << "# second day\n";
        QTest::newRow("types and units") << "height,kind\nfloat64,object\ncm,"
                                         << "H,K"
                                         << "";
        QTest::newRow("Orange") << "height,kind\ncontinuous,discrete\n,class"
                                << "H,K"
                                << "";
        QTest::newRow("ARFF")
            << "% plants\n@relation p\n@attribute height real\n@attribute 'kind' {herb, shrub}\n@data"
            << "H, 'K'"
            << "% second day\n";
    }
    void sameRows_giveSameSamples() {
        QFETCH(QString, header);
        QFETCH(QString, row);
        QFETCH(QString, middle);
        const std::string path = table(header, 100, [&](int i) {
            return (i == 50 ? middle : "") + QString(row)
                                                 .replace('I', QString::number(i + i / 9))
                                                 .replace('H', noise(i))
                                                 .replace('K', kindOf(i));
        });
        QCOMPARE(schemaOf({.path = path}).fingerprint, schemaOf({.path = plants()}).fingerprint);
    }

    void spellingsOfALabel_areOneClass_unlessOverridden() {
        const QStringList spellings{"Herb", "herb.", "herb", "herb", "bl\u00FCte", "blu\u0308te"};
        CsvData data{.path =
                         table("height,kind", 120, [&](int i) { return noise(i) + ',' + spellings[i % 6]; })};
        QCOMPARE(schemaOf(data).classes.size(), std::size_t{2});
        QVERIFY(mentions(schemaOf(data).warnings, "\"Herb\" as \"herb\""));
        data.categorical = {"kind"};
        QCOMPARE(schemaOf(data).classes.size(), std::size_t{5});
    }

    void testLabels_thatTrainingLacks_areNamed() {
        const std::string test = table("height,kind", 10, [](int i) { return noise(i) + ",tree"; });
        QVERIFY(mentions(schemaOf({.path = plants(), .testPath = test}).warnings, "\"tree\""));
    }

    void testFile_thatRepeatsTrainingRows_isALeak() {
        const std::string path = table("height,kind", 60, [](int i) { return noise(i) + ',' + kindOf(i); });
        QVERIFY(mentions(schemaOf({.path = path, .testPath = path}).warnings, "60 of the 60 test samples"));
    }

    void textAmongNumbers_isMissing_andReported() {
        const auto with = [&](const QString& gap) {
            const auto row = [&](int i) { return (i % 5 == 1 ? gap : noise(i)) + ',' + kindOf(i); };
            return schemaOf({.path = table("height,kind", 100, row), .missing = MissingCells::Fill});
        };
        QCOMPARE(with("#DIV/0!").fingerprint, with("").fingerprint);
        QVERIFY(mentions(with("#DIV/0!").warnings, "#DIV/0!"));
    }

    void copyOfTheLabel_isALeak_untilIgnored() {
        CsvData data{
            .path = table("woody,height,kind", 100,
                          [](int i) { return (i % 2 ? "yes," : "no,") + noise(i) + ',' + kindOf(i); }),
            .label = "kind"};
        QVERIFY(mentions(schemaOf(data).warnings, "woody"));
        data.ignore = {"woody"};
        QVERIFY(schemaOf(data).warnings.empty());
        QCOMPARE(schemaOf(data).fingerprint, schemaOf({.path = plants()}).fingerprint);
        data.ignore = {"wody"};
        QVERIFY_EXCEPTION_THROWN(schemaOf(data), BadInput);
    }

    void dates_areReadInTheOrderThatTheColumnProves() {
        const auto written = [&](const char* form, int days, DateOrder order = DateOrder::Auto) {
            const auto row = [&](int i) {
                return '"' + QLocale::c().toString(QDate(2021, 1 + i % 12, 1 + i % days), form) + "\"," +
                       noise(i) + ',' + kindOf(i);
            };
            return schemaOf({.path = table("sown,height,kind", 100, row), .dateOrder = order});
        };
        for (const char* form : {"MM/dd/yyyy", "d/M/yy", "dd-MM-yyyy", "MMM d, yyyy", "dd-MMM-yy"})
            QCOMPARE(written(form, 25).fingerprint, written("yyyy-MM-dd", 25).fingerprint);
        QVERIFY(mentions(written("MM/dd/yyyy", 11).notes, "data.date_order"));
        QCOMPARE(written("MM/dd/yyyy", 11, DateOrder::MonthFirst).fingerprint,
                 written("yyyy-MM-dd", 11).fingerprint);
        QCOMPARE(localDate("1/13/1970 6:00 PM").read(DateOrder::Auto), std::optional(12.75));
        QVERIFY(!localDate("1.2.24").valid());
    }

    void dateWithTime_isAFeatureToTheMinute_andOrdersExactly_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("written");
        QTest::addColumn<QString>("exact");
        const auto row = [](const char* text, const char* written, const char* exact) {
            QTest::newRow(text) << text << written << exact;
        };
        row("2024/1/2 9:05", "2024-01-02T09:05Z", "2024-01-02T09:05Z");
        row("2024-01-02T09:05:30.250Z", "2024-01-02T09:05Z", "2024-01-02T09:05:30.250Z");
        row("2024-01-02 09:05:30,250", "2024-01-02T09:05Z", "2024-01-02T09:05:30.250Z");
        row("2024-01-02 09:05:30.123456789012+05:30", "2024-01-02T09:05Z", "2024-01-02T09:05:30.123+05:30");
        row("2024-01-02 23:59:59 -0800", "2024-01-02T23:59Z", "2024-01-02T23:59:59-08:00");
        row("2024-01-02 09:05+01", "2024-01-02T09:05Z", "2024-01-02T09:05+01:00");
        row("2024-01-02 09:05 UTC", "2024-01-02T09:05Z", "2024-01-02T09:05Z");
        row("2.1.2024 9:05:07", "2024-01-02T09:05Z", "2024-01-02T09:05:07Z");
        row("1/13/2024 12:05:07 am", "2024-01-13T00:05Z", "2024-01-13T00:05:07Z");
        row("Sept 3, 2024 1:05PM", "2024-09-03T13:05Z", "2024-09-03T13:05Z");
        row("Tue, 02 Jan 2024 09:05:00 GMT", "2024-01-02T09:05Z", "2024-01-02T09:05Z");
        row("02-JAN-69", "1969-01-02T00:00Z", "1969-01-02T00:00Z");
    }
    void dateWithTime_isAFeatureToTheMinute_andOrdersExactly() {
        QFETCH(QString, text);
        QFETCH(QString, written);
        QFETCH(QString, exact);
        const auto millisecondsOf = [](const QString& iso) {
            return QDateTime::fromString(iso, Qt::ISODateWithMs).toMSecsSinceEpoch();
        };
        constexpr double kPerDay = 86'400'000;
        const LocalDate date = localDate(text.toStdString());
        const double days = date.read(DateOrder::Auto).value_or(0);
        QCOMPARE(std::llround(days * kPerDay), millisecondsOf(written));
        QCOMPARE(std::llround((days + date.toExactTime) * kPerDay), millisecondsOf(exact));
    }
    void codes_areNoDates() {
        for (const char* text : {"2024-02-30", "555-123-4567", "192.168.1.10", "1.234.567", "Jan. 2024",
                                 "Marble 3 2020", "12:30:45", "2024-01-02 99:00", "2024-01-02x",
                                 "-2024-01-02", "::::::", "1 2 2024", "99999999999-1-1"})
            QVERIFY2(!localDate(text).valid(), text);
    }

    void squareTable_isAnImageOnlyWithEvidence_andIsScaledByItsRange() {
        const auto named = [&](const QString& stem, int levels) {
            QStringList names;
            for (int i = 0; i < 64; ++i) names << stem + QString::number(i);
            return table(names.join(',') + ",kind", 60, [&](int row) {
                QString text;
                for (int i = 0; i < 64; ++i)
                    text += QString::number(qHash(row * 64 + i, 1) / 7 % static_cast<unsigned>(levels)) + ',';
                return text + kindOf(row);
            });
        };
        CsvData symptoms{.path = named("symptom_", 2)};
        QVERIFY(loadDataset(symptoms, 1).train.shape.isPoint());
        symptoms.readAs = ReadAs::Image;
        QVERIFY(schemaOf(symptoms).image);
        const CsvData digits{.path = named("pixel_", 17)};
        QCOMPARE(schemaOf(digits).image->white, 16.0);
        QCOMPARE(std::ranges::max(loadDataset(digits, 1).train.pixels), 255);
        QCOMPARE(std::ranges::max(loadDataset(asReleased(digits), 1).train.pixels), 16);
    }

    void releasedGuesses_keepTheLastColumnAsTheLabel() {
        const auto row = [](int i) { return QString::number(i % 2) + ',' + noise(i) + ',' + "CQS"[i % 3]; };
        QCOMPARE(schemaOf(releasedTable({.path = table("Survived,Age,Embarked", 100, row)})).label,
                 "Embarked");
    }

    void inference_encodesRowsAsTrainingDid_inAnyColumnOrder() {
        const auto soil = [](int i) { return QString(i % 3 ? "clay" : "sand"); };
        const std::string path =
            table("height,soil,kind", 50, [&](int i) { return noise(i) + ',' + soil(i) + ',' + kindOf(i); });
        const Dataset data = loadDataset(CsvData{.path = path, .testPath = path}, 1);
        const EncodedRows rows =
            encodeTable(table("note,Soil,height", 50, [&](int i) { return "x," + soil(i) + ',' + noise(i); }),
                        data.schema);
        QCOMPARE(rows.inputs, data.test.values);
        QVERIFY(rows.labels.empty() && rows.warnings.empty());
        QVERIFY(
            mentions(encodeTable(table("soil,height", 1, [](int) { return "peat,1"; }), data.schema).warnings,
                     "peat"));
        QVERIFY_EXCEPTION_THROWN(encodeTable(plants(), data.schema), BadInput);
    }

    void underDifferentialPrivacy_aTrainingRowChangesOnlyItsOwnSample() {
        const auto with = [&](int changed, bool separateTest) {
            const auto row = [&](int i) {
                return i == changed ? "987654321,secret,herb"
                                    : noise(i) + (i % 3 ? ",clay," : ",sand,") + kindOf(i);
            };
            CsvData data{
                .path = table("pay,soil,kind", 100, row), .label = "kind", .use = {.privateRows = true}};
            if (separateTest) data.testPath = table("pay,soil,kind", 30, [&](int i) { return row(i + 100); });
            return loadDataset(data, 1);
        };
        for (const bool separateTest : {false, true}) {
            const Dataset before = with(-1, separateTest);
            int trainingRows = 0;
            for (int changed = 0; changed < 10; ++changed) {
                const Dataset after = with(changed, separateTest);
                if (after.test.fingerprint() != before.test.fingerprint()) continue;  // a public row
                ++trainingRows;
                QVERIFY(after.schema.shareable() == before.schema.shareable());
                int different = 0;
                for (std::size_t i = 0; i < before.train.values.size(); i += 3)
                    different += after.train.values[i] != before.train.values[i] ? 1 : 0;
                QCOMPARE(different, 1);
            }
            QVERIFY(trainingRows > 0);
        }
    }

    void underDifferentialPrivacy_aClientsSamplesDependOnItsOwnRows() {
        const auto ofOthers = [&](int extraRows, bool separateTest, std::uint64_t seed) {
            const auto row = [&](int line) {
                const int i = line < extraRows ? 4 * (100 + line) : line - extraRows;
                return QString::number(i % 4) + ',' + noise(i) + ',' + kindOf(i / 4);
            };
            CsvData data{.path = table("site,pay,kind", 200 + extraRows, row),
                         .label = "kind",
                         .standardise = false,
                         .use = {"site", true}};
            if (separateTest) data.testPath = table("site,pay,kind", 60, row);
            const Samples train = loadDataset(data, seed).train;
            std::vector<float> values;
            for (std::size_t i = 0; i < train.writers.size(); ++i)
                if (train.writers[i] != 0) values.push_back(train.values[i]);
            return values;
        };
        for (const bool separateTest : {false, true})
            for (const std::uint64_t seed : {1, 2}) {
                const std::vector<float> before = ofOthers(0, separateTest, seed);
                QCOMPARE(std::ssize(before), separateTest ? 150 : 120);
                for (const int extraRows : {1, 17}) QCOMPARE(ofOthers(extraRows, separateTest, seed), before);
            }
    }

    void splitByColumn_givesEachValueAClient_evenWithASingleRow() {
        const std::string path = table("hospital,height,kind", 100, [](int i) {
            return QString::number(i < 10 ? i + 3 : i % 3) + ',' + noise(i) + ',' + kindOf(i);
        });
        auto json = boost::json::parse(R"({"data": {"kind": "csv"}, "algorithm": {"kind": "federated"},
            "split": {"kind": "column", "column": "hospital"}, "stop": {"rounds": 1}})");
        json = withAssignment(json, "data.path=" + path).value();
        const auto spec = runSpecFrom(json);
        QVERIFY2(spec.ok(), spec.ok() ? "" : spec.error().c_str());
        const Dataset data = loadDataset(spec->data, 1);
        QCOMPARE(data.train.shape.features(), 1);
        QCOMPARE(data.schema.columns[0].categories.at(10), "10");
        const ClientSplit split = splitAmongClients(*spec, data.train);
        QCOMPARE(split.clients(), 13);
        for (std::size_t client = 3; client < 13; ++client) QCOMPARE(split.amounts()[client], 1);
        const auto wrong = runSpecFrom(withAssignment(json, "algorithm.clients=5").value());
        QVERIFY(!wrong.ok() && wrong.error().find("13 clients") != std::string::npos);
    }

    void cifar100_hasFineAndCoarseLabels() {
        const QTemporaryDir folder;
        const auto write = [&](const char* name, const QByteArray& bytes) {
            QFile out(folder.filePath(name));
            QVERIFY(out.open(QIODevice::WriteOnly) && out.write(bytes) == bytes.size());
        };
        const QByteArray record =
            QByteArray("\x13\x63") + QByteArray(1024, 'r') + QByteArray(1024, 'g') + QByteArray(1024, 'b');
        write("train.bin", record.repeated(3));
        write("test.bin", record);
        write("coarse_label_names.txt", QByteArray("other\n").repeated(19) + "vehicles_2\n");
        CifarData cifar{folder.path().toStdString()};
        const Samples train = loadDataset(cifar, 1).train;
        QCOMPARE(train.shape, (SampleShape{{3, 32, 32}, 100}));
        QCOMPARE(train.labels, (std::vector<std::uint8_t>{99, 99, 99}));
        QCOMPARE(train.pixels[1024], 'g');
        cifar.coarse = true;
        const Dataset coarse = loadDataset(cifar, 1);
        QCOMPARE(coarse.schema.className(coarse.test.labels[0]), "vehicles_2");
        write("test.bin", record.chopped(1));
        QVERIFY_EXCEPTION_THROWN(loadDataset(cifar, 1), BadInput);
    }

    void dataFile_getsSettingsOfItsOwn() {
        const auto spec = runSpecFrom(settingsForData(plants()).value());
        QVERIFY2(spec.ok(), spec.ok() ? "" : spec.error().c_str());
        QVERIFY(std::holds_alternative<CsvData>(spec->data));
        QVERIFY(!settingsForData(table(R"({"workers": 2})", 0, {})));
    }
};

RONDO_TEST(TestSchema)

}  // namespace tst_schema

#include "tst_schema.moc"
