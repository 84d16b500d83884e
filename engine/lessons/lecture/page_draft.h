#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/lessons/experiment.h"
#include "engine/lessons/lesson.h"
#include "engine/results/example_question.h"

namespace rondo {

/// What the Lab shows.
struct PageSubject {
    struct Run {
        RunSpec spec;                ///< ignored if there is a recording
        std::string recording = {};  ///< empty if these settings have not run
        std::string label = {};      ///< empty unless the user has named the run
    };
    std::vector<Run> runs;
    /// The name of the Lab's large panel, or else "map", "derivation" or "bars".
    std::string picture;
    std::optional<double> moment = {};  ///< in seconds, if the user has placed the playhead
    ExampleQuestion question = {};      ///< has the pinned controls and the measures
    std::vector<LessonView::Option> options = {};  ///< of the view, such as the quantity and axis of curves
    std::string hint = {};                         ///< of the question
    /// Those of the first control. The page keeps them if only training shows what that control does.
    std::vector<Run> alternatives = {};
};

/// A view that the lecturer can choose for a page.
struct ViewChoice {
    std::string label, picture;  ///< `picture` is as in PageSubject
    std::vector<LessonView::Option> options = {};
    bool isCurrent = false;
};
/// The views that can show these runs. Curves keep the quantity of `current`.
std::vector<ViewChoice> viewChoicesFor(const LessonView& current, std::span<const Experiment> runs);

/// A run of a new page, with the name and the files that it has in the lecture.
struct DraftRun {
    LessonRun run;
    Experiment settings;
    boost::json::value metrics;  ///< measured, or else predicted
};

/// A name for each run that tells it from the others, or else names its alternative of the question.
std::vector<std::string> labelsFor(std::span<const RunSpec> runs, const ExampleQuestion& question);
// The first words of a page, as they would be typed. They follow from the settings, and never give a result.
std::string firstTitleOf(std::span<const Experiment> runs);
std::string firstTextOf(std::span<const Experiment> runs);

/// A recording that a page's control needs in the lecture's folder.
struct RecordingCopy {
    std::string from, to;
};

struct PagePicture {
    std::string kind, x, y;             ///< the last two are of curves
    std::string view;                   ///< its block
    std::vector<std::string> controls;  ///< their blocks
    std::vector<std::string> leftOut;   ///< sentences that name what the Lab shows and the page does not
    std::vector<RecordingCopy> copies = {};
};
/// Predicts each value of each control, which takes some milliseconds for a small cluster.
Result<PagePicture> pictureFor(const PageSubject& subject, std::span<const DraftRun> runs,
                               const std::string& presets);

}  // namespace rondo
