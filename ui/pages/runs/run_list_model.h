#pragma once

#include <QAbstractTableModel>
#include <QHash>
#include <QSortFilterProxyModel>

#include "ui/pages/runs/run_reader.h"
#include "ui/run/sources/recordings.h"

namespace rondo::ui {

/// The recordings of a folder. Their names, dates and sizes are there at once, the figures as soon as they
/// are read. A row for each experiment with several runs follows those of the runs.
class RunListModel final : public QAbstractTableModel {
    Q_OBJECT
  public:
    enum Column { Name, Date, Place, Changed, Accuracy, TestLoss, End, Size, kColumns };
    static constexpr int kSortRole = Qt::UserRole, kFileRole = Qt::UserRole + 1,
                         kSearchRole = Qt::UserRole + 2;

    using QAbstractTableModel::QAbstractTableModel;
    /// Newest first. Files that are as they were aren't read again.
    void show(const QStringList& files, QHash<qint64, ExperimentLabel> experiments = {});
    /// The recording that is being written; empty: none.
    void setLive(const QString& file);
    const std::vector<RecordedRun>& runs() const { return runs_; }
    const RecordedRun* find(const QString& file) const;
    /// Whether this window or another program is still recording it.
    bool isLive(const RecordedRun& run) const;
    bool reading() const { return reader_.busy(); }
    QString nameOf(const RecordedRun& run) const;

    struct Experiment {
        QString name, identity;
        std::vector<std::size_t> runs;  ///< indices in runs(), newest first
    };
    /// Null for the row of a run.
    const Experiment* experimentAt(int row) const;
    /// The row of the experiment that a row belongs to. A run without one stands for itself.
    int headingOf(int row) const;
    /// Only the experiment of the newest run is expanded at first.
    bool isExpanded(const Experiment& experiment) const;
    void toggle(int row);
    /// The run's file, or those of an experiment.
    QStringList filesAt(int row) const;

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
    void regrouped();

  private:
    void take(const std::vector<RecordedRun>& some);
    QString textOf(std::size_t row, int column) const;
    QString differenceOf(std::size_t row) const;
    std::vector<Experiment> groupedRuns() const;
    void setExperiments(std::vector<Experiment> experiments);
    QVariant dataOf(const Experiment& experiment, int column, int role) const;

    std::vector<RecordedRun> runs_;
    QHash<QString, std::size_t> rows_;  ///< by file
    QHash<qint64, ExperimentLabel> experimentNames_;
    std::vector<Experiment> experiments_;
    std::vector<int> headings_;      ///< by row; see headingOf()
    QHash<QString, bool> expanded_;  ///< the user's choices, by experiment
    QString live_;
    RunReader reader_;
    bool connected_ = false;
};

/// Shows each run below its experiment, if that is expanded. A search shows the runs in which all of its
/// words are found, without experiments.
class RunFilter final : public QSortFilterProxyModel {
    Q_OBJECT
  public:
    RunFilter(RunListModel& runs, QWidget& view);
    void search(const QString& text);
    QVariant data(const QModelIndex& index, int role) const override;

  protected:
    bool filterAcceptsRow(int row, const QModelIndex& parent) const override;
    bool lessThan(const QModelIndex& left, const QModelIndex& right) const override;

  private:
    const RunListModel& runs_;
    const QWidget& view_;
    QStringList words_;
};

}  // namespace rondo::ui
