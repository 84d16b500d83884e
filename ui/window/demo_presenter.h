#pragma once

#include <QObject>
#include <QTemporaryDir>
#include <memory>

#include "ui/window/lab_subject.h"

namespace rondo::ui {

class LessonGuide;

/// Plays the Lab's demo as a lesson. Until its alternatives have run, that lesson has only the question.
/// Thread: GUI only.
class DemoPresenter final : public QObject {
    Q_OBJECT
  public:
    DemoPresenter(const LabSubjectParts& lab, LessonGuide& lessons, QString resources, QObject* parent);
    /// False if the Lab shows no demo.
    bool begin();
    void end();
    bool isActive() const { return folder_ != nullptr; }
    /// True while it replaces the lesson's screen.
    bool isSwitching() const { return isSwitching_; }

  Q_SIGNALS:
    /// The presenter has passed the question of a demo that has no recordings to play.
    void labWanted();

  private:
    /// False if no lesson can be made of it.
    bool play(const DemoSubject& demo);
    void follow();

    const LabSubjectParts lab_;
    LessonGuide& lessons_;
    const QString resources_;
    std::unique_ptr<QTemporaryDir> folder_;  ///< of the lesson that is played
    bool isWhole_ = false, isSwitching_ = false;
};

}  // namespace rondo::ui
