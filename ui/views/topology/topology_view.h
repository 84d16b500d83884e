#pragma once

#include <QPixmap>
#include <QWidget>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/views/topology/diagram_frame.h"
#include "ui/views/topology/message_words.h"
#include "ui/views/topology/scene_feed.h"

class QPushButton;
class QToolButton;

namespace rondo::ui {

class MapDiagram;
class MapEditor;

/// Shows the Diagram of the run's strategy or the Map, for a run or the settings in the form, under a banner
/// that names the bottleneck. It never changes the settings itself: edits on the picture are signals.
///
/// A click or the arrow keys select a worker, L steps through its links, and Enter inspects the selection. M
/// steps through the messages in flight while the run is paused. + and − add and remove workers. In a gossip
/// graph, dragging between workers (or E, arrows, Enter) adds an edge and Delete removes one. B picks a stage
/// boundary for the arrow keys to move. In the Map, A adds a site, and MapEditor has more keys. Thread: GUI
/// only.
class TopologyView final : public Themed<QWidget> {
    Q_OBJECT
    Q_PROPERTY(QRect selection READ selectionRect)
  public:
    TopologyView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    ~TopologyView() override;
    /// False if this window only watches another computer's run, which it cannot edit.
    void setInvites(bool toRun);
    /// The settings in the form. ShownRun decides when they replace the run.
    void setPreview(const ResolvedRun& next);
    /// False in a lesson, where a predicted bottleneck, load or time split would give away the answer.
    void setShowsPredictions(bool on);
    /// Messages can be selected while the run is paused.
    void setPaused(bool on);
    void setWorkerButtons(bool canAdd, bool canRemove);
    /// Offers the plus while the picture shows a run in progress that can take another worker.
    void setRunCanGrow(bool can);
    /// Leaves out the banner, which the caller shows, and the buttons for the number of workers.
    void setCompact(bool on);
    /// Shows "map" or "network" from now on, and ignores other names. Until then it shows the Map for sites
    /// and for a large class, unless the user has begun to work in the other picture.
    void showSection(const QString& name);
    void forgetSection();
    /// A demo's `goals`, of which the Map shows "ring_order".
    void setGoals(const QStringList& goals);
    /// Adopts a widget that replaces the title.
    void setTitleWidget(QWidget& title);
    /// Shows what `shown` shows, without controls and hints, for an exported image.
    void mirror(const TopologyView& shown);
    QSize pictureSize() const { return size(); }
    QSize sizeHint() const override { return {690, 440}; }
    QSize minimumSizeHint() const override { return {280, 200}; }

    bool showsRun() const { return scene().hasRun(); }
    /// True if gossip edges can be added and removed now.
    bool drawable() const;
    const Diagram& diagram() const { return *diagram_; }
    bool offersMap() const;
    /// Null unless it shows the Map.
    const MapDiagram* map() const;
    MapEditor& mapEditor() { return *mapEditor_; }
    /// What stands below the Map instead of its legend: the effect of a move, or else a goal. It may be
    /// empty.
    QStringList note() const;
    DiagramBanner banner() const;
    bool isPredicting() const { return feed_.isPredicting(); }
    QString bannerText() const;
    std::optional<int> rankAt(QPointF point) const;
    /// Where a click selects it; empty if it isn't drawn.
    std::optional<QPoint> pointOf(int rank) const;
    std::optional<QPoint> pointOf(LinkId link) const;
    /// The selected node or site, or a small square on the selected link; empty without a selection.
    QRect selectionRect() const;
    /// From 0 to 1, and predicted before a run. Empty on real links, whose bandwidth is unknown.
    std::optional<double> utilisation(LinkId link) const;
    /// While the run is paused or the time cursor is set: the messages in flight, with their positions.
    std::vector<std::pair<QPointF, Message>> messagesHeld();
    /// The description of the selected message; empty without one.
    QString namedMessage() const;

