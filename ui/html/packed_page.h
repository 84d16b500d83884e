#pragma once

#include <QHash>
#include <QJsonArray>
#include <QJsonObject>
#include <QMap>
#include <QSize>
#include <QStringList>

class QWidget;

namespace rondo::ui {

/// Gives a widget the light theme and a size, and lays it out without putting it on the screen.
void showOffscreen(QWidget& view, QSize size);

/// The pictures and the data of one page, for resources/web/export/pictures.js. Frames share most of their
/// SVG elements, so each distinct line of SVG is stored once, and a frame is a list of line numbers.
class PackedPage {
  public:
    /// Draws the same picture from a view for laptops and one for phones, and returns the two frames'
    /// numbers.
    QJsonArray draw(QWidget& wide, QWidget& narrow) { return {frameOf(wide), frameOf(narrow)}; }
    /// The texts of a frame from draw() for laptops, without the numbers on its axes.
    QStringList labelsIn(const QJsonArray& frame) const;
    /// One frame of a picture, with its "frames" and "description", as HTML that needs no script.
    QByteArray stillHtml(const QJsonObject& picture, qsizetype frame) const;
    /// `data` and the frames as compressed JSON in Base64.
    QByteArray packed(const QJsonObject& data) const;

  private:
    int frameOf(QWidget& view);
    QByteArray svgOf(int frame) const;

    QHash<QByteArray, int> lineNumbers_, frameNumbers_;
    QByteArrayList lines_;
    QByteArrayList frames_;  ///< the differences of their line numbers, separated by commas
};

/// What a page shows with and without scripts.
struct PageContents {
    QByteArray packed, previewHtml;

    QMap<QByteArray, QByteArray> parts() const { return {{"DATA", packed}, {"PREVIEW", previewHtml}}; }
};

/// The file `name` of resources/web/export as one document. Each `%%KEY%%` in it becomes the HTML that
/// `parts` has for that key. Throws if the file cannot be read.
QByteArray exportedPage(const QString& resources, const char* name, const QString& title,
                        QMap<QByteArray, QByteArray> parts);
/// True if the file begins as a page from exportedPage() does.
bool isExportedPage(const QString& file);

/// Text that HTML shows as it is written.
QByteArray htmlText(const QString& text);

}  // namespace rondo::ui
