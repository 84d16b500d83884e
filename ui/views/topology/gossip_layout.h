#pragma once

#include <QPointF>
#include <QRectF>
#include <optional>
#include <vector>

#include "engine/algorithms/graph.h"

namespace rondo::ui {

/// An undirected edge, with `a` < `b`.
struct GossipEdge {
    int a = 0, b = 0;
    bool wraps = false;  ///< it joins opposite sides of a torus
    bool operator==(const GossipEdge&) const = default;
};

/// Places the workers of a gossip graph so that it shows its shape. The same settings always give the same
/// picture. Hand-drawn graphs get a force-directed layout (stress majorisation; Gansner, Koren and North
/// 2004).
class GossipLayout {
  public:
    /// More edges than this could not be told apart, so only a sample of them is drawn.
    static constexpr int kMaxEdges = 400;

    GossipLayout(const GossipAlgorithm& algorithm, int workers);

    int workers() const { return workers_; }
    const std::vector<GossipEdge>& edges() const { return edges_; }
    bool showsAllEdges() const { return showsAllEdges_; }
    bool connected() const { return connected_; }
    /// The only edge between two clusters of a hand-drawn graph; of several, the one nearest its middle.
    std::optional<GossipEdge> bridge() const { return bridge_; }

    struct Placed {
        std::vector<QPointF> centres;  ///< by worker
        double radius = 0;             ///< of a node
    };
    /// Fits the nodes into `area`, as large as possible up to `maxRadius`.
    Placed fit(const QRectF& area, double maxRadius) const;
    /// True if this is a hand-drawn graph that differs from `other` by at most one edge.
    bool isEditOf(const GossipLayout& other) const;
    /// Gives this hand-drawn graph the shape that `other` has in `area`.
    void takeShapeOf(const GossipLayout& other, const QRectF& area) { relaxed_ = other.shapeIn(area); }

  private:
    std::vector<QPointF> shapeIn(const QRectF& area) const;

    GraphKind kind_;
    int workers_;
    int torusColumns_ = 0;
    std::vector<GossipEdge> edges_;
    std::vector<QPointF> relaxed_;  ///< of a hand-drawn graph
    std::optional<GossipEdge> bridge_;
    bool showsAllEdges_ = true, connected_ = true;
};

}  // namespace rondo::ui
