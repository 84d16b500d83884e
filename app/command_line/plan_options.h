#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rondo::cli {

/// The options of `plan`. Empty values were not given.
struct PlanOptions {
    std::string model, family;
    std::optional<std::int64_t> layers, width, heads, kvHeads, mlpWidth, sequence, vocabulary;
    bool tiedEmbeddings = false;
    std::vector<std::string> parts;

    std::string device = "a100-80gb";
    std::int64_t devices = 8, devicesPerMachine = 8;
    std::optional<double> machineGbit, tflops, memoryGb, memoryGbPerS, nvlinkGbPerS;
    std::optional<std::int64_t> batch;

    std::optional<std::int64_t> tensor, pipeline, microBatch, chunks, zero, shardGroup, context, expert, lora;
    std::optional<double> imbalance;
    std::string recompute, sequenceParallel, flashAttention, framework, overlapGradients;
    std::string loraTargets;
    std::int64_t weightBits = 16, optimizerBits = 32;
    std::optional<std::int64_t> gradientBits;
    bool fp32Gradients = false, keepGathered = false, offload = false;

    std::string tokens;
    std::optional<double> price;

    std::optional<std::int64_t> top;
    std::string save;
    bool measurements = false, json = false;
};

}  // namespace rondo::cli
