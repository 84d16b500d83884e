#include "ui/setup/setup_form.h"

#include <QApplication>
#include <QCursor>
#include <QHBoxLayout>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QScrollBar>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cstdlib>
#include <map>
#include <utility>

#include "engine/algorithms/doubts.h"
#include "ui/draw/controls.h"
#include "ui/setup/layer_edit.h"
#include "ui/setup/layer_list.h"
#include "ui/tr.h"

namespace rondo::ui {

using Editor = FormRow::Editor;

namespace {

constexpr int kFold = 20;  ///< width of the arrow that opens a section

std::string firstKey(const std::string& path) {
    return path.substr(0, path.find('.'));
}

bool startsSection(const FormRow& row) {
    return row.depth == 0 &&
           (row.editor == Editor::Heading || row.editor == Editor::Kind || row.editor == Editor::List);
}

/// Which files a setting usually names; empty where it can be any.
QString filesFor(const std::string& path, const DataSpec& data) {
    if (path == "model.start_from") return tr("Weights (*.safetensors)");
    if (!path.starts_with("data.")) return {};
    if (std::holds_alternative<CsvData>(data)) return tr("Tables (*.csv *.tsv *.tab *.txt *.dat *.data)");
    if (std::holds_alternative<NpyData>(data)) return tr("Arrays of NumPy's (*.npz *.npy)");
    return {};
}

}  // namespace

SetupForm::SetupForm(SettingsDocument& document, QWidget* parent)
    : QScrollArea(parent),
      document_(document),
      stages_(new StageTable(this)),
      preview_(new DataPreviewBox(this)) {
    stages_->hide();
    preview_->hide();
    connect(preview_, &DataPreviewBox::labelWanted, this, [this](const QString& column) {
        document_.change("data.label", boost::json::value(column.toStdString()), false);
    });
    connect(preview_, &DataPreviewBox::resizing, this, [this](const std::function<void()>& change) {
        const auto row = held();
        change();
        keepInPlace(row);
    });
    connect(stages_, &StageTable::cutWanted, this,
            [this](const RunSpec& spec) { document_.changeTo(spec, "algorithm.partition"); });
    setWidgetResizable(true);
    setFocusPolicy(Qt::NoFocus);  // Tab stops at the fields, which scroll themselves into sight
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setFrameShape(QFrame::NoFrame);
    setAccessibleName(tr("Settings of the run"));
    connect(&document_, &SettingsDocument::changed, this, &SetupForm::refresh);
    connect(&document_, &SettingsDocument::changedAt, this, &SetupForm::reveal);
    refresh();
}

void SetupForm::setTheme(const Theme& theme) {
    theme_ = theme;
    stages_->setTheme(theme);
    preview_->setTheme(theme);
    for (SettingEditor* editor : editors_) editor->setTheme(theme);
    for (const Section& section : sections_) open(section, section.header->isChecked());
}

SettingEditor* SetupForm::editor(const std::string& path) const {
    const auto found =
        std::find_if(editors_.begin(), editors_.end(), [&](auto* e) { return e->path() == path; });
    return found == editors_.end() ? nullptr : *found;
}

SettingEditor* SetupForm::editorFor(const std::string& where) const {
    for (std::string path = where; !path.empty();) {
        if (SettingEditor* exact = editor(path)) return exact;
        if (SettingEditor* kind = editor(path + ".kind")) return kind;
        const std::size_t dot = path.rfind('.');
        path = dot == std::string::npos ? std::string() : path.substr(0, dot);
    }
    return nullptr;
}

void SetupForm::markFailure(const std::string& path, const QString& words) {
    failedPath_ = path;
    failure_ = words;
    const auto row = held();
    showProblems();
    keepInPlace(row);
}

void SetupForm::refresh() {
    failedPath_.clear();
    failure_.clear();
    const auto row = held();
    std::vector<FormRow> rows = document_.rows();
    std::erase_if(rows, [](const FormRow& one) { return !one.applies; });
    if (!hidden_.empty())
        std::erase_if(rows, [this](const FormRow& one) { return firstKey(one.path) == hidden_; });
    const bool same = rows.size() == editors_.size() &&
                      std::equal(rows.begin(), rows.end(), editors_.begin(),
                                 [](const FormRow& row, SettingEditor* editor) { return editor->fits(row); });
    if (same) {
        for (std::size_t i = 0; i < rows.size(); ++i) editors_[i]->show(rows[i]);
    } else {
        rebuild(rows);
    }
    showStages();
    for (SettingEditor* editor : editors_)
        editor->setFileFilter(filesFor(editor->path(), document_.readable().spec().data));
    preview_->present(document_.readable().spec().data);
    // A transformer has a number there.
    const SettingEditor* listed = editor("model.layers");
    if (listed && listed->layers()) listed->layers()->present(document_);
    showProblems();
    keepInPlace(row);
}

std::optional<SetupForm::Held> SetupForm::held() const {
    if (!isVisible()) return {};
    const QRect seen = viewport()->rect();
    const QPoint mouse = viewport()->mapFromGlobal(QCursor::pos());
    std::optional<Held> typed;
    for (const SettingEditor* editor : editors_) {
        if (!editor->isVisible()) continue;
        const QRect place(editor->mapTo(viewport(), QPoint()), editor->size());
        if (!place.intersects(seen)) continue;
        if (seen.contains(mouse) && place.contains(mouse)) return Held{editor->path(), place.top()};
        if (editor->isAncestorOf(QApplication::focusWidget())) typed = Held{editor->path(), place.top()};
    }
    return typed;
}

void SetupForm::keepInPlace(const std::optional<Held>& row) {
    const SettingEditor* editor = row ? this->editor(row->path) : nullptr;
    if (!editor || !editor->isVisible()) return;
    layOutNow();
    scrollTo(verticalScrollBar()->value() + editor->mapTo(viewport(), QPoint()).y() - row->top);
}

/// Also past the last row, by making the page longer until the mouse leaves the form.
void SetupForm::scrollTo(int y) {
    if (y > verticalScrollBar()->maximum()) {
        widget()->setMinimumHeight(viewport()->height() + y);
        layOutNow();
    }
    verticalScrollBar()->setValue(y);
}

/// Computes the layout at once, not with the next events: the page's height and the range of the scroll bar
/// depend on it.
void SetupForm::layOutNow() {
    // Each pass can post a request to the next layout further out, so one pass is not enough.
    constexpr int kMaxNesting = 8;
    for (int pass = 0; pass < kMaxNesting; ++pass)
        QCoreApplication::sendPostedEvents(nullptr, QEvent::LayoutRequest);
}

void SetupForm::moveEvent(QMoveEvent* event) {
    QScrollArea::moveEvent(event);
    const int down = event->pos().y() - event->oldPos().y();
    // Being placed for the first time is no move.
    if (down == 0 || event->oldPos().y() <= 0 || !isVisible()) return;
    const bool mouse = rect().contains(mapFromGlobal(QCursor::pos()));
    if (mouse || isAncestorOf(QApplication::focusWidget()))
        scrollWhenLaidOut_ = verticalScrollBar()->value() + down;
}

void SetupForm::resizeEvent(QResizeEvent* event) {
    QScrollArea::resizeEvent(event);
    if (scrollWhenLaidOut_) scrollTo(*std::exchange(scrollWhenLaidOut_, std::nullopt));
}

void SetupForm::leaveEvent(QEvent* event) {
    QScrollArea::leaveEvent(event);
    widget()->setMinimumHeight(0);
}

void SetupForm::showStages() {
    if (!stages_->isHidden()) stages_->present(document_.resolved(), document_.problems().empty());
}

void SetupForm::addPreview(const FormRow& row, QVBoxLayout& place) {
    if (row.path == "data.path") place.addWidget(preview_);
    if (row.path == "data.label") preview_->serve(static_cast<QLineEdit&>(*editors_.back()->field()));
}

void SetupForm::addStages(const FormRow& row, const FormRow* next, QVBoxLayout& place) {
    const bool cut = row.path == "algorithm.split_points" ||
                     (row.path == "algorithm.partition" && !(next && next->path == "algorithm.split_points"));
    if (!cut) return;
    place.addWidget(stages_);
    stages_->show();
    for (QWidget* one : stages_->tabOrder()) tabOrder_.push_back(one);
}

void SetupForm::rebuild(const std::vector<FormRow>& rows) {
    std::string focused;
    bool onRemove = false;
    const int scrolled = verticalScrollBar()->value();
    QWidget* const inStages =
        stages_->isAncestorOf(QApplication::focusWidget()) ? QApplication::focusWidget() : nullptr;
    for (QWidget* kept : {static_cast<QWidget*>(stages_), static_cast<QWidget*>(preview_)}) {
        kept->setParent(this);  // its present page will be deleted
        kept->hide();
    }
    for (SettingEditor* editor : editors_) {
        // A layer that is still being typed ends when its field goes, and isn't part of the new settings.
        disconnect(editor, &SettingEditor::edited, &document_, nullptr);
        if (!editor->isAncestorOf(QApplication::focusWidget())) continue;
        focused = editor->path();
        onRemove = editor->removeButton() && editor->removeButton()->hasFocus();
    }

    // In its place from the start: else Qt works out the style of all its widgets once more.
    auto* page = new QWidget(viewport());
    page->setObjectName(QStringLiteral("setupPage"));
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(12, 2, 10, 12);
    column->setSpacing(2);
    editors_.clear();
    sections_.clear();
    tabOrder_.clear();
    general_ = new QLabel(page);
    general_->setWordWrap(true);
    general_->setTextFormat(Qt::PlainText);
    general_->setProperty("problem", true);
    column->addWidget(general_);

    QVBoxLayout* place = column;
    std::string section;
    for (const FormRow& row : rows) {
        if (startsSection(row)) {
            section = firstKey(row.path);
            const bool hasRows = &row != &rows.back() && firstKey((&row)[1].path) == section;
            if (hasRows) {
                sections_.push_back(addSection(row, page));
                tabOrder_.push_back(sections_.back().header);
                auto* line = new QHBoxLayout;
                line->setContentsMargins(0, 6, 0, 0);
                line->setSpacing(0);
                line->addWidget(sections_.back().header, 0, Qt::AlignTop);
                addEditor(row, kFold, *column);
                // The editor stands in the header, so that it can be seen while the section is closed.
                column->removeWidget(editors_.back());
                line->addWidget(editors_.back(), 1);
                sections_.back().label = editors_.back()->label();
                sections_.back().label->installEventFilter(this);
                column->addLayout(line);
                column->addWidget(sections_.back().body);
                place = sections_.back().rows;
                continue;
            }
            place = column;
        } else if (row.depth == 0) {
            place = column;
        }
        addEditor(row, place == column ? 0 : kFold, *place);
        addPreview(row, *place);
        addStages(row, &row == &rows.back() ? nullptr : &row + 1, *place);
    }
    column->addStretch(1);
    // Not deleted at once: a widget of the old page may have sent the signal that is being handled.
    if (QWidget* old = takeWidget()) old->deleteLater();
    setWidget(page);
    for (const Section& s : sections_) open(s, !closed_.contains(s.key));
    Q_EMIT rebuilt();
    layOutNow();
    verticalScrollBar()->setValue(scrolled);  // as before the rebuild
    if (!focused.empty()) refocus(focused, onRemove);
    if (inStages && !stages_->isHidden()) inStages->setFocus();
}

void SetupForm::refocus(const std::string& path, bool toRemove) {
    SettingEditor* again = editor(path);
    // Where an item was removed: the one that took its place, else the one before it, else the list's button.
    if (const std::size_t dot = path.rfind('.'); toRemove && !again && dot != std::string::npos) {
        const std::string list = path.substr(0, dot);
        const long long before = std::atoll(path.c_str() + dot + 1) - 1;
        again = editor(list + "." + std::to_string(before));
        if (!again) again = editor(list);
    }
    if (!again) return;
    QWidget* place = again->field()          ? again->field()
                     : again->removeButton() ? static_cast<QWidget*>(again->removeButton())
                                             : again->addButton();
    if (!place) return;
    place->setFocus();
    ensureWidgetVisible(again, 0, 8);
}

bool SetupForm::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::MouseButtonRelease) {
        for (const Section& section : sections_)
            if (watched == section.label) section.header->click();
    }
    // A field's own undo covers only typed text, and forgets that when an arrow changes the value. So the
    // keys for undo and redo always go to the settings' undo.
    if (event->type() != QEvent::ShortcutOverride && event->type() != QEvent::KeyPress)
        return QScrollArea::eventFilter(watched, event);
    const auto* key = static_cast<QKeyEvent*>(event);
    const bool redo = key->matches(QKeySequence::Redo) ||
                      (key->key() == Qt::Key_Y && key->modifiers() == Qt::ControlModifier);
    if (!redo && !key->matches(QKeySequence::Undo)) return QScrollArea::eventFilter(watched, event);
    if (event->type() == QEvent::ShortcutOverride) {
        event->ignore();  // a shortcut of the window may have it
        return true;
    }
    if (redo)
        document_.undoStack().redo();
    else
        document_.undoStack().undo();
    return true;
}

