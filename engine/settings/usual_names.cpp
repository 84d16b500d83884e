#include "engine/settings/usual_names.h"

#include <algorithm>
#include <boost/json/parse.hpp>

#include "engine/base/typed_input.h"

namespace rondo {

namespace {

constexpr std::string_view kAlgorithmStem = "algorithm.kind=", kPipelineStem = "algorithm.schedule=",
                           kOptimizerStem = "optimizer.kind=", kRateStem = "optimizer.schedule=";

constexpr AcceptedName kAcceptedNames[]{
    {kAlgorithmStem, "DDP", "all_reduce"},
    {kAlgorithmStem, "DistributedDataParallel", "all_reduce"},
    {kAlgorithmStem, "FSDP", "zero", R"({"stage": 3})"},
    {kAlgorithmStem, "FSDP2", "zero", R"({"stage": 3})"},
    {kAlgorithmStem, "FullyShardedDataParallel", "zero", R"({"stage": 3})"},
    {kAlgorithmStem, "ZeRO-1", "zero", R"({"stage": 1})"},
    {kAlgorithmStem, "ZeRO-2", "zero", R"({"stage": 2})"},
    {kAlgorithmStem, "ZeRO-3", "zero", R"({"stage": 3})"},
    {kAlgorithmStem, "pipeline_parallel", "pipeline"},
    {kAlgorithmStem, "tensor_parallel", "tensor"},
    {kAlgorithmStem, "FedSGD", "large_batch"},
    {kAlgorithmStem, "FedAvg", "federated",
     R"({"server": {"kind": "average"}, "proximal_mu": 0, "correction": "none", "buffer": 0})"},
    {kAlgorithmStem, "FedProx", "federated",
     R"({"server": {"kind": "average"}, "proximal_mu": 0.01, "correction": "none", "buffer": 0})", "{}",
     "proximal_mu"},
    {kAlgorithmStem, "SCAFFOLD", "federated",
     R"({"server": {"kind": "average"}, "proximal_mu": 0, "correction": "scaffold", "buffer": 0})"},
    {kAlgorithmStem, "FedNova", "federated",
     R"({"server": {"kind": "average"}, "proximal_mu": 0, "correction": "fednova", "buffer": 0})"},
    {kAlgorithmStem, "FedBuff", "federated",
     R"({"server": {"kind": "average"}, "proximal_mu": 0, "correction": "none", "buffer": 2})", "{}",
     "buffer"},
    {kAlgorithmStem, "FedAvgM", "federated",
     R"({"server": {"kind": "momentum"}, "proximal_mu": 0, "correction": "none", "buffer": 0})", "{}",
     "server"},
    {kAlgorithmStem, "FedAdagrad", "federated",
     R"({"server": {"kind": "adagrad"}, "proximal_mu": 0, "correction": "none", "buffer": 0})", "{}",
     "server"},
    {kAlgorithmStem, "FedAdam", "federated",
     R"({"server": {"kind": "adam"}, "proximal_mu": 0, "correction": "none", "buffer": 0})", "{}", "server"},
    {kAlgorithmStem, "FedYogi", "federated",
     R"({"server": {"kind": "yogi"}, "proximal_mu": 0, "correction": "none", "buffer": 0})", "{}", "server"},
    {kAlgorithmStem, "GPipe", "pipeline", R"({"schedule": "gpipe"})"},
    {kAlgorithmStem, "1F1B", "pipeline", R"({"schedule": "1f1b"})"},
    {kAlgorithmStem, "PipeDream", "pipeline", R"({"schedule": "pipedream"})"},
    {kPipelineStem, "AFAB", "gpipe"},
    {kPipelineStem, "ZB1P", "zb_h1"},
    {kPipelineStem, "ScheduleGPipe", "gpipe"},
    {kPipelineStem, "Schedule1F1B", "1f1b"},
    {kPipelineStem, "PipeDream-Flush", "1f1b"},
    {kPipelineStem, "ScheduleInterleaved1F1B", "interleaved"},
    {kPipelineStem, "Interleaved1F1B", "interleaved"},
    {kPipelineStem, "ScheduleZBVZeroBubble", "zb_v"},
    {kPipelineStem, "ZBVZeroBubble", "zb_v"},
    {kPipelineStem, "ScheduleDualPipeV", "dualpipe_v"},
    {.stem = kOptimizerStem, .name = "AdamW", .value = "adam", .defaults = R"({"weight_decay": 0.01})"},
    {kRateStem, "CosineAnnealingLR", "cosine"},
    {kRateStem, "cosine_annealing", "cosine"},
    {kRateStem, "StepLR", "step"},
    {"algorithm.server.kind=", "FedAvg", "average"},
    {"algorithm.server.kind=", "FedAvgM", "momentum"},
    {"algorithm.server.kind=", "FedAdagrad", "adagrad"},
    {"algorithm.server.kind=", "FedAdam", "adam"},
    {"algorithm.server.kind=", "FedYogi", "yogi"},
    {"compression.kind=", "QSGD", "quantize"},
    {"privacy.kind=", "differential_privacy", "dp"},
    {"privacy.kind=", "SecAgg", "secure_aggregation"},
};

constexpr std::string_view kFromTorchCsv = ", and put the text of PyTorch's CSV file in algorithm.order";

constexpr SuggestedName kSuggestedNames[]{
    {kAlgorithmStem, "DiLoCo", "algorithm.kind=local_sgd algorithm.outer.kind=nesterov optimizer.kind=adamw",
     ", and choose algorithm.period"},
    {kAlgorithmStem, "HSDP", "algorithm.kind=zero", ", and choose algorithm.shard_group"},
    {kAlgorithmStem, "data_parallel", "algorithm.kind=all_reduce"},
    {kAlgorithmStem, "ring_all_reduce", "algorithm.kind=all_reduce algorithm.collective=ring"},
    {kAlgorithmStem, "SSP", "algorithm.kind=parameter_server algorithm.mode=stale",
     ", and choose algorithm.staleness"},
    {kAlgorithmStem, "HierFAVG", "algorithm.kind=federated", ", and choose algorithm.site_rounds"},
    {"algorithm.outer.kind=", "DiLoCo", "algorithm.outer.kind=nesterov optimizer.kind=adamw"},
    {kPipelineStem, "ScheduleLoopedBFS", "algorithm.schedule=manual", kFromTorchCsv},
    {kPipelineStem, "LoopedBFS", "algorithm.schedule=manual", kFromTorchCsv},
    {kPipelineStem, "ScheduleInterleavedZeroBubble", "algorithm.schedule=manual", kFromTorchCsv},
    {kPipelineStem, "InterleavedZeroBubble", "algorithm.schedule=manual", kFromTorchCsv},
    {kOptimizerStem, "momentum", "optimizer.kind=sgd", ", and choose optimizer.momentum"},
    {kRateStem, "ExponentialLR", "optimizer.schedule=step optimizer.decay_steps=1",
     ", and put gamma in optimizer.decay_factor"},
    {kRateStem, "MultiStepLR", "optimizer.schedule=step", ", and list the steps in optimizer.milestones"},
    {kRateStem, "LinearLR", "optimizer.schedule=constant",
     ", and choose optimizer.warmup_steps for a warm-up"},
    {"", "batch_size", "batch"},
    {"", "world_size", "workers"},
    {"algorithm.", "n_microbatches", "algorithm.micro_batches"},
    {"optimizer.", "lr", "optimizer.learning_rate"},
    {"optimizer.", "eps", "optimizer.epsilon"},
    {"optimizer.", "betas", "optimizer.beta1 optimizer.beta2"},
    {"optimizer.", "scheduler", "optimizer.schedule"},
    {"optimizer.", "lr_scheduler", "optimizer.schedule"},
    {"optimizer.", "T_max", "optimizer.decay_steps"},
    {"optimizer.", "eta_min", "optimizer.final_fraction", ", as a fraction of the learning rate"},
    {"optimizer.", "step_size", "optimizer.decay_steps"},
    {"optimizer.", "gamma", "optimizer.decay_factor"},
};

template <class Row>
const Row* findUsualName(std::span<const Row> rows, std::string_view stem, std::string_view name) {
    if (name.starts_with("torch.")) name.remove_prefix(name.rfind('.') + 1);
    const auto found = std::ranges::find_if(
        rows, [&](const Row& row) { return sameName(row.stem, stem) && sameName(row.name, name); });
    return found == rows.end() ? nullptr : &*found;
}

bool hasMemberNamed(const boost::json::object& object, std::string_view key) {
    return std::ranges::any_of(object, [&](const auto& member) { return sameName(member.key(), key); });
}

/// Also within the objects that both have, so that FedAdam stays Adam if only its learning rate is given.
void addMissingMembers(const boost::json::object& members, boost::json::object& given) {
    for (const auto& [key, member] : members) {
        auto* const own =
            std::ranges::find_if(given, [&](const auto& one) { return sameName(one.key(), key); });
        if (own == given.end())
            given[key] = member;
        else if (member.is_object() && own->value().is_object())
            addMissingMembers(member.get_object(), own->value().get_object());
    }
}

}  // namespace

boost::json::object AcceptedName::completed(boost::json::object given) const {
    for (const std::string_view text : {implied, defaults}) {
        const boost::json::value members = boost::json::parse(text);
        addMissingMembers(members.as_object(), given);
    }
    return given;
}

bool AcceptedName::replaces(std::string_view key, const boost::json::value& given) const {
    const boost::json::object members = boost::json::parse(implied).as_object();
    if (!sameName(key, tunable)) return hasMemberNamed(members, key);
    const boost::json::value& usual = members.at(tunable);
    if (!usual.is_object()) return !given.is_number() || given.to_number<double>() == 0;
    const boost::json::value* kind = given.is_object() ? given.get_object().if_contains("kind") : nullptr;
    return !kind || !kind->is_string() ||
           !(sameName(kind->get_string(), usual.at("kind").get_string()) ||
             sameName(kind->get_string(), name));
}

std::span<const AcceptedName> acceptedNames() {
    return kAcceptedNames;
}

const AcceptedName* findAcceptedName(std::string_view stem, std::string_view name) {
    return findUsualName(acceptedNames(), stem, name);
}

std::span<const SuggestedName> suggestedNames() {
    return kSuggestedNames;
}

std::string suggestionFor(std::string_view stem, std::string_view name) {
    const SuggestedName* row = findUsualName(suggestedNames(), stem, name);
    if (!row) return {};
    std::string text = "; for " + std::string(row->name) + ", set ";
    const std::size_t lastSpace = row->settings.rfind(' ');
    for (std::size_t i = 0; i < row->settings.size(); ++i) {
        if (row->settings[i] == ' ')
            text += i == lastSpace ? " and " : ", ";
        else
            text += row->settings[i];
    }
    return text.append(row->remark);
}

}  // namespace rondo
