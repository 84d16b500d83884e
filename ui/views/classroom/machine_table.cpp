#include "ui/views/classroom/machine_table.h"

#include <QHeaderView>
#include <QPainter>
#include <QStyledItemDelegate>
#include <algorithm>

#include "ui/kit/controls.h"

namespace rondo::ui {

namespace {

/// A machine's state above its details, each wrapped to the cell's width.
struct StateLines {
    static constexpr int kFlags = Qt::AlignLeft | Qt::AlignTop | Qt::TextWordWrap;

    StateLines(const QString& text, int cellWidth, const Theme& theme)
        : state(text.section(QLatin1Char('\n'), 0, 0)),
          detail(text.section(QLatin1Char('\n'), 1)),
          margin(theme.fontPixels / 2),
          width(std::max(1, cellWidth - 2 * margin)),
          stateHeight(heightOf(state, bodyFont(theme))),
          detailHeight(heightOf(detail, captionFont(theme))) {}

    int heightOf(const QString& text, const QFont& font) const {
        return text.isEmpty() ? 0 : QFontMetrics(font).boundingRect(0, 0, width, 0, kFlags, text).height();
    }
    int height() const { return stateHeight + detailHeight; }

    QString state, detail;
    int margin, width, stateHeight, detailHeight;
};

class StateDelegate final : public QStyledItemDelegate {
  public:
    using QStyledItemDelegate::QStyledItemDelegate;
    void paint(QPainter* painter, const QStyleOptionViewItem& option,
               const QModelIndex& index) const override {
        QStyleOptionViewItem cell = option;
        initStyleOption(&cell, index);
        cell.text.clear();
        cell.widget->style()->drawControl(QStyle::CE_ItemViewItem, &cell, painter, cell.widget);

        const Theme& theme = themeOf(*cell.widget);
        const StateLines lines(index.data().toString(), cell.rect.width(), theme);
        const QRect box(cell.rect.left() + lines.margin,
                        cell.rect.top() + (cell.rect.height() - lines.height()) / 2, lines.width,
                        lines.height());
        const QVariant colour = index.data(Qt::ForegroundRole);
        painter->save();
        painter->setFont(bodyFont(theme));
        painter->setPen(colour.isValid() ? colour.value<QColor>() : theme.text);
        painter->drawText(box, StateLines::kFlags, lines.state);
        painter->setFont(captionFont(theme));
        painter->setPen(theme.mutedText);
        painter->drawText(box.adjusted(0, lines.stateHeight, 0, 0), StateLines::kFlags, lines.detail);
        painter->restore();
    }
};

}  // namespace

MachineTable::MachineTable(ClassModel& model) : model_(model) {
    setModel(&model);
    setAccessibleName(tr("Machines of the class"));
    setAccessibleDescription(
        tr("F2 renames a machine, Delete removes it, and Enter retries one that has failed."));
    makePlain(*this);
    setItemDelegateForColumn(ClassModel::State, new StateDelegate(this));
    setVerticalScrollMode(ScrollPerPixel);
    horizontalHeader()->setStretchLastSection(false);
    horizontalHeader()->setSectionResizeMode(QHeaderView::Fixed);
    connect(this, &QTableView::clicked, this, [this](const QModelIndex& cell) {
        if (cell.column() == ClassModel::Path) retry(cell.row());
    });
    connect(this, &QTableView::activated, this, [this](const QModelIndex& cell) { retry(cell.row()); });
}

void MachineTable::retry(int row) {
    if (const auto host = model_.retriable(row)) Q_EMIT retryWanted(*host);
}

void MachineTable::themeChanged() {
    dress(*this, theme());
    widths_.fill(0);
    fit();
}

void MachineTable::resizeEvent(QResizeEvent* event) {
    QTableView::resizeEvent(event);
    fit();
}

void MachineTable::fit() {
    fitColumns();
    fitRows();
}

void MachineTable::fitColumns() {
    using Column = ClassModel::Column;
    const int em = theme().fontPixels;
    const QFontMetrics metrics(bodyFont(theme()));
    if (model_.rowCount() == 0) widths_.fill(0);
    int spare = viewport()->width();
    const bool hasGpus = model_.hasGpus();
    setColumnHidden(Column::Gpu, !hasGpus);
    for (int column = 0; column < Column::kColumns; ++column) {
        if (column == Column::State || (column == Column::Gpu && !hasGpus)) continue;
        int needed =
            metrics.horizontalAdvance(model_.headerData(column, Qt::Horizontal, Qt::DisplayRole).toString());
        for (int row = 0; row < model_.rowCount(); ++row)
            needed = std::max(needed, metrics.horizontalAdvance(model_.index(row, column).data().toString()));
        // Columns only grow, because values that come and go would move them all the time.
        int& width = widths_[static_cast<std::size_t>(column)];
        width = std::max(width, std::min(needed + em * 3 / 2 + 2, 14 * em));
        spare -= width;
    }
    for (const Column column : {Column::Cores, Column::Address, Column::RoundTrip, Column::RankColumn,
                                Column::Speed, Column::Bandwidth}) {
        const bool isMinor = column > Column::Speed;
        const bool givesWay = spare < (isMinor ? 18 : 9) * em;
        setColumnHidden(column, givesWay);
        if (givesWay) spare += widths_[column];
    }
    widths_[Column::State] = std::max(spare, 6 * em);
    for (int column = 0; column < Column::kColumns; ++column)
        if (!isColumnHidden(column)) setColumnWidth(column, widths_[static_cast<std::size_t>(column)]);
}

/// The state of a machine without metrics takes their place.
void MachineTable::fitRows() {
    using Column = ClassModel::Column;
    const int spannedWidth = columnViewportPosition(Column::Path) - columnViewportPosition(Column::State);
    clearSpans();
    for (int row = 0; row < model_.rowCount(); ++row) {
        const bool spans = !model_.isConnected(row);
        if (spans) setSpan(row, Column::State, 1, Column::Path - Column::State);
        const StateLines lines(model_.index(row, Column::State).data().toString(),
                               spans ? spannedWidth : columnWidth(Column::State), theme());
        setRowHeight(row, std::max(verticalHeader()->defaultSectionSize(), lines.height() + lines.margin));
    }
}

}  // namespace rondo::ui
