#pragma once

#include <array>

#include "ui/views/comparison/run_column.h"

namespace rondo::ui {

class ReplayBar;

/// Two recordings on one clock and one time scale, headed by what differs in their settings and results.
/// Replay plays the interval that the timelines show. Thread: GUI only.
class SideBySide final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// `shared` says whether attackers are hidden.
    explicit SideBySide(const Focus& shared);
    void compare(const ComparedRecording& a, const ComparedRecording& b);
    void clear();
    RunColumn& column(std::size_t index) const { return *columns_.at(index); }

  Q_SIGNALS:
    void closeWanted();
    void failed(const QString& why);

  private:
    void themeChanged() override;
    void makeCards();
    void onLoaded();
    void showReplay(double position);

    std::array<RunColumn*, 2> columns_;
    QWidget* header_;
    FittingLabel *headline_, *results_;
    ReplayBar* replay_;
    QLabel* clock_;
};

}  // namespace rondo::ui
