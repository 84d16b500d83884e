#include "ui/pages/planner/plan_fields.h"

#include <QRegularExpression>
#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "engine/base/typed_input.h"
#include "engine/model/named_models.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/model_parts.h"
#include "engine/planner/plan_text.h"
#include "engine/spec/spec_visitor.h"
#include "ui/kit/number_text.h"
#include "ui/kit/sheet.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

using PlanFieldKind = PlanField::Kind;

template <class T>
PlanValue toPlanValue(const T& value) {
    if constexpr (std::is_enum_v<T>)
        return static_cast<int>(value);
    else
        return static_cast<double>(value);
}
template <class T>
PlanValue toPlanValue(const std::optional<T>& value) {
    return value ? toPlanValue(*value) : std::nullopt;
}

template <class T>
void assignPlanValue(T& target, PlanValue value) {
    if constexpr (std::is_enum_v<T>)
        target = static_cast<T>(std::lround(*value));
    else
        target = static_cast<T>(*value);
}
template <class T>
void assignPlanValue(std::optional<T>& target, PlanValue value) {
    target.reset();
    if (value) assignPlanValue(target.emplace(), value);
}

/// Connects a field to the member of a request that `member` points to.
template <class Member>
PlanField boundField(PlanField field, Member member) {
    field.get = [member](const PlanRequest& request) { return toPlanValue(*member(request)); };
    field.set = [member](PlanRequest& request, PlanValue value) { assignPlanValue(*member(request), value); };
    field.optional = requires(PlanRequest & request) {
        member(request)->reset();
    };
    return field;
}

PlanField optionField(const char* flag, const QString& label, const QString& help, const auto& names) {
    PlanField field{flag, label, help, PlanFieldKind::Option, 0, static_cast<double>(names.size() - 1)};
    for (const std::string_view name : names)
        field.options << QString::fromUtf8(name.data(), std::ssize(name));
    return field;
}

/// An option whose names are numbers of bits, which the request holds instead of the option's index.
PlanField bitsField(const char* flag, const QString& label, const QString& help, const auto& names,
                    auto member) {
    PlanField field = boundField(optionField(flag, label, help, names), member);
    field.get = [get = field.get, options = field.options](const PlanRequest& request) -> PlanValue {
        const PlanValue bits = get(request);
        return bits ? PlanValue(options.indexOf(QString::number(*bits))) : bits;
    };
    field.set = [set = field.set, options = field.options](PlanRequest& request, PlanValue index) {
        set(request, index ? PlanValue(options[std::lround(*index)].toDouble()) : index);
    };
    return field;
}

/// Targets and quantised weights need adapters, so choosing them turns LoRA on.
void keepLoraRules(PlanField& field) {
    field.set = [set = field.set](PlanRequest& request, PlanValue value) {
        const PlanRequest before = request;
        set(request, value);
        const bool needsAdapters =
            request.weightBits < before.weightBits || request.loraTargets > before.loraTargets;
        if (needsAdapters && !request.loraRank) request.loraRank = kUsualLoraRank;
    };
}

/// A GPT has no grouped-query attention and always ties its embeddings, and its MLP follows its width.
void keepGptRules(PlanField& field) {
    field.set = [set = field.set](PlanRequest& request, PlanValue value) {
        LanguageModel& model = request.model;
        const LanguageModel before = model;
        set(request, value);
        if (!before.isGpt()) return;
        model.kvHeads = model.heads;
        model.tiedEmbeddings = true;
        if (before.mlpWidth == 4 * before.width) model.mlpWidth = 4 * model.width;
    };
}

/// Empty for any other decoder.
PlanField familyField() {
    PlanField field =
        optionField("family", tr("Family"),
                    tr("The architecture of the layers. Other architectures come from a config.json."),
                    nameList("gpt", "llama"));
    field.ofShape = true;
    field.get = [](const PlanRequest& r) {
        return r.model.isGpt() ? 0 : r.model.isLlama() ? 1 : PlanValue();
    };
    field.set = [](PlanRequest& request, PlanValue value) {
        LanguageModel& m = request.model;
        if (value == 1)
            m.parts = {};
        else if (!m.isGpt())
            m = {gptParts(), m.layers, m.width, m.heads, m.heads, 4 * m.width, m.sequence, m.vocabulary};
    };
    return field;
}

