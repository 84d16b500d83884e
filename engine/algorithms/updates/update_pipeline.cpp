#include "engine/algorithms/updates/update_pipeline.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/algorithms/updates/secure_aggregator.h"
#include "engine/base/random.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

auto attackTransform(const RunSpec& spec, const std::vector<std::int32_t>& attackers,
                     const RunningStatistics& statistics) {
    return [attack = spec.attack, attackers, statistics, seed = static_cast<std::uint64_t>(spec.seed),
            clients = traitsOf(spec).hasClients()](OutgoingUpdate& update) {
        if (!std::ranges::binary_search(attackers, update.sender)) return;
        const std::uint64_t own =
            clients ? seedFor(taskSeed(seed, update.sender, update.round.number), "lie")
                    : seedFor(seedFor(seed, "worker lies", static_cast<std::uint64_t>(update.sender)), "step",
                              static_cast<std::uint64_t>(update.round.number));
        statistics.setAside(update.values.floats(),
                            [&] { attackUpdate(attack, update.values.floats(), own); });
    };
}

auto clippingTransform(const DifferentialPrivacySpec& noise) {
    return [noise](OutgoingUpdate& update) {
        const std::span<float> values = update.values.floats();
        // Withholding a non-finite update could leave too few to unmask the sum, so the client sends zeros.
        if (noise.secureAggregation && !std::isfinite(squaredLength(values))) std::ranges::fill(values, 0.0f);
        // Masking rounds the values afterwards, which must not take the update past the clipping norm.
        const double margin =
            noise.secureAggregation ? maxRoundingNorm(noise, update.round.cohort, values.size()) : 0;
        const auto factor = static_cast<float>(clippingFactor(values, std::max(0.0, noise.clip - margin)));
        for (float& value : values) value *= factor;
    };
}

auto noiseTransform(const DifferentialPrivacySpec& noise, std::int64_t seed) {
    return [noise, seed](OutgoingUpdate& update) {
        addNoiseShare(noise, seed, update.round, update.sender, update.values.floats());
    };
}

Parcel encodeShard(OutgoingUpdate& update, Values shard, int server, const RunningStatistics& statistics) {
    Parcel message;
    statistics.setAside(shard.floats(),
                        [&] { message = update.compressor->encode(shard, server, update.tag); });
    message.payloadBytes += statistics.size() * 4;
    const std::vector<float> values = statistics.gather(shard.floats());
    if (values.empty()) return message;
    std::vector<std::byte>& bytes =
        update.withStatistics.emplace_back(message.bytes.begin(), message.bytes.end());
    std::ranges::copy(std::as_bytes(std::span(values)), std::back_inserter(bytes));
    message.bytes = bytes;
    return message;
}

auto compressionTransform(const std::vector<RunningStatistics>& shards) {
    return [shards, servers = static_cast<int>(shards.size())](OutgoingUpdate& update) {
        if (!update.compressor) return;
        update.messages.clear();
        for (int server = 0; server < servers; ++server)
            update.messages.push_back(encodeShard(update, shardOf(update.values, servers, server), server,
                                                  shards[static_cast<std::size_t>(server)]));
    };
}

auto maskingTransform(const RunSpec& spec, const RunningStatistics& statistics) {
    return [spec, statistics](OutgoingUpdate& update) {
        const double gradients = gradientsIn(spec, update.steps, update.learningRate);
        statistics.scale(gradients, update.values.floats());  // FedNova normalises only the parameters
        const MaskingGrid grid(spec.privacy, update.round.cohort, update.round.samples);
        update.masked.resize(update.values.size());
        update.maskedNonFinite =
            !toFixedPoint(update.values.floats(), grid.fraction(grid.weightOf(update.samples)), 1 / gradients,
                          grid.range(), update.masked);
        update.keys->mask(update.masked);
        const auto bytes = std::as_bytes(std::span(update.masked));
        update.messages.assign(1, {.tag = update.tag, .bytes = bytes, .payloadBytes = std::ssize(bytes)});
    };
}

}  // namespace

