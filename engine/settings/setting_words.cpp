#include "engine/settings/setting_words.h"

#include <algorithm>
#include <array>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/settings/pace_word.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

struct OptionName {
    std::string_view path, option;
    const char* label;
};

/// Options that are not listed are capitalised, with spaces for underscores.
constexpr auto kOptionNames = std::to_array<OptionName>({
    {"task", "train", "Training"},
    {"task", "serve", "Inference serving"},
    {"run_on", "threads", "This PC (threads)"},
    {"run_on", "processes", "This PC (processes)"},
    {"run_on", "gloo", "This PC (Gloo)"},
    {"device", "cpu", "CPU"},
    {"device", "cuda", "GPU (CUDA)"},
    {"batch_split", "speed", "By speed"},
    {"requests.arrivals", "burst", "Bursts"},
    {"requests.arrivals", "file", "From a file"},
    {"serving.kind", "tensor", "Tensor parallel"},
    {"serving.autoscaling.metric", "queue", "Queue length"},
    {"data.kind", "idx", "MNIST format (IDX)"},
    {"data.kind", "csv", "Table (CSV)"},
    {"data.kind", "images", "Image folder"},
    {"data.kind", "npy", "NumPy arrays"},
    {"data.kind", "cifar", "CIFAR"},
    {"data.missing", "refuse", "Report an error"},
    {"data.missing", "fill", "Impute"},
    {"data.missing", "drop", "Drop the row"},
    {"split.kind", "iid", "IID"},
    {"split.kind", "same", "Identical shards"},
    {"split.kind", "shards", "Label shards"},
    {"split.kind", "labels", "Few labels each"},
    {"split.kind", "writers", "By writer"},
    {"split.kind", "column", "By column"},
    {"model.kind", "logistic", "Logistic regression"},
    {"model.kind", "mlp", "MLP"},
    {"model.kind", "cnn", "CNN"},
    {"model.kind", "lenet", "LeNet-5"},
    {"model.kind", "small_cnn", "Small CNN"},
    {"model.kind", "resnet20", "ResNet-20"},
    {"model.kind", "layers", "Custom layers"},
    {"model.kind", "gpt", "GPT"},
    {"model.kind", "decoder", "Other decoder"},
    {"model.norm_kind", "layer", "LayerNorm"},
    {"model.norm_kind", "rms", "RMSNorm"},
    {"algorithm.framework", "pytorch", "PyTorch"},
    {"algorithm.overlap_gradients", "true", "On"},
    {"algorithm.overlap_gradients", "false", "Off"},
    {"model.norm", "batch", "Batch norm"},
    {"model.norm", "group", "Group norm"},
    {"model.weights", "shape_only", "Shape-only"},
    {"optimizer.kind", "sgd", "SGD"},
    {"optimizer.schedule", "step", "Step decay"},
    {"algorithm.kind", "single", "Single worker"},
    {"algorithm.kind", "all_reduce", "All-reduce"},
    {"algorithm.kind", "map_reduce", "MapReduce"},
    {"algorithm.kind", "tensor", "Tensor parallelism"},
    {"algorithm.kind", "hybrid", "Hybrid (3D)"},
    {"algorithm.kind", "federated", "Federated (FedAvg)"},
    {"algorithm.kind", "large_batch", "FedSGD"},
    {"algorithm.kind", "zero", "ZeRO (FSDP)"},
    {"algorithm.kind", "local_sgd", "Local SGD"},
    {"algorithm.outer.kind", "sgd", "SGD"},
    {"algorithm.outer.kind", "nesterov", "Nesterov (DiLoCo)"},
    {"algorithm.collective", "halving_doubling", "Halving-doubling"},
    {"algorithm.collective", "auto", "Automatic"},
    {"algorithm.collective", "send_first", "Send-first ring"},
    {"algorithm.mode", "stale", "Stale (SSP)"},
    {"algorithm.graph", "full", "Full graph"},
    {"algorithm.graph", "edges", "Custom edges"},
    {"algorithm.schedule", "gpipe", "GPipe"},
    {"algorithm.schedule", "1f1b", "1F1B"},
    {"algorithm.schedule", "interleaved", "Interleaved 1F1B"},
    {"algorithm.schedule", "zb_h1", "Zero bubble H1"},
    {"algorithm.schedule", "zb_h2", "Zero bubble H2"},
    {"algorithm.schedule", "pipedream", "PipeDream"},
    {"algorithm.schedule", "pipedream_2bw", "PipeDream-2BW"},
    {"algorithm.schedule", "zb_v", "ZB-V"},
    {"algorithm.schedule", "dualpipe_v", "DualPipeV"},
    {"algorithm.partition", "time", "Compute time"},
    {"algorithm.correction", "scaffold", "SCAFFOLD"},
    {"algorithm.correction", "fednova", "FedNova"},
    {"algorithm.server.kind", "average", "Average (FedAvg)"},
    {"algorithm.server.kind", "momentum", "Momentum (FedAvgM)"},
    {"algorithm.server.kind", "adagrad", "FedAdagrad"},
    {"algorithm.server.kind", "adam", "FedAdam"},
    {"algorithm.server.kind", "yogi", "FedYogi"},
    {"compression.kind", "fp16", "FP16"},
    {"compression.kind", "top_k", "Top-k"},
    {"compression.kind", "dgc", "DGC"},
    {"compression.kind", "quantize", "Quantisation"},
    {"compression.kind", "sign", "Sign (1 bit)"},
    {"compression.kind", "power_sgd", "PowerSGD"},
    {"attack.kind", "label_flip", "Label flipping"},
    {"attack.kind", "sign_flip", "Sign flipping"},
    {"attack.kind", "scale", "Scaling"},
    {"attack.kind", "noise", "Gaussian noise"},
    {"attack.kind", "alie", "A little is enough"},
    {"defence.kind", "multi_krum", "Multi-Krum"},
    {"defence.kind", "held_out", "Held-out loss"},
    {"privacy.kind", "dp", "Differential privacy"},
    {"privacy.secure_mode", "true", "On"},
    {"privacy.secure_mode", "false", "Off"},
    {"data.keep_values", "true", "On"},
    {"data.keep_values", "false", "Off"},
    {"cluster.gpu.kind", "a100-80gb", "A100 80 GB"},
    {"cluster.gpu.kind", "a100-40gb", "A100 40 GB"},
    {"cluster.gpu.kind", "h100-80gb", "H100 80 GB"},
    {"cluster.gpu.kind", "h200", "H200"},
    {"cluster.gpu.kind", "b200", "B200"},
    {"cluster.gpu.kind", "l40s", "L40S"},
    {"cluster.gpu.kind", "a40", "A40"},
    {"cluster.gpu.kind", "a6000", "RTX A6000"},
    {"cluster.gpu.kind", "a10g", "A10G"},
    {"cluster.gpu.kind", "l4", "L4"},
    {"cluster.gpu.kind", "t4", "T4"},
    {"cluster.gpu.kind", "v100-32gb", "V100 32 GB"},
    {"cluster.gpu.kind", "v100-16gb", "V100 16 GB"},
    {"cluster.gpu.kind", "rtx5090", "RTX 5090"},
    {"cluster.gpu.kind", "rtx4090", "RTX 4090"},
    {"cluster.gpu.kind", "rtx3090", "RTX 3090"},
    {"cluster.devices.*.kind", "raspberry", "Raspberry Pi"},
    {"faults.*.kind", "slow", "Straggler"},
    {"faults.*.kind", "degrade_link", "Slow link"},
    {"faults.*.kind", "kill", "Crash"},
});

