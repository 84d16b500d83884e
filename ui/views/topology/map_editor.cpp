#include "ui/views/topology/map_editor.h"

#include <QApplication>
#include <QKeyEvent>
#include <QScopedValueRollback>
#include <algorithm>
#include <cmath>

#include "engine/preview/step_preview.h"
#include "engine/settings/validate.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"

namespace rondo::ui {

MapEditor::MapEditor(const DiagramScene& scene, Focus& focus) : scene_(scene), focus_(focus) {
    connect(&focus_, &Focus::selectionChanged, this, &MapEditor::onFocusChanged);
}

void MapEditor::setDiagram(const MapDiagram* diagram) {
    diagram_ = diagram;
    if (!diagram_ || !canEdit()) cancel();
    std::erase_if(seats_, [this](int seat) { return !diagram_ || !diagram_->layout().nodeOf(seat); });
    if (site_ && (!diagram_ || !diagram_->map().boxOf(*site_))) selectSite({});
    if (seats_.empty()) onFocusChanged();
}

bool MapEditor::canEdit() const {
    return diagram_ && scene_.editable && canHaveSites(scene_.spec());
}

void MapEditor::onFocusChanged() {
    if (isSelecting_ || !diagram_) return;
    seats_.clear();
    const int seat = focus_.rank() ? diagram_->model().seatOf(*focus_.rank()) : kNone;
    if (diagram_->layout().nodeOf(seat)) seats_.insert(seat);
    if (focus_.rank() || focus_.link()) selectSite({});
    if (seats_.empty()) move_.reset();
}

void MapEditor::select(int seat, bool adds) {
    const QScopedValueRollback own(isSelecting_, true);
    if (!adds) seats_.clear();
    seats_.insert(seat);
    selectSite({});
    focus_.selectRank(seat);
    Q_EMIT changed();
}

void MapEditor::selectSite(std::optional<int> site) {
    if (site && (!diagram_ || !diagram_->map().boxOf(*site))) site.reset();
    if (site) focus_.selectRank({});
    if (std::exchange(site_, site) == site) return;
    Q_EMIT siteSelected();
    Q_EMIT changed();
}

void MapEditor::selectNextSite() {
    const auto sites = static_cast<int>(diagram_->model().sites().size()) - 1;
    if (sites > 0) selectSite((site_.value_or(-1) + 1) % sites);
}

SiteMove MapEditor::moveTo(int site) const {
    SiteMove move{.site = site};
    for (const int seat : seats_) {
        if (diagram_->model().isServer(seat))
            move.server = true;
        else if (seat < scene_.spec().workers)
            move.workers.push_back(seat);
    }
    return move;
}

bool MapEditor::movesAnything(int site) const {
    return std::ranges::any_of(seats_,
                               [&](int seat) { return diagram_->model().siteOf(seat).index != site; });
}

void MapEditor::aimAt(std::optional<int> site) {
    if (!move_) return;
    const bool isNew = std::exchange(move_->site, site) != site;
    Q_EMIT changed();
    if (!isNew || !site || !movesAnything(*site) || outcomes_.contains(*site)) return;
    const auto known = outcomes_.empty() ? std::nullopt : outcomes_.begin()->second.before;
    const auto work = [run = scene_.resolved(), move = moveTo(*site), known](const std::stop_token&) {
        const ResolvedRun moved = run.with(withMove(run.spec(), move));
        if (const Problems problems = validate(moved); !problems.empty())
            return Outcome{known, {}, QString::fromStdString(problems.front().what)};
        return Outcome{known ? known : previewStepSeconds(run), previewStepSeconds(moved), {}};
    };
    if (scene_.showsPredictions)
        predictor_.start(work, [this, target = *site](Outcome outcome) {
            outcomes_[target] = std::move(outcome);
            Q_EMIT changed();
        });
}

/// The switch comes first, and a new site last.
void MapEditor::aimAtNext(int direction) {
    const auto sites = static_cast<int>(diagram_->model().sites().size()) - 1, stops = sites + 2;
    const int now = pointsAtNewSite() ? sites : move_.value_or(Move{}).site.value_or(kNone);
    const int next = (now + 1 + direction + stops) % stops - 1;
    aimAt(next == sites ? SiteMove::kNewSite : next);
}

void MapEditor::cancel() {
    predictor_.cancel();
    outcomes_.clear();
    pressedAt_.reset();
    frame_.reset();
    if (std::exchange(move_, std::nullopt)) Q_EMIT changed();
}

void MapEditor::drop() {
    const std::optional<int> site = move_.value_or(Move{}).site;
    cancel();
    if (site && movesAnything(*site)) Q_EMIT moveWanted(moveTo(*site));
}

void MapEditor::press(const QMouseEvent& event) {
    cancel();
    pressedAt_ = event.position();
    pressedSeat_ = diagram_->seatAt(event.position());
    pressAdds_ = event.modifiers() & (Qt::ShiftModifier | Qt::ControlModifier);
    if (!pressedSeat_) return;
    if (pressAdds_ && seats_.size() > 1 && seats_.erase(*pressedSeat_) > 0) {
        pressedAt_.reset();
        return select(*seats_.begin(), true);
    }
    select(*pressedSeat_, pressAdds_ || seats_.contains(*pressedSeat_));
}

Qt::CursorShape MapEditor::drag(const QMouseEvent& event) {
    const QPointF point = event.position();
    if (!pressedAt_) {
        if (diagram_->seatAt(point)) return canEdit() ? Qt::OpenHandCursor : Qt::PointingHandCursor;
        const bool isSite =
            diagram_->siteAt(point).value_or(kNone) != kNone && scene_.spec().runOn != RunOn::Lab;
        return isSite ? Qt::PointingHandCursor : Qt::ArrowCursor;
    }
    const bool hasBegun =
        move_ || frame_ || distanceBetween(point, *pressedAt_) >= QApplication::startDragDistance();
    if (!hasBegun || !canEdit()) return Qt::ArrowCursor;
    if (!pressedSeat_) {
        frame_ = QRectF(*pressedAt_, point).normalized();
        Q_EMIT changed();
        return Qt::CrossCursor;
    }
    if (!move_) move_ = Move{};
    move_->pointer = point;
    aimAt(newSiteArea_.contains(point) ? std::optional(SiteMove::kNewSite) : diagram_->siteAt(point));
    return Qt::ClosedHandCursor;
}

void MapEditor::release() {
    const std::optional<QPointF> point = std::exchange(pressedAt_, std::nullopt);
    if (!point) return;
    if (move_) return drop();
    if (const auto frame = std::exchange(frame_, std::nullopt)) {
        if (!pressAdds_) focus_.selectRank({});
        for (const DiagramNode& node : diagram_->layout().nodes)
            if (frame->intersects(node.box)) select(node.rank, true);
        Q_EMIT changed();
        return;
    }
    if (pressAdds_) return;
    const int site = diagram_->siteAt(*point).value_or(kNone);
    if (pressedSeat_) {
        select(*pressedSeat_, false);
    } else if (site != kNone) {
        selectSite(site);
    } else {
        selectSite({});
        return focus_.selectRank({});
    }
    Q_EMIT inspectWanted();
}

bool MapEditor::takeKey(const QKeyEvent& event) {
    static const std::map<int, QPointF> kDirections{
        {Qt::Key_Left, {-1, 0}}, {Qt::Key_Right, {1, 0}}, {Qt::Key_Up, {0, -1}}, {Qt::Key_Down, {0, 1}}};
    const int key = event.key();
    const auto arrow = kDirections.find(key);
    const bool confirms = key == Qt::Key_Return || key == Qt::Key_Enter;
    if (move_) {
        if (arrow != kDirections.end()) aimAtNext(static_cast<int>(arrow->second.x() + arrow->second.y()));
        if (confirms) drop();
        if (key == Qt::Key_Escape) cancel();
    } else if (arrow != kDirections.end() && !diagram_->layout().nodes.empty()) {
        const int from = focus_.rank() ? diagram_->model().seatOf(*focus_.rank()) : kNone;
        select(diagram_->layout().neighbourTowards(from, arrow->second),
               event.modifiers() & Qt::ShiftModifier);
    } else if (key == Qt::Key_G && canEdit() && !seats_.empty()) {
        move_ = Move{};
        aimAt(diagram_->model().siteOf(*seats_.begin()).index);
    } else if (key == Qt::Key_S) {
        selectNextSite();
    } else if (site_ && key == Qt::Key_Escape) {
        selectSite({});
    } else if (site_ && (key == Qt::Key_Delete || key == Qt::Key_Backspace) && canEdit()) {
        const int site = *site_;
        selectSite({});
        Q_EMIT siteRemovalWanted(site);
    } else {
        return false;
    }
    return true;
}

QString MapEditor::subjectOfMove() const {
    const MapModel& model = diagram_->model();
    const int first = *seats_.begin();
    if (seats_.size() > 1) return tr("these %1 machines").arg(seats_.size());
    if (model.isServer(first)) return scene_.servers() > 1 ? tr("the servers") : tr("the server");
    return model.ownName(first).isEmpty() ? model.name(first).toLower() : model.name(first);
}

bool MapEditor::feedbackIsProblem() const {
    const auto outcome = move_ && move_->site ? outcomes_.find(*move_->site) : outcomes_.end();
    return outcome != outcomes_.end() && !outcome->second.problem.isEmpty();
}

QStringList MapEditor::feedback() const {
    if (!move_ || seats_.empty()) return {};
    if (!move_->site || !movesAnything(*move_->site))
        return move_->pointer
                   ? QStringList{tr("Drop on a site, on the switch, or on + Site"), tr("Drop on a site")}
                   : QStringList{tr("Choose a site with the arrow keys, and press Enter"),
                                 tr("Arrow keys, then Enter")};
    const int site = *move_->site;
    QString place = site == kNone ? tr("on the switch") : tr("in a new site");
    if (site >= 0)
        place = tr("in %1").arg(diagram_->model().sites().at(static_cast<std::size_t>(site) + 1).name);
    const auto found = outcomes_.find(site);
    const Outcome outcome = found == outcomes_.end() ? Outcome{} : found->second;
    if (const QString& problem = outcome.problem; !problem.isEmpty())
        return {problem.left(1).toUpper() + problem.mid(1),
                problem.left(1).toUpper() + problem.section(u';', 0, 0).mid(1),
                tr("The settings would not allow this")};
    if (!outcome.before || !outcome.after) return {tr("Put %1 %2").arg(subjectOfMove(), place), place};
    const QString before = durationText(*outcome.before), after = durationText(*outcome.after);
    const QString step = diagram_->model().hasClients() ? tr("round") : tr("step");
    if (before == after)
        return {tr("With %1 %2, a %3 still takes %4.").arg(subjectOfMove(), place, step, after),
                tr("A %1 still takes %2.").arg(step, after)};
    return {tr("With %1 %2, a %3 takes %4 instead of %5.").arg(subjectOfMove(), place, step, after, before),
            tr("A %1 takes %2 instead of %3.").arg(step, after, before),
            tr("%1 instead of %2").arg(after, before)};
}

void MapEditor::paint(QPainter& painter) const {
    if (!diagram_) return;
    const Theme& theme = scene_.theme;
    const MapLayout& map = diagram_->map();
    const auto outlineSite = [&](int site, const QColor& colour) {
        if (const MapLayout::Box* box = map.boxOf(site))
            paintRoundedBox(painter, box->box, kControlRadius, {}, colour, 2);
        if (site == kNone)
            paintRoundedBox(painter, map.switchBox.adjusted(-3, -3, 3, 3), kControlRadius, {}, colour, 2);
    };
    if (site_) outlineSite(*site_, theme.accent);
    for (const int seat : seats_)
        if (const DiagramNode* node = diagram_->layout().nodeOf(seat)) outlineNode(painter, *node, theme);
    if (frame_) paintRoundedBox(painter, *frame_, 2, faded(theme.accent, 30), theme.accent);
    if (!move_ || seats_.empty()) return;
    const QColor colour = feedbackIsProblem() ? theme.fault : theme.good;
    if (move_->site && movesAnything(*move_->site)) outlineSite(*move_->site, colour);
    if (!move_->pointer) return;
    const double size = 1.5 * scene_.unit();
    const DiagramNode ghost{.box = boxAround(*move_->pointer, size, size)};
    constexpr int kMaxTrails = 8;
    for (int trails = 0; const int seat : seats_)
        if (const DiagramNode* node = diagram_->layout().nodeOf(seat); node && ++trails <= kMaxTrails)
            paintArrow(painter, DiagramLink::between({}, *node, ghost),
                       {.colour = colour, .head = false, .dashed = true});
    paintRoundedBox(painter, ghost.box, size / 2, theme.panel, colour, 2);
    const int first = *seats_.begin();
    QString text = diagram_->model().isServer(first) ? tr("S") : QString::number(first);
    if (seats_.size() > 1) text = tr("×%1").arg(seats_.size());
    paintNodeText(painter, scene_, ghost.box, {text}, TextStyle::Caption, theme.text);
}

}  // namespace rondo::ui
