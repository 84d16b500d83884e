#include "ui/views/topology/gpu_stage_card.h"

#include <algorithm>

#include "ui/kit/large_words.h"
#include "ui/kit/memory_bar.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/diagram_tips.h"

namespace rondo::ui {

GpuStageCard::GpuStageCard(const DiagramScene& scene, const LargeRun& run, std::span<const RankMemory> memory,
                           const DiagramNode& node)
    : scene_(scene),
      node_(node),
      rows_(rowsIn(node.box, scene.unit())),
      block_(run, node.count, rows_.machines, scene.unit()) {
    for (int stage = 0; stage < std::ssize(memory); ++stage) {
        const RankMemory& own = memory[static_cast<std::size_t>(stage)];
        fullScale_ = std::max(fullScale_, static_cast<double>(std::max(own.peak, own.capacity.value_or(0))));
        if (!node.holds(stage)) continue;
        layers_ += run.layersOfStage(stage);
        if (std::pair(!own.fits(), own.peak) > std::pair(!fullest_.fits(), fullest_.peak)) fullest_ = own;
    }
}

GpuStageCard::Rows GpuStageCard::rowsIn(const QRectF& box, double unit) {
    const double pad = std::min(0.6 * unit, 0.07 * box.width());
    QRectF rest = box.adjusted(pad, 0.2 * unit, -pad, -0.2 * unit);
    // A low card gives its rows to the most important parts first, and keeps some room for the machines.
    const auto take = [&](Qt::Edge edge, double height, double gap, double reserve) {
        if (rest.height() < (height + gap + reserve) * unit) return QRectF();
        const double top = edge == Qt::TopEdge ? rest.top() : rest.bottom() - height * unit;
        const QRectF row(rest.left(), top, rest.width(), height * unit);
        edge == Qt::TopEdge ? rest.setTop(row.bottom() + gap * unit) : rest.setBottom(row.top() - gap * unit);
        return row;
    };
    Rows rows;
    rows.name = take(Qt::TopEdge, 1.25, 0, 0);
    rows.bytes = take(Qt::BottomEdge, 1.15, 0.1, 0.9);
    rows.memory = take(Qt::BottomEdge, 0.65, 0.35, 0);
    rows.layers = take(Qt::TopEdge, 1.1, 0.1, 1.5);
    rows.phase = take(Qt::BottomEdge, 1.2, 0.2, 1.3);
    rows.gpus = take(Qt::BottomEdge, 1.1, 0.1, 2.5);
    rows.machines = rest.adjusted(0, 0.1 * unit, 0, -0.1 * unit);
    return rows;
}

QStringList GpuStageCard::layerWordings() const {
    return {countedText(layers_, tr("1 layer"), tr("%1 layers")), tr("L = %1").arg(layers_)};
}

QStringList GpuStageCard::gpuWordings() const {
    const QString gpus = countedText(block_.gpus(), tr("1 GPU"), tr("%1 GPUs"));
    return {tr("%1 in %2").arg(gpus, countedText(block_.machines(), tr("1 machine"), tr("%1 machines"))),
            gpus, tr("× %1").arg(countText(block_.gpus()))};
}

QString GpuStageCard::tip() const {
    const QString name = (node_.count > 1 ? tr("Stages %1") : tr("Stage %1")).arg(rangeLabel(node_));
    const QString heading = tr("%1: %2 on %3").arg(name, layerWordings().first(), gpuWordings().first());
    return tr("%1\n\nEstimated memory of one GPU:\n%2")
        .arg(describeNode(scene_, node_, heading), memoryTip(fullest_));
}

void GpuStageCard::paintStatic(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    const auto caption = [&](const QRectF& row, const QStringList& wordings, const QColor& colour) {
        if (!row.isEmpty())
            paintNodeText(painter, scene_, row.adjusted(-3, 0, 3, 0), wordings, TextStyle::Caption, colour);
    };
    const bool showsMemory = scene_.hasRun() || scene_.showsPredictions;
    paintNodeCard(painter, scene_, node_.box, node_.count > 1, showsMemory && !fullest_.fits());
    const QString range = rangeLabel(node_);
    paintNodeText(painter, scene_, rows_.name,
                  {(node_.count > 1 ? tr("Stages %1") : tr("Stage %1")).arg(range), range}, TextStyle::Title,
                  theme.text);
    caption(rows_.layers, layerWordings(), theme.mutedText);
    caption(rows_.gpus, gpuWordings(), theme.mutedText);
    if (!showsMemory || rows_.memory.isEmpty()) return;
    MemoryBar bar = MemoryBar::of(fullest_, fullScale_);
    bar.labelled = false;
    bar.paint(painter, rows_.memory, theme);
    caption(rows_.bytes,
            {tr("Memory per GPU: %1").arg(peakText(fullest_)), peakText(fullest_),
             bytesText(static_cast<double>(fullest_.peak))},
            fullest_.fits() ? theme.text : theme.faultText);
}

Phase GpuStageCard::phaseOf(int stage) const {
    const auto span = scene_.spanOf(stage);
    return span ? span->phase : Phase::Wait;
}

void GpuStageCard::paintLive(QPainter& painter, const QColor& tensorLink, const QColor& network) const {
    const Theme& theme = scene_.theme;
    paintNodeMarks(painter, scene_, node_);
    const Phase phase = scene_.showsMoment() ? phaseOf(node_.rank) : Phase::Forward;
    block_.paint(painter, theme,
                 {phase == Phase::Wait ? theme.line : theme.colourOf(phase), tensorLink, network});
    if (!rows_.phase.isEmpty()) scene_.showsMoment() ? paintPhase(painter) : paintTimeSplit(painter);
}

void GpuStageCard::paintTimeSplit(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    const TimeSplit shares = scene_.sharesOf(node_.rank, node_.count);
    if (shares == TimeSplit{}) return;
    const bool bubble = scene_.bottleneck.kind == BottleneckKind::Bubble,
               slow = scene_.isBottleneck(node_.rank);
    const QString percent = shortPercentText(bubble ? shares.waiting : shares.compute);
    const QStringList wordings =
        bubble ? QStringList{tr("%1 idle").arg(percent), percent}
               : QStringList{tr("%1 compute").arg(percent), tr("%1 busy").arg(percent), percent};
    paintNodeText(painter, scene_, rows_.phase.adjusted(-3, 0, 3, 0), wordings, TextStyle::Caption,
                  slow ? theme.faultText : theme.mutedText);
}

void GpuStageCard::paintPhase(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    const QRectF row = boxAround(rows_.phase.center(), std::min(rows_.phase.width(), 10 * scene_.unit()),
                                 rows_.phase.height());
    if (node_.count > 1) {
        const double width = row.width() / node_.count;
        for (int i = 0; i < node_.count; ++i)
            paintPhaseGround(
                painter,
                {row.left() + i * width, row.top() + 2, width - (width > 4 ? 1 : 0), row.height() - 4},
                phaseOf(node_.rank + i), theme);
        return;
    }
    const auto span = scene_.spanOf(node_.rank);
    if (!span || span->phase == Phase::Wait)
        return paintNodeText(painter, scene_, row, {tr("idle")}, TextStyle::Caption, theme.mutedText);
    const QString name = phaseName(span->phase).toLower();
    QStringList wordings{name, phaseInitial(span->phase)};
    if (span->phase == Phase::Synchronise)
        wordings = {largeTransferName(span->bucket), name};
    else if (span->microBatch != kNone)
        wordings = {tr("%1 %2").arg(name).arg(span->microBatch),
                    tr("%1 %2").arg(phaseInitial(span->phase)).arg(span->microBatch)};
    wordings.removeAll(QString());
    const QColor colour = theme.colourOf(span->phase);
    paintRoundedBox(painter, row, row.height() / 2, colour);
    paintNodeText(painter, scene_, row.adjusted(2, 0, -2, 0), wordings, TextStyle::Caption,
                  Theme::inkOn(colour));
}

}  // namespace rondo::ui
