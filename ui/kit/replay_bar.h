#pragma once

#include <QVariantAnimation>
#include <QWidget>
#include <functional>

class QPushButton;
class QSlider;

namespace rondo::ui {

/// A button that replays a picture, and a scrubber. Thread: GUI only.
class ReplayBar final : public QWidget {
    Q_OBJECT
  public:
    explicit ReplayBar(QWidget* parent);
    /// Stops a replay and shows the whole picture. `seconds` gives the length of a replay, and may be empty.
    void reset(std::function<double()> seconds);
    void toggle();
    bool playing() const { return playback_.state() == QAbstractAnimation::Running; }
    /// Stops at a position that the user chose in the picture itself. It does not emit moved().
    void holdAt(double position);

  Q_SIGNALS:
    /// From 0 to 1, which stands for the whole picture.
    void moved(double position);

  protected:
    void hideEvent(QHideEvent* event) override;

  private:
    std::function<double()> seconds_;
    QPushButton* button_;
    QSlider* scrubber_;
    QVariantAnimation playback_;
};

}  // namespace rondo::ui
