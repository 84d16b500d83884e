#include "ui/pages/course/views/client/updates_view.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <map>
#include <numbers>

#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr double kMaxArrowRatio = 1.6;  // to the longest honest update
constexpr double kConeDepth = 0.22;     // a circle's width as a fraction of its height

QRectF squareAt(QPointF centre, double side) {
    return {centre - QPointF(side, side) / 2, QSizeF(side, side)};
}

QString aggregateName(const DefenceSpec& defence) {
    if (std::holds_alternative<NoDefence>(defence)) return tr("Mean update");
    if (std::holds_alternative<MedianDefence>(defence)) return tr("Median");
    if (std::holds_alternative<TrimmedMeanDefence>(defence)) return tr("Trimmed mean");
    if (std::holds_alternative<KrumDefence>(defence)) return tr("Krum");
    return tr("Aggregate");
}

/// Two strokes across a line, as on a broken axis.
void paintLineBreak(QPainter& painter, const QLineF& line, const QColor& colour, const Theme& theme) {
    const QPointF along = (line.p2() - line.p1()) / line.length() * theme.fontPixels * 0.2;
    const QPointF across = QPointF(-along.y(), along.x()) * 2.2 + along, middle = line.pointAt(0.8);
    painter.setPen(QPen(theme.panel, theme.fontPixels * 0.5, Qt::SolidLine, Qt::FlatCap));
    painter.drawLine(middle - along, middle + along);
    painter.setPen(QPen(colour, 0.7 * theme.lineWidth));
    for (const QPointF& at : {middle - along, middle + along}) painter.drawLine(at - across, at + across);
}

}  // namespace

int UpdatesView::round() const {
    return QString::fromStdString(scene().view.option("round", "1")).toInt();
}

void UpdatesView::readScene() {
    rounds_.clear();
    double honest = 0, any = 0;
    for (const StageRun& run : scene().runs) {
        rounds_.push_back(run.state == StageRun::State::Missing ? RoundUpdates()
                                                                : roundUpdatesOf(*run.store, round() - 1));
        for (const auto& update : rounds_.back().updates) {
            any = std::max(any, update.norm);
            if (!update.byzantine) honest = std::max(honest, update.norm);
        }
    }
    honestNorm_ = honest > 0 ? honest : any > 0 ? any : 1;
}

double UpdatesView::shortening(double norm) const {
    return norm > kMaxArrowRatio * honestNorm_ ? kMaxArrowRatio * honestNorm_ / norm : 1;
}

QPointF UpdatesView::tipOf(const RoundUpdates::Update& update) const {
    const QPointF onCircle(kConeDepth * std::sin(update.turn), std::cos(update.turn));
    return (QPointF(update.along, 0) + onCircle * update.across) * shortening(update.norm);
}

QPointF UpdatesView::aggregateTipOf(const RoundUpdates& round) const {
    const double norm = round.aggregateNorm.value_or(1.1 * honestNorm_);
    return {round.direction * norm * shortening(norm), 0};
}

QRectF UpdatesView::extentOf(const RoundUpdates& round) const {
    double left = std::min(0.0, aggregateTipOf(round).x()), right = std::max(0.0, aggregateTipOf(round).x());
    double height =
        std::max(0.1 * honestNorm_, round.aggregateNorm ? round.noiseNorm * shortening(round.noiseNorm) : 0);
    for (const auto& update : round.updates) {
        const double along = update.along * shortening(update.norm),
                     radius = update.across * shortening(update.norm);
        left = std::min(left, along - kConeDepth * radius);
        right = std::max(right, along + kConeDepth * radius);
        height = std::max(height, radius);
    }
    return {left, -height, right - left, 2 * height};
}

double UpdatesView::spanOf(const RoundUpdates& round) const {
    double widest = 0.5 * honestNorm_;
    for (const RoundUpdates& other : rounds_)
        if (!other.updates.empty()) widest = std::max(widest, extentOf(other).width());
    // Even a narrow cone has a heading.
    return round.updates.empty() ? widest : std::max(extentOf(round).width(), 0.5 * widest);
}

