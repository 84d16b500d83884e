#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

#include "engine/events/event_sink.h"
#include "engine/training/gradient_inversion/observed_update.h"
#include "engine/training/live/live_model.h"
#include "engine/training/messages/control_commands.h"

namespace rondo {

/// Runs gradient inversion (invert_update.h) on a background thread, against the running model, and publishes
/// its progress as PictureGuessed events. Thread: any.
class InversionService {
  public:
    /// Both arguments must outlive the service.
    InversionService(LiveModel& live, EventSink& sink);
    ~InversionService();
    /// Cancels the previous request.
    void reconstruct(ReconstructPicture request);

  private:
    void work(const std::stop_token& stop);
    void handle(const ReconstructPicture& request, const std::stop_token& stop);
    RunSnapshot snapshotFor(const ReconstructPicture& request, const std::stop_token& stop);

    LiveModel& live_;
    EventSink& sink_;
    std::mutex mutex_;
    std::condition_variable_any requested_;
    std::optional<ReconstructPicture> request_;
    std::stop_source cancel_;  ///< cancels the current request
    std::jthread thread_;      // declared last, because it uses all other members
};

}  // namespace rondo
