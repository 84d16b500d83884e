#pragma once

#include <QLabel>
#include <optional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/course/views/stage_view.h"

namespace rondo::ui {

/// The line below a presented picture. It steps through one training step of each of the view's runs, with
/// the Lab's narration. Thread: GUI only.
class PageNarration final : public Themed<QLabel> {
    Q_OBJECT
  public:
    explicit PageNarration(QWidget* parent);
    /// Returns to the finished picture. `view` may be null, and must exist until the next call.
    /// `told` names a run that the page before has narrated. Only what the other run does differently is told
    /// then.
    void reset(StageView* view, std::string told = {});
    /// False if there is no further stop in this direction. Going back from the first one ends the narration.
    bool step(bool forwards);

  private:
    struct Stop {
        StageView::NarratedMoment moment;
        QString text;
    };
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void findStops();
    void show(std::optional<std::size_t> stop);

    StageView* view_ = nullptr;
    std::string told_;
    std::vector<Stop> stops_;
    std::optional<std::size_t> shown_;
};

}  // namespace rondo::ui
