#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/estimate/delay.h"
#include "engine/estimate/step_account.h"
#include "engine/model/rank_memory.h"
#include "engine/model/resolved_run.h"
#include "engine/serving/serving_figures.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Theory's predictions for a run. Values without a prediction are empty, such as the seconds of a run on
/// this computer's threads.
///
/// Messages and bytes are closed forms. They are exact, except with dgc and where chance decides who takes
/// part. Seconds are the closed form of the α-β model for a ring on an equal cluster. Elsewhere they come
/// from a dry run (dry_run.h) or the clients' timeline (predict_rounds.h), and are within 10% of the
/// simulation.
struct Prediction {
    std::int64_t parameters = 0;
    std::optional<std::int64_t> steps;      ///< if the settings determine them
    std::vector<std::int64_t> sentPerStep;  ///< payload bytes each rank sends in a step
    std::int64_t messagesPerStep = 0;       ///< of all ranks together
    std::optional<double> computeSeconds;   ///< forward + backward + update of a full step, slowest rank
    std::optional<double>
        collectiveSeconds;  ///< to exchange one step's gradients on an idle network, without overlap
    std::optional<double> stepSeconds;  ///< with overlap
    std::optional<double> seconds;      ///< the whole run
    /// Set if `seconds` is only a bound: "lower" if faults can delay the run, "upper" if it can stop early.
    std::optional<std::string> secondsBound;
    std::optional<double> samplesPerSecond;
    /// The traffic of the whole run, where it is not that of the first full step times the number of steps.
    struct Totals {
        std::vector<std::int64_t> sent;  ///< payload bytes, by rank
        std::int64_t messages = 0;
    };
    std::optional<Totals> totals;

    // A run adds these when it starts, for the diagnosis of its bottleneck (diagnosis/diagnosis.h).
    std::optional<Delay> delay;         ///< the longest one in a simulated cluster
    StepAccount account;                ///< empty without modelled times
    std::optional<std::int64_t> cores;  ///< that all ranks share
    std::vector<std::string> machines;  ///< the names of machines or clients, by rank; not stored in JSON

    /// The share of each message that is sent over the first of two network cards.
    std::optional<double> firstCardShare;
    std::optional<double> stepFailure;         ///< probability that at least one map task of a step fails
    std::optional<double> compressionRatio;    ///< bytes of the gradient ÷ bytes of its encoding
    std::optional<double> secondEigenvalue;    ///< if workers average with neighbours
    std::optional<std::int64_t> maxByzantine;  ///< among the updates of a round, that the defence withstands
    std::optional<std::string> serverSees;     ///< of single clients (visible_updates.h)
    std::optional<double> epsilon;             ///< of differential privacy, spent by the whole run
    /// Figures of a divided model, by stage.
    struct Parts {
        std::optional<double> bubbleFraction;
        std::vector<double> peakActivations;
        std::vector<std::int64_t> weightVersions;
        static void fields(auto& io, auto& parts) {
            io.optional("bubble_fraction", parts.bubbleFraction);
            io("peak_activations", parts.peakActivations);
            io("weight_versions", parts.weightVersions);
        }
    };
    std::optional<Parts> parts;
    std::optional<MemoryReport> memory;
    std::optional<ServingFigures> serving;  ///< of a run that answers requests; it has no steps
    std::int64_t payloadPerStep() const;

    /// The figures by their names in the report (base/json/json_fields.h). `traffic` is made of the others.
    static void fields(auto& io, auto& p) {
        io("parameters", p.parameters);
        io.optional("steps", p.steps);
        io.optional("seconds", p.seconds);
        io.optional("seconds_bound", p.secondsBound);
        io.optional("samples_per_second", p.samplesPerSecond);
        io.optional("step_seconds", p.stepSeconds);
        io.optional("compute_seconds", p.computeSeconds);
        io.optional("collective_seconds", p.collectiveSeconds);
        io.optional("step_failure_probability", p.stepFailure);
        io.optional("first_card_share", p.firstCardShare);
        io.optional("compression_ratio", p.compressionRatio);
        io.optional("second_eigenvalue", p.secondEigenvalue);
        io.optional("most_liars", p.maxByzantine);
        io.optional("server_sees", p.serverSees);
        io.optional("epsilon", p.epsilon);
        io.optional("memory", p.memory);
        io.optional("delay", p.delay);
        io.optional("account", p.account);
        io.optional("cores", p.cores);
    }
};

/// Needs only the sizes of the data: `trainSamples` and `shape` are those of a loaded data set, or expected
/// ones; `amounts` are the samples of each client, or of each worker if workers have their own. The settings
/// must have passed validation.
Prediction predict(const RunSpec& spec, std::int64_t trainSamples, const SampleShape& shape,
                   std::span<const std::int64_t> amounts = {});
/// The same with the sizes from the settings. Those of `idx` folders are unknown, and with them the number of
/// steps in an epoch. If workers have samples of their own, the seconds of a step are unknown unless all have
/// equally many.
Prediction predict(const ResolvedRun& run);
/// Resolves the settings first, which may read files.
Prediction predict(const RunSpec& spec);

/// The probability that at least one of `count` independent events of probability `each` happens: 1 − (1 −
/// p)ⁿ, 39.5% for 50 workers that each fail with 1%.
double probabilityOfAny(std::int64_t count, double each);

/// As JSON, with the names of the report: seconds, samples_per_second, parameters, steps, traffic,
/// step_seconds, collective_seconds …
boost::json::object toJson(const Prediction& prediction);

}  // namespace rondo
