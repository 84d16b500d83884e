#include "ui/run/form/form_page.h"

#include <QAbstractSpinBox>
#include <QBoxLayout>
#include <QKeyEvent>
#include <QLineEdit>
#include <algorithm>
#include <utility>

#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

SettingEditor* FormPage::editor(std::string_view path) const {
    const auto found = std::ranges::find_if(editors_, [&](auto* one) { return one->path() == path; });
    return found == editors_.end() ? nullptr : *found;
}

SettingEditor* FormPage::adopt(SettingEditor* editor) {
    applyTheme(*editor);
    connect(editor, &SettingEditor::edited, &document_, &SettingsDocument::change);
    connect(editor, &SettingEditor::finishedTyping, &document_, &SettingsDocument::endTyping);
    for (QWidget* child : editor->findChildren<QWidget*>())
        if (qobject_cast<QLineEdit*>(child) || qobject_cast<QAbstractSpinBox*>(child))
            child->installEventFilter(this);
    return editor;
}

void FormPage::setEditors(std::vector<SettingEditor*> editors) {
    for (SettingEditor* old : std::exchange(editors_, std::move(editors))) {
        if (std::ranges::count(editors_, old) > 0) continue;
        // Losing the focus ends its typing, which must not reach the new settings. Its own signal may still
        // be on the stack.
        disconnect(old, &SettingEditor::edited, &document_, nullptr);
        disconnect(old, &SettingEditor::finishedTyping, this, nullptr);
        old->hide();
        old->deleteLater();
    }
}

void FormPage::arrange(QBoxLayout& layout, const std::vector<QWidget*>& widgets) {
    int index = 0;
    for (QWidget* widget : widgets) {
        if (layout.itemAt(index)->widget() != widget) {
            layout.removeWidget(widget);
            layout.insertWidget(index, widget);
        }
        ++index;
    }
}

/// A field's own undo only knows typed text, so the keys for undo and redo go to the document instead.
bool FormPage::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::ShortcutOverride && event->type() != QEvent::KeyPress)
        return QWidget::eventFilter(watched, event);
    const auto* key = static_cast<QKeyEvent*>(event);
    const bool redo = key->matches(QKeySequence::Redo) ||
                      (key->key() == Qt::Key_Y && key->modifiers() == Qt::ControlModifier);
    if (!redo && !key->matches(QKeySequence::Undo)) return false;
    if (event->type() == QEvent::ShortcutOverride)
        event->ignore();  // the window's shortcut may take it
    else if (redo)
        document_.undoStack().redo();
    else
        document_.undoStack().undo();
    return true;
}

}  // namespace rondo::ui
