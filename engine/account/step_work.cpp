#include "engine/account/step_work.h"

#include <algorithm>
#include <cmath>

#include "engine/account/traced_steps.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/quantity.h"
#include "engine/results/metrics.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// The predicted step is extrapolated from more steps than are traced. Computation takes the same time in all
/// of them, so the difference belongs to the other pieces, as far as they can take it.
void fitToStep(std::vector<StepPiece>& pieces, double step, bool stepsAreAlike) {
    double all = 0, flexible = 0;
    for (const StepPiece& piece : pieces) {
        all += piece.seconds;
        flexible += isComputing(piece.kind) ? 0 : piece.seconds;
    }
    const bool keepsCompute = stepsAreAlike && 2 * std::abs(step - all) < flexible;
    for (StepPiece& piece : pieces) {
        if (!keepsCompute)
            piece.scale(step / all);
        else if (!isComputing(piece.kind))
            piece.scale(1 + (step - all) / flexible);
    }
}

std::string resourceOfPiece(const StepPiece& piece, const RunSpec& spec, const StepNetwork& network) {
    if (piece.links.size() == 1) return network.nameOfLink(piece.links.front());
    if (!piece.links.empty()) return network.nameOfLinksLike(piece.links.front());
    if (piece.kind == StepResource::Latency && piece.secondsEach > 0)
        return "the latency of " + quantityText(piece.secondsEach, Quantity::Time);
    if (piece.kind != StepResource::Compute && piece.kind != StepResource::Update)
        return resourceNoun(piece.kind);
    std::string owner = clientsOf(spec) ? "the clients' " : "the workers' ";
    if (piece.ranks.size() == 1) owner = network.nameOfWorker(piece.ranks.front()) + "'s ";
    return owner + (piece.kind == StepResource::Compute ? "compute" : "optimiser step");
}

StepWork accountFor(TracedSteps traced, const ResolvedRun& run, double step) {
    constexpr double kNegligible = 1e-4;  // what the rounding of times leaves
    const RunSpec& spec = run.spec();
    StepWork work{step, std::move(traced.workers), std::move(traced.connections)};
    const StepNetwork network(run, work.connections);
    PieceLedger ledger(network);
    std::map<int, double> busy;
    if (!clientsOf(spec))
        for (const auto& [rank, worker] : work.workers) busy[rank] = worker.seconds();
    if (!busy.empty() && (meshOf(spec).pipeline > 1 || traitsOf(spec).represented)) {
        const auto busiest = std::ranges::max_element(
            busy, {}, [](const auto& one) { return static_cast<float>(one.second); });
        bookStage(busiest->first, traced.path, spec, network, ledger);
    } else {
        bookCriticalPath(traced.path, spec, network, ledger);
    }
    work.pieces = ledger.pieces(busy);
    const double seconds = secondsOf(traced.path.end - traced.path.begin);
    std::erase_if(work.pieces, [&](const StepPiece& piece) { return piece.seconds < kNegligible * seconds; });
    for (StepPiece& piece : work.pieces) piece.scale(1 / traced.count);
    fitToStep(work.pieces, step, traitsOf(spec).lockStep() && !clientsOf(spec));
    std::ranges::stable_sort(work.pieces, std::greater(), &StepPiece::seconds);
    for (const StepPiece& piece : work.pieces)
        work.account.push_back({piece.kind, resourceOfPiece(piece, spec, network), piece.seconds});
    return work;
}

}  // namespace

std::optional<StepWork> workOfStepWith(double seconds, const ResolvedRun& run,
                                       std::span<const std::int64_t> amounts) try {
    const AlgorithmTraits traits = traitsOf(run.spec());
    if (!traits.trains || traits.outside || !hasModelledTimes(run.spec()) || !(seconds > 0) ||
        !std::isfinite(seconds))
        return std::nullopt;
    auto traced = traits.hasClients() ? traceFirstRounds(run.with(asSimulation(run.spec())), amounts, seconds)
                                      : traceSteadySteps(run, amounts, seconds);
    if (!traced) return std::nullopt;
    StepWork work = accountFor(*std::move(traced), run, seconds);
    return work.pieces.empty() ? std::nullopt : std::optional(std::move(work));
} catch (const std::runtime_error&) {  // the model does not fit its data, or no client is left
    return std::nullopt;
}

std::optional<StepWork> predictedWork(const ResolvedRun& run, const Prediction& prediction,
                                      std::span<const std::int64_t> amounts) {
    return workOfStepWith(infoOf(Metric::StepSeconds).predicted(prediction).value_or(0), run, amounts);
}

}  // namespace rondo
