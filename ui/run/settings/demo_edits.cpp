#include "ui/run/settings/demo_edits.h"

#include <QRegularExpression>
#include <algorithm>
#include <cmath>

#include "engine/base/typed_input.h"
#include "engine/studies/answer.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/form_sections.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

namespace json = boost::json;

namespace {

bool isWholeSetting(const FormRow& row) {
    return row.editor == FormRow::Editor::Integer || row.editor == FormRow::Editor::OptionalInteger;
}

bool isNumberSetting(const FormRow& row) {
    return isWholeSetting(row) || row.editor == FormRow::Editor::Real ||
           row.editor == FormRow::Editor::OptionalReal;
}

/// Counts double, and rates, bandwidths and latencies go by factors of ten.
std::vector<double> neighbouringNumbers(const FormRow& row) {
    const double value = row.value.is_number() ? row.value.to_number<double>() : 0;
    if (row.path == "seed") return {value + 1, value + 2};
    if (row.high == 3) return {0, 1, 2, 3};
    if (isWholeSetting(row) && value > 0)
        return {2 * value, std::ceil(value / 2), 4 * value, std::ceil(value / 4), value + 1, value - 1};
    if (isWholeSetting(row)) return {2, 4, 8, 1};
    if (row.high <= 1 && (value == 0 || value > 0.1)) return {0.1, 0.5, 0.9, 0.25};
    if (value == 0) return {1, 10, 100};
    if (row.unit == "×") return {value / 2, value / 4, 2 * value, 4 * value};
    return {10 * value, value / 10, value / 100, 2 * value, value / 2};
}

/// The most useful first. Some may be invalid.
json::array candidateValues(const FormRow& row) {
    json::array values;
    if (row.editor == FormRow::Editor::Boolean) values = {false, true};
    if (row.path == "algorithm.kind") values = {"all_reduce", "parameter_server", "gossip"};
    for (const std::string& option : row.choices)
        if (option != "class") values.emplace_back(option);
    if (isNumberSetting(row))
        for (const double number : neighbouringNumbers(row))
            values.push_back(valueOfText(row, QString::number(number, 'g', 12)));
    for (const double factor : {0.5, 2.0}) {
        if (row.editor != FormRow::Editor::Integers || !row.value.is_array()) break;
        json::array sizes = row.value.as_array();
        for (json::value& size : sizes)
            size = static_cast<std::int64_t>(std::ceil(factor * size.to_number<double>()));
        values.emplace_back(std::move(sizes));
    }
    return values;
}

json::array suggestedMeasure(const RunSpec& spec, const std::string& path) {
    const auto keyOf = [](Metric metric) { return json::value(infoOf(metric).key); };
    const Section section = sectionOf(path);
    const bool changesBatch =
        path == "workers" || path == "batch" || path == "algorithm.kind" || path == "algorithm.data";
    const Metric speed = serves(spec)   ? Metric::LatencyP95
                         : changesBatch ? Metric::SamplesPerSecond
                                        : Metric::StepSeconds;
    const bool learns = !serves(spec) && !spec.weights.modelled;
    if (path == "algorithm.stage" || path == "algorithm.recompute")
        return {keyOf(Metric::PeakMemory), keyOf(speed)};
    if (!learns || section == Section::Cluster || isWithin(path, "faults") ||
        (section == Section::Strategy && !clientsOf(spec)))
        return json::array(1, keyOf(speed));
    if (section == Section::Compression) return {keyOf(mainScoreOf(spec)), keyOf(speed)};
    return json::array(1, keyOf(mainScoreOf(spec)));
}

/// A file may have anything in the place of the demo and of its controls.
json::object editableDemo(const SettingsDocument& document) {
    json::value demo = document.demo();
    if (!demo.is_object()) demo = json::object{{"question", ""}};
    if (json::value& controls = demo.get_object()["controls"]; !controls.is_array()) controls.emplace_array();
    return demo.get_object();
}

}  // namespace

json::array suggestedAlternatives(const RunSpec& spec, const FormRow& row) {
    const std::size_t wanted = row.high == 3 || !row.choices.empty() ? 4 : 3;
    const ExampleQuestion question{.baseline = spec};
    ExampleControl control{.path = row.path, .values = json::array(1, row.value)};
    for (const json::value& value : candidateValues(row))
        if (control.values.size() < wanted && !control.indexOf(value) && question.with(spec, control, value))
            control.values.push_back(value);
    if (isNumberSetting(row))
        std::ranges::sort(control.values, {}, [](const json::value& value) {
            return value.is_number() ? std::optional(value.to_number<double>()) : std::nullopt;
        });
    return control.values;
}

