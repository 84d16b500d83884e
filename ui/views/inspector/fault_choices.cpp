#include "ui/views/inspector/fault_choices.h"

#include <cmath>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/control/world_settings.h"
#include "engine/settings/validate.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/fault_times.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// To two significant digits, so that the menu shows the same number as the settings.
double roundedDuration(double seconds) {
    if (!(seconds > 0)) return seconds;
    const double unit = std::pow(10.0, std::floor(std::log10(seconds)) - 1);
    return std::round(seconds / unit) * unit;
}

struct FaultDuration {
    double seconds = 0;
    QString words;
};
FaultDuration faultDuration(const FaultSituation& situation, double wallSeconds, int steps) {
    if (situation.spec.runOn != RunOn::Virtual || !(situation.stepSeconds > 0)) {
        const double seconds = roundedDuration(wallSeconds / slowMotionOf(situation.spec));
        return {seconds, durationText(seconds)};
    }
    const double seconds = roundedDuration(situation.stepSeconds * steps);
    const QString words = clientsOf(situation.spec) ? tr("%1 (about %2 rounds)") : tr("%1 (about %2 steps)");
    return {seconds, words.arg(durationText(seconds)).arg(steps)};
}

QString whyImpossibleForClient(const RunSpec& spec, const FaultSpec& fault) {
    if (fault.worker >= clientsOf(spec)->clients)
        return tr("The server cannot fail. Select a client instead");
    return QString::fromStdString(textOf(validate(spec, fault, "fault")));
}

/// Empty if the fault is possible. Common reasons have their own wording; the rest come from the validation.
QString whyImpossible(const FaultSituation& situation, const FaultSpec& fault) {
    if (!situation.whyNothing.isEmpty()) return situation.whyNothing;
    const RunSpec& spec = situation.spec;
    if (clientsOf(spec)) return whyImpossibleForClient(spec, fault);
    const std::int64_t ranks = spec.workers + serversOf(spec);
    if (fault.worker >= ranks || fault.peer.value_or(0) >= ranks)
        return spec.workers == 1 ? tr("The next run has only one worker")
                                 : tr("The next run has only %1 workers").arg(spec.workers);
    if (fault.worker >= spec.workers) return tr("Servers cannot fail. Cut the link of a worker instead");
    if (fault.kind == FaultKind::Kill && spec.workers == 1) return tr("A run needs at least one worker");
    if (fault.kind == FaultKind::Kill && fault.worker == 0 && !workersCanChange(spec))
        return tr("The first worker cannot be killed, because it evaluates the model and reports the steps");
    if (isOfLink(fault.kind) && spec.runOn == RunOn::Threads)
        return tr("Threads have no links that could fail. Set Cluster to Simulated");
    if (fault.kind == FaultKind::DegradeLink && ranksAreProcesses(spec) && !spec.cluster.shaped)
        return tr(
            "A real link can only be slowed down with Traffic shaping, which is in the cluster's options");
    const Problems problems = validate(spec, fault, "fault");
    return problems.empty() ? QString() : QString::fromStdString(problems.front().text());
}

class FaultOffers {
  public:
    explicit FaultOffers(const FaultSituation& situation) : situation_(situation) {}
    void add(const QString& text, FaultSpec fault) {
        if (!situation_.underWay) fault.atStep = situation_.atStep;
        FaultChoice choice{text, fault, true, {}};
        choice.tip = whyImpossible(situation_, fault);
        choice.possible = choice.tip.isEmpty();
        if (choice.possible)
            choice.tip = whatFollows(situation_.spec, fault.kind, fault.forSeconds.has_value());
        offers.push_back(std::move(choice));
    }
    std::vector<FaultChoice> offers;

  private:
    const FaultSituation& situation_;
};

}  // namespace

std::vector<FaultChoice> faultChoices(int worker, const FaultSituation& situation) {
    FaultOffers all(situation);
    const auto fault = [&](FaultKind kind, std::optional<double> seconds) {
        FaultSpec made;
        made.kind = kind;
        made.worker = worker;
        made.forSeconds = seconds;
        return made;
    };
    const FaultDuration slow = faultDuration(situation, 5, 10), away = faultDuration(situation, 2, 5);
    all.add(tr("Slow down 4× for %1").arg(slow.words), fault(FaultKind::Slow, slow.seconds));
    all.add(tr("Slow down 4× permanently"), fault(FaultKind::Slow, {}));
    all.add(tr("Pause for %1").arg(away.words), fault(FaultKind::Pause, away.seconds));
    all.add(tr("Crash and restart after %1").arg(away.words), fault(FaultKind::Restart, away.seconds));
    all.add(tr("Kill"), fault(FaultKind::Kill, {}));
    if (!clientsOf(situation.spec)) return all.offers;
    // A client has only one link, which the picture does not offer by itself.
    all.add(tr("Cut its link for %1").arg(away.words), fault(FaultKind::CutLink, away.seconds));
    all.add(tr("Slow down its link 4× for %1").arg(slow.words), fault(FaultKind::DegradeLink, slow.seconds));
    return all.offers;
}

std::vector<FaultChoice> faultChoices(LinkId link, const FaultSituation& situation) {
    FaultOffers all(situation);
    // A fault of a link belongs to the worker at one end; a server may be at the other.
    const bool turned = link.from >= watchedRanks(situation.spec);
    const auto fault = [&](FaultKind kind, std::optional<double> seconds) {
        FaultSpec made;
        made.kind = kind;
        made.worker = turned ? link.to : link.from;
        if (!clientsOf(situation.spec)) made.peer = turned ? link.from : link.to;
        made.forSeconds = seconds;
        return made;
    };
    const FaultDuration cut = faultDuration(situation, 2, 5), slow = faultDuration(situation, 5, 10);
    all.add(tr("Cut for %1").arg(cut.words), fault(FaultKind::CutLink, cut.seconds));
    all.add(tr("Cut permanently"), fault(FaultKind::CutLink, {}));
    all.add(tr("Slow down 4× for %1").arg(slow.words), fault(FaultKind::DegradeLink, slow.seconds));
    all.add(tr("Slow down 4× permanently"), fault(FaultKind::DegradeLink, {}));
    return all.offers;
}

}  // namespace rondo::ui
