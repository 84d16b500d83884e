#include "ui/run/form/form_state.h"

#include <QHash>
#include <algorithm>

#include "engine/algorithms/doubts.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/model/large/gpu.h"
#include "engine/settings/setting_words.h"
#include "ui/run/settings/form_sections.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/settings_document.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Why a setting whose Field doesn't apply is disabled. Those without a reason belong to an option that is
/// not chosen, and are left out.
const char* reasonNotToApply(const std::string& path, const RunSpec& spec) {
    static constexpr std::pair<std::string_view, const char*> kTraining[]{
        {"algorithm.shared_budget", "Applies only in Async mode."},
        {"algorithm.divide_by", "Applies only in Async mode."},
        {"algorithm.chunks", "Applies only to the interleaved schedule."},
        {"algorithm.freeze_after", "Applies only if layers are frozen."},
        {"algorithm.prefetch", "Applies only to stage 3, which shards the parameters."},
        {"algorithm.shard_group", "Stage 0 shards nothing."},
        {"model.positions", "Applies only with learned positions."},
        {"algorithm.zero", "ZeRO needs at least two replicas."},
        {"algorithm.sequence_parallel", "Applies only with tensor parallelism."},
        {"accumulation", "With model parallelism, set the micro-batches under Strategy."},
        {"split.quantity_skew", "Applies only when workers or clients keep their own data."},
        {"distill.temperature", "Choose a teacher first."},
        {"distill.weight", "Choose a teacher first."},
        {"attack.kind",
         "Attacks and defences need federated learning, gossip or a synchronous parameter server."},
        {"defence.kind",
         "Attacks and defences need federated learning, gossip or a synchronous parameter server."},
        {"privacy.kind", "Differential privacy and secure aggregation need federated learning."}};
    for (const auto& [setting, reason] : kTraining)
        if (path == setting && !serves(spec)) return reason;
    if (path == "data.test") return "The test file supplies the test rows.";
    if (path == "model.start_from") return "A shape-only model has no weights to load.";
    if (path == "requests.per_second" && serves(spec)) return "The file supplies the arrival times.";
    return nullptr;
}

/// Why the run cannot use a setting.
const char* reasonToRefuse(const std::string& path, const RunSpec& spec, const AlgorithmTraits& traits) {
    const bool clients = traits.hasClients(), fixedTimes = path.starts_with("cluster.times.");
    if (path == "compression.kind" && traits.compression == CompressionSupport::None)
        return "Compression needs all-reduce, a parameter server, gossip, a hybrid with several replicas or "
               "federated learning.";
    if (path == "batch_split" && !traits.unequalBatches)
        return "A split by speed needs all-reduce, ZeRO, MapReduce, a synchronous parameter server without "
               "backup "
               "workers, or a hybrid with a pipeline flush.";
    if (path == "split.kind" && traits.shardsModel())
        return "With model parallelism, the workers share each batch.";
    if (path == "algorithm.backup" && traits.synchrony != Synchrony::Synchronous)
        return "Applies only in Sync mode.";
    if (path == "algorithm.late_updates" && !clientsOf(spec)->deadline) return "Set a deadline first.";
    if (clients && (path == "model.weights" || path == "model.megabytes"))
        return "Clients need real weights.";
    if ((path == "cluster.devices" || path == "cluster.clients_on_workers") && !clients)
        return "Applies only to federated learning.";
    if (clients && (path == "faults" || (path == "cluster.shaped" && spec.runOn == RunOn::Lab) || fixedTimes))
        return "Clients get their speeds, links and dropouts from “Client devices” under Cluster.";
    if (path == "cluster.shaped" && spec.runOn != RunOn::Processes && spec.runOn != RunOn::Lab)
        return "Applies only to processes on this PC and to a class.";
    const bool ofDevice = path == "cluster.device_gflops" || path == "cluster.pass_overhead_ms" ||
                          path == "cluster.compression_cost" ||
                          genericPath(path) == "cluster.overrides.*.speed";
    if (path == "cluster.paced" && (spec.runOn != RunOn::Processes || serves(spec)))
        return "Applies only to processes that train on this PC.";
    if ((fixedTimes || ofDevice) && !hasModelledCompute(spec))
        return "Applies only to a simulated cluster and to slowed processes.";
    return nullptr;
}

/// Large models and trained models have so little in common that each hides the other's settings.
bool isForOtherModelSize(const std::string& path, const RunSpec& spec) {
    static constexpr std::string_view kOnlyTrained[]{"data",
                                                     "split",
                                                     "distill",
                                                     "compression",
                                                     "attack",
                                                     "defence",
                                                     "privacy",
                                                     "accumulation",
                                                     "batch_split",
                                                     "evaluate_every",
                                                     "worker_threads",
                                                     "device",
                                                     "model.frozen",
                                                     "model.start_from",
                                                     "model.megabytes",
                                                     "cluster.device_gflops",
                                                     "cluster.pass_overhead_ms",
                                                     "cluster.compression_cost",
                                                     "cluster.link",
                                                     "cluster.server_link",
                                                     "cluster.medium_gbit_per_s",
                                                     "cluster.clients_on_workers",
                                                     "cluster.shaped",
                                                     "cluster.paced",
                                                     "cluster.slow_motion",
                                                     "cluster.groups",
                                                     "cluster.sites",
                                                     "cluster.server_site",
                                                     "cluster.devices",
                                                     "cluster.times"};
    if (strategyOf(spec) != Strategy::LargeModel)
        return isWithin(path, "cluster.gpu") && spec.cluster.gpu == GpuSpec{};
    return std::ranges::any_of(kOnlyTrained, [&](std::string_view group) { return isWithin(path, group); });
}

