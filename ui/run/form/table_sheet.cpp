#include "ui/run/form/table_sheet.h"

#include <QCheckBox>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QFileInfo>
#include <QGridLayout>
#include <QHeaderView>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QTableWidget>
#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "engine/base/user_path.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/client_tables.h"
#include "engine/settings/quick_start.h"
#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kInspectedBytes = 4'000'000, kPreviewRows = 5;
constexpr std::array kHoldOuts{HoldOut::Random, HoldOut::Latest, HoldOut::Groups};
constexpr std::array kDrawnTestSets{TestSet::Random, TestSet::Latest, TestSet::Groups};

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

TableFile openedTable(const CsvData& data) {
    return openTable("data.path", data.path, data.header, kInspectedBytes, {}, {}, data.keepTotals,
                     layoutRulesOf(data));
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
    auto sheet = std::unique_ptr<TableSheet>(new TableSheet(spec, action, &window));
    // Leaving out a file may mend a folder. The form and the run report any other problem.
    if (sheet->file_.table.columns().empty() && sheet->files_->menu()->actions().size() < 2) return false;
    connect(sheet.get(), &QDialog::accepted, &document, [own = sheet.get(), &document, accepted] {
        document.modify("data", [own](RunSpec& run) { run = own->appliedTo(run); });
        accepted();
    });
    sheet.release()->QDialog::open();  // the window owns it
    return true;
}

TableSheet::TableSheet(const RunSpec& spec, const QString& action, QWidget* parent)
    : Themed(parent),
      file_{{}, {}, Table(std::string())},
      data_(withClientOfSplit(spec)),
      clientAtStart_(data_.client),
      label_(new QComboBox),
      client_(new QComboBox),
      group_(new QComboBox),
      copies_(new QCheckBox(tr("&Keep copies together"))),
      kind_(new SegmentedControl(tr("Label type"), {tr("A class"), tr("A number")})),
      holdOut_(
          new SegmentedControl(tr("Test set"), {tr("Random rows"), tr("Latest rows"), tr("Whole groups")})),
      suggestedClient_(styledButton({}, ButtonStyle::Link)),
      files_(new QPushButton),
      labelHint_(styledLabel({}, TextStyle::Caption)),
      rowsHint_(styledLabel(tr("Click a column's name to leave it out."), TextStyle::Caption)),
      testHint_(styledLabel({}, TextStyle::Caption)),
      summary_(styledLabel({}, TextStyle::Caption)),
      warnings_(styledLabel({}, TextStyle::Caption)),
      rows_(new QTableWidget) {
    setObjectName(QStringLiteral("tableSheet"));
    setWindowTitle(tr("What should the model predict?"));
    setAttribute(Qt::WA_DeleteOnClose);
    auto* column = new QVBoxLayout(this);
    addChoices();
    column->addWidget(rowsHint_);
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
    openFiles();
    label_->setFocus();
}

void TableSheet::addChoices() {
    auto* grid = new QGridLayout;
    static_cast<QVBoxLayout*>(layout())->addLayout(grid);
    int row = 0;
    const auto addHint = [&](QLabel* hint) {
        hint->setTextFormat(Qt::PlainText);  // it quotes files
        hint->setWordWrap(true);
        grid->addWidget(hint, row++, 1, 1, 2);
    };
    const auto addRow = [&](const QString& name, QWidget* control, QWidget* hint) {
        auto* label = new QLabel(name);
        label->setBuddy(control);
        grid->addWidget(label, row, 0);
        grid->addWidget(control, row, 1);
        if (hint) grid->addWidget(hint, row, 2, Qt::AlignLeft);
        ++row;
    };
    if (clientTablesIn(data_.path).size() > 1) {
        addRow(tr("&Files"), files_, nullptr);
    } else {
        files_->setParent(this);
        files_->hide();
    }
    addRow(tr("&Predict the column"), label_, nullptr);
    addHint(labelHint_);
    addRow(tr("It &is"), kind_, nullptr);
    addRow(tr("C&lient column"), client_, suggestedClient_);
    addRow(tr("&Test set"), holdOut_, group_);
    addHint(testHint_);
    grid->addWidget(copies_, row, 1, 1, 2, Qt::AlignLeft);
    labelHint_->setProperty("problem", true);
    files_->setAutoDefault(false);
    files_->setMenu(new QMenu(files_));
    grid->setColumnStretch(2, 1);
    suggestedClient_->setAutoDefault(false);
    label_->setAccessibleName(tr("Label column"));
    client_->setAccessibleName(tr("Client column"));
    label_->setPlaceholderText(tr("Choose a column"));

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
    addTestChoices();
}

