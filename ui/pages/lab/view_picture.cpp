#include "ui/pages/lab/view_picture.h"

#include <QBuffer>
#include <QLayout>
#include <QPageSize>
#include <QPainter>
#include <QPdfWriter>
#include <QTableView>
#include <QTextLayout>
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/svg_device.h"
#include "ui/kit/widgets.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// Breaks between words, and within a word that is wider than a line.
QStringList slideTitleLines(const QString& text, const QFont& font, int width) {
    QTextLayout layout(text, font);
    QTextOption option;
    option.setWrapMode(QTextOption::WrapAtWordBoundaryOrAnywhere);
    layout.setTextOption(option);
    QStringList lines;
    layout.beginLayout();
    for (QTextLine line = layout.createLine(); line.isValid(); line = layout.createLine()) {
        line.setLineWidth(width);
        lines << text.mid(line.textStart(), line.textLength());
    }
    layout.endLayout();
    return lines;
}

/// Hides the row that is cut off at the lower edge, and those below.
void hideCutRow(QTableView& table) {
    int row = table.rowAt(table.viewport()->height() - 1);
    if (row < 0 || table.rowViewportPosition(row) + table.rowHeight(row) <= table.viewport()->height())
        return;
    for (; row < table.model()->rowCount(); ++row) table.hideRow(row);
}

}  // namespace

struct ViewPicture::Paper {
    const Theme& theme;
    int width;            ///< logical pixels, at which type has a good size
    int pixels;           ///< the width of a PNG
    double millimetres;   ///< the same on paper
    double height, most;  ///< times the width: where the view wants no other, and the highest
};

ViewPicture::ViewPicture(const Panel& panel, const Focus& focus, PictureUse use, QString title,
                         std::optional<CurveQuantity> plot)
    : paper_([use]() -> const Paper& {
          constexpr double kWide = 9.0 / 16;
          static const std::array papers{
              Paper{Theme::projector(), 1280, 1920, kSlideMillimetres, kWide, kWide},
              Paper{Theme::light(), 800, 2400, 170, 0.5, 1.3}, Paper{Theme::light(), 400, 1200, 85, 0.7, 2}};
          return papers[static_cast<std::size_t>(use)];
      }()),
      title_(std::move(title)) {
    focus_.mirror(focus);
    // A replay is at an arbitrary instant, so the picture summarises the run unless the user has paused it.
    if (const auto playhead = focus.playhead(); playhead && playhead->mode == Playhead::Mode::Replay)
        focus_.setPlayhead({});
    stage_.setAttribute(Qt::WA_DontShowOnScreen);
    stage_.setAttribute(Qt::WA_QuitOnClose, false);
    stage_.setPalette(paletteOf(paper_.theme));
    stage_.setFont(bodyFont(paper_.theme));
    stage_.setStyleSheet(windowSheet(paper_.theme));
    stage_.resize(paper_.width, static_cast<int>(paper_.width * paper_.height));
    stage_.show();
    view_ = panel.mirror(stage_, focus_, paper_.theme);
    if (auto* curves = qobject_cast<CurvePlot*>(view_); curves && plot) curves->canvas().showAlone(*plot);
    if (panel.pictureSize) stage_.resize(sizeFor(panel.pictureSize(*view_)));
    // A view that is made of labels may need more space for them than it asked for.
    if (view_->layout() && use != PictureUse::Slide)
        stage_.resize(std::max(stage_.width(), view_->layout()->totalMinimumSize().width()), stage_.height());
    if (view_->layout() && view_->hasHeightForWidth() && use != PictureUse::Slide)
        stage_.resize(stage_.width(),
                      std::max(stage_.height(), view_->layout()->totalMinimumHeightForWidth(stage_.width())));
    QRect place = use == PictureUse::Slide ? makeSlideFrame() : stage_.rect();
    const QPoint centre = place.center();
    if (panel.pictureSize && view_->sizePolicy().verticalPolicy() == QSizePolicy::Maximum) {
        place.setHeight(std::min(place.height(), panel.pictureSize(*view_).height()));
        place.moveCenter(centre);
    }
    view_->setGeometry(place);
    hideControls(*view_);
    for (auto* table : view_->findChildren<QTableView*>()) hideCutRow(*table);
}

QRect ViewPicture::makeSlideFrame() {
    // The slide grows around the view, which keeps the size that its text was laid out for.
    const QSize inner = stage_.size();
    const int margin = inner.width() / 40;
    int top = margin;
    if (!title_.isEmpty()) {
        if (auto* network = qobject_cast<TopologyView*>(view_))
            network->setTitleWidget(*new QWidget(network));
        heading_ = styledLabel({}, TextStyle::Heading, &stage_);
        const QFont font = fontOf(paper_.theme, TextStyle::Heading);
        heading_->setFont(font);
        heading_->setText(slideTitleLines(title_.simplified(), font, inner.width()).join(u'\n'));
        heading_->show();
        heading_->adjustSize();
        top += heading_->height() + margin / 2;
    }
    const int width = std::max(inner.width() + 2 * margin,
                               static_cast<int>(std::ceil((top + inner.height() + margin) / paper_.most)));
    stage_.resize(width, static_cast<int>(std::lround(width * paper_.most)));
    if (heading_) heading_->move(margin, margin);
    return stage_.rect().adjusted(margin, top, -margin, -margin);
}

