#include "ui/pages/lab/run_notices.h"

#include <algorithm>
#include <utility>

#include "engine/results/memory_remedies.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

bool precedesSteps(const Notice& notice, const RunStore& run) {
    const double seconds = secondsOf(notice.stamp.at);
    if (serves(run.spec())) return seconds == 0;
    return run.steps().empty() || seconds < run.steps().front().seconds;
}

}  // namespace

RunNotices::RunNotices(const RunStore& store, const RunController& controller, MessageBar& messages,
                       std::function<bool()> quiet, QObject* parent)
    : QObject(parent), quiet_(std::move(quiet)), store_(store), controller_(controller), messages_(messages) {
    connect(&store_, &RunStore::changed, this, &RunNotices::onStore);
}

void RunNotices::onStore(const RunStore::Changes& changes) {
    if (changes.reset) noticesShown_ = worldsShown_ = 0;
    if (changes.reset && !std::exchange(warnings_, {}).isEmpty()) Q_EMIT warningsChanged({});
    if (quiet_()) {
        noticesShown_ = store_.notices().size();
        worldsShown_ = store_.worlds().size();
        return;
    }
    if (changes.has<WorldChanged>()) showWorlds();
    // In front, since they say what a change of workers has lost.
    if (changes.has<Notice>()) showNotices(store_.ended() && !changes.reset && !changes.state);
    if (changes.state) showWhyStopped();
}

/// Some runs stop by themselves, such as one that serves and can't follow its requests.
void RunNotices::showWhyStopped() {
    if (!store_.ended() || store_.state() != RunState::Stopped ||
        controller_.source() == RunController::Source::Replay)
        return;
    if (const auto& report = store_.result(); report && !report->error.empty())
        messages_.show(Severity::Warning,
                       tr("The run was stopped: %1.").arg(QString::fromStdString(report->error)));
}

void RunNotices::showNotices(bool afterEnd) {
    constexpr int kMaxWarningsInCard = 2;
    const bool replay = controller_.source() == RunController::Source::Replay;
    const auto& memory = store_.prediction().memory;
    const auto& notices = store_.notices();
    noticesShown_ = std::min(noticesShown_, notices.size());
    for (; noticesShown_ < notices.size(); ++noticesShown_) {
        const Notice& notice = notices[noticesShown_];
        const bool information = notice.kind == Notice::Kind::Information;
        if (memory && notice.text == memoryWarning(*memory)) continue;  // the form and the verdict say so
        const bool inVerdict = notice.kind == Notice::Kind::Divergence;
        // How a run has set itself up must not cover the verdict. For a simulation of generated data, it is
        // the same every time.
        const bool isSetUp = information && !afterEnd && precedesSteps(notice, store_);
        const bool isRoutine =
            isSetUp && store_.spec().runOn == RunOn::Virtual && !isFromFiles(store_.spec().data);
        if ((replay && information) || (besideVerdict_ && (inVerdict || isRoutine))) continue;
        const QString text = runWarningText(notice.text, store_.spec());
        if (text.isEmpty()) continue;
        if (besideVerdict_ && (!information || isSetUp) && warnings_.size() < kMaxWarningsInCard)
            Q_EMIT warningsChanged(warnings_ << text);
        else
            messages_.show(information ? Severity::Information : Severity::Warning, text);
    }
}

void RunNotices::showWorlds() {
    const auto& worlds = store_.worlds();
    worldsShown_ = std::min(worldsShown_, worlds.size());
    for (; worldsShown_ < worlds.size(); ++worldsShown_) {
        const WorldChanged& world = worlds[worldsShown_];
        if (world.generation == 0 || controller_.source() == RunController::Source::Replay) continue;
        const auto announcesIt = [&](const Notice& notice) {
            return notice.text.find(world.why) != std::string::npos;
        };
        const auto& notices = store_.notices();
        if (std::any_of(
                notices.begin() + static_cast<std::ptrdiff_t>(std::min(noticesShown_, notices.size())),
                notices.end(), announcesIt))
            continue;
        const bool fewer = worldsShown_ > 0 && world.workers < worlds[worldsShown_ - 1].workers;
        const QString why = QString::fromStdString(world.why);
        messages_.show(fewer ? Severity::Warning : Severity::Information,
                       world.workers == 1 ? tr("%1. Training continues with one worker from step %2.")
                                                .arg(why)
                                                .arg(stepNumber(world.firstStep))
                                          : tr("%1. Training continues with %3 workers from step %2.")
                                                .arg(why)
                                                .arg(stepNumber(world.firstStep))
                                                .arg(world.workers));
    }
}

}  // namespace rondo::ui
