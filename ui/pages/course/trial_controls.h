#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/theme.h"
#include "ui/pages/course/player/lesson_player.h"

class QBoxLayout;
class QComboBox;
class QLabel;
class QPushButton;
class QSlider;

namespace rondo::ui {

class SegmentedControl;

/// "Try it": the controls of the player's current page, for as long as that page is shown. Its size does not
/// depend on their values. Thread: GUI only.
class TrialControls final : public QWidget {
    Q_OBJECT
  public:
    /// `direction` is vertical beside the picture and horizontal under it.
    TrialControls(LessonPlayer& player, Qt::Orientation direction, const Theme& theme, QWidget* parent);
    /// Shows the player's values.
    void refresh();

  private:
    /// It has either a slider with its value, segments, or a list of choices that are too long for those.
    struct Row {
        QSlider* slider = nullptr;
        QLabel* value = nullptr;
        SegmentedControl* segments = nullptr;
        QComboBox* list = nullptr;
    };
    QBoxLayout* addControl(const LessonControl& control, const Theme& theme);

    LessonPlayer& player_;
    std::vector<Row> rows_;
    QPushButton *reset_, *run_;
};

}  // namespace rondo::ui
