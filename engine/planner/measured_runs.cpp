// Published measurements of training runs, with the plans that their authors describe.

#include "engine/base/format_text.h"
#include "engine/model/named_models.h"
#include "engine/planner/calibration.h"
#include "engine/planner/pytorch_runs.h"
#include "engine/planner/tuned_runs.h"

namespace rondo {

namespace {

struct PublishedShape {
    std::int64_t layers, width, heads;
};
struct PublishedPlan {
    std::int64_t devices, batch, tensor, pipeline, microBatch, chunks = 1;
};

constexpr PublishedShape kGpt3Shape{96, 12'288, 96}, kGpt530Shape{105, 20'480, 128},
    kGpt22Shape{48, 6144, 64};

/// A GPT on A100s with full recomputation and sequences of 2,048 tokens, as in most of the sources.
MeasuredRun publishedGpt(const char* source, const PublishedShape& shape, std::int64_t vocabulary,
                         const PublishedPlan& plan, double seconds) {
    const LanguageModel model{gptParts(),      shape.layers, shape.width, shape.heads, shape.heads,
                              4 * shape.width, 2048,         vocabulary,  true};
    const double billions = static_cast<double>(model.parameters()) / 1e9;
    return {.source = source,
            .title = formatText("GPT {:.{}f}B", billions, billions < 10 ? 1 : 0),
            .request = {.model = model,
                        .devices = plan.devices,
                        .batch = plan.batch,
                        .tensor = plan.tensor,
                        .pipeline = plan.pipeline,
                        .microBatch = plan.microBatch,
                        .chunks = plan.chunks,
                        .zero = 0,
                        .recompute = Recomputation::Full},
            .seconds = seconds};
}

void addMegatronRuns(std::vector<MeasuredRun>& runs) {
    const auto add = [&](const char* source, const PublishedShape& shape, const PublishedPlan& plan,
                         double seconds) -> MeasuredRun& {
        MeasuredRun& run = runs.emplace_back(publishedGpt(source, shape, 51'200, plan, seconds));
        run.megatron = true;
        return run;
    };
    // This table gives neither b nor v, so both are assumed.
    const char* const table1 = "Narayanan et al. 2021, table 1";
    add(table1, {24, 2304, 24}, {32, 512, 1, 1, 1}, 3.53);
    add(table1, {36, 4096, 32}, {128, 512, 4, 1, 1}, 3.70);
    add(table1, {48, 8192, 64}, {512, 1536, 8, 2, 1, 2}, 14.45);
    add(table1, {80, 12'288, 96}, {1536, 2304, 8, 8, 1, 2}, 24.82);
    add(table1, kGpt530Shape, {2520, 2520, 8, 35, 1, 3}, 54.08);

    // This one gives TFLOP/s per GPU, which include the recomputed forward pass of the layers.
    const auto addByThroughput = [&](const PublishedPlan& plan, double tflops) -> MeasuredRun& {
        MeasuredRun& run = add("Narayanan et al. 2021, table 2", kGpt3Shape, plan, 0);
        const LanguageModel& model = run.request.model;
        const double flops = model.trainingFlops() + static_cast<double>(model.layers) * model.layerFlops();
        run.seconds =
            flops * static_cast<double>(plan.batch) / (static_cast<double>(plan.devices) * tflops * 1e12);
        return run;
    };
    for (const auto& [devices, tflops] : {std::pair{384, 153}, {768, 149}, {1536, 141}})
        addByThroughput({devices, 1536, 8, 12, 1}, tflops);
    for (const auto& [devices, tflops] : {std::pair{384, 144}, {768, 88}, {1536, 44}}) {
        MeasuredRun& run = addByThroughput({devices, 1536, 1, 1, 1536 / devices}, tflops);
        run.request.zero = 3;
        run.megatron = run.fitted = false;
        run.outdated = true;
    }

    const char* const table5 = "Korthikanti et al. 2022, table 5";
    add(table5, kGpt22Shape, {8, 4, 8, 1, 4}, 1.42);
    add(table5, kGpt22Shape, {8, 4, 8, 1, 4}, 1.10).request.recompute = Recomputation::Selective;
    add(table5, kGpt530Shape, {280, 280, 8, 35, 1, 3}, 49.05);
    add(table5, kGpt530Shape, {280, 280, 8, 35, 1, 3}, 37.83).request.recompute = Recomputation::Selective;
}

void addVtrainRuns(std::vector<MeasuredRun>& runs) {
    const auto add = [&](const PublishedShape& shape, const PublishedPlan& plan, double seconds) {
        runs.emplace_back(publishedGpt("Bang et al. 2024 (vTrain)", shape, 50'257, plan, seconds))
            .request.gpu.machineGbitPerS = 800;
    };
    constexpr PublishedShape kSmall{30, 3072, 32};
    add(kSmall, {64, 512, 1, 1, 8}, 3.567);
    add(kSmall, {64, 512, 2, 1, 8}, 3.975);
    add(kSmall, {64, 512, 4, 1, 8}, 4.634);
    add(kSmall, {64, 512, 8, 1, 8}, 5.178);
    add(kSmall, {64, 512, 16, 1, 8}, 10.894);
    add(kSmall, {64, 512, 1, 2, 8}, 5.046);
    add(kGpt3Shape, {512, 1536, 4, 16, 2}, 54.26);
    add(kGpt3Shape, {512, 1536, 8, 8, 2}, 55.11);
    add(kGpt3Shape, {512, 1536, 8, 32, 2}, 58.56);
    add(kGpt3Shape, {512, 1536, 4, 32, 6}, 66.63);
}

struct FsdpRow {
    GpuKind gpu;
    std::int64_t devices, sequence, microBatch, microBatches;
    Recomputation recompute;
    double tokensPerSecond;  ///< of each GPU
};

MeasuredRun fsdpRun(const char* source, std::string title, LanguageModel model, const FsdpRow& row) {
    model.sequence = row.sequence;
    const std::int64_t sequences = row.microBatch * row.microBatches;
    return {.source = source,
            .title = std::move(title) + ", " + std::to_string(row.sequence / 1024) + "k tokens",
            .request = {.model = model,
                        .gpu = {.kind = row.gpu},
                        .devices = row.devices,
                        .batch = row.devices * sequences,
                        .tensor = 1,
                        .pipeline = 1,
                        .microBatch = row.microBatch,
                        .chunks = 1,
                        .zero = 3,
                        .recompute = row.recompute,
                        .flashAttention = true},
            .seconds = static_cast<double>(sequences * row.sequence) / row.tokensPerSecond};
}

constexpr GpuKind kA100 = GpuKind::A100With80Gb, kH100 = GpuKind::H100With80Gb;

/// Their attention is older than FlashAttention-2 and half as fast, which decides the runs with long
/// sequences.
void addMptRuns(std::vector<MeasuredRun>& runs) {
    using enum Recomputation;
    const auto add = [&](const char* title, const PublishedShape& shape,
                         std::initializer_list<FsdpRow> rows) {
        const LanguageModel model =
            *languageModelOf(GptModel{shape.layers, shape.width, shape.heads, 2048, 50'368});
        for (const FsdpRow& row : rows) {
            MeasuredRun& run = runs.emplace_back(fsdpRun("MosaicML, MPT benchmarks", title, model, row));
            run.outdated = row.sequence > 2048;
            run.fitted = !run.outdated;
            run.request.framework = Framework::Megatron;  // like it, they have a fused cross-entropy
        }
    };
    add("MPT 7B", {32, 4096, 32},
        {{kA100, 8, 2048, 6, 2, None, 4641},
         {kA100, 8, 65'536, 1, 2, Full, 1013},
         {kH100, 128, 2048, 6, 1, None, 10'475},
         {kH100, 8, 65'536, 1, 2, Full, 1956}});
    add("MPT 30B", {48, 7168, 56}, {{kH100, 128, 2048, 8, 1, Full, 2199}});
    add("MPT 13B", {40, 5120, 40},
        {{kH100, 64, 2048, 2, 1, None, 4800},
         {kA100, 8, 32'768, 1, 3, Full, 1016},
         {kH100, 8, 32'768, 1, 3, Full, 1976}});
    add("MPT 70B", {80, 8192, 64},
        {{kH100, 32, 2048, 2, 16, Full, 882}, {kA100, 32, 2048, 2, 16, Full, 373}});
}

/// The source recomputes some of the layers. Its HFU shows that these are all layers of the 70B model, and
/// few of the 13B one. Its bandwidth is read as that of a machine.
void addIbmRuns(std::vector<MeasuredRun>& runs) {
    const auto add = [&](const char* name, const FsdpRow& row, bool fitted = true) -> PlanRequest& {
        const NamedModel& named = *findNamedModel(name);
        MeasuredRun& run =
            runs.emplace_back(fsdpRun("IBM, fms-fsdp", std::string(named.title), named.model, row));
        run.fitted = fitted;
        run.request.gpu.machineGbitPerS = row.gpu == kA100 ? 400 : 800;
        return run.request;
    };
    add("llama2-70b", {kA100, 128, 4096, 2, 1, Recomputation::Full, 410});
    add("llama2-13b", {kH100, 96, 4096, 2, 1, Recomputation::Selective, 4850});
    add("llama2-7b", {kA100, 128, 4096, 2, 1, Recomputation::None, 4550}).shardGroup = 8;
    add("llama2-7b", {kH100, 96, 4096, 2, 1, Recomputation::None, 9600}).shardGroup = 8;
    // The table that was measured without torch.compile.
    add("llama2-7b", {kA100, 128, 4096, 2, 1, Recomputation::None, 3760}, false).shardGroup = 8;
    add("llama2-13b", {kA100, 128, 4096, 1, 1, Recomputation::None, 1700}, false).shardGroup = 8;
    add("llama2-70b", {kA100, 128, 4096, 6, 1, Recomputation::Full, 380}, false);
}

/// 430 TFLOP/s per GPU mean 12.1 to 12.6 s, depending on how causal attention is counted. b and v are
/// assumed.
MeasuredRun llama3Run() {
    return {.source = "Llama 3 paper, table 4",
            .title = "Llama 3 405B",
            .request = {.model = findNamedModel("llama3-405b")->model,
                        .gpu = {.kind = GpuKind::H100With80Gb},
                        .devices = 8192,
                        .batch = 2048,
                        .tensor = 8,
                        .pipeline = 16,
                        .microBatch = 1,
                        .chunks = 8,
                        .zero = 3,
                        .recompute = Recomputation::None,
                        .gradientBits = 32},
            .seconds = 12.35};
}

}  // namespace

std::span<const MeasuredRun> measuredRuns() {
    static const std::vector<MeasuredRun> runs = [] {
        std::vector<MeasuredRun> all;
        addMegatronRuns(all);
        addVtrainRuns(all);
        addMptRuns(all);
        addIbmRuns(all);
        all.push_back(llama3Run());
        addTunedRuns(all);
        addPyTorchRuns(all);
        return all;
    }();
    return runs;
}

}  // namespace rondo
