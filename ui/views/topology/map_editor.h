#pragma once

#include <QObject>
#include <QPainter>
#include <map>
#include <optional>
#include <set>

#include "ui/kit/side_job.h"
#include "ui/run/settings/site_edits.h"
#include "ui/views/topology/map_diagram.h"

class QKeyEvent;
class QMouseEvent;

namespace rondo::ui {

/// The mouse and the keyboard in the Map: it selects machines and sites, and moves machines. It never changes
/// the settings itself.
///
/// Shift with a click or an arrow key adds to the selection, and so does a frame dragged around machines. G
/// picks the selection up, the arrow keys choose its site, and Enter drops it. S steps through the sites, and
/// Delete removes the selected one. Thread: GUI only.
class MapEditor final : public QObject {
    Q_OBJECT
  public:
    /// `scene` must outlive it.
    MapEditor(const DiagramScene& scene, Focus& focus);
    /// Null while the view shows another diagram. Call it after every layout.
    void setDiagram(const MapDiagram* diagram);
    /// Where a drop makes a new site; empty if nowhere.
    void setNewSiteArea(const QRectF& area) { newSiteArea_ = area; }

    /// True if machines can be moved, and sites added and changed.
    bool canEdit() const;
    std::optional<int> selectedSite() const { return site_; }
    void selectSite(std::optional<int> site);
    /// The selected machines, on their way to `site`.
    SiteMove moveTo(int site) const;
    /// What the move under way would do, longest first; empty without one.
    QStringList feedback() const;
    bool feedbackIsProblem() const;
    /// True if the move under way would make a new site.
    bool pointsAtNewSite() const { return move_ && move_->site == SiteMove::kNewSite; }
    bool isPredicting() const { return predictor_.pending(); }

    void press(const QMouseEvent& event);
    /// Returns the shape of the cursor.
    Qt::CursorShape drag(const QMouseEvent& event);
    void release();
    /// False if the key is not one of the Map's own.
    bool takeKey(const QKeyEvent& event);
    void paint(QPainter& painter) const;

  Q_SIGNALS:
    void changed();  ///< what paint() and feedback() show
    void siteSelected();
    void inspectWanted();
    void moveWanted(const rondo::ui::SiteMove& move);
    void siteRemovalWanted(int site);

  private:
    /// Machines that have been picked up.
    struct Move {
        std::optional<QPointF> pointer = {};  ///< empty with the keyboard
        std::optional<int> site = {};         ///< as in SiteMove; empty where they cannot be dropped
    };
    struct Outcome {
        std::optional<double> before, after;  ///< the seconds of a step
        QString problem;
    };

    void select(int seat, bool adds);
    void onFocusChanged();
    void aimAt(std::optional<int> site);
    void aimAtNext(int direction);
    void drop();
    void cancel();
    void selectNextSite();
    bool movesAnything(int site) const;
    QString subjectOfMove() const;

    const DiagramScene& scene_;
    Focus& focus_;
    const MapDiagram* diagram_ = nullptr;
    QRectF newSiteArea_;
    std::set<int> seats_;  ///< selected; Focus has the latest of them
    std::optional<int> site_;
    bool isSelecting_ = false;
    std::optional<QPointF> pressedAt_;
    std::optional<int> pressedSeat_;
    bool pressAdds_ = false;
    std::optional<QRectF> frame_;  ///< that is being dragged around machines
    std::optional<Move> move_;
    std::map<int, Outcome> outcomes_;  ///< of this move, by site
    SideJob predictor_;
};

}  // namespace rondo::ui
