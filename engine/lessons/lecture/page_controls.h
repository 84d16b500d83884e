#pragma once

#include "engine/lessons/lecture/page_draft.h"
#include "engine/lessons/lecture/page_measures.h"

namespace rondo {

/// The block for a control that is pinned in the Lab. It has the values at which `view` and `measures` can be
/// predicted for all runs. The problem says why the page cannot have it, to follow "because".
Result<std::string> controlBlockFor(const ExampleControl& control, const ExampleQuestion& question,
                                    const LessonView& view, std::span<const PageMeasure> measures,
                                    std::span<const DraftRun> runs, const std::string& presets);

/// The block for the subject's first control, with a recording for each alternative that `view` can show.
/// `copies` gets those that exist already. Empty if `run` is none of the alternatives, or the only one.
std::string recordedControlFor(const PageSubject& subject, const LessonView& view, const DraftRun& run,
                               const std::string& presets, std::vector<RecordingCopy>& copies);

/// The words on the Lab's control.
std::string labelOfControl(const ExampleControl& control, const RunSpec& spec);

}  // namespace rondo