PlanField mlpWidthField() {
    return {
        .flag = "mlp-width",
        .label = tr("MLP width"),
        .help = tr("The hidden size of each layer's MLP. If empty, it is four times the width."),
        .high = 1 << 20,
        .optional = true,
        .ofShape = true,
        .get = [](const PlanRequest& r) -> PlanValue {
            if (r.model.isGpt() && r.model.mlpWidth == 4 * r.model.width) return {};
            return static_cast<double>(r.model.mlpWidth);
        },
        .set = [](PlanRequest& r,
                  PlanValue value) { r.model.mlpWidth = value ? std::llround(*value) : 4 * r.model.width; },
        .fallback = [](const PlanRequest& r) { return static_cast<double>(r.model.mlpWidth); }};
}

void addModelFields(std::vector<PlanField>& all) {
    const auto add = [&](PlanField field, auto member) {
        field.ofShape = true;
        keepGptRules(all.emplace_back(boundField(std::move(field), member)));
    };
    const auto whole = PlanFieldKind::Whole;
    all.push_back(familyField());
    add({"layers", tr("Layers"), tr("The number of transformer layers (L)."), whole, 1, 1024},
        [](auto& r) { return &r.model.layers; });
    add({"width", tr("Width"), tr("The hidden size (h)."), whole, 1, 1 << 17},
        [](auto& r) { return &r.model.width; });
    add({"heads", tr("Attention heads"), tr("Their number must divide the width."), whole, 1, 1024},
        [](auto& r) { return &r.model.heads; });
    add({"kv-heads", tr("Key-value heads"),
         tr("Fewer than the attention heads give grouped-query attention."), whole, 1, 1024},
        [](auto& r) { return &r.model.kvHeads; });
    all.push_back(mlpWidthField());
    add({"vocabulary", tr("Vocabulary"), tr("The number of different tokens (V)."), whole, 1, 1 << 22},
        [](auto& r) { return &r.model.vocabulary; });
    add({"tied-embeddings", tr("Tied embeddings"),
         tr("The output layer shares its weights with the token embedding."), PlanFieldKind::Switch, 0},
        [](auto& r) { return &r.model.tiedEmbeddings; });
    all.push_back(boundField({"sequence", tr("Sequence length"),
                              tr("The tokens in each training sequence (s)."), whole, 1, 1 << 20},
                             [](auto& r) { return &r.model.sequence; }));
}

void addClusterFields(std::vector<PlanField>& all) {
    const auto addRate = [&](PlanField field, const char* unit, auto member, auto ofGpu) {
        field.kind = PlanFieldKind::Real;
        field.low = 0.1;
        field.high = 1e6;
        field.unit = QLatin1String(unit);
        field.fallback = [ofGpu](const PlanRequest& r) { return ofGpu(gpuOf(r.gpu, r.memoryGb)); };
        all.push_back(boundField(std::move(field), member));
    };
    all.push_back(boundField(optionField("device", tr("GPU"), {}, namesOf(GpuKind{})),
                             [](auto& r) { return &r.gpu.kind; }));
    addRate(
        {"tflops", tr("Peak"), tr("The dense 16-bit peak throughput of one GPU.")}, "TFLOP/s",
        [](auto& r) { return &r.gpu.tflops; }, [](const Gpu& gpu) { return gpu.peakFlops / 1e12; });
    addRate(
        {"memory-gb", tr("Memory"), tr("The memory capacity of one GPU.")}, "GB",
        [](auto& r) { return &r.memoryGb; },
        [](const Gpu& gpu) { return static_cast<double>(gpu.memoryBytes) / 1e9; });
    addRate(
        {"memory-gb-per-s", tr("Memory bandwidth"), tr("The bandwidth between a GPU and its memory.")},
        "GB/s", [](auto& r) { return &r.gpu.memoryGbPerS; },
        [](const Gpu& gpu) { return gpu.memoryBandwidth / 1e9; });
    addRate(
        {"nvlink-gb-per-s", tr("NVLink"),
         tr("The bus bandwidth of a large all-reduce within a machine; about 12 GB/s for PCIe.")},
        "GB/s", [](auto& r) { return &r.gpu.nvlinkGbPerS; },
        [](const Gpu& gpu) { return gpu.nvlinkBandwidth / 1e9; });
    all.push_back(boundField({"devices-per-machine", tr("GPUs per machine"),
                              tr("The GPUs that are connected by NVLink."), PlanFieldKind::Whole, 1, 1024},
                             [](auto& r) { return &r.gpu.perMachine; }));
    all.push_back(
        boundField({"devices", tr("Number of GPUs"), tr("Every plan uses all of them: t × c × p × d."),
                    PlanFieldKind::Whole, 1, RunLimits::gpus},
                   [](auto& r) { return &r.devices; }));
    addRate(
        {"machine-gbit", tr("Network per machine"),
         tr("The total network bandwidth of a machine in each direction. If empty, it is the GPU's usual "
            "one.")},
        "Gbit/s", [](auto& r) { return &r.gpu.machineGbitPerS; },
        [](const Gpu& gpu) { return gpu.machineBandwidth * 8 / 1e9; });
    all.push_back(
        boundField({"batch", tr("Global batch"), tr("The sequences in one step, over all replicas."),
                    PlanFieldKind::Whole, 1, kMaxPlannedBatch, tr("sequences")},
                   [](auto& r) { return &r.batch; }));
}

