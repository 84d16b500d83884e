#pragma once

#include <map>

#include "ui/views/narration/narration.h"

namespace rondo::ui {

/// The events of one step, and the stops that have been found in them. Times are in nanoseconds.
struct StepStory {
    struct Interval {
        std::int64_t begin = 0, end = 0;
        static Interval of(const Message& message) {
            return {message.begin.count(), message.stamp.at.count()};
        }
    };
    StepStory(const RunStore& run, const StepPoint& point);

    /// The spans of a rank's computation that belong to the step.
    std::vector<LaneSpan> spansOf(int rank) const;
    /// A stop at the time of an earlier one moves a nanosecond on.
    void add(std::int64_t moment, const QString& text);
    /// Adds a stop where most of the intervals overlap, unless there are none.
    void addDuring(const std::vector<Interval>& intervals, const QString& text);
    /// The same for the forward and the backward pass of data-parallel workers.
    void addPasses();
    /// The latest stop is the one after which a gradient or update is ready to be sent.
    void markComputed();
    /// The last stop. The picture must still show this step then, unless `mayOverlap`.
    void conclude(std::int64_t moment, const QString& text, bool mayOverlap = false);

    const RunStore& store;
    const StepPoint& step;
    const AlgorithmTraits traits;
    const std::int64_t begin, end;
    const int workers;
    std::vector<Message> messages;  ///< by arrival; empty if some are missing
    std::map<std::int64_t, QString> stops;
    std::optional<std::int64_t> computed;
    bool endsWithBubble = false;
};

// Each of these returns false if the step lacks the events that it needs.
bool narrateCollective(StepStory& story);
bool narrateSynchronousServer(StepStory& story);
bool narrateAsynchronousServer(StepStory& story);
bool narrateRound(StepStory& story);
bool narratePipeline(StepStory& story);
bool narrateZero(StepStory& story);

/// Adds a stop before the first transfer, if the run compresses what it sends.
void narrateCompression(StepStory& story);

}  // namespace rondo::ui
