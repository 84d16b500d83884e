#include "ui/pages/course/player/lesson_trial.h"

#include <QStringList>
#include <algorithm>

#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/view_kinds.h"
#include "ui/tr.h"

namespace rondo::ui {

LessonTrial::LessonTrial(const Lesson& lesson, const LessonPage& page, LessonResults& results,
                         std::string presets)
    : lesson_(lesson), page_(page), results_(results), presets_(std::move(presets)) {
    reset();
}

void LessonTrial::reset() {
    stops_.clear();
    std::ranges::transform(page_.controls, std::back_inserter(stops_), &LessonControl::start);
    update();
}

void LessonTrial::set(std::size_t control, std::size_t stop) {
    stops_.at(control) = stop;
    update();
}

QString LessonTrial::changesOf(const std::string& run) const {
    QStringList changes;
    for (std::size_t i = 0; i < stops_.size(); ++i)
        if (const LessonControl& control = page_.controls[i];
            stops_[i] != control.start && std::ranges::count(control.runs, run) > 0)
            changes << QString::fromStdString(control.label + ": " + control.stops.at(stops_[i]).label);
    return changes.join(QStringLiteral(", "));
}

void LessonTrial::update() {
    runs_.clear();
    problem_.clear();
    if (page_.controls.empty()) return;
    for (const std::string& name : page_.view->runs) {
        const QString changes = changesOf(name);
        if (changes.isEmpty()) continue;
        const auto settings = experimentOf(withControls(*lesson_.run(name), page_, stops_), presets_);
        auto preview = settings && !needsRun() ? settings->preview() : RunPreview();
        if (!settings || !preview) {
            problem_ =
                settings
                    ? tr("These settings cannot be predicted. Open them in the Lab to run them.")
                    : tr("These values cannot be combined. %1").arg(QString::fromStdString(settings.error()));
            return runs_.clear();
        }
        std::string own = page_.controls.front().stops.at(stops_.front()).run;
        if (own.empty())
            own = name + " on line " + std::to_string(page_.line) + " with " + changes.toStdString();
        StageRun run = stageRunOf(needsRun() ? own : name, *settings, StageRun::State::Predicted);
        const auto store = std::make_shared<RunStore>();
        store->apply(preview->events);
        run.store = store;
        run.changes = changes;
        if (needsRun()) results_.declare(run.name, *settings);
        runs_.push_back({name, *settings, std::move(run), std::move(preview->metrics)});
    }
}

std::string LessonTrial::ownRun() const {
    return needsRun() && !runs_.empty() ? runs_.front().run.name : std::string();
}

const Experiment* LessonTrial::settingsOf(const std::string& run) const {
    const auto found = std::ranges::find(runs_, run, &Changed::original);
    return found == runs_.end() ? nullptr : &found->settings;
}

void LessonTrial::applyTo(StageScene& scene) const {
    for (const Changed& changed : runs_) {
        StageRun& original = *std::ranges::find(scene.runs, changed.original, &StageRun::name);
        if (!needsRun()) {
            original = changed.run;
            scene.reports.set(changed.original, changed.metrics);
            continue;
        }
        StageRun own = stageRunOf(changed.run.name, results_);
        own.changes = changed.run.changes;
        if (scene.runs.size() < viewKindNamed(scene.view.kind)->maxRuns) {
            if (!lesson_.run(own.name)) own.label = tr("Your run");
            scene.runs.push_back(std::move(own));
        } else {
            // The notes of the replaced run now describe this one.
            scene.reports.byName[changed.original] = scene.reports.byName.at(own.name);
            own.name = changed.original;
            original = std::move(own);
        }
    }
}

}  // namespace rondo::ui
