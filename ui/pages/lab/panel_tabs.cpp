#include "ui/pages/lab/panel_tabs.h"

#include <QMenu>
#include <algorithm>
#include <array>
#include <utility>

#include "ui/kit/cards.h"
#include "ui/kit/themed.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr int kMaxLowerTabs = 7, kMaxCompactTabs = 3;

/// The panels behind Ctrl+1 to Ctrl+9, Ctrl+0 and then the same digits with Shift. Users rely on this order.
/// Ctrl+3 belongs to the scrubber.
constexpr std::array kPanelShortcuts{
    "timeline",     "compare",    "",          "compression", "staleness", "consensus",
    "schedules",    "class",      "clients",   "ask",         "mistakes",  "serving",
    "updates",      "curious",    "bandwidth", "stepTime",    "why",       "results",
    "data",         "memory",     "sweep",     "operations",  "output",    "updateVectors",
    "workerModels", "sentValues", "trigger",   "predictions"};

/// The first of the panels that has a tab, apart from `except`.
QWidget* firstTabAmong(const std::vector<const Panel*>& panels, const LowerTabs& tabs,
                       const QWidget* except = nullptr) {
    for (const Panel* panel : panels)
        if (panel->widget != except && tabs.indexOf(panel->widget) >= 0) return panel->widget;
    return tabs.widget(0);
}

}  // namespace

QString panelTitle(const Panel& panel) {
    if (panel.place == PanelPlace::Picture) return tr("Network");
    if (panel.place == PanelPlace::Curves) return tr("Curves");
    return panel.tab;
}

PanelTabs::PanelTabs(std::vector<Panel> table, const SettingsDocument& document, const RunStore& store,
                     const RunController& controller, QObject* parent)
    : QObject(parent),
      table_(std::move(table)),
      document_(document),
      store_(store),
      controller_(controller),
      centre_(new QStackedWidget),
      curves_(new QStackedWidget),
      lower_(new LowerTabs),
      featured_(&table_.front()) {
    for (const Panel& panel : table_) {
        panel.widget->setProperty("view", panel.name);
        if (panel.place == PanelPlace::Picture || panel.place == PanelPlace::Stage ||
            panel.place == PanelPlace::Answer)
            centre_->addWidget(panel.widget);
        if (panel.place == PanelPlace::Curves) curves_->addWidget(panel.widget);
        if (panel.place != PanelPlace::Lower) continue;
        insertTab(panel);
        connect(panel.widget, &QWidget::windowTitleChanged, lower_,
                [tabs = lower_, page = panel.widget](const QString& title) { tabs->setTitle(page, title); });
    }
    connect(&document_, &SettingsDocument::changed, this, &PanelTabs::forwardSettings);
    // Queued, because the controller may see a new run before the panels do.
    connect(&controller_, &RunController::stateChanged, this, &PanelTabs::forwardState, Qt::QueuedConnection);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) chooseTabs();
    });
    forwardSettings();
    onThemeChange(*lower_, this, [this] { forwardCompactness(); });
}

void PanelTabs::setCompact(bool on) {
    if (std::exchange(compact_, on) == on) return;
    forwardCompactness();
    chooseTabs();
}

void PanelTabs::choose(const Choice& next) {
    if (next == choice_) return;
    const Choice before = std::exchange(choice_, next);
    if (next.feature != before.feature && featured_ == find(before.feature)) reset();
    if (next.feature != before.feature && !next.feature.isEmpty()) feature(next.feature);
    for (const Panel& panel : table_)
        if (panel.setPlots && next.plots != before.plots) panel.setPlots(next.plots);
    if (before.offersAnswer && !next.offersAnswer) leaveAnswer();
    chooseTabs();
    if (next.alternative != before.alternative || next.offersAnswer != before.offersAnswer ||
        next.explains != before.explains)
        Q_EMIT featureChanged();
}

/// Featured curves have room for their controls.
void PanelTabs::forwardCompactness() {
    lower_->setMaxTabs(compact_ || themeOf(*lower_).sparse ? kMaxCompactTabs : kMaxLowerTabs);
    for (const Panel& panel : table_)
        if (panel.setCompact)
            panel.setCompact(compact_ && (panel.place == PanelPlace::Picture || &panel != featured_));
}

const Panel* PanelTabs::find(const QString& name) const {
    for (const Panel& panel : table_)
        if (panelNameFor(name) == QLatin1String(panel.name)) return &panel;
    return nullptr;
}

/// Each of the panels of curves stands for the one that suits the run.
const Panel& PanelTabs::current(const Panel& panel) const {
    if (panel.place != PanelPlace::Curves) return panel;
    return *std::ranges::find(table_, curves_->currentWidget(), &Panel::widget);
}

