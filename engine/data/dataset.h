#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/data/load_watch.h"
#include "engine/data/schema.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// In sequences: the label of a position that doesn't count for loss and accuracy.
inline constexpr std::uint8_t kNotCounted = 255;

/// Samples with labels, in memory. Images and symbols are bytes in `pixels`, points are floats in `values`;
/// the other of the two is empty. In a batch, images are scaled to [0, 1] and symbols keep their numbers.
/// Images that keep their values also have them in `values`, on that scale but neither rounded nor clamped.
/// Sample i with F features and P positions has the features [i·F, (i+1)·F) and the labels [i·P, (i+1)·P).
struct Samples {
    SampleShape shape;
    std::vector<std::uint8_t> pixels;
    std::vector<float> values;
    std::vector<std::uint8_t> labels;
    std::vector<std::int32_t> writers;  ///< by sample; empty if the data has none
    /// A trained model's outputs, by sample and class; empty without one to learn from (DistillSpec).
    std::vector<float> answers;
    std::vector<float> targets = {};  ///< in regression: by sample, scaled as TargetSchema says

    std::int64_t size() const { return static_cast<std::int64_t>(labels.size()) / shape.positions; }
    /// Writes the features of the chosen samples as floats, sample by sample; out.size() is chosen.size() ·
    /// F.
    void gather(std::span<const std::int64_t> chosen, std::span<float> out) const;
    /// Writes their labels; out.size() is chosen.size() · P.
    void gatherLabels(std::span<const std::int64_t> chosen, std::span<std::int64_t> out) const;
    /// A hash of all members, which is the same on every machine.
    std::uint64_t fingerprint() const;
};

struct Dataset {
    Samples train, test;
    /// Each kind of data fills in what it knows. loadDataset() adds the rest: numbers as class names, the
    /// sample counts, the images' background and the fingerprint.
    DataSchema schema = {};
    bool asFirstEdition = false;  ///< by readAsFirstEdition()
    /// Of a text: the character of each symbol; kNoCharacter for the one that rare characters share.
    std::u32string alphabet = {};
    /// Each test sample's index in the schema's clients, or a negative number; empty if the data has none.
    /// Unlike `writers`, it is not part of the fingerprint that checkpoints store.
    std::vector<std::int32_t> testClients = {};
    /// The training samples that a tuning run holds out, if DataUse::validates and a seed cannot draw them.
    std::vector<std::uint32_t> validation = {};
};

/// What the `load` function of every kind of data gets (spec/data_spec.h).
struct LoadOptions {
    std::uint64_t seed = 1;
    int threads = 1;
    LoadWatch watch = {};
};

/// Makes or reads the data that the settings name; equal seeds give equal data. Throws BadInput with the file
/// and what is wrong with it, and DataCancelled soon after a stop is requested. Cost: `digits` takes about 20
/// ms for 1,000 samples on one core. It uses up to `threads` cores, which doesn't change the result.
Dataset loadDataset(const DataSpec& spec, std::uint64_t seed, int threads = 1, const LoadWatch& watch = {});

/// True if the mean brightness along the border of one image is above mid-grey.
bool hasLightBorder(const std::uint8_t* pixels, const SampleShape& shape);

/// Reads only the training files of a folder in MNIST's format. Problems name the file.
Samples readOwnSamples(const std::string& folder);

// For readAsFirstEdition() in stored/earlier_readings.h.
Dataset readLabelsAsWritten(const IdxData& data);
Dataset readBytesOfText(const TextData& data, std::uint64_t seed);

}  // namespace rondo
