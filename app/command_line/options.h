#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "app/command_line/plan_options.h"
#include "engine/algorithms/pipeline/play_schedule.h"

namespace rondo::cli {

// What the command line asks for: one struct for each command. Empty strings stand for options that weren't
// given.

/// A file of settings and the `path=value` changes of --set.
struct SettingsOptions {
    std::string file;
    std::vector<std::string> assignments;
    bool mayClip = true;  ///< see settingsForData()
};
/// Where the results of a run go.
struct OutputOptions {
    std::string record, report, weights;  ///< files
    bool json = false, quiet = false;
};
/// For a process that is one rank of a run over Gloo. Options that aren't given are read from the
/// environment.
struct GlooRankOptions {
    std::optional<int> rank, world;
    std::string master;  ///< HOST:PORT
    int within = 300;    ///< seconds until all ranks must have come
    bool given() const { return rank || world || !master.empty(); }
};
struct CheckpointOptions {
    std::string resume;      ///< the checkpoint at which the run goes on
    std::string file;        ///< where to write checkpoints
    std::int64_t every = 0;  ///< steps between checkpoints; 0: only one, at the end
    bool given() const { return !resume.empty() || !file.empty() || every > 0; }
};
struct RunOptions {
    SettingsOptions settings;
    CheckpointOptions checkpoints;
    GlooRankOptions gloo;
    OutputOptions output;
    std::vector<std::string> sweep;  ///< key=v1,v2,… each; empty: one run
    std::vector<std::string> parts;  ///< further reports of the study in `settings`
    std::string shard;               ///< "2/8"
    std::string csv;                 ///< file for the table of a sweep
    bool answer = false;             ///< runs the alternatives of an example's first control
    std::optional<int> seeds;        ///< with `answer`: how many seeds each alternative runs with
    bool fair = false;               ///< the same, with each alternative at its best learning rate
    bool explain = false;            ///< then trains variants of the run, to find what costs it accuracy
};
/// Continues a run from one of its steps with other settings.
struct BranchOptions {
    SettingsOptions settings;  ///< `file` may also be a recording
    std::int64_t step = 0;
    std::vector<std::int64_t> killed;  ///< workers
    OutputOptions output;
};
/// Simulates a shared cluster.
struct JobsOptions {
    SettingsOptions settings;
    OutputOptions output;  ///< `weights` is a folder
    bool compare = false, sweepCheckpoints = false;
};
/// Where the results of a script, an exercise or a trace go.
struct OutsideOutput {
    std::string record;  ///< file
    bool json = false, quiet = false;
    /// Standard output has only lines of progress, or a real job's events, and a line on standard input or
    /// its end stops the command.
    bool forWindow = false;
};
struct LaunchOptions {
    std::string script, python;
    std::int64_t workers = 4;
    std::vector<std::string> assignments, arguments;
    OutsideOutput output;
    bool real = false, hasWorkers = false;
    std::string like;  ///< the recording of a watched run
};
struct FollowOptions {
    std::string folder;  ///< or - for standard input
    bool printsWatcher = false;
    OutsideOutput output;
};
struct ExerciseOptions {
    enum class Action { List, Start, Check, Grade, Export } action = Action::List;
    std::string name;  ///< or folder
    std::string path;  ///< the solution, or a folder
    std::string python, csv;
    std::string to, wheel, out;  ///< of an export
    double timeLimit = 30, memoryLimitGb = 1, points = 100;
    bool noSandbox = false;
    OutsideOutput output;
};
struct ProfilerTraceOptions {
    std::vector<std::string> paths, whatIf;
    OutsideOutput output;
};
struct HostOptions {
    SettingsOptions settings;
    CheckpointOptions checkpoints;
    OutputOptions output;
    std::string listen = ":7077";
    bool secure = false;      ///< the page for browsers uses HTTPS
    bool plain = false;       ///< no encryption, and one code for all
    bool noBrowsers = false;  ///< don't serve the page for browsers
    std::string code;  ///< as typed, or - for standard input; empty: a new one, or that of the host before
    std::string fingerprint;  ///< file for the certificate's fingerprint
    bool phones = false, fill = false;
    std::optional<std::int64_t> minPhones;
    std::optional<double> roundSeconds, deadlineSeconds;
    std::string simulation;  ///< file for settings that simulate the measured class
    std::string hosts;       ///< file with the machines to start workers on
    std::string ssh = "ssh";
    std::optional<double> startWithoutAfter;
    std::optional<std::int64_t> waitSeconds;  ///< for a machine that the run cannot continue without
};
/// Starts workers for the window (engine/training/messages/launch_status.h).
struct StartWorkersOptions {
    std::vector<std::string> addresses;  ///< of the host
};
/// For the program that has started this one.
struct ParentOptions {
    bool json = false;        ///< status as JSON (engine/training/messages/join_status.h)
    bool leaveOnEof = false;  ///< when standard input ends
};
struct WorkerOptions {
    std::string join, code, fingerprint, name;
    bool plain = false;
    std::string data;    ///< folder with samples of this machine's own
    bool relay = false;  ///< reach other workers through the host only
    bool once = false, quiet = false;
    ParentOptions parent = {};
    bool wait = false;
    int port = 0;  ///< for other ranks; 0 to choose one
    std::optional<int> giveUpSeconds = {};
    int tunnelledPort = 0;  ///< the class's port if `join` is a tunnel to it
    bool gpu = false;       ///< join with the GPU trainer
};
/// Forks workers for the process that has started this one (app/room/fork_server.h).
struct ForkServerOptions {};
struct WatchOptions {
    std::string join, code, fingerprint, name;
    bool plain = false;
    std::string record;   ///< file
    bool stream = false;  ///< writes the events to standard output
    bool quiet = false;
    ParentOptions parent = {};
};
struct AnswerOptions {
    std::string join, code, fingerprint, name;
    bool plain = false;
    ParentOptions parent = {};
};
struct ReplayOptions {
    std::string file;
    bool json = false;
};
struct CompareOptions {
    std::vector<std::string> files;  ///< recordings, or reports of runs or sweeps
    bool json = false;
};
/// Writes a recording for other programs.
struct ExportOptions {
    std::string file;
    std::string to;     ///< the kind of file to make
    std::string out;    ///< file, or folder for TensorBoard; - for standard output
    std::string table;  ///< of csv
    std::string steps;  ///< of svg: "3..5"
    std::string score;  ///< of a study's table
    /// Further reports of the study in `file`.
    std::vector<std::string> parts;
    bool json = false;
};
/// Writes a trained model for other programs.
struct ExportModelOptions {
    std::string file;         ///< weights or a checkpoint
    std::string to;           ///< onnx, torch, c or safetensors
    std::string out;          ///< file; empty: one in the current folder, named after `file`
    std::string settings;     ///< of the run, for weights that don't say which model they hold
    std::string data;         ///< of c: as in QuantizeOptions
    std::optional<int> bits;  ///< of c and safetensors: of a weight
    bool json = false;
    std::optional<bool>
        rawInputs;  ///< fold the preprocessing into the export; empty for the format's default
};
/// Evaluates post-training quantisation of a trained model.
struct QuantizeOptions {
    std::string file;      ///< weights or a checkpoint
    std::string settings;  ///< of the run, for weights that don't name model or data
    std::string data;      ///< where its data lies now
    bool json = false;
};
/// Classifies an image or the rows of a table with a trained model.
struct InferOptions {
    std::string file;       ///< weights or a checkpoint
    std::string input;      ///< an image or a table
    std::string settings;   ///< as in ExportModelOptions
    bool noInvert = false;  ///< keep the image's background as it is
    bool json = false;
};
/// Shows what a server learns from one client's update.
struct ReconstructOptions {
    SettingsOptions settings;
    std::int64_t client = 0;  ///< or worker, where there are none
    bool json = false;
};
/// Checks the file of a lesson.
struct LessonOptions {
    std::string file;
    bool run = false;                  ///< also make its runs, and check their results
    std::optional<std::int64_t> seed;  ///< replaces the seed of every run
    std::string keep;                  ///< a folder for the reports and recordings of the runs
    bool json = false;
};
struct LessonGradeOptions {
    std::string folder;                ///< with the students' answers files
    std::vector<std::string> lessons;  ///< names or files; if there are none, any built-in lesson
    std::string csv;
    bool json = false;
};
struct PredictOptions {
    SettingsOptions settings;
    bool json = false;
};
struct ScheduleOptions {
    std::string kind, file;  ///< a kind, or a file with a schedule written by hand
    int stages = 4, microBatches = 8, chunks = 1;
    int steps = 1;   ///< one after the other, without a barrier
    int frozen = 0;  ///< parts of the model that don't learn, counted from the input
    bool recompute = false;
    PassTimes times;        ///< of every stage
    std::string timesFile;  ///< instead: a line of times for each part
    std::string svg, csv;   ///< files to write
    bool json = false;
};
struct ProfileOptions {
    SettingsOptions settings;
    std::string out;  ///< file for the settings with the measured times
    bool json = false;
};
struct BenchOptions {
    std::string name;
    std::string over;  ///< what carries the messages
    bool json = false;
};
/// Trains for a window.
struct EngineOptions {};
/// Makes sets of runs for another process (engine/training/messages/runner_messages.h).
struct RunnerOptions {};

using Command =
    std::variant<RunOptions, BranchOptions, JobsOptions, HostOptions, WorkerOptions, ForkServerOptions,
                 WatchOptions, AnswerOptions, ReplayOptions, CompareOptions, ExportOptions,
                 ExportModelOptions, QuantizeOptions, InferOptions, ReconstructOptions, LessonOptions,
                 PredictOptions, PlanOptions, ScheduleOptions, ProfileOptions, BenchOptions, EngineOptions,
                 LaunchOptions, ExerciseOptions, ProfilerTraceOptions, LessonGradeOptions, FollowOptions,
                 StartWorkersOptions, RunnerOptions>;

}  // namespace rondo::cli