/// Flat cones in a narrow view are larger one above the other.
int UpdatesView::columns() const {
    const auto runs = static_cast<double>(rounds_.size());
    double spans = 0, widest = 0, highest = 0;
    for (const RoundUpdates& round : rounds_) {
        spans += spanOf(round);
        widest = std::max(widest, spanOf(round));
        highest = std::max(highest, extentOf(round).height());
    }
    const QSizeF labels = labelRoom();
    const double beside =
        std::min((width() - runs * labels.width()) / spans, (height() - 3 * labels.height()) / highest);
    const double stacked =
        std::min((width() - labels.width()) / widest,
                 ((height() - 2 * labels.height()) / runs - 1.5 * labels.height()) / highest);
    return stacked > beside ? 1 : static_cast<int>(rounds_.size());
}

double UpdatesView::columnWidth(int column, double total) const {
    if (columns() == 1) return total;
    double spans = 0;
    for (const RoundUpdates& round : rounds_) spans += spanOf(round);
    const double labels = labelRoom().width();
    return labels + (total - columns() * labels) * spanOf(rounds_[static_cast<std::size_t>(column)]) / spans;
}

double UpdatesView::scaleIn(const Cell& cell) const {
    const QSizeF room = (cell.box.size() - labelRoom()).expandedTo({1, 1});
    double scale = room.width() / spanOf(rounds_[cell.index]);
    for (const RoundUpdates& round : rounds_) {
        scale = std::min(scale, room.height() / extentOf(round).height());
        if (columns() == 1) scale = std::min(scale, room.width() / spanOf(round));
    }
    return scale;
}

void UpdatesView::paintCell(const Cell& cell) const {
    const RoundUpdates& round = rounds_[cell.index];
    if (round.updates.empty()) return cell.paintUnknown(cell.box);
    const double scale = scaleIn(cell);
    const double shift = extentOf(round).center().x() * scale + round.direction * 3.3 * cell.theme.fontPixels;
    const Plane plane{cell.box.center() - QPointF(shift, 0), scale};
    paintCone(cell, plane);
    paintUpdates(cell, plane);
    paintAggregate(cell, plane);
    paintMarks(cell, plane);
    paintLabels(cell, plane);
}

void UpdatesView::paintCone(const Cell& cell, const Plane& plane) const {
    std::vector<RoundUpdates::Update> honest = rounds_[cell.index].updates;
    std::erase_if(honest, [](const RoundUpdates::Update& update) { return update.byzantine; });
    if (honest.empty()) return;
    const auto medianOf = [&honest](double RoundUpdates::Update::*part) {
        std::ranges::sort(honest, {}, part);
        return honest[honest.size() / 2].*part;
    };
    const QPointF centre = plane.at({medianOf(&RoundUpdates::Update::along), 0});
    const QPointF up(0, -medianOf(&RoundUpdates::Update::across) * plane.scale);
    cell.painter.setPen(Qt::NoPen);
    cell.painter.setBrush(cell.theme.raised);
    cell.painter.drawPolygon(QPolygonF({plane.origin, centre + up, centre - up}));
    cell.painter.setPen(QPen(faded(cell.theme.line, 110), 1));
    cell.painter.drawEllipse(centre, -kConeDepth * up.y(), -up.y());
}

void UpdatesView::paintUpdates(const Cell& cell, const Plane& plane) const {
    QPainter& painter = cell.painter;
    for (const auto& update : rounds_[cell.index].updates) {
        const QLineF line(plane.origin, plane.at(tipOf(update)));
        const QColor colour = cell.tint(update.byzantine ? cell.theme.fault : cell.theme.mutedText);
        painter.setPen(QPen(colour, cell.theme.lineWidth * (update.byzantine ? 1 : 0.6),
                            update.rejected ? Qt::DashLine : Qt::SolidLine));
        painter.drawLine(line);
        if (shortening(update.norm) < 1) paintLineBreak(painter, line, colour, cell.theme);
        const int pieces = 1 + static_cast<int>(line.length()) / cell.theme.fontPixels;
        for (int i = 1; i < pieces; ++i)
            cell.occupy(squareAt(line.pointAt(static_cast<double>(i) / pieces), 6));
    }
}

