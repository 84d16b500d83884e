#include "ui/pages/study/study_board.h"

#include <QComboBox>
#include <QHeaderView>
#include <QTableWidget>
#include <algorithm>
#include <cmath>
#include <set>

#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/widgets.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kMaxStudyCurves = 12;

QString studyCellText(const StudyCell& cell) {
    if (cell.lacksRuns())
        return cell.finished.empty() ? QStringLiteral("–")
                                     : tr("%1 of %2").arg(cell.finished.size()).arg(cell.planned);
    if (cell.finished.empty()) return tr("failed");
    QString text = cell.mean.empty() ? tr("no value") : QString::fromStdString(cell.mean);
    if (!cell.deviation.empty()) text += QStringLiteral(" ± ") + QString::fromStdString(cell.deviation);
    if (cell.diverged > 0) text += tr(" (%1 diverged)").arg(cell.diverged);
    return cell.failed > 0 ? tr("%1 (%2 failed)").arg(text).arg(cell.failed) : text;
}

/// A card with a bar of two widgets above its content.
QWidget* studyCard(const char* name, QWidget* title, QLabel* remark, QWidget* content) {
    auto* inside = new QWidget;
    auto* column = new QVBoxLayout(inside);
    auto* bar = new QHBoxLayout;
    remark->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    remark->setWordWrap(true);
    remark->setProperty("muted", true);
    bar->addWidget(title);
    bar->addWidget(remark, 1);
    column->addLayout(bar);
    column->addWidget(content, 1);
    return cardAround(name, inside);
}

}  // namespace

StudyBoard::StudyBoard()
    : metrics_(new QComboBox),
      legend_(styledLabel({}, TextStyle::Caption)),
      title_(styledLabel({}, TextStyle::Title)),
      hint_(styledLabel({}, TextStyle::Caption)),
      table_(new QTableWidget),
      chart_(new LineChart) {
    metrics_->setObjectName(QStringLiteral("studyMetric"));
    metrics_->setAccessibleName(tr("Metric of the table"));
    metrics_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    table_->setObjectName(QStringLiteral("studyTable"));
    table_->setAccessibleName(tr("Results of the study"));
    makePlain(*table_);
    table_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table_->setSelectionBehavior(QAbstractItemView::SelectItems);
    table_->setSelectionMode(QAbstractItemView::NoSelection);
    table_->setSizeAdjustPolicy(QAbstractScrollArea::AdjustToContents);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    table_->horizontalHeader()->setSectionsClickable(false);
    table_->horizontalHeader()->setStretchLastSection(false);
    chart_->setObjectName(QStringLiteral("studyCurves"));
    QBoxLayout* column = gaplessBox(QBoxLayout::TopToBottom, this, kCardGap);
    column->addWidget(studyCard("studyTableCard", metrics_, legend_, table_));
    column->addWidget(studyCard("studyCurvesCard", title_, hint_, chart_), 1);
    connect(table_, &QTableWidget::currentCellChanged, this, &StudyBoard::showCurves);
    connect(metrics_, &QComboBox::activated, this, [this] {
        chosen_ = static_cast<Metric>(metrics_->currentData().toInt());
        grid_.emplace(*study_, chosen_);
        fillTable();
    });
}

void StudyBoard::present(std::shared_ptr<const Study> study, StudyGrid usual) {
    study_ = std::move(study);
    score_ = usual.metric;
    const bool keepsChoice =
        chosen_ && chosen_ != usual.metric && std::ranges::contains(usual.metrics, *chosen_);
    grid_ = keepsChoice ? StudyGrid(*study_, chosen_) : std::move(usual);
    if (!metrics_->view()->isVisible()) {
        metrics_->clear();
        for (const Metric metric : grid_->metrics.empty() ? std::vector{grid_->metric} : grid_->metrics)
            metrics_->addItem(QString::fromStdString(grid_->titleOf(metric)), static_cast<int>(metric));
        metrics_->setCurrentIndex(metrics_->findData(static_cast<int>(grid_->metric)));
    }
    fillTable();
}

void StudyBoard::themeChanged() {
    dress(*table_, theme());
    table_->verticalHeader()->setDefaultSectionSize(theme().space(theme().sparse ? 7 : 9));
    chart_->setMinimumHeight(theme().space(theme().sparse ? 36 : 55));
    if (grid_) fillTable();
}

void StudyBoard::resizeEvent(QResizeEvent* /*event*/) {
    if (grid_) fillTable();
}

