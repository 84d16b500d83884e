#include "engine/planner/tuned_runs.h"

#include <string>

#include "engine/model/named_models.h"

namespace rondo {

namespace {

struct TunedRow {
    std::int64_t devices, sequence, batch;
    std::int64_t tensor, context, expert, pipeline, chunks;
    double seconds;
    std::int64_t microBatch = 1;
};

/// Adds the runs of one source. Unless they are changed, they use ZeRO-1 and no recomputation.
class TunedSource {
  public:
    TunedSource(std::vector<MeasuredRun>& runs, const char* source, bool fitted)
        : runs_(runs), source_(source), fitted_(fitted) {}

    MeasuredRun& add(const NamedModel& named, const TunedRow& row, const char* remark = "") {
        LanguageModel model = named.model;
        model.sequence = row.sequence;
        return runs_.emplace_back(MeasuredRun{
            .source = source_,
            .title =
                std::string(named.title) + ", " + std::to_string(row.sequence / 1024) + "k tokens" + remark,
            .request = {.model = model,
                        .gpu = {.kind = GpuKind::H100With80Gb},
                        .devices = row.devices,
                        .batch = row.batch,
                        .tensor = row.tensor,
                        .pipeline = row.pipeline,
                        .microBatch = row.microBatch,
                        .chunks = row.chunks,
                        .zero = 1,
                        .recompute = Recomputation::None,
                        .flashAttention = true,
                        .context = row.context,
                        .expert = row.expert},
            .seconds = row.seconds,
            .fitted = fitted_});
    }

    /// A run with FSDP and full recomputation.
    void addSharded(const NamedModel& named, const TunedRow& row) {
        PlanRequest& request = add(named, row).request;
        request.zero = 3;
        request.recompute = Recomputation::Full;
    }

