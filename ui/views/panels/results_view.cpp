#include "ui/views/panels/results_view.h"

#include <QAbstractButton>
#include <QBoxLayout>
#include <QStackedLayout>

#include "ui/kit/segmented_control.h"
#include "ui/tr.h"
#include "ui/views/charts/why_view.h"
#include "ui/views/panels/results_panel.h"

namespace rondo::ui {

namespace {

int resultSectionIndex(const QString& name) {
    return static_cast<int>(QStringList{"results", "why"}.indexOf(name));
}

QStringList resultSectionTitles() {
    return {tr("Report"), tr("Time split")};
}

}  // namespace

ResultsView::ResultsView(const RunStore& store, Focus& focus)
    : store_(store),
      choice_(new SegmentedControl(tr("Results"), resultSectionTitles(), this)),
      sections_(new QStackedLayout),
      report_(new ResultsPanel(store)),
      why_(new WhyView(store, focus)) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Results"));
    static_cast<QBoxLayout*>(choice_->layout())->setDirection(QBoxLayout::TopToBottom);
    auto* row = new QHBoxLayout(this);
    row->addWidget(choice_, 0, Qt::AlignTop);
    row->addLayout(sections_, 1);
    sections_->addWidget(report_);
    sections_->addWidget(why_);
    connect(choice_, &SegmentedControl::chosen, this, [this](int index) {
        wanted_ = index;
        refresh();
    });
    connect(&store, &RunStore::changed, this, &ResultsView::refresh);
    refresh();
}

void ResultsView::themeChanged() {
    layout()->setContentsMargins(theme().space(2), 2, 0, 0);
    layout()->setSpacing(theme().space(2));
}

QString ResultsView::sectionTitle(const QString& name) {
    return resultSectionTitles().value(resultSectionIndex(name));
}

void ResultsView::showSection(const QString& name) {
    wanted_ = std::max(0, resultSectionIndex(name));
    refresh();
}

void ResultsView::refresh() {
    const bool hasSteps = !store_.steps().empty() && !serves(store_.spec());
    const QList<bool> filled{store_.over(), hasSteps};
    for (int i = 0; i < filled.size(); ++i) choice_->option(i).setVisible(filled[i]);
    choice_->setVisible(filled.count(true) > 1);
    const int shown =
        filled[wanted_] || !filled.contains(true) ? wanted_ : static_cast<int>(filled.indexOf(true));
    if (shown != choice_->current()) choice_->setCurrent(shown);
    sections_->setCurrentIndex(shown);
}

Sheet ResultsView::sheet() const {
    return sections_->currentWidget() == why_ ? why_->sheet() : report_->sheet();
}

void ResultsView::mirror(const ResultsView& shown) {
    disconnect(&store_, nullptr, this, nullptr);
    choice_->hide();
    sections_->setCurrentIndex(shown.sections_->currentIndex());
    layout()->setContentsMargins({});
    layout()->activate();
    if (sections_->currentWidget() != report_) return;
    report_->mirror(*shown.report_);
    setSizePolicy(report_->sizePolicy());
}

QSize ResultsView::pictureSize() const {
    return sections_->currentWidget() == report_ ? report_->pictureSize() : QSize(width(), width() * 2 / 5);
}

}  // namespace rondo::ui
