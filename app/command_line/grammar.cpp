// The grammar of all commands. CLI11 takes long to compile, so only this source and the desktop's grammar
// include it.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <deque>

#include "app/command_line/benchmarks.h"
#include "app/command_line/program.h"
#include "app/command_line/self_description.h"
#include "app/command_line/typed_options.h"
#include "engine/base/typed_input.h"
#include "engine/base/version.h"

namespace rondo::cli {

namespace {

constexpr const char* kOverview = R"(Features, with presets to try (rondo-cli run PRESET):
  Data parallelism (all-reduce)  welcome, simulated-ring-8
  Parameter server, gossip       server-async, gossip-ring
  Pipeline parallelism           pipeline-gpipe, pipeline-schedules
  Tensor parallelism             tensor-copy, hybrid-mesh
  Federated learning (FedAvg)    federated, rounds-or-epochs
  Gradient compression           top-k, dgc, power-sgd
  Byzantine-robust aggregation   byzantine-clients
  Differential privacy           differential-privacy
  Secure aggregation             secure-aggregation
  Inference serving              serve-batches, serve-model-parallel

Examples:
  rondo-cli run welcome --set workers=2 --weights model.safetensors
  rondo-cli quantize model.safetensors
  rondo-cli export model.safetensors --to onnx
  rondo-cli reconstruct gradient-inversion
  rondo-cli jobs busy-cluster --compare
  rondo-cli plan --model gpt3 --devices 1024 --batch 1536

Use rondo-cli COMMAND --help to list the options of a command.
)";

/// Declares commands and their options. An option belongs to the command that was declared last.
class Grammar {
  public:
    explicit Grammar(CLI::App& app) : app_(app) {}

    std::optional<Command> chosen;  ///< set by parsing

    /// Sets the heading under which --help lists the following commands. An empty one hides them.
    void section(const char* heading) { section_ = heading; }
    /// Declares a command that only holds subcommands, such as `bench`.
    CLI::App& family(const char* name, const char* help) {
        return *app_.add_subcommand(name, help)->group(section_)->require_subcommand(1);
    }
    /// Declares a command, and returns the options that parsing fills in.
    template <class Options>
    Options& command(const char* name, const char* help, CLI::App* family = nullptr) {
        Options& options = store<Options>();
        current_ =
            (family ? family : &app_)->add_subcommand(name, help)->group(family ? "Commands" : section_);
        current_->callback([this, &options] { chosen = options; });
        return options;
    }
    template <class Options>
    Options& store() {
        return std::get<Options>(stored_.emplace_back(Options{}));
    }
    CLI::App& current() { return *current_; }

    /// `usage`: the standard name, any aliases, and optionally a name for the value: "--out FILE".
    CLI::Option* option(const std::string& usage, auto& value, const char* help) {
        const std::size_t space = usage.find(' ');
        CLI::Option* added = current_->add_option(usage.substr(0, space), value, help);
        if (space != std::string::npos) added->type_name(usage.substr(space + 1));
        return added->allow_extra_args(false)->required(!usage.starts_with('-'));
    }
    CLI::Option* flag(const char* names, bool& value, const char* help) {
        return current_->add_flag(names, value, help);
    }
    void json(bool& value) { flag("--json", value, "Print the result as JSON"); }

