#include "engine/settings/run_spec_json.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <charconv>
#include <cmath>
#include <filesystem>

#include "engine/base/json/json_fault.h"
#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/base/version.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/described.h"
#include "engine/settings/large_model_rules.h"
#include "engine/settings/validate.h"
#include "engine/spec/data_paths.h"
#include "engine/stored/earlier_readings.h"
#include "engine/stored/released_names.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::size_t kMostText = 16u << 20;

Result<json::value> parsed(std::string_view text) {
    JsonText read = readTypedJson(text);
    if (read) {
        if (const auto key = repeatedKey(text)) return Problem{*key, "given twice; keep only one"};
        return std::move(read.value);
    }
    const JsonFault fault = jsonFaultIn(text);
    const bool told = !fault.what.empty();
    return Problem{"", "not JSON: " + lineAndColumn(text, told ? fault.at : read.at) + ": " +
                           (told ? fault.what : read.error.message())};
}

/// The values that the controls of a demo have for a setting.
std::vector<json::value*> demoValuesOf(json::value& settings, std::string_view setting) {
    std::vector<json::value*> found;
    json::value* controls = findSetting(settings, "demo.controls");
    if (!controls || !controls->is_array()) return found;
    for (json::value& control : controls->get_array()) {
        json::value *path = findSetting(control, "path"), *values = findSetting(control, "values");
        if (json::value* own = findSetting(control, "settings")) found.push_back(findSetting(*own, setting));
        if (path && *path == json::value(setting) && values && values->is_array())
            for (json::value& value : values->get_array()) found.push_back(&value);
    }
    return found;
}

/// Applies `change` to each file path that the settings contain.
template <class Change>
json::value withPaths(json::value settings, const Change& change) {
    const auto apply = [&change](json::value* path) {
        if (path && path->is_string() && !path->as_string().empty())
            *path = json::value(change(std::string(path->as_string())));
    };
    for (const char* setting :
         {"data.path", "data.test_path", "model.start_from", "distill.teacher", "requests.path"}) {
        apply(findSetting(settings, setting));
        for (json::value* path : demoValuesOf(settings, setting)) apply(path);
    }
    if (json::value* lesson = findSetting(settings, "demo.lesson");
        lesson && lesson->is_string() && lesson->get_string().ends_with(".md"))
        apply(lesson);
    return settings;
}

Problems inSettingsFile(const std::string& file, Problems problems) {
    for (Problem& problem : problems)
        problem.where = problem.where.empty() ? file : file + ": " + problem.where;
    return problems;
}

/// Typed-in times are those of virtual time. So a run that serves needn't say `run_on` besides.
void chooseRunOn(RunSpec& spec, json::value given) {
    const bool modelled = spec.cluster.times.given() || spec.weights.modelled;
    if (serves(spec) && modelled && !findSetting(given, "run_on")) spec.runOn = RunOn::Virtual;
}

/// With a split by column, the table says how many clients or workers there are, so the settings need not.
void countClients(RunSpec& spec, std::int64_t count, json::value given) {
    if (count == 0) return;
    ClientsSpec* clients = clientsOf(spec);
    if (clients && !findSetting(given, "split")) spec.split = ColumnSplit{};
    if (!clients) {
        if (!findSetting(given, "workers") && std::holds_alternative<ColumnSplit>(spec.split))
            spec.workers = std::min(count, RunLimits::workers);
        return;
    }
    if (!findSetting(given, "algorithm.clients")) clients->clients = std::min(count, RunLimits::clients);
    // The default fraction suits many phones, but would sample none of a few hospitals.
    if (!findSetting(given, "algorithm.fraction") && clients->fraction * static_cast<double>(count) < 1)
        clients->fraction = 1;
}

/// The window sets `teacher` to "" to turn distillation off; a file that lacks the key has forgotten it.
void checkTeacherIsNamed(json::value given, Problems& problems) {
    const json::value* distill = findSetting(given, "distill");
    if (distill && distill->is_object() && !distill->as_object().empty() &&
        !findSetting(given, "distill.teacher"))
        problems.push_back(
            {"distill.teacher", "missing; distillation needs the weights file of a trained model"});
}

bool isIndex(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos && text.size() < 7;
}

