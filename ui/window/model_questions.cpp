#include "ui/window/model_questions.h"

#include "ui/answers/ask_panel.h"
#include "ui/answers/curious_panel.h"
#include "ui/answers/mistakes_panel.h"
#include "ui/bridge/run_controller.h"
#include "ui/window/panel_tabs.h"

namespace rondo::ui {

ModelQuestions::ModelQuestions(PanelTabs& panels, RunController& controller, QObject* parent)
    : QObject(parent), controller_(controller) {
    auto& ask = panels.get<AskPanel>();
    auto& mistakes = panels.get<MistakesPanel>();
    connect(&ask, &AskPanel::asked, &controller, &RunController::ask);
    connect(&ask, &AskPanel::samplesWanted, &controller, &RunController::examine);
    connect(&mistakes, &MistakesPanel::lookWanted, &controller, &RunController::examine);
    connect(&mistakes, &MistakesPanel::sampleChosen, &ask, [&panels, &ask](int place) {
        panels.show({QStringLiteral("ask")});
        ask.put(place);
    });
    auto& curious = panels.get<CuriousPanel>();
    connect(&curious, &CuriousPanel::asked, &controller, &RunController::reconstruct);
    connect(&controller.engine(), &EngineProcess::ended, &curious, &CuriousPanel::endSearch);
    const auto tell = [this, &ask, &mistakes, &curious] {
        const QString why = absence();
        curious.setAbsence(controller_.watching() ? why : QString());
        ask.setAbsence(why);
        mistakes.setAbsence(why);
    };
    connect(&controller, &RunController::stateChanged, this, tell);
    connect(&controller.engine(), &EngineProcess::ended, this, tell);
    tell();
}

QString ModelQuestions::absence() const {
    if (controller_.canAsk()) return {};
    switch (controller_.source()) {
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

}  // namespace rondo::ui
