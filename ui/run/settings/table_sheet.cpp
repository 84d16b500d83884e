#include "ui/run/settings/table_sheet.h"

#include <QComboBox>
#include <QDialogButtonBox>
#include <QFileInfo>
#include <QGridLayout>
#include <QHeaderView>
#include <QLabel>
#include <QPushButton>
#include <QTableWidget>
#include <algorithm>
#include <utility>

#include "engine/base/user_path.h"
#include "engine/data/cells/row_reader.h"
#include "engine/settings/quick_start.h"
#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kInspectedBytes = 4'000'000, kPreviewRows = 5;

QString titleOf(const TableFile& file, std::size_t column) {
    const Table::Column& own = file.table.columns()[column];
    return QString::fromStdString(
        plainCell(ColumnSchema{own.name, static_cast<std::int64_t>(own.place)}.title(), 40));
}

/// A list of columns is typed with commas or semicolons between them.
std::string listedNameOf(const TableFile& file, std::size_t column) {
    const std::string name = file.referenceTo(column);
    return name.find_first_of(",;") == std::string::npos ? name
                                                         : std::to_string(file.table.columns()[column].place);
}

/// The table's settings with a split by a named column as its client column.
CsvData withClientOfSplit(const RunSpec& spec) {
    CsvData data = std::get<CsvData>(spec.data);
    if (!data.use.clientColumn.empty()) data.client = std::exchange(data.use.clientColumn, {});
    return data;
}

std::optional<std::size_t> columnWithRole(const DataSchema& schema, ColumnRole role) {
    const auto found = std::ranges::find(schema.columns, role, &ColumnSchema::role);
    if (found == schema.columns.end()) return std::nullopt;
    return static_cast<std::size_t>(found - schema.columns.begin());
}

}  // namespace

bool TableSheet::open(SettingsDocument& document, QWidget& window, const QString& action,
                      const std::function<void()>& accepted) {
    if (const auto* shown = window.findChild<TableSheet*>(); shown && shown->isVisible()) return true;
    const RunSpec& spec = document.readable().spec();
    const auto* table = std::get_if<CsvData>(&spec.data);
    if (!table) return false;
    // A pipe can be read only once, which the run has to do.
    if (const QFileInfo place(QString::fromStdString(resolvedPath(table->path)));
        !place.isFile() && !place.isDir())
        return false;
    TableSheet* sheet = nullptr;
    try {
        sheet = new TableSheet(spec,
                               openTable("data.path", table->path, table->header, kInspectedBytes, {}, {},
                                         table->keepTotals, layoutRulesOf(*table)),
                               action, &window);
    } catch (const BadInput&) {
        return false;  // the form and the run report the problem
    }
    connect(sheet, &QDialog::accepted, &document, [sheet, &document, accepted] {
        document.modify("data", [sheet](RunSpec& run) { run = sheet->appliedTo(run); });
        accepted();
    });
    sheet->QDialog::open();
    return true;
}

