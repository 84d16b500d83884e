#pragma once

#include "ui/kit/sheet.h"
#include "ui/views/charts/histogram.h"
#include "ui/views/panels/figure_table.h"
#include "ui/views/panels/run_panel.h"

class QAction;
class QBoxLayout;

namespace rondo::ui {

class KeptRuns;
class KneeView;

/// A serving run: its metrics beside theory, the distributions of latency and batch size, and how latency
/// grows with the load. Thread: GUI only.
class ServingPanel final : public RunPanel {
    Q_OBJECT
  public:
    /// `knee`: the action that runs the same settings under a growing load. It must outlive the panel.
    ServingPanel(const RunStore& store, const KeptRuns& kept, QAction& knee, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) { return serves(spec); }
    void setPreview(const RunSpec& spec);
    void mirror(const ServingPanel& shown);
    /// Counts of the two histograms.
    Sheet sheet() const;
    const FigureTable& figures() const { return *figures_; }
    const Histogram& latencies() const { return *latencies_; }
    const KneeView& knee() const { return *knee_; }

  protected:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<ServingMeasured>();
    }
    void refresh() override;

  private:
    QWidget* makePicture(QAction& knee);
    std::vector<FigureTable::Row> rows() const;
    void fillLatencies();

    const KeptRuns& kept_;
    bool nextServes_ = false;  ///< the settings in the form
    FigureTable* figures_;
    Histogram *latencies_, *batches_;
    KneeView* knee_;
    QBoxLayout* charts_ = nullptr;
};

}  // namespace rondo::ui
