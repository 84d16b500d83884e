#include "ui/run/settings/form_sections.h"

#include <QFileInfo>
#include <algorithm>
#include <utility>

#include "engine/base/user_path.h"
#include "engine/model/language_model.h"
#include "engine/model/named_models.h"
#include "engine/training/checkpoint/tensor_file.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/option_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::pair<std::string_view, Section> kFormGroups[]{{"name", Section::All},
                                                             {"seed", Section::All},
                                                             {"task", Section::Strategy},
                                                             {"workers", Section::Strategy},
                                                             {"algorithm", Section::Strategy},
                                                             {"serving", Section::Strategy},
                                                             {"requests", Section::Strategy},
                                                             {"run_on", Section::Cluster},
                                                             {"worker_threads", Section::Cluster},
                                                             {"device", Section::Cluster},
                                                             {"batch_split", Section::Cluster},
                                                             {"cluster", Section::Cluster},
                                                             {"data", Section::Data},
                                                             {"split", Section::Data},
                                                             {"model", Section::Model},
                                                             {"distill", Section::Model},
                                                             {"optimizer", Section::Optimiser},
                                                             {"batch", Section::Optimiser},
                                                             {"accumulation", Section::Optimiser},
                                                             {"evaluate_every", Section::Optimiser},
                                                             {"stop", Section::Optimiser},
                                                             {"compression", Section::Compression},
                                                             {"faults", Section::Faults},
                                                             {"attack", Section::Faults},
                                                             {"defence", Section::Faults},
                                                             {"privacy", Section::Privacy}};

/// All parts joined, then without the last, and so on.
QStringList shorterAndShorter(QStringList parts) {
    QStringList wordings;
    for (parts.removeAll(QString()); !parts.isEmpty(); parts.removeLast())
        wordings << parts.join(QStringLiteral(" · "));
    return wordings;
}

QStringList dataSummary(const RunSpec& spec) {
    if (languageModelOf(spec.model)) return {tr("None (shape-only)"), tr("None")};
    const bool iid = std::holds_alternative<IidSplit>(spec.split);
    const QString split = serves(spec) ? QString() : optionLabel("split.kind", nameOf(spec.split));
    const QString kind = optionLabel("data.kind", nameOf(spec.data));
    const QString file = std::visit(
        [](const auto& data) {
            if constexpr (requires { data.path; })
                return QFileInfo(QString::fromStdString(data.path)).fileName();
            return QString();
        },
        spec.data);
    const QStringList ofFile = file.isEmpty() ? QStringList() : shorterAndShorter({file, split});
    QStringList wordings = ofFile + shorterAndShorter({kind, split});
    if (!iid && !serves(spec) && !std::holds_alternative<SameSplit>(spec.split))
        wordings.insert(wordings.size() - 1, tr("%1 · non-IID").arg(kind));
    return wordings;
}

/// A converted model has the name of its PyTorch module, which the file of its initial weights records.
QString modelName(const RunSpec& spec) {
    constexpr qsizetype kMaxLength = 40;
    if (std::holds_alternative<LayersModel>(spec.model) && !spec.weights.startFrom.empty())
        if (const auto file = TensorFile::open(resolvedPath(spec.weights.startFrom));
            file && file->metadata().contains("rondo_module"))
            return QString::fromStdString(file->metadata().at("rondo_module")).simplified().left(kMaxLength);
    return optionLabel("model.kind", nameOf(spec.model));
}

QStringList modelSummary(const ResolvedRun& run) {
    const QString kind = modelName(run.spec());
    if (const auto language = languageModelOf(run.spec().model)) {
        const QString title = QString::fromUtf8(titleOf(*language));
        return shorterAndShorter({title, title == kind ? shortCountText(language->parameters()) : QString()});
    }
    if (const WeightsSpec& weights = run.spec().weights;
        serves(run.spec()) && !weights.modelled && weights.startFrom.empty())
        return {tr("%1 · untrained").arg(kind), tr("Untrained")};
    try {
        const QString size = shortCountText(run.model().parameters());
        return QStringList{tr("%1 · %2 parameters").arg(kind, size)} + shorterAndShorter({kind, size});
    } catch (const BadInput&) {
        return {kind};
    }
}

