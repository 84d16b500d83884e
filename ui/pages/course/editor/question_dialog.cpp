#include "ui/pages/course/editor/question_dialog.h"

#include <QButtonGroup>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QDoubleSpinBox>
#include <QFormLayout>
#include <QLineEdit>
#include <QRadioButton>
#include <algorithm>
#include <cmath>

#include "engine/lessons/quoted_text.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/themed.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

constexpr int kChoiceKind = 0, kNumberKind = 1, kMaxRangeDecimals = 9;
constexpr std::size_t kMaxTypedOptions = 12;

}  // namespace

QuestionDialog::QuestionDialog(const Lecture& lecture, int firstLaterPage,
                               const std::optional<QuestionDraft>& existing, Save save, QWidget* parent)
    : QDialog(parent),
      lecture_(lecture),
      save_(std::move(save)),
      form_(new QFormLayout(this)),
      ask_(new QLineEdit(this)),
      kind_(new SegmentedControl(tr("Kind of answer"), {tr("Choice"), tr("Number")}, this)),
      optionRows_(new QWidget(this)),
      right_(new QButtonGroup(this)),
      page_(new QComboBox(this)),
      measure_(new QComboBox(this)),
      high_(new QDoubleSpinBox(this)),
      problem_(styledLabel({}, TextStyle::Caption, this)),
      existing_(existing) {
    setWindowTitle(existing ? tr("Edit the question") : tr("Add a question"));
    ask_->setObjectName(QStringLiteral("questionText"));
    ask_->setMinimumWidth(themeOf(*parent).space(110));
    page_->setObjectName(QStringLiteral("revealingPage"));
    measure_->setObjectName(QStringLiteral("questionMeasure"));
    for (QComboBox* list : {page_, measure_})
        list->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    problem_->setObjectName(QStringLiteral("questionProblem"));
    problem_->setProperty("problem", true);
    problem_->setWordWrap(true);
    high_->setPrefix(tr("0 to "));
    auto* rows = new QGridLayout(optionRows_);
    rows->setContentsMargins({});
    rows->addWidget(styledLabel(tr("Tick the right one. Students see the tick only on the revealing page."),
                                TextStyle::Caption),
                    0, 0, 1, 2);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, this);
    buttons->button(QDialogButtonBox::Ok)->setText(existing ? tr("Save") : tr("Add"));
    form_->setSizeConstraint(QLayout::SetFixedSize);
    form_->addRow(tr("&Question"), ask_);
    form_->addRow(tr("Kind"), kind_);
    form_->addRow(tr("Answers"), optionRows_);
    form_->addRow(tr("&Revealed on"), page_);
    form_->addRow(tr("&Measure"), measure_);
    form_->addRow(tr("Ran&ge"), high_);
    form_->addRow(problem_);
    form_->addRow(buttons);

    const std::vector<LessonPage>& pages = lecture.lesson().pages;
    for (int page = firstLaterPage; page < std::ssize(pages); ++page)
        page_->addItem(tr("%1. %2").arg(page + 1).arg(QString::fromStdString(
                           withoutQuotes(pages[static_cast<std::size_t>(page)].title))),
                       page);
    const QuestionDraft first = existing.value_or(QuestionDraft{.revealedOn = firstLaterPage});
    ask_->setText(QString::fromStdString(first.ask));
    page_->setCurrentIndex(page_->findData(first.revealedOn));
    for (const std::string& option : first.options) addOption(QString::fromStdString(option));
    while (options_.size() < std::clamp<std::size_t>(first.options.size() + 1, 2, kMaxTypedOptions))
        addOption({});
    if (!first.options.empty()) right_->button(first.right)->setChecked(true);
    kind_->setCurrent(existing && first.options.empty() ? kNumberKind : kChoiceKind);
    listMeasures();
    showKind();

    connect(kind_, &SegmentedControl::chosen, this, &QuestionDialog::showKind);
    connect(right_, &QButtonGroup::idClicked, this, [this] { form_->setRowVisible(problem_, false); });
    connect(page_, &QComboBox::currentIndexChanged, this, &QuestionDialog::listMeasures);
    connect(measure_, &QComboBox::currentIndexChanged, this, &QuestionDialog::showRange);
    connect(buttons, &QDialogButtonBox::accepted, this, &QuestionDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    ask_->setFocus();
}

