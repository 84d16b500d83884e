#include "ui/views/panels/comparison_model.h"

#include <algorithm>
#include <cmath>

#include "engine/base/mean_and_deviation.h"
#include "engine/settings/setting_words.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/run_style.h"

namespace rondo::ui {

namespace {

const QString kNoFigure = QStringLiteral("–");

std::optional<Metric> metricInColumn(int column) {
    if (column < ComparisonModel::FirstMetric || column >= ComparisonModel::SecondsToTarget) return {};
    const auto metric = static_cast<Metric>(column - ComparisonModel::FirstMetric);
    return (infoOf(metric).lists & kInKeptRuns) != 0 ? std::optional(metric) : std::nullopt;
}

/// A figure as its column writes it.
QString figureText(int column, double value) {
    const Metric similar = column == ComparisonModel::SecondsToTarget ? Metric::Seconds
                           : column == ComparisonModel::BytesToTarget ? Metric::Traffic
                                                                      : Metric::Steps;
    return metricText(metricInColumn(column).value_or(similar), value);
}

/// "92.6% ± 0.4%"
QString spreadText(int column, const MeanAndDeviation& spread) {
    const QString mean = figureText(column, spread.mean);
    return spread.deviation > 0 ? QStringLiteral("%1 ± %2").arg(mean, figureText(column, spread.deviation))
                                : mean;
}

bool isToTarget(int column) {
    return column == ComparisonModel::SecondsToTarget || column == ComparisonModel::StepsToTarget ||
           column == ComparisonModel::BytesToTarget;
}

QString tipOfRun(const KeptRuns::Entry& entry) {
    const QString tick =
        entry.shown && !entry.isKept && entry.automaticName
            ? ComparisonModel::tr("The latest two runs are ticked automatically. A tick of your own stays.")
            : ComparisonModel::tr("Ticked runs are plotted and compared.");
    return ComparisonModel::tr("%1\n%2\n%3 Double-click or press F2 to rename this run.")
        .arg(entry.name, entry.run->algorithm, tick);
}

}  // namespace

ComparisonModel::ComparisonModel(KeptRuns& kept, QObject* parent) : Themed(parent), kept_(kept) {
    connect(&kept_, &KeptRuns::changed, this, [this] {
        const int rows = static_cast<int>(kept_.entries().size() + kept_.groups().size());
        if (rows == rows_) {
            // A name or a tick changed; a reset would lose the selection.
            if (rows > 0) Q_EMIT dataChanged(index(0, 0), index(rows - 1, kColumns - 1));
            return;
        }
        beginResetModel();
        rows_ = rows;
        endResetModel();
    });
    rows_ = static_cast<int>(kept_.entries().size() + kept_.groups().size());
}

Metric ComparisonModel::mainScore() const {
    return kept_.entries().empty() ? Metric::TestAccuracy : kept_.entries().back().run->metrics.mainScore();
}

void ComparisonModel::setTarget(std::optional<double> accuracy) {
    target_ = accuracy;
    Q_EMIT headerDataChanged(Qt::Horizontal, SecondsToTarget, BytesToTarget);
    if (rows_ > 0) Q_EMIT dataChanged(index(0, SecondsToTarget), index(rows_ - 1, BytesToTarget));
}

void ComparisonModel::themeChanged() {
    if (rows_ > 0) Q_EMIT dataChanged(index(0, Name), index(rows_ - 1, Name));
}

const KeptRuns::Entry* ComparisonModel::entryAt(int row) const {
    const auto place = static_cast<std::size_t>(row);
    return row >= 0 && place < kept_.entries().size() ? &kept_.entries()[place] : nullptr;
}

const KeptRuns::Group* ComparisonModel::groupAt(int row) const {
    const auto place = static_cast<std::size_t>(row) - kept_.entries().size();
    return row >= static_cast<int>(kept_.entries().size()) && place < kept_.groups().size()
               ? &kept_.groups()[place]
               : nullptr;
}

std::optional<int> ComparisonModel::idOf(int row) const {
    const auto* entry = entryAt(row);
    return entry ? std::optional(entry->id) : std::nullopt;
}

int ComparisonModel::rowCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : rows_;
}

