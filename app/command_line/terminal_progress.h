#pragma once

#include <map>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "engine/events/event_queue.h"

namespace rondo::cli {

/// Shows the progress of a run on standard error: a bar that redraws itself on a terminal, plain lines
/// elsewhere. Has a thread of its own.
class TerminalProgress final : public EventSink {
  public:
    TerminalProgress();
    ~TerminalProgress() override;  ///< shows the events that wait, then ends the thread
    using EventSink::publish;
    bool wantsSamples() const override { return false; }
    void publish(std::span<Event> batch) override { queue_.publish(batch); }
    void publishPrivately(const Event& event, const Event* /*standIn*/) override { publish(event); }

  private:
    void serve();
    void take(const Event& event);
    void prepare(const std::string& what);
    void showMember(const MemberChanged& member);
    void showRelayed();
    void redraw();
    void line(const std::string& text);

    EventQueue queue_{4096};
    const bool terminal_;
    bool barShown_ = false;
    std::string name_;
    std::map<std::uint32_t, std::pair<MemberChanged::State, std::string>> members_;  // with its last line
    std::string shownReason_;  ///< for the latest change of workers, as a warning would repeat it
    std::vector<std::pair<std::int32_t, std::int32_t>> relayed_;  // pairs of ranks, not yet shown
    bool preparing_ = false, running_ = false, modelled_ = false;
    std::int64_t planned_ = 0, step_ = 0;
    double loss_ = 0;
    std::string score_;
    std::optional<double> rate_;
    std::string serving_;  ///< of a run that answers requests: queue and latency
    std::chrono::steady_clock::time_point began_{}, drawn_{};
    std::map<std::uint32_t, std::chrono::steady_clock::time_point> downloadShown_;  ///< by member
    std::thread thread_;
};

}  // namespace rondo::cli
