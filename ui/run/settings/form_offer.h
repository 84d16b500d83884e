#pragma once

#include <QString>
#include <optional>
#include <string>

#include "ui/run/settings/own_settings.h"

namespace rondo::ui {

/// What the form says about the settings as a whole, with a change that only the user's click applies.
struct FormOffer {
    QString text = {};    ///< empty if there is nothing to say
    QString button = {};  ///< empty if no change is offered
    RunSpec changed = {};
    bool isProblem = false;
};

/// Why the choice at `path` cannot work with the other settings, and a small change that lets it. Without
/// such a change, it offers `lastValid`. Empty if none of the problems is a conflict.
FormOffer conflictOffer(const ResolvedRun& run, const Problems& problems, const std::string& path,
                        const RunSpec& lastValid);

/// Offers the experiment that a GPT or Llama has replaced, once the user leaves the strategy "large model".
FormOffer trainedModelOffer(const ResolvedRun& run, const OwnSettings& own);

/// The slow-motion factor and the expected duration of a run on this PC. It offers to shorten a long run.
FormOffer slowMotionOffer(const ResolvedRun& run);

}  // namespace rondo::ui
