#pragma once

#include <QWidget>

#include "engine/lessons/poll.h"
#include "ui/draw/theme.h"

namespace rondo::ui {

/// The answers of a revealed poll, with its outcome over them: a bar for each choice or order, a histogram of
/// numbers, all curves in one plot. `own`: this student's answer, which is marked; may be empty. The widget
/// shows this one state and needs no style sheet. Thread: GUI only.
QWidget* makePollChart(const Poll& poll, const AnswerValues& own, const Theme& theme, QWidget* parent);

/// The same in sentences: "12 answers. Their median is 3 times. The runs show 8 times."
QString pollWords(const Poll& poll, const AnswerValues& own = {});
/// Who said what, a line for each answer; empty for a poll without names.
QString pollNames(const Poll& poll);

}  // namespace rondo::ui