void addMemorySavingFields(std::vector<PlanField>& all) {
    all.push_back(
        boundField({"lora", tr("LoRA rank"),
                    tr("Fine-tunes only adapters of this rank. If empty, all parameters are trained."),
                    PlanFieldKind::Whole, 1, kMaxLoraRank},
                   [](auto& r) { return &r.loraRank; }));
    keepLoraRules(all.emplace_back(boundField(
        optionField("lora-targets", tr("Adapters"),
                    tr("LoRA adapts the attention's query and value projections, or all linear layers."),
                    namesOf(LoraTargets{})),
        [](auto& r) { return &r.loraTargets; })));
    keepLoraRules(
        all.emplace_back(bitsField("weight-bits", tr("Weight bits"),
                                   tr("Quantises the frozen weights of LoRA. With 4 bits, this is QLoRA."),
                                   nameList("4", "8", "16"), [](auto& r) { return &r.weightBits; })));
    all.push_back(bitsField("optimizer-bits", tr("Optimiser bits"),
                            tr("An 8-bit optimiser quantises Adam's moments, as in bitsandbytes."),
                            nameList("8", "32"), [](auto& r) { return &r.optimizerBits; }));
    all.push_back(
        boundField({"offload", tr("Offload the optimiser to the CPU"),
                    tr("Keeps the optimiser state in the host's memory, as in DeepSpeed's ZeRO-Offload."),
                    PlanFieldKind::Switch, 0},
                   [](auto& r) { return &r.offload; }));
}

