#pragma once

#include <QObject>
#include <vector>

#include "engine/studies/fair_check.h"

namespace rondo::ui {

class BackgroundRuns;

/// Runs a fair check (engine/studies/fair_check.h) in the background. Its runs leave no recordings, and so
/// stay out of Compare. Thread: GUI only.
class FairChecker final : public QObject {
    Q_OBJECT
  public:
    /// `program` is rondo-cli.
    FairChecker(const QString& program, QObject* parent);

    /// Replaces the check under way. Whatever is `known`, or has run for an earlier check, is not run again.
    void start(std::vector<RunSpec> alternatives, std::vector<Metric> measure,
               const std::vector<RunOutcome>& known = {});
    /// Keeps the results so far.
    void stop();
    void forget();

    bool isRunning() const;
    /// True if the latest check, complete or not, compares exactly these settings.
    bool isAbout(const std::vector<RunSpec>& alternatives) const;
    /// One for each alternative; empty until the check is complete.
    const std::vector<RunOutcome>& outcomes() const { return check_.outcomes; }
    /// "3 of about 12"
    QString progress() const;

  Q_SIGNALS:
    void changed();
    void completed();
    void failed(const QString& why);

  private:
    void runNext();

    BackgroundRuns* trainer_;
    std::vector<RunSpec> alternatives_;
    std::vector<Metric> measure_;
    KnownRuns results_;
    FairCheck check_;
    std::size_t runsDone_ = 0, runsInAll_ = 0;  ///< the latter is an estimate
};

}  // namespace rondo::ui