UpdatePipeline::UpdatePipeline(const RunSpec& spec, const ModelPlan& model)
    : attack_(spec.attack),
      attackers_(selectAttackers(spec)),
      servers_(std::max(1, serversOf(spec))),
      statistics_(model),
      masks_(usesSecureAggregation(spec.privacy)),
      codec_(makeCodec(spec.compression)) {
    for (int server = 0; server < servers_; ++server) {
        const auto [begin, end] = chunkOf(model.trainedParameters(), servers_, server);
        shards_.push_back(statistics_.within({begin, end}));
    }
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!attackers_.empty())
        transforms_.push_back({"attack", attackTransform(spec, attackers_, statistics_)});
    if (noise && clientsClip(*noise)) transforms_.push_back({"clipping", clippingTransform(*noise)});
    if (noise && noise->at == NoiseAddedBy::Clients)
        transforms_.push_back({"noise", noiseTransform(*noise, spec.seed)});
    if (codec_) transforms_.push_back({"compression", compressionTransform(shards_)});
    if (masks_) transforms_.push_back({"masking", maskingTransform(spec, statistics_)});
}

std::vector<std::string_view> UpdatePipeline::names() const {
    std::vector<std::string_view> names;
    names.reserve(transforms_.size());
    for (const Transform& transform : transforms_) names.push_back(transform.name);
    return names;
}

void UpdatePipeline::apply(OutgoingUpdate& update) const {
    // These messages are views of the values, so they follow every transform that works in place.
    update.messages.clear();
    for (int server = 0; server < servers_; ++server)
        update.messages.push_back(parcelFrom(shardOf(update.values, servers_, server), update.tag));
    for (const Transform& transform : transforms_) transform.apply(update);
}

DecodedUpdate UpdatePipeline::decode(ReceivedBytes bytes, std::size_t elements, int server) const {
    DecodedUpdate decoded;
    if (masks_) {
        if (bytes.size() != elements * sizeof(std::uint32_t))
            throw CommError(CommError::Kind::WrongSize, "a masked update has an invalid length");
        decoded.masked.resize(elements);
        std::memcpy(decoded.masked.data(), bytes.data(), bytes.size());
        return decoded;
    }
    decoded.values.resize(elements);
    if (!codec_ || elements == 0) {
        copyFloats(Values(decoded.values), bytes);
        return decoded;
    }
    std::vector<float> statistics(static_cast<std::size_t>(statisticsAt(server).size()));
    const std::size_t tail = statistics.size() * sizeof(float);
    if (bytes.size() < tail)
        throw CommError(CommError::Kind::WrongSize, "a compressed update lacks its running statistics");
    codec_->add(bytes.first(bytes.size() - tail), decoded.values);
    std::ranges::copy(bytes.last(tail), std::as_writable_bytes(std::span(statistics)).begin());
    statisticsAt(server).scatter(statistics, decoded.values);
    return decoded;
}

bool UpdatePipeline::isAttacker(std::int64_t sender) const {
    return std::ranges::binary_search(attackers_, sender);
}

void UpdatePipeline::collude(std::span<std::vector<float>* const> attackers, std::int64_t total) const {
    if (!attackersCollude()) return;
    std::vector<std::span<const float>> honest;
    honest.reserve(attackers.size());
    for (const std::vector<float>* update : attackers) honest.emplace_back(*update);
    const std::vector<float> common = alieUpdate(std::get<AlieAttack>(attack_), honest, total);
    // One of several servers has only a shard, from which it has already taken the statistics.
    const RunningStatistics kept = servers_ > 1 ? RunningStatistics() : statistics_;
    for (std::vector<float>* update : attackers)
        kept.setAside(*update, [&] { std::ranges::copy(common, update->begin()); });
}

Values shardOf(Values whole, int servers, int index) {
    const auto [begin, end] = chunkOf(static_cast<std::int64_t>(whole.size()), servers, index);
    return whole.sub(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin));
}

std::uint64_t taskSeed(std::uint64_t runSeed, std::int64_t client, std::int64_t round) {
    return seedFor(seedFor(runSeed, "client trains", static_cast<std::uint64_t>(client)), "round",
                   static_cast<std::uint64_t>(round));
}

}  // namespace rondo
