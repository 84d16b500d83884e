#include "ui/views/topology/gossip_diagram.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/graph.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/gossip_graph.h"
#include "ui/views/topology/gossip_layout.h"

namespace rondo::ui {

namespace {

/// `position` runs from −1 to 1, and 0 is the mean of the workers.
QColor consensusColour(const Theme& theme, double position) {
    const QColor mean = mixed(theme.line, theme.panel, 0.25);
    return mixed(mean, classColour(position < 0 ? 0 : 1), std::min(1.0, std::abs(position)));
}

class GossipDiagram final : public Diagram {
  public:
    explicit GossipDiagram(const DiagramScene& scene)
        : Diagram(scene),
          algorithm_(std::get<GossipAlgorithm>(scene.spec().algorithm)),
          graph_(algorithm_, allWorkers()) {
        if (scene.hasRun())
            eigenvalue_ = scene.run().prediction().secondEigenvalue;
        else
            eigenvalue_ = secondEigenvalueOf(scene.spec());
        widenScale();
    }

    void continueFrom(const Diagram& previous) override {
        const auto* other = dynamic_cast<const GossipDiagram*>(&previous);
        if (!other || other->placed_.centres.empty() || !graph_.isEditOf(other->graph_)) return;
        graph_.takeShapeOf(other->graph_, other->placedIn_);
        placed_ = other->placed_;
        placedIn_ = other->placedIn_;
    }

    bool follow(const RunStore::Changes& changes) override {
        if (changes.has<WeightsProjected>()) widenScale();
        return false;
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        paintEdges(painter, labels);
        const WeightsProjected* weights = projection();
        if (isCrowded()) {
            paintDots(painter, weights);
        } else {
            for (const DiagramNode& node : layout().nodes)
                paintWorker(painter, scene_, node, colourOf(node.rank, weights));
        }
        if (weights) paintColourKey(painter, labels);
        paintAlerts(painter, labels, scene_, layout());
        paintMachineCaptions(painter, labels, scene_, layout());
        paintBridgeLabel(painter, labels);
        if (!isCrowded()) paintLinkCaptions(painter, labels, scene_, layout());
    }

    QStringList title() const override {
        const QString workers = countedText(scene_.presentWorkers(), tr("1 worker"), tr("%1 workers"));
        return {tr("Gossip on a %1 · %2").arg(graphName(), workers), tr("Gossip · %1").arg(workers),
                tr("Gossip")};
    }

    QStringList status() const override {
        if (!eigenvalue_ || graph_.workers() < 2 || graph_.workers() != scene_.workers() ||
            scene_.isRegrouped())
            return {};
        const QString sentence = agreementText(*eigenvalue_, graph_.connected());
        const QString value = sentence.section(QLatin1Char(':'), 0, 0);
        if (!graph_.connected()) return {sentence, tr("Not connected")};
        return {sentence, tr("Mixing rate %1").arg(value), value};
    }

    QStringList legend() const override {
        if (!graph_.showsAllEdges() && !graph_.edges().empty())
            return {tr("Only some of the edges are drawn")};
        const bool drawable = scene_.editable && !isCrowded();
        const QString drag = tr("Drag between two workers to add an edge");
        if (!projection() && scene_.hasRun() && !isCrowded()) return {};  // the key to the rings
        if (!projection())
            return {drawable ? drag : tr("Each worker averages its weights with those of its neighbours")};
        return {tr("Each worker has its own weights; the colours converge as the workers reach consensus"),
                tr("The colours converge as the workers reach consensus")};
    }

    bool showsTimeSplit() const override { return !projection() && !isCrowded(); }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        if (allWorkers() != graph_.workers()) graph_ = GossipLayout(algorithm_, allWorkers());
        QRectF area = whole;
        keyRow_ = scene_.hasRun() && !scene_.theme.sparse ? takeKeyRow(area, scene_) : QRectF();
        if (std::exchange(placedIn_, area) != area || std::ssize(placed_.centres) != graph_.workers())
            placed_ = graph_.fit(area, std::max(1.35 * scene_.unit(), area.height() / 17));
        DiagramLayout layout;
        // Lookups in the layout are linear, so a large graph lists groups at the place of their first worker.
        layout.nodes = groupIndices(graph_.workers(), kMaxNodes, scene_.outliers());
        for (DiagramNode& node : layout.nodes) node.box = nodeFor(node.rank).box;
        for (const GossipEdge& edge : presentEdges()) addLinks(edge, layout.links);
        return layout;
    }

