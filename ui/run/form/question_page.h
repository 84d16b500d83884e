#pragma once

#include <boost/json/value.hpp>
#include <functional>

#include "ui/run/form/answer_chart.h"
#include "ui/run/form/demo_editor.h"
#include "ui/run/form/form_page.h"
#include "ui/run/settings/presets.h"

class QPushButton;
class QVBoxLayout;

namespace rondo::ui {

class SummaryRow;

/// The front page of a demo: its question and hint, the controls that answer the question, the
/// explanation, and the ways to its lesson and to all settings. The first control is the chart of the answer.
/// While the demo is edited or has a problem, its fields stand in for all this.
class QuestionPage final : public FormPage {
    Q_OBJECT
  public:
    QuestionPage(SettingsDocument& document, QWidget* parent);
    /// The document must hold the example's settings. It takes effect at the next present().
    void setExample(const Preset& example, bool isReplaced);
    /// It takes effect at the next present().
    void setEditing(bool on) { isEditing_ = on || !example_.problems.empty(); }
    void setPictures(DemoEditor::Pictures pictures) { pictures_ = std::move(pictures); }
    /// The settings of each alternative of the first control, with all others as they are now; empty where
    /// they are invalid. Choosing an alternative does not change them.
    const std::vector<std::optional<RunSpec>>& alternatives() const;
    /// Once every alternative has run, the button checks them fairly.
    enum class RunAll { Disabled, Offered, Check, Checked, UnderWay };
    /// There is an entry for each alternative. `previous` follows "with", and names the earlier settings.
    /// `progress` says how far the runs under way are, and may be empty.
    void showAnswers(std::vector<AnswerChart::Entry> entries, RunAll runAll, const QString& previous,
                     const QString& progress);
    /// Shows why the answer is what it is, until the next example, unless the results contradict it.
    void explain();
    /// Offers the example that asks this question as the next one; empty for none.
    void setNextQuestion(const QString& question);
    /// Says below the controls what a change does. A problem with the settings takes its place.
    void setCaption(const QString& text);
    /// Leaves out the controls for whose path it returns true, from the next present() on.
    void setIdleControls(std::function<bool(const std::string&)> isIdle) { isIdle_ = std::move(isIdle); }
    void present(const FormState& state) override;
    std::vector<QWidget*> tabOrder() const override;
    QWidget& allSettingsRow() const;

  Q_SIGNALS:
    /// The user has finished changing a control, and the document has the new value.
    void controlReleased();
    /// To run the remaining alternatives or their fair check, or to cancel that.
    void runAllClicked();
    void sweepWanted(const rondo::ui::SweepAxis& axis);
    void lessonWanted(const QString& lesson);
    void allSettingsWanted();
    void editingWanted(bool on);
    void presentationWanted();
    void nextExampleWanted();

  private:
    void themeChanged() override;
    SettingEditor* makeEditor(const FormRow& row, ExampleControl control);
    void apply(const std::string& path, const boost::json::value& value, bool typing);
    QString previousLegend() const;
    void showCaption();
    void showTexts();
    void presentEditor(const FormState& state);

    Preset example_;
    AnswerChart chart_;
    mutable std::vector<std::optional<RunSpec>> alternatives_;
    mutable std::optional<RunSpec> alternativesOf_;
    bool explains_ = false, isRefuted_ = false, isEditing_ = false;
    DemoEditor::Pictures pictures_ = [] { return DemoEditor::Pictures::result_type(); };
    DemoEditor* editor_ = nullptr;  ///< made when it is first needed
    QString captionText_, previousPhrase_, nextQuestion_;
    std::function<bool(const std::string&)> isIdle_;
    QVBoxLayout *upper_, *controls_;
    QLabel *question_, *hint_, *caption_, *why_, *next_;
    QFrame* whyBox_;
    QPushButton *runAll_, *nextExample_;
    SummaryRow *edit_, *present_, *lesson_, *all_;
};

}  // namespace rondo::ui
