#include "ui/window/demo_presenter.h"

#include <QScopedValueRollback>

#include "ui/html/demo_lesson.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/window/lab_modes.h"

namespace rondo::ui {

DemoPresenter::DemoPresenter(const LabSubjectParts& lab, LessonGuide& lessons, QString resources,
                             QObject* parent)
    : QObject(parent), lab_(lab), lessons_(lessons), resources_(std::move(resources)) {
    connect(&lab.modes.answers(), &ExampleAnswers::changed, this, &DemoPresenter::follow,
            Qt::QueuedConnection);
}

bool DemoPresenter::begin() {
    const Preset example = exampleInLab(lab_);
    if (!lab_.page.isCompact() || lab_.modes.pair().isActive() || example.question.controls.empty())
        return false;
    lab_.modes.answers().runForPresentation();
    const Result<DemoSubject> demo = demoInLab(lab_);
    isWhole_ = demo && play(*demo);
    return isWhole_ || play(subjectOfDemo(example, {}, {}));
}

bool DemoPresenter::play(const DemoSubject& demo) {
    auto folder = std::make_unique<QTemporaryDir>();
    if (!folder->isValid()) return false;
    const Result<Lecture> lecture = lectureOfDemo(demo, folder->path(), resources_);
    if (!lecture) return false;
    const QScopedValueRollback switching(isSwitching_, true);
    lessons_.presentDemo(lecture->lesson(), isActive() ? lessons_.player()->progress().page : 0);
    folder_ = std::move(folder);
    // Queued, because it may delete the player.
    connect(lessons_.player(), &LessonPlayer::changed, this, &DemoPresenter::follow, Qt::QueuedConnection);
    return true;
}

void DemoPresenter::follow() {
    if (!isActive() || isWhole_) return;
    const Result<DemoSubject> demo = demoInLab(lab_);
    isWhole_ = demo && play(*demo);
    const bool isWaiting = !demo && lab_.modes.answers().isRunning();
    if (!isWhole_ && !isWaiting && lessons_.player()->progress().page > 0) Q_EMIT labWanted();
}

void DemoPresenter::end() {
    const QScopedValueRollback switching(isSwitching_, true);
    lessons_.endDemo();
    folder_.reset();
}

}  // namespace rondo::ui
