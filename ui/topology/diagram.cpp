#include "ui/topology/diagram.h"

namespace rondo::ui {

std::optional<QPointF> Diagram::pointOn(LinkId link, double progress) const {
    const DiagramLink* line = layout_.linkOf(link);
    if (!line) return std::nullopt;
    return line->at(line->link == link ? progress : 1 - progress);
}

}  // namespace rondo::ui
