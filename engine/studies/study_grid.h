#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/studies/study.h"

namespace rondo {

/// The runs of a study that differ only in their seed.
struct StudyCell {
    std::size_t planned = 0;
    std::vector<std::size_t> runs = {};      ///< places in Study::runs, in the order of their seeds
    std::vector<std::size_t> finished = {};  ///< those of them that have finished
    std::size_t failed = 0;
    std::size_t diverged = 0;  ///< they have finished, so they count in the mean
    /// Of the finished runs. Both are empty unless each has the metric, and one run has no deviation.
    std::string mean = {}, deviation = {};
    bool isBest = false;  ///< it beats all others of its row in a paired test

    bool isComplete() const { return finished.size() >= planned; }
    bool lacksRuns() const { return finished.size() + failed < planned; }
};

/// A study as a table of one metric. The values of its first setting are the columns, and the combinations of
/// the others are the rows. Different columns or rows never have the same name.
struct StudyGrid {
    /// By default, the metric is the score by which the runs are judged, or else their time.
    explicit StudyGrid(const Study& study, std::optional<Metric> chosen = {});

    const StudyCell& at(std::size_t row, std::size_t column) const {
        return cells[row * columns.size() + column];
    }
    /// "Test accuracy after 20 rounds"
    std::string titleOf(Metric one) const;

    Metric metric = Metric::TestAccuracy;
    std::vector<Metric> metrics;             ///< that could be chosen
    std::vector<std::string> columns, rows;  ///< the name of a single row may be empty
    std::vector<StudyCell> cells;
    /// "Mean ± standard deviation over 3 seeds.", followed by what bold type means if a cell is the best.
    std::string legend;

  private:
    RunSpec first_;
    std::string ending_;  ///< " after 20 rounds", if all runs are equally long
};

/// A rough figure for the wall-clock seconds that the missing runs take on this computer. It comes from the
/// runs so far, or else from the FLOPs of the planned ones; empty if their length is unknown.
std::optional<double> secondsLeftOf(const Study& study, const PlannedRuns& planned);

}  // namespace rondo
