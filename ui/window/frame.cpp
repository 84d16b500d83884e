#include "ui/window/frame.h"

#include <QBoxLayout>
#include <QMenu>
#include <QStackedWidget>
#include <QTabBar>
#include <algorithm>
#include <utility>

#include "ui/kit/tab_stops.h"
#include "ui/pages/course/side_pane.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/notice_overlay.h"
#include "ui/pages/top_bar.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

Frame::Frame(Parts parts)
    : parts_(std::move(parts)),
      side_(new QWidget(this)),
      stack_(new QStackedWidget(this)),
      notices_(new NoticeOverlay(*this, *parts_.messages)) {
    setObjectName(QStringLiteral("centre"));
    setAttribute(Qt::WA_StyledBackground);
    auto* side = new QHBoxLayout(side_);
    auto* below = new QHBoxLayout;
    auto* column = new QVBoxLayout(this);
    for (QBoxLayout* box : std::initializer_list<QBoxLayout*>{side, below, column}) {
        box->setContentsMargins(0, 0, 0, 0);
        box->setSpacing(0);
    }
    for (SidePane* pane : parts_.sidePanes) {
        side->addWidget(pane);
        connect(pane, &SidePane::rebuilt, this, &Frame::orderTabStops);
    }
    below->addWidget(side_);
    below->addWidget(stack_, 1);
    column->addWidget(parts_.bar);
    column->addWidget(parts_.strip);
    column->addLayout(below, 1);
    // The pages' own minimum sizes would add up to a window that is too large for a small screen.
    stack_->setMinimumSize(640, 420);
    parts_.bar->setMinimumWidth(900);
    stack_->addWidget(parts_.lab);
    pages_[static_cast<std::size_t>(Place::Lab)].widget = parts_.lab;
    connect(parts_.bar, &TopBar::placeChosen, this, &Frame::showPlace);
    connect(parts_.lab, &LabPage::rebuilt, this, &Frame::orderTabStops);
    orderTabStops();
}

void Frame::setPage(Place place, std::function<QWidget*()> make) {
    pages_[static_cast<std::size_t>(place)].make = std::move(make);
}

void Frame::setLesson(QWidget* page) {
    lesson_ = page;
    if (page) stack_->addWidget(page);
    if (place_ == Place::Course) showPage();
}

void Frame::showPlace(Place place) {
    if (std::exchange(place_, place) == place) return;
    showPage();
    Q_EMIT placeChanged(place);
}

void Frame::showPage() {
    const bool lesson = place_ == Place::Course && lesson_;
    LazyWidget& page = pages_[static_cast<std::size_t>(place_)];
    if (!lesson && !page.widget) page.widget = page.make();
    QWidget* shown = lesson ? lesson_.data() : page.widget;
    if (stack_->indexOf(shown) < 0) stack_->addWidget(shown);
    parts_.bar->setPlace(place_, lesson);
    side_->setVisible(showsRun(place_));
    stack_->setCurrentWidget(shown);
}

bool Frame::hasSidePane() const {
    return !std::ranges::all_of(parts_.sidePanes, &QWidget::isHidden);
}

void Frame::fillMenu(QMenu& menu) {
    for (int i = 0; i <= static_cast<int>(Place::Runs); ++i) {
        const auto place = static_cast<Place>(i);
        QAction* entry = menu.addAction(TopBar::nameOf(place), this, [this, place] { showPlace(place); });
        QList<QKeySequence> keys{QKeyCombination(Qt::AltModifier, static_cast<Qt::Key>(Qt::Key_1 + i))};
        if (place == Place::Home) keys << QKeySequence(Qt::CTRL | Qt::Key_Home);
        entry->setShortcuts(keys);
    }
}

/// Tab follows the reading order. The other places come after the Lab, in the order of their widgets.
void Frame::orderTabStops() {
    std::vector<QWidget*> stops;
    for (QWidget* part : std::initializer_list<QWidget*>{parts_.bar, parts_.strip, parts_.messages, side_})
        addTabStops(part, stops);
    for (QWidget* stop : parts_.lab->tabStops()) stops.push_back(stop);
    for (std::size_t i = 1; i < stops.size(); ++i) setTabOrder(stops[i - 1], stops[i]);
}

/// Qt also stops at containers that have a focus proxy. That traps the Tab key if the proxy is hidden or
/// comes earlier in the order, so only widgets that take the focus themselves count here.
bool Frame::focusNextPrevChild(bool next) {
    QWidget* const from = window()->focusWidget();
    if (!from) return QWidget::focusNextPrevChild(next);
    const auto after = [next](QWidget* one) {
        return next ? one->nextInFocusChain() : one->previousInFocusChain();
    };
    for (QWidget* one = after(from); one != from; one = after(one)) {
        if (!takesTab(*one) || !one->isVisible() || !one->isEnabled() || one->window() != window()) continue;
        window()->setAttribute(Qt::WA_KeyboardFocusChange);
        one->setFocus(next ? Qt::TabFocusReason : Qt::BacktabFocusReason);
        return true;
    }
    return false;
}

void Frame::paintEvent(QPaintEvent* event) {
    QWidget::paintEvent(event);
    if (!std::exchange(painted_, true)) Q_EMIT painted();
}

}  // namespace rondo::ui
