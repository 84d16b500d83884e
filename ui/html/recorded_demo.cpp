#include "ui/html/recorded_demo.h"

#include <QEventLoop>

#include "engine/base/json/read_json.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/sources/background_runs.h"
#include "ui/run/sources/engine_process.h"
#include "ui/tr.h"
#include "ui/views/comparison/contrast_slides.h"

namespace rondo::ui {

namespace {

/// Waits for the runs, whose outcomes keep their order. `problem` gets the reason if one gives no result.
std::vector<RunOutcome> runAlternatives(const std::vector<RunOrder>& orders, QString& problem) {
    std::vector<RunOutcome> outcomes(orders.size());
    QEventLoop running;
    BackgroundRuns trainer(EngineProcess::besideThisProgram().file, nullptr);
    QObject::connect(
        &trainer, &BackgroundRuns::finished, &running, [&](const RunOrder& order, const RunOutcome& outcome) {
            outcomes.at(static_cast<std::size_t>(
                std::ranges::find(orders, order.recording, &RunOrder::recording) - orders.begin())) = outcome;
            if (!trainer.isRunning()) running.quit();
        });
    QObject::connect(&trainer, &BackgroundRuns::failed, &running,
                     [&](const RunOrder& /*order*/, const QString& why) {
                         problem = why;
                         running.quit();
                     });
    for (const RunOrder& order : orders) trainer.start(order);
    if (trainer.isRunning()) running.exec();
    return outcomes;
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
    std::vector<RunOrder> orders;
    for (const boost::json::value& value : control.values) {
        const auto alternative = question.with(spec, control, value);
        if (!alternative) return withoutAnswer(QString::fromStdString(alternative.error()));
        const bool isRecorded = isUsable && isSameRun(*alternative, spec);
        if (isRecorded && !grid.chosen)
            grid.chosen = alternatives.size();
        else
            orders.push_back(
                {.spec = *alternative, .recording = recordingOf(alternatives.size()).toStdString()});
        alternatives.emplace_back(*alternative);
    }
    QString problem;
    std::vector<RunOutcome> outcomes = runAlternatives(orders, problem);
    if (!problem.isEmpty()) return withoutAnswer(problem);
    if (grid.chosen)
        outcomes.insert(outcomes.begin() + static_cast<std::ptrdiff_t>(*grid.chosen),
                        RunOutcome::of(*store.result()));
    for (const RunOutcome& outcome : outcomes) grid.columns.front().push_back({outcome});
    demo.answer = figureOfDemo(demo.preset, grid);
    if (const auto other = grid.chosen ? contrastIn(alternatives, spec, question) : std::nullopt)
        demo.contrast = recordingOf(*other);
    return demo;
}

}  // namespace rondo::ui
