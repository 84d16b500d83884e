#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <zlib.h>

#include <QDir>
#include <QFile>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTest>
#include <fstream>
#include <memory>
#include <new>

#include "engine/data/dataset.h"
#include "engine/data/images/image_folder.h"
#include "engine/data/images/picture.h"
#include "engine/data/sources/data_files.h"
#include "engine/data/sources/overview.h"
#include "tests/support/message_facts.h"
#include "tests/support/samples/zip_file.h"
#include "tests/support/test_main.h"

#define STB_IMAGE_WRITE_IMPLEMENTATION
#define STB_IMAGE_WRITE_STATIC
#include <stb/stb_image_write.h>

namespace tst_image_folder {

using namespace rondo;

namespace {

using Bytes = std::vector<std::uint8_t>;

void append(void* to, void* data, int size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(data), std::size_t(size));
}
std::string png(int width, int height, int channels, const Bytes& pixels) {
    std::string file;
    stbi_write_png_to_func(append, &file, width, height, channels, pixels.data(), 0);
    return file;
}
std::string jpeg(int width, int height, int channels, const Bytes& pixels) {
    std::string file;
    stbi_write_jpg_to_func(append, &file, width, height, channels, pixels.data(), 95);
    return file;
}
std::string bmp(int width, int height, int channels, const Bytes& pixels) {
    std::string file;
    stbi_write_bmp_to_func(append, &file, width, height, channels, pixels.data());
    return file;
}
std::string number(std::uint32_t value) {
    std::string bytes;
    for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(value >> shift);
    return bytes;
}
/// A part of a PNG file, with its checksum.
std::string part(const std::string& name, const std::string& body) {
    const std::string all = name + body;
    const auto sum = crc32(0, reinterpret_cast<const Bytef*>(all.data()), uInt(all.size()));
    return number(std::uint32_t(body.size())) + all + number(std::uint32_t(sum));
}
/// A grey PNG file whose sizes needn't fit what is in it.
std::string pngSaying(std::uint32_t width, std::uint32_t height, const std::string& unpacked) {
    std::string packed(compressBound(unpacked.size()), '\0');
    uLongf size = packed.size();
    compress2(reinterpret_cast<Bytef*>(packed.data()), &size, reinterpret_cast<const Bytef*>(unpacked.data()),
              unpacked.size(), 1);
    packed.resize(size);
    return "\x89PNG\r\n\x1a\n" +
           part("IHDR", number(width) + number(height) + std::string("\x08\0\0\0\0", 5)) +
           part("IDAT", packed) + part("IEND", "");
}
/// A lossless WebP file of 2×2 pixels with the grey values 1 to 4, and optional EXIF data.
std::string webp(const std::string& exif = "") {
    const auto chunk = [](const std::string& name, const std::string& body) {
        return name + test::little(body.size(), 4) + body + std::string(body.size() % 2, '\0');
    };
    const std::string pixels =
        chunk("VP8L", QByteArray::fromHex("2f014000001f9099f31f01b201ca546116d1ffd801").toStdString());
    const std::string header = chunk("VP8X", test::little(8, 4) + test::little(1, 3) + test::little(1, 3));
    return chunk("RIFF", "WEBP" + (exif.empty() ? pixels : header + pixels + chunk("EXIF", exif)));
}
/// Pixels without a pattern.
Bytes speckled(int count) {
    Bytes pixels;
    for (int i = 0; i < count; ++i) pixels.push_back(std::uint8_t(i * 89 % 251));
    return pixels;
}

}  // namespace

class TestImageFolder : public QObject {
    Q_OBJECT
    std::unique_ptr<QTemporaryDir> folder_;

