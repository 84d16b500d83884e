#pragma once

#include <algorithm>
#include <atomic>
#include <mutex>
#include <string>
#include <vector>

#include "engine/base/text.h"
#include "engine/events/event_sink.h"
#include "engine/results/run_signs.h"

namespace rondo {

/// Passes a run's events on, and keeps each different warning for the report's `notices`. It adds a warning
/// as soon as the recording fails. Thread: any.
class NoticeLog final : public EventSink {
  public:
    static constexpr std::size_t kMaxNotices = 200;

    explicit NoticeLog(EventSink& next) : next_(next) {}

    using EventSink::publish;
    bool wantsSamples() const override { return next_.wantsSamples(); }
    std::uint64_t dropped() const override { return next_.dropped(); }
    void publish(std::span<Event> batch) override {
        if (const std::string why = toldFailure_ || batch.empty() ? std::string() : next_.failure();
            !why.empty() && !toldFailure_.exchange(true))
            publish(Notice{.stamp = {.run = stampOf(batch.front()).run, .at = stampOf(batch.front()).at},
                           .kind = Notice::Kind::Warning,
                           .text = why + ". The run continues without being recorded."});
        for (const Event& event : batch) {
            const auto* notice = std::get_if<Notice>(&event);
            if (!notice && !std::holds_alternative<ClientsDescribed>(event) &&
                !std::holds_alternative<SkewMeasured>(event) &&
                !std::holds_alternative<ThreadsAssigned>(event))
                continue;
            if (notice && notice->kind != Notice::Kind::Information) keep(notice->text);
            const std::lock_guard lock(mutex_);
            signs_.take(event);
        }
        next_.publish(batch);
    }
    void publishPrivately(const Event& event, const Event* standIn) override {
        const auto* notice = std::get_if<Notice>(&event);
        if (notice && notice->kind != Notice::Kind::Information) keep(notice->text);
        next_.publishPrivately(event, standIn);
    }

    /// Keeps a sentence that is not a warning.
    void keep(const std::string& sentence) {
        const std::lock_guard lock(mutex_);
        if (std::ranges::count(sentences_, sentence) > 0) return;
        if (sentences_.size() < kMaxNotices)
            sentences_.push_back(sentence);
        else
            ++omitted_;
    }

    /// In the order of their first publication. A last sentence counts those beyond kMaxNotices.
    std::vector<std::string> sentences() const {
        const std::lock_guard lock(mutex_);
        std::vector<std::string> all = sentences_;
        if (omitted_ > 0) all.push_back("This list omits " + counted(omitted_, "later notice") + ".");
        return all;
    }

    RunSigns signs() const {
        const std::lock_guard lock(mutex_);
        return signs_;
    }

  private:
    EventSink& next_;
    std::atomic<bool> toldFailure_ = false;
    mutable std::mutex mutex_;
    std::vector<std::string> sentences_;
    RunSigns signs_;
    std::int64_t omitted_ = 0;
};

}  // namespace rondo
