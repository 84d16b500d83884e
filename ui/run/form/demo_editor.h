#pragma once

#include <QWidget>
#include <array>
#include <functional>

#include "engine/results/demo_file.h"
#include "ui/kit/themed.h"
#include "ui/run/form/form_state.h"

class QComboBox;
class QMenu;
class QPlainTextEdit;
class QPushButton;
class QVBoxLayout;

namespace rondo::ui {

class PinnedControl;
class SettingNote;

/// The fields of a demo, in the place of its question. Every change goes straight into the document.
class DemoEditor final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// The names and titles of the panels that can be shown large.
    using Pictures = std::function<std::vector<std::pair<QString, QString>>()>;

    DemoEditor(SettingsDocument& document, Pictures pictures, QWidget* parent);
    void present(const FormState& state);
    void focusQuestion();

  Q_SIGNALS:
    /// The user is done, and the demo has no problem.
    void finished();

  private:
    void themeChanged() override;
    void addText(const char* key, const QString& label, const QString& placeholder);
    QComboBox* addChoice(const QString& label);
    void fillSettingsMenu(QMenu& menu);
    void presentChoices();
    void presentProblem();
    void finish();

    SettingsDocument& document_;
    const Pictures pictures_;
    std::vector<ShownRow> rows_;
    QVBoxLayout* column_;
    std::vector<QPlainTextEdit*> texts_;  ///< their object names are their keys
    std::array<PinnedControl*, kMaxDemoControls> controls_{};
    std::array<QComboBox*, kMaxDemoMeasures> measures_{};
    QComboBox* picture_ = nullptr;
    QPushButton* pin_ = nullptr;
    SettingNote* problem_ = nullptr;
    bool triedToFinish_ = false;
};

}  // namespace rondo::ui
