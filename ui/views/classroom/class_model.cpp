#include "ui/views/classroom/class_model.h"

#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

namespace {

QVariant alignmentOf(int column) {
    const bool figure = column >= ClassModel::RankColumn && column <= ClassModel::Clock;
    return QVariant((figure ? Qt::AlignRight : Qt::AlignLeft) | Qt::AlignVCenter);
}

}  // namespace

ClassModel::ClassModel(RoomKeeper& keeper, QObject* parent) : Themed(parent), keeper_(keeper) {
    RoomStore& store = keeper_.store();
    rows_ = static_cast<int>(store.members().size());
    connect(&store, &RoomStore::memberAdded, this, [this](int row) {
        beginInsertRows({}, row, row);
        ++rows_;
        endInsertRows();
    });
    connect(&store, &RoomStore::memberChanged, this,
            [this](int row) { Q_EMIT dataChanged(index(row, 0), index(row, kColumns - 1)); });
    connect(&store, &RoomStore::memberRemoved, this, [this](int row) {
        beginRemoveRows({}, row, row);
        --rows_;
        endRemoveRows();
    });
    connect(&store, &RoomStore::membersReset, this, [this] {
        beginResetModel();
        rows_ = static_cast<int>(keeper_.store().members().size());
        endResetModel();
    });
}

void ClassModel::themeChanged() {
    if (rows_ > 0) Q_EMIT dataChanged(index(0, 0), index(rows_ - 1, kColumns - 1));
}

int ClassModel::rowCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : rows_;
}

int ClassModel::columnCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : kColumns;
}

QString ClassModel::textOf(const RoomStore::Member& member, int column) const {
    const MemberChanged& known = member.known;
    switch (column) {
        case Name:
            return QString::fromStdString(known.name);
        case State:
            return stateWords(member);
        case RankColumn:
            return known.rank.value >= 0 ? QString::number(known.rank.value) : QStringLiteral("–");
        case Cores:
            return known.cores > 0 ? QString::number(known.cores) : QStringLiteral("–");
        case Speed:
            return speedWords(known);
        case Bandwidth:
            return member.bandwidth.isEmpty() ? QStringLiteral("–") : member.bandwidth;
        case RoundTrip:
            return roundTripWords(known);
        case Clock:
            return clockWords(known);
        case Address:
            return QString::fromStdString(known.address);
        case Detail:
            if (const QStringList& peers = member.relayedTo;
                member.present() && known.detail.empty() && !peers.isEmpty())
                return peers.size() == 1 ? tr("relayed to %1").arg(peers.first())
                                         : tr("relayed to %1 peers").arg(peers.size());
            return member.awaited ? tr("the host restarted; this machine will reconnect automatically")
                                  : QString::fromStdString(known.detail);
        default:
            return {};
    }
}

QVariant ClassModel::data(const QModelIndex& index, int role) const {
    const auto& members = keeper_.store().members();
    const auto row = static_cast<std::size_t>(index.row());
    // A view may ask for a row while the store is still emitting its signals.
    if (!index.isValid() || row >= members.size()) return {};
    const RoomStore::Member& member = members[row];
    switch (role) {
        case Qt::DisplayRole:
        case Qt::EditRole:
        case Qt::ToolTipRole:
            return textOf(member, index.column());
        case Qt::TextAlignmentRole:
            return alignmentOf(index.column());
        case Qt::ForegroundRole:
            if (member.present()) return {};
            return !member.awaited && member.known.state == MemberChanged::State::Lost &&
                           index.column() == State
                       ? theme().fault
                       : theme().mutedText;
        default:
            return {};
    }
}

bool ClassModel::setData(const QModelIndex& index, const QVariant& value, int role) {
    if (role != Qt::EditRole || index.column() != Name) return false;
    const QString name = value.toString().trimmed();
    if (name.isEmpty() ||
        name == textOf(keeper_.store().members().at(static_cast<std::size_t>(index.row())), Name))
        return false;
    keeper_.rename(index.row(), name);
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
            case Clock:
                return tr(
                    "The offset of the machine's clock from the host's, and its uncertainty. All times are "
                    "shown on the host's clock.");
            case Address:
                return tr("As seen from this computer");
            default:
                return {};
        }
    }
    if (role != Qt::DisplayRole) return {};
    switch (section) {
        case Name:
            return tr("Name");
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
        case Clock:
            return tr("Clock offset");
        case Address:
            return tr("Address");
        case Detail:
            return tr("Details");
        default:
            return {};
    }
}

Qt::ItemFlags ClassModel::flags(const QModelIndex& index) const {
    const auto& members = keeper_.store().members();
    const auto row = static_cast<std::size_t>(index.row());
    const bool named =
        index.isValid() && index.column() == Name && row < members.size() && !members[row].awaited;
    return QAbstractTableModel::flags(index) | (named ? Qt::ItemIsEditable : Qt::NoItemFlags);
}

}  // namespace rondo::ui
