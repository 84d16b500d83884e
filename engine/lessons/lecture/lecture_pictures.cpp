// The edits of a lecture that bring pictures and slides.
#include <algorithm>
#include <cctype>
#include <filesystem>
#include <ranges>

#include "engine/base/atomic_file.h"
#include "engine/base/format_text.h"
#include "engine/base/functions.h"
#include "engine/base/phrases.h"
#include "engine/base/text_file.h"
#include "engine/lessons/lecture/lecture.h"
#include "engine/lessons/lecture/slide_matching.h"
#include "engine/lessons/lecture/typed_text.h"

namespace rondo {

namespace {

/// A name that needs no escaping in Markdown.
std::string withPlainLetters(std::string name) {
    std::ranges::replace_if(
        name, [](unsigned char letter) { return letter < 128 && std::isalnum(letter) == 0; }, '-');
    return name;
}

/// Copies a file into a subfolder of the lecture's, unless the same bytes are there already, and calls `use`
/// with its relative path. If that fails, the copy is removed.
Problems withCopyOf(const std::filesystem::path& source, const std::string& lectureFile,
                    const std::string& subfolder, FunctionRef<Problems(const std::string&)> use) {
    const auto bytes = readBytes(source.string(), kMaxPictureBytes, "a picture or a PDF");
    if (!bytes) return bytes.problems();
    const std::filesystem::path folder = std::filesystem::absolute(lectureFile).parent_path();
    const std::string stem = subfolder + '/' + withPlainLetters(textFrom(source.stem().string()));
    const std::string suffix = source.extension().string();
    std::string name = stem + suffix;
    std::error_code error;
    for (int number = 2; std::filesystem::exists(folder / name, error); ++number) {
        const auto found = readBytes((folder / name).string(), kMaxPictureBytes, {});
        if (found && *found == *bytes) return use(name);
        name = formatText("{}-{}{}", stem, number, suffix);
    }
    std::filesystem::create_directories(folder / subfolder, error);
    AtomicFile copy((folder / name).string());
    copy.write(std::as_bytes(std::span(*bytes)));
    Problems problems = copy.finish();
    if (problems.empty()) problems = use(name);
    if (!problems.empty()) std::filesystem::remove(folder / name, error);
    return problems;
}

std::string lineOfSlide(const std::string& file, std::size_t index) {
    return pictureLineOf({.file = file, .slide = static_cast<int>(index) + 1});
}

std::string titleOfSlide(const SlideDeck& deck, std::size_t index) {
    const std::string title = lineSource(deck.titles[index]);
    return title.empty() ? "Slide " + std::to_string(index + 1) : title;
}

PageSource pageOfSlide(const SlideDeck& deck, const std::string& copy, std::size_t index) {
    PageSource page(titleOfSlide(deck, index));
    page.addPicture(lineOfSlide(copy, index));
    page.endWithEmptyLine();
    return page;
}

Problems whyTooManyPages(std::size_t pages) {
    if (pages <= kMaxLessonPages) return {};
    return {{{},
             formatText("With these slides, the lecture would have {} pages, but it can have at most {}. "
                        "Export them as a handout, without the steps of their animations.",
                        pages, kMaxLessonPages)}};
}

}  // namespace

Problems Lecture::addPicture(int page, const std::string& file) {
    return withCopyOf(file, file_, "pictures", [&](const std::string& copy) -> Problems {
        const LessonPicture picture{.file = copy};
        if (const auto found = findPicture(lesson_.folder, picture); !found)
            return {{{}, capitalised(found.error()) + '.'}};
        Edit edit = beginEdit();
        edit.source.pages.at(static_cast<std::size_t>(page)).addPicture(pictureLineOf(picture));
        return commit(edit);
    });
}

Problems Lecture::removePictures(int page) {
    Edit edit = beginEdit();
    edit.source.pages.at(static_cast<std::size_t>(page)).removePictures();
    if (edit.source.text() == text_) return {{{}, "This picture is part of the text. Delete it there."}};
    return commit(edit);
}

Problems Lecture::addSlides(int page, const SlideDeck& deck) {
    if (Problems problems = whyTooManyPages(lesson_.pages.size() + deck.titles.size()); !problems.empty())
        return problems;
    if (deck.titles.empty()) return {{{}, "This PDF has no pages."}};
    return withCopyOf(deck.file, file_, "slides", [&](const std::string& copy) {
        Edit edit = beginEdit();
        edit.source.useNewestFormat();
        std::vector<PageSource>& pages = edit.source.pages;
        for (std::size_t slide = 0; slide < deck.titles.size(); ++slide)
            pages.insert(pages.begin() + page + static_cast<int>(slide), pageOfSlide(deck, copy, slide));
        edit.changed = page;
        return commit(edit);
    });
}

Problems Lecture::replaceSlides(const SlideDeck& old, const SlideDeck& deck) {
    if (Problems problems = whyTooManyPages(deck.titles.size()); !problems.empty()) return problems;
    if (deck.titles.empty()) return {{{}, "This PDF has no pages."}};
    const auto matches = matchSlides(old.titles, deck.titles);
    return withCopyOf(deck.file, file_, "slides", [&](const std::string& copy) {
        Edit edit = beginEdit();
        // Each page gets the number of the slide that it is or follows, and is then sorted by that.
        std::vector<std::pair<std::size_t, PageSource>> pages;
        std::size_t place = 0;
        for (auto [page, source] : std::views::zip(lesson_.pages, edit.source.pages)) {
            const int slide = page.pictures.size() == 1 ? page.pictures.front().slide : 0;
            const bool isOfDeck = slide > 0 && page.pictures.front().file == old.file;
            const auto index = static_cast<std::size_t>(slide - 1);
            const auto match = isOfDeck && index < matches.size() ? matches[index] : std::nullopt;
            if (isOfDeck) source.removePictures();
            if (match) {
                place = *match + 1;
                source.addPicture(lineOfSlide(copy, *match));
                if (page.title == titleOfSlide(old, index)) source.setTitle(titleOfSlide(deck, *match));
            }
            if (match || !isOfDeck || !page.isSlide()) pages.emplace_back(place, std::move(source));
        }
        for (std::size_t slide = 0; slide < deck.titles.size(); ++slide)
            if (!std::ranges::contains(matches, slide))
                pages.emplace_back(slide + 1, pageOfSlide(deck, copy, slide));
        if (Problems problems = whyTooManyPages(pages.size()); !problems.empty()) return problems;
        std::ranges::stable_sort(pages, {}, &decltype(pages)::value_type::first);
        edit.source.pages.assign_range(pages | std::views::values);
        edit.changed = 0;
        return commit(edit);
    });
}

}  // namespace rondo
