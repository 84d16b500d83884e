#pragma once

#include "ui/pages/lab/fair_checker.h"
#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

/// Checks the ticked runs of the Compare tab fairly, and charts the result until other runs are ticked.
/// Thread: GUI only.
class TickedRunsCheck final : public QObject {
    Q_OBJECT
  public:
    /// `program` is rondo-cli.
    TickedRunsCheck(const KeptRuns& kept, const QString& program, QObject* parent);
    /// Returns why these runs cannot be checked, or nothing if the check has begun.
    QString start();
    FairChecker& checker() { return *checker_; }
    /// Whether the Lab's large chart shows the check.
    bool isShown() const { return isShown_; }
    void hide();
    AnswerFigure figure() const;

  private:
    std::vector<KeptRuns::Entry> ticked() const;
    std::vector<RunSpec> tickedSettings() const;

    const KeptRuns& kept_;
    FairChecker* checker_;
    std::vector<Metric> measure_;
    bool isShown_ = false;
};

}  // namespace rondo::ui
