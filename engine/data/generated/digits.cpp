#include "engine/data/generated/digits.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <numeric>

#include "engine/base/shared_work.h"
#include "engine/data/batches/planned_labels.h"
#include "engine/data/dataset.h"
#include "engine/data/generated/portable_math.h"

namespace rondo {

namespace {

float bellF(Random& random) {
    return static_cast<float>(bell(random));
}
float between(Random& random, double low, double high) {
    return static_cast<float>(random.uniform(low, high));
}

constexpr std::size_t kMostStrokePoints = 16;

/// Maps the points of one written digit to the image: slant, rotation, size, position, and slow waves that
/// bend the strokes (elastic distortion).
class DigitPlacement {
  public:
    DigitPlacement(const Writer& writer, Random& random) {
        const float slant = writer.slant + 0.07f * bellF(random);
        const float angle = 0.095f * bellF(random);
        const float size = writer.height * (1 + 0.06f * bellF(random));
        const float wide = size * writer.width * (1 + 0.08f * bellF(random));
        const float c = 1 - angle * angle / 2, s = angle;
        xx_ = c * wide, xy_ = -slant * c * size - s * size;
        yx_ = s * wide, yy_ = c * size - s * slant * size;
        centreX_ = kDigitSide / 2.0f + 1.25f * bellF(random);
        centreY_ = kDigitSide / 2.0f + 1.05f * bellF(random);
        for (Wave& w : waves_) {
            w.alongX = between(random, -1.1, 1.1), w.alongY = between(random, -1.1, 1.1);
            w.phase = between(random, 0, 1);
            w.toX = 0.55f * bellF(random), w.toY = 0.55f * bellF(random);
        }
    }

    PenPoint operator()(PenPoint p) const {
        PenPoint out{centreX_ + xx_ * p.x + xy_ * p.y, centreY_ + yx_ * p.x + yy_ * p.y};
        for (const Wave& w : waves_) {
            const float height = wave(w.alongX * p.x + w.alongY * p.y + w.phase);
            out.x += w.toX * height, out.y += w.toY * height;
        }
        return out;
    }

  private:
    struct Wave {
        float alongX, alongY, phase, toX, toY;
    };
    float xx_, xy_, yx_, yy_, centreX_, centreY_;
    std::array<Wave, 3> waves_;
};

/// The distance of each pixel's centre from the edge of the nearest stroke; negative inside of it.
class Paper {
  public:
    Paper() { edge_.fill(kFar); }

    /// Adds a straight piece of a stroke, whose width changes from `fromRadius` to `toRadius`.
    void line(PenPoint from, PenPoint to, float fromRadius, float toRadius) {
        const float reach = std::max(fromRadius, toRadius) + kFar;
        const float dx = to.x - from.x, dy = to.y - from.y;
        const float perLength = 1 / std::max(dx * dx + dy * dy, 1e-6f);
        const int left = pixelAt(std::min(from.x, to.x) - reach),
                  right = pixelAt(std::max(from.x, to.x) + reach);
        const int top = pixelAt(std::min(from.y, to.y) - reach),
                  bottom = pixelAt(std::max(from.y, to.y) + reach);
        // Whole blocks let the compiler use vectors. Pixels beyond `right` are too far away to change.
        for (int y = top; y <= bottom; ++y) {
            const float py = static_cast<float>(y) + 0.5f - from.y;
            for (int block = left; block <= right; block += kBlock) {
                float* const nearest =
                    &edge_[static_cast<std::size_t>(y) * kRow + static_cast<std::size_t>(block)];
                for (int i = 0; i < kBlock; ++i) {
                    const float px = static_cast<float>(block + i) + 0.5f - from.x;
                    const float t = limited((px * dx + py * dy) * perLength, 1);
                    const float ox = px - t * dx, oy = py - t * dy;
                    const float edge =
                        std::sqrt(ox * ox + oy * oy) - (fromRadius + t * (toRadius - fromRadius));
                    nearest[i] = edge < nearest[i] ? edge : nearest[i];
                }
            }
        }
    }

