#include "ui/pages/lab/question_slide.h"

#include <QLabel>
#include <QVBoxLayout>

#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

QuestionSlide::QuestionSlide()
    : question_(styledLabel({}, TextStyle::Display, this)), hint_(new FittingLabel(this)) {
    question_->setObjectName(QStringLiteral("slideQuestion"));
    question_->setAlignment(Qt::AlignLeft | Qt::AlignBottom);
    hint_->setAlignment(Qt::AlignLeft | Qt::AlignTop);
    hint_->setProperty("muted", true);
    auto* column = new QVBoxLayout(this);
    for (QLabel* label : std::initializer_list<QLabel*>{question_, hint_}) {
        label->setWordWrap(true);
        label->setMinimumWidth(1);  // a long word must not widen the slide
        column->addWidget(label, 1);
    }
}

void QuestionSlide::present(const QString& question, const QString& hint) {
    question_->setText(question);
    hint_->setWordings(leadingSentences(hint));
}

void QuestionSlide::themeChanged() {
    layout()->setContentsMargins(theme().space(14), theme().space(4), theme().space(14), theme().space(4));
    layout()->setSpacing(theme().space(4));
}

}  // namespace rondo::ui
