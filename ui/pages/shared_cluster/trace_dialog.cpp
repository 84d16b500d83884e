#include "ui/pages/shared_cluster/trace_dialog.h"

#include <QComboBox>
#include <QDialogButtonBox>
#include <QFileInfo>
#include <QFormLayout>
#include <QLabel>
#include <QSpinBox>

#include "engine/settings/described.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

TraceDialog::TraceDialog(const OpenedTrace& trace, QWidget* parent) : QDialog(parent) {
    setWindowTitle(tr("Columns of %1").arg(QFileInfo(trace.file).fileName()));
    auto* form = new QFormLayout(this);
    QLabel* summary = styledLabel(trace.summary, TextStyle::Body, this);
    summary->setTextFormat(Qt::PlainText);
    summary->setWordWrap(true);
    form->addRow(summary);
    TraceOptions options = trace.options;
    for (const FormRow& row : formRowsOf([&](SpecVisitor& v) { options.describe(v); })) {
        if (row.editor == FormRow::Editor::Heading) continue;
        QWidget* field = makeField(row, trace);
        field->setAccessibleName(QString::fromStdString(row.label));
        field->setToolTip(QString::fromStdString(row.help));
        form->addRow(QString::fromStdString(row.label), field);
    }
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    buttons->addButton(tr("Read again"), QDialogButtonBox::AcceptRole);
    form->addRow(buttons);
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
}

QWidget* TraceDialog::makeField(const FormRow& row, const OpenedTrace& trace) {
    constexpr int kFieldCharacters = 36;
    const std::string key = row.path.substr(row.path.find('.') + 1);
    chosen_[key] = row.value;
    if (row.editor == FormRow::Editor::Integer) {
        auto* number = new QSpinBox(this);
        number->setRange(static_cast<int>(row.low), static_cast<int>(row.high));
        number->setValue(row.value.to_number<int>());
        connect(number, &QSpinBox::valueChanged, this, [this, key](int value) { chosen_[key] = value; });
        return number;
    }
    auto* list = new QComboBox(this);
    list->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    list->setMinimumContentsLength(kFieldCharacters);
    if (row.editor == FormRow::Editor::Choice) {
        for (const std::string& choice : row.choices) {
            const QString value = QString::fromStdString(choice), words = QString(value).replace(u'_', u' ');
            list->addItem(choice == "auto" ? tr("Automatic") : words.front().toUpper() + words.mid(1), value);
        }
    } else {
        const auto guess = trace.guesses.find(row.path);
        list->addItem(tr("Automatic: %1").arg(guess == trace.guesses.end() ? tr("none") : guess->second),
                      QString());
        if (key == "instances") list->addItem(tr("None"), QStringLiteral("none"));
        for (const OpenedTrace::Column& column : trace.columns)
            list->addItem(column.example.isEmpty() ? column.title
                                                   : tr("%1, such as %2").arg(column.title, column.example),
                          QString::fromStdString(column.reference));
    }
    list->setCurrentIndex(std::max(0, list->findData(QString::fromUtf8(row.value.as_string().c_str()))));
    connect(list, &QComboBox::currentIndexChanged, this,
            [this, key, list] { chosen_[key] = list->currentData().toString().toStdString(); });
    return list;
}

TraceOptions TraceDialog::options() const {
    TraceOptions options;
    Problems none;  // the fields offer only valid values
    readDescribed([&](SpecVisitor& v) { options.describe(v); }, {{"trace", chosen_}}, none);
    return options;
}

}  // namespace rondo::ui