  private:
    std::vector<MeasuredRun>& runs_;
    const char* source_;
    bool fitted_;
};

const NamedModel& publishedModel(const char* name) {
    return *findNamedModel(name);
}

NamedModel nemotron(const char* title, std::int64_t layers, std::int64_t width, std::int64_t heads) {
    return {{},
            title,
            {{.gatedMlp = false, .norm = DecoderNorm::Layer},
             layers,
             width,
             heads,
             8,
             4 * width,
             4096,
             256'000,
             false}};
}

void addDgxRuns(std::vector<MeasuredRun>& runs) {
    const char* const source = "NVIDIA, dgxc-benchmarking 24.11.1";
    TunedSource fitted(runs, source, true);
    fitted.add(publishedModel("gpt3"), {128, 2048, 256, 4, 1, 1, 8, 12, 8.91});
    fitted.add(nemotron("Nemotron-4 15B", 32, 6144, 48), {64, 4096, 256, 4, 1, 1, 1, 1, 2.86, 4});
    fitted.add(nemotron("Nemotron-4 340B", 96, 18'432, 96), {256, 4096, 64, 8, 1, 1, 8, 12, 4.67});
    fitted.add(publishedModel("llama3-8b"), {8, 8192, 128, 1, 2, 1, 1, 1, 12.91});
    fitted.add(publishedModel("llama3-70b"), {64, 8192, 128, 4, 2, 1, 4, 5, 14.72});
    fitted.add(publishedModel("llama3-405b"), {576, 8192, 252, 8, 2, 1, 9, 7, 17.20});
}

/// The paper gives the MFU, and neither b nor v. Its table 5 is read as counting all of the causal attention;
/// if it counts half, those steps were up to a third shorter.
void addFoldingRuns(std::vector<MeasuredRun>& runs) {
    const NamedModel& mixtral = publishedModel("mixtral-8x22b");
    NamedModel fine{{}, "Mixtral 8x22B with 64 experts", mixtral.model};
    fine.model.parts.experts = {.count = 64, .perToken = 8, .width = 2048};
    TunedSource scaling(runs, "arXiv 2504.14960, tables 3 and 4", true);
    struct Scale {
        std::int64_t devices, batch;
        double seconds, fineSeconds;
    };
    for (const Scale& scale : {Scale{128, 256, 4.209, 4.288},
                               {128, 1024, 15.9, 16.465},
                               {256, 1024, 8.185, 8.429},
                               {512, 1024, 4.243, 4.625},
                               {1024, 1024, 2.311, 2.421}}) {
        scaling.add(mixtral, {scale.devices, 4096, scale.batch, 2, 1, 8, 8, 7, scale.seconds});
        scaling.add(fine, {scale.devices, 4096, scale.batch, 4, 1, 8, 8, 7, scale.fineSeconds});
    }
    TunedSource context(runs, "arXiv 2504.14960, table 5", true);
    context.add(mixtral, {128, 16'384, 1024, 2, 4, 8, 8, 7, 83.863});
    context.add(mixtral, {256, 32'768, 512, 2, 8, 8, 8, 7, 54.19});
    context.add(mixtral, {512, 65'536, 256, 4, 8, 8, 8, 7, 37.528});
    context.add(mixtral, {1024, 131'072, 128, 8, 8, 8, 8, 7, 29.907});
}

/// Its runs of Qwen3 recompute the norms and activations, or the experts.
void addModelZooRuns(std::vector<MeasuredRun>& runs) {
    const char* const source = "Megatron-MoE-ModelZoo";
    const NamedModel& qwen = publishedModel("qwen3-235b-a22b");
    TunedSource fitted(runs, source, true), leftOut(runs, source, false);
    const auto add = [&](TunedSource& kind, const TunedRow& row, const char* remark = "") {
        kind.add(qwen, row, remark).partialRecomputation = true;
    };
    add(fitted, {256, 4096, 2048, 2, 1, 32, 8, 4, 19.7});
    add(fitted, {256, 4096, 2048, 2, 1, 8, 32, 3, 24.2});
    add(fitted, {256, 16'384, 256, 4, 1, 8, 8, 4, 11.375});
    add(fitted, {256, 65'536, 256, 4, 4, 8, 8, 4, 76.917});
    add(fitted, {256, 4096, 2048, 2, 1, 32, 8, 4, 17.6}, ", overlapped");
    add(fitted, {256, 4096, 2048, 2, 1, 32, 8, 4, 15.159}, ", CUDA graphs");
    add(fitted, {256, 16'384, 256, 4, 1, 8, 8, 4, 14.159}, ", real routing");
    add(fitted, {256, 65'536, 256, 4, 4, 8, 8, 4, 88.454}, ", real routing");
    fitted.addSharded(qwen, {256, 4096, 2048, 2, 1, 8, 1, 1, 17.6, 4});
    fitted.add(publishedModel("mixtral-8x22b"), {128, 4096, 256, 2, 1, 8, 8, 7, 4.458}, ", real routing");
    add(leftOut, {256, 4096, 2048, 4, 1, 8, 8, 4, 29.0});
    add(leftOut, {256, 32'768, 256, 4, 2, 8, 8, 4, 27.44});
    add(leftOut, {256, 32'768, 256, 4, 2, 8, 8, 4, 33.18}, ", real routing");
    add(leftOut, {256, 131'072, 256, 4, 8, 8, 8, 4, 247.5});
    add(leftOut, {256, 131'072, 256, 4, 8, 8, 8, 4, 269.7}, ", real routing");
}

/// It ran on H800s, whose NVLink is slower than the H100's.
void addXtunerExpertRuns(std::vector<MeasuredRun>& runs) {
    const char* const source = "InternLM, XTuner's Megatron benchmark";
    TunedSource fitted(runs, source, true), leftOut(runs, source, false);
    const auto add = [](TunedSource& kind, const TunedRow& row, Recomputation recompute,
                        const char* remark = ", H800") {
        MeasuredRun& run = kind.add(publishedModel("qwen3-235b-a22b"), row, remark);
        run.request.recompute = recompute;
        run.partialRecomputation = recompute != Recomputation::Full;
    };
    using enum Recomputation;
    add(fitted, {256, 4096, 2048, 2, 1, 8, 32, 3, 22.42}, Selective);
    add(fitted, {256, 4096, 2048, 4, 1, 8, 8, 4, 35.481}, None);
    add(fitted, {256, 4096, 2048, 2, 1, 32, 8, 4, 25.73}, Selective);
    add(fitted, {256, 4096, 2048, 2, 1, 8, 8, 1, 27.555}, Selective);
    add(fitted, {256, 4096, 4096, 2, 1, 8, 32, 3, 43.495, 4}, Full);
    add(fitted, {256, 4096, 8192, 2, 1, 8, 32, 1, 92.652, 4}, Full);
    add(fitted, {256, 4096, 4096, 1, 1, 8, 32, 3, 42.537, 4}, Full);
    add(fitted, {256, 4096, 8192, 1, 1, 8, 32, 3, 86.186, 8}, Full);
    add(leftOut, {256, 4096, 2048, 2, 1, 32, 8, 4, 35.392}, Selective, ", H800, without DeepEP");
    add(leftOut, {256, 4096, 2048, 1, 1, 8, 32, 3, 22.946}, Full, ", H800, only the experts recomputed");
}

NamedModel gptOss(const char* title, std::int64_t layers, std::int64_t experts) {
    return {{},
            title,
            {{.headSize = 64, .experts = {.count = experts, .perToken = 4, .width = 2880}},
             layers,
             2880,
             64,
             8,
             2880,
             4096,
             201'088,
             false}};
}

/// It ran in FP8, which the planner does not model. But at this length attention takes nearly all of the
/// time.
void addMillionTokenRun(std::vector<MeasuredRun>& runs) {
    TunedSource(runs, "NVIDIA, NeMo 24.03", true)
        .add(publishedModel("llama2-7b"), {1024, 1'048'576, 4, 8, 32, 1, 1, 1, 12.881});
}

/// The source does not say what its larger run of DeepSeek-V3 recomputes.
void addAutomodelRuns(std::vector<MeasuredRun>& runs) {
    TunedSource source(runs, "NVIDIA, NeMo Automodel", true), leftOut(runs, "NVIDIA, NeMo Automodel", false);
    source.addSharded(publishedModel("qwen3-30b-a3b"), {8, 4096, 512, 1, 1, 8, 1, 1, 21.773, 4});
    source.addSharded(publishedModel("llama3-70b"), {64, 8192, 128, 1, 2, 1, 1, 1, 18.902});
    source.addSharded(publishedModel("deepseek-v3"), {256, 4096, 512, 1, 1, 64, 4, 8, 8.176});
    MeasuredRun& larger =
        source.add(publishedModel("deepseek-v3"), {1024, 4096, 8192, 1, 1, 64, 4, 8, 37.882});
    larger.request.zero = 3;
    larger.partialRecomputation = true;

    NamedModel kimi{{}, "Kimi K2", publishedModel("deepseek-v3").model};
    kimi.model.heads = kimi.model.kvHeads = 64;
    kimi.model.vocabulary = 163'840;
    kimi.model.parts.experts = {
        .count = 384, .perToken = 8, .width = 2048, .sharedWidth = 2048, .denseLayers = 1};
    leftOut.addSharded(kimi, {256, 4096, 512, 1, 1, 32, 8, 4, 8.86});
    // The expert ranks of these two are those of the source's recipes.
    leftOut.add(gptOss("gpt-oss-20b", 24, 32), {8, 4096, 256, 1, 1, 8, 1, 1, 10.04, 2}).request.zero = 3;
    leftOut.add(gptOss("gpt-oss-120b", 36, 128), {64, 4096, 512, 1, 1, 64, 1, 1, 4.30, 2}).request.zero = 3;
}

}  // namespace

void addTunedRuns(std::vector<MeasuredRun>& runs) {
    addDgxRuns(runs);
    addFoldingRuns(runs);
    addModelZooRuns(runs);
    addXtunerExpertRuns(runs);
    addMillionTokenRun(runs);
    addAutomodelRuns(runs);
}

}  // namespace rondo
