#pragma once

#include <atomic>
#include <set>
#include <span>
#include <string>

#include "app/command_line/interrupt.h"
#include "app/trainer/run_pool.h"
#include "engine/base/functions.h"

namespace rondo::cli {

/// Hears of each run as soon as it ends, which need not be in order.
struct RunArrivals {
    /// If it returns false, that run and all others that have not ended are dropped.
    std::function<bool(std::size_t run, const OrderResult&)> onEnd;
    /// Called several times a second meanwhile.
    std::function<void()> onTick;
    /// A run's line waits until this holds, so that whatever is printed is safe.
    std::function<bool(std::size_t run)> isSaved;
};

/// Makes all runs of one command until Ctrl-C, and tells of them on standard error. Thread: one.
class TerminalRuns {
  public:
    explicit TerminalRuns(bool quiet);

    /// Warns of settings that have no effect in any run, and of the `varied` ones that have none in some. It
    /// does so even if it is quiet, so that such a setting does not pass for one that does not matter.
    void warnOfUnusedSettings(std::span<const RunSpec> specs, std::span<const std::string> varied);

    /// `onResult` gets the runs in order, apart from those that Ctrl-C has kept from beginning. Returns false
    /// after Ctrl-C.
    bool make(std::span<const RunOrder> orders, FunctionRef<std::string(std::size_t)> nameOf,
              FunctionRef<void(std::size_t, const OrderResult&)> onResult, const RunArrivals& arrivals = {});
    /// Prints each different warning once.
    void warn(const std::string& warning);

  private:
    using Results = std::map<std::int64_t, std::optional<OrderResult>>;
    /// Waits a moment if no run has ended since the last call.
    Results takeEnded();

    const bool quiet_;
    std::set<std::string> warned_;
    int warnings_ = 0;
    std::int64_t nextId_ = 0;
    std::atomic<bool> isStopped_ = false;
    std::mutex mutex_;
    std::condition_variable ended_;
    Results results_;
    RunPool pool_;
    Interrupt interrupt_;
};

}  // namespace rondo::cli
