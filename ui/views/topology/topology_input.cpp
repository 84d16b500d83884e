// TopologyView: mouse, keyboard and tooltips.
#include <QContextMenuEvent>
#include <QHelpEvent>
#include <QKeyEvent>
#include <QPushButton>
#include <QToolButton>
#include <QToolTip>
#include <algorithm>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/views/topology/diagram_tips.h"
#include "ui/views/topology/map_editor.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr double kLinkReach = 8;  ///< pixels from a link within which a click selects it

/// The item after `current`, or the first one after the last or without a current one.
template <class Items, class IsCurrent>
const auto& nextInCycle(const Items& items, IsCurrent isCurrent) {
    const auto current = std::find_if(items.begin(), items.end(), isCurrent);
    return current == items.end() || current + 1 == items.end() ? items.front() : *(current + 1);
}

}  // namespace

void TopologyView::keepSection() {
    if (offersMap()) showsMap_ = map() != nullptr;
}

bool TopologyView::selectAt(QPointF point) {
    if (const auto rank = rankAt(point))
        focus_.selectRank(*rank);
    else if (const DiagramLink* link = shapes().linkAt(point, kLinkReach))
        focus_.selectLink(link->link);
    else
        return false;
    return true;
}

void TopologyView::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return;
    keepSection();
    const QPointF point = event->position();
    if (map()) {
        selectedMessage_ = rankAt(point) ? std::nullopt : messageAt(point);
        if (!selectedMessage_) mapEditor_->press(*event);
        return update();
    }
    const DiagramHandle* handle = scene().editable ? shapes().handleAt(point) : nullptr;
    heldBoundary_.reset();
    newEdge_.reset();
    pressedOnSelection_ = false;
    selectedMessage_ = messageAt(point);
    if (handle) {
        heldBoundary_ = {handle->boundary, DiagramHandle::Stop{handle->firstLayer, handle->box}};
    } else if (selectedMessage_) {
        focus_.selectLink(LinkId{selectedMessage_->from.value, selectedMessage_->to.value});
    } else if (selectAt(point)) {
        pressedOnSelection_ = true;
        if (focus_.rank() && drawable()) newEdge_ = {*focus_.rank(), point};
    } else {
        focus_.selectRank({});
    }
    update();
}

void TopologyView::mouseMoveEvent(QMouseEvent* event) {
    if (map()) return setCursor(mapEditor_->drag(*event));
    const QPointF point = event->position();
    const DiagramHandle* handle = heldHandle();
    if (handle && heldBoundary_->stop && !handle->stops.empty()) {
        heldBoundary_->stop = std::ranges::min(handle->stops, {}, [point](const DiagramHandle::Stop& stop) {
            return distanceBetween(stop.box.center(), point);
        });
        update();
    } else if (newEdge_ && newEdge_->pointer) {
        newEdge_->pointer = point;
        setCursor(Qt::CrossCursor);
        update();
    } else if (scene().editable && shapes().handleAt(point)) {
        setCursor(Qt::SplitHCursor);
    } else {
        const bool clickable = rankAt(point) || shapes().linkAt(point, kLinkReach) || messageAt(point);
        setCursor(clickable ? Qt::PointingHandCursor : Qt::ArrowCursor);
    }
}

void TopologyView::mouseReleaseEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return;
    update();
    if (map()) {
        unsetCursor();
        return mapEditor_->release();
    }
    if (const DiagramHandle* handle = heldHandle(); handle && heldBoundary_->stop) {
        const int boundary = handle->boundary, firstLayer = heldBoundary_->stop->firstLayer;
        const bool moved = firstLayer != handle->firstLayer;
        heldBoundary_.reset();
        if (moved) Q_EMIT boundaryMoved(boundary, firstLayer);
        return;
    }
    const auto rank = rankAt(event->position());
    const bool dragged = newEdge_ && rank != newEdge_->from;
    finishEdge(rank);
    if (std::exchange(pressedOnSelection_, false) && !dragged) Q_EMIT inspectWanted();
}