  private:
    CLI::App& app_;
    CLI::App* current_ = nullptr;
    const char* section_ = "";
    std::deque<Command> stored_;  ///< a deque, because CLI11 keeps references to the elements
};

void addSettings(Grammar& cli, SettingsOptions& settings) {
    cli.option(std::string("settings ") + kPresetOrFile, settings.file,
               "The run's settings: a preset such as welcome, a JSON file, a dataset such as data.csv, or a "
               "report or recording to repeat");
    cli.option("--set PATH=VALUE", settings.assignments,
               "Override a setting, as in --set optimizer.learning_rate=0.05. Can be repeated");
}

void addOutputs(Grammar& cli, OutputOptions& output) {
    cli.option("--record FILE", output.record,
               "Record all events in a .rondo file, to replay or export later");
    cli.option("--report FILE", output.report, "Write the report to a JSON file");
    cli.option(
        "--weights FILE", output.weights,
        "Save the trained model as weights (.safetensors), ONNX (.onnx), TorchScript (.pt) or C source (.c)");
    cli.flag("--json", output.json, "Print the report as JSON");
    cli.flag("--quiet", output.quiet, "Do not show progress");
}

/// The options that `run` and `host` share.
void addOutputs(Grammar& cli, CheckpointOptions& checkpoints, OutputOptions& output) {
    cli.option("--checkpoint FILE", checkpoints.file,
               "Save a checkpoint (.safetensors) when the run ends, including after Ctrl-C");
    cli.option("--checkpoint-every", checkpoints.every,
               "Also overwrite the checkpoint at this interval, in steps")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{2'000'000'000}));
    cli.option("--resume FILE", checkpoints.resume,
               "Resume from a checkpoint. The model, data, seed and algorithm must be the same");
    addOutputs(cli, output);
}

void addRun(Grammar& cli) {
    auto& run =
        cli.command<RunOptions>("run", "Train a model or serve inference, on real or simulated workers");
    addSettings(cli, run.settings);
    cli.option("parts FILE", run.parts,
               "Further shards of the study in the first file, which are joined with it")
        ->required(false)
        ->allow_extra_args();
    cli.option("--sweep PATH=VALUES", run.sweep,
               "Run once for each value of a setting, as in batch=16,32 or seed=1..5. Repeat the option for "
               "a grid search. With the report of a study, the values extend it");
    cli.option("--shard K/N", run.shard,
               "Make only every Nth run of a sweep, beginning with run K, counted from 1");
    cli.flag("--answer", run.answer,
             "Answer the question of an example or demo: run each alternative of its first control, and "
             "compare them");
    cli.option("--seeds N", run.seeds,
               "With --answer or --fair, run each alternative with N consecutive seeds, and report the range "
               "of its results")
        ->check(CLI::Range(1, 100));
    cli.flag("--fair", run.fair,
             "Like --answer, but run each alternative at its best learning rate, with 4 to 10 seeds unless "
             "--seeds is given. With --sweep, the alternatives are the values of its first setting");
    cli.flag("--explain", run.explain,
             "Explain the test accuracy: compare the run with one worker, and simulate what closes the gap");
    cli.option("--csv FILE", run.csv, "Write the results of a sweep to a CSV file");
    addOutputs(cli, run.checkpoints, run.output);
    cli.current().option_defaults()->group("Running as one rank of a Gloo job (run_on=gloo)");
    cli.option("--rank", run.gloo.rank,
               "This process's rank; rank 0 coordinates the run and writes the report. Default: $RANK");
    cli.option("--world-size,--world", run.gloo.world,
               "The number of ranks, which must equal the workers setting. Default: $WORLD_SIZE");
    cli.option("--master HOST:PORT", run.gloo.master,
               "The address of rank 0. Default: $MASTER_ADDR:$MASTER_PORT");
    cli.option("--timeout,--within", run.gloo.within, "Seconds to wait for all ranks to join")
        ->check(CLI::Range(1, 86'400))
        ->capture_default_str();
    cli.current().footer(R"(All ranks of a Gloo job need the same settings. Launchers such as torchrun set
the environment variables. If no rank is given, Rondo starts the ranks itself.

Examples:
  rondo-cli run welcome --set run_on=simulated --set workers=8
  rondo-cli run byzantine-clients --answer
  rondo-cli run federated --sweep algorithm.local_epochs=1,5 --csv results.csv
  torchrun --nproc_per_node 4 --no_python rondo-cli run welcome --set run_on=gloo)");
}

void addBranch(Grammar& cli) {
    auto& branch = cli.command<BranchOptions>(
        "branch", "Continue a run from one of its steps with other settings, or without a worker");
    cli.option(std::string("run ") + kPresetOrFile, branch.settings.file,
               "The run to branch from: a .rondo recording, a JSON file or a preset");
    cli.option("--at STEP", branch.step,
               "The number of steps (rounds in federated learning) that the branch shares with the run")
        ->required()
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{2'000'000'000}));
    cli.option(
        "--set PATH=VALUE", branch.settings.assignments,
        "Change a setting from that step on, as in --set optimizer.learning_rate=0.01. Can be repeated");
    cli.option("--kill WORKER", branch.killed,
               "Continue without this worker, or client in federated learning. Can be repeated");
    addOutputs(cli, branch.output);
    cli.current().footer(
        "Example:\n  rondo-cli branch simulated-ring-8 --at 100 --kill 2 --record branch.rondo");
}

void addJobs(Grammar& cli) {
    auto& jobs = cli.command<JobsOptions>(
        "jobs", "Simulate many jobs on a shared cluster: scheduling, contention, migration and failures");
    cli.option(std::string("settings ") + kExampleOrFile, jobs.settings.file,
               "The cluster and its jobs: a JSON file, a job trace (CSV or the output of sacct), or an "
               "example such as busy-cluster");
    cli.option("--set PATH=VALUE", jobs.settings.assignments,
               "Override a setting, as in --set scheduler.kind=srtf. Can be repeated");
    cli.flag("--compare", jobs.compare, "Also simulate the other scheduling policies");
    cli.flag("--sweep-checkpoints", jobs.sweepCheckpoints,
             "Also simulate a range of checkpoint intervals, beside Young's and Daly's optimum");
    cli.option("--record FILE", jobs.output.record,
               "Record the simulation in a .rondo file, to replay or export later");
    cli.option("--report FILE", jobs.output.report, "Write the report to a JSON file");
    cli.option("--weights FOLDER", jobs.output.weights,
               "Save the weights of the jobs that train, as job-0.safetensors and so on");
    cli.flag("--json", jobs.output.json, "Print the report as JSON");
    cli.flag("--quiet", jobs.output.quiet, "Do not show progress");
    cli.current().footer(R"(Examples:
  rondo-cli jobs busy-cluster --compare
  rondo-cli jobs trace.csv --set cluster.machines=8 --set trace.duration=run_time
  rondo-cli jobs shared-link --set jobs.1.arrival_seconds=0.08
  rondo-cli jobs checkpoint-interval --sweep-checkpoints)");
}

void addPlan(Grammar& cli) {
    auto& plan = cli.command<PlanOptions>(
        "plan", "Estimate how to train a large model on a GPU cluster, and list the fastest plans");
    const auto heading = [&](const char* text) { cli.current().option_defaults()->group(text); };
    cli.option("--top", plan.top, "List this many plans in a table. With --json, all are listed by default")
        ->check(CLI::Range(1, 1'000'000));
    cli.option("--save FILE", plan.save,
               "Write the first plan's settings to a JSON file, for rondo-cli run or the window");
    cli.option("--tokens COUNT", plan.tokens,
               "The token budget, such as 300B or 1.4e12, for the days and GPU-hours of each plan");
    cli.option("--price", plan.price, "With --tokens: the price of one GPU-hour, in any currency");
    cli.flag("--measurements", plan.measurements,
             "Compare the estimates with the published measurements instead");
    cli.json(plan.json);

    heading("Model");
    CLI::Option* model =
        cli.option("--model NAME|FILE", plan.model,
                   "A name such as gpt2, llama3-70b, mixtral-8x7b or deepseek-v3, or a Hugging Face "
                   "config.json. The options below change its shape");
    cli.option("--family NAME", plan.family, "Without --model: gpt or llama. Default: gpt")->excludes(model);
    const auto size = [&](const char* name, std::optional<std::int64_t>& value, const char* help) {
        cli.option(name, value, help)->check(CLI::Range(1, 1 << 22));
    };
    size("--layers", plan.layers, "Transformer layers (L)");
    size("--width", plan.width, "Hidden size (h)");
    size("--heads", plan.heads, "Attention heads");
    size("--kv-heads", plan.kvHeads, "Key-value heads of a Llama. Default: the attention heads");
    size("--mlp-width", plan.mlpWidth, "Hidden size of the MLP. Default for a GPT: four times the width");
    size("--sequence", plan.sequence, "Tokens in a sequence (s). Default: the model's, or 2048");
    size("--vocabulary", plan.vocabulary,
         "Size of the vocabulary (V). Default: the model's, or that of GPT-2 or Llama 2");
    cli.flag("--tied-embeddings", plan.tiedEmbeddings,
             "A Llama's output layer shares its weights with the embedding");
    cli.option("--part KEY=VALUE", plan.parts,
               "Change a part of the model, with a key of model.kind decoder, as in --part head_size=128. "
               "Can be repeated");

    heading("Cluster");
    cli.option("--device NAME", plan.device,
               "The GPU: a100-80gb, a100-40gb, h100-80gb, h200, b200, l40s, a40, a6000, a10g, l4, t4, "
               "v100-32gb, v100-16gb, rtx5090, rtx4090 or rtx3090")
        ->capture_default_str();
    cli.option("--devices", plan.devices, "The number of GPUs")->capture_default_str();
    cli.option("--devices-per-machine", plan.devicesPerMachine, "GPUs that share a machine and its NVLink")
        ->capture_default_str();
    cli.option("--machine-gbit", plan.machineGbit,
               "A machine's total network bandwidth in Gbit/s. Default: what is usual for the GPU");
    cli.option("--tflops", plan.tflops, "Your own device: its dense 16-bit peak in TFLOP/s");
    cli.option("--memory-gb", plan.memoryGb, "Your own device: its memory in GB");
    cli.option("--memory-gb-per-s", plan.memoryGbPerS, "Your own device: its memory bandwidth in GB/s");
    cli.option(
        "--nvlink-gb-per-s", plan.nvlinkGbPerS,
        "Your own device: the bus bandwidth of an all-reduce within a machine, in GB/s; about 12 for PCIe");

    heading("Plan (omit any option from --tp to --recompute to let the planner choose it)");
    cli.option("--batch", plan.batch, "The global batch in sequences. Default: 8 per GPU");
    cli.option("--tp", plan.tensor, "Tensor-parallel degree (t)");
    cli.option("--cp", plan.context,
               "Context-parallel degree (c), for ring attention. It is searched above 8,192 tokens");
    cli.option("--ep", plan.expert, "Expert-parallel degree (e) of a mixture of experts");
    cli.option("--pp", plan.pipeline, "Pipeline stages (p)");
    cli.option("--micro-batch", plan.microBatch, "Sequences in a micro-batch (b)");
    cli.option("--chunks", plan.chunks,
               "Model chunks per stage (v); more than 1 gives the interleaved schedule");
    cli.option("--zero", plan.zero, "ZeRO stage, from 0 to 3");
    cli.option("--recompute NAME", plan.recompute, "Activation recomputation: none, selective or full");
    cli.option("--sequence-parallel on|off", plan.sequenceParallel,
               "Sequence parallelism. Default: on, except for a GPT larger than GPT-2 that fits with full "
               "recomputation alone");
    cli.option("--flash-attention on|off", plan.flashAttention,
               "FlashAttention. Default: on, except for a GPT larger than GPT-2");
    cli.option("--shard-group", plan.shardGroup,
               "Hybrid sharding (HSDP): the replicas over which ZeRO shards. Default: all");
    cli.option(
        "--framework NAME", plan.framework,
        "pytorch, or megatron for fused kernels. Default: megatron for model parallelism without FSDP");
    cli.option("--overlap-gradients on|off", plan.overlapGradients,
               "Reduce the gradients during the backward pass. Default: on in PyTorch");
    cli.option("--imbalance", plan.imbalance,
               "The tokens of the busiest expert rank, as a multiple of the mean. Default: 1");
    CLI::Option* gradientBits = cli.option(
        "--gradient-bits 16|32", plan.gradientBits,
        "Bits in which the gradients are accumulated and reduced. Default: 32 in Megatron-LM, 16 in PyTorch");
    cli.flag("--fp32-gradients", plan.fp32Gradients, "The same as --gradient-bits 32")
        ->excludes(gradientBits);
    cli.flag("--keep-gathered", plan.keepGathered,
             "With ZeRO stage 3, keep the gathered parameters until the backward pass");

    heading("Saving memory");
    cli.option("--lora RANK", plan.lora,
               "Fine-tune with LoRA adapters of this rank. Default: train all parameters");
    cli.option("--lora-targets attention|all", plan.loraTargets,
               "Adapt the query and value projections, or all linear layers. Default: attention");
    cli.option("--weight-bits 4|8|16", plan.weightBits, "Bits of the frozen weights with LoRA; 4 is QLoRA")
        ->capture_default_str();
    cli.option("--optimizer-bits 8|32", plan.optimizerBits, "Bits of Adam's moments")->capture_default_str();
    cli.flag("--offload", plan.offload, "Offload the optimiser to the CPU");
    cli.current().footer(
        "Example:\n  rondo-cli plan --model llama3-70b --device h100-80gb --devices 512 --batch 512");
}

void addSchedule(Grammar& cli) {
    auto& schedule = cli.command<ScheduleOptions>(
        "schedule",
        "Simulate a pipeline schedule (GPipe, 1F1B, zero bubble) and report its bubble and peak activations");
    CLI::Option* kind = cli.option("--kind NAME", schedule.kind,
                                   "The schedule: vanilla, gpipe, 1f1b, interleaved, zb_h1, zb_h2, zb_v, "
                                   "dualpipe_v, pipedream or pipedream_2bw");
    CLI::Option* file = cli.option("--file FILE", schedule.file,
                                   "Read a custom schedule: a CSV file in PyTorch's format, or one line per "
                                   "stage, such as F0 F1 BW0 BW1. "
                                   "Replaces --kind, --stages, --micro-batches and --chunks");
    file->excludes(kind);
    const auto count = [&](const char* name, int& value, int min, int max, const char* help) {
        return cli.option(name, value, help)->check(CLI::Range(min, max))->capture_default_str();
    };
    file->excludes(count("--stages", schedule.stages, 1, 1024, "Pipeline stages (p)"));
    file->excludes(count("--micro-batches", schedule.microBatches, 1, 65'536, "Micro-batches per step (m)"));
    file->excludes(count("--chunks", schedule.chunks, 1, 256, "Model chunks per stage (v), for interleaved"));
    count("--steps", schedule.steps, 1, 1024, "Steps to simulate, with no barrier between them");
    count("--frozen", schedule.frozen, 0, 262'143, "Frozen model chunks, counted from the input");
    cli.flag("--recompute", schedule.recompute,
             "Activation recomputation: keep only each stage's input, and repeat the forward pass before the "
             "backward pass");
    CLI::Option* times = cli.option("--times FILE", schedule.timesFile,
                                    "Read the four times below from a file instead, in that order, with one "
                                    "line per model chunk. The message time is optional");
    const auto time = [&](const char* name, double& value, const char* help) {
        times->excludes(cli.option(name, value, help)->check(CLI::Range(0.0, 1e12))->capture_default_str());
    };
    time("--forward", schedule.times.forward,
         "Time of the forward pass (F) for one micro-batch on one stage, in any unit");
    time("--backward-input", schedule.times.backwardInput, "Time to compute the input gradients (B)");
    time("--backward-weight", schedule.times.backwardWeight, "Time to compute the weight gradients (W)");
    time("--message", schedule.times.message, "Time to send a message between two stages");
    cli.option("--svg FILE", schedule.svg, "Draw the schedule in an SVG file");
    cli.option("--csv FILE", schedule.csv, "Write the order of one step to a CSV file in PyTorch's format");
    cli.json(schedule.json);
    cli.current().footer(
        R"(Examples:
  rondo-cli schedule --kind 1f1b --stages 4 --micro-batches 8 --svg 1f1b.svg
  rondo-cli schedule --kind zb_v --stages 4 --micro-batches 8 --csv zb_v.csv
  rondo-cli schedule --file zb_v.csv)");
}

void addOutputs(Grammar& cli, OutsideOutput& output) {
    cli.option("--record FILE", output.record,
               "Record all events in a .rondo file, to open in the window or export");
    cli.json(output.json);
    cli.flag("--quiet", output.quiet, "Do not show progress");
    cli.current().add_flag("--for-window", output.forWindow)->group("");
}

void addPython(Grammar& cli, std::string& python) {
    cli.option(
        "--python FILE", python,
        "The Python to use. Default: $RONDO_PYTHON, or the first python3 on the PATH that has PyTorch");
}

void addExercises(Grammar& cli) {
    using Action = ExerciseOptions::Action;
    CLI::App& family = cli.family("exercise", "Solve or grade programming exercises on torch.distributed");
    cli.json(cli.command<ExerciseOptions>("list", "List the built-in exercises", &family).output.json);
    const auto add = [&](Action action, const char* name, const char* help, const char* path,
                         const char* pathHelp) -> ExerciseOptions& {
        auto& options = cli.command<ExerciseOptions>(name, help, &family);
        options.action = action;
        cli.option("exercise NAME", options.name, "A built-in exercise, or the folder of your own");
        cli.option(path, action == Action::Export ? options.out : options.path, pathHelp);
        if (action == Action::Start) return options;
        if (action != Action::Export) addPython(cli, options.python);
        cli.option("--time-limit", options.timeLimit, "Wall-clock seconds for each world size")
            ->check(CLI::Range(0.1, 86'400.0))
            ->capture_default_str();
        cli.option("--memory-limit", options.memoryLimitGb, "GB that each rank may allocate")
            ->check(CLI::Range(0.25, 1000.0))
            ->capture_default_str();
        return options;
    };
    cli.json(
        add(Action::Start, "start", "Write an exercise's starter file", "folder FOLDER", "Where to write it")
            .output.json);
    addOutputs(cli, add(Action::Check, "check", "Check a solution's values, bytes, rounds and time",
                        "file FILE", "The solution")
                        .output);
    auto& grade =
        add(Action::Grade, "grade", "Grade a class's submissions as CSV, each in a sandbox", "folder FOLDER",
            "A folder or zip archive with a script, notebook, archive or subfolder for each student");
    cli.option("--csv FILE", grade.csv, "Write the grades to this file instead of standard output");
    cli.flag("--no-sandbox", grade.noSandbox,
             "Run the submissions with your rights, so that they can read and change your files");
    const auto addPoints = [&](ExerciseOptions& options) {
        cli.option("--points", options.points, "The score of a solution that meets every target")
            ->check(CLI::Range(0.01, 100'000.0))
            ->capture_default_str();
    };
    addPoints(grade);
    cli.json(grade.output.json);
    auto& homework =
        add(Action::Export, "export", "Write an exercise as a Jupyter notebook or a Gradescope autograder",
            "--out FILE", "The .ipynb or .zip file. By default, it is named after the exercise");
    cli.option("--to", homework.to, "What to write")
        ->required()
        ->transform(CLI::IsMember({"notebook", "gradescope"}, CLI::ignore_case));
    cli.option("--wheel FILE|URL", homework.wheel, "Where it gets Rondo's wheel")->required();
    addPoints(homework);
    cli.json(homework.output.json);
}

void addOwnCode(Grammar& cli) {
    cli.section("Your own PyTorch code");
    auto& launch =
        cli.command<LaunchOptions>("launch", "Run a torchrun or mpi4py script on the simulated cluster");
    cli.option("script FILE", launch.script,
               "A Python script or notebook that uses torch.distributed or mpi4py");
    cli.option("--workers,--nproc-per-node,--nproc_per_node", launch.workers, "The number of ranks")
        ->capture_default_str()
        ->each([&launch](const std::string&) { launch.hasWorkers = true; });
    cli.option("--set PATH=VALUE", launch.assignments,
               "Change the cluster, as in --set cluster.link.gbit_per_s=10. Can be repeated");
    cli.flag("--real", launch.real, "Run it for real on this computer, under torchrun, and watch it");
    cli.option("--like FILE", launch.like,
               "Simulate it with the speed, bandwidth and world size in this recording of a watched run");
    addPython(cli, launch.python);
    addOutputs(cli, launch.output);
    cli.current().footer(R"(Everything after -- goes to the script:
  rondo-cli launch train.py --workers 8 -- --epochs 1)");
    addExercises(cli);

    auto& trace = cli.command<ProfilerTraceOptions>(
        "trace", "Find the straggler or bottleneck in torch.profiler traces");
    cli.option("paths FILE", trace.paths,
               "Traces (.json or .json.gz), folders of them, or the folder of a watched job")
        ->allow_extra_args();
    cli.option("--what-if CHANGE", trace.whatIf,
               "Estimate the step time with no_straggler, no_loading, no_transfers, no_cpu_overhead, "
               "overlap, bandwidth=FACTOR, "
               "speed=FACTOR or loading=FACTOR. Can be repeated. --record then records the estimate");
    addOutputs(cli, trace.output);

    auto& follow = cli.command<FollowOptions>(
        "follow", "Watch a real PyTorch job live, and explain a straggler or a hang");
    cli.option(
           "folder FOLDER", follow.folder,
           "The folder into which rondo_watch.py records the job, or - for the output of its send command")
        ->required(false);
    cli.flag("--watcher", follow.printsWatcher, "Only print rondo_watch.py, to copy it to a cluster");
    addOutputs(cli, follow.output);
    cli.current().footer(R"(It ends when the job has ended or is deadlocked. Ctrl-C leaves the job running.
  python3 rondo_watch.py run records torchrun --nproc_per_node 4 train.py &
  rondo-cli follow records
  ssh HOST python3 rondo_watch.py send records | rondo-cli follow -)");
}

void addExperiments(Grammar& cli) {
    cli.section("Experiments");
    addRun(cli);
    addBranch(cli);
    addJobs(cli);

    auto& predict = cli.command<PredictOptions>(
        "predict", "Estimate a run's time and traffic from theory, without running it");
    addSettings(cli, predict.settings);
    cli.json(predict.json);

    addPlan(cli);
    addSchedule(cli);

    auto& profile =
        cli.command<ProfileOptions>("profile", "Time each layer's forward and backward pass on one CPU core");
    cli.current().alias("measure");
    addSettings(cli, profile.settings);
    cli.option("--out FILE", profile.out, "Write settings that simulate the run with the measured times");
    cli.json(profile.json);

    auto& reconstruct = cli.command<ReconstructOptions>(
        "reconstruct", "Gradient inversion: reconstruct a training image from a client's first update");
    addSettings(cli, reconstruct.settings);
    cli.option("--client", reconstruct.client,
               "The client to attack, or the worker if the run has no clients")
        ->capture_default_str();
    cli.json(reconstruct.json);
}

constexpr const char* kModelSettingsHelp =
    "The run's settings, for weights that do not describe their model and data";

/// Rejects the options that do not apply to the format, and chooses between recording and model export.
Command exportCommandOf(const ExportOptions& recording, ExportModelOptions model) {
    const auto requireFormat = [&](bool given, const char* option, const std::vector<std::string>& formats) {
        if (given &&
            std::ranges::none_of(formats, [&](const auto& name) { return sameName(recording.to, name); }))
            throw CLI::ValidationError(option,
                                       "this option needs --to " + CLI::detail::join(formats, " or "));
    };
    const std::vector<std::string> modelFormats{"onnx", "torch", "c", "safetensors"};
    requireFormat(model.rawInputs.value_or(false), "--inputs raw", {"onnx", "torch", "c"});
    requireFormat(model.bits.has_value(), "--bits", {"c", "safetensors"});
    requireFormat(!model.data.empty(), "--data", {"c"});
    requireFormat(!model.settings.empty(), "--settings", modelFormats);
    requireFormat(!recording.table.empty(), "--table", {"csv"});
    requireFormat(!recording.score.empty(), "--score", {"latex", "markdown"});
    requireFormat(!recording.parts.empty(), "a second file", {"csv", "svg", "latex", "markdown"});
    requireFormat(!recording.steps.empty(), "--steps", {"svg"});
    for (const std::string& format : modelFormats)
        if (sameName(recording.to, format)) model.to = format;
    if (recording.out == "-" && !model.to.empty() && model.to != "c")
        throw CLI::ValidationError("--out", model.to + " cannot be written to standard output; name a file");
    if (recording.out == "-" && recording.json)
        throw CLI::ValidationError("--json",
                                   "this option needs standard output for itself; name a file with --out");
    if (model.to.empty()) return recording;
    model.file = recording.file;
    model.out = recording.out;
    model.json = recording.json;
    return model;
}

void addExport(Grammar& cli) {
    auto& options = cli.command<ExportOptions>(
        "export",
        "Export a model to ONNX, TorchScript, C or safetensors, a "
        "recording to Perfetto, TensorBoard, CSV or SVG, or a study to CSV, SVG, LaTeX or Markdown");
    auto& model = cli.store<ExportModelOptions>();
    cli.option(
        "file FILE", options.file,
        "Weights, a checkpoint, a .rondo recording, or the report of a sweep or run. A damaged recording is "
        "exported up to the damage");
    cli.option("parts FILE", options.parts,
               "Further shards of the study in the first file, which are joined with it")
        ->required(false)
        ->allow_extra_args();
    cli.option(
           "--to FORMAT", options.to,
           "For a model: onnx, torch (TorchScript), c (a quantised model as one C file) or safetensors. For "
           "a recording: perfetto (a trace of all ranks), tensorboard, csv or svg (curves and timeline). "
           "For a report: csv, svg (curves with bands), latex or markdown (a table of one score)")
        ->required();
    cli.option("--out PATH", options.out,
               "The output file, or folder for tensorboard. For c and for recordings, - means standard "
               "output. Default: a new file in the current folder, named after the input");
    cli.json(options.json);
    cli.current().option_defaults()->group("Options for models");
    cli.option("--bits", model.bits,
               "Bits per weight: 8 (default) or 4 for c, and 32 (default) or 16 for safetensors");
    cli.current()
        .add_option_function<std::string>(
            "--inputs", [&model](const std::string& inputs) { model.rawInputs = inputs == "raw"; },
            "With raw, an onnx, torch or c export includes the preprocessing. Default: raw, but preprocessed "
            "for c")
        ->check(CLI::IsMember({"raw", "preprocessed"}));
    cli.option("--settings FILE", model.settings, kModelSettingsHelp);
    cli.option("--data PATH", model.data,
               "For c: the training data, needed to calibrate a checkpoint, if it is not beside the model");
    cli.current().option_defaults()->group("Options for recordings");
    cli.option("--table NAME", options.table,
               "For csv: curve (metrics by step; the default), spans (each rank's timeline) or links "
               "(traffic between ranks). For a shared cluster: jobs (the default) or spans. For a "
               "sweep: curve (each run; the default), bands (their mean and standard deviation) or summary");
    cli.option("--steps RANGE", options.steps,
               "For svg: the steps to draw in the timeline, such as 3..5. Default: three early steps");
    cli.option("--score NAME", options.score,
               "For latex and markdown: the metric in the table, such as test_loss. Default: the test score");
    cli.current().callback([&] { cli.chosen = exportCommandOf(options, model); });
}

void addModelsAndRecordings(Grammar& cli) {
    cli.section("Trained models and recordings");
    constexpr const char* kModelHelp = "Weights saved with run --weights, or a checkpoint";

    auto& infer = cli.command<InferOptions>("infer", "Run inference on an image or on the rows of a table");
    cli.current().alias("ask");
    cli.option("model FILE", infer.file, kModelHelp);
    cli.option("input FILE", infer.input, "An image of any size, or a table with the model's columns");
    cli.flag("--no-invert,--as-it-is", infer.noInvert,
             "Do not invert an image whose background is the opposite of the training images'");
    cli.option("--settings FILE", infer.settings, kModelSettingsHelp);
    cli.json(infer.json);

    auto& quantize = cli.command<QuantizeOptions>(
        "quantize",
        "Evaluate post-training quantisation: accuracy, size and per-layer error in fp16, int8 and int4");
    cli.current().alias("shrink");
    cli.option("model FILE", quantize.file, kModelHelp);
    cli.option("--settings FILE", quantize.settings, kModelSettingsHelp);
    cli.option("--data PATH", quantize.data,
               "The run's dataset, if it is neither beside the model nor in the current folder");
    cli.json(quantize.json);
    cli.current().footer("To save the quantised model, use export --to c or --to safetensors --bits 16.");

    addExport(cli);

    auto& replay = cli.command<ReplayOptions>(
        "replay", "Summarise a recording. Exits with 2 if it is truncated or damaged");
    cli.option("recording FILE", replay.file, "A .rondo file, as written by run --record or jobs --record");
    cli.flag("--json", replay.json, "Print the run's final report as JSON");

    auto& compare =
        cli.command<CompareOptions>("compare",
                                    "Compare the settings and metrics of two or more runs, and "
                                    "find the first step at which they diverge, or summarise sweeps");
    cli.option("files FILE", compare.files, "Recordings (.rondo) and JSON reports, or the reports of sweeps")
        ->allow_extra_args();
    cli.json(compare.json);
}

/// The options that `worker`, `watch` and `answer` share.
void addJoining(Grammar& cli, auto& options, const char* nameHelp) {
    cli.option("--join URL", options.join, "The host's address, such as wss://192.168.1.20:7077")->required();
    cli.option("--code CODE", options.code,
               "The join code that the host shows, such as K7M-Q2X-ABCDE-FGHJK. Use - to read it from "
               "standard input, "
               "which hides it from other users of this computer")
        ->required();
    cli.option("--fingerprint HEX|FILE", options.fingerprint, kFingerprintHelp);
    cli.flag("--plain", options.plain, kPlainHelp);
    cli.option("--name NAME", options.name, nameHelp);
    cli.flag("--json", options.parent.json, "Print the status as JSON lines on standard error");
    cli.flag("--leave-on-eof", options.parent.leaveOnEof, "Leave the class when standard input is closed");
}

void addClasses(Grammar& cli) {
    cli.section("Classes (several machines)");
    auto& host =
        cli.command<HostOptions>("host", "Wait for workers on other machines to join, then start a run");
    addSettings(cli, host.settings);
    cli.option("--listen ADDRESS:PORT", host.listen, "The address to listen on; :PORT means all interfaces")
        ->capture_default_str();
    cli.option("--code CODE", host.code,
               "The six-character join code, or - to read it from standard input. Default: a new code, or "
               "the previous one if a class at this address was interrupted");
    CLI::Option* secure =
        cli.flag("--secure", host.secure,
                 "Serve the page for browsers over HTTPS too. Browsers then warn about its certificate");
    CLI::Option* fingerprint =
        cli.option("--fingerprint FILE", host.fingerprint,
                   "Write the certificate's fingerprint to a file for the machines that join");
    cli.flag("--plain", host.plain,
             "Encrypt nothing, and use one code for workers and browsers. Anyone on the network can then "
             "read the samples")
        ->excludes(secure, fingerprint);
    CLI::Option* noBrowsers =
        cli.flag("--no-browsers", host.noBrowsers,
                 "Don't serve the web page on which phones and laptops can watch the run");
    CLI::Option* phones = cli.flag("--phones", host.phones,
                                   "Invite browsers to draw digits and train as the clients, as in: "
                                   "rondo-cli host phones --phones")
                              ->excludes(noBrowsers);
    cli.option("--min-phones N", host.minPhones,
               "Start when this many phones are ready. Default: 1, or 0 with --fill")
        ->check(CLI::Range(0, 1024))
        ->needs(phones);
    cli.flag("--fill", host.fill, "Let simulated clients take the seats that no phone has")->needs(phones);
    cli.option("--round-seconds SECONDS", host.roundSeconds,
               "The shortest time of a round with phones. Default: 1")
        ->check(CLI::Range(0.0, 600.0))
        ->needs(phones);
    cli.option("--deadline-seconds SECONDS", host.deadlineSeconds,
               "How long a round waits for a phone's update. Default: 3")
        ->check(CLI::Range(0.01, 600.0))
        ->needs(phones);
    CLI::Option* hosts = cli.option("--hosts FILE", host.hosts,
                                    "Start workers over SSH on the machines in this file: names, user@host, "
                                    "ranges such as pc[01-20], and slots=N")
                             ->excludes(phones);
    cli.option("--ssh COMMAND", host.ssh, "The SSH command for --hosts, such as \"ssh -F config\"")
        ->capture_default_str()
        ->needs(hosts);
    cli.option(
           "--start-without-slow SECONDS", host.startWithoutAfter,
           "Start without the last few machines if they need this much longer than the others to download "
           "the data. They join later")
        ->check(CLI::Range(0.0, 86400.0))
        ->excludes(phones);
    cli.option(
           "--wait-for-machines SECONDS", host.waitSeconds,
           "How long to wait for a machine that the run cannot continue without. Default: 600, or 60 if no "
           "worker is left")
        ->check(CLI::Range(1, 86400))
        ->excludes(phones);
    cli.option("--save-simulation FILE", host.simulation,
               "Write settings that simulate this run on the measured links and speeds")
        ->excludes(phones);
    addOutputs(cli, host.checkpoints, host.output);

    auto& worker = cli.command<WorkerOptions>("worker", "Join a class as a worker");
    addJoining(cli, worker, "This worker's name in the class. Default: the computer's hostname");
    cli.option("--data PATH", worker.data,
               "Private training data, in the format of the host's, for this machine's clients in federated "
               "learning. The data "
               "never leaves the machine");
    cli.flag("--gpu", worker.gpu,
             "Offer this machine's GPU to the class. It needs the GPU trainer that app/run --gpu builds");
    cli.flag(
        "--relay", worker.relay,
        "Send all messages through the host, for networks that block direct connections between workers");
    cli.flag("--no-reconnect,--once", worker.once, "Exit instead of reconnecting if the connection is lost");
    cli.flag("--wait", worker.wait,
             "Wait for the host to start, and stay for later classes with the same code")
        ->excludes("--no-reconnect");
    cli.option("--port N", worker.port,
               "The port on which other workers connect to this one, for a firewall. Default: the class's "
               "port, or any free one")
        ->check(CLI::Range(0, 65535))
        ->excludes("--relay");
    cli.option("--tunnel PORT", worker.tunnelledPort,
               "The address of --join is a tunnel to a class on this port. Workers still connect directly")
        ->check(CLI::Range(1, 65535))
        ->excludes("--relay");
    cli.option("--give-up SECONDS", worker.giveUpSeconds,
               "Exit once the host has been out of reach for this long")
        ->check(CLI::Range(1, 1000000));
    cli.flag("--quiet", worker.quiet, "Do not print status messages");

    auto& watch = cli.command<WatchOptions>(
        "watch", "Watch the runs of a class without training. For a PyTorch job, use follow");
    addJoining(cli, watch, "This viewer's name in the class");
    cli.option("--record FILE", watch.record, "Record all received events in a .rondo file");
    cli.flag("--stream", watch.stream, "Write the events to standard output, in the .rondo format");
    cli.flag("--quiet", watch.quiet, "Do not show progress");

    auto& answer =
        cli.command<AnswerOptions>("answer", "Answer the questions that a class's host asks in a lesson");
    addJoining(cli, answer,
               "Your name, which is sent only if a question asks for it. Default: the computer's hostname");
}

void addTools(Grammar& cli) {
    cli.section("Tools");
    CLI::App& lessons =
        cli.family("lesson", "Check your own lessons, and grade the answers that students hand in");
    auto& lesson = cli.command<LessonOptions>("check", "Check a lesson file and list its errors", &lessons);
    cli.option("file FILE", lesson.file, "A lesson in Markdown (.md), or a built-in one such as ring");
    cli.flag("--run", lesson.run,
             "Also make the lesson's runs, check its claims and print its text with their numbers");
    cli.option("--seed", lesson.seed, "With --run, use this seed for every run")->needs("--run");
    cli.option("--keep FOLDER", lesson.keep,
               "With --run, keep the reports and recordings in this folder, and reuse those that are there")
        ->needs("--run");
    cli.json(lesson.json);
    auto& grade = cli.command<LessonGradeOptions>(
        "grade", "Turn students' answers files into a gradebook, and list common misconceptions", &lessons);
    cli.option("folder FOLDER", grade.folder, "A folder or zip archive with the answers files");
    cli.option("--lesson NAME|FILE", grade.lessons,
               "Grade only this lesson, which may be your own file. Can be repeated");
    cli.option("--csv FILE", grade.csv, "Write the gradebook to this file instead of standard output");
    cli.json(grade.json);

    CLI::App& benchmarks =
        cli.family("bench", "Benchmark this computer against baselines measured in the same run");
    for (const Benchmark& benchmark : kBenchmarks) {
        auto& bench = cli.command<BenchOptions>(benchmark.name, benchmark.help, &benchmarks);
        bench.name = benchmark.name;
        cli.current().ignore_case()->ignore_underscore();
        if (benchmark.alias) cli.current().alias(benchmark.alias);
        if (benchmark.over)
            cli.option("--transport,--over", bench.over, "Use this transport instead of threads")
                ->check(CLI::IsMember({benchmark.over}));
        cli.json(bench.json);
    }

    cli.section("");  // Rondo starts these itself
    auto& launcher =
        cli.command<StartWorkersOptions>("start-workers", "Start workers over SSH for the desktop");
    cli.option("--join URL", launcher.addresses, "An address of the host. Can be repeated")->required();
    cli.command<ForkServerOptions>("fork-server", "Fork a worker for each name on standard input");
    cli.command<EngineOptions>("engine", "Train for the desktop: reads commands and writes events");
    cli.command<RunnerOptions>("runner",
                               "Make sets of runs for the desktop: reads orders and writes reports");
}

}  // namespace

Parsed parseCommandLine(int argc, char** argv) {
    CLI::App app{"Train, simulate and inspect distributed machine learning", "rondo-cli"};
    useWrappedHelp(app);
    app.set_version_flag("--version", "rondo-cli " + programVersion(), "Print the version and exit");
    app.require_subcommand(1);
    Grammar cli(app);
    addExperiments(cli);
    addOwnCode(cli);
    addModelsAndRecordings(cli);
    addClasses(cli);
    addTools(cli);
    app.footer(std::string(kOverview) + kManualPointer);  // last, or the commands would inherit it
    takeTypedNumbers(app);
    if (describesItself(app, argc, argv)) return {};
    // A script's arguments bypass CLI11, which would split those that look like lists.
    char** const end = argv + argc;
    const bool launches = argc > 1 && std::string_view(argv[1]) == "launch";
    char** const dashes = launches ? std::find(argv, end, std::string_view("--")) : end;
    try {
        app.parse(static_cast<int>(dashes - argv), argv);
        if (dashes != end) std::get<LaunchOptions>(cli.chosen.value()).arguments.assign(dashes + 1, end);
    } catch (const CLI::ParseError& error) {
        // This error doesn't name a mistyped command.
        if (const auto rest = app.remaining(true);
            dynamic_cast<const CLI::RequiredError*>(&error) && !rest.empty())
            std::fprintf(stderr, "rondo-cli: %s: unknown command or option\n", rest.front().c_str());
        if (app.exit(error) == 0) return {{}, kDone};
        if (launches && dynamic_cast<const CLI::ExtrasError*>(&error))
            std::fputs(
                "A script's own arguments go after two dashes: rondo-cli launch train.py -- --epochs 1\n",
                stderr);
        return {{}, kBadInput};
    }
    return {std::move(cli.chosen)};
}

}  // namespace rondo::cli
