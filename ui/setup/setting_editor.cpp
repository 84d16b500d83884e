#include "ui/setup/setting_editor.h"

#include <QCheckBox>
#include <QComboBox>
#include <QFileDialog>
#include <QGridLayout>
#include <QHBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QToolButton>
#include <boost/json/array.hpp>
#include <boost/json/string.hpp>
#include <charconv>

#include "engine/core/typed_input.h"
#include "engine/settings/run_spec_json.h"
#include "ui/draw/controls.h"
#include "ui/setup/layer_list.h"
#include "ui/setup/number_edit.h"

namespace rondo::ui {

namespace json = boost::json;
using Editor = FormRow::Editor;

namespace {

constexpr double kLabelEms = 10.8;  ///< including the indent, so that all fields are aligned
constexpr double kFieldEms = 3.5;   ///< at least, beside a unit
constexpr int kIndent = 10;

bool isPath(Editor editor) {
    return editor == Editor::Folder || editor == Editor::File;
}

/// The number that was typed. Text that is no number, or could mean two different ones, stays text:
/// validation then says so.
json::value numberOf(const std::string& typed, bool isWhole) {
    const TypedNumber number = typedNumber(typed, isWhole);
    if (!number.sure()) return json::value(QString::fromStdString(typed).trimmed().toStdString());
    const char *begin = number.plain.data(), *end = begin + number.plain.size();
    std::int64_t whole = 0;
    if (const auto read = std::from_chars(begin, end, whole); read.ec == std::errc() && read.ptr == end)
        return whole;
    double real = 0;
    std::from_chars(begin, end, real);
    return real;
}

}  // namespace

QString wordOf(std::string_view name) {
    return QString::fromUtf8(name.data(), static_cast<qsizetype>(name.size())).replace('_', '-');
}

QString fieldText(const json::value& value) {
    if (value.is_null()) return {};
    if (value.is_string()) return QString::fromUtf8(value.as_string().c_str());
    if (const json::array* items = value.if_array()) {
        // A pair within a list: "0-1, 1-2".
        QStringList words;
        for (const json::value& item : *items)
            words << (item.is_array() ? fieldText(item).replace(QStringLiteral(", "), QStringLiteral("-"))
                                      : fieldText(item));
        return words.join(QStringLiteral(", "));
    }
    return QString::fromStdString(prettyPrint(value)).trimmed();
}

SettingEditor::SettingEditor(const FormRow& row, int leftTaken, QWidget* parent)
    : QWidget(parent), row_(row), leftTaken_(leftTaken) {
    auto* grid = new QGridLayout(this);
    const int indent = kIndent * std::max(0, row.depth - 1);
    grid->setContentsMargins(indent, 1, 0, 1);
    grid->setHorizontalSpacing(8);
    grid->setVerticalSpacing(1);
    label_ = new QLabel(QString::fromStdString(row.label), this);
    label_->setWordWrap(true);
    grid->addWidget(label_, 0, 0);

    makeField();
    QString tip = QString::fromStdString(row.help);
    if (!row.allowed.empty()) tip += tr("\nAllowed: %1").arg(QString::fromStdString(row.allowed));
    tip += tr("\nIn settings files: %1").arg(QString::fromStdString(row.path));
    setToolTip(tip);
    if (field_) {
        field_->setAccessibleName(QString::fromStdString(row.label));
        field_->setAccessibleDescription(QString::fromStdString(row.help));
        label_->setBuddy(field_);
        auto* line = new QHBoxLayout;
        line->setSpacing(4);
        line->addWidget(field_, 1);
        if (isPath(row.editor)) {
            const bool file = row.editor == Editor::File;
            const QString what = file ? tr("Choose a file") : tr("Choose a folder");
            auto* browse = browse_ = new QToolButton(this);
            browse->setFocusPolicy(Qt::StrongFocus);
            browse->setText(QStringLiteral("…"));
            browse->setProperty("framed", true);
            browse->setToolTip(what);
            browse->setAccessibleName(what);
            connect(browse, &QToolButton::clicked, this, [this, file, what] {
                const QString now = static_cast<QLineEdit*>(field_)->text();
                const QString all = tr("All files (*)");
                const QString filter = fileFilter_.isEmpty() ? all : fileFilter_ + QStringLiteral(";;") + all;
                const QString chosen = file ? QFileDialog::getOpenFileName(this, what, now, filter)
                                            : QFileDialog::getExistingDirectory(this, what, now);
                if (!chosen.isEmpty()) Q_EMIT edited(row_.path, json::value(chosen.toStdString()), false);
            });
            line->addWidget(browse);
        }
        if (!row.unit.empty()) {
            auto* unit = new QLabel(QString::fromStdString(row.unit), this);
            unit->setProperty("muted", true);
            line->addWidget(unit);
        }
        // A path needs the whole width to be read, and so do layers.
        if (isPath(row.editor) || layers_)
            grid->addLayout(line, 1, 0, 1, 2);
        else
            grid->addLayout(line, 0, 1);
    } else if (row.editor == Editor::List || row.editor == Editor::Item) {
        makeListButton();
        auto* line = new QHBoxLayout;
        line->addStretch(1);
        line->addWidget(add_ ? add_ : remove_);
        grid->addLayout(line, 0, 1);
        if (row.editor == Editor::Item) label_->setProperty("heading", true);
    } else {
        label_->setProperty("heading", true);
    }
    grid->setColumnStretch(1, 1);

    saidBox_ = new QWidget(this);
    auto* saidLine = new QHBoxLayout(saidBox_);
    saidLine->setContentsMargins(0, 0, 0, 3);
    saidLine->setSpacing(5);
    saidIcon_ = new QLabel(saidBox_);
    saidText_ = new QLabel(saidBox_);
    saidText_->setWordWrap(true);
    saidText_->setTextFormat(Qt::PlainText);  // it quotes the user's input, which may look like HTML
    saidText_->setProperty("problem", true);
    saidText_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    saidLine->addWidget(saidIcon_, 0, Qt::AlignTop);
    saidLine->addWidget(saidText_, 1);
    saidBox_->hide();
    grid->addWidget(saidBox_, 2, 0, 1, 2);
    show(row);
}

void SettingEditor::makeField() {
    switch (row_.editor) {
        case Editor::Heading:
        case Editor::List:
        case Editor::Item:
            return;
        case Editor::Text:
            return makeText(false);
        case Editor::Folder:
        case Editor::File:
            return makeText(true);
        case Editor::Integers:
        case Editor::Pairs:
            return makeText(false);
        case Editor::Texts:
            if (row_.path != "model.layers") return makeText(false);
            field_ = layers_ = new LayerList(this);
            connect(layers_, &LayerList::edited, this, &SettingEditor::edited);
            connect(layers_, &LayerList::finishedTyping, this, &SettingEditor::finishedTyping);
            return;
        case Editor::Integer:
            return makeNumber(true, false);
        case Editor::OptionalInteger:
            return makeNumber(true, true);
        case Editor::Real:
            return makeNumber(false, false);
        case Editor::OptionalReal:
            return makeNumber(false, true);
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

void SettingEditor::makeNumber(bool whole, bool optional) {
    auto* edit = new NumberEdit({row_.low, row_.high, whole}, this);
    if (optional) edit->setPlaceholder(tr("not set"));
    connect(edit, &NumberEdit::edited, this,
            [this](const QString& text) { Q_EMIT edited(row_.path, meaningOf(text), true); });
    connect(edit, &NumberEdit::editingFinished, this, &SettingEditor::finishedTyping);
    field_ = edit;
}

void SettingEditor::makeText(bool path) {
    auto* edit = new QLineEdit(this);
    if (path) edit->setPlaceholderText(row_.editor == Editor::File ? tr("file") : tr("folder"));
    connect(edit, &QLineEdit::textEdited, this,
            [this](const QString& text) { Q_EMIT edited(row_.path, meaningOf(text), true); });
    connect(edit, &QLineEdit::editingFinished, this, &SettingEditor::finishedTyping);
    field_ = edit;
}

void SettingEditor::makeChoice() {
    auto* box = new QComboBox(this);
    box->setFocusPolicy(Qt::StrongFocus);
    // Else the longest choice would decide the width of the whole form.
    box->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    box->setMinimumContentsLength(8);
    for (const std::string& choice : row_.choices)
        box->addItem(wordOf(choice), QString::fromStdString(choice));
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
    button->setProperty("framed", true);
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

json::value SettingEditor::meaningOf(const QString& text) const {
    switch (row_.editor) {
        case Editor::OptionalInteger:
        case Editor::OptionalReal:
            if (text.trimmed().isEmpty()) return {};
            return numberOf(text.toStdString(), row_.editor == Editor::OptionalInteger);
        case Editor::Integer:
        case Editor::Real:
            return numberOf(text.toStdString(), row_.editor == Editor::Integer);
        case Editor::Integers: {
            json::array items;
            for (const std::string& entry : typedList(text.toStdString()))
                items.push_back(numberOf(entry, true));
            return items;
        }
        case Editor::Texts: {
            json::array items;
            for (const std::string& entry : typedTexts(text.toStdString()))
                if (!entry.empty()) items.emplace_back(entry);
            return items;
        }
        case Editor::Pairs: {
            json::array items;
            for (const std::string& entry : typedList(text.toStdString())) {
                json::array pair;
                for (const QString& number : QString::fromStdString(entry).split('-'))
                    pair.push_back(numberOf(number.toStdString(), true));
                items.push_back(std::move(pair));
            }
            return items;
        }
        default:
            return json::value(text.toStdString());
    }
}

bool SettingEditor::fits(const FormRow& row) const {
    return row.editor == row_.editor && row.path == row_.path && row.choices == row_.choices &&
           row.depth == row_.depth;
}

void SettingEditor::show(const FormRow& row) {
    row_.value = row.value;
    const QString text = fieldText(row.value);
    if (auto* number = qobject_cast<NumberEdit*>(field_)) {
        if (meaningOf(number->typed()) != row.value) number->setTyped(text);
    } else if (auto* edit = qobject_cast<QLineEdit*>(field_)) {
        if (meaningOf(edit->text()) != row.value) {
            edit->setText(text);
            edit->setCursorPosition(0);
        }
        if (isPath(row_.editor)) edit->setToolTip(plainTip(text));
    } else if (auto* box = qobject_cast<QComboBox*>(field_)) {
        box->setCurrentIndex(box->findData(text));
    } else if (auto* check = qobject_cast<QCheckBox*>(field_)) {
        check->setChecked(row.value.is_bool() && row.value.as_bool());
    } else if (row_.editor == Editor::List) {
        const auto count = row.value.is_int64() ? row.value.as_int64() : 0;
        label_->setText(tr("%1 (%2)").arg(QString::fromStdString(row_.label)).arg(count));
    }
}

void SettingEditor::say(const QString& words, bool isWrong) {
    isWrong_ = isWrong && !words.isEmpty();
    saidText_->setText(words);
    saidBox_->setVisible(!words.isEmpty());
    if (!words.isEmpty() && isWrong_ != marksWrong_) {
        marksWrong_ = isWrong_;
        restyle(*saidText_, "problem", isWrong_);
        showIcon();
    }
    if (!field_) return;
    restyle(*field_, "fault", isWrong_);
    field_->setAccessibleDescription(words.isEmpty() ? QString::fromStdString(row_.help) : words);
}

void SettingEditor::showIcon() {
    saidIcon_->setPixmap(
        (marksWrong_ ? icon(QStringLiteral("error"), wrong_) : icon(QStringLiteral("warning"), doubtful_))
            .pixmap(14, 14));
}

std::vector<QWidget*> SettingEditor::tabOrder() const {
    if (layers_) return layers_->tabOrder();
    std::vector<QWidget*> order;
    for (QWidget* one : {field_, static_cast<QWidget*>(browse_), static_cast<QWidget*>(remove_),
                         static_cast<QWidget*>(add_)}) {
        if (one) order.push_back(one);
    }
    return order;
}

QWidget* SettingEditor::label() const {
    return label_;
}

QString SettingEditor::said() const {
    return saidText_->text();
}

void SettingEditor::setTheme(const Theme& theme) {
    const int indent = kIndent * std::max(0, row_.depth - 1);
    // Else the preferred width of one field would push the right edge of all out of the form.
    if (field_ && row_.editor != Editor::Boolean) {
        field_->setSizePolicy(QSizePolicy::Ignored, field_->sizePolicy().verticalPolicy());
        field_->setMinimumWidth(static_cast<int>(kFieldEms * theme.fontPixels));
    }
    if (layers_) layers_->setTheme(theme);
    if (row_.editor != Editor::Heading)
        label_->setFixedWidth(static_cast<int>(kLabelEms * theme.fontPixels) - indent - leftTaken_);
    wrong_ = theme.fault;
    doubtful_ = theme.mutedText;
    showIcon();
}

}  // namespace rondo::ui
