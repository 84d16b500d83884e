#include "ui/views/timeline/lane_painter.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/phases.h"
#include "ui/kit/strokes.h"

namespace rondo::ui {

namespace {

// All in pixels.
constexpr int kHatchPitch = 8, kHatchTileWidth = 512, kHatchTileHeight = 160;
constexpr int kBoxRadius = 3;
constexpr double kMinRoundedWidth = 9, kMinRoundedHeight = 10, kMinGappedWidth = 5;
constexpr int kMinLabelSize = 9;

QPixmap lanePixmap(int width, int height, double ratio, const QColor& ground) {
    QPixmap pixmap(static_cast<int>(std::ceil(width * ratio)), static_cast<int>(std::ceil(height * ratio)));
    pixmap.setDevicePixelRatio(ratio);
    pixmap.fill(ground);
    return pixmap;
}

/// Maps moments to whole pixels within a row.
class RowScale {
  public:
    RowScale(const TimeWindow& window, const QRectF& row)
        : begin_(window.begin * 1e9), pixelsPerNs_(row.width() / (window.length() * 1e9)), row_(row) {}
    double xOf(std::int64_t ns) const {
        const double x = (static_cast<double>(ns) - begin_) * pixelsPerNs_;
        return std::round(row_.left() + std::clamp(x, 0.0, row_.width()));
    }

