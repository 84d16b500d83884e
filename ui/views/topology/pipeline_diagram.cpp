#include "ui/views/topology/pipeline_diagram.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "engine/spec/split_learning.h"
#include "ui/kit/activation_scale.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/pipeline_card.h"

namespace rondo::ui {

namespace {

constexpr double kTurnUnits = 1.4;  // the width of the arrow at the turn of a V

class PipelineDiagram final : public Diagram {
  public:
    explicit PipelineDiagram(const DiagramScene& scene)
        : Diagram(scene), settings_(*stagesOf(scene.spec())), stages_(scene) {}

    bool follow(const RunStore::Changes& changes) override {
        if (changes.has<Span>()) stages_.follow();
        return false;
    }

    void paintStatic(QPainter& painter, LabelPlacer& /*labels*/) const override {
        for (const StageCard& card : cards_) card.paintStatic(painter);
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        double tallest = 1;
        for (const StageCard& card : cards_) tallest = std::max(tallest, card.stored().peak);
        tallest = activationScale(tallest, settings_.microBatches);
        for (const StageCard& card : cards_) card.paintLive(painter, tallest);
        for (const DiagramLink& link : layout().links) paintStageLink(painter, link);
        if (formsV()) paintTurn(painter);
        if (scene_.editable)
            for (const DiagramHandle& handle : layout().handles) paintHandle(painter, handle.box);
        paintStageKey(painter, labels);
        paintAlerts(painter, labels, scene_, layout());
        paintMachineCaptions(painter, labels, scene_, layout());
        for (const DiagramNode& node : layout().nodes)
            if (scene_.bottleneck.rank && scene_.isBottleneck(node.rank))
                labels.paint(painter, scene_.theme,
                             {{tr("Slowest stage")}, node.box, {LabelSide::Above}, LabelTone::Alert});
        if (wraps() && !layout().links.empty() && layout().links.back().twoWay)
            labels.paint(painter, scene_.theme,
                         {{tr("On to the next chunk")},
                          boxAround(layout().links.back().at(0.5), 0, 0),
                          {LabelSide::Centre},
                          LabelTone::Pill});
    }

    QStringList title() const override {
        if (isSplitLearning(scene_.spec())) return {tr("Split learning")};
        const QString schedule = scheduleTitle(settings_.schedule);
        QStringList titles{tr("Pipeline parallelism · %1").arg(schedule), tr("Pipeline · %1").arg(schedule),
                           schedule};
        if (settings_.recompute) titles.prepend(tr("Pipeline · %1 with recomputation").arg(schedule));
        return titles;
    }

    QStringList status() const override {
        const QString stages = countedText(stageCount(), tr("1 stage"), tr("%1 stages"));
        const QString microBatches =
            countedText(settings_.microBatches, tr("1 micro-batch"), tr("%1 micro-batches"));
        return {tr("%1 · %2").arg(stages, microBatches), microBatches};
    }

    QStringList legend() const override {
        if (scene_.theme.sparse) return {tr("Slab: one stored micro-batch · hatched: idle time")};
        const TimesSpec& times = scene_.spec().cluster.times;
        if (scene_.editable && !layout().handles.empty() && times.ofStages() && !times.stages)
            return {tr("Every stage takes the given times, so the split has no effect on them")};
        if (scene_.editable && !layout().handles.empty())
            return {tr("Drag a handle onto a layer to move the boundary between two stages")};
        if (formsV())
            return {tr("Activations go down the stages through the first chunks and come back through the "
                       "second"),
                    tr("Activations go down the stages and come back")};
        return {tr("A stage stores each micro-batch's activations until its backward pass")};
    }

    QString tipAt(QPointF point) const override {
        const DiagramNode* node = layout().nodeAt(point);
        if (!node || node->count > 1 || !stages_.plan()) return {};
        QStringList layers;
        for (int chunk = 0; chunk < stages_.plan()->chunks(); ++chunk)
            layers << layersText(scene_.resolved().model(), stages_.layersOf(node->rank, chunk));
        const PipelineStages::Stored stored = stages_.storedBy(node->rank);
        return tr("%1\nLayers: %2\nPeak activations: %3 (micro-batches: %4)")
            .arg(scene_.nameOf(node->rank), layers.join(QStringLiteral(" + ")), bytesText(stored.peakBytes))
            .arg(stored.peak);
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        const double unit = scene_.unit();
        QRectF area = whole;
        keyRow_ = scene_.theme.sparse && !scene_.onStage ? QRectF() : takeKeyRow(area, scene_);
        const bool labelsAbove = wraps() || placedFreely() || !scene_.theme.sparse ||
                                 scene_.spec().runOn == RunOn::Lab ||
                                 scene_.links().sitesOf(scene_.workers()) > 0;
        area.adjust(0.6 * unit, (labelsAbove ? 1.7 : 0.35) * unit, -0.6 * unit, 0);
        if (formsV()) area.adjust(0, 0, -kTurnUnits * unit, 0);
        DiagramLayout layout;
        layout.nodes =
            groupIndices(stageCount(), static_cast<int>(area.width() / (4.4 * unit)), scene_.outliers());
        const auto count = static_cast<double>(layout.nodes.size());
        const double gap = std::clamp(0.27 * area.width() / count, unit, 4 * unit);
        const double width = std::clamp((area.width() - (count - 1) * gap) / count, 1.0, 10 * unit);
        const int layerRows = maxLayersOfAStage();
        const double height = (stages_.showsMemory() ? 23 : 3 + 3.2 * layerRows) * unit;
        const QRectF row =
            boxAround(area.center(), count * (width + gap) - gap, std::min(area.height(), height));
        QRectF box(row.topLeft(), QSizeF(width, row.height()));
        cards_.clear();
        for (DiagramNode& node : layout.nodes) {
            node.box = box;
            node.round = false;
            cards_.emplace_back(scene_, stages_, node, layerRows);
            box.translate(width + gap, 0);
        }
        if (formsV())
            addLinksOfV(layout);
        else if (placedFreely())
            addLinksOfParts(layout);
        else
            addLinks(layout);
        if (stages_.plan() && std::ssize(layout.nodes) == stageCount()) addHandles(layout, gap);
        return layout;
    }

