#include <charconv>
#include <cmath>
#include <set>

#include "engine/base/json/read_json.h"
#include "engine/base/typed_input.h"
#include "engine/settings/described.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/usual_names.h"
#include "engine/stored/released_names.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace json = boost::json;

namespace {

std::string joinedNames(const auto& names) {
    std::string all;
    for (const auto& name : names) all += (all.empty() ? "" : ", ") + std::string(name);
    return all;
}

/// A list, also as it is typed: "200, 200".
std::optional<json::array> listOf(const json::value& value) {
    if (value.is_array()) return value.as_array();
    if (value.is_int64()) return json::array{value};
    if (!value.is_string()) return std::nullopt;
    json::array items;
    for (const std::string& entry : typedList(value.as_string())) items.emplace_back(entry);
    return items;
}

/// Two numbers, also as they are typed: "0-1".
json::value pairOf(const json::value& value) {
    const std::size_t hyphen =
        value.is_string() ? std::string_view(value.as_string()).find('-') : std::string_view::npos;
    if (hyphen == std::string_view::npos) return value;
    const std::string_view text = value.as_string();
    return json::array{text.substr(0, hyphen), text.substr(hyphen + 1)};
}

class Reader final : public JsonValueVisitor {
  public:
    using AliasOf = std::string_view (*)(std::string_view stem, std::string_view name);

    static void read(const Description& describe, const json::object& root, Problems& problems,
                     AliasOf alias) {
        Reader reader(problems, alias);
        reader.open(&root, "");
        describe(reader);
        reader.close();
    }

