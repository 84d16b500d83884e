#include "engine/algorithms/pipeline/stage_plan.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/algorithms/pipeline/large_stages.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/model/model_part.h"
#include "engine/model/stage_cut.h"

namespace rondo {

Rank rankOf(const MeshShape& mesh, const MeshPlace& place) {
    return Rank{(place.data * mesh.pipeline + place.stage) * mesh.tensor + place.tensor};
}

MeshPlace placeOf(const MeshShape& mesh, Rank rank) {
    const int replica = mesh.pipeline * mesh.tensor;
    return {rank.value / replica, rank.value % replica / mesh.tensor, rank.value % mesh.tensor};
}

namespace {

ScheduleKind kindOf(ScheduleChoice choice) {
    return static_cast<ScheduleKind>(choice);
}
static_assert(static_cast<int>(ScheduleChoice::DualPipeV) == static_cast<int>(ScheduleKind::DualPipeV));

template <class T>
T valueOr(Result<T> result, const std::string& where) {
    if (result) return std::move(result).value();
    Problems problems = result.problems();
    for (Problem& problem : problems) {
        problem.what = problem.text();
        problem.where = where;
    }
    throw BadInput(std::move(problems));
}

std::vector<double> secondsByLayer(const RunSpec& spec, const ModelPlan& model) {
    if (spec.cluster.times.stages && spec.cluster.times.ofStages()) {
        std::vector<double> equal(model.layers.size(), 1.0);
        return equal;
    }
    // Other given times are those of a whole stage, whatever layers it has, so they can't balance layers.
    RunSpec plain = spec;
    plain.cluster.times.forwardMs = plain.cluster.times.backwardInputMs =
        plain.cluster.times.backwardWeightMs = plain.cluster.times.updateMs = std::nullopt;
    plain.cluster.overrides.clear();
    const CostModel costs(plain, model);
    const std::int64_t samples = std::max<std::int64_t>(1, spec.batch);
    std::vector<double> seconds;
    for (int layer = 0; layer < static_cast<int>(model.layers.size()); ++layer)
        seconds.push_back(secondsOf(costs.forward(Rank{0}, samples, layer, layer + 1) +
                                    costs.backwardInput(Rank{0}, samples, layer, layer + 1) +
                                    costs.backwardWeight(Rank{0}, samples, layer, layer + 1)));
    return seconds;
}

std::vector<LayerRange> cut(const RunSpec& spec, const StagesSpec& stages, const ModelPlan& model,
                            int parts) {
    std::vector<double> weights;
    if (stages.cut == CutBy::Time) weights = secondsByLayer(spec, model);
    for (const LayerPlan& layer : model.layers)
        if (stages.cut != CutBy::Time)
            weights.push_back(stages.cut == CutBy::Parameters ? static_cast<double>(layer.parameters())
                                                              : 1.0);
    const Result<std::vector<int>> begins =
        cutLayers(weights, parts, stages.cut, stages.cutAt,
                  traitsOf(spec).shardsTensors ? "algorithm.pipeline" : "workers");
    if (!begins) throw BadInput(begins.problems());
    std::vector<LayerRange> ranges;
    for (std::size_t i = 0; i < begins->size(); ++i)
        ranges.push_back({(*begins)[i],
                          i + 1 < begins->size() ? (*begins)[i + 1] : static_cast<int>(model.layers.size())});
    return ranges;
}

}  // namespace

PipelineSchedule scheduleOf(const StagesSpec& stages, int stageCount) {
    const int m = static_cast<int>(stages.microBatches);
    if (stages.schedule != ScheduleChoice::Hand)
        return valueOr(makeSchedule(kindOf(stages.schedule), stageCount, m, static_cast<int>(stages.chunks)),
                       "algorithm.schedule");
    PipelineSchedule schedule = valueOr(parseSchedule(stages.order), "algorithm.order");
    const auto require = [](bool fine, std::string what) {
        if (!fine) throw BadInput(Problem{"algorithm.order", std::move(what)});
    };
    require(schedule.stageCount() == stageCount, "the schedule has " +
                                                     counted(schedule.stageCount(), "stage") +
                                                     ", but the pipeline has " + std::to_string(stageCount));
    require(schedule.microBatches == m, "the schedule has " + counted(schedule.microBatches, "micro-batch") +
                                            ", but algorithm.micro_batches is " + std::to_string(m));
    if (stages.chunks > 1 && stages.chunks != schedule.chunks)
        throw BadInput(
            Problem{"algorithm.chunks", std::to_string(stages.chunks) + " does not match the " +
                                            counted(schedule.chunks, "chunk") +
                                            " in algorithm.order; use that number, or 1 to infer it"});
    valueOr(playSchedule(schedule, PassTimes{}), "algorithm.order");
    return schedule;
}

int chunksOf(const StagesSpec& stages) {
    if (stages.schedule != ScheduleChoice::Hand)
        return isVShaped(kindOf(stages.schedule)) ? 2 : static_cast<int>(stages.chunks);
    const auto schedule = parseSchedule(stages.order);
    return schedule ? schedule->chunks : static_cast<int>(stages.chunks);
}

StagePlan planStages(const RunSpec& spec, const ModelPlan& model) {
    StagePlan plan;
    plan.mesh = meshOf(spec);
    const auto layers = static_cast<int>(model.layers.size());
    plan.frozenLayers = static_cast<int>(spec.weights.frozen);
    const StagesSpec* stages = stagesOf(spec);
    if (!stages) {
        plan.schedule = valueOr(makeSchedule(ScheduleKind::GPipe, 1, 1), "algorithm");
        plan.frozenSchedule = plan.schedule;
        plan.parts = {{0, layers}};
        return plan;
    }
    plan.schedule = scheduleOf(*stages, plan.mesh.pipeline);
    plan.schedule.recompute = stages->recompute;
    const auto large = largeRunOf(spec);
    plan.parts = large ? partsOfLargeRun(*large) : cut(spec, *stages, model, plan.schedule.partCount());
    for (const auto& ops : plan.schedule.stages)
        for (const PipelineOp& op : ops) plan.splitsBackward |= op.pass == Pass::BackwardWeight;
    if (stages->freezeLayers >= layers)
        throw BadInput(Problem{"algorithm.freeze_layers",
                               std::to_string(stages->freezeLayers) + ", expected at most " +
                                   std::to_string(layers - 1) + ": the model has " +
                                   counted(layers, "layer") + ", and at least one must be trainable"});
    if (stages->freezeLayers > 0) {
        plan.frozenLayers = static_cast<int>(stages->freezeLayers);
        plan.freezeAfter = stages->freezeAfter;
    }
    int frozenParts = 0;
    for (const LayerRange& part : plan.parts) frozenParts += part.end <= plan.frozenLayers;
    plan.frozenSchedule = freeze(plan.schedule, frozenParts);
    return plan;
}

std::vector<int> splitPointsBySpeed(const RunSpec& spec, const ModelPlan& model) {
    const StagePlan plan = planStages(spec, model);
    const CostModel costs(spec, model);
    std::vector<double> ofStages(static_cast<std::size_t>(plan.mesh.pipeline), HUGE_VAL);
    for (Rank rank{0}; rank.value < spec.workers; ++rank.value) {
        double& slowest = ofStages[static_cast<std::size_t>(placeOf(plan.mesh, rank).stage)];
        slowest = std::min(slowest, costs.speedOf(rank));
    }
    std::vector<double> speeds(plan.parts.size());
    for (std::size_t part = 0; part < speeds.size(); ++part)
        speeds[part] = ofStages[static_cast<std::size_t>(plan.stageOf(static_cast<int>(part)))];
    const std::vector<int> begins = cutLayersBySpeed(secondsByLayer(spec, model), speeds);
    return {begins.begin() + 1, begins.end()};
}

PartCosts::PartCosts(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan)
    : spec_(spec), model_(model), plan_(plan), costs_(spec, model), shares_(plan.parts.size()) {
    if (plan.mesh.tensor == 1) return;
    for (std::size_t i = 0; i < shares_.size(); ++i) {
        const LayerRange& range = plan.parts[i];
        const ModelPart whole = partOf(model, range.first, range.end);
        const ModelPart own = partOf(model, range.first, range.end, plan.mesh.tensor, 0);
        const auto share = [&](double (LayerPlan::*flops)() const) {
            const auto sum = [&](const ModelPart& part) {
                double all = 0;
                for (const LayerPlan& layer : part.plan.layers) all += (layer.*flops)();
                return all;
            };
            const double all = sum(whole);
            return all > 0 ? sum(own) / all : 1.0;
        };
        shares_[i] = {share(&LayerPlan::forwardFlops), share(&LayerPlan::backwardInputFlops),
                      share(&LayerPlan::backwardWeightFlops)};
    }
}

PartCosts::Passes PartCosts::of(int part, Rank rank, std::int64_t samples, bool frozen) const {
    Passes passes = withoutOverhead(part, rank, samples, frozen);
    const Picoseconds overhead = picosecondsOf(passOverheadMsOf(spec_) * 1e-3 / costs_.speedOf(rank));
    for (Picoseconds* pass : {&passes.forward, &passes.backwardInput, &passes.backwardWeight})
        if (pass->count() > 0) *pass += overhead;
    return passes;
}

PartCosts::Passes PartCosts::withoutOverhead(int part, Rank rank, std::int64_t samples, bool frozen) const {
    const TimesSpec& times = spec_.cluster.times;
    const double speed = costs_.speedOf(rank);
    const LayerRange& range = plan_.parts[static_cast<std::size_t>(part)];
    if (costs_.typedIn()) {
        const double parts = times.stages
                                 ? static_cast<double>(model_.layers.size()) / (range.end - range.first)
                                 : plan_.chunks();
        const auto typed = [&](std::optional<double> ms) {
            return picosecondsOf(ms.value_or(0) * costs_.givenTimeFactor(samples) * 1e-3 / speed / parts);
        };
        return {typed(times.forwardMs), typed(times.backwardInputMs), typed(times.backwardWeightMs)};
    }
    const Share& share = shares_[static_cast<std::size_t>(part)];
    const auto shared = [](Picoseconds whole, double of) {
        return of == 1 ? whole : picosecondsOf(secondsOf(whole) * of);
    };
    const Picoseconds forward = shared(costs_.forward(rank, samples, range.first, range.end), share.forward);
    const int learning = frozen ? std::clamp(plan_.frozenLayers, range.first, range.end) : range.first;
    if (learning == range.end) return {forward};
    // Below the first trained layer no gradient is needed.
    const int lowest = part <= plan_.frozenSchedule.frozenParts && frozen ? learning + 1 : range.first;
    const Picoseconds input =
        shared(costs_.backwardInput(rank, samples, lowest, range.end), share.backwardInput);
    const Picoseconds weight =
        shared(costs_.backwardWeight(rank, samples, learning, range.end), share.backwardWeight);
    if (frozen && part > 0 && part == plan_.frozenSchedule.frozenParts)
        return {forward, Picoseconds{0}, input + weight};
    return {forward, input, weight};
}

Picoseconds PartCosts::update(Rank rank, std::int64_t parameters) const {
    const Picoseconds whole = costs_.update(rank);
    if (costs_.typedIn()) return whole;
    return picosecondsOf(secondsOf(whole) * static_cast<double>(parameters) /
                         static_cast<double>(std::max<std::int64_t>(1, model_.parameters())));
}

namespace {
std::int64_t microSamples(const RunSpec& spec, const StagePlan& plan) {
    return (spec.batch + plan.microBatches() - 1) / plan.microBatches();
}
std::int64_t parametersOf(const ModelPlan& model, const LayerRange& range) {
    std::int64_t sum = 0;
    for (int layer = range.first; layer < range.end; ++layer)
        sum += model.layers[static_cast<std::size_t>(layer)].parameters();
    return sum;
}
}  // namespace

StageTimes stageTimes(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan) {
    if (const auto large = largeRunOf(spec)) return stageTimesOfLargeRun(*large);
    const PartCosts costs(spec, model, plan);
    const ClusterLinks links = ClusterLinks::of(spec);
    const std::int64_t samples = microSamples(spec, plan);
    StageTimes times;
    const bool frozen = plan.frozenAt(Step{0});
    for (std::size_t i = 0; i < plan.parts.size(); ++i) {
        const int part = static_cast<int>(i), stage = plan.stageOf(part);
        const Rank rank = rankOf(plan.mesh, {0, stage, 0});
        const auto passes = costs.of(part, rank, samples, frozen);
        const auto& last = model.layers[static_cast<std::size_t>(plan.parts[i].end - 1)];
        const double bytes = static_cast<double>(samples * last.outputElements() * 4);
        // The last part sends nothing; its entry is the time to the first stage, for schedules with more
        // chunks.
        const Rank next = rankOf(plan.mesh, {0, plan.stageOf((part + 1) % plan.schedule.partCount()), 0});
        const double message = next != rank ? links.between(rank.value, next.value).seconds(bytes) : 0;
        times.parts.push_back({secondsOf(passes.forward), secondsOf(passes.backwardInput),
                               secondsOf(passes.backwardWeight), message});
    }
    for (int stage = 0; stage < plan.mesh.pipeline; ++stage) {
        const Rank rank = rankOf(plan.mesh, {0, stage, 0});
        std::int64_t parameters = 0;
        for (const FloatRange& range :
             learningRanges(partsOf(model, plan, placeOf(plan.mesh, rank)), frozen ? plan.frozenLayers : 0))
            parameters += range.size();
        times.updates.push_back(parameters > 0 ? secondsOf(costs.update(rank, parameters)) : 0);
    }
    return times;
}

std::vector<StageFigures> stageFigures(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan) {
    const StageTimes times = stageTimes(spec, model, plan);
    const std::vector<double> peaks = plan.schedule.peakActivations();
    std::vector<StageFigures> figures(static_cast<std::size_t>(plan.mesh.pipeline));
    for (std::size_t i = 0; i < plan.parts.size(); ++i) {
        const auto stage = static_cast<std::size_t>(plan.stageOf(static_cast<int>(i)));
        StageFigures& own = figures[stage];
        own.parts.push_back(plan.parts[i]);
        own.parameters += parametersOf(model, plan.parts[i]);
        own.seconds += times.parts[i].all();
        own.peakActivations = peaks[stage];
    }
    return figures;
}

std::vector<ModelPart> partsOf(const ModelPlan& model, const StagePlan& plan, const MeshPlace& place) {
    std::vector<ModelPart> parts;
    for (int chunk = 0; chunk < plan.chunks(); ++chunk) {
        const LayerRange& range = plan.parts[static_cast<std::size_t>(plan.partOf(place.stage, chunk))];
        parts.push_back(partOf(model, range.first, range.end, plan.mesh.tensor, place.tensor));
    }
    return parts;
}

}  // namespace rondo
