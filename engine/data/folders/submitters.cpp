#include "engine/data/folders/submitters.h"

#include <utf8proc.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

namespace rondo {

namespace {

bool isPlatformNumber(std::string_view text) {
    return !text.empty() && text.front() != '0' &&
           text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// "Min Park_40117_assignsubmission_file", which "_NAME" follows if the download has no folders.
std::optional<PlatformName> moodleName(const std::string& name, const std::string& folder) {
    constexpr std::string_view kMark = "_assignsubmission_";
    const std::size_t mark = name.find(kMark);
    const std::size_t number =
        mark == std::string::npos || mark == 0 ? std::string::npos : name.rfind('_', mark - 1);
    if (number == std::string::npos) return {};
    const Submitter submitter{name.substr(0, number), name.substr(number + 1, mark - number - 1), folder};
    if (!isPlatformNumber(submitter.number)) return {};
    const std::size_t rest = name.find('_', mark + kMark.size());
    return PlatformName{submitter, rest == std::string::npos ? "" : name.substr(rest + 1)};
}

/// "parkmin_LATE_40117_9001_NAME", with the numbers of the student and of the file, or
/// "parkmin_40117_text.html". An anonymous student is "LATE_anon_k3Xp9".
std::optional<PlatformName> canvasName(const std::string& name, std::string& fileNumber) {
    std::istringstream parts(name.substr(name.starts_with("LATE_anon_") ? name.find('_') + 1 : 0));
    PlatformName found;
    Submitter& submitter = found.submitter;
    while (std::getline(parts, submitter.number, '_') && !isPlatformNumber(submitter.number) &&
           !(submitter.isAnonymous() && submitter.number != "LATE"))
        if (submitter.name.empty() || (submitter.number != "LATE" && submitter.number != "late"))
            submitter.name += (submitter.name.empty() ? "" : "_") + submitter.number;
    if (!std::getline(parts, fileNumber, '_') || submitter.name.empty()) return {};
    if (fileNumber == "text.html" || fileNumber == "link.html") {
        found.original = std::exchange(fileNumber, name);
        return found;
    }
    return isPlatformNumber(fileNumber) && std::getline(parts, found.original, '\0') ? std::optional(found)
                                                                                     : std::nullopt;
}

/// Canvas appends a number or a UUID to a name that the student has uploaded before. It stays if it tells
/// two of their files apart.
void restoreUploadedNames(const std::vector<PlatformName*>& files) {
    constexpr std::size_t kMaxNameBytes = 255;
    static const std::regex kSuffix(
        R"((-([1-9]\d?|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}))+(?=(\.\w+)+$))");
    std::map<std::pair<Submitter, std::string>, std::vector<PlatformName*>> byName;
    for (PlatformName* file : files)
        if (file->original.size() <= kMaxNameBytes)
            byName[{file->submitter, std::regex_replace(file->original, kSuffix, "")}].push_back(file);
    for (const auto& [key, same] : byName)
        if (same.size() == 1 && !key.second.starts_with('.')) same.front()->original = key.second;
}

/// The words of a name, without case, accents or punctuation.
std::vector<std::string> wordsOfName(const std::string& name) {
    utf8proc_uint8_t* mapped = nullptr;
    const auto options =
        static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK);
    const bool isMapped = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(name.data()),
                                       std::ssize(name), &mapped, options) >= 0;
    const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owner(mapped, &std::free);
    std::string text = isMapped ? std::string(reinterpret_cast<const char*>(mapped)) : name;
    std::ranges::replace_if(
        text, [](unsigned char c) { return c < 128 && std::isalnum(c) == 0; }, ' ');
    std::istringstream words(text);
    return {std::istream_iterator<std::string>(words), {}};
}

}  // namespace

bool Submitter::isCalled(const std::string& typed) const {
    std::string own;
    for (const std::string& word : wordsOfName(name)) own += word;
    std::vector<std::string> words = wordsOfName(typed);
    std::ranges::stable_sort(words, std::greater(), &std::string::size);  // "Li" is also in "Lin"
    for (const std::string& word : words) {
        const std::size_t at = own.find(word);
        if (at == std::string::npos) return false;
        own.erase(at, word.size());
    }
    return own.empty();
}

std::vector<std::optional<PlatformName>> platformNames(std::span<const std::string> names,
                                                       const std::string& folder,
                                                       std::size_t minCanvasStudents) {
    constexpr std::size_t kMaxMeanFiles = 5;
    std::vector<std::optional<PlatformName>> moodle, canvas;
    std::set<std::string> students, fileNumbers;
    std::size_t matches = 0;
    for (const std::string& name : names) {
        std::string fileNumber;
        moodle.push_back(moodleName(name, folder));
        canvas.push_back(moodle.back() ? moodle.back() : canvasName(name, fileNumber));
        if (moodle.back() || !canvas.back()) continue;
        students.insert(canvas.back()->submitter.label());
        fileNumbers.insert(fileNumber);
        ++matches;
    }
    // Names with a date, such as "ring_2026_12_ada.py", repeat their numbers.
    const bool isCanvas = 2 * matches >= names.size() && fileNumbers.size() == matches &&
                          students.size() >= minCanvasStudents && matches <= kMaxMeanFiles * students.size();
    if (!isCanvas) return moodle;
    std::vector<PlatformName*> uploads;
    for (std::size_t i = 0; i < names.size(); ++i)
        if (canvas[i] && !moodle[i]) uploads.push_back(&*canvas[i]);
    restoreUploadedNames(uploads);
    return canvas;
}

}  // namespace rondo
