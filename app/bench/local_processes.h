#pragma once

#include <cstdint>
#include <stdexcept>

#include "app/room/room.h"
#include "engine/events/event_sink.h"

namespace rondo::cli {

/// Worker processes of this computer that train one run after another. Their start isn't part of the
/// rate, as it isn't in PyTorch's.
class LocalProcesses {
  public:
    explicit LocalProcesses(int workers) : room_(options(), nullSink_) {
        room_.open();
        room_.dismiss();
        if (!room_.startLocal(workers, {})) throw std::runtime_error("the workers did not join");
    }
    double samplesPerSecond(RunSpec spec) {
        spec.runOn = RunOn::Processes;
        RunControl control(static_cast<int>(spec.workers), false);
        const TrainingResult result = room_.train(spec, control, {.run = run_++});
        if (result.report.status != RunState::Finished) throw std::runtime_error(result.report.error);
        return result.report.samplesPerSecond;
    }

  private:
    static Room::Options options() {
        Room::Options options;
        options.host.address = "127.0.0.1";
        return options;
    }
    NullSink nullSink_;
    Room room_;
    std::uint32_t run_ = 0;
};

}  // namespace rondo::cli