TableSheet::TableSheet(const RunSpec& spec, TableFile file, const QString& action, QWidget* parent)
    : Themed(parent),
      file_(std::move(file)),
      data_(withClientOfSplit(spec)),
      clientAtStart_(data_.client),
      label_(new QComboBox),
      client_(new QComboBox),
      kind_(new SegmentedControl(tr("Label type"), {tr("A class"), tr("A number")})),
      holdOut_(new SegmentedControl(tr("Test set"), {tr("Random rows"), tr("Latest rows")})),
      suggestedClient_(styledButton({}, ButtonStyle::Link)),
      testHint_(styledLabel({}, TextStyle::Caption)),
      summary_(styledLabel({}, TextStyle::Caption)),
      warnings_(styledLabel({}, TextStyle::Caption)),
      rows_(new QTableWidget) {
    setObjectName(QStringLiteral("tableSheet"));
    setWindowTitle(tr("What should the model predict?"));
    setAttribute(Qt::WA_DeleteOnClose);
    auto* column = new QVBoxLayout(this);
    addChoices();
    column->addWidget(styledLabel(tr("Click a column's name to leave it out."), TextStyle::Caption));
    rows_->setAccessibleName(tr("First rows of the table"));
    makePlain(*rows_);
    rows_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    rows_->setSelectionMode(QAbstractItemView::NoSelection);
    rows_->setFocusPolicy(Qt::NoFocus);
    rows_->horizontalHeader()->setSectionsClickable(true);
    rows_->horizontalHeader()->setStretchLastSection(false);
    column->addWidget(rows_);
    warnings_->setObjectName(QStringLiteral("sheetWarnings"));
    warnings_->setProperty("problem", true);
    for (QLabel* text : {summary_, warnings_}) {
        text->setTextFormat(Qt::PlainText);  // it quotes files
        text->setWordWrap(true);
        column->addWidget(text);
    }
    column->addStretch(1);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, this);
    accept_ = buttons->button(QDialogButtonBox::Ok);
    accept_->setText(action);
    accept_->setDefault(true);
    column->addWidget(buttons);
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    connect(rows_->horizontalHeader(), &QHeaderView::sectionClicked, this,
            [this](int section) { toggleColumn(previewed_.at(static_cast<std::size_t>(section))); });
    read();
    label_->setFocus();
}

void TableSheet::addChoices() {
    auto* grid = new QGridLayout;
    static_cast<QVBoxLayout*>(layout())->addLayout(grid);
    auto addRow = [grid, row = 0](const QString& name, QWidget* control, QWidget* hint) mutable {
        auto* label = new QLabel(name);
        label->setBuddy(control);
        grid->addWidget(label, row, 0);
        grid->addWidget(control, row, 1);
        if (hint) grid->addWidget(hint, row, 2, Qt::AlignLeft);
        ++row;
    };
    addRow(tr("&Predict the column"), label_, nullptr);
    addRow(tr("It &is"), kind_, nullptr);
    addRow(tr("C&lient column"), client_, suggestedClient_);
    addRow(tr("&Test set"), holdOut_, testHint_);
    grid->setColumnStretch(2, 1);
    suggestedClient_->setAutoDefault(false);
    label_->setAccessibleName(tr("Label column"));
    client_->setAccessibleName(tr("Client column"));
    client_->addItem(file_.namesClients ? tr("The files' names") : tr("None"));
    for (std::size_t i = 0; i + (file_.namesClients ? 1 : 0) < file_.table.columns().size(); ++i)
        for (QComboBox* box : {label_, client_}) box->addItem(titleOf(file_, i));

    connect(label_, &QComboBox::activated, this,
            [this](int index) { chooseLabel(static_cast<std::size_t>(index)); });
    connect(client_, &QComboBox::activated, this, [this](int index) {
        chooseClient(index > 0 ? std::optional(static_cast<std::size_t>(index) - 1) : std::nullopt);
    });
    connect(suggestedClient_, &QPushButton::clicked, this,
            [this] { chooseClient(overview_ ? overview_->likelyClient : std::nullopt); });
    connect(kind_, &SegmentedControl::chosen, this, [this](int index) {
        data_.target = index == 0 ? TargetKind::Class : TargetKind::Number;
        read();
    });
    connect(holdOut_, &SegmentedControl::chosen, this, [this](int index) {
        data_.holdOut = index == 0 ? HoldOut::Random : HoldOut::Latest;
        read();
    });
}

void TableSheet::themeChanged() {
    const int row = theme().space(6);
    layout()->setContentsMargins(theme().space(4), theme().space(4), theme().space(4), theme().space(3));
    layout()->setSpacing(theme().space(2));
    rows_->verticalHeader()->setMinimumSectionSize(1);
    rows_->verticalHeader()->setDefaultSectionSize(row);
    rows_->horizontalHeader()->setFixedHeight(row + theme().space(1));
    rows_->setFixedHeight((static_cast<int>(kPreviewRows) + 2) * row);
    setMinimumWidth(50 * theme().fontPixels);
    showRows();
    QMetaObject::invokeMethod(this, &TableSheet::fitHeight,
                              Qt::QueuedConnection);  // once the labels have their fonts
}

