#pragma once

#include <QObject>
#include <optional>
#include <vector>

#include "ui/kit/side_job.h"
#include "ui/views/comparison/answer_figure.h"
#include "ui/views/comparison/outcome.h"

namespace rondo::ui {

class FairChecker;
class QuestionPage;
class RunController;
class RunStarter;
class SettingsDocument;
class BackgroundRuns;

/// The results that the open example has had for any of its settings. It charts those of the first control's
/// alternatives, words the answer, and runs missing alternatives in the background. Thread: GUI only.
class ExampleAnswers final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QuestionPage& page;
        const SettingsDocument& document;
        const RunController& controller;
        const RunStarter& starter;
        const KeptRuns& kept;  ///< has the question
        QString program;       ///< rondo-cli
    };
    struct Result {
        RunOutcome outcome;
        QString recording = {};
        bool isFromBackground = false;
    };
    ExampleAnswers(Parts parts, QObject* parent);

    /// Forgets everything, for another example.
    void reset();
    /// Null if these settings have not run to their end.
    const Result* resultOf(const RunSpec& spec) const;
    std::size_t count() const { return results_.size(); }
    /// Empty unless the run has ended by itself, as its settings describe it.
    std::optional<RunOutcome> outcomeIn(const RunStore& store) const;
    void add(Result result);
    /// A result from before the demo was opened. It stays hidden until its settings are to run in the
    /// background.
    void remember(Result result) { remembered_.push_back(std::move(result)); }
    /// The user has turned to these settings, so they are compared with those before them.
    void visit(const RunSpec& spec);
    /// Gets a result for settings whose run on the screen will not give one soon.
    void runInBackground(const RunSpec& spec);
    /// Runs the missing alternatives if they are simulated, for the pages of the demo.
    void runForPresentation();
    bool isRunning() const;

    /// The result of the present settings, and the one that it is compared with. Either may be null.
    const Result* current() const;
    const Result* reference() const { return reference_ ? resultOf(*reference_) : nullptr; }
    /// The example's conclusion. Failing that, it compares these two, or else all alternatives, or describes
    /// the current result alone.
    const ChangeOutcome& answer() const { return answer_; }
    /// True once there are two results for the large chart.
    bool hasChart() const;
    AnswerGrid grid() const;
    /// True if grid() has the results of a fair check.
    bool isCheckedFairly() const;
    bool comparesRuns() const { return compares_; }
    /// The settings of the run on the screen; empty if there is none.
    std::optional<RunSpec> shownSpec() const;
    /// True if the user has injected a fault into the run on the screen, which its settings then do not
    /// describe.
    bool isDisturbed() const;
    void setHidesAttack(bool on);

  Q_SIGNALS:
    void changed();
    /// Run all has a result for each alternative.
    void chartCompleted();
    void addedInBackground(const QString& recording);
    void failed(const QString& why);

  private:
    const ExampleQuestion& question() const { return parts_.kept.question(); }
    bool runsOnScreen(const RunSpec& spec) const;
    /// The valid alternatives of the first control.
    std::vector<RunSpec> validAlternatives() const;
    /// That of the fair check, if these are the settings of a checked alternative. An exact prediction stands
    /// in for a run that is queued.
    std::optional<RunOutcome> outcomeOf(const std::optional<RunSpec>& spec) const;
    using Column = std::vector<std::optional<RunSpec>>;
    /// The alternatives at each value of the second control; empty if the present settings have none of them.
    const std::vector<Column>& columns() const;
    bool isInColumns(const RunSpec& spec) const;
    AnswerChart::Entry entryOf(const std::optional<RunSpec>& spec) const;
    /// The alternatives without a result, and then those in the other columns.
    std::vector<RunSpec> missingRuns() const;
    bool isAlternative(const RunSpec& spec) const;
    void keepPreviousAlternatives();
    void toggleRunAll();
    void runNext();
    void predictQueue();
    void onSettings();
    void onRunEnded();
    void refresh();
    void wordAnswer();

    const Parts parts_;
    BackgroundRuns* trainer_;
    FairChecker* checker_;
    std::vector<Result> results_, remembered_;
    std::vector<std::pair<RunSpec, std::optional<RunOutcome>>> predicted_;  ///< of the queue
    std::vector<RunSpec> queue_;                              ///< includes the runs that the trainer has
    std::vector<std::optional<RunSpec>> charted_, previous_;  ///< now, and before another control moved
    std::size_t runAllCount_ = 0;  ///< the runs that Run all has queued, until the queue is empty
    QString previousPhrase_;
    mutable std::vector<Column> columns_;
    mutable Column columnsOf_;
    std::optional<RunSpec> visited_, reference_;
    ChangeOutcome answer_;
    bool owesChart_ = false, compares_ = false, hidesAttack_ = false;
    SideJob predictor_;
};

}  // namespace rondo::ui
