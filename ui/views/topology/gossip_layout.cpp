#include "ui/views/topology/gossip_layout.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

namespace rondo::ui {

namespace {

constexpr int kMaxRelaxedNodes = 64;  // larger hand-drawn graphs are put on a circle
constexpr int kRelaxRounds = 80;
constexpr int kMaxCompleteGraph = 20, kCompleteGraphSample = 12;
constexpr double kMaxGraphStretch = 1.3;

double gapBetween(QPointF a, QPointF b) {
    return std::hypot(a.x() - b.x(), a.y() - b.y());
}

/// Clockwise from the top; two nodes lie side by side.
std::vector<QPointF> pointsOnCircle(int count) {
    if (count == 2) return {{-1, 0}, {1, 0}};
    std::vector<QPointF> points;
    for (int i = 0; i < count; ++i) {
        const double angle = 2 * std::numbers::pi * i / count;
        points.emplace_back(std::sin(angle), -std::cos(angle));
    }
    return points;
}

/// If the rows are `folded`, every second one runs backwards, so that consecutive nodes stay adjacent.
std::vector<QPointF> pointsInRows(int count, int columns, bool folded) {
    std::vector<QPointF> points;
    for (int i = 0; i < count; ++i) {
        const int row = i / columns, along = i % columns;
        points.emplace_back(folded && row % 2 == 1 ? columns - 1 - along : along, row);
    }
    return points;
}

/// Rotates an elongated drawing so that it lies horizontally, with node 0 in the left half.
void layHorizontally(std::vector<QPointF>& points) {
    QPointF mean;
    for (const QPointF& point : points) mean += point / static_cast<double>(points.size());
    double xx = 0, xy = 0, yy = 0;
    for (QPointF& point : points) {
        point -= mean;
        xx += point.x() * point.x();
        xy += point.x() * point.y();
        yy += point.y() * point.y();
    }
    if (std::hypot(xx - yy, 2 * xy) < 0.2 * (xx + yy)) return;
    const double angle = std::atan2(2 * xy, xx - yy) / 2, c = std::cos(angle), s = std::sin(angle);
    const double flip = points[0].x() * c + points[0].y() * s > 0 ? -1 : 1;
    for (QPointF& point : points)
        point = flip * QPointF(point.x() * c + point.y() * s, point.y() * c - point.x() * s);
}

/// Moves the nodes from a circle until their distances match their shortest paths.
std::vector<QPointF> relaxedPoints(const Graph& graph) {
    std::vector<std::vector<int>> hops;
    int longest = 1;
    for (int node = 0; node < graph.nodes(); ++node)
        longest = std::max(longest, std::ranges::max(hops.emplace_back(hopsFrom(graph, node))));
    std::vector<QPointF> points = pointsOnCircle(graph.nodes());
    for (QPointF& point : points) point *= longest / 2.0;
    for (int round = 0; round < kRelaxRounds; ++round)
        for (std::size_t i = 0; i < points.size(); ++i) {
            QPointF sum;
            double weights = 0;
            for (std::size_t j = 0; j < points.size(); ++j) {
                if (i == j) continue;
                const double wanted = hops[i][j] < 0 ? longest + 0.8 : hops[i][j];
                const double weight = 1 / (wanted * wanted);
                const double gap = std::max(1e-6, gapBetween(points[i], points[j]));
                sum += weight * (points[j] + (points[i] - points[j]) * (wanted / gap));
                weights += weight;
            }
            if (weights > 0) points[i] = sum / weights;
        }
    layHorizontally(points);
    return points;
}

/// Scales and centres the points, and distorts their shape only a little.
std::vector<QPointF> scaledInto(std::vector<QPointF> points, const QRectF& area) {
    const auto [left, right] = std::ranges::minmax(points, {}, &QPointF::x);
    const auto [top, bottom] = std::ranges::minmax(points, {}, &QPointF::y);
    const double across = std::max(0.0, area.width()) / std::max(1e-6, right.x() - left.x());
    const double down = std::max(0.0, area.height()) / std::max(1e-6, bottom.y() - top.y());
    const double xScale = std::min(across, kMaxGraphStretch * down), yScale = std::min(down, xScale * 1.1);
    const QPointF middle((left.x() + right.x()) / 2, (top.y() + bottom.y()) / 2);
    for (QPointF& point : points)
        point = area.center() + QPointF((point.x() - middle.x()) * xScale, (point.y() - middle.y()) * yScale);
    return points;
}

double closestGap(const std::vector<QPointF>& points, int columns) {
    // In the regular shapes that large graphs have, only nodes with similar numbers are close.
    const std::size_t reach =
        points.size() <= kMaxRelaxedNodes ? points.size() : static_cast<std::size_t>(std::max(1, columns));
    double closest = std::numeric_limits<double>::infinity();
    for (std::size_t i = 0; i < points.size(); ++i)
        for (std::size_t j = i + 1; j < points.size() && j <= i + reach; ++j)
            closest = std::min(closest, gapBetween(points[i], points[j]));
    return closest;
}

}  // namespace

GossipLayout::GossipLayout(const GossipAlgorithm& algorithm, int workers)
    : kind_(algorithm.graph), workers_(std::max(1, workers)) {
    if (kind_ == GraphKind::Full) {
        const int shown = workers_ <= kMaxCompleteGraph ? workers_ : kCompleteGraphSample;
        for (int a = 0; a < shown; ++a)
            for (int b = a + 1; b < shown; ++b)
                edges_.push_back({a * workers_ / shown, b * workers_ / shown});
        showsAllEdges_ = shown == workers_;
        return;
    }
    const Graph graph = makeGraph(algorithm, workers_);
    connected_ = graph.connected();
    if (kind_ == GraphKind::Torus && workers_ > 1) {
        // The last neighbour of node 0 begins the last row. A torus of a single row is a ring.
        torusColumns_ = workers_ - graph.neighbours[0].back();
        if (torusColumns_ == 1) kind_ = GraphKind::Ring;
    }
    for (int a = 0; a < workers_; ++a)
        for (const int b : graph.neighbours[static_cast<std::size_t>(a)])
            if (a < b)
                edges_.push_back({a, b, kind_ == GraphKind::Torus && b - a != 1 && b - a != torusColumns_});
    if (kind_ == GraphKind::Edges && workers_ <= kMaxRelaxedNodes) relaxed_ = relaxedPoints(graph);
    if (const auto bridge = centralBridge(algorithm, workers_)) bridge_ = {bridge->first, bridge->second};
    if (std::ssize(edges_) <= kMaxEdges) return;
    showsAllEdges_ = false;
    // With so many nodes, those of the other shapes touch their neighbours.
    const std::size_t kept = kind_ == GraphKind::Star ? 64 : kind_ == GraphKind::Edges ? kMaxEdges : 0;
    for (std::size_t i = 0; i < kept; ++i) edges_[i] = edges_[i * edges_.size() / kept];
    edges_.resize(kept);
}

bool GossipLayout::isEditOf(const GossipLayout& other) const {
    if (kind_ != GraphKind::Edges || workers_ != other.workers_ || workers_ > kMaxRelaxedNodes) return false;
    const auto missingFrom = [](const GossipLayout& one, const GossipLayout& all) {
        return std::ranges::count_if(all.edges_, [&](const GossipEdge& edge) {
            return std::ranges::none_of(
                one.edges_, [&](const GossipEdge& own) { return own.a == edge.a && own.b == edge.b; });
        });
    };
    return missingFrom(*this, other) + missingFrom(other, *this) <= 1;
}

std::vector<QPointF> GossipLayout::shapeIn(const QRectF& area) const {
    const double aspect = std::max(0.1, area.width() / std::max(1.0, area.height()));
    if (workers_ == 1) return {QPointF()};
    if (!relaxed_.empty()) return relaxed_;
    if (kind_ == GraphKind::Torus) return pointsInRows(workers_, torusColumns_, false);
    if (kind_ == GraphKind::Line) {
        const int rows = workers_ <= 10 ? 1 : std::max(1, static_cast<int>(std::sqrt(workers_ / aspect)));
        return pointsInRows(workers_, (workers_ + rows - 1) / rows, true);
    }
    if (kind_ != GraphKind::Star || workers_ == 2) return pointsOnCircle(workers_);
    std::vector<QPointF> points = pointsOnCircle(workers_ - 1);
    points.insert(points.begin(), QPointF());
    return points;
}

GossipLayout::Placed GossipLayout::fit(const QRectF& area, double maxRadius) const {
    const std::vector<QPointF> shape = shapeIn(area);
    const bool inRows = kind_ == GraphKind::Torus || kind_ == GraphKind::Line;
    Placed placed{{}, maxRadius};
    // The margin depends on the radius, and the radius on the margin.
    for (int pass = 0; pass < 2; ++pass) {
        const double margin = placed.radius * (kind_ == GraphKind::Torus ? 2.2 : 1.3);
        placed.centres = scaledInto(shape, area.adjusted(margin, margin, -margin, -margin));
        const double fitting =
            closestGap(placed.centres, torusColumns_) * (edges_.empty() && !showsAllEdges_ ? 0.42 : 0.31);
        // The nodes of a crowded circle merge into a band, which still shows their colours.
        placed.radius = std::clamp(fitting, inRows ? 0 : maxRadius / 4, maxRadius);
    }
    return placed;
}

}  // namespace rondo::ui
