#include "ui/views/topology/mesh_diagram.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/pipeline_stages.h"

namespace rondo::ui {

namespace {

class MeshDiagram final : public Diagram {
  public:
    explicit MeshDiagram(const DiagramScene& scene)
        : Diagram(scene), mesh_(meshOf(scene.spec())), words_(StageWords::of(scene.resolved())) {}

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override {
        if (isTensorOnly()) paintWeightSlices(painter, labels);
        for (std::size_t row = 0; !isTensorOnly() && row < replicas_.size(); ++row)
            paintReplica(painter, row);
        for (std::size_t column = 0; !isTensorOnly() && column < stages_.size(); ++column)
            paintStageHeader(painter, column);
        labels.reserve(
            QRectF(grid_.left(), grid_.top() - headers_.height(), grid_.width(), headers_.height()));
        labels.reserve(
            QRectF(grid_.left() - headers_.width(), grid_.top(), headers_.width(), grid_.height()));
        std::vector<KeyEntry> entries;
        const auto add = [&](Axis axis, int size, const QString& brief, const QString& full) {
            const bool roomy = keyRow_.width() > 38 * scene_.unit() || isTensorOnly();
            if (size > 1) entries.push_back(arrowKey(roomy ? full : brief, styleOf(axis)));
        };
        add(Axis::Tensor, mesh_.tensor, tr("Tensor"), tr("Tensor: all-reduce in each layer"));
        add(Axis::Pipeline, mesh_.pipeline, tr("Pipeline"), tr("Pipeline: activations"));
        add(Axis::Data, mesh_.data, tr("Data"), tr("Data: gradient all-reduce"));
        paintKey(painter, labels, scene_, keyRow_, entries);
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        const std::optional<Axis> limiting = limitingAxis();
        for (const DiagramLink& link : layout().links) {
            const ArrowStyle measured = arrowStyleOf(scene_, link);
            ArrowStyle style = styleOf(axisOf(link.link));
            // The kinds of link keep their look when all of them are part of the bottleneck.
            if (measured.colour == scene_.theme.fault &&
                (scene_.bottleneck.rank || scene_.faultOf(link.link)))
                style = measured;
            else if (limiting == axisOf(link.link))
                style.halo = true;
            style.head &= distanceBetween(link.from, link.to) > 1.2 * scene_.unit();
            paintArrow(painter, link, style);
            labels.reserve(link);
        }
        for (const DiagramNode& node : layout().nodes) paintWorker(painter, scene_, node);
        paintAlerts(painter, labels, scene_, layout());
        if (isTensorOnly())
            for (const DiagramNode& node : layout().nodes)
                paintWorkerCaption(painter, labels, scene_, node, {LabelSide::Below});
        paintLinkCaptions(painter, labels, scene_, layout());
    }

    QStringList title() const override {
        const QString name = isTensorOnly() ? tr("Tensor parallelism") : tr("Hybrid parallelism");
        const StagesSpec* stages = stagesOf(scene_.spec());
        if (!stages || mesh_.pipeline == 1) return {name};
        return {tr("%1 · %2").arg(name, scheduleTitle(stages->schedule)), name};
    }

    QStringList status() const override {
        const QString tensor = countedText(mesh_.tensor, tr("1 tensor rank"), tr("%1 tensor ranks"));
        if (isTensorOnly()) return {tensor};
        return {tr("%1 × %2 × %3")
                    .arg(countedText(mesh_.data, tr("1 replica"), tr("%1 replicas")),
                         countedText(mesh_.pipeline, tr("1 stage"), tr("%1 stages")), tensor),
                tr("d = %1, p = %2, t = %3").arg(mesh_.data).arg(mesh_.pipeline).arg(mesh_.tensor)};
    }

    bool showsTimeSplit() const override { return true; }

    QString tipAt(QPointF point) const override {
        const DiagramNode* node = layout().nodeAt(point);
        return node && words_ && node->count == 1 ? words_->tip(node->rank) : QString();
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        const double unit = scene_.unit();
        QRectF area = whole;
        keyRow_ = isTensorOnly() && scene_.theme.sparse ? QRectF() : takeKeyRow(area, scene_);
        const bool labelled = !isTensorOnly();
        headers_ = {labelled && mesh_.data > 1 ? 5.2 * unit : 0,
                    labelled ? (hasLayerLine() ? 2.4 : 1.4) * unit : 0};
        area.adjust(headers_.width(), headers_.height(), -0.4 * unit, 0);
        groupAxes(area.size() / unit);
        const auto columns = static_cast<double>(stages_.size()),
                   rows = static_cast<double>(replicas_.size());
        const auto ranks = static_cast<double>(tensor_.size());
        const double perRank =
            std::min(area.width() / columns / (ranks + 0.35), (isTensorOnly() ? 13 : 7) * unit);
        cell_ = {perRank * (ranks + 0.35), std::min(area.height() / rows, 8 * unit)};
        radius_ = std::min({0.3 * perRank, 0.27 * cell_.height(), 1.4 * unit});
        rankStep_ = perRank;
        grid_ = boxAround(area.center(), columns * cell_.width(), rows * cell_.height());
        if (isTensorOnly()) {
            const double labels = mesh_.tensor > 2 ? 5 : 3.9;  // in units, around the nodes
            const double height = std::clamp(area.height() - 2 * radius_ - labels * unit, 0.0, 8 * unit);
            const double top = area.center().y() - (height + 2 * radius_ + labels * unit) / 2 + 1.5 * unit;
            slices_ = QRectF(grid_.left(), top, grid_.width(), height);
            grid_.moveCenter({grid_.center().x(), slices_.bottom() + 0.8 * unit + radius_});
        }
        DiagramLayout layout;
        for (std::size_t row = 0; row < replicas_.size(); ++row)
            for (std::size_t column = 0; column < stages_.size(); ++column) addCell(layout, row, column);
        return layout;
    }

