#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/comm/links.h"
#include "engine/config/run_spec.h"
#include "engine/data/schema.h"
#include "engine/events/event.h"
#include "engine/report/bottleneck.h"
#include "engine/report/rank_figures.h"
#include "engine/serving/serving_figures.h"

namespace rondo {

struct HistoryEntry {
    std::int64_t step = 0, round = 0, payloadBytes = 0;
    double seconds = 0;
    std::optional<double> trainLoss, testAccuracy, testLoss;
    std::optional<double> consensusDistance;  ///< if workers have different weights
    std::optional<double> backdoorAccuracy, epsilon;
};

struct LinkReport {
    Rank from, to;
    LinkTraffic traffic;
};

/// Totals over all ranks' gradients in the whole run.
struct CompressionReport {
    std::int64_t denseBytes = 0;    ///< that they would have taken uncompressed
    std::int64_t encodedBytes = 0;  ///< that were sent instead
    std::optional<double>
        error;  ///< relative length of the part that was left out; mean over steps and ranks
};

/// Figures of a divided model, by stage.
struct StagesReport {
    std::vector<double> peakActivations;       ///< in micro-batches
    std::vector<std::int64_t> weightVersions;  ///< at once, at most
    std::vector<std::int64_t> weightDelay;  ///< updates between a gradient's weights and its update, at most
    std::optional<double> bubbleFraction;
};

/// The result of a run. Scripts read it as JSON, so the names of its figures and their meaning never change.
struct Report {
    RunState status = RunState::Finished;
    std::string error;
    RunSpec spec;
    DataSchema data;
    std::int64_t steps = 0, rounds = 0, parameters = 0;
    std::optional<double> testAccuracy, testLoss, trainLoss;
    double seconds = 0, wallSeconds = 0, samplesPerSecond = 0;
    std::string weightsSha256;
    std::optional<double> weightsL2, updateL2;
    std::vector<HistoryEntry> history;
    std::vector<LinkReport> links;                ///< ordered by from, to
    std::vector<std::map<Phase, double>> phases;  ///< seconds, by rank
    std::optional<std::vector<std::int64_t>>
        staleness;  ///< number of gradients by their age in updates; with servers only
    std::int64_t clockSpreadMax = 0;
    std::optional<StagesReport> stages;
    std::vector<ClientFigures> clients;  ///< of a federated run, by client; `links` are then between clients
                                         ///< and their server, the next number
    std::optional<CompressionReport> compression;
    std::optional<ServingFigures> serving;   ///< of a run that answers requests
    std::vector<FaultHappened> faults;       ///< that happened, by worker
    std::optional<double> secondEigenvalue;  ///< of a mixing matrix
    /// Share of the test pictures of other classes that get the back door's label once they have its mark.
    std::optional<double> backdoorAccuracy;
    std::optional<double> epsilon;  ///< of differential privacy, that was spent
    std::int64_t secureRounds = 0;  ///< for summarisePrivacy
    /// By number of client or worker: who lied, and who was left out by the defence more often than not. The
    /// latter only with a defence that leaves out whole updates.
    std::vector<std::int64_t> liars;
    std::optional<std::vector<std::int64_t>> leftOut;
    Bottleneck bottleneck;
    boost::json::object predicted;
    std::uint64_t eventsDropped = 0;
};

/// Limits the size of a report.
struct ReportLimits {
    static constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
    std::size_t history = kAll;  ///< about so many entries, evenly spaced, always including the last
    std::size_t links = kAll;    ///< if there are more, none: only the sums of each rank and of all
};
/// A number in JSON; null if it is missing, NaN or infinite, for which JSON has no notation.
boost::json::value jsonNumber(const std::optional<double>& value);
boost::json::object toJson(const Report& report, const ReportLimits& most = {});

}  // namespace rondo
