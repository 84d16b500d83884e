#pragma once

#include <QScrollArea>
#include <array>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/form/data_preview.h"
#include "ui/run/form/setting_editor.h"
#include "ui/run/form/stage_table.h"
#include "ui/run/form/sweep_axis.h"
#include "ui/run/settings/form_sections.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

class FormPage;
class FrontPage;
class OfferBar;
class PageHeader;
class QuestionPage;
class SettingsPage;
struct Preset;

/// The settings as a form: a front page, and behind it a page for each section. An example puts its question
/// before them. Pages are built when they are first needed, and only the visible one follows each change. On
/// a section's page, the row under the mouse or with the keyboard keeps its place when something above it
/// grows.
class SetupForm final : public Themed<QScrollArea> {
    Q_OBJECT
  public:
    explicit SetupForm(SettingsDocument& document, QWidget* parent = nullptr);
    QSize sizeHint() const override;

    /// The setting's editor on the page that reveal() would show; null if the form has no such row now.
    SettingEditor* editor(const std::string& path);
    StageTable& stages() const { return *stages_; }
    DataPreviewBox& preview() const { return *preview_; }

    /// Shows the question of the example that the document holds. Without a question, there is only the front
    /// page.
    void setExample(const Preset& example, bool isReplaced);
    /// Shows the fields of the demo, which is added if there is none, or returns from them to its question.
    void editDemo(bool on);
    /// Switches between the example's question and the front page.
    void showQuestion(bool on);
    bool hasQuestion() const { return hasQuestion_; }
    bool showsQuestion() const { return asksQuestion_ && !section_; }
    QuestionPage& questionPage() const { return *question_; }

    /// Empty on the front page and on the question.
    std::optional<Section> section() const { return section_; }
    void openSection(std::optional<Section> section);
    /// Opens the page of a setting and scrolls to it.
    void reveal(const QString& path);
    /// The same, and the setting gets the keyboard.
    void goTo(const QString& path);
    /// Highlights the way to a setting on the front page. Only a data path, which needs input, is opened.
    void pointOut(const QString& path);
    void focusFirstProblem();
    /// Returns to the front page after all settings were replaced.
    void showTop();
    /// Marks a setting that made a run fail although validation had accepted it, until the next change.
    void markFailure(const std::string& path, const QString& words);
    /// Leaves out a top-level group, "attack", as if there were no such settings; empty: none.
    void hideSection(const std::string& key);
    /// Presents the settings again. It follows the document by itself.
    void refresh();
    /// The widgets of the current page that Tab stops at, in order.
    const std::vector<QWidget*>& tabOrder() const { return tabOrder_; }

  Q_SIGNALS:
    void sweepWanted(const rondo::ui::SweepAxis& axis);
    void modelFileWanted();
    void pageChanged();
    void rebuilt();        ///< tabOrder() has changed
    void settingWanted();  ///< a setting is about to get the keyboard, so the form has to be visible

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void leaveEvent(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;

  private:
    void connectAttachments();
    /// Builds the page if necessary, and brings it up to date.
    FormPage& page(std::optional<Section> section);
    SettingsPage* makePage(Section section);
    std::optional<Section> homeOf(const ShownRow& shown);
    void enter(Section section);
    void goBack();
    void turnTo(std::optional<Section> section, bool asksQuestion);
    void search(const QString& query);
    /// Reserves room for the header above the page, and for the offer below it.
    void placeHeader();
    void updateTabOrder();
    void keepingRowInPlace(const std::function<void()>& change);
    void scrollTo(int y);

    SettingsDocument& document_;
    FormState state_;
    PageHeader* header_;
    OfferBar* offer_;
    FrontPage* front_;
    QuestionPage* question_;
    bool hasQuestion_ = false, asksQuestion_ = false;
    std::array<SettingsPage*, kSectionCount> pages_{};
    std::set<const FormPage*> upToDate_;
    std::optional<Section> section_;
    StageTable* stages_;
    DataPreviewBox* preview_;
    std::vector<QWidget*> tabOrder_;
    std::string hiddenGroup_, suggestedPath_;
    Problem failure_;
};

}  // namespace rondo::ui
