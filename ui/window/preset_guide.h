#pragma once

#include "ui/pages/lab/lab_mode.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class KeptRuns;
class PresetHint;
class RunStarter;
class SettingsFiles;
class SetupForm;

/// Opens presets and shows their questions and hints. A hint is hidden while the form has other settings, and
/// says so when it is about the next run instead of the one on the screen. Thread: GUI only.
class PresetGuide final : public LabMode {
    Q_OBJECT
  public:
    PresetGuide(SettingsFiles& files, const SettingsDocument& document, const RunController& controller,
                const RunStarter& starter, KeptRuns& kept, SetupForm& form, QObject* parent);
    /// False if the user cancels or the file cannot be read.
    bool open(const Preset& preset);
    /// The same without running its baseline.
    void prepare(const Preset& preset);
    /// Opens a preset from the command line: as SettingsFiles::openFirst(), without a question.
    void openFirst(const Preset& preset, bool play);
    PresetHint* hint() const { return hint_; }

    bool isActive() const override;
    void describe(LabLook& look) const override;
    void leave() override;

  Q_SIGNALS:
    /// The form has the settings of the preset now. The window shows the panels and the field that its hint
    /// names.
    void opened(const rondo::ui::Preset& preset);
    void baselineWanted();

  private:
    void show(Preset preset);
    QString nextStep() const;
    void refresh();

    SettingsFiles& files_;
    const SettingsDocument& document_;
    const RunController& controller_;
    const RunStarter& starter_;
    PresetHint* hint_;
    bool hasStartedRun_ = false;  ///< since the settings were last replaced
};

}  // namespace rondo::ui
