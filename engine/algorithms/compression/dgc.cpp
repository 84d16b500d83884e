#include "engine/algorithms/compression/dgc.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/top_k.h"

namespace rondo {

std::int64_t RunLengthCodec::bytesFor(std::int64_t elements) const {
    return elements == 0 ? 0 : keptOf(elements, density_) * 6;
}

void RunLengthCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    encode(values, largest(values, keptOf(static_cast<std::int64_t>(values.size()), density_)), out);
}

void RunLengthCodec::encode(std::span<const float> values, std::span<const std::uint32_t> indices,
                            std::vector<std::byte>& out) {
    constexpr std::uint32_t kLongest = std::numeric_limits<std::uint16_t>::max();
    out.clear();
    out.reserve(indices.size() * 6);
    std::uint32_t next = 0;  // the first index not encoded yet
    for (const std::uint32_t index : indices) {
        for (; index - next > kLongest; next += kLongest + 1) {
            append(out, static_cast<std::uint16_t>(kLongest));
            append(out, 0.0f);
        }
        append(out, static_cast<std::uint16_t>(index - next));
        append(out, values[index]);
        next = index + 1;
    }
}

void RunLengthCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    constexpr std::size_t kEach = 6;
    // The number of values depends on the epoch and on the zeros between them, but is at least one.
    if (bytes.size() % kEach != 0 || bytes.empty() != into.empty())
        wrongEncoding(std::to_string(bytes.size()) + " bytes, expected 6 bytes per value");
    std::size_t next = 0;
    for (std::size_t place = 0; place < bytes.size(); place += kEach) {
        next += valueAt<std::uint16_t>(bytes, place);
        if (next >= into.size())
            wrongEncoding("index " + std::to_string(next) + " in a tensor of size " +
                          std::to_string(into.size()));
        into[next++] += valueAt<float>(bytes, place + 2);
    }
}

namespace {

class DeepGradientCompression final : public Residual {
  public:
    DeepGradientCompression(const DgcCompression& spec, double momentum, int workers)
        : spec_(spec),
          momentum_(static_cast<float>(momentum)),
          longest_(spec.clip / std::sqrt(static_cast<double>(workers))),
          density_(dgcDensity(spec, 0)) {}

    std::unique_ptr<GradientCodec> enterEpoch(std::int64_t epoch) override {
        density_ = dgcDensity(spec_, epoch);
        return std::make_unique<RunLengthCodec>(density_);
    }

    SquaredLengths encode(int part, std::span<float> gradient, std::vector<std::byte>& out) override {
        clip(gradient);
        std::vector<float>& velocity = velocities_.of(part, gradient.size());
        std::vector<float>& waiting = waiting_.of(part, gradient.size());
        for (std::size_t i = 0; i < gradient.size(); ++i) {
            velocity[i] = momentum_ * velocity[i] + gradient[i];
            waiting[i] += velocity[i];
        }
        const auto sent = largest(waiting, keptOf(static_cast<std::int64_t>(gradient.size()), density_));
        RunLengthCodec::encode(waiting, sent, out);
        const double wanted = squaredLength(waiting);
        for (const std::uint32_t i : sent) velocity[i] = waiting[i] = 0;
        return {wanted, squaredLength(waiting)};
    }
    void save(RankState& into, const std::string& prefix) const override {
        velocities_.save(into, prefix + "velocity.");
        waiting_.save(into, prefix + "waiting.");
    }
    void restore(StateReader& from, std::span<const std::int64_t> partSizes) override {
        KeptParts velocities = KeptParts::read(from, "velocity.", partSizes);
        KeptParts waiting = KeptParts::read(from, "waiting.", partSizes);
        from.end("dgc");
        velocities_ = std::move(velocities);
        waiting_ = std::move(waiting);
    }

  private:
    void clip(std::span<float> gradient) const {
        if (longest_ <= 0) return;
        const double length = std::sqrt(squaredLength(gradient));
        if (!(length > longest_)) return;
        const auto factor = static_cast<float>(longest_ / length);
        for (float& value : gradient) value *= factor;
    }

    const DgcCompression spec_;
    const float momentum_;
    const double longest_;
    double density_;
    KeptParts velocities_, waiting_;
};

}  // namespace

std::unique_ptr<Residual> deepGradientCompression(const DgcCompression& spec, double momentum, int workers) {
    return std::make_unique<DeepGradientCompression>(spec, momentum, workers);
}

double dgcDensity(const DgcCompression& spec, std::int64_t epoch) {
    static constexpr std::array kWarmup{0.25, 0.0625, 0.015625, 0.004};
    if (epoch >= spec.warmupEpochs) return spec.density;
    const auto stages = static_cast<std::int64_t>(kWarmup.size());
    return std::max(spec.density, kWarmup[static_cast<std::size_t>(epoch * stages / spec.warmupEpochs)]);
}

CompressionMethod compressionMethod(const DgcCompression& settings) {
    return {.route = CompressedRoute::Gather,
            .codec = std::make_unique<RunLengthCodec>(settings.density),
            .copiesKept = 2,
            .keepsMomentum = true,
            .flopsPerValue = {.encode = 75 + 2100 * settings.density, .decode = 90 * settings.density},
            .makeResidual = [settings](const RunSpec& spec) {
                const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
                // An asynchronous server uses each gradient alone, not their sum.
                const bool alone = !traitsOf(spec).lockStep();
                return deepGradientCompression(settings, sgd ? sgd->momentum : 0.0,
                                               alone ? 1 : meshOf(spec).data);
            }};
}

}  // namespace rondo
