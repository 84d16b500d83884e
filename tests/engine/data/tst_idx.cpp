#include <zlib.h>

#include <QDateTime>
#include <QDir>
#include <QFile>
#include <QTemporaryDir>
#include <QTest>
#include <array>
#include <memory>

#include "engine/data/dataset.h"
#include "engine/data/images/idx.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/validate.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_idx {

using namespace rondo;

namespace {
std::string idx(std::initializer_list<std::uint32_t> dims, const std::string& body, char type = 8) {
    std::string bytes{'\0', '\0', type, static_cast<char>(dims.size())};
    for (const std::uint32_t dim : dims) {
        for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(dim >> shift);
    }
    return bytes + body;
}
std::string images(std::uint32_t n) {
    return idx({n, 2, 3}, std::string(n * 6, '\x33'));
}
std::string labels(std::uint32_t n) {
    std::string body;
    for (std::uint32_t i = 0; i < n; ++i) body += static_cast<char>(i % 10);
    return idx({n}, body);
}
}  // namespace

class TestIdx : public QObject {
    Q_OBJECT
    std::unique_ptr<QTemporaryDir> folder_;

    std::string root() const { return folder_->path().toStdString(); }
    std::string put(const char* name, const std::string& bytes) {
        QFile file(folder_->filePath(name));
        if (!file.open(QIODevice::WriteOnly)) qFatal("no temporary file");
        file.write(bytes.data(), qint64(bytes.size()));
        return file.fileName().toStdString();
    }
    std::string putPacked(const char* name, const std::string& bytes) {
        const std::string file = folder_->filePath(name).toStdString();
        gzFile out = gzopen(file.c_str(), "wb9");
        gzwrite(out, bytes.data(), unsigned(bytes.size()));
        gzclose(out);
        return file;
    }
    void putGoodFolder() {
        put("train-images-idx3-ubyte", images(20));
        put("train-labels-idx1-ubyte", labels(20));
        putPacked("t10k-images.idx3-ubyte.gz", images(5));
        putPacked("t10k-labels.idx1-ubyte.gz", labels(5));
    }
    /// A whole set of 8×6 pictures; label i is i % classes + first, and pixel k of a picture is k.
    void putSet(const QString& folder, std::array<const char*, 4> names, std::uint8_t classes = 10,
                std::uint8_t first = 0) {
        QVERIFY(QDir(folder_->path()).mkpath(folder));
        std::string pixels, labels;
        for (int i = 0; i < 40; ++i) {
            labels += static_cast<char>(i % classes + first);
            for (int k = 0; k < 48; ++k) pixels += static_cast<char>(k);
        }
        for (std::size_t i = 0; i < 4; ++i) {
            const QString name = folder + '/' + names[i];
            QVERIFY(QDir(folder_->path()).mkpath(QFileInfo(name).path()));
            const std::string bytes = i % 2 == 0 ? idx({40, 8, 6}, pixels) : idx({40}, labels);
            if (name.endsWith(".gz"))
                putPacked(qPrintable(name), bytes);
            else
                put(qPrintable(name), bytes);
        }
    }
    static constexpr std::array kMnist{"train-images-idx3-ubyte", "train-labels-idx1-ubyte",
                                       "t10k-images-idx3-ubyte", "t10k-labels-idx1-ubyte"};

