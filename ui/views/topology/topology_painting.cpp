// TopologyView: the layers of a frame.
#include <QPaintEvent>
#include <QToolButton>
#include <algorithm>

#include "ui/kit/strokes.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/held_messages.h"
#include "ui/views/topology/map_editor.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr int kMaxPaintedMessages = 256;

}  // namespace

void TopologyView::paintEvent(QPaintEvent* event) {
    const Theme& theme = scene().theme;
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    LabelPlacer labels;
    if (takesPixels(painter, *this)) {
        const double ratio = devicePixelRatioF();
        if (background_.isNull() || background_.devicePixelRatio() != ratio) {
            background_ = QPixmap(size() * ratio);
            background_.setDevicePixelRatio(ratio);
            background_.fill(theme.panel);
            QPainter cache(&background_);
            cache.setRenderHint(QPainter::Antialiasing);
            backgroundLabels_ = paintBackground(cache);
        }
        painter.drawPixmap(0, 0, background_);
        labels = backgroundLabels_;
    } else {
        painter.fillRect(rect(), theme.panel);
        labels = paintBackground(painter);
    }
    painter.save();
    diagram_->paintLive(painter, labels);
    painter.restore();
    paintSelection(painter);
    paintMessages(painter, labels);
    paintEditing(painter);
    paintCaptions(painter, event->rect());
    mapEditor_->paint(painter);
    if (hasFocus()) paintFocusFrame(painter, rect(), theme);
}

QRect TopologyView::pictureRows() const {
    const int gap = scene().theme.space(1);
    return QRectF(0, frame_.picture.top() - gap, width(), frame_.picture.height() + 2 * gap).toRect();
}

/// Most frames repaint only the picture. Its captions follow with the next frame if they have changed.
void TopologyView::paintCaptions(QPainter& painter, const QRect& dirty) {
    const Theme& theme = scene().theme;
    const DiagramBanner verdict = banner();
    const std::pair captions(DiagramFrame::captions(scene(), *diagram_) + verdict.wordings,
                             scene().showsMoment());
    if (std::exchange(captions_, captions) != captions && dirty != rect()) update();
    if (pictureRows().contains(dirty)) return;
    frame_.paintHeading(painter, scene(), *diagram_, !title_);
    frame_.paintBanner(painter, theme, verdict);
    DiagramFrame rest = frame_;
    if (!note().isEmpty()) {
        paintNote(painter);
        if (!mapEditor_->feedback().isEmpty() || rest.key == rest.legend) return;
        rest.legend = {};
    }
    rest.paintFooter(painter, scene(), *diagram_, hint(), !addWorker_->isHidden());
}

void TopologyView::paintNote(QPainter& painter) const {
    const QStringList wordings = note();
    if (wordings.isEmpty()) return;
    const Theme& theme = scene().theme;
    const bool isMove = !mapEditor_->feedback().isEmpty(), isProblem = mapEditor_->feedbackIsProblem();
    QRectF row = isMove ? frame_.legend | frame_.key : frame_.legend;
    if (!addWorker_->isHidden() && row.intersects(frame_.buttons))
        row.setRight(frame_.buttons.left() - theme.space(1));
    QColor ground = isMove || ringEntersEachSiteOnce(scene().spec()) ? mixed(theme.panel, theme.good, 0.15)
                                                                     : theme.accentSoft;
    if (isProblem) ground = theme.faultSoft;
    paintRoundedBox(painter, row, kControlRadius, ground);
    painter.setFont(row.height() > QFontMetricsF(titleFont(theme)).height() && isMove ? titleFont(theme)
                                                                                      : captionFont(theme));
    painter.setPen(isProblem ? theme.faultText : theme.text);
    paintFittingText(painter, row.adjusted(4, 0, -4, 0), wordings);
}

LabelPlacer TopologyView::paintBackground(QPainter& painter) const {
    LabelPlacer labels(frame_.picture.adjusted(-2, -2, 2, 2));
    for (const DiagramNode& node : shapes().nodes) labels.reserve(node.box);
    painter.save();
    diagram_->paintStatic(painter, labels);
    painter.restore();
    return labels;
}