const Panel& PanelTabs::featured() const {
    return current(*featured_);
}

void PanelTabs::leaveAnswer() {
    if (featured_->place == PanelPlace::Answer) feature(QLatin1String(beforeAnswer_->name));
}

void PanelTabs::leaveStage() {
    if (featured_->place == PanelPlace::Stage) feature({});
}

const Panel& PanelTabs::alternative() const {
    if (!alternative_ && !choice_.alternative.isEmpty()) return *find(choice_.alternative);
    return current(alternative_ ? *alternative_
                                : *std::ranges::find(table_, PanelPlace::Curves, &Panel::place));
}

std::vector<const Panel*> PanelTabs::featurable() const {
    std::vector<const Panel*> panels = concerning_;
    std::erase_if(panels, [this](const Panel* panel) {
        return panel->place == PanelPlace::Class || panel != &current(*panel);
    });
    return panels;
}

QWidget* PanelTabs::inFront(const Panel& panel) const {
    const bool hidesOthers = featured_->place == PanelPlace::Answer || featured_->place == PanelPlace::Stage;
    if (panel.place == PanelPlace::Picture || panel.place == PanelPlace::Stage || hidesOthers)
        return featured().widget;
    return lower_->indexOf(panel.widget) < 0 ? current(panel).widget : lower_->currentWidget();
}

void PanelTabs::showServing(bool on) {
    const RunSpec& spec = store_.hasRun() ? store_.spec() : document_.validSpec();
    curves_->setCurrentIndex(on ? 1 : traitsOf(spec).represented ? 2 : 0);
}

void PanelTabs::setShowsPredictions(bool on) {
    for (const Panel& panel : table_)
        if (panel.setShowsPredictions) panel.setShowsPredictions(on);
}

void PanelTabs::setOutdated(bool on) {
    for (const Panel& panel : table_)
        if (!panel.followsSettings) setFaded(*panel.widget, on);
}

void PanelTabs::forwardSettings() {
    for (const Panel& panel : table_)
        if (panel.setPreview) panel.setPreview(document_.resolved());
    chooseTabs();
    grantAttention();
}

/// A tab comes to the front once, when the settings begin to call for it.
void PanelTabs::grantAttention() {
    const auto found = std::ranges::find_if(table_, [this](const Panel& panel) {
        return panel.asksForAttention && panel.asksForAttention(document_.resolved());
    });
    const Panel* asking = found == table_.end() ? nullptr : &*found;
    if (std::exchange(attended_, asking) != asking && asking && lower_->indexOf(asking->widget) >= 0)
        lower_->bringToFront(asking->widget);
}

void PanelTabs::forwardState() {
    for (const Panel& panel : table_) {
        if (panel.setInvites) panel.setInvites(!controller_.watching());
        if (panel.setPreparing) panel.setPreparing(controller_.busy());
        if (panel.setPaused) panel.setPaused(controller_.state() == RunController::State::Paused);
    }
}

bool PanelTabs::concernsRun(const Panel& panel) const {
    if (panel.place == PanelPlace::Answer) return choice_.offersAnswer;
    if (choice_.only) return choice_.only->contains(QLatin1String(panel.name));
    return !panel.concerns || (compact_ && panelNameFor(choice_.feature) == QLatin1String(panel.name)) ||
           panel.concerns(document_.validSpec()) || (store_.hasRun() && panel.concerns(store_.spec()));
}

void PanelTabs::chooseTabs() {
    const std::vector<const Panel*> before = std::exchange(concerning_, {});
    for (const Panel& panel : table_)
        if (concernsRun(panel)) concerning_.push_back(&panel);
    // A panel that the user asked for stays, unless it has just stopped concerning the run.
    for (const Panel* panel : before) {
        if (concernsRun(*panel)) continue;
        if (panel == featured_) setFeatured(table_.front());
        if (panel->widget == lower_->currentWidget())
            lower_->bringToFront(firstTabAmong(concerning_, *lower_));
        if (panel != alternative_) continue;
        alternative_ = nullptr;
        Q_EMIT featureChanged();
    }
    QList<QWidget*> pages;
    const bool hasRun = store_.hasRun() || controller_.busy();
    for (const Panel* panel : concerning_)
        if (lower_->indexOf(panel->widget) >= 0 && (hasRun || !panel->needsRun)) pages << panel->widget;
    std::stable_partition(pages.begin(), pages.end(), [this](const QWidget* page) {
        return page == lower_->widget(0) || wanted_.contains(page->property("view").toString());
    });
    if (compact_) {
        QStringList first{"timeline", "compare"};
        for (const QString& name : choice_.subject) first << panelNameFor(name);
        std::ranges::stable_sort(pages, {}, [&first](const QWidget* page) {
            const qsizetype place = first.indexOf(page->property("view").toString());
            return place < 0 ? first.size() : place;
        });
    }
    lower_->offer(pages);
}

