#pragma once

#include <QAbstractTableModel>
#include <array>

#include "ui/kit/themed.h"
#include "ui/views/classroom/machine_rows.h"
#include "ui/views/classroom/room_keeper.h"

namespace rondo::ui {

/// The machines of the class as a table. An edited name is sent to the room, which answers with the name it
/// accepted.
class ClassModel final : public Themed<QAbstractTableModel> {
    Q_OBJECT
  public:
    enum Column { Name, State, RankColumn, Bandwidth, Speed, RoundTrip, Cores, Gpu, Address, Path, kColumns };
    explicit ClassModel(RoomKeeper& keeper, QObject* parent = nullptr);

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    bool setData(const QModelIndex& index, const QVariant& value, int role) override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    Qt::ItemFlags flags(const QModelIndex& index) const override;

    /// True if a worker of that machine is connected. Otherwise it has no metrics.
    bool isConnected(int row) const { return rowAt(row).connected; }
    /// True if a connected machine offers a GPU.
    bool hasGpus() const;
    /// The machine if it was started over SSH and has failed or ended.
    std::optional<ListedHost> retriable(int row) const;
    /// Disconnects the machine's workers, and forgets it. Returns the machine if it was started over SSH.
    std::optional<ListedHost> remove(int row);

  private:
    struct Row {
        QString key;
        std::array<QString, kColumns> texts;
        MachineRow::Stage stage{};
        std::optional<RoomStore::Listed> listed;
        std::vector<int> members;  ///< indices in the store
        bool connected = false, canRename = false;
    };
    void themeChanged() override;
    void refresh();
    Row rowOf(const MachineRow& machine) const;
    const Row& rowAt(int row) const { return rows_.at(static_cast<std::size_t>(row)); }
    QVariant colourOf(const Row& row, int column) const;
    QString tipOf(const Row& row, int column) const;

    RoomKeeper& keeper_;
    std::vector<Row> rows_;
};

}  // namespace rondo::ui
