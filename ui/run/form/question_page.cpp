#include "ui/run/form/question_page.h"

#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "engine/lessons/conclusions.h"
#include "engine/model/learning_rates.h"
#include "ui/kit/controls.h"
#include "ui/kit/tab_stops.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/key_editors.h"
#include "ui/run/form/summary_row.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

QuestionPage::QuestionPage(SettingsDocument& document, QWidget* parent)
    : FormPage(document, parent),
      upper_(new QVBoxLayout(new QWidget(this))),
      controls_(new QVBoxLayout),
      question_(styledLabel({}, TextStyle::Heading, this)),
      hint_(styledLabel({}, TextStyle::Body, this)),
      caption_(styledLabel({}, TextStyle::Caption, this)),
      why_(styledLabel({}, TextStyle::Body, this)),
      next_(styledLabel({}, TextStyle::Body, this)),
      whyBox_(surfaceFrame(Surface::Well, this)),
      runAll_(styledButton(tr("Run all"), ButtonStyle::Link, upper_->parentWidget())),
      nextExample_(styledButton(tr("Open that example"), ButtonStyle::Link, upper_->parentWidget())),
      edit_(new SummaryRow(tr("Edit the demo"), this)),
      present_(new SummaryRow(tr("Present"), this)),
      lesson_(new SummaryRow(tr("Open the lesson"), this)),
      all_(new SummaryRow(tr("All settings"), this)) {
    setObjectName(QStringLiteral("questionPage"));
    question_->setObjectName(QStringLiteral("exampleQuestion"));
    hint_->setProperty("muted", true);
    for (QLabel* label : {question_, hint_, caption_, why_, next_}) {
        label->setWordWrap(true);
        label->setMinimumWidth(1);  // a long word must not widen the form
    }
    controls_->addStretch();
    upper_->addWidget(question_);
    upper_->addWidget(hint_);
    upper_->addLayout(controls_);
    upper_->addWidget(caption_);
    upper_->addWidget(whyBox_);
    upper_->addWidget(next_);
    upper_->addWidget(nextExample_, 0, Qt::AlignLeft);
    auto* explanation = new QVBoxLayout(whyBox_);
    explanation->setSpacing(2);
    explanation->addWidget(styledLabel(tr("Why"), TextStyle::Title));
    explanation->addWidget(why_);
    why_->setObjectName(QStringLiteral("exampleWhy"));
    runAll_->setFocusPolicy(Qt::TabFocus);
    runAll_->hide();
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addWidget(upper_->parentWidget());
    column->addStretch(1);
    for (const auto& [left, right] : {std::pair(edit_, present_), {lesson_, all_}}) {
        auto* links = new QHBoxLayout;
        links->addWidget(left, 6);
        links->addWidget(right, 5);
        column->addLayout(links);
    }
    present_->setToolTip(tr("Show the demo in full screen, and step through it with Page Down (F5)"));
    connect(edit_, &SummaryRow::clicked, this, [this] { Q_EMIT editingWanted(true); });
    connect(present_, &SummaryRow::clicked, this, &QuestionPage::presentationWanted);
    connect(runAll_, &QPushButton::clicked, this, &QuestionPage::runAllClicked);
    connect(nextExample_, &QPushButton::clicked, this, &QuestionPage::nextExampleWanted);
    connect(lesson_, &SummaryRow::clicked, this, [this] { Q_EMIT lessonWanted(example_.lesson); });
    connect(all_, &SummaryRow::clicked, this, &QuestionPage::allSettingsWanted);
}

void QuestionPage::themeChanged() {
    const int margin = theme().space(3);
    upper_->setContentsMargins(margin, margin, margin, theme().space(1));
    upper_->setSpacing(theme().space(2));
    controls_->setContentsMargins({});
    controls_->setSpacing(theme().space(theme().sparse ? 1 : 2));
    whyBox_->layout()->setContentsMargins(theme().space(2), theme().space(1), theme().space(2),
                                          theme().space(2));
    for (SummaryRow* row : {edit_, present_, lesson_, all_})
        row->setRowHeight(theme().space(theme().sparse ? 7 : 9));
    showTexts();
}

void QuestionPage::setExample(const Preset& example, bool isReplaced) {
    if (isReplaced || !example.isDemo()) explains_ = isEditing_ = false;
    isEditing_ |= !example.problems.empty();
    example_ = example;
    const ExampleQuestion& question = example.question;
    question_->setText(QString::fromStdString(question.text));
    hint_->setText(example.hint);
    why_->setText(example.why);
    lesson_->setVisible(!example.lesson.isEmpty());
    setEditors({});
    alternatives_.clear();
    alternativesOf_.reset();
    chart_ = chartOfAlternatives(question);
    previousPhrase_.clear();
    showTexts();
}

void QuestionPage::explain() {
    if (!std::exchange(explains_, true)) showTexts();
}

void QuestionPage::setNextQuestion(const QString& question) {
    nextQuestion_ = question;
    showTexts();
}