    template <class Read>
    void refuses(Read read, const std::string& where, const std::string& says) {
        try {
            read();
        } catch (const BadInput& problem) {
            QVERIFY2(problem.problems().at(0).where == where, problem.what());
            QVERIFY2(problem.problems().at(0).what.find(says) != std::string::npos, problem.what());
            return;
        }
        QFAIL(("accepted, expected: " + says).c_str());
    }

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }

    void folder_isReadPlainAndPacked() {
        putGoodFolder();
        const Dataset data = loadDataset(IdxData{root(), 0, 0}, 1);
        QCOMPARE(data.train.size(), 20);
        QCOMPARE(data.test.size(), 5);
        QVERIFY((data.train.shape.dims == std::vector<std::int64_t>{1, 2, 3}));
        QCOMPARE(data.train.shape.classes, 10);
        QCOMPARE(int(data.test.labels[4]), 4);
        QCOMPARE(data.test.pixels.size(), std::size_t{30});
        QVERIFY(data.schema.summary.starts_with("20 greyscale images of 2 × 3 pixels, 10 classes"));
    }
    void usualNames_areFoundAmongThousandsOfFiles() {
        putGoodFolder();
        for (int i = 0; i < 2500; ++i) put(qPrintable(QString::number(i) + ".png"), "");
        QCOMPARE(loadDataset(IdxData{root(), 0, 0}, 1).train.size(), 20);
    }
    void countedSets_takeTheFirst() {
        putGoodFolder();
        const Dataset data = loadDataset(IdxData{root(), 7, 2}, 1);
        QCOMPARE(data.train.size(), 7);
        QCOMPARE(data.train.pixels.size(), std::size_t{42});
        QCOMPARE(data.test.size(), 2);
        refuses(
            [&] {
                loadDataset(IdxData{root(), 21, 0}, 1);
            },
            "data.path", root() + "/train-images-idx3-ubyte: has 20 images, but the settings ask for 21");
    }
    void wrongFolder_isRefused() {
        refuses(
            [&] {
                loadDataset(IdxData{root() + "/none", 0, 0}, 1);
            },
            "data.path", root() + "/none: no such folder");
        refuses([&] { loadDataset(IdxData{"", 0, 0}, 1); }, "data.path", "is not set");
        const std::string file = put("file", "x");
        refuses([&] { loadDataset(IdxData{file, 0, 0}, 1); }, "data.path", file + ": is not a folder");
        refuses(
            [&] {
                loadDataset(IdxData{root(), 0, 0}, 1);
            },
            "data.path", root() + "/train-images-idx3-ubyte: is missing");
    }
    void missingRelativeFolder_isNamedWithTheCurrentFolder() {
        const std::string place = " (relative to " + QDir::currentPath().toStdString() + ")";
        refuses(
            [&] {
                loadDataset(IdxData{"nowhere", 0, 0}, 1);
            },
            "data.path", "nowhere: no such folder" + place);
        try {
            loadDataset(IdxData{"/nowhere", 0, 0}, 1);
        } catch (const BadInput& problem) {
            QCOMPARE(std::string(problem.what()), std::string("data.path: /nowhere: no such folder"));
            return;
        }
        QFAIL("accepted");
    }
    void setsThatDontMatch_areRefused() {
        putGoodFolder();
        const std::string file = put("train-labels-idx1-ubyte", labels(19));
        refuses(
            [&] {
                loadDataset(IdxData{root(), 0, 0}, 1);
            },
            "data.path", file + ": has 19 labels for 20 images");
        put("train-labels-idx1-ubyte", labels(0));
        const std::string empty = put("train-images-idx3-ubyte", images(0));
        refuses([&] { loadDataset(IdxData{root(), 0, 0}, 1); }, "data.path", empty + ": contains no images");
        put("train-labels-idx1-ubyte", labels(3));
        put("train-images-idx3-ubyte", idx({3, 4, 4}, std::string(48, 'x')));
        refuses(
            [&] {
                loadDataset(IdxData{root(), 0, 0}, 1);
            },
            "data.path", root() + ": its training and test images differ in size");
        put("train-images-idx3-ubyte", idx({3, 0, 4}, ""));
        refuses(
            [&] {
                loadDataset(IdxData{root(), 0, 0}, 1);
            },
            "data.path", empty + ": contains images without pixels");
    }
    void badFile_isRefused_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* name, const std::string& bytes, const char* says) {
            QTest::newRow(name) << QByteArray::fromStdString(bytes) << says;
        };
        row("empty", "", "is empty");
        row("cut in magic", images(2).substr(0, 3), "truncated after 3 bytes");
        row("cut in sizes", images(2).substr(0, 11), "truncated after 11 bytes");
        row("cut in values", images(2).substr(0, 20), "= 12 values, but it contains 4");
        row("longer", images(2) + "x", "is longer");
        row("not idx", "PK\3\4 a zip file, in fact", "not an IDX file");
        row("floats", idx({1, 2, 3}, "", 13), "type 13");
        row("labels", labels(4), "has 1 dimension, expected 3");
        row("4 GB", idx({0xffffffffu, 1, 1}, "x"), "4294967295×1×1 values; the limit is 1073741824");
        row("overflow", idx({0xffffffffu, 0xffffffffu, 0xffffffffu}, "x"), "the limit is 1073741824");
        row("overflow to zero", idx({0x80000000u, 0x80000000u, 4}, "x"), "the limit is 1073741824");
        row("1 GB that isn't there", idx({0x40000000u, 1, 1}, "x"), "it contains 1");
    }
    void badFile_isRefused() {
        QFETCH(QByteArray, bytes);
        QFETCH(QString, says);
        const std::string file = put("plain", bytes.toStdString());
        refuses([&] { readIdxFile(file, 3); }, file, says.toStdString());
        if (bytes.isEmpty()) return;
        const std::string packed = putPacked("packed.gz", bytes.toStdString());
        refuses([&] { readIdxFile(packed, 3); }, packed, says.toStdString());
    }
    void damagedGzip_isRefused() {
        const std::string file = putPacked("a.gz", idx({100, 2, 3}, std::string(600, 'q')));
        QFile raw(QString::fromStdString(file));
        QVERIFY(raw.open(QIODevice::ReadOnly));
        QByteArray bytes = raw.readAll();
        put("a.gz", bytes.left(bytes.size() - 9).toStdString());
        refuses([&] { readIdxFile(file, 3); }, file, "gzip data ends early");
        bytes[bytes.size() - 6] = char(bytes[bytes.size() - 6] ^ 1);  // the checksum
        put("a.gz", bytes.toStdString());
        refuses([&] { readIdxFile(file, 3); }, file, "damaged gzip data");
    }
    void gzipBomb_isInflatedNoFurtherThanItsHeaderSays_data() {
        QTest::addColumn<int>("megabytes");
        for (const int megabytes : {2, 200}) QTest::addRow("%d megabytes", megabytes) << megabytes;
    }
    void gzipBomb_isInflatedNoFurtherThanItsHeaderSays() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(int, megabytes);
        const std::string file = putPacked(
            "bomb.gz", idx({1, 1, 1}, std::string(static_cast<std::size_t>(megabytes) << 20, '\0')));
        refuses([&] { readIdxFile(file, 3); }, file, "is longer than the 1×1×1 values");
    }
    void commonFolderLayouts_areFound_data() {
        QTest::addColumn<QString>("folder");
        QTest::addColumn<QStringList>("names");
        QTest::addColumn<QString>("path");
        const QStringList plain(kMnist.begin(), kMnist.end());
        QTest::newRow("above MNIST/raw") << "data/MNIST/raw" << plain << "data";
        QTest::newRow("with a slash") << "data" << plain << "data/";
        QTest::newRow("one of its files") << "data" << plain << "data/train-images-idx3-ubyte";
        QTest::newRow("test instead of t10k")
            << "own"
            << QStringList{"train-images-idx3-ubyte", "train-labels-idx1-ubyte", "test-images-idx3-ubyte",
                           "test-labels-idx1-ubyte"}
            << "own";
        QTest::newRow("other joints and case")
            << "own"
            << QStringList{"Train_Images.idx3-ubyte", "TRAIN-LABELS.IDX1-UBYTE.GZ", "test images",
                           "test.labels.gz"}
            << "own";
        QStringList unpacked;
        for (const QString& name : plain) unpacked << name + '/' + name;
        QTest::newRow("a folder for each file") << "archive" << unpacked << "archive";
        QTest::newRow("one of those folders") << "archive" << unpacked << "archive/train-images-idx3-ubyte";
    }
    void commonFolderLayouts_areFound() {
        QFETCH(QString, folder);
        QFETCH(QStringList, names);
        QFETCH(QString, path);
        std::array<QByteArray, 4> kept;
        std::array<const char*, 4> files{};
        for (int i = 0; i < 4; ++i) files[size_t(i)] = (kept[size_t(i)] = names[i].toUtf8()).constData();
        putSet(folder, files);
        const Dataset data = loadDataset(IdxData{root() + '/' + path.toStdString(), 0, 3}, 1);
        QCOMPARE(data.train.size(), 40);
        QCOMPARE(data.test.size(), 3);
        QCOMPARE(data.train.shape, (SampleShape{{1, 8, 6}, 10}));
    }
    void severalSets_areChosenByThePath() {
        for (const char* set : {"digits", "letters"}) {
            std::array<std::string, 4> names;
            std::array<const char*, 4> files{};
            for (std::size_t i = 0; i < 4; ++i)
                files[i] = (names[i] = std::string("emnist-") + set + '-' + kMnist[i]).c_str();
            putSet("raw", files, set[0] == 'd' ? 10 : 26, set[0] == 'd' ? 0 : 1);
        }
        const std::string raw = root() + "/raw";
        refuses([&] { loadDataset(IdxData{raw}, 1); }, "data.path",
                "2 datasets; choose one of them: " + raw + "/emnist-digits, " + raw + "/emnist-letters");
        QCOMPARE(loadDataset(IdxData{raw + "/emnist-digits"}, 1).train.shape.classes, 10);
        QCOMPARE(loadDataset(IdxData{raw + "/letters"}, 1).train.shape.classes, 26);
        refuses([&] { loadDataset(IdxData{raw + "/byclass"}, 1); }, "data.path", "byclass: no such folder");
        // Among several sets, files with MNIST's own names come first.
        putSet("raw", kMnist, 7);
        QCOMPARE(loadDataset(IdxData{raw}, 1).train.shape.classes, 7);
    }
    void lettersOfEmnist_areUprightAndCountedFromZero() {
        putSet(".",
               {"emnist-letters-train-images-idx3-ubyte", "emnist-letters-train-labels-idx1-ubyte",
                "emnist-letters-test-images-idx3-ubyte", "emnist-letters-test-labels-idx1-ubyte"},
               26, 1);
        const Dataset data = loadDataset(IdxData{root(), 30, 0}, 1);
        QCOMPARE(data.train.shape, (SampleShape{{1, 6, 8}, 26}));
        QCOMPARE(int(data.train.labels[0]), 0);
        QCOMPARE(int(data.train.labels[25]), 25);
        for (int y = 0; y < 6; ++y)
            for (int x = 0; x < 8; ++x)
                QCOMPARE(int(data.train.pixels[std::size_t(48 + y * 8 + x)]), x * 6 + y);
        const Samples own = readOwnSamples(root());
        QCOMPARE(own.shape, data.train.shape);
        QCOMPARE(own.labels[3], data.train.labels[3]);
    }
    void labelsOfQmnist_areTheFirstOfEightNumbers() {
        putSet(".", kMnist);
        std::string rows;
        for (int i = 0; i < 40; ++i) rows += std::string("\0\0\0", 3) + char(i % 5) + std::string(28, '\x7');
        QVERIFY(QFile::remove(folder_->filePath("train-labels-idx1-ubyte")));
        put("train-labels-idx2-int", idx({40, 8}, rows, 12));
        const Samples train = loadDataset(IdxData{root(), 0, 0}, 1).train;
        QCOMPARE(int(train.labels[4]), 4);
        QCOMPARE(int(train.labels[5]), 0);
    }

    void headersOfFiles_giveShapeAndLabels() {
        putSet("four", kMnist, 4);
        const IdxData data{root() + "/four", 30, 0};
        QCOMPARE(factsOfFiles(data)->shape, (SampleShape{{1, 8, 6}, 4}));
        QCOMPARE(factsOfFiles(data)->shape, loadDataset(data, 1).train.shape);
        QCOMPARE(factsOfFiles(data)->train, 30);
        QCOMPARE(inspectData(data).shape, factsOfFiles(data)->shape);
        QCOMPARE(inspectData(data).trainSamples, std::optional<std::int64_t>(30));
        QCOMPARE(factsOfFiles(IdxData{data.path})->train, 40);
        putSet("four", kMnist, 26);  // other files at the same place
        QFile touched(folder_->filePath("four/train-labels-idx1-ubyte"));
        QVERIFY(touched.open(QIODevice::ReadWrite));
        QVERIFY(
            touched.setFileTime(QDateTime::currentDateTime().addSecs(5), QFileDevice::FileModificationTime));
        QCOMPARE(factsOfFiles(data)->shape.classes, 26);
        // A worker on another machine receives its samples and has no such folder.
        const IdxData elsewhere{"/no/such/folder"};
        QVERIFY(!factsOfFiles(elsewhere));
        QCOMPARE(inspectData(elsewhere).shape, (SampleShape{{1, 28, 28}, 10}));
        QVERIFY_EXCEPTION_THROWN(requireFiles(elsewhere), BadInput);
        QCOMPARE(requireFiles(data)->shape.classes, 26);
        QVERIFY(!requireFiles(DigitsData{}));
    }
    void settings_areCheckedAgainstTheFiles() {
        putSet("letters", kMnist, 26);
        RunSpec spec;
        spec.stop.rounds = 1;
        spec.data = IdxData{root() + "/letters"};
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = 4, .fraction = 1}};
        spec.split = LabelsSplit{12};
        QCOMPARE(textOf(validate(spec)), "");
        spec.split = LabelsSplit{27};
        QCOMPARE(textOf(validate(spec)), "split.per_worker: 27, expected at most the 26 labels");
        spec.data = IdxData{"/no/such/folder"};  // as on a worker that receives its samples
        spec.split = LabelsSplit{12};
        QCOMPARE(textOf(validate(spec)), "");
        spec.data = IdxData{root() + "/letters"};
        spec.model = LenetModel{};
        QVERIFY(textOf(validate(spec)).starts_with("model.kind: this model needs images larger than 8×6"));
    }
    void windowsPath_isNamedAsTheCause() {
        refuses([&] { loadDataset(IdxData{"C:\\Users\\ada\\mnist"}, 1); }, "data.path",
                "no such folder (this looks like a Windows path");
    }

    void realMnist_isRead() {
        const QString folder = test::sourcePath("../shared/data/mnist-10k");
        if (!QFile::exists(folder)) QSKIP("../shared/data/mnist-10k is not here");
        const Dataset data = loadDataset(IdxData{folder.toStdString(), 0, 0}, 1);
        QVERIFY((data.train.shape == SampleShape{{1, 28, 28}, 10}));
        QVERIFY(data.train.size() > 1000 && data.test.size() > 1000);
        std::vector<int> counts(10);
        for (const auto label : data.train.labels) ++counts.at(label);
        for (const int count : counts) QVERIFY(count > data.train.size() / 20);
    }
};

RONDO_TEST(TestIdx)

}  // namespace tst_idx

#include "tst_idx.moc"
