#include <QDir>
#include <QFile>
#include <QTemporaryDir>
#include <QTest>
#include <bit>
#include <boost/json/parse.hpp>
#include <cmath>
#include <functional>
#include <memory>

#include "engine/data/arrays/npy.h"
#include "engine/data/dataset.h"
#include "engine/data/sources/data_files.h"
#include "engine/data/sources/overview.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/samples/zip_file.h"
#include "tests/support/test_main.h"

namespace tst_npy {

using namespace rondo;
using test::little;
using test::zip;
using test::ZipEntry;

namespace {

/// The bits of a number as a float of two bytes; not for the smallest.
std::uint64_t half(double value) {
    int exponent = 0;
    const double part = std::frexp(value, &exponent);
    return value == 0 ? 0 : std::uint64_t(std::lround(part * 2048) - 1024 + ((exponent + 14) << 10));
}
std::string encoded(double value, const std::string& type) {
    const int width = type[2] - '0';
    const std::uint64_t bits = type[1] != 'f' ? std::uint64_t(std::int64_t(value))
                               : width == 8   ? std::bit_cast<std::uint64_t>(value)
                               : width == 4   ? std::bit_cast<std::uint32_t>(float(value))
                                              : half(value);
    std::string bytes = little(bits, width);
    if (type[0] == '>') std::reverse(bytes.begin(), bytes.end());
    return bytes;
}

/// A file as NumPy writes it.
std::string file(const std::string& type, const std::string& shape, const std::string& body,
                 bool fortran = false, int version = 1) {
    std::string header = "{'descr': '" + type + "', 'fortran_order': " + (fortran ? "True" : "False") +
                         ", 'shape': " + shape + ", }";
    const int lengthBytes = version == 1 ? 2 : 4;
    while ((8 + lengthBytes + header.size() + 1) % 64 != 0) header += ' ';
    header += '\n';
    return "\x93NUMPY" + std::string{char(version), '\0'} + little(header.size(), lengthBytes) + header +
           body;
}

struct Array {
    std::vector<int> dims;
    std::vector<double> values;  ///< in C's order

    std::string shape() const {
        std::string text = "(";
        for (const int dim : dims) text += std::to_string(dim) + (dims.size() == 1 ? "," : ", ");
        return (dims.size() > 1 ? text.substr(0, text.size() - 2) : text) + ")";
    }
    std::string file(const std::string& type, bool fortran = false, int version = 1) const {
        std::string body;
        for (std::size_t i = 0; i < values.size(); ++i) {
            // In Fortran's order the first axis is the fastest.
            std::size_t place = 0, rest = i;
            for (const int dim : dims) {
                place = place * std::size_t(dim) + rest % std::size_t(dim);
                rest /= std::size_t(dim);
            }
            body += encoded(values[fortran ? place : i], type);
        }
        return tst_npy::file(type, shape(), body, fortran, version);
    }
    Array divided(double by) const {
        Array result = *this;
        for (double& value : result.values) value /= by;
        return result;
    }
    Array as(std::vector<int> other) const { return {std::move(other), values}; }
};

constexpr int kCount = 12, kHeight = 4, kWidth = 5;

/// Pictures without a pattern, with so many channels behind or before the pixels.
Array pictures(int channels = 1, bool channelsLast = true) {
    Array array{channelsLast ? std::vector{kCount, kHeight, kWidth, channels}
                             : std::vector{kCount, channels, kHeight, kWidth},
                {}};
    const int area = kHeight * kWidth;
    for (int i = 0; i < kCount * area * channels; ++i) {
        const int inside = i % (area * channels), sample = i / (area * channels);
        const int channel = channelsLast ? inside % channels : inside / area;
        const int pixel = channelsLast ? inside / channels : inside % area;
        array.values.push_back((sample * 31 + pixel * 89 + channel * 57) % 256);
    }
    return array;
}
Array labels() {
    Array array{{kCount}, {}};
    for (int i = 0; i < kCount; ++i) array.values.push_back(i % 3);
    return array;
}

}  // namespace

class TestNpy : public QObject {
    Q_OBJECT
    std::unique_ptr<QTemporaryDir> folder_;

