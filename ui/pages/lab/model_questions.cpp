#include "ui/pages/lab/model_questions.h"

#include "ui/run/sources/run_controller.h"
#include "ui/tr.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/curious_panel.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/inference/predictions_view.h"

namespace rondo::ui {

namespace {

QString whyNoModel(const RunController& controller) {
    if (controller.canAsk()) return {};
    switch (controller.source()) {
        case RunController::Source::None:
            return tr("Press Run. You can query the model during and after training.");
        case RunController::Source::Live:
            return tr("The training process has exited, so its model is gone. Press Run to train again.");
        case RunController::Source::Replay:
            return tr("This is a recording, which holds metrics but no model. Press Run to train again.");
        case RunController::Source::Watch:
            return tr("The model is on the host's computer and can only be queried there.");
    }
    Q_UNREACHABLE();
}

}  // namespace

void connectToModel(QWidget& panel, RunController& controller) {
    const auto follow = [&](const auto& tell) {
        QObject::connect(&controller, &RunController::stateChanged, &panel, tell);
        QObject::connect(&controller.engine(), &EngineProcess::ended, &panel, tell);
        tell();
    };
    if (const auto* predictions = qobject_cast<PredictionsView*>(&panel)) {
        AskPanel* ask = &predictions->ownInput();
        MistakesPanel* mistakes = &predictions->testSet();
        QObject::connect(ask, &AskPanel::asked, &controller, &RunController::ask);
        QObject::connect(ask, &AskPanel::samplesWanted, &controller, &RunController::examine);
        QObject::connect(mistakes, &MistakesPanel::lookWanted, &controller, &RunController::examine);
        follow([ask, mistakes, &controller] {
            ask->setAbsence(whyNoModel(controller));
            mistakes->setAbsence(whyNoModel(controller));
        });
    } else if (auto* curious = qobject_cast<CuriousPanel*>(&panel)) {
        QObject::connect(curious, &CuriousPanel::asked, &controller, &RunController::reconstruct);
        QObject::connect(&controller.engine(), &EngineProcess::ended, curious, &CuriousPanel::endSearch);
        follow([curious, &controller] {
            curious->setAbsence(controller.watching() ? whyNoModel(controller) : QString());
        });
    }
}

}  // namespace rondo::ui
