#include "ui/run/form/settings_page.h"

#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <cstdlib>
#include <set>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/layer_list.h"
#include "ui/run/form/setting_search.h"
#include "ui/run/settings/settings_document.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Empty where a path can name any file.
QString fileFilterFor(const std::string& path, const DataSpec& data) {
    if (path == "model.start_from" || path == "distill.teacher") return tr("Weights (*.safetensors)");
    if (!path.starts_with("data.")) return {};
    if (std::holds_alternative<CsvData>(data)) return tr("Tables (*.csv *.tsv *.tab *.txt *.dat *.data)");
    if (std::holds_alternative<NpyData>(data)) return tr("NumPy arrays (*.npz *.npy)");
    return {};
}

void markRepeatedReasons(std::vector<ShownRow>& rows, const std::vector<bool>& matches) {
    for (std::size_t i = 0; i + 1 < rows.size(); ++i)
        rows[i].repeatsReason = matches[i + 1] && !rows[i].inactiveReason.isEmpty() &&
                                rows[i].inactiveReason == rows[i + 1].inactiveReason;
}

/// A heading goes with the last of its rows.
void leaveOutInactive(const std::vector<ShownRow>& rows, std::vector<bool>& matches) {
    for (std::size_t i = rows.size(); i-- > 0;) {
        const FormRow& row = rows[i].row;
        bool hasChildren = false, showsChild = false;
        for (std::size_t j = i + 1; j < rows.size() && isWithin(rows[j].row.path, row.path); ++j) {
            hasChildren = true;
            showsChild = showsChild || matches[j];
        }
        const bool isEmptyHeading = row.editor == FormRow::Editor::Heading && hasChildren && !showsChild;
        if (isEmptyHeading || (!rows[i].inactiveReason.isEmpty() && !showsChild)) matches[i] = false;
    }
}

void showIf(QWidget& widget, bool on) {
    if (widget.isHidden() == on || !widget.testAttribute(Qt::WA_WState_ExplicitShowHide))
        widget.setVisible(on);
}

}  // namespace

SettingsPage::SettingsPage(Section section, SettingsDocument& document, QWidget* parent)
    : FormPage(document, parent),
      section_(section),
      column_(new QVBoxLayout(this)),
      message_(styledLabel({}, TextStyle::Caption, this)) {
    message_->setWordWrap(true);
    message_->setMinimumWidth(1);
    column_->addStretch(1);
}

void SettingsPage::attach(const Attachment& attachment) {
    attachment_ = attachment;
    attachment_.widget->setParent(this);
}

void SettingsPage::themeChanged() {
    column_->setContentsMargins(theme().space(3), theme().space(1), theme().space(3), theme().space(3));
    column_->setSpacing(theme().space(1) + 1);
}

std::vector<ShownRow> SettingsPage::ownRows(const FormState& state) const {
    std::vector<ShownRow> rows;
    for (const ShownRow& shown : state.rows)
        if (section_ == Section::All || sectionOf(shown.row.path) == section_) rows.push_back(shown);
    return rows;
}

SettingEditor* SettingsPage::editorFor(const FormRow& row) {
    if (SettingEditor* old = editor(row.path); old && old->fits(row)) return old;
    SettingEditor* made = adopt(new SettingEditor(row, this));
    connect(made, &SettingEditor::itemAdded, this, &SettingsPage::addItem);
    connect(made, &SettingEditor::itemRemoved, this, &SettingsPage::removeItem);
    return made;
}

void SettingsPage::present(const FormState& state) {
    std::vector<ShownRow> rows = ownRows(state);
    std::vector<bool> matches = searchSettings(rows, query_);
    if (section_ == Section::Strategy || section_ == Section::Cluster) leaveOutInactive(rows, matches);
    markRepeatedReasons(rows, matches);
    std::vector<SettingEditor*> all;
    for (const ShownRow& shown : rows) {
        SettingEditor* one = all.emplace_back(editorFor(shown.row));
        one->present(shown);
        one->setFileFilter(fileFilterFor(one->path(), document().readable().spec().data));
        if (one->layers()) one->layers()->present(document());
    }
    setEditors(std::move(all));
    const bool wrong = section_ == Section::All && !state.otherProblems.isEmpty();
    const bool notFound = !query_.isEmpty() && std::ranges::count(matches, true) == 0;
    message_->setText(wrong      ? state.otherProblems.join('\n')
                      : notFound ? tr("No setting matches your search.")
                                 : QString());
    restyle(*message_, "problem", wrong);
    showIf(*message_, wrong || notFound);
    layOut(matches);
}

QLabel* SettingsPage::titleOf(Section section) {
    QLabel*& title = titles_[section];
    if (!title) {
        title = styledLabel(sectionTitle(section), TextStyle::Section, this);
        title->setObjectName(QStringLiteral("settingsGroup"));
    }
    return title;
}

void SettingsPage::layOut(const std::vector<bool>& matches) {
    const SettingEditor* anchor = nullptr;
    for (const std::string& path : attachment_.anchors)
        if (editor(path)) anchor = editor(path);
    std::vector<QWidget*> widgets{message_};
    std::set<Section> titled;
    tabOrder_.clear();
    for (std::size_t i = 0; i < editors().size(); ++i) {
        SettingEditor* one = editors()[i];
        const Section section = sectionOf(one->path());
        if (section != section_ && matches[i] && titled.insert(section).second)
            widgets.push_back(titleOf(section));
        widgets.push_back(one);
        if (matches[i]) std::ranges::copy(one->tabOrder(), std::back_inserter(tabOrder_));
        if (one != anchor) continue;
        widgets.push_back(attachment_.widget);
        std::ranges::copy(attachment_.tabOrder, std::back_inserter(tabOrder_));
    }
    arrange(*column_, widgets);
    for (std::size_t i = 0; i < editors().size(); ++i) showIf(*editors()[i], matches[i]);
    for (const auto& [section, title] : titles_) showIf(*title, titled.contains(section));
    if (attachment_.widget) showIf(*attachment_.widget, anchor != nullptr);
}

void SettingsPage::addItem(const std::string& list) {
    boost::json::value items = valueAt(document().json(), list);
    if (!items.is_array()) items.emplace_array();
    const std::size_t index = items.as_array().size();
    items.as_array().push_back(freshItem(document().validSpec(), list));
    document().change(list, items, false);
    Q_EMIT itemAdded(QString::fromStdString(list + "." + std::to_string(index)));
}

void SettingsPage::removeItem(const std::string& path) {
    const std::string list(parentPath(path));
    boost::json::value items = valueAt(document().json(), list);
    const std::ptrdiff_t index = std::atoll(path.c_str() + list.size() + 1);
    if (!items.is_array() || index >= std::ssize(items.as_array())) return;
    // The last item's editor goes away, so the keyboard moves to the item before it or to the list.
    if (index + 1 == std::ssize(items.as_array()) && editor(path)->removeButton()->hasFocus())
        (index > 0 ? editor(list + "." + std::to_string(index - 1))->removeButton()
                   : editor(list)->addButton())
            ->setFocus();
    items.as_array().erase(items.as_array().begin() + index);
    document().change(list, items, false);
}

}  // namespace rondo::ui
