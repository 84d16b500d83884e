#include "ui/html/lesson_recorder.h"

#include <QCoreApplication>
#include <QDeadlineTimer>
#include <QTimer>
#include <stdexcept>

#include "ui/pages/course/lesson_panel.h"
#include "ui/pages/course/views/stage_views.h"

namespace rondo::ui {

LessonRecorder::LessonRecorder(const Parts& parts, const Lesson& lesson)
    : parts_(parts),
      controller_(live_, parts.engine, parts.scratch),
      player_({controller_, live_, parts.engine.file, parts.resources + QStringLiteral("/runs"), {}}, lesson,
              {}) {
    player_.results().leaveLectureUnchanged();
    QObject::connect(&player_, &LessonPlayer::problem, &player_, [this](const QString& text) {
        problem_ = controller_.failure().isEmpty() ? text : controller_.failure();
    });
}

void LessonRecorder::waitUntil(const std::function<bool()>& done) {
    QTimer tick;
    tick.start(50);
    while (true) {
        parts_.checkCancelled();
        if (!problem_.isEmpty()) throw std::runtime_error(problem_.toStdString());
        if (done()) return;
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
}

void LessonRecorder::completePage() {
    using enum LessonPlayer::Step;
    while (player_.step() != Next && player_.step() != Finish) {
        if (player_.step() == Predict && player_.page().question->revealedOn) break;
        if (player_.step() == Predict)
            player_.skip();
        else if (player_.step() == Inject)
            injectFault();
        else
            player_.advance();
        waitUntil([this] { return player_.step() != Running; });
    }
    for (const std::string& run : player_.page().needs)
        if (player_.results().lacksRecording(run) && player_.obstacles().isEmpty())
            throw std::runtime_error("the run " + run + " was not recorded");
}

/// The run is paused for this, because a simulated one would otherwise be over before the fault arrives.
void LessonRecorder::injectFault() {
    using enum LessonPlayer::Step;
    const auto isPaused = [this] { return controller_.state() == RunController::State::Paused; };
    controller_.pause();
    waitUntil([&] { return isPaused() || player_.step() != Inject; });
    for (int step = 0; step < kStepsBeforeFault && player_.step() == Inject; ++step) {
        const quint64 before = live_.stepHistory().ever();
        controller_.step(live_.spec());
        waitUntil(
            [&] { return (isPaused() && live_.stepHistory().ever() > before) || player_.step() != Inject; });
    }
    if (player_.step() != Inject) return;
    player_.advance();
    controller_.resume();
    // A run that was broken on purpose may last for long, and counts as it is.
    const QDeadlineTimer patience(std::chrono::seconds(30));
    waitUntil(
        [&] { return (player_.step() != Inject && player_.step() != Running) || patience.hasExpired(); });
    if (player_.step() == Inject) throw std::runtime_error("the run did not accept the page's fault");
    if (player_.step() == Running) player_.advance();
}

void LessonRecorder::setControls(const std::vector<std::size_t>& stops) {
    for (std::size_t control = 0; control < stops.size(); ++control)
        if (player_.trial().stops()[control] != stops[control]) player_.setControl(control, stops[control]);
    player_.makeOwnRun();
    waitUntil([this] { return player_.step() != LessonPlayer::Step::Running; });
}

StageScene LessonRecorder::loadedScene() {
    player_.scene();  // starts to read the recordings
    waitUntil([this] { return !player_.results().loading(); });
    return player_.scene();
}

std::unique_ptr<StageView> LessonRecorder::makeView() {
    const LessonView& view = *player_.page().view;
    if (StageView* made = makeStageView(view.kind)) return std::unique_ptr<StageView>(made);
    return std::make_unique<LessonPanel>(LessonPanel::Parts{controller_, live_, focus_, room_},
                                         LessonPanel::earlierRuns(player_, view));
}

LessonOutcome LessonRecorder::outcomeOf(const LessonQuestion& question) {
    if (question.kind == Question::Kind::Curve) player_.results().store(question.run);
    waitUntil([this] { return !player_.results().loading(); });
    LessonProgress::Answer answer{.skipped = true};
    recordResult(player_.lesson(), question, player_.results(), answer);
    return ui::outcomeOf(player_.lesson(), question, answer, player_.results());
}

}  // namespace rondo::ui
