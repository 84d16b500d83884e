"""Prints transformers_counts.jsonl: configurations with the parameter counts of the models that transformers builds from them.

Usage: count_with_transformers.py [VARIANTS = 3 [SEED = 0]]. It needs transformers 5.17, so the tests read its stored output.
Each type appears with its defaults, and with random sizes and switches. The models are built on the meta device.
"""
import json
import random
import sys

import torch
import transformers

TYPES = """apertus arcee bitnet cwm ernie4_5 glm4v_text granite_swa hunyuan_v1_dense hyperclovax jais2 ministral3 seed_oss vaultgemma
deepseek_v2 deepseek_v3 deepseek_v32 dots1 ernie4_5_moe exaone_moe flex_olmo gemma4_text glm4_moe glm4_moe_lite glm4v_moe_text glm_moe_dsa
gpt_oss granitemoe granitemoehybrid granitemoeshared hunyuan_v1_moe hy_v3 kimi_linear llama4_text minicpm3 minimax minimax_m2
minimax_m3_vl_text mistral4 mixtral olmoe phimoe qwen2_moe qwen3_5_text qwen3_5_moe_text qwen3_moe qwen3_next qwen3_vl_moe_text solar_open
youtu""".split()
# Keys without which transformers builds no model, or one that Rondo refuses.
REQUIRED = {"hunyuan_v1_dense": {"head_dim": 128}, "hunyuan_v1_moe": {"head_dim": 128}, "deepseek_v2": {"num_experts_per_tok": 6},
            "dots1": {"n_routed_experts": 8, "n_shared_experts": 2, "num_experts_per_tok": 2},
            "gemma4_text": {"hidden_size_per_layer_input": 0, "num_experts": 8, "top_k_experts": 2, "moe_intermediate_size": 64}}
LAYERS = 7
SIZES = {"hidden_size": [384, 768], "num_attention_heads": [4, 8], "num_key_value_heads": [2, 4], "head_dim": [32, 64],
         "vocab_size": [250_001],
         "intermediate_size": [200, 312], "moe_intermediate_size": [40, 72], "shared_expert_intermediate_size": [88, 104],
         "shared_intermediate_size": [56, 120], "intermediate_size_mlp": [136], "dense_intermediate_size": [152],
         "num_experts": [16, 24], "num_local_experts": [16, 24], "n_routed_experts": [16, 24], "moe_num_experts": [16],
         "num_experts_per_tok": [1, 3], "num_experts_per_token": [3], "moe_k": [3], "n_shared_experts": [1, 3], "num_shared_experts": [2],
         "moe_num_shared_experts": [0, 1], "first_k_dense_replace": [0, 2], "decoder_sparse_step": [1, 2], "mlp_only_layers": [[], [1, 3]],
         "interleave_moe_layer_step": [1, 2], "moe_layer_interval": [1, 2], "moe_layer_start_index": [0, 2], "moe_layer_end_index": [-1, 5],
         "kv_lora_rank": [48], "q_lora_rank": [None, 80], "qk_rope_head_dim": [16], "qk_nope_head_dim": [24], "v_head_dim": [40],
         "linear_num_key_heads": [4], "linear_num_value_heads": [8], "linear_key_head_dim": [24], "linear_value_head_dim": [40],
         "linear_conv_kernel_dim": [3], "linear_head_dim": [24], "linear_num_heads": [6], "index_n_heads": [3], "index_head_dim": [48],
         "mamba_d_state": [16], "mamba_n_groups": [2]}
SWITCHES = """tie_word_embeddings attention_bias mlp_bias qkv_bias use_bias use_qk_norm lm_head_bias attention_out_bias use_post_norm
attention_k_eq_v enable_moe_block mamba_conv_bias mamba_proj_bias""".split()
HYBRID = ["linear_attention", "full_attention"]
LAYER_TYPES = {"minimax": HYBRID, "granitemoehybrid": ["mamba", "attention"], "qwen3_next": HYBRID, "kimi_linear": HYBRID,
               "minimax_m3_vl_text": ["minimax_m3_sparse", "full_attention"]}
OTHERS = {"glm_moe_dsa": {"index_topk_freq": 3, "q_lora_rank": 80}, "deepseek_v32": {"q_lora_rank": 80},
          "qwen3_5_text": {"full_attention_interval": 3}, "granitemoehybrid": {"mamba_d_head": "auto"},
          "gemma4_text": {"global_head_dim": 256, "num_global_key_value_heads": 2}}


def variant(model_type, generator):
    usual = transformers.AutoConfig.for_model(model_type, **REQUIRED.get(model_type, {})).to_dict()
    keys = {key: generator.choice(values) for key, values in SIZES.items() if key in usual}
    keys |= {key: generator.random() < 0.5 for key in SWITCHES if key in usual}
    if "kv_lora_rank" in keys:
        keys.pop("head_dim", None)
        keys["num_key_value_heads"] = keys["num_attention_heads"]
    for key, kinds in ("layer_types", LAYER_TYPES.get(model_type)), ("mlp_layer_types", "mlp_layer_types" in usual and ["dense", "sparse"]):
        if kinds and generator.random() < 0.7:
            keys[key] = generator.choices(kinds, k=LAYERS)
    return {"num_hidden_layers": LAYERS, **keys, **OTHERS.get(model_type, {})}


def counts(config):
    """All parameters, and those of the routed experts that a token does not use."""
    config = transformers.AutoConfig.for_model(**json.loads(json.dumps(config)))
    stem = type(config).__name__.removesuffix("Config")
    with torch.device("meta"):
        if type(config) in transformers.MODEL_FOR_CAUSAL_LM_MAPPING:
            model, head = transformers.AutoModelForCausalLM.from_config(config), 0
        elif hasattr(transformers, stem + "ForCausalLM"):
            model, head = getattr(transformers, stem + "ForCausalLM")(config), 0
        else:  # The multimodal model adds the output layer.
            model = getattr(transformers, stem + "Model")(config)
            head = 0 if getattr(config, "tie_word_embeddings", False) else config.vocab_size * config.hidden_size
    per_token = next((getattr(config, key) for key in ("num_experts_per_tok", "moe_topk", "top_k_experts") if hasattr(config, key)), 0)
    unused = sum(one.numel() // len(one) * (len(one) - per_token) for name, one in model.named_parameters() if ".experts." in name)
    total = head + sum(one.numel() for one in model.parameters())
    return {"parameters": total, "active": total - unused}


def main():
    variants, seed = (*map(int, sys.argv[1:]), *(3, 0)[len(sys.argv) - 1:])
    generator = random.Random(seed)
    for model_type in TYPES:
        for keys in [{}, *(variant(model_type, generator) for _ in range(variants))]:
            # Published files of this type say whether it is tied, since its two classes disagree on the default.
            tied = {"tie_word_embeddings": False} if model_type == "qwen3_vl_moe_text" else {}
            config = {"model_type": model_type, **tied, **REQUIRED.get(model_type, {}), **keys}
            try:
                print(json.dumps({**counts(config), "config": config}, separators=(",", ":")))
            except Exception as error:
                print(f"{model_type}: {error!r:.150}", file=sys.stderr)


if __name__ == "__main__":
    main()