struct SettingPhrase {
    std::string_view path, value;
    const char* phrase;  ///< without a `value`, %1 stands for any
};

constexpr auto kSettingPhrases = std::to_array<SettingPhrase>({
    {"defence.kind", "none", "the average"},
    {"defence.kind", "median", "the median"},
    {"defence.kind", "trimmed_mean", "the trimmed mean"},
    {"defence.kind", "geometric_median", "the geometric median"},
    {"algorithm.kind", "parameter_server", "the parameter server"},
    {"algorithm.kind", "federated", "FedAvg"},
    {"algorithm.collective", "ring", "the ring"},
    {"algorithm.collective", "tree", "the tree"},
    {"algorithm.collective", "", "%1 all-reduce"},
    {"algorithm.mode", "sync", "synchronous updates"},
    {"algorithm.mode", "async", "asynchronous updates"},
    {"algorithm.mode", "stale", "bounded staleness"},
    {"algorithm.divide_by", "nothing", "an unscaled learning rate"},
    {"algorithm.divide_by", "", "the learning rate divided by %1"},
    {"algorithm.graph", "edges", "custom edges"},
    {"algorithm.graph", "", "a %1"},
    {"algorithm.reduce", "", "a %1"},
    {"algorithm.partition", "manual", "a manual partition"},
    {"algorithm.partition", "", "a partition by %1"},
    {"algorithm.stage", "", "ZeRO stage %1"},
    {"algorithm.zero", "", "ZeRO stage %1"},
    {"algorithm.average", "true", "averaged gradients"},
    {"algorithm.average", "false", "summed gradients"},
    {"algorithm.recompute", "true", "recomputation"},
    {"algorithm.recompute", "false", "no recomputation"},
    {"algorithm.recompute", "none", "no recomputation"},
    {"algorithm.recompute", "", "%1 recomputation"},
    {"batch_split", "equal", "an equal split"},
    {"batch_split", "speed", "a split by speed"},
    {"split.kind", "iid", "IID data"},
    {"serving.kind", "pipeline", "a pipeline"},
    {"serving.autoscaling.min_replicas", "0", "no autoscaling"},
    {"serving.autoscaling.min_replicas", "", "autoscaling down to %1"},
    {"algorithm.shard_group", "0", "sharding over all workers"},
    {"cluster.groups.size", "0", "no racks"},
    {"run_on", "simulated", "the simulated cluster"},
    {"run_on", "class", "the class's machines"},
    {"run_on", "threads", "threads"},
    {"run_on", "processes", "processes"},
    {"run_on", "gloo", "Gloo"},
});

