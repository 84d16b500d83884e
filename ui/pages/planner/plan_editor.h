#pragma once

#include <QWidget>
#include <functional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

class QBoxLayout;

namespace rondo::ui {

class SettingNote;

/// The control of one field of the Planner, with its label and, below it, its problem.
class PlanEditor final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// A text field, or a check box for a switch.
    static PlanEditor* plain(PlannerDocument& document, const char* flag);
    /// A slider over the powers of two times `first`, up to `last`. Any other number can be typed.
    static PlanEditor* slider(PlannerDocument& document, const char* flag, int first, int last);
    /// A list of Auto and `usual`. Any other number can be typed.
    static PlanEditor* autoOrNumber(PlannerDocument& document, const char* flag,
                                    const std::vector<int>& usual);
    /// One label for each of the field's options. An optional field also gets Auto.
    static PlanEditor* options(PlannerDocument& document, const char* flag, QStringList labels);

    /// Shows the document's value. Returns true if one of `problems` is about this field.
    bool present(const Problems& problems);

  private:
    void themeChanged() override;
    PlanEditor(PlannerDocument& document, const char* flag);
    void addCheckBox();
    void addTextField();
    void addBesideLabel(QWidget* control);
    void type(const QString& text);
    void choose(PlanValue value);
    PlanValue shownValue() const;
    QString shownText() const;

    PlannerDocument& document_;
    const PlanField& field_;
    QBoxLayout* column_;
    SettingNote* note_;
    QWidget* input_ = nullptr;  ///< gets a frame while it has a problem
    QWidget* sized_ = nullptr;  ///< has the same width in all editors
    std::function<void()> showValue_;
    bool typing_ = false;
    std::optional<QString> lastText_;  ///< shownText() at the latest present()
};

}  // namespace rondo::ui
