#include "ui/pages/runs/run_list_model.h"

#include <algorithm>
#include <numeric>

#include "engine/events/recording.h"
#include "engine/settings/setting_words.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/themed.h"
#include "ui/run/sources/recordings.h"

namespace rondo::ui {

namespace {
const QString kNotInFile = QStringLiteral("–");

int runAlignment(int column) {
    const bool figure =
        column == RunListModel::Accuracy || column == RunListModel::TestLoss || column == RunListModel::Size;
    return int((figure ? Qt::AlignRight : Qt::AlignLeft) | Qt::AlignVCenter);
}
}  // namespace

void RunListModel::show(const QStringList& files, QHash<qint64, ExperimentLabel> experiments) {
    if (!connected_) {
        connected_ = true;
        connect(&reader_, &RunReader::found, this, [this](const auto& runs) { take(*runs); });
        connect(&reader_, &RunReader::finished, this, &RunListModel::read);
    }
    std::vector<RecordedRun> now;
    QHash<QString, std::size_t> rows;
    for (const QString& file : files) {
        RecordedRun run{QFileInfo(file)};
        const RecordedRun* known = find(run.file);
        if (known && known->read && known->sameFile(run)) run = *known;
        rows.insert(run.file, now.size());
        now.push_back(std::move(run));
    }
    beginResetModel();
    runs_ = std::move(now);
    rows_ = std::move(rows);
    experimentNames_ = std::move(experiments);
    setExperiments(groupedRuns());
    endResetModel();
    reader_.read(runs_);
}

void RunListModel::setLive(const QString& file) {
    if (live_ == file) return;
    live_ = file;
    if (!runs_.empty()) Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, kColumns - 1));
}

const RecordedRun* RunListModel::find(const QString& file) const {
    const auto row = rows_.constFind(file);
    return row == rows_.cend() ? nullptr : &runs_[*row];
}

bool RunListModel::isLive(const RecordedRun& run) const {
    return run.file == live_ || (!run.over && !run.end && isBeingRecorded(run.file.toStdString()));
}

void RunListModel::take(const std::vector<RecordedRun>& some) {
    for (const RecordedRun& run : some)
        if (const auto row = rows_.constFind(run.file); row != rows_.cend()) runs_[*row] = run;
    if (some.empty() || runs_.empty()) return;
    std::vector<Experiment> experiments = groupedRuns();
    const int added = static_cast<int>(std::ssize(experiments) - std::ssize(experiments_));
    if (added > 0) beginInsertRows({}, rowCount(), rowCount() + added - 1);
    if (added >= 0) setExperiments(std::move(experiments));
    if (added > 0) endInsertRows();
    Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, kColumns - 1));
    if (!experiments_.empty()) Q_EMIT regrouped();
}

std::vector<RunListModel::Experiment> RunListModel::groupedRuns() const {
    std::vector<Experiment> all;
    QHash<QString, std::size_t> places;
    for (std::size_t row = 0; row < runs_.size(); ++row) {
        const auto [name, key] = experimentNames_.value(runs_[row].begun);
        if (name.isEmpty()) continue;
        const QString identity = key.isEmpty() ? name : key;
        if (!places.contains(identity)) {
            places.insert(identity, all.size());
            all.push_back({name, identity, {}});
        }
        all[places[identity]].runs.push_back(row);
    }
    std::erase_if(all, [](const Experiment& experiment) { return experiment.runs.size() < 2; });
    return all;
}

void RunListModel::setExperiments(std::vector<Experiment> experiments) {
    experiments_ = std::move(experiments);
    headings_.resize(runs_.size() + experiments_.size());
    std::iota(headings_.begin(), headings_.end(), 0);
    for (std::size_t i = 0; i < experiments_.size(); ++i)
        for (const std::size_t run : experiments_[i].runs)
            headings_[run] = static_cast<int>(runs_.size() + i);
}

const RunListModel::Experiment* RunListModel::experimentAt(int row) const {
    return row < std::ssize(runs_) ? nullptr : &experiments_[static_cast<std::size_t>(row) - runs_.size()];
}

int RunListModel::headingOf(int row) const {
    return headings_[static_cast<std::size_t>(row)];
}

bool RunListModel::isExpanded(const Experiment& experiment) const {
    return expanded_.value(experiment.identity, &experiment == &experiments_.front());
}

void RunListModel::toggle(int row) {
    const Experiment* experiment = experimentAt(row);
    if (!experiment) return;
    expanded_.insert(experiment->identity, !isExpanded(*experiment));
    Q_EMIT regrouped();
}

QStringList RunListModel::filesAt(int row) const {
    const Experiment* experiment = experimentAt(row);
    if (!experiment) return {runs_[static_cast<std::size_t>(row)].file};
    QStringList files;
    for (const std::size_t run : experiment->runs) files << runs_[run].file;
    return files;
}