/// A projector has room for the hint or the explanation.
void QuestionPage::showTexts() {
    const bool hasWhy = explains_ && !isRefuted_ && !example_.why.isEmpty();
    whyBox_->setVisible(hasWhy);
    next_->setText(explains_ ? tr("Try next: %1").arg(nextQuestion_)
                             : tr("Try next: move one of the controls."));
    next_->setVisible(!nextQuestion_.isEmpty() && !theme().sparse && (explains_ || example_.goals.isEmpty()));
    nextExample_->setVisible(!next_->isHidden() && explains_);
    hint_->setVisible(!example_.hint.isEmpty() && (!hasWhy || !theme().sparse));
    for (SummaryRow* row : {edit_, present_}) row->setVisible(!isEditing_ && !theme().sparse);
    restyle(*why_, "textStyle", theme().sparse ? "caption" : "body");
}

const std::vector<std::optional<RunSpec>>& QuestionPage::alternatives() const {
    const RunSpec& spec = document().validSpec();
    const auto isPresent = [&](const std::optional<RunSpec>& one) { return one && isSameRun(*one, spec); };
    if (chart_.entries.empty() || isPresent(alternativesOf_) || std::ranges::any_of(alternatives_, isPresent))
        return alternatives_;
    alternativesOf_ = spec;
    alternatives_.clear();
    const ExampleControl& control = example_.question.controls.front();
    for (const boost::json::value& value : control.values) {
        const auto changed = example_.question.with(spec, control, value);
        alternatives_.push_back(changed ? std::optional(*changed) : std::nullopt);
    }
    return alternatives_;
}

void QuestionPage::showAnswers(std::vector<AnswerChart::Entry> entries, RunAll runAll,
                               const QString& previous, const QString& progress) {
    chart_.entries = std::move(entries);
    chart_.entries.resize(alternatives().size());
    previousPhrase_ = previous;
    showCaption();
    std::vector<std::optional<RunOutcome>> outcomes(chart_.entries.size());
    std::ranges::transform(chart_.entries, outcomes.begin(), &AnswerChart::Entry::outcome);
    const bool isRefuted = Conclusions::of(example_.question).refute(example_.why.toStdString(), outcomes);
    if (std::exchange(isRefuted_, isRefuted) != isRefuted) showTexts();
    if (runAll == RunAll::UnderWay)
        runAll_->setText(progress.isEmpty() ? tr("Cancel") : tr("Cancel (%1)").arg(progress));
    else if (runAll == RunAll::Checked)
        runAll_->setText(tr("Checked fairly"));
    else
        runAll_->setText(runAll == RunAll::Check ? tr("Check fairly") : tr("Run all"));
    runAll_->setToolTip(
        runAll == RunAll::Check
            ? tr("Runs each alternative with several seeds. For a question about learning, it first "
                 "finds the best learning rate of each.")
            : QString());
    runAll_->setEnabled(runAll != RunAll::Disabled && runAll != RunAll::Checked);
    for (SettingEditor* one : editors())
        if (auto* bars = qobject_cast<AlternativeBars*>(one)) bars->refresh();
    update();
}

void QuestionPage::setCaption(const QString& text) {
    captionText_ = text;
    showCaption();
}

QString QuestionPage::previousLegend() const {
    if (previousPhrase_.isEmpty() || chart_.entries.empty() || chart_.measure.empty()) return {};
    if (example_.question.controls.front().isSlider()) return tr("Small dots: %1. ").arg(previousPhrase_);
    QStringList values;
    for (std::size_t entry = 0; entry < chart_.entries.size(); ++entry)
        if (const auto value = chart_.previousValue(entry, chart_.measure.front()))
            values << QString::fromStdString(measureText(chart_.measure.front(), *value));
    if (values.isEmpty()) return {};
    if (theme().sparse && values.size() > 2) return tr("Thin bars: %1. ").arg(previousPhrase_);
    return tr("Thin bars: %1 (%2). ").arg(previousPhrase_, values.join(QStringLiteral(", ")));
}

void QuestionPage::showCaption() {
    const QString problems = document().problemText();
    restyle(*caption_, "problem", !problems.isEmpty());
    QStringList rates;
    if (const auto& controls = example_.question.controls;
        !controls.empty() && !controls.front().learningRates.empty())
        for (const auto& spec : alternatives())
            rates << (spec ? QString::number(configuredRate(*spec), 'g', 3) : QStringLiteral("–"));
    QString note = rates.isEmpty()
                       ? QString()
                       : tr("Each has its own learning rate: %1. ").arg(rates.join(QStringLiteral(", ")));
    if (const auto& controls = example_.question.controls;
        !controls.empty() && !controls.front().ownSettings.empty())
        note = tr("Each has the settings that suit it best. ");
    QStringList tuned;
    for (const AnswerChart::Entry& entry : chart_.entries)
        if (entry.outcome && entry.outcome->tunedFrom)
            tuned << QString::number(configuredRate(entry.outcome->spec), 'g', 3);
    if (!tuned.isEmpty())
        note =
            tr("These results use each one's best learning rate: %1. ").arg(tuned.join(QStringLiteral(", ")));
    caption_->setText(problems.isEmpty() ? (previousLegend() + note + captionText_).trimmed() : problems);
    caption_->setVisible(!caption_->text().isEmpty());
}

