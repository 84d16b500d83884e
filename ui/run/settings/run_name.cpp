#include "ui/run/settings/run_name.h"

#include <QFileInfo>
#include <QRegularExpression>
#include <QStringList>
#include <algorithm>

#include "engine/model/large/gpu.h"
#include "engine/results/run_names.h"
#include "engine/spec/data_paths.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/strategies.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString runSizeText(const RunSpec& spec) {
    if (const ClientsSpec* clients = clientsOf(spec))
        return countedText(clients->clients, tr("1 client"), tr("%1 clients"));
    const MeshShape mesh = meshOf(spec);
    switch (strategyOf(spec)) {
        case Strategy::Single:
            return {};
        case Strategy::Pipeline:
            return countedText(spec.workers, tr("1 stage"), tr("%1 stages"));
        case Strategy::LargeModel: {
            const MeshShape represented = *traitsOf(spec).represented;
            return tr("%1 × %2").arg(countText(spec.workers * represented.data * represented.tensor),
                                     QString::fromStdString(gpuOf(spec.cluster).title));
        }
        case Strategy::Hybrid:
            return tr("%1 × %2 × %3 mesh").arg(mesh.data).arg(mesh.pipeline).arg(mesh.tensor);
        default:
            return countedText(spec.workers, tr("1 worker"), tr("%1 workers"));
    }
}

void addStrategyFeatures(const RunSpec& spec, QStringList& features) {
    if (const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm)) {
        if (zero->stage > 0 && zero->shardGroup > 0 && zero->shardGroup < spec.workers)
            features << tr("groups of %1").arg(zero->shardGroup);
        if (zero->stage == 3 && !zero->prefetch) features << tr("no prefetch");
        if (zero->stage == 3 && !zero->reshardAfterForward) features << tr("no resharding");
    } else if (const auto* local = std::get_if<LocalSgdAlgorithm>(&spec.algorithm)) {
        features << countedText(local->period, tr("1 local step"), tr("%1 local steps"));
    } else if (const auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm)) {
        features << tr("t = %1, p = %2, d = %3").arg(large->tensor).arg(spec.workers).arg(large->data);
        if (large->context > 1) features << tr("c = %1").arg(large->context);
        if (large->expert > 1) features << tr("e = %1").arg(large->expert);
        if (large->layers.loraRank > 0)
            features << (large->layers.weightBits == 4 ? tr("QLoRA") : tr("LoRA"));
        if (large->zero > 0 && large->data * large->context > 1) features << tr("ZeRO-%1").arg(large->zero);
        if (large->layers.recompute != Recomputation::None)
            features << tr("%1 recomputation").arg(QString::fromUtf8(nameOf(large->layers.recompute)));
    }
}

void addOptimiserFeatures(const RunSpec& spec, QStringList& features) {
    if (spec.accumulation > 1) features << tr("accumulation ×%1").arg(spec.accumulation);
    if (spec.rateSchedule.warmupSteps > 0) features << tr("warm-up");
    if (spec.rateSchedule.kind != RateSchedule::Constant)
        features << tr("%1 decay").arg(QString::fromUtf8(nameOf(spec.rateSchedule.kind)));
    if (spec.clipNorm) features << tr("gradient clipping");
}

void addClusterFeatures(const RunSpec& spec, QStringList& features) {
    const ClusterSpec& cluster = spec.cluster;
    const auto links = std::ranges::count_if(cluster.overrides, [&](const WorkerOverride& one) {
        return one.gbitPerS.value_or(cluster.link.gbitPerS) < cluster.link.gbitPerS ||
               one.latencyUs.value_or(0) > cluster.link.latencyUs;
    });
    const auto stragglers =
        std::ranges::count_if(cluster.overrides, [](const WorkerOverride& one) { return one.speed < 1; });
    if (links > 0) features << countedText(links, tr("one slow link"), tr("%1 slow links"));
    if (spec.batchSplit == BatchSplit::Speed)
        features << tr("batch split by speed");
    else if (stragglers > 0)
        features << countedText(stragglers, tr("one straggler"), tr("%1 stragglers"));
    if (!spec.faults.empty())
        features << countedText(std::ssize(spec.faults), tr("one fault"), tr("%1 faults"));
    if (serversOf(spec) > 1) features << tr("%1 servers").arg(serversOf(spec));
}

