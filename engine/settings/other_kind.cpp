#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value_from.hpp>
#include <map>
#include <set>
#include <tuple>

#include "engine/base/typed_input.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/usual_names.h"
#include "engine/settings/validate.h"
#include "engine/spec/layer_words.h"
#include "engine/spec/spec_visitor.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace json = boost::json;

namespace {

/// Label, help and unit of every setting directly in one object, by key.
class Described final : public SpecVisitor {
  public:
    using Words = std::tuple<std::string, std::string, std::string>;
    using ByKey = std::map<std::string, Words, std::less<>>;

    static ByKey in(std::string_view path, RunSpec spec) {
        Described described(path);
        spec.describe(described);
        return std::move(described.found_);
    }

    void text(const Field& field, std::string&) override { note(field); }
    void integer(const Field& field, std::int64_t&, const IntegerLimits&) override { note(field); }
    void real(const Field& field, double&, const RealLimits&) override { note(field); }
    void boolean(const Field& field, bool&) override { note(field); }
    void unlistedSwitch(std::string_view key, bool&) override { note({.key = key}); }
    void optionalInteger(const Field& field, std::optional<std::int64_t>&, const IntegerLimits&) override {
        note(field);
    }
    void optionalReal(const Field& field, std::optional<double>&, const RealLimits&) override { note(field); }
    void integers(const Field& field, std::vector<std::int64_t>&, const IntegerLimits&,
                  std::size_t) override {
        note(field);
    }
    void reals(const Field& field, std::vector<double>&, const RealLimits&, std::size_t) override {
        note(field);
    }
    void texts(const Field& field, std::vector<std::string>&, std::size_t) override { note(field); }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>&, const IntegerLimits&,
               std::size_t) override {
        note(field);
    }
    void choice(const Field& field, std::size_t&, std::span<const std::string_view>) override { note(field); }
    void group(const Field& field, const std::function<void()>& inside) override { enter(field, inside); }
    void kind(const Field& field, std::span<const std::string_view>, std::size_t,
              const std::function<void(std::size_t)>&, const std::function<void()>& inside) override {
        enter(field, inside);
    }
    void list(const Field& field, std::size_t, const std::function<void(std::size_t)>&,
              const std::function<void(std::size_t)>&, std::size_t) override {
        note(field);
    }

  private:
    explicit Described(std::string_view path) : left_(path) {}
    void note(const Field& field) {
        if (left_.empty())
            found_.emplace(field.key,
                           Words{std::string(field.label), std::string(field.help), std::string(field.unit)});
    }
    void enter(const Field& field, const std::function<void()>& inside) {
        note(field);
        const std::size_t dot = left_.find('.');
        if (left_.empty() || !sameName(field.key, left_.substr(0, dot))) return;
        const std::string_view before = left_;
        left_ = dot == std::string_view::npos ? std::string_view() : left_.substr(dot + 1);
        inside();
        left_ = before;
    }

    std::string_view left_;  ///< of the path, from here on
    ByKey found_;
};

/// As far as they can be read.
RunSpec specOf(const json::value& settings, Problems& problems) {
    RunSpec spec;
    if (settings.is_object()) readInto(spec, settings.as_object(), problems);
    return spec;
}

/// Settings of the object at `path` that something is wrong with.
std::set<std::string> problemsIn(const json::value& settings, std::string_view path) {
    Problems problems;
    const RunSpec spec = specOf(settings, problems);
    if (problems.empty()) problems = validate(spec);
    std::set<std::string> keys;
    for (const Problem& problem : problems) {
        const std::string_view where = problem.where;
        if (where.size() <= path.size() || where[path.size()] != '.' ||
            !sameName(where.substr(0, path.size()), path))
            continue;
        const std::string_view inside = where.substr(path.size() + 1);
        keys.emplace(inside.substr(0, inside.find('.')));
    }
    return keys;
}

/// Lists the layers of the model that was there, so that they can be changed one by one.
void takeApart(const ModelSpec& before, json::object& settings, std::string_view path) {
    if (!sameName(path, "model") || !sameName(settings.at("kind").as_string(), LayersModel::kind) ||
        std::ranges::any_of(settings, [](const auto& one) { return sameName(one.key(), "layers"); }))
        return;
    if (const auto layers = inWords(before)) settings["layers"] = json::value_from(*layers);
}

}  // namespace

void setKind(json::value& settings, std::string_view typedPath, std::string_view kind) {
    const std::string path = standardPath(typedPath), stem = path + '.';
    json::value* const place = findSetting(settings, path);
    if (!place || !place->is_object()) return;
    Problems unread;
    const RunSpec before = specOf(settings, unread);
    const auto described = Described::in(path, before);
    const std::set<std::string> wrongBefore = problemsIn(settings, path);
    json::object typed = std::move(place->as_object()), next{{"kind", json::value(kind)}};
    json::object common;  // what the old kind knows, under its standard name or its alias
    for (const auto& member : typed) {
        if (sameName(member.key(), "kind")) continue;
        std::string_view known;
        for (const auto& [key, words] : described)
            for (const std::string_view name : {std::string_view(key), aliasOf(stem, key)})
                if (sameName(member.key(), name)) known = name;
        if (known.empty())
            next[member.key()] = member.value();  // may be meant for the new kind
        else
            common.emplace(known, member.value());
    }
    *place = next;

    const AcceptedName* usual = findAcceptedName(stem + "kind=", kind);
    std::set<std::string> kept;
    for (const auto& [key, words] : Described::in(path, specOf(settings, unread))) {
        const auto known = described.find(key);
        if (known == described.end() || known->second != words) continue;
        for (const std::string_view name : {std::string_view(key), aliasOf(stem, key)})
            if (const json::value* given = common.if_contains(name);
                given && !(usual && usual->replaces(key, *given))) {
                place->as_object()[name] = *given;
                kept.emplace(name);
            }
    }
    // First what is wrong with this kind only; then all, since one of them may be wrong without another.
    const auto wrongNow = [&] {
        std::set<std::string> keys = problemsIn(settings, path);
        std::erase_if(keys, [&](const std::string& key) { return wrongBefore.contains(key); });
        return keys;
    };
    for (const std::string& key : wrongNow())
        for (const std::string_view name : {std::string_view(key), aliasOf(stem, key)})
            if (kept.erase(std::string(name)) > 0) place->as_object().erase(name);
    if (!wrongNow().empty())
        for (const std::string& key : kept) place->as_object().erase(key);
    takeApart(before.model, place->as_object(), path);
}

}  // namespace rondo