  Q_SIGNALS:
    // Focus holds the worker or link that these two refer to.
    void inspectWanted();
    void menuWanted(const QPoint& globalPlace);
    void addWorkerWanted();
    void removeWorkerWanted(int rank);  ///< kNone for the last one
    void linkDrawn(int a, int b);
    void linkRemoved(int a, int b);
    void boundaryMoved(int boundary, int firstLayer);  ///< as in StagesSpec::cutAt
    void layoutChanged();
    void sectionChanged();  ///< map() or offersMap() may have changed
    void bannerChanged();   ///< banner() may have changed

  protected:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool event(QEvent* event) override;

  private:
    /// An edge that is being drawn. Without a `pointer` it ends at the selected worker.
    struct NewEdge {
        int from = 0;
        std::optional<QPointF> pointer = {};
    };
    /// A stage boundary that the keyboard has picked, or that the mouse has dragged to `stop`.
    struct HeldBoundary {
        int boundary = 0;
        std::optional<DiagramHandle::Stop> stop = {};
    };
    /// What the layout depends on, apart from the size and the diagram's own state.
    struct LayoutInputs {
        std::vector<int> outliers;
        std::vector<int> workers;  ///< their places by rank, if they have changed during the run
        int places = 0;
        bool editable = false;
        bool operator==(const LayoutInputs&) const = default;
    };

    const DiagramScene& scene() const { return feed_.scene(); }
    const DiagramLayout& shapes() const { return diagram_->layout(); }

    // topology_view.cpp
    bool wantsMap() const;
    void replaceDiagram();
    void rebuild();
    void relayout();
    void refresh();
    LayoutInputs layoutInputs() const;
    void placeButtons();
    void placeSiteButton();
    void placeTitle();
    void describeForScreenReaders();
    void onChanged(const RunStore::Changes& changes);
    void onInstant();

    // topology_painting.cpp
    LabelPlacer paintBackground(QPainter& painter) const;
    QRect pictureRows() const;
    void paintCaptions(QPainter& painter, const QRect& dirty);
    void paintNote(QPainter& painter) const;
    void paintSelection(QPainter& painter) const;
    void paintEditing(QPainter& painter) const;
    void paintMessages(QPainter& painter, LabelPlacer& labels);
    QStringList hint() const;

    // topology_input.cpp
    /// The user works in the picture, so it must not give way to the other.
    void keepSection();
    bool selectAt(QPointF point);
    std::optional<Message> messageAt(QPointF point);
    const DiagramHandle* heldHandle() const;
    bool handleEditingKey(int key);
    bool moveBoundaryBy(int stops);
    bool removeSelection();
    void finishEdge(std::optional<int> to);
    void moveSelection(int key);
    void selectNextLink();
    void selectNextMessage();
    void selectNextBoundary();
    void openMenuByKey();
    QString tipAt(QPointF point);

    const RunStore& store_;
    Focus& focus_;
    SceneFeed feed_;  ///< its scene has a copy of the theme that is zoomed to the size of the view
    std::unique_ptr<Diagram> diagram_;
    const std::unique_ptr<MapEditor> mapEditor_;
    std::optional<bool> showsMap_;  ///< as chosen
    bool hasRingGoal_ = false;
    DiagramFrame frame_;
    LayoutInputs laidOutFor_;
    QPixmap background_;                     ///< null if it must be painted again
    LabelPlacer backgroundLabels_;           ///< with what the background has reserved
    std::pair<QStringList, bool> captions_;  ///< as last painted, and whether they were those of a moment
    QToolButton *removeWorker_, *addWorker_;
    QPushButton* addSite_;
    QWidget* title_ = nullptr;
    bool invites_ = true, paused_ = false, compact_ = false;

    std::optional<NewEdge> newEdge_;
    std::optional<HeldBoundary> heldBoundary_;
    bool pressedOnSelection_ = false;
    std::optional<Message> selectedMessage_;
    bool canAddWorker_ = true, runCanGrow_ = false;
};

}  // namespace rondo::ui
