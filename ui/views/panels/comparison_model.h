#pragma once

#include <QAbstractTableModel>

#include "ui/kit/themed.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// The table of an experiment's runs; after them a row of mean ± deviation for every group of runs that
/// differ only in their seed. The first column holds colour and line, whether it is drawn, and a name that
/// can be changed.
class ComparisonModel final : public Themed<QAbstractTableModel> {
    Q_OBJECT
  public:
    /// Every metric has a column, which is empty unless the table of metrics lists it for kept runs.
    enum Column {
        Name,
        Place,
        Workers,
        FirstMetric,
        SecondsToTarget = FirstMetric + static_cast<int>(kMetrics),
        StepsToTarget,
        BytesToTarget,
        Status,
        Algorithm,
        kColumns
    };
    static constexpr int columnOf(Metric metric) { return FirstMetric + static_cast<int>(metric); }

    explicit ComparisonModel(KeptRuns& kept, QObject* parent = nullptr);
    /// The main score of the latest run.
    Metric mainScore() const;
    /// A value of the main score from 0 to 1. Without one, the columns that count up to it are empty.
    void setTarget(std::optional<double> accuracy);
    std::optional<double> target() const { return target_; }
    /// For a picture, in which nothing can be ticked.
    void leaveOutTicks() { ticks_ = false; }
    /// Of a row that is a run.
    std::optional<int> idOf(int row) const;

    std::optional<double> figure(const KeptRun& run, int column) const;
    QString textOf(const KeptRun& run, int column) const;
    QString titleOf(int column) const {
        return headerData(column, Qt::Horizontal, Qt::DisplayRole).toString();
    }
    /// False if no run has a value in this column, or if the value is not worth a mention.
    bool applies(int column) const;
    /// True if there are several runs, and this column reads the same for all of them.
    bool isSameInAll(int column) const;

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    bool setData(const QModelIndex& index, const QVariant& value, int role) override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    Qt::ItemFlags flags(const QModelIndex& index) const override;

  private:
    void themeChanged() override;
    const KeptRuns::Entry* entryAt(int row) const;
    const KeptRuns::Group* groupAt(int row) const;
    QString textOf(const KeptRuns::Group& group, int column) const;

    KeptRuns& kept_;
    bool ticks_ = true;
    std::optional<double> target_;
    int rows_ = 0;  ///< as the views know them
};

}  // namespace rondo::ui
