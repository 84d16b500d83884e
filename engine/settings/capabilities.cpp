#include "engine/settings/capabilities.h"

#include <algorithm>
#include <array>
#include <sstream>

#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/pipeline/schedule_text.h"
#include "engine/base/version.h"
#include "engine/data/released_guesses.h"
#include "engine/spec/layer_words.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

template <class... Kinds>
bool isKind(const auto& choice) {
    return (std::holds_alternative<Kinds>(choice) || ...);
}

bool overridesSchema(const auto& /*other*/) {
    return false;
}
bool overridesSchema(const CsvData& data) {
    return !data.ignore.empty() || !data.numeric.empty() || !data.categorical.empty() ||
           data.dateOrder != DateOrder::Auto || data.readAs != ReadAs::Auto || data.pixelMax;
}
bool overridesSchema(const NpyData& data) {
    return data.standardise || data.readAs != ReadAs::Auto || data.pixelMax;
}
bool overridesSchema(const ImagesData& data) {
    return data.pixelMax.has_value();
}

bool usesBatchNorm(const RunSpec& run) {
    const auto* lenet = std::get_if<LenetModel>(&run.model);
    return lenet && lenet->norm == Norm::Batch;
}

bool usesUsualLayers(const RunSpec& run) {
    constexpr std::size_t kMaxBasicLayers = 128;
    const auto* model = std::get_if<LayersModel>(&run.model);
    if (!model) return usesBatchNorm(run) && !serves(run) && cutsModel(run);
    return !model->outputBias || model->layers.size() > kMaxBasicLayers ||
           std::ranges::any_of(listedLayers(model->layers), [](const ListedLayer& layer) {
               return layer.words && !isBasic(*layer.words);
           });
}

bool usesMobileLayers(const RunSpec& run) {
    const auto* model = std::get_if<LayersModel>(&run.model);
    return model && (model->output != OutputKind::Softmax ||
                     std::ranges::any_of(listedLayers(model->layers), [](const ListedLayer& layer) {
                         return layer.words && !isUsual(*layer.words);
                     }));
}

/// True for the settings with which older workers treat running statistics like parameters.
bool needsSeparateStatistics(const RunSpec& run) {
    const auto* listed = std::get_if<LayersModel>(&run.model);
    const bool hasStatistics =
        usesBatchNorm(run) ||
        (listed && std::ranges::count(listed->layers, textOf(LayerName::BatchNorm)) > 0);
    if (!hasStatistics || serves(run)) return false;
    const AlgorithmTraits traits = traitsOf(run);
    const bool compressed = !isKind<NoCompression>(run.compression);
    if (traits.shardsModel()) return compressed || run.clipNorm || !traits.flushes;
    if (!isKind<NoAttack>(run.attack)) return true;
    // All statistics may be frozen. If they are not, an older worker refuses the settings below by itself.
    if (run.weights.frozen > 0) return false;
    if (traits.servers == 0) return compressed && !traits.replicasAgree;
    const auto* federated = std::get_if<FederatedAlgorithm>(&run.algorithm);
    const bool decays = std::visit(
        [](const auto& rule) {
            if constexpr (requires { rule.weightDecay; }) return rule.weightDecay > 0;
            return true;
        },
        run.optimizer);
    return !federated || compressed || decays || !isKind<AverageRule>(federated->server) ||
           federated->correction != ClientCorrection::None || federated->proximalMu > 0 ||
           federated->buffer > 0 || federated->clients.late != LateUpdates::Drop;
}

bool usesImportedSchedule(const RunSpec& run) {
    const StagesSpec* stages = stagesOf(run);
    if (!stages || stages->schedule != ScheduleChoice::Hand) return false;
    if (looksLikeCsvSchedule(stages->order)) return true;
    const auto schedule = parseSchedule(stages->order);
    return schedule && (!schedule->placement.isLoop() || schedule->hasOverlappedPairs());
}