    void anyJson(const Field& field, json::value& value) override {
        if (const json::value* found = find(field)) value = *found;
    }
    void text(const Field& field, std::string& value) override {
        const json::value* found = find(field);
        if (!found) return;
        if (found->is_number() || found->is_bool())
            value = prettyPrint(*found);  // a run called 5, with all its digits
        else if (found->is_string())
            value = std::string(found->as_string());
        else
            wrong(field, *found, "a string");
    }
    void integer(const Field& field, std::int64_t& value, const IntegerLimits& limits) override {
        if (const json::value* found = find(field)) readInteger(pathOf(field), *found, value, limits);
    }
    void real(const Field& field, double& value, const RealLimits& limits) override {
        if (const json::value* found = find(field)) readReal(pathOf(field), *found, value, limits);
    }
    void boolean(const Field& field, bool& value) override {
        const json::value* found = find(field);
        if (!found) return;
        if (found->is_bool())
            value = found->as_bool();
        else if (const auto meant = booleanOf(*found))
            value = *meant;
        else
            wrong(field, *found, "true or false");
    }
    void unlistedSwitch(std::string_view key, bool& value) override {
        boolean({.key = key}, value);
        levels_.back().keys.pop_back();
    }
    void optionalBoolean(const Field& field, std::optional<bool>& value) override {
        const json::value* found = find(field);
        if (!found || found->is_null() || *found == "auto") return;
        value = found->is_bool() ? found->as_bool() : booleanOf(*found);
        if (!value) wrong(field, *found, "true, false or auto");
    }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits& limits) override {
        const json::value* found = find(field);
        if (!found || found->is_null()) return;
        std::int64_t number = 0;
        if (readInteger(pathOf(field), *found, number, limits)) value = number;
    }
    void integerOrAuto(const Field& field, std::optional<std::int64_t>& value,
                       const IntegerLimits& limits) override {
        const json::value* found = find(field);
        if (!found || found->is_null() || *found == "") return;
        if (found->is_string() && sameName(found->get_string(), "auto")) return value.reset();
        const std::size_t before = problems_.size();
        optionalInteger(field, value, limits);
        if (problems_.size() > before) problems_.back().what += ", or auto";
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits& limits) override {
        const json::value* found = find(field);
        if (!found || found->is_null()) return;
        double number = 0;
        if (readReal(pathOf(field), *found, number, limits)) value = number;
    }
    void integers(const Field& field, std::vector<std::int64_t>& value, const IntegerLimits& each,
                  std::size_t most) override {
        const json::value* found = find(field);
        if (!found) return;
        const auto items = listOf(*found);
        if (!items || items->size() > most)
            return wrong(field, *found, "a list of at most " + std::to_string(most) + " integers");
        std::vector<std::int64_t> numbers(items->size());
        for (std::size_t i = 0; i < numbers.size(); ++i)
            if (!readInteger(pathOf(field) + "." + std::to_string(i), (*items)[i], numbers[i], each)) return;
        value = std::move(numbers);
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits& each,
               std::size_t max) override {
        const json::value* found = find(field);
        if (!found) return;
        const auto items = found->is_double() ? std::optional(json::array(1, *found)) : listOf(*found);
        if (!items || items->size() > max)
            return wrong(field, *found, "a list of at most " + std::to_string(max) + " numbers");
        values.assign(items->size(), 1);
        for (std::size_t i = 0; i < values.size(); ++i)
            readReal(pathOf(field) + "." + std::to_string(i), (*items)[i], values[i], each);
    }
    void texts(const Field& field, std::vector<std::string>& value, std::size_t most) override {
        const json::value* found = find(field);
        if (!found) return;
        const std::string expected = "a list of at most " + std::to_string(most) + " strings";
        std::vector<std::string> read;
        if (found->is_string())
            read = typedTexts(found->as_string());
        else if (!found->is_array() || found->as_array().size() > most)
            return wrong(field, *found, expected);
        else
            for (const json::value& item : found->as_array()) {
                if (!item.is_string())
                    return wrong({.key = std::string(field.key) + "." + std::to_string(read.size())}, item,
                                 "a string");
                read.emplace_back(item.as_string());
            }
        if (read.size() > most) return wrong(field, *found, expected);
        value = std::move(read);
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& value,
               const IntegerLimits& each, std::size_t most) override {
        const json::value* found = find(field);
        if (!found) return;
        const auto items = listOf(*found);
        if (!items || items->size() > most)
            return wrong(field, *found,
                         "a list of at most " + std::to_string(most) + " pairs such as [0, 1]");
        std::vector<std::pair<std::int64_t, std::int64_t>> read(items->size());
        for (std::size_t i = 0; i < read.size(); ++i) {
            const json::value pair = pairOf((*items)[i]);
            const std::string where = pathOf(field) + "." + std::to_string(i);
            if (!pair.is_array() || pair.as_array().size() != 2) {
                problems_.push_back({where, shown(pair) + ", expected a pair such as [0, 1]"});
                return;
            }
            if (!readInteger(where + ".0", pair.as_array()[0], read[i].first, each) ||
                !readInteger(where + ".1", pair.as_array()[1], read[i].second, each))
                return;
        }
        value = std::move(read);
    }
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view> names) override {
        if (const json::value* found = find(field)) pick(pathOf(field), *found, names, index);
    }
    void group(const Field& field, const std::function<void()>& inside) override {
        const json::value* found = find(field);
        if (found && !found->is_object()) return wrong(field, *found, "an object");
        within(found, field, inside);
    }
    void kind(const Field& field, std::span<const std::string_view> names, std::size_t index,
              const std::function<void(std::size_t)>& select, const std::function<void()>& inside) override {
        const json::value* found = find(field);
        json::value expanded;  // the outer optimiser may be given by its name alone
        if (found && found->is_string() && pathOf(field) == "algorithm.outer")
            found = &(expanded = json::object{{"kind", *found}});
        if (found && !found->is_object())
            return wrong(field, *found, "an object whose \"kind\" is one of " + joinedNames(names));
        if (const AcceptedName* usual = found ? acceptedKind(field, found->as_object()) : nullptr)
            found = &(expanded = usual->completed(found->as_object()));
        bool known = true;
        within(found, field, [&] {
            if (const json::value* chosen = find({.key = "kind"}))
                known = pick(pathOf({.key = "kind"}), *chosen, names, index);
            if (!known) return expectAnything();  // its other keys belong to a kind we don't know
            select(index);
            inside();
        });
    }
    void list(const Field& field, std::size_t, const std::function<void(std::size_t)>& resize,
              const std::function<void(std::size_t)>& item, std::size_t most) override {
        const json::value* found = find(field);
        if (!found) return;
        if (!found->is_array() || found->as_array().size() > most)
            return wrong(field, *found,
                         most ? "a list of at most " + std::to_string(most) + " objects" : "an empty list");
        const json::array& items = found->as_array();
        resize(items.size());
        for (std::size_t i = 0; i < items.size() && problems_.size() < kMaxProblems; ++i) {
            const std::string name = std::string(field.key) + "." + std::to_string(i);
            const Field place{.key = name};
            if (!items[i].is_object()) {
                wrong(place, items[i], "an object");
                continue;
            }
            within(&items[i], place, [&] { item(i); });
        }
    }

  private:
    static constexpr std::size_t kMaxProblems = 1000;  ///< then the rest of a list or object is skipped

    Reader(Problems& problems, AliasOf alias) : problems_(problems), aliasOf_(alias) {}

    struct Level {
        const json::object* object;  // null: the key was left out, all settings keep their defaults
        std::string path;
        std::vector<std::string> keys;  ///< of the settings
        std::vector<bool> found;        ///< by member of the object
        bool anything = false;
    };

    void open(const json::object* object, std::string path) {
        levels_.push_back({object, std::move(path), {}, std::vector<bool>(object ? object->size() : 0)});
        levels_.back().keys.reserve(16);
    }
    void close() {
        const Level& level = levels_.back();
        for (std::size_t i = 0; i < level.found.size() && !level.anything; ++i)
            if (!level.found[i] && problems_.size() < kMaxProblems)
                problems_.push_back({level.path + std::string(level.object->begin()[i].key()),
                                     "unknown setting, expected one of " +
                                         joinedNames(std::set(level.keys.begin(), level.keys.end())) +
                                         suggestionFor(level.path, level.object->begin()[i].key())});
        levels_.pop_back();
    }
    void within(const json::value* found, const Field& field, const std::function<void()>& inside) {
        open(found ? &found->as_object() : nullptr, pathOf(field) + ".");
        inside();
        close();
    }
    void expectAnything() { levels_.back().anything = true; }

    std::string pathOf(const Field& field) const { return levels_.back().path + std::string(field.key); }
    const json::value* find(const Field& field) {
        Level& level = levels_.back();
        level.keys.emplace_back(field.key);
        const json::value* value = nullptr;
        if (!level.object) return value;
        const std::string_view alias = aliasOf_(level.path, field.key);
        std::string_view previous;
        for (std::size_t i = 0; i < level.found.size(); ++i) {
            const auto& [key, one] = level.object->begin()[i];
            if (!sameName(key, field.key) && (alias == field.key || !sameName(key, alias))) continue;
            level.found[i] = true;
            if (value)
                problems_.push_back(
                    {level.path + std::string(key),
                     "given twice, also as " + shown(json::value(previous)) + "; keep only one"});
            value = &one;
            previous = key;
        }
        return value;
    }
    void wrong(const Field& field, const json::value& found, const std::string& expected) {
        problems_.push_back({pathOf(field), shown(found) + ", expected " + expected});
    }
    const AcceptedName* acceptedKind(const Field& field, const json::object& object) const {
        for (const auto& [key, value] : object)
            if (sameName(key, "kind") && value.is_string())
                return findAcceptedName(pathOf(field) + ".kind=", value.as_string());
        return nullptr;
    }
    bool pick(const std::string& path, const json::value& found, std::span<const std::string_view> names,
              std::size_t& index) {
        const std::string stem = path + '=';
        std::string_view name = found.is_string() ? std::string_view(found.as_string()) : std::string_view();
        if (const AcceptedName* usual = findAcceptedName(stem, name)) name = usual->value;
        for (std::size_t i = 0; i < names.size() && found.is_string(); ++i)
            if (sameName(name, names[i]) || sameName(name, aliasOf_(stem, names[i]))) {
                index = i;
                return true;
            }
        problems_.push_back({path, shown(found) + ", expected " + (names.size() > 1 ? "one of " : "") +
                                       joinedNames(names) + suggestionFor(stem, name)});
        return false;
    }
    /// A number in quotes, as people type it; false with a problem where it is none, or can be two.
    bool readTyped(const std::string& path, const json::value& found, bool whole, const std::string& expected,
                   json::value& number) {
        const TypedNumber typed = typedNumber(found.as_string(), whole);
        if (!typed.sure()) {
            const std::string readings =
                typed.other.empty() ? "" : " could mean " + typed.plain + " or " + typed.other;
            problems_.push_back({path, shown(found) + readings + ", expected " + expected +
                                           (typed.other.empty() ? "" : " without thousands separators")});
            return false;
        }
        std::int64_t integer = 0;
        double real = 0;
        const char *begin = typed.plain.data(), *end = begin + typed.plain.size();
        // Beyond its range an integer stays 0.
        if (const auto read = std::from_chars(begin, end, integer); read.ec == std::errc() && read.ptr == end)
            number = integer;
        else
            std::from_chars(begin, end, real), number = real;
        return true;
    }
    bool readInteger(const std::string& path, const json::value& found, std::int64_t& value,
                     const IntegerLimits& limits) {
        if (found.is_string()) {
            json::value number;
            return readTyped(path, found, true, wordsFor(limits), number) &&
                   readInteger(path, number, value, limits);
        }
        bool whole = found.is_int64();
        std::int64_t number = whole ? found.as_int64() : 0;
        if (found.is_double() && std::abs(found.as_double()) < 9e15 &&
            found.as_double() == std::floor(found.as_double())) {
            whole = true;
            number = static_cast<std::int64_t>(found.as_double());
        }
        if (!whole || !allows(limits, number)) {
            const bool fraction = found.is_double() && !whole;
            problems_.push_back(
                {path, shown(found) + ", expected " + (fraction ? "an integer, " : "") + wordsFor(limits)});
            return false;
        }
        value = number;
        return true;
    }
    bool readReal(const std::string& path, const json::value& found, double& value,
                  const RealLimits& limits) {
        if (found.is_string()) {
            json::value number;
            return readTyped(path, found, false, wordsFor(limits), number) &&
                   readReal(path, number, value, limits);
        }
        const bool number = found.is_number();
        const double candidate = number ? found.to_number<double>() : 0;
        if (!number || !allows(limits, candidate)) {
            problems_.push_back({path, shown(found) + ", expected " + wordsFor(limits)});
            return false;
        }
        value = candidate;
        return true;
    }

    Problems& problems_;
    const AliasOf aliasOf_;
    std::vector<Level> levels_;
};

}  // namespace

void readInto(RunSpec& spec, const json::object& written, Problems& problems) {
    json::object object = withCurrentKeys(written);
    object.stable_erase("demo");  // it is about the run, but no setting of it (results/demo_file.h)
    Reader::read([&](SpecVisitor& v) { spec.describe(v); }, object, problems, aliasOf);
    spec.data = dataOf(spec);
}

void readInto(FaultSpec& fault, const json::object& object, Problems& problems) {
    Reader::read([&](SpecVisitor& v) { fault.describe(v); }, object, problems, aliasOf);
}

void readDescribed(const Description& describe, const json::object& object, Problems& problems) {
    Reader::read(describe, object, problems, [](std::string_view, std::string_view name) { return name; });
}

}  // namespace rondo
