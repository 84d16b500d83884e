#pragma once

#include <QScrollArea>
#include <span>

#include "engine/results/metrics.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The report of the run that is shown, in a table: measured beside predicted, with the difference in
/// percent.
class ResultsPanel final : public Themed<QScrollArea> {
    Q_OBJECT
  public:
    explicit ResultsPanel(const RunStore& store, QWidget* parent = nullptr);
    QString cell(const QString& name, int column) const;  ///< 0 measured, 1 predicted, 2 difference

    /// A row for each figure, those of stages one below the other.
    Sheet sheet() const;
    /// For an exported image: one table with all its notes.
    void mirror(const ResultsPanel&);
    QSize pictureSize() const;
    QString theory() const { return theory_; }  ///< in words, below the table; of pipelines

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    struct Row {
        QString name, measured = {}, predicted = {}, difference = {}, tip = {};
        const char* key = "";                           ///< of the report
        std::vector<double> figures = {}, theory = {};  ///< by stage, or one
    };
    void add(Metric metric, double measured, std::optional<double> predicted);
    void addRows(const Report& report);
    void addStageRows(const StagesReport& stages);
    void refresh();
    int tablesThatFit() const;  ///< side by side
    QLayout* makeTable(std::span<const Row> rows) const;
    void makePage();

    const RunStore& store_;
    std::vector<Row> shown_;
    QString theory_;
    int tables_ = 1;
    bool exported_ = false;
};

}  // namespace rondo::ui
