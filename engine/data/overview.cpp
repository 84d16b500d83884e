#include "engine/data/overview.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/core/text.h"
#include "engine/core/text_file.h"
#include "engine/core/user_path.h"
#include "engine/data/cifar.h"
#include "engine/data/data_files.h"
#include "engine/data/file_problem.h"
#include "engine/data/held_back.h"
#include "engine/data/image_folder.h"
#include "engine/data/picture.h"
#include "engine/data/row_reader.h"

namespace rondo {

namespace {

constexpr std::size_t kShownPictures = 12;

/// What a character is called in a list of classes, where white space couldn't be seen.
std::string characterName(char32_t character) {
    switch (character) {
        case ' ':
            return "␣";
        case '\n':
            return "↵";
        case '\t':
            return "⇥";
        default:
            std::string name;
            appendCharacter(name, character);
            return name;
    }
}

std::string sizeWords(const SampleShape& shape) {
    return std::to_string(shape.dims[1]) + " × " + std::to_string(shape.dims[2]) + " pixels";
}

std::string testWords(std::int64_t test, const std::string& noun) {
    return "; " + counted(test, noun) + (test == 1 ? " is" : " are") + " held back for the test";
}

DataOverview overview(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    return tableOverview(data, most, watch);
}

DataOverview overview(const CifarData& data, std::size_t, const LoadWatch& watch) {
    const CifarFiles files = findCifar(data);
    Dataset some = loadDataset(CifarData{data.path, kShownPictures, 1, data.coarse}, 1, 1, watch);
    some.schema.summary =
        counted(files.trainSamples, "image") + ", " + classesText(some.schema.classes) + ".";
    return {.schema = std::move(some.schema), .pictures = std::move(some.train)};
}

/// Some pictures of each class.
DataOverview overview(const ImagesData& data, std::size_t, const LoadWatch& watch) {
    const std::string expected(data.expectedPath);
    const ImageFolder folder =
        forDataPath(data.path, expected, [&] { return findImages(resolvedPath(data.path)); });
    const auto count = static_cast<std::int64_t>(folder.train.size());
    DataOverview found;
    found.schema.classes = folder.classes;
    found.schema.warnings = folder.warnings;
    found.schema.summary = counted(count, "picture") + ", " + classesText(folder.classes) + "; scaled to " +
                           sizeWords(data.shape()) + (data.colour ? "" : ", grey");
    found.schema.summary +=
        folder.test.empty() ? testWords(heldBackOf(count, data.test, data.path, "picture"), "picture") + "."
                            : "; " + std::to_string(folder.test.size()) + " more for the test.";
    forDataPath(data.path, expected, [&] {
        std::vector<std::vector<const LabelledImage*>> byClass(folder.classes.size());
        for (const LabelledImage& image : folder.train) byClass[image.label].push_back(&image);
        const PictureFormat format{data.side, data.colour, data.pixelMax.value_or(PictureFormat{}.white)};
        const auto size = static_cast<std::size_t>(format.bytes());
        found.pictures.shape = {data.shape().dims, static_cast<std::int64_t>(folder.classes.size())};
        for (std::size_t i = 0; found.pictures.labels.size() < kShownPictures && i < kShownPictures; ++i)
            for (const auto& images : byClass) {
                if (i >= images.size() || found.pictures.labels.size() == kShownPictures) continue;
                watch.at(0);
                found.pictures.pixels.resize(found.pictures.pixels.size() + size);
                readPicture(*folder.files, images[i]->file, format,
                            std::span(found.pictures.pixels).last(size));
                found.pictures.labels.push_back(images[i]->label);
            }
    });
    return found;
}

DataOverview overview(const IdxData& data, std::size_t, const LoadWatch& watch) {
    const FileFacts facts = idxFacts(data);
    watch.at(0);
    Dataset some =
        IdxData{data.path, std::min<std::int64_t>(kShownPictures, facts.train), data.test}.load({});
    DataOverview found;
    for (std::int64_t i = 0; i < facts.shape.classes; ++i) found.schema.classes.push_back(std::to_string(i));
    found.schema.summary = counted(facts.train, "picture") + " of " + sizeWords(facts.shape) + ", " +
                           std::to_string(facts.shape.classes) + " classes; " +
                           std::to_string(some.test.size()) + " more for the test.";
    found.pictures = std::move(some.train);
    return found;
}

DataOverview overview(const NpyData& data, std::size_t most, const LoadWatch& watch) {
    ArrayBeginning arrays = beginningOfArrays(data, kShownPictures, most, watch);
    const SampleShape& shape = arrays.samples.shape;
    DataOverview found;
    found.whole = arrays.whole;
    found.schema.classes = std::move(arrays.classes);
    found.schema.summary = (shape.isPoint() ? counted(arrays.train, "sample") + " with " +
                                                  counted(shape.features(), "number") + " each"
                                            : counted(arrays.train, "picture") + " of " + sizeWords(shape)) +
                           ", " + classesText(found.schema.classes);
    found.schema.summary +=
        arrays.test > 0 ? "; " + std::to_string(arrays.test) + " more for the test."
                        : testWords(heldBackOf(arrays.train, data.test, data.path, "sample"), "sample") + ".";
    if (!arrays.note.empty()) found.schema.summary += " " + arrays.note + ".";
    if (!shape.isPoint()) found.pictures = std::move(arrays.samples);
    return found;
}

DataOverview overview(const TextData& data, std::size_t most, const LoadWatch& watch) {
    constexpr std::size_t kBeginning = 200;
    const std::u32string alphabet = alphabetOf(data, most);
    watch.at(1);
    const std::string text = textFrom(beginningOf(resolvedPath(data.path), kBeginning).value());
    std::error_code unknown;
    DataOverview found;
    for (const char32_t character : alphabet) found.schema.classes.push_back(characterName(character));
    found.whole = std::filesystem::file_size(resolvedPath(data.path), unknown) <= most;
    found.schema.summary =
        std::to_string(alphabet.size()) +
        " different characters; the last tenth of the text is for the test. It begins: " + plainCell(text);
    return found;
}

}  // namespace

std::optional<DataOverview> overviewOf(const DataSpec& data, std::size_t most, const LoadWatch& watch) {
    return std::visit(
        [&](const auto& kind) -> std::optional<DataOverview> {
            if constexpr (requires { kind.path; }) return overview(kind, most, watch);
            return std::nullopt;
        },
        data);
}

}  // namespace rondo
