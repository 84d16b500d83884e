#pragma once

#include <QString>
#include <optional>
#include <string>
#include <vector>

#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/model/resolved_run.h"
#include "ui/views/schedules/race_track.h"

namespace rondo::ui {

/// The settings of a race: the same stages and micro-batches, with two to four schedules. Times are
/// milliseconds of one micro-batch on one stage.
struct RaceSettings {
    static constexpr std::size_t kLeast = 2, kMost = 4;
    static constexpr int kMostStages = 64, kMostMicroBatches = 1024, kMostChunks = 16, kMostBatches = 8;
    /// Limits one schedule, so that a changed number is drawn at once.
    static constexpr std::int64_t kMostPasses = 200'000;

    int stages = 4, microBatches = 8, chunks = 2;  ///< chunks: only for interleaved schedules
    int batches = 1;                               ///< that follow each other without a barrier
    bool recompute = false;
    double forwardMs = 1, backwardInputMs = 1, backwardWeightMs = 1, messageMs = 0;
    std::vector<ScheduleChoice> racers{ScheduleChoice::GPipe, ScheduleChoice::OneFOneB, ScheduleChoice::ZbH1};
    std::string order;  ///< a schedule written by hand, with its own number of stages and micro-batches
    bool operator==(const RaceSettings&) const = default;

    /// The run from which the numbers were taken; its times are those of the parts of its model.
    std::optional<RunSpec> run;
    SampleShape input;  ///< of that run's model

    /// Takes the numbers from the settings of a pipeline (times are means over its stages); other settings
    /// change nothing.
    RaceSettings with(const ResolvedRun& next) const;
};

/// Settings that train this racer in virtual time: `base` with its schedule, and with the numbers and times
/// of the race unless these were taken from `base`.
RunSpec raceSpec(const RunSpec& base, const RaceSettings& settings, ScheduleChoice choice);

/// As in papers: "GPipe", "1F1B", "ZB-H1".
QString raceName(ScheduleChoice choice);
/// It ends with the same weights as the unsplit model would on the same batch.
bool isSynchronous(ScheduleChoice choice);
std::optional<ScheduleKind> kindOf(ScheduleChoice choice);  ///< none for a schedule written by hand

/// One schedule of the race, or why it can't run.
struct Racer {
    ScheduleChoice choice = ScheduleChoice::GPipe;
    QString name;
    QString problem;  ///< if not empty, all else is empty
    PipelineSchedule schedule;
    PlayedSchedule played;  ///< in milliseconds, all batches
    int batches = 1;
    RaceTrack track;                       ///< in seconds
    std::optional<PipelineTheory> theory;  ///< times in milliseconds; none for a schedule written by hand
    bool ok() const { return problem.isEmpty(); }

    static Racer of(ScheduleChoice choice, const RaceSettings& settings);
};

/// Places at the end, from 1 on; racers that end at the same moment share one. 0: it can't run.
std::vector<int> placesOf(const std::vector<Racer>& racers);

}  // namespace rondo::ui