Result<ResolvedRun> resolveWithFacts(const json::value& value, DataFacts (*factsOf)(const DataSpec&)) {
    if (!value.is_object())
        return Problem{"", shown(value) + ", expected an object with the settings of a run"};
    RunSpec spec;
    Problems problems;
    readInto(spec, value.as_object(), problems);
    chooseRunOn(spec, value);
    implyLargeModelSettings(spec, value);
    checkTeacherIsNamed(value, problems);
    changePaths(spec.data, [](const std::string& path) { return resolvedPath(path); });
    for (std::string* path : {&spec.weights.startFrom, &spec.distill.from, &spec.requests.path})
        *path = resolvedPath(*path);
    if (!problems.empty()) return asWritten(std::move(problems), value);
    DataFacts data = factsOf(spec.data);
    countClients(spec, data.clients, value);
    ResolvedRun run(std::move(spec), std::move(data));
    problems = validate(run);
    if (!problems.empty()) return asWritten(std::move(problems), value);
    return run;
}

}  // namespace

Result<ResolvedRun> resolvedRunFrom(const json::value& value) {
    return resolveWithFacts(value, inspectData);
}

Result<RunSpec> runSpecFrom(const json::value& value) {
    const auto run = resolvedRunFrom(value);
    if (!run) return run.problems();
    return run->spec();
}

Result<RunSpec> parseRunSpec(std::string_view text) {
    const auto value = parsed(text);
    if (!value) return value.problems();
    return runSpecFrom(*value);
}

Result<RunSpec> runnableStoredSpec(const json::value& stored) {
    const json::value value = withDefaultsOfTheirTime(stored);
    auto spec = runSpecFrom(value);
    if (spec) return spec;
    for (const char* const reading : kEarlierClients)
        if (const auto changed = withAssignment(value, reading))
            if (auto earlier = runSpecFrom(*changed)) return earlier;
    return spec;
}

Result<RunSpec> storedSpecFrom(const json::value& stored) {
    const json::value value = withDefaultsOfTheirTime(stored);
    auto spec = runSpecFrom(value);
    if (spec) return spec;
    if (const auto withoutFiles = resolveWithFacts(value, impliedFacts)) return withoutFiles->spec();
    return spec;
}

void readStored(RunSpec& spec, const json::object& stored, Problems& problems) {
    readInto(spec, withDefaultsOfTheirTime(stored).get_object(), problems);
}

Result<RunSpec> parseStoredSpec(std::string_view text) {
    const auto value = parsed(text);
    if (!value) return value.problems();
    return storedSpecFrom(*value);
}

ResolvedRun resolveStoredRun(RunSpec spec) {
    ResolvedRun run = resolveRun(std::move(spec));
    DataFacts implied = impliedFacts(dataOf(run.spec()));
    if (run.data() == implied || validate(run).empty()) return run;
    return {run.spec(), std::move(implied)};
}

Result<RunSpec> parseSpecOfHost(std::string_view text, const SampleShape& shape) {
    const auto value = parsed(text);
    if (!value) return value.problems();
    if (!value->is_object()) return runSpecFrom(*value);
    RunSpec spec;
    Problems problems;
    readInto(spec, value->get_object(), problems);
    if (problems.empty()) problems = validate(ResolvedRun(spec, {shape, std::nullopt}));
    if (!problems.empty()) return asWritten(std::move(problems), *value);
    return spec;
}

Result<json::value> parseSettingsFile(const std::string& file, std::string bytes) {
    if (const std::string kind = kindOfFile(bytes); !kind.empty())
        return Problem{file, "this is " + kind + ", not a settings file"};
    auto value = parsed(textFrom(std::move(bytes)));
    if (!value) return inSettingsFile(file, value.problems());
    return value;
}

Result<json::value> loadJson(const std::string& file) {
    auto bytes = readBytes(file, kMostText, "settings");
    if (!bytes) return bytes.problems();
    auto value = parseSettingsFile(file, std::move(bytes).value());
    if (!value) return value;
    return withPathsFrom(std::move(value).value(), std::filesystem::path(file).parent_path().string());
}

Result<RunSpec> loadRunSpec(const std::string& file) {
    const auto value = loadJson(file);
    if (!value) return value.problems();
    auto spec = runSpecFrom(*value);
    return spec ? spec : inSettingsFile(file, spec.problems());
}

json::value withPathsFrom(json::value settings, const std::string& folder) {
    return withPaths(std::move(settings), [&](const std::string& path) {
        return resolvedPath(path, folder.empty() ? "." : folder);
    });
}

json::value withPathsFor(json::value settings, const std::string& folder) {
    return withPaths(std::move(settings),
                     [&](const std::string& path) { return relativePath(folder, path); });
}

