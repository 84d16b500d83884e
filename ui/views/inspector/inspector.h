#pragma once

#include <QObject>

#include "ui/views/inspector/edit_context.h"
#include "ui/views/inspector/part.h"

class QMenu;

namespace rondo::ui {

class FaultActions;
class PartEditor;
class Popover;
class TimelineView;
class TopologyView;

/// Editing on the picture. It opens a popover beside the worker or link that the user clicks, applies the
/// picture's edits of workers, gossip edges and stage boundaries to the settings, and provides the context
/// menu of all three views. It is a child of the picture. Thread: GUI only.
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
    Part inspectedPart() const;
    void open();
    void close();
    void onSelectionChanged();
    void place(bool stay);
    void showUtilisation();
    void openMenu(QWidget& view, QPoint globalPlace);
    void addEdgeActions(QMenu& menu);

    const EditContext context_;
    TopologyView& picture_;
    FaultActions* faults_;
    Popover* popover_;
    PartEditor* editor_;
    std::optional<int> inspectedRank_;
    std::optional<LinkId> inspectedLink_;
    bool usesKeyboard_ = false;
};

}  // namespace rondo::ui
