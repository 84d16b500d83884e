#pragma once

#include <QByteArray>

#include "engine/lessons/glossary.h"
#include "ui/html/lesson_recorder.h"

namespace rondo::ui {

/// A PDF with each page of the recorder's lesson as a presentation first shows it. The runs that the recorder
/// has made are not made again. Throws what the recorder throws. Thread: GUI only.
QByteArray lessonSlides(LessonRecorder& recorder, const Glossary& glossary);
/// The same with a further sheet for each narrated stop.
QByteArray narratedSlides(LessonRecorder& recorder, const Glossary& glossary);
/// The stops of the first page that has any, as a GIF; empty if no page has.
QByteArray narratedGif(LessonRecorder& recorder, const Glossary& glossary);

}  // namespace rondo::ui
