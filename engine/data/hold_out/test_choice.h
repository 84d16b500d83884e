#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/copies.h"
#include "engine/data/hold_out/labelled_samples.h"

// Which of the user's samples become the test set, or the validation set of a tuning run.

namespace rondo {

/// What the settings of any kind of data say.
struct HoldOutRules {
    HoldOut holdOut;
    std::optional<bool> groupCopies;
    const DataUse& use;
    std::optional<std::size_t> group = {};  ///< the column of `data.group`
};

struct TestChoice {
    TestSet set = TestSet::Random;
    std::optional<std::size_t> column = {};  ///< that names the groups, or that orders the samples
    std::string reason = {};                 ///< a clause that follows "because"; empty if a setting decides
    std::vector<std::string> warnings = {};
    bool isByClass = false;   ///< the latest samples are taken from each class
    bool isByMinute = false;  ///< seconds and time zones do not order them, as in some saved runs
    Copies copies = {};
    std::string leak = {};  ///< as in DataSchema::leaks

    /// "The test set has whole groups by patient, because …"
    std::string sentence(const LabelledSamples& samples) const;
    /// Records the choice, with its notes and warnings.
    void describeIn(DataSchema& schema, const LabelledSamples& samples) const;
};

/// The column whose groups `auto` would hold out, whatever the test set is.
std::optional<std::size_t> subjectsAmong(const LabelledSamples& samples, const Copies& copies);
/// "patient", or "the leading part of name".
std::string groupsTitle(const SampleColumn& column);

/// Follows `data.hold_out`, or the record of a saved run. The seed has no part in it. `count` is the number
/// of test samples. Throws BadInput.
TestChoice chooseTestSet(const LabelledSamples& samples, Copies copies, const HoldOutRules& rules,
                         std::size_t count);

/// Turns a random division of the samples into the chosen one. Throws BadInput.
void drawTestSet(SampleChoice& division, const TestChoice& choice, const LabelledSamples& samples,
                 std::uint64_t seed);

/// Holds out a fifth of the `training` samples in the same way, and returns their places in that list. If the
/// test set has files of its own, `auto` makes the choice. Empty if another seed draws a validation set by
/// itself.
SampleNumbers validationAmong(const SampleNumbers& training, TestChoice choice,
                              const LabelledSamples& samples, const HoldOutRules& rules, std::uint64_t seed);

/// What may inflate the score of a test set in files of its own, as in DataSchema::leaks; empty if nothing
/// does. Both lists have the names or values of the column that names the subjects.
std::string sharedSubjectsText(const LabelledSamples& samples, std::size_t subjects,
                               std::span<const std::string> training, std::span<const std::string> test);
/// Adds such a clause to the schema, with a warning.
void addLeak(DataSchema& schema, const std::string& leak);

/// Throws BadInput unless the settings hold out samples at random, which is all that differential privacy
/// allows.
void requireRandomTestSet(HoldOut holdOut, const std::string& group);

}  // namespace rondo
