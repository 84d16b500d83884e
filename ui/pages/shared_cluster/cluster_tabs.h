#pragma once

#include <QTabWidget>
#include <vector>

#include "ui/kit/pending_work.h"
#include "ui/kit/themed.h"
#include "ui/pages/shared_cluster/cluster_trainer.h"
#include "ui/pages/shared_cluster/views/cluster_view.h"

namespace rondo::ui {

class PoliciesView;
class SweepView;
class TrainingPanel;

/// An outdated picture stays as it is for so long, so that it doesn't flicker while a slider is dragged.
inline constexpr std::chrono::milliseconds kOutdatedAfter{150};

/// The bottom card of the Cluster page. The comparison of policies and the checkpoint sweep are simulated on
/// another thread while their tab is shown.
class ClusterTabs final : public Themed<QTabWidget> {
    Q_OBJECT
  public:
    ClusterTabs(ClusterDocument& document, ClusterFocus& focus, const ClusterSimulator& simulator,
                ClusterTrainer& trainer);
    /// `name` is the `show` of an example. An unknown one shows the first tab.
    void showTab(const QString& name);
    /// In the order of the tabs.
    const std::vector<ClusterView*>& views() const { return views_; }
    QAction& trainAction() const;
    /// True while the shown tab waits for its own simulations.
    bool computing() const { return job_.pending(); }

  private:
    void themeChanged() override;
    void addPage(QWidget* content, const char* name, const QString& title);
    void onSimulatorChanged();
    void computeShownTab();
    void dropOutdated();

    const ClusterDocument& document_;
    ClusterFocus& focus_;
    const ClusterSimulator& simulator_;
    PoliciesView* policies_;
    SweepView* sweep_;
    TrainingPanel* training_;
    std::vector<ClusterView*> views_;
    bool policiesCurrent_ = false, sweepCurrent_ = false;
    DebounceTimer outdated_{kOutdatedAfter, [this] { dropOutdated(); }};
    SideJob job_;
};

}  // namespace rondo::ui
