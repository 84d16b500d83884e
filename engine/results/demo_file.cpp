#include "engine/results/demo_file.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "engine/base/quantity.h"
#include "engine/base/text_columns.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_words.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace json = boost::json;

namespace {

struct DemoKey {
    enum class Type : std::uint8_t { Text, Texts, List, Number, Boolean, Object };
    std::string_view name;
    Type type = Type::Text;
    std::size_t limit = 300;  ///< the characters of a text, or the items of a list

    /// Empty if the value has this type and size.
    std::string expectedInsteadOf(const json::value& value) const {
        const auto isText = [](const json::value& item) { return DemoKey{}.expectedInsteadOf(item).empty(); };
        const bool isList = value.is_array() && value.get_array().size() <= limit;
        const std::string most = "at most " + std::to_string(limit);
        switch (type) {
            case Type::Text:
                if (value.is_string() && charactersIn(std::string(value.get_string())) <= limit) return {};
                return "a text of " + most + " characters";
            case Type::Texts:
                if (isList ? std::ranges::all_of(value.get_array(), isText)
                           : name == "measure" && isText(value))
                    return {};
                return "a list of " + most + " short texts";
            case Type::List:
                return isList ? "" : "a list of " + most + ' ' + std::string(name);
            case Type::Number:
                return value.is_number() && value.to_number<double>() >= 0 ? "" : "a number of at least 0";
            case Type::Boolean:
                return value.is_bool() ? "" : "true or false";
            case Type::Object:
                break;
        }
        return value.is_object() ? "" : "an object";
    }
};

void checkDemoKeys(const json::value& object, const std::string& where, const std::vector<DemoKey>& keys,
                   Problems& problems) {
    std::string names;
    for (const DemoKey& key : keys) names.append(names.empty() ? "" : ", ").append(key.name);
    if (!object.is_object()) return problems.push_back({where, "expected an object with the keys " + names});
    for (const auto& member : object.get_object()) {
        const auto key = std::ranges::find(keys, std::string_view(member.key()), &DemoKey::name);
        const std::string place = where + '.' + shortened(std::string(member.key()), 40);
        if (key == keys.end()) return problems.push_back({place, "unknown key, expected one of " + names});
        if (const std::string expected = key->expectedInsteadOf(member.value()); !expected.empty())
            problems.push_back({place, "expected " + expected});
    }
}

void checkDemoShape(json::value demo, Problems& problems) {
    using enum DemoKey::Type;
    constexpr std::size_t kMaxParagraph = 4000, kMaxPlots = 4;
    checkDemoKeys(demo, "demo",
                  {{"question"},
                   {"controls", List, kMaxDemoControls},
                   {"measure", Texts, kMaxDemoMeasures},
                   {"hint", Text, kMaxParagraph},
                   {"why", Text, kMaxParagraph},
                   {"picture"},
                   {"show", Texts},
                   {"plots", Texts, kMaxPlots},
                   {"goals", Texts},
                   {"lesson", Text, kMaxParagraph},
                   {"speed", Number},
                   {"samples", Boolean},
                   {"formula", Boolean},
                   {"next"},
                   {"field"},
                   {"title"},
                   {"subtitle"},
                   {"file"},
                   {"group"},
                   {"topic"},
                   {"keywords", Texts},
                   {"featured", Number}},
                  problems);
    const json::value* controls = findSetting(demo, "controls");
    if (!controls || !controls->is_array()) return;
    for (std::size_t i = 0; i < std::min(controls->get_array().size(), kMaxDemoControls); ++i)
        checkDemoKeys(controls->get_array()[i], "demo.controls." + std::to_string(i),
                      {{"path"},
                       {"values", List, kMaxDemoAlternatives},
                       {"label"},
                       {"names", Texts},
                       {"phrases", Texts},
                       {"learning_rates", List, kMaxDemoAlternatives},
                       {"own_settings", List, kMaxDemoAlternatives},
                       {"settings", Object}},
                      problems);
}

std::optional<FormRow> controlRowIn(const RunSpec& spec, const std::string& path) {
    using enum FormRow::Editor;
    for (FormRow& row : allFormRows(spec))
        if (row.path == path && row.editor != Heading && row.editor != Item &&
            (row.editor != List || path == "cluster.sites"))
            return std::move(row);
    return std::nullopt;
}

/// Settings that have this alternative, or without one, this setting. Another control may have to move first.
Result<RunSpec> reachAlternative(const ExampleQuestion& question, const ExampleControl& control,
                                 const json::value* value) {
    const auto from = [&](const RunSpec& spec) -> Result<RunSpec> {
        if (!controlRowIn(spec, control.path))
            return Problem{{}, "this experiment has no setting \"" + control.path + '"'};
        return value ? question.with(spec, control, *value) : spec;
    };
    auto direct = from(question.baseline);
    if (direct) return direct;
    for (const ExampleControl& other : question.controls)
        for (const json::value& choice : &other == &control ? json::array() : other.values)
            if (const auto moved = question.with(question.baseline, other, choice))
                if (auto reached = from(*moved)) return reached;
    return direct;
}

bool isFileSetting(const FormRow& row) {
    return row.editor == FormRow::Editor::File || row.editor == FormRow::Editor::Folder;
}

std::string alternativeName(const FormRow& row, const json::value& value) {
    if (isFileSetting(row)) {
        const std::filesystem::path path(valueName(row, value));
        return path.empty() ? "None" : (path.has_filename() ? path : path.parent_path()).filename().string();
    }
    if (value.is_number() && row.unit == "Gbit/s") return formatBandwidth(value.to_number<double>());
    if (value.is_bool() || value.is_null()) return optionName({}, valueName(row, value));
    return valueName(row.editor == FormRow::Editor::Integer ? FormRow{} : row, value);
}

/// " of worker 3" for a setting of an override or a fault, and otherwise empty.
std::string workerOfSetting(const RunSpec& spec, const std::string& path, const char* preposition) {
    const auto worker = controlRowIn(spec, path.substr(0, path.rfind('.')) + ".worker");
    return worker && worker->path != path ? preposition + (" worker " + prettyPrint(worker->value)) : "";
}

/// Respells the values as the form does, and adds the missing words. Returns what is wrong, if anything.
std::optional<Problem> completeControl(const ExampleQuestion& question, ExampleControl& control) {
    const auto context = reachAlternative(question, control, nullptr);
    if (!context) return Problem{"path", context.error()};
    const FormRow row = controlRowIn(*context, control.path).value_or(FormRow{});
    if (control.label.empty()) control.label = row.label + workerOfSetting(*context, row.path, " of");
    if (&*std::ranges::find(question.controls, control.path, &ExampleControl::path) != &control)
        return Problem{"path", "another control already has this setting"};
    const bool isFirst = &control == &question.controls.front();
    const std::size_t count = control.values.size();
    if (count == 1 || (count == 0 && isFirst)) return Problem{"values", "give at least two alternatives"};
    if (row.editor == FormRow::Editor::List && (!isFirst || control.names.empty() || control.phrases.empty()))
        return Problem{"path", "a list of sites must be the first control, and needs names and phrases"};
    if (!control.names.empty() && control.names.size() != count)
        return Problem{"names", "expected one name for each value"};
    if (control.phrases.size() > 1 && control.phrases.size() != count)
        return Problem{"phrases", "expected one pattern, or one phrase for each value"};
    if (const auto& rates = control.learningRates;
        !rates.empty() && (rates.size() != count || std::ranges::min(rates) <= 0))
        return Problem{"learning_rates", "expected one positive rate for each value"};
    if (!control.learningRates.empty() && control.path == "optimizer.learning_rate")
        return Problem{"learning_rates", "the values of this control are the learning rates already"};
    const auto isTuning = [&](const json::value& own) {
        return own.is_object() && !own.get_object().contains(control.path);
    };
    if (const auto& own = control.ownSettings;
        !own.empty() && (own.size() != count || !std::ranges::all_of(own, isTuning)))
        return Problem{"own_settings", "expected an object of other settings for each value"};
    std::vector<std::string> names, phrases;
    for (json::value& value : control.values) {
        const auto spec = reachAlternative(question, control, &value);
        if (!spec) return Problem{"values", spec.problems().front().text()};
        if (!value.is_number()) value = control.valueIn(*spec);
        if (control.indexOf(value) != names.size())
            return Problem{"values", alternativeName(row, value) + " is given twice"};
        names.push_back(alternativeName(row, value));
        phrases.push_back(isFileSetting(row) && value != ""
                              ? names.back()
                              : settingPhrase(*spec, row, value == "" ? json::value() : value) +
                                    workerOfSetting(*spec, row.path, " for"));
    }
    const bool hasNumberPattern =
        control.phrases.size() == 1 && count > 0 && control.values.front().is_number();
    if (control.names.empty() && !control.isSlider() && !hasNumberPattern && (isFirst || isFileSetting(row)))
        control.names = names;
    if (control.phrases.empty() && isFirst) control.phrases = phrases;
    return std::nullopt;
}

void checkDemoMeasure(json::value demo, const ExampleQuestion& question, Problems& problems) {
    const json::value* given = findSetting(demo, "measure");
    const std::size_t count = given && given->is_array() ? given->get_array().size() : 1;
    if (count > 1 && question.measures(Metric::ReconstructionError))
        problems.push_back(
            {"demo.measure", "reconstruction_error takes no training, so it must be the only measure"});
    if (count > 0 && question.measure.size() == count) return;
    std::string keys;
    for (std::size_t i = 0; i < kMetrics; ++i)
        keys.append(i == 0 ? "" : ", ").append(infoOf(static_cast<Metric>(i)).key);
    problems.push_back({"demo.measure", (given ? shortened(prettyPrint(*given), 80) : "missing") +
                                            ", expected one or two of " + keys});
}

}  // namespace

