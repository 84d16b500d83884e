#pragma once

#include <QWidget>
#include <array>
#include <memory>

#include "ui/kit/themed.h"
#include "ui/run/sources/recordings.h"
#include "ui/views/comparison/answer_figure.h"
#include "ui/views/narration/narration.h"

namespace rondo::ui {

/// The index of the alternative that a demo's slides contrast with the `chosen` settings: the one whose
/// prediction differs most, or else the last. No result of a run has any part in it. Empty if there is no
/// other valid one.
std::optional<std::size_t> contrastIn(std::span<const std::optional<RunSpec>> alternatives,
                                      const RunSpec& chosen, const ExampleQuestion& question);

/// The slides of a demo's second alternative: the stops of one of its steps, and then a step of each
/// alternative on one time scale. Thread: GUI only.
class ContrastSlides final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// `first` has the run that is narrated first.
    explicit ContrastSlides(const RunStore& first);
    ~ContrastSlides() override;
    /// Starts to read the second run, unless it has this one. An empty name frees it.
    void load(const QString& recording);
    bool isLoading() const { return isLoading_; }

    /// Shortens the first run's stops and appends those of the contrast. They stay as they are without a
    /// second run, or if its step tells the same story. `picture` is as for isNarratedOnTimeline().
    std::vector<NarratedStop> story(std::vector<NarratedStop> first, const ExampleQuestion& question,
                                    const QString& picture, bool hideAttackers);
    /// For the first run's slides; empty if the latest story has no contrast.
    QString firstTitle() const;
    /// Shows a stop of the latest story for which isOfContrast() holds.
    void present(const NarratedStop& stop);

  Q_SIGNALS:
    /// Also if the recording cannot be read.
    void loaded();

  private:
    class Side;

    const RunStore& first_;
    RunStore second_;
    QString file_;
    RecordingLoader loader_;
    bool isLoading_ = false;
    std::array<std::unique_ptr<Side>, 2> sides_;  ///< destroyed before the store
    std::vector<NarratedStop> secondStops_;
    TimeWindow secondWindow_{0, 1};
    bool narratesOnTimeline_ = false;
};

}  // namespace rondo::ui
