#pragma once

#include <QAbstractTableModel>

#include "ui/kit/themed.h"
#include "ui/views/classroom/room_keeper.h"

namespace rondo::ui {

/// The machines of the class as a table. An edited name is sent to the room, which answers with the name it
/// accepted.
class ClassModel final : public Themed<QAbstractTableModel> {
    Q_OBJECT
  public:
    /// The most important columns come first, because the last ones may have to be scrolled to.
    enum Column {
        Name,
        State,
        Detail,
        RankColumn,
        Cores,
        Speed,
        Bandwidth,
        RoundTrip,
        Clock,
        Address,
        kColumns
    };
    explicit ClassModel(RoomKeeper& keeper, QObject* parent = nullptr);

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    bool setData(const QModelIndex& index, const QVariant& value, int role) override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    Qt::ItemFlags flags(const QModelIndex& index) const override;

  private:
    void themeChanged() override;
    QString textOf(const RoomStore::Member& member, int column) const;

    RoomKeeper& keeper_;
    int rows_ = 0;  ///< the number that the views know of
};

}  // namespace rondo::ui