/// Typing into the last field adds another.
void QuestionDialog::addOption(const QString& text) {
    const int index = static_cast<int>(options_.size());
    auto* tick = new QRadioButton(optionRows_);
    tick->setAccessibleName(tr("Answer %1 is right").arg(index + 1));
    tick->setObjectName(QStringLiteral("rightAnswer"));
    auto* field = new QLineEdit(text, optionRows_);
    field->setAccessibleName(tr("Answer %1").arg(index + 1));
    field->setObjectName(QStringLiteral("answerText"));
    right_->addButton(tick, index);
    auto* rows = static_cast<QGridLayout*>(optionRows_->layout());
    rows->addWidget(tick, index + 1, 0);
    rows->addWidget(field, index + 1, 1);
    rows->setColumnStretch(1, 1);
    setTabOrder(options_.empty() ? &kind_->option(kNumberKind) : static_cast<QWidget*>(options_.back()),
                field);
    options_.push_back(field);
    connect(field, &QLineEdit::textEdited, this, [this, field] {
        if (field == options_.back() && options_.size() < kMaxTypedOptions) addOption({});
    });
}

void QuestionDialog::showKind() {
    const bool isNumber = kind_->current() == kNumberKind;
    form_->setRowVisible(optionRows_, !isNumber);
    form_->setRowVisible(measure_, isNumber);
    form_->setRowVisible(high_, isNumber);
    form_->setRowVisible(problem_, false);
}

void QuestionDialog::listMeasures() {
    const int page = page_->currentData().toInt();
    measures_ = page_->count() > 0 ? lecture_.measuresOn(page) : decltype(measures_)();
    int chosen = 0;
    if (existing_ && !existing_->figure.empty() && existing_->revealedOn == page) {
        const auto same =
            std::ranges::find(measures_, existing_->figure,
                              [](const Lecture::AskableMeasure& one) { return one.estimate.figure; });
        chosen = static_cast<int>(same - measures_.begin());
        if (same == measures_.end())
            measures_.push_back({existing_->figure, {existing_->figure, existing_->unit}});
        measures_[static_cast<std::size_t>(chosen)].estimate.high = existing_->high;
    }
    const QSignalBlocker quiet(measure_);
    measure_->clear();
    for (const Lecture::AskableMeasure& measure : measures_)
        measure_->addItem(QString::fromStdString(measure.label));
    measure_->setPlaceholderText(tr("That page has no recorded run"));
    measure_->setCurrentIndex(measures_.empty() ? kNone : chosen);
    showRange();
}

void QuestionDialog::showRange() {
    high_->setEnabled(!measures_.empty());
    if (measures_.empty()) return;
    const EstimatedMeasure& estimate =
        measures_.at(static_cast<std::size_t>(measure_->currentIndex())).estimate;
    int decimals = estimate.high < 10 ? 1 : 0;
    while (decimals < kMaxRangeDecimals &&
           QString::number(estimate.high, 'f', decimals).toDouble() != estimate.high)
        ++decimals;
    high_->setDecimals(decimals);
    high_->setRange(std::pow(10, -decimals), 1e12);
    high_->setSuffix(u' ' + QString::fromStdString(estimate.unit));
    high_->setValue(estimate.high);
}

QuestionDraft QuestionDialog::draft() const {
    QuestionDraft question{.ask = ask_->text().toStdString(),
                           .revealedOn = page_->count() > 0 ? page_->currentData().toInt() : kNone};
    if (kind_->current() == kNumberKind) {
        if (measures_.empty()) return question;
        const EstimatedMeasure& estimate =
            measures_.at(static_cast<std::size_t>(measure_->currentIndex())).estimate;
        question.figure = estimate.figure;
        question.unit = estimate.unit;
        question.high = high_->value();
        return question;
    }
    for (int i = 0; i < std::ssize(options_); ++i) {
        const QString text = options_[static_cast<std::size_t>(i)]->text().trimmed();
        if (text.isEmpty()) continue;
        if (i == right_->checkedId()) question.right = static_cast<int>(question.options.size());
        question.options.push_back(text.toStdString());
    }
    if (question.options.empty()) question.options.emplace_back();
    return question;
}

void QuestionDialog::accept() {
    const QString why = save_(draft());
    if (why.isEmpty()) return QDialog::accept();
    problem_->setText(why);
    form_->setRowVisible(problem_, true);
}

}  // namespace rondo::ui
