#include "engine/planner/pytorch_runs.h"

#include <string>

#include "engine/base/quantity.h"
#include "engine/model/named_models.h"

namespace rondo {

namespace {

struct PyTorchRow {
    std::int64_t devices, sequence, batch, microBatch;
    double seconds;
    std::optional<double> peakGib = {};
};

/// Adds the runs of one source. Unless they are changed, they use full recomputation, and ZeRO-3 on several
/// GPUs.
struct PyTorchSource {
    std::vector<MeasuredRun>& runs;
    const char* name;
    GpuKind gpu = GpuKind::A100With80Gb;
    bool fitted = true;

    PlanRequest& add(const NamedModel& named, const PyTorchRow& row,
                     std::optional<std::int64_t> loraRank = {}) const {
        LanguageModel model = named.model;
        model.sequence = row.sequence;
        return runs
            .emplace_back(MeasuredRun{
                .source = name,
                .title = std::string(named.title) + ", " + groupedDigits(row.sequence) + " tokens",
                .request = {.model = model,
                            .gpu = {.kind = gpu},
                            .devices = row.devices,
                            .batch = row.batch,
                            .tensor = 1,
                            .pipeline = 1,
                            .microBatch = row.microBatch,
                            .chunks = 1,
                            .zero = row.devices > 1 ? 3 : 0,
                            .recompute = Recomputation::Full,
                            .framework = Framework::PyTorch,
                            .context = 1,
                            .expert = 1,
                            .loraRank = loraRank,
                            .loraTargets = loraRank ? LoraTargets::All : LoraTargets::Attention},
                .seconds = row.seconds,
                .fitted = fitted,
                .peakGib = row.peakGib})
            .request;
    }
};

NamedModel firstQwen(const char* title, std::int64_t layers, std::int64_t width, std::int64_t mlpWidth,
                     std::int64_t vocabulary) {
    return {{},
            title,
            {{.qkvBias = true}, layers, width, width / 128, width / 128, mlpWidth, 2048, vocabulary, false}};
}

void addQwenRuns(std::vector<MeasuredRun>& runs) {
    const PyTorchSource source{runs, "QwenLM, Qwen"};
    for (const PyTorchRow& row :
         {PyTorchRow{1, 1024, 8, 1, 2.2, 43.5}, {1, 4096, 8, 1, 2.8, 47.1}, {1, 8192, 8, 1, 5.6, 48.3}})
        source.add(firstQwen("Qwen 1.8B", 24, 2048, 5504, 151'936), row);
    for (const PyTorchRow& row :
         {PyTorchRow{1, 512, 8, 1, 1.5, 20.4}, {1, 2048, 8, 1, 5.2, 23.8}, {1, 8192, 8, 1, 21.3, 36.6}})
        source.add(firstQwen("Qwen 7B", 32, 4096, 11'008, 151'936), row, 64);
    for (const PyTorchRow& row :
         {PyTorchRow{1, 512, 8, 1, 2.4, 35.1}, {1, 2048, 8, 1, 8.4, 37.4}, {1, 8192, 8, 1, 36.0, 55.2}})
        source.add(firstQwen("Qwen 14B", 40, 5120, 13'696, 152'064), row, 64);
    for (const PyTorchRow& row : {PyTorchRow{4, 2048, 32, 1, 45.7, 57.2}, {4, 8192, 32, 1, 161.5, 72.3}})
        source.add(firstQwen("Qwen 72B", 80, 8192, 24'576, 152'064), row, 64);
}

/// The 3B model keeps Adam's state in 16 bits, which the planner does not offer, so its peak is not compared.
/// The throughput of the 70B model is read as that of all GPUs.
void addTorchtuneRuns(std::vector<MeasuredRun>& runs) {
    const PyTorchSource source{runs, "PyTorch, torchtune"};
    source.add({{}, "Llama 3.2 3B", {{}, 28, 3072, 24, 8, 8192, 4096, 128'256, true}}, {1, 4096, 2, 2, 1.158})
        .recompute = Recomputation::None;
    runs.back().partialRecomputation = true;
    source.add(*findNamedModel("llama3-70b"), {8, 2048, 16, 2, 9.371, 27.6}, 16);
}

/// It divides the sequences with Ulysses, which is planned as ring attention.
void addXtunerContextRuns(std::vector<MeasuredRun>& runs) {
    const PyTorchSource source{runs, "InternLM, XTuner"};
    const NamedModel &small = *findNamedModel("llama2-7b"), &large = *findNamedModel("llama2-70b");
    source.add(small, {8, 32'768, 8, 1, 14.667});
    source.add(small, {8, 131'072, 8, 1, 138.174}).context = 8;
    source.add(small, {8, 262'144, 8, 1, 485.362}).context = 8;
    source.add(small, {32, 1'048'576, 32, 1, 7848.623}).context = 16;
    source.add(large, {32, 32'768, 32, 1, 108.9}).context = 4;
    source.add(large, {32, 131'072, 32, 1, 905.819}).context = 8;
    source.add(large, {32, 262'144, 32, 1, 4108.84}).context = 16;
}

/// It is written in C. The larger model's micro-batch size is assumed.
void addLlmCRuns(std::vector<MeasuredRun>& runs) {
    const auto add = [&](GpuKind gpu, const char* name, const PyTorchRow& row) {
        PlanRequest& request = PyTorchSource{runs, "llm.c", gpu}.add(*findNamedModel(name), row);
        request.zero = 1;
        request.recompute = Recomputation::None;
        request.framework = Framework::Megatron;  // like it, they have fused kernels
        request.gradientBits = 16;
    };
    add(GpuKind::A100With80Gb, "gpt2", {8, 1024, 512, 64, 0.3});
    add(GpuKind::H100With80Gb, "gpt2-xl", {8, 1024, 1024, 16, 2.8});
}

/// The source does not say what it recomputes. The least that fits is assumed.
void addAutomodelLoraRuns(std::vector<MeasuredRun>& runs) {
    const PyTorchSource source{runs, "NVIDIA, NeMo Automodel", GpuKind::H100With80Gb, false};
    source.add(*findNamedModel("llama3-8b"), {1, 4096, 32, 2, 10.51}, 16).recompute =
        Recomputation::Selective;
    source.add(*findNamedModel("llama3-70b"), {8, 4096, 32, 2, 15.00}, 16).tensor = 2;
    source.add(*findNamedModel("llama3-70b"), {16, 4096, 32, 2, 8.32}, 16).tensor = 2;
}

}  // namespace

void addPyTorchRuns(std::vector<MeasuredRun>& runs) {
    addQwenRuns(runs);
    addTorchtuneRuns(runs);
    addXtunerContextRuns(runs);
    addLlmCRuns(runs);
    addAutomodelLoraRuns(runs);
}

}  // namespace rondo