SettingEditor* QuestionPage::makeEditor(const FormRow& row, ExampleControl control) {
    if (control.label.empty()) control.label = row.label;
    const bool isChart = control.path == example_.question.controls.front().path && !chart_.entries.empty() &&
                         !chart_.measure.empty();
    SettingEditor* made =
        adopt(isChart && !control.isSlider()
                  ? new AlternativeBars(row, control, chart_, upper_->parentWidget())
                  : makeExampleEditor(row, control, isChart ? new AlternativePoints(chart_) : nullptr,
                                      upper_->parentWidget()));
    made->setAccessibleName(QString::fromStdString(control.label));
    disconnect(made, &SettingEditor::edited, &document(), nullptr);
    connect(made, &SettingEditor::edited, &document(), std::bind_front(&QuestionPage::apply, this));
    connect(made, &SettingEditor::finishedTyping, this, &QuestionPage::controlReleased);
    connect(made, &SettingEditor::sweepWanted, this, &QuestionPage::sweepWanted);
    made->show();
    return made;
}

void QuestionPage::apply(const std::string& path, const boost::json::value& value, bool typing) {
    const ExampleQuestion& question = example_.question;
    const auto control = std::ranges::find(question.controls, path, &ExampleControl::path);
    const auto index = control->indexOf(value);
    std::optional<RunSpec> next;
    if (index && !typing && document().problems().empty()) {
        if (control == question.controls.begin())
            next = alternatives().at(*index);
        else if (const auto changed = question.with(document().validSpec(), *control, value))
            next = *changed;
    }
    if (next) next->name = document().validSpec().name;
    // The document adjusts whatever else an invalid value rules out.
    next ? document().changeTo(*next, path) : document().change(path, value, typing);
    if (!typing) Q_EMIT controlReleased();
}

void QuestionPage::presentEditor(const FormState& state) {
    if (isEditing_ && !editor_) {
        editor_ = new DemoEditor(document(), pictures_, this);
        editor_->hide();
        static_cast<QVBoxLayout*>(layout())->insertWidget(0, editor_);
        connect(editor_, &DemoEditor::finished, this, [this] {
            Q_EMIT editingWanted(false);
            Q_EMIT controlReleased();
        });
    }
    if (!editor_) return;
    const bool opens = isEditing_ && editor_->isHidden();
    upper_->parentWidget()->setVisible(!isEditing_);
    editor_->setVisible(isEditing_);
    if (opens) editor_->focusQuestion();
    if (isEditing_) editor_->present(state);
    showTexts();
}

void QuestionPage::present(const FormState& state) {
    presentEditor(state);
    if (isEditing_) return setEditors({});
    const std::vector<ExampleControl>& controls = example_.question.controls;
    std::vector<SettingEditor*> shown;
    for (const ExampleControl& control : controls) {
        const ShownRow* row = state.find(control.path);
        if (!row) continue;  // another control has chosen a kind without this setting
        if (isIdle_ && isIdle_(control.path)) continue;
        // A list's row has only the number of its items.
        ShownRow withItems;
        if (row->row.editor == FormRow::Editor::List) {
            withItems = *std::exchange(row, &withItems);
            withItems.row.value = control.valueIn(document().validSpec());
        }
        if (&control == &controls.front()) chart_.chosen = control.indexOf(row->row.value);
        SettingEditor* one = editor(control.path);
        if (!one || !one->fits(row->row)) one = makeEditor(row->row, control);
        one->present(*row);
        shown.push_back(one);
    }
    std::vector<QWidget*> widgets(shown.begin(), shown.end());
    runAll_->setVisible(!shown.empty() && shown.front()->path() == controls.front().path &&
                        !chart_.measure.empty());
    if (!runAll_->isHidden()) widgets.insert(widgets.begin() + 1, runAll_);
    arrange(*controls_, widgets);
    controls_->setAlignment(runAll_, Qt::AlignRight);
    setEditors(std::move(shown));
    showCaption();
}

QWidget& QuestionPage::allSettingsRow() const {
    return *all_;
}

std::vector<QWidget*> QuestionPage::tabOrder() const {
    std::vector<QWidget*> order;
    for (const SettingEditor* one : editors()) {
        std::ranges::copy(one->tabOrder(), std::back_inserter(order));
        if (one == editors().front()) order.push_back(runAll_);
    }
    if (isEditing_ && editor_) addTabStops(editor_, order);
    order.insert(order.end(), {nextExample_, edit_, present_, lesson_, all_});
    return order;
}

}  // namespace rondo::ui
