#pragma once

#include <QActionGroup>
#include <QWidget>
#include <functional>

#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/timeline/playhead_stops.h"

class QSlider;
class QToolButton;

namespace rondo::ui {

/// Moves and holds the playhead: a slider over the whole run, and buttons that step by message, phase or
/// step. Left and Right step, Up and Down choose by what, Page Up and Page Down go by steps, Home goes to the
/// start, and End releases the playhead. After a run, a button pauses and resumes the replay of a step.
/// Thread: GUI only.
class Scrubber final : public Themed<QWidget> {
    Q_OBJECT
  public:
    Scrubber(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    void takeKeyboard();
    /// Leaves out the choice of what it steps by, whose keys still work.
    void setCompact(bool on);
    /// Its buttons and keys call this instead of stepping by a unit.
    void setStepper(std::function<void(bool forwards)> stepper) { stepper_ = std::move(stepper); }

  protected:
    void themeChanged() override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    QToolButton* addButton(const QString& name, const QString& keys);
    PlayheadUnit unit() const;
    void chooseNextUnit(int direction);
    bool actOnKey(int key);
    void step(PlayheadUnit by, bool forwards);
    void hold(double seconds);
    void togglePause();
    void showPauseIcon();
    bool isHeld() const;
    /// In run seconds, the last instant that is known for all ranks.
    double end() const;
    void refresh();

    const RunStore& store_;
    Focus& focus_;
    QActionGroup units_{this};  ///< in the order of PlayheadUnit
    QToolButton *back_ = nullptr, *unit_ = nullptr, *forward_ = nullptr, *release_ = nullptr,
                *pause_ = nullptr;
    bool compact_ = false, replaying_ = false;
    std::function<void(bool)> stepper_;
    QSlider* slider_ = nullptr;
};

}  // namespace rondo::ui
