#pragma once

#include <QToolButton>
#include <functional>

#include "engine/results/outside_report.h"
#include "engine/results/speed_remedies.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// Offers to speed up the finished run in a store. The button has the best remedy that costs nothing, or else
/// the best of all, and its menu has them all. It is disabled while there is none. Thread: GUI only.
class RemedyButton final : public QToolButton {
    Q_OBJECT
  public:
    explicit RemedyButton(const RunStore& store);
    /// For a trace whose files are at hand.
    void offerWhatIfs(const OutsideReport& trace);

  Q_SIGNALS:
    void whatIfChosen(const rondo::WhatIfEstimate& estimate);
    void offerChanged();
    void chosen(const rondo::SpeedRemedy& remedy);

  private:
    struct Offer {
        QString text;
        std::function<void()> accept;
    };
    void search();
    void present(const std::vector<Offer>& offers, std::size_t preferred);
    void offer(const std::vector<SpeedRemedy>& remedies);

    const RunStore& store_;
    QMenu* all_;
    std::function<void()> offered_;
    SideJob job_;
};

}  // namespace rondo::ui
