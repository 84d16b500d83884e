#pragma once

#include <boost/json/value.hpp>
#include <functional>

#include "ui/run/settings/form_page.h"
#include "ui/run/settings/presets.h"

class QVBoxLayout;

namespace rondo::ui {

class SummaryRow;

/// The front page of an example: its question and hint, the controls that answer the question, and the ways
/// to its lesson and to all settings.
class QuestionPage final : public FormPage {
    Q_OBJECT
  public:
    QuestionPage(SettingsDocument& document, QWidget* parent);
    /// The document must hold the example's settings. It takes effect at the next present().
    void setExample(const Preset& example);
    /// Says below the controls what a change does. A problem with the settings takes its place.
    void setCaption(const QString& text);
    /// Leaves out the controls for whose path it returns true, from the next present() on.
    void setIdleControls(std::function<bool(const std::string&)> isIdle) { isIdle_ = std::move(isIdle); }
    /// Those of the run on the screen.
    void setWarnings(const QStringList& warnings);
    void present(const FormState& state) override;
    std::vector<QWidget*> tabOrder() const override;
    QWidget& allSettingsRow() const;

  Q_SIGNALS:
    /// The user has finished changing a control, and the document has the new value.
    void controlReleased();
    void sweepWanted(const rondo::ui::SweepAxis& axis);
    void lessonWanted(const QString& lesson);
    void allSettingsWanted();

  private:
    void themeChanged() override;
    SettingEditor* makeEditor(const FormRow& row, ExampleControl control);
    void apply(const std::string& path, const boost::json::value& value, bool typing);
    void showCaption();

    Preset example_;
    boost::json::value original_;  ///< the example's settings
    QString captionText_;
    std::function<bool(const std::string&)> isIdle_;
    QVBoxLayout *upper_, *controls_;
    QLabel *question_, *hint_, *caption_, *warnings_;
    SummaryRow *lesson_, *all_;
};

}  // namespace rondo::ui
