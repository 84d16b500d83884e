#include "ui/run/form/setting_rows.h"

#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/kit/number_text.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::int64_t kMaxShownItems = 20;

std::vector<ShownRow> rowsWithProblems(std::vector<FormRow> rows, const Problems& problems,
                                       const QString& whereToEdit) {
    std::vector<ShownRow> shown;
    std::string skipped;
    std::int64_t itemsLeft = 0;
    for (FormRow& row : rows) {
        const auto isInside = [&row](const Problem& problem) { return isWithin(problem.where, row.path); };
        if (row.editor == FormRow::Editor::Item && itemsLeft-- > kMaxShownItems &&
            std::ranges::none_of(problems, isInside))
            skipped = row.path;
        if (!skipped.empty() && isWithin(row.path, skipped)) continue;
        ShownRow& added = shown.emplace_back(ShownRow{std::move(row)});
        if (added.row.editor != FormRow::Editor::List) continue;
        itemsLeft = added.row.value.is_int64() ? added.row.value.get_int64() : 0;
        if (itemsLeft > kMaxShownItems)
            added.doubt = tr("These are the last %1 of %2. %3")
                              .arg(countText(kMaxShownItems), countText(itemsLeft), whereToEdit)
                              .trimmed();
    }
    for (const Problem& problem : problems) {
        const auto nearest = std::find_if(shown.rbegin(), shown.rend(), [&](const ShownRow& one) {
            return isWithin(problem.where, one.row.path);
        });
        if (nearest != shown.rend() && nearest->problem.isEmpty())
            nearest->problem = problemSentence(problem);
    }
    return shown;
}

}  // namespace

SettingRows::SettingRows(QWidget* parent, QString whereToEdit)
    : Themed(parent), whereToEdit_(std::move(whereToEdit)) {
    (new QVBoxLayout(this))->setContentsMargins({});
}

void SettingRows::themeChanged() {
    layout()->setSpacing(theme().space(1) + 1);
}

SettingEditor* SettingRows::editorFor(const FormRow& row) {
    for (SettingEditor* editor : editors_)
        if (editor->fits(row)) return editor;
    auto* made = new SettingEditor(row, this);
    applyTheme(*made);
    connect(made, &SettingEditor::edited, this, &SettingRows::edited);
    connect(made, &SettingEditor::finishedTyping, this, &SettingRows::finishedTyping);
    connect(made, &SettingEditor::itemRemoved, this, &SettingRows::itemRemoved);
    connect(made, &SettingEditor::itemAdded, this, &SettingRows::itemAdded);
    return made;
}

void SettingRows::present(std::vector<FormRow> rows, const Problems& problems) {
    auto& column = static_cast<QVBoxLayout&>(*layout());
    std::vector<SettingEditor*> editors;
    for (const ShownRow& shown : rowsWithProblems(std::move(rows), problems, whereToEdit_)) {
        SettingEditor* editor = editorFor(shown.row);
        editor->present(shown);
        if (const int place = static_cast<int>(editors.size()); column.indexOf(editor) != place) {
            column.removeWidget(editor);
            column.insertWidget(place, editor);
            editor->show();
        }
        editors.push_back(editor);
    }
    for (SettingEditor* old : std::exchange(editors_, std::move(editors))) {
        if (std::ranges::count(editors_, old) > 0) continue;
        old->disconnect(this);
        old->hide();
        old->deleteLater();  // its own signal may still be on the stack
    }
}

}  // namespace rondo::ui
