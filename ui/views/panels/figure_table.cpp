#include "ui/views/panels/figure_table.h"

#include <QGridLayout>
#include <QLabel>

#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {
constexpr int kCellsARow = 3;
}

FigureTable::FigureTable(QWidget* parent) : QWidget(parent), grid_(new QGridLayout(this)) {
    grid_->setContentsMargins(0, 0, 0, 0);
    grid_->setHorizontalSpacing(10);
    grid_->setVerticalSpacing(2);
    grid_->setColumnStretch(0, 1);
    grid_->addWidget(origin_ = styledLabel({}, TextStyle::Caption), 0, 1, Qt::AlignRight);
    grid_->addWidget(styledLabel(tr("Theory"), TextStyle::Caption), 0, 2, Qt::AlignRight);
}

void FigureTable::set(const std::vector<Row>& rows, bool isSimulated) {
    origin_->setText(isSimulated ? tr("Simulated") : tr("Measured"));
    for (std::size_t cell = cells_.size(); cell < rows.size() * kCellsARow; ++cell) {
        const int column = static_cast<int>(cell % kCellsARow);
        auto* label = styledLabel({}, column == 1 ? TextStyle::Title : TextStyle::Body);
        label->setProperty("muted", column == 2);
        grid_->addWidget(label, static_cast<int>(cell / kCellsARow) + 1, column,
                         column == 0 ? Qt::AlignLeft : Qt::AlignRight);
        cells_.push_back(label);
    }
    for (std::size_t row = 0; row * kCellsARow < cells_.size(); ++row) {
        const Row none, &shown = row < rows.size() ? rows[row] : none;
        const QString* texts[kCellsARow]{&shown.name, &shown.measured, &shown.theory};
        for (std::size_t column = 0; column < kCellsARow; ++column) {
            QLabel* label = cells_[row * kCellsARow + column];
            if (label->text() != *texts[column]) label->setText(*texts[column]);
            label->setToolTip(shown.tip);
            label->setVisible(row < rows.size());
        }
    }
    rows_ = rows;
    setAccessibleDescription(words());
}

QString FigureTable::words() const {
    QStringList lines;
    for (const Row& row : rows_)
        lines << (row.theory.isEmpty() ? tr("%1: %2").arg(row.name, row.measured)
                                       : tr("%1: %2 (theory %3)").arg(row.name, row.measured, row.theory));
    return lines.join(QLatin1Char('\n'));
}

}  // namespace rondo::ui
