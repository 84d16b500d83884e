#pragma once

#include <QDir>

#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

/// The demo around the slides of a step.
struct SlideDemo {
    Preset preset;
    AnswerFigure answer;    ///< without a series, it gets no slide
    QString contrast = {};  ///< the recording of the second alternative to narrate, if any
};

/// The demo that a recording keeps; it has no question if there is none. The other alternatives of a
/// simulated run are run now, and recorded in `folder`. `warning` gets the reason if there is no answer.
/// Thread: GUI only.
SlideDemo recordedDemo(const RunStore& store, const QDir& folder, QString& warning);

}  // namespace rondo::ui
