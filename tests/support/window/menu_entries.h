#pragma once

#include <QMenu>
#include <QTest>

namespace rondo::test {

/// The entries of a menu, with those of the menus in it.
inline QList<QAction*> entriesOf(const QMenu& menu) {
    QList<QAction*> all;
    for (QAction* entry : menu.actions()) {
        if (entry->menu())
            all += entriesOf(*entry->menu());
        else
            all << entry;
    }
    return all;
}

/// The entry with this text in the window's menu with this title, or in one of its submenus; null if absent.
inline QAction* entryOf(const QWidget& window, const QString& title, const QString& text) {
    for (const QMenu* menu : window.findChildren<QMenu*>())
        if (menu->title() == title)
            for (QAction* entry : entriesOf(*menu))
                if (entry->text() == text) return entry;
    return nullptr;
}

/// Opens an example from the File menu.
inline void chooseExample(const QWidget& window, const QString& title) {
    QAction* entry = entryOf(window, QStringLiteral("E&xamples"), title);
    QVERIFY2(entry, qPrintable(title));
    entry->trigger();
}

}  // namespace rondo::test