bool isForImages(std::string_view path) {
    static constexpr std::string_view kPaths[]{"data.normalise",   "data.mean",        "data.std",
                                               "data.random_crop", "data.random_flip", "data.keep_values"};
    return std::ranges::count(kPaths, path) > 0;
}

std::optional<double> fallbackOf(const std::string& path, const RunSpec& spec) {
    if (path == "data.test" && !std::holds_alternative<DifferentialPrivacySpec>(spec.privacy))
        return kDefaultTestFraction;
    if (!traitsOf(spec).represented || !isWithin(path, "cluster")) return {};
    const Gpu gpu = gpuOf(GpuSpec{.kind = spec.cluster.gpu.kind});
    if (path == "cluster.memory_gb") return static_cast<double>(gpu.memoryBytes) / 1e9;
    if (path == "cluster.gpu.tflops") return gpu.peakFlops / 1e12;
    if (path == "cluster.gpu.memory_gb_per_s") return gpu.memoryBandwidth / 1e9;
    if (path == "cluster.gpu.nvlink_gb_per_s") return gpu.nvlinkBandwidth / 1e9;
    if (path == "cluster.gpu.machine_gbit_per_s") return gpuOf(spec.cluster).machineBandwidth * 8 / 1e9;
    return {};
}

/// The same few reasons recur at every step of a slider.
QString cachedInFormLabels(const std::string& reason) {
    static QHash<QString, QString> cache;
    const QString text = QString::fromStdString(reason);
    if (!cache.contains(text)) cache[text] = inFormLabels(text, {});
    return cache[text];
}

bool holdsValue(const FormRow& row) {
    using Editor = FormRow::Editor;
    return row.editor != Editor::Heading && row.editor != Editor::Item && row.editor != Editor::List;
}

std::vector<ShownRow> shownRowsOf(const SettingsDocument& document, const std::string& hiddenGroup) {
    const RunSpec& spec = document.readable().spec();
    const AlgorithmTraits traits = traitsOf(spec);
    std::vector<FormRow> all = document.rows();
    std::vector<std::string> paths;
    for (const FormRow& row : all)
        if (row.applies && holdsValue(row)) paths.push_back(row.path);
    const auto unused = reasonsForNoEffect(spec, paths);
    std::vector<ShownRow> rows;
    for (FormRow& row : all) {
        if (row.path == "cluster" || (!hiddenGroup.empty() && isWithin(row.path, hiddenGroup))) continue;
        const char* reason =
            row.applies ? reasonToRefuse(row.path, spec, traits) : reasonNotToApply(row.path, spec);
        const bool wrong = std::ranges::count(document.problems(), row.path, &Problem::where) > 0;
        if (((!row.applies && !reason) || isForOtherModelSize(row.path, spec)) && !wrong) continue;
        if (isForImages(row.path) && !document.readable().data().shape.isImage() && !wrong) continue;
        ShownRow& shown = rows.emplace_back(ShownRow{std::move(row)});
        shown.fallback = fallbackOf(shown.row.path, spec);
        if (reason)
            shown.inactiveReason = tr(reason);
        else if (const auto found = unused.find(shown.row.path); found != unused.end())
            shown.inactiveReason = cachedInFormLabels(found->second);
        if (const auto model = shown.row.path == "model.kind" ? languageModelOf(spec.model) : std::nullopt)
            rows.push_back({namedModelRow(*model)});
    }
    std::ranges::stable_sort(rows, {}, [](const ShownRow& shown) { return formOrderOf(shown.row.path); });
    return rows;
}

}  // namespace

FormState::FormState(const SettingsDocument& document, const std::string& hiddenGroup, const Problem& failure)
    : rows(shownRowsOf(document, hiddenGroup)), hidesAttack(hiddenGroup == "attack") {
    ShownRow& name = rows.front();
    name.placeholder = tr("Named after the settings");
    if (document.hasAutomaticName()) name.row.value = "";
    for (const Problem& problem : document.problems()) addProblem(problem);
    if (!failure.where.empty()) addProblem(failure);
    // A doubt about a defence would reveal that there is an attack.
    if (!document.problems().empty() || hidesAttack) return;
    for (const Problem& doubt : doubtsAbout(document.resolved()))
        if (auto* shown = const_cast<ShownRow*>(nearest(doubt.where));
            shown && shown->inactiveReason.isEmpty())
            shown->doubt = problemSentence(doubt);
}

void FormState::addProblem(const Problem& problem) {
    auto* shown = const_cast<ShownRow*>(nearest(problem.where));
    if (!shown) return otherProblems.append(QString::fromStdString(problem.text()));
    shown->isWrong = true;
    shown->inactiveReason.clear();
    if (shown->row.path == "model.layers" && problem.where != shown->row.path) return;
    if (!shown->problem.isEmpty()) shown->problem += '\n';
    shown->problem += problemSentence(problem);
}

const ShownRow* FormState::find(std::string_view path) const {
    const auto found =
        std::ranges::find_if(rows, [&](const ShownRow& shown) { return shown.row.path == path; });
    return found == rows.end() ? nullptr : &*found;
}

const ShownRow* FormState::nearest(std::string_view path) const {
    for (; !path.empty(); path = parentPath(path)) {
        if (const ShownRow* exact = find(path)) return exact;
        if (const ShownRow* kind = find(std::string(path) + ".kind")) return kind;
    }
    return nullptr;
}

}  // namespace rondo::ui
