#include "ui/pages/planner/plan_editor.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QComboBox>
#include <QLineEdit>
#include <QScopedValueRollback>
#include <QSlider>
#include <cmath>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/run/form/setting_note.h"

namespace rondo::ui {

PlanEditor::PlanEditor(PlannerDocument& document, const char* flag)
    : document_(document),
      field_(planField(flag)),
      column_(new QVBoxLayout(this)),
      note_(new SettingNote(this)) {
    setObjectName(field_.flag);
    setToolTip(field_.help);
    column_->setContentsMargins({});
    column_->setSpacing(2);
    column_->addWidget(note_);
}

PlanEditor* PlanEditor::plain(PlannerDocument& document, const char* flag) {
    auto* editor = new PlanEditor(document, flag);
    if (editor->field_.kind == PlanField::Kind::Switch)
        editor->addCheckBox();
    else
        editor->addTextField();
    return editor;
}

void PlanEditor::addCheckBox() {
    auto* box = new QCheckBox(field_.label, this);
    column_->insertWidget(0, box);
    connect(box, &QCheckBox::clicked, this, [this](bool on) { choose(on ? 1 : 0); });
    showValue_ = [this, box] { box->setChecked(shownValue() == 1); };
}

void PlanEditor::addTextField() {
    auto* line = new QLineEdit(this);
    line->setAlignment(Qt::AlignRight);
    if (field_.flag == u"tokens") line->setPlaceholderText(tr("e.g. 15T"));
    if (field_.flag == u"lora") line->setPlaceholderText(tr("No LoRA"));
    if (field_.flag == u"imbalance") line->setPlaceholderText(tr("Balanced"));
    addBesideLabel(line);
    connect(line, &QLineEdit::textEdited, this, &PlanEditor::type);
    showValue_ = [this, line] { line->setText(shownText()); };
    connect(line, &QLineEdit::editingFinished, this, [this] {
        document_.endGesture();
        showValue_();
    });
}

PlanEditor* PlanEditor::slider(PlannerDocument& document, const char* flag, int first, int last) {
    auto* editor = new PlanEditor(document, flag);
    const PlanField& field = editor->field_;
    ValueSlider::Scale scale;
    for (int stop = first; stop <= last; stop *= 2) scale.stops.push_back(stop);
    scale.format = [&field](double value) { return field.format(value); };
    auto* slider = new ValueSlider(field.label, std::move(scale), editor);
    slider->setFocusProxy(nullptr);
    slider->slider().installEventFilter(new WheelGuard(slider));
    slider->slider().setFocusPolicy(Qt::StrongFocus);
    editor->column_->insertWidget(0, slider);
    QLineEdit* line = &slider->field();
    editor->input_ = line;
    // The document reads typed text, so that a mistake is explained below the slider like any other.
    disconnect(line, &QLineEdit::editingFinished, slider, nullptr);
    connect(line, &QLineEdit::editingFinished, editor, [editor, line] {
        if (!line->isModified()) return;
        editor->document_.type(editor->field_, line->text());
        editor->document_.endGesture();
        editor->showValue_();
    });
    connect(slider, &ValueSlider::edited, editor,
            [editor](double value) { editor->document_.change(editor->field_, value); });
    connect(slider, &ValueSlider::finished, &document, &PlannerDocument::endGesture);
    editor->showValue_ = [editor, slider] {
        slider->setValue(*editor->shownValue());
        slider->field().setText(editor->shownText());
    };
    return editor;
}

PlanEditor* PlanEditor::autoOrNumber(PlannerDocument& document, const char* flag,
                                     const std::vector<int>& usual) {
    auto* editor = new PlanEditor(document, flag);
    auto* list = new QComboBox(editor);
    list->setEditable(true);
    list->setCompleter(nullptr);
    list->setInsertPolicy(QComboBox::NoInsert);
    list->setFocusPolicy(Qt::StrongFocus);
    list->installEventFilter(new WheelGuard(list));
    list->addItem(tr("Auto"));
    for (const int number : usual) list->addItem(QString::number(number));
    editor->addBesideLabel(list);
    editor->showValue_ = [editor, list] {
        const QString text = editor->shownText().isEmpty() ? tr("Auto") : editor->shownText();
        list->setCurrentIndex(list->findText(text));
        list->setEditText(text);
    };
    const auto finish = [editor] {
        editor->document_.endGesture();
        editor->showValue_();
    };
    connect(list->lineEdit(), &QLineEdit::textEdited, editor, &PlanEditor::type);
    connect(list->lineEdit(), &QLineEdit::editingFinished, editor, finish);
    connect(list, &QComboBox::textActivated, editor, [editor, finish](const QString& text) {
        editor->type(text);
        finish();
    });
    return editor;
}

PlanEditor* PlanEditor::options(PlannerDocument& document, const char* flag, QStringList labels) {
    auto* editor = new PlanEditor(document, flag);
    const PlanField& field = editor->field_;
    const int first = field.optional ? 1 : 0;
    if (field.optional) labels.prepend(tr("Auto"));
    auto* control = new SegmentedControl(field.label, labels, editor);
    constexpr int kLettersPerLine = 28;
    const bool oneLine = field.label.size() + labels.join(' ').size() <= kLettersPerLine;
    auto* box = new QBoxLayout(oneLine ? QBoxLayout::LeftToRight : QBoxLayout::TopToBottom);
    box->addWidget(styledLabel(field.label, TextStyle::Body, editor), oneLine ? 1 : 0);
    box->addWidget(control, oneLine ? 1 : 0);
    editor->column_->insertLayout(0, box);
    connect(control, &SegmentedControl::chosen, editor, [editor, first](int index) {
        editor->choose(index < first ? PlanValue() : PlanValue(index - first));
    });
    editor->showValue_ = [editor, control, first] {
        const PlanValue value = editor->shownValue();
        control->setCurrent(value ? static_cast<int>(std::lround(*value)) + first : first - 1);
    };
    return editor;
}

void PlanEditor::addBesideLabel(QWidget* control) {
    auto* row = new QHBoxLayout;
    row->addWidget(styledLabel(field_.label, TextStyle::Body, this), 1);
    row->addWidget(control);
    column_->insertLayout(0, row);
    control->setAccessibleName(field_.label);
    input_ = sized_ = control;
}

void PlanEditor::type(const QString& text) {
    const QScopedValueRollback keepsText(typing_, true);
    document_.type(field_, text);
    lastText_ = shownText();
}

void PlanEditor::choose(PlanValue value) {
    document_.change(field_, value);
    document_.endGesture();
}

PlanValue PlanEditor::shownValue() const {
    const PlanValue value = field_.get(document_.request());
    return value || !field_.fallback ? value : field_.fallback(document_.request());
}

QString PlanEditor::shownText() const {
    return document_.refusedText(field_).value_or(field_.format(shownValue()));
}

void PlanEditor::themeChanged() {
    if (sized_) sized_->setFixedWidth(theme().space(25));
}

bool PlanEditor::present(const Problems& problems) {
    // Results arrive while the user types, so a field is rewritten only if something else has changed its
    // value.
    const bool changed = std::exchange(lastText_, shownText()) != shownText();
    if (!typing_ && (changed || !input_)) showValue_();
    QStringList sentences;
    for (const Problem& problem : problems)
        if (problem.where == field_.label.toStdString()) sentences << planSentence(problem.what);
    note_->present(sentences.join(' '), SettingNote::Kind::Problem);
    if (input_) {
        restyle(*input_, "fault", !sentences.isEmpty());
        input_->setAccessibleDescription(sentences.join(' '));
    }
    setVisible(field_.appliesTo(document_.request()));
    return !sentences.isEmpty();
}

}  // namespace rondo::ui