  private:
    enum class Axis { Tensor, Pipeline, Data };

    bool isTensorOnly() const { return mesh_.data * mesh_.pipeline == 1; }
    bool hasLayerLine() const { return words_ && !scene_.theme.sparse; }

    Axis axisOf(LinkId link) const {
        const MeshPlace from = placeOf(mesh_, Rank{link.from}), to = placeOf(mesh_, Rank{link.to});
        return from.data != to.data ? Axis::Data : from.stage != to.stage ? Axis::Pipeline : Axis::Tensor;
    }

    /// The axis with the busiest link, if communication in general is the bottleneck.
    std::optional<Axis> limitingAxis() const {
        if (scene_.bottleneck.rank) return {};
        std::optional<Axis> axis;
        double busiest = 0;
        for (const DiagramLink& link : layout().links) {
            const double busy = trafficFractionOf(scene_, link);
            if (busy <= busiest || !scene_.isBottleneck(link.link)) continue;
            busiest = busy;
            axis = axisOf(link.link);
        }
        return axis;
    }

    ArrowStyle styleOf(Axis axis) const {
        const Theme& theme = scene_.theme;
        if (axis == Axis::Tensor)
            return {.colour = theme.communication, .width = 2 * theme.lineWidth, .head = isTensorOnly()};
        if (axis == Axis::Pipeline) return {.colour = theme.forward, .width = theme.lineWidth};
        return {.colour = theme.good, .width = theme.lineWidth, .head = false, .dashed = true};
    }

    /// Groups each axis separately, so that the picture stays a grid. `room` is in units.
    void groupAxes(QSizeF room) {
        std::vector<int> replicas, stages, tensor;
        for (const int rank : scene_.outliers()) {
            const MeshPlace place = placeOf(mesh_, Rank{rank});
            replicas.push_back(place.data);
            stages.push_back(place.stage);
            tensor.push_back(place.tensor);
        }
        const int across = std::max(2, static_cast<int>(room.width() / 3.3));
        const int maxStages =
            std::min(mesh_.pipeline, mesh_.tensor > 1 ? std::max(2, across * 2 / 5) : across * 3 / 4);
        stages_ = groupIndices(mesh_.pipeline, maxStages, stages);
        tensor_ =
            groupIndices(mesh_.tensor, std::clamp(across / static_cast<int>(stages_.size()), 2, 8), tensor);
        replicas_ = groupIndices(mesh_.data, std::max(2, static_cast<int>(room.height() / 3.4)), replicas);
    }

    DiagramNode nodeAt(std::size_t row, std::size_t column, std::size_t index) const {
        const auto along = [](std::size_t i) { return static_cast<double>(i) + 0.5; };
        const double offset = (along(index) - static_cast<double>(tensor_.size()) / 2) * rankStep_;
        const QPointF centre =
            grid_.topLeft() + QPointF(along(column) * cell_.width() + offset, along(row) * cell_.height());
        return {rankOf(mesh_, {replicas_[row].rank, stages_[column].rank, tensor_[index].rank}).value,
                boxAround(centre, 2 * radius_, 2 * radius_), tensor_[index].count};
    }

    /// The box around the tensor ranks of one stage.
    QRectF cellBox(std::size_t row, std::size_t column) const {
        const double margin = 0.25 * radius_;
        return (nodeAt(row, column, 0).box | nodeAt(row, column, tensor_.size() - 1).box)
            .adjusted(-margin, -margin, margin, margin);
    }

