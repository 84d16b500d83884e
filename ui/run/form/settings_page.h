#pragma once

#include <map>
#include <string>

#include "ui/run/form/form_page.h"
#include "ui/run/settings/form_sections.h"

class QVBoxLayout;

namespace rondo::ui {

/// The rows of one section, or of all sections under their titles.
class SettingsPage final : public FormPage {
    Q_OBJECT
  public:
    /// A widget that stands below the last of `anchors` that the page has, and is hidden without any.
    struct Attachment {
        std::vector<std::string> anchors;
        QWidget* widget = nullptr;
        std::vector<QWidget*> tabOrder;
    };

    SettingsPage(Section section, SettingsDocument& document, QWidget* parent);
    void attach(const Attachment& attachment);
    /// From the next present() on, shows only the rows that match (setting_search.h).
    void setQuery(const QString& query) { query_ = query; }
    void present(const FormState& state) override;
    std::vector<QWidget*> tabOrder() const override { return tabOrder_; }

  Q_SIGNALS:
    void itemAdded(const QString& path);

  private:
    void themeChanged() override;
    std::vector<ShownRow> ownRows(const FormState& state) const;
    SettingEditor* editorFor(const FormRow& row);
    QLabel* titleOf(Section section);
    void layOut(const std::vector<bool>& matches);
    void addItem(const std::string& list);
    void removeItem(const std::string& path);

    Section section_;
    QString query_;
    QVBoxLayout* column_;
    QLabel* message_;  ///< problems without a row, or that nothing was found
    std::map<Section, QLabel*> titles_;
    Attachment attachment_;
    std::vector<QWidget*> tabOrder_;
};

}  // namespace rondo::ui
