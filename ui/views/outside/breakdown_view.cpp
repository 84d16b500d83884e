#include "ui/views/outside/breakdown_view.h"

#include <QAbstractButton>
#include <QBoxLayout>
#include <QHeaderView>
#include <QTableWidget>

#include "engine/outside/outside_tables.h"
#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/outside_facts.h"

namespace rondo::ui {

namespace {

/// In the order of the view's choices.
std::array<TextTable, 5> breakdownOf(const RunStore& store) {
    const OutsideReport* details = outsideReportOf(store);
    if (!details) return {};
    TextTable totals;
    if (store.spec().origin == RunOrigin::Script) {  // those of a trace are beside the picture
        totals.resize(2);
        for (const auto& [label, value] : summaryOf(*store.result())) {
            totals.front().push_back(label);
            totals.back().push_back(value);
        }
    }
    return {details->check ? targetTable(*details->check) : TextTable(), totals, kernelTable(*details),
            collectiveTable(*details), rankTable(*store.result())};
}

}  // namespace

BreakdownView::BreakdownView(const RunStore& store)
    : store_(store),
      choice_(new SegmentedControl(
          tr("Table"), {tr("Targets"), tr("Totals"), tr("Kernels"), tr("Collectives"), tr("Ranks")}, this)),
      table_(new QTableWidget(this)),
      empty_(styledLabel(tr("Open a PyTorch script or a folder of profiler traces to see how each rank "
                            "spends its time, and on which kernels and collectives."),
                         TextStyle::Body, this)) {
    setAccessibleName(tr("Breakdown"));
    table_->setAccessibleName(tr("Breakdown table"));
    makePlain(*table_);
    table_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table_->horizontalHeader()->setStretchLastSection(false);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(4, 4, 4, 0);
    column->setSpacing(2);
    column->addWidget(choice_, 0, Qt::AlignLeft);
    column->addWidget(table_, 1);
    empty_->setAlignment(Qt::AlignCenter);
    empty_->setWordWrap(true);
    column->addWidget(empty_, 1);
    connect(choice_, &SegmentedControl::chosen, this, &BreakdownView::showTable);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) refresh();
    });
    refresh();
}

void BreakdownView::themeChanged() {
    dress(*table_, theme());
    table_->horizontalHeader()->setMinimumSectionSize(theme().space(17));
}

void BreakdownView::mirror(const BreakdownView& shown) {
    showTable(shown.choice_->current());
}

void BreakdownView::refresh() {
    const auto tables = breakdownOf(store_);
    const bool hasReport = outsideReportOf(store_) != nullptr;
    // The report of a job that is being followed changes all the time.
    const bool keepsChoice = !store_.over() && table_->rowCount() > 0;
    choice_->setVisible(hasReport);
    table_->setVisible(hasReport);
    empty_->setVisible(!hasReport);
    int first = 0;
    for (auto index = static_cast<int>(tables.size()); index-- > 0;) {
        const bool hasRows = tables[static_cast<std::size_t>(index)].size() > 1;
        choice_->option(index).setVisible(hasRows);
        if (hasRows) first = index;
    }
    showTable(keepsChoice && tables.at(static_cast<std::size_t>(choice_->current())).size() > 1
                  ? choice_->current()
                  : first);
}

void BreakdownView::showTable(int index) {
    choice_->setCurrent(index);
    const TextTable rows = breakdownOf(store_).at(static_cast<std::size_t>(index));
    const int columns = rows.empty() ? 0 : static_cast<int>(rows.front().size());
    QHeaderView* header = table_->horizontalHeader();
    header->setSectionResizeMode(QHeaderView::Stretch);
    table_->setColumnCount(columns);
    table_->setRowCount(std::max(0, static_cast<int>(rows.size()) - 1));
    for (int row = 0; row < std::ssize(rows); ++row)
        for (int column = 0; column < columns; ++column) {
            auto* cell = new QTableWidgetItem(QString::fromStdString(
                rows[static_cast<std::size_t>(row)][static_cast<std::size_t>(column)]));
            if (column == 0) cell->setToolTip(cell->text());
            if (row == 0)
                table_->setHorizontalHeaderItem(column, cell);
            else
                table_->setItem(row - 1, column, cell);
        }
    // The names of kernels need all the room that the numbers leave.
    for (int column = 1; column < columns; ++column)
        header->setSectionResizeMode(column, QHeaderView::ResizeToContents);
}

}  // namespace rondo::ui
