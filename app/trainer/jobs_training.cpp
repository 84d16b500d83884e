// Trains the jobs of a simulated cluster through the interruptions that the simulation gave them.
#include <stdlib.h>

#include <cstdio>
#include <filesystem>

#include "app/command_line/jobs_command.h"
#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/run_files.h"
#include "app/trainer/trained_model.h"
#include "engine/base/scope_exit.h"
#include "engine/base/text.h"
#include "engine/model/learning_rates.h"

namespace rondo::cli {

namespace {

class InterruptedTraining {
  public:
    /// Checkpoints are written to `file`.
    InterruptedTraining(const RunSpec& spec, std::string file, const std::stop_token& stop)
        : spec_(spec), file_(std::move(file)), stop_(stop) {}

    /// Trains up to the checkpoint and saves it, and then trains the steps that the interruption destroys.
    void sufferInterruption(const Interruption& interruption) {
        if (interruption.resumesAt > savedSteps_) {
            trainUntil(interruption.resumesAt, file_);
            saved_ = checkpointIn(file_);
            std::filesystem::remove(file_);  // or a diverged state would be written beside it
            savedSteps_ = interruption.resumesAt;
        }
        if (interruption.step > savedSteps_) trainUntil(interruption.step, {});
    }
    TrainingResult finish() { return trainUntil(*spec_.stop.steps, {}); }

  private:
    TrainingResult trainUntil(std::int64_t steps, const std::string& checkpoint) {
        RunSpec leg = spec_;
        // A leg ends early, but its cosine still ends with the job.
        if (annealsUntilEnd(spec_) && spec_.stop.steps > spec_.rateSchedule.warmupSteps)
            leg.rateSchedule.decaySteps = spec_.stop.steps;
        leg.stop.steps = steps;
        RunControl control(static_cast<int>(leg.workers), ranksAreFibers(leg));
        const std::stop_callback onStop(stop_, [&] { control.stop(); });
        std::string error;
        NullSink events;
        TrainingResult result = runTraining(
            leg, control, events,
            {.checkpoints = {.file = checkpoint, .onFailure = [&](const std::string& why) { error = why; }},
             .resume = saved_});
        if (result.report.status == RunState::Failed || result.report.steps < steps)
            error = "training " + std::string(nameOf(result.report.status)) + ": " + result.report.error;
        if (!error.empty()) throw std::runtime_error(error);
        return result;
    }

    const RunSpec& spec_;
    const std::string file_;
    const std::stop_token stop_;
    std::shared_ptr<const Checkpoint> saved_;
    std::int64_t savedSteps_ = 0;
};

TrainedJob trainJob(const SimulatedJobs& jobs, int index, const OutputOptions& output,
                    const std::stop_token& stop) {
    const PlannedJob& job = jobs.plan.jobs[index];
    const std::vector<Interruption>& interruptions = jobs.outcome.jobs[index].interruptions;
    if (!output.quiet)
        std::fprintf(stderr, "Training %s: %s, with %s …\n", job.name.c_str(),
                     counted(job.work, "step").c_str(),
                     counted(interruptions.size(), "interruption").c_str());
    std::string folder = (std::filesystem::temp_directory_path() / "rondo-jobs-XXXXXX").string();
    if (::mkdtemp(folder.data()) == nullptr) throw std::runtime_error("cannot create the folder " + folder);
    const ScopeExit removeFolder([&] {
        std::error_code ignored;
        std::filesystem::remove_all(folder, ignored);
    });

    InterruptedTraining training(job.run->spec(), folder + "/checkpoint.safetensors", stop);
    std::int64_t resumes = 0;
    for (const Interruption& interruption : interruptions) {
        if (interruption.resumesAt >= job.work) break;  // nothing is left to resume
        training.sufferInterruption(interruption);
        if (interruption.resumesAt > 0) ++resumes;
    }
    const TrainingResult result = training.finish();
    if (!output.weights.empty()) {
        const Result<std::string> note = writeModelSafely(jobWeightsFile(output.weights, index), result);
        if (!note) throw std::runtime_error(note.error());
        if (!note->empty()) std::fprintf(stderr, "rondo-cli: %s\n", note->c_str());
    }
    return {result.report.weightsSha256, result.report.testAccuracy, resumes};
}

}  // namespace

int trainJobsCommand(const JobsOptions& options) {
    return jobsCommand(options, [&](const SimulatedJobs& jobs, int job, const std::stop_token& stop) {
        const std::string place = "jobs." + std::to_string(job) + ".run";
        try {
            return trainJob(jobs, job, options.output, stop);
        } catch (const BadInput& bad) {
            throw BadInput(Problem{place, bad.what()});
        } catch (const std::runtime_error& error) {
            throw std::runtime_error(place + ": " + error.what());
        }
    });
}

}  // namespace rondo::cli