Result<json::value> withValue(json::value settings, std::string_view path, json::value newValue) {
    const Problem malformed{std::string(path), "not a settings path; join keys with dots, as in data.train"};
    json::value* place = &settings;
    bool isItem = false;  // of a list
    for (std::string_view rest = path;;) {
        const std::size_t dot = rest.find('.');
        const std::string_view key = rest.substr(0, dot);
        if (key.empty()) return malformed;
        if (place->is_null()) isIndex(key) ? void(place->emplace_array()) : void(place->emplace_object());
        if (json::array* items = place->if_array()) {
            std::size_t index = items->size() + 1;
            if (isIndex(key)) std::from_chars(key.data(), key.data() + key.size(), index);
            if (index > items->size())
                return Problem{std::string(path), "no item " + std::string(key) + " in a list of " +
                                                      std::to_string(items->size()) +
                                                      "; items are numbered from 0"};
            if (index == items->size()) items->emplace_back(nullptr);
            place = &(*items)[index];
            isItem = true;
        } else if (json::object* object = place->if_object()) {
            const std::string_view parent =
                path.substr(0, path.size() - std::min(rest.size() + 1, path.size()));
            const bool last = dot == std::string_view::npos;
            if (last && !parent.empty() && sameName(key, "kind") && newValue.is_string() && !isItem &&
                findSetting(settings, standardPath(parent))) {
                setKind(settings, parent, newValue.as_string());
                return settings;
            }
            auto* present = findSetting(*object, parent.empty() ? "" : standardPath(parent) + '.', key);
            if (present && last && !sameName(present->key(), key))  // errors then use the new spelling
                object->erase(std::exchange(present, nullptr));
            place = present ? &present->value() : &(*object)[key];
            isItem = false;
        } else {
            return Problem{std::string(path),
                           shown(*place) + " is a single value, so it has no setting " + std::string(key)};
        }
        if (dot == std::string_view::npos) break;
        rest = rest.substr(dot + 1);
    }
    *place = std::move(newValue);
    return settings;
}

Result<json::value> withAssignment(json::value settings, std::string_view assignment) {
    const std::size_t equals = assignment.find('=');
    if (equals == std::string_view::npos || equals == 0)
        return Problem{std::string(assignment), "expected path=value, such as data.train=1000"};
    const std::string_view text = assignment.substr(equals + 1);
    const auto value = parsed(text);
    // An object with a fault in it, not a word without quotes.
    if (!value && text.starts_with('{'))
        return Problem{std::string(assignment.substr(0, equals)), value.error()};
    return withValue(std::move(settings), assignment.substr(0, equals), value ? *value : json::value(text));
}

namespace {

/// Numbers are kept as whole numbers where they are whole, so that 50.0 is written as 50. -0 isn't one.
json::value settingNumber(double value) {
    if (!(std::abs(value) < 1e15) || value != std::floor(value) || (value == 0 && std::signbit(value)))
        return value;
    return static_cast<std::int64_t>(value);
}

class SettingsWriter final : public JsonValueVisitor {
  public:
    json::object root;