/// Ordered by prominence: a message names the first one that a run uses.
constexpr std::array kCapabilities{
    Capability{"serving", "inference serving", "task", [](const RunSpec& run) { return serves(run); }},
    Capability{"regression", "regression", "data.target",
               [](const RunSpec& run) {
                   return isKind<LinearData>(run.data) || targetOf(run.data) != TargetKind::Auto;
               }},
    Capability{"zero", "ZeRO", "algorithm.kind",
               [](const RunSpec& run) { return !serves(run) && isKind<ZeroAlgorithm>(run.algorithm); }},
    Capability{"local_sgd", "local SGD", "algorithm.kind",
               [](const RunSpec& run) { return !serves(run) && isKind<LocalSgdAlgorithm>(run.algorithm); }},
    Capability{"private_secure_aggregation", "secure aggregation under differential privacy",
               "privacy.secure_aggregation",
               [](const RunSpec& run) {
                   return isKind<DifferentialPrivacySpec>(run.privacy) && usesSecureAggregation(run.privacy);
               }},
    Capability{"secure_noise", "secure noise", "privacy.secure",
               [](const RunSpec& run) {
                   const auto* noise = std::get_if<DifferentialPrivacySpec>(&run.privacy);
                   return noise && noise->secure.has_value();
               }},
    Capability{"secure_aggregation", "secure aggregation", "privacy",
               [](const RunSpec& run) { return isKind<SecureAggregationSpec>(run.privacy); }},
    Capability{"differential_privacy", "differential privacy", "privacy",
               [](const RunSpec& run) { return isKind<DifferentialPrivacySpec>(run.privacy); }},
    Capability{"attacks", "Byzantine attacks", "attack",
               [](const RunSpec& run) { return !isKind<NoAttack>(run.attack); }},
    Capability{"robust_aggregation", "robust aggregation", "defence",
               [](const RunSpec& run) { return !isKind<NoDefence>(run.defence); }},
    Capability{"client_faults", "faults of clients", "faults",
               [](const RunSpec& run) { return traitsOf(run).hasClients() && !run.faults.empty(); }},
    Capability{"distillation", "knowledge distillation", "distill",
               [](const RunSpec& run) { return !run.distill.from.empty(); }},
    Capability{"pretrained_weights", "pretrained weights", "model.start_from",
               [](const RunSpec& run) { return !run.weights.startFrom.empty(); }},
    Capability{"frozen_layers", "frozen layers", "model.frozen",
               [](const RunSpec& run) { return run.weights.frozen > 0; }},
    Capability{"mobile_layers", "grouped convolutions, oblong kernels and newer activations", "model",
               usesMobileLayers},
    Capability{"usual_layers", "dropout, residual blocks and other newer layers", "model", usesUsualLayers},
    Capability{kImageTransformsCapability, "the normalisation and augmentation of images", "data",
               [](const RunSpec& run) {
                   const auto* arrays = std::get_if<NpyData>(&run.data);
                   return run.images != ImageTransforms{} || (arrays && arrays->keepValues.has_value());
               }},
    Capability{"baselines", "federated baselines", "algorithm.baselines",
               [](const RunSpec& run) {
                   const auto* federated = std::get_if<FederatedAlgorithm>(&run.algorithm);
                   return federated && federated->baselines;
               }},
    Capability{"custom_layers", "custom layers", "model.kind",
               [](const RunSpec& run) { return isKind<LayersModel>(run.model); }},
    Capability{"column_split", "the split by column", "split",
               [](const RunSpec& run) { return isKind<ColumnSplit>(run.split); }},
    Capability{"cifar", "CIFAR datasets", "data.kind",
               [](const RunSpec& run) { return isKind<CifarData>(run.data); }},
    Capability{"schema_overrides", "overrides of the data schema", "data",
               [](const RunSpec& run) {
                   return std::visit([](const auto& kind) { return overridesSchema(kind); }, run.data);
               }},
    Capability{"custom_data", "CSV, image and NumPy datasets", "data.kind",
               [](const RunSpec& run) { return isKind<CsvData, ImagesData, NpyData>(run.data); }},
    Capability{"named_clients", "data that names its clients", "data.client",
               [](const RunSpec& run) {
                   const auto* table = std::get_if<CsvData>(&run.data);
                   if (const auto* images = std::get_if<ImagesData>(&run.data)) return images->clientFolders;
                   return table && (!table->client.empty() || table->keepTotals ||
                                    run.split == SplitSpec(ColumnSplit{}));
               }},
    Capability{"grouped_copies", "keeping copies of a sample together", "data.group_copies",
               [](const RunSpec& run) {
                   const auto* table = std::get_if<CsvData>(&run.data);
                   const auto* arrays = std::get_if<NpyData>(&run.data);
                   return (table && table->groupCopies) || (arrays && arrays->groupCopies);
               }},
    Capability{"earlier_names", "a choice of how file names are read", "data.earlier_names",
               [](const RunSpec& run) { return readsEarlierNames(run.data); }},
    Capability{"earlier_reading", "a choice of how data is read", "data.earlier_reading",
               [](const RunSpec& run) { return usesEarlierReading(run.data); }},
    Capability{"latest_rows", "a test set of the latest rows", "data.hold_out",
               [](const RunSpec& run) {
                   const auto* table = std::get_if<CsvData>(&run.data);
                   return table && table->holdOut == HoldOut::Latest;
               }},
    Capability{
        "client_arrays", "an .npz file for each client", "split.kind",
        [](const RunSpec& run) { return isKind<NpyData>(run.data) && isKind<ColumnSplit>(run.split); }},
    Capability{"non_iid_workers", "non-IID data for workers", "split",
               [](const RunSpec& run) { return workersOwnSamples(run); }},
    Capability{"staleness_scaling", "learning-rate scaling for asynchronous updates", "algorithm.divide_by",
               [](const RunSpec& run) { return traitsOf(run).synchrony == Synchrony::Asynchronous; }},
    Capability{"read_my_writes", "read-my-writes", "algorithm.read_my_writes",
               [](const RunSpec& run) {
                   const auto* server = std::get_if<ParameterServerAlgorithm>(&run.algorithm);
                   return server && server->readMyWrites;
               }},
    Capability{"shared_budget", "the shared budget of asynchronous workers", "algorithm.shared_budget",
               [](const RunSpec& run) {
                   const auto* server = std::get_if<ParameterServerAlgorithm>(&run.algorithm);
                   return server && server->sharedBudget;
               }},
    Capability{"batch_split", "the batch split by speed", "batch_split",
               [](const RunSpec& run) { return run.batchSplit != BatchSplit::Equal; }},
    Capability{"local_batch_norm", "batch normalisation in data parallelism", "model.norm",
               [](const RunSpec& run) {
                   const AlgorithmTraits traits = traitsOf(run);
                   return usesBatchNorm(run) && traits.trains && !traits.hasClients() &&
                          traits.layout != RankLayout::Alone;
               }},
    Capability{"separate_statistics", "batch normalisation with these settings", "model.layers",
               needsSeparateStatistics},
    Capability{"peer_compression", "compression in gossip and hybrid parallelism", "compression",
               [](const RunSpec& run) {
                   return !serves(run) && !isKind<NoCompression>(run.compression) &&
                          isKind<GossipAlgorithm, HybridAlgorithm>(run.algorithm);
               }},
    Capability{"v_schedules", "the ZB-V and DualPipeV schedules", "algorithm.schedule",
               [](const RunSpec& run) {
                   const StagesSpec* stages = stagesOf(run);
                   return stages && (stages->schedule == ScheduleChoice::ZbV ||
                                     stages->schedule == ScheduleChoice::DualPipeV);
               }},
    Capability{"interleaved_rounds", "interleaved 1F1B with any number of micro-batches",
               "algorithm.micro_batches",
               [](const RunSpec& run) {
                   const StagesSpec* stages = stagesOf(run);
                   return stages && stages->schedule == ScheduleChoice::Interleaved &&
                          stages->microBatches % meshOf(run).pipeline != 0;
               }},
    Capability{"imported_schedules", "imported and freely placed pipeline schedules", "algorithm.order",
               usesImportedSchedule},
    Capability{"plain_backward", "orders that write a whole backward pass as B", "algorithm.order",
               [](const RunSpec& run) {
                   const StagesSpec* stages = stagesOf(run);
                   return stages && stages->schedule == ScheduleChoice::Hand &&
                          writesBackwardAsB(stages->order);
               }},
    Capability{"accumulation", "gradient accumulation", "accumulation",
               [](const RunSpec& run) { return run.accumulation > 1; }},
    Capability{"milestones", "learning-rate milestones", "optimizer.milestones",
               [](const RunSpec& run) { return !run.rateSchedule.milestones.empty(); }},
    Capability{"rate_schedules", "learning-rate schedules", "optimizer",
               [](const RunSpec& run) { return run.rateSchedule != RateScheduleSpec{}; }},
    Capability{"gradient_clipping", "gradient clipping", "optimizer.clip_norm",
               [](const RunSpec& run) { return run.clipNorm.has_value(); }},
    Capability{"adamw", "Adam with weight decay", "optimizer.weight_decay",
               [](const RunSpec& run) {
                   const auto* adam = std::get_if<AdamOptimizer>(&run.optimizer);
                   return adam && adam->weightDecay > 0;
               }},
    Capability{"device_memory", "a device memory capacity", "cluster",
               [](const RunSpec& run) {
                   return run.cluster.memoryGb ||
                          std::ranges::any_of(run.cluster.overrides, [](const WorkerOverride& one) {
                              return one.memoryGb.has_value();
                          });
               }},
    Capability{"fair_shaping", "traffic shaping with fair link sharing", "cluster.link.sharing",
               [](const RunSpec& run) {
                   return run.cluster.shaped && run.cluster.link.sharing == LinkSharing::Fair;
               }},
    Capability{"sites", "hierarchical all-reduce over sites", "cluster.sites",
               [](const RunSpec& run) {
                   return !run.cluster.sites.empty() && !withoutSiteLinks(run).cluster.sites.empty();
               }},
    Capability{"server_link", "server links and download bandwidths", "cluster",
               [](const RunSpec& run) {
                   return run.cluster.serverLink.given() ||
                          std::ranges::any_of(run.cluster.overrides, [](const WorkerOverride& one) {
                              return one.downGbitPerS.has_value();
                          });
               }},
};

