#pragma once

#include <cstdint>
#include <optional>
#include <span>

namespace rondo {

class ClientSplit;
struct Samples;

/// How much the samples of workers or clients differ. All three figures are between 0 and 1.
struct DataSkew {
    double labels = 0;       ///< labelDivergence()
    double labelsIfIid = 0;  ///< its expected value for a random split of the same sizes
    /// The fraction of the inputs' variance within a class that their owner explains, beyond chance.
    double features = 0;

    /// True if the skew is clearly more than that of a random split.
    bool hasLabelSkew() const;
    bool hasFeatureSkew() const;

    static void fields(auto& io, auto& skew) {
        io("labels", skew.labels);
        io("labels_if_iid", skew.labelsIfIid);
        io("features", skew.features);
    }
    bool operator==(const DataSkew&) const = default;
};

/// The label skew alone, from labelCounts(). Owners with negative counts, which are unknown, are left out.
/// Empty unless the labels of two owners are known.
std::optional<DataSkew> labelSkewOf(std::span<const std::int32_t> counts, std::int64_t classes);
/// Empty for sequences, and for fewer than two owners.
std::optional<DataSkew> measureSkew(const ClientSplit& split, const Samples& train);

}  // namespace rondo
