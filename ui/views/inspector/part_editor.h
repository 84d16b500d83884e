#pragma once

#include <QObject>
#include <optional>

#include "ui/views/inspector/live_slowdowns.h"
#include "ui/views/inspector/popover.h"

namespace rondo::ui {

class FaultActions;
struct FaultChoice;

/// Fills the popover for one part of the cluster and carries out its edits. Without a run in progress they
/// change the settings. During a run, a lower speed or bandwidth and all faults act on the run; other values
/// change the settings of the next run. A drag is one undo step. Thread: GUI only.
class PartEditor final : public QObject {
    Q_OBJECT
  public:
    PartEditor(const EditContext& context, FaultActions& faults, Popover& popover, QObject* parent);
    /// `part` must be the selection in Focus. Empty while the popover is closed.
    void setPart(std::optional<Part> part);
    const std::optional<Part>& part() const { return part_; }
    void refresh();

  Q_SIGNALS:
    /// The popover's content has changed, so its size may have too.
    void refreshed();
    /// The part has been removed, or the user has left for the form.
    void finished();
    void settingWanted(const QString& path);

  private:
    using Action = Popover::Action;
    /// What is slowed down if `quantity` changes during the run; empty if it only changes the next run.
    std::optional<LiveSlowdowns::Target> liveTarget(PartSetting quantity) const;
    /// The same with the other links of its worker, because the popover names that worker's link.
    std::vector<LiveSlowdowns::Target> liveTargets(PartSetting quantity) const;
    double nominalInRun(PartSetting quantity) const;
    double valueOf(PartSetting quantity) const;
    bool isGossipEdge() const;
    bool canReset() const;
    QString noteText() const;
    bool hasSlider(PartSetting quantity) const;
    void showSlider(PartSetting quantity);
    void showActions();
    void showFault(Action action, bool visible, const std::vector<FaultChoice>& choices);

    void changeSettings(PartSetting quantity, double value);
    void changeRun(PartSetting quantity, double value);
    void onEdited(PartSetting quantity, double value);
    void onFinished(PartSetting quantity);
    void rename(const QString& name);
    void perform(Action action);
    void reset();

    const EditContext context_;
    FaultActions& faults_;
    Popover& popover_;
    LiveSlowdowns slowdowns_;
    std::optional<Part> part_;
    bool sawRun_ = false;  ///< the sliders keep their places if a run ends while the popover is open
    std::optional<RunSpec> beforeDrag_;  ///< each value of a drag is applied to these settings
    std::optional<double> draggedTo_;    ///< acts on the run when the drag ends
};

}  // namespace rondo::ui
