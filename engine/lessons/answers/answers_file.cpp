#include "engine/lessons/answers/answers_file.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "engine/base/json/json_fault.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/text_file.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

constexpr std::string_view kAnswersFormat = "rondo-answers";

void answersFields(auto& io, auto& file) {
    io("lesson", file.lesson, 1);
    io.optional("id", file.id);
    io("title", file.title);
    io("built_in", file.builtIn);
    io("student", file.student);
    io.defaulted("saved", file.saved);
    io.objects("predictions", file.predictions, [](auto& entry, auto& prediction) {
        entry("question", prediction.question, 1);
        entry.optional("version", prediction.version);
        entry.optional("options", prediction.options);
        entry("answer", prediction.answer);
        entry.optional("result", prediction.result);
    });
    io.objects("explanations", file.explanations, [](auto& entry, auto& explanation) {
        entry.optional("name", explanation.name);
        entry("ask", explanation.ask);
        entry("text", explanation.text);
    });
}

Problem notAnswers(const std::string& why) {
    return {{}, "not an answers file: " + why};
}

Problem damagedAnswers(const std::string& why) {
    return {{}, "damaged: " + why};
}

/// The answers that a student has pasted into an e-mail or a course site's text box, which saves them as
/// HTML.
std::vector<std::string> pastedAnswersIn(const std::string& text) {
    constexpr std::pair<std::string_view, char> kChanged[]{{"&quot;", '"'}, {"&#34;", '"'},  {"“", '"'},
                                                           {"”", '"'},      {"&nbsp;", ' '}, {"&#160;", ' '},
                                                           {"\u00A0", ' '}, {"\n", ' '}};
    std::string plain;
    for (std::string_view rest = text; !rest.empty();) {
        const auto* changed =
            std::ranges::find_if(kChanged, [&](const auto& one) { return rest.starts_with(one.first); });
        const bool isChanged = changed != std::end(kChanged);
        if (rest.front() != '<') plain += isChanged ? changed->second : rest.front();
        rest.remove_prefix(rest.front() == '<' ? std::min(rest.find('>'), rest.size() - 1) + 1
                           : isChanged         ? changed->first.size()
                                               : 1);
    }
    constexpr std::string_view kStart = R"({"format":"rondo-answers")";
    std::vector<std::string> all;
    for (std::size_t begin = plain.find(kStart), next = 0; begin != std::string::npos; begin = next) {
        next = plain.find(kStart, begin + 1);
        std::string& one = all.emplace_back(plain.substr(begin, next - begin));
        if (const std::size_t end = one.rfind('}'); end != std::string::npos) one.resize(end + 1);
    }
    return all;
}

/// The file's object, if it has the format and the version of an answers file.
Result<boost::json::object> answersObject(std::string bytes) {
    if (bytes.size() > kMaxAnswersBytes) return notAnswers("it is larger than 1 MB");
    const std::string kind = kindOfFile(bytes);
    std::string text = textFrom(std::move(bytes));
    if (text.find_first_not_of(" \t\n") == std::string::npos) return damagedAnswers("the file is empty");
    JsonText json = readJson(text);
    if (auto pasted = pastedAnswersIn(json ? "" : text); pasted.size() == 1 && readJson(pasted.front())) {
        text = std::move(pasted.front());
        json = readJson(text);
    }
    if (!json && text.find(kAnswersFormat) != std::string::npos && kind.empty())
        return damagedAnswers("it is cut off or is not valid JSON at " + lineAndColumn(text, json.at));
    if (!json) return notAnswers(kind.empty() ? "it is not JSON" : "it is " + kind);
    const boost::json::value* format =
        json.value.is_object() ? json.value.get_object().if_contains("format") : nullptr;
    if (!format || !format->is_string() || format->get_string() != kAnswersFormat)
        return notAnswers("it lacks \"format\": \"" + std::string(kAnswersFormat) + '"');
    boost::json::object& object = json.value.get_object();
    if (object["version"] != kAnswersVersion)
        return Problem{{},
                       "its format version is " + shown(object["version"]) +
                           ", but this Rondo reads version " + std::to_string(kAnswersVersion)};
    if (const auto key = repeatedKey(text))
        return damagedAnswers("the key " + shown(boost::json::value(*key)) + " appears twice");
    return std::move(object);
}

}  // namespace

bool isBuiltInLesson(const std::string& file, const std::string& resources) {
    std::error_code error;
    return std::filesystem::equivalent(std::filesystem::canonical(file, error).parent_path(),
                                       resources + "/lessons", error);
}

AnswersFile blankAnswers(const Lesson& lesson, bool builtIn) {
    AnswersFile answers{.lesson = lesson.name, .title = lesson.title, .builtIn = builtIn};
    answers.id = lesson.id.empty() ? lesson.name : lesson.id;
    for (const LessonPage& page : lesson.pages) {
        if (page.question)
            answers.predictions.push_back({.question = page.question->name,
                                           .options = page.question->forClass().options,
                                           .version = page.question->version});
        if (page.task && page.task->kind == LessonTask::Kind::Explain)
            answers.explanations.push_back({.ask = page.task->ask, .name = page.task->name});
    }
    return answers;
}

std::string answersText(const AnswersFile& answers) {
    boost::json::object object{{"format", kAnswersFormat}, {"version", kAnswersVersion}};
    JsonFieldWriter writer(object);
    answersFields(writer, answers);
    return prettyPrint(object) + '\n';
}

Result<AnswersFile> parseAnswers(std::string bytes) {
    const auto object = answersObject(std::move(bytes));
    if (!object) return object.problems();
    AnswersFile answers;
    Problems problems;
    JsonFieldReader reader(*object, {}, problems);
    answersFields(reader, answers);
    for (const char* list : {"predictions", "explanations"})
        if (!object->contains(list)) problems.push_back({list, "missing"});
    if (!problems.empty()) return damagedAnswers(problems.front().text());
    if (std::max(answers.predictions.size(), answers.explanations.size()) > 10 * kMaxLessonPages)
        return damagedAnswers("it has more answers than a lesson can ask for");
    std::set<std::string_view> questions;
    for (const AnswersFile::Prediction& prediction : answers.predictions)
        if (!questions.insert(prediction.question).second)
            return damagedAnswers("it answers the question " +
                                  shown(boost::json::value(prediction.question)) + " twice");
    return answers;
}

std::vector<Result<AnswersFile>> parseAllAnswers(const std::string& bytes) {
    constexpr std::size_t kMaxPasted = 100;
    std::vector all{parseAnswers(bytes)};
    if (all.front() || bytes.size() > kMaxAnswersBytes) return all;
    const std::vector<std::string> pasted = pastedAnswersIn(textFrom(bytes));
    if (pasted.size() < 2 || pasted.size() > kMaxPasted) return all;
    all.clear();
    std::ranges::transform(pasted, std::back_inserter(all), parseAnswers);
    return all;
}

}  // namespace rondo
