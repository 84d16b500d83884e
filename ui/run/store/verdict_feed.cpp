#include "ui/run/store/verdict_feed.h"

#include <map>
#include <utility>

namespace rondo::ui {

std::shared_ptr<const VerdictFeed> VerdictFeed::shared(const RunStore& store, const Focus& focus) {
    static std::map<std::pair<const RunStore*, const Focus*>, std::weak_ptr<const VerdictFeed>> feeds;
    std::erase_if(feeds, [](const auto& entry) { return entry.second.expired(); });
    auto& known = feeds[{&store, &focus}];
    auto feed = known.lock();
    if (!feed) known = feed = std::shared_ptr<VerdictFeed>(new VerdictFeed(store, focus));
    return feed;
}

VerdictFeed::VerdictFeed(const RunStore& store, const Focus& focus)
    : store_(store), focus_(focus), verdict_(verdictAt(store, focus.cursor())) {
    constexpr int kCooldownMs = 400;
    cooldown_.setSingleShot(true);
    cooldown_.setInterval(kCooldownMs);
    connect(&cooldown_, &QTimer::timeout, this, [this] {
        if (outdated_) measure();
    });
    connect(&store, &RunStore::changed, this, &VerdictFeed::onEvents);
    connect(&focus, &Focus::cursorChanged, this, &VerdictFeed::onCursor);
}

void VerdictFeed::onEvents(const RunStore::Changes& changes) {
    if (changes.reset) {
        verdict_ = verdictAt(store_, focus_.cursor());
        return;
    }
    const bool awaitedStep =
        changes.has<StepCompleted>() && (verdict_.interval.steps == 0 || store_.state() == RunState::Paused);
    outdated_ =
        outdated_ || changes.has<StepCompleted, Span, Message, TrustMeasured, Throughput, ClassMeasured>();
    if (changes.state || awaitedStep || (outdated_ && !cooldown_.isActive())) measure();
}

void VerdictFeed::onCursor() {
    const auto cursor = focus_.cursor();
    const auto index = cursor ? stepIndexAt(store_.steps(), *cursor) : std::nullopt;
    if (!index || verdict_.step != store_.steps()[*index].step) measure();
}

void VerdictFeed::measure() {
    verdict_ = verdictAt(store_, focus_.cursor());
    outdated_ = false;
    cooldown_.start();
    Q_EMIT changed();
}

}  // namespace rondo::ui
