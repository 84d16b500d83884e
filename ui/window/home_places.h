#pragma once

#include <QObject>

#include "ui/run/settings/presets.h"

class QLineEdit;

namespace rondo::ui {

class CoursePage;
class Frame;
class HomePage;
class LessonGuide;
class Session;

/// Creates the Home and Course places when they are first shown, connects the top bar's search field to them,
/// and reports what the user chooses there. Thread: GUI only.
class HomePlaces final : public QObject {
    Q_OBJECT
  public:
    HomePlaces(Frame& frame, QLineEdit& search, const LessonGuide& lessons, const Session& session,
               QString resources);
    /// Goes to Home and puts the keyboard focus in the search field.
    void startSearch();

  Q_SIGNALS:
    void firstRunWanted(const rondo::ui::Preset& preset);
    void newExperimentWanted();
    void newLectureWanted();
    void presetChosen(const rondo::ui::Preset& preset);
    void exerciseChosen(const QString& name);
    void lessonChosen(const QString& file);
    void fileChosen(const QString& file);
    void termChosen(const QString& name);
    void sectionChosen(const QString& file, const QString& heading);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    QWidget* makeHome();
    QWidget* makeCourse();
    void onQuery(const QString& query);
    void onPlaceChanged();

    Frame& frame_;
    QLineEdit& search_;
    const LessonGuide& lessons_;
    const Session& session_;
    const QString resources_;
    HomePage* home_ = nullptr;
    CoursePage* course_ = nullptr;
};

}  // namespace rondo::ui
