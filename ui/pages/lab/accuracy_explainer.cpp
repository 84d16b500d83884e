#include "ui/pages/lab/accuracy_explainer.h"

#include <cmath>
#include <utility>

#include "engine/base/result.h"
#include "ui/kit/number_text.h"
#include "ui/run/sources/background_runs.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

AccuracyExplainer::AccuracyExplainer(const RunStore& store, const Focus& focus, const QString& program,
                                     QObject* parent)
    : QObject(parent),
      store_(store),
      focus_(focus),
      action_(tr("Explain the accuracy")),
      trainer_(new BackgroundRuns(program, this)) {
    connect(&action_, &QAction::triggered, this, &AccuracyExplainer::start);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) forget();
        if (changes.reset || changes.state) refreshAction();
    });
    connect(&focus_, &Focus::liarsHiddenChanged, this, [this] {
        if (focus_.liarsHidden()) forget();
        refreshAction();
    });
    connect(trainer_, &BackgroundRuns::finished, this,
            [this](const RunOrder& order, const RunOutcome& outcome) {
                trainedSeconds_ += static_cast<double>(sinceResult_.restart()) / 1000;
                arrived_.emplace_back(order.purpose, outcome);
                if (const std::optional<Report>& report = store_.result(); report && !trainer_->isRunning())
                    advance(*report);
                Q_EMIT changed();
            });
    connect(trainer_, &BackgroundRuns::failed, this, [this](const RunOrder& /*order*/, const QString& why) {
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
    const bool isDone = progress_.ablation && progress_.next.empty();
    if (!isDone && !std::exchange(isTraining_, true)) advance(*report);
    Q_EMIT changed();
    Q_EMIT wanted();
}

void AccuracyExplainer::advance(const Report& report) {
    job_.start(
        [before = progress_.ablation, run = progress_.ablation ? Report() : report,
         arrived = arrived_](const std::stop_token&) {
            try {
                const auto ablation = std::make_shared<Ablation>(before ? *before : Ablation(run));
                for (const auto& [purpose, outcome] : arrived) ablation->add(purpose, outcome);
                Ablation::Progress now = ablation->progress();
                return Progress{ablation, std::move(now.next), now.runsLeft, std::move(now.explanation)};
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
    arrived_.clear();
    isTraining_ = !progress_.next.empty();
    sinceResult_.start();
    for (const Trial& trial : progress_.next) trainer_->start({trial.spec, trial.purpose});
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
    arrived_.clear();
    trainedSeconds_ = 0;
    stop();
    hide();
}

QString AccuracyExplainer::progressText() const {
    if (!isTraining_)
        return progress_.ablation && progress_.next.empty()
                   ? QString()
                   : tr("Stopped. %1 again to continue.").arg(action_.text());
    if (!progress_.ablation) return tr("Looking for suspects…");
    const std::size_t done = progress_.ablation->runsDone() + arrived_.size();
    const std::size_t runsLeft = std::max(progress_.runsLeft, arrived_.size() + 1) - arrived_.size();
    const std::optional<Report>& report = store_.result();
    const double ofRun =
        done > 0 ? trainedSeconds_ / static_cast<double>(done)
                 : report.transform([](const Report& run) { return run.wallSeconds; }).value_or(0);
    const double left = std::max(1.0, static_cast<double>(runsLeft) * ofRun);
    const QString time =
        left < 90 ? tr("%1 s").arg(5 * std::ceil(left / 5)) : tr("%1 min").arg(std::ceil(left / 60));
    return tr("Simulating variant %1 of about %2, with about %3 to go.")
        .arg(done + 1)
        .arg(done + runsLeft)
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