  private:
    static constexpr int kMaxNodes = 256;

    int allWorkers() const { return static_cast<int>(scene_.workerRanks().size()); }

    /// Every worker keeps its position, but the graph is rebuilt among those that are in the run.
    std::vector<GossipEdge> presentEdges() const {
        if (scene_.presentWorkers() == graph_.workers() && !scene_.isRegrouped()) return graph_.edges();
        if (algorithm_.graph == GraphKind::Edges) {
            std::vector<GossipEdge> edges = graph_.edges();
            std::erase_if(edges, [this](const GossipEdge& edge) {
                return !scene_.isPresent(edge.a) || !scene_.isPresent(edge.b);
            });
            return edges;
        }
        std::vector<GossipEdge> edges = GossipLayout(algorithm_, scene_.presentWorkers()).edges();
        for (GossipEdge& edge : edges) {
            const int a = scene_.placeOf(edge.a), b = scene_.placeOf(edge.b);
            edge = {std::min(a, b), std::max(a, b)};
        }
        return edges;
    }
    /// The view asks before the first layout too, to reserve a row for the key.
    bool isCrowded() const {
        constexpr int kMaxUsuallyRoomy = 32;
        if (placed_.centres.empty()) return graph_.workers() > kMaxUsuallyRoomy;
        return placed_.radius < 0.55 * scene_.unit() || graph_.workers() > kMaxNodes;
    }

    DiagramNode nodeFor(int worker) const {
        const QPointF centre = placed_.centres[static_cast<std::size_t>(worker)];
        return {worker, boxAround(centre, 2 * placed_.radius, 2 * placed_.radius)};
    }

    /// An edge that wraps around a torus leaves the picture on one side and returns on the other.
    void addLinks(const GossipEdge& edge, std::vector<DiagramLink>& links) const {
        const DiagramNode a = nodeFor(edge.a), b = nodeFor(edge.b);
        const double length = distanceBetween(a.box.center(), b.box.center());
        if (length <= 2 * placed_.radius) return;
        if (!edge.wraps) return links.push_back(DiagramLink::between({edge.a, edge.b}, a, b, true));
        const QPointF outward = (a.box.center() - b.box.center()) * (placed_.radius / length);
        links.push_back({{edge.a, edge.b}, a.box.center() + 1.1 * outward, a.box.center() + 2.1 * outward});
        links.push_back({{edge.b, edge.a}, b.box.center() - 1.1 * outward, b.box.center() - 2.1 * outward});
    }

    /// The colours use one scale for the whole run: the largest distance from the mean so far.
    void widenScale() {
        const auto& all = scene_.run().all<WeightsProjected>();
        for (auto one = all.rbegin(); one != all.rend() && one->step > scaledUntil_; ++one)
            for (const float position : one->positions)
                if (std::isfinite(position)) scale_ = std::max<double>(scale_, std::abs(position));
        if (!all.empty()) scaledUntil_ = all.back().step;
    }

    /// The latest one at the time cursor, or else of the run; null if the run has none.
    const WeightsProjected* projection() const {
        const auto& all = scene_.run().all<WeightsProjected>();
        if (all.empty()) return nullptr;
        const std::optional<double> cursor = scene_.focus.instant();
        if (!cursor) return &all.back();
        return &*std::prev(std::partition_point(all.begin() + 1, all.end(), [&](const WeightsProjected& one) {
            return secondsOf(one.stamp.at) <= *cursor;
        }));
    }