/// Three or more equal neighbours are counted: "48, 8 × 192".
std::string listName(const boost::json::array& items) {
    std::string text;
    for (const auto* item = items.begin(); item != items.end();) {
        const auto same =
            std::find_if(item, items.end(), [&](const auto& other) { return other != *item; }) - item;
        if (item != items.begin()) text += ", ";
        if (same > 2) text += std::to_string(same) + " × ";
        text += valueName({}, *item);
        item += same > 2 ? same : 1;
    }
    return text;
}

}  // namespace

std::string asCommonNoun(std::string label) {
    constexpr std::array kNames{"Krum", "Adam", "Nesterov", "Gaussian", "Dirichlet", "Poisson", "Top-k"};
    const auto isCapital = [](char letter) { return letter >= 'A' && letter <= 'Z'; };
    const std::string first = label.substr(0, label.find(' '));
    if (std::ranges::count_if(first, isCapital) == 1 && isCapital(first.front()) &&
        std::ranges::count(kNames, first) == 0)
        label.front() = static_cast<char>(std::tolower(label.front()));
    return label;
}

std::string genericPath(std::string_view path) {
    const std::size_t dot = path.find('.');
    const std::string_view key = path.substr(0, dot);
    const bool isIndex = !key.empty() && key.find_first_not_of("0123456789") == std::string_view::npos;
    return std::string(isIndex ? "*" : key) +
           (dot == std::string_view::npos ? "" : '.' + genericPath(path.substr(dot + 1)));
}

std::string singularNoun(std::string noun) {
    if (noun.ends_with("ches") || noun.ends_with("sses")) return noun.substr(0, noun.size() - 2);
    if (noun.ends_with('s')) noun.pop_back();
    return noun;
}

std::string optionName(std::string_view path, std::string_view option) {
    const std::string generic = genericPath(path);
    for (const OptionName& name : kOptionNames)
        if (name.option == option && name.path == generic) return name.label;
    std::string words(option);
    std::ranges::replace(words, '_', ' ');
    return capitalised(words);
}

