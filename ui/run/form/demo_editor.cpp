#include "ui/run/form/demo_editor.h"

#include <QComboBox>
#include <QLineEdit>
#include <QMenu>
#include <QPlainTextEdit>
#include <QVBoxLayout>
#include <map>

#include "engine/studies/answer.h"
#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/setting_note.h"
#include "ui/run/settings/demo_edits.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/form_sections.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

/// One control of the demo: its label, and its alternatives in a field, or in a menu if they are options.
class PinnedControl final : public QWidget {
  public:
    PinnedControl(SettingsDocument& document, std::size_t index, QWidget* parent)
        : QWidget(parent), document_(document), index_(index) {
        QBoxLayout* column = gaplessBox(QBoxLayout::TopToBottom, this, 2);
        auto* head = new QHBoxLayout;
        column->addLayout(head);
        label_->setWordWrap(true);
        label_->setMinimumWidth(1);
        head->addWidget(label_, 1);
        const auto addLink = [&](const QString& text, const QString& tip, auto edit) {
            QPushButton* link = styledButton(text, ButtonStyle::Link, this);
            link->setToolTip(tip);
            head->addWidget(link);
            connect(link, &QPushButton::clicked, this, [this, edit] { edit(document_, index_); });
        };
        if (index > 0)
            addLink(tr("Chart"), tr("Make this the first control, which has the chart"), makeFirstControl);
        addLink(tr("Unpin"), tr("Remove this control"), unpinControl);
        for (QWidget* part : std::initializer_list<QWidget*>{field_, options_, problem_})
            column->addWidget(part);
        field_->setPlaceholderText(tr("Any value"));
        options_->setMenu(new QMenu(options_));
        connect(options_->menu(), &QMenu::aboutToShow, this, &PinnedControl::fillOptions);
        connect(field_, &QLineEdit::editingFinished, this, [this] {
            if (!field_->isModified()) return;
            field_->setModified(false);
            setAlternatives(document_, index_, alternativesIn(row_, field_->text()));
        });
    }

    void present(const FormState& state) {
        const Preset& demo = document_.example();
        field_->setModified(false);
        setVisible(index_ < demo.question.controls.size());
        if (isHidden()) return;
        const ExampleControl& control = demo.question.controls[index_];
        const ShownRow* shown = state.find(control.path);
        row_ = shown ? shown->row : FormRow{};
        values_ = control.values.empty() ? ExampleQuestion::of(document_.demo()).controls[index_].values
                                         : control.values;
        const QString name = QString::fromStdString(control.label.empty() ? control.path : control.label);
        const bool hasUnit = !row_.unit.empty() && row_.editor != FormRow::Editor::Integer;
        label_->setText(hasUnit ? tr("%1 (%2)").arg(name, QString::fromStdString(row_.unit)) : name);
        field_->setText(alternativesText(row_, values_));
        field_->setEnabled(shown != nullptr);
        field_->setVisible(row_.choices.empty() && row_.editor != FormRow::Editor::Boolean);
        options_->setVisible(!row_.choices.empty());
        options_->setText(tr("%1 of %2 options").arg(values_.size()).arg(row_.choices.size()));
        for (QWidget* part : std::initializer_list<QWidget*>{field_, options_})
            part->setAccessibleName(tr("Alternatives of %1").arg(name));
        QString sentence;
        for (Problem problem : demo.problems) {
            if (!isWithin(problem.where, "demo.controls." + std::to_string(index_))) continue;
            if (problem.what.starts_with(control.path + ": ")) problem.what.erase(0, control.path.size() + 2);
            sentence = problemSentence({control.path, problem.what});
        }
        problem_->present(sentence, SettingNote::Kind::Problem);
    }

  private:
    void fillOptions() {
        options_->menu()->clear();
        for (const std::string& option : row_.choices) {
            boost::json::array toggled = values_;
            const auto* const found = std::ranges::find(toggled, boost::json::value(option));
            QAction* entry = options_->menu()->addAction(optionLabel(row_.path, option));
            entry->setCheckable(true);
            entry->setChecked(found != toggled.end());
            if (entry->isChecked())
                toggled.erase(found);
            else
                toggled.emplace_back(option);
            connect(entry, &QAction::triggered, this,
                    [this, toggled] { setAlternatives(document_, index_, toggled); });
        }
    }