void UpdatesView::paintMarks(const Cell& cell, const Plane& plane) const {
    const double radius = extentOf(rounds_[cell.index]).height() / 2 * plane.scale;
    const double side = std::clamp(radius / 5, 0.55 * cell.theme.fontPixels, 0.85 * cell.theme.fontPixels);
    std::map<std::string, QRectF> highest;  // a note about a group points at one of its members
    for (const auto& update : rounds_[cell.index].updates) {
        const QRectF mark = squareAt(plane.at(tipOf(update)), 1.2 * side);
        paintTrustMark(cell.painter, mark.center(), side, update.mark(), cell.theme);
        cell.occupy(mark);
        const auto join = [&mark](QRectF& group) {
            if (group.isNull() || mark.top() < group.top()) group = mark;
        };
        join(highest[update.byzantine ? "byzantine" : "honest"]);
        if (update.rejected) join(highest["rejected"]);
    }
    for (const auto& [group, mark] : highest) cell.addTarget(group, mark);
    cell.painter.fillRect(squareAt(plane.origin, side), cell.theme.text);
    cell.occupy(squareAt(plane.origin, side));
}

void UpdatesView::paintAggregate(const Cell& cell, const Plane& plane) const {
    QPainter& painter = cell.painter;
    const RoundUpdates& round = rounds_[cell.index];
    const QPointF tip = plane.at(aggregateTipOf(round));
    const double head = std::min(1.2 * cell.theme.fontPixels, std::abs(tip.x() - plane.origin.x()));
    const QPointF base = tip - QPointF(round.direction * head, 0), wing(0, 0.6 * cell.theme.fontPixels);
    const QColor colour = cell.tint(cell.theme.forward);
    QPen pen(colour, 0.4 * cell.theme.fontPixels, Qt::SolidLine, Qt::FlatCap);
    if (!round.aggregateNorm) pen.setDashPattern({1.6, 0.9});
    painter.setPen(pen);
    painter.drawLine(base, plane.origin);
    painter.setPen(Qt::NoPen);
    painter.setBrush(colour);
    painter.drawPolygon(QPolygonF({tip, base + wing, base - wing}));
    if (shortening(round.aggregateNorm.value_or(0)) < 1)
        paintLineBreak(painter, {plane.origin, tip}, colour, cell.theme);
    cell.addTarget("aggregate", QRectF(base - wing, tip + wing).normalized());
    cell.occupy(QRectF(plane.origin - wing, tip + wing).normalized());
    if (round.noiseNorm <= 0 || !round.aggregateNorm) return;
    const QLineF noise(tip, tip - QPointF(0, round.noiseNorm * shortening(round.noiseNorm) * plane.scale));
    const QColor noiseColour = cell.tint(cell.theme.communication);
    const double noiseHead = std::min<double>(cell.theme.fontPixels, noise.length());
    const QPointF neck = noise.p2() + QPointF(0, noiseHead);
    painter.setBrush(noiseColour);
    painter.setPen(Qt::NoPen);
    painter.drawPolygon(
        QPolygonF({noise.p2(), neck + QPointF(noiseHead / 2, 0), neck - QPointF(noiseHead / 2, 0)}));
    painter.setPen(QPen(noiseColour, 0.3 * cell.theme.fontPixels, Qt::SolidLine, Qt::FlatCap));
    painter.drawLine(tip, neck);
    if (shortening(round.noiseNorm) < 1) paintLineBreak(painter, noise, noiseColour, cell.theme);
    cell.occupy(squareAt(noise.p2(), noiseHead) | squareAt(tip, noiseHead));
}

