#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/data/cells/table.h"
#include "engine/data/held_back.h"
#include "engine/data/schema.h"

namespace rondo {

/// One value of each sample: a feature, the label, or something that may name its subject or its time.
struct SampleColumn {
    ColumnSchema about;  ///< without categories. Its position is 0 unless a schema has it too.
    std::shared_ptr<const TableColumn> cells;
    int nameParts = 0;  ///< if it is the leading part of a name, as in DataSchema::testNameParts
    /// For the label and the measured features: the bounds to which spikes are cut, and the usual range.
    double low = -HUGE_VAL, high = HUGE_VAL, range = 1;

    /// NaN if it is missing.
    double number(std::uint32_t sample) const;
    /// How much two samples differ: 0 or 1 for words, and NaN if a number is missing.
    double distance(std::uint32_t a, std::uint32_t b) const;
};

/// Samples of any kind, as the choice of a test set sees them. Their numbers are below `size`.
class LabelledSamples {
  public:
    struct Parts {
        std::vector<SampleColumn> columns;  ///< one of them has the role of the label
        SampleNumbers numbers;              ///< those to choose from, in the order of the files
        std::vector<std::uint8_t> labels;   ///< by sample; empty in regression
        std::vector<std::string> classes;
        std::vector<std::uint32_t> clients = {};  ///< by sample; empty if there are none
        bool areImages = false;                   ///< all features have one scale
        std::string noun = "sample";
    };
    explicit LabelledSamples(Parts parts);

    /// Adds the leading parts of these names as columns, since P12 in P12_visit3 may be a subject. `names` is
    /// by sample.
    void addLeadingParts(const ColumnSchema& about, std::span<const std::string> names);
    /// The same samples, but only those for which this holds.
    LabelledSamples only(FunctionRef<bool(std::uint32_t)> keeps) const;

    const TableColumn& cells(std::size_t column) const { return *columns[column].cells; }
    bool isRegression() const { return classes.empty(); }
    /// How much two samples' labels differ: 0 or 1 for classes.
    double labelDistance(std::uint32_t a, std::uint32_t b) const;
    /// Over the measured numbers, each as a fraction of its range. Missing ones do not count.
    double squaredDistance(std::uint32_t a, std::uint32_t b) const;

    std::vector<SampleColumn> columns;
    SampleNumbers numbers;
    std::vector<std::string> classes;
    bool areImages;
    std::string noun;
    std::size_t size = 0, labelColumn = 0;
    std::vector<std::size_t> measured;  ///< the features by which likeness is judged
    std::optional<std::size_t> clientColumn;
    std::size_t clientCount = 1;
    std::vector<std::uint32_t> clients;  ///< by sample; all 0 without clients
    std::vector<std::uint8_t> bins;      ///< by sample: its class, or the decile of its target

  private:
    void binTargets();
};

inline constexpr std::size_t kMaxMeasuredFeatures = 50;

/// The leading parts of a name, as in DataSchema::testNameParts; empty if it has no further part.
std::string_view leadingPartOf(std::string_view name, int parts);

/// A column that owns these numbers.
SampleColumn columnOfNumbers(ColumnSchema about, std::vector<double> numbers);

/// The features of arrays and images, as a few columns: some of the values, or the mean brightness of the
/// cells of a grid. `read` writes all values of one sample, with the channels of an image first or last.
std::vector<SampleColumn> featureColumnsOf(
    std::size_t samples, const SampleShape& shape, bool hasChannelsLast,
    FunctionRef<void(std::size_t sample, std::span<double> values)> read);

/// Equal for the rows that have the same value in this column, and NaN for those that have none.
std::vector<double> keysOf(const TableColumn& cells, const SampleNumbers& rows);

}  // namespace rondo
