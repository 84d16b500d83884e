#include <cmath>

#include "engine/planner/model_config.h"
#include "engine/planner/planner.h"
#include "tests/fuzz/targets.h"

namespace fuzz_model_config {

using namespace rondo;
using namespace rondo::fuzz;

/// A configuration that is accepted is either refused by the planner or has a finite estimate.
static void check(Input input) {
    const auto imported = parseModelConfig("config.json", std::string(textOf(input)));
    if (!imported) return;
    const auto list = planTraining({.model = imported->model, .devices = 2, .batch = 2}, {});
    if (!list) return;
    for (const RankedPlan& ranked : list->plans)
        require(std::isfinite(ranked.estimate.stepSeconds()) && ranked.estimate.memory.peak > 0);
}

static std::vector<std::string> seeds() {
    return {
        R"({"model_type": "gpt2", "n_layer": 12, "n_embd": 768, "n_head": 12, "n_inner": null, "n_positions": 1024, "vocab_size": 50257})",
        R"({"model_type": "llama", "num_hidden_layers": 32, "hidden_size": 4096, "num_attention_heads": 32, "head_dim": 128,
        "num_key_value_heads": 8, "intermediate_size": 14336, "vocab_size": 128256, "tie_word_embeddings": false})",
        R"({"model_type": "deepseek_v3", "num_hidden_layers": 4, "n_routed_experts": 16, "num_experts_per_tok": 2, "n_group": 4,
        "topk_group": 2, "first_k_dense_replace": 1, "kv_lora_rank": 64, "q_lora_rank": null, "limit": [0, Infinity]})",
        R"({"model_type": "qwen3_next", "num_hidden_layers": 2, "layer_types": ["linear_attention", "full_attention"],
        "num_experts": 8, "num_experts_per_tok": 2, "mlp_only_layers": [0], "linear_num_key_heads": 4})"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_model_config
