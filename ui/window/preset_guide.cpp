#include "ui/window/preset_guide.h"

#include "ui/pages/lab/run_starter.h"
#include "ui/run/settings/setup_form.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/window/settings_files.h"

namespace rondo::ui {

PresetGuide::PresetGuide(SettingsFiles& files, const SettingsDocument& document,
                         const RunController& controller, const RunStarter& starter, KeptRuns& kept,
                         SetupForm& form, QObject* parent)
    : LabMode(parent),
      files_(files),
      document_(document),
      controller_(controller),
      starter_(starter),
      hint_(new PresetHint) {
    connect(&starter_, &RunStarter::starting, this, [this] { hasStartedRun_ = true; });
    connect(hint_, &PresetHint::changed, this, [this, &form, &kept] {
        kept.setQuestion(hint_->example().question);
        form.setExample(hint_->example());
        refresh();
        Q_EMIT changed();
    });
    connect(&document_, &SettingsDocument::changed, this, [this] {
        hint_->showFor(document_.loadedName());
        refresh();
    });
    connect(&controller_, &RunController::stateChanged, this, &PresetGuide::refresh);
    refresh();
}

bool PresetGuide::isActive() const {
    return !hint_->example().file.isEmpty();
}

void PresetGuide::describe(LabLook& look) const {
    const Preset& example = hint_->example();
    look.tabs.feature = example.picture;
    look.tabs.subject = example.show;
    look.cards.favoursCurves = traitsOf(document_.validSpec()).hasClients() || example.show.isEmpty();
    look.cards.showsSamples = example.samples;
    look.cards.foldsTabs = example.show.isEmpty();
    look.cards.hasCurves =
        !example.question.measures(Metric::ReconstructionError) || controller_.store().hasRun();
}

void PresetGuide::leave() {
    hasStartedRun_ = false;
    hint_->clear();
}

bool PresetGuide::open(const Preset& preset) {
    if (!files_.openTemplate(preset.file)) return false;
    show(preset);
    Q_EMIT baselineWanted();
    return true;
}

void PresetGuide::prepare(const Preset& preset) {
    if (files_.openTemplate(preset.file)) show(preset);
}

void PresetGuide::openFirst(const Preset& preset, bool play) {
    if (!files_.openFirstTemplate(preset.file, play)) return;
    show(preset);
    Q_EMIT baselineWanted();
}

void PresetGuide::show(Preset preset) {
    preset.question.baseline = document_.validSpec();
    hint_->set(preset, document_.loadedName());
    Q_EMIT opened(preset);
}

QString PresetGuide::nextStep() const {
    if (controller_.source() == RunController::Source::Replay)
        return tr("This is a recording. Press P to replay it, or Run to start a new run.");
    if (controller_.source() == RunController::Source::Live)
        return tr("Change a setting and run again to compare the two runs.");
    return document_.validSpec().runOn == RunOn::Virtual
               ? tr("Until you press Run, all numbers are predictions.")
               : tr("Press Run to start the run with these settings.");
}

void PresetGuide::refresh() {
    // A simulated run of the earlier settings is about to be cleared, and a lesson starts its runs itself.
    const RunStore& store = controller_.store();
    const bool isLeftOver = !hasStartedRun_ && !controller_.simulating();
    const bool isOfLesson = store.hasRun() && store.spec().name != starter_.latest().name;
    hint_->setForNextRun(controller_.watching() ||
                         (controller_.source() == RunController::Source::Live && (isLeftOver || isOfLesson)));
    hint_->setFallback(nextStep());
}

}  // namespace rondo::ui
