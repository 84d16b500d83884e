#pragma once

#include <QAction>
#include <QElapsedTimer>
#include <memory>
#include <optional>

#include "engine/explanation/ablation.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/focus.h"
#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

class BackgroundRuns;

/// Explains the accuracy of the finished run in the store, by training its variants in the background. They
/// leave no recordings, and so stay out of Compare. Another run ends the explanation. Thread: GUI only.
class AccuracyExplainer final : public QObject {
    Q_OBJECT
  public:
    /// `program` is rondo-cli.
    AccuracyExplainer(const RunStore& store, const Focus& focus, const QString& program, QObject* parent);
    /// Starts or continues the explanation, or shows it again.
    QAction& action() { return action_; }
    bool isTraining() const { return isTraining_; }
    /// Keeps what is known so far.
    void stop();
    /// Whether the Lab's large chart shows the explanation.
    bool isShown() const { return isShown_; }
    void hide();
    AnswerFigure figure() const;
    /// The change behind a row of the figure, if the user can choose it.
    std::optional<RunRemedy> remedyIn(std::size_t row) const;

  Q_SIGNALS:
    void wanted();
    void changed();
    void failed(const QString& why);

  private:
    /// What follows from the results so far.
    struct Progress {
        std::shared_ptr<const Ablation> ablation = {};
        std::vector<Trial> next = {};
        std::size_t runsLeft = 0;
        std::optional<Explanation> explanation = {};
        QString problem = {};
    };
    void start();
    /// Makes the next state on another thread, because it validates many settings.
    void advance(const Report& report);
    void take(Progress progress);
    void forget();
    void refreshAction();
    QString progressText() const;

    const RunStore& store_;
    const Focus& focus_;
    QAction action_;
    BackgroundRuns* trainer_;
    SideJob job_;
    Progress progress_;
    std::vector<std::pair<RunPurpose, RunOutcome>> arrived_;  ///< results that `progress_` does not have yet
    QElapsedTimer sinceResult_;
    double trainedSeconds_ = 0;  ///< for all results so far
    bool isTraining_ = false, isShown_ = false;
};

}  // namespace rondo::ui
