#pragma once

#include <QObject>
#include <QPointer>

#include "ui/views/inspector/edit_context.h"
#include "ui/views/inspector/part.h"
#include "ui/views/inspector/popover.h"

class QMenu;

namespace rondo::ui {

class FaultActions;
class PartEditor;
class TimelineView;
class TopologyView;

/// Editing on the picture. It opens a popover beside the worker or link that the user clicks, applies the
/// picture's edits of workers, sites, gossip edges and stage boundaries to the settings, and provides the
/// context menu of all three views. It is a child of the picture. Thread: GUI only.
class Inspector final : public QObject {
    Q_OBJECT
  public:
    Inspector(const EditContext& context, TopologyView& picture, TimelineView& timeline);

  Q_SIGNALS:
    /// The form should show the setting at this path.
    void settingWanted(const QString& path);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void connectStructureEdits();
    void connectMapEdits();
    Part inspectedPart() const;
    Part partInMap(const RunSpec& shown) const;
    void open();
    void close();
    void onSelectionChanged();
    void place(bool stay);
    void showUtilisation();
    void openMenu(QWidget& view, QPoint globalPlace);
    void addEdgeActions(QMenu& menu);
    void addMoveActions(QMenu& menu);

    const EditContext context_;
    TopologyView& picture_;
    FaultActions* faults_;
    QPointer<Popover> popover_;  ///< it may be the window's child
    PartEditor* editor_;
    std::optional<int> inspectedRank_, inspectedSite_;
    std::optional<LinkId> inspectedLink_;
    bool usesKeyboard_ = false, inspectsMap_ = false;
};

}  // namespace rondo::ui
