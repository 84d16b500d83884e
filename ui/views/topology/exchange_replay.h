#pragma once

#include <optional>
#include <vector>

#include "ui/views/topology/diagram_scene.h"
#include "ui/views/topology/exchange_plan.h"

namespace rondo::ui {

/// One instant of a collective, made of the run's own messages.
struct ExchangeFrame {
    struct Transfer {
        Message message;
        int round = 0;
        double progress = 0;  ///< 1 once it has arrived
    };
    std::vector<Transfer> transfers;  ///< those of one bucket that have begun
    std::optional<int> round;         ///< the one under way
    bool complete = false;            ///< all messages of the step have arrived
};

/// The messages of a step with their rounds, in the order of sending. Empty if some are missing.
std::vector<ExchangeFrame::Transfer> transfersOfStep(const RunStore& run, int step, const ExchangePlan& plan);

/// A collective at the scene's moment. A scene without one, such as a finished run or a preview, gets a
/// snapshot from the middle of a round.
class ExchangeReplay {
  public:
    explicit ExchangeReplay(const DiagramScene& scene) : scene_(scene) {}
    /// The store's messages are only searched when another step is needed.
    ExchangeFrame frame(const ExchangePlan& plan);

  private:
    void load(int step, const ExchangePlan& plan);
    int latestStep() const;
    ExchangeFrame frameAtTime(double seconds) const;
    ExchangeFrame frameInRound(int round) const;

    const DiagramScene& scene_;
    std::vector<ExchangeFrame::Transfer> transfers_;  ///< of all buckets, by the time they were sent
    std::optional<int> step_;
    quint64 messagesSeen_ = 0;
    bool settled_ = false;  ///< a later step had ended when this one was loaded, so no message can be missing
};

}  // namespace rondo::ui