int ComparisonModel::columnCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : kColumns;
}

std::optional<double> ComparisonModel::figure(const KeptRun& run, int column) const {
    if (const auto metric = metricInColumn(column)) return run.metrics[*metric];
    if (column == Workers) return static_cast<double>(run.spec.workers);
    const auto reached = isToTarget(column) && target_ && run.metrics.mainScore() == mainScore()
                             ? run.reached(*target_)
                             : std::nullopt;
    if (!reached) return {};
    return column == SecondsToTarget ? reached->seconds
           : column == StepsToTarget ? reached->step
                                     : reached->bytes;
}

QString ComparisonModel::textOf(const KeptRun& run, int column) const {
    if (column == Status) return run.status;
    if (column == Algorithm) return run.algorithm;
    if (column == Place) return isOutside(run.spec) ? kNoFigure : QString::fromStdString(placeName(run.spec));
    const auto value = figure(run, column);
    if (!value)
        return isToTarget(column) && target_ && !run.scores().empty() &&
                       run.metrics.mainScore() == mainScore()
                   ? tr("never")
                   : kNoFigure;
    const auto metric = metricInColumn(column);
    QString text = metric ? run.textOf(*metric) : figureText(column, *value);
    if (!clientsOf(run.spec)) return text;
    if (metric == Metric::StepSeconds) return tr("%1 per round").arg(text);
    const bool countsRounds = metric == Metric::Steps || column == StepsToTarget;
    return countsRounds ? countedText(std::llround(*value), tr("1 round"), tr("%1 rounds")) : text;
}

bool ComparisonModel::applies(int column) const {
    const auto metric = metricInColumn(column);
    return std::ranges::any_of(kept_.entries(), [&](const KeptRuns::Entry& entry) {
        const KeptRun& run = *entry.run;
        if (column == Status) return run.status != tr("finished");
        if (column == Algorithm) return run.algorithm != kept_.entries().front().run->algorithm;
        if (column == Place)
            return isSlowed(run.spec) || textOf(run, Place) != textOf(*kept_.entries().front().run, Place);
        if (metric == Metric::Traffic && serves(run.spec)) return false;
        // It stands in for the bubble, which older comparison files lack.
        if (metric == Metric::LongestStageIdle && run.metrics[Metric::Bubble]) return false;
        return metric == Metric::ClientEnergy ? figure(run, column) > 0 : figure(run, column).has_value();
    });
}

bool ComparisonModel::isSameInAll(int column) const {
    const auto& entries = kept_.entries();
    return entries.size() > 1 && std::ranges::all_of(entries, [&](const KeptRuns::Entry& entry) {
               return textOf(*entry.run, column) == textOf(*entries.front().run, column);
           });
}

QString ComparisonModel::textOf(const KeptRuns::Group& group, int column) const {
    const KeptRun& first = *kept_.entries()[group.members.front()].run;
    if (column == Status) return {};
    if (column == Place || column == Workers || column == Algorithm) return textOf(first, column);
    std::vector<double> known;
    for (const std::size_t member : group.members)
        if (const auto value = figure(*kept_.entries()[member].run, column); value && std::isfinite(*value))
            known.push_back(*value);
    // Only if all have reached it: a mean of the successful ones would look too good.
    if (known.size() < group.members.size())
        return known.empty() ? kNoFigure : tr("%1 of %2").arg(known.size()).arg(group.members.size());
    return spreadText(column, MeanAndDeviation::of(known));
}

