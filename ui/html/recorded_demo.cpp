#include "ui/html/recorded_demo.h"

#include <QEventLoop>

#include "engine/base/json/read_json.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/sources/engine_process.h"
#include "ui/tr.h"
#include "ui/views/comparison/contrast_slides.h"
#include "ui/views/comparison/sweep_trainer.h"

namespace rondo::ui {

namespace {

/// Waits for the run. `problem` gets the reason if it gives no result.
std::optional<RunOutcome> runAlternative(const RunSpec& spec, const QString& recording, QString& problem) {
    std::optional<RunOutcome> result;
    QEventLoop running;
    SweepTrainer trainer(EngineProcess::besideThisProgram().file, nullptr);
    QObject::connect(&trainer, &SweepTrainer::finished, &running, [&](const RunOutcome& outcome) {
        result = outcome;
        running.quit();
    });
    QObject::connect(&trainer, &SweepTrainer::failed, &running, [&](const QString& why) {
        problem = why;
        running.quit();
    });
    trainer.start(spec, recording);
    if (trainer.running()) running.exec();
    return result;
}

}  // namespace

SlideDemo recordedDemo(const RunStore& store, const QDir& folder, QString& warning) {
    const RunSpec& spec = store.spec();
    SlideDemo demo{presetOfDemo(valueAt(readJson(store.started()->spec).value, "demo"), spec), {}};
    const ExampleQuestion& question = demo.preset.question;
    if (question.text.empty()) return {};
    const auto withoutAnswer = [&](const QString& why) {
        warning = tr("%1 The slides have no answer. %2").arg(warning, why).trimmed();
        return demo;
    };
    if (!demo.preset.problems.empty())
        return withoutAnswer(QString::fromStdString(demo.preset.problems.front().text()));
    if (spec.runOn != RunOn::Virtual || question.measures(Metric::ReconstructionError))
        return withoutAnswer(tr("Export them from the window after Run all."));

    const bool isUsable =
        store.result() && store.state() == RunState::Finished && settingsAsRun(store) == spec;
    const ExampleControl& control = question.controls.front();
    const auto recordingOf = [&](std::size_t index) {
        return folder.filePath(QStringLiteral("%1.rondo").arg(index));
    };
    AnswerGrid grid{{{}}};
    std::vector<std::optional<RunSpec>> alternatives;
    for (const boost::json::value& value : control.values) {
        const auto alternative = question.with(spec, control, value);
        if (!alternative) return withoutAnswer(QString::fromStdString(alternative.error()));
        const bool isRecorded = isUsable && isSameRun(*alternative, spec);
        if (isRecorded) grid.chosen = grid.columns.front().size();
        QString problem;
        const auto outcome =
            isRecorded ? RunOutcome::of(*store.result())
                       : runAlternative(*alternative, recordingOf(grid.columns.front().size()), problem);
        if (!outcome) return withoutAnswer(problem);
        grid.columns.front().push_back({outcome});
        alternatives.emplace_back(*alternative);
    }
    demo.answer = figureOfDemo(demo.preset, grid);
    if (const auto other = grid.chosen ? contrastIn(alternatives, spec, question) : std::nullopt)
        demo.contrast = recordingOf(*other);
    return demo;
}

}  // namespace rondo::ui
