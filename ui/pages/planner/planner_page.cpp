#include "ui/pages/planner/planner_page.h"

#include <QDropEvent>
#include <QFileInfo>
#include <QMimeData>
#include <QPushButton>
#include <QSplitter>

#include "engine/planner/calibration.h"
#include "engine/planner/plan_advice.h"
#include "engine/planner/plan_assumptions.h"
#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/planner/plan_details.h"
#include "ui/pages/planner/plan_results.h"
#include "ui/pages/planner/plan_table.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/pages/planner/planner_form.h"

namespace rondo::ui {

namespace {

/// Empty unless one file is dragged whose name says that it is a model's configuration.
QString draggedConfig(const QDropEvent& event) {
    const QList<QUrl> urls = event.mimeData()->urls();
    const QString file = urls.size() == 1 ? urls[0].toLocalFile() : QString();
    const QString name = QFileInfo(file).fileName();
    return name.contains(u"config") && name.endsWith(u".json") ? file : QString();
}

}  // namespace

PlannerPage::PlannerPage(PlannerDocument& document)
    : document_(document),
      form_(new PlannerForm(document)),
      banner_(surfaceFrame(Surface::Well)),
      answer_(styledLabel({}, TextStyle::Body, banner_)),
      leaner_(styledButton({}, ButtonStyle::Primary, banner_)),
      assumptions_(styledLabel({}, TextStyle::Caption, this)),
      results_(new PlanResults),
      details_(new PlanDetails),
      formCard_(cardAround("plannerForm", form_)),
      upper_(new QWidget) {
    setObjectName(QStringLiteral("plannerPage"));
    setAcceptDrops(true);
    answer_->setObjectName(QStringLiteral("plannerAnswer"));
    answer_->setWordWrap(true);
    answer_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* advice = new QHBoxLayout(banner_);
    advice->addWidget(answer_, 1);
    advice->addWidget(leaner_);
    assumptions_->setObjectName(QStringLiteral("plannerAssumptions"));
    assumptions_->setWordWrap(true);
    auto* column = new QVBoxLayout(upper_);
    column->addWidget(banner_);
    column->addWidget(results_, 1);
    column->addWidget(assumptions_);
    QSplitter* rows =
        splitterOf(Qt::Vertical, cardAround("plannerPlans", upper_), cardAround("plannerDetails", details_));
    // On a projector, the plans need most of the height for their large type.
    onThemeChange(*rows, this,
                  [this, rows] { setSecondFraction(*rows, themeOf(*this).sparse ? 0.43 : 0.56); });
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(kCardGap, kCardGap, kCardGap, kCardGap);
    row->setSpacing(kCardGap);
    row->addWidget(formCard_);
    row->addWidget(rows, 1);

    connect(&document, &PlannerDocument::changed, this, &PlannerPage::present);
    connect(leaner_, &QPushButton::clicked, &document, &PlannerDocument::useLeanerTraining);
    connect(form_, &PlannerForm::configWanted, this, &PlannerPage::configWanted);
    connect(&results_->table(), &PlanTable::planOpened, this, &PlannerPage::labWanted);
    connect(&results_->table(), &PlanTable::planSelected, this,
            [this] { details_->present(document_.result()->request, selected()); });
    constexpr int kSlowSearchMs = 300;
    slowSearch_.setSingleShot(true);
    slowSearch_.setInterval(kSlowSearchMs);
    connect(&slowSearch_, &QTimer::timeout, this,
            [this] { showStatus(tr("Searching for plans…"), false, true); });
    showStatus({}, false, true);
    present();
}

void PlannerPage::themeChanged() {
    details_->setMinimumHeight(theme().space(42));
    details_->parentWidget()->setMaximumHeight(theme().space(130));
    upper_->layout()->setContentsMargins(theme().space(2), theme().space(2), theme().space(2),
                                         theme().space(1));
    upper_->layout()->setSpacing(theme().space(2));
    banner_->layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(3),
                                          theme().space(1));
    formCard_->setFixedWidth(formCardWidth(*this, theme()));
    showAssumptions();
}

/// On a projector, a warning needs their room.
void PlannerPage::showAssumptions() {
    assumptions_->setVisible(!assumptions_->text().isEmpty() &&
                             !(theme().sparse && answer_->property("problem").toBool()));
}

void PlannerPage::openConfig(const QString& file) {
    const Problems problems = document_.openConfig(file);
    if (problems.empty()) return;
    const QFileInfo info(file);
    form_->showFileProblem(QString::fromStdString(textOf(problems)).replace(file, info.fileName()));
}

const RankedPlan& PlannerPage::selected() const {
    return document_.result()->list.plans[results_->table().selected()];
}

void PlannerPage::present() {
    if (document_.searching()) return slowSearch_.start();
    slowSearch_.stop();
    const auto& planned = document_.result();
    if (planned) {
        results_->present(planned);
        QStringList sentences;
        for (const std::string& sentence : assumptionsOf(planned->request))
            sentences << QString::fromStdString(sentence);
        sentences << QString::fromStdString(frameworksText(planned->request));
        if (planned->list.fitting > 0) sentences << QString::fromStdString(accuracyText(planned->request));
        assumptions_->setText(sentences.join(' ').simplified());
    }
    if (const Problems problems = document_.problems(); !problems.empty())
        showStatus(planned ? outdatedPlansText(problems) : planSentence(problems.front().text()), true, true);
    else
        showStatus(planned->advice, planned->list.fitting == 0, false);
}

void PlannerPage::showStatus(const QString& text, bool warning, bool outdated) {
    answer_->setText(text);
    banner_->setVisible(!text.isEmpty());
    const bool offersLeaner = !outdated && document_.result()->leaner;
    leaner_->setVisible(offersLeaner);
    if (offersLeaner)
        leaner_->setText(tr("Use %1").arg(QString::fromStdString(document_.result()->leaner->method)));
    setSurface(*banner_, warning ? Surface::Warning : Surface::Well);
    restyle(*answer_, "problem", warning);
    showAssumptions();
    for (QWidget* part : std::initializer_list<QWidget*>{results_, details_}) {
        part->setVisible(document_.result() != nullptr);
        setFaded(*part, outdated);
        part->setEnabled(!outdated);
    }
}

void PlannerPage::resizeEvent(QResizeEvent*) {
    formCard_->setFixedWidth(formCardWidth(*this, theme()));
}

void PlannerPage::dragEnterEvent(QDragEnterEvent* event) {
    if (!draggedConfig(*event).isEmpty()) event->acceptProposedAction();
}

void PlannerPage::dropEvent(QDropEvent* event) {
    openConfig(draggedConfig(*event));
}

}  // namespace rondo::ui
