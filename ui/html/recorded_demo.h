#pragma once

#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

/// The demo around the slides of a step.
struct SlideDemo {
    Preset preset;
    AnswerFigure answer;  ///< without a series, it gets no slide
};

/// The demo that a recording keeps; it has no question if there is none. The other alternatives of a
/// simulated run are run now. `warning` gets the reason if there is no answer. Thread: GUI only.
SlideDemo recordedDemo(const RunStore& store, QString& warning);

}  // namespace rondo::ui