SetupForm::Section SetupForm::addSection(const FormRow& row, QWidget* page) {
    Section section;
    section.key = QString::fromStdString(firstKey(row.path));
    section.header = new QToolButton(page);
    section.header->setAutoRaise(true);
    section.header->setCheckable(true);
    section.header->setFixedSize(kFold, 26);
    section.header->setIconSize({12, 12});
    section.header->setProperty("fold", true);
    section.header->setFocusPolicy(Qt::StrongFocus);
    section.header->setAccessibleName(tr("Show or hide %1").arg(QString::fromStdString(row.label)));
    section.body = new QWidget(page);
    section.rows = new QVBoxLayout(section.body);
    section.rows->setContentsMargins(kFold, 0, 0, 2);
    section.rows->setSpacing(2);
    connect(section.header, &QToolButton::clicked, this, [this, section](bool on) {
        if (on)
            closed_.remove(section.key);
        else
            closed_.insert(section.key);
        open(section, on);
    });
    return section;
}

void SetupForm::open(const Section& section, bool on) {
    section.header->setChecked(on);
    section.header->setIcon(icon(on ? QStringLiteral("down") : QStringLiteral("right"), theme_.mutedText));
    section.body->setVisible(on);
}

void SetupForm::addEditor(const FormRow& row, int leftTaken, QVBoxLayout& place) {
    auto* editor = new SettingEditor(row, leftTaken, place.parentWidget());
    editor->setTheme(theme_);
    connect(editor, &SettingEditor::edited, &document_, &SettingsDocument::change);
    connect(editor, &SettingEditor::finishedTyping, &document_, &SettingsDocument::endTyping);
    connect(editor, &SettingEditor::itemAdded, this, &SetupForm::addItem);
    connect(editor, &SettingEditor::itemRemoved, this, &SetupForm::removeItem);
    place.addWidget(editor);
    editors_.push_back(editor);
    for (QWidget* one : editor->tabOrder()) tabOrder_.push_back(one);
    if (editor->field()) editor->field()->installEventFilter(this);
    if (editor->layers()) editor->layers()->edit()->installEventFilter(this);
}