void TopologyView::finishEdge(std::optional<int> to) {
    const auto edge = std::exchange(newEdge_, std::nullopt);
    unsetCursor();
    if (edge && to && *to != edge->from && std::max(*to, edge->from) < scene().workers())
        Q_EMIT linkDrawn(edge->from, *to);
}

void TopologyView::contextMenuEvent(QContextMenuEvent* event) {
    if (event->reason() == QContextMenuEvent::Keyboard) return openMenuByKey();
    if (!selectAt(event->pos())) return openActions(*this, event->globalPos());
    Q_EMIT menuWanted(event->globalPos());
}

void TopologyView::openMenuByKey() {
    if (shapes().nodes.empty()) return openActions(*this, mapToGlobal(rect().center()));
    if (!focus_.rank() && !focus_.link()) focus_.selectRank(0);
    const QRect selection = selectionRect();
    Q_EMIT menuWanted(mapToGlobal((selection.isEmpty() ? rect() : selection).center()));
}

void TopologyView::keyPressEvent(QKeyEvent* event) {
    if (isMenuKey(*event)) return openMenuByKey();
    update();
    const int key = event->key();
    if (event->modifiers() & (Qt::ControlModifier | Qt::AltModifier | Qt::MetaModifier))
        return event->ignore();
    if (key != Qt::Key_Tab) keepSection();
    if (map() && mapEditor_->takeKey(*event)) return;
    if (key == Qt::Key_A && addSite_->isVisibleTo(this)) return addSite_->click();
    if (runCanGrow_ && (key == Qt::Key_Plus || key == Qt::Key_Equal)) return addWorker_->click();
    if (scene().editable && handleEditingKey(key)) return describeForScreenReaders();
    switch (key) {
        case Qt::Key_Left:
        case Qt::Key_Right:
        case Qt::Key_Up:
        case Qt::Key_Down:
            return moveSelection(key);
        case Qt::Key_L:
            return selectNextLink();
        case Qt::Key_M:
            return selectNextMessage();
        case Qt::Key_Return:
        case Qt::Key_Enter:
            if (selectionRect().isEmpty()) return event->ignore();
            Q_EMIT inspectWanted();
            return;
        case Qt::Key_Escape:
            return event->setAccepted(std::exchange(selectedMessage_, std::nullopt).has_value() ||
                                      focus_.clear());
        default:
            QWidget::keyPressEvent(event);
    }
}

bool TopologyView::handleEditingKey(int key) {
    switch (key) {
        case Qt::Key_Plus:
        case Qt::Key_Equal:
            addWorker_->click();
            return true;
        case Qt::Key_Minus:
            removeWorker_->click();
            return true;
        case Qt::Key_Delete:
        case Qt::Key_Backspace:
            return removeSelection();
        case Qt::Key_E:
            if (drawable() && focus_.rank()) newEdge_ = {*focus_.rank()};
            return newEdge_.has_value();
        case Qt::Key_B:
            selectNextBoundary();
            return heldBoundary_.has_value();
        case Qt::Key_Left:
        case Qt::Key_Right:
            return moveBoundaryBy(key == Qt::Key_Left ? -1 : 1);
        case Qt::Key_Return:
        case Qt::Key_Enter:
        case Qt::Key_Escape: {
            const bool wasEditing = newEdge_ || heldBoundary_;
            heldBoundary_.reset();
            pressedOnSelection_ = false;
            finishEdge(key == Qt::Key_Escape ? std::nullopt : focus_.rank());
            return wasEditing;
        }
        default:
            return false;
    }
}

bool TopologyView::removeSelection() {
    if (const auto link = focus_.link(); link && drawable()) {
        focus_.selectLink({});
        Q_EMIT linkRemoved(link->from, link->to);
        return true;
    }
    if (!focus_.rank() || *focus_.rank() >= scene().workers()) return false;
    removeWorker_->click();
    return true;
}

const DiagramHandle* TopologyView::heldHandle() const {
    if (!heldBoundary_ || !scene().editable) return nullptr;
    const auto found = std::ranges::find(shapes().handles, heldBoundary_->boundary, &DiagramHandle::boundary);
    return found == shapes().handles.end() ? nullptr : &*found;
}