    std::string root() const { return folder_->path().toStdString(); }
    std::string put(const std::string& name, const std::string& bytes) {
        QFile file(folder_->filePath(QString::fromStdString(name)));
        if (!file.open(QIODevice::WriteOnly)) qFatal("no temporary file");
        file.write(bytes.data(), qint64(bytes.size()));
        return file.fileName().toStdString();
    }
    /// The same samples to learn from and for the test.
    Dataset load(const std::string& samples, const std::string& labels) {
        return loadDataset(NpyData{.path = put("set.npz", zip({{"x_train.npy", samples},
                                                               {"y_train.npy", labels},
                                                               {"x_test.npy", samples},
                                                               {"y_test.npy", labels}},
                                                              true)),
                                   .standardise = false},
                           1);
    }
    static std::string problemOf(const std::function<void()>& use) {
        try {
            use();
        } catch (const BadInput& bad) {
            return bad.what();
        }
        return "accepted";
    }

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }

    void pictures_areTheSameInEveryType_data() {
        QTest::addColumn<QString>("type");
        for (const char* type : {"|u1", "<u2", ">u2", "<u4", ">u4", "<u8", ">u8", "<i2", ">i2", "<i4", ">i4",
                                 "<i8", ">i8", "<f2", ">f2", "<f4", ">f4", "<f8", ">f8"})
            QTest::newRow(type) << type;
    }
    void pictures_areTheSameInEveryType() {
        QFETCH(QString, type);
        const std::string name = type.toStdString(), numbers = labels().file("|u1");
        const Dataset clean = load(pictures().file("|u1"), numbers);
        QCOMPARE(clean.train.shape, (SampleShape{{1, kHeight, kWidth}, 3}));
        QCOMPARE(clean.train.size(), kCount);
        QCOMPARE(int(clean.train.pixels[kHeight * kWidth + 2]), (31 + 2 * 89) % 256);
        QCOMPARE(clean.test.fingerprint(), clean.train.fingerprint());
        const std::uint64_t same = clean.train.fingerprint();
        for (const int version : {1, 2, 3})
            for (const bool fortran : {false, true})
                QCOMPARE(load(pictures().file(name, fortran, version), numbers).train.fingerprint(), same);
        if (name[1] == 'f')
            QCOMPARE(load(pictures().divided(255).file(name), numbers).train.fingerprint(), same);
        QCOMPARE(load(pictures().file("|u1"), labels().file(name)).train.fingerprint(), same);
    }
    void channels_mayBeBeforeOrBehindThePixels() {
        const std::string numbers = labels().file("<i8");
        const Dataset first = load(pictures(3, false).file("|u1"), numbers);
        QCOMPARE(first.train.shape, (SampleShape{{3, kHeight, kWidth}, 3}));
        QCOMPARE(load(pictures(3, true).file("<f4"), numbers).train.fingerprint(), first.train.fingerprint());
        const std::uint64_t grey = load(pictures().file("|u1"), numbers).train.fingerprint();
        for (const std::vector<int>& dims :
             {std::vector{kCount, kHeight, kWidth}, {kCount, 1, kHeight, kWidth}})
            QCOMPARE(load(pictures().as(dims).file("|u1"), numbers).train.fingerprint(), grey);
    }
    void normalisedPictures_areTheSameAgain() {
        Array array = pictures(), normal = array;
        array.values[0] = 0, array.values[1] = 255;
        for (std::size_t i = 0; i < array.values.size(); ++i)
            normal.values[i] = (array.values[i] / 255 - 0.25) / 0.5;
        const std::string numbers = labels().file("|u1");
        const Dataset clean = load(array.file("|u1"), numbers), read = load(normal.file("<f4"), numbers);
        QCOMPARE(read.train.pixels, clean.train.pixels);
        QVERIFY(clean.schema.notes.empty() && read.schema.image->keepsValues);
        const Dataset rescaled = loadDataset(NpyData{.path = root() + "/set.npz", .keepValues = false}, 1);
        QCOMPARE(rescaled.train.fingerprint(), clean.train.fingerprint());
        QCOMPARE(rescaled.schema.notes.size(), std::size_t{1});
        VERIFY_FACTS(rescaled.schema.notes[0], "…-0.5 to 1.5…256 levels…");
        for (const std::size_t bytes : {std::size_t{1}, std::size_t{1'000'000}})
            QCOMPARE(overviewOf(NpyData{root() + "/set.npz"}, bytes)->schema.summary, read.schema.summary);
        QCOMPARE(overviewOf(NpyData{root() + "/set.npz"}, 1'000'000)->schema.notes, read.schema.notes);
    }
    void quickLook_readsTheBeginningOfEachOrder_data() {
        QTest::addColumn<bool>("packed");
        QTest::newRow("file") << false;
        QTest::newRow("archive") << true;
    }
    void quickLook_readsTheBeginningOfEachOrder() {
        QFETCH(bool, packed);
        const std::size_t row = std::size_t{kHeight} * kWidth;
        for (const bool fortran : {false, true}) {
            const std::string bytes = pictures().file("<u2", fortran);
            const std::string archive = zip({{"a.npy", bytes}}, true);
            const NpyPlace place =
                packed ? NpyPlace{put("a.npz", archive), "a.npy"} : NpyPlace{put("a.npy", bytes), ""};
            const NpyArray some = readArray(place, {}, 5 * row * 2);
            QCOMPARE(some.dims[0], 5);
            QCOMPARE(some.bytes.size(), 5 * row * 2);
            std::vector<double> values(some.size());
            some.read(0, values);
            for (std::size_t i = 0; i < values.size(); ++i) QCOMPARE(values[i], pictures().values[i]);
        }
    }
    void truthValues_areBlackAndWhite() {
        Array array = pictures();
        for (double& value : array.values) value = value > 100;
        const Dataset data = load(array.file("|b1"), labels().file("|i1"));
        for (std::size_t i = 0; i < array.values.size(); ++i)
            QCOMPARE(int(data.train.pixels[i]), array.values[i] == 1 ? 255 : 0);
        QCOMPARE(load(array.file("<f4"), labels().file("|i1")).train.fingerprint(), data.train.fingerprint());
    }
    void labels_areNumberedFromZero() {
        const std::string samples = pictures().file("|u1");
        const std::uint64_t same = load(samples, labels().file("|u1")).train.fingerprint();
        Array fromOne = labels(), oneHot{{kCount, 3}, std::vector<double>(std::size_t{3} * kCount)},
              apart = labels();
        for (int i = 0; i < kCount; ++i) {
            fromOne.values[std::size_t(i)] += 1;
            apart.values[std::size_t(i)] = 100 * (i % 3) - 100;
            oneHot.values[3 * std::size_t(i) + std::size_t(i) % 3] = 1;
        }
        for (const Array& other : {fromOne, apart, oneHot, labels().as({kCount, 1})})
            QCOMPARE(load(samples, other.file("<f4")).train.fingerprint(), same);
    }
    void labels_mayBeTexts() {
        const std::string samples = pictures().file("|u1");
        std::string wide, narrow;
        for (int i = 0; i < kCount; ++i) {
            const std::u32string name = i % 3 == 0 ? U"Ara" : i % 3 == 1 ? U"Boa" : U"Öl";
            for (std::size_t at = 0; at < 3; ++at) {
                wide += little(at < name.size() ? name[at] : 0, 4);
                narrow += at < name.size() ? char(name[at] < 128 ? name[at] : 'z') : '\0';
            }
        }
        const std::string shape = labels().shape();
        const std::uint64_t same = load(samples, labels().file("|u1")).train.fingerprint();
        QCOMPARE(load(samples, file("<U3", shape, wide)).train.fingerprint(), same);
        QCOMPARE(overviewOf(NpyData{root() + "/set.npz"}, 1'000'000)->schema.classes,
                 (std::vector<std::string>{"Ara", "Boa", "Öl"}));
        QCOMPARE(load(samples, file("|S3", shape, narrow)).train.fingerprint(), same);
    }
    void rowsOfNumbers_stayFloats() {
        Array rows{{kCount, 3}, {}};
        for (int i = 0; i < 3 * kCount; ++i) rows.values.push_back(i * 0.5 - 7);
        const Samples train = load(rows.file("<f8"), labels().file("<i4")).train;
        QCOMPARE(train.shape, (SampleShape{{3}, 3}));
        QVERIFY(train.pixels.empty());
        for (std::size_t i = 0; i < rows.values.size(); ++i) QCOMPARE(train.values[i], float(rows.values[i]));
        rows.values[4] = NAN;
        VERIFY_FACTS(problemOf([&] { load(rows.file("<f8"), labels().file("<i4")); }),
                     "data.path: " + root() + "/set.npz/x_train.npy: …index 1 …NaN…");
    }
    void rowsOnUnusualScales_areWarnedOf() {
        const auto warns = [&](double firstScale, double secondScale, double offset) {
            Array rows{{kCount, 2}, {}};
            for (int i = 0; i < kCount; ++i)
                rows.values.insert(rows.values.end(), {firstScale * (i % 4) + offset, secondScale * (i % 3)});
            return std::ranges::any_of(
                load(rows.file("<f8"), labels().file("<i4")).schema.warnings,
                [](const std::string& text) { return text.find("data.standardise") != text.npos; });
        };
        QVERIFY(!warns(1, 2, 3));
        QVERIFY(warns(1, 50, 0));
        QVERIFY(warns(1, 1, 2000));
        QVERIFY(warns(500, 500, 0));
        QVERIFY(warns(0.001, 0.001, 0));
    }
    void flatPicturesOfMnist_arePictures() {
        Array flat{{kCount, 784}, {}};
        for (int i = 0; i < 784 * kCount; ++i) flat.values.push_back(i % 256);
        const Samples clean = load(flat.file("|u1"), labels().file("|u1")).train;
        QCOMPARE(clean.shape, (SampleShape{{1, 28, 28}, 3}));
        const std::string path = root() + "/set.npz";
        for (const std::string& same : {flat.file("<i8"), flat.file("<f4"), flat.divided(255).file("<f4")}) {
            QCOMPARE(load(same, labels().file("|u1")).train.fingerprint(), clean.fingerprint());
            QCOMPARE(requireFiles(NpyData{path})->shape, clean.shape);
        }
        flat.values[9] = 0.3;
        QCOMPARE(load(flat.file("<f4"), labels().file("|u1")).train.shape, (SampleShape{{784}, 3}));
        QCOMPARE(requireFiles(NpyData{path})->shape, (SampleShape{{784}, 3}));
    }

