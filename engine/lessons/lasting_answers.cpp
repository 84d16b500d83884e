#include "engine/lessons/lasting_answers.h"

#include <utf8proc.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <ranges>

#include "engine/base/sha256.h"
#include "engine/base/text.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// As the lesson declares it, because the defaults behind an example may change with Rondo's version.
boost::json::value declarationOf(const LessonRun& run) {
    boost::json::value settings(run.preset);
    if (std::filesystem::path(run.preset).is_absolute()) {
        const auto own = loadJson(run.preset);
        settings = own ? *own : nullptr;
    }
    return boost::json::array{std::move(settings), boost::json::array(run.changes.begin(), run.changes.end()),
                              std::filesystem::path(run.recording).filename().string()};
}

/// In lower case. Signs such as < and × are words too.
std::vector<std::u32string> comparedWordsOf(std::string_view text) {
    std::vector<std::u32string> words(1);
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        const auto code = static_cast<utf8proc_int32_t>(character);
        if (character == U' ')
            words.emplace_back();
        else
            words.back() += static_cast<char32_t>(utf8proc_tolower(code));
    }
    for (std::u32string& word : words) word.erase(word.find_last_not_of(U".,;:!?") + 1);
    std::erase(words, std::u32string());
    return words;
}

bool isSameWord(std::u32string_view before, std::u32string_view now) {
    constexpr std::size_t kMinLetters = 4;
    const auto isLetter = [](char32_t character) {
        return utf8proc_category_string(static_cast<utf8proc_int32_t>(character))[0] == 'L';
    };
    if (before == now) return true;
    if (std::max(before.size(), now.size()) < kMinLetters || !std::ranges::all_of(before, isLetter) ||
        !std::ranges::all_of(now, isLetter))
        return false;
    while (!before.empty() && now.starts_with(before.front())) before.remove_prefix(1), now.remove_prefix(1);
    while (!before.empty() && now.ends_with(before.back())) before.remove_suffix(1), now.remove_suffix(1);
    return std::max(before.size(), now.size()) == 1 ||
           (before.size() == 2 && std::ranges::equal(before | std::views::reverse, now));
}

}  // namespace

std::string versionOf(const Lesson& lesson, const LessonQuestion& question) {
    constexpr std::size_t kVersionDigits = 12;
    std::string figure = question.figure;
    std::erase(figure, ' ');
    boost::json::array parts{nameOf(question.kind), question.options.size(), question.low, question.high,
                             figure};
    std::vector<std::string> named;
    if (const auto names = namesIn(question.figure))
        for (const FigureName& name : *names) named.push_back(name.run.empty() ? question.run : name.run);
    const LessonRun* const own = lesson.run(question.run);
    const int answeringPage = question.revealedOn.value_or(question.awaitsRun && own ? own->page : kNone);
    if (question.hasOptions() && question.revealedOn)
        if (const auto& view = lesson.pages[static_cast<std::size_t>(*question.revealedOn)].view)
            named.append_range(view->runs);
    for (const LessonRun& run : lesson.runs)
        if (std::ranges::contains(named, run.name) ||
            (question.hasOptions() && answeringPage != kNone && run.page == answeringPage))
            parts.push_back(declarationOf(run));
    // The order of the pages does not matter.
    auto texts = parts |
                 std::views::transform([](const auto& part) { return boost::json::serialize(part); }) |
                 std::ranges::to<std::vector>();
    std::ranges::sort(texts);
    const std::string all = texts | std::views::join_with('\n') | std::ranges::to<std::string>();
    return sha256(std::as_bytes(std::span(all))).substr(0, kVersionDigits);
}

bool isSameText(std::string_view before, std::string_view now) {
    return std::ranges::equal(comparedWordsOf(before), comparedWordsOf(now), isSameWord);
}

std::vector<int> placesOfExplanations(std::span<const AskedExplanation> before,
                                      std::span<const AskedExplanation> now) {
    std::vector<int> places(before.size(), kNone);
    for (const bool allowsErrors : {false, true})
        for (auto [old, place] : std::views::zip(before, places))
            for (int index = 0; index < std::ssize(now) && place == kNone; ++index) {
                const AskedExplanation& present = now[static_cast<std::size_t>(index)];
                const bool asksSame =
                    old.ask == present.ask || (allowsErrors && isSameText(old.ask, present.ask));
                const bool isSame =
                    old.name.empty() || present.name.empty() ? asksSame : old.name == present.name;
                if (isSame && !std::ranges::contains(places, index)) place = index;
            }
    return places;
}

std::vector<int> placesOfOptions(std::span<const std::string> before, std::span<const std::string> now) {
    const auto unnamed =
        std::views::transform([](const std::string& text) { return AskedExplanation{{}, text}; }) |
        std::ranges::to<std::vector>();
    return placesOfExplanations(before | unnamed, now | unnamed);
}

}  // namespace rondo
