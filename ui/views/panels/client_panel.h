#pragma once

#include <QAbstractTableModel>

#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/panels/run_panel.h"

class QBoxLayout;
class QLabel;
class QPushButton;
class QTableView;

namespace rondo::ui {

/// The clients of a run as a table, in order of their numbers. Those with a mark on the map have it here,
/// too.
class ClientModel final : public Themed<QAbstractTableModel> {
    Q_OBJECT
  public:
    enum Column { Number, Device, Samples, Rounds, Latest, Update, Cosine, Sent, Energy, kColumns };
    ClientModel(const RunStore& store, const Focus& focus, QObject* parent = nullptr);
    /// To be called after a change of the store.
    void refresh();

    int rowCount(const QModelIndex& parent = {}) const override { return parent.isValid() ? 0 : rows_; }
    int columnCount(const QModelIndex& parent = {}) const override { return parent.isValid() ? 0 : kColumns; }
    QVariant data(const QModelIndex& index, int role) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

  private:
    void themeChanged() override;
    QString textOf(int client, int column) const;
    QVariant markOf(int client) const;

    const RunStore& store_;
    const Focus& focus_;
    int rows_ = 0;  ///< that were announced to the views
};

class ClientBars;
class ClientMap;

/// The clients of a federated run: their samples, the rounds that selected them, and what became of their
/// updates. Thread: GUI only.
class ClientPanel final : public RunPanel {
    Q_OBJECT
  public:
    ClientPanel(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) { return traitsOf(spec).hasClients(); }
    void mirror(const ClientPanel& shown);
    Sheet sheet() const;
    ClientMap& map() { return *map_; }
    QTableView& table() { return *table_; }

  Q_SIGNALS:
    void baselinesWanted();

  protected:
    void themeChanged() override;

    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<ClientsDescribed, ClientReturned, LiarsDescribed>();
    }
    void refresh() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    QWidget* makePicture();
    /// Puts the table beside or below the map if there is room, with the columns that fit.
    void arrangeParts();
    void sayAll();

    Focus& focus_;
    ClientMap* map_;
    ClientBars* bars_;
    ClientModel* model_;
    QTableView* table_;
    QBoxLayout* parts_ = nullptr;  ///< the bars, the map and the table
    QLabel *round_, *trust_, *labels_, *traffic_;
    QPushButton* baselines_;
};

}  // namespace rondo::ui