    SettingsDocument& document_;
    const std::size_t index_;
    FormRow row_;
    boost::json::array values_;
    QLabel* label_ = styledLabel({}, TextStyle::Body, this);
    QLineEdit* field_ = new QLineEdit(this);
    QPushButton* options_ = styledButton({}, ButtonStyle::Secondary, this);
    SettingNote* problem_ = new SettingNote(this);
};

DemoEditor::DemoEditor(SettingsDocument& document, Pictures pictures, QWidget* parent)
    : Themed(parent),
      document_(document),
      pictures_(std::move(pictures)),
      column_(new QVBoxLayout(this)),
      pin_(styledButton(tr("Pin a setting"), ButtonStyle::Secondary, this)),
      problem_(new SettingNote(this)) {
    QPushButton* done = styledButton(tr("Done"), ButtonStyle::Primary, this);
    QPushButton* remove = styledButton(tr("Remove the demo"), ButtonStyle::Link, this);
    auto* buttons = new QHBoxLayout;
    buttons->addWidget(remove, 1, Qt::AlignLeft);
    buttons->addWidget(done);
    column_->addLayout(buttons);
    column_->addWidget(problem_);
    addText("question", tr("Question"), tr("What should the class find out?"));
    column_->addWidget(styledLabel(tr("Controls"), TextStyle::Section, this));
    for (std::size_t i = 0; i < controls_.size(); ++i)
        column_->addWidget(controls_.at(i) = new PinnedControl(document, i, this));
    column_->addWidget(pin_);
    pin_->setMenu(new QMenu(pin_));
    measures_ = {addChoice(tr("Measure")), addChoice(tr("Trade-off"))};
    picture_ = addChoice(tr("Picture"));
    addText("hint", tr("Hint"), tr("Optional. It sets the scene."));
    addText("why", tr("Why"), tr("Optional. It appears after the second run."));

    connect(done, &QPushButton::clicked, this, &DemoEditor::finish);
    connect(remove, &QPushButton::clicked, this, [this] { document_.setDemo({}); });
    connect(pin_->menu(), &QMenu::aboutToShow, this, [this] { fillSettingsMenu(*pin_->menu()); });
    connect(picture_, &QComboBox::activated, this,
            [this] { setDemoKey(document_, "picture", picture_->currentData().toByteArray().constData()); });
    for (const QComboBox* box : measures_)
        connect(box, &QComboBox::activated, this, [this] {
            boost::json::array keys;
            for (const QComboBox* one : measures_)
                if (const QByteArray key = one->currentData().toByteArray();
                    !key.isEmpty() && (keys.empty() || keys.front() != key.constData()))
                    keys.emplace_back(key.constData());
            setDemoKey(document_, "measure", keys);
        });
}

void DemoEditor::addText(const char* key, const QString& label, const QString& placeholder) {
    auto* field = texts_.emplace_back(new QPlainTextEdit(this));
    field->setObjectName(QLatin1String(key));
    field->setAccessibleName(label);
    field->setPlaceholderText(placeholder);
    field->setTabChangesFocus(true);
    column_->addWidget(styledLabel(label, TextStyle::Section, this));
    column_->addWidget(field);
    connect(field, &QPlainTextEdit::textChanged, this, [this, key, field] {
        setDemoKey(document_, key, boost::json::value(field->toPlainText().trimmed().toStdString()), true);
    });
}

QComboBox* DemoEditor::addChoice(const QString& label) {
    auto* box = new QComboBox(this);
    box->setAccessibleName(label);
    box->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    box->setFocusPolicy(Qt::StrongFocus);
    box->installEventFilter(new WheelGuard(box));
    auto* line = new QHBoxLayout;
    line->addWidget(styledLabel(label, TextStyle::Body, this), 1);
    line->addWidget(box, 2);
    column_->addLayout(line);
    return box;
}

