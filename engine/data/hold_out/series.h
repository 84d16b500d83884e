#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "engine/data/hold_out/labelled_samples.h"

namespace rondo {

/// The column that has the rows' dates or times, even if it is ignored as a feature. See DataUse for
/// `byMinute`.
std::optional<std::size_t> timeColumnOf(const LabelledSamples& rows, bool byMinute);

/// Samples as a series for each client, in the order of a column, or else of the files.
struct SampleSeries {
    SampleSeries(const LabelledSamples& rows, std::optional<std::size_t> column, bool byMinute = false);
    /// A series for each class of each client.
    SampleSeries byClass(const LabelledSamples& rows) const;

    std::optional<std::size_t> timeColumn;
    std::vector<SampleNumbers> byClient;  ///< the oldest row first; a row without a date counts as oldest

    /// The latest rows of each client, about `count` in all. Every client keeps a row to train on.
    SampleNumbers latest(std::size_t count) const;
};

/// True if neighbouring rows are so alike that a random test set has near copies among the training rows. A
/// table that is only sorted by a feature, by its label or by a few clusters is no such series.
bool neighboursLeak(const LabelledSamples& rows, const SampleSeries& series);

/// True if each class has only one or two stretches of each series.
bool listsClassByClass(const LabelledSamples& rows, const SampleSeries& series);

/// A column with at least `min` values that each have a series of their own, as stations or machines do.
std::optional<std::size_t> columnOfSeparateSeries(const LabelledSamples& rows, const SampleSeries& series,
                                                  std::size_t min);

/// True if neighbours are also alike where this column changes, as at the end of a month.
bool continuesAcross(const LabelledSamples& rows, const SampleSeries& series, std::size_t column);

}  // namespace rondo
