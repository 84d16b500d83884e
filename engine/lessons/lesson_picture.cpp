#include "engine/lessons/lesson_picture.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <filesystem>
#include <optional>

#include "engine/lessons/trimmed.h"

namespace rondo {

namespace {

/// The place of the bracket that closes the one at the start of `text`.
std::optional<std::size_t> closingBracketIn(std::string_view text, char closing) {
    constexpr std::size_t kMaxBracketBytes = 2000;
    int depth = 0;
    for (std::size_t at = 0; at < std::min(text.size(), kMaxBracketBytes); ++at) {
        if (text[at] == '\\')
            ++at;
        else if (text[at] == text.front())
            ++depth;
        else if (text[at] == closing && --depth == 0)
            return at;
    }
    return std::nullopt;
}

std::string withoutPercentCodes(std::string_view target) {
    std::string file;
    for (; !target.empty(); target.remove_prefix(1)) {
        unsigned char byte = 0;
        const std::string_view code = target.substr(1, 2);
        const bool isCode = target.front() == '%' && code.size() == 2 &&
                            std::from_chars(code.begin(), code.end(), byte, 16).ptr == code.end() && byte > 0;
        file += isCode ? static_cast<char>(byte) : target.front();
        if (isCode) target.remove_prefix(2);
    }
    return file;
}

LessonPicture pictureOfLink(std::string_view link, int number) {
    constexpr std::string_view kPageMark = "#page=";
    const std::size_t wordsEnd = *closingBracketIn(link, ']');
    std::string_view target = trimmed(link.substr(wordsEnd + 2, link.size() - wordsEnd - 3));
    if (target.ends_with('"')) target = trimmed(target.substr(0, target.find(" \"")));
    if (target.starts_with('<') && target.ends_with('>')) target = target.substr(1, target.size() - 2);
    LessonPicture picture{.line = number, .description = std::string(link.substr(1, wordsEnd - 1))};
    if (const std::size_t mark = target.rfind(kPageMark); mark != std::string_view::npos) {
        const std::string_view digits = target.substr(mark + kPageMark.size());
        int slide = 0;
        if (std::from_chars(digits.begin(), digits.end(), slide).ptr == digits.end() && slide > 0) {
            picture.slide = slide;
            target = target.substr(0, mark);
        }
    }
    picture.file = withoutPercentCodes(target);
    return picture;
}

}  // namespace

std::size_t linkLengthAtStart(std::string_view text) {
    const auto words = text.starts_with('[') ? closingBracketIn(text, ']') : std::nullopt;
    if (!words || !text.substr(*words + 1).starts_with('(')) return 0;
    const auto target = closingBracketIn(text.substr(*words + 1), ')');
    return target ? *words + *target + 2 : 0;
}

std::vector<LessonPicture> picturesIn(std::string_view line, int number) {
    std::vector<LessonPicture> pictures;
    while (!line.empty()) {
        std::size_t size = 1;
        if (line.front() == '\\') {
            size = 2;
        } else if (line.front() == '`') {
            size = std::max<std::size_t>(1, line.find('`', 1) + 1);
        } else if (const std::size_t link = line.front() == '!' ? linkLengthAtStart(line.substr(1)) : 0) {
            pictures.push_back(pictureOfLink(line.substr(1, link), number));
            size += link;
        }
        line.remove_prefix(std::min(size, line.size()));
    }
    return pictures;
}

bool isPictureLine(std::string_view line) {
    line = trimmed(line);
    return line.starts_with("![") && 1 + linkLengthAtStart(line.substr(1)) == line.size();
}

std::string pictureLineOf(const LessonPicture& picture) {
    const std::string slide = picture.slide > 0 ? "#page=" + std::to_string(picture.slide) : "";
    return "![" + picture.description + "](" + picture.file + slide + ")\n";
}

Result<std::string> findPicture(const std::string& folder, const LessonPicture& picture) {
    namespace fs = std::filesystem;
    constexpr std::string_view kSuffixes[]{".png", ".jpg", ".jpeg", ".gif", ".pdf"};
    const auto refuse = [&](const char* why) {
        return Problem{{}, "the picture \"" + picture.file + "\" " + why};
    };
    std::error_code error;
    const fs::path home = fs::weakly_canonical(folder, error);
    const fs::path file = fs::weakly_canonical(home / picture.file, error);
    const fs::path within = file.lexically_relative(home);
    if (fs::path(picture.file).is_absolute() || picture.file.contains("://") || within.empty() ||
        *within.begin() == "..")
        return refuse("is not in the lesson's folder; copy it there");
    const std::string suffix = file.extension().string();
    if (std::ranges::none_of(kSuffixes,
                             [&](std::string_view known) { return boost::iequals(suffix, known); }))
        return refuse("is not a PNG, JPEG, GIF or PDF file");
    if (!fs::is_regular_file(file, error)) return refuse("is missing from the lesson's folder");
    if (fs::file_size(file, error) > kMaxPictureBytes) return refuse("is larger than 200 MB");
    return file.string();
}

}  // namespace rondo
