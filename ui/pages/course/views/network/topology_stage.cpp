#include "ui/pages/course/views/network/topology_stage.h"

#include <QImage>
#include <algorithm>

#include "ui/pages/course/views/stage_paint.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

constexpr double kTopologyReplaySeconds = 7;

/// Pipelines and serving runs are drawn from left to right, so they need the full width.
bool isDrawnLeftToRight(const StageRun& run) {
    const AlgorithmTraits traits = traitsOf(run.settings.spec());
    return traits.shardsLayers || traits.layout == RankLayout::Dispatcher;
}

bool mayShowTimeSplit(const StageRun& run) {
    return !isDrawnLeftToRight(run) && !traitsOf(run.settings.spec()).hasClients();
}

std::vector<StageLegendEntry> workerRingLegend(const Theme& theme) {
    return {{tr("Compute"), activityColour(theme, Activity::Computing)},
            {tr("Transfer"), activityColour(theme, Activity::Transferring)},
            {tr("Waiting"), {}, StageLegendEntry::Mark::Waiting}};
}

QString workerRingTitle() {
    return tr("Each worker's time:");
}

double workerRingTitleWidth(const Theme& theme) {
    return stageTextWidth(theme, StageText::Small, workerRingTitle()) + theme.space(3);
}

/// Diagrams measure their nodes in lines of text, so the type size decides how well they fill `room`.
Theme zoomedForDiagram(Theme theme, QSizeF room, QSizeF ems) {
    const auto fitting = static_cast<int>(std::min(room.width() / ems.width(), room.height() / ems.height()));
    theme.fontPixels = std::clamp(fitting, theme.fontPixels * 6 / 7, theme.fontPixels * 5 / 4);
    theme.lineWidth = std::max(theme.lineWidth, theme.fontPixels / 7.0);
    return theme;
}

}  // namespace

void TopologyStage::refresh() {
    const std::vector<StageRun>& runs = scene().runs;
    panels_.resize(runs.size());
    for (std::size_t i = 0; i < runs.size(); ++i)
        if (!panels_[i].diagram || !panels_[i].diagram->shows(runs[i]))
            panels_[i].diagram = std::make_unique<RunDiagram>(runs[i], isMap());

    const Theme& theme = stageTheme();
    QRectF area = stageArea();
    title_ =
        QRectF(area.topLeft(), QSizeF(area.width(), stageTitleHeight(theme, scene().title, area.width())));
    // The key keeps its row before a run, so that the picture stays in place.
    QSizeF key = stageLegendSize(theme, workerRingLegend(theme), area.width() - workerRingTitleWidth(theme));
    key.rwidth() += workerRingTitleWidth(theme);
    if (std::ranges::none_of(runs, mayShowTimeSplit)) key = QSizeF(0, 0);
    key_ = boxAround({area.center().x(), area.bottom() - key.height() / 2}, key.width() + 2, key.height());
    area.adjust(0, title_.height(), 0, -1.25 * key.height());
    arrangePanels(area);

    double widest = 0;
    for (const Panel& panel : panels_) widest = std::max(widest, panel.diagram->widestLinkBytes());
    for (const Panel& panel : panels_) panel.diagram->setWidestLinkBytes(widest);
    replayMoved();
}

void TopologyStage::arrangePanels(const QRectF& area) {
    const bool two = panels_.size() > 1,
               wide = isMap() || std::ranges::any_of(scene().runs, isDrawnLeftToRight);
    const bool beside = two && !wide && width() > height();
    const double gap = stageTheme().space(6);
    const QSizeF size(beside ? (area.width() - gap) / 2 : area.width(),
                      two && !beside ? (area.height() - gap) / 2 : area.height());
    const QPointF centre = area.center();
    divider_ = beside ? QLineF(centre.x(), area.top(), centre.x(), area.bottom()) : QLineF();
    double heading = 0;
    for (const StageRun& run : scene().runs)
        heading = std::max(heading, runHeadingHeight(stageTheme(), run, size.width()));
    QSizeF ems(wide ? 50 : two ? 23 : 42, two && wide ? 17 : 26);
    if (isMap()) ems = {36, 18};
    QPointF corner = area.topLeft();
    for (Panel& panel : panels_) {
        panel.heading = QRectF(corner, QSizeF(size.width(), heading));
        const QRectF room = QRectF(corner, size).adjusted(0, heading + stageTheme().space(2), 0, 0);
        panel.diagram->layOut(room, zoomedForDiagram(stageTheme(), room.size(), ems));
        corner += beside ? QPointF(size.width() + gap, 0) : QPointF(0, size.height() + gap);
    }
}

