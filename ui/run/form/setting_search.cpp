#include "ui/run/form/setting_search.h"

#include <algorithm>
#include <utility>

#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/setting_labels.h"

namespace rondo::ui {

namespace {

/// Terms from papers and libraries that the help texts don't use.
constexpr std::pair<std::string_view, const char*> kSettingSynonyms[]{
    {"workers", "world size nodes GPUs replicas stages"},
    {"batch", "minibatch"},
    {"optimizer.learning_rate", "lr"},
    {"optimizer.weight_decay", "regularisation AdamW"},
    {"optimizer.warmup_steps", "lr learning rate scheduler"},
    {"optimizer.schedule", "lr scheduler annealing StepLR CosineAnnealingLR"},
    {"optimizer.clip_norm", "clip_grad_norm max_grad_norm exploding gradients"},
    {"accumulation", "no_sync gradient_accumulation_steps"},
    {"model.kind", "LLM language model"},
    {"algorithm.stage", "DeepSpeed fully sharded data parallel sharding"},
    {"algorithm.zero", "DeepSpeed distributed optimiser sharding"},
    {"algorithm.prefetch", "overlap"},
    {"algorithm.period", "inner steps DiLoCo"},
    {"cluster.memory_gb", "GPU RAM VRAM HBM OOM out of memory"},
    {"cluster.gpu.machine_gbit_per_s", "InfiniBand"},
    {"algorithm.kind", "DDP Megatron D-PSGD decentralised HSDP DeepSpeed sharding DiLoCo LLM"},
    {"algorithm.collective", "NCCL butterfly topology"},
    {"algorithm.proximal_mu", "mu"},
    {"algorithm.recompute", "gradient checkpointing rematerialisation"},
    {"split.kind", "heterogeneity label skew"},
    {"compression.kind", "sparsification QSGD signSGD deep gradient compression half precision"},
    {"attack.kind", "poisoning ALIE adversary"},
    {"privacy.kind", "DP-SGD SecAgg epsilon"},
    {"device", "GPU CUDA NVIDIA accelerator"},
    {"cluster.device_gflops", "GPU FLOPS"},
    {"cluster.link.gbit_per_s", "network speed beta"},
    {"cluster.link.latency_us", "network delay alpha"},
    {"cluster.medium_gbit_per_s", "WiFi WLAN wireless"},
    {"cluster.sites", "hospitals data centres locations WAN uplink topology"},
    {"cluster.overrides", "straggler slow link heterogeneous"},
    {"batch_split", "straggler heterogeneous unequal load balancing"},
    {"faults", "failure"},
    {"stop.steps", "iterations"}};

/// Lower case and American, without hyphens; paths keep their dots and underscores.
QString searchSpelling(const QString& text) {
    QString plain = text.toLower().remove('-');
    for (const auto& [british, american] :
         {std::pair("is", "iz"), {"our", "or"}, {"ence", "ense"}, {"grey", "gray"}})
        plain.replace(QLatin1String(british), QLatin1String(american));
    return plain;
}

QString searchableText(const FormRow& row) {
    QString text = QString::fromStdString(row.label + ' ' + row.path + ' ' + row.help);
    for (const std::string& option : row.choices)
        text += ' ' + optionLabel(row.path, option) + ' ' + QString::fromStdString(option);
    for (const auto& [path, terms] : kSettingSynonyms)
        if (row.path == path) text += ' ' + QString::fromUtf8(terms);
    return text;
}

bool hasAllWords(const QString& text, const QStringList& words) {
    const QString plain = ' ' + searchSpelling(text);
    // Short words such as "lr" and "dp" only count at the start of a word.
    return std::ranges::all_of(
        words, [&](const QString& word) { return plain.contains(word.size() > 2 ? word : ' ' + word); });
}

}  // namespace

std::vector<bool> searchSettings(const std::vector<ShownRow>& rows, const QString& query) {
    const QStringList words = searchSpelling(query).split(' ', Qt::SkipEmptyParts);
    std::vector<bool> shown(rows.size(), true);
    if (words.isEmpty()) return shown;
    for (std::size_t i = 0; i < rows.size(); ++i) shown[i] = hasAllWords(searchableText(rows[i].row), words);
    const bool none = std::ranges::count(shown, true) == 0;
    for (std::size_t i = rows.size(); i-- > 0;) {
        const FormRow& row = rows[i].row;
        if (none && row.editor == FormRow::Editor::Kind)
            shown[i] = hasAllWords(labelsWithin(parentPath(row.path)), words);
        for (std::size_t j = i + 1; j < rows.size() && isWithin(rows[j].row.path, row.path); ++j)
            shown[i] = shown[i] || shown[j];
    }
    return shown;
}

}  // namespace rondo::ui
