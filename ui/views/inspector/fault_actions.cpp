#include "ui/views/inspector/fault_actions.h"

#include <QMenu>
#include <algorithm>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/control/world_settings.h"
#include "engine/preview/step_preview.h"
#include "ui/kit/faults.h"
#include "ui/kit/toast.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/step_history.h"

namespace rondo::ui {

namespace {

QString faultStepNoun(const RunSpec& spec) {
    return clientsOf(spec) ? FaultActions::tr("round") : FaultActions::tr("step");
}

}  // namespace

FaultActions::FaultActions(const EditContext& context, QObject* parent) : QObject(parent), context_(context) {
    connect(&context_.store, &RunStore::changed, this, &FaultActions::onStore);
}

std::vector<FaultChoice> FaultActions::choices() const {
    const auto rank = context_.focus.rank();
    const auto link = context_.focus.link();
    if (!rank && !link) return {};
    const bool live = context_.isLive() && context_.store.hasRun();
    RunSpec spec = live ? context_.store.spec() : context_.document.validSpec();
    if (live) spec.workers = context_.store.places().workersAt(context_.store.duration());
    const FaultSituation situation{spec, live, whyNothing(), stepSeconds(), nextStep()};
    // A fault is checked with the ranks of this moment, but names places, which last.
    const bool hasPlaces = live && !clientsOf(spec);
    const RankPlaces& places = context_.store.places();
    const double now = context_.store.duration();
    const auto rankOf = [&](int place) {
        return hasPlaces && context_.isPresent(place) ? places.rankAt(place, now).value : place;
    };
    std::vector<FaultChoice> all = link
                                       ? faultChoices(LinkId{rankOf(link->from), rankOf(link->to)}, situation)
                                       : faultChoices(rankOf(*rank), situation);
    const auto placeOf = [&](std::int64_t of) {
        return places.placeOf(Rank{static_cast<std::int32_t>(of)}, now).value;
    };
    for (FaultChoice& choice : all) {
        if (!hasPlaces || !choice.possible) continue;
        choice.fault.worker = placeOf(choice.fault.worker);
        if (choice.fault.peer) choice.fault.peer = placeOf(*choice.fault.peer);
    }
    return all;
}

bool FaultActions::canAddWorker() const {
    const RunSpec& spec = context_.store.spec();
    using State = RunController::State;
    const State state = context_.controller.state();
    return context_.isLive() && context_.store.hasRun() && state != State::Preparing &&
           state != State::Stopping && workersCanChange(spec) && !traitsOf(spec).shardsModel() &&
           traitsOf(spec).layout != RankLayout::Alone;
}

bool FaultActions::canStartAgain() const {
    const auto place = context_.focus.rank();
    return place && canAddWorker() && !context_.isPresent(*place);
}

void FaultActions::addWorker() {
    if (!canAddWorker()) return;
    context_.controller.startWorker(kNone);
    showToast(*this, tr("Adding a worker to this run"));
}

void FaultActions::startAgain() {
    if (!canStartAgain()) return;
    const int place = *context_.focus.rank();
    context_.controller.startWorker(place);
    showToast(*this, tr("Starting %1 again").arg(rankWord(place, RankNames::of(context_.store))));
}

QString FaultActions::heading() const {
    const auto link = context_.focus.link();
    const int highest = link ? std::max(link->from, link->to) : *context_.focus.rank();
    // A fault for the next run names its ranks, which may differ from those of the run on the screen.
    const RunSpec& next = context_.document.validSpec();
    const bool ofRun =
        context_.isLive() || highest >= RankNames::of(next).ofClients().workers + serversOf(next);
    const RankNames names =
        (context_.store.hasRun() && ofRun ? RankNames::of(context_.store) : RankNames::of(next)).ofClients();
    const QString target =
        link && link->from != link->to
            ? tr("Link between %1 and %2").arg(rankWord(link->from, names), rankWord(link->to, names))
            : rankName(highest, names);
    return context_.isLive()
               ? target
               : tr("%1, in the next run after %2 %3").arg(target, faultStepNoun(next)).arg(nextStep());
}

void FaultActions::fill(QMenu& menu) {
    if (canStartAgain()) menu.addAction(tr("Start again"), this, &FaultActions::startAgain);
    if (canAddWorker()) menu.addAction(tr("Add a worker"), this, &FaultActions::addWorker);
    const std::vector<FaultChoice> all = choices();
    if (all.empty()) return;
    if (!menu.isEmpty()) menu.addSeparator();
    // Most styles draw addSection() as a separator without its text.
    QAction* title = menu.addAction(heading());
    QFont bold = menu.font();
    bold.setBold(true);
    title->setFont(bold);
    title->setEnabled(false);
    menu.setToolTipsVisible(true);
    for (const FaultChoice& choice : all) {
        QAction* action = menu.addAction(choice.text, this, [this, choice] {
            const std::size_t index = context_.document.validSpec().faults.size();
            apply(choice);
            if (context_.document.validSpec().faults.size() > index)
                Q_EMIT added(QStringLiteral("faults.%1").arg(index));
        });
        action->setEnabled(choice.possible);
        action->setToolTip(choice.tip);
    }
}

QString FaultActions::whyNothing() const {
    if (!context_.isLive()) return {};
    using State = RunController::State;
    if (context_.controller.state() == State::Preparing) return tr("The run is still starting");
    if (context_.controller.state() == State::Stopping) return tr("The run is about to end");
    const auto link = context_.focus.link();
    for (const int place :
         link ? std::vector{link->from, link->to} : std::vector{context_.focus.rank().value_or(0)})
        if (!context_.isPresent(place) || isGone(context_.store.faults(), place, context_.store.duration()))
            return tr("%1 has left the run").arg(rankName(place, RankNames::of(context_.store).ofClients()));
    return {};
}

RankNames FaultActions::liveNames() const {
    RankNames names = RankNames::of(context_.store);
    names.moment = context_.store.duration();
    return names;
}

double FaultActions::stepSeconds() const {
    constexpr std::size_t kStepsMeasured = 64;
    if (!context_.isLive()) return previewPrediction(context_.document.resolved()).stepSeconds.value_or(0);
    // The median, because a step with a fault or an evaluation takes much longer than the others.
    const auto& steps = context_.store.steps();
    std::vector<double> latest;
    for (std::size_t i = steps.size() - std::min(steps.size(), kStepsMeasured); i < steps.size(); ++i)
        latest.push_back(secondsOfStep(steps, i));
    if (latest.empty()) return context_.store.prediction().stepSeconds.value_or(0);
    const auto middle = latest.begin() + static_cast<std::ptrdiff_t>(latest.size() / 2);
    std::nth_element(latest.begin(), middle, latest.end());
    return *middle;
}

std::int64_t FaultActions::nextStep() const {
    constexpr std::int64_t kUsualStep = 20;
    if (const auto step = context_.focus.step()) return *step;
    const RunSpec& spec = context_.document.validSpec();
    const auto steps = clientsOf(spec) && spec.stop.rounds ? spec.stop.rounds : spec.stop.steps;
    return steps ? std::min(kUsualStep, *steps / 4) : kUsualStep;
}

void FaultActions::apply(const FaultChoice& choice) {
    // The run may have begun or ended since the choice was offered.
    if (!choice.possible || context_.isLive() == choice.fault.atStep.has_value()) return;
    if (context_.isLive()) {
        context_.controller.injectFault(choice.fault);
        showToast(*this,
                  tr("From the next %1: %2")
                      .arg(faultStepNoun(context_.store.spec()), faultName(choice.fault, liveNames())));
        return;
    }
    context_.document.modify("faults", [&](RunSpec& spec) { spec.faults.push_back(choice.fault); });
    showToast(*this, tr("Added to the settings: %1 after %2 %3")
                         .arg(faultName(choice.fault, RankNames::of(context_.document.validSpec())))
                         .arg(faultStepNoun(context_.document.validSpec()))
                         .arg(*choice.fault.atStep));
}

void FaultActions::onStore(const RunStore::Changes& changes) {
    if (changes.reset) announced_ = 0;
    if (!changes.has<FaultHappened>()) return;
    const auto& faults = context_.store.faults();
    // Only the latest one, and none if a recording is opened as a whole. At full speed, a simulation is past
    // a planned fault before anyone has read of it.
    const RunController& controller = context_.controller;
    const bool isPast = controller.simulating() && controller.speed() <= 0 &&
                        faults.size() <= context_.store.spec().faults.size();
    // A kill only gets its mark on the time axis.
    if (announced_ < faults.size() && controller.busy() && !isPast && faults.back().kind != FaultKind::Kill) {
        QString name = faultName(faults.back(), RankNames::of(context_.store));
        name.replace(0, 1, name.left(1).toUpper());
        showToast(*this, tr("%1. %2.").arg(name, whatFollows(context_.store.spec(), faults.back())));
    }
    announced_ = faults.size();
}

}  // namespace rondo::ui
