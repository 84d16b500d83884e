#pragma once

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "app/command_line/event_stream.h"
#include "app/trainer/data_cache.h"
#include "app/trainer/device_choice.h"
#include "app/trainer/engine_events.h"
#include "app/trainer/engine_room.h"
#include "app/trainer/gpu_engine.h"
#include "engine/comm/rank_threads.h"
#include "engine/data/dataset.h"
#include "engine/training/branch/branch_plan.h"
#include "engine/training/coordinator/training_run.h"
#include "engine/training/gradient_inversion/inversion_service.h"
#include "engine/training/live/live_inference.h"
#include "engine/training/live/live_model.h"
#include "engine/training/messages/control_commands.h"

namespace rondo::cli {

/// The window's training process: executes its commands (engine/training/messages/control_commands.h)
/// and writes events to a descriptor. One run at a time, on a thread of its own; a new one ends the last.
/// Thread: one.
class EngineService {
  public:
    explicit EngineService(int descriptor);
    ~EngineService();  ///< once all files that were asked for are written

    bool carryOut(const ControlCommand& command);  ///< false: the process is to end
    void warn(const std::string& text);            ///< shown in the window

  private:
    void begin(const StartRun& start);
    /// The device of a run that is about to begin. Throws BadInput.
    DeviceChoice deviceFor(const StartRun& start, const RunSpec& spec, const Checkpoint* resumed);
    void beginOnGpu(StartRun start);
    /// On the run's thread. `branch` is empty for a run that is no branch.
    TrainingResult train(const RunSpec& spec, const std::optional<BranchPlan>& branch, RunControl& control,
                         EventSink& events, TrainingOptions options);
    void inject(const FaultSpec& fault);
    void startWorker(std::int64_t place);
    void showPoll(const Poll& poll);
    void invite(const PhoneSettings& settings);
    /// The settings with a seat for each ready phone.
    Result<RunSpec> specForPhones(const RunSpec& spec);
    void reconstruct(const ReconstructPicture& command);
    void save(const std::string& file);
    /// Measures its activations, which may take seconds: so on a thread of its own.
    void saveModel(const WriteModel& command);
    void tell(std::uint32_t run, Notice::Kind kind, const std::string& text);  ///< any thread
    void endRun();
    void endRunInRoom();  ///< if the present run is one of the room's members
    void refuse(const std::string& why);

    EventStream events_;
    ViewersOfParent viewersOfParent_{events_};
    Viewers viewers_;
    std::optional<GpuEngine> gpu_;  // if the latest run is on a GPU
    EngineRoom room_{events_, viewers_};
    LiveModel live_;
    LiveInference inference_{live_, events_};
    InversionService curious_{live_, events_};
    std::uint32_t run_ = 0;
    bool inRoom_ = false;                  // the latest run is carried out by members of the room
    bool withPhones_ = false;              // its clients are phones
    std::shared_ptr<RunControl> control_;  // of the latest run, also after its end
    RunSpec running_;                      // its settings
    double speed_ = 0;
    std::thread thread_;
    using Outcome = std::shared_ptr<const TrainingResult>;  // null if the run couldn't begin
    std::shared_future<Outcome> outcome_;                   // of the latest run
    DataCache data_;                                        // used by the run's thread until it has ended
    ThreadLane saving_;                                     // writes models. Last: it uses events_
};

}  // namespace rondo::cli
