#include "ui/views/topology/large_model_diagram.h"

#include <algorithm>

#include "engine/estimate/memory/memory_ledger.h"
#include "engine/model/large/gpu_group.h"
#include "engine/model/large/plan_estimate.h"
#include "engine/model/named_models.h"
#include "ui/kit/large_words.h"
#include "ui/kit/memory_bar.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/gpu_stage_card.h"

namespace rondo::ui {

namespace {

class LargeModelDiagram final : public Diagram {
  public:
    explicit LargeModelDiagram(const DiagramScene& scene)
        : Diagram(scene),
          run_(*largeRunOf(scene.spec())),
          time_(estimatePlan(run_).time),
          memory_(MemoryLedger(scene.resolved()).ranks()) {}

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override {
        for (const GpuStageCard& card : cards_) card.paintStatic(painter);
        if (scene_.hasRun() || scene_.showsPredictions)
            paintKey(painter, labels, scene_, memoryKey_, memoryEntries());
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        for (const GpuStageCard& card : cards_) card.paintLive(painter, tensorColour(), networkColour());
        for (const DiagramLink& link : layout().links) paintStageLink(painter, link);
        paintKey(painter, labels, scene_, gpuKey_, gpuEntries());
        paintAlerts(painter, labels, scene_, layout());
    }

    QStringList title() const override {
        const std::string_view name = titleOf(run_.model);
        const QString model = QString::fromUtf8(name.data(), std::ssize(name));
        return {tr("%1 on %2").arg(model, gpusText(run_)),
                tr("%1 on %2").arg(model, countedText(run_.plan.gpus(), tr("1 GPU"), tr("%1 GPUs"))), model};
    }

    QStringList status() const override {
        const ParallelPlan& plan = run_.plan;
        const QString mesh = tr("%1 × %2 × %3")
                                 .arg(countedText(plan.pipeline, tr("1 stage"), tr("%1 stages")),
                                      countedText(plan.data, tr("1 replica"), tr("%1 replicas")),
                                      countedText(plan.tensor, tr("1 tensor rank"), tr("%1 tensor ranks")));
        const QString brief = tr("p = %1, d = %2, t = %3").arg(plan.pipeline).arg(plan.data).arg(plan.tensor);
        if (plan.context == 1) return {mesh, brief};
        return {tr("%1 × %2 context ranks").arg(mesh).arg(plan.context),
                tr("%1, c = %2").arg(brief).arg(plan.context)};
    }

    QStringList legend() const override {
        return {tr("Estimates: one GPU per stage is simulated, because the others do the same work"),
                tr("Estimates from one simulated GPU per stage"), tr("Estimates")};
    }

    QString tipAt(QPointF point) const override {
        const DiagramNode* node = layout().nodeAt(point);
        return node ? cards_[static_cast<std::size_t>(node - layout().nodes.data())].tip() : QString();
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        const double unit = scene_.unit();
        QRectF area = whole;
        memoryKey_ = area.height() > 15 * unit ? takeKeyRow(area, scene_) : QRectF();
        gpuKey_ = area.height() > 11 * unit ? takeKeyRow(area, scene_) : QRectF();
        const bool roomAbove = run_.plan.pipeline > 1 && area.height() > 10 * unit;
        area.adjust(0.4 * unit, (roomAbove ? 1.5 : 0.4) * unit, -0.5 * unit, 0);
        DiagramLayout layout;
        layout.nodes =
            groupIndices(stageCount(), static_cast<int>(area.width() / (4.7 * unit)), scene_.outliers());
        const auto count = static_cast<double>(layout.nodes.size());
        const double gap = std::clamp(0.17 * area.width() / count, 0.9 * unit, 3 * unit);
        const double width = std::clamp((area.width() - (count - 1) * gap) / count, 1.0, 36 * unit);
        const QRectF row =
            boxAround(area.center(), count * (width + gap) - gap, std::min(area.height(), 26 * unit));
        QRectF box(row.topLeft(), QSizeF(width, row.height()));
        cards_.clear();
        for (DiagramNode& node : layout.nodes) {
            node.box = box;
            node.round = false;
            cards_.emplace_back(scene_, run_, memory_, node);
            box.translate(width + gap, 0);
        }
        addLinks(layout, roomAbove);
        return layout;
    }

  private:
    int stageCount() const { return static_cast<int>(run_.plan.pipeline); }

