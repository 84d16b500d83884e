#include "ui/run/form/layer_edit.h"

#include <QAbstractItemView>
#include <QCompleter>
#include <QKeyEvent>
#include <QStandardItemModel>

#include "engine/spec/layer_words.h"

namespace rondo::ui {

namespace {

constexpr int kMenuEms = 26;

QString fromView(std::string_view text) {
    return QString::fromUtf8(text.data(), static_cast<qsizetype>(text.size()));
}

}  // namespace

LayerEdit::LayerEdit(QWidget* parent) : Themed(parent) {
    auto* examples = new QStandardItemModel(this);
    for (const LayerExample& example : layerExamples()) {
        const QString text = fromView(example.text);
        auto* item = new QStandardItem(tr("%1 – %2").arg(text, fromView(example.meaning)));
        item->setData(text, Qt::UserRole);
        examples->appendRow(item);
    }
    auto* completer = new QCompleter(examples, this);
    completer->setCompletionRole(Qt::UserRole);
    completer->setCaseSensitivity(Qt::CaseInsensitive);
    completer->setMaxVisibleItems(static_cast<int>(layerExamples().size()));
    setCompleter(completer);
    setAccessibleName(tr("Layer"));
}

QAbstractItemView* LayerEdit::menu() const {
    return completer()->popup();
}

void LayerEdit::themeChanged() {
    setStyleSheet(QStringLiteral("QLineEdit, QLineEdit:focus { padding: 0 3px; font-size: %1px; }")
                      .arg(captionFont(theme()).pixelSize()));
    // A window of its own, so it doesn't have the style of this one.
    menu()->setPalette(paletteOf(theme()));
    menu()->setFont(captionFont(theme()));
    menu()->setMinimumWidth(kMenuEms * theme().fontPixels);
}

void LayerEdit::openMenu() {
    completer()->setCompletionPrefix(text());
    completer()->complete();
}

void LayerEdit::keyPressEvent(QKeyEvent* event) {
    const int key = event->key();
    const bool open = menu()->isVisible();
    if (key == Qt::Key_Return || key == Qt::Key_Enter) {
        if (open && menu()->currentIndex().isValid()) return event->ignore();  // the completer takes it
        menu()->hide();
        Q_EMIT entered();
    } else if (key == Qt::Key_Escape && !open) {
        Q_EMIT cancelled();
    } else if ((key == Qt::Key_Up || key == Qt::Key_Down) && !open) {
        const int by = key == Qt::Key_Up ? -1 : 1;
        if (event->modifiers() == Qt::AltModifier)
            Q_EMIT moveWanted(by);
        else
            Q_EMIT stepped(by);
    } else {
        QLineEdit::keyPressEvent(event);
    }
}

void LayerEdit::focusOutEvent(QFocusEvent* event) {
    QLineEdit::focusOutEvent(event);
    if (event->reason() != Qt::PopupFocusReason && event->reason() != Qt::ActiveWindowFocusReason)
        Q_EMIT left();
}

}  // namespace rondo::ui
