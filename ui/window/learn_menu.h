#pragma once

#include <QMenu>

#include "engine/lessons/glossary.h"
#include "ui/draw/theme.h"

namespace rondo::ui {

class GlossaryWindow;
class LessonGuide;

/// The menu Learn: the start page, the lessons, with a tick behind those that were finished, and the
/// glossary, which F1 opens at the word that has the keyboard. Thread: GUI only.
class LearnMenu final : public QMenu {
    Q_OBJECT
  public:
    /// `folder`: with the lessons.
    LearnMenu(LessonGuide& lessons, const Glossary& glossary, QString folder, QWidget* window);
    void setTheme(const Theme& theme);

  Q_SIGNALS:
    void startWanted();

  private:
    void fill();
    void explain();

    LessonGuide& lessons_;
    const QString folder_;
    GlossaryWindow* words_;
    QAction *start_, *worksheet_, *explain_, *back_;
};

}  // namespace rondo::ui