std::optional<std::size_t> TableSheet::columnCalled(const std::string& name) const {
    try {
        return name.empty() ? std::nullopt : std::optional(file_.columnCalled(name, {}));
    } catch (const BadInput&) {
        return std::nullopt;  // reading the table reports it
    }
}

void TableSheet::removeFrom(std::vector<std::string>& list, std::size_t column) const {
    std::erase_if(list, [&](const std::string& name) { return columnCalled(name) == column; });
}

void TableSheet::chooseLabel(std::size_t column) {
    data_.label = file_.referenceTo(column);
    data_.target = TargetKind::Auto;
    removeFrom(data_.ignore, column);
    if (columnCalled(data_.client) == column) data_.client.clear();
    read();
}

void TableSheet::chooseClient(std::optional<std::size_t> column) {
    data_.client = column ? file_.referenceTo(*column) : std::string();
    if (column) removeFrom(data_.ignore, *column);
    if (column && columnCalled(data_.label) == column) data_.label.clear();
    read();
}

void TableSheet::toggleColumn(std::size_t column) {
    if (!overview_) {
        // Bringing a column back may be the way out of the problem.
        removeFrom(data_.ignore, column);
        return read();
    }
    const ColumnSchema& own = overview_->schema.columns[column];
    if (own.role == ColumnRole::Label || own.role == ColumnRole::Client) return;
    // Without one of its columns, the table could get another label.
    if (data_.label.empty()) data_.label = overview_->schema.label;
    const std::size_t listed = data_.ignore.size();
    for (std::vector<std::string>* list : {&data_.ignore, &data_.numeric, &data_.categorical})
        if (list == &data_.ignore || own.role == ColumnRole::Feature) removeFrom(*list, column);
    // A column that Rondo has left out itself is used once its type is given.
    std::vector<std::string>& type = own.type == ColumnType::Category ? data_.categorical : data_.numeric;
    const std::string key = listedNameOf(file_, column);
    if (own.role == ColumnRole::Feature)
        data_.ignore.push_back(key);
    else if (data_.ignore.size() == listed)
        type.push_back(key);
    read();
}

void TableSheet::read() {
    problem_.clear();
    try {
        overview_ = tableOverview(data_, kInspectedBytes, {});
    } catch (const BadInput& bad) {
        overview_.reset();
        problem_ = inFormLabels(QString::fromStdString(bad.problems().front().what), {});
    }
    showChoices();
    showRows();
}

void TableSheet::showChoices() {
    constexpr int kMaxWarnings = 3;
    const auto label =
        overview_ ? columnWithRole(overview_->schema, ColumnRole::Label) : columnCalled(data_.label);
    label_->setCurrentIndex(label ? static_cast<int>(*label) : -1);
    const auto client = columnCalled(data_.client);
    client_->setCurrentIndex(client ? static_cast<int>(*client) + 1 : 0);
    const bool isNumber =
        overview_ ? overview_->schema.target.has_value() : data_.target == TargetKind::Number;
    kind_->setCurrent(isNumber ? 1 : 0);
    const auto likely = overview_ ? overview_->likelyClient : std::nullopt;
    suggestedClient_->setVisible(likely.has_value());
    if (likely)
        suggestedClient_->setText(
            tr("Make each %1 a client").arg(titleOf(file_, *likely).replace(u'&', "&&")));
    const bool hasTestFiles = overview_ && overview_->hasTestFiles;
    holdOut_->setEnabled(!hasTestFiles);
    holdOut_->setCurrent(hasTestFiles ? -1 : static_cast<int>(data_.holdOut));
    const bool suggestsLatest = overview_ && overview_->suggestsLatest;
    testHint_->setText(hasTestFiles ? tr("The test files are used.") : QString());
    if (suggestsLatest) testHint_->setText(tr("Choose Latest rows: this looks like a time series."));
    restyle(*testHint_, "problem", suggestsLatest);
    accept_->setEnabled(overview_.has_value());

    summary_->setText(overview_ ? QString::fromStdString(overview_->schema.summary) : QString());
    QStringList warnings;
    if (!overview_) warnings << problem_.left(1).toUpper() + problem_.mid(1) + u'.';
    for (const std::string& warning : overview_ ? overview_->schema.warnings : std::vector<std::string>()) {
        // The choices above answer these.
        const bool isAsked = warning.find("Set data.label") != std::string::npos ||
                             warning.find("Set data.hold_out") != std::string::npos;
        if (!isAsked && warnings.size() < kMaxWarnings)
            warnings << tr("Warning: %1.").arg(inFormLabels(QString::fromStdString(warning), {}));
    }
    warnings_->setText(warnings.join('\n'));
    warnings_->setVisible(!warnings.isEmpty());
    if (isVisible()) fitHeight();
}

