#pragma once

#include <QString>
#include <QStringList>
#include <memory>
#include <optional>

#include "engine/studies/study_grid.h"

namespace rondo::ui {

/// What the Lab shows of a study, and what its button would make. Thread: any.
struct StudyPreview {
    /// With the runs that the stored study has for it.
    std::shared_ptr<const Study> study = {};
    std::optional<StudyGrid> grid = {};
    bool continues = false;  ///< the stored study; otherwise it needs a file of its own
    QString problem = {};    ///< why it cannot run; if its plan is not valid, there is no study either
    std::optional<double> secondsLeft = {};

    /// The stored study as it is. `sweep` may extend it. If that lacks some of its values, or if there is no
    /// stored study, the preview is of a new one with these `settings`.
    static StudyPreview of(const std::shared_ptr<const Study>& stored,
                           const std::optional<Result<Sweep>>& sweep, const boost::json::value& settings);

    /// "29 of 36 runs · about 14 min left"
    QString progress(bool isRunning) const;
    /// The same with what has gone wrong.
    QString status(bool isRunning) const;
    /// The options of `rondo-cli run` that give its plan.
    QStringList sweepOptions() const;
};

/// The report of a study or run, without what the window does not need. Null after a problem.
struct StudyReading {
    std::shared_ptr<const Study> study = {};
    QString problem = {};

    static StudyReading of(const QString& file);
};

}  // namespace rondo::ui
