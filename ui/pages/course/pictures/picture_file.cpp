#include "ui/pages/course/pictures/picture_file.h"

#include <poppler/qt6/poppler-qt6.h>

#include <QCache>
#include <QFileInfo>
#include <QImageReader>
#include <QPainter>
#include <algorithm>
#include <cmath>

#include "engine/base/phrases.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

Result<std::shared_ptr<Poppler::Document>> openPdf(const QString& path, const QString& name) {
    Poppler::setDebugErrorFunction([](const QString& /*message*/, const QVariant& /*closure*/) {}, {});
    std::shared_ptr<Poppler::Document> document = Poppler::Document::load(path);
    if (!document)
        return Problem{{}, tr("“%1” cannot be read as a PDF. Export it again.").arg(name).toStdString()};
    if (document->isLocked())
        return Problem{{}, tr("“%1” has a password. Export it without one.").arg(name).toStdString()};
    for (const auto hint : {Poppler::Document::Antialiasing, Poppler::Document::TextAntialiasing})
        document->setRenderHint(hint);
    return document;
}

/// Large numbers and formulas are no titles.
QString titleOfPdfPage(const Poppler::Page& page) {
    constexpr qsizetype kMaxTitleLetters = 80;
    constexpr double kSameType = 0.9;
    struct TextLine {
        QString text;
        double height = 0;
    };
    std::vector<TextLine> lines(1);
    for (const auto& word : page.textList()) {
        lines.back().text += word->text() + (word->hasSpaceAfter() ? " " : "");
        lines.back().height = std::max(lines.back().height, word->boundingBox().height());
        if (!word->nextWord()) lines.emplace_back();
    }
    std::erase_if(lines, [](const TextLine& line) {
        return std::ranges::count_if(line.text, [](QChar letter) { return letter.isLetter(); }) < 2;
    });
    if (lines.empty()) return {};
    const double largest = std::ranges::max(lines, {}, &TextLine::height).height;
    const auto title =
        std::ranges::find_if(lines, [&](const TextLine& line) { return line.height >= kSameType * largest; });
    return title->text.normalized(QString::NormalizationForm_KC).simplified().left(kMaxTitleLetters);
}

/// Qt goes by a file's content, and an SVG file could include any other file of this computer.
bool readsPixels(const QImageReader& reader) {
    return QByteArrayList{"png", "jpeg", "jpg", "gif"}.contains(reader.format());
}

QString unreadablePictureText(const QString& name) {
    return tr("“%1” cannot be read as a PNG, JPEG or GIF picture of at most 30 megapixels.").arg(name);
}

}  // namespace

PictureFile::PictureFile(const Lesson& lesson, const LessonPicture& picture)
    : name_(QString::fromStdString(picture.file)),
      description_(QString::fromStdString(picture.description)),
      slide_(std::max(1, picture.slide)) {
    if (const auto path = findPicture(lesson.folder, picture))
        path_ = QString::fromStdString(*path);
    else
        problem_ = QString::fromStdString(capitalised(path.error()) + '.');
}

PictureFile::Drawn PictureFile::draw(QSize room) const {
    constexpr qsizetype kCacheBytes = 100'000'000;
    static QCache<QString, Drawn> cache(kCacheBytes);
    if (!problem_.isEmpty()) return {.image = {}, .problem = problem_};
    room = room.expandedTo({1, 1});
    const QString key =
        QStringList{path_, QString::number(QFileInfo(path_).lastModified().toMSecsSinceEpoch()),
                    QString::number(slide_), QString::number(room.width()), QString::number(room.height())}
            .join(u' ');
    if (const Drawn* known = cache.object(key)) return *known;
    Drawn drawn = isPdfFile(path_) ? drawSlide(room) : drawImage(room);
    cache.insert(key, new Drawn(drawn), drawn.image.sizeInBytes() + 1);
    return drawn;
}

PictureFile::Drawn PictureFile::drawSlide(QSize room) const {
    constexpr double kPointsPerInch = 72;
    const auto document = openPdf(path_, name_);
    if (!document) return {.image = {}, .problem = QString::fromStdString(document.error())};
    const auto page = slide_ <= (*document)->numPages() ? (*document)->page(slide_ - 1) : nullptr;
    if (!page || page->pageSizeF().isEmpty())
        return {.image = {}, .problem = tr("“%1” has no page %2.").arg(name_).arg(slide_)};
    const QSizeF size = page->pageSizeF().scaled(room, Qt::KeepAspectRatio);
    const double resolution = kPointsPerInch * size.width() / page->pageSizeF().width();
    const QSize pixels =
        QSize(static_cast<int>(size.width()), static_cast<int>(size.height())).expandedTo({1, 1});
    const QImage image = page->renderToImage(resolution, resolution, 0, 0, pixels.width(), pixels.height());
    return {image.convertToFormat(QImage::Format_RGB32), page->text({}).simplified()};
}

PictureFile::Drawn PictureFile::drawImage(QSize room) const {
    QImageReader reader(path_);
    reader.setAutoTransform(true);
    const QImage whole = readsPixels(reader) ? reader.read() : QImage();
    if (whole.isNull()) return {.image = {}, .problem = unreadablePictureText(name_)};
    const QImage fitted = whole.scaled(room, Qt::KeepAspectRatio, Qt::SmoothTransformation);
    QImage image(fitted.size(), QImage::Format_RGB32);
    image.fill(Qt::white);
    QPainter(&image).drawImage(image.rect(), fitted);
    return {image};
}

bool isPdfFile(const QString& file) {
    return file.endsWith(u".pdf", Qt::CaseInsensitive);
}

bool isImageFile(const QString& file) {
    return QStringList{"png", "jpg", "jpeg", "gif"}.contains(QFileInfo(file).suffix(), Qt::CaseInsensitive);
}

Result<SlideDeck> readSlideDeck(const QString& file) {
    const QString name = QFileInfo(file).fileName();
    if (!isPdfFile(file))
        return Problem{{}, tr("“%1” is not a PDF. Export your slides as one.").arg(name).toStdString()};
    const auto document = openPdf(file, name);
    if (!document) return document.problems();
    SlideDeck deck{file.toStdString(), std::vector<std::string>(std::max(0, (*document)->numPages()))};
    if (deck.titles.size() > kMaxLessonPages) return deck;  // the lecture refuses it
    for (int index = 0; std::string& title : deck.titles)
        if (const auto page = (*document)->page(index++)) title = titleOfPdfPage(*page).toStdString();
    return deck;
}

QString whyNoPicture(const QString& file) {
    const QString name = QFileInfo(file).fileName();
    if (isPdfFile(file)) {
        const auto document = openPdf(file, name);
        return document ? QString() : QString::fromStdString(document.error());
    }
    QImageReader reader(file);
    return isImageFile(file) && readsPixels(reader) && !reader.read().isNull() ? QString()
                                                                               : unreadablePictureText(name);
}

}  // namespace rondo::ui