QVariant ComparisonModel::data(const QModelIndex& index, int role) const {
    const auto* entry = entryAt(index.row());
    const auto* group = groupAt(index.row());
    if (!entry && !group) return {};
    const int column = index.column();
    if (role == Qt::TextAlignmentRole) {
        const bool figures = column >= Workers && column < Status;
        return QVariant(Qt::AlignVCenter | (figures ? Qt::AlignRight : Qt::AlignLeft));
    }
    const bool isOnScreen = entry && kept_.isOnScreen(*entry);
    if (role == Qt::FontRole && (group || (isOnScreen && column == Name))) {
        QFont font = bodyFont(theme());
        font.setItalic(group != nullptr);
        font.setBold(isOnScreen);
        return font;
    }
    if (column != Name) {
        if (role != Qt::DisplayRole && role != Qt::ToolTipRole) return {};
        return entry ? textOf(*entry->run, column) : textOf(*group, column);
    }
    const KeptRuns::Entry& shown = entry ? *entry : kept_.entries()[group->members.front()];
    const RunStyle style = RunStyle::of(shown.slot, theme());
    switch (role) {
        case Qt::DisplayRole:
        case Qt::EditRole:
            return entry ? entry->name : group->name;
        case Qt::ToolTipRole:
            return entry ? tipOfRun(*entry)
                         : tr("%1\nTick it to plot the mean and standard deviation of these runs instead of "
                              "separate curves.")
                               .arg(group->name);
        case Qt::CheckStateRole:
            if (!ticks_) return {};
            return (entry ? entry->shown : group->asOne) ? Qt::Checked : Qt::Unchecked;
        case Qt::DecorationRole:
            return (isOnScreen ? style.onScreen(theme()) : style).swatch(theme(), 2, group != nullptr);
        default:
            return {};
    }
}

bool ComparisonModel::setData(const QModelIndex& index, const QVariant& value, int role) {
    if (index.column() != Name) return false;
    const auto* entry = entryAt(index.row());
    const auto* group = groupAt(index.row());
    if (role == Qt::CheckStateRole) {
        const bool on = value.toInt() == Qt::Checked;
        if (entry) kept_.setShown(entry->id, on);
        if (group) kept_.setAsOne(std::string(group->key), on);
        return entry || group;
    }
    if (role != Qt::EditRole || !entry) return false;
    kept_.rename(entry->id, value.toString());
    return true;
}

QVariant ComparisonModel::headerData(int section, Qt::Orientation orientation, int role) const {
    if (orientation != Qt::Horizontal) return role == Qt::DisplayRole ? QVariant(section + 1) : QVariant();
    if (role == Qt::TextAlignmentRole)
        return QVariant(Qt::AlignVCenter |
                        (section >= Workers && section < Status ? Qt::AlignRight : Qt::AlignLeft));
    const auto metric = metricInColumn(section);
    if (metric && role == Qt::ToolTipRole) return metricHelp(*metric);
    if (role != Qt::DisplayRole) return {};
    if (metric) return metricLabel(*metric);
    const QString target = mainScore() == Metric::TestR2
                               ? QString::fromStdString(targetTitle(mainScore(), target_.value_or(0)))
                               : QString::number(target_.value_or(0) * 100, 'g', 4) + QStringLiteral("%");
    switch (section) {
        case Name:
            return tr("Run");
        case Place:
            return tr("Ran on");
        case Workers:
            return tr("Workers");
        case SecondsToTarget:
            return tr("Time to %1").arg(target);
        case StepsToTarget:
            return tr("Steps to %1").arg(target);
        case BytesToTarget:
            return tr("Bytes to %1").arg(target);
        case Status:
            return tr("Status");
        case Algorithm:
            return tr("Algorithm");
        default:
            return {};
    }
}

Qt::ItemFlags ComparisonModel::flags(const QModelIndex& index) const {
    Qt::ItemFlags flags = Qt::ItemIsEnabled | Qt::ItemIsSelectable | Qt::ItemNeverHasChildren;
    if (index.column() != Name) return flags;
    flags |= Qt::ItemIsUserCheckable;
    return entryAt(index.row()) ? flags | Qt::ItemIsEditable : flags;
}

}  // namespace rondo::ui
