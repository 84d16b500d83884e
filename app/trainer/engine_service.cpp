#include "app/trainer/engine_service.h"

#include <signal.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <cerrno>
#include <chrono>
#include <string>
#include <utility>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/run_files.h"
#include "app/trainer/trained_model.h"
#include "engine/algorithms/federated/phone_run.h"
#include "engine/base/atomic_file.h"
#include "engine/base/json/read_json.h"
#include "engine/base/platform/priority.h"
#include "engine/comm/control/world_settings.h"
#include "engine/comm/uniform_ring.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/demo_file.h"
#include "engine/settings/run_inputs.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/training/checkpoint/earlier_model.h"
#include "engine/training/coordinator/branch_run.h"
#include "engine/training/tensors/machine.h"
#include "net/browser/phone_class.h"

namespace rondo::cli {

namespace {

Problems checkOutputsOf(const RunSpec& spec, const std::vector<OutputFile>& outputs) {
    return checkOutputs(outputs, replacesFiles(outputs) ? inputsOf(spec) : std::vector<InputFile>());
}

/// A recorder's thread has the priority of the thread that creates it.
Result<std::unique_ptr<Recorder>> createRecorder(const std::string& file, const RunSpec& spec,
                                                 bool givesWay) {
    const auto create = [&] {
        if (givesWay) platform::lowerPriority();
        return Recorder::create(file, recorded(spec));
    };
    return std::async(std::launch::async, create).get();
}

Result<BranchPlan> planOfCommand(const StartRun& start, const RunSpec& changed) {
    const std::vector<OutputFile> outputs{{"", start.recordFile}, {"checkpoint", start.checkpointFile}};
    const std::vector<InputFile> inputs{{"the run to branch from", start.branchFrom}};
    if (Problems problems = checkOutputs(outputs, inputs); !problems.empty()) return problems;
    auto past = readPast(start.branchFrom, start.branchAt);
    if (!past) return past.problems();
    return planBranch(std::move(past).value(), {start.branchAt, changed, start.killed});
}

/// True for a command about the latest run or its model.
bool concernsRun(const ControlCommand& command) {
    if (const auto* inversion = std::get_if<ReconstructPicture>(&command)) return inversion->spec.empty();
    return std::visit(
        []<class Command>(const Command&) {
            return (std::same_as<Command, PauseRun> || std::same_as<Command, ResumeRun> ||
                    std::same_as<Command, StepRun> || std::same_as<Command, StopRun> ||
                    std::same_as<Command, SetSpeed> || std::same_as<Command, InjectFault> ||
                    std::same_as<Command, StartWorker> || std::same_as<Command, WriteCheckpoint> ||
                    std::same_as<Command, WriteModel> || std::same_as<Command, AskModel> ||
                    std::same_as<Command, ExamineModel>);
        },
        command);
}

}  // namespace

EngineService::EngineService(int descriptor) : events_(descriptor) {
    if (isGpuTrainer()) viewers_.set(&viewersOfParent_);
}

bool EngineService::carryOut(const ControlCommand& command) {
    if (const auto* speed = std::get_if<SetSpeed>(&command)) speed_ = speed->factor;
    if (gpu_ && gpu_->isAlive() && concernsRun(command)) return gpu_->send(command), true;
    const auto steer = [&](void (RunControl::*action)()) {
        if (control_) ((*control_).*action)();
        return true;
    };
    return std::visit(
        Overloaded{
            [&](const StartRun& start) { return begin(start), true; },
            [&](const PauseRun&) { return steer(&RunControl::pause); },
            [&](const ResumeRun& command) {
                if (control_ && command.pauseAfter > 0) control_->pauseAfter(command.pauseAfter);
                return steer(&RunControl::resume);
            },
            [&](const StepRun&) { return steer(&RunControl::stepOnce); },
            [&](const StopRun&) { return steer(&RunControl::stop); },
            [&](const SetSpeed&) {
                if (control_) control_->setSpeed(speed_);
                return true;
            },
            [&](const InjectFault& command) { return inject(command.fault), true; },
            [&](const StartWorker& command) { return startWorker(command.worker), true; },
            [&](const SkipDownloads&) { return steer(&RunControl::skipDownloads); },
            [&](const WriteCheckpoint& command) { return save(command.file), true; },
            [&](const WriteModel& command) { return saveModel(command), true; },
            [&](const AskModel& command) { return inference_.predict(command), true; },
            [&](const ExamineModel&) { return inference_.evaluate(), true; },
            [&](const ReconstructPicture& command) { return reconstruct(command), true; },
            [&](const OpenRoom& command) { return endRunInRoom(), room_.open(command), true; },
            [&](const CloseRoom&) { return endRunInRoom(), room_.close(), true; },
            [&](const RenameMember& command) { return room_.rename(command), true; },
            [&](const RemoveMember& command) { return room_.remove(command), true; },
            [&](const OrderWorkers& command) { return room_.order(command), true; },
            [&](const ShowPoll& command) { return showPoll(command.poll), true; },
            [&](const AllowBrowsers& command) { return room_.allowBrowsers(command.allowed), true; },
            [&](const InvitePhones& command) { return invite(command.settings), true; },
            [&](const Quit&) { return endRun(), room_.close(), false; },
        },
        command);
}

void EngineService::inject(const FaultSpec& fault) {
    if (!control_) return;
    // If the workers can change, only the coordinator knows which there are.
    if (!workersCanChange(running_) || clientsOf(running_))
        for (const Problem& problem : validate(running_, fault, "fault")) return warn(problem.text());
    control_->inject(fault);
}

void EngineService::startWorker(std::int64_t place) {
    if (!control_ || !workersCanChange(running_))
        return warn(
            "No worker was started, because no training run on processes or in a class is in progress.");
    control_->requestWorker(place < 0 ? std::nullopt : std::optional(place));
}

void EngineService::showPoll(const Poll& poll) {
    if (const std::string why = whyInvalid(poll); !why.empty())
        return warn("The poll was not sent to the class: " + why);
    room_.showPoll(poll);
}

void EngineService::invite(const PhoneSettings& settings) {
    if (!settings.invited && withPhones_) endRun();
    if (net::PhoneClass* phones = room_.phones()) phones->invite(settings);
}

Result<RunSpec> EngineService::specForPhones(const RunSpec& spec) {
    const net::PhoneClass* phones = room_.phones();
    if (!phones || !phones->invited())
        return Problem{"", "No phones are invited. Choose Train on phones on the Machines page."};
    const auto changed = withPhones(spec, phones->ready());
    if (!changed) return changed.problems();
    if (Problems problems = validate(*changed); !problems.empty()) return problems;
    for (const std::string& sentence : settingsIgnoredByPhones(spec)) warn(sentence);
    return *changed;
}

void EngineService::reconstruct(const ReconstructPicture& command) {
    // Once the phones' run has ended, a command with settings asks about a simulated client of the next one.
    const bool isAboutPhones =
        withPhones_ &&
        (command.spec.empty() || outcome_.wait_for(std::chrono::seconds(0)) != std::future_status::ready);
    if (!isAboutPhones || command.client == kNone) return curious_.reconstruct(command);
    PictureGuessed refusal;
    refusal.stamp.run = run_;
    refusal.question = command.question;
    refusal.client = command.client;
    refusal.text =
        "Rondo never reconstructs a student's drawing. Try the example Gradient inversion instead.";
    events_.publish(refusal);
}

void EngineService::save(const std::string& file) {
    if (const Problems problems = checkOutputsOf(running_, {{"", file}}); !problems.empty())
        return warn("The checkpoint was not saved: " + textOf(problems));
    if (!control_ || !control_->saveCheckpoint(file))
        warn("The checkpoint was not saved to " + file + ": no run is in progress.");
}

void EngineService::saveModel(const WriteModel& command) {
    saving_.post([this, file = command.file, errorFile = command.errorFile, run = run_, last = outcome_] {
        const auto refuse = [&](const std::string& why) {
            if (errorFile.empty())
                return tell(run, Notice::Kind::Warning, "The model was not saved to " + file + ": " + why);
            AtomicFile out(errorFile);
            out.write(std::as_bytes(std::span(why)));
            out.finish();  // the folder is gone if the window no longer waits
        };
        try {
            useOneTorchThread();
            // The run's thread ends a moment after its last event.
            if (!last.valid() || last.wait_for(std::chrono::seconds(2)) != std::future_status::ready)
                return refuse("no run has finished yet.");
            if (!last.get() || last.get()->weights.empty())
                return refuse("the last run produced no weights.");
            const bool hasDiverged = last.get()->report.signs.diverged || !areFinite(last.get()->weights);
            if (hasDiverged && holdsWork(file))
                return refuse("training diverged, so the existing file is kept. Choose a new name.");
            Problems problems = checkOutputsOf(last.get()->report.spec, {{"", file}});
            if (problems.empty()) problems = writeModel(file, *last.get());
            if (!problems.empty()) return refuse(problems.front().text());
            if (errorFile.empty()) tell(run, Notice::Kind::Information, "Saved the trained model to " + file);
        } catch (const std::exception& error) {
            refuse(error.what());
        }
    });
}

void EngineService::warn(const std::string& text) {
    tell(run_, Notice::Kind::Warning, text);
}

void EngineService::tell(std::uint32_t run, Notice::Kind kind, const std::string& text) {
    Stamp stamp;
    stamp.run = run;
    events_.publish(Notice{.stamp = stamp, .kind = kind, .text = text});
}

void EngineService::refuse(const std::string& why) {
    RunEnded ended;
    ended.stamp.run = run_;
    ended.state = RunState::Failed;
    ended.report = boost::json::serialize(boost::json::object{{"status", "failed"}, {"error", why}});
    events_.publish(ended);
}

EngineService::~EngineService() {
    endRun();
    saving_.finish();
}

void EngineService::endRun() {
    if (gpu_) gpu_->endRun();
    if (control_) control_->stop();
    if (thread_.joinable()) thread_.join();
    control_ = nullptr;
}

void EngineService::endRunInRoom() {
    if (inRoom_) endRun();
    inRoom_ = false;
}

TrainingResult EngineService::train(const RunSpec& spec, const std::optional<BranchPlan>& branch,
                                    RunControl& control, EventSink& events, TrainingOptions options) {
    if (branch) {
        try {
            auto resuming = recomputePast(*branch, control, events, options);
            if (!resuming) return endBeforeItBegan(spec, events, options.run, RunState::Stopped, {});
            options = *std::move(resuming);
        } catch (const std::exception& error) {
            return endBeforeItBegan(spec, events, options.run, RunState::Failed, error.what());
        }
    }
    return spec.runOn == RunOn::Lab ? room_.train(spec, control, events, options)
                                    : trainAsSet(spec, control, events, options);
}

DeviceChoice EngineService::deviceFor(const StartRun& start, const RunSpec& spec, const Checkpoint* resumed) {
    if (!start.branchFrom.empty()) requireGpuForBranch(spec);
    if (!start.branchFrom.empty() || start.phones) return {spec};
    return spec.runOn == RunOn::Lab ? chooseDeviceOfClass(spec, room_.gpus(), resumed)
                                    : chooseDevice(spec, resumed);
}

void EngineService::beginOnGpu(StartRun start) {
    start.spec =
        boost::json::serialize(valueOrThrow(withValue(readJson(start.spec).value, "device", "cuda")));
    try {
        if (!gpu_ || !gpu_->isAlive()) gpu_.emplace(events_, viewers_);
    } catch (const std::system_error& error) {
        return refuse(error.what());
    }
    outcome_ = {};  // if the GPU trainer crashes, an earlier run's model must not pass for this one's
    gpu_->send(SetSpeed{speed_});
    gpu_->start(start, run_);
}

void EngineService::begin(const StartRun& start) {
    endRun();
    ++run_;
    auto spec = parseRunSpec(start.spec);
    if (spec && start.phones) spec = specForPhones(*spec);
    if (!spec) return refuse(spec.error());
    if (start.phones && !start.branchFrom.empty()) return refuse("A branch cannot train on phones.");
    std::optional<BranchPlan> branch;
    if (!start.branchFrom.empty()) {
        auto plan = planOfCommand(start, *spec);
        if (!plan) return refuse(plan.error());
        branch = std::move(plan).value();
        *spec = branch->spec;
    }
    live_.prepare(run_, *spec);
    withPhones_ = start.phones;
    inRoom_ = spec->runOn == RunOn::Lab || withPhones_;
    TrainingOptions options;
    if (withPhones_) options.phones = room_.phones();
    options.run = run_;
    options.live = &live_;
    keepLastWeights(options, start.weightsFile);
    options.checkpoints = {
        .file = start.checkpointFile, .every = start.checkpointEvery, .resumedFile = start.resumeFile};
    try {
        if (Problems problems = checkOutputsOf(*spec, {{"checkpoint", start.checkpointFile}});
            !problems.empty())
            throw BadInput(std::move(problems));
        options.resume = checkpointIn(start.resumeFile);
        requireCheckpoints(*spec, options);
        if (spec->runOn == RunOn::Lab) {
            room_.require(*spec);
            if (!options.resume) *spec = room_.withDefaultClients(*spec);
        }
        DeviceChoice choice = deviceFor(start, *spec, options.resume.get());
        *spec = std::move(choice.spec);
        options.deviceNote = std::move(choice.note);
    } catch (const BadInput& problem) {
        return refuse(problem.what());
    }
    if (needsGpuTrainer(*spec)) return beginOnGpu(start);
    gpu_.reset();
    // The window's frames come before a simulation. Real runs keep their priority, since their times are
    // measured.
    const bool givesWay = spec->runOn == RunOn::Virtual && !start.phones;
    std::unique_ptr<Recorder> recorder;
    if (!start.recordFile.empty()) {
        const Problems problems = checkOutputsOf(*spec, {{"", start.recordFile}});
        auto created = problems.empty() ? createRecorder(start.recordFile, *spec, givesWay) : problems;
        if (created)
            recorder = std::move(*created);
        else
            warn("This run is not being recorded: " + created.error());
    }
    if (recorder && !start.phones) recorder->attachDemo(demoTextIn(readJson(start.spec).value));
    running_ = *spec;
    // A large model or ring trains nothing and is run for its timeline, which comes in one burst.
    events_.setLossless(traitsOf(running_).represented || limitsMessages(running_));
    control_ = std::make_shared<RunControl>(static_cast<int>(spec->workers), ranksAreFibers(*spec));
    control_->setSpeed(speed_);
    if (start.pauseAfter > 0) control_->pauseAfter(start.pauseAfter);
    auto events = std::make_unique<RunEvents>(events_, viewers_, std::move(recorder));
    options.source = data_.source();
    std::promise<Outcome> ended;
    outcome_ = ended.get_future().share();
    thread_ =
        std::thread([this, givesWay, spec = *spec, branch = std::move(branch), events = std::move(events),
                     control = control_, options = std::move(options), ended = std::move(ended)]() mutable {
            if (givesWay) platform::lowerPriority();
            Outcome outcome;
            try {
                outcome = std::make_shared<const TrainingResult>(
                    train(spec, branch, *control, *events, std::move(options)));
            } catch (const std::exception&) {
                // The window has got the reason with RunEnded.
            }
            ended.set_value(std::move(outcome));
        });
}

int engineCommand() {
    // Signals of the window's terminal are for the window to handle. This process ends with its input.
    signal(SIGINT, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    EngineService service(STDOUT_FILENO);
    useOneTorchThread();
    std::string waiting;
    bool tooLong = false;  // the beginning of the present line has been dropped
    char buffer[65536];
    for (;;) {
        const ssize_t count = ::read(STDIN_FILENO, buffer, sizeof buffer);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return kDone;  // the window has ended
        waiting.append(buffer, static_cast<std::size_t>(count));
        for (std::size_t end; (end = waiting.find('\n')) != std::string::npos; waiting.erase(0, end + 1)) {
            if (std::exchange(tooLong, false)) continue;
            const auto command = parseCommand(std::string_view(waiting).substr(0, end));
            if (!command)
                service.warn("Ignored an invalid command: " + command.error());
            else if (!service.carryOut(*command))
                return kDone;
        }
        if (waiting.size() > kMostControlBytes) {
            if (!tooLong) service.warn("Ignored a command that was too long.");
            tooLong = true;
            waiting.clear();
        }
    }
}

}  // namespace rondo::cli