    QColor colourOf(int worker, const WeightsProjected* weights) const {
        if (!weights || !scene_.isPresent(worker)) return {};
        const Rank rank = scene_.run().places().rankAt(worker, secondsOf(weights->stamp.at));
        if (rank.value == kNone || rank.index() >= weights->positions.size()) return {};
        const float position = weights->positions[rank.index()];
        if (!std::isfinite(position)) return {};
        return consensusColour(scene_.theme, scale_ > 0 ? position / scale_ : 0);
    }

    void paintEdges(QPainter& painter, LabelPlacer& labels) const {
        const bool dense = isCrowded() || std::ssize(layout().links) > 2 * std::ssize(layout().nodes) + 8;
        const bool heads = !dense && std::ranges::all_of(layout().links, [this](const DiagramLink& link) {
            return !link.twoWay || distanceBetween(link.from, link.to) > scene_.unit();
        });
        const std::optional<GossipEdge> bridge = graph_.bridge();
        for (const DiagramLink& link : layout().links) {
            ArrowStyle style = arrowStyleOf(scene_, link);
            if (bridge && link.carries({bridge->a, bridge->b}) && !style.cut)
                style = arrowStyleFor(scene_.theme, trafficFractionOf(scene_, link), true);
            style.dashed |= !link.twoWay;
            style.head = heads && link.twoWay;
            if (dense && style.colour != scene_.theme.fault) style.width = 1;
            paintArrow(painter, link, style);
            if (!dense) labels.reserve(link);
        }
    }

    void paintDots(QPainter& painter, const WeightsProjected* weights) const {
        painter.setPen(Qt::NoPen);
        for (int worker = 0; worker < std::ssize(placed_.centres); ++worker) {
            const QColor known = colourOf(worker, weights),
                         colour = known.isValid() ? known : scene_.theme.line;
            // Squares are much faster to fill, and look the same at this density.
            if (graph_.workers() > kMaxNodes) {
                painter.fillRect(nodeFor(worker).box.toRect(), colour);
                continue;
            }
            painter.setBrush(colour);
            painter.drawEllipse(nodeFor(worker).box);
        }
        for (const DiagramNode& node : layout().nodes)
            if (node.count == 1) paintNodeMarks(painter, scene_, node);
    }

    void paintBridgeLabel(QPainter& painter, LabelPlacer& labels) const {
        const std::optional<GossipEdge> bridge = graph_.bridge();
        const DiagramLink* link = bridge ? layout().linkOf({bridge->a, bridge->b}) : nullptr;
        if (!link) return;
        const QRectF anchor = boxAround(link->at(0.5), 0, 2.4 * placed_.radius);
        labels.paint(painter, scene_.theme,
                     {{tr("Single bridge"), tr("Bridge")}, anchor, DiagramLabel{}.sides, LabelTone::Alert});
    }

    void paintColourKey(QPainter& painter, LabelPlacer& labels) const {
        const auto swatch = [this](double position) {
            return [this, position](QPainter& on, const QRectF& box) {
                const QRectF dot = boxAround(box.center(), 0.8 * box.width(), 0.8 * box.width());
                paintRoundedBox(on, dot, dot.width() / 2, consensusColour(scene_.theme, position));
            };
        };
        paintKey(painter, labels, scene_, keyRow_,
                 {{tr("At the mean"), swatch(0)},
                  {tr("Drifted one way"), swatch(-1)},
                  {tr("Drifted the other way"), swatch(1)}});
    }

    QString graphName() const {
        const QStringList names{tr("ring"), tr("torus"),          tr("star"),
                                tr("line"), tr("complete graph"), tr("custom graph")};
        return names[static_cast<int>(algorithm_.graph)];
    }

    const GossipAlgorithm algorithm_;
    GossipLayout graph_;
    std::optional<double> eigenvalue_;
    GossipLayout::Placed placed_;
    QRectF placedIn_, keyRow_;
    double scale_ = 0;
    int scaledUntil_ = kNone;  ///< the step of the latest projection that `scale_` covers
};

}  // namespace

std::unique_ptr<Diagram> makeGossipDiagram(const DiagramScene& scene) {
    return std::make_unique<GossipDiagram>(scene);
}

}  // namespace rondo::ui