void TableSheet::addTestChoices() {
    group_->setAccessibleName(tr("Group column"));
    group_->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    group_->setMinimumContentsLength(12);
    group_->setPlaceholderText(tr("Choose a column"));
    connect(holdOut_, &SegmentedControl::chosen, this, [this](int index) {
        chooseTestSet(kHoldOuts.at(static_cast<std::size_t>(index)), std::nullopt);
    });
    connect(group_, &QComboBox::activated, this,
            [this](int index) { chooseTestSet(HoldOut::Groups, static_cast<std::size_t>(index)); });
    connect(copies_, &QCheckBox::clicked, this, [this](bool isOn) {
        data_.groupCopies = isOn;
        read();
    });
}

void TableSheet::chooseTestSet(HoldOut holdOut, std::optional<std::size_t> group) {
    data_.holdOut = holdOut;
    data_.group = group ? file_.referenceTo(*group) : std::string();
    // Without one of its columns, the table could get another label.
    if (group && data_.label.empty() && overview_ && !overview_->likelierLabel)
        data_.label = overview_->schema.label;
    read();
}

void TableSheet::openFiles() {
    try {
        file_ = openedTable(data_);
        listFiles(file_.layout);
    } catch (const BadInput&) {
        file_.table = Table(std::string());  // reading it says why
        file_.namesClients = false;
        LayoutRules rules = layoutRulesOf(data_);
        const std::vector<std::string> ignored = std::exchange(rules.ignoredFiles, {});
        DataFolder layout = layoutOfTables(data_.path, rules);
        for (DataFile& file : layout.files)
            if (std::ranges::count(ignored, listedNameOfFile(file.name)) > 0) file.role = FileRole::Unused;
        listFiles(layout);
    }
    for (QComboBox* box : {label_, client_, group_}) box->clear();
    client_->addItem(file_.namesClients ? tr("The files' names") : tr("None"));
    if (file_.clientColumn) client_->setItemText(0, tr("The files' users"));
    const std::size_t columns = file_.table.columns().size();
    for (QWidget* preview : std::initializer_list<QWidget*>{rowsHint_, rows_})
        preview->setVisible(columns > 0);
    for (QWidget* choice : std::initializer_list<QWidget*>{label_, kind_, client_})
        choice->setEnabled(columns > 0);
    for (std::size_t i = 0; i < columns; ++i) {
        group_->addItem(titleOf(file_, i));
        if (file_.namesClients && i + 1 == columns) break;
        for (QComboBox* box : {label_, client_}) box->addItem(titleOf(file_, i));
    }
    read();
}

void TableSheet::listFiles(const DataFolder& layout) {
    QMenu& menu = *files_->menu();
    menu.clear();
    int used = 0;
    for (const DataFile& file : layout.files) {
        QAction* action =
            menu.addAction(QString::fromStdString(plainCell(file.name, 60)).replace(u'&', "&&"));
        action->setCheckable(true);
        action->setChecked(file.role != FileRole::Unused);
        action->setEnabled(action->isChecked() ||
                           std::ranges::count(data_.ignoredFiles, listedNameOfFile(file.name)) > 0);
        used += action->isChecked() ? 1 : 0;
        // Toggling rebuilds the menu, so it waits until the click has been handled.
        connect(
            action, &QAction::triggered, this, [this, file] { toggleFile(file); }, Qt::QueuedConnection);
    }
    files_->setText(tr("%1 of %2 are used").arg(used).arg(layout.files.size()));
}

void TableSheet::toggleFile(const DataFile& file) {
    for (const std::string& name : {file.name, file.labelsName})
        if (!name.empty() && std::erase(data_.ignoredFiles, listedNameOfFile(name)) == 0)
            data_.ignoredFiles.push_back(listedNameOfFile(name));
    openFiles();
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
    holdOut_->setMinimumWidth(23 * theme().fontPixels);
    showRows();
    QMetaObject::invokeMethod(this, &TableSheet::fitHeight,
                              Qt::QueuedConnection);  // once the labels have their fonts
}

