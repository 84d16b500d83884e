// TimelineView: mouse, keys, selection and tool tips.
#include <QContextMenuEvent>
#include <QGuiApplication>
#include <QHelpEvent>
#include <QKeyEvent>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "ui/kit/controls.h"
#include "ui/run/store/step_history.h"
#include "ui/views/timeline/pass_chains.h"
#include "ui/views/timeline/shown_ranks.h"
#include "ui/views/timeline/timeline_view.h"

namespace rondo::ui {

namespace {

constexpr double kMinSelectedWidth = 8;  ///< pixels; a narrower span is enlarged when the keys select it

}  // namespace

void TimelineView::wheelEvent(QWheelEvent* event) {
    const QPoint turn = event->angleDelta();
    event->accept();
    if (std::abs(turn.x()) > std::abs(turn.y()) || event->modifiers() & Qt::ShiftModifier)
        moveTo(scene_.window.panned(-(turn.x() + turn.y()) / 120.0 * 0.1 * scene_.window.length()));
    else
        moveTo(
            scene_.window.zoomed(std::pow(1.25, turn.y() / 120.0), scene_.secondsAt(event->position().x())));
}

void TimelineView::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton && event->button() != Qt::MiddleButton) return;
    pressed_ = dragged_ = event->pos();
    windowPressed_ = scene_.window;
    if (head_.overview().contains(event->pos())) {
        drag_ = Drag::Overview;
        moveOverviewTo(event->pos().x());
    } else {
        const bool isPlainClick = event->button() == Qt::LeftButton && event->modifiers() == Qt::NoModifier;
        pressedPass_ = isPlainClick ? gripAt(event->pos()) : std::nullopt;
        drag_ = event->modifiers() & Qt::ShiftModifier ? Drag::Area : Drag::Pan;
    }
}

void TimelineView::mouseMoveEvent(QMouseEvent* event) {
    const QPoint moved = event->pos() - pressed_;
    dragged_ = event->pos();
    switch (drag_) {
        case Drag::None:
            hoverAt(event->pos());
            break;
        case Drag::Pan:
            if (moved.manhattanLength() < 4 && scene_.window == windowPressed_) break;
            if (pressedPass_) {
                drag_ = Drag::Pass;
                grip_ = pressedPass_;
                return dragPass(event->pos());
            }
            setCursor(Qt::ClosedHandCursor);
            moveTo(windowPressed_.panned(-moved.x() * windowPressed_.length() / scene_.lanes().width()));
            break;
        case Drag::Pass:
            dragPass(event->pos());
            break;
        case Drag::Area:
            update();
            break;
        case Drag::Overview:
            moveOverviewTo(event->pos().x());
            break;
    }
}

void TimelineView::hoverAt(QPoint point) {
    const bool onControl = head_.link().contains(point) || head_.overview().contains(point);
    setCursor(onControl ? Qt::PointingHandCursor : Qt::ArrowCursor);
    if (gripAt(point)) setCursor(Qt::OpenHandCursor);
    const bool inTime =
        scene_.lanes().contains(point) || scene_.links().contains(point) || scene_.ruler().contains(point);
    if (inTime && run_.hasRun() && !scene_.predicted)
        focus_.setCursor(std::clamp(scene_.secondsAt(point.x()), 0.0, scene_.end()));
    else
        focus_.setCursor({});
}

void TimelineView::moveOverviewTo(int x) {
    const QRectF overview = head_.overview();
    if (overview.isEmpty()) return;
    const double at = (x - overview.left()) / overview.width() * scene_.end();
    moveTo({at - scene_.window.length() / 2, at + scene_.window.length() / 2});
}

void TimelineView::mouseReleaseEvent(QMouseEvent* event) {
    const Drag ended = drag_;
    drag_ = Drag::None;
    unsetCursor();
    const bool still = (event->pos() - pressed_).manhattanLength() < 4;
    if (ended == Drag::Pan && still) {
        clickAt(event->pos());
    } else if (ended == Drag::Pass) {
        dropPass();
    } else if (ended == Drag::Area) {
        // A click with Shift removes the area.
        selectArea(still ? std::nullopt : area_.between(pressed_.x(), event->pos().x()));
        update();
    }
}

void TimelineView::clickAt(QPoint point) {
    if (head_.link().contains(point)) return scene_.following ? zoomToAll() : follow();
    if (scene_.ruler().contains(point)) {
        const auto& steps = scene_.store->steps();
        const auto index = stepIndexAt(steps, scene_.secondsAt(point.x()));
        if (index && !scene_.predicted) showStep(steps[*index].step);
        return;
    }
    if (point.y() < scene_.lanes().top()) return;
    if (const auto link = scene_.trackAt(point.y()); link && point.x() < scene_.gutter) {
        std::erase(addedLinks_, *link);
        return layoutLanes();
    }
    if (scene_.trackAt(point.y()) && !scene_.predicted) {
        Q_EMIT bandwidthPlotWanted();
        return;
    }
    const LaneRow* row = scene_.rowAt(point.y());
    const LaneSpan* span = spanAtPoint(scene_, point);
    if (span) return select({row->rank, row->lane, *span});
    const SpanLane* lane = row && stages().isStage(row->rank) ? scene_.laneOf(*row) : nullptr;
    if (lane && row->lane == Lane::Compute && scene_.lanes().contains(point) &&
        scene_.partAt(point.y()) == RowPart::Lane)
        if (const auto gap = gapAt(*lane, nsOf(scene_.secondsAt(point.x() + 0.5)))) return select(*gap);
    choose({});
    if (row)
        focus_.selectRank(row->rank);
    else
        focus_.clear();
}

