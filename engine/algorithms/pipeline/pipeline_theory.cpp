#include "engine/algorithms/pipeline/pipeline_theory.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/large/interleaved_order.h"

namespace rondo {

namespace {

constexpr const char* kNaive = "naive model parallelism";
constexpr const char* kGPipe = "Huang et al. 2019";
constexpr const char* kPipeDream = "Narayanan et al. 2019";
constexpr const char* kFlush = "Narayanan et al. 2021, PipeDream-Flush";
constexpr const char* k2bw = "Narayanan et al. 2021, PipeDream-2BW";
constexpr const char* kMegatron = "Narayanan et al. 2021, Megatron-LM";
constexpr const char* kOneRound = "interleaved 1F1B with m < p";
constexpr const char* kZeroBubble = "Qi et al. 2023";
constexpr const char* kDualPipe = "Sea AI Lab 2025, DualPipeV";

/// The idle time of a stage, as a number and as formulas.
struct Bubble {
    double time = 0;
    const char* ofTotal;
    const char* ofIdeal;
    const char* cost;
    const char* source;
};

class Theory {
  public:
    explicit Theory(const PipelineShape& shape)
        : shape_(shape), p_(shape.stages), m_(shape.microBatches), v_(shape.chunks) {
        forward_ = shape.times.forward;
        backwardInput_ = shape.times.backwardInput + (shape.recompute ? forward_ : 0);
        backwardWeight_ = shape.times.backwardWeight;
    }

    PipelineTheory compute() {
        if (const auto bubble = bubbleOf()) addTimes(*bubble);
        const bool inV = isVShaped(shape_.kind);
        if (inV)
            addActivationsInV();
        else
            addActivations();
        addVersions();
        // The two parts at the turn of a V are on the same stage.
        const std::int64_t stages = shape_.stages;
        const std::int64_t cuts = inV ? 2 * (stages - 1) : stages == 1 ? 0 : stages * shape_.chunks - 1;
        theory_.messages = 2 * cuts * shape_.microBatches;
        add("messages of a step", "messages per step", inV ? "4m(p − 1)" : "2m(p·v − 1)",
            "activations forward, gradients backward", static_cast<double>(theory_.messages));
        return std::move(theory_);
    }

  private:
    void add(const char* name, const char* label, const char* formula, const char* source, double value) {
        theory_.lines.push_back({name, label, formula, source, value});
    }
    double all() const { return forward_ + backwardInput_ + backwardWeight_; }
    static bool same(double a, double b) { return std::abs(a - b) <= 1e-12 * std::max(a, b); }
    bool continuous() const {
        return shape_.kind == ScheduleKind::PipeDream || shape_.kind == ScheduleKind::PipeDream2bw;
    }
    /// Number of micro-batches between two flushes.
    double inARow() const { return continuous() ? m_ * shape_.batches : m_; }

    std::optional<Bubble> bubbleOf() const {
        switch (shape_.kind) {
            case ScheduleKind::Vanilla:
                return Bubble{(p_ - 1) * m_ * all(), "1 − 1/p", "p − 1", "m·p·(F + B + W)", kNaive};
            case ScheduleKind::GPipe:
            case ScheduleKind::OneFOneB:
                return Bubble{(p_ - 1) * all(), "(p − 1) / (m + p − 1)", "(p − 1) / m",
                              "(m + p − 1)·(F + B + W)",
                              shape_.kind == ScheduleKind::GPipe ? kGPipe : kFlush};
            case ScheduleKind::PipeDream:
            case ScheduleKind::PipeDream2bw:
                return Bubble{(p_ - 1) * all(), "(p − 1) / (k·m + p − 1)", "(p − 1) / (k·m)",
                              "(k·m + p − 1)·(F + B + W)",
                              shape_.kind == ScheduleKind::PipeDream ? kPipeDream : k2bw};
            case ScheduleKind::Interleaved:
                if (m_ < p_)  // each micro-batch follows the first through all p·v parts without waiting
                    return Bubble{(p_ - m_ + (m_ - 1) / v_) * all(), "1 − v·m / (p·v + m − 1)",
                                  "(p·v + m − 1) / (v·m) − 1", "(p + (m − 1)/v)·(F + B + W)", kOneRound};
                return Bubble{(p_ - 1) * all() / v_, "(p − 1) / (v·m + p − 1)", "(p − 1) / (v·m)",
                              "(m + (p − 1)/v)·(F + B + W)", kMegatron};
            case ScheduleKind::ZbH1:
                if (m_ < p_ || backwardWeight_ > forward_) return std::nullopt;
                return Bubble{(p_ - 1) * (forward_ + backwardInput_ - backwardWeight_),
                              "(p − 1)(F + B − W) / step time", "(p − 1)(F + B − W) / (m·(F + B + W))",
                              "m·(F + B + W) + (p − 1)(F + B − W)", kZeroBubble};
            case ScheduleKind::ZbH2:
                if (m_ < 2 * p_ - 1 || backwardWeight_ > forward_ ||
                    2 * backwardWeight_ > forward_ + backwardInput_)
                    return std::nullopt;
                return Bubble{(p_ - 1) * (forward_ + backwardInput_ - 2 * backwardWeight_),
                              "(p − 1)(F + B − 2W) / step time", "(p − 1)(F + B − 2W) / (m·(F + B + W))",
                              "m·(F + B + W) + (p − 1)(F + B − 2W)", kZeroBubble};
            case ScheduleKind::ZbV:
                if (m_ < 2 * p_ - 1 || !same(forward_, backwardInput_) || !same(forward_, backwardWeight_))
                    return std::nullopt;
                return Bubble{0, "0", "0", "m·(F + B + W)", kZeroBubble};
            case ScheduleKind::DualPipeV:
                // Published for one chunk as (p − 1)(F&B + B − 3W), where B is the whole backward pass.
                if (!same(forward_, backwardInput_) ||
                    (backwardWeight_ > forward_ && !same(forward_, backwardWeight_)))
                    return std::nullopt;
                return Bubble{(p_ - 1) * (forward_ + 2 * backwardInput_ - backwardWeight_) / 2,
                              same(forward_, backwardWeight_) ? "(p − 1) / (3m + p − 1)"
                                                              : "(p − 1)(F + 2B − W) / (2 · step time)",
                              "(p − 1)(F + 2B − W) / (2m·(F + B + W))",
                              "m·(F + B + W) + (p − 1)(F + 2B − W)/2", kDualPipe};
        }
        return std::nullopt;
    }

