#include "ui/window/fault_menu.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <cmath>

#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "ui/draw/faults.h"
#include "ui/draw/number_text.h"
#include "ui/draw/rank_words.h"
#include "ui/store/fault_times.h"
#include "ui/store/step_history.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {
constexpr std::int64_t kUsualStep = 20;
constexpr std::size_t kStepsMeasured = 64;
}  // namespace

FaultMenu::FaultMenu(const Parts& parts, QWidget* parent) : QObject(parent), parts_(parts) {
    connect(&parts_.store, &RunStore::changed, this, &FaultMenu::onStore);
}

void FaultMenu::fill(QMenu& menu) {
    const auto rank = parts_.focus.rank();
    const auto link = parts_.focus.link();
    if (!rank && !link) return;
    const bool live = underWay();
    RunSpec spec = live ? parts_.store.spec() : parts_.document.validSpec();
    const auto rankOf = [&](int place) {
        const Rank there = parts_.store.places().rankAt(place, parts_.store.duration());
        return live && there.value != kNone ? there.value : place;
    };
    if (live) spec.workers = parts_.store.places().workersAt(parts_.store.duration());
    const FaultSituation situation{spec, live, whyNothing(), stepSeconds(), nextStep()};
    // A fault for the next run names its ranks, of which the run on the screen may have fewer.
    const RankNames next = RankNames::of(spec);
    const bool inNext = (link ? std::max(link->from, link->to) : *rank) < next.workers + serversOf(spec);
    const RankNames names = parts_.store.hasRun() && (live || !inNext) ? RankNames::of(parts_.store) : next;
    const QString target =
        link ? tr("Link between %1 and %2").arg(rankWord(link->from, names), rankWord(link->to, names))
             : rankName(*rank, names);
    if (!menu.isEmpty()) menu.addSeparator();
    // No addSection(): most styles draw it as a separator, without its text.
    QAction* heading = menu.addAction(
        live ? target : tr("%1, in the next run after step %2").arg(target).arg(situation.atStep));
    QFont bold = menu.font();
    bold.setBold(true);
    heading->setFont(bold);
    heading->setEnabled(false);
    menu.setToolTipsVisible(true);
    for (const FaultChoice& choice :
         link ? faultChoices(LinkId{rankOf(link->from), rankOf(link->to)}, situation)
              : faultChoices(rankOf(*rank), situation)) {
        QAction* action = menu.addAction(choice.text, this, [this, choice] { choose(choice); });
        action->setEnabled(choice.possible);
        action->setToolTip(choice.tip);
        action->setStatusTip(choice.tip);
    }
}

bool FaultMenu::underWay() const {
    return parts_.controller.source() == RunController::Source::Live && parts_.controller.busy();
}

QString FaultMenu::whyNothing() const {
    if (!underWay()) return {};
    using State = RunController::State;
    if (parts_.controller.state() == State::Preparing) return tr("The run is still preparing");
    if (parts_.controller.state() == State::Stopping) return tr("The run is about to end");
    const auto rank = parts_.focus.rank();
    const auto link = parts_.focus.link();
    for (const int place : link ? std::vector{link->from, link->to} : std::vector{rank.value_or(0)})
        if (parts_.store.places().rankAt(place, parts_.store.duration()).value == kNone)
            return tr("%1 has left the run").arg(rankName(place, RankNames::of(parts_.store)));
    if (rank && isGone(parts_.store.faults(), *rank, parts_.store.duration()))
        return tr("%1 has left the run").arg(rankName(*rank, RankNames::of(parts_.store)));
    return {};
}

RankNames FaultMenu::namesNow() const {
    RankNames names = RankNames::of(parts_.store);
    names.workers = parts_.store.places().workersAt(parts_.store.duration());
    names.servers = parts_.store.places().servers();
    return names;
}

double FaultMenu::stepSeconds() const {
    if (underWay()) {
        // The median: a step with a fault or an evaluation takes much longer than the others.
        const auto& steps = parts_.store.steps();
        std::vector<double> latest;
        for (std::size_t i = steps.size() - std::min(steps.size(), kStepsMeasured); i < steps.size(); ++i)
            latest.push_back(secondsOfStep(steps, i));
        if (!latest.empty()) {
            const auto middle = latest.begin() + static_cast<std::ptrdiff_t>(latest.size() / 2);
            std::nth_element(latest.begin(), middle, latest.end());
            return *middle;
        }
        return parts_.store.prediction().stepSeconds.value_or(0);
    }
    return predict(parts_.document.resolved()).stepSeconds.value_or(0);
}

std::int64_t FaultMenu::nextStep() const {
    if (const auto step = parts_.focus.step()) return *step;
    const auto steps = parts_.document.validSpec().stop.steps;
    return steps ? std::min(kUsualStep, *steps / 4) : kUsualStep;
}

void FaultMenu::choose(const FaultChoice& choice) {
    if (underWay()) {
        parts_.controller.injectFault(choice.fault);
        Q_EMIT statusMessage(tr("%1, from the next step on").arg(faultName(choice.fault, namesNow())));
        return;
    }
    // The run may have begun, or the settings changed, while the menu was open.
    if (!choice.fault.atStep) return;
    boost::json::value faults = valueAt(parts_.document.json(), "faults");
    if (!faults.is_array()) faults.emplace_array();
    const std::size_t place = faults.as_array().size();
    faults.as_array().push_back(toJson(choice.fault));
    parts_.document.change("faults", faults, false);
    Q_EMIT statusMessage(tr("In the settings now: %1 after step %2")
                             .arg(faultName(choice.fault, RankNames::of(parts_.document.validSpec())))
                             .arg(*choice.fault.atStep));
    Q_EMIT added(QStringLiteral("faults.%1").arg(place));
}

void FaultMenu::onStore(const RunStore::Changes& changes) {
    if (changes.reset) announced_ = 0;
    if (!changes.has<FaultHappened>()) return;
    const auto& faults = parts_.store.faults();
    announced_ = std::min(announced_, faults.size());
    // The latest one only, and none where a recording is opened as a whole.
    if (announced_ < faults.size() && parts_.controller.busy())
        Q_EMIT statusMessage(faultName(faults.back(), RankNames::of(parts_.store)) + QStringLiteral(" – ") +
                             whatFollows(parts_.store.spec(), faults.back()));
    announced_ = faults.size();
}

}  // namespace rondo::ui
