#include <QFontMetrics>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/text_size.h"
#include "ui/run/store/link_rates.h"
#include "ui/tr.h"
#include "ui/views/timeline/timeline_parts.h"

namespace rondo::ui {

namespace {

bool isDuplex(NetworkLink link) {
    return link.kind != NetworkLink::Kind::Medium;
}

QFont linkNameFont(const Theme& theme) {
    QFont font = captionFont(theme);
    font.setWeight(QFont::DemiBold);
    return font;
}

/// Empty if it is unknown.
QString capacityText(const LinkCapacities& capacities, NetworkLink link) {
    const MeasuredMachine* machine =
        link.kind == NetworkLink::Kind::Machine ? capacities.machineOf(link.index) : nullptr;
    if (machine) return QString::fromStdString(machine->bandwidthText());
    const auto capacity = std::min(capacities.of({link, true}), capacities.of({link, false}));
    return capacity ? bandwidthText(*capacity) : QString();
}

/// A message within one computer is a copy in memory, whose rate would dwarf all else. So the track of such a
/// link reaches up to the highest mean over an eighth of a step. Empty for other links.
std::optional<double> sustainedPeak(const TimelineScene& scene, NetworkLink link) {
    constexpr double kPartsOfStep = 8;
    const RunStore& store = *scene.network;
    const auto step = stepIndexAt(store.steps(), scene.window.begin);
    if (!step || hasModelledLinks(store.spec()) || store.spec().runOn == RunOn::Lab ||
        isOutside(store.spec()))
        return std::nullopt;
    const double steps = scene.window.length() / std::max(secondsOfStep(store.steps(), *step), 1e-9);
    const int parts =
        static_cast<int>(std::min<double>(kPartsOfStep * std::max(1.0, steps), scene.lanes().width()));
    double peak = 0;
    for (const bool outgoing : {true, false})
        for (const double rate :
             store.linkHistory().rates({link, outgoing}, scene.window.begin, scene.window.end, parts, {}))
            peak = std::max(peak, rate);
    return peak;
}

/// One value for each pixel.
std::vector<double> visibleRates(const TimelineScene& scene, LinkDirection direction) {
    const std::optional<double> capacity = scene.network->capacities().of(direction);
    return scene.network->linkHistory().rates(direction, scene.window.begin, scene.window.end,
                                              scene.lanes().width(),
                                              capacity ? capacity : sustainedPeak(scene, direction.link));
}

/// `reach` is the height of `full`, negative for bars that go up from `origin`.
void paintRateBars(QPainter& painter, std::span<const double> rates, double full, QPoint origin, int reach,
                   const QColor& colour) {
    const auto heightOf = [&](double rate) {
        constexpr double kRoundingError = 1e-6;
        return rate <= kRoundingError * full ? 0 : std::max(1, qRound(rate / full * std::abs(reach)));
    };
    for (std::size_t first = 0, end = 0; first < rates.size(); first = end) {
        const int height = heightOf(rates[first]);
        while (end < rates.size() && heightOf(rates[end]) == height) ++end;
        if (height > 0)
            painter.fillRect(origin.x() + static_cast<int>(first), origin.y() - (reach < 0 ? height : 0),
                             static_cast<int>(end - first), height, colour);
    }
}

bool limitsRun(const TimelineScene& scene, NetworkLink link) {
    const Bottleneck& found = scene.verdict.bottleneck;
    return link.kind == NetworkLink::Kind::Machine && found.rank == link.index &&
           found.kind == BottleneckKind::Link;
}

/// Empty if the run has the messages of this link in both directions.
QString missingMessagesText(const RunStore& store, NetworkLink link) {
    const std::optional<int> ranks = ranksWithMessages(store);
    if (!ranks || link.index < *ranks - 1) return {};
    return tr("Only the messages to workers 0–%1 are recorded.").arg(*ranks - 1);
}

/// "out 57 Mbit/s" at the playhead, or only the direction if that is not in view.
QString rateAtPlayheadText(const TimelineScene& scene, const QString& direction,
                           std::span<const double> rates) {
    const std::optional<double> instant =
        scene.predicted || scene.exported ? std::nullopt : scene.focus.instant();
    const double column = instant ? std::floor(scene.xOf(*instant) - scene.lanes().left()) : -1;
    if (column < 0 || column >= static_cast<double>(rates.size())) return direction;
    const double rate = rates[static_cast<std::size_t>(column)];
    return (direction + u' ' + (rate < 1 ? tr("idle") : bandwidthText(rate))).trimmed();
}

/// Names the height of the bars, below the right end of the upper edge.
void paintTrackScale(QPainter& painter, const QRect& box, const QString& text, const Theme& theme) {
    const QFontMetrics metrics(captionFont(theme));
    QRect label(0, box.top() + 1, metrics.horizontalAdvance(text) + theme.space(2), metrics.ascent() + 1);
    label.moveRight(box.right());
    QColor veil = theme.panel;
    veil.setAlphaF(0.7F);  // the bars show through
    painter.fillRect(label, veil);
    painter.setFont(captionFont(theme));
    painter.setPen(theme.text);
    drawCachedText(painter, label.adjusted(0, -2, 0, 2), Qt::AlignCenter, text);
}

void paintLinkTrack(QPainter& painter, const TimelineScene& scene, NetworkLink link, const QRect& box,
                    const QRect& dirty) {
    const Theme& theme = scene.theme;
    const LinkCapacities& capacities = scene.network->capacities();
    const std::vector<double> out = visibleRates(scene, {link, true}),
                              in = visibleRates(scene, {link, false});
    const double peak = std::max(std::ranges::max(out), std::ranges::max(in));
    const int reach = isDuplex(link) ? (box.height() - 1) / 2 : box.height() - 1, axis = box.top() + reach;
    const QColor colour = limitsRun(scene, link) ? theme.fault : theme.communication;
    const auto outward = capacities.of({link, true}), inward = capacities.of({link, false});
    if (const QString missing = missingMessagesText(*scene.network, link); !missing.isEmpty()) {
        painter.setFont(captionFont(theme));
        painter.setPen(theme.mutedText);
        drawCachedText(painter, box, Qt::AlignCenter, missing);
    } else {
        paintRateBars(painter, out, outward.value_or(peak), {box.left(), axis}, -reach, colour);
        paintRateBars(painter, in, inward.value_or(peak), {box.left(), axis + 1}, reach,
                      mixed(theme.panel, colour, 0.5));
        painter.fillRect(box.left(), axis, box.width(), 1, theme.line);
        painter.setPen(QPen(theme.mutedText, 1, Qt::DashLine));
        if (outward) painter.drawLine(box.left(), box.top(), box.right(), box.top());
        if (inward && isDuplex(link)) painter.drawLine(box.left(), axis + reach, box.right(), axis + reach);
        if (const double full = outward.value_or(peak); full > 0)
            paintTrackScale(painter, box,
                            outward ? bandwidthText(full) : tr("peak %1").arg(bandwidthText(full)), theme);
    }
    if (dirty.left() >= box.left()) return;

    const int left = theme.space(2), line = QFontMetrics(captionFont(theme)).height();
    const QRect upper(left, box.center().y() - line + 1, box.left() - left - theme.space(1), line),
        lower = upper.translated(0, line);
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
    drawCachedText(painter, lower, Qt::AlignLeft | Qt::AlignVCenter, capacityText(capacities, link));
    drawCachedText(painter, upper, Qt::AlignRight | Qt::AlignVCenter,
                   rateAtPlayheadText(scene, isDuplex(link) ? tr("out") : QString(), out));
    if (isDuplex(link))
        drawCachedText(painter, lower, Qt::AlignRight | Qt::AlignVCenter,
                       rateAtPlayheadText(scene, tr("in"), in));
    painter.setFont(linkNameFont(theme));
    painter.setPen(limitsRun(scene, link) ? theme.faultText : theme.text);
    drawCachedText(painter, upper, Qt::AlignLeft | Qt::AlignVCenter, linkName(link, *scene.network));
}

}  // namespace

int linkNamesWidth(const TimelineScene& scene) {
    const QFontMetrics plain(captionFont(scene.theme)), strong(linkNameFont(scene.theme));
    const QString rate = scene.predicted || scene.exported ? QString() : tr(" 44.4 Mbit/s");
    int widest = 0;
    for (const NetworkLink link : scene.tracks) {
        const QString capacity = capacityText(scene.network->capacities(), link);
        widest = std::max({widest,
                           strong.horizontalAdvance(linkName(link, *scene.network)) +
                               plain.horizontalAdvance(tr("out") + rate),
                           plain.horizontalAdvance(capacity + tr("in") + rate)});
    }
    return widest + scene.theme.space(5);
}

void paintLinkTracks(QPainter& painter, const TimelineScene& scene, const QRect& dirty) {
    QRect row = scene.links();
    row.setHeight(scene.trackHeight);
    for (const NetworkLink link : scene.tracks) {
        paintLinkTrack(painter, scene, link, row.adjusted(0, scene.theme.space(1), 0, 0), dirty);
        row.translate(0, scene.trackHeight);
    }
}

QString linkTrackTipAt(const TimelineScene& scene, NetworkLink link, int x) {
    const RunStore& store = *scene.network;
    if (x < scene.lanes().left())
        return tr("%1: outgoing traffic goes up, incoming traffic goes down, and dashed lines mark a known "
                  "capacity.\n"
                  "Click a link in the picture to add it, and its name here to remove it.")
            .arg(linkName(link, store));
    if (const QString missing = missingMessagesText(store, link); !missing.isEmpty()) return missing;
    const auto rateText = [&](bool outgoing) {
        const auto capacity = store.capacities().of({link, outgoing});
        const double rate =
            visibleRates(scene, {link, outgoing})
                .at(static_cast<std::size_t>(std::min(x, scene.lanes().right()) - scene.lanes().left()));
        if (rate < 1) return tr("idle");
        return capacity ? tr("%1 of %2").arg(bandwidthText(rate), bandwidthText(*capacity))
                        : bandwidthText(rate);
    };
    return linkName(link, store) + u'\n' +
           (isDuplex(link) ? tr("Out: %1\nIn: %2").arg(rateText(true), rateText(false)) : rateText(true)) +
           (scene.predicted ? QString() : tr("\nClick to plot the busiest link over the whole run."));
}

}  // namespace rondo::ui
