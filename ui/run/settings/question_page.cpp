#include "ui/run/settings/question_page.h"

#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/key_editors.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/settings/summary_row.h"

namespace rondo::ui {

QuestionPage::QuestionPage(SettingsDocument& document, QWidget* parent)
    : FormPage(document, parent),
      upper_(new QVBoxLayout),
      controls_(new QVBoxLayout),
      question_(styledLabel({}, TextStyle::Heading, this)),
      hint_(styledLabel({}, TextStyle::Body, this)),
      caption_(styledLabel({}, TextStyle::Caption, this)),
      warnings_(styledLabel({}, TextStyle::Caption, this)),
      lesson_(new SummaryRow(tr("Open the lesson"), this)),
      all_(new SummaryRow(tr("All settings"), this)) {
    setObjectName(QStringLiteral("questionPage"));
    question_->setObjectName(QStringLiteral("exampleQuestion"));
    hint_->setProperty("muted", true);
    for (QLabel* label : {question_, hint_, caption_, warnings_}) label->setWordWrap(true);
    controls_->addStretch();
    upper_->addWidget(question_);
    upper_->addWidget(hint_);
    upper_->addLayout(controls_);
    upper_->addWidget(caption_);
    upper_->addWidget(warnings_);
    warnings_->setProperty("problem", true);
    warnings_->hide();
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addLayout(upper_);
    column->addStretch(1);
    column->addWidget(lesson_);
    column->addWidget(all_);
    connect(lesson_, &SummaryRow::clicked, this, [this] { Q_EMIT lessonWanted(example_.lesson); });
    connect(all_, &SummaryRow::clicked, this, &QuestionPage::allSettingsWanted);
}

void QuestionPage::themeChanged() {
    const int margin = theme().space(3);
    upper_->setContentsMargins(margin, margin, margin, theme().space(1));
    upper_->setSpacing(theme().space(2));
    controls_->setContentsMargins(0, theme().space(2), 0, 0);
    controls_->setSpacing(theme().space(3));
    for (SummaryRow* row : {lesson_, all_}) row->setRowHeight(theme().space(9));
}

void QuestionPage::setExample(const Preset& example) {
    example_ = example;
    original_ = document().json();
    question_->setText(example.question);
    hint_->setText(example.hint);
    lesson_->setVisible(!example.lesson.isEmpty());
    setEditors({});
}

void QuestionPage::setCaption(const QString& text) {
    captionText_ = text;
    showCaption();
}

void QuestionPage::setWarnings(const QStringList& warnings) {
    warnings_->setText(warnings.join(u'\n'));
    warnings_->setVisible(!warnings.isEmpty());
}

void QuestionPage::showCaption() {
    const QString problems = document().problemText();
    restyle(*caption_, "problem", !problems.isEmpty());
    caption_->setText(problems.isEmpty() ? captionText_ : problems);
}

SettingEditor* QuestionPage::makeEditor(const FormRow& row, ExampleControl control) {
    if (control.label.isEmpty()) control.label = QString::fromStdString(row.label);
    SettingEditor* made = adopt(makeExampleEditor(row, control, this));
    made->setAccessibleName(control.label);
    disconnect(made, &SettingEditor::edited, &document(), nullptr);
    connect(made, &SettingEditor::edited, &document(), std::bind_front(&QuestionPage::apply, this));
    connect(made, &SettingEditor::finishedTyping, this, &QuestionPage::controlReleased);
    connect(made, &SettingEditor::sweepWanted, this, &QuestionPage::sweepWanted);
    made->show();
    return made;
}

/// Another kind or partition replaces settings of its group, so the way back to the example's restores them.
void QuestionPage::apply(const std::string& path, const boost::json::value& value, bool typing) {
    const std::string group(parentPath(path));
    const bool replacesOthers = path.ends_with(".kind") || path == "algorithm.partition";
    if (replacesOthers && valueAt(original_, path) == value && valueAt(document().json(), path) != value)
        document().change(group, valueAt(original_, group), false);
    else
        document().change(path, value, typing);
    if (!typing) Q_EMIT controlReleased();
}

void QuestionPage::present(const FormState& state) {
    std::vector<SettingEditor*> shown;
    for (const ExampleControl& control : example_.controls) {
        const ShownRow* row = state.find(control.path);
        if (!row) continue;  // another control has chosen a kind without this setting
        if (isIdle_ && isIdle_(control.path)) continue;
        SettingEditor* one = editor(control.path);
        if (!one || !one->fits(row->row)) one = makeEditor(row->row, control);
        one->present(*row);
        shown.push_back(one);
    }
    arrange(*controls_, {shown.begin(), shown.end()});
    setEditors(std::move(shown));
    showCaption();
}

QWidget& QuestionPage::allSettingsRow() const {
    return *all_;
}

std::vector<QWidget*> QuestionPage::tabOrder() const {
    std::vector<QWidget*> order;
    for (const SettingEditor* one : editors()) std::ranges::copy(one->tabOrder(), std::back_inserter(order));
    order.insert(order.end(), {lesson_, all_});
    return order;
}

}  // namespace rondo::ui