std::optional<std::size_t> TableSheet::columnCalled(const std::string& name) const {
    try {
        return name.empty() || file_.table.columns().empty() ? std::nullopt
                                                             : std::optional(file_.columnCalled(name, {}));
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
    for (std::string* other : {&data_.client, &data_.group})
        if (columnCalled(*other) == column) other->clear();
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
    if (data_.label.empty() && !overview_->likelierLabel) data_.label = overview_->schema.label;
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
    const auto label =
        overview_ ? columnWithRole(overview_->schema, ColumnRole::Label) : columnCalled(data_.label);
    const auto rival = overview_ ? overview_->likelierLabel : std::nullopt;
    label_->setCurrentIndex(label && !rival ? static_cast<int>(*label) : -1);
    labelHint_->setVisible(label && rival);
    if (label && rival)
        labelHint_->setText(tr("“%1” looks like the label, but the other columns do not predict it. They do "
                               "predict “%2”. Which one do you mean?")
                                .arg(titleOf(file_, *label), titleOf(file_, *rival)));
    const auto client = columnCalled(data_.client);
    client_->setCurrentIndex(client ? static_cast<int>(*client) + 1 : 0);
    const bool isNumber =
        overview_ ? overview_->schema.target.has_value() : data_.target == TargetKind::Number;
    kind_->setCurrent(isNumber ? 1 : 0);
    if (rival) kind_->setCurrent(-1);
    const auto likely = overview_ ? overview_->likelyClient : std::nullopt;
    suggestedClient_->setVisible(likely.has_value());
    if (likely)
        suggestedClient_->setText(
            tr("Make each %1 a client").arg(titleOf(file_, *likely).replace(u'&', "&&")));
    accept_->setEnabled(overview_ && !rival);
    summary_->setText(overview_ && !rival ? QString::fromStdString(overview_->schema.summary) : QString());
    showTestSet();
    showWarnings();
    if (isVisible()) fitHeight();
}

void TableSheet::showTestSet() {
    const DataSchema* schema = overview_ ? &overview_->schema : nullptr;
    const auto chosen = schema ? std::ranges::find(kDrawnTestSets, schema->testSet) - kDrawnTestSets.begin()
                               : std::ranges::find(kHoldOuts, data_.holdOut) - kHoldOuts.begin();
    holdOut_->setEnabled(schema ? schema->testSet != TestSet::Files : group_->count() > 0);
    holdOut_->setCurrent(chosen < std::ssize(kHoldOuts) ? static_cast<int>(chosen) : -1);
    std::optional<std::size_t> group = columnCalled(data_.group);
    for (std::size_t i = 0; schema && i < schema->columns.size(); ++i)
        if (schema->columns[i].position == schema->testColumn) group = i;
    group_->setVisible(chosen < std::ssize(kHoldOuts) &&
                       kHoldOuts.at(static_cast<std::size_t>(chosen)) == HoldOut::Groups);
    group_->setCurrentIndex(group ? static_cast<int>(*group) : -1);
    copies_->setVisible(overview_ && overview_->hasCopies);
    copies_->setChecked(schema && schema->copiesTogether);
    QString hint = overview_ ? QString::fromStdString(overview_->testSetText) + u'.' : QString();
    if (overview_ && !overview_->whole && data_.holdOut == HoldOut::Auto && holdOut_->isEnabled())
        hint += tr(" The run decides again when it has read all rows.");
    testHint_->setText(hint);
}

void TableSheet::showWarnings() {
    constexpr int kMaxWarnings = 3;
    QStringList lines;
    if (!overview_) lines << problem_.left(1).toUpper() + problem_.mid(1) + u'.';
    const DataSchema schema = overview_ ? overview_->schema : DataSchema();
    for (const std::string& leak : schema.leaks)
        lines << tr("The score may be too high, because %1.").arg(QString::fromStdString(leak));
    for (const std::string& warning : schema.warnings) {
        const auto mentions = [&](const std::string& text) {
            return warning.find(text) != std::string::npos;
        };
        // The first choice above answers the warning about the label.
        if (!mentions("Set data.label") && std::ranges::none_of(schema.leaks, mentions) &&
            lines.size() < kMaxWarnings)
            lines << tr("Warning: %1.").arg(inFormLabels(QString::fromStdString(warning), {}));
    }
    warnings_->setText(lines.join('\n'));
    warnings_->setVisible(!lines.isEmpty());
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
