#include "engine/account/step_formula.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/network_terms.h"
#include "engine/estimate/step_cost.h"
#include "engine/model/running_statistics.h"
#include "engine/spec/split_learning.h"

namespace rondo {

namespace {

/// A rounded time keeps its last zeros, as in the plots beside the formula: "56.0 ms".
std::string timeOfTerm(double seconds) {
    const DecimalUnit unit = timeUnitFor(seconds * 1.0005);
    const double value = seconds / unit.size;
    if (!(value >= 1 && value < 99.95) || std::abs(value - std::round(value)) < 1e-9 * value)
        return quantityText(seconds, Quantity::Time);
    return formatText("{:.{}f}\u00a0{}", value, value < 9.995 ? 2 : 1, unit.name);
}

/// "Step = symbols = total", with a term for what the symbols leave of `stepSeconds`. Only the account
/// divides a step into times.
std::string equationOf(std::string symbols, double sum, double stepSeconds, const char* excess) {
    constexpr double kNegligible = 0.005;
    if (const double rest = stepSeconds - sum; std::abs(rest) > kNegligible * stepSeconds)
        symbols += rest < 0 ? std::string(" − overlap") : std::string(" + ") + excess;
    return "Step = " + symbols + " = " + quantityText(stepSeconds, Quantity::Time);
}

std::string networkValues(const ResolvedRun& run, const Prediction& prediction, const std::string& formula) {
    const RunSpec& spec = run.spec();
    const NetworkTerms network = networkTermsOf(spec.cluster, static_cast<int>(spec.workers));
    const bool hasTwoLevels = formula.find("α'") != std::string::npos;
    const LinkTerms link = hasTwoLevels ? network.link : network.slowest();
    const double bytes = 4 * static_cast<double>(run.model().trainedParameters());
    std::string values;
    const auto add = [&](const char* name, const std::string& letter, const std::string& value) {
        if (formula.find(letter) != std::string::npos)
            values += (values.empty() ? "" : ", ") + (name + letter) + "\u00a0=\u00a0" + value;
    };
    add("", "N", counted(spec.workers, "worker"));
    add("", "K", counted(traitsOf(spec).servers, "server"));
    if (hasTwoLevels) add("", "g", std::to_string(network.groupSize) + " workers per rack");
    add("gradient size ", "S", quantityText(bytes, Quantity::Bytes));
    add("compressed size ", "c",
        quantityText(bytes / prediction.compressionRatio.value_or(1), Quantity::Bytes));
    add("bandwidth ", "β", formatBandwidth(link.bytesPerSecond * 8 / 1e9));
    const auto buckets = std::ssize(planBuckets(run.model(), spec.algorithm));
    add("latency ", "α",
        (buckets > 1 ? counted(buckets, "bucket") + " × " : "") + formatLatency(link.latency));
    add("uplink bandwidth ", "β'", formatBandwidth(network.between.bytesPerSecond * 8 / 1e9));
    add("uplink latency ", "α'",
        (buckets > 1 ? std::to_string(buckets) + " × " : "") + formatLatency(network.between.latency));
    return values;
}

std::optional<StepFormula> dataParallelFormula(const ResolvedRun& run, const Prediction& p) {
    const RunSpec& spec = run.spec();
    if (!p.computeSeconds || !p.collectiveSeconds || !std::isfinite(*p.collectiveSeconds) ||
        spec.cluster.times.messageMs)
        return std::nullopt;
    constexpr double kMaxError = 0.01;
    const std::vector<double> closed =
        stepCostOf(spec, planBuckets(run.model(), spec.algorithm), RunningStatistics(run.model())).seconds;
    const double error = std::accumulate(closed.begin(), closed.end(), 0.0) - *p.collectiveSeconds;
    if (std::abs(error) > kMaxError * *p.collectiveSeconds) return std::nullopt;
    const std::string term = communicationTerm(spec);
    const std::string compute = chargesCompression(spec) ? "compute and compression" : "compute";
    const std::string symbols = compute + " + " + (term.empty() ? "all-reduce" : term);
    const double sum = *p.computeSeconds + *p.collectiveSeconds;
    return StepFormula{equationOf(symbols, sum, *p.stepSeconds, "waiting"), networkValues(run, p, term)};
}

std::optional<StepFormula> pipelineFormula(const ResolvedRun& run, const Prediction& prediction) {
    if (isSplitLearning(run.spec())) return std::nullopt;
    const auto shape = pipelineShapeOf(run);
    if (!shape) return std::nullopt;
    const PipelineTheory theory = pipelineTheory(*shape);
    const auto cost = std::ranges::find(theory.lines, "cost of a step", &ClosedForm::name);
    if (cost == theory.lines.end()) return std::nullopt;
    const PassTimes& times = shape->times;
    std::string values = "m = " + std::to_string(shape->microBatches) +
                         (shape->microBatches == 1 ? " micro-batch" : " micro-batches") +
                         ", p = " + counted(shape->stages, "stage");
    if (cost->formula.find('v') != std::string::npos) values += ", v = " + counted(shape->chunks, "chunk");
    values += ", forward pass F = " + timeOfTerm(times.forward) + ", input gradient B = " +
              (shape->recompute ? timeOfTerm(times.backwardInput + times.forward) + " with recomputation"
                                : timeOfTerm(times.backwardInput)) +
              ", weight gradient W = " + timeOfTerm(times.backwardWeight);
    return StepFormula{
        equationOf(cost->formula, cost->value, *prediction.stepSeconds, "imbalance and transfers"),
        std::move(values)};
}

bool mayHaveStepFormula(const RunSpec& spec) {
    if (spec.runOn != RunOn::Virtual || isOutside(spec) || serves(spec)) return false;
    return std::holds_alternative<ParameterServerAlgorithm>(spec.algorithm) ||
           (spec.workers > 1 && (std::holds_alternative<AllReduceAlgorithm>(spec.algorithm) ||
                                 std::holds_alternative<PipelineAlgorithm>(spec.algorithm)));
}

}  // namespace

std::optional<StepFormula> stepFormulaOf(const ResolvedRun& run, const Prediction& prediction) {
    if (!mayHaveStepFormula(run.spec()) || !prediction.stepSeconds) return std::nullopt;
    try {
        return stagesOf(run.spec()) ? pipelineFormula(run, prediction) : dataParallelFormula(run, prediction);
    } catch (const BadInput&) {
        return std::nullopt;  // a recording's model may not fit the shape that stands in for its missing data
    }
}

}  // namespace rondo