void DemoEditor::themeChanged() {
    column_->setContentsMargins(theme().space(3), theme().space(2), theme().space(3), theme().space(1));
    column_->setSpacing(theme().space(1) + 1);
    for (QPlainTextEdit* field : texts_) field->setFixedHeight(theme().space(17));
}

void DemoEditor::focusQuestion() {
    triedToFinish_ = false;
    texts_.front()->setFocus();
}

void DemoEditor::fillSettingsMenu(QMenu& menu) {
    qDeleteAll(menu.findChildren<QMenu*>(Qt::FindDirectChildrenOnly));
    std::map<Section, QMenu*> sections;
    std::map<std::string_view, QString> groups;  // several have a Bandwidth, for example
    for (const ShownRow& shown : rows_) {
        const FormRow& row = shown.row;
        const QString label = QString::fromStdString(row.label);
        if (row.depth > 0) groups[row.path] = label;
        if (!canBePinned(row) || !shown.inactiveReason.isEmpty()) continue;
        const Section section = sectionOf(row.path);
        if (!sections.contains(section))
            sections[section] =
                new QMenu(section == Section::All ? tr("Other") : sectionTitle(section), &menu);
        const QString group = groups[parentPath(row.path)];
        QAction* entry =
            sections[section]->addAction(group.isEmpty() ? label : tr("%1: %2").arg(group, label));
        entry->setEnabled(
            std::ranges::count(document_.example().question.controls, row.path, &ExampleControl::path) == 0);
        connect(entry, &QAction::triggered, this, [this, row] { pinControl(document_, row); });
    }
    for (const auto& [section, entries] : sections) menu.addMenu(entries);
}

void DemoEditor::present(const FormState& state) {
    rows_ = state.rows;
    for (QPlainTextEdit* field : texts_) {
        const QString text = fieldText(valueAt(document_.demo(), field->objectName().toStdString()));
        const QSignalBlocker unheard(field);
        if (field->toPlainText().trimmed() != text) field->setPlainText(text);
    }
    for (PinnedControl* control : controls_) control->present(state);
    pin_->setVisible(document_.example().question.controls.size() < kMaxDemoControls);
    presentChoices();
    presentProblem();
}

void DemoEditor::presentChoices() {
    const Preset& demo = document_.example();
    const std::vector<Metric>& chosen = demo.question.measure;
    std::vector<Metric> offered = measuresFor(document_.validSpec());
    for (const Metric metric : chosen)
        if (std::ranges::count(offered, metric) == 0) offered.push_back(metric);
    for (std::size_t i = 0; i < measures_.size(); ++i) {
        QComboBox& box = *measures_.at(i);
        box.clear();
        if (i >= chosen.size() || i > 0) box.addItem(tr("None"));
        for (const Metric metric : offered) {
            box.addItem(QString::fromStdString(measureTitle(metric, document_.validSpec())),
                        infoOf(metric).key);
            if (i < chosen.size() && metric == chosen[i]) box.setCurrentIndex(box.count() - 1);
        }
    }
    picture_->clear();
    for (const auto& [name, title] : pictures_()) picture_->addItem(title, name);
    picture_->setCurrentIndex(demo.picture.isEmpty() ? 0 : picture_->findData(demo.picture));
}

/// What is merely missing is pointed out only when the user wants to finish.
void DemoEditor::presentProblem() {
    QString text;
    const ExampleQuestion& question = document_.example().question;
    for (const Problem& problem : document_.example().problems) {
        const bool isMissing =
            (problem.where == "demo.question" && QString::fromStdString(question.text).trimmed().isEmpty()) ||
            (problem.where == "demo.controls" && question.controls.empty());
        if (!text.isEmpty() || problem.where.starts_with("demo.controls.")) continue;
        if (isMissing || problem.where == "demo.measure")
            text = !triedToFinish_ ? QString()
                   : isMissing     ? problemSentence(problem)
                                   : tr("Choose a measure.");
        else
            text = QString::fromStdString(problem.text());
    }
    problem_->present(text, SettingNote::Kind::Problem);
}

void DemoEditor::finish() {
    document_.endTyping();
    triedToFinish_ = !document_.example().problems.empty();
    presentProblem();
    if (!triedToFinish_) Q_EMIT finished();
}

}  // namespace rondo::ui
