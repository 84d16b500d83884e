#include "ui/run/form/setting_editor.h"

#include <QCheckBox>
#include <QComboBox>
#include <QFileDialog>
#include <QGridLayout>
#include <QHBoxLayout>
#include <QHelpEvent>
#include <QLineEdit>
#include <QToolButton>
#include <QToolTip>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/layer_list.h"
#include "ui/run/form/number_edit.h"
#include "ui/run/form/setting_note.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/setting_labels.h"

namespace rondo::ui {

namespace json = boost::json;
using Editor = FormRow::Editor;

namespace {

constexpr double kLabelEms = 8.3, kFieldEms = 9;  // of the two columns, in the narrowest form
constexpr double kMinFieldEms = 3.5;              // beside a unit

bool isPath(Editor editor) {
    return editor == Editor::Folder || editor == Editor::File;
}

}  // namespace

SettingEditor::SettingEditor(const FormRow& row, Bare, QWidget* parent) : Themed(parent), row_(row) {}

SettingEditor::SettingEditor(const FormRow& row, QWidget* parent) : SettingEditor(row, Bare{}, parent) {
    grid_ = new QGridLayout(this);
    grid_->setHorizontalSpacing(6);
    grid_->setVerticalSpacing(3);
    grid_->setColumnStretch(1, 1);
    label_ = styledLabel(QString::fromStdString(row.label), isHeading() ? TextStyle::Title : TextStyle::Body,
                         this);
    label_->setWordWrap(true);
    line_ = new QHBoxLayout;
    line_->setSpacing(4);
    makeField();
    if (field_) {
        field_->setAccessibleName(QString::fromStdString(row.label));
        label_->setBuddy(field_);
        line_->addWidget(field_, 1);
        if (isPath(row.editor)) makeBrowseButton();
        if (!row.unit.empty())
            line_->addWidget(styledLabel(QString::fromStdString(row.unit), TextStyle::Caption, this));
    } else if (row.editor == Editor::List || row.editor == Editor::Item) {
        makeListButton();
    }
    note_ = new SettingNote(this);
    grid_->addWidget(note_, 2, 0, 1, 2);
}

bool SettingEditor::isHeading() const {
    return row_.editor == Editor::Heading || row_.editor == Editor::List ||
           (row_.editor == Editor::Kind && row_.depth == 0);
}

void SettingEditor::makeBrowseButton() {
    const bool file = row_.editor == Editor::File;
    const QString what = file ? tr("Choose a file") : tr("Choose a folder");
    browse_ = new QToolButton(this);
    browse_->setFocusPolicy(Qt::StrongFocus);
    browse_->setProperty("compact", true);
    browse_->setProperty("framed", true);
    browse_->setToolTip(what);
    browse_->setAccessibleName(what);
    connect(browse_, &QToolButton::clicked, this, [this, file, what] {
        const QString now = static_cast<QLineEdit*>(field_)->text();
        const QString all = tr("All files (*)");
        const QString filter = fileFilter_.isEmpty() ? all : fileFilter_ + QStringLiteral(";;") + all;
        const QString chosen = file ? QFileDialog::getOpenFileName(this, what, now, filter)
                                    : QFileDialog::getExistingDirectory(this, what, now);
        if (!chosen.isEmpty()) Q_EMIT edited(row_.path, json::value(chosen.toStdString()), false);
    });
    line_->addWidget(browse_);
}

void SettingEditor::makeField() {
    switch (row_.editor) {
        case Editor::Heading:
        case Editor::List:
        case Editor::Item:
            return;
        case Editor::Text:
        case Editor::Folder:
        case Editor::File:
        case Editor::Integers:
        case Editor::Reals:
        case Editor::Pairs:
            return makeText();
        case Editor::Texts:
            if (row_.path != "model.layers") return makeText();
            field_ = layers_ = new LayerList(this);
            connect(layers_, &LayerList::edited, this, &SettingEditor::edited);
            connect(layers_, &LayerList::finishedTyping, this, &SettingEditor::finishedTyping);
            return;
        case Editor::Integer:
        case Editor::OptionalInteger:
            return makeNumber(true);
        case Editor::Real:
        case Editor::OptionalReal:
            return makeNumber(false);
        case Editor::Choice:
        case Editor::Kind:
            return makeChoice();
        case Editor::Boolean: {
            auto* box = new QCheckBox(this);
            connect(box, &QCheckBox::clicked, this,
                    [this](bool on) { Q_EMIT edited(row_.path, json::value(on), false); });
            field_ = box;
            return;
        }
    }
}

void SettingEditor::makeNumber(bool whole) {
    auto* edit = new NumberEdit({row_.low, row_.high, whole}, this);
    connect(edit, &NumberEdit::edited, this,
            [this](const QString& text) { Q_EMIT edited(row_.path, valueOfText(row_, text), true); });
    connect(edit, &NumberEdit::editingFinished, this, &SettingEditor::finishedTyping);
    field_ = edit;
}

void SettingEditor::makeText() {
    auto* edit = new QLineEdit(this);
    if (isPath(row_.editor))
        edit->setPlaceholderText(row_.editor == Editor::File ? tr("No file") : tr("No folder"));
    connect(edit, &QLineEdit::textEdited, this,
            [this](const QString& text) { Q_EMIT edited(row_.path, valueOfText(row_, text), true); });
    connect(edit, &QLineEdit::editingFinished, this, &SettingEditor::finishedTyping);
    field_ = edit;
}

void SettingEditor::makeChoice() {
    auto* box = new QComboBox(this);
    box->setFocusPolicy(Qt::StrongFocus);
    // Else the longest choice would decide the width of the whole form.
    box->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    box->setMinimumContentsLength(8);
    box->setMaxVisibleItems(static_cast<int>(row_.choices.size()));
    for (const std::string& choice : row_.choices)
        box->addItem(optionLabel(row_.path, choice), QString::fromStdString(choice));
    connect(box, &QComboBox::activated, this, [this, box](int index) {
        Q_EMIT edited(row_.path, json::value(box->itemData(index).toString().toStdString()), false);
    });
    // The wheel over it scrolls the form.
    box->installEventFilter(new WheelGuard(box));
    field_ = box;
}

void SettingEditor::makeListButton() {
    const bool item = row_.editor == Editor::Item;
    const QString name = QString::fromStdString(row_.label);
    auto* button = new QToolButton(this);
    button->setText(item ? tr("Remove") : tr("Add"));
    button->setProperty("kind", "link");
    line_->addStretch(1);
    line_->addWidget(button);
    button->setToolTip(item ? tr("Remove %1").arg(name) : tr("Add to %1").arg(name));
    button->setAccessibleName(button->toolTip());
    button->setFocusPolicy(Qt::StrongFocus);
    (item ? remove_ : add_) = button;
    connect(button, &QToolButton::clicked, this, [this, item] {
        if (item)
            Q_EMIT itemRemoved(row_.path);
        else
            Q_EMIT itemAdded(row_.path);
    });
}

bool SettingEditor::fits(const FormRow& row) const {
    return row.editor == row_.editor && row.path == row_.path && row.choices == row_.choices &&
           row.help == row_.help;
}

void SettingEditor::present(const ShownRow& shown) {
    showValue(shown);
    problem_ = shown.problem;
    doubt_ = shown.doubt;
    inactiveReason_ = shown.inactiveReason;
    setEnabledControls(inactiveReason_.isEmpty());
    const QString note = !problem_.isEmpty()          ? problem_
                         : !inactiveReason_.isEmpty() ? inactiveReason_
                                                      : doubt_;
    if (note_) {
        using Kind = SettingNote::Kind;
        note_->present(shown.repeatsReason ? QString() : note, !problem_.isEmpty()         ? Kind::Problem
                                                               : inactiveReason_.isEmpty() ? Kind::Doubt
                                                                                           : Kind::Reason);
    }
    if (QWidget* control = layers_ ? nullptr : field()) {
        if (control->property("fault").toBool() == problem_.isEmpty())
            restyle(*control, "fault", !problem_.isEmpty());
        control->setAccessibleDescription(note.isEmpty() ? QString::fromStdString(row_.help) : note);
    }
    setToolTip(note.isEmpty() ? QString::fromStdString(row_.help) : plainTip(note));
}

bool SettingEditor::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip || toolTip() != QString::fromStdString(row_.help))
        return QWidget::event(event);
    QString tip = inFormLabels(toolTip(), row_.path) + '.';
    if (!row_.allowed.empty()) tip += tr("\nAllowed: %1").arg(QString::fromStdString(row_.allowed));
    if (row_.path != kNamedModelPath)
        tip += tr("\nIn settings files: %1").arg(QString::fromStdString(row_.path));
    QToolTip::showText(static_cast<QHelpEvent*>(event)->globalPos(),
                       Qt::convertFromPlainText(tip, Qt::WhiteSpaceNormal), this);
    return true;
}