    void arrays_areFoundInFilesAndFolders() {
        const std::string x = pictures().file("|u1"), y = labels().file("|u1");
        const std::uint64_t same = load(x, y).train.fingerprint();
        const auto train = [&](const std::string& path) {
            return loadDataset(NpyData{path}, 1).train.fingerprint();
        };
        const std::string stored = put("stored.npz", zip({{"test_images.npy", x},
                                                          {"test_labels.npy", y},
                                                          {"train_images.npy", x},
                                                          {"train_labels.npy", y}},
                                                         false));
        QCOMPARE(train(stored), same);
        for (const char* name : {"X_train.npy", "X_test.npy"}) put(name, x);
        for (const char* name : {"y_train.npy", "y_test.npy"}) put(name, y);
        QCOMPARE(train(root()), same);
        QCOMPARE(train(root() + "/X_train.npy"), same);
    }
    void samples_areHeldBackIfThereAreNoneForTheTest_data() {
        QTest::addColumn<QString>("x");
        QTest::addColumn<QString>("y");
        for (const auto& [x, y] : {std::pair{"x", "y"},
                                   {"X", "y"},
                                   {"data", "labels"},
                                   {"data", "target"},
                                   {"arr_0", "arr_1"},
                                   {"x_train", "y_train"}})
            QTest::addRow("%s and %s", x, y) << x << y;
        QTest::newRow("a file with its labels beside it") << "birds.npy"
                                                          << "birds_labels";
        QTest::newRow("a file with labels of any name") << "birds.npy"
                                                        << "y";
    }
    void samples_areHeldBackIfThereAreNoneForTheTest() {
        QFETCH(QString, x);
        QFETCH(QString, y);
        const bool files = x.endsWith(".npy");
        const std::string samples = pictures().file("|u1"), numbers = labels().file("|u1");
        std::string path;
        if (files) {
            path = put(x.toStdString(), samples);
            put(y.toStdString() + ".npy", numbers);
        } else {
            path = put("set.npz",
                       zip({{x.toStdString() + ".npy", samples}, {y.toStdString() + ".npy", numbers}}, true));
        }
        const NpyData spec{.path = path, .test = 0.25};
        const Dataset data = loadDataset(spec, 1);
        QCOMPARE(data.train.size(), 9);
        QCOMPARE(data.test.size(), 3);
        QCOMPARE(factsOfFiles(spec)->train, 9);
        QCOMPARE(factsOfFiles(spec)->shape, data.train.shape);
        QVERIFY(loadDataset(spec, 2).train.fingerprint() != data.train.fingerprint());
        const Array all = pictures();
        for (const Samples* part : {&data.train, &data.test})
            for (std::size_t i = 0; i < part->labels.size(); ++i) {
                const int first = part->pixels[i * kHeight * kWidth];  // 31 times the number of the sample
                int sample = 0;
                while (sample * 31 % 256 != first) ++sample;
                QCOMPARE(int(part->labels[i]), sample % 3);
            }
        QCOMPARE(loadDataset(NpyData{path, 4, 2}, 1).train.size(), 2);
        QCOMPARE(loadDataset(NpyData{path, 4, 2}, 1).test.size(), 4);
    }