std::vector<Metric> measuresFor(const RunSpec& spec) {
    using enum Metric;
    if (serves(spec)) return {LatencyP95, MeanLatency, RequestsPerSecond, Utilisation, MachineSeconds};
    std::vector<Metric> metrics{StepSeconds, SamplesPerSecond, Seconds};
    const auto add = [&metrics](bool apply, std::initializer_list<Metric> more) {
        if (apply) metrics.insert(metrics.end(), more);
    };
    const AlgorithmTraits traits = traitsOf(spec);
    add(!spec.weights.modelled, {mainScoreOf(spec), TestLoss, TrainLoss});
    add(!spec.weights.modelled && mainScoreOf(spec) == TestR2, {TestRmse});
    add(spec.stop.accuracy.has_value(), {SecondsToTarget, StepsToTarget});
    add(traits.shardsLayers, {Bubble, Activations});
    add(true, {PeakMemory, Traffic, StepTraffic, Messages, SlowestStep, Steps});
    add(traits.layout == RankLayout::Neighbours, {ConsensusDistance});
    add(traits.hasClients(), {ClientUpload, ClientDownload, ClientEnergy});
    add(traits.privacy, {Epsilon});
    add(std::holds_alternative<BackdoorAttack>(spec.attack), {BackdoorAccuracy});
    add(traits.represented.has_value(), {Mfu, TokensPerSecond});
    return metrics;
}

bool canBePinned(const FormRow& row) {
    using enum FormRow::Editor;
    return row.applies && row.editor != Heading && row.editor != List && row.editor != Item &&
           row.path != "name" && row.path != kNamedModelPath;
}

void pinControl(SettingsDocument& document, const FormRow& row) {
    const RunSpec& spec = document.validSpec();
    json::object demo = editableDemo(document);
    if (!demo.contains("measure")) demo["measure"] = suggestedMeasure(spec, row.path);
    json::array& controls = demo["controls"].get_array();
    FormRow valid = row;
    valid.value = ExampleControl{row.path}.valueIn(spec);
    json::array values = suggestedAlternatives(spec, valid);
    if (values.size() == 1 && !controls.empty()) values.clear();  // it then has the form's own field
    controls.emplace_back(json::object{{"path", row.path}, {"values", std::move(values)}});
    document.setDemo(std::move(demo));
}

void unpinControl(SettingsDocument& document, std::size_t index) {
    json::object demo = editableDemo(document);
    json::array& controls = demo["controls"].get_array();
    controls.erase(&controls.at(index));
    document.setDemo(std::move(demo));
}

void makeFirstControl(SettingsDocument& document, std::size_t index) {
    json::object demo = editableDemo(document);
    json::array& controls = demo["controls"].get_array();
    controls.at(index).swap(controls.front());
    document.setDemo(std::move(demo));
}

void setAlternatives(SettingsDocument& document, std::size_t index, const json::array& values) {
    json::object demo = editableDemo(document);
    const ExampleControl before = ExampleQuestion::of(demo).controls.at(index);
    json::object* control = demo["controls"].get_array()[index].if_object();
    if (!control || before.values == values) return;
    (*control)["values"] = values;
    for (const char* key : {"names", "phrases", "learning_rates"}) {
        const json::value list = valueAt(*control, key);
        const std::size_t count = list.is_array() ? list.get_array().size() : 0;
        if (count == 1 && before.names.empty()) continue;  // a pattern
        json::array kept;
        for (const json::value& value : values)
            if (const auto old = before.indexOf(value); old && count == before.values.size())
                kept.push_back(list.get_array()[*old]);
        control->erase(key);
        if (kept.size() == values.size() && kept.size() > 1) (*control)[key] = std::move(kept);
    }
    document.setDemo(std::move(demo));
}

void setDemoKey(SettingsDocument& document, const std::string& key, const json::value& value, bool typing) {
    json::object demo = editableDemo(document);
    demo[key] = value;
    if (key == "question")
        for (const char* outdated : {"title", "subtitle"}) demo.erase(outdated);
    document.setDemo(std::move(demo), typing ? key : std::string());
}

QString alternativesText(const FormRow& row, const json::array& values) {
    QStringList texts;
    for (const json::value& value : values)
        texts << (fieldText(value).isEmpty() ? QStringLiteral("none") : fieldText(value));
    return texts.join(QLatin1String(isNumberSetting(row) ? ", " : "; "));
}

json::array alternativesIn(const FormRow& row, const QString& text) {
    // In "0,1, 0,5", a comma between two digits is a decimal comma.
    static const QRegularExpression kGap(QStringLiteral(R"(,?\s+)"));
    QStringList entries = text.trimmed().split(u';');
    if (isNumberSetting(row) && entries.size() == 1) {
        entries = text.trimmed().split(kGap);
        if (isWholeSetting(row) || text.contains(u'.') || entries.size() == 1) {
            entries.clear();
            for (const std::string& entry : typedList(text.toStdString()))
                entries << QString::fromStdString(entry);
        }
    }
    json::array values;
    for (const QString& entry : entries)
        if (const QString word = entry.trimmed(); !word.isEmpty())
            values.push_back(valueOfText(row, word.toLower() == u"none" ? QString() : word));
    return values;
}

}  // namespace rondo::ui