  private:
    int stageCount() const { return meshOf(scene_.spec()).pipeline; }

    /// True if the last stage passes its output back to the first, which holds the next chunk.
    bool wraps() const {
        return stages_.plan() && stages_.plan()->chunks() > 1 && stageCount() > 1 &&
               stages_.plan()->schedule.placement.isLoop();
    }
    bool formsV() const { return stages_.plan() && stages_.plan()->schedule.isVShaped(); }
    /// True for an imported placement that is neither a loop nor a V.
    bool placedFreely() const {
        return stages_.plan() && !formsV() && !stages_.plan()->schedule.placement.isLoop();
    }
    double heightOfChunk(int chunk) const { return cards_.front().chunkBox(chunk).center().y(); }

    int maxLayersOfAStage() const {
        if (!stages_.plan()) return 1;
        int most = formsV() ? 2 : 1;  // the two ways of a V need room between them
        for (const LayerRange& part : stages_.plan()->parts) most = std::max(most, part.end - part.first);
        return most * stages_.plan()->chunks();
    }

    void addLinks(DiagramLayout& layout) const {
        const double unit = scene_.unit(), y = cards_.front().passBox().center().y();
        for (std::size_t i = 1; i < layout.nodes.size(); ++i) {
            const int stage = layout.nodes[i].rank;
            const double left = layout.nodes[i - 1].box.right() + 3, right = layout.nodes[i].box.left() - 3;
            layout.links.push_back({{stage - 1, stage}, {left, y}, {right, y}});
            layout.links.push_back({{stage, stage - 1}, {right, y + 1.3 * unit}, {left, y + 1.3 * unit}});
        }
        if (!wraps() || layout.nodes.size() < 2) return;
        layout.links.push_back(linkAbove({stageCount() - 1, 0}, layout.nodes.back(), layout.nodes.front()));
    }

    DiagramLink linkAbove(LinkId link, const DiagramNode& from, const DiagramNode& to) const {
        const auto above = [](const DiagramNode& node) {
            return QPointF(node.box.center().x(), node.box.top() - 7);
        };
        return {link, above(from), above(to), {0, -0.5 * scene_.unit()}, true};
    }

    /// The links lie beside the chunks whose activations they carry: to the right above, and back below.
    void addLinksOfV(DiagramLayout& layout) const {
        for (std::size_t i = 1; i < layout.nodes.size(); ++i) {
            const int stage = layout.nodes[i].rank;
            const double left = layout.nodes[i - 1].box.right() + 3, right = layout.nodes[i].box.left() - 3;
            layout.links.push_back({{stage - 1, stage}, {left, heightOfChunk(0)}, {right, heightOfChunk(0)}});
            layout.links.push_back({{stage, stage - 1}, {right, heightOfChunk(1)}, {left, heightOfChunk(1)}});
        }
    }

    /// One link for each two cards that hold neighbouring parts.
    void addLinksOfParts(DiagramLayout& layout) const {
        const StagePlan& plan = *stages_.plan();
        const double y = cards_.front().passBox().center().y();
        std::set<std::pair<int, int>> linked;
        for (int part = 1; part < plan.schedule.partCount(); ++part) {
            const LinkId link{std::min(plan.stageOf(part - 1), plan.stageOf(part)),
                              std::max(plan.stageOf(part - 1), plan.stageOf(part))};
            const DiagramNode *left = layout.nodeOf(link.from), *right = layout.nodeOf(link.to);
            if (left == right || !linked.emplace(left->rank, right->rank).second) continue;
            layout.links.push_back(
                right == left + 1
                    ? DiagramLink{link, {left->box.right() + 3, y}, {right->box.left() - 3, y}, {}, true}
                    : linkAbove(link, *left, *right));
        }
    }

