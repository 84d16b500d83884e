#include "ui/views/topology/diagram_frame.h"

#include <QFontMetricsF>
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "engine/model/worker_threads.h"
#include "engine/spec/origin_traits.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/phases.h"
#include "ui/kit/strokes.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

/// The diagram's titles, after those that add the number of threads if a worker has several.
QStringList titleWordings(const DiagramScene& scene, const Diagram& diagram) {
    const auto& assigned = scene.run().all<ThreadsAssigned>();
    const auto isSeveral = [](std::int32_t threads) { return threads > 1; };
    QStringList wordings;
    if (assignsThreads(scene.spec()) && !assigned.empty() &&
        std::ranges::any_of(assigned.back().threads, isSeveral))
        for (const QString& title : diagram.title())
            wordings << tr("%1 · %2").arg(title,
                                          QString::fromStdString(threadsText(assigned.back().threads)));
    return wordings + diagram.title();
}

/// The latest fault in effect, and what follows from it.
QStringList faultNoteWordings(const DiagramScene& scene) {
    const double moment = scene.moment();
    const FaultHappened* latest = nullptr;
    int active = 0;
    for (const FaultHappened& fault : scene.run().faults()) {
        if (!activeAt(fault, moment)) continue;
        if (!latest || fault.stamp.at >= latest->stamp.at) latest = &fault;
        ++active;
    }
    if (!latest || (latest->kind == FaultKind::Kill && !fatallyKilledWorkers(scene.run()).empty())) return {};
    QString name = faultName(*latest, scene.names());
    name[0] = name[0].toUpper();
    if (active > 1) name = tr("%1 (and %2 more)").arg(name).arg(active - 1);
    const QString effect = effectOfFault(scene.spec(), latest->kind, std::isfinite(latest->seconds));
    return {effect.isEmpty() ? name : tr("%1: %2").arg(name, effect), name};
}

/// The diagram's status, with a note if the picture is a replay. The note is left out last.
QStringList statusWordings(const DiagramScene& scene, const Diagram& diagram) {
    const auto playhead = scene.focus.playhead();
    const auto index = stepIndexAt(scene.run().steps(), scene.moment());
    if (!index || scene.focus.cursor() || !playhead || playhead->mode != Playhead::Mode::Replay)
        return diagram.status();
    const QStringList notes{
        tr("Slow replay of %1").arg(stepTitle(scene.spec(), scene.run().steps()[*index].step).toLower()),
        tr("Replay")};
    QStringList wordings;
    for (const QString& note : notes)
        for (const QString& status : diagram.status()) wordings << tr("%1 · %2").arg(status, note);
    return wordings + notes;
}

/// Paints the colours of the workers' rings from the left of `row`, if they fit, and returns the width used.
double paintTimeSplitKey(QPainter& painter, const QRectF& row, const DiagramScene& scene) {
    const Theme& theme = scene.theme;
    const std::array entries{
        std::pair(Activity::Computing, tr("Compute")),
        std::pair(Activity::Transferring, transferName(scene.run().transferIncludesWaiting())),
        std::pair(Activity::Waiting, isRealJob(scene.spec().origin) ? tr("Waiting or idle") : tr("Waiting"))};
    const double side = std::round(0.8 * theme.fontPixels), lead = side + theme.space(1),
                 gap = theme.space(3);
    double width = 0;
    for (const auto& entry : entries) width += lead + cachedTextWidth(entry.second, painter.font()) + gap;
    if (width > row.width()) return 0;
    double x = row.left();
    for (const auto& [activity, name] : entries) {
        const QRectF swatch(std::round(x), std::round(row.center().y() - side / 2), side, side);
        painter.setPen(Qt::NoPen);
        painter.setBrush(activityColour(theme, activity));
        painter.drawRoundedRect(swatch, 2, 2);
        if (activity == Activity::Waiting) paintHatch(painter, swatch, theme.waitHatch, 4);
        painter.setPen(theme.mutedText);
        const QRectF rest(x + lead, row.top(), row.right() - x - lead, row.height());
        x += lead + paintFittingText(painter, rest, {name}, Qt::AlignLeft | Qt::AlignVCenter) + gap;
    }
    return width;
}

}  // namespace

