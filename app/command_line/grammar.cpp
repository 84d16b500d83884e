// The grammar of all commands. CLI11 takes long to compile, so only this source and the desktop's grammar
// include it.
#include <CLI/CLI.hpp>
#include <cstdio>

#include "app/command_line/benchmarks.h"
#include "app/command_line/program.h"
#include "app/command_line/self_description.h"
#include "app/command_line/typed_options.h"
#include "engine/core/typed_input.h"

namespace rondo::cli {

namespace {

void addSettings(CLI::App& command, SettingsOptions& settings) {
    command
        .add_option("settings", settings.file,
                    "Settings of the run: a JSON file, the name of a preset such as welcome, or a dataset "
                    "such as data.csv")
        ->type_name(kPresetOrFile)
        ->required();
    command
        .add_option("--set", settings.assignments,
                    "Change a setting: path=value, such as data.train=1000 (repeatable)")
        ->allow_extra_args(false);
}

void addOutput(CLI::App& command, OutputOptions& output, bool records) {
    if (records) command.add_option("--record", output.record, "Keep every event in this .rondo file");
    command.add_option("--report", output.report, "Write the report to this file, as JSON");
    command.add_option("--weights", output.weights,
                       "Write the final weights to this .safetensors file, or the model as .onnx, .pt or .c");
    command.add_flag("--json", output.json, "Print the report as JSON");
    command.add_flag("--quiet", output.quiet, "No progress");
}

void addCheckpoints(CLI::App& command, CheckpointOptions& options) {
    command.add_option(
        "--checkpoint", options.file,
        "Write the state of the run to this .safetensors file where it ends, also after Ctrl-C");
    command
        .add_option("--checkpoint-every", options.every,
                    "Also every so many steps; each replaces the one before")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{2'000'000'000}));
    command.add_option("--resume", options.resume,
                       "Go on at this checkpoint; model, data, seed and algorithm must be the same");
}

void addHost(CLI::App& app, HostOptions& options, std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("host", "Wait until the machines of the room have joined, then carry out a run");
    addSettings(*command, options.settings);
    command
        ->add_option("--listen", options.listen, "Where to listen: ADDRESS:PORT, or :PORT on all addresses")
        ->capture_default_str();
    command->add_option("--code", options.code,
                        "The code that machines join with, six characters; - reads it from standard input. "
                        "Default: a new one, or that of a host that ended here before its class was over");
    command->add_flag("--secure", options.secure,
                      "Encrypt (wss): the code carries the beginning of the certificate's fingerprint");
    command->add_option(
        "--fingerprint", options.fingerprint,
        "Write the certificate's fingerprint to this file, for the machines that join (with --secure)");
    addCheckpoints(*command, options.checkpoints);
    addOutput(*command, options.output, true);
    command->callback([&] { chosen = options; });
}

void addParent(CLI::App& command, ParentOptions& parent) {
    command.add_flag("--json", parent.json,
                     "Status for a program: JSON, a line each, on standard error "
                     "(engine/messages/join_status.h)");
    command.add_flag("--leave-on-eof", parent.leaveOnEof, "Leave when standard input ends");
}

constexpr const char* kCodeHelp =
    "The code that the host shows, such as K7M-Q2X; - reads it from standard input, so that other users of "
    "this computer can't see it";

constexpr const char* kFingerprintHelp =
    "Fingerprint of a wss host's certificate: 64 hexadecimal digits, or a file that holds them";

void addWorker(CLI::App& app, WorkerOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("worker", "Join a host and train for it");
    command->add_option("--join", options.join, "The host: ws://HOST:PORT or wss://HOST:PORT")->required();
    command->add_option("--code", options.code, kCodeHelp)->required();
    command->add_option("--fingerprint", options.fingerprint, kFingerprintHelp);
    command->add_option("--name", options.name,
                        "The name under which this machine joins; default: its host name");
    command->add_option(
        "--data", options.data,
        "Folder with IDX files of this machine's own. Its clients train with them (federated, "
        "large_batch); they are never sent");
    command->add_flag("--relay", options.relay,
                      "Reach other workers through the host only, where the network allows nothing else");
    command->add_flag("--once", options.once, "Don't dial again when the connection breaks");
    command->add_flag("--quiet", options.quiet, "No status on standard error");
    addParent(*command, options.parent);
    command->callback([&] { chosen = options; });
}

void addForkServer(CLI::App& app, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("fork-server", "Fork a worker for each name on standard input");
    command->group("");  // hidden: a run on processes starts it
    command->callback([&] { chosen = ForkServerOptions{}; });
}

void addWatch(CLI::App& app, WatchOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("watch", "Watch the runs of a host without taking part");
    command->add_option("--join", options.join, "The host: ws://HOST:PORT or wss://HOST:PORT")->required();
    command->add_option("--code", options.code, kCodeHelp)->required();
    command->add_option("--fingerprint", options.fingerprint, kFingerprintHelp);
    command->add_option("--name", options.name, "The name under which this viewer joins");
    command->add_option("--record", options.record, "Keep every event that comes in this .rondo file");
    command->add_flag("--stream", options.stream, "Write the events to standard output, as a .rondo stream");
    command->add_flag("--quiet", options.quiet, "No progress");
    addParent(*command, options.parent);
    command->callback([&] { chosen = options; });
}

void addAnswer(CLI::App& app, AnswerOptions& options, std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("answer", "Answer the questions of a host's lesson without training");
    command->add_option("--join", options.join, "The host: ws://HOST:PORT or wss://HOST:PORT")->required();
    command->add_option("--code", options.code, kCodeHelp)->required();
    command->add_option("--fingerprint", options.fingerprint, kFingerprintHelp);
    command->add_option("--name", options.name,
                        "Sent only if a question asks for names; by default that of this computer");
    addParent(*command, options.parent);
    command->callback([&] { chosen = options; });
}

void addGlooRank(CLI::App& command, GlooRankOptions& options) {
    const std::string group = "This process is one rank (run_on gloo; every rank has the same settings)";
    command.add_option("--rank", options.rank, "Its rank; 0 leads the run and makes the report [RANK]")
        ->group(group);
    command.add_option("--world", options.world, "Number of ranks, the run's workers [WORLD_SIZE]")
        ->group(group);
    command.add_option("--master", options.master, "HOST:PORT of rank 0 [MASTER_ADDR and MASTER_PORT]")
        ->group(group);
    command.add_option("--within", options.within, "Seconds until all of them must have come")
        ->check(CLI::Range(1, 86'400))
        ->capture_default_str()
        ->group(group);
    command.footer(
        "If --rank, --world or --master isn't given, the environment variable in brackets is read, which\n"
        "launchers set. With none of them, run_on gloo starts its workers itself.");
}

void addRun(CLI::App& app, RunOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("run", "Carry out a run");
    addSettings(*command, options.settings);
    command
        ->add_option("--sweep", options.sweep,
                     "Run with each of these values in turn: key=v1,v2,… or key=1..5 (repeatable: a grid)")
        ->allow_extra_args(false);
    command->add_option("--csv", options.csv, "Write the table of a sweep to this file");
    addGlooRank(*command, options.gloo);
    addCheckpoints(*command, options.checkpoints);
    addOutput(*command, options.output, true);
    command->callback([&] { chosen = options; });
}

void addReplay(CLI::App& app, ReplayOptions& options, std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("replay", "Summarise a recording; exit code 2 if it is cut or damaged");
    command->add_option("recording", options.file, "A .rondo file")->required();
    command->add_flag("--json", options.json, "Print the report the recording ends with, as JSON");
    command->callback([&] { chosen = options; });
}

void addCompare(CLI::App& app, CompareOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand(
        "compare", "Say in what two runs differ: settings, figures, and the first step in which they part");
    command->add_option("a", options.a, "A .rondo file, or a report (run --report)")->required();
    command->add_option("b", options.b, "Another one")->required();
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addExport(CLI::App& app, ExportOptions& options, ExportModelOptions& model,
               std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("export", "Turn a recording or a trained model into a file of another program");
    command
        ->add_option("file", options.file,
                     "A .rondo recording (of a damaged one, what can be read); for onnx, torch, c and "
                     "safetensors: weights of a run (--weights) or a checkpoint")
        ->required();
    command
        ->add_option(
            "--to", options.to,
            "perfetto: what each rank did when, for ui.perfetto.dev. tensorboard: the curves. csv: a "
            "table for spreadsheets. svg: a picture for a worksheet. onnx: a model for most other "
            "programs. torch: a model for torch.jit.load. c: a model in integers as one C file, for any "
            "machine. safetensors: its weights, with --bits 16 in half the bytes")
        ->required();
    command->add_option(
        "--out", options.out,
        "Write it to this file, for tensorboard to this folder; - is standard output, except for "
        "onnx and torch. Default: a new file in the current folder, named after the first");
    command->add_option(
        "--table", options.table,
        "Of csv: curve (loss, accuracy and bytes by step), spans (what each rank did) or links (what "
        "it sent to each other one). Default: curve");
    command->add_option("--steps", options.steps,
                        "Of svg: the steps whose timeline is drawn, such as 3..5. Default: three early ones");
    command->add_option("--settings", model.settings,
                        "Of a model: settings of its run, for weights that don't say which model they hold");
    command->add_option("--data", model.data,
                        "Of c: where the training data of a checkpoint lies now, if it isn't beside it");
    command->add_option("--bits", model.bits,
                        "For each weight. Of c: 8 or 4, default 8. Of safetensors: 32 or 16, default 32");
    command
        ->add_option_function<std::string>(
            "--inputs", [&model](const std::string& inputs) { model.rawInputs = inputs == "raw"; },
            "For onnx, torch and c. raw: the export does the preprocessing itself. Default: preprocessed")
        ->check(CLI::IsMember({"raw", "preprocessed"}));
    command->add_flag("--json", options.json, "Print what was written as JSON");
    command->callback([&] {
        chosen = options;
        const bool toC = sameName(options.to, "c");
        if (model.rawInputs && !toC && !sameName(options.to, "onnx") && !sameName(options.to, "torch"))
            throw CLI::ValidationError("--inputs", "raw inputs need --to onnx, torch or c");
        if (model.bits && !toC && !sameName(options.to, "safetensors"))
            throw CLI::ValidationError("--bits", "given, expected only with --to c or --to safetensors");
        if (!model.data.empty() && !toC)
            throw CLI::ValidationError("--data", "given, expected only with --to c");
        for (const std::string_view kind : {"onnx", "torch", "c", "safetensors"}) {
            if (!sameName(options.to, kind)) continue;
            if (!options.table.empty())
                throw CLI::ValidationError("--table", "only csv has tables, expected --to csv");
            if (!options.steps.empty())
                throw CLI::ValidationError("--steps", "only a picture shows some steps, expected --to svg");
            chosen = ExportModelOptions{options.file, std::string(kind), options.out,  model.settings,
                                        model.data,   model.bits,        options.json, model.rawInputs};
            return;
        }
        if (!model.settings.empty())
            throw CLI::ValidationError("--settings",
                                       "only of a model, expected --to onnx, torch, c or safetensors");
    });
}

void addShrink(CLI::App& app, ShrinkOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand(
        "shrink", "Try a trained model in 16, 8 and 4 bits: size, accuracy and the error of each layer");
    command->add_option("file", options.file, "Weights of a run (--weights) or a checkpoint")->required();
    command->add_option("--settings", options.settings,
                        "Settings of its run, for weights that don't say which model or data they are of");
    command->add_option("--data", options.data,
                        "Where the data of its run lies now, if it isn't beside the model or in this folder");
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addAsk(CLI::App& app, AskOptions& options, std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("ask", "Classify an image or the rows of a table with a trained model");
    command->add_option("model", options.file, "Weights of a run (--weights) or a checkpoint")->required();
    command->add_option("input", options.picture, "An image of any size, or a table with the model's columns")
        ->required();
    command->add_flag("--as-it-is", options.asItIs,
                      "Do not invert an image whose background is the opposite of the training images'");
    command->add_option("--settings", options.settings,
                        "Settings of its run, for weights that don't say which model they hold");
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addReconstruct(CLI::App& app, ReconstructOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand(
        "reconstruct", "Draw the picture that a curious server makes of a client's first update");
    addSettings(*command, options.settings);
    command
        ->add_option("--client", options.client,
                     "Number of the client, or of the worker where there are none")
        ->capture_default_str();
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addLesson(CLI::App& app, LessonOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("lesson", "Work on lessons of your own");
    command->require_subcommand(1);
    CLI::App* check = command->add_subcommand("check", "Name the lines of a lesson that are wrong");
    check->add_option("file", options.file, "A .md file, as resources/lessons has them")->required();
    check->add_flag("--json", options.json, "Print JSON");
    check->callback([&] { chosen = options; });
}

void addPredict(CLI::App& app, PredictOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("predict", "Print what theory predicts for a run");
    addSettings(*command, options.settings);
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addSchedule(CLI::App& app, ScheduleOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand("schedule", "Play a pipeline schedule: bubble, cost, activations");
    CLI::Option* kind =
        command->add_option("--kind", options.kind,
                            "vanilla, gpipe, 1f1b, interleaved, zb_h1, zb_h2, pipedream or pipedream_2bw");
    CLI::Option* file = command->add_option("--file", options.file,
                                            "A schedule written by hand: a line a stage, F0 F1 BW0 BW1");
    file->excludes(kind);
    const auto count = [&](const char* name, int& value, int least, int most, const char* help) {
        return command->add_option(name, value, help)->check(CLI::Range(least, most))->capture_default_str();
    };
    file->excludes(count("--stages", options.stages, 1, 1024, "Stages of the pipeline"));
    file->excludes(count("--micro-batches", options.microBatches, 1, 65'536, "Micro-batches of a step"));
    file->excludes(count("--chunks", options.chunks, 1, 256,
                         "Model chunks a stage holds (interleaved; each 1/V of it)"));
    count("--steps", options.steps, 1, 1024, "Steps one after the other, without a barrier between");
    count("--frozen", options.frozen, 0, 262'143,
          "Parts of the model (one a stage and chunk) that don't learn, from the input on");
    command->add_flag("--recompute", options.recompute,
                      "Keep inputs only and compute forward again before backward");
    std::vector<CLI::Option*> even;
    const auto time = [&](const char* name, double& value, const char* help) {
        even.push_back(
            command->add_option(name, value, help)->check(CLI::Range(0.0, 1e12))->capture_default_str());
    };
    time("--forward", options.times.forward, "Forward pass of a micro-batch on a stage, in any unit");
    time("--backward-input", options.times.backwardInput, "Gradient of its inputs");
    time("--backward-weight", options.times.backwardWeight, "Gradient of its weights");
    time("--message", options.times.message, "A message from stage to stage");
    CLI::Option* times = command->add_option(
        "--times", options.timesFile,
        "A file with the times of each part, a line each: forward backward-input backward-weight [message]");
    for (CLI::Option* option : even) times->excludes(option);
    command->add_option("--svg", options.svg, "Draw it into this file");
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addMeasure(CLI::App& app, MeasureOptions& options, std::optional<Command>& chosen) {
    CLI::App* command =
        app.add_subcommand("measure", "Measure each layer of a run's model on one core of this computer");
    addSettings(*command, options.settings);
    command->add_option("--out", options.out,
                        "Write the settings with these times, for virtual time, to this file");
    command->add_flag("--json", options.json, "Print JSON");
    command->callback([&] { chosen = options; });
}

void addBench(CLI::App& app, BenchOptions& options, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand(
        "bench", "Measure this computer, always against a peer or a limit in the same run");
    command->require_subcommand(1);
    for (const Benchmark& benchmark : kBenchmarks) {
        CLI::App* one = command->add_subcommand(benchmark.name, benchmark.help);
        one->ignore_case()->ignore_underscore();
        if (one->get_name() == "allreduce") one->alias("all-reduce");  // the window's spelling
        one->add_flag("--json", options.json, "Print JSON");
        if (benchmark.over)
            one->add_option("--over", options.over, "What carries the messages, instead of threads")
                ->check(CLI::IsMember({benchmark.over}));
        one->callback([&] {
            options.name = benchmark.name;
            chosen = options;
        });
    }
}

void addEngine(CLI::App& app, std::optional<Command>& chosen) {
    CLI::App* command = app.add_subcommand(
        "engine", "Train for a window: commands on standard input, events on standard output");
    command->group("");  // hidden: the window starts it
    command->callback([&] { chosen = EngineOptions{}; });
}

}  // namespace

Parsed parseCommandLine(int argc, char** argv) {
    CLI::App app{"Rondo on the command line: trains with many workers, replays, predicts and measures."};
    app.set_version_flag("--version", "rondo-cli " RONDO_VERSION);
    app.require_subcommand(1);
    // CLI11 writes into these while it parses.
    RunOptions run;
    HostOptions host;
    WorkerOptions worker;
    WatchOptions watch;
    AnswerOptions answer;
    ReplayOptions replay;
    CompareOptions compare;
    ExportOptions exported;
    PredictOptions predict;
    ScheduleOptions schedule;
    MeasureOptions measure;
    BenchOptions bench;
    ExportModelOptions exportModel;
    ShrinkOptions shrink;
    AskOptions ask;
    ReconstructOptions reconstruct;
    LessonOptions lesson;
    std::optional<Command> chosen;
    addRun(app, run, chosen);
    addHost(app, host, chosen);
    addWorker(app, worker, chosen);
    addForkServer(app, chosen);
    addWatch(app, watch, chosen);
    addAnswer(app, answer, chosen);
    addReplay(app, replay, chosen);
    addCompare(app, compare, chosen);
    addExport(app, exported, exportModel, chosen);
    addShrink(app, shrink, chosen);
    addAsk(app, ask, chosen);
    addReconstruct(app, reconstruct, chosen);
    addLesson(app, lesson, chosen);
    addPredict(app, predict, chosen);
    addSchedule(app, schedule, chosen);
    addMeasure(app, measure, chosen);
    addBench(app, bench, chosen);
    addEngine(app, chosen);
    takeTypedNumbers(app);
    if (describesItself(app, argc, argv)) return {};
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        // This error doesn't name a mistyped command.
        if (const auto rest = app.remaining(true);
            dynamic_cast<const CLI::RequiredError*>(&error) && !rest.empty())
            std::fprintf(stderr, "rondo-cli: %s: no command or option\n", rest.front().c_str());
        return {{}, app.exit(error) == 0 ? kDone : kBadInput};
    }
    return {std::move(chosen)};
}

}  // namespace rondo::cli