    void addTimes(const Bubble& bubble) {
        const double ideal = inARow() * all(), cost = ideal + bubble.time;
        const auto share = [&](double of) { return of > 0 ? bubble.time / of : 0; };
        theory_.cost = cost;
        theory_.bubbleOfTotal = share(cost);
        theory_.bubbleOfIdeal = share(ideal);
        theory_.speedUp = cost > 0 ? p_ * ideal / cost : p_;
        add("bubble of total time", "bubble fraction", bubble.ofTotal, bubble.source, share(cost));
        add("bubble of ideal time", "bubble time / ideal time", bubble.ofIdeal, kMegatron, share(ideal));
        add(continuous() ? "cost of k batches" : "cost of a step",
            continuous() ? "time for k batches" : "step time", bubble.cost, bubble.source, cost);
        const bool naive = shape_.kind == ScheduleKind::Vanilla;
        const bool flushed = shape_.kind == ScheduleKind::GPipe || shape_.kind == ScheduleKind::OneFOneB;
        if (naive) add("utilisation", "utilisation", "1/p", bubble.source, 1 - share(cost));
        const char* speedUp = naive ? "1" : flushed ? "m·p / (m + p − 1)" : "p·(1 − bubble fraction)";
        add("speed-up", "speed-up", speedUp, bubble.source, *theory_.speedUp);
    }

    /// The largest number of micro-batches whose forward pass a stage has begun but not yet their backward
    /// pass.
    double underWay(int stage) const {
        const double left = p_ - stage;
        switch (shape_.kind) {
            case ScheduleKind::Vanilla:
                return 1;
            case ScheduleKind::GPipe:
                return m_;
            case ScheduleKind::OneFOneB:
            case ScheduleKind::ZbH1:
                return std::min(m_, left);
            case ScheduleKind::PipeDream:
            case ScheduleKind::PipeDream2bw:
                return std::min(inARow(), left);
            case ScheduleKind::ZbH2:
                return std::min(m_, 2 * left - 1);
            case ScheduleKind::Interleaved:
                return static_cast<double>(InterleavedOrder(shape_.stages, shape_.microBatches, shape_.chunks)
                                               .inFlight(stage)) /
                       v_;
            case ScheduleKind::ZbV:
            case ScheduleKind::DualPipeV:
                break;
        }
        return 0;
    }
    /// Micro-batches whose input gradient is done but not their weight gradient, and the one being computed.
    double pending(int stage) const {
        if (shape_.kind == ScheduleKind::ZbH1) return std::min(m_, stage + 1.0);
        if (shape_.kind == ScheduleKind::ZbH2) return std::min(m_, 2.0 * stage + 1);
        return 1 / v_;
    }