    std::string root() const { return folder_->path().toStdString(); }
    std::string put(const std::string& name, const std::string& bytes) {
        const QString path = folder_->filePath(QString::fromStdString(name));
        if (!QDir().mkpath(QFileInfo(path).path())) qFatal("no temporary folder");
        QFile file(path);
        if (!file.open(QIODevice::WriteOnly)) qFatal("no temporary file");
        file.write(bytes.data(), qint64(bytes.size()));
        return path.toStdString();
    }
    /// So many pictures of 4×4 pixels of one brightness, which no other class has.
    void putClass(const std::string& name, int count, std::uint8_t brightness) {
        for (int i = 0; i < count; ++i)
            put(name + "/" + std::to_string(i) + ".png", png(4, 4, 1, Bytes(16, brightness)));
    }
    Bytes read(const std::string& bytes, const PictureFormat& format) {
        Bytes out(std::size_t(format.bytes()));
        readPicture(put("picture", bytes), format, out);
        return out;
    }
    template <class Use>
    std::string problemOf(const Use& use) {
        try {
            use();
        } catch (const BadInput& bad) {
            return bad.what();
        }
        return "accepted";
    }

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }

    void pictureOfTheRightSize_isKept() {
        const Bytes grey = speckled(64);
        QCOMPARE(read(png(8, 8, 1, grey), {8}), grey);
        Bytes colours, planes(192);
        for (std::size_t i = 0; i < 64; ++i)
            for (std::size_t c = 0; c < 3; ++c)
                colours.push_back(planes[c * 64 + i] = std::uint8_t(grey[i] / (c + 1)));
        QCOMPARE(read(png(8, 8, 3, colours), {8, true}), planes);
        QCOMPARE(read(bmp(8, 8, 3, colours), {8, true}), planes);
    }
    void greyPicture_isTheSameInEveryFormat() {
        const Bytes grey = speckled(64);
        Bytes two, three, four;
        for (const std::uint8_t value : grey) {
            two.insert(two.end(), {value, 255});
            three.insert(three.end(), {value, value, value});
            four.insert(four.end(), {value, value, value, 255});
        }
        QCOMPARE(read(png(8, 8, 2, two), {8}), grey);
        QCOMPARE(read(png(8, 8, 3, three), {8}), grey);
        QCOMPARE(read(png(8, 8, 4, four), {8}), grey);
        QCOMPARE(read(bmp(8, 8, 3, three), {8}), grey);
        const Bytes flat = read(jpeg(8, 8, 1, Bytes(64, 100)), {8});
        QVERIFY(std::all_of(flat.begin(), flat.end(), [](int value) { return std::abs(value - 100) < 3; }));
    }
    /// Each file has 2×2 pixels of the colour (200, 100, 50).
    void otherEncodings_areRead_unlessTruncated_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::newRow("progressive CMYK JPEG") << QByteArray::fromBase64(
            "/9j/7gAOQWRvYmUAZAAAAAAA/9sAQwABAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB"
            "AQEBAQEBAQEBAQEBAQEBAQEB/8IAFAgAAgACBEMRAE0RAFkRAEsRAP/EABUAAQEAAAAAAAAAAAAAAAAAAAkH/9oADgRD"
            "AE0AWQBLAAAAAUgh5jv5/8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBQwABBQJ//8QAFBABAAAAAAAAAAAAAAAAAAAA"
            "AP/aAAgBTQABBQJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBWQABBQJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/a"
            "AAgBSwABBQJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBQwAGPwJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgB"
            "TQAGPwJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBWQAGPwJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBSwAG"
            "PwJ//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBQwABPyF//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBTQABPyF/"
            "/8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBWQABPyF//8QAFBABAAAAAAAAAAAAAAAAAAAAAP/aAAgBSwABPyF//9oA"
            "DgRDAE0AWQBLAAAAEA//xAAUEAEAAAAAAAAAAAAAAAAAAAAA/9oACAFDAAE/EH//xAAUEAEAAAAAAAAAAAAAAAAAAAAA"
            "/9oACAFNAAE/EH//xAAUEAEAAAAAAAAAAAAAAAAAAAAA/9oACAFZAAE/EH//xAAUEAEAAAAAAAAAAAAAAAAAAAAA/9oA"
            "CAFLAAE/EH//2Q==");
        QTest::newRow("palette PNG") << QByteArray::fromBase64(
            "iVBORw0KGgoAAAANSUhEUgAAAAIAAAACAQMAAABIeJ9nAAAABlBMVEXIZDIAAABuTMSxAAAADElEQVR4nGNgYGAAAAAE"
            "AAH2FzhVAAAAAElFTkSuQmCC");
        QTest::newRow("interlaced 16-bit PNG") << QByteArray::fromBase64(
            "iVBORw0KGgoAAAANSUhEUgAAAAIAAAACEAIAAAHaQ3amAAAAE0lEQVR4nGM4wZ7CbsTOgEJBSABULAXN/I70SQAAAABJ"
            "RU5ErkJggg==");
        QTest::newRow("lossy WebP") << QByteArray::fromBase64(
            "UklGRkIAAABXRUJQVlA4IDYAAABQAgCdASoCAAIAAAAAJaACdLoB+AH6AfwAB5AA/u3O3/+SD15PPz/yQj/+1J+vMHK/"
            "+0yAAAA=");
        QTest::newRow("GIF") << QByteArray::fromBase64(
            "R0lGODdhAgACAIcAAMhkMgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            "AAAAAAAAAAAAAAAAAAAAAAAAAAAAACwAAAAAAgACAAAIBgABCAQQEAA7");
    }
    void otherEncodings_areRead_unlessTruncated() {
        QFETCH(QByteArray, bytes);
        const std::string file = bytes.toStdString();
        const Bytes colour = read(file, {1, true});
        for (std::size_t c = 0; c < 3; ++c) QVERIFY(std::abs(colour[c] - (200 >> c)) <= 2);
        for (std::size_t size = 0; size < file.size(); ++size)
            QVERIFY(problemOf([&] { read(file.substr(0, size), {1}); }).starts_with(root()));
    }
    void transparentParts_areWhite() {
        QCOMPARE(read(png(2, 2, 2, {0, 0, 0, 255, 100, 255, 100, 51}), {2}), (Bytes{255, 0, 100, 224}));
    }
    void lackOfMemory_isAnErrorInEveryThread() {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
        QSKIP("a sanitizer takes address space of its own");
#endif
        constexpr int kMegabyte = 1 << 20;
        for (const char* name : {"a/1.png", "a/2.png", "b/1.png", "b/2.png"}) {
            QFile file(QString::fromStdString(put(name, "")));
            QVERIFY(file.resize(qint64{60} * kMegabyte));
        }
        const pid_t child = ::fork();
        if (child == 0) {
            std::ifstream pages("/proc/self/statm");
            rlim_t taken = 0;
            pages >> taken;
            const rlim_t most = taken * static_cast<rlim_t>(::sysconf(_SC_PAGESIZE)) + rlim_t{40} * kMegabyte;
            const rlimit limit{most, most};
            ::setrlimit(RLIMIT_AS, &limit);
            try {
                loadDataset(ImagesData{.path = root()}, 1, 2);
            } catch (const std::bad_alloc&) {
                ::_exit(0);
            } catch (...) {
                ::_exit(2);
            }
            ::_exit(1);
        }
        int status = 0;
        QCOMPARE(::waitpid(child, &status, 0), child);
        QVERIFY2(WIFEXITED(status) && WEXITSTATUS(status) == 0, qPrintable(QString::number(status)));
    }
    void scaledPixel_isTheMeanOfItsArea_data() {
        QTest::addColumn<int>("size");
        QTest::addColumn<int>("side");
        for (const auto& [size, side] : {std::pair{12, 4}, {13, 5}, {5, 13}, {3, 9}, {101, 28}, {1, 6}})
            QTest::addRow("%d to %d", size, side) << size << side;
    }
    void scaledPixel_isTheMeanOfItsArea() {
        QFETCH(int, size);
        QFETCH(int, side);
        const std::int64_t area = std::int64_t{size} * size;
        const Bytes pixels = speckled(size * size);
        Bytes means;
        // Each pixel in side·side parts; a scaled pixel then covers size·size whole parts.
        for (int y = 0; y < side; ++y)
            for (int x = 0; x < side; ++x) {
                std::int64_t sum = 0;
                for (int v = y * size; v < (y + 1) * size; ++v)
                    for (int u = x * size; u < (x + 1) * size; ++u)
                        sum += pixels[std::size_t(v / side) * std::size_t(size) + std::size_t(u / side)];
                means.push_back(std::uint8_t((sum + area / 2) / area));
            }
        QCOMPARE(read(png(size, size, 1, pixels), {side}), means);
    }
    void proportions_areKept_andTheRestIsLikeTheEdge() {
        Bytes wide(32, 200);  // 8×4
        wide[8 + 3] = wide[8 + 4] = wide[16 + 3] = wide[16 + 4] = 0;
        const Bytes scaled = read(png(8, 4, 1, wide), {8});
        QCOMPARE(Bytes(scaled.begin(), scaled.begin() + 16), Bytes(16, 200));
        QCOMPARE(Bytes(scaled.begin() + 16, scaled.begin() + 48), wide);
        QCOMPARE(Bytes(scaled.begin() + 48, scaled.end()), Bytes(16, 200));
        QCOMPARE(read(png(1, 100, 1, Bytes(100, 7)), {4}), Bytes(16, 7));
    }

    void badPicture_isRefused_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* name, const std::string& bytes, const char* says) {
            QTest::newRow(name) << QByteArray::fromStdString(bytes) << says;
        };
        const std::string good = png(20, 20, 1, speckled(400)), photo = jpeg(64, 64, 3, speckled(12288));
        const std::string painted = bmp(20, 20, 3, speckled(1200));
        const char* const damaged = "is damaged or incomplete";
        row("empty", "", "is empty…");
        row("text", "not a picture", "is not a PNG, JPEG, WebP, BMP, GIF or PGM image");
        row("web page", "<!DOCTYPE html><html>", "is not a PNG…web page");
        row("webp", "RIFF\x10\x01\x01\x01WEBPVP8 ", damaged);
        row("WebP without end", webp().substr(0, webp().size() - 4), damaged);
        row("JPEG without a scan", photo.substr(0, photo.find("\xFF\xDA")) + "\xFF\xD9", damaged);
        row("half a JPEG with an end marker", photo.substr(0, photo.size() / 2) + "\xFF\xD9", damaged);
        row("half a PNG", good.substr(0, good.size() / 2), damaged);
        row("PNG without end", good.substr(0, good.size() - 12), damaged);
        row("PNG cut in its header", good.substr(0, 20), damaged);
        std::string flipped = good;
        flipped[flipped.size() / 2] ^= 1;
        row("PNG with a wrong bit", flipped, damaged);
        row("PNG with too few pixels", pngSaying(20, 20, std::string(100, '\0')), damaged);
        row("half a JPEG", photo.substr(0, photo.size() / 2), damaged);
        row("JPEG without end", photo.substr(0, photo.size() - 2), damaged);
        row("half a BMP", painted.substr(0, painted.size() / 2), damaged);
        row("too many pixels", pngSaying(10'000, 5'001, "x"), "…10000 × 5001 pixels…50000000");
        std::string zeros;
        zeros.resize(50'000'000);
        row("small, but unpacks to 50 MB", pngSaying(1, 1, zeros), damaged);
    }
    void badPicture_isRefused() {
        QFETCH(QByteArray, bytes);
        QFETCH(QString, says);
        VERIFY_FACTS(problemOf([&] { read(bytes.toStdString(), {28}); }),
                     root() + "/picture: " + says.toStdString());
    }

    void folders_areTheClasses_inOrder() {
        putClass("Zebra", 2, 10);
        putClass("ant", 3, 20);
        putClass("Ähre", 1, 30);
        put("ant/more.JPG", jpeg(4, 4, 1, Bytes(16, 20)));
        for (const char* ignored : {"ant/.hidden.png", "ant/Thumbs.db", "ant/.DS_Store", "__MACOSX/ant/a.png",
                                    ".cache/a.png", "ant/notes.txt", "a.png"})
            put(ignored, "not a picture");
        const ImageFolder found = findImages(root());
        QCOMPARE(found.classes, (std::vector<std::string>{"Zebra", "ant", "Ähre"}));
        QCOMPARE(found.train.size(), std::size_t{7});
        QCOMPARE(found.train[0].file, root() + "/Zebra/0.png");
        QCOMPARE(found.train[5].file, root() + "/ant/more.JPG");
        QCOMPARE(int(found.train[5].label), 1);
        QVERIFY(found.test.empty());
    }
    void foldersForTheTest_areFound_data() {
        QTest::addColumn<QString>("train");
        QTest::addColumn<QString>("test");
        QTest::newRow("test") << "train"
                              << "test";
        QTest::newRow("other words") << "Training"
                                     << "Validation";
        QTest::newRow("further down") << "archive/pets/train"
                                      << "archive/pets/val";
        QTest::newRow("one more inside") << "pets_train/../train/train"
                                         << "test/test";
    }
    void foldersForTheTest_areFound() {
        QFETCH(QString, train);
        QFETCH(QString, test);
        for (const char* name : {"cat", "dog"}) putClass(train.toStdString() + "/" + name, 3, 10);
        putClass(test.toStdString() + "/dog", 2, 10);
        putClass(test.toStdString() + "/cat", 1, 10);
        const ImageFolder found = findImages(root());
        QCOMPARE(found.classes, (std::vector<std::string>{"cat", "dog"}));
        QCOMPARE(found.train.size(), std::size_t{6});
        QCOMPARE(found.test.size(), std::size_t{3});
        QCOMPARE(int(found.test[1].label), 1);
    }
    void nestedImages_areRead_andOtherFilesAreReported() {
        putClass("cat/monday", 3, 10);
        putClass("dog", 2, 10);
        put("dog/scan.tif", "II*");
        const ImageFolder found = findImages(root());
        QCOMPARE(found.train.size(), std::size_t{5});
        QVERIFY(found.warnings.at(0).find("scan.tif") != std::string::npos);
    }
    void classesBesidePreviews_areFound_andThePreviewsAreReported() {
        for (const char* name : {"pictures/maple", "pictures/oak"}) putClass(name, 8, 10);
        putClass("previews", 2, 10);
        put("licence/terms.txt", "");
        const ImageFolder found = findImages(root());
        QCOMPARE(found.classes, (std::vector<std::string>{"maple", "oak"}));
        VERIFY_FACTS(found.warnings.at(0), "…2 images outside…");
    }
    void classThatMayBeAFolderOfClasses_isAWarning() {
        for (const char* name : {"leaves/maple", "leaves/oak", "bark"}) putClass(name, 4, 10);
        const ImageFolder found = findImages(root());
        QCOMPARE(found.classes, (std::vector<std::string>{"bark", "leaves"}));
        VERIFY_FACTS(found.warnings.at(0),
                     "…leaves…2 subfolders…maple…data.path…" + root() + "/leaves, …client_folders…");
    }
    void exifOrientation_isApplied() {
        const std::vector<Bytes> upright{{1, 2, 3, 4}, {2, 1, 4, 3}, {4, 3, 2, 1}, {3, 4, 1, 2},
                                         {1, 3, 2, 4}, {3, 1, 4, 2}, {4, 2, 3, 1}, {2, 4, 1, 3}};
        for (std::uint32_t orientation = 1; orientation <= 8; ++orientation) {
            const std::string exif = number(0x4D4D002A) + number(8) + number(0x00010112) +
                                     number(0x00030000) + number(0x00010000 + orientation) + number(0) +
                                     number(0);
            std::string file = png(2, 2, 1, upright[0]);
            file.insert(33, part("eXIf", exif));
            QCOMPARE(read(file, {2}), upright[orientation - 1]);
            QCOMPARE(read(webp(exif), {2}), upright[orientation - 1]);
            std::string photo = jpeg(2, 2, 1, {50, 100, 150, 200});
            photo.insert(2,
                         number(0xFFE10008 + std::uint32_t(exif.size())) + std::string("Exif\0\0", 6) + exif);
            Bytes levels = read(photo, {2});
            for (std::uint8_t& level : levels) level = std::uint8_t((level + 25) / 50);
            QCOMPARE(levels, upright[orientation - 1]);
        }
    }
    void zipArchive_givesTheSameSamplesAsItsFolder() {
        std::vector<test::ZipEntry> entries{
            {"pets/", ""}, {"__MACOSX/pets/cat/._0.png", "x"}, {"pets/cat/.0.png", "x"}};
        for (int i = 0; i < 40; ++i) {
            const std::string name = (i % 2 ? "pets/cat/" : "pets/cat 2/") + std::to_string(i) + ".png";
            entries.push_back({(i % 3 ? "" : "./") + name, png(4, 4, 1, Bytes(16, std::uint8_t(i)))});
            put(name, entries.back().body);
        }
        const ImagesData spec{.path = put("pets.zip", test::zip(entries, true))};
        const Dataset zipped = loadDataset(spec, 1, 4);
        DataSchema ofFolder = loadDataset(ImagesData{.path = root() + "/pets"}, 1).schema;
        ofFolder.files.at(0).name = "pets";  // where the archive has its classes
        QVERIFY(zipped.schema == ofFolder);
        QCOMPARE(zipped.schema.classes, (std::vector<std::string>{"cat", "cat 2"}));
        QVERIFY(zipped.schema.warnings.empty());
        QCOMPARE(requireFiles(spec)->train, 32);
    }
    void badZipEntry_isNamed() {
        const std::string good = png(4, 4, 1, speckled(16));
        const auto problem = [&](const test::ZipEntry& entry) {
            const std::string path = put("set.zip", test::zip({{"a/1.png", good}, entry}, true));
            return QString::fromStdString(problemOf([&] { loadDataset(ImagesData{.path = path}, 1); }));
        };
        QVERIFY(problem({"b/1.png", good, -1, false}).contains("set.zip/b/1.png: can't be read"));
        // The archive understates the size. Depending on its version, libzip may notice that first.
        test::ZipEntry huge{"b/1.png", good, 100};
        huge.body.resize(64'000'001);
        QVERIFY(problem(huge).contains(QRegularExpression("b/1.png: (is larger than 64 MB|can't be read)")));
    }
    void unusedImages_areCounted_inRunAndOverview() {
        for (const char* name : {"train/cat", "train/dog", "val/cat", "val/dog"}) putClass(name, 3, 10);
        QVERIFY(findImages(root()).warnings.empty());
        putClass("test/cat", 1, 10);
        putClass("train", 2, 10);
        putClass("unlabelled/new", 5, 10);
        const ImagesData spec{.path = root()};
        const DataSchema run = loadDataset(spec, 1).schema, form = overviewOf(spec, 1'000'000)->schema;
        QCOMPARE(run.warnings.size(), std::size_t{2});
        QVERIFY(run.warnings[0].find("6 images in the validation folder") != std::string::npos);
        QVERIFY(run.warnings[1].find("7 images outside") != std::string::npos);
        QCOMPARE(form.warnings, run.warnings);
        QCOMPARE(form.summary, run.summary);
    }
    void unlabelledTestFolder_isSkipped() {
        for (const char* name : {"train/cat", "train/dog", "test/unknown"}) putClass(name, 3, 10);
        QVERIFY(findImages(root()).test.empty());
        for (const char* name : {"valid/cat", "valid/dog", "test/batch 2"}) putClass(name, 2, 10);
        const ImageFolder found = findImages(root());
        QCOMPARE(found.test.size(), 4u);
        QCOMPARE(found.warnings.size(), 1u);
        QVERIFY(found.warnings[0].starts_with("Skipped 5 images outside the class folders"));
    }
    void train_mayBeAClass() {
        for (const char* name : {"car", "ship", "train"}) putClass(name, 2, 10);
        QCOMPARE(findImages(root()).classes, (std::vector<std::string>{"car", "ship", "train"}));
        putClass("test", 2, 10);
        QVERIFY(problemOf([&] { findImages(root()); }).starts_with(root() + "/train: has 0 subfolders"));
    }
    void badFolder_isRefused() {
        const auto says = [&](const std::string& path) { return problemOf([&] { findImages(path); }); };
        QCOMPARE(says(root() + "/none"), root() + "/none: no such folder");
        QVERIFY(says(put("file", "x")).starts_with(root() + "/file: is not a folder or a readable zip"));
        VERIFY_FACTS(says(root()), root() + ": has 0 subfolders…2 to 255…");
        putClass("train/cat", 1, 1);
        VERIFY_FACTS(says(root()), root() + "/train: has 1 subfolder;…2 to 255…");
        QVERIFY(QDir(folder_->path()).mkpath("train/dog"));
        VERIFY_FACTS(says(root()), root() + "/train/dog: …no images");
        putClass("train/dog", 1, 1);
        putClass("test/Dog", 1, 1);
        QCOMPARE(int(findImages(root()).test.at(0).label), 1);
        putClass("test/fox", 1, 1);
        VERIFY_FACTS(says(root()), root() + "/test/fox: …missing from " + root() + "/train");
        for (int i = 0; i < 254; ++i) QVERIFY(QDir(folder_->path()).mkpath("train/" + QString::number(i)));
        VERIFY_FACTS(says(root()), root() + "/train: has 256 subfolders…2 to 255…");
    }

    void samples_areHeldBackByTheSeed() {
        putClass("dark", 30, 10);
        putClass("light", 20, 240);
        const ImagesData spec{.path = root(), .side = 6};
        const Dataset data = loadDataset(spec, 1);
        QCOMPARE(data.train.size(), 40);
        QCOMPARE(data.test.size(), 10);
        QCOMPARE(data.train.shape, (SampleShape{{1, 6, 6}, 2}));
        int light = 0;
        for (const Samples* samples : {&data.train, &data.test})
            for (std::size_t i = 0; i < samples->labels.size(); ++i) {
                QCOMPARE(int(samples->pixels[36 * i]), samples->labels[i] == 1 ? 240 : 10);
                light += samples->labels[i];
            }
        QCOMPARE(light, 20);
        QCOMPARE(loadDataset(spec, 1, 3).train.fingerprint(), data.train.fingerprint());
        QVERIFY(loadDataset(spec, 2).train.fingerprint() != data.train.fingerprint());

        const Dataset few = loadDataset(ImagesData{root(), 6, true, 5, 7}, 1);
        QCOMPARE(few.train.size(), 7);
        QCOMPARE(few.test.size(), 5);
        QCOMPARE(few.train.shape, (SampleShape{{3, 6, 6}, 2}));
        VERIFY_FACTS(problemOf([&] { loadDataset(ImagesData{.path = root(), .test = 50}, 1); }),
                     "data.test: …50 of the 50 images…" + root() + "…");
    }
    void namesOfFiles_tellShapeAndNumber() {
        putClass("dark", 6, 10);
        putClass("light", 4, 240);
        const ImagesData spec{.path = root(), .side = 6};
        QCOMPARE(factsOfFiles(spec)->shape, (SampleShape{{1, 6, 6}, 2}));
        QCOMPARE(factsOfFiles(spec)->train, 8);
        QCOMPARE(factsOfFiles(ImagesData{root(), 9, true, 3})->shape, (SampleShape{{3, 9, 9}, 2}));
        QCOMPARE(factsOfFiles(ImagesData{root(), 9, true, 3})->train, 7);
        QTest::qWait(20);  // a folder's time has some milliseconds
        putClass("medium", 10, 100);
        QCOMPARE(factsOfFiles(spec)->shape.classes, 3);
        QCOMPARE(requireFiles(spec)->train, 16);
    }
    void firstDamagedPicture_isNamed() {
        putClass("dark", 40, 10);
        putClass("light", 40, 240);
        put("train-is-no-class.txt", "");
        for (const char* file : {"dark/7.png", "light/3.png", "light/30.png"}) put(file, "broken");
        const auto problem = [&](int threads) {
            return problemOf([&] { loadDataset(ImagesData{.path = root(), .test = 1}, 1, threads); });
        };
        QVERIFY(problem(1).ends_with(".png: is not a PNG, JPEG, WebP, BMP, GIF or PGM image"));
        QVERIFY(problem(1).starts_with("data.path: " + root()));
        for (int i = 0; i < 20; ++i) QCOMPARE(problem(4), problem(1));
    }
    void reading_canBeStopped() {
        putClass("dark", 4, 10);
        putClass("light", 4, 240);
        std::stop_source stop;
        stop.request_stop();
        QVERIFY_EXCEPTION_THROWN(loadDataset(ImagesData{.path = root()}, 1, 2, stop.get_token()),
                                 DataCancelled);
    }
};

RONDO_TEST(TestImageFolder)

}  // namespace tst_image_folder

#include "tst_image_folder.moc"
