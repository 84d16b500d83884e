#include "ui/views/topology/butterfly_diagram.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "engine/comm/collectives/collectives.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

DiagramLayout ButterflyDiagram::arrange(const QRectF& area) {
    const int workers = static_cast<int>(scene_.workerRanks().size());
    const double unit = scene_.unit();
    const double margin = area.width() < 24 * unit ? 0 : 6 * unit;  // for the rows' labels
    const QRectF grid = area.adjusted(margin, 0, 0, 0);
    const Fold fold(plan().ranks);
    const bool grouped = workers > std::clamp(static_cast<int>(grid.width() / (2.1 * unit)), 4, 16);
    const int groups = grid.width() >= 8 * 3.4 * unit ? 8 : 4;
    groupSize_ = grouped ? std::max(2, fold.power / groups) : 1;

    DiagramLayout layout;
    const auto firstRankAt = [&](int position) { return position + std::min(position, fold.pairs); };
    for (int position = 0; grouped && position < fold.power; position += groupSize_)
        layout.nodes.push_back({.rank = firstRankAt(position),
                                .count = firstRankAt(position + groupSize_) - firstRankAt(position)});
    for (int rank = 0; !grouped && rank < workers; ++rank) layout.nodes.push_back({.rank = rank});

    const auto count = static_cast<double>(layout.nodes.size());
    pitch_ = std::min(grid.width() / std::max(count, 1.0), 8 * unit);
    const double size = nodeSizeFor(std::min(0.8 * pitch_, area.height() / 6));
    const bool hasOutliers = grouped && !scene_.outliers().empty();
    const double top = area.top() + (hasOutliers ? size + 0.8 * unit : 2.3 * unit);
    double x = grid.center().x() - pitch_ * (count - 1) / 2;
    for (DiagramNode& node : layout.nodes) {
        node.box = boxAround({x, top + size / 2}, size, size);
        x += pitch_;
    }
    addRows(layout, QRectF(QPointF(grid.left(), top + size + 6), area.bottomRight() - QPointF(0, 4)));
    if (grouped) addOutliers(layout);
    return layout;
}

void ButterflyDiagram::addRows(DiagramLayout& layout, const QRectF& area) {
    rows_.clear();
    columns_.clear();
    const Fold fold(plan().ranks);
    const bool folds = fold.pairs > 0 && groupSize_ == 1;
    const int count =
        static_cast<int>(std::bit_width(static_cast<unsigned>(fold.power / groupSize_))) - 1 + folds;
    if (count <= 0 || layout.nodes.empty()) return;
    const double height = std::min(area.height() / count, 9 * scene_.unit());
    const auto xOf = [&](int rank) { return layout.nodeOf(rank)->box.center().x(); };
    const auto addRow = [&](const QStringList& wordings) {
        const double left = layout.nodes.front().box.left(), right = layout.nodes.back().box.right();
        rows_.push_back(
            {{left, area.top() + height * static_cast<double>(rows_.size()), right - left, height},
             wordings});
    };
    const auto addLink = [&](int from, int to, bool twoWay) {
        const QRectF& row = rows_.back().box;
        if (groupSize_ == 1) {
            from = scene_.placeOf(from);
            to = scene_.placeOf(to);
        }
        layout.links.push_back(
            {{from, to}, {xOf(from), row.top() + 2}, {xOf(to), row.bottom() - 2}, {}, twoWay});
    };
    if (folds) addRow({tr("extra workers\nhand over"), tr("extra")});
    for (int pair = 0; folds && pair < fold.pairs; ++pair) addLink(2 * pair, 2 * pair + 1, true);
    for (int distance = fold.power / 2; distance >= groupSize_; distance /= 2) {
        const QString name = tr("distance %1").arg(countText(distance));
        addRow({tr("%1\n1/%2 of the data").arg(name).arg(fold.power / distance), name});
        for (int position = 0; position < fold.power; position += groupSize_)
            addLink(fold.rankAt(position), fold.rankAt(position ^ distance), false);
    }
    for (const DiagramNode& node : layout.nodes) {
        const int rank = groupSize_ == 1 ? scene_.rankAt(node.rank) : node.rank;
        const bool rests = rank == kNone || (folds && fold.waits(rank));
        columns_.emplace_back(node.box.center(),
                              QPointF(node.box.center().x(), rests ? area.top() : rows_.back().box.bottom()));
    }
}

/// Above their groups, and first in the list so that they are found before them.
void ButterflyDiagram::addOutliers(DiagramLayout& layout) const {
    std::vector<DiagramNode> outliers;
    for (const int rank : scene_.outliers()) {
        const DiagramNode* group = layout.nodeOf(rank);
        if (!group ||
            std::ranges::any_of(outliers, [&](const DiagramNode& other) { return group->holds(other.rank); }))
            continue;
        outliers.push_back({rank, group->box.translated(0, -group->box.height() - 0.5 * scene_.unit())});
    }
    layout.nodes.insert(layout.nodes.begin(), outliers.begin(), outliers.end());
}

std::optional<QPointF> ButterflyDiagram::pointOn(LinkId link, double progress) const {
    // Partners cross in the middle, where their dots would hide each other in a still picture.
    return Diagram::pointOn(link, std::pow(progress, 1.6));
}

void ButterflyDiagram::paintStatic(QPainter& painter, LabelPlacer& labels) const {
    painter.setPen(QPen(scene_.theme.border, 1));
    for (const QLineF& column : columns_) painter.drawLine(column);
    for (const Row& row : rows_)
        labels.paint(painter, scene_.theme, {row.wordings, row.box, {LabelSide::Left}, LabelTone::Muted});
}

void ButterflyDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    paintLinks(painter, labels, scene_, layout());
    paintWorkers(painter, labels);
    for (const DiagramNode& node : layout().nodes)
        paintWorkerCaption(painter, labels, scene_, node, {LabelSide::Above}, pitch_ - 4);
    paintLinkCaptions(painter, labels, scene_, layout());
}

QStringList ButterflyDiagram::legend() const {
    if (groupSize_ > 1)
        return {tr("Each stack is a group of workers; the halving continues inside it"),
                tr("Stacks: groups of workers")};
    return {
        tr("In each row, partners swap half of what they hold; the all-gather repeats the rows in reverse"),
        tr("In each row, partners swap half of what they hold")};
}

}  // namespace rondo::ui
