#include "ui/pages/course/views/model/device_view.h"

#include <algorithm>
#include <array>
#include <optional>

#include "engine/lessons/views/model_kinds.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

struct ChipMemory {
    std::string target;
    QString name;
    double capacity = 1;
    std::optional<double> used;

    bool overflows() const { return used && *used > capacity; }
};

QColor chipColourOf(const Theme& theme) {
    return mixed(theme.panel, theme.text, theme.isDark ? 0.16 : 0.9);
}

/// Draws a package with pins that fills `box`, and returns its body.
QRectF drawChipPackage(ProbeCanvas& canvas, const QRectF& box) {
    constexpr int kPins = 16;
    const Theme& theme = canvas.theme;
    const double length = theme.fontPixels * 0.7, pitch = box.width() / (kPins + 1);
    for (int pin = 1; pin <= kPins; ++pin)
        canvas.fill({box.left() + (pin - 0.2) * pitch, box.top(), 0.4 * pitch, box.height()}, theme.line, 2);
    const QRectF body = box.adjusted(0, length, 0, -length);
    canvas.fill(body, chipColourOf(theme), 2 * stageRadius(theme));
    for (const double top : {box.top(), body.bottom()})
        canvas.layout.clear.emplace_back(box.left(), top, box.width(), length);
    return body;
}

/// Draws the bytes that don't fit to the right of `well`. A bar that would pass `limit` ends in a break.
QRectF drawChipOverflow(ProbeCanvas& canvas, const QRectF& well, const ChipMemory& memory, double limit) {
    const Theme& theme = canvas.theme;
    const double end = well.left() + well.width() * *memory.used / memory.capacity;
    const QRectF excess(well.topRight(), QPointF(std::min(end, limit), well.bottom()));
    canvas.fill(excess.adjusted(-2 * stageRadius(theme), 0, 0, 0), mixed(theme.panel, theme.fault, 0.35),
                stageRadius(theme));
    if (end > limit) {
        const double x = limit - theme.fontPixels, slant = theme.fontPixels / 3.0;
        canvas.painter.setPen(QPen(theme.panel, slant));
        canvas.painter.drawLine(QLineF(x + slant, well.top(), x - slant, well.bottom()));
    }
    canvas.layout.clear.push_back(excess);
    return excess;
}

/// Draws a memory's name and its well into `box`. Returns the bytes that overflow, or else those in use.
QRectF drawChipMemory(ProbeCanvas& canvas, const QRectF& box, const ChipMemory& memory, double limit) {
    const Theme& theme = canvas.theme;
    const QColor ink = Theme::inkOn(chipColourOf(theme));
    const QString capacity = quantityLabel(memory.capacity, Quantity::Bytes);
    // Both wells are equally wide, so a bar shows the fraction in use, which the label states.
    const QString fraction =
        tr("%1 of %2")
            .arg(memory.used ? quantityLabel(*memory.used / memory.capacity, Quantity::Percent)
                             : QStringLiteral("?"),
                 capacity);
    QString name = memory.name;
    QString need =
        memory.used ? tr("%1 = %2").arg(quantityLabel(*memory.used, Quantity::Bytes), fraction) : fraction;
    const auto collide = [&] {
        return stageTextWidth(theme, StageText::Label, name) +
                   stageTextWidth(theme, StageText::Strong, need) >=
               box.width() - theme.space(1);
    };
    if (collide()) name = name.section(u':', 0, 0);
    if (collide()) need = fraction;
    canvas.write(box, Qt::AlignLeft | Qt::AlignTop, name, StageText::Label, ink);
    canvas.write(box, Qt::AlignRight | Qt::AlignTop, need, StageText::Strong, ink);
    const QRectF well = box.adjusted(0, canvas.line(StageText::Label) + theme.space(1), 0, 0);
    canvas.fill(well, theme.panel, stageRadius(theme));
    if (!memory.used) {
        paintStagePlaceholder(canvas.painter, well, theme);
        return {};
    }
    QRectF used = well;
    used.setWidth(std::clamp(well.width() * *memory.used / memory.capacity, 2.0, well.width()));
    const QRectF excess = memory.overflows() ? drawChipOverflow(canvas, well, memory, limit) : QRectF();
    canvas.fill(used, theme.accent, stageRadius(theme));
    canvas.layout.clear.push_back(used);
    return memory.overflows() ? excess : used;
}

/// Draws the heading and the chip of one run in one number format.
void drawChipRow(ProbeCanvas& canvas, const QRectF& area, const StageScene& scene, const StageRun& run,
                 const std::string& format) {
    const Theme& theme = canvas.theme;
    const std::string prefix = format == "int8" ? "int8." : "int8." + format + ".";
    const std::array memories{ChipMemory{"flash", tr("Flash: weights"), memoryBytesOf(scene.view, "flash"),
                                         scene.value(prefix + "flash_bytes", run)},
                              ChipMemory{"ram", tr("RAM: activations"), memoryBytesOf(scene.view, "ram"),
                                         scene.value(prefix + "ram_bytes", run)}};
    StageRun titled = run;
    titled.label = tr("%1 in %2").arg(run.label, QString::fromStdString(format));
    if (const auto accuracy = scene.value(prefix + "accuracy", run); accuracy && run.headline.isEmpty())
        titled.headline = tr("%1 test accuracy").arg(percentText(*accuracy));
    const QRectF below = canvas.heading(area, titled, false);

    QRectF box(below.topLeft(), QSizeF(0.6 * below.width(), std::min(below.height(), 0.42 * below.width())));
    box.moveTop(below.top() + (below.height() - box.height()) / 2.5);
    const double pad = std::min<double>(theme.space(4), box.height() / 18);
    const QRectF inside = drawChipPackage(canvas, box).adjusted(theme.space(4), pad, -theme.space(4), -pad);
    QRectF slot(inside.topLeft(), QSizeF(inside.width(), (inside.height() - pad) / 2));
    for (const ChipMemory& memory : memories) {
        const QRectF mark = drawChipMemory(canvas, slot, memory, area.right());
        if (!mark.isEmpty()) canvas.anchor(run, (memory.target + ' ').append(format), mark);
        slot.translate(0, slot.height() + pad);
    }
    if (!memories[0].used || !memories[1].used) return;
    // The verdict stands beside the chip, where no bar overflows.
    const bool fits = std::ranges::none_of(memories, &ChipMemory::overflows);
    const QRectF beside(QPointF(box.right() + theme.space(5), inside.top()),
                        QPointF(area.right(), inside.bottom()));
    canvas.write(beside, Qt::AlignLeft | (memories[1].overflows() ? Qt::AlignTop : Qt::AlignBottom),
                 fits ? tr("Fits on the microcontroller") : tr("Does not fit"), StageText::Heading,
                 fits ? theme.good : theme.faultText);
}

}  // namespace

void DeviceView::draw(ProbeCanvas& canvas, const QRectF& area) const {
    const std::vector<std::string> formats = numberFormatsOf(scene().view);
    // With two formats, the student's own run takes the place of the lesson's.
    const std::size_t rows = std::max(formats.size(), scene().runs.size());
    const double gap = canvas.theme.space(5);
    QRectF row(area.topLeft(), QSizeF(area.width(), (area.height() + gap) / static_cast<double>(rows) - gap));
    for (std::size_t i = 0; i < rows && !formats.empty(); ++i) {
        const bool byFormat = formats.size() == rows;
        drawChipRow(canvas, row, scene(), byFormat ? scene().runs.back() : scene().runs[i],
                    byFormat ? formats[i] : formats.front());
        row.translate(0, row.height() + gap);
    }
}

}  // namespace rondo::ui
