#pragma once

#include <QMenu>

#include "engine/lessons/glossary.h"

namespace rondo::ui {

class GlossaryWindow;
class LessonGuide;

/// The Learn menu: Home, the lessons (completed ones are ticked) and the glossary, which F1 opens at the term
/// that has the keyboard focus. Thread: GUI only.
class LearnMenu final : public QMenu {
    Q_OBJECT
  public:
    /// `folder`: with the lessons.
    LearnMenu(LessonGuide& lessons, const Glossary& glossary, QString folder, QWidget* window);
    void showTerm(const QString& name);

  Q_SIGNALS:
    void homeWanted();
    /// The open lesson should be shown and get the keyboard focus.
    void lessonWanted();

  private:
    void refresh();
    void addLessons();
    void explain();

    LessonGuide& lessons_;
    const QString folder_;
    GlossaryWindow* words_;
    QAction *lessonsEnd_, *back_, *restart_, *worksheet_, *answers_;
    QList<QAction*> lessonEntries_;
};

}  // namespace rondo::ui
