#include "engine/algorithms/compression/residual.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/compression/codec_loops.h"

namespace rondo {

namespace {

class NoErrorFeedback final : public Residual {
  public:
    NoErrorFeedback(const GradientCodec& codec, Random& random) : codec_(codec), random_(random) {}
    SquaredLengths encode(int, std::span<float> gradient, std::vector<std::byte>& out) override {
        return codec_.encodeAndSubtract(gradient, random_, out);
    }

  private:
    const GradientCodec& codec_;
    Random& random_;
};

class ErrorFeedback final : public Residual {
  public:
    ErrorFeedback(const GradientCodec& codec, Random& random) : codec_(codec), random_(random) {}
    SquaredLengths encode(int part, std::span<float> gradient, std::vector<std::byte>& out) override {
        std::vector<float>& error = errors_.of(part, gradient.size());
        addValues(gradient, error);
        return codec_.encodeAndSubtract(error, random_, out);
    }
    void save(RankState& into, const std::string& prefix) const override {
        errors_.save(into, prefix + "error.");
    }
    void restore(StateReader& from, std::span<const std::int64_t> partSizes) override {
        KeptParts errors = KeptParts::read(from, "error.", partSizes);
        from.end("error feedback");
        errors_ = std::move(errors);
    }

  private:
    const GradientCodec& codec_;
    Random& random_;
    KeptParts errors_;
};

class Contractive final : public Residual {
  public:
    Contractive(const GradientCodec& codec, Random& random) : codec_(codec), random_(random) {}
    SquaredLengths encode(int, std::span<float> gradient, std::vector<std::byte>& out) override {
        const auto factor = static_cast<float>(1 / (1 + codec_.relativeVariance(gradient)));
        std::vector<float> sent(gradient.size());
        std::ranges::transform(gradient, sent.begin(), [factor](float value) { return factor * value; });
        codec_.encode(sent, random_, out);
        std::ranges::fill(sent, 0.0f);
        codec_.add(out, sent);
        for (std::size_t i = 0; i < sent.size(); ++i) sent[i] -= gradient[i];
        return {squaredLength(gradient), squaredLength(sent)};
    }

  private:
    const GradientCodec& codec_;
    Random& random_;
};

}  // namespace

std::unique_ptr<Residual> contractive(const GradientCodec& codec, Random& random) {
    return std::make_unique<Contractive>(codec, random);
}
std::unique_ptr<Residual> noErrorFeedback(const GradientCodec& codec, Random& random) {
    return std::make_unique<NoErrorFeedback>(codec, random);
}
std::unique_ptr<Residual> errorFeedback(const GradientCodec& codec, Random& random) {
    return std::make_unique<ErrorFeedback>(codec, random);
}

std::vector<float>& KeptParts::of(int part, std::size_t size) {
    std::vector<float>& values = parts_[part];
    values.resize(size);
    return values;
}

void KeptParts::save(RankState& into, const std::string& name) const {
    for (const auto& [part, values] : parts_)
        if (!values.empty()) into.floats.emplace_back(name + std::to_string(part), values);
}

KeptParts KeptParts::read(StateReader& from, const std::string& name, std::span<const std::int64_t> sizes) {
    KeptParts kept;
    for (std::size_t part = 0; part < sizes.size(); ++part)
        if (const auto values = from.floats(name + std::to_string(part), sizes[part]))
            kept.parts_[static_cast<int>(part)].assign(values->begin(), values->end());
    return kept;
}

}  // namespace rondo