void PanelTabs::insertTab(const Panel& panel) {
    const auto index = std::count_if(std::as_const(table_).data(), &panel, [this](const Panel& other) {
        return lower_->indexOf(other.widget) >= 0;
    });
    const QString renamed = panel.widget->windowTitle();
    lower_->insertTab(static_cast<int>(index), panel.widget, renamed.isEmpty() ? panel.tab : renamed);
}

void PanelTabs::setFeatured(const Panel& panel) {
    if (&panel == featured_) return;
    const Panel& previous = *std::exchange(featured_, &panel);
    centre_->setCurrentIndex(0);
    if (previous.place == PanelPlace::Lower) {
        centre_->removeWidget(previous.widget);
        insertTab(previous);
    }
    if (panel.place == PanelPlace::Lower) {
        if (lower_->currentWidget() == panel.widget)
            lower_->bringToFront(firstTabAmong(concerning_, *lower_, panel.widget));
        lower_->removeTab(lower_->indexOf(panel.widget));
        centre_->setCurrentIndex(centre_->addWidget(panel.widget));
    }
    if (panel.place == PanelPlace::Stage) centre_->setCurrentWidget(panel.widget);
    if (panel.place == PanelPlace::Answer) {
        beforeAnswer_ = &previous;
        centre_->setCurrentWidget(panel.widget);
    } else if (panel.place != PanelPlace::Picture) {
        alternative_ = &panel;
    }
    forwardCompactness();
    Q_EMIT featureChanged();
    // Under a style sheet, a widget that gets another parent falls back to an earlier palette.
    for (const Panel& moved : table_)
        if (&moved == &previous || &moved == &panel || moved.place == PanelPlace::Curves)
            applyTheme(*moved.widget);
}

void PanelTabs::feature(const QString& name) {
    const Panel* panel = find(name);
    if (panel && panel->showSection && !panelSectionTitle(name).isEmpty() &&
        name != QLatin1String(panel->name))
        panel->showSection(name);
    setFeatured(panel && panel->place != PanelPlace::Class ? *panel : table_.front());
    chooseTabs();
}

void PanelTabs::reset() {
    alternative_ = nullptr;
    wanted_.clear();
    for (const Panel& panel : table_)
        if (panel.reset) panel.reset();
    feature({});
    lower_->bringToFront(lower_->widget(0));
    attended_ = nullptr;
    grantAttention();
    Q_EMIT featureChanged();
}

void PanelTabs::toFront(const QString& name) {
    const Panel& panel = *find(name);
    if (choice_.only && !concernsRun(panel)) return;
    if (panel.place != PanelPlace::Class) leaveAnswer();
    if (panel.place == PanelPlace::Stage)
        feature(name);
    else if (panel.place != PanelPlace::Class)
        leaveStage();
    if (panel.showSection) panel.showSection(name);
    if (panel.place == PanelPlace::Picture) feature({});
    if (panel.place == PanelPlace::Curves) Q_EMIT curvesWanted();
    if (lower_->indexOf(panel.widget) >= 0) {
        lower_->bringToFront(panel.widget);
        Q_EMIT tabWanted();
    }
    Q_EMIT placeWanted(panel.place == PanelPlace::Class ? Place::Class : Place::Lab);
}

void PanelTabs::show(const QStringList& names) {
    wanted_.clear();
    for (const QString& name : names) wanted_ << panelNameFor(name);
    chooseTabs();
    for (auto name = names.crbegin(); name != names.crend(); ++name)
        if (find(*name)) toFront(*name);
}

void PanelTabs::fillMenu(QMenu& menu) {
    int number = 0;
    for (const char* name : kPanelShortcuts) {
        const auto shift = ++number > 10 ? Qt::ShiftModifier : Qt::NoModifier;
        const auto digit = static_cast<Qt::Key>(Qt::Key_0 + number % 10);
        const Panel* panel = find(QLatin1String(name));
        if (!panel) continue;
        const QString title = std::string_view(name) == panel->name
                                  ? panel->tab
                                  : tr("%1: %2").arg(panelTitle(*panel), panelSectionTitle(name));
        QAction* entry = menu.addAction(title, this, [this, panel, name] {
            toFront(name);
            panel->widget->setFocus(Qt::ShortcutFocusReason);
        });
        if (number <= 20) entry->setShortcut(QKeyCombination(Qt::ControlModifier | shift, digit));
    }
}

}  // namespace rondo::ui