void StudyBoard::fillTable() {
    const StudyGrid& grid = *grid_;
    const auto rows = static_cast<int>(grid.rows.size()), columns = static_cast<int>(grid.columns.size());
    const int currentRow = std::clamp(table_->currentRow(), 0, rows - 1),
              currentColumn = std::clamp(table_->currentColumn(), 0, columns);
    const QSignalBlocker quiet(table_);
    table_->setRowCount(rows);
    table_->setColumnCount(columns + 1);
    table_->setHorizontalHeaderItem(0, new QTableWidgetItem);
    for (int column = 0; column < columns; ++column) {
        auto* head =
            new QTableWidgetItem(QString::fromStdString(grid.columns[static_cast<std::size_t>(column)]));
        head->setToolTip(plainTip(head->text()));
        table_->setHorizontalHeaderItem(column + 1, head);
    }
    const auto put = [this](int row, int column, const QString& text, bool isBold) {
        if (!table_->item(row, column)) table_->setItem(row, column, new QTableWidgetItem);
        QFont font = bodyFont(theme());
        font.setBold(isBold);
        table_->item(row, column)->setText(text);
        table_->item(row, column)->setFont(font);
    };
    for (int row = 0; row < rows; ++row) {
        const std::string& name = grid.rows[static_cast<std::size_t>(row)];
        put(row, 0, name.empty() ? tr("All runs") : QString::fromStdString(name), false);
        for (int column = 0; column < columns; ++column) {
            const StudyCell& cell = grid.at(static_cast<std::size_t>(row), static_cast<std::size_t>(column));
            put(row, column + 1, studyCellText(cell), cell.isBest);
        }
    }
    // The columns share the width as far as their texts allow, so they keep it while the cells fill in.
    table_->resizeColumnsToContents();
    table_->setColumnWidth(0, table_->columnWidth(0) + theme().space(4));
    const int share = (width() - theme().space(10) - table_->columnWidth(0)) / columns;
    for (int column = 1; column <= columns; ++column)
        table_->setColumnWidth(column, std::max(table_->columnWidth(column), share));
    if (table_->currentRow() != currentRow || table_->currentColumn() != currentColumn)
        table_->setCurrentCell(currentRow, currentColumn);
    table_->updateGeometry();
    legend_->setText(QString::fromStdString(grid.legend));
    showCurves();
}

ChartSpec StudyBoard::chartOf(Metric metric,
                              const std::vector<std::pair<QString, std::vector<std::size_t>>>& groups) const {
    std::vector<std::vector<Study::BandPoint>> bands;
    std::set<double> steps;
    for (const auto& [name, runs] : groups)
        for (const Study::BandPoint& point : bands.emplace_back(study_->bandOf(runs, metric)))
            steps.insert(static_cast<double>(point.step));
    ChartSpec chart{
        .x = {study_->countsRounds() ? tr("Round") : tr("Step"), wholeText},
        .y = {metricLabel(metric),
              [metric](double value) { return QString::fromStdString(measureText(metric, value)); }},
        .xs = {steps.begin(), steps.end()},
        .series = {},
        .placeholder = study_->missing > 0 ? tr("The curves appear as the runs finish.")
                                           : tr("These runs have no learning curves.")};
    for (std::size_t i = 0; i < groups.size(); ++i) {
        const std::vector<double> gaps(steps.size(), std::nan(""));
        ChartSeries series{.name = groups[i].first, .values = gaps, .slot = static_cast<int>(i) + 1};
        if (groups[i].second.size() > 1) series.low = series.high = gaps;
        for (const Study::BandPoint& point : bands[i]) {
            const auto x = static_cast<std::size_t>(
                std::ranges::lower_bound(chart.xs, static_cast<double>(point.step)) - chart.xs.begin());
            series.values[x] = point.mean;
            if (series.low.empty()) continue;
            series.low[x] = point.mean - point.deviation;
            series.high[x] = point.mean + point.deviation;
        }
        chart.series.push_back(std::move(series));
    }
    return chart;
}

void StudyBoard::showCurves() {
    const int row = table_->currentRow(), column = table_->currentColumn();
    if (!grid_ || row < 0 || column < 0) return;
    const StudyGrid& grid = *grid_;
    const auto rowInGrid = static_cast<std::size_t>(row);
    table_->selectionModel()->select(
        table_->currentIndex(), column == 0 ? QItemSelectionModel::ClearAndSelect | QItemSelectionModel::Rows
                                            : QItemSelectionModel::ClearAndSelect);
    std::vector<std::pair<QString, std::vector<std::size_t>>> groups;
    QStringList title;
    if (column == 0) {
        for (std::size_t i = 0; i < grid.columns.size(); ++i)
            groups.emplace_back(QString::fromStdString(grid.columns[i]), grid.at(rowInGrid, i).finished);
        hint_->setText(tr("Click a cell to see its runs."));
    } else {
        title << QString::fromStdString(grid.columns[static_cast<std::size_t>(column - 1)]);
        hint_->setText(tr("Click the name of a row to see its means."));
        for (const std::size_t run : grid.at(rowInGrid, static_cast<std::size_t>(column - 1)).runs) {
            const Report& report = study_->runs[run].report;
            const std::optional<double> value = infoOf(grid.metric).measured(report);
            if (report.status == RunState::Failed)
                hint_->setText(tr("Seed %1 failed: %2")
                                   .arg(report.spec.seed)
                                   .arg(QString::fromStdString(report.error).section('\n', 0, 0).left(200)));
            if (report.status != RunState::Finished) continue;
            const QString seed = tr("Seed %1").arg(report.spec.seed);
            groups.emplace_back(value ? seed + QStringLiteral(": ") + metricText(grid.metric, *value) : seed,
                                std::vector{run});
        }
    }
    if (!grid.rows[rowInGrid].empty() || column == 0) title << table_->item(row, 0)->text();
    if (groups.size() > kMaxStudyCurves) {
        hint_->setText(tr("These are the first %1 of %2 curves.").arg(kMaxStudyCurves).arg(groups.size()));
        groups.resize(kMaxStudyCurves);
    }
    title_->setText(title.join(QStringLiteral(" · ")));
    ChartSpec chart = chartOf(grid.metric, groups);
    chart_->present(chart.xs.empty() ? chartOf(score_, groups) : std::move(chart));
}

}  // namespace rondo::ui