double TopologyStage::replaySeconds() const {
    const bool replays =
        std::ranges::any_of(panels_, [](const Panel& panel) { return panel.diagram->canReplay(); });
    return replays ? kTopologyReplaySeconds : 0;
}

void TopologyStage::replayMoved() {
    double longest = 0;
    for (const Panel& panel : panels_) longest = std::max(longest, panel.diagram->stepSeconds());
    for (std::size_t i = 0; i < panels_.size(); ++i) {
        RunDiagram& diagram = *panels_[i].diagram;
        replayPosition() < 1 ? diagram.showReplay(replayPosition(), longest)
                             : diagram.showMoment(momentIn(i));
    }
}

QRectF TopologyStage::anchorOf(const LessonNote& note) const {
    for (std::size_t i = 0; i < panels_.size(); ++i)
        if (scene().runs[i].name == note.run) return panels_[i].diagram->anchorOf(note);
    return {};
}

bool TopologyStage::isBlank() const {
    return std::ranges::all_of(panels_, [](const Panel& panel) { return panel.diagram->isBlank(); });
}

std::vector<QRectF> TopologyStage::keepClear() const {
    // Labels find their places while they are painted.
    QImage nowhere(1, 1, QImage::Format_RGB32);
    QPainter painter(&nowhere);
    std::vector<QRectF> boxes{title_, key_};
    if (!divider_.isNull()) boxes.push_back(QRectF(divider_.p1(), divider_.p2()).adjusted(-1, 0, 1, 0));
    for (const Panel& panel : panels_) {
        for (const auto& taken : {panel.diagram->paint(painter), panel.diagram->linkBoxes()})
            boxes.insert(boxes.end(), taken.begin(), taken.end());
        boxes.push_back(panel.heading);
    }
    // Notes stay beside their nodes, instead of covering them.
    for (const StageNote& note : scene().notes) boxes.push_back(anchorOf(note.note).adjusted(2, 2, -2, -2));
    return boxes;
}

NoteMark TopologyStage::markOf(const LessonNote& note) const {
    // A ring would cut through the wide arrow of a server's link.
    if (note.target == "link" && note.arguments.size() == 1) return NoteMark::Pointer;
    const QRectF anchor = anchorOf(note);
    const bool round = note.target != "server" && qFuzzyCompare(anchor.width(), anchor.height());
    return round ? NoteMark::Ring : NoteMark::Outline;
}

void TopologyStage::paintEvent(QPaintEvent*) {
    const Theme& theme = stageTheme();
    QPainter painter(this);
    painter.fillRect(rect(), theme.panel);
    painter.setRenderHint(QPainter::Antialiasing);
    paintStageTitle(painter, title_, scene().title, theme);
    painter.setPen(QPen(theme.grid, 1));
    if (!divider_.isNull()) painter.drawLine(divider_);
    for (std::size_t i = 0; i < panels_.size(); ++i) {
        paintRunHeading(painter, panels_[i].heading, scene().runs[i], i + 1 < panels_.size(), theme);
        panels_[i].diagram->paint(painter);
    }
    if (std::ranges::none_of(panels_, [](const Panel& panel) { return panel.diagram->showsTimeSplit(); }))
        return;
    paintStageText(painter, key_, Qt::AlignLeft | Qt::AlignVCenter, workerRingTitle(), theme,
                   StageText::Small, theme.mutedText);
    paintStageLegend(painter, key_.adjusted(workerRingTitleWidth(theme), 0, 0, 0), workerRingLegend(theme),
                     theme, Qt::AlignLeft);
}

}  // namespace rondo::ui