  private:
    double begin_, pixelsPerNs_;
    QRectF row_;
};

/// True for the spans that must not vanish between two long waits.
bool staysVisible(const LaneSpan& span) {
    return span.end > span.begin && (span.phase == Phase::Forward || span.phase == Phase::BackwardInput ||
                                     span.phase == Phase::Synchronise);
}

bool isBackwardPhase(Phase phase) {
    return phase == Phase::BackwardInput || phase == Phase::BackwardWeight;
}

/// Removes the first span, together with those that continue its backward pass if `joins` is set.
LaneSpan takeFirstSpan(std::span<const LaneSpan>& spans, bool joins) {
    LaneSpan first = spans.front();
    spans = spans.subspan(1);
    if (!joins || !isBackwardPhase(first.phase)) return first;
    first.phase = Phase::BackwardInput;
    first.fused = true;
    for (; !spans.empty(); spans = spans.subspan(1)) {
        const LaneSpan& next = spans.front();
        if (!isBackwardPhase(next.phase) || next.begin > first.end || next.bucket != first.bucket) break;
        first.end = std::max(first.end, next.end);
    }
    return first;
}

}  // namespace

LanePainter::LanePainter(const Theme& theme, double pixelRatio) : theme_(theme), pixelRatio_(pixelRatio) {
    if (pixelRatio > 0) {
        hatch_ = lanePixmap(kHatchTileWidth, kHatchTileHeight, pixelRatio, theme.wait);
        QPainter painter(&hatch_);
        paintHatch(painter, QRectF(0, 0, kHatchTileWidth, kHatchTileHeight), theme.waitHatch, kHatchPitch);
    }
    for (std::size_t phase = 0; phase < kPhases; ++phase) {
        const QColor colour = theme.colourOf(static_cast<Phase>(phase));
        inks_[phase] = Theme::inkOn(colour);
        idealColours_[phase] = mixed(colour, theme.panel, 0.6);
    }
}

void LanePainter::paintSpans(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                             const QRectF& row, const TransferLabel& transferLabel, int covered) {
    chooseType(painter, row.height() - (covered > 0 ? covered - 1 : 0));
    const RowScale scale(window, row);
    // Widening the shortest spans never takes more than a twelfth of the row.
    const double minWidth =
        std::min(2.0, std::floor(row.width() / static_cast<double>(12 * spans.size() + 1)));
    double drawnTo = row.left();
    while (!spans.empty()) {
        const LaneSpan span = takeFirstSpan(spans, backwardIsByLayer_);
        const double left = std::max(drawnTo, scale.xOf(span.begin));
        double right = scale.xOf(span.end);
        if (right < left + minWidth && staysVisible(span)) right = std::min(left + minWidth, row.right());
        if (right <= left) continue;
        drawnTo = right;
        const QRectF box(left, row.top(), right - left, row.height());
        paintBox(painter, box, span.phase);
        if (span.phase == Phase::Wait) continue;
        if (span.chunk > 0) paintDogEar(painter, box, inks_[static_cast<std::size_t>(span.phase)]);
        if (type_ && box.width() >= type_->digit + 3)
            paintLabel(painter, span, box.adjusted(0, 0, 0, -covered), transferLabel);
    }
}

void LanePainter::paintTransfers(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                                 const QRectF& row) {
    const RowScale scale(window, row);
    for (const LaneSpan& span : spans) {
        const double left = scale.xOf(span.begin), right = scale.xOf(span.end);
        if (span.phase == Phase::Synchronise && right > left)
            paintFlat(painter, QRectF(left, row.top(), right - left, row.height()), span.phase);
    }
}

void LanePainter::paintColumns(QPainter& painter, std::span<const std::int64_t> edges,
                               const TimesBetween& times, const TimeWindow& window, const QRectF& row) {
    const RowScale scale(window, row);
    for (std::size_t i = 1; i < edges.size(); ++i) {
        const double left = scale.xOf(edges[i - 1]), right = scale.xOf(edges[i]);
        if (right <= left) continue;
        stackColumn(times(edges[i - 1], edges[i]), edges[i] - edges[i - 1], static_cast<int>(row.height()),
                    slices_);
        for (ColumnSlice slice : slices_) {
            if (backwardIsByLayer_ && isBackwardPhase(slice.phase)) slice.phase = Phase::BackwardInput;
            const QRectF box(left, row.top() + slice.top, right - left, slice.height);
            drawn_.set(static_cast<std::size_t>(slice.phase));
            // Hatch lines would make a vector file many times as large.
            if (slice.phase == Phase::Wait && pixelRatio_ > 0)
                paintWaiting(painter, box);
            else
                painter.fillRect(box, theme_.colourOf(slice.phase));
        }
    }
}

void LanePainter::paintIdeal(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                             const QRectF& row) {
    const RowScale scale(window, row);
    for (const LaneSpan& span : spans) {
        const double left = scale.xOf(span.begin), width = scale.xOf(span.end) - left;
        if (width <= 0) continue;
        painter.fillRect(QRectF(left, row.top(), width - (width >= kMinGappedWidth ? 1 : 0), row.height()),
                         idealColours_[static_cast<std::size_t>(span.phase)]);
    }
}

void LanePainter::paintWaiting(QPainter& painter, const QRectF& box) {
    drawn_.set(static_cast<std::size_t>(Phase::Wait));
    if (pixelRatio_ > 0) {
        const QPointF offset(std::fmod(box.left(), kHatchPitch), std::fmod(box.top(), kHatchPitch));
        return painter.drawTiledPixmap(box, hatch_, offset);
    }
    painter.fillRect(box, theme_.wait);
    paintHatch(painter, box, theme_.waitHatch, kHatchPitch);
}

void LanePainter::paintBox(QPainter& painter, const QRectF& box, Phase phase) {
    if (phase == Phase::Wait) return paintWaiting(painter, box);
    if (box.width() < kMinRoundedWidth || box.height() < kMinRoundedHeight)
        return paintFlat(painter, box, phase);
    drawn_.set(static_cast<std::size_t>(phase));
    if (pixelRatio_ > 0) {
        paintPhaseGround(painter, box, phase, theme_);
        const Caps& caps = capsOf(static_cast<int>(box.height()));
        painter.drawPixmap(box.topLeft(), caps.left);
        painter.drawPixmap(QPointF(box.right() - kBoxRadius - 1, box.top()), caps.right);
        return;
    }
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme_.colourOf(phase));
    painter.drawRoundedRect(box.adjusted(0, 0, -1, 0), kBoxRadius, kBoxRadius);
    painter.restore();
}

void LanePainter::paintFlat(QPainter& painter, const QRectF& box, Phase phase) {
    drawn_.set(static_cast<std::size_t>(phase));
    paintPhaseGround(painter, box.adjusted(0, 0, box.width() >= kMinGappedWidth ? -1 : 0, 0), phase, theme_);
}