    /// The last stage hands its activations from one chunk to the other, without a message.
    void paintTurn(QPainter& painter) const {
        const Theme& theme = scene_.theme;
        const double left = layout().nodes.back().box.right() + 3, right = left + kTurnUnits * scene_.unit();
        const double top = heightOfChunk(0), bottom = heightOfChunk(1);
        if (bottom <= top) return;  // the card is too low to list its chunks
        painter.setPen(QPen(theme.forward, theme.lineWidth, Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
        painter.drawPolyline(QPolygonF{{left, top}, {right, top}, {right, bottom}});
        paintArrow(painter, {{}, {right, bottom}, {left, bottom}}, {theme.forward, theme.lineWidth});
    }

    /// A handle rests between two cards. Its other stops lie between the layers that these cards list.
    void addHandles(DiagramLayout& layout, double gap) const {
        const StagePlan& plan = *stages_.plan();
        const double unit = scene_.unit();
        const auto cardOf = [&](int part) -> const StageCard& {
            return cards_[static_cast<std::size_t>(plan.stageOf(part))];
        };
        for (int part = 0; part + 1 < std::ssize(plan.parts); ++part) {
            const LayerRange before = plan.parts[static_cast<std::size_t>(part)];
            const LayerRange after = plan.parts[static_cast<std::size_t>(part) + 1];
            if (after.end - before.first <= 2) continue;  // every part needs a layer
            const int stage = plan.stageOf(part);
            const QRectF card = layout.nodes[static_cast<std::size_t>(stage)].box;
            const bool goesBack = !wraps() && plan.stageOf(part + 1) < stage;
            const double x = goesBack ? card.left() - gap / 2
                                      : card.right() + (stage + 1 < plan.mesh.pipeline ? gap / 2 : 0);
            const QPointF centre(x, cardOf(part).chunkBox(plan.chunkOf(part)).top() + 0.65 * unit);
            DiagramHandle handle{part, after.first, boxAround(centre, 0.75 * unit, 1.2 * unit),
                                 tr("Boundary before layer %1").arg(stages_.layerName(after.first))};
            for (int layer = before.first + 1; layer < after.end; ++layer) {
                const int holder = layer < after.first ? part : part + 1, chunk = plan.chunkOf(holder);
                const QRectF box = cardOf(holder).chunkBox(chunk);
                const QPointF cut(box.center().x(), cardOf(holder).boundaryAt(chunk, layer));
                handle.stops.push_back(
                    {layer, layer == after.first ? handle.box : boxAround(cut, box.width(), 4)});
            }
            layout.handles.push_back(std::move(handle));
        }
    }

    void paintStageLink(QPainter& painter, const DiagramLink& link) const {
        ArrowStyle style = arrowStyleOf(scene_, link);
        if (style.colour != scene_.theme.fault) {
            const bool forward = formsV() || link.twoWay || link.link.from < link.link.to;
            style.colour = forward ? scene_.theme.forward : scene_.theme.backwardInput;
        }
        paintArrow(painter, link, style);
    }

    void paintStageKey(QPainter& painter, LabelPlacer& labels) const {
        const Theme& theme = scene_.theme;
        const bool bubble =
            scene_.bottleneck.kind == BottleneckKind::Bubble && !isSplitLearning(scene_.spec());
        const auto slab = [&](QPainter& on, const QRectF& box) {
            paintRoundedBox(on, boxAround(box.center(), box.width(), box.height() / 2), 2, theme.line);
        };
        const auto idle = [&](QPainter& on, const QRectF& box) {
            paintBusyBar(on, theme, boxAround(box.center(), box.width(), box.height() / 2), 0, {});
        };
        std::vector entries{arrowKey(tr("Forward"), {theme.forward, theme.lineWidth}),
                            arrowKey(tr("Backward"), {theme.backwardInput, theme.lineWidth})};
        if (formsV() || placedFreely())
            entries = {arrowKey(
                formsV() ? tr("Forward; gradients go the opposite way") : tr("Activations and gradients"),
                {theme.forward, theme.lineWidth})};
        if (stages_.showsMemory())
            entries.insert(entries.begin(), {{tr("Activations of one micro-batch"), slab},
                                             {bubble ? tr("Pipeline bubble") : tr("Idle"), idle}});
        paintKey(painter, labels, scene_, keyRow_, entries);
    }

    void paintHandle(QPainter& painter, const QRectF& box) const {
        const Theme& theme = scene_.theme;
        paintRoundedBox(painter, box, box.width() / 3, theme.panel, theme.accent);
        for (const double side : {-0.14, 0.14})
            painter.fillRect(boxAround(box.center() + QPointF(side * box.width(), 0), 1.2, box.height() / 2),
                             theme.accent);
    }

    const StagesSpec settings_;
    PipelineStages stages_;
    std::vector<StageCard> cards_;  ///< by node
    QRectF keyRow_;
};

}  // namespace

std::unique_ptr<Diagram> makePipelineDiagram(const DiagramScene& scene) {
    return std::make_unique<PipelineDiagram>(scene);
}

}  // namespace rondo::ui
