#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/form/setting_editor.h"

namespace rondo::ui {

/// A column of editors for some settings, whose signals it passes on. They are kept from one change
/// to the next. Of a long list it shows the last items, and any with a problem.
class SettingRows final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// `whereToEdit` is a sentence about the items that a long list leaves out.
    explicit SettingRows(QWidget* parent, QString whereToEdit = {});
    void present(std::vector<FormRow> rows, const Problems& problems);

  Q_SIGNALS:
    void edited(const std::string& path, const boost::json::value& value, bool typing);
    void finishedTyping();
    void itemAdded(const std::string& path);
    void itemRemoved(const std::string& path);

  private:
    void themeChanged() override;
    SettingEditor* editorFor(const FormRow& row);

    const QString whereToEdit_;
    std::vector<SettingEditor*> editors_;
};

}  // namespace rondo::ui