QSize ViewPicture::sizeFor(QSize needed) const {
    int width = std::max(paper_.width, needed.width());
    if (paper_.height == paper_.most) {
        // Larger type where there is little to be seen, smaller where there is much.
        width = std::max(
            {paper_.width / 2, needed.width(), static_cast<int>(std::ceil(needed.height() / paper_.most))});
        return {width, static_cast<int>(std::lround(width * paper_.most))};
    }
    return {width, std::min(needed.height(), static_cast<int>(width * paper_.most))};
}

QSizeF ViewPicture::millimetres() const {
    return {paper_.millimetres, paper_.millimetres * stage_.height() / stage_.width()};
}

void ViewPicture::paint(QPainter& painter) const {
    painter.fillRect(stage_.rect(), paper_.theme.panel);
    if (heading_) heading_->render(&painter, heading_->pos(), {}, QWidget::DrawChildren);
    view_->render(&painter, view_->pos(), {}, QWidget::DrawChildren);
}

QImage ViewPicture::image() const {
    const double scale = static_cast<double>(paper_.pixels) / stage_.width();
    const double high =
        paper_.height == paper_.most ? paper_.pixels * paper_.most : std::round(stage_.height() * scale);
    QImage image(paper_.pixels, static_cast<int>(high), QImage::Format_RGB32);
    image.fill(paper_.theme.panel);
    const int perMetre = static_cast<int>(image.width() / paper_.millimetres * 1000);
    image.setDotsPerMeterX(perMetre);
    image.setDotsPerMeterY(perMetre);
    image.setDevicePixelRatio(scale);
    QPainter painter(&image);
    paint(painter);
    painter.end();
    image.setDevicePixelRatio(1);
    return image;
}

QByteArray ViewPicture::file(PictureFormat format) const {
    return format == PictureFormat::Png   ? pngOf(image(), title_)
           : format == PictureFormat::Svg ? svg()
                                          : pdfOf(stage_.size(), paper_.millimetres, title_, 1,
                                                  [this](QPainter& painter, int) { paint(painter); });
}

QByteArray pngOf(QImage image, const QString& title) {
    QBuffer buffer;
    buffer.open(QIODevice::WriteOnly);
    image.setText(QStringLiteral("Title"), title);
    image.save(&buffer, "PNG");
    return buffer.data();
}

QByteArray ViewPicture::svg() const {
    SvgDevice device(stage_.size(), paper_.millimetres, title_);
    QPainter painter(&device);
    paint(painter);
    painter.end();
    return device.svg();
}

QByteArray pdfOf(QSize size, double millimetresWide, const QString& title, int pages,
                 const std::function<void(QPainter&, int)>& paint) {
    QBuffer buffer;
    buffer.open(QIODevice::WriteOnly);
    QPdfWriter writer(&buffer);
    writer.setTitle(title);
    writer.setCreator(QStringLiteral("Rondo"));
    writer.setPageSize(QPageSize(QSizeF(size) * millimetresWide / size.width(), QPageSize::Millimeter, {},
                                 QPageSize::ExactMatch));
    writer.setPageMargins({});
    QPainter painter(&writer);
    const double scale = static_cast<double>(writer.width()) / size.width();
    painter.scale(scale, scale);
    for (int page = 0; page < pages; ++page) {
        if (page > 0) writer.newPage();
        paint(painter, page);
    }
    painter.end();
    return buffer.data();
}

QString suffixOf(PictureFormat format) {
    return format == PictureFormat::Png   ? QStringLiteral("png")
           : format == PictureFormat::Svg ? QStringLiteral("svg")
                                          : QStringLiteral("pdf");
}

std::vector<FileKind> pictureKinds(PictureFormat first) {
    const auto kindOf = [](PictureFormat format) {
        return FileKind{suffixOf(format).toUpper(), suffixOf(format)};
    };
    std::vector kinds{kindOf(first)};
    for (const PictureFormat format : {PictureFormat::Png, PictureFormat::Svg, PictureFormat::Pdf})
        if (format != first) kinds.push_back(kindOf(format));
    return kinds;
}

PictureFormat formatOfFile(const QString& file, PictureFormat chosen) {
    for (const PictureFormat format : {PictureFormat::Png, PictureFormat::Svg, PictureFormat::Pdf})
        if (file.endsWith('.' + suffixOf(format), Qt::CaseInsensitive)) return format;
    return chosen;
}

}  // namespace rondo::ui
