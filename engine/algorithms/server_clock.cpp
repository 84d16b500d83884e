#include "engine/algorithms/server_clock.h"

#include <algorithm>

namespace rondo {

ServerClock::ServerClock(int workers, int needed, std::int64_t staleness, std::size_t elements,
                         RunningStatistics statistics)
    : members_(static_cast<std::size_t>(workers)),
      needed_(needed),
      staleness_(staleness),
      elements_(elements),
      statistics_(std::move(statistics)) {}

void ServerClock::goOn(std::int64_t first, const std::vector<std::int64_t>& answered) {
    version_ = first;
    for (std::size_t rank = 0; rank < members_.size(); ++rank) {
        members_[rank].clock = first;
        members_[rank].answered = answered[rank];
    }
}

bool ServerClock::push(Rank worker, std::span<const float> gradient) {
    Member& member = members_[worker.index()];
    const std::int64_t clock = member.clock++;
    member.waits = true;
    if (clock < version_) {
        member.clock = std::max(member.clock, version_);
        return false;
    }
    const auto place = static_cast<std::size_t>(clock - version_);
    while (clocks_.size() <= place) clocks_.emplace_back().gradients.resize(members_.size());
    Collecting& collecting = clocks_[place];
    collecting.gradients[worker.index()].emplace(
        Collecting::Gradient{{gradient.begin(), gradient.end()}, member.answered});
    ++collecting.there;
    return true;
}

std::optional<ServerClock::Update> ServerClock::takeUpdate(bool apart) {
    if (clocks_.empty() || clocks_.front().there < needed_) return std::nullopt;
    Collecting collected = std::move(clocks_.front());
    clocks_.pop_front();
    Update update;
    if (!apart) update.gradient.assign(elements_, 0.0f);
    update.gradients = collected.there;
    for (std::size_t rank = 0; rank < members_.size(); ++rank) {
        if (!collected.gradients[rank]) continue;
        auto& [values, version] = *collected.gradients[rank];
        std::vector<float> statistics = statistics_.extract(values);
        if (update.statistics.empty()) update.statistics = std::move(statistics);
        if (apart)
            update.apart.push_back(std::move(values));
        else
            for (std::size_t i = 0; i < values.size(); ++i) update.gradient[i] += values[i];
        update.staleness.emplace_back(Rank{static_cast<std::int32_t>(rank)}, version_ - version);
    }
    ++version_;
    return update;
}

std::vector<Rank> ServerClock::takeAnswers() {
    std::vector<Rank> answers;
    for (std::size_t rank = 0; rank < members_.size(); ++rank) {
        Member& member = members_[rank];
        // A worker may begin step c once step c − s − 1 is applied.
        if (!member.waits || version_ < member.clock - staleness_) continue;
        member.waits = false;
        member.answered = version_;
        answers.push_back(Rank{static_cast<std::int32_t>(rank)});
    }
    return answers;
}

void ServerClock::forEachPending(Rank worker,
                                 FunctionRef<void(std::int64_t, std::span<const float>)> visit) const {
    for (std::int64_t step = version_; const Collecting& collecting : clocks_) {
        if (const auto& gradient = collecting.gradients[worker.index()]) visit(step, gradient->values);
        ++step;
    }
}

std::optional<Rank> ServerClock::missed() const {
    int possible = clocks_.empty() ? 0 : clocks_.front().there;
    bool waited = false;
    std::optional<Rank> gone;
    for (std::size_t rank = 0; rank < members_.size(); ++rank) {
        const Member& member = members_[rank];
        waited = waited || member.waits;
        if (member.clock > version_) continue;  // its gradient for the next update has arrived
        if (!member.gone)
            ++possible;
        else if (!gone)
            gone = Rank{static_cast<std::int32_t>(rank)};
    }
    return waited && possible < needed_ ? gone : std::nullopt;
}

void ClockSpread::advance(Rank worker, std::int64_t clock) {
    std::int64_t& present = clocks_[worker.index()];
    if (clock <= present) return;
    --workersAt_[static_cast<std::size_t>(present - slowest_)];
    present = clock;
    const auto place = static_cast<std::size_t>(clock - slowest_);
    if (workersAt_.size() <= place) workersAt_.resize(place + 1);
    ++workersAt_[place];
}

void ClockSpread::measure() {
    const auto first = std::find_if(workersAt_.begin(), workersAt_.end(), [](int n) { return n > 0; });
    slowest_ += first - workersAt_.begin();
    workersAt_.erase(workersAt_.begin(), first);
    most_ = std::max(most_, static_cast<std::int64_t>(workersAt_.size()) - 1);
}

}  // namespace rondo
