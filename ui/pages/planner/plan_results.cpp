#include "ui/pages/planner/plan_results.h"

#include <QBoxLayout>
#include <QScrollArea>
#include <QStackedWidget>

#include "ui/kit/number_text.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/pages/planner/calibration_view.h"
#include "ui/pages/planner/plan_table.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/pages/planner/recommended_plans.h"

namespace rondo::ui {

PlanResults::PlanResults()
    : sections_(new SegmentedControl(
          tr("Plans"), {tr("Best plans"), tr("Fit"), tr("Do not fit"), tr("Invalid choices")}, this)),
      accuracy_(styledButton(tr("How accurate is this?"), ButtonStyle::Link, this)),
      pages_(new QStackedWidget(this)),
      recommended_(new RecommendedPlans),
      table_(new PlanTable),
      invalid_(new QScrollArea),
      reasons_(new QLabel),
      calibration_(new CalibrationView) {
    reasons_->setTextFormat(Qt::RichText);
    reasons_->setWordWrap(true);
    reasons_->setAlignment(Qt::AlignTop);
    invalid_->setAccessibleName(tr("Invalid choices"));
    invalid_->setWidget(reasons_);
    invalid_->setWidgetResizable(true);
    reasons_->setObjectName(QStringLiteral("setupPage"));
    for (QWidget* page : std::initializer_list<QWidget*>{recommended_, table_, invalid_, calibration_})
        pages_->addWidget(page);
    auto* head = new QHBoxLayout;
    head->addWidget(sections_);
    head->addStretch();
    head->addWidget(accuracy_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->addLayout(head);
    column->addWidget(pages_, 1);
    connect(sections_, &SegmentedControl::chosen, this, &PlanResults::showSection);
    connect(table_, &PlanTable::planSelected, this, [this] { showPage(pages_->currentWidget()); });
    connect(accuracy_, &QPushButton::clicked, this,
            [this] { pages_->currentWidget() == calibration_ ? showPlans() : showPage(calibration_); });
    connect(recommended_, &RecommendedPlans::chosen, table_, &PlanTable::jumpTo);
}

void PlanResults::themeChanged() {
    layout()->setSpacing(theme().space(1));
    sections_->setFixedWidth(theme().space(theme().sparse ? 112 : 126));
}

void PlanResults::present(std::shared_ptr<const PlannedRequest> planned) {
    if (planned == planned_) return;
    planned_ = std::move(planned);
    const PlanList& list = planned_->list;
    const auto name = [this](Section section, std::size_t count, const QString& one, const QString& many) {
        QAbstractButton& option = sections_->option(section);
        option.setText(countedText(static_cast<qint64>(count), one, many));
        option.setAccessibleDescription(option.text());
        option.setEnabled(count > 0);
    };
    name(Fitting, list.fitting, tr("1 plan fits"), tr("%1 plans fit"));
    name(NotFitting, list.plans.size() - list.fitting, tr("1 does not fit"), tr("%1 do not fit"));
    name(Invalid, list.rejected.size(), tr("1 invalid choice"), tr("%1 invalid choices"));
    sections_->option(Recommended).setEnabled(list.fitting > 0);
    recommended_->present(*planned_);
    presentInvalidChoices();
    table_->present(planned_);
    if (pages_->currentWidget() != invalid_ || list.rejected.empty()) showPlans();
}

void PlanResults::presentInvalidChoices() {
    QString rows;
    for (const RejectedChoice& rejected : planned_->list.rejected)
        rows += QStringLiteral("<tr><td width='28%'><b>%1</b></td><td>%2</td></tr>")
                    .arg(QString::fromStdString(rejected.choice).toHtmlEscaped(),
                         planSentence(rejected.reason).toHtmlEscaped());
    reasons_->setText(QStringLiteral("<table width='100%' cellpadding='5'>") + rows + "</table>");
}

void PlanResults::showSection(int section) {
    if (section == Invalid) return showPage(invalid_);
    tableWanted_ = section != Recommended;
    showPlans();
    if (tableWanted_) table_->jumpTo(section == Fitting ? 0 : planned_->list.fitting);
}

void PlanResults::showPlans() {
    if (tableWanted_ || planned_->recommended.empty()) return showPage(table_);
    if (!recommended_->select(table_->selected())) table_->jumpTo(planned_->recommended.front().plan);
    showPage(recommended_);
}

void PlanResults::showPage(QWidget* page) {
    pages_->setCurrentWidget(page);
    accuracy_->setText(page == calibration_ ? tr("Back to the plans") : tr("How accurate is this?"));
    const Section ofTable = table_->selected() < planned_->list.fitting ? Fitting : NotFitting;
    recommended_->select(table_->selected());
    sections_->setCurrent(page == recommended_ ? Recommended
                          : page == table_     ? ofTable
                          : page == invalid_   ? Invalid
                                               : -1);
}

}  // namespace rondo::ui