void TimelineView::mouseDoubleClickEvent(QMouseEvent* event) {
    const LaneSpan* span = spanAtPoint(scene_, event->pos());
    if (!span) return;
    const double begin = static_cast<double>(span->begin) * 1e-9, end = static_cast<double>(span->end) * 1e-9;
    const double margin = std::max((end - begin) * 0.25, TimeWindow::kShortest);
    moveTo({begin - margin, end + margin});
}

void TimelineView::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

void TimelineView::contextMenuEvent(QContextMenuEvent* event) {
    if (event->reason() == QContextMenuEvent::Keyboard) return openMenuByKey();
    const LaneRow* row = scene_.rowAt(event->pos().y());
    if (!row) return openActions(*this, event->globalPos());
    focus_.selectRank(row->rank);
    Q_EMIT menuWanted(event->globalPos());
}

void TimelineView::openMenuByKey() {
    if (scene_.layout.rows.empty()) return openActions(*this, mapToGlobal(rect().center()));
    if (!focus_.rank()) focus_.selectRank(scene_.layout.rows.front().rank);
    const QRect lanes = scene_.lanes();
    const RankBand* band = scene_.layout.bandOf(*focus_.rank());
    Q_EMIT menuWanted(mapToGlobal(lanes.topLeft() + QPoint(0, band ? band->top + band->height : 0)));
}

void TimelineView::keyPressEvent(QKeyEvent* event) {
    if (isMenuKey(*event)) return openMenuByKey();
    if (drag_ == Drag::Pass) {
        if (event->key() != Qt::Key_Escape) return;
        drag_ = Drag::None;
        move_ = {};
        return dropPass();
    }
    const bool isSideways = event->key() == Qt::Key_Left || event->key() == Qt::Key_Right;
    if (isSideways && event->modifiers() & Qt::AltModifier &&
        moveChosenPass(event->key() == Qt::Key_Left ? -1 : 1))
        return;
    // A bracket may take AltGr, which some platforms report as Ctrl and Alt.
    const bool bracket = event->key() == Qt::Key_BracketLeft || event->key() == Qt::Key_BracketRight;
    const bool plain =
        bracket || !(event->modifiers() & (Qt::ControlModifier | Qt::AltModifier | Qt::MetaModifier));
    if (!plain) {
        QWidget::keyPressEvent(event);
        return;
    }
    const int key = keyByPlace(QGuiApplication::platformName(), event->nativeScanCode(), event->key());
    if (key == Qt::Key_Escape)
        event->setAccepted(clearSelection());
    else if (actOnKey(key))
        event->accept();
    else
        QWidget::keyPressEvent(event);
}

bool TimelineView::actOnKey(int key) {
    const double middle = focus_.cursor().value_or((scene_.window.begin + scene_.window.end) / 2);
    switch (key) {
        case Qt::Key_W:
        case Qt::Key_Plus:
            moveTo(scene_.window.zoomed(1.4, middle));
            break;
        case Qt::Key_S:
        case Qt::Key_Minus:
            moveTo(scene_.window.zoomed(1 / 1.4, middle));
            break;
        case Qt::Key_A:
        case Qt::Key_Left:
            moveTo(scene_.window.panned(-0.2 * scene_.window.length()));
            break;
        case Qt::Key_D:
        case Qt::Key_Right:
            moveTo(scene_.window.panned(0.2 * scene_.window.length()));
            break;
        case Qt::Key_F:
            // The selected area, and when that is visible already everything.
            if (area_.window() && scene_.window != area_.window()->within(scene_.end()))
                moveTo(*area_.window());
            else
                zoomToAll();
            break;
        case Qt::Key_Period:
            goBy(1);
            break;
        case Qt::Key_Comma:
            goBy(-1);
            break;
        case Qt::Key_BracketRight:
            goAlongMessage(true);
            break;
        case Qt::Key_BracketLeft:
            goAlongMessage(false);
            break;
        case Qt::Key_Home:
            moveTo({0, scene_.window.length()});
            break;
        case Qt::Key_End:
            follow();
            break;
        case Qt::Key_Up:
        case Qt::Key_Down:
            selectRankBy(key == Qt::Key_Up ? -1 : 1);
            break;
        case Qt::Key_PageUp:
        case Qt::Key_PageDown:
            selectRankBy(key == Qt::Key_PageUp ? -10 : 10);
            break;
        default:
            return false;
    }
    return true;
}

