#include "ui/views/topology/held_messages.h"

#include <algorithm>
#include <map>

#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

void paintTick(QPainter& painter, QPointF centre, const QColor& colour, const Theme& theme) {
    const double radius = 0.55 * theme.fontPixels;
    painter.setPen(QPen(theme.panel, 1.5));
    painter.setBrush(colour);
    painter.drawEllipse(centre, radius, radius);
    painter.setPen(QPen(Theme::inkOn(colour), 0.25 * radius, Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
    painter.drawPolyline(QPolygonF{centre + radius * QPointF(-0.45, 0), centre + radius * QPointF(-0.1, 0.35),
                                   centre + radius * QPointF(0.45, -0.3)});
}

void paintTrail(QPainter& painter, const HeldMessage& message, const Theme& theme) {
    const QColor colour = message.colour.isValid() ? message.colour : theme.communication;
    const QPointF tip = message.trail.back();
    const bool hasArrived = message.progress >= 1;
    painter.setPen(QPen(faded(colour, hasArrived ? 110 : 220), theme.lineWidth + 2.5, Qt::SolidLine,
                        Qt::FlatCap, Qt::RoundJoin));
    painter.setBrush(Qt::NoBrush);
    painter.drawPolyline(message.trail);
    if (hasArrived) return paintTick(painter, tip, colour, theme);
    const auto before = std::find_if(message.trail.rbegin(), message.trail.rend(),
                                     [tip](QPointF point) { return distanceBetween(point, tip) > 1e-3; });
    if (before == message.trail.rend()) return;
    const QPointF way = (tip - *before) / distanceBetween(*before, tip) * 0.62 * theme.fontPixels,
                  aside(-way.y(), way.x());
    painter.setPen(QPen(theme.panel, 1.5));
    painter.setBrush(colour);
    painter.drawPolygon(QPolygonF{tip + way, tip - way + 0.9 * aside, tip - way - 0.9 * aside});
}

}  // namespace

void paintHeldMessages(QPainter& painter, LabelPlacer& labels, const Theme& theme,
                       std::span<const HeldMessage> messages) {
    constexpr qsizetype kMaxSizes = 3;
    const double side = 1.3 * theme.fontPixels;
    for (const HeldMessage& message : messages) {
        paintTrail(painter, message, theme);
        labels.reserve(boxAround(message.trail.back(), side, side));
    }
    QStringList labelled;
    for (const bool isShort : {false, true})
        for (const HeldMessage& message : messages) {
            const QString size = bytesText(message.bytes);
            if (message.progress >= 1 || labelled.contains(size) || labelled.size() == kMaxSizes) continue;
            const QString text =
                isShort ? size : tr("%1, %2 arrived").arg(size, shortPercentText(message.progress));
            const DiagramLabel label{.wordings = {text},
                                     .anchor = boxAround(message.trail.back(), side, side),
                                     .tone = LabelTone::Pill};
            if (labels.paint(painter, theme, label)) labelled << size;
        }
    if (labelled.isEmpty() && !messages.empty())
        labels.paintInCorner(painter, theme, {tr("A message of %1").arg(bytesText(messages.front().bytes))},
                             LabelTone::Pill);
}

std::vector<Message> arrivedBeside(std::span<const TravellingMessage> inFlight, const RunStore& run,
                                   double seconds) {
    const auto step = std::ranges::lower_bound(run.steps(), seconds, {}, &StepPoint::seconds);
    if (inFlight.empty() || step == run.steps().end()) return {};
    double since = step->begin;
    for (const TravellingMessage& one : inFlight) since = std::min(since, secondsOf(one.message.begin));
    std::map<LinkId, Message> latest;
    for (const Message& message : run.messages()) {
        if (secondsOf(message.begin) < since || secondsOf(message.stamp.at) > seconds) continue;
        const auto isSibling = [&](const TravellingMessage& one) {
            const Message& other = one.message;
            return (other.from == message.from) != (other.to == message.to) && other.step == message.step &&
                   other.bucket == message.bucket && other.carries == message.carries &&
                   other.microBatch == message.microBatch;
        };
        if (std::ranges::any_of(inFlight, isSibling))
            latest[{message.from.value, message.to.value}] = message;
    }
    // A link whose next message is under way shows that one.
    for (const TravellingMessage& one : inFlight) {
        latest.erase({one.message.from.value, one.message.to.value});
        latest.erase({one.message.to.value, one.message.from.value});
    }
    std::vector<Message> arrived;
    arrived.reserve(latest.size());
    for (const auto& [link, message] : latest) arrived.push_back(message);
    return arrived;
}

std::vector<HeldMessage> heldMessagesOf(const Diagram& diagram, const DiagramScene& scene,
                                        std::span<const TravellingMessage> travelling) {
    std::vector<HeldMessage> held;
    const auto add = [&](const Message& message, double progress, const QColor& colour) {
        QPolygonF trail = diagram.trailOf({message.from.value, message.to.value}, progress);
        if (!trail.isEmpty())
            held.push_back({std::move(trail), static_cast<double>(message.payloadBytes), progress, colour});
    };
    const bool areMany = travelling.size() > kMaxHeldMessages;
    for (const TravellingMessage& one : travelling)
        if (!areMany || held.empty()) add(one.message, one.progress, one.colour);
    if (areMany || diagram.messages()) return held;
    for (const Message& message : arrivedBeside(travelling, scene.run(), scene.moment()))
        if (held.size() < 2 * kMaxHeldMessages) add(message, 1, {});
    return held;
}

}  // namespace rondo::ui
