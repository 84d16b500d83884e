#include "ui/views/classroom/class_model.h"

#include <QSet>
#include <algorithm>

#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

namespace {

QVariant alignmentOf(int column) {
    const bool figure = column >= ClassModel::RankColumn && column < ClassModel::Gpu;
    return QVariant((figure ? Qt::AlignRight : Qt::AlignLeft) | Qt::AlignVCenter);
}

}  // namespace

ClassModel::ClassModel(RoomKeeper& keeper, QObject* parent) : Themed(parent), keeper_(keeper) {
    connect(&keeper_.store(), &RoomStore::changed, this, &ClassModel::refresh);
    refresh();
}

void ClassModel::themeChanged() {
    if (!rows_.empty()) Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, kColumns - 1));
}

int ClassModel::rowCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : static_cast<int>(rows_.size());
}

int ClassModel::columnCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : kColumns;
}

ClassModel::Row ClassModel::rowOf(const MachineRow& machine) const {
    Row row{.key = machine.key(), .stage = machine.stage(), .connected = machine.present() > 0};
    if (machine.listed) row.listed = *machine.listed;
    QStringList ranks;
    for (const RoomStore::Member* worker : machine.workers) {
        row.members.push_back(static_cast<int>(worker - keeper_.store().members().data()));
        if (worker->known.rank.value >= 0) ranks << QString::number(worker->known.rank.value);
    }
    row.texts[Name] = machine.name();
    row.texts[State] = machine.stateText();
    if (!row.connected) {
        if (row.listed && row.listed->status.isOver())
            row.texts[Path] = row.listed->status.awaitsUser ? tr("Log in…") : tr("Try now");
        return row;
    }
    const RoomStore::Member& first = *machine.workers.front();
    row.canRename = !row.listed || row.listed->host.workers == 1;
    row.texts[RankColumn] = ranks.join(QLatin1String(", "));
    row.texts[Bandwidth] = first.bandwidth;
    row.texts[Speed] = speedWords(first.known);
    row.texts[RoundTrip] = roundTripWords(first.known);
    if (first.known.cores > 0) row.texts[Cores] = QString::number(first.known.cores);
    row.texts[Gpu] = first.gpu;
    row.texts[Address] = QString::fromStdString(first.known.address);
    row.texts[Path] = machine.pathText();
    std::ranges::replace(row.texts, QString(), QStringLiteral("–"));
    return row;
}

/// Changes rows in place, so that the selection and an open editor stay.
void ClassModel::refresh() {
    std::vector<Row> next;
    QSet<QString> keys;
    for (const MachineRow& machine : machineRows(keeper_.store()))
        keys << next.emplace_back(rowOf(machine)).key;
    const auto removeAt = [this](int row) {
        beginRemoveRows({}, row, row);
        rows_.erase(rows_.begin() + row);
        endRemoveRows();
    };
    int at = 0;
    for (const Row& row : next) {
        while (at < rowCount() && !keys.contains(rowAt(at).key)) removeAt(at);
        keys.remove(row.key);  // if it has moved up, its old row goes
        if (at == rowCount() || rowAt(at).key != row.key) {
            beginInsertRows({}, at, at);
            rows_.insert(rows_.begin() + at, row);
            endInsertRows();
        }
        const Row before = std::exchange(rows_[static_cast<std::size_t>(at)], row);
        if (before.texts[Name] != row.texts[Name] || before.connected != row.connected)
            Q_EMIT dataChanged(index(at, Name), index(at, Name));
        if (before.texts != row.texts) Q_EMIT dataChanged(index(at, State), index(at, kColumns - 1));
        ++at;
    }
    while (rowCount() > at) removeAt(rowCount() - 1);
}

bool ClassModel::hasGpus() const {
    return std::ranges::any_of(keeper_.store().members(), [](const RoomStore::Member& member) {
        return member.present() && !member.gpu.isEmpty();
    });
}

std::optional<ListedHost> ClassModel::retriable(int row) const {
    const Row& machine = rowAt(row);
    if (machine.connected || !machine.listed || !machine.listed->status.isOver()) return std::nullopt;
    return machine.listed->host;
}