    void addCell(DiagramLayout& layout, std::size_t row, std::size_t column) const {
        for (std::size_t index = 0; index < tensor_.size(); ++index) {
            const DiagramNode node = layout.nodes.emplace_back(nodeAt(row, column, index));
            if (index > 0)
                layout.links.push_back(DiagramLink::between({node.rank - 1, node.rank},
                                                            nodeAt(row, column, index - 1), node,
                                                            !isTensorOnly() || mesh_.tensor == 2));
            if (row > 0)
                layout.links.push_back(
                    DiagramLink::between({node.rank - mesh_.pipeline * mesh_.tensor, node.rank},
                                         nodeAt(row - 1, column, index), node, true));
        }
        const DiagramNode first = nodeAt(row, column, 0), last = nodeAt(row, column, tensor_.size() - 1);
        if (column > 0) {
            const double y = first.box.center().y();
            layout.links.push_back({{first.rank - mesh_.tensor, first.rank},
                                    {cellBox(row, column - 1).right() + 2, y},
                                    {cellBox(row, column).left() - 2, y},
                                    {},
                                    true});
        }
        if (!isTensorOnly() || mesh_.tensor <= 2) return;
        // The link that closes the ring passes below the captions.
        const QPointF down(0, radius_ + 1.6 * scene_.unit());
        layout.links.push_back({{mesh_.tensor - 1, 0},
                                last.box.center() + down,
                                first.box.center() + down,
                                {0, 0.8 * scene_.unit()}});
    }

    void paintReplica(QPainter& painter, std::size_t row) const {
        const DiagramNode& replica = replicas_[row];
        const double top = grid_.top() + static_cast<double>(row) * cell_.height();
        const double inset =
            std::max(2.0, 0.45 * (cell_.height() - cellBox(row, 0).height()) - 0.4 * scene_.unit());
        const QRectF band =
            QRectF(grid_.left() - headers_.width(), top, grid_.width() + headers_.width(), cell_.height())
                .adjusted(0, inset, 0, -inset);
        paintRoundedBox(painter, band, 0.6 * scene_.unit(), scene_.theme.raised);
        const QString range = rangeLabel(replica);
        paintNodeText(
            painter, scene_, QRectF(band.topLeft(), QSizeF(headers_.width(), band.height())),
            {replica.count > 1 ? tr("Replicas\n%1").arg(range) : tr("Replica %1").arg(range), range},
            TextStyle::Title, scene_.theme.text);
        for (std::size_t column = 0; column < stages_.size(); ++column)
            paintNodeCard(painter, scene_, cellBox(row, column), replica.count * stages_[column].count > 1);
    }

    void paintStageHeader(QPainter& painter, std::size_t column) const {
        const DiagramNode& stage = stages_[column];
        const QRectF line(grid_.left() + static_cast<double>(column) * cell_.width() + 2,
                          grid_.top() - headers_.height(), cell_.width() - 4, 1.2 * scene_.unit());
        const QString range = rangeLabel(stage);
        paintNodeText(painter, scene_, line,
                      {(stage.count > 1 ? tr("Stages %1") : tr("Stage %1")).arg(range), range},
                      TextStyle::Title, scene_.theme.text);
        if (hasLayerLine() && stage.count == 1)
            paintNodeText(painter, scene_, line.translated(0, 1.1 * scene_.unit()),
                          {words_->layers[stage.rank]}, TextStyle::Caption, scene_.theme.mutedText);
    }

    /// Above each rank, a weight matrix with the columns that the rank holds.
    void paintWeightSlices(QPainter& painter, LabelPlacer& labels) const {
        const Theme& theme = scene_.theme;
        const double width = std::min(0.75 * rankStep_, 1.2 * slices_.height());
        for (std::size_t index = 0; index < tensor_.size(); ++index) {
            const QRectF matrix = boxAround({nodeAt(0, 0, index).box.center().x(), slices_.center().y()},
                                            width, slices_.height());
            const double share = width / mesh_.tensor;
            painter.fillRect(matrix, theme.raised);
            painter.fillRect(QRectF(matrix.left() + tensor_[index].rank * share, matrix.top(),
                                    tensor_[index].count * share, matrix.height()),
                             theme.forward);
            painter.setPen(QPen(theme.panel, 1));
            for (int i = 1; i < 8; ++i) {
                const QPointF at = matrix.topLeft() + QPointF(width, matrix.height()) * i / 8;
                painter.drawLine(QPointF(at.x(), matrix.top()), QPointF(at.x(), matrix.bottom()));
                painter.drawLine(QPointF(matrix.left(), at.y()), QPointF(matrix.right(), at.y()));
            }
            paintRoundedBox(painter, matrix, 2, {}, theme.line);
            labels.reserve(matrix);
        }
        labels.paint(painter, theme,
                     {{tr("Each rank holds a slice of the layers' weight matrices"), tr("Weight slices")},
                      slices_,
                      {LabelSide::Above},
                      LabelTone::Plain});
    }

    const MeshShape mesh_;
    const std::optional<StageWords> words_;
    std::vector<DiagramNode> replicas_, stages_, tensor_;  ///< the index ranges along each axis
    QRectF grid_, slices_, keyRow_;
    QSizeF cell_;
    QSizeF headers_;  ///< the width of the replicas' names and the height of the stages' names
    double radius_ = 0, rankStep_ = 0;
};

}  // namespace

std::unique_ptr<Diagram> makeMeshDiagram(const DiagramScene& scene) {
    return std::make_unique<MeshDiagram>(scene);
}

}  // namespace rondo::ui
