#include "ui/pages/planner/plan_pictures.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include "engine/model/large/stage_memory.h"
#include "engine/planner/plan_text.h"
#include "ui/kit/memory_bar.h"
#include "ui/kit/number_text.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/pages/planner/step_parts.h"

namespace rondo::ui {

namespace {

/// At most `count` stages, evenly spread from the first to the last, with the fullest among them.
std::set<std::int64_t> sampledStages(std::int64_t stages, std::int64_t fullest, std::int64_t count) {
    std::set<std::int64_t> shown{fullest};
    if (count > 1) shown.insert(0);
    for (std::int64_t i = count - 1; i >= 0 && std::ssize(shown) < count; --i)
        shown.insert(i * (stages - 1) / std::max<std::int64_t>(1, count - 1));
    return shown;
}

struct WaterfallRow {
    QString name, value;
    double fraction;  ///< of the whole length
    std::function<void(const QRectF&)> paintBar;
};

/// Each bar starts where the one above it ends, so that together they show the total. If not all rows fit,
/// the smallest are left out. Returns the area of the bars.
QRectF paintWaterfall(QPainter& painter, const QRectF& box, std::vector<WaterfallRow> rows,
                      const Theme& theme) {
    const QFontMetricsF metrics(painter.font());
    while (rows.size() > 1 && static_cast<double>(rows.size()) * metrics.ascent() * 1.1 > box.height())
        rows.erase(std::ranges::min_element(rows, {}, &WaterfallRow::fraction));
    const double pitch = std::min<double>(theme.space(9), box.height() / static_cast<double>(rows.size()));
    const double thickness = std::round(pitch * 0.66);
    double names = 0, values = theme.space(9);
    for (const WaterfallRow& row : rows) {
        names = std::max(names, metrics.horizontalAdvance(row.name));
        values = std::max(values, metrics.horizontalAdvance(row.value));
    }
    const double left = std::round(box.left() + names + theme.space(2));
    const double length = std::round(box.right() - left - values - theme.space(2));
    double top = box.top(), before = 0;
    for (const WaterfallRow& row : rows) {
        const double baseline = std::round(top + (pitch + metrics.capHeight()) / 2);
        const QRectF track(left, std::round(top + (pitch - thickness) / 2), length, thickness);
        painter.fillRect(track, theme.raised);
        const double width = std::max(1.0, std::round(length * row.fraction));
        const double start = std::min(std::round(length * before), length - width);
        if (row.fraction > 0) row.paintBar({left + start, track.top(), width, thickness});
        painter.setPen(row.fraction > 0 ? theme.text : theme.mutedText);
        painter.drawText(QPointF(box.left(), baseline), row.name);
        painter.drawText(QPointF(box.right() - metrics.horizontalAdvance(row.value), baseline), row.value);
        top += pitch;
        before += row.fraction;
    }
    return {left, box.top(), length, top - box.top()};
}

void paintMemoryWaterfall(QPainter& painter, const QRectF& box, const RankMemory& memory,
                          const Theme& theme) {
    const auto scale = static_cast<double>(std::max(memory.peak, *memory.capacity));
    std::vector<WaterfallRow> rows;
    rows.reserve(std::size(kMemoryKinds));
    for (const MemoryKind kind : kMemoryKinds) {
        const auto bytes = static_cast<double>(peakLevel(memory)[kind]);
        rows.push_back({memoryName(kind), bytesText(bytes), bytes / scale,
                        [&, kind](const QRectF& bar) { painter.fillRect(bar, memoryColour(kind, theme)); }});
    }
    const QRectF bars = paintWaterfall(painter, box, std::move(rows), theme);
    const double x = bars.left() + bars.width() * static_cast<double>(*memory.capacity) / scale;
    paintCapacityLine(painter, {x, bars.top(), x, bars.bottom()}, !memory.fits(), theme);
}

}  // namespace

PlanPicture::PlanPicture(const QString& title) {
    setAccessibleName(title);
}

void PlanPicture::present(const LargeRun& run, const PlanEstimate& estimate) {
    run_ = run;
    estimate_ = estimate;
    setAccessibleDescription(header().value + ". " + caption());
    update();
}

void PlanPicture::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    QRectF box = rect();
    header().paint(painter, box, theme());
    box.setTop(ChartHeader::heightIn(theme()) + theme().space(1));
    const QString text = caption();
    const QFont font = captionFont(theme());
    // Two lines are kept free if there is room, so that the pictures do not jump from plan to plan.
    const double reserved = (theme().sparse ? 1 : 2) * std::ceil(QFontMetricsF(font).lineSpacing());
    const double top = box.bottom() - std::max(reserved, wrappedHeight(text, font, box.width()));
    painter.setFont(font);
    painter.setPen(theme().text);
    painter.drawText(QRectF(box.left(), top, box.width(), box.bottom() - top), Qt::TextWordWrap, text);
    box.setBottom(top - theme().space(1));
    paintBody(painter, box);
}

PlanTimePicture::PlanTimePicture() : PlanPicture(tr("Where the time goes")) {}

