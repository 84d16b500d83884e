#pragma once

#include <QAbstractTableModel>
#include <QSortFilterProxyModel>
#include <map>
#include <utility>

#include "ui/pages/runs/run_reader.h"

namespace rondo::ui {

/// The recordings of a folder. Their names, dates and sizes are there at once, the figures as soon as they
/// are read.
class RunListModel final : public QAbstractTableModel {
    Q_OBJECT
  public:
    enum Column { Name, Date, Place, Changed, Accuracy, TestLoss, End, Size, kColumns };
    static constexpr int kSortRole = Qt::UserRole, kFileRole = Qt::UserRole + 1,
                         kSearchRole = Qt::UserRole + 2;

    using QAbstractTableModel::QAbstractTableModel;
    /// Newest first. Files that are as they were aren't read again.
    void show(const QStringList& files);
    /// The recording that is being written; empty: none.
    void setLive(const QString& file);
    const std::vector<RecordedRun>& runs() const { return runs_; }
    const RecordedRun* find(const QString& file) const;
    /// Whether this window or another program is still recording it.
    bool isLive(const RecordedRun& run) const;
    bool reading() const { return reader_.busy(); }
    QString nameOf(const RecordedRun& run) const;

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    /// A name: changes that of the file.
    bool setData(const QModelIndex& index, const QVariant& value, int role) override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    Qt::ItemFlags flags(const QModelIndex& index) const override;

  Q_SIGNALS:
    void renamed(const QString& from, const QString& to);
    void failed(const QString& why);
    void read();  ///< all of them

  private:
    void take(const std::vector<RecordedRun>& some);
    QString textOf(std::size_t row, int column) const;
    QString differenceOf(std::size_t row) const;

    std::vector<RecordedRun> runs_;
    QString live_;
    /// By the settings of a run and of the one before it, since each takes a while.
    mutable std::map<std::pair<const RunSpec*, const RunSpec*>, QString> differences_;
    RunReader reader_;
    bool connected_ = false;
};

/// Shows the runs in which all words of a search are found.
class RunFilter final : public QSortFilterProxyModel {
    Q_OBJECT
  public:
    explicit RunFilter(QObject* parent);
    void search(const QString& text);

  protected:
    bool filterAcceptsRow(int row, const QModelIndex& parent) const override;

  private:
    QStringList words_;
};

}  // namespace rondo::ui
