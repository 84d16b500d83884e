#include "ui/run/form/column_table.h"

#include <QHeaderView>
#include <QKeyEvent>
#include <QMenu>
#include <algorithm>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/data/schema_text.h"
#include "ui/kit/controls.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr int kRoleColumn = 1;

QString columnUseName(ColumnUse use) {
    constexpr const char* kNames[]{"Label", "Numeric", "Categorical", "Client", "Ignored"};
    return tr(kNames[static_cast<std::size_t>(use)]);
}

ColumnUse useOfColumn(const ColumnSchema& column) {
    if (column.role == ColumnRole::Feature)
        return column.type == ColumnType::Category ? ColumnUse::Categorical : ColumnUse::Numeric;
    return column.role == ColumnRole::Label    ? ColumnUse::Label
           : column.role == ColumnRole::Client ? ColumnUse::Client
                                               : ColumnUse::Ignored;
}

}  // namespace

QString columnKey(const DataSchema& schema, std::size_t column) {
    const ColumnSchema& own = schema.columns[column];
    const bool usable = !own.name.empty() && own.name.find_first_of(",;") == std::string::npos &&
                        std::ranges::count(schema.columns, own.name, &ColumnSchema::name) == 1;
    return usable ? QString::fromStdString(own.name) : QString::number(own.position);
}

void setColumnUse(RunSpec& spec, const DataSchema& schema, std::size_t column, ColumnUse use) {
    auto* table = std::get_if<CsvData>(&spec.data);
    if (!table) return;
    const ColumnSchema& own = schema.columns[column];
    const std::string key = columnKey(schema, column).toStdString();
    for (std::vector<std::string>* list : {&table->ignore, &table->numeric, &table->categorical})
        std::erase_if(*list, [&](const std::string& listed) {
            return sameName(listed, key) || listed == std::to_string(own.position);
        });
    if (own.role == ColumnRole::Client || use == ColumnUse::Client) table->client.clear();
    if (own.role == ColumnRole::Client) spec.split = IidSplit{};
    switch (use) {
        case ColumnUse::Label:
            table->label = key;
            return;
        case ColumnUse::Client:
            spec.split = ColumnSplit{key};
            return;
        case ColumnUse::Numeric:
            return table->numeric.push_back(key);
        case ColumnUse::Categorical:
            return table->categorical.push_back(key);
        case ColumnUse::Ignored:
            return table->ignore.push_back(key);
    }
}

ColumnTable::ColumnTable(QWidget* parent) : Themed(0, kRoleColumn + 1, parent) {
    setAccessibleName(tr("Columns of the table and their roles"));
    setHorizontalHeaderLabels({tr("Column"), tr("Role")});
    makePlain(*this);
    setEditTriggers(NoEditTriggers);
    setSelectionMode(SingleSelection);
    setTabKeyNavigation(false);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    horizontalHeader()->setStretchLastSection(false);
    horizontalHeader()->setSectionResizeMode(QHeaderView::Fixed);
    horizontalHeader()->setSectionResizeMode(0, QHeaderView::Stretch);
    connect(this, &QTableWidget::cellClicked, this, &ColumnTable::openMenu);
}

void ColumnTable::themeChanged() {
    setColumnWidth(kRoleColumn, theme().space(26));
    verticalHeader()->setMinimumSectionSize(1);
    verticalHeader()->setDefaultSectionSize(theme().space(6));
    horizontalHeader()->setFixedHeight(theme().space(6));
    setIconSize({theme().space(3), theme().space(3)});
    fill();
}

void ColumnTable::present(std::shared_ptr<const DataOverview> overview) {
    overview_ = std::move(overview);
    fill();
}

void ColumnTable::fill() {
    constexpr int kVisibleRows = 8, kFrame = 4;
    setVisible(overview_ && !overview_->rows.empty());
    if (isHidden()) return;
    const std::vector<ColumnSchema>& columns = overview_->schema.columns;
    setRowCount(static_cast<int>(columns.size()));
    for (int row = 0; row < rowCount(); ++row) {
        const ColumnSchema& column = columns[static_cast<std::size_t>(row)];
        const ColumnUse use = useOfColumn(column);
        const QString name = QString::fromStdString(column.title());
        const std::string& sample = overview_->rows.front()[static_cast<std::size_t>(row)];
        const QString tip = plainTip(tr("%1: %2.\nFirst value: %3")
                                         .arg(name, QString::fromStdString(columnText(column, false)),
                                              QString::fromStdString(sample)));
        QFont font = captionFont(theme());
        font.setBold(use == ColumnUse::Label);
        for (int cell = 0; cell <= kRoleColumn; ++cell) {
            auto* made = new QTableWidgetItem(cell == kRoleColumn ? columnUseName(use) : name);
            made->setFont(font);
            made->setToolTip(tip);
            made->setForeground(use == ColumnUse::Label     ? theme().accent
                                : use == ColumnUse::Ignored ? theme().mutedText
                                                            : theme().text);
            if (cell == kRoleColumn) made->setIcon(icon(QStringLiteral("down"), theme().mutedText));
            setItem(row, cell, made);
        }
    }
    setFixedHeight((std::min(rowCount(), kVisibleRows) + 1) * theme().space(6) + kFrame);
}

void ColumnTable::keyPressEvent(QKeyEvent* event) {
    const bool opens =
        event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter || event->key() == Qt::Key_Space;
    if (opens && currentRow() >= 0) return openMenu(currentRow());
    QTableWidget::keyPressEvent(event);
}

void ColumnTable::openMenu(int row) {
    const auto column = static_cast<std::size_t>(row);
    const ColumnUse now = useOfColumn(overview_->schema.columns[column]);
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->setToolTipsVisible(true);
    for (const ColumnUse use : {ColumnUse::Label, ColumnUse::Numeric, ColumnUse::Categorical,
                                ColumnUse::Client, ColumnUse::Ignored}) {
        QAction* entry =
            menu->addAction(columnUseName(use), this, [this, overview = overview_, column, use, now] {
                if (use != now) Q_EMIT useChosen(overview->schema, column, use);
            });
        entry->setCheckable(true);
        entry->setChecked(use == now);
        entry->setEnabled(now != ColumnUse::Label || use == now);
        if (!entry->isEnabled()) entry->setToolTip(tr("Make another column the label first."));
    }
    menu->popup(viewport()->mapToGlobal(visualItemRect(item(row, kRoleColumn)).bottomLeft()));
}

}  // namespace rondo::ui
