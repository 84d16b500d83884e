#pragma once

#include <algorithm>
#include <set>
#include <string>

#include "engine/spec/spec_visitor.h"
#include "tests/support/runs/random_runs.h"

namespace rondo::test {

/// Changes some settings to small random values. It knows only what `describe` says about them, so it also
/// changes settings that are added later. The result need not be valid.
class SettingDrawer final : public SpecVisitor {
  public:
    /// A setting that is changed whenever it applies. Its neighbours often are, since it may need them.
    struct Focus {
        std::string path = {};    ///< without list indices, such as "faults.kind"
        std::string choice = {};  ///< the value for a setting that has named ones
    };

    /// `fixed` has the paths of the settings to leave alone; "stop.*" stands for all inside an object.
    SettingDrawer(RandomRuns& random, const std::set<std::string>& fixed, Focus focus)
        : random_(random), fixed_(fixed), focus_(std::move(focus)) {}
    bool reachedFocus() const { return reachedFocus_; }

    void integer(const Field& field, std::int64_t& value, const IntegerLimits& limits) override {
        if (changes(field)) value = drawInteger(value, limits);
    }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits& limits) override {
        if (changes(field)) value = drawInteger(value.value_or(-1), limits);
    }
    void real(const Field& field, double& value, const RealLimits& limits) override {
        if (changes(field)) value = drawReal(value, limits);
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits& limits) override {
        if (changes(field)) value = drawReal(value.value_or(0), limits);
    }
    void boolean(const Field& field, bool& value) override {
        if (changes(field)) value = !value;
    }
    void integers(const Field& field, std::vector<std::int64_t>& values, const IntegerLimits& each,
                  std::size_t /*max*/) override {
        if (changes(field)) values = {drawInteger(-1, each)};
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits& each,
               std::size_t /*max*/) override {
        if (changes(field)) values = {drawReal(0, each)};
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& values,
               const IntegerLimits& each, std::size_t /*max*/) override {
        if (changes(field)) values = {{each.low, drawInteger(each.low, each)}};
    }
    void text(const Field& /*field*/, std::string& /*value*/) override {}
    void texts(const Field& /*field*/, std::vector<std::string>& /*values*/, std::size_t /*max*/) override {}
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view> names) override {
        if (changes(field)) index = drawIndex(field, names);
    }
    void group(const Field& field, const std::function<void()>& inside) override { within(field, inside); }
    void kind(const Field& field, std::span<const std::string_view> names, std::size_t /*index*/,
              const std::function<void(std::size_t)>& select, const std::function<void()>& inside) override {
        if (changes(field)) select(drawIndex(field, names));
        within(field, inside);
    }
    void list(const Field& field, std::size_t size, const std::function<void(std::size_t)>& resize,
              const std::function<void(std::size_t)>& item, std::size_t /*max*/) override {
        if (!changes(field)) return;
        resize(size + 1);
        const double outer = std::exchange(chance_, kChanceNearby);
        within(field, [&] { item(size); });
        chance_ = outer;
    }

  private:
    static constexpr double kChanceNearby = 0.25, kChanceElsewhere = 0.03;

    std::string pathOf(const Field& field) const { return prefix_ + std::string(field.key); }
    bool changes(const Field& field) {
        const std::string path = pathOf(field);
        if (!field.applies || fixed_.contains(path)) return false;
        if (path == focus_.path) return reachedFocus_ = true;
        if (focus_.path.starts_with(path + '.')) return random_.chance(0.5);
        const bool isNearby = !prefix_.empty() && focus_.path.starts_with(prefix_);
        return random_.chance(isNearby ? kChanceNearby : chance_);
    }
    void within(const Field& field, const std::function<void()>& inside) {
        if (!field.applies || fixed_.contains(pathOf(field) + ".*")) return;
        const std::string outer = std::exchange(prefix_, pathOf(field) + '.');
        inside();
        prefix_ = outer;
    }

    std::size_t drawIndex(const Field& field, std::span<const std::string_view> names) {
        const auto wanted = std::ranges::find(names, focus_.choice);
        if (pathOf(field) == focus_.path && wanted != names.end())
            return static_cast<std::size_t>(wanted - names.begin());
        return static_cast<std::size_t>(random_.below(std::ssize(names)));
    }
    std::int64_t drawInteger(std::int64_t present, const IntegerLimits& limits) {
        const std::int64_t drawn = std::max<std::int64_t>(limits.low, 0) + random_.below(5);
        return std::min(drawn == present ? drawn + 1 : drawn, limits.high);
    }
    /// Within a factor of five of the present value, or mostly below 1 if there is none.
    double drawReal(double present, const RealLimits& limits) {
        for (int attempt = 0; attempt < 20; ++attempt) {
            const double drawn =
                present > 0 ? present * random_.logUniform(0.2, 5) : random_.logUniform(0.003, 10);
            if (allows(limits, drawn)) return drawn;
        }
        return limits.low + 1;
    }

    RandomRuns& random_;
    const std::set<std::string>& fixed_;
    const Focus focus_;
    std::string prefix_;
    double chance_ = kChanceElsewhere;
    bool reachedFocus_ = false;
};

}  // namespace rondo::test
