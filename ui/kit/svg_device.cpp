#include "ui/kit/svg_device.h"

#include <QBuffer>
#include <QFontInfo>
#include <QHash>
#include <QImage>
#include <QPaintEngine>
#include <QPainter>
#include <QPainterPath>
#include <QPixmap>
#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "engine/base/svg.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

namespace {

QByteArray shortNumber(double value) {
    return QByteArray::fromStdString(svg::number(value));
}

QByteArray escaped(const QString& text) {
    return QByteArray::fromStdString(svg::escaped(text.toStdString()));
}

QByteArray pointText(double x, double y) {
    return shortNumber(x) + ' ' + shortNumber(y);
}

QByteArray attribute(const char* name, const QByteArray& value) {
    return QByteArray(" ") + name + "=\"" + value + '"';
}

QByteArray colourText(const char* name, const QColor& colour, double opacity) {
    QByteArray text = attribute(name, colour.name().toLatin1());
    const double alpha = colour.alphaF() * opacity;
    if (alpha < 0.999)
        text += attribute((QByteArray(name) + "-opacity").constData(), shortNumber(std::max(alpha, 0.01)));
    return text;
}

QByteArray pathText(const QPainterPath& path) {
    QByteArray text;
    QPointF begin;
    for (int i = 0; i < path.elementCount(); ++i) {
        const QPainterPath::Element at = path.elementAt(i);
        const bool closes = at.isLineTo() && QPointF(at) == begin &&
                            (i + 1 == path.elementCount() || path.elementAt(i + 1).isMoveTo());
        if (at.isMoveTo()) begin = at;
        if (closes)
            text += 'z';
        else
            text += (at.isMoveTo()    ? 'M'
                     : at.isCurveTo() ? 'C'
                     : at.isLineTo()  ? 'L'
                                      : ' ') +
                    pointText(at.x, at.y);
    }
    return text;
}

QByteArray rectText(const QRectF& box) {
    return 'M' + pointText(box.left(), box.top()) + 'h' + shortNumber(box.width()) + 'v' +
           shortNumber(box.height()) + 'H' + shortNumber(box.left()) + 'z';
}

/// Upright, as nearly all clips are.
bool isBox(const QPainterPath& path) {
    const QRectF around = path.boundingRect();
    for (int i = 0; i < path.elementCount(); ++i) {
        const QPointF at = path.elementAt(i);
        if ((at.x() != around.left() && at.x() != around.right()) ||
            (at.y() != around.top() && at.y() != around.bottom()))
            return false;
    }
    return path.elementCount() == 5;
}

/// The font in which text was measured, and then fonts of a similar width for readers who lack it.
QByteArray familiesOf(const QFont& font) {
    const QFontInfo used(font);
    if (used.fixedPitch()) return "DejaVu Sans Mono, monospace";
    return escaped(used.family()) + ", Helvetica Neue, Arial, Roboto, sans-serif";
}

double scaleOf(const QTransform& transform) {
    return std::sqrt(std::abs(transform.determinant()));
}

/// How much of the ground a pattern of Qt covers, from Dense1 (nearly all) to Dense7.
double coverOf(Qt::BrushStyle style) {
    return style >= Qt::Dense1Pattern && style <= Qt::Dense7Pattern
               ? 1 - 0.14 * (style - Qt::Dense1Pattern + 0.5)
               : 1;
}

}  // namespace

class SvgEngine final : public QPaintEngine {
  public:
    // What is missing here, QPainter would draw as pixels.
    explicit SvgEngine(QSize page)
        : QPaintEngine(AllFeatures & ~(PerspectiveTransform | PorterDuff)), page_(QPointF(), page) {}
    bool begin(QPaintDevice*) override { return true; }
    bool end() override {
        writePending();
        leaveClip();
        return true;
    }
    Type type() const override { return SVG; }
    void updateState(const QPaintEngineState& state) override;
    void drawPath(const QPainterPath& path) override;
    void drawPolygon(const QPointF* points, int count, PolygonDrawMode mode) override;
    void drawRects(const QRectF* boxes, int count) override;
    void drawTextItem(const QPointF& at, const QTextItem& item) override;
    void drawPixmap(const QRectF& to, const QPixmap& picture, const QRectF& from) override {
        drawImage(to, picture.toImage(), from, Qt::AutoColor);
    }
    void drawImage(const QRectF& to, const QImage& image, const QRectF& from,
                   Qt::ImageConversionFlags) override;

