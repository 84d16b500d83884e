#include "ui/views/topology/pipeline_card.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "engine/results/time_shares.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"

namespace rondo::ui {

StageCard::StageCard(const DiagramScene& scene, const PipelineStages& stages, const DiagramNode& node,
                     int layerRows)
    : scene_(scene), stages_(stages), node_(node) {
    const double unit = scene.unit(), pad = std::min(0.55 * unit, 0.08 * node.box.width());
    QRectF rest = node.box.adjusted(pad, 0.2 * unit, -pad, -0.2 * unit);
    const auto take = [&](double height, double gap) {
        const QRectF row(rest.topLeft(), QSizeF(rest.width(), height * unit));
        rest.setTop(row.bottom() + gap * unit);
        // A low card leaves out the rows that it has no room for.
        return row.bottom() <= node.box.bottom() ? row : QRectF(row.left(), node.box.center().y(), 0, 0);
    };
    const double text = 1.25;
    name_ = take(text, 0.1);
    if (!stages.showsMemory()) {
        rows_ = std::clamp(static_cast<int>(rest.height() / unit / 1.3), 1, std::max(1, layerRows));
        layers_ = rest.adjusted(0, 0, 0, -0.3 * unit);
        pass_ = boxAround(node.box.center() - QPointF(0, 0.65 * unit), 0, 0);
        return;
    }
    // The layers may use half of what the other rows leave; the stack gets the rest.
    rows_ = std::clamp(static_cast<int>((rest.height() / unit - 2.7 - text) / 2 / 1.3), 1,
                       std::max(1, layerRows));
    layers_ = take(1.3 * rows_, 0.3);
    pass_ = take(1.25, 0.15);
    bar_ = take(0.45, 0.45);
    if (rest.height() < text * unit) return;
    bytes_ = QRectF(rest.left() - pad, rest.bottom() - text * unit, rest.width() + 2 * pad, text * unit);
    stack_ = QRectF(rest.topLeft(), QPointF(rest.right(), bytes_.top()));
}

LayerRange StageCard::layersOf(int chunk) const {
    // On the way back up a V, the last stage of a group has the earliest layers.
    const LayerRange first = stages_.layersOf(node_.rank, chunk);
    const LayerRange last = stages_.layersOf(node_.rank + node_.count - 1, chunk);
    return {std::min(first.first, last.first), std::max(first.end, last.end)};
}

int StageCard::rowsOf(int chunk) const {
    const LayerRange layers = layersOf(chunk);
    return std::clamp(rows_ / chunks(), 1, std::max(1, layers.end - layers.first));
}

QRectF StageCard::chunkBox(int chunk) const {
    const double height = layers_.height() / chunks();
    return {layers_.left(), layers_.top() + chunk * height, layers_.width(),
            std::min(height, rowsOf(chunk) * layers_.height() / rows_)};
}

double StageCard::boundaryAt(int chunk, int layer) const {
    const LayerRange layers = layersOf(chunk);
    const QRectF box = chunkBox(chunk);
    return box.top() + box.height() * (layer - layers.first) / std::max(1, layers.end - layers.first);
}

PipelineStages::Stored StageCard::stored() const {
    PipelineStages::Stored most;
    for (int stage = node_.rank; stages_.plan() && node_.holds(stage); ++stage) {
        const PipelineStages::Stored one = stages_.storedBy(stage);
        most = {std::max(most.now, one.now), std::max(most.peak, one.peak),
                std::max(most.peakBytes, one.peakBytes)};
    }
    return most;
}

void StageCard::paintStatic(QPainter& painter) const {
    paintNodeCard(painter, scene_, node_.box, node_.count > 1);
    const QString range = rangeLabel(node_);
    paintNodeText(painter, scene_, name_,
                  {(node_.count > 1 ? tr("Stages %1") : tr("Stage %1")).arg(range), range}, TextStyle::Title,
                  scene_.theme.text);
}

void StageCard::paintLive(QPainter& painter, double tallestStack) const {
    paintNodeMarks(painter, scene_, node_);
    if (!stages_.plan()) return;
    if (!layers_.isEmpty()) paintLayers(painter);
    if (!bar_.isEmpty()) paintPass(painter);
    paintStack(painter, tallestStack);
}

QString StageCard::namesOfLayers(LayerRange layers) const {
    const QString first = stages_.layerName(layers.first);
    return layers.end - layers.first == 1 ? first : tr("%1–%2").arg(first, stages_.layerName(layers.end - 1));
}

void StageCard::paintLayers(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    if (chunks() > rows_) {
        QStringList names;
        for (int chunk = 0; chunk < chunks(); ++chunk) names << namesOfLayers(layersOf(chunk));
        paintRoundedBox(painter, layers_.adjusted(0, 1.5, 0, -1.5), 4, theme.accentSoft);
        return paintNodeText(painter, scene_, layers_,
                             {names.join(QStringLiteral(" + ")), tr("%1 chunks").arg(chunks())},
                             TextStyle::Caption, theme.accent);
    }
    for (int chunk = 0; chunk < chunks(); ++chunk) {
        const LayerRange layers = layersOf(chunk);
        const int count = layers.end - layers.first;
        const QRectF box = chunkBox(chunk);
        // If there is no room for names, one chip counts all layers.
        const double needed = cachedTextWidth(namesOfLayers(layers), captionFont(theme)) + 2;
        const int rows = count > rowsOf(chunk) && needed > box.width() ? 1 : rowsOf(chunk);
        for (int row = 0; row < rows; ++row)
            paintChip(painter,
                      {box.left(), box.top() + row * box.height() / rows, box.width(), box.height() / rows},
                      {layers.first + row * count / rows, layers.first + (row + 1) * count / rows});
    }
}

void StageCard::paintChip(QPainter& painter, const QRectF& row, LayerRange layers) const {
    const Theme& theme = scene_.theme;
    const int count = layers.end - layers.first;
    QStringList wordings{namesOfLayers(layers), countedText(count, tr("1 layer"), tr("%1 layers"))};
    const bool frozen = stages_.isFrozen(layers.end - 1);
    if (frozen) wordings.prepend(tr("%1 frozen").arg(wordings.first()));
    paintRoundedBox(painter, row.adjusted(0, 1.5, 0, -1.5), 4, frozen ? theme.raised : theme.accentSoft,
                    frozen ? theme.line : QColor(), 1, Qt::DashLine);
    paintNodeText(painter, scene_, row, wordings,
                  row.height() > 2.5 * scene_.unit() ? TextStyle::Title : TextStyle::Caption,
                  frozen ? theme.mutedText : theme.accent);
}

void StageCard::paintPass(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    const TimeSplit shares = scene_.sharesOf(node_.rank, node_.count);
    const bool known = shares.compute + shares.transfer + shares.waiting > 0;
    const bool bubble = scene_.bottleneck.kind == BottleneckKind::Bubble,
               slow = scene_.isBottleneck(node_.rank);
    if (known) {
        paintBusyBar(painter, theme, bar_, shares.compute + shares.transfer, theme.communication);
        painter.fillRect(QRectF(bar_.topLeft(), QSizeF(shares.compute * bar_.width(), bar_.height())),
                         slow ? theme.fault : theme.forward);
    }
    if (!scene_.hasRun() || !scene_.showsMoment() || node_.count > 1) {
        if (!known) return;
        const QString percent =
            shortPercentText(bubble ? idleFractionOf(scene_.spec(), shares) : shares.compute);
        return paintNodeText(painter, scene_, pass_.adjusted(-2, 0, 2, 0),
                             {(bubble ? tr("%1 idle") : tr("%1 busy")).arg(percent), percent},
                             TextStyle::Caption, slow ? theme.faultText : theme.mutedText);
    }
    const std::optional<LaneSpan> span = scene_.spanOf(node_.rank);
    if (!span || !isPass(span->phase)) {
        const Phase phase = span ? span->phase : Phase::Wait;
        const QString word = phase == Phase::Wait          ? tr("idle")
                             : phase == Phase::Synchronise ? tr("transfer")
                                                           : phaseName(phase).toLower();
        return paintNodeText(painter, scene_, pass_, {word}, TextStyle::Caption, theme.mutedText);
    }
    const bool paired = stages_.marks().isPaired(node_.rank, *span);
    const QRectF pill = boxAround(pass_.center(), std::min(pass_.width(), 3 * scene_.unit()), pass_.height());
    const QString initial = phaseInitial(span->phase, span->fused);
    paintRoundedBox(painter, pill, pill.height() / 2, theme.colourOf(span->phase),
                    paired ? theme.text : QColor(), 1.5);
    paintNodeText(painter, scene_, pill,
                  {paired                      ? tr("F&B")
                   : span->microBatch == kNone ? initial
                                               : tr("%1 %2").arg(initial).arg(span->microBatch),
                   initial},
                  TextStyle::Title, Theme::inkOn(theme.colourOf(span->phase)));
}

void StageCard::paintStack(QPainter& painter, double tallestStack) const {
    if (bytes_.isEmpty()) return;
    const Theme& theme = scene_.theme;
    const PipelineStages::Stored stored = this->stored();
    const double slot = std::min(1.3 * scene_.unit(), stack_.height() / std::max(1.0, tallestStack));
    const auto paintLevel = [&](double level, const QColor& colour) {
        // Slabs that would be too thin to count merge into one bar.
        const double slab = slot >= 3.5 ? 1 : std::max(1.0, level), gap = slot >= 3.5 ? 0.18 * slot : 0;
        for (int i = 0; i * slab < level; ++i) {
            const double height = std::min(slab, level - i * slab) * slot - gap;
            const double bottom = stack_.bottom() - i * slab * slot;
            paintRoundedBox(painter, {stack_.left(), bottom - height, stack_.width(), height}, 2, colour);
        }
    };
    if (stored.now < stored.peak) paintLevel(std::min(stored.peak, tallestStack), theme.grid);
    paintLevel(std::min(stored.now, tallestStack), theme.line);
    const QString bytes = bytesText(stored.peakBytes);
    paintNodeText(painter, scene_, bytes_.adjusted(2, 0, -2, 0), {tr("peak %1").arg(bytes), bytes},
                  TextStyle::Caption, theme.text);
}

}  // namespace rondo::ui
