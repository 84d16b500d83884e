#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/form/setting_editor.h"

class QBoxLayout;

namespace rondo::ui {

/// One page of the form. It keeps its editors from one change to the next, and they edit the document.
class FormPage : public Themed<QWidget> {
    Q_OBJECT
  public:
    FormPage(SettingsDocument& document, QWidget* parent) : Themed(parent), document_(document) {}
    virtual void present(const FormState& state) = 0;
    /// The widgets that Tab stops at, in order.
    virtual std::vector<QWidget*> tabOrder() const = 0;
    /// Null if the page has no editor for exactly this path.
    SettingEditor* editor(std::string_view path) const;
    const std::vector<SettingEditor*>& editors() const { return editors_; }

  protected:
    SettingsDocument& document() const { return document_; }
    /// Connects a new editor to the document.
    SettingEditor* adopt(SettingEditor* editor);
    /// Deletes the previous editors that are not among these.
    void setEditors(std::vector<SettingEditor*> editors);
    /// Makes these the first items of the layout, which ends with a stretch.
    static void arrange(QBoxLayout& layout, const std::vector<QWidget*>& widgets);
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    SettingsDocument& document_;
    std::vector<SettingEditor*> editors_;
};

}  // namespace rondo::ui
