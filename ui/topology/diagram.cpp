#include "ui/topology/diagram.h"

#include <algorithm>

namespace rondo::ui {

std::optional<QPointF> Diagram::pointOn(LinkId link, double progress) const {
    const DiagramLink* line = layout_.linkOf(link);
    if (!line) return std::nullopt;
    return line->at(line->link == link ? progress : 1 - progress);
}

void paintDiagramThumbnail(QPainter& painter, const QRectF& box, const ResolvedRun& run, const Theme& theme) {
    if (box.isEmpty()) return;
    const Focus focus;
    const DiagramScene scene{.focus = focus, .theme = theme, .preview = run, .thumbnail = true};
    const double scale = std::min(1.0, box.height() / (10 * scene.unit()));
    const auto diagram = makeDiagram(scene);
    diagram->layOut({QPointF(), box.size() / scale});
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.translate(box.topLeft());
    painter.scale(scale, scale);
    LabelPlacer noLabels;
    diagram->paintStatic(painter, noLabels);
    diagram->paintLive(painter, noLabels);
    painter.restore();
}

}  // namespace rondo::ui
