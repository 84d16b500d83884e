#pragma once

#include <QByteArray>

#include "engine/lessons/glossary.h"
#include "ui/html/lesson_recorder.h"

namespace rondo::ui {

/// A PDF with each page of the recorder's lesson as a presentation first shows it. The runs that the recorder
/// has made are not made again. Throws what the recorder throws. Thread: GUI only.
QByteArray lessonSlides(LessonRecorder& recorder, const Glossary& glossary);

}  // namespace rondo::ui