void SetupForm::addItem(const std::string& path) {
    boost::json::value items = valueAt(document_.json(), path);
    if (!items.is_array()) items.emplace_array();
    const std::size_t place = items.as_array().size();
    items.as_array().push_back(freshItem(document_.validSpec(), path));
    document_.change(path, items, false);
    reveal(QString::fromStdString(path + "." + std::to_string(place)));
}

void SetupForm::removeItem(const std::string& path) {
    const std::size_t dot = path.rfind('.');
    const std::string list = path.substr(0, dot);
    boost::json::value items = valueAt(document_.json(), list);
    if (!items.is_array()) return;
    boost::json::array& all = items.as_array();
    const auto place = static_cast<std::size_t>(std::atoll(path.c_str() + dot + 1));
    if (place >= all.size()) return;
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(place));
    document_.change(list, items, false);
}

void SetupForm::showProblems() {
    std::map<SettingEditor*, QStringList> words;
    QStringList rest;
    for (const Problem& problem : document_.problems()) {
        SettingEditor* editor = editorFor(problem.where);
        if (editor && editor->layers() && problem.where != editor->path())
            words[editor];  // the layer says it
        else if (editor)
            words[editor] << QString::fromStdString(problem.what);
        else
            rest << QString::fromStdString(problem.text());
    }
    if (SettingEditor* editor = failedPath_.empty() ? nullptr : editorFor(failedPath_))
        words[editor] << failure_;
    for (SettingEditor* editor : editors_) {
        const auto found = words.find(editor);
        const QString text = found == words.end() ? QString() : found->second.join('\n');
        if (text != editor->problem() || !editor->doubt().isEmpty()) editor->setProblem(text);
        if (found == words.end()) continue;
        for (const Section& section : sections_)
            if (section.body->isAncestorOf(editor)) open(section, true);
    }
    preview_->setSaidElsewhere(failure_);
    general_->setText(rest.join('\n'));
    general_->setVisible(!rest.isEmpty());
    if (!document_.problems().empty() || !hidden_.empty()) return;
    for (const Problem& doubt : doubtsAbout(document_.resolved()))
        if (SettingEditor* editor = editorFor(doubt.where); editor && editor->problem().isEmpty())
            editor->setDoubt(QString::fromStdString(doubt.what));
}

void SetupForm::reveal(const QString& path) {
    SettingEditor* editor = editorFor(path.toStdString());
    if (!editor) return;
    for (const Section& section : sections_)
        if (section.body->isAncestorOf(editor)) open(section, true);
    layOutNow();
    ensureWidgetVisible(editor);
    if (editor->layers()) editor->layers()->reveal(path);
}

void SetupForm::goTo(const QString& path) {
    Q_EMIT settingWanted();
    reveal(path);
    const SettingEditor* editor = editorFor(path.toStdString());
    if (editor && editor->field()) editor->field()->setFocus(Qt::OtherFocusReason);
}

void SetupForm::focusFirstProblem() {
    for (const Problem& problem : document_.problems()) {
        if (editorFor(problem.where)) return goTo(QString::fromStdString(problem.where));
    }
}

void SetupForm::hideSection(const std::string& key) {
    if (std::exchange(hidden_, key) != key) refresh();
}

QStringList SetupForm::closedSections() const {
    return {closed_.begin(), closed_.end()};
}

void SetupForm::setClosedSections(const QStringList& sections) {
    closed_ = {sections.begin(), sections.end()};
    for (const Section& s : sections_) open(s, !closed_.contains(s.key));
}

}  // namespace rondo::ui
