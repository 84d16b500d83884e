#include "engine/data/sources/overview.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/user_path.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"
#include "engine/data/held_back.h"
#include "engine/data/images/cifar.h"
#include "engine/data/images/images.h"
#include "engine/data/recoded_text.h"
#include "engine/data/sample_summary.h"
#include "engine/data/sources/data_files.h"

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

DataOverview overview(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    return tableOverview(data, most, watch);
}

DataOverview overview(const CifarData& data, std::size_t, const LoadWatch& watch) {
    const CifarFiles files = findCifar(data);
    Dataset some = loadDataset(CifarData{data.path, kShownPictures, 1, data.coarse}, 1, 1, watch);
    some.schema.summary =
        summaryOfSamples(some.train.shape, some.schema.classes, {files.trainSamples, files.testSamples});
    return {.schema = std::move(some.schema), .pictures = std::move(some.train)};
}

/// Some pictures of each class.
DataOverview overview(const ImagesData& data, std::size_t most, const LoadWatch& watch) {
    constexpr std::size_t kBytesPerProbe = 8192;
    ImagePlan plan = planImages(data, {.watch = watch}, most / kBytesPerProbe);
    const ImageFolder& folder = plan.folder;
    DataOverview found{.schema = std::move(plan.data.schema), .whole = plan.whole};
    forDataPath(data.path, std::string(data.expectedPath), [&] {
        std::vector<std::vector<const LabelledImage*>> byClass(folder.classes.size());
        for (const LabelledImage& image : folder.train) byClass[image.label].push_back(&image);
        const PictureFormat& format = plan.format;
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
    found.schema.classes = std::move(some.schema.classes);
    found.schema.summary =
        summaryOfSamples(facts.shape, found.schema.classes, {facts.train, some.test.size()});
    found.pictures = std::move(some.train);
    return found;
}

DataOverview overview(const NpyData& data, std::size_t most, const LoadWatch& watch) {
    ArrayBeginning arrays = beginningOfArrays(data, kShownPictures, most, watch);
    const SampleShape& shape = arrays.samples.shape;
    DataOverview found;
    found.whole = arrays.whole;
    if (arrays.whole) {
        // Some warnings need every value, so the arrays are loaded as for a run.
        DataSchema loaded = data.load({.watch = watch}).schema;
        found.schema.summary = std::move(loaded.summary);
        found.schema.notes = std::move(loaded.notes);
        found.schema.warnings = std::move(loaded.warnings);
    } else {
        const bool heldOut = arrays.test == 0;
        const std::int64_t test =
            heldOut ? heldBackOf(arrays.train, data.test, data.path, "sample") : arrays.test;
        found.schema.summary =
            summaryOfSamples(shape, arrays.classes, {arrays.train, test, heldOut, data.train});
        found.schema.notes = std::move(arrays.notesOnFiles);
        found.schema.warnings = std::move(arrays.warningsOnFiles);
        if (!arrays.note.empty()) found.schema.notes.push_back(arrays.note);
    }
    found.schema.classes = std::move(arrays.classes);
    found.schema.target = std::move(arrays.target);
    if (!shape.isPoint()) found.pictures = std::move(arrays.samples);
    return found;
}

DataOverview overview(const TextData& data, std::size_t most, const LoadWatch& watch) {
    constexpr std::size_t kBeginning = 200;
    const std::u32string alphabet = alphabetOf(data, most);
    watch.at(1);
    RecodedFiles recoded;
    const std::string text = recoded.textOf(
        data.path, withoutCutCharacter(beginningOf(resolvedPath(data.path), most).value()), data.encoding);
    std::error_code unknown;
    DataOverview found;
    recoded.describeIn(found.schema, data.encoding);
    for (const char32_t character : alphabet) found.schema.classes.push_back(characterName(character));
    found.whole = std::filesystem::file_size(resolvedPath(data.path), unknown) <= most;
    found.schema.summary = counted(alphabet.size(), "distinct character") +
                           "; the last 10% is held out for testing. The text begins: " +
                           plainCell(std::string_view(text).substr(0, kBeginning));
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
