#include "ui/run/form/setting_note.h"

#include <QHBoxLayout>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

SettingNote::SettingNote(QWidget* parent)
    : Themed(parent), icon_(new QLabel(this)), text_(styledLabel({}, TextStyle::Caption, this)) {
    auto* line = new QHBoxLayout(this);
    line->setContentsMargins(0, 0, 0, 3);
    line->setSpacing(5);
    text_->setWordWrap(true);
    text_->setMinimumWidth(1);  // a long file name must not widen the form
    text_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    line->addWidget(icon_, 0, Qt::AlignTop);
    line->addWidget(text_, 1);
    icon_->hide();
    hide();
}

void SettingNote::themeChanged() {
    problemColour_ = theme().fault;
    doubtColour_ = theme().mutedText;
    showIcon();
}

void SettingNote::present(const QString& text, Kind kind) {
    text_->setText(text);
    if (isHidden() != text.isEmpty()) setVisible(!text.isEmpty());
    if (text.isEmpty() || kind == kind_) return;
    kind_ = kind;
    restyle(*text_, "problem", kind == Kind::Problem);
    showIcon();
}

void SettingNote::showIcon() {
    icon_->setVisible(kind_ != Kind::Reason);
    if (kind_ == Kind::Reason) return;
    const QIcon mark = kind_ == Kind::Problem ? icon(QStringLiteral("error"), problemColour_)
                                              : icon(QStringLiteral("warning"), doubtColour_);
    icon_->setPixmap(mark.pixmap(14, 14));
}

}  // namespace rondo::ui