void addChoiceFields(std::vector<PlanField>& all) {
    const auto add = [&](PlanField field, auto member) {
        all.push_back(boundField(std::move(field), member));
    };
    const auto whole = PlanFieldKind::Whole;
    add({"tp", tr("Tensor ranks (t)"), tr("Tensor parallelism shards each layer across this many GPUs."),
         whole, 1, 1024},
        [](auto& r) { return &r.tensor; });
    add({"cp", tr("Context ranks (c)"),
         tr("Context parallelism splits each sequence across this many GPUs, with ring attention. Auto tries "
            "it above 8,192 tokens."),
         whole, 1, kMaxContextRanks},
        [](auto& r) { return &r.context; });
    add({"ep", tr("Expert ranks (e)"),
         tr("Expert parallelism divides the routed experts among this many GPUs of a stage."), whole, 1,
         kMaxExperts},
        [](auto& r) { return &r.expert; });
    add({"imbalance", tr("Load imbalance"),
         tr("The tokens of the busiest expert rank, as a multiple of the mean. If empty, routing is "
            "balanced."),
         PlanFieldKind::Real, 1, kMaxImbalance},
        [](auto& r) { return &r.imbalance; });
    add({"pp", tr("Pipeline stages (p)"), tr("Pipeline parallelism splits the layers into this many stages."),
         whole, 1, 1024},
        [](auto& r) { return &r.pipeline; });
    add({"micro-batch", tr("Micro-batch size (b)"), tr("The sequences in each forward and backward pass."),
         whole, 1, kMaxPlannedBatch},
        [](auto& r) { return &r.microBatch; });
    add({"chunks", tr("Chunks per stage (v)"),
         tr("More than one chunk interleaves the schedule, which shrinks the bubble."), whole, 1,
         kMaxPlannedChunks},
        [](auto& r) { return &r.chunks; });
    add(optionField("zero", tr("ZeRO stage"),
                    tr("Stage 1 shards the optimiser state over the replicas, 2 also the gradients, and 3 "
                       "also the parameters."),
                    nameList("0", "1", "2", "3")),
        [](auto& r) { return &r.zero; });
    add(optionField("recompute", tr("Recomputation"),
                    tr("Selective recomputation repeats the attention scores, norms and gating. Full "
                       "recomputation repeats each layer's forward pass."),
                    namesOf(Recomputation{})),
        [](auto& r) { return &r.recompute; });
    add(optionField("sequence-parallel", tr("Sequence parallelism"),
                    tr("Shards the activations of norms and dropouts over the tensor ranks. Auto uses it "
                       "unless a GPT larger than GPT-2 fits with full recomputation alone."),
                    nameList("off", "on")),
        [](auto& r) { return &r.sequenceParallel; });
    add(optionField("flash-attention", tr("FlashAttention"),
                    tr("Never stores the attention scores. Auto uses it except for a GPT larger than GPT-2."),
                    nameList("off", "on")),
        [](auto& r) { return &r.flashAttention; });
    add({"shard-group", tr("Shard group"),
         tr("Hybrid sharding (HSDP) shards the state over this many replicas. Auto shards over all."), whole,
         1, RunLimits::gpus},
        [](auto& r) { return &r.shardGroup; });
    add(optionField("framework", tr("Framework"),
                    tr("Megatron-LM's fused kernels keep fewer activations than PyTorch's own modules. Auto "
                       "uses them for model parallelism without FSDP."),
                    namesOf(Framework{})),
        [](auto& r) { return &r.framework; });
    add(optionField("overlap-gradients", tr("Overlap gradients"),
                    tr("Reduces the gradients during the backward pass. Auto does so in PyTorch."),
                    nameList("off", "on")),
        [](auto& r) { return &r.overlapGradients; });
    add({"tokens", tr("Training tokens"),
         tr("The token budget, such as 300B or 15T, for the days and GPU-hours of each plan."), whole, 1,
         kMaxPlannedTokens},
        [](auto& r) { return &r.tokens; });
    add({"price", tr("Price per GPU-hour"), tr("In any currency, for the cost of the training tokens."),
         PlanFieldKind::Real, 0, kMaxGpuHourPrice},
        [](auto& r) { return &r.price; });
    all.push_back(bitsField("gradient-bits", tr("Gradient bits"),
                            tr("The precision in which gradients are accumulated and reduced. Auto is 32 "
                               "bits in Megatron-LM, and 16 in PyTorch."),
                            nameList("16", "32"), [](auto& r) { return &r.gradientBits; }));
    all.push_back({.flag = "keep-gathered",
                   .label = tr("Keep gathered parameters"),
                   .help = tr("ZeRO stage 3 keeps the parameters after the forward pass, which saves an "
                              "all-gather and costs memory."),
                   .kind = PlanFieldKind::Switch,
                   .low = 0,
                   .get = [](const PlanRequest& r) { return toPlanValue(!r.reshardAfterForward); },
                   .set = [](PlanRequest& r, PlanValue value) { r.reshardAfterForward = value == 0; }});
}

/// "sequence" for "sequences", but "GB/s" for "GB/s".
QString singularOf(const QString& unit) {
    return unit == u"sequences" || unit == u"tokens" ? unit.chopped(1) : unit;
}

/// If `unit` is that of a bandwidth, removes any such unit from the end of `text`. Returns the factor from it
/// to `unit`.
double takeBandwidthUnit(QString& text, const QString& unit) {
    static const std::map<QString, double> kMegabits{
        {"Mbit/s", 1}, {"Gbit/s", 1e3}, {"MB/s", 8}, {"GB/s", 8e3}};
    if (!kMegabits.contains(unit)) return 1;
    for (const auto& [typed, megabits] : kMegabits) {
        if (!text.endsWith(typed)) continue;
        text = text.chopped(typed.size()).trimmed();
        return megabits / kMegabits.at(unit);
    }
    return 1;
}

}  // namespace

Result<PlanValue> PlanField::parse(const QString& typed) const {
    const auto refused = [this](const QString& why) {
        return Problem{label.toStdString(), why.toStdString()};
    };
    QString text = typed.trimmed();
    if (optional && tr("Auto").startsWith(text, Qt::CaseInsensitive)) return PlanValue();
    const double factor = takeBandwidthUnit(text, unit);
    for (const QString& written : {unit, singularOf(unit)})
        if (text.endsWith(written)) text = text.chopped(written.size()).trimmed();
    static const QRegularExpression currency(
        QStringLiteral(R"(^([A-Z]{0,2}\p{Sc}|[A-Z]{3})\s*|\s*(\p{Sc}|[A-Z]{3})$)"));
    if (flag == u"price") text.remove(currency);
    const bool whole = kind != Kind::Real;
    const bool tokens = flag == u"tokens";
    const TypedNumber number =
        typedNumber(tokens ? withoutCountSuffix(text.toStdString()) : text.toStdString(), whole);
    if (!number.other.empty())
        return refused(tr("This could mean %1 or %2. Enter it without a thousands separator.")
                           .arg(QString::fromStdString(number.plain), QString::fromStdString(number.other)));
    const double value = factor * number.value();
    if (value >= low && value <= high && (!whole || value == std::floor(value))) return PlanValue(value);
    if (tokens) return refused(tr("Enter a number of tokens, such as 300B or 15T."));
    return refused((whole ? tr("Enter a whole number from %1 to %2.") : tr("Enter a number from %1 to %2."))
                       .arg(cellOf(low), (wholeText(high) + ' ' + unit).trimmed()));
}