/// An experiment has the date of its newest run, and is sorted like that run.
QVariant RunListModel::dataOf(const Experiment& experiment, int column, int role) const {
    qint64 bytes = 0;
    if (column == Size)
        for (const std::size_t run : experiment.runs) bytes += runs_[run].bytes;
    if (role == Qt::TextAlignmentRole) return runAlignment(column);
    if (role == kSortRole && column == Name) return experiment.name;
    if (role == kSortRole && column == Size) return bytes;
    if (role == kSortRole) return data(index(static_cast<int>(experiment.runs.front()), column), role);
    if (role == Qt::ToolTipRole) return tr("Click to show or hide the runs of this experiment");
    if (role != Qt::DisplayRole) return {};
    if (column == Name) return experiment.name;
    if (column == Date) return textOf(experiment.runs.front(), Date);
    if (column == End) return tr("%1 runs").arg(experiment.runs.size());
    return column == Size ? bytesText(static_cast<double>(bytes)) : QString();
}

QString RunListModel::nameOf(const RecordedRun& run) const {
    const QString name = RecordingsFolder::nameOf(run.file, run.name);
    return name.isEmpty() ? tr("Run") : name;
}

/// From the run before, in words.
QString RunListModel::differenceOf(std::size_t row) const {
    const RecordedRun& run = runs_[row];
    return run.read && run.difference.isEmpty() ? kNotInFile : run.difference;
}

QString RunListModel::textOf(std::size_t row, int column) const {
    const RecordedRun& run = runs_[row];
    switch (column) {
        case Name:
            return nameOf(run);
        case Date:
            return run.when().toString(QStringLiteral("yyyy-MM-dd HH:mm"));
        case Place:
            if (!run.spec) return run.read ? kNotInFile : QString();
            return isOutside(*run.spec) ? kNotInFile : QString::fromStdString(placeName(*run.spec));
        case Changed:
            return differenceOf(row);
        case Accuracy:
            if (run.latencyMs) return tr("p95 %1").arg(millisecondsText(*run.latencyMs));
            if (run.r2) return tr("R² %1").arg(metricText(Metric::TestR2, *run.r2));
            return run.accuracy ? percentText(*run.accuracy) : run.read ? kNotInFile : QString();
        case TestLoss:
            if (run.testLoss) return metricText(Metric::TestLoss, *run.testLoss);
            return run.read ? kNotInFile : QString();
        case End:
            if (isLive(run)) return tr("running");
            if (!run.read) return {};
            if (!run.problem.isEmpty()) return tr("unreadable");
            return !run.end                        ? tr("interrupted")
                   : *run.end == RunState::Failed  ? tr("failed")
                   : *run.end == RunState::Stopped ? tr("stopped")
                                                   : tr("finished");
        default:
            return bytesText(static_cast<double>(run.bytes));
    }
}

int RunListModel::rowCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : static_cast<int>(headings_.size());
}

int RunListModel::columnCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : kColumns;
}

QVariant RunListModel::data(const QModelIndex& index, int role) const {
    if (!index.isValid()) return {};
    if (const Experiment* experiment = experimentAt(index.row()))
        return dataOf(*experiment, index.column(), role);
    const auto row = static_cast<std::size_t>(index.row());
    const RecordedRun& run = runs_[row];
    switch (role) {
        case Qt::DisplayRole:
        case Qt::EditRole:
            return textOf(row, index.column());
        case Qt::ToolTipRole:
            if (!run.problem.isEmpty()) return run.problem;
            return index.column() == Changed ? differenceOf(row) + QStringLiteral("\n") + run.algorithm
                                             : run.file;
        case Qt::TextAlignmentRole:
            return runAlignment(index.column());
        case kFileRole:
            return run.file;
        case kSearchRole:
            return QStringList{
                nameOf(run),   run.name,         textOf(row, Date),  differenceOf(row),
                run.algorithm, textOf(row, End), textOf(row, Place), experimentNames_.value(run.begun).name}
                .join('\n');
        case kSortRole:
            if (index.column() == Date) return run.begun > 0 ? run.begun : run.written;
            if (index.column() == Accuracy) return run.accuracy.value_or(run.r2.value_or(-1));
            if (index.column() == TestLoss) return run.testLoss.value_or(-1);
            if (index.column() == Size) return run.bytes;
            return textOf(row, index.column());
        default:
            return {};
    }
}