void SettingEditor::setEnabledControls(bool on) {
    for (QWidget* child : findChildren<QWidget*>(Qt::FindDirectChildrenOnly))
        if (child != note_ && child->testAttribute(Qt::WA_ForceDisabled) == on) child->setEnabled(on);
}

void SettingEditor::showValue(const ShownRow& shown) {
    const json::value& value = shown.row.value;
    const QString text = fieldText(value);
    if (auto* number = qobject_cast<NumberEdit*>(field_)) {
        if (valueOfText(row_, number->typed()) != value) number->setTyped(text);
        if (row_.editor == Editor::OptionalInteger || row_.editor == Editor::OptionalReal)
            number->setPlaceholder(shown.fallback ? QString::number(*shown.fallback) : tr("Not set"));
    } else if (auto* edit = qobject_cast<QLineEdit*>(field_)) {
        if (valueOfText(row_, edit->text()) != value) {
            edit->setText(text);
            if (!isPath(row_.editor)) edit->setCursorPosition(0);  // the end of a path says most
        }
        if (!shown.placeholder.isEmpty()) edit->setPlaceholderText(shown.placeholder);
        if (isPath(row_.editor)) edit->setToolTip(plainTip(text));
    } else if (auto* box = qobject_cast<QComboBox*>(field_)) {
        box->setCurrentIndex(box->findData(text));
    } else if (auto* check = qobject_cast<QCheckBox*>(field_)) {
        check->setChecked(value == true);
    }
}

