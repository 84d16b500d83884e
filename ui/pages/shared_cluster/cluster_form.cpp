#include "ui/pages/shared_cluster/cluster_form.h"

#include <QApplication>
#include <QKeyEvent>
#include <QScrollArea>
#include <QScrollBar>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/pages/shared_cluster/cluster_front_page.h"
#include "ui/pages/shared_cluster/cluster_rows.h"
#include "ui/run/form/page_header.h"
#include "ui/run/form/setting_rows.h"

namespace rondo::ui {

ClusterForm::ClusterForm(ClusterDocument& document, const ClusterSimulator& simulator, ClusterFocus& focus,
                         JobWorkloads workloads, QMenu& examples)
    : document_(document),
      simulator_(simulator),
      header_(new PageHeader(this)),
      scroll_(new QScrollArea(this)),
      front_(new ClusterFrontPage(document, examples, this)),
      jobs_(new JobsPage(document, focus, std::move(workloads), this)),
      rows_(makeClusterRows(document, this)) {
    setAccessibleName(tr("Cluster settings"));
    auto* stack = new QWidget(this);
    stack->setObjectName(QStringLiteral("setupPage"));
    auto* pages = new QVBoxLayout(stack);
    pages->setContentsMargins({});
    pages->setSpacing(0);
    pages->addWidget(front_, 1);
    pages->addWidget(jobs_);
    pages->addWidget(rows_);
    pages->addStretch();
    scroll_->setWidget(stack);
    scroll_->setWidgetResizable(true);
    scroll_->setFocusPolicy(Qt::NoFocus);
    scroll_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addWidget(header_);
    column->addWidget(scroll_, 1);
    for (QWidget* part : std::initializer_list<QWidget*>{header_, jobs_, rows_}) part->hide();

    connect(front_, &ClusterFrontPage::sectionChosen, this, &ClusterForm::openSection);
    connect(&header_->backButton(), &QToolButton::clicked, this, [this] { openSection({}); });
    connect(&simulator, &ClusterSimulator::changed, this, &ClusterForm::present);
    connect(qApp, &QApplication::focusChanged, this, [this](QWidget*, QWidget* now) {
        if (isAncestorOf(now)) now->installEventFilter(this);
    });
}

void ClusterForm::themeChanged() {
    for (QWidget* page : std::initializer_list<QWidget*>{jobs_, rows_})
        page->layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(3),
                                           theme().space(3));
}

void ClusterForm::openSection(std::optional<ClusterSection> section) {
    if (section == section_) return;
    const bool hadFocus = isAncestorOf(QApplication::focusWidget());
    const std::optional<ClusterSection> left = std::exchange(section_, section);
    present();
    const Problems& problems = simulator_.problems();
    if (section == ClusterSection::Jobs && !problems.empty() && jobOfPath(problems[0].where) != kNone)
        jobs_->select(jobOfPath(problems[0].where));
    // The keyboard moves before its widget is hidden, or Qt would pass it on to another part of the window.
    (section ? static_cast<QWidget*>(header_) : front_)->show();
    if (section) header_->present(clusterSectionTitle(*section));
    if (hadFocus) (section ? static_cast<QWidget&>(header_->backButton()) : front_->rowOf(*left)).setFocus();
    header_->setVisible(section.has_value());
    front_->setVisible(!section);
    jobs_->setVisible(section == ClusterSection::Jobs);
    rows_->setVisible(section && section != ClusterSection::Jobs);
    scroll_->verticalScrollBar()->setValue(0);
}

std::vector<FormRow> ClusterForm::rowsOfSection() const {
    std::vector<FormRow> rows = document_.commonRows();
    std::erase_if(rows, [this](const FormRow& row) {
        // The page's title stands for the heading, unless it has several groups.
        const bool isTitle = row.editor == FormRow::Editor::Heading && section_ != ClusterSection::Failures;
        return clusterSectionOf(row.path) != section_ || isTitle || front_->offersChoice(row.path);
    });
    // The seed comes first in a file, but belongs after the rate of the failures that it draws.
    if (const auto rate = std::ranges::find(rows, "failures.mtbf_seconds", &FormRow::path);
        rate != rows.end())
        std::rotate(rows.begin(), rows.begin() + 1, rate + 1);
    return rows;
}

void ClusterForm::present() {
    if (!section_)
        front_->present(simulator_.problems());
    else if (section_ == ClusterSection::Jobs)
        jobs_->present(simulator_.problems());
    else
        rows_->present(rowsOfSection(), simulator_.problems());
}

void ClusterForm::keyPressEvent(QKeyEvent* event) {
    if (section_ && (event->key() == Qt::Key_Escape || event->matches(QKeySequence::Back)))
        return openSection({});
    QWidget::keyPressEvent(event);
}

/// A field's own undo only knows typed text, so the keys for undo and redo are left to the Edit menu.
bool ClusterForm::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::FocusIn &&
        static_cast<QFocusEvent*>(event)->reason() != Qt::MouseFocusReason)
        scroll_->ensureWidgetVisible(static_cast<QWidget*>(watched));
    if (event->type() != QEvent::ShortcutOverride) return false;
    const auto* key = static_cast<QKeyEvent*>(event);
    if (!key->matches(QKeySequence::Undo) && !key->matches(QKeySequence::Redo)) return false;
    event->ignore();
    return true;
}

}  // namespace rondo::ui