void TopologyView::paintSelection(QPainter& painter) const {
    const Theme& theme = scene().theme;
    if (map()) return;  // its editor marks the selection
    if (const DiagramNode* node = focus_.rank() ? shapes().nodeOf(*focus_.rank()) : nullptr)
        outlineNode(painter, *node, theme);
    const auto selected = focus_.link();
    if (!selected || !shapes().linkOf(*selected)) return;
    // An edit changes a machine's link or the uplinks, and with them every arrow that uses those. A fault
    // during a run concerns the one arrow.
    const bool ofUplinks =
        scene().crossesRacks(*selected) && std::max(selected->from, selected->to) < scene().workers();
    const int owner = machineBehind(*selected, scene().links(), scene().workers());
    const bool marksAll = scene().editable && selected->from != selected->to;
    if (const DiagramNode* node = marksAll && !ofUplinks ? shapes().nodeOf(owner) : nullptr)
        outlineNode(painter, *node, theme);
    // Translucent, so that the links keep the colour of their load or fault.
    painter.setPen(QPen(faded(theme.accent, 85), theme.space(3), Qt::SolidLine, Qt::RoundCap));
    painter.setBrush(Qt::NoBrush);
    for (const DiagramLink& arrow : shapes().links) {
        const bool changes =
            ofUplinks ? scene().crossesRacks(arrow.link) : arrow.link.from == owner || arrow.link.to == owner;
        if (arrow.carries(*selected) || (marksAll && changes)) painter.drawPolyline(arrow.polyline());
    }
}

void TopologyView::paintMessages(QPainter& painter, LabelPlacer& labels) {
    const Theme& theme = scene().theme;
    std::optional<QPointF> selected;
    const std::vector<TravellingMessage> travelling = diagram_->travellingMessages();
    const bool hasTrails = focus_.cursor() && travelling.size() <= kMaxHeldMessages;
    if (focus_.cursor())
        paintHeldMessages(painter, labels, theme, heldMessagesOf(*diagram_, scene(), travelling));
    int painted = 0;
    for (const TravellingMessage& one : travelling) {
        const auto point = diagram_->pointOn({one.message.from.value, one.message.to.value}, one.progress);
        if (!point) continue;
        if (one.message == selectedMessage_) selected = point;
        if (!hasTrails && !labels.hasLabelAt(*point) && ++painted <= kMaxPaintedMessages)
            paintMessageDot(painter, *point, one.colour.isValid() ? one.colour : theme.communication, theme);
    }
    if (!selected) return selectedMessage_.reset();  // it has arrived, or a later step has replaced it
    const DiagramNode ring{.box = boxAround(*selected, theme.fontPixels, theme.fontPixels)};
    outlineNode(painter, ring, theme);
    // The user has asked for this label, so it may cover others if there is no free place.
    const QString text = namedMessage();
    const DiagramLabel label{
        .wordings = {text, QString(text).replace(QStringLiteral(", "), QStringLiteral("\n"))},
        .anchor = ring.box.adjusted(-4, -4, 4, 4),
        .tone = LabelTone::Pill};
    if (!labels.paint(painter, theme, label)) LabelPlacer(frame_.picture).paint(painter, theme, label);
}

void TopologyView::paintEditing(QPainter& painter) const {
    const Theme& theme = scene().theme;
    if (const DiagramHandle* handle = heldHandle()) {
        painter.setPen(QPen(theme.accent, 2));
        painter.setBrush(faded(theme.accent, 60));
        painter.drawRoundedRect(heldBoundary_->stop ? heldBoundary_->stop->box : handle->box, 4, 4);
    }
    const DiagramNode* from = newEdge_ ? shapes().nodeOf(newEdge_->from) : nullptr;
    if (!from) return;
    const DiagramNode* to = newEdge_->pointer ? shapes().nodeAt(*newEdge_->pointer)
                                              : shapes().nodeOf(focus_.rank().value_or(from->rank));
    if (to == from) return;
    const DiagramNode end =
        to ? *to : DiagramNode{.box = boxAround(newEdge_->pointer.value_or(QPointF()), 1, 1)};
    paintArrow(painter, DiagramLink::between({}, *from, end),
               {.colour = theme.accent, .width = 2.5, .head = false, .dashed = true});
    if (to) outlineNode(painter, *to, theme);
}

QStringList TopologyView::hint() const {
    if (!invites_) return {};
    if (mapEditor_->canEdit())
        return {tr("Drag a machine to a site, or click one to change it"), tr("Drag or click to edit")};
    if (map()) return {};
    if (!scene().editable)
        return scene().hasRun() && !scene().run().over()
                   ? QStringList{tr("Click a worker or a link to inject a fault")}
                   : QStringList();
    return {tr("Click a worker or a link to change it"), tr("Click to edit")};
}

}  // namespace rondo::ui
