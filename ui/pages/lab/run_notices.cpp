#include "ui/pages/lab/run_notices.h"

#include <algorithm>
#include <utility>

#include "engine/comm/control/progress_rule.h"
#include "engine/results/memory_remedies.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/notice_list.h"

namespace rondo::ui {

RunNotices::RunNotices(RunController& controller, NoticeList& list, MessageBar& messages,
                       std::function<bool()> quiet, QObject* parent)
    : QObject(parent),
      quiet_(std::move(quiet)),
      store_(controller.store()),
      controller_(controller),
      list_(list),
      messages_(messages) {
    connect(&store_, &RunStore::changed, this, &RunNotices::onStore);
    connect(&controller_, &RunController::commandSent, this, [this] { awaitsReply_ = true; });
}

void RunNotices::onStore(const RunStore::Changes& changes) {
    offerToSkipDownloads();
    if (changes.reset) {
        noticesShown_ = 0;
        list_.clear();
    }
    // A fault or a new worker that was accepted gets no notice.
    if (changes.reset || changes.has<FaultHappened, WorldChanged>()) awaitsReply_ = false;
    const auto& notices = store_.notices();
    const std::size_t first = std::min(std::exchange(noticesShown_, notices.size()), notices.size());
    if (quiet_()) return;
    const bool followsEnd = store_.ended() && !changes.reset && !changes.state;
    for (std::size_t i = first; i < notices.size(); ++i) show(notices[i], awaitsReply_ || followsEnd);
    if (first < notices.size()) awaitsReply_ = false;
    if (changes.state) showWhyStopped();
}

/// Some runs stop by themselves, such as one that serves and can't follow its requests.
void RunNotices::offerToSkipDownloads() {
    const QLatin1StringView lead(kLastDownloadsDetail.data(), std::ssize(kLastDownloadsDetail));
    const bool mayStart = controller_.state() == RunController::State::Preparing && !controller_.watching() &&
                          store_.stateDetail().startsWith(lead);
    const QString names = store_.stateDetail().mid(lead.size());
    const QString text =
        mayStart ? tr("The other machines are ready, but the data is still being sent to %1.").arg(names)
                 : QString();
    if (text == offer_) return;
    messages_.withdraw(std::exchange(offer_, text));
    if (!mayStart) return;
    messages_.offer(
        text, names.contains(QStringLiteral(" and ")) ? tr("Start without them") : tr("Start without it"),
        [this] { controller_.skipDownloads(); });
}

void RunNotices::showWhyStopped() {
    if (!store_.ended() || store_.state() != RunState::Stopped ||
        controller_.source() == RunController::Source::Replay)
        return;
    if (const auto& report = store_.result(); report && !report->error.empty())
        messages_.show(Severity::Warning,
                       tr("The run was stopped: %1.").arg(QString::fromStdString(report->error)));
}

void RunNotices::show(const Notice& notice, bool isReply) {
    const bool information = notice.kind == Notice::Kind::Information;
    const auto& memory = store_.prediction().memory;
    if (memory && notice.text == memoryWarning(*memory)) return;  // the form and the verdict say so
    const QString text = runWarningText(notice.text, store_.spec());
    if (text.isEmpty()) return;
    if (isReply && controller_.source() == RunController::Source::Live)
        return messages_.show(information ? Severity::Information : Severity::Warning, text);
    list_.add(text, !information);
}

}  // namespace rondo::ui