constexpr std::string_view kProduct = "rondo/";

std::string olderWithout(const Capability& capability) {
    return "runs an older Rondo without " + std::string(capability.title);
}

}  // namespace

std::vector<const Capability*> capabilitiesOf(const RunSpec& spec) {
    std::vector<const Capability*> used;
    for (const Capability& capability : kCapabilities)
        if (capability.usedBy(spec)) used.push_back(&capability);
    return used;
}

const std::string& Announcement::own() {
    static const std::string text = [] {
        std::string names;
        for (const Capability& capability : kCapabilities) names.append(capability.name).append(" ");
        for (const std::string_view name :
             {kArrivalsCapability, kRunningFiguresCapability, kAddressesCapability, kTransfersCapability,
              kProgressCapability, kServerCopyCapability, kStepUndoCapability, kCoreWaitCapability,
              kThreadsCapability, kProcessorCapability, kPulseCapability, kStandstillCapability})
            names.append(name).append(" ");
        names.append(kResidentMemoryCapability).append(" ").append(kTimeSplitCapability);
        return std::string(kProduct) + programVersion() + " (" + names + ")";
    }();
    return text;
}

Announcement::Announcement(std::string_view text) {
    const std::size_t open = text.find(" ("), close = text.find(')', open);
    if (!text.starts_with(kProduct) || close == std::string_view::npos) return;
    version_ = text.substr(kProduct.size(), open - kProduct.size());
    std::istringstream names{std::string(text.substr(open + 2, close - open - 2))};
    for (std::string name; names >> name;) capabilities_.push_back(name);
}

bool Announcement::has(std::string_view capability) const {
    return std::ranges::count(capabilities_, capability) > 0;
}

const Capability* Announcement::firstMissing(const RunSpec& spec) const {
    for (const Capability* used : capabilitiesOf(spec))
        if (!has(used->name)) return used;
    return nullptr;
}

std::optional<std::string> Announcement::whyUnfit(const RunSpec& spec) const {
    const Capability* missing = announced() ? firstMissing(spec) : nullptr;
    return missing ? std::optional(olderWithout(*missing)) : std::nullopt;
}

std::optional<std::string> Announcement::whyRefused(const RunSpec& spec, std::string_view error) const {
    if (announced()) return std::nullopt;
    // Every version starts an error about a setting with that setting's path.
    const std::string path = std::string(error.substr(0, error.find(':'))) + '.';
    const auto used = capabilitiesOf(spec);
    const bool refused = std::ranges::any_of(
        used, [&](const Capability* each) { return path.starts_with(std::string(each->setting) + '.'); });
    // The first release has none of the capabilities, so name the most prominent one.
    return refused ? std::optional(olderWithout(*used.front())) : std::nullopt;
}

}  // namespace rondo