void addTrainingFeatures(const RunSpec& spec, QStringList& features) {
    const auto addKind = [&](const char* path, const auto& kind) {
        if (kind.index() != 0) features << optionLabel(path, nameOf(kind));
    };
    if (std::holds_alternative<SameSplit>(spec.split))
        features << tr("identical shards");
    else if (!std::holds_alternative<IidSplit>(spec.split))
        features << tr("non-IID");
    addKind("compression.kind", spec.compression);
    addKind("defence.kind", spec.defence);
    addKind("privacy.kind", spec.privacy);
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.correction != ClientCorrection::None)
        features << optionLabel("algorithm.correction", nameOf(traits.correction));
    if (traits.backupWorkers > 0)
        features << countedText(traits.backupWorkers, tr("one backup worker"), tr("%1 backup workers"));
    if (const auto* topK = std::get_if<TopKCompression>(&spec.compression); topK && !topK->errorFeedback)
        features << tr("no error feedback");
    if (const auto* sum = std::get_if<AllReduceAlgorithm>(&spec.algorithm); sum && !sum->average)
        features << tr("summed gradients");
    if (!spec.distill.from.empty()) features << tr("distillation");
    const StagesSpec* stages = stagesOf(spec);
    if (stages && stages->recompute) features << tr("recomputation");
    if (spec.weights.frozen > 0 || (stages && stages->freezeLayers > 0)) features << tr("frozen layers");
    if (stages) features << countedText(stages->microBatches, tr("1 micro-batch"), tr("%1 micro-batches"));
}

/// All that is notable about a run, most important first.
QStringList namePartsOf(const RunSpec& spec) {
    QStringList parts{QString::fromStdString(strategyTitle(spec)), runSizeText(spec)};
    DataSpec data = spec.data;
    QStringList files;
    changePaths(data, [&](const std::string& path) {
        files << QFileInfo(QString::fromStdString(path)).fileName();
        return path;
    });
    parts << files.value(0);
    if (!serves(spec)) addStrategyFeatures(spec, parts);
    addClusterFeatures(spec, parts);
    if (!serves(spec)) {
        addTrainingFeatures(spec, parts);
        addOptimiserFeatures(spec, parts);
    }
    if (spec.cluster.memoryGb && strategyOf(spec) != Strategy::LargeModel)
        parts << tr("%1 devices").arg(gigabytesText(*spec.cluster.memoryGb));
    if (serves(spec) && spec.serving.index() != 0) parts << optionLabel("serving.kind", nameOf(spec.serving));
    parts.removeAll(QString());
    return parts;
}

/// Numbers and words of four letters or more.
QStringList keywordsIn(const QString& text) {
    static const QRegularExpression kKeyword(QStringLiteral("\\b(\\d+|\\w{4,})\\b"));
    QStringList words;
    for (const QRegularExpressionMatch& word : kKeyword.globalMatch(text.toLower())) words << word.captured();
    return words;
}

}  // namespace

QString automaticName(const RunSpec& spec) {
    constexpr qsizetype kMaxParts = 4;
    return namePartsOf(spec).mid(0, kMaxParts).join(QStringLiteral(" · "));
}

bool outdatesName(NameSource source, const RunSpec& before, const RunSpec& after) {
    if (source == NameSource::Automatic || source == NameSource::User) return source == NameSource::Automatic;
    const QStringList was = namePartsOf(before), now = namePartsOf(after);
    if (source == NameSource::Example)
        return was != now || before.data.index() != after.data.index() ||
               before.model.index() != after.model.index() || before.attack.index() != after.attack.index() ||
               (stagesOf(before) && stagesOf(after) && stagesOf(before)->cut != stagesOf(after)->cut);
    const QStringList wasTrue = keywordsIn(was.join(' ')), isTrue = keywordsIn(now.join(' '));
    return std::ranges::any_of(keywordsIn(QString::fromStdString(before.name)), [&](const QString& word) {
        return wasTrue.contains(word) && !isTrue.contains(word);
    });
}

}  // namespace rondo::ui
