#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "engine/events/event.h"

namespace rondo {

/// Turns the events of a run into a file of another program. Steps are counted from 1 in it, as in reports.
class RunExport {
  public:
    virtual ~RunExport() = default;
    /// The events of one run, in the order of its recording.
    virtual void take(const Event& event) = 0;
    /// After the last event, which needn't be the end of the run.
    virtual void finish() = 0;
    /// What has been written since the last call. Called now and then, so that a long file isn't in memory.
    std::string takeBytes() { return std::exchange(bytes_, {}); }

  protected:
    std::string bytes_;
};

/// The name in the run's settings.
std::string nameOfRun(const RunStarted& started);

/// Steps of a run, counted from 1, both included.
struct StepRange {
    std::int32_t first = 1, last = std::numeric_limits<std::int32_t>::max();
};

/// A trace for ui.perfetto.dev: a group of tracks for each rank, with a slice for each span and an arrow for
/// each message. Memory: about 60 bytes a span, and the file.
std::unique_ptr<RunExport> perfettoExport();

/// An event file for TensorBoard: a scalar for each metric, by step, and the settings as hparams and as text.
std::unique_ptr<RunExport> tensorboardExport();

/// Curve: a line for each step and evaluation. Spans: what each rank did when. Links: what each rank sent to
/// each other one, in the whole run.
enum class CsvTable { Curve, Spans, Links };
constexpr auto namesOf(CsvTable) {
    return nameList("curve", "spans", "links");
}
/// A table for spreadsheets (RFC 4180). Missing values are empty cells.
std::unique_ptr<RunExport> csvExport(CsvTable table);

/// A picture for a worksheet: loss and accuracy of the whole run, and what the ranks did in `steps`, by
/// default in three early ones. Its size doesn't grow with the run: what is narrower than a pixel is merged,
/// and of many ranks the first are drawn.
std::unique_ptr<RunExport> svgExport(std::optional<StepRange> steps = {});

}  // namespace rondo