bool RunListModel::setData(const QModelIndex& index, const QVariant& value, int role) {
    if (!index.isValid() || role != Qt::EditRole || index.column() != Name || experimentAt(index.row()))
        return false;
    RecordedRun& run = runs_[static_cast<std::size_t>(index.row())];
    const QString name = value.toString().simplified();
    if (name.isEmpty() || name == nameOf(run)) return false;
    const QString from = run.file;
    const auto to = RecordingsFolder::rename(from, name);
    if (!to) {
        Q_EMIT failed(QString::fromStdString(to.error()));
        return false;
    }
    run.file = *to;
    rows_.insert(*to, rows_.take(from));
    Q_EMIT dataChanged(index, index);
    Q_EMIT renamed(from, *to);
    return true;
}

QVariant RunListModel::headerData(int section, Qt::Orientation orientation, int role) const {
    if (orientation != Qt::Horizontal) return {};
    const bool hasR2 = section == Accuracy &&
                       std::ranges::any_of(runs_, [](const RecordedRun& run) { return run.r2.has_value(); });
    const QString names[] = {
        tr("Name"),      tr("Started"), tr("Ran on"), tr("Changes"), hasR2 ? tr("Score") : tr("Accuracy"),
        tr("Test loss"), tr("Status"),  tr("Size")};
    if (role == Qt::DisplayRole) return names[section];
    if (role == Qt::ToolTipRole && section == Changed) return tr("What differs from the previous run");
    if (role == Qt::TextAlignmentRole) return runAlignment(section);
    return {};
}

Qt::ItemFlags RunListModel::flags(const QModelIndex& index) const {
    Qt::ItemFlags flags = QAbstractTableModel::flags(index);
    if (!index.isValid() || index.column() != Name || experimentAt(index.row())) return flags;
    // What is found in a file goes to the row with its name, so that must not change before.
    const RecordedRun& run = runs_[static_cast<std::size_t>(index.row())];
    if (run.read && !isLive(run)) flags |= Qt::ItemIsEditable;
    return flags;
}

RunFilter::RunFilter(RunListModel& runs, QWidget& view)
    : QSortFilterProxyModel(&view), runs_(runs), view_(view) {
    setSourceModel(&runs);
    connect(&runs, &RunListModel::regrouped, this, &RunFilter::invalidate);
    setSortRole(RunListModel::kSortRole);
    setSortCaseSensitivity(Qt::CaseInsensitive);
    setSortLocaleAware(true);
}

void RunFilter::search(const QString& text) {
    words_ = text.split(' ', Qt::SkipEmptyParts);
    invalidate();
}

QVariant RunFilter::data(const QModelIndex& index, int role) const {
    const int row = mapToSource(index).row();
    const RunListModel::Experiment* experiment = index.isValid() ? runs_.experimentAt(row) : nullptr;
    const Theme& theme = themeOf(view_);
    if (experiment && role == Qt::FontRole && index.column() == RunListModel::Name)
        return fontOf(theme, TextStyle::Title);
    if (role != Qt::DecorationRole || index.column() != RunListModel::Name || !words_.isEmpty())
        return QSortFilterProxyModel::data(index, role);
    if (experiment)
        return icon(QLatin1String(runs_.isExpanded(*experiment) ? "down" : "right"), theme.mutedText);
    if (runs_.headingOf(row) == row) return {};
    QPixmap indent(2 * theme.fontPixels, 1);
    indent.fill(Qt::transparent);
    return indent;
}

bool RunFilter::lessThan(const QModelIndex& left, const QModelIndex& right) const {
    const int leftHeading = runs_.headingOf(left.row()), rightHeading = runs_.headingOf(right.row());
    if (!words_.isEmpty()) return QSortFilterProxyModel::lessThan(left, right);
    if (leftHeading != rightHeading) {
        const QModelIndex a = left.siblingAtRow(leftHeading), b = right.siblingAtRow(rightHeading);
        if (QSortFilterProxyModel::lessThan(a, b)) return true;
        // Experiments that tie must not mix their runs.
        const bool areRuns = !runs_.experimentAt(leftHeading) && !runs_.experimentAt(rightHeading);
        return !areRuns && !QSortFilterProxyModel::lessThan(b, a) && leftHeading < rightHeading;
    }
    if (left.row() != leftHeading && right.row() != rightHeading)
        return QSortFilterProxyModel::lessThan(left, right);
    return left != right && (left.row() == leftHeading) == (sortOrder() == Qt::AscendingOrder);
}

bool RunFilter::filterAcceptsRow(int row, const QModelIndex& parent) const {
    if (runs_.experimentAt(row)) return words_.isEmpty();
    if (words_.isEmpty()) {
        const RunListModel::Experiment* experiment = runs_.experimentAt(runs_.headingOf(row));
        return !experiment || runs_.isExpanded(*experiment);
    }
    const QString text = sourceModel()->index(row, 0, parent).data(RunListModel::kSearchRole).toString();
    return std::all_of(words_.begin(), words_.end(),
                       [&](const QString& word) { return text.contains(word, Qt::CaseInsensitive); });
}

}  // namespace rondo::ui