void UpdatesView::paintLabels(const Cell& cell, const Plane& plane) const {
    QPainter& painter = cell.painter;
    const RoundUpdates& round = rounds_[cell.index];
    const QString name = aggregateName(cell.run.settings.spec().defence);
    painter.setFont(titleFont(cell.theme));
    painter.setPen(cell.theme.forward);
    const QString text =
        round.noiseNorm > 0 && round.aggregateNorm
            ? tr("Clipped mean\nnorm ≈ %1").arg(numberText(*round.aggregateNorm, 0.1))
        : round.noiseNorm > 0 ? tr("Noisy mean\nnoise ≈ %1").arg(numberText(round.noiseNorm, 0.1))
        : round.aggregateNorm ? tr("%1\nnorm %2").arg(name, numberText(*round.aggregateNorm, 0.01))
                              : name;
    // An arrow that ends inside the cone is labelled beyond its rim.
    const QPointF end = round.direction > 0 ? QPointF(extentOf(round).right(), 0) : aggregateTipOf(round);
    cell.addTarget("aggregate", writeNear(cell, plane.at(end), {round.direction, 0}, text));
    if (round.noiseNorm > 0 && round.aggregateNorm) {
        painter.setPen(cell.theme.communication);
        writeNear(cell, plane.at({end.x(), round.noiseNorm * shortening(round.noiseNorm)}), {1, 0},
                  tr("Noise\nnorm ≈ %1").arg(numberText(round.noiseNorm, 0.1)));
    }

    painter.setFont(captionFont(cell.theme));
    painter.setPen(cell.theme.faultText);
    double norms = 0, honest = 0;
    QPointF lowest;
    for (const auto& update : round.updates) {
        if (shortening(update.norm) < 1)
            writeNear(cell, plane.at(tipOf(update)), {0, tipOf(update).y()},
                      tr("norm %1").arg(numberText(update.norm, 0.01)));
        if (update.byzantine) continue;
        norms += update.norm;
        ++honest;
        if (update.across > -lowest.y()) lowest = {update.along, -update.across};
    }
    painter.setPen(cell.theme.mutedText);
    const bool attacked = honest < static_cast<double>(round.updates.size());
    const QString typical = attacked ? tr("honest: norm ≈ %1") : tr("each update: norm ≈ %1");
    if (honest > 0) writeNear(cell, plane.at(lowest), {0, -1}, typical.arg(numberText(norms / honest, 0.01)));
}

QRectF UpdatesView::writeNear(const Cell& cell, QPointF point, QPointF direction, const QString& text) {
    QRectF box({}, QFontMetricsF(cell.painter.font()).size(0, text) + QSizeF(4, 0));
    const double margin = cell.theme.space(2);  // so that neighbouring labels don't read as one
    const auto covers = [&](const QRectF& taken) {
        return taken.intersects(box.adjusted(-margin, 0, margin, 0));
    };
    const double preferred = std::atan2(-direction.y(), direction.x());
    for (const int eighths : {0, 1, -1, 2, -2, 3, -3, 4})
        for (int distance = 2; distance <= 16; ++distance) {
            const double angle = preferred + eighths * std::numbers::pi / 4, gap = cell.theme.space(distance);
            box.moveCenter(point + QPointF(std::cos(angle) * (box.width() / 2 + gap),
                                           std::sin(angle) * (box.height() / 2 + gap)));
            if (!cell.box.contains(box) || std::ranges::any_of(cell.layout.occupied, covers)) continue;
            cell.write(box, Qt::AlignCenter, text);
            return box;
        }
    return {};
}

std::vector<RunGridView::LegendEntry> UpdatesView::legend() const {
    std::vector<LegendEntry> entries{{tr("Global model"), [this](QPainter& painter, const QRectF& box) {
                                          painter.fillRect(box, theme().text);
                                      }}};
    for (const auto& [mark, text] : {std::pair(TrustMark::Honest, tr("Honest update")),
                                     std::pair(TrustMark::Accused, tr("Honest, rejected")),
                                     std::pair(TrustMark::Missed, tr("Byzantine update")),
                                     std::pair(TrustMark::Found, tr("Byzantine, rejected"))}) {
        const auto occurs = [mark = mark](const RoundUpdates& round) {
            return std::ranges::count(round.updates, mark, &RoundUpdates::Update::mark) > 0;
        };
        if (std::ranges::none_of(rounds_, occurs)) continue;
        const bool attacked = std::ranges::any_of(scene().runs, [](const StageRun& run) {
            return !std::holds_alternative<NoAttack>(run.settings.spec().attack);
        });
        entries.push_back(
            markEntry(mark == TrustMark::Honest && !attacked ? tr("Client update") : text, mark));
    }
    return entries;
}

QString UpdatesView::footnote() const {
    const QString text = tr("Each line is a client's update in round %1. The lines are spread around the "
                            "blue arrow in 3D, so lengths and angles can look smaller.")
                             .arg(round());
    const auto lacksNorm = [](const RoundUpdates& round) {
        return !round.updates.empty() && !round.aggregateNorm;
    };
    return std::ranges::any_of(rounds_, lacksNorm) ? tr("%1 A dashed arrow shows only a direction.").arg(text)
                                                   : text;
}

}  // namespace rondo::ui