    /// Writes the pixels: edges fade over `kFar` pixels on either side, with a little noise as from a
    /// scanner.
    void develop(float ink, float noise, Random& random, std::span<std::uint8_t> pixels) const {
        std::array<std::uint8_t, kDigitPixels> grains;
        for (std::size_t i = 0; i < kDigitPixels; i += 8) {
            const std::uint64_t bits = random.bits();
            for (std::size_t k = 0; k < 8; ++k) grains[i + k] = static_cast<std::uint8_t>(bits >> 8 * k);
        }
        std::array<float, kDigitPixels> edges;
        for (std::size_t y = 0; y < kDigitSide; ++y)
            std::copy_n(&edge_[y * kRow], kDigitSide, &edges[y * kDigitSide]);
        std::uint8_t* const out = pixels.data();
        for (std::size_t i = 0; i < kDigitPixels; ++i) {
            const float grain = static_cast<float>(grains[i] - 128) * noise;
            const float cover = limited((kFar - edges[i]) / (2 * kFar), 1);
            // Most noise is where the ink is; paper stays nearly white.
            out[i] = static_cast<std::uint8_t>(limited(255 * cover * ink + grain * (0.15f + cover), 255));
        }
    }

  private:
    static constexpr float kFar = 0.75f;
    static constexpr int kBlock = 4;
    static constexpr std::size_t kRow = kDigitSide + kBlock;
    static float limited(float v, float most) {
        v = v < 0 ? 0 : v;
        return most < v ? most : v;
    }
    static int pixelAt(float v) { return std::clamp(static_cast<int>(std::floor(v)), 0, kDigitSide - 1); }
    std::array<float, kDigitSide * kRow> edge_;
};

/// A point of the smooth curve through b and c (Catmull–Rom: Catmull and Rom 1974), t from 0 at b to 1 at c.
PenPoint onCurve(PenPoint a, PenPoint b, PenPoint c, PenPoint d, float t) {
    const auto along = [t](float p, float q, float r, float s) {
        return q + 0.5f * t * (r - p + t * (2 * p - 5 * q + 4 * r - s + t * (3 * (q - r) + s - p)));
    };
    return {along(a.x, b.x, c.x, d.x), along(a.y, b.y, c.y, d.y)};
}

}  // namespace

Writer makeWriter(std::uint64_t seed) {
    Random random(seed);
    Writer writer;
    writer.slant = std::clamp(0.12f + 0.2f * bellF(random), -0.3f, 0.6f);
    writer.width = between(random, 0.75, 1.2);
    writer.height = between(random, 17, 21.5);
    writer.penRadius = between(random, 0.75, 1.75);
    writer.unsteadiness = between(random, 0.012, 0.035);
    writer.ink = between(random, 0.8, 1.1);
    for (int digit = 0; digit < 10; ++digit) {
        writer.favourite[static_cast<std::size_t>(digit)] =
            static_cast<std::uint8_t>(random.below(glyphsOf(digit).size()));
    }
    writer.habit = random.bits();
    return writer;
}

void writeDigit(int digit, const Writer& writer, Random random, std::span<std::uint8_t> pixels) {
    const std::span<const Glyph> ways = glyphsOf(digit);
    const std::size_t way = random.uniform() < 0.85 ? writer.favourite[static_cast<std::size_t>(digit)]
                                                    : random.below(ways.size());
    Random habit(seedFor(writer.habit, "strokes", static_cast<std::uint64_t>(digit) * 8 + way));
    const DigitPlacement place(writer, random);
    const float radius = std::max(0.6f, writer.penRadius * (1 + 0.1f * bellF(random)));
    const float pressurePhase = between(random, 0, 1);

    Paper paper;
    for (const PenStroke stroke : ways[way]) {
        std::array<PenPoint, kMostStrokePoints> points;
        const std::size_t count = std::min(stroke.size(), points.size());
        for (std::size_t i = 0; i < count; ++i) {
            const float hand = writer.unsteadiness;
            points[i] = {stroke[i].x + 0.03f * bellF(habit) + hand * bellF(random),
                         stroke[i].y + 0.025f * bellF(habit) + hand * bellF(random)};
        }
        // A stroke begins a little late, or ends a little too early or too late.
        const float early = between(random, -0.15, 0.25), late = between(random, -0.25, 0.2);
        points[0] = onCurve(points[0], points[0], points[1], points[1], std::max(early, 0.0f));
        points[count - 1].x += late * (points[count - 1].x - points[count - 2].x) * 0.6f;
        points[count - 1].y += late * (points[count - 1].y - points[count - 2].y) * 0.6f;

        constexpr int kPieces = 5;
        PenPoint from = place(points[0]);
        float fromRadius = radius;
        for (std::size_t i = 0; i + 1 < count; ++i) {
            const PenPoint before = points[i == 0 ? 0 : i - 1], after = points[std::min(i + 2, count - 1)];
            for (int piece = 1; piece <= kPieces; ++piece) {
                const float t = static_cast<float>(piece) / kPieces;
                const PenPoint to = place(onCurve(before, points[i], points[i + 1], after, t));
                const float pressure = wave((static_cast<float>(i) + t) * 0.21f + pressurePhase);
                const float toRadius = radius * (1 + 0.13f * pressure);
                paper.line(from, to, fromRadius, toRadius);
                from = to, fromRadius = toRadius;
            }
        }
    }
    paper.develop(writer.ink * (1 + 0.05f * bellF(random)), 0.1f, random, pixels);
}

namespace {

constexpr std::int64_t kWriters = 120;
constexpr std::int64_t kClasses = 10;

/// A permutation of 0 … n−1 that depends only on seed, purpose and index.
template <std::size_t N>
std::array<std::int32_t, N> permutation(std::uint64_t seed, std::string_view purpose, std::int64_t index) {
    std::array<std::int32_t, N> order;
    std::iota(order.begin(), order.end(), 0);
    Random(seedFor(seed, purpose, static_cast<std::uint64_t>(index))).shuffle(std::span<std::int32_t>(order));
    return order;
}

/// Ten consecutive samples are the ten digits by one writer, in random order, and 120 such rows are by the
/// 120 writers, in random order. So classes and writers are balanced in a set of any size, and the first n
/// samples don't depend on how many follow.
Samples makeLabels(std::int64_t count, std::uint64_t seed, std::string_view purpose) {
    Samples samples;
    samples.shape = {{1, kDigitSide, kDigitSide}, kClasses};
    samples.labels.reserve(static_cast<std::size_t>(count));
    samples.writers.reserve(static_cast<std::size_t>(count));
    std::array<std::int32_t, kWriters> turns{};
    for (std::int64_t row = 0; row * kClasses < count; ++row) {
        const auto order = permutation<kClasses>(seedFor(seed, purpose), "order", row);
        if (row % kWriters == 0)
            turns = permutation<kWriters>(seedFor(seed, purpose), "writers", row / kWriters);
        for (std::int64_t k = 0; k < kClasses && row * kClasses + k < count; ++k) {
            samples.labels.push_back(static_cast<std::uint8_t>(order[static_cast<std::size_t>(k)]));
            samples.writers.push_back(turns[static_cast<std::size_t>(row % kWriters)]);
        }
    }
    return samples;
}

Samples makeSet(std::int64_t count, std::uint64_t seed, std::string_view purpose,
                std::span<const Writer> writers, int threads, const std::stop_token& stop) {
    Samples samples = makeLabels(count, seed, purpose);
    samples.pixels.resize(static_cast<std::size_t>(count) * kDigitPixels);
    const std::int64_t parts = std::clamp<std::int64_t>(threads, 1, std::max<std::int64_t>(1, count / 160));
    shareWork(static_cast<std::size_t>(parts), threads, [&](std::size_t number) {
        const auto part = static_cast<std::int64_t>(number);
        const auto end = static_cast<std::size_t>(count * (part + 1) / parts);
        for (auto i = static_cast<std::size_t>(count * part / parts); i < end && !stop.stop_requested(); ++i)
            writeDigit(samples.labels[i], writers[static_cast<std::size_t>(samples.writers[i])],
                       Random(seedFor(seed, purpose, i)),
                       std::span(samples.pixels).subspan(i * kDigitPixels, kDigitPixels));
    });
    if (stop.stop_requested()) throw DataCancelled();
    return samples;
}

}  // namespace

Samples trainingLabelsOf(const DigitsData& data, std::uint64_t seed) {
    return makeLabels(data.train, seed, "digits");
}

/// 120 writers, the same for training and test. Classes and writers are balanced, and the first n samples
/// don't depend on how many follow.
Dataset DigitsData::load(const LoadOptions& options) const {
    const auto& [seed, threads, watch] = options;
    std::vector<Writer> writers;
    writers.reserve(kWriters);
    for (std::int64_t w = 0; w < kWriters; ++w) {
        writers.push_back(makeWriter(seedFor(seed, "digits writer", static_cast<std::uint64_t>(w))));
    }
    return {makeSet(train, seed, "digits", writers, threads, watch),
            makeSet(test, seed, "digits test", writers, threads, watch)};
}

}  // namespace rondo
