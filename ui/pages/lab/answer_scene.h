#pragma once

#include "ui/pages/course/player/stage_scene.h"
#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

/// One measure of an answer, as the bars or the points of a lesson. The figure must have a series.
StageScene sceneOfAnswer(const AnswerFigure& figure, std::size_t measure);

/// What the charts of an answer do not say themselves, longest wording first.
QStringList keyOfAnswer(const AnswerFigure& figure);

}  // namespace rondo::ui