/// Copying two masks is many times faster than filling an antialiased rounded rectangle.
const LanePainter::Caps& LanePainter::capsOf(int height) {
    const auto [caps, isNew] = caps_.try_emplace(height);
    if (!isNew) return caps->second;
    const auto mask = [&](int width, int boxLeft) {
        QPixmap pixmap = lanePixmap(width, height, pixelRatio_, Qt::transparent);
        QPainter painter(&pixmap);
        painter.fillRect(QRect(0, 0, width + 1, height + 1), theme_.panel);
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setCompositionMode(QPainter::CompositionMode_DestinationOut);
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme_.panel);
        painter.drawRoundedRect(QRectF(boxLeft, 0, 4 * kBoxRadius, height), kBoxRadius, kBoxRadius);
        return pixmap;
    };
    return caps->second = {mask(kBoxRadius, 0), mask(kBoxRadius + 1, -3 * kBoxRadius)};
}

void LanePainter::chooseType(QPainter& painter, double rowHeight) {
    const int pixels = std::min(theme_.fontPixels - 1, static_cast<int>(rowHeight) - 2);
    type_ = nullptr;
    if (pixels < kMinLabelSize) return;
    const auto [type, isNew] = types_.try_emplace(pixels);
    type_ = &type->second;
    if (isNew) {
        type_->font = captionFont(theme_);
        type_->font.setPixelSize(pixels);
        type_->font.setWeight(QFont::Medium);
        type_->digit = QFontMetricsF(type_->font).horizontalAdvance(QLatin1Char('8'));
    }
    painter.setFont(type_->font);
}

void LanePainter::paintLabel(QPainter& painter, const LaneSpan& span, const QRectF& box,
                             const TransferLabel& transferLabel) {
    const bool numbered = numbersPasses_ && span.microBatch != kNone && isPass(span.phase);
    const double digits = box.width() / type_->digit;
    if (!numbered && digits < (span.bucket == kNone ? 4 : 2.5)) return;
    painter.setPen(inks_[static_cast<std::size_t>(span.phase)]);
    const bool asks =
        transferLabel && (span.phase == Phase::Synchronise || span.bucket != kNone || span.isLocalTraining());
    const QStringList wordings = asks ? transferLabel(span) : QStringList();
    for (const QString& text : wordings)
        if (drawIfItFits(painter, box, text, std::max(3.0, 0.6 * static_cast<double>(text.size())))) return;
    if (span.phase == Phase::Synchronise || !wordings.isEmpty()) return;
    if (!numbered) {
        drawIfItFits(painter, box, phaseName(span.phase, span.fused), 8);
        return;
    }
    // The colour already shows the phase, so the number matters most.
    const QString number = QString::number(span.microBatch);
    const QString full = span.chunk == kNone ? number : number + u'.' + QString::number(span.chunk);
    if (digits >= 20 && drawIfItFits(painter, box, phaseName(span.phase, span.fused) + u' ' + full, 8))
        return;
    // Equally wide spans get the same kind of label, although some digits are narrower than others.
    if (span.chunk == kNone || digits < 5 || !drawIfItFits(painter, box, full, 6))
        drawIfItFits(painter, box, number, 2);
}

bool LanePainter::drawIfItFits(QPainter& painter, const QRectF& box, const QString& text, double margin) {
    constexpr int kMaxCachedTexts = 4096;
    auto known = type_->texts.find(text);
    if (known == type_->texts.end()) {
        if (type_->texts.size() >= kMaxCachedTexts) type_->texts.clear();
        known = type_->texts.insert(text, QStaticText(text));
        known->setTextFormat(Qt::PlainText);
        known->setPerformanceHint(QStaticText::AggressiveCaching);
        known->prepare({}, type_->font);
    }
    const QSizeF size = known->size();
    if (size.width() + margin > box.width()) return false;
    painter.drawStaticText(QPointF(std::round(box.center().x() - 0.5 - size.width() / 2),
                                   std::round(box.center().y() - size.height() / 2)),
                           *known);
    return true;
}

}  // namespace rondo::ui