DiagramFrame DiagramFrame::of(const QRectF& view, const Theme& theme, const Rows& rows) {
    const double line = std::ceil(QFontMetricsF(titleFont(theme)).height());
    const QRectF inner = view.adjusted(theme.space(2), theme.space(1), -theme.space(2), -theme.space(1));
    const bool tall = inner.height() >= 22 * line;
    const int bannerLines = inner.width() < 72 * theme.fontPixels && inner.height() >= 19 * line ? 2 : 1;
    const double row = line + theme.space(tall ? 2 : 1);
    DiagramFrame frame;
    frame.heading = {inner.left(), inner.top(), inner.width(), row};
    frame.banner = {inner.left(), frame.heading.bottom() + 2, inner.width(),
                    rows.banner ? bannerLines * line + theme.space(2) + 2 : 0};
    frame.legend = {inner.left(), inner.bottom() - row, inner.width(), row};
    frame.buttons = frame.legend.adjusted(inner.width() - 2 * row - theme.space(1), 0, 0, 0);
    if (rows.key) frame.key = frame.legend;
    if (rows.key && tall && !theme.sparse)
        frame.legend = {inner.left(), frame.key.top() - line, inner.width(), line};
    const double top = frame.banner.bottom() + theme.space(1) + 2;
    const double bottom = frame.legend.top() - theme.space(1);
    frame.picture = {inner.left(), top, inner.width(), std::max(1.0, bottom - top)};
    return frame;
}

void DiagramFrame::paintHeading(QPainter& painter, const DiagramScene& scene, const Diagram& diagram,
                                bool withTitle) const {
    const Theme& theme = scene.theme;
    const QRectF row = heading.adjusted(theme.space(1), 0, -theme.space(1), 0);
    painter.setFont(titleFont(theme));
    painter.setPen(theme.text);
    const double used = withTitle ? paintFittingText(painter, row, titleWordings(scene, diagram),
                                                     Qt::AlignLeft | Qt::AlignVCenter)
                                  : 0;
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
    paintFittingText(painter, row.adjusted(used + theme.space(4), 0, 0, 0), statusWordings(scene, diagram),
                     Qt::AlignRight | Qt::AlignVCenter);
}

QStringList DiagramFrame::captions(const DiagramScene& scene, const Diagram& diagram) {
    return titleWordings(scene, diagram) + statusWordings(scene, diagram) + faultNoteWordings(scene) +
           diagram.legend();
}

void DiagramFrame::paintBanner(QPainter& painter, const Theme& theme, const DiagramBanner& text) const {
    if (banner.isEmpty()) return;
    painter.setPen(Qt::NoPen);
    painter.setBrush(text.alert ? theme.faultSoft : theme.raised);
    painter.drawRoundedRect(banner, kControlRadius, kControlRadius);
    painter.setFont(text.alert ? titleFont(theme) : bodyFont(theme));
    painter.setPen(text.alert ? theme.faultText : theme.mutedText);
    const QRectF inside = banner.adjusted(theme.space(3), 1, -theme.space(3), -1);
    constexpr int kFlags = Qt::TextWordWrap | int{Qt::AlignVCenter};
    for (const QString& wording : text.wordings) {
        const QSizeF needed = cachedTextSize(wording, painter.font(), inside.width());
        if (needed.height() <= inside.height() && needed.width() <= inside.width())
            return drawCachedText(painter, inside, kFlags, wording);
    }
}

void DiagramFrame::paintFooter(QPainter& painter, const DiagramScene& scene, const Diagram& diagram,
                               const QStringList& hint, bool hasButtons) const {
    const Theme& theme = scene.theme;
    const auto besideButtons = [&](QRectF row) {
        row.adjust(theme.space(1), 0, -theme.space(1), 0);
        if (hasButtons && row.intersects(buttons)) row.setRight(buttons.left() - theme.space(2));
        return row;
    };
    const QStringList fault = faultNoteWordings(scene);
    const bool sharesRow = key.isEmpty() || key == legend;
    QRectF legendRow = besideButtons(legend), keyRow = besideButtons(key);
    painter.setFont(captionFont(theme));
    const bool hasRings = !scene.timeSplit.empty() || scene.showsMoment();
    if (!key.isEmpty() && hasRings && (!sharesRow || fault.isEmpty())) {
        const double used = paintTimeSplitKey(painter, keyRow, scene);
        (sharesRow ? legendRow : keyRow).adjust(used, 0, 0, 0);
    }
    painter.setPen(theme.mutedText);
    if (!sharesRow) paintFittingText(painter, keyRow, hint, Qt::AlignRight | Qt::AlignVCenter);
    const bool afterKey = legendRow.left() > besideButtons(legend).left();
    painter.setPen(fault.isEmpty() ? theme.mutedText : theme.faultText);
    paintFittingText(painter, legendRow, fault.isEmpty() ? diagram.legend() : fault,
                     afterKey ? Qt::AlignRight | Qt::AlignVCenter : Qt::AlignCenter);
}

}  // namespace rondo::ui