std::optional<ListedHost> ClassModel::remove(int row) {
    Row machine = rowAt(row);
    std::ranges::sort(machine.members, std::greater());  // forgetting a member moves the later ones
    for (const int member : machine.members) keeper_.remove(member, tr("removed by the host"));
    if (!machine.listed) return std::nullopt;
    std::vector<RoomStore::Listed> others = keeper_.store().listed();
    std::erase_if(others, [&](const RoomStore::Listed& other) { return other.host == machine.listed->host; });
    keeper_.store().setListed(std::move(others));
    return machine.listed->host;
}

QVariant ClassModel::colourOf(const Row& row, int column) const {
    if (row.connected) return {};
    if (column == Path) return theme().accent;
    const bool hasTrouble =
        row.stage == MachineRow::Stage::Failed || row.stage == MachineRow::Stage::Reconnecting;
    return column == State && hasTrouble ? theme().fault : theme().mutedText;
}

/// The name's tool tip has the columns for which there may be no room.
QString ClassModel::tipOf(const Row& row, int column) const {
    if (column == State) return {};
    QStringList lines{row.texts[static_cast<std::size_t>(column)]};
    if (column != Name) return lines.first();
    for (int other = RankColumn; row.connected && other < kColumns; ++other)
        if (other != Gpu || hasGpus())
            lines << tr("%1: %2").arg(headerData(other, Qt::Horizontal, Qt::DisplayRole).toString(),
                                      row.texts[static_cast<std::size_t>(other)]);
    if (row.listed && row.listed->status.kind == LaunchStatus::Kind::Ready)
        lines << tr("Started as %1 %2")
                     .arg(QString::fromStdString(row.listed->host.label()),
                          QString::fromStdString(row.listed->status.text))
                     .trimmed();
    return lines.join(QLatin1Char('\n'));
}

QVariant ClassModel::data(const QModelIndex& index, int role) const {
    if (!index.isValid()) return {};
    const Row& row = rowAt(index.row());
    switch (role) {
        case Qt::DisplayRole:
        case Qt::EditRole:
            return row.texts[static_cast<std::size_t>(index.column())];
        case Qt::ToolTipRole:
            return tipOf(row, index.column());
        case Qt::TextAlignmentRole:
            return alignmentOf(index.column());
        case Qt::ForegroundRole:
            return colourOf(row, index.column());
        default:
            return {};
    }
}

bool ClassModel::setData(const QModelIndex& index, const QVariant& value, int role) {
    if (role != Qt::EditRole || !(flags(index) & Qt::ItemIsEditable)) return false;
    const QString name = value.toString().trimmed();
    if (name.isEmpty() || name == rowAt(index.row()).texts[Name]) return false;
    keeper_.rename(rowAt(index.row()).members.front(), name);
    return true;
}

QVariant ClassModel::headerData(int section, Qt::Orientation orientation, int role) const {
    if (orientation != Qt::Horizontal) return {};
    if (role == Qt::TextAlignmentRole) return alignmentOf(section);
    if (role == Qt::ToolTipRole) {
        switch (section) {
            case RankColumn:
                return tr("The machine's rank in the current run");
            case Speed:
                return tr("Matrix multiplication speed of one core, measured when the machine joined");
            case Bandwidth:
                return tr("The slower direction of the machine's link, measured at the start of each run");
            case RoundTrip:
                return tr("The shortest recent round-trip time to the machine");
            case Gpu:
                return tr("The GPU that the machine offers for training");
            case Address:
                return tr("As seen from this computer, or the machine's own if it uses an SSH tunnel");
            case Path:
                return tr(
                    "Whether its messages to other workers go directly, or are relayed by this computer");
            default:
                return {};
        }
    }
    if (role != Qt::DisplayRole) return {};
    switch (section) {
        case Name:
            return tr("Machine");
        case State:
            return tr("State");
        case RankColumn:
            return tr("Rank");
        case Cores:
            return tr("Cores");
        case Speed:
            return tr("Speed per core");
        case Bandwidth:
            return tr("Bandwidth");
        case RoundTrip:
            return tr("Round trip");
        case Gpu:
            return tr("GPU");
        case Address:
            return tr("Address");
        case Path:
            return tr("Path");
        default:
            return {};
    }
}

Qt::ItemFlags ClassModel::flags(const QModelIndex& index) const {
    const bool named = index.isValid() && index.column() == Name && rowAt(index.row()).canRename;
    return QAbstractTableModel::flags(index) | (named ? Qt::ItemIsEditable : Qt::NoItemFlags);
}

}  // namespace rondo::ui
