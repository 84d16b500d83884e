#include "ui/window/panes.h"

#include <QDataStream>
#include <QScreen>
#include <QSplitter>
#include <QTabBar>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/lessons/side_pane.h"
#include "ui/panels/guess_panel.h"
#include "ui/setup/setup_form.h"
#include "ui/window/top_bar.h"

namespace rondo::ui {

namespace {

constexpr int kLeastCharts = 328;
constexpr QSize kUsualFrame{8, 36};  ///< of the window frame on most desktops
constexpr double kEnlarged = 0.72;   ///< of the height, for the lower panels
constexpr double kProjected = 0.64;  ///< of the height, for the curves: half of the screen with all bars
/// Of the splitters' sizes in the session.
constexpr std::array kSizeKeys{"sides", "panes", "rows", "charts"};

/// Widths of form, topology and charts from sessions of earlier versions, which had one splitter for all
/// three (QSplitter::saveState).
QList<int> columnsOfBefore(const QByteArray& state) {
    QDataStream stream(state);
    qint32 mark = 0, version = 0;
    QList<int> widths;
    stream >> mark >> version >> widths;
    return stream.status() == QDataStream::Ok ? widths : QList<int>();
}

void addTabStops(QWidget* widget, std::vector<QWidget*>& order) {
    if (widget->focusPolicy() & Qt::TabFocus && !widget->focusProxy()) order.push_back(widget);
    for (QObject* child : widget->children()) {
        auto* inner = qobject_cast<QWidget*>(child);
        if (inner && !inner->isWindow()) addTabStops(inner, order);
    }
}

QSplitter* split(Qt::Orientation orientation, const std::vector<QWidget*>& parts,
                 const std::vector<int>& stretch) {
    auto* made = new QSplitter(orientation);
    for (QWidget* part : parts) made->addWidget(part);
    for (std::size_t i = 0; i < stretch.size(); ++i) made->setStretchFactor(static_cast<int>(i), stretch[i]);
    made->setChildrenCollapsible(false);
    return made;
}

QVBoxLayout* columnIn(QWidget* widget, int top = 0, int spacing = 0) {
    auto* column = new QVBoxLayout(widget);
    column->setContentsMargins(0, top, 0, 0);
    column->setSpacing(spacing);
    return column;
}

/// Gives tabs the background of a panel, because their bar is transparent.
QWidget* withBackground(QWidget* inner) {
    auto* frame = new QWidget;
    frame->setObjectName(QStringLiteral("sidePanel"));
    frame->setAttribute(Qt::WA_StyledBackground);
    columnIn(frame)->addWidget(inner);
    return frame;
}

}  // namespace

Panes::Panes(Parts parts, Session& session)
    : parts_(std::move(parts)),
      session_(session),
      sideShown_(tr("&Settings")),
      chartsShown_(tr("&Charts below the curves")) {
    setObjectName(QStringLiteral("centre"));
    setAttribute(Qt::WA_StyledBackground);
    side_ = makeSide();
    places_ = {{PanelPlace::Picture, parts_.panels->at(PanelPlace::Picture)},
               {PanelPlace::Curves, parts_.panels->at(PanelPlace::Curves)},
               {PanelPlace::Charts, withBackground(parts_.panels->tabs(PanelPlace::Charts))},
               {PanelPlace::Lower, withBackground(parts_.panels->tabs(PanelPlace::Lower))}};
    for (const PanelPlace place : {PanelPlace::Charts, PanelPlace::Lower})
        parts_.panels->tabs(place)->tabBar()->installEventFilter(this);
    for (const PanelPlace place : {PanelPlace::Picture, PanelPlace::Curves}) {
        places_[place]->installEventFilter(this);
        for (QWidget* inner : places_[place]->findChildren<QWidget*>()) inner->installEventFilter(this);
    }
    charts_ = split(Qt::Vertical, {places_[PanelPlace::Curves], places_[PanelPlace::Charts]}, {1, 1});
    charts_->setMinimumWidth(kLeastCharts);  // with a large font their plots ask for more
    panes_ = split(Qt::Horizontal, {parts_.panels->at(PanelPlace::Picture), charts_}, {3, 2});
    auto* stage = new QWidget;
    auto* column = columnIn(stage);
    for (QWidget* one : parts_.abovePicture) column->addWidget(one);
    column->addWidget(panes_, 1);
    columns_ = split(Qt::Horizontal, {side_, stage}, {0, 1});
    rows_ = split(Qt::Vertical, {columns_, places_[PanelPlace::Lower]}, {3, 1});
    splitters_ = {columns_, panes_, rows_, charts_};
    for (QAction* shown : {&sideShown_, &chartsShown_}) {
        shown->setCheckable(true);
        shown->setChecked(true);
        connect(shown, &QAction::toggled, this, &Panes::showParts);
    }
    column = columnIn(this);
    column->addWidget(parts_.bar);
    auto* below = new QHBoxLayout;
    below->setSpacing(0);
    for (SidePane* pane : parts_.beside) {
        below->addWidget(pane);
        connect(pane, &SidePane::rebuilt, this, &Panes::orderTab);
    }
    below->addWidget(rows_, 1);
    column->addLayout(below, 1);
    connect(parts_.panels->tabs(PanelPlace::Charts), &QTabWidget::currentChanged, this,
            [this](int index) { session_.keep("tab", index); });
    connect(parts_.form, &SetupForm::rebuilt, this, &Panes::orderTab);
    orderTab();
}

QWidget* Panes::makeSide() {
    auto* side = new QWidget;
    side->setObjectName(QStringLiteral("sidePanel"));
    side->setAttribute(Qt::WA_StyledBackground);
    auto* column = columnIn(side, 8, 4);
    auto* margin = new QVBoxLayout;
    margin->setContentsMargins(10, 0, 10, 2);
    margin->addWidget(parts_.guess);
    column->addLayout(margin);
    column->addWidget(parts_.form, 1);
    for (QWidget* one : parts_.belowForm) {
        one->setContentsMargins(12, 0, 10, 0);
        column->addWidget(one);
    }
    return side;
}

/// Tab follows the eye: transport, messages, guess, settings, picture, charts, lower panels. Only widgets
/// that take the focus themselves count: ordering what contains them has no effect.
void Panes::orderTab() {
    std::vector<QWidget*> order;
    addTabStops(parts_.bar, order);
    for (SidePane* pane : parts_.beside) addTabStops(pane, order);
    for (QWidget* one : parts_.abovePicture) addTabStops(one, order);
    addTabStops(parts_.guess, order);
    order.insert(order.end(), parts_.form->tabOrder().begin(), parts_.form->tabOrder().end());
    addTabStops(parts_.panels->at(PanelPlace::Picture), order);
    addTabStops(parts_.panels->at(PanelPlace::Curves), order);
    for (const PanelPlace place : {PanelPlace::Charts, PanelPlace::Lower}) {
        const QTabWidget* tabs = parts_.panels->tabs(place);
        order.push_back(tabs->tabBar());
        for (int i = 0; i < tabs->count(); ++i) addTabStops(tabs->widget(i), order);
    }
    for (std::size_t i = 1; i < order.size(); ++i) setTabOrder(order[i - 1], order[i]);
}

void Panes::setTheme(const Theme& theme) {
    side_->setMinimumWidth(120 + theme.fontPixels * 14);
    const bool projected = theme.name == Theme::projector().name;
    if (projected == usual_.has_value()) return;
    const Sizes before = usual_.value_or(sizes());
    chartsShown_.setChecked(!projected);
    if (std::ranges::all_of(parts_.beside, &QWidget::isHidden)) showSide(!projected);
    if (projected) {
        usual_ = before;
        return sizeForProjector();
    }
    usual_.reset();
    for (std::size_t i = 0; i < splitters_.size(); ++i) splitters_[i]->restoreState(before[i]);
}

void Panes::showUsualSide() {
    if (std::ranges::all_of(parts_.beside, &QWidget::isHidden)) showSide(!usual_);
}

Panes::Sizes Panes::sizes() const {
    Sizes all;
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = splitters_[i]->saveState();
    return all;
}

void Panes::sizeForProjector() {
    panes_->setSizes({width() / 2, width() / 2});
    const int upper = static_cast<int>(kProjected * height());
    rows_->setSizes({upper, height() - upper});
}

void Panes::fillMenu(QMenu& menu) {
    menu.addActions({&sideShown_, &chartsShown_});
}

void Panes::restore() {
    if (session_.has("geometry")) window()->restoreGeometry(session_.bytes("geometry"));
    if (session_.has("closedSections")) parts_.form->setClosedSections(session_.texts("closedSections"));
    const auto restore = [&](QSplitter* splitter, const char* key, const QList<int>& usual) {
        if (!session_.has(key) || !splitter->restoreState(session_.bytes(key))) splitter->setSizes(usual);
    };
    QList<int> columns = columnsOfBefore(session_.bytes("columns"));
    if (columns.size() != 3) columns = {340, 541, 485};
    restore(columns_, "sides", {columns[0], columns[1] + columns[2]});
    restore(panes_, "panes", columns.mid(1));
    restore(rows_, "rows", {432, 258});
    restore(charts_, "charts", {270, 190});
    if (session_.has("tab"))
        parts_.panels->tabs(PanelPlace::Charts)->setCurrentIndex(session_.text("tab").toInt());
    if (!usual_) return;
    usual_ = sizes();
    sizeForProjector();
}

void Panes::keep() const {
    session_.keep("geometry", window()->saveGeometry());
    session_.keep("closedSections", parts_.form->closedSections());
    const Sizes kept = usual_.value_or(sizes());
    for (std::size_t i = 0; i < kept.size(); ++i) session_.keep(kSizeKeys[i], kept[i]);
}

void Panes::fitScreen() {
    QWidget& window = *this->window();
    const QSize free = window.screen()->availableSize(), size = window.size() + kUsualFrame;
    if (window.isMaximized() || window.isFullScreen() || size.boundedTo(free) == size) return;
    window.resize(window.size().boundedTo(free));
    window.setWindowState(window.windowState() | Qt::WindowMaximized);
}

void Panes::paintEvent(QPaintEvent* event) {
    QWidget::paintEvent(event);
    if (!std::exchange(painted_, true)) Q_EMIT painted();
}

void Panes::enlarge(std::optional<PanelPlace> place) {
    enlarged_ = place;
    showParts();
}

void Panes::showParts() {
    for (const auto& [one, widget] : places_)
        widget->setVisible(enlarged_ ? one == *enlarged_
                                     : one != PanelPlace::Charts || chartsShown_.isChecked());
    side_->setVisible(!enlarged_ && sideShown_.isChecked());
    columns_->setVisible(enlarged_ != PanelPlace::Lower);
    charts_->setVisible(enlarged_ != PanelPlace::Picture);
}

bool Panes::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::MouseButtonDblClick || !watched->isWidgetType()) return false;
    // A button or field keeps its own double click.
    const auto* clicked = static_cast<QWidget*>(watched);
    if (clicked->focusPolicy() != Qt::NoFocus && !qobject_cast<const QTabBar*>(clicked) &&
        clicked != places_[PanelPlace::Picture])
        return false;
    if (enlarged_) {
        enlarge({});
        return true;
    }
    for (const auto& [place, widget] : places_)
        if (widget == clicked || widget->isAncestorOf(clicked)) enlarge(place);
    return true;
}

void Panes::setCover(QWidget* cover) {
    cover_ = cover;
    cover->setParent(this);
    cover->hide();
    resizeEvent(nullptr);
}

void Panes::resizeEvent(QResizeEvent*) {
    const int top = parts_.bar->height();
    if (cover_) cover_->setGeometry(0, top, width(), height() - top);
}

void Panes::showEvent(QShowEvent* event) {
    QWidget::showEvent(event);
    if (usual_) sizeForProjector();  // before, the window had no size
}

void Panes::enlargeLower(bool on) {
    const QList<int> now = rows_->sizes();
    if (!on) return rows_->setSizes(rowsBefore_.isEmpty() ? now : rowsBefore_);
    rowsBefore_ = now;
    const int all = now[0] + now[1], below = static_cast<int>(all * kEnlarged);
    rows_->setSizes({all - below, below});
}

}  // namespace rondo::ui
