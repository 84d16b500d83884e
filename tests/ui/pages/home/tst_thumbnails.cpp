// The pictures in resources/thumbnails, and which card shows which.
#include <QDirIterator>
#include <QPainter>
#include <QSvgRenderer>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/kit/style_sheet.h"
#include "ui/pages/home/card_contents.h"

namespace tst_thumbnails {

using namespace rondo;
using namespace rondo::ui;

const QString kResources = test::sourcePath("resources");

/// The names of the pictures under `folder`, sorted.
QStringList picturesIn(const QString& folder) {
    QStringList pictures;
    for (QDirIterator files(folder, {"*.svg"}, QDir::Files, QDirIterator::Subdirectories); files.hasNext();)
        pictures << QDir(folder).relativeFilePath(files.next()).chopped(4);
    pictures.sort();
    return pictures;
}

QByteArray contentsOf(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

QString pictureOf(const Card::Content& content) {
    return content.thumbnail().value_or(ThumbnailSubject{}).picture;
}

class TestThumbnails final : public QObject {
    Q_OBJECT
    const QStringList pictures_ = picturesIn(":/thumbnails");

  private Q_SLOTS:
    void everyCard_hasThePictureOfItsName_andNoPictureIsUnused() {
        QStringList shown{pictureOf(exampleContent(plannerEntry()))};
        const auto check = [&](const QString& file, const Card::Content& content) {
            shown << pictureOf(content);
            QCOMPARE(shown.last(), QDir(kResources).relativeFilePath(file).section('.', 0, -2));
        };
        for (const Preset& preset : findPresets(kResources + "/runs"))
            check(preset.file, exampleContent(preset));
        for (const Preset& cluster : findClusterExamples(kResources))
            check(cluster.file, exampleContent(cluster));
        for (const Preset& own : ownCodeExamples(kResources)) shown << pictureOf(exampleContent(own));
        const Course course(kResources, {});
        for (std::size_t i = 0; i < course.lessons().size(); ++i)
            check(course.lessons()[i].file, fullLessonContent(course, i, kResources));
        shown.sort();
        QCOMPARE(shown, pictures_);
    }

    void everyFile_isInTheResourceList_andIsNoCopyOfAnother() {
        QSet<QByteArray> seen;
        for (const QString& picture : picturesIn(kResources + "/thumbnails")) {
            QVERIFY2(pictures_.contains(picture), qPrintable(picture));
            const QByteArray drawing = contentsOf(kResources + "/thumbnails/" + picture + ".svg");
            QVERIFY2(!seen.contains(drawing), qPrintable(picture));
            seen << drawing;
        }
    }

    void everyPicture_isValid_andTakesItsColoursFromKnownTokens() {
        QTest::failOnWarning(QRegularExpression(".*"));
        const QRegularExpression fixedColour("(fill|stroke)(=\"|:)(?!@|none)");
        for (const QString& picture : pictures_) {
            const QString path = ":/thumbnails/" + picture + ".svg";
            QVERIFY2(!QString::fromUtf8(contentsOf(path)).contains(fixedColour), qPrintable(picture));
            const QString drawing = themedResource(path, Theme::light());
            QVERIFY2(!drawing.contains('@'), qPrintable(picture));
            const QSvgRenderer renderer(drawing.toUtf8());
            QVERIFY2(renderer.isValid() && renderer.viewBox().size() == QSize(228, 102), qPrintable(picture));
        }
    }

    void picture_isCentred_inTheColoursOfEachTheme() {
        for (const Theme* theme : {&Theme::light(), &Theme::dark(), &Theme::projector()}) {
            QImage image(456, 400, QImage::Format_RGB32);
            image.fill(Qt::white);
            QPainter painter(&image);
            paintThumbnail(painter, image.rect(), {"runs/welcome"}, *theme);
            QCOMPARE(image.pixelColor(228 - 2 * 53, 200 - 2 * 34), theme->accent);  // the ring's top worker
        }
    }

    void ownSettings_borrowThePictureOfTheirMethod() {
        const QTemporaryDir folder;
        QMap<QString, QString> borrowed;
        for (const Preset& preset : findPresets(kResources + "/runs")) {
            const QString name = QFileInfo(preset.file).baseName(), copy = folder.filePath(name + ".json");
            QVERIFY(QFile::copy(preset.file, copy));
            borrowed[name] = pictureOf(exampleContent({.file = copy}));
            QVERIFY2(pictures_.contains(borrowed[name]), qPrintable(name));
        }
        QCOMPARE(borrowed["welcome"], "lessons/01-workers");
        QCOMPARE(borrowed["pipeline-zb-v"], "lessons/05-pipeline");
        QCOMPARE(borrowed["local-epochs"], "runs/federated");
        QCOMPARE(borrowed["backdoor"], "runs/byzantine-clients");
        QCOMPARE(pictureOf(exampleContent({.file = folder.filePath("missing.json")})), QString());
    }

    void ownLessons_borrowThePictureOfTheirMostSpecificRun() {
        const QTemporaryDir folder;
        QVERIFY(QDir(folder.path()).mkdir("lessons"));
        QVERIFY(QFile::copy(kResources + "/lessons/07-bytes.md", folder.filePath("lessons/a.md")));
        QVERIFY(QFile::copy(kResources + "/lessons/14-cluster.md", folder.filePath("lessons/b.md")));
        const Course course(folder.path(), {});
        QCOMPARE(course.lessons().size(), 2U);
        QCOMPARE(pictureOf(fullLessonContent(course, 0, kResources)), "runs/dgc");
        QCOMPARE(pictureOf(fullLessonContent(course, 1, kResources)), "jobs/busy-cluster");
    }
};

RONDO_TEST(TestThumbnails)

}  // namespace tst_thumbnails

#include "tst_thumbnails.moc"