    /// True if the bottleneck is this kind of transfer. The run's diagnosis only says that it is a transfer.
    bool limits(double StepBreakdown::*transfer) const {
        return scene_.bottleneck.kind == BottleneckKind::Link && !scene_.bottleneck.rank &&
               time_.longestTransfer().seconds == transfer;
    }
    QColor tensorColour() const {
        return limits(&StepBreakdown::tensorTransfer) ? scene_.theme.fault : scene_.theme.communication;
    }
    QColor networkColour() const {
        const bool slow =
            limits(&StepBreakdown::dataTransfer) ||
            (GpuGroup::expertRanks(run_).spansMachines() && limits(&StepBreakdown::expertTransfer)) ||
            (GpuGroup::contextRanks(run_).spansMachines() && limits(&StepBreakdown::contextTransfer)) ||
            (run_.tensorSpansMachines() && limits(&StepBreakdown::tensorTransfer));
        return slow ? scene_.theme.fault : scene_.theme.mutedText;
    }

    void addLinks(DiagramLayout& layout, bool roomAbove) const {
        const double unit = scene_.unit(), y = cards_.front().linkY() - 0.55 * unit;
        for (std::size_t i = 1; i < layout.nodes.size(); ++i) {
            const int stage = layout.nodes[i].rank;
            const double left = layout.nodes[i - 1].box.right() + 2, right = layout.nodes[i].box.left() - 2;
            layout.links.push_back({{stage - 1, stage}, {left, y}, {right, y}});
            layout.links.push_back({{stage, stage - 1}, {right, y + 1.1 * unit}, {left, y + 1.1 * unit}});
        }
        // With several chunks, the last stage sends to the first.
        if (run_.plan.chunks == 1 || layout.nodes.size() < 2 || !roomAbove) return;
        const auto above = [](const DiagramNode& node) {
            return QPointF(node.box.center().x(), node.box.top() - 9);
        };
        layout.links.push_back({{stageCount() - 1, 0},
                                above(layout.nodes.back()),
                                above(layout.nodes.front()),
                                {0, -0.6 * unit},
                                true});
    }

    void paintStageLink(QPainter& painter, const DiagramLink& link) const {
        const Theme& theme = scene_.theme;
        if (scene_.faultOf(link.link)) return paintArrow(painter, link, arrowStyleOf(scene_, link));
        const bool forward = link.twoWay || link.link.from < link.link.to;
        const QColor usual = forward ? theme.forward : theme.backwardInput;
        paintArrow(painter, link,
                   {limits(&StepBreakdown::pipelineTransfer) ? theme.fault : usual, theme.lineWidth});
    }

    std::vector<KeyEntry> gpuEntries() const {
        const Theme& theme = scene_.theme;
        const ParallelPlan& plan = run_.plan;
        const auto representative = [&theme](QPainter& painter, const QRectF& box) {
            GpuBlock::paintRepresentative(
                painter, boxAround(box.center(), 0.6 * box.width(), 0.6 * box.width()), theme.forward, theme);
        };
        std::vector<KeyEntry> entries{{tr("Simulated GPU"), representative}};
        if (plan.tensor > 1)
            entries.push_back(arrowKey((run_.tensorSpansMachines() ? tr("%1 tensor ranks across machines")
                                                                   : tr("%1 tensor ranks on NVLink"))
                                           .arg(plan.tensor),
                                       {.colour = tensorColour(), .width = 3, .head = false}));
        if (plan.stageGpus() > run_.gpu.perMachine)
            entries.push_back(arrowKey(
                plan.data > 1 ? tr("%1 replicas over the network").arg(countText(plan.data)) : tr("Network"),
                {.colour = networkColour(), .width = theme.lineWidth, .head = false}));
        if (plan.expert > 1) entries.push_back({tr("%1 expert ranks").arg(plan.expert)});
        if (plan.chunks > 1) entries.push_back({tr("%1 chunks per stage").arg(plan.chunks)});
        return entries;
    }

    std::vector<KeyEntry> memoryEntries() const {
        const Theme& theme = scene_.theme;
        std::vector<KeyEntry> entries;
        entries.reserve(kMemoryKinds.size() + 1);
        for (const MemoryKind kind : kMemoryKinds)
            entries.push_back({memoryName(kind, true),
                               [colour = memoryColour(kind, theme)](QPainter& painter, const QRectF& box) {
                                   paintRoundedBox(painter, boxAround(box.center(), box.width(), box.width()),
                                                   2, colour);
                               },
                               0.65});
        entries.push_back({tr("Capacity"),
                           [&theme](QPainter& painter, const QRectF& box) {
                               paintCapacityLine(
                                   painter, {box.center().x(), box.top(), box.center().x(), box.bottom()},
                                   false, theme);
                           },
                           0.3});
        return entries;
    }

    const LargeRun run_;
    const StepBreakdown time_;
    const std::vector<RankMemory> memory_;  ///< by stage
    std::vector<GpuStageCard> cards_;       ///< by node
    QRectF gpuKey_, memoryKey_;
};

}  // namespace

std::unique_ptr<Diagram> makeLargeModelDiagram(const DiagramScene& scene) {
    return std::make_unique<LargeModelDiagram>(scene);
}

}  // namespace rondo::ui
