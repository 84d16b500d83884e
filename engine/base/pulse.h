#pragma once

#include <atomic>
#include <cstdint>

namespace rondo {

/// Shows another thread whether a real worker is getting on with its own work. The worker's threads belong to
/// its pulse while they compute, and leave it while they wait for peers, for the coordinator or for a timer.
/// So a worker that hangs can be told from those that it holds up. Thread: any.
class Pulse {
  public:
    /// 0 while all of the worker's threads wait. Otherwise a number that changes whenever one makes progress.
    std::int64_t read() const { return working_ > 0 ? beats_.load(std::memory_order_relaxed) : 0; }

    /// The pulse that the calling thread belongs to, or null.
    static Pulse* current();
    /// The calling thread has finished a piece of work, such as a forward pass.
    static void beat();

    /// While it lives, the calling thread belongs to `pulse`, or to none if that is null.
    class [[nodiscard]] Scope {
      public:
        explicit Scope(Pulse* pulse) : before_(switchTo(pulse)) {}
        ~Scope() { switchTo(before_); }
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;

      private:
        Pulse* const before_;
    };
    /// Marks a wait, which may take any time.
    static Scope waiting() { return Scope(nullptr); }

  private:
    /// Returns the calling thread's earlier pulse.
    static Pulse* switchTo(Pulse* next);

    std::atomic<std::int64_t> beats_ = 1;
    std::atomic<int> working_ = 0;  ///< threads
};

}  // namespace rondo
