#pragma once

#include <QImage>
#include <QLabel>
#include <QWidget>
#include <functional>
#include <optional>

#include "ui/kit/curve_quantity.h"
#include "ui/kit/save_file.h"
#include "ui/kit/theme.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

struct Panel;

/// Where a picture will be shown. Type is of a size that can be read there.
enum class PictureUse {
    Slide,  ///< 16:9
    Page,   ///< as wide as the text of a page, as high as needed
    Column  ///< half as wide
};
inline constexpr double kSlideMillimetres = 338.67;
enum class PictureFormat { Png, Svg, Pdf };

/// A panel of the window as a picture, in light colours whatever the window's are. It is drawn by a second
/// widget that is never on the screen, so that the window doesn't change. Thread: GUI only.
class ViewPicture {
  public:
    /// `focus`: time cursor and selection that are shown. `title`: stored in the file, and written in full
    /// above a slide. `plot`: of the curves, only this one, without cursor and readouts.
    ViewPicture(const Panel& panel, const Focus& focus, PictureUse use, QString title,
                std::optional<CurveQuantity> plot = {});

    QSizeF millimetres() const;
    /// In the resolution of print, for a slide in that of a large screen.
    QImage image() const;
    /// The contents of a file. SVG and PDF have lines and text, not pixels.
    QByteArray file(PictureFormat format) const;
    /// The hidden widget that is drawn.
    QWidget& stage() { return stage_; }

  private:
    QSize sizeFor(QSize needed) const;
    /// Adds margins and the title to the stage, and returns the place of the view.
    QRect makeSlideFrame();
    void paint(QPainter& painter) const;
    QByteArray svg() const;

    struct Paper;
    const Paper& paper_;
    QString title_;
    Focus focus_;
    QWidget stage_;  ///< hidden; gives the view its style
    QWidget* view_ = nullptr;
    QLabel* heading_ = nullptr;  ///< of a slide
};

/// The contents of a PNG file. Cost: a tenth of a second for a slide. Thread: any.
QByteArray pngOf(QImage image, const QString& title);
/// The contents of a PDF file. `paint` gets a painter that is scaled to `size`, and the number of a page from
/// 0.
QByteArray pdfOf(QSize size, double millimetresWide, const QString& title, int pages,
                 const std::function<void(QPainter&, int)>& paint);
/// "png"
QString suffixOf(PictureFormat format);
/// All formats for a file dialog, beginning with this one.
std::vector<FileKind> pictureKinds(PictureFormat first);
/// The format of the file's suffix, which the user may have typed; otherwise `chosen`.
PictureFormat formatOfFile(const QString& file, PictureFormat chosen);

}  // namespace rondo::ui
