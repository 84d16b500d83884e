#pragma once

#include <QLabel>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/form/form_state.h"
#include "ui/run/form/sweep_axis.h"
#include "ui/run/settings/field_text.h"

class QGridLayout;
class QHBoxLayout;
class QToolButton;

namespace rondo::ui {

class LayerList;
class SettingNote;
class ValueSlider;

/// One row of the form: a label, a field that suits the setting, its unit, and below them a problem, a doubt
/// or the reason why the setting is disabled.
class SettingEditor : public Themed<QWidget> {
    Q_OBJECT
  public:
    SettingEditor(const FormRow& row, QWidget* parent);

    const std::string& path() const { return row_.path; }
    /// True if this editor can show the row, because only the value differs.
    bool fits(const FormRow& row) const;
    /// Text that already means the row's value is left as it was typed.
    void present(const ShownRow& shown);
    /// The files that the dialog of a path lists first: "Tables (*.csv *.tsv)".
    void setFileFilter(const QString& filter) { fileFilter_ = filter; }
    const QString& fileFilter() const { return fileFilter_; }
    QString problem() const { return problem_; }
    QString doubt() const { return doubt_; }
    QString inactiveReason() const { return inactiveReason_; }

    /// The widget that takes the keyboard; null for headings, lists and their items.
    virtual QWidget* field() const;
    /// Null unless the setting is shown as a slider.
    virtual ValueSlider* slider() const { return nullptr; }
    /// Null unless the setting is a list of layers.
    LayerList* layers() const { return layers_; }
    /// The button of a list that adds an item, and the button that removes an item.
    QToolButton* addButton() const { return add_; }
    QToolButton* removeButton() const { return remove_; }
    /// The widgets that Tab stops at, in order.
    virtual std::vector<QWidget*> tabOrder() const;

  Q_SIGNALS:
    void sweepWanted(const rondo::ui::SweepAxis& axis);
    void edited(const std::string& path, const boost::json::value& value, bool typing);
    void finishedTyping();
    void itemAdded(const std::string& path);
    void itemRemoved(const std::string& path);

  protected:
    void themeChanged() override;

    /// For editors that make their own controls. They show their notes as a tooltip.
    struct Bare {};
    SettingEditor(const FormRow& row, Bare, QWidget* parent);
    virtual void showValue(const ShownRow& shown);
    void makeChoice();
    bool event(QEvent* event) override;

  private:
    bool isHeading() const;
    bool needsFullWidth(const Theme& theme) const;
    void setEnabledControls(bool on);
    void makeField();
    void makeNumber(bool whole);
    void makeText();
    void makeBrowseButton();
    void makeListButton();

    FormRow row_;
    QGridLayout* grid_ = nullptr;
    QHBoxLayout* line_ = nullptr;  ///< the field with its unit or button
    QLabel* label_ = nullptr;
    QWidget* field_ = nullptr;
    LayerList* layers_ = nullptr;  ///< the same as field_
    SettingNote* note_ = nullptr;
    QToolButton *add_ = nullptr, *remove_ = nullptr, *browse_ = nullptr;
    QString fileFilter_, problem_, doubt_, inactiveReason_;
};

}  // namespace rondo::ui
