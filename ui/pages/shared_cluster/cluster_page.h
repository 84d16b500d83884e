#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/pending_work.h"
#include "ui/kit/themed.h"
#include "ui/pages/shared_cluster/cluster_tabs.h"
#include "ui/pages/shared_cluster/jobs_page.h"

class QFrame;
class QMenu;
class QSplitter;

namespace rondo::ui {

class ClusterForm;
class FittingLabel;
class MachinesView;
class PresetHint;

/// The cards of the Cluster place, arranged like the Lab's: the form on the left; the finding with the
/// machines, the charts and the metrics beside it; the tabs below them. Results that don't belong to the
/// present settings are faded. Thread: GUI only.
class ClusterPage final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// They must outlive the page.
    struct Parts {
        ClusterDocument& document;
        ClusterFocus& focus;
        const ClusterSimulator& simulator;
        ClusterTrainer& trainer;
        QMenu& examples;
    };
    ClusterPage(const Parts& parts, JobWorkloads workloads);
    void showForm(bool on);
    void showMetrics(bool on);

    PresetHint& hint() const { return *hint_; }
    ClusterTabs& tabs() const { return *tabs_; }
    /// All pictures, the machines first.
    const std::vector<ClusterView*>& views() const { return views_; }

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    class Metrics;
    void makeCards();
    void connectMachines();
    void onReplaced();
    void onSimulatorChanged();
    void showResults();
    void showBanner(const QStringList& wordings, bool warning);
    QString note() const;
    void sizeCards();

    const Parts parts_;
    ClusterForm* form_;
    PresetHint* hint_;
    QFrame* banner_;
    FittingLabel* finding_;
    MachinesView* machines_;
    std::vector<ClusterView*> views_;
    Metrics* metrics_;
    ClusterTabs* tabs_;
    QWidget *formCard_ = nullptr, *centre_ = nullptr, *charts_ = nullptr, *metricsCard_ = nullptr;
    QSplitter *columns_ = nullptr, *rows_ = nullptr;
    DebounceTimer outdated_{kOutdatedAfter, [this] { showResults(); }};
};

}  // namespace rondo::ui
