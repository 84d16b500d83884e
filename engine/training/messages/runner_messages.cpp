#include "engine/training/messages/runner_messages.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "engine/base/json/read_json.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

template <class Choice>
std::optional<Choice> runnerChoice(std::string_view name) {
    constexpr auto names = namesOf(Choice{});
    const auto found = std::ranges::find(names, name);
    return found == names.end() ? std::nullopt : std::optional(static_cast<Choice>(found - names.begin()));
}

std::optional<std::int64_t> runnerId(const boost::json::value& message) {
    const boost::json::value* id = message.is_object() ? message.get_object().if_contains("id") : nullptr;
    return id && id->is_int64() ? std::optional(id->get_int64()) : std::nullopt;
}

/// A reply's result follows this key, and is handed on without being parsed.
constexpr std::string_view kResultKey = R"(,"result":)";

}  // namespace

std::string RunnerRequest::line() const {
    boost::json::object json{{"kind", nameOf(kind)}, {"id", id}};
    if (kind == Kind::Start)
        json.insert({{"purpose", nameOf(order.purpose)},
                     {"recording", order.recording},
                     {"last_weights", order.lastWeights},
                     {"model", order.model},
                     {"settings", toStandardJson(order.spec)}});
    return boost::json::serialize(json) + '\n';
}

Problems RunnerRequest::read(std::string_view line) {
    const JsonText json = readJson(line);
    const auto named = runnerChoice<Kind>(presetText(json.value, "kind"));
    id = runnerId(json.value).value_or(kNone);
    if (!named || id == kNone) return {{"", "the line is not a request"}};
    kind = *named;
    if (kind != Kind::Start) return {};
    const auto purpose = runnerChoice<RunPurpose>(presetText(json.value, "purpose"));
    const boost::json::value* settings = json.value.get_object().if_contains("settings");
    if (!purpose || !settings) return {{"", "the request has no purpose or no settings"}};
    Result<RunSpec> spec = runSpecFrom(*settings);
    if (!spec) return spec.problems();
    order = {*std::move(spec), *purpose, presetText(json.value, "recording"),
             presetText(json.value, "last_weights"), presetText(json.value, "model")};
    return {};
}

std::string RunnerReply::line() const {
    std::string text = boost::json::serialize(boost::json::object{{"kind", nameOf(kind)}, {"id", id}});
    text.pop_back();
    return text.append(kResultKey).append(result.empty() ? "null" : result).append("}\n");
}

std::optional<RunnerReply> RunnerReply::read(std::string_view line) {
    const std::size_t headEnd = line.find(kResultKey), end = line.rfind('}');
    if (headEnd == std::string_view::npos || end == std::string_view::npos ||
        end < headEnd + kResultKey.size())
        return std::nullopt;
    const JsonText head = readJson(std::string(line.substr(0, headEnd)) + '}');
    const auto kind = runnerChoice<Kind>(presetText(head.value, "kind"));
    const auto id = runnerId(head.value);
    if (!kind || !id) return std::nullopt;
    return RunnerReply{*kind, *id, std::string(line.substr(0, end).substr(headEnd + kResultKey.size()))};
}

std::string RunnerReply::reason() const {
    const JsonText json = readJson(result);
    return json.value.is_string() ? std::string(json.value.get_string()) : "The run ended without a result.";
}

}  // namespace rondo