    void addActivations() {
        for (int stage = 0; stage < shape_.stages; ++stage) {
            // The micro-batch being computed is counted in both.
            theory_.peakActivations.push_back(
                shape_.recompute ? pending(stage)
                                 : std::min(inARow(), underWay(stage) + pending(stage) - 1 / v_));
            theory_.peakInputs.push_back(
                shape_.recompute ? static_cast<int>(std::lround(underWay(stage) * v_)) : 0);
        }
        struct Form {
            const char *whole, *again, *source;
        };
        const auto form = [&]() -> Form {
            switch (shape_.kind) {
                case ScheduleKind::Vanilla:
                    return {"1", "1", kNaive};
                case ScheduleKind::GPipe:
                    return {"m", "1", kGPipe};
                case ScheduleKind::OneFOneB:
                    return {"min(m, p − s)", "1", kFlush};
                case ScheduleKind::PipeDream:
                    return {"min(k·m, p − s)", "1", kPipeDream};
                case ScheduleKind::PipeDream2bw:
                    return {"min(k·m, p − s)", "1", k2bw};
                case ScheduleKind::Interleaved:
                    if (shape_.microBatches % shape_.stages != 0)
                        return {"min(m, (2(p − s − 1) + (v − 1)·⌈m / max(1, ⌊m/p⌋)⌉ + 1) / v)", "1/v",
                                "PyTorch's ScheduleInterleaved1F1B"};
                    return {"m if m = p, otherwise min(m, (2(p − s − 1) + (v − 1)p + 1) / v)", "1/v",
                            kMegatron};
                case ScheduleKind::ZbH1:
                    return {"min(m, p)", "min(m, s + 1)", kZeroBubble};
                case ScheduleKind::ZbH2:
                    return {"min(m, 2p − 1)", "min(m, 2s + 1)", kZeroBubble};
                case ScheduleKind::ZbV:
                case ScheduleKind::DualPipeV:
                    break;
            }
            return {"", "", ""};
        }();
        add("activations at most", "peak activations", shape_.recompute ? form.again : form.whole,
            form.source, *std::max_element(theory_.peakActivations.begin(), theory_.peakActivations.end()));
    }

    /// Formulas are published only for a full pipeline without recomputation, so the peaks come from the
    /// order.
    void addActivationsInV() {
        PipelineSchedule order = *makeSchedule(shape_.kind, shape_.stages, shape_.microBatches);
        order.recompute = shape_.recompute;
        theory_.peakActivations = order.peakActivations();
        theory_.peakInputs = order.peakInputs();
        if (shape_.recompute || m_ < 2 * p_ - 1) return;
        const bool dual = shape_.kind == ScheduleKind::DualPipeV;
        add("activations at most", "peak activations", dual ? "p + 1/2" : "p", dual ? kDualPipe : kZeroBubble,
            dual ? p_ + 0.5 : p_);
    }

    void addVersions() {
        PipelineSchedule order{shape_.microBatches, shape_.chunks, {}};
        order.stages.resize(static_cast<std::size_t>(shape_.stages));
        if (shape_.kind == ScheduleKind::PipeDream) order.weights = WeightUse::Stashed;
        if (shape_.kind == ScheduleKind::PipeDream2bw) order.weights = WeightUse::Buffered;
        for (int stage = 0; stage < shape_.stages; ++stage)
            theory_.weightVersions.push_back(rondo::weightVersions(order, stage, shape_.batches));
        if (continuous())
            add("versions of the weights", "weight versions",
                shape_.kind == ScheduleKind::PipeDream ? "min(k·m, p − s)" : "min(k, 2)",
                shape_.kind == ScheduleKind::PipeDream ? kPipeDream : k2bw, theory_.weightVersions.front());
    }

    const PipelineShape& shape_;
    const double p_, m_, v_;
    double forward_ = 0, backwardInput_ = 0, backwardWeight_ = 0;
    PipelineTheory theory_;
};

}  // namespace

PipelineTheory pipelineTheory(const PipelineShape& shape) {
    return Theory(shape).compute();
}

std::optional<PipelineShape> pipelineShapeOf(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const StagesSpec* stages = stagesOf(spec);
    const int count = meshOf(spec).pipeline;
    if (!stages || count < 2 || stages->schedule == ScheduleChoice::Hand || stages->freezeLayers > 0 ||
        spec.weights.frozen > 0)
        return {};
    const ModelPlan& model = run.model();
    const StagePlan plan = planStages(spec, model);
    if (plan.streams()) return {};

    PipelineShape shape{.kind = static_cast<ScheduleKind>(stages->schedule),
                        .stages = count,
                        .microBatches = plan.microBatches(),
                        .chunks = plan.chunks(),
                        .times = {0, 0, 0},
                        .recompute = stages->recompute};
    for (const PassTimes& part : stageTimes(spec, model, plan).parts) {
        shape.times.forward += part.forward / count;
        shape.times.backwardInput += part.backwardInput / count;
        shape.times.backwardWeight += part.backwardWeight / count;
    }
    return shape;
}

std::optional<ClosedForm> bubbleTheory(const ResolvedRun& run) {
    const auto shape = pipelineShapeOf(run);
    if (!shape) return {};
    const PipelineTheory theory = pipelineTheory(*shape);
    if (!theory.bubbleOfTotal) return {};
    for (const ClosedForm& line : theory.lines)
        if (line.name == "bubble of total time") return line;
    return {};
}

}  // namespace rondo
