#include "ui/pages/lab/lower_tabs.h"

#include <QBoxLayout>
#include <QMenu>
#include <QTabBar>
#include <QToolButton>

#include "ui/kit/cards.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

LowerTabs::LowerTabs(QWidget* parent) : QTabWidget(parent), more_(new QToolButton(this)) {
    setObjectName(QStringLiteral("lowerTabs"));
    // Only the tab bar takes the keyboard focus. If the QTabWidget did as well, Tab would return to the bar.
    setFocusProxy(nullptr);
    setFocusPolicy(Qt::NoFocus);
    tabBar()->setAccessibleName(tr("Panels"));
    tabBar()->setUsesScrollButtons(false);
    tabBar()->setElideMode(Qt::ElideNone);
    more_->setObjectName(QStringLiteral("moreTabs"));
    more_->setText(tr("More"));
    more_->setAccessibleName(tr("More panels"));
    more_->setFocusPolicy(Qt::StrongFocus);
    more_->setPopupMode(QToolButton::InstantPopup);
    more_->setMenu(new QMenu(more_));
    auto* corner = new QWidget;
    gaplessBox(QBoxLayout::LeftToRight, corner, kCardGap)->addWidget(more_);
    setCornerWidget(corner);
}

void LowerTabs::addControls(QWidget* controls) {
    controls_ = controls;
    cornerWidget()->layout()->addWidget(controls);
    fit();
}

QMenu& LowerTabs::overflow() const {
    return *more_->menu();
}

void LowerTabs::offer(const QList<QWidget*>& pages) {
    if (pages == offered_) return;
    offered_ = pages;
    fit();
}

void LowerTabs::setMaxTabs(int count) {
    maxTabs_ = count;
    fit();
}

void LowerTabs::bringToFront(QWidget* page) {
    setTabVisible(indexOf(page), true);
    setCurrentWidget(page);
    fit();
}

void LowerTabs::setTitle(QWidget* page, const QString& title) {
    if (indexOf(page) < 0) return;
    setTabText(indexOf(page), title);
    fit();
}

void LowerTabs::showTabsOf(const QList<QWidget*>& pages) {
    for (int i = 0; i < count(); ++i)
        if (const bool shown = pages.contains(widget(i)); shown != isTabVisible(i)) setTabVisible(i, shown);
    tabBar()->setIconSize(tabBar()->iconSize());  // QTabBar doesn't lay out again after setTabVisible()
}

void LowerTabs::fit() {
    int room = width() - more_->sizeHint().width();
    if (controls_) {
        const Theme& theme = themeOf(*this);
        controls_->setFixedWidth(std::clamp(width() * 2 / 5, theme.space(70), theme.space(140)));
        room -= kCardGap + controls_->width();
    }
    QList<QWidget*> shown = offered_;
    if (shown.indexOf(currentWidget()) < 0) shown.prepend(currentWidget());
    const auto dropLast = [&] { shown.removeAt(shown.size() - (shown.last() == currentWidget() ? 2 : 1)); };
    // A menu with one entry would hide a tab to save no room.
    const qsizetype all = shown.size();
    showTabsOf(shown);
    const bool allFit =
        all <= maxTabs_ + 1 && tabBar()->sizeHint().width() <= room + more_->sizeHint().width();
    while (!allFit && shown.size() > 1 &&
           (shown.size() > std::min<qsizetype>(maxTabs_, all - 2) || tabBar()->sizeHint().width() > room)) {
        dropLast();
        showTabsOf(shown);
    }
    // The last tab cannot move to the menu, so the controls make room for it.
    if (const int missing = tabBar()->sizeHint().width() - room; controls_ && !allFit && missing > 0)
        controls_->setFixedWidth(std::max(0, controls_->width() - missing));
    // Deleted later, because one of these actions may be the caller.
    for (QAction* entry : overflow().actions()) {
        overflow().removeAction(entry);
        entry->deleteLater();
    }
    for (QWidget* page : offered_)
        if (!shown.contains(page))
            overflow().addAction(tabText(indexOf(page)), this, [this, page] { bringToFront(page); });
    more_->setVisible(!overflow().isEmpty());
}

void LowerTabs::resizeEvent(QResizeEvent* event) {
    fit();
    QTabWidget::resizeEvent(event);
}

}  // namespace rondo::ui
