#include "ui/views/inference/predictions_view.h"

#include <QBoxLayout>
#include <QStackedLayout>

#include "ui/kit/segmented_control.h"
#include "ui/run/store/data_names.h"
#include "ui/tr.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/inference/values_panel.h"

namespace rondo::ui {

namespace {

int predictionSectionIndex(const QString& name) {
    return static_cast<int>(QStringList{"mistakes", "ask"}.indexOf(name));
}

QStringList predictionSectionTitles() {
    return {tr("Test set"), tr("Your input")};
}

}  // namespace

PredictionsView::PredictionsView(const RunStore& store, ClassNames& names)
    : store_(store),
      choice_(new SegmentedControl(tr("Predictions"), predictionSectionTitles(), this)),
      sections_(new QStackedLayout),
      ownInput_(new AskPanel(store, names)),
      testSet_(new MistakesPanel(store, names)),
      values_(new ValuesPanel(store)) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Predictions"));
    static_cast<QBoxLayout*>(choice_->layout())->setDirection(QBoxLayout::TopToBottom);
    auto* row = new QHBoxLayout(this);
    row->addWidget(choice_, 0, Qt::AlignTop);
    row->addLayout(sections_, 1);
    sections_->addWidget(testSet_);
    sections_->addWidget(ownInput_);
    sections_->addWidget(values_);
    connect(&store, &RunStore::changed, this, &PredictionsView::followTask);
    connect(choice_, &SegmentedControl::chosen, this, &PredictionsView::select);
    connect(testSet_, &MistakesPanel::sampleChosen, this, [this](int sample) {
        select(sections_->indexOf(ownInput_));
        ownInput_->put(sample);
    });
    select(0);
    followTask();
}

void PredictionsView::followTask() {
    const bool isRegression = store_.hasRun() ? mainScoreOf(store_) == Metric::TestR2 : nextIsRegression_;
    if (std::exchange(isRegression_, isRegression) == isRegression) return;
    choice_->setVisible(!isRegression);
    select(section_);
}

void PredictionsView::themeChanged() {
    layout()->setContentsMargins(theme().space(2), 2, 0, 0);
    layout()->setSpacing(0);
}

QString PredictionsView::sectionTitle(const QString& name) {
    return predictionSectionTitles().value(predictionSectionIndex(name));
}

void PredictionsView::showSection(const QString& name) {
    if (const int section = predictionSectionIndex(name); section >= 0) select(section);
}

void PredictionsView::select(int section) {
    choice_->setCurrent(section);
    section_ = section;
    sections_->setCurrentIndex(isRegression_ ? sections_->indexOf(values_) : section);
    setFocusProxy(sections_->currentWidget());
}

void PredictionsView::setPreview(const ResolvedRun& next) {
    ownInput_->setPreview(next);
    nextIsRegression_ = next.data().shape.isRegression();
    followTask();
}

Sheet PredictionsView::sheet() const {
    if (isRegression_) return values_->sheet();
    return sections_->currentWidget() == testSet_ ? testSet_->sheet() : ownInput_->sheet();
}

void PredictionsView::mirror(const PredictionsView& shown) {
    choice_->hide();
    select(shown.section_);
    layout()->setContentsMargins({});
    layout()->activate();
    if (isRegression_) return values_->mirror(*shown.values_);
    if (sections_->currentWidget() == testSet_) return testSet_->mirror(*shown.testSet_);
    ownInput_->mirror(*shown.ownInput_);
}

QSize PredictionsView::pictureSize() const {
    if (isRegression_) return values_->pictureSize();
    return sections_->currentWidget() == testSet_ ? testSet_->pictureSize() : ownInput_->pictureSize();
}

}  // namespace rondo::ui