QStringList optimiserSummary(const RunSpec& spec) {
    const double rate = std::visit([](const auto& one) { return one.learningRate; }, spec.optimizer);
    const QString batch = tr("batch %1").arg(spec.batch);
    if (const auto mesh = traitsOf(spec).represented)
        return {tr("Adam · global batch %1").arg(spec.batch * mesh->data), tr("Adam")};
    const auto* adam = std::get_if<AdamOptimizer>(&spec.optimizer);
    const QString kind =
        adam && adam->weightDecay > 0 ? tr("AdamW") : optionLabel("optimizer.kind", nameOf(spec.optimizer));
    const RateScheduleSpec& schedule = spec.rateSchedule;
    return shorterAndShorter(
        {kind, QString::number(rate, 'g', 3),
         schedule.kind == RateSchedule::Cosine ? tr("cosine")
         : schedule.kind == RateSchedule::Step ? tr("step decay")
                                               : QString(),
         schedule.warmupSteps > 0 ? tr("warm-up") : QString(), spec.clipNorm ? tr("clipped") : QString(),
         spec.accumulation > 1 ? tr("%1 in %2").arg(batch).arg(spec.accumulation) : batch});
}

QStringList compressionSummary(const RunSpec& spec) {
    const QString strength = std::visit(
        [](const auto& method) {
            if constexpr (requires { method.density; }) return tr("%1%").arg(100 * method.density);
            if constexpr (requires { method.bits; }) return tr("%1 bits").arg(method.bits);
            if constexpr (requires { method.rank; }) return tr("rank %1").arg(method.rank);
            return QString();
        },
        spec.compression);
    return shorterAndShorter({optionLabel("compression.kind", nameOf(spec.compression)), strength});
}

QStringList faultsSummary(const RunSpec& spec, bool hideAttack) {
    QStringList parts;
    if (spec.faults.size() == 1) parts << optionLabel("faults.0.kind", nameOf(spec.faults.front().kind));
    if (spec.faults.size() > 1) parts << tr("%1 faults").arg(spec.faults.size());
    if (spec.attack.index() != 0 && !hideAttack) parts << optionLabel("attack.kind", nameOf(spec.attack));
    if (spec.defence.index() != 0) parts << optionLabel("defence.kind", nameOf(spec.defence));
    if (parts.isEmpty()) return {hideAttack && sendsUpdates(spec) ? tr("Hidden") : tr("None")};
    QStringList wordings{parts.join(QStringLiteral(" · "))};
    if (parts.size() > 1) wordings << tr("%1 +%2").arg(parts.front()).arg(parts.size() - 1);
    return wordings << tr("%1 active").arg(parts.size());
}

}  // namespace

QString sectionTitle(Section section) {
    constexpr const char* kTitles[kSectionCount]{"Strategy",        "Cluster",   "Data",
                                                 "Model",           "Optimiser", "Compression",
                                                 "Faults, attacks", "Privacy",   "All settings"};
    return tr(kTitles[static_cast<std::size_t>(section)]);
}

std::size_t formOrderOf(std::string_view path) {
    const auto* group =
        std::ranges::find_if(kFormGroups, [&](const auto& one) { return isWithin(path, one.first); });
    return static_cast<std::size_t>(group - std::begin(kFormGroups));
}

Section sectionOf(std::string_view path) {
    if (isWithin(path, "cluster.groups")) return Section::All;  // the Map has sites instead of racks
    const std::size_t index = formOrderOf(path);
    return index < std::size(kFormGroups) ? kFormGroups[index].second : Section::All;
}

QStringList sectionSummary(Section section, const ResolvedRun& run, bool hideAttack) {
    const RunSpec& spec = run.spec();
    if (serves(spec) && (section == Section::Optimiser || section == Section::Compression))
        return {tr("Only for training"), tr("Not used")};
    switch (section) {
        case Section::Data:
            return dataSummary(spec);
        case Section::Model:
            return modelSummary(run);
        case Section::Optimiser:
            return optimiserSummary(spec);
        case Section::Compression:
            return compressionSummary(spec);
        case Section::Faults:
            return faultsSummary(spec, hideAttack);
        case Section::Privacy:
            return {optionLabel("privacy.kind", nameOf(spec.privacy))};
        default:
            return {};
    }
}

}  // namespace rondo::ui
