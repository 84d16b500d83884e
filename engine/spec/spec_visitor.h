#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/limits.h"
#include "engine/base/names.h"

namespace rondo {

/// The texts of one setting: its key in the file; its label, help and unit on the screen. The unit of a list
/// is the name of one item. `applies`: false if the setting has no effect with the present other settings, so
/// that a form can hide it. `unset`: it says nothing, and is not written.
struct Field {
    std::string_view key;
    std::string_view label;
    std::string_view help;
    std::string_view unit = {};
    bool applies = true;
    bool unset = false;
};

/// Largest values that several settings share.
struct RunLimits {
    static constexpr std::int64_t workers = 4096;
    static constexpr std::int64_t gpus = 1 << 20;  ///< of a large model, whose ranks are representatives
    static constexpr std::int64_t microBatches = 4096;
    static constexpr std::int64_t clients = 20'000;
    static constexpr std::int64_t steps = 1'000'000'000;  ///< also of epochs and rounds
    static constexpr std::int64_t samples = 10'000'000;   ///< generated, or read from IDX files
    static constexpr double seconds = 4e6;                ///< of a run; below kLongestRun (base/clock.h)
};

/// Visits all settings of a run. Each struct of settings has a function `describe`, which calls one function
/// of the visitor for each setting, in the order of the file and the form. Reading, writing and the form are
/// visitors (engine/settings), so a setting is described in one place only.
class SpecVisitor {
  public:
    virtual ~SpecVisitor() = default;
    virtual void text(const Field&, std::string&) = 0;
    virtual void folder(const Field& field, std::string& value) { text(field, value); }
    virtual void file(const Field& field, std::string& value) { text(field, value); }
    virtual void integer(const Field&, std::int64_t&, const IntegerLimits&) = 0;
    virtual void real(const Field&, double&, const RealLimits&) = 0;
    virtual void boolean(const Field&, bool&) = 0;
    /// A boolean that is read and written, but that no form or reference offers (stored/earlier_readings.h).
    virtual void unlistedSwitch(std::string_view /*key*/, bool&) {}
    /// True, false or not set. A visitor that does not override it sees a choice of auto, true and false.
    virtual void optionalBoolean(const Field& field, std::optional<bool>& value) {
        static constexpr std::string_view kNames[]{"auto", "true", "false"};
        std::size_t index = !value ? 0 : *value ? 1 : 2;
        choice(field, index, kNames);
        value = index == 0 ? std::nullopt : std::optional(index == 1);
    }
    virtual void optionalInteger(const Field&, std::optional<std::int64_t>&, const IntegerLimits&) = 0;
    /// A whole number, or empty for "auto". A visitor that does not override it sees an optional integer.
    virtual void integerOrAuto(const Field& field, std::optional<std::int64_t>& value,
                               const IntegerLimits& limits) {
        optionalInteger(field, value, limits);
    }
    virtual void optionalReal(const Field&, std::optional<double>&, const RealLimits&) = 0;
    virtual void integers(const Field&, std::vector<std::int64_t>&, const IntegerLimits& each,
                          std::size_t most) = 0;
    /// An empty list is not written.
    virtual void reals(const Field&, std::vector<double>&, const RealLimits& each, std::size_t max) = 0;
    /// Each without commas and semicolons, which separate them where they are typed in one line.
    virtual void texts(const Field&, std::vector<std::string>&, std::size_t most) = 0;
    /// Pairs of whole numbers, [[0, 1], [1, 2]] in the file.
    virtual void pairs(const Field&, std::vector<std::pair<std::int64_t, std::int64_t>>&,
                       const IntegerLimits& each, std::size_t most) = 0;
    /// One of `names`; `index` is the chosen one.
    virtual void choice(const Field&, std::size_t& index, std::span<const std::string_view> names) = 0;
    /// An object; `inside` visits its settings.
    virtual void group(const Field&, const std::function<void()>& inside) = 0;
    /// An object whose `kind` is one of `names`; `index` is the present one. `select(i)` changes it to the
    /// i-th kind with its defaults; `inside` then visits the settings of that kind.
    virtual void kind(const Field&, std::span<const std::string_view> names, std::size_t index,
                      const std::function<void(std::size_t)>& select,
                      const std::function<void()>& inside) = 0;
    /// A list of objects: `resize(n)` makes it n long, `item(i)` visits the settings of the i-th.
    virtual void list(const Field&, std::size_t size, const std::function<void(std::size_t)>& resize,
                      const std::function<void(std::size_t)>& item, std::size_t most) = 0;
};

/// A setting that is one value of an enum, by the names listed beside it (names.h).
template <Named Enum>
void choose(SpecVisitor& v, const Field& field, Enum& value) {
    static constexpr auto all = namesOf(Enum{});
    auto index = static_cast<std::size_t>(value);
    v.choice(field, index, all);
    value = static_cast<Enum>(index);
}

/// A setting with kinds, each with its own settings; `common` visits the settings that all kinds have.
template <class... Kind>
void chooseKind(
    SpecVisitor& v, const Field& field, std::variant<Kind...>& value,
    const std::function<void()>& common = [] {}) {
    const auto select = [&](std::size_t chosen) {
        if (chosen != value.index()) value = alternativeAt<std::variant<Kind...>>(chosen);
    };
    const auto inside = [&] {
        std::visit(
            [&](auto& kind) {
                if constexpr (requires { kind.describe(v); }) kind.describe(v);
            },
            value);
        common();
    };
    v.kind(field, KindsOf<std::variant<Kind...>>::names, value.index(), select, inside);
}

/// A list of structs with settings.
template <class Item>
void describeList(SpecVisitor& v, const Field& field, std::vector<Item>& items, std::size_t most) {
    v.list(
        field, items.size(), [&](std::size_t n) { items.resize(n); },
        [&](std::size_t i) { items[i].describe(v); }, most);
}

}  // namespace rondo
