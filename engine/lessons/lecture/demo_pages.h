#pragma once

#include <optional>

#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lecture/page_draft.h"
#include "engine/lessons/lecture/question_draft.h"
#include "engine/lessons/lecture/run_files.h"
#include "engine/studies/answer.h"

namespace rondo {

/// A demo with the alternatives that have run.
struct DemoSubject {
    /// It has the demo's own picture, and recordings: of each alternative of the first control, of the chosen
    /// one alone, or of none.
    PageSubject all;
    std::size_t chosen = 0;  ///< the run whose step is narrated
    /// The chosen run is the last one, and none of the alternatives: it has another value, or a fault.
    bool isChosenApart = false;
    std::string conclusion = {}, why = {};
};

/// Asks which of the runs is best in this metric. Those that are about as good as the best are not offered,
/// unless all are. Empty if none has a value, or if there are too many for one question.
std::optional<QuestionDraft> voteOn(Metric metric, std::span<const NamedOutcome> runs);

/// The pages of a demo, to follow those of `lesson`: its question as a vote, a step, the contrast, its own
/// picture, and the answer. `runs` are those of `demo`. One run gives no vote and no answer, and without any
/// the question is followed by a page that waits for them.
Result<std::vector<PageSource>> pagesOfDemo(const DemoSubject& demo, std::span<const DraftRun> runs,
                                            const Lesson& lesson, const NewRunFiles& files,
                                            const std::string& presets);

}  // namespace rondo
