#pragma once

#include <cstdint>

namespace rondo::ui {

/// How the run on the screen relates to the settings in the form. VerdictStrip decides it for the whole Lab.
enum class FormAgreement : std::uint8_t {
    Agrees,         ///< it has these settings, or there is no run
    ShowsOtherRun,  ///< the picture stays with the run, and the top bar names that run
    ResultsFaded    ///< the form's settings are the subject, and what cannot preview them is faded
};

}  // namespace rondo::ui