QWidget* SettingEditor::field() const {
    return layers_ ? layers_->tabOrder().front() : field_;
}

std::vector<QWidget*> SettingEditor::tabOrder() const {
    if (layers_) return layers_->tabOrder();
    std::vector<QWidget*> order{field_, browse_, remove_, add_};
    std::erase(order, nullptr);
    return order;
}

bool SettingEditor::needsFullWidth(const Theme& theme) const {
    if (row_.editor == Editor::Kind || row_.editor == Editor::Heading || layers_ ||
        qobject_cast<QLineEdit*>(field_))
        return true;
    const int unit = QFontMetrics(captionFont(theme)).horizontalAdvance(QString::fromStdString(row_.unit));
    if (unit > (kFieldEms - kMinFieldEms) * theme.fontPixels) return true;
    const QFontMetrics metrics(bodyFont(theme));
    constexpr int kComboFrame = 30;  // padding and arrow
    const bool isOptional = row_.editor == Editor::OptionalInteger || row_.editor == Editor::OptionalReal;
    if (isOptional &&
        metrics.horizontalAdvance(tr("Not set")) + kComboFrame + unit > kFieldEms * theme.fontPixels)
        return true;
    return std::ranges::any_of(row_.choices, [&](const std::string& choice) {
        return metrics.horizontalAdvance(optionLabel(row_.path, choice)) + kComboFrame >
               kFieldEms * theme.fontPixels;
    });
}

void SettingEditor::themeChanged() {
    if (!grid_) return;
    // Otherwise the preferred width of one field would push all rows out of the form.
    if (field_ && row_.editor != Editor::Boolean) {
        field_->setSizePolicy(QSizePolicy::Ignored, field_->sizePolicy().verticalPolicy());
        field_->setMinimumWidth(static_cast<int>(kMinFieldEms * theme().fontPixels));
    }
    if (browse_) browse_->setIcon(icon(QStringLiteral("open"), theme().text));
    const bool stacked = needsFullWidth(theme());
    grid_->setContentsMargins(0, isHeading() ? theme().space(2) : 0, 0, 0);
    grid_->removeWidget(label_);
    grid_->removeItem(line_);
    line_->setParent(nullptr);
    grid_->addWidget(label_, 0, 0, 1, stacked ? 2 : 1);
    grid_->addLayout(line_, stacked ? 1 : 0, stacked ? 0 : 1, 1, stacked ? 2 : 1);
    const int column = static_cast<int>(kLabelEms * theme().fontPixels);
    label_->setWordWrap(field_ != nullptr);
    label_->setMinimumWidth(field_ && !stacked ? column : 0);
    label_->setMaximumWidth(field_ && !stacked ? column : QWIDGETSIZE_MAX);
}

}  // namespace rondo::ui
