#include "ui/run/settings/label_question.h"

#include <QComboBox>
#include <QDialog>
#include <QDialogButtonBox>
#include <QFileInfo>
#include <QLabel>
#include <QPushButton>
#include <QVBoxLayout>

#include "engine/base/text.h"
#include "engine/data/overview.h"
#include "engine/data/row_reader.h"
#include "ui/run/settings/column_table.h"
#include "ui/run/settings/settings_document.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Empty if there is nothing to ask.
std::optional<DataOverview> tableWithGuessedLabel(const RunSpec& spec) {
    constexpr std::size_t kInspectedBytes = 4'000'000;
    const auto* table = std::get_if<CsvData>(&spec.data);
    // A pipe can be read only once, which the run has to do.
    if (!table || !table->label.empty() || !QFileInfo(QString::fromStdString(table->path)).isFile())
        return {};
    try {
        DataOverview overview = tableOverview(*table, kInspectedBytes, {});
        if (overview.labelOptions.empty()) return {};
        return overview;
    } catch (const BadInput&) {
        return {};  // the run reports the problem
    }
}

QComboBox* labelOptionsBox(const DataOverview& overview) {
    auto* box = new QComboBox;
    box->setAccessibleName(tr("Label column"));
    for (const auto& [index, classes] : overview.labelOptions) {
        const ColumnSchema& column = overview.schema.columns[index];
        box->addItem(QString::fromStdString(plainCell(column.title()) + " (" +
                                            (classes > 0 ? counted(classes, "value") : "a number") + ")"),
                     columnKey(overview.schema, index));
        if (column.role == ColumnRole::Label) box->setCurrentIndex(box->count() - 1);
    }
    return box;
}

}  // namespace

void confirmLabel(SettingsDocument& document, QWidget& window, const std::function<void()>& confirmed) {
    const QString name = QStringLiteral("labelQuestion");
    if (const auto* open = window.findChild<QDialog*>(name); open && open->isVisible()) return;
    const std::optional<DataOverview> overview = tableWithGuessedLabel(document.validSpec());
    if (!overview) return confirmed();

    auto* dialog = new QDialog(&window);
    dialog->setObjectName(name);
    dialog->setWindowTitle(tr("Confirm the label"));
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    auto* question = new QLabel(tr("Which &column should the model predict?"));
    QComboBox* columns = labelOptionsBox(*overview);
    question->setBuddy(columns);
    auto* remark = new QLabel(
        tr("Rondo has guessed this column. A few values become classes, and a number means regression.\n"
           "You can change the label later under Data."));
    remark->setProperty("muted", true);
    auto* layout = new QVBoxLayout(dialog);
    layout->setSizeConstraint(QLayout::SetFixedSize);
    for (QWidget* part : std::initializer_list<QWidget*>{question, columns, remark}) layout->addWidget(part);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, dialog);
    buttons->button(QDialogButtonBox::Ok)->setText(tr("&Run"));
    layout->addWidget(buttons);
    columns->setFocus();

    QObject::connect(buttons, &QDialogButtonBox::accepted, dialog, &QDialog::accept);
    QObject::connect(buttons, &QDialogButtonBox::rejected, dialog, &QDialog::reject);
    QObject::connect(dialog, &QDialog::accepted, &document, [&document, columns, confirmed] {
        document.change("data.label", boost::json::value(columns->currentData().toString().toStdString()),
                        false);
        confirmed();
    });
    dialog->open();
}

}  // namespace rondo::ui
