#pragma once

#include <QToolButton>
#include <functional>
#include <vector>

#include "engine/results/outside_report.h"
#include "engine/results/verdict_remedies.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The one button beside a verdict. It offers the first of these that applies, and its menu has the rest: the
/// explanation of a run that learns badly, the simulation of a class, two runs side by side, and a remedy for
/// the finished run in the store. Among remedies it prefers the best that costs nothing. It is hidden while
/// there is no offer. Thread: GUI only.
class RemedyButton final : public QToolButton {
    Q_OBJECT
  public:
    /// The actions are on offer while they are enabled. They must outlive the button.
    RemedyButton(const RunStore& store, QAction& sideBySide, QAction& explain);
    /// What the verdict on the run leads with. The remedies address that alone.
    void setVerdict(VerdictKind kind);
    /// For a trace whose files are at hand.
    void offerWhatIfs(const OutsideReport& trace);
    bool isSearching() const { return job_.pending(); }

  Q_SIGNALS:
    void simulationWanted();
    void whatIfChosen(const rondo::WhatIfEstimate& estimate);
    void chosen(const rondo::RunRemedy& remedy, rondo::VerdictKind kind);

  private:
    struct Offer {
        QString text, tip;
        std::function<void()> accept;
        bool preferred = false;
    };
    void search();
    void offer(const std::vector<RunRemedy>& remedies);
    void present();

    const RunStore& store_;
    QAction &sideBySide_, &explain_;
    QMenu* all_;
    VerdictKind kind_ = VerdictKind::None;
    std::vector<Offer> remedies_;
    std::function<void()> offered_;
    SideJob job_;
};

}  // namespace rondo::ui
