#include "app/cli/commands.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "app/command_line/benchmarks.h"
#include "app/command_line/command_files.h"
#include "app/command_line/gpu_trainer.h"
#include "app/command_line/jobs_command.h"
#include "app/command_line/other_program.h"
#include "app/command_line/program.h"
#include "engine/base/functions.h"
#include "engine/base/platform/process.h"
#include "engine/base/resources.h"

namespace rondo::cli {

namespace {

namespace fs = std::filesystem;

/// The end of an error message. app/prepare also installs what a build needs, and makes the build folder.
std::string howToBuild(const std::string& sources, const std::string& program) {
    return "; build it with the command below, then use " + sources + "/build/app/rondo-cli:\n    " +
           sources + "/app/prepare rondo-cli " + program;
}

/// Builds a program in this build folder. What the build prints goes to standard error: the command's own
/// output may be read by a program.
void build(const std::string& program, const fs::path& folder) {
    std::fprintf(stderr, "Building %s for its first use. This takes a few minutes …\n", program.c_str());
    if (runProgram({"cmake", "--build", folder.string(), "--target", program}, STDERR_FILENO) != 0)
        throw std::runtime_error(program + " failed to build (see the errors above)" +
                                 howToBuild(sourceFolder(), program));
}

/// Replaces this process by that program, with the same arguments and process id. In a build folder both lie
/// in one folder, and rondo-bench is built first if it isn't there yet, which takes minutes. An installed
/// program finds both in libexec/rondo. Returns only by an exception, which says what to do.
[[noreturn]] void handOverTo(const std::string& program) {
    const fs::path here = programFolder();
    const std::string sources = sourceFolder();
    fs::path file = here / program;
    std::error_code failed;
    if (fs::exists(here / "../__init__.py", failed) && here.parent_path().filename() == "rondo_lab")
        throw std::runtime_error(
            "this command needs LibTorch, but the pip edition of Rondo does not train. It has launch, "
            "exercise, trace, follow, plan, predict, jobs and export.\nThe full edition is Rondo's portable "
            "archive or Debian package, which app/package builds from the sources. See " +
            resourcesFolder() + "/manual/installing.md");
    if (sources.empty() && !fs::exists(file, failed)) {
        file = (here / "../libexec/rondo" / program).lexically_normal();
        if (!fs::exists(file, failed))
            throw std::runtime_error(file.string() +
                                     " is missing; reinstall Rondo, or use a link to rondo-cli, not a copy");
    }
    if (program == "rondo-bench" && !fs::exists(file, failed)) build(program, here.parent_path());
    // Debian 13's LibTorch loads UCX, which would take SIGHUP for its debug mode, even under nohup.
    ::setenv("UCX_DEBUG_SIGNO", "0", 0);
    // By default, an idle OpenMP thread spins for milliseconds, on a core that another program may need.
    ::setenv("GOMP_SPINCOUNT", "1000", 0);
    execute(file.string(), platform::commandLine());
    const int error = errno;
    throw std::runtime_error(file.string() + ": " + std::strerror(error) +
                             (sources.empty() ? "" : howToBuild(sources, program)));
}

void requireGpu(const char* where) {
    if (const GpuOffer offer = gpuOffer(); offer.gpus.empty()) throw BadInput(Problem{where, offer.problem});
}

/// The peer must use the PyTorch that the GPU trainer was built for, so that Python runs the benchmark.
[[noreturn]] void benchGpu(const BenchOptions& options) {
    requireGpu("bench gpu");
    std::vector<std::string> command{gpuTrainerPath(), "--python", resourcesFolder() + "/bench/gpu.py",
                                     gpuTrainerPath()};
    if (options.json) command.emplace_back("--json");
    handOverToGpuTrainer(std::move(command));
}

/// Checks the files of a command that rondo-cli runs itself. The trainer checks its own, so that settings are
/// read once.
template <class Options>
int checkAndRun(const Options& options, int (*run)(const Options&)) {
    checkFilesOf(options);
    return run(options);
}

}  // namespace

int carryOut(const Command& command) {
    return std::visit(
        Overloaded{
            [](const CompareOptions& options) { return checkAndRun(options, compareCommand); },
            [](const PredictOptions& options) { return checkAndRun(options, predictCommand); },
            [](const PlanOptions& options) { return checkAndRun(options, planCommand); },
            [](const ReplayOptions& options) { return checkAndRun(options, replayCommand); },
            [](const ExportOptions& options) { return checkAndRun(options, exportCommand); },
            [](const ExportModelOptions& options) {
                if (options.to == "c") return checkAndRun(options, exportCCommand);
                if (options.to == "safetensors") return checkAndRun(options, exportWeightsCommand);
                handOverTo("rondo-trainer");
            },
            [](const JobsOptions& options) {
                if (needsTrainer(options)) handOverTo("rondo-trainer");
                checkFilesOf(options);
                return jobsCommand(options);
            },
            [](const QuantizeOptions& options) { return checkAndRun(options, quantizeCommand); },
            [](const LaunchOptions& options) { return checkAndRun(options, launchCommand); },
            [](const ExerciseOptions& options) { return checkAndRun(options, exerciseCommand); },
            [](const ProfilerTraceOptions& options) { return checkAndRun(options, traceCommand); },
            [](const FollowOptions& options) { return checkAndRun(options, followCommand); },
            [](const LessonOptions& options) { return checkAndRun(options, lessonCommand); },
            [](const LessonGradeOptions& options) { return checkAndRun(options, lessonGradeCommand); },
            [](const ScheduleOptions& options) { return checkAndRun(options, scheduleCommand); },
            [](const WatchOptions& options) { return checkAndRun(options, watchCommand); },
            [](const AnswerOptions& options) { return checkAndRun(options, answerCommand); },
            [](const WorkerOptions& options) -> int {
                if (!options.gpu) handOverTo("rondo-trainer");
                requireGpu("--gpu");
                handOverToGpuTrainer(platform::commandLine());
            },
            [](const BenchOptions& options) -> int {
                if (options.name == kGpuBenchmark) benchGpu(options);
                handOverTo("rondo-bench");
            },
            [](const auto&) -> int { handOverTo("rondo-trainer"); },
        },
        command);
}

}  // namespace rondo::cli