    void anyJson(const Field& field, json::value& value) override {
        if (!value.is_null()) put(field, value);
    }
    void text(const Field& field, std::string& value) override {
        if (!field.unset) put(field, json::value(value));
    }
    void integer(const Field& field, std::int64_t& value, const IntegerLimits&) override {
        if (!field.unset) put(field, value);
    }
    void real(const Field& field, double& value, const RealLimits&) override {
        if (!field.unset) put(field, settingNumber(value));
    }
    void boolean(const Field& field, bool& value) override {
        if (!field.unset) put(field, value);
    }
    void unlistedSwitch(std::string_view key, bool& value) override {
        if (value) put({.key = key}, true);
    }
    void optionalBoolean(const Field& field, std::optional<bool>& value) override {
        if (value) put(field, *value);
    }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits&) override {
        if (value) put(field, *value);
    }
    void integerOrAuto(const Field& field, std::optional<std::int64_t>& value,
                       const IntegerLimits&) override {
        if (!field.unset) put(field, value ? json::value(*value) : json::value("auto"));
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits&) override {
        if (value) put(field, settingNumber(*value));
    }
    void integers(const Field& field, std::vector<std::int64_t>& value, const IntegerLimits&,
                  std::size_t) override {
        if (!field.unset) put(field, json::array(value.begin(), value.end()));
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits&, std::size_t) override {
        json::array numbers;
        for (const double value : values) numbers.push_back(settingNumber(value));
        if (!numbers.empty()) put(field, std::move(numbers));
    }
    void texts(const Field& field, std::vector<std::string>& value, std::size_t) override {
        if (!field.unset) put(field, json::value_from(value));
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& value,
               const IntegerLimits&, std::size_t) override {
        json::array all;
        for (const auto& [first, second] : value) all.push_back(json::array{first, second});
        put(field, std::move(all));
    }
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view> names) override {
        if (!field.unset) put(field, json::value(names[index]));
    }
    void group(const Field& field, const std::function<void()>& inside) override {
        if (field.unset) return;
        json::object object = made(inside);
        if (!object.empty()) put(field, std::move(object));
    }
    void kind(const Field& field, std::span<const std::string_view> names, std::size_t index,
              const std::function<void(std::size_t)>&, const std::function<void()>& inside) override {
        if (field.unset) return;
        put(field, made([&] {
                put({.key = "kind"}, json::value(names[index]));
                inside();
            }));
    }
    void list(const Field& field, std::size_t size, const std::function<void(std::size_t)>&,
              const std::function<void(std::size_t)>& item, std::size_t) override {
        if (field.unset) return;
        json::array items;
        for (std::size_t i = 0; i < size; ++i) items.push_back(made([&] { item(i); }));
        put(field, std::move(items));
    }

  private:
    void put(const Field& field, json::value value) { (*object_)[field.key] = std::move(value); }
    json::object made(const std::function<void()>& inside) {
        json::object object;
        json::object* outer = std::exchange(object_, &object);
        inside();
        object_ = outer;
        return object;
    }
    json::object* object_ = &root;
};

void print(const json::value& value, int indent, std::string& out) {
    const std::string pad(static_cast<std::size_t>(indent) * 2 + 2, ' ');
    const auto close = [&](char bracket) { (out += "\n") += pad.substr(2), out += bracket; };
    const auto flat = [](const json::value& v) { return !v.is_object() && !v.is_array(); };
    if (const json::object* object = value.if_object(); object && !object->empty()) {
        out += '{';
        for (bool first = true; const auto& [key, member] : *object) {
            out += std::exchange(first, false) ? "\n" : ",\n";
            out += pad + json::serialize(json::string(key)) + ": ";
            print(member, indent + 1, out);
        }
        close('}');
    } else if (const json::array* array = value.if_array();
               array && !array->empty() && !std::all_of(array->begin(), array->end(), flat)) {
        out += '[';
        for (bool first = true; const auto& item : *array) {
            out += (std::exchange(first, false) ? "\n" : ",\n") + pad;
            print(item, indent + 1, out);
        }
        close(']');
    } else if (array && !array->empty()) {
        out += '[';
        for (bool first = true; const auto& item : *array) {
            if (!std::exchange(first, false)) out += ", ";
            print(item, indent, out);
        }
        out += ']';
    } else if (value.is_double()) {
        // Boost.JSON writes 0.1 as 1E-1: right, but not what a person wants to edit.
        char text[32];
        const auto end = std::to_chars(text, text + sizeof text, value.as_double()).ptr;
        const std::string_view shortest(text, static_cast<std::size_t>(end - text));
        out += std::isfinite(value.as_double()) ? shortest : "null";
        if (shortest == "-0") out += ".0";  // without a point it would be a whole number, which has no -0
    } else {
        out += json::serialize(value);
    }
}

}  // namespace

json::object writeDescribed(const Description& describe) {
    SettingsWriter writer;
    describe(writer);
    return std::move(writer.root);
}

json::value toStandardJson(const RunSpec& spec) {
    RunSpec copy = spec;  // visitors may change what they visit; this one doesn't
    return writeDescribed([&](SpecVisitor& v) { copy.describe(v); });
}

json::value toJson(const RunSpec& spec) {
    return withReleasedNames(toStandardJson(spec));
}

json::value toStoredJson(const RunSpec& spec) {
    json::value settings = toJson(spec);
    settings.get_object()[kVersionKey] = programVersion();
    return settings;
}

json::value toJson(const FaultSpec& fault) {
    FaultSpec copy = fault;
    return writeDescribed([&](SpecVisitor& v) { copy.describe(v); });
}

std::string prettyPrint(const json::value& value) {
    std::string text;
    print(value, 0, text);
    return text;
}

std::string toText(const RunSpec& spec) {
    return prettyPrint(toJson(spec)) + "\n";
}

}  // namespace rondo
