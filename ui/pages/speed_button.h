#pragma once

#include <QActionGroup>
#include <QToolButton>

namespace rondo::ui {

/// The menu of speeds for simulated time and for recordings. A speed is a factor on the run's own time, and 0
/// means as fast as possible.
class SpeedButton final : public QToolButton {
    Q_OBJECT
  public:
    explicit SpeedButton(QWidget* parent = nullptr);
    double speed() const { return speed_; }
    /// Chooses the nearest speed in the menu.
    void setSpeed(double factor);
    /// A disabled button shows "Max speed", the speed that applies then, and remembers the chosen speed.
    void setAvailable(bool on, const QString& tip);
    static QString speedText(double factor);  ///< "1/100×", "1×" or "Max speed"
    /// Wide enough for every speed.
    QSize sizeHint() const override;

  Q_SIGNALS:
    void speedChanged(double factor);

  private:
    void refresh();

    QActionGroup choices_{this};
    double speed_ = 0;
};

}  // namespace rondo::ui
