#include "ui/pages/course/views/stage_view.h"

#include <QPainter>
#include <utility>

#include "engine/lessons/view_kinds.h"
#include "ui/pages/course/views/stage_paint.h"

namespace rondo::ui {

namespace {

/// Lies over the view and its other children.
class StageNoteLayer final : public QWidget {
  public:
    explicit StageNoteLayer(StageView* view) : QWidget(view), view_(*view) {
        setAttribute(Qt::WA_TransparentForMouseEvents);
        setAttribute(Qt::WA_NoSystemBackground);
    }

  private:
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        paintNotes(painter, view_.placedNotes(), view_.stageTheme());
    }

    const StageView& view_;
};

}  // namespace

StageView::StageView(QWidget* parent) : Themed(parent), noteLayer_(new StageNoteLayer(this)) {}

QRectF StageView::stageArea() const {
    constexpr double kMargin = 6;
    return QRectF(rect()).adjusted(kMargin, kMargin, -kMargin, -kMargin);
}

std::vector<PlacedNote> StageView::placedNotes() const {
    std::vector<PlacedNote> notes;
    if (replayPosition_ < 1 || narrated_) return notes;
    for (const StageNote& note : scene_.notes)
        if (const QRectF anchor = anchorOf(note.note); !anchor.isEmpty())
            notes.push_back({note.text, anchor, markOf(note.note)});
    if (!notes.empty()) placeNotes(notes, QRectF(rect()).adjusted(2, 2, -2, -2), keepClear(), stageTheme_);
    return notes;
}

void StageView::setScene(StageScene scene) {
    for (const QMetaObject::Connection& connection : std::exchange(storeConnections_, {}))
        disconnect(connection);
    // Child widgets may refer to the old stores until refresh() has replaced them.
    const StageScene old = std::exchange(scene_, std::move(scene));
    for (const StageRun& run : scene_.runs)
        storeConnections_.push_back(connect(run.store.get(), &RunStore::changed, this, &StageView::changed));
    setAccessibleName(scene_.title.isEmpty() ? scene_.caption : scene_.title);
    QStringList description{scene_.caption};
    for (const StageNote& note : scene_.notes) description << note.text;
    setAccessibleDescription(description.join(u'\n'));
    changed();
}

void StageView::themeChanged() {
    changed();
}

void StageView::setReplayPosition(double fraction) {
    replayPosition_ = fraction;
    replayMoved();
    update();
}

void StageView::narrate(std::optional<NarratedMoment> moment) {
    narrated_ = moment;
    changed();
}

std::optional<double> StageView::momentIn(std::size_t index) const {
    if (narrated_) return narrated_->run == index ? std::optional(narrated_->seconds) : std::nullopt;
    const StageRun& run = scene_.runs.at(index);
    const std::optional<double> named = momentOf(scene_.view);
    const bool hasIt =
        run.state == StageRun::State::Measured && run.changes.isEmpty() && named <= run.store->duration();
    return hasIt ? named : std::nullopt;
}

void StageView::resizeEvent(QResizeEvent*) {
    changed();
}

void StageView::changed() {
    stageTheme_ = stageThemeFor(theme(), size());
    noteLayer_->setGeometry(rect());
    if (scene_.runs.empty()) return;
    refresh();
    noteLayer_->raise();
    update();
}

}  // namespace rondo::ui
