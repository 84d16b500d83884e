#pragma once

#include <QObject>
#include <QThread>
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <type_traits>
#include <vector>

#include "engine/base/result.h"
#include "ui/kit/pending_work.h"

namespace rondo::ui {

/// Runs work on a background thread and delivers its result on the GUI thread. The latest start() wins.
///
/// - Thread: GUI only. The work runs on another thread, so it should capture its input by value. It must not
///   throw. Callbacks come from the event loop or from finish(), and may start or cancel a job.
/// - Cancellation: the work is asked to stop through its token, and nothing more is delivered from it, even
///   if it has already returned. If it is still running, its result is freed on the background thread.
/// - Destruction: cancels, then waits for all threads. Work that ignores the token therefore completes, but
///   work that is still queued never runs. Otherwise only wait() and finish() block.
class SideJob final : public QObject {
  public:
    /// When new work begins if cancelled work is still running.
    enum class Order {
        Sequential,  ///< after that work has returned, so that only one of them uses memory or writes a file
        Overlapping  ///< at once, so that a slow disk doesn't delay it
    };

    /// The stop token of one job, through which the work can also deliver intermediate results.
    class Token : public std::stop_token {
      public:
        Token(std::stop_token stop, SideJob& job) : std::stop_token(std::move(stop)), job_(&job) {}
        /// Calls `callback` on the GUI thread, in order and before `done`, unless the job is cancelled first.
        void post(std::function<void()> callback) const;

      private:
        SideJob* job_;
    };

    explicit SideJob(QObject* parent = nullptr) : QObject(parent) {}
    explicit SideJob(Order order) : order_(order) {}
    ~SideJob() override;

    /// Cancels the previous job. `work` takes a Token or a std::stop_token, and `done` takes what it returns.
    template <std::invocable<const Token&> Function, class Callback>
    void start(Function work, Callback done) {
        using Value = std::invoke_result_t<Function, const Token&>;
        if constexpr (std::is_void_v<Value>) {
            enqueue(std::move(work), std::move(done));
        } else {
            const auto value = std::make_shared<std::optional<Value>>();
            enqueue([value, work = std::move(work)](const Token& token) { value->emplace(work(token)); },
                    [value, done = std::move(done)] { done(std::move(**value)); });
        }
    }

    using Work = std::function<Problems()>;
    using Done = std::function<void(const QString& problem)>;
    /// The same for work that can't be interrupted, such as writing a file. `problem` is empty on success.
    void start(Work work, Done done);
    void cancel();
    /// For jobs that follow each other for as long as a run lasts. They don't count as PendingWork.
    void markAsPartOfRun() { isPartOfRun_ = true; }

    /// True if `done` is still going to be called.
    bool pending() const { return done_ != nullptr; }
    /// True until the event loop has seen the end of all work, including cancelled work.
    bool busy() const { return !threads_.empty(); }
    /// Blocks until the running work has returned. `done` is called later, as usual.
    void wait();
    /// Blocks until all work, including queued work, has returned and `done` has been called.
    void finish();

  private:
    void enqueue(std::function<void(const Token&)> work, std::function<void()> done);
    void launch();
    void onFinished(const QThread* thread, const std::stop_token& stop);

    const Order order_ = Order::Sequential;
    std::stop_source stop_;                     ///< of the latest job
    std::function<void(const Token&)> queued_;  ///< the latest job's work, until it gets a thread
    std::function<void()> done_;
    std::vector<std::unique_ptr<QThread>> threads_;
    PendingWork pending_{"side job"};
    bool isPartOfRun_ = false;
};

}  // namespace rondo::ui