    const QByteArray& body() const { return body_; }
    const QByteArray& families() const { return families_; }
    const QByteArray& definitions() const { return definitions_; }

  private:
    void takeClip(const QPainterPath& path, Qt::ClipOperation operation);
    QByteArray fillText() const;
    QByteArray strokeText() const;
    /// Adds an element. Boxes with the same `look` that follow each other without an overlap become one path.
    void addShape(const QByteArray& look, const QByteArray& data, const QRectF& bounds, bool joins = false);
    void addElement(const QByteArray& element, const QRectF& bounds);
    void writePending();
    void enterClipFor(const QRectF& bounds);
    void leaveClip();

    const QRectF page_;
    const QByteArray families_ = familiesOf(bodyFont(Theme::light()));
    QByteArray body_, definitions_;
    QByteArray look_, shapes_;  ///< of the path that is not written yet
    QRectF around_;
    QHash<QByteArray, int> clips_;  ///< numbers of their definitions
    int openClip_ = 0;              ///< the group that is open; 0: none
    std::optional<QPainterPath> clip_;
    QTransform transform_;
    QPen pen_;
    QBrush brush_;
    double opacity_ = 1;
};

void SvgEngine::updateState(const QPaintEngineState& state) {
    const DirtyFlags changed = state.state();
    transform_ = state.transform();
    if (changed & DirtyPen) pen_ = state.pen();
    if (changed & DirtyBrush) brush_ = state.brush();
    if (changed & DirtyOpacity) opacity_ = state.opacity();
    if (changed & DirtyClipPath) takeClip(state.clipPath(), state.clipOperation());
    if (changed & DirtyClipRegion) {
        QPainterPath path;
        path.addRegion(state.clipRegion());
        takeClip(path, state.clipOperation());
    }
    if (changed & DirtyClipEnabled && !state.isClipEnabled()) takeClip({}, Qt::NoClip);
}

void SvgEngine::takeClip(const QPainterPath& path, Qt::ClipOperation operation) {
    writePending();
    if (operation == Qt::NoClip)
        clip_.reset();
    else if (operation == Qt::IntersectClip && clip_)
        clip_ = clip_->intersected(transform_.map(path));
    else
        clip_ = transform_.map(path);
}

QByteArray SvgEngine::fillText() const {
    if (brush_.style() == Qt::NoBrush) return {};
    const QGradient* gradient = brush_.gradient();
    const QColor colour =
        gradient && !gradient->stops().isEmpty() ? gradient->stops().constFirst().second : brush_.color();
    return colourText("fill", colour, opacity_ * coverOf(brush_.style()));
}

QByteArray SvgEngine::strokeText() const {
    if (pen_.style() == Qt::NoPen) return {};
    const double width = std::max(pen_.widthF(), pen_.isCosmetic() ? 1.0 : 0.0) *
                         (pen_.isCosmetic() ? 1.0 : scaleOf(transform_));
    QByteArray text = colourText("stroke", pen_.color(), opacity_);
    if (std::abs(width - 1) > 0.005) text += attribute("stroke-width", shortNumber(width));
    if (pen_.style() != Qt::SolidLine) {
        QByteArray dashes;
        for (const double part : pen_.dashPattern()) dashes += shortNumber(part * width) + ' ';
        text += attribute("stroke-dasharray", dashes.trimmed()) + attribute("stroke-linecap", "butt");
    } else if (pen_.capStyle() != Qt::SquareCap) {
        text += attribute("stroke-linecap", pen_.capStyle() == Qt::RoundCap ? "round" : "butt");
    }
    if (pen_.joinStyle() != Qt::BevelJoin)
        text += attribute("stroke-linejoin", pen_.joinStyle() == Qt::RoundJoin ? "round" : "miter");
    return text;
}