    void badFile_isRefused_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* name, const std::string& bytes, const char* says) {
            QTest::newRow(name) << QByteArray::fromStdString(bytes) << says;
        };
        const std::string good = file("<f4", "(2, 3)", std::string(24, 'x'));
        row("cut in its header", good.substr(0, 50), "…header is truncated");
        row("cut in its length", good.substr(0, 9), "…header is truncated");
        row("cut in its values", good.substr(0, good.size() - 1),
            "…incomplete…2×3 values of 4 bytes…23 bytes");
        row("longer", good + "x", "…too long…2×3 values of 4 bytes…25 bytes");
        row("pickle", file("|O", "(2,)", "\x80\3]q"), "…pickled…");
        row("dates", file("<M8", "(2,)", std::string(16, 'x')), "…dtype <M8…");
        row("complex", file("<c8", "(2,)", std::string(16, 'x')), "…dtype <c8…");
        std::string records = file("<f4", "(2,)", std::string(8, 'x'));
        records.replace(records.find("'<f4'"), 5, "[('a'");
        row("records", records, "…structured array…");
        row("version", file("<f4", "(2,)", "", false, 4), "…version 4…1 to 3");
        row("no shape", file("<f4", "2", ""), "has a damaged header");
        row("negative", file("<f4", "(-2,)", ""), "has a damaged header");
        row("open", file("<f4", "(2, ", ""), "has a damaged header");
        row("large", file("<f8", "(60000, 500, 500)", "x"), "…60000×500×500 values of 8 bytes…4000 MB");
        row("overflow", file("<f8", "(4294967296, 4294967296, 4)", "x"),
            "…4294967296×4294967296×4 values of 8 bytes…4000 MB");
        row("1 GB that isn't there", file("|u1", "(1000000000,)", "x"),
            "…incomplete…1000000000 values of 1 byte,… 1 byte");
    }
    void badFile_isRefused() {
        QFETCH(QByteArray, bytes);
        QFETCH(QString, says);
        const std::string plain = put("a.npy", bytes.toStdString());
        VERIFY_FACTS(problemOf([&] { readArray({plain, ""}); }), plain + ": " + says.toStdString());
        const std::string packed = put("a.npz", zip({{"a.npy", bytes.toStdString()}}, true));
        VERIFY_FACTS(problemOf([&] {
                         readArray({packed, "a.npy"});
                     }),
                     packed + "/a.npy: " + says.toStdString());
    }
    void badArchive_isRefused() {
        const std::string good = file("|u1", "(1000,)", std::string(1000, 'x'));
        const auto says = [&](const ZipEntry& entry, std::size_t cut = 0) {
            std::string bytes = zip({entry}, true);
            const std::string path = put("a.npz", bytes.substr(0, bytes.size() - cut));
            const std::string problem = problemOf([&] { readArray({path, "a.npy"}); });
            return problem.starts_with(path) ? problem.substr(path.size()) : problem;
        };
        QCOMPARE(says({"a.npy", good}), "accepted");
        VERIFY_FACTS(says({"a.npy", good, -1, false}), "/a.npy: …damaged…extracted");
        QVERIFY(says({"a.npy", good}, 30).starts_with(": is damaged or incomplete ("));
        // The header fits the size that the archive says, but there is more or less.
        std::string bomb = good;
        bomb.resize(good.size() + 50'000'000);
        VERIFY_FACTS(says({"a.npy", bomb, std::int64_t(good.size())}), "/a.npy: …longer than the archive…");
        VERIFY_FACTS(says({"a.npy", good.substr(0, 500), std::int64_t(good.size())}),
                     "/a.npy: …shorter than the archive…");
    }
    void badSet_isRefused() {
        const std::string x = pictures().file("|u1"), y = labels().file("|u1");
        const auto says = [&](const std::vector<ZipEntry>& entries) {
            const std::string path = put("a.npz", zip(entries, false));
            const std::string problem = problemOf([&] { loadDataset(NpyData{path}, 1); });
            return problem.starts_with("data.path: " + path) ? problem.substr(11 + path.size()) : problem;
        };
        VERIFY_FACTS(says({{"a.npy", x}, {"b.npy", y}}), ": …arrays a, b;…x and y…x_train…");
        VERIFY_FACTS(says({{"readme.txt", "x"}}), ": …no arrays…x and y…x_train…");
        QCOMPARE(says({{"x.npy", x}, {"y.npy", file("|u1", "(11,)", std::string(11, '\1'))}}),
                 "/y.npy: has 11 labels for 12 samples");
        VERIFY_FACTS(says({{"x.npy", x}, {"y.npy", file("|u1", "(12,)", std::string(12, '\1'))}}),
                     "/y.npy: …one class…");
        VERIFY_FACTS(says({{"x.npy", x}, {"y.npy", labels().divided(2).file("<f4")}}),
                     "/y.npy: …index 1 …not an integer…data.target…");
        VERIFY_FACTS(says({{"x.npy", x}, {"y.npy", file("|u1", "(12, 2)", std::string(24, '\1'))}}),
                     "/y.npy: …2 columns…index 0 …one-hot…");
        Array broken = pictures();
        broken.values[7] = NAN;
        VERIFY_FACTS(says({{"x.npy", broken.file("<f4")}, {"y.npy", y}}), "/x.npy: …nan…1e30");
        VERIFY_FACTS(says({{"x.npy", file("|u1", "(12,)", std::string(12, 'x'))}, {"y.npy", y}}),
                     "/x.npy: …shape 12;…(samples, features)…");
        VERIFY_FACTS(problemOf([&] { loadDataset(NpyData{put("a.txt", "%PDF")}, 1); }),
                     "data.path: " + root() + "/a.txt: ….npz or .npy…PDF…");
        VERIFY_FACTS(problemOf([&] { loadDataset(NpyData{put("a.npy", x)}, 1); }),
                     "data.path: " + root() + "/a.npy: …no labels…a_labels.npy, labels.npy or y.npy…");
        QCOMPARE(problemOf([&] { loadDataset(NpyData{root() + "/none"}, 1); }),
                 "data.path: " + root() + "/none: no such file or folder");
    }
    void settingsOfOwnFiles_areReadAndWritten() {
        auto json = boost::json::parse(R"({"stop":{"steps":1},"data":{"kind":"npy","path":"/no/set.npz"}})");
        const auto npy = runSpecFrom(json);
        QVERIFY2(npy.ok(), npy ? "" : npy.error().c_str());
        QVERIFY(npy->data == DataSpec(NpyData{"/no/set.npz"}));
        for (const char* change : {"data.kind=images", "data.path=/no/pets", "data.colour=true",
                                   "data.side=32", "data.test=100", "model.kind=cnn"})
            json = withAssignment(json, change).value();
        const auto images = runSpecFrom(json);
        QVERIFY2(images.ok(), images ? "" : images.error().c_str());
        QVERIFY(images->data == DataSpec(ImagesData{"/no/pets", 32, true, 100}));
        QVERIFY(*parseRunSpec(toText(*images)) == *images);
    }
    void reading_canBeStopped() {
        load(pictures().file("|u1"), labels().file("|u1"));
        std::stop_source stop;
        stop.request_stop();
        QVERIFY_EXCEPTION_THROWN(loadDataset(NpyData{root() + "/set.npz"}, 1, 1, stop.get_token()),
                                 DataCancelled);
    }
};

RONDO_TEST(TestNpy)

}  // namespace tst_npy

#include "tst_npy.moc"
