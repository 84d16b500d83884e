#pragma once

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <string>
#include <utility>
#include <vector>

#include "engine/settings/described.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What `describe` says about one setting.
struct SettingWords {
    std::string path;  ///< without list indices: "faults.kind". For a setting with kinds, that of its object
    std::string label, help, unit, type, limits;
    boost::json::value defaultValue;   ///< null if it has none
    std::vector<std::string> choices;  ///< its kinds or named values
    std::vector<std::string> under;    ///< the kinds that have it, outermost first: "algorithm.kind: gossip"

    bool operator==(const SettingWords&) const = default;
};

class SettingLister final : public JsonValueVisitor {
  public:
    std::vector<SettingWords> all;

    void anyJson(const Field& field, boost::json::value& value) override {
        add(field, "string or object", value);
    }
    void text(const Field& field, std::string& value) override { add(field, "string", value); }
    void folder(const Field& field, std::string& value) override { add(field, "folder", value); }
    void file(const Field& field, std::string& value) override { add(field, "file", value); }
    void integer(const Field& field, std::int64_t& value, const IntegerLimits& limits) override {
        add(field, "integer", value, wordsFor(limits));
    }
    void real(const Field& field, double& value, const RealLimits& limits) override {
        add(field, "number", value, wordsFor(limits));
    }
    void boolean(const Field& field, bool& value) override { add(field, "boolean", value); }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits& limits) override {
        add(field, "integer", value ? boost::json::value(*value) : nullptr, wordsFor(limits));
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits& limits) override {
        add(field, "number", value ? boost::json::value(*value) : nullptr, wordsFor(limits));
    }
    void integers(const Field& field, std::vector<std::int64_t>& value, const IntegerLimits& each,
                  std::size_t max) override {
        add(field, "list of integers", value, itemsUpTo(max) + ", each " + wordsFor(each));
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits& each,
               std::size_t max) override {
        add(field, "list of numbers", values, itemsUpTo(max) + ", each " + wordsFor(each));
    }
    void texts(const Field& field, std::vector<std::string>& value, std::size_t max) override {
        add(field, "list of strings", value, itemsUpTo(max));
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& value,
               const IntegerLimits& each, std::size_t max) override {
        add(field, "list of pairs", value, itemsUpTo(max) + ", each number " + wordsFor(each));
    }
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view> names) override {
        add(field, "choice", std::string(names[index])).choices.assign(names.begin(), names.end());
    }
    void group(const Field& field, const std::function<void()>& inside) override {
        add(field, "object", boost::json::value());
        within(field, inside);
    }
    void kind(const Field& field, std::span<const std::string_view> names, std::size_t index,
              const std::function<void(std::size_t)>& select, const std::function<void()>& inside) override {
        add(field, "kind", std::string(names[index])).choices.assign(names.begin(), names.end());
        std::vector<SettingWords> outer = std::exchange(all, {});
        std::vector<std::vector<SettingWords>> ofKinds;
        for (std::size_t i = 0; i < names.size(); ++i) {
            select(i);
            within(field, inside);
            ofKinds.push_back(std::exchange(all, {}));
        }
        select(index);
        all = std::move(outer);
        for (std::size_t i = 0; i < names.size(); ++i)
            for (SettingWords setting : ofKinds[i]) {
                const bool common = std::ranges::all_of(
                    ofKinds, [&](const auto& settings) { return std::ranges::count(settings, setting) > 0; });
                if (!common)
                    setting.under.insert(setting.under.begin(), prefix_ + std::string(field.key) +
                                                                    ".kind: " + std::string(names[i]));
                if (!common || i == 0) all.push_back(std::move(setting));
            }
    }
    void list(const Field& field, std::size_t, const std::function<void(std::size_t)>& resize,
              const std::function<void(std::size_t)>& item, std::size_t max) override {
        add(field, "list of objects", boost::json::value(boost::json::array_kind), itemsUpTo(max))
            .unit.clear();
        resize(1);
        within(field, [&] { item(0); });
        resize(0);
    }

  private:
    static std::string itemsUpTo(std::size_t max) { return "up to " + std::to_string(max) + " items"; }
    SettingWords& add(const Field& field, const char* type, const auto& value, std::string limits = {}) {
        all.push_back({prefix_ + std::string(field.key),
                       std::string(field.label),
                       std::string(field.help),
                       std::string(field.unit),
                       type,
                       std::move(limits),
                       boost::json::value_from(value),
                       {},
                       {}});
        return all.back();
    }
    void within(const Field& field, const std::function<void()>& inside) {
        const std::string outer = prefix_;
        prefix_ += std::string(field.key) + ".";
        inside();
        prefix_ = outer;
    }

    std::string prefix_;
};

/// Every setting of every kind, in the order of the file. A setting that only some kinds have is listed once
/// for each of them.
template <class Spec = RunSpec>
std::vector<SettingWords> everySetting() {
    SettingLister lister;
    Spec().describe(lister);
    return std::move(lister.all);
}

}  // namespace rondo
