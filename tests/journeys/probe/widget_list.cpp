#include "tests/journeys/probe/widget_list.h"

#include <QApplication>
#include <QJsonObject>
#include <QMenu>
#include <QMenuBar>
#include <QScrollArea>
#include <QScrollBar>
#include <QTabBar>
#include <QTableView>
#include <algorithm>

namespace rondo::probe {

namespace {

QString idOf(const QWidget& widget) {
    return QString::number(reinterpret_cast<quintptr>(&widget), 16);
}

QJsonArray boxOnScreen(const QWidget& widget, const QRect& box) {
    const QPoint corner = widget.mapToGlobal(box.topLeft());
    return {corner.x(), corner.y(), box.width(), box.height()};
}

/// Menu entries, tabs and cells are no widgets of their own.
void listItems(const QWidget& widget, const QString& path, QJsonArray& list) {
    int items = 0;
    const auto add = [&](const char* kind, QString text, const QRect& box, bool enabled) {
        list.append(
            QJsonObject{{"id", idOf(widget) + u'/' + QString::number(items++)},
                        {"path", path + kind},
                        {"text", text.remove(u'&')},
                        {"enabled", enabled},
                        {"control", !box.isEmpty() && (!text.isEmpty() || qstrcmp(kind, "/QAction") != 0)},
                        {"box", boxOnScreen(widget, box)}});
    };
    if (const auto* bar = qobject_cast<const QMenuBar*>(&widget))
        for (QAction* action : bar->actions())
            add("/Title", action->text(), bar->actionGeometry(action), action->isEnabled());
    if (const auto* menu = qobject_cast<const QMenu*>(&widget))
        for (QAction* action : menu->actions())
            add("/QAction", action->text(), menu->actionGeometry(action), action->isEnabled());
    if (const auto* bar = qobject_cast<const QTabBar*>(&widget))
        for (int tab = 0; tab < bar->count(); ++tab) add("/Tab", bar->tabText(tab), bar->tabRect(tab), true);
    constexpr int kMaxRows = 30;
    const auto* table = qobject_cast<const QTableView*>(&widget);
    const QAbstractItemModel* model = table ? table->model() : nullptr;
    for (int row = 0; model && row < std::min(kMaxRows, model->rowCount()); ++row)
        for (int column = 0; column < model->columnCount(); ++column) {
            const QModelIndex cell = model->index(row, column);
            add("/Cell", cell.data().toString(), table->visualRect(cell).translated(table->viewport()->pos()),
                true);
        }
}

/// True for whatever may react to a click, including the views that draw their own parts.
bool isControl(const QWidget& widget) {
    if (widget.inherits("QScrollArea") || widget.inherits("QTabBar") || widget.isWindow()) return false;
    return widget.inherits("QAbstractButton") || widget.inherits("QHeaderView") ||
           widget.focusPolicy() != Qt::NoFocus ||
           (widget.testAttribute(Qt::WA_SetCursor) && widget.cursor().shape() == Qt::PointingHandCursor);
}

/// Says how to scroll a control into sight.
void describeScrolling(const QWidget& widget, QJsonObject& entry) {
    for (const QWidget* outer = widget.parentWidget(); outer; outer = outer->parentWidget()) {
        const auto* area = qobject_cast<const QScrollArea*>(outer);
        const QScrollBar* bar = area ? area->verticalScrollBar() : nullptr;
        if (!bar || !bar->isVisible()) continue;
        entry[QLatin1String("scroller")] = boxOnScreen(*bar, bar->rect());
        entry[QLatin1String("top")] = widget.mapToGlobal(QPoint()).y();
        entry[QLatin1String("height")] = widget.height();
        return;
    }
}

void listWidgets(const QWidget& widget, QString path, QJsonArray& list) {
    if (!widget.isVisible()) return;
    path += u'/' + classOf(widget);
    if (!widget.objectName().isEmpty()) path += u'#' + widget.objectName();
    QJsonObject entry{{"id", idOf(widget)},
                      {"path", path},
                      {"text", widget.property("text").toString().remove(u'&')},
                      {"box", boxOnScreen(widget, widget.visibleRegion().boundingRect())}};
    for (const char* name : {"enabled", "checkable", "checked", "value", "minimum", "maximum", "currentIndex",
                             "focus", "default", "accessibleName", "accessibleDescription"})
        if (const QVariant value = widget.property(name); value.isValid())
            entry[QLatin1String(name)] = value.toJsonValue();
    if (const QRect box = widget.property("selection").toRect(); !box.isEmpty())
        entry[QLatin1String("selection")] = QJsonArray{box.x(), box.y(), box.width(), box.height()};
    if (widget.isWindow()) entry[QLatin1String("title")] = widget.windowTitle();
    if (isControl(widget)) {
        entry[QLatin1String("control")] = true;
        describeScrolling(widget, entry);
    }
    list.append(entry);
    listItems(widget, path, list);
    for (const QWidget* child : widget.findChildren<QWidget*>(Qt::FindDirectChildrenOnly))
        if (!child->isWindow()) listWidgets(*child, path, list);
}

}  // namespace

QString classOf(const QWidget& widget) {
    return QString::fromLatin1(widget.metaObject()->className()).section(u':', -1);
}

QJsonArray visibleWidgets() {
    QJsonArray list;
    for (const QWidget* window : QApplication::topLevelWidgets()) listWidgets(*window, {}, list);
    return list;
}

}  // namespace rondo::probe