void SvgEngine::drawPath(const QPainterPath& path) {
    const QPainterPath placed = transform_.map(path);
    const double edge = pen_.style() == Qt::NoPen ? 0 : pen_.widthF() * scaleOf(transform_) / 2 + 1;
    const QByteArray rule =
        path.fillRule() == Qt::WindingFill ? attribute("fill-rule", "nonzero") : QByteArray();
    addShape(fillText() + strokeText() + rule, pathText(placed),
             placed.controlPointRect().adjusted(-edge, -edge, edge, edge));
}

void SvgEngine::drawPolygon(const QPointF* points, int count, PolygonDrawMode mode) {
    if (count < 1) return;
    QPainterPath path(points[0]);
    for (int i = 1; i < count; ++i) path.lineTo(points[i]);
    path.setFillRule(mode == WindingMode ? Qt::WindingFill : Qt::OddEvenFill);
    if (mode != PolylineMode) {
        path.closeSubpath();
        return drawPath(path);
    }
    const QBrush filled = std::exchange(brush_, QBrush());
    drawPath(path);
    brush_ = filled;
}

void SvgEngine::drawRects(const QRectF* boxes, int count) {
    const bool upright = transform_.type() <= QTransform::TxScale;
    for (int i = 0; i < count; ++i) {
        if (upright && pen_.style() == Qt::NoPen) {
            const QRectF box = transform_.mapRect(boxes[i]);
            if (!box.isEmpty() && brush_.style() != Qt::NoBrush)
                addShape(fillText() + attribute("fill-rule", "nonzero"), rectText(box), box, true);
        } else {
            QPainterPath path;
            path.addRect(boxes[i]);
            drawPath(path);
        }
    }
}

void SvgEngine::drawTextItem(const QPointF& at, const QTextItem& item) {
    const QString words = item.text();
    if (words.trimmed().isEmpty() || pen_.style() == Qt::NoPen) return;
    const QFont font = item.font();
    const bool upright = transform_.type() <= QTransform::TxScale;
    const double scale = upright ? scaleOf(transform_) : 1, wide = item.width() * scale;
    const double pixels = (font.pixelSize() > 0 ? font.pixelSize() : QFontInfo(font).pixelSize()) * scale;
    const QPointF place = upright ? transform_.map(at) : at;
    QByteArray text = "<text" + attribute("x", shortNumber(place.x())) +
                      attribute("y", shortNumber(place.y())) + attribute("font-size", shortNumber(pixels));
    // Another font on the reader's machine must not run into its neighbours.
    text += attribute("textLength", shortNumber(wide)) + attribute("lengthAdjust", "spacingAndGlyphs");
    if (const QByteArray own = familiesOf(font); own != families_) text += attribute("font-family", own);
    if (font.weight() != QFont::Normal) text += attribute("font-weight", QByteArray::number(font.weight()));
    // Browsers do not inherit this from a group, and would stretch the letters over the spaces.
    if (words != words.simplified()) text += attribute("xml:space", "preserve");
    if (font.italic()) text += attribute("font-style", "italic");
    if (!upright)
        text += " transform=\"matrix(" + shortNumber(transform_.m11()) + ' ' + shortNumber(transform_.m12()) +
                ' ' + shortNumber(transform_.m21()) + ' ' + shortNumber(transform_.m22()) + ' ' +
                pointText(transform_.dx(), transform_.dy()) + ")\"";
    text += colourText("fill", pen_.color(), opacity_) + '>' + escaped(words) + "</text>\n";
    const QRectF around(place.x(), place.y() - item.ascent() * scale, wide,
                        (item.ascent() + item.descent()) * scale);
    addElement(text, upright ? around : transform_.mapRect(around));
}

void SvgEngine::drawImage(const QRectF& to, const QImage& image, const QRectF& from,
                          Qt::ImageConversionFlags) {
    QByteArray png;
    QBuffer buffer(&png);
    buffer.open(QIODevice::WriteOnly);
    const QRect part = from.toAlignedRect();
    if (part.isEmpty() || !image.copy(part).save(&buffer, "PNG")) return;
    const QRectF box = transform_.mapRect(to);
    addElement("<image" + attribute("x", shortNumber(box.x())) + attribute("y", shortNumber(box.y())) +
                   attribute("width", shortNumber(box.width())) +
                   attribute("height", shortNumber(box.height())) + attribute("preserveAspectRatio", "none") +
                   attribute("xlink:href", "data:image/png;base64," + png.toBase64()) + "/>\n",
               box);
}