/// Wrapped text needs a height that a dialog's minimum size does not include.
void TableSheet::fitHeight() {
    layout()->invalidate();
    setMinimumHeight(layout()->totalHeightForWidth(width()));
}

void TableSheet::showRows() {
    constexpr std::size_t kMaxColumns = 200;
    const std::size_t columns = static_cast<std::size_t>(label_->count());
    previewed_.clear();
    for (std::size_t i = 0; i < columns; ++i)
        if (i < kMaxColumns || static_cast<int>(i) == label_->currentIndex()) previewed_.push_back(i);
    const std::vector<std::vector<std::string>> rows = file_.table.beginning(kPreviewRows);
    rows_->setColumnCount(static_cast<int>(previewed_.size()));
    rows_->setRowCount(static_cast<int>(rows.size()));
    for (int place = 0; const std::size_t column : previewed_) {
        const ColumnSchema* own = overview_ ? &overview_->schema.columns[column] : nullptr;
        const bool isLabel = static_cast<int>(column) == label_->currentIndex();
        const auto isIt = [&](const std::string& name) { return columnCalled(name) == column; };
        const bool isLeftOut =
            own ? own->role == ColumnRole::Ignored : std::ranges::any_of(data_.ignore, isIt);
        QFont font = captionFont(theme());
        font.setBold(isLabel);
        font.setStrikeOut(isLeftOut);
        const auto itemWith = [&](const QString& text) {
            auto* item = new QTableWidgetItem(text);
            item->setFont(font);
            item->setForeground(isLeftOut ? theme().mutedText : theme().text);
            if (isLabel) item->setForeground(theme().accent);
            return item;
        };
        QTableWidgetItem* head = itemWith(titleOf(file_, column));
        head->setTextAlignment(Qt::AlignLeft | Qt::AlignVCenter);
        if (own && isLeftOut)
            head->setToolTip(
                plainTip(tr("Left out: %1").arg(inFormLabels(QString::fromStdString(own->reason), {}))));
        rows_->setHorizontalHeaderItem(place, head);
        for (std::size_t row = 0; row < rows.size(); ++row)
            rows_->setItem(static_cast<int>(row), place,
                           itemWith(QString::fromStdString(plainCell(rows[row][column], 24))));
        ++place;
    }
    rows_->resizeColumnsToContents();
    for (int i = 0; i < rows_->columnCount(); ++i)
        rows_->setColumnWidth(i, rows_->columnWidth(i) + theme().space(4));  // for the header's padding
}

RunSpec TableSheet::appliedTo(const RunSpec& spec) const {
    if (!overview_ || !std::holds_alternative<CsvData>(spec.data)) return spec;
    CsvData chosen = data_;
    if (chosen.label.empty()) chosen.label = overview_->schema.label;
    const bool hasOtherClients = data_.client != clientAtStart_;
    if (!hasOtherClients) chosen.client = std::get<CsvData>(spec.data).client;
    return withTableChoices(spec, chosen, hasOtherClients);
}

}  // namespace rondo::ui
