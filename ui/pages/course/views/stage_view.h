#pragma once

#include <QWidget>
#include <optional>

#include "ui/kit/themed.h"
#include "ui/pages/course/player/stage_scene.h"
#include "ui/pages/course/views/stage_notes.h"

namespace rondo::ui {

/// The picture of a lesson's page, with its notes drawn on top. A subclass draws one kind of view
/// (engine/lessons/view_kinds.h) and says where each note points. It draws the scene's title itself, and must
/// also render when it is not on the screen, as for a worksheet. Thread: GUI only.
class StageView : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit StageView(QWidget* parent = nullptr);

    /// The scene's view is the same in every call. Its runs change when they start or finish, and while a
    /// control is dragged.
    void setScene(StageScene scene);
    const StageScene& scene() const { return scene_; }
    /// theme() with the type size and spacing for this view's size. Paint with this one (stage_paint.h).
    const Theme& stageTheme() const { return stageTheme_; }
    /// The area to paint in: the widget without a margin for the outlines of notes.
    QRectF stageArea() const;

    /// The area that a note points at, in this widget's coordinates. It is empty if the target is missing or
    /// has nothing in it; the note is then left out.
    virtual QRectF anchorOf(const LessonNote& note) const = 0;
    /// The notes as they are drawn now.
    std::vector<PlacedNote> placedNotes() const;
    /// True if there is nothing of the runs to see.
    virtual bool isBlank() const = 0;

    /// A chart's values for a screen reader, as phrases; empty if the view cannot tell them.
    virtual QStringList valuesInWords() const { return {}; }
    /// How many pictures it puts below each other on a phone.
    virtual int stackedPanels() const { return 1; }

    /// How long a replay of the picture lasts, in seconds on the wall clock; 0 if it cannot be replayed.
    virtual double replaySeconds() const { return 0; }
    /// Shows the picture up to this fraction of its replay. Notes appear only at 1, which is the default.
    void setReplayPosition(double fraction);
    double replayPosition() const { return replayPosition_; }

    /// True if it can show a moment of a run.
    virtual bool showsMoments() const { return false; }
    struct NarratedMoment {
        std::size_t run = 0;  ///< among those of the scene
        double seconds = 0;
    };
    void narrate(std::optional<NarratedMoment> moment);
    std::optional<NarratedMoment> narrated() const { return narrated_; }

  protected:
    /// The moment of this run of the scene that is narrated, or else the one that the view names.
    std::optional<double> momentIn(std::size_t run) const;
    void themeChanged() override;

    /// The scene, the theme or the size has changed, or events have arrived in one of the scene's stores.
    virtual void refresh() {}
    /// Follows setReplayPosition(), before the view is repainted.
    virtual void replayMoved() {}
    /// Areas with text or data that notes should not cover.
    virtual std::vector<QRectF> keepClear() const { return {}; }
    virtual NoteMark markOf(const LessonNote& /*note*/) const { return NoteMark::Automatic; }
    void resizeEvent(QResizeEvent* event) override;

  private:
    void changed();

    StageScene scene_;
    Theme stageTheme_ = theme();
    QWidget* noteLayer_;
    double replayPosition_ = 1;
    std::optional<NarratedMoment> narrated_;
    std::vector<QMetaObject::Connection> storeConnections_;
};

}  // namespace rondo::ui