void SvgEngine::addShape(const QByteArray& look, const QByteArray& data, const QRectF& bounds, bool joins) {
    if (data.isEmpty() || !(look.contains("fill=") || look.contains("stroke="))) return;
    if (!joins || look != look_ || around_.intersects(bounds)) writePending();
    look_ = look;
    shapes_ += data;
    around_ = around_.isNull() ? bounds : around_.united(bounds);
    if (!joins) writePending();
}

void SvgEngine::addElement(const QByteArray& element, const QRectF& bounds) {
    writePending();
    enterClipFor(bounds);
    body_ += element;
}

void SvgEngine::writePending() {
    if (shapes_.isEmpty()) return;
    const QByteArray path = "<path" + std::exchange(look_, {}) + attribute("d", std::exchange(shapes_, {}));
    enterClipFor(std::exchange(around_, {}));
    body_ += path + "/>\n";
}

void SvgEngine::enterClipFor(const QRectF& bounds) {
    if (!clip_ || (isBox(*clip_) && clip_->boundingRect().contains(bounds & page_))) return leaveClip();
    const QByteArray shape = pathText(*clip_);
    int& number = clips_[shape];
    if (number == 0) {
        number = static_cast<int>(clips_.size());
        definitions_ +=
            "<clipPath id=\"c" + QByteArray::number(number) + "\"><path d=\"" + shape + "\"/></clipPath>\n";
    }
    if (number == openClip_) return;
    leaveClip();
    openClip_ = number;
    body_ += "<g clip-path=\"url(#c" + QByteArray::number(number) + ")\">\n";
}

void SvgEngine::leaveClip() {
    if (std::exchange(openClip_, 0) != 0) body_ += "</g>\n";
}

SvgDevice::SvgDevice(QSize size, double millimetres, const QString& title)
    : size_(size), millimetres_(millimetres), title_(title), engine_(std::make_unique<SvgEngine>(size)) {}

SvgDevice::~SvgDevice() = default;

QPaintEngine* SvgDevice::paintEngine() const {
    return engine_.get();
}

QByteArray SvgDevice::svg() const {
    const double high = millimetres_ * size_.height() / size_.width();
    return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<svg xmlns=\"http://www.w3.org/2000/svg\" "
           "xmlns:xlink=\"http://www.w3.org/1999/xlink\" width=\"" +
           shortNumber(millimetres_) + "mm\" height=\"" + shortNumber(high) + "mm\" viewBox=\"0 0 " +
           QByteArray::number(size_.width()) + ' ' + QByteArray::number(size_.height()) + "\">\n<title>" +
           escaped(title_) + "</title>\n<defs>\n" + engine_->definitions() +
           "</defs>\n<g fill=\"none\" fill-rule=\"evenodd\" stroke-linecap=\"square\" "
           "stroke-linejoin=\"bevel\" font-family=\"" +
           engine_->families() + "\" xml:space=\"preserve\">\n" + engine_->body() + "</g>\n</svg>\n";
}

int SvgDevice::metric(PaintDeviceMetric metric) const {
    constexpr int kDotsPerInch = 96;
    switch (metric) {
        case PdmWidth:
            return size_.width();
        case PdmHeight:
            return size_.height();
        case PdmWidthMM:
            return static_cast<int>(millimetres_);
        case PdmHeightMM:
            return static_cast<int>(millimetres_ * size_.height() / size_.width());
        case PdmNumColors:
            return 0;
        case PdmDepth:
            return 32;
        case PdmDpiX:
        case PdmDpiY:
        case PdmPhysicalDpiX:
        case PdmPhysicalDpiY:
            return kDotsPerInch;
        case PdmDevicePixelRatio:
            return 1;
        default:
            return QPaintDevice::metric(metric);
    }
}

}  // namespace rondo::ui