ChartHeader PlanTimePicture::header() const {
    return {{accessibleName(), tr("Time")}, durationText(estimate().stepSeconds()), {tr("per step")}};
}

QString PlanTimePicture::caption() const {
    return QString::fromStdString(largestOverhead(estimate().time));
}

void PlanTimePicture::paintBody(QPainter& painter, const QRectF& box) const {
    std::vector<WaterfallRow> rows;
    const double step = estimate().stepSeconds();
    std::vector<StepPart> parts = stepPartsOf(estimate().time, theme());
    if (run().plan.gpus() == 1) std::erase_if(parts, [](const StepPart& part) { return part.seconds == 0; });
    for (const StepPart& part : parts)
        rows.push_back({part.name, shortPercentText(part.seconds / step), part.seconds / step,
                        [&painter, part, this](const QRectF& bar) { part.paint(painter, bar, theme()); }});
    paintWaterfall(painter, box, std::move(rows), theme());
}

PlanMemoryPicture::PlanMemoryPicture() : PlanPicture(tr("Memory per GPU")) {}

ChartHeader PlanMemoryPicture::header() const {
    const RankMemory& memory = estimate().memory;
    return {{accessibleName(), tr("Memory")},
            tr("%1 of %2")
                .arg(bytesText(static_cast<double>(memory.peak)),
                     bytesText(static_cast<double>(*memory.capacity))),
            {},
            !memory.fits()};
}

QString PlanMemoryPicture::caption() const {
    if (!estimate().fits()) return QString::fromStdString(whyItDoesNotFit({run().plan, estimate()}));
    const RankMemory& memory = estimate().memory;
    const QString parts = tr("%1 of parameters, gradients and optimiser state, and %2 of activations")
                              .arg(bytesText(static_cast<double>(memory.owned())),
                                   bytesText(static_cast<double>(memory.activations)));
    if (estimate().needsFusedUpdate())
        return tr("This is tight. With PyTorch's defaults, the peak is %1.")
            .arg(bytesText(static_cast<double>(estimate().defaultsPeak)));
    if (estimate().isTight())
        return tr("This is tight. Real runs often need %1% more than estimated, which would not fit.")
            .arg(100 * kMemoryError);
    return run().plan.pipeline == 1
               ? tr("Each GPU holds %1.").arg(parts)
               : tr("Stage %1 is the fullest: %2.").arg(estimate().fullestStage).arg(parts);
}

void PlanMemoryPicture::paintBody(QPainter& painter, const QRectF& box) const {
    const std::int64_t stages = run().plan.pipeline;
    const RankMemory& fullest = estimate().memory;
    if (stages == 1) return paintMemoryWaterfall(painter, box, fullest, theme());
    MemoryLegend legend;
    if (stages == 2) legend.values = peakLevel(fullest);
    const double legendHeight = legend.heightFor(box.width(), theme());
    const QRectF bars = box.adjusted(0, 2, 0, -legendHeight - theme().space(1));
    const QFontMetricsF metrics(painter.font());
    const auto rows =
        std::clamp<std::int64_t>(static_cast<std::int64_t>(bars.height() / metrics.height()), 1, stages);
    const std::set<std::int64_t> shown = sampledStages(stages, estimate().fullestStage, rows);
    const double pitch =
        std::min<double>(theme().space(12), bars.height() / static_cast<double>(shown.size()));
    const double thickness = std::round(pitch * 0.72);
    const auto nameOfStage = [](std::int64_t stage) { return tr("Stage %1").arg(stage); };
    const double left =
        std::round(box.left() + metrics.horizontalAdvance(nameOfStage(stages)) + theme().space(2));
    const double length = box.right() - left - theme().space(15);
    const double scale = static_cast<double>(std::max(fullest.peak, *fullest.capacity));
    double top = bars.top();
    for (const std::int64_t stage : shown) {
        const RankMemory memory = memoryOfStage(run(), stage);
        MemoryBar bar = MemoryBar::of(memory, scale);
        bar.capacity = fullest.capacity;
        bar.labelled = bar.marksCapacity = false;
        bar.paint(painter, {left, std::round(top + (pitch - thickness) / 2), length, thickness}, theme());
        const double baseline = std::round(top + (pitch + metrics.capHeight()) / 2);
        const QString peak = bytesText(static_cast<double>(memory.peak));
        painter.setFont(captionFont(theme()));
        painter.setPen(memory.peak > *fullest.capacity ? theme().faultText : theme().text);
        painter.drawText(QPointF(box.left(), baseline), nameOfStage(stage));
        painter.drawText(QPointF(box.right() - metrics.horizontalAdvance(peak), baseline), peak);
        top += pitch;
    }
    const double capacity = left + length * static_cast<double>(*fullest.capacity) / scale;
    paintCapacityLine(painter, {capacity, bars.top() - 2, capacity, top + 1}, !fullest.fits(), theme());
    legend.paint(painter, {box.left(), top + theme().space(1), box.width(), legendHeight}, theme());
}

}  // namespace rondo::ui