Result<json::value> loadDemoJson(const std::string& file) {
    auto settings = loadJson(file);
    if (!settings || !settings->is_object() || settings->get_object().contains("demo")) return settings;
    const std::filesystem::path path(file);
    const auto list = loadJson((path.parent_path() / "presets.json").string());
    for (json::value& entry : list && list->is_array() ? json::array(list->get_array()) : json::array()) {
        if (const json::value* name = findSetting(entry, "file"); !name || *name != path.filename().c_str())
            continue;
        for (const char* builtInOnly :
             {"file", "group", "topic", "keywords", "featured", "part_of", "conclusions", "checks"})
            entry.get_object().erase(builtInOnly);
        (*settings).get_object()["demo"] = entry;
    }
    return settings;
}

std::string demoTextIn(const json::value& settings) {
    const json::value* demo = settings.is_object() ? settings.get_object().if_contains("demo") : nullptr;
    return demo && demo->is_object() ? json::serialize(*demo) : std::string();
}

ExampleQuestion readDemo(const json::value& demo, const RunSpec& settings, Problems& problems) {
    checkDemoShape(demo, problems);
    ExampleQuestion question = ExampleQuestion::of(demo);
    question.baseline = settings;
    if (problems.empty()) {
        if (question.text.find_first_not_of(" \t\r\n") == std::string::npos)
            problems.push_back({"demo.question", "a demo needs a question"});
        if (question.controls.empty())
            problems.push_back({"demo.controls", "a demo needs at least one control"});
        checkDemoMeasure(demo, question, problems);
    }
    question.measure.resize(std::min(question.measure.size(), kMaxDemoMeasures));
    question.controls.resize(std::min(question.controls.size(), kMaxDemoControls));
    for (ExampleControl& control : question.controls) {
        control.path = standardPath(shortened(control.path, DemoKey{}.limit), settings.privacy);
        control.values.resize(std::min(control.values.size(), kMaxDemoAlternatives));
    }
    for (std::size_t i = 0; i < question.controls.size(); ++i)
        if (const auto problem = completeControl(question, question.controls[i])) {
            problems.push_back({"demo.controls." + std::to_string(i) + '.' + problem->where, problem->what});
            question.controls[i].values.clear();
        }
    return question;
}

Result<ExampleQuestion> loadQuestion(const std::string& file) {
    const auto settings = loadRunSpec(file);
    auto written = loadDemoJson(file);
    if (!settings || !written) return settings ? written.problems() : settings.problems();
    const json::value* demo = findSetting(*written, "demo");
    if (!demo)
        return Problem{file,
                       "this is not an example with a question; name one such as server-or-ring, or add a "
                       "\"demo\" object with a question, controls and a measure"};
    Problems problems;
    ExampleQuestion question = readDemo(*demo, *settings, problems);
    if (problems.empty()) return question;
    for (Problem& problem : problems) problem.where.insert(0, file + ": ");
    return problems;
}

}  // namespace rondo
