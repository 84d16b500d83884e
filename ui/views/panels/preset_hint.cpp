#include "ui/views/panels/preset_hint.h"

#include <QHBoxLayout>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

PresetHint::PresetHint(QWidget* parent)
    : QFrame(parent),
      textArea_(new QWidget(this)),
      words_(new QWidget(this)),
      text_(new FittingLabel(this)),
      more_(styledButton(tr("More"), ButtonStyle::Link, this)) {
    setObjectName(QStringLiteral("presetHint"));
    text_->setWordWrap(true);
    text_->setObjectName(QStringLiteral("hintText"));
    text_->setShrinksType(true);
    text_->setProperty("textStyle", "caption");
    more_->setObjectName(QStringLiteral("moreHint"));
    more_->setAccessibleName(tr("Show the full hint"));
    const auto rowIn = [](QWidget* parent, QWidget* stretched) {
        auto* row = new QHBoxLayout(parent);
        row->setContentsMargins(0, 0, 0, 0);
        row->addWidget(stretched, 1);
        return row;
    };
    rowIn(words_, text_)->addWidget(more_);
    rowIn(textArea_, words_);
    rowIn(this, textArea_);
    connect(text_, &FittingLabel::fitted, this,
            [this] { more_->setVisible(text_->isShortened() && !verdict_.contains(text_->text())); });
    connect(more_, &QPushButton::clicked, this, &PresetHint::showFullText);
    refresh();
}

void PresetHint::setButton(QWidget& button) {
    layout()->addWidget(&button);
}

void PresetHint::setVerdict(const QStringList& wordings, Tone tone) {
    if (wordings == verdict_ && tone == tone_) return;
    verdict_ = wordings;
    tone_ = tone;
    refresh();
}

QString PresetHint::note() const {
    return forNextRun_ && note_.isEmpty() ? tr("The run on the screen is not from this example.") : note_;
}

void PresetHint::set(const Preset& preset) {
    preset_ = preset;
    refresh();
    Q_EMIT changed();
}

void PresetHint::setForNextRun(bool on) {
    forNextRun_ = on;
    refresh();
    Q_EMIT noteChanged();
}

void PresetHint::setNote(const QString& note) {
    note_ = note;
    refresh();
    Q_EMIT noteChanged();
}

void PresetHint::setFallback(const QString& text) {
    fallback_ = text;
    refresh();
}

void PresetHint::setCovered(bool covered) {
    words_->setHidden(covered);
}

QString PresetHint::text() const {
    return example().hint;
}

/// A hint for the next run already says what a note would.
bool PresetHint::showsNote() const {
    return !note_.isEmpty() && (!forNextRun_ || text().isEmpty());
}

QStringList PresetHint::wordings() const {
    if (!verdict_.isEmpty()) return verdict_ + leadingSentences(verdict_.last());
    if (showsNote()) return leadingSentences(note_);
    if (text().isEmpty()) return leadingSentences(fallback_);
    if (forNextRun_) return leadingSentences(tr("For the next run: %1. %2").arg(preset_.title, text()));
    return leadingSentences(text()) << preset_.subtitle;
}

void PresetHint::refresh() {
    QSizePolicy reserved = more_->sizePolicy();
    reserved.setRetainSizeWhenHidden(verdict_.isEmpty());
    more_->setSizePolicy(reserved);
    const char* verdictTone = tone_ == Tone::Alert ? "alert" : tone_ == Tone::Outcome ? "outcome" : "plain";
    const QString tone = verdict_.isEmpty() ? "" : verdictTone;
    if (property("tone") != tone) {
        for (QWidget* styled : std::initializer_list<QWidget*>{this, text_}) restyle(*styled, "tone", tone);
        layout()->setContentsMargins(tone.isEmpty() ? QMargins() : QMargins(12, 0, 6, 0));
    }
    restyle(*text_, "note", showsNote() && verdict_.isEmpty());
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
