// How long a study's runs take.
#include <algorithm>

#include "engine/algorithms/run_size.h"
#include "engine/data/sources/data_files.h"
#include "engine/studies/runs_at_once.h"
#include "engine/studies/study_grid.h"

namespace rondo {

namespace {

/// On one core of an ordinary PC.
std::optional<double> guessedSecondsOf(const RunSpec& spec) {
    constexpr double kFlopsPerSecond = 2e10, kSecondsPerLayerAndBatch = 4e-5, kSecondsPerRun = 0.02;
    const std::optional<std::int64_t> steps = stepLimitOf(spec);
    if (!steps || !traitsOf(spec).trains || spec.weights.modelled) return std::nullopt;
    try {
        const ResolvedRun run = resolveRun(spec);
        const double samples = static_cast<double>(*steps) * samplesPerStep(spec, run.data().trainSamples);
        double seconds = kSecondsPerRun;
        for (const LayerPlan& layer : run.model().layers)
            seconds += samples * (3 * layer.forwardFlops() / kFlopsPerSecond +
                                  kSecondsPerLayerAndBatch /
                                      static_cast<double>(std::max<std::int64_t>(1, spec.batch)));
        return seconds;
    } catch (const BadInput&) {
        return std::nullopt;
    }
}

}  // namespace

std::optional<double> secondsLeftOf(const Study& study, const PlannedRuns& planned) {
    constexpr std::size_t kMaxGuessed = 32;
    std::vector<RunSpec> some;
    const std::size_t count = std::min(kMaxGuessed, planned.specs.size());
    some.reserve(count);
    for (std::size_t i = 0; i < count; ++i) some.push_back(planned.specs[i * planned.specs.size() / count]);
    // The runs so far may be the short ones, so they only tell how far the guesses are off.
    double guessed = 0, measured = 0, guessedForMeasured = 0, finished = 0;
    bool hasGuesses = true;
    const auto guessFor = [&](const RunSpec& spec) {
        const std::optional<double> seconds = guessedSecondsOf(spec);
        hasGuesses = hasGuesses && seconds;
        return seconds.value_or(0);
    };
    for (const RunSpec& spec : some)
        guessed += guessFor(spec) * static_cast<double>(planned.specs.size()) / static_cast<double>(count);
    for (const Study::Run& run : study.runs) {
        if (run.report.status != RunState::Finished) continue;
        measured += run.report.wallSeconds;
        guessedForMeasured += guessFor(run.report.spec);
        ++finished;
    }
    const auto missing = static_cast<double>(study.missing);
    const double atOnce = std::clamp<double>(missing, 1, runsAtOnce(some));
    if (finished == 0) return hasGuesses ? std::optional(guessed / atOnce) : std::nullopt;
    const bool knowsTheRest =
        hasGuesses && guessed > guessedForMeasured && !study.plan.isFair && study.plan.shard.isWhole();
    return measured *
           (knowsTheRest ? (guessed - guessedForMeasured) / guessedForMeasured : missing / finished) / atOnce;
}

}  // namespace rondo