std::string valueName(const FormRow& row, const boost::json::value& value) {
    if (value.is_null()) return "none";
    if (value.is_bool()) return value.get_bool() ? "on" : "off";
    if (value.is_array()) return listName(value.get_array());
    if (value.is_string())
        return row.choices.empty() ? std::string(value.get_string())
                                   : optionName(row.path, value.get_string());
    if (!value.is_number()) return prettyPrint(value);
    const std::string number = plainNumber(value.to_number<double>());
    if (row.unit.empty() || row.unit == "×") return number + row.unit;
    if (row.unit == "1/s") return number + " per second";
    return number + ' ' +
           (number == "1" && row.editor == FormRow::Editor::Integer ? singularNoun(row.unit) : row.unit);
}

std::string settingPhrase(const RunSpec& spec, const FormRow& row, const boost::json::value& value) {
    if (const auto* ring = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
        row.path == "algorithm.kind" && ring && ring->collective == Collective::Ring)
        return "the ring";
    if (row.path == "workers" && value.is_int64() &&
        std::holds_alternative<PipelineAlgorithm>(spec.algorithm) && !serves(spec))
        return counted(value.get_int64(), "stage");
    const std::string text = value.is_string() ? std::string(value.get_string()) : prettyPrint(value);
    if (row.path == "algorithm.schedule" && text == "manual") return "a manual schedule";
    // An order is too long for a sentence, so a checksum tells it from others.
    if (row.path == "algorithm.order")
        return formatText("order #{:04x}", static_cast<unsigned>(seedFor(0, text) & 0xffffU));
    std::string shown = asCommonNoun(valueName(row, value));
    for (const auto& [path, option, pattern] : kSettingPhrases) {
        if (path != row.path || (!option.empty() && option != text)) continue;
        std::string phrase = pattern;
        return option.empty() ? phrase.replace(phrase.find("%1"), 2, shown) : phrase;
    }
    std::string label = asCommonNoun(row.label);
    if (value == "none" || value == false || value.is_null()) return "no " + label;
    if (value.is_bool()) return label;
    if (!row.choices.empty()) return shown;
    if (row.editor == FormRow::Editor::Pairs) return counted(value.as_array().size(), "edge");
    const bool isCount =
        row.editor == FormRow::Editor::Integer || row.editor == FormRow::Editor::OptionalInteger;
    if (isCount && label.ends_with('s')) return text + ' ' + (value == 1 ? singularNoun(label) : label);
    if (row.unit == "×") shown = text;
    if (row.unit == "Gbit/s") shown = formatBandwidth(value.to_number<double>());
    const char* article = label.ends_with('s') ? "" : label.find_first_of("aeio") == 0 ? "an " : "a ";
    return article + label + " of " + shown;
}

std::string placeName(const RunSpec& spec) {
    if (spec.runOn == RunOn::Processes)
        return std::string("Processes, ") + (isSlowed(spec) ? paceWord(spec) : "full speed");
    if (spec.runOn == RunOn::Lab)
        return isSlowed(spec) ? std::string("Machines, ") + paceWord(spec) : "Machines";
    if (spec.runOn == RunOn::Gloo) return "Gloo";
    return spec.runOn == RunOn::Virtual ? "Simulated" : "Threads";
}

std::string slowdownLabel(const RunSpec& spec) {
    if (spec.runOn != RunOn::Processes || !isSlowed(spec)) return {};
    const ClusterSpec& cluster = spec.cluster;
    if (const double factor = slowMotionOf(spec); factor != 1)
        return factor > 1 ? "Real processes in " + roundedNumber(factor, 3) + "× slow motion"
                          : "Real processes, sped up " + roundedNumber(1 / factor, 3) + "×";
    std::string limits;
    if (cluster.paced) {
        const bool fixed = cluster.times.ofStages() || !cluster.times.layers.empty();
        limits = fixed ? "fixed compute times" : roundedNumber(cluster.deviceGflops) + " GFLOP/s";
    }
    if (cluster.shaped) {
        limits += cluster.paced ? " and " : "";
        limits += cluster.times.messageMs ? "a fixed message time" : formatBandwidth(cluster.link.gbitPerS);
    }
    return "Real processes, slowed to " + limits;
}

}  // namespace rondo