void TimelineView::selectArea(std::optional<TimeWindow> area) {
    if (area == area_.window()) return;
    area_.select(area);
    update();
}

void TimelineView::choose(std::optional<PlacedSpan> span) {
    if (!remark_.wordings.isEmpty()) say({});
    if (!span && !chosen_.span()) return;
    chosen_.choose(span);
    update();
}

void TimelineView::goTo(const PlacedSpan& span) {
    const double begin = static_cast<double>(span.span.begin) * 1e-9,
                 end = static_cast<double>(span.span.end) * 1e-9, middle = (begin + end) / 2;
    const double width = scene_.lanes().width();
    if ((end - begin) / scene_.window.length() * width < kMinSelectedWidth) {
        const double half = std::max(end - begin, TimeWindow::kShortest) * width / (4 * kMinSelectedWidth);
        moveTo({middle - half, middle + half});
    } else if (begin < scene_.window.begin || end > scene_.window.end) {
        const double half = std::max(scene_.window.length(), (end - begin) * 1.1) / 2;
        moveTo({middle - half, middle + half});
    }
    select(span);
}

void TimelineView::select(const PlacedSpan& span) {
    focus_.selectRank(span.rank);
    if (span.span.step != kNone && !scene_.predicted) focus_.selectStep(span.span.step);
    choose(span);
}

void TimelineView::selectRankBy(int by) {
    const std::vector<int> ranks = ranksWithSpans(*scene_.store);
    if (ranks.empty()) return;
    const std::ptrdiff_t index =
        focus_.rank() ? std::ranges::lower_bound(ranks, *focus_.rank()) - ranks.begin() + by : 0;
    choose({});
    focus_.selectRank(
        ranks[static_cast<std::size_t>(std::clamp<std::ptrdiff_t>(index, 0, std::ssize(ranks) - 1))]);
}

void TimelineView::showStep(int step) {
    const auto& steps = scene_.store->steps();
    const auto index = indexOfStep(steps, step);
    if (!index) return;
    focus_.selectStep(step);
    const double begin = beginOf(steps, *index), end = steps[*index].seconds;
    const double margin = std::max((end - begin) * 0.08, TimeWindow::kShortest);
    if (end - begin > scene_.window.length() || scene_.window.length() > 3 * (end - begin)) {
        moveTo({begin - margin, end + margin});
    } else if (begin < scene_.window.begin || end > scene_.window.end) {
        const double middle = (begin + end) / 2;
        moveTo({middle - scene_.window.length() / 2, middle + scene_.window.length() / 2});
    }
}

void TimelineView::stepBy(int by) {
    const auto& steps = scene_.store->steps();
    if (steps.empty() || scene_.predicted) return;
    std::optional<std::size_t> here;
    if (focus_.step()) here = indexOfStep(steps, *focus_.step());
    if (!here) {
        here = stepIndexAt(steps, (scene_.window.begin + scene_.window.end) / 2);
        by = 0;  // the first key press selects the present step
    }
    const auto last = static_cast<std::ptrdiff_t>(steps.size()) - 1;
    const auto index = std::clamp<std::ptrdiff_t>(static_cast<std::ptrdiff_t>(*here) + by, 0, last);
    showStep(steps[static_cast<std::size_t>(index)].step);
}

void TimelineView::goBy(int by) {
    // A prediction has no steps to go through.
    const SpanLane* lane = laneOf(*scene_.store, focus_.rank().value_or(0), Lane::Compute);
    if (!chosen_.span() && scene_.predicted && lane && !lane->spans().empty())
        return goTo({lane->rank(), Lane::Compute, by > 0 ? lane->spans().front() : lane->spans().back()});
    if (!chosen_.span()) return stepBy(by);
    if (const auto next = neighbourOf(*scene_.store, *chosen_.span(), by)) goTo(*next);
}

void TimelineView::goAlongMessage(bool forth) {
    if (const auto other = chosen_.alongMessage(forth)) goTo(*other);
}

bool TimelineView::clearSelection() {
    const bool had = area_.window() || chosen_.span();
    selectArea({});
    choose({});
    return focus_.clear() || had;
}

bool TimelineView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const QString fault = faultTipAt(scene_, help->pos()), what = tipAt(help->pos());
    const QString tip =
        fault.isEmpty() || what.isEmpty() ? fault + what : what + QStringLiteral("\n\n") + fault;
    tipShown_ = !tip.isEmpty();
    QToolTip::showText(help->globalPos(), plainTip(tip), this);
    return true;
}

QString TimelineView::tipAt(QPoint point) const {
    if (const auto link = scene_.trackAt(point.y())) return linkTrackTipAt(scene_, *link, point.x());
    return point.y() < scene_.lanes().top() ? head_.tipAt(point) : timelineTipAt(scene_, stages_, point);
}

}  // namespace rondo::ui