QString PlanField::format(PlanValue value) const {
    if (!value) return {};
    for (const auto& [size, suffix] : {std::pair{1e12, 'T'}, {1e9, 'B'}, {1e6, 'M'}})
        if (flag == u"tokens" && *value >= size) return QString::number(*value / size, 'g', 10) + suffix;
    const QString number = kind == Kind::Real ? QString::number(*value, 'g', 10) : wholeText(*value);
    return unit.isEmpty() ? number : number + ' ' + (*value == 1 ? singularOf(unit) : unit);
}

bool PlanField::appliesTo(const PlanRequest& request) const {
    if (flag == u"machine-gbit") return request.devices > request.gpu.perMachine;
    if (flag == u"price") return request.tokens.has_value();
    if (flag == u"ep" || flag == u"imbalance") return request.model.hasExperts() || get(request) > 1;
    if (flag == u"mlp-width") return request.model.expertLayers() < request.model.layers;
    return !request.model.isGpt() || (flag != u"kv-heads" && flag != u"tied-embeddings");
}

std::span<const PlanField> planFields() {
    static const std::vector<PlanField> fields = [] {
        std::vector<PlanField> all;
        addModelFields(all);
        addClusterFields(all);
        addMemorySavingFields(all);
        addChoiceFields(all);
        return all;
    }();
    return fields;
}

const PlanField& planField(const char* flag) {
    return *std::ranges::find(planFields(), QString(flag), &PlanField::flag);
}

PlanFieldNames planFieldLabels() {
    static const auto labels = [] {
        std::vector<std::string> all;
        all.reserve(planFields().size());
        for (const PlanField& field : planFields()) all.push_back(field.label.toStdString());
        return all;
    }();
    const auto of = [](const char* flag) -> std::string_view {
        return labels[static_cast<std::size_t>(&planField(flag) - planFields().data())];
    };
    return {.heads = of("heads"),
            .kvHeads = of("kv-heads"),
            .devices = of("devices"),
            .batch = of("batch"),
            .tensor = of("tp"),
            .pipeline = of("pp"),
            .microBatch = of("micro-batch"),
            .chunks = of("chunks"),
            .zero = of("zero"),
            .shardGroup = of("shard-group"),
            .context = of("cp"),
            .expert = of("ep"),
            .lora = of("lora"),
            .loraTargets = of("lora-targets"),
            .weightBits = of("weight-bits"),
            .optimizerBits = of("optimizer-bits")};
}

QString planCommand(const PlanRequest& request) {
    QStringList words{QStringLiteral("rondo-cli plan")};
    const NamedModel* named = namedModelLike(request.model);
    if (named) words << QStringLiteral("--model") << QString::fromStdString(std::string(named->name));
    for (const PlanField& field : planFields()) {
        const PlanValue value = field.get(request);
        const bool implied =
            (named && field.ofShape) ||
            (named && field.flag == u"sequence" && request.model.sequence == named->model.sequence) ||
            (field.flag == u"devices-per-machine" && request.gpu.perMachine == GpuSpec{}.perMachine) ||
            ((field.kind == PlanField::Kind::Switch || field.kind == PlanField::Kind::Option) &&
             !field.ofShape && field.flag != u"device" && value == field.get({})) ||
            (field.kind == PlanField::Kind::Switch && value == 0);
        if (!value || implied || (!field.appliesTo(request) && field.flag != u"mlp-width")) continue;
        words << "--" + field.flag;
        if (field.kind == PlanField::Kind::Option) words << field.options[std::lround(*value)];
        if (field.kind == PlanField::Kind::Whole) words << cellOf(std::llround(*value));
        if (field.kind == PlanField::Kind::Real) words << cellOf(*value);
    }
    if (!named && !request.model.isGpt() && !request.model.isLlama())
        words << QStringLiteral("--family llama");
    if (!named)
        for (const std::string& part : partAssignments(request.model))
            words << (part.ends_with(']') ? QStringLiteral("--part '%1'") : QStringLiteral("--part %1"))
                         .arg(QString::fromStdString(part));
    return words.join(' ');
}

}  // namespace rondo::ui
