#include "ui/views/panels/preset_hint.h"

#include <QAction>
#include <QHBoxLayout>
#include <QToolButton>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

PresetHint::PresetHint(QAction& compare, QWidget* parent) : PresetHint(parent) {
    compare_->setDefaultAction(&compare);
}

PresetHint::PresetHint(QWidget* parent)
    : QWidget(parent),
      textArea_(new QWidget(this)),
      words_(new QWidget(this)),
      text_(new FittingLabel(this)),
      more_(styledButton(tr("More"), ButtonStyle::Link, this)),
      compare_(new QToolButton(this)) {
    setObjectName(QStringLiteral("presetHint"));
    text_->setWordWrap(true);
    text_->setProperty("textStyle", "caption");
    more_->setObjectName(QStringLiteral("moreHint"));
    more_->setAccessibleName(tr("Show the full hint"));
    QSizePolicy reserved = more_->sizePolicy();
    reserved.setRetainSizeWhenHidden(true);
    more_->setSizePolicy(reserved);
    compare_->setObjectName(QStringLiteral("compareAll"));
    compare_->setToolButtonStyle(Qt::ToolButtonTextOnly);
    compare_->setFocusPolicy(Qt::StrongFocus);
    const auto rowIn = [](QWidget* parent, QWidget* stretched) {
        auto* row = new QHBoxLayout(parent);
        row->setContentsMargins(0, 0, 0, 0);
        row->addWidget(stretched, 1);
        return row;
    };
    rowIn(words_, text_)->addWidget(more_);
    rowIn(textArea_, words_);
    rowIn(this, textArea_)->addWidget(compare_);
    connect(text_, &FittingLabel::fitted, this, [this] { more_->setVisible(text_->isShortened()); });
    connect(more_, &QPushButton::clicked, this, &PresetHint::showFullText);
    refresh();
}

void PresetHint::set(const Preset& preset, const QString& name) {
    preset_ = preset;
    presetName_ = name_ = name;
    refresh();
    Q_EMIT changed();
}

void PresetHint::clear() {
    set({}, {});
}

void PresetHint::showFor(const QString& name) {
    if (std::exchange(name_, name) == name) return;
    refresh();
    Q_EMIT changed();
}

void PresetHint::setForNextRun(bool on) {
    forNextRun_ = on;
    refresh();
}

void PresetHint::setNote(const QString& note) {
    note_ = note;
    refresh();
}

void PresetHint::setFallback(const QString& text) {
    fallback_ = text;
    refresh();
}

void PresetHint::setCovered(int pixels) {
    words_->setHidden(pixels > 0 && pixels + 2 * more_->sizeHint().width() > textArea_->width());
    textArea_->layout()->setContentsMargins(0, 0, words_->isHidden() ? 0 : pixels, 0);
}

QStringList PresetHint::sweep() const {
    return name_ == presetName_ ? preset_.sweep : QStringList();
}

QString PresetHint::text() const {
    return name_ == presetName_ ? preset_.hint : QString();
}

/// A hint for the next run already says what a note would.
bool PresetHint::showsNote() const {
    return !note_.isEmpty() && (!forNextRun_ || text().isEmpty());
}

QStringList PresetHint::wordings() const {
    if (showsNote()) return leadingSentences(note_);
    if (text().isEmpty()) return leadingSentences(fallback_);
    if (forNextRun_) return leadingSentences(tr("For the next run: %1. %2").arg(preset_.title, text()));
    return leadingSentences(text()) << preset_.subtitle;
}

void PresetHint::refresh() {
    compare_->setVisible(!sweep().isEmpty());
    textArea_->setProperty("hasHint", !text().isEmpty());
    restyle(*text_, "note", showsNote());
    text_->setWordings(wordings());
}

void PresetHint::showFullText() {
    auto* popup = new QFrame(this, Qt::Popup);
    popup->setObjectName(QStringLiteral("fullHint"));
    popup->setAttribute(Qt::WA_DeleteOnClose);
    QLabel* label = styledLabel(text_->fullText(), TextStyle::Body);
    label->setWordWrap(true);
    (new QHBoxLayout(popup))->addWidget(label);
    popup->ensurePolished();
    popup->resize(width(), popup->heightForWidth(width()));
    popup->move(mapToGlobal(QPoint()));
    popup->show();
}

}  // namespace rondo::ui