void TopologyView::selectNextBoundary() {
    if (shapes().handles.empty()) return;
    const DiagramHandle* held = heldHandle();
    heldBoundary_ = {
        nextInCycle(shapes().handles, [held](const DiagramHandle& one) { return &one == held; }).boundary};
}

bool TopologyView::moveBoundaryBy(int stops) {
    const DiagramHandle* handle = heldHandle();
    if (!handle) return false;
    const auto index =
        std::ranges::find(handle->stops, handle->firstLayer, &DiagramHandle::Stop::firstLayer) -
        handle->stops.begin() + stops;
    if (index >= 0 && index < std::ssize(handle->stops))
        Q_EMIT boundaryMoved(handle->boundary, handle->stops[static_cast<std::size_t>(index)].firstLayer);
    return true;
}

void TopologyView::moveSelection(int key) {
    if (shapes().nodes.empty()) return;
    if (!focus_.rank()) return focus_.selectRank(focus_.link() ? focus_.link()->from : 0);
    const QPointF direction = key == Qt::Key_Left    ? QPointF(-1, 0)
                              : key == Qt::Key_Right ? QPointF(1, 0)
                              : key == Qt::Key_Up    ? QPointF(0, -1)
                                                     : QPointF(0, 1);
    focus_.selectRank(shapes().neighbourTowards(*focus_.rank(), direction));
}

void TopologyView::selectNextLink() {
    if (shapes().links.empty()) return;
    const auto selected = focus_.link();
    const DiagramNode* node =
        shapes().nodeOf(selected ? selected->from : focus_.rank().value_or(shapes().links.front().link.from));
    if (!node) return;
    std::vector<LinkId> links;
    for (const DiagramLink& line : shapes().links) {
        if (node->holds(line.link.from))
            links.push_back(line.link);
        else if (line.twoWay && node->holds(line.link.to) && !scene().names().isServer(line.link.to))
            links.push_back({line.link.to, line.link.from});
    }
    std::ranges::sort(links);
    if (!links.empty())
        focus_.selectLink(nextInCycle(links, [selected](LinkId link) { return link == selected; }));
}

void TopologyView::selectNextMessage() {
    const auto held = messagesHeld();
    if (held.empty()) return;
    selectedMessage_ =
        nextInCycle(held, [this](const auto& one) { return one.second == selectedMessage_; }).second;
    focus_.selectLink(LinkId{selectedMessage_->from.value, selectedMessage_->to.value});
}

std::optional<Message> TopologyView::messageAt(QPointF point) {
    std::optional<Message> nearest;
    double reach = 0.6 * scene().theme.fontPixels;
    for (const auto& [position, message] : messagesHeld()) {
        const double distance = distanceBetween(position, point);
        if (distance > reach) continue;
        reach = distance;
        nearest = message;
    }
    return nearest;
}

bool TopologyView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

QString TopologyView::tipAt(QPointF point) {
    if (frame_.banner.contains(point)) return bannerText();
    if (const auto message = messageAt(point))
        return messageWords(scene().resolved(), *message, scene().names());
    if (const DiagramHandle* handle = scene().editable ? shapes().handleAt(point) : nullptr)
        return tr("%1\nDrag it, or press B and the arrow keys, to move layers between stages")
            .arg(handle->name);
    QString own = diagram_->tipAt(point);
    if (map()) return own;
    // The tooltip of a group of clients is complete.
    const DiagramNode* node = shapes().nodeAt(point);
    if (node && (own.isEmpty() || !traitsOf(scene().spec()).hasClients()))
        return describeNode(scene(), *node, own) +
               (drawable() ? tr("\nDrag to another worker to add an edge") : QString());
    if (!own.isEmpty()) return own;
    if (const DiagramLink* link = shapes().linkAt(point, kLinkReach))
        return describeLink(scene(), *link) +
               (drawable() ? tr("\nSelect it and press Delete to remove it") : QString());
    return {};
}

}  // namespace rondo::ui
