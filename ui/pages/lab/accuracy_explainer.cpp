#include "ui/pages/lab/accuracy_explainer.h"

#include <cmath>
#include <utility>

#include "engine/base/result.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/run_store.h"
#include "ui/views/comparison/sweep_trainer.h"

namespace rondo::ui {

AccuracyExplainer::AccuracyExplainer(const RunStore& store, const Focus& focus, const QString& program,
                                     QObject* parent)
    : QObject(parent),
      store_(store),
      focus_(focus),
      action_(tr("Explain the accuracy")),
      trainer_(new SweepTrainer(program, this)) {
    connect(&action_, &QAction::triggered, this, &AccuracyExplainer::start);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) forget();
        if (changes.reset || changes.state) refreshAction();
    });
    connect(&focus_, &Focus::liarsHiddenChanged, this, [this] {
        if (focus_.liarsHidden()) forget();
        refreshAction();
    });
    connect(trainer_, &SweepTrainer::finished, this, [this](const RunOutcome& outcome) {
        trainedSeconds_ += static_cast<double>(sinceStart_.elapsed()) / 1000;
        advance([before = progress_.ablation, outcome] {
            Ablation ablation = *before;
            ablation.add(outcome);
            return ablation;
        });
    });
    connect(trainer_, &SweepTrainer::failed, this, [this](const QString& why) {
        stop();
        Q_EMIT failed(tr("A variant of the run could not be trained. %1").arg(why));
    });
    refreshAction();
}

void AccuracyExplainer::refreshAction() {
    const std::optional<Report>& report = store_.result();
    QString why = report ? QString::fromStdString(whyNotExplainable(*report)) : tr("Finish a run first.");
    if (focus_.liarsHidden()) why = tr("The explanation would give away the attack, which is hidden.");
    const bool isRare = report && judgedScoreOf(*report) == Metric::Auc;
    action_.setText(tr("Explain the %1")
                        .arg(QString::fromStdString(scoreNoun(isRare ? Metric::Auc : mainScoreOf(store_)))));
    action_.setEnabled(why.isEmpty());
    action_.setToolTip(why.isEmpty()
                           ? tr("Compares this run with one worker, and shows which settings cause the gap.")
                           : why);
}

void AccuracyExplainer::start() {
    const std::optional<Report>& report = store_.result();
    if (!report) return;
    isShown_ = true;
    const bool isDone = progress_.ablation && !progress_.next;
    if (!isDone && !std::exchange(isTraining_, true))
        advance([before = progress_.ablation, run = *report] { return before ? *before : Ablation(run); });
    Q_EMIT changed();
    Q_EMIT wanted();
}

void AccuracyExplainer::advance(std::function<Ablation()> make) {
    job_.start(
        [make = std::move(make)](const std::stop_token&) {
            try {
                const auto ablation = std::make_shared<const Ablation>(make());
                Ablation::Progress now = ablation->progress();
                return Progress{ablation, now.next.empty() ? std::nullopt : std::optional(now.next.front()),
                                now.runsLeft, std::move(now.explanation)};
            } catch (const BadInput& bad) {
                return Progress{.problem = QString::fromUtf8(bad.what())};
            }
        },
        [this](Progress progress) { take(std::move(progress)); });
}

void AccuracyExplainer::take(Progress progress) {
    if (!progress.problem.isEmpty()) {
        forget();
        return Q_EMIT failed(tr("This run cannot be trained again. %1").arg(progress.problem));
    }
    progress_ = std::move(progress);
    isTraining_ = progress_.next.has_value();
    sinceStart_.start();
    if (progress_.next) trainer_->start(progress_.next->spec);
    Q_EMIT changed();
}

void AccuracyExplainer::stop() {
    job_.cancel();
    trainer_->cancel();
    if (std::exchange(isTraining_, false)) Q_EMIT changed();
}

void AccuracyExplainer::hide() {
    if (std::exchange(isShown_, false)) Q_EMIT changed();
}

void AccuracyExplainer::forget() {
    progress_ = {};
    trainedSeconds_ = 0;
    stop();
    hide();
}

QString AccuracyExplainer::progressText() const {
    if (!isTraining_)
        return progress_.ablation && !progress_.next
                   ? QString()
                   : tr("Stopped. %1 again to continue.").arg(action_.text());
    if (!progress_.ablation) return tr("Looking for suspects…");
    const std::size_t done = progress_.ablation->runsDone();
    const std::optional<Report>& report = store_.result();
    constexpr double kStartSeconds = 0.5;
    const double ofRun = kStartSeconds + (report ? report->wallSeconds : 0);
    const double left = static_cast<double>(progress_.runsLeft) *
                        (done > 0 ? trainedSeconds_ / static_cast<double>(done) : ofRun);
    const QString time =
        left < 90 ? tr("%1 s").arg(5 * std::ceil(left / 5)) : tr("%1 min").arg(std::ceil(left / 60));
    return tr("Simulating variant %1 of about %2, with about %3 to go.")
        .arg(done + 1)
        .arg(done + progress_.runsLeft)
        .arg(time);
}

AnswerFigure AccuracyExplainer::figure() const {
    if (!progress_.explanation)
        return {.wordings = {tr("Rondo first trains one worker on the same samples.")},
                .detail = progressText(),
                .placeholder = tr("The gap appears once its learning rate is tuned, and the causes follow.")};
    AnswerFigure figure = figureOfExplanation(*progress_.explanation);
    figure.detail = (progressText() + u' ' + figure.detail).trimmed();
    return figure;
}

std::optional<RunRemedy> AccuracyExplainer::remedyIn(std::size_t row) const {
    const std::optional<Explanation>& explanation = progress_.explanation;
    return explanation && row < explanation->variants.size() ? explanation->variants[row].remedy
                                                             : std::nullopt;
}

}  // namespace rondo::ui
