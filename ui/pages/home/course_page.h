#pragma once

#include <QScrollArea>
#include <functional>

#include "ui/kit/themed.h"
#include "ui/pages/home/course.h"

class QLabel;
class QProgressBar;
class QVBoxLayout;

namespace rondo::ui {

class CardGrid;

/// In the session: the names of the exercises that have passed their check.
inline constexpr const char* kSolvedExercisesKey = "solved_exercises";

/// All lessons in order, each with its number, subtitle, duration and the user's progress.
class CoursePage final : public Themed<QScrollArea> {
    Q_OBJECT
  public:
    /// `resources` is the folder that holds pages/course/ and pages/runs/. Progress is read whenever the page
    /// is shown.
    CoursePage(const QString& resources, ProgressOf progressOf, QWidget* parent = nullptr);
    void setSolvedSource(std::function<QStringList()> solved) { solved_ = std::move(solved); }
    /// The files of the user's lectures, the latest first.
    void setLectureSource(std::function<QStringList()> lectures) { lectures_ = std::move(lectures); }

  Q_SIGNALS:
    void exerciseChosen(const QString& name);
    void lessonChosen(const QString& file);

  protected:
    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    void addExercises(QVBoxLayout& column);
    void listLectures();

    const QString resources_;
    Course course_;
    QLabel* completed_;
    QProgressBar* bar_;
    CardGrid *lessons_, *exercises_ = nullptr;
    QStringList exerciseNames_;
    std::function<QStringList()> solved_, lectures_;
    QWidget* lectureList_;
};

}  // namespace rondo::ui
