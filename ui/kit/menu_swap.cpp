#include "ui/kit/menu_swap.h"

#include <QMainWindow>
#include <QMenuBar>
#include <utility>

namespace rondo::ui {

MenuSwap::MenuSwap(QMainWindow& window, std::vector<QMenu*> others)
    : window_(window), hidden_(std::move(others)) {}

void MenuSwap::setSwapped(bool on) {
    if (std::exchange(swapped_, on) == on) return;
    QMenuBar& bar = *window_.menuBar();
    window_.addActions(std::exchange(detached_, {}));
    for (int i = 0; i < std::ssize(hidden_); ++i) {
        QAction* leaving = bar.actions().at(i);
        bar.insertMenu(leaving, std::exchange(hidden_[i], leaving->menu()));
        // A larger font briefly moves the menus into the bar's overflow menu, where their shortcuts would
        // stay active.
        for (QObject* owner : leaving->associatedObjects())
            if (auto* widget = qobject_cast<QWidget*>(owner)) widget->removeAction(leaving);
        for (QAction* entry : hidden_[i]->actions()) {
            if (!window_.actions().contains(entry)) continue;
            window_.removeAction(entry);
            detached_ << entry;
        }
    }
}

}  // namespace rondo::ui
