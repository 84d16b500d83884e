#include "ui/pages/course/word_finder.h"

#include <QAbstractItemView>
#include <QComboBox>
#include <QHeaderView>
#include <QHelpEvent>
#include <QLabel>
#include <QRegularExpression>
#include <QTabBar>
#include <QTableView>
#include <QToolTip>

#include "ui/pages/course/glossary_window.h"
#include "ui/run/form/setting_editor.h"

namespace rondo::ui {

namespace {

/// "&Acc&uracy (12)" is "Accuracy", "Time to 90%" is "Time to".
QString plainWord(QString text) {
    static const QRegularExpression target(QStringLiteral(" [0-9.]+%$"));
    text.remove('&').remove(target);
    const auto bracket = text.indexOf(QLatin1String(" ("));
    return bracket > 0 && text.endsWith(')') ? text.left(bracket) : text;
}

const SettingEditor* editorAround(const QWidget* widget) {
    for (; widget; widget = widget->parentWidget())
        if (const auto* editor = qobject_cast<const SettingEditor*>(widget)) return editor;
    return nullptr;
}

QString optionIn(const QComboBox& box, int index) {
    const SettingEditor* editor = editorAround(&box);
    return editor ? QString::fromStdString(editor->path()) + '=' + box.itemData(index).toString()
                  : plainWord(box.itemText(index));
}

QString headAt(const QHeaderView& head, int section) {
    if (section < 0 || !head.model()) return {};
    return plainWord(head.model()->headerData(section, head.orientation()).toString());
}

}  // namespace

QString wordAt(const QWidget& widget, const QPoint* place) {
    if (const auto* box = qobject_cast<const QComboBox*>(&widget))
        if (QString option = optionIn(*box, box->currentIndex()); !option.isEmpty()) return option;
    if (const SettingEditor* editor = editorAround(&widget)) return QString::fromStdString(editor->path());
    if (const auto* tabs = qobject_cast<const QTabBar*>(&widget))
        return plainWord(tabs->tabText(place ? tabs->tabAt(*place) : tabs->currentIndex()));
    if (const auto* table = qobject_cast<const QTableView*>(&widget))
        return headAt(*table->horizontalHeader(), table->currentIndex().column());
    if (const auto* label = qobject_cast<const QLabel*>(&widget)) return plainWord(label->text());
    // Parts of composed widgets lie in their viewport.
    const QWidget* outer = widget.parentWidget();
    if (const auto* head = qobject_cast<const QHeaderView*>(outer); head && place)
        return headAt(*head, head->logicalIndexAt(*place));
    const auto* list = qobject_cast<const QAbstractItemView*>(outer);
    const QWidget* popup = list ? list->window()->parentWidget() : nullptr;
    if (const auto* box = qobject_cast<const QComboBox*>(popup); box && place)
        return optionIn(*box, list->indexAt(*place).row());
    return {};
}

bool WordTips::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::ToolTip || !watched->isWidgetType()) return false;
    const auto& widget = *static_cast<QWidget*>(watched);
    for (const QWidget* one = &widget; one && !one->isWindow(); one = one->parentWidget())
        if (!one->toolTip().isEmpty()) return false;
    const auto* help = static_cast<QHelpEvent*>(event);
    const QPoint place = help->pos();
    const GlossaryEntry* entry = glossary_.find(wordAt(widget, &place).toStdString());
    if (!entry) return false;
    QToolTip::showText(help->globalPos(), wordTip(*entry), static_cast<QWidget*>(watched));
    return true;
}

}  // namespace rondo::ui
