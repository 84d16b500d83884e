#pragma once

#include <QJsonObject>
#include <functional>

#include "engine/lessons/glossary.h"
#include "ui/html/lesson_recorder.h"
#include "ui/html/packed_page.h"

namespace rondo::ui {

/// Every combination of a page's controls is drawn beforehand.
inline constexpr std::size_t kMaxControlPositions = 256;
std::size_t controlPositions(const LessonPage& page);

/// True if the page's view would draw samples that one of its runs keeps private.
bool showsPrivateSamples(const StageScene& scene);

/// Plays the recorder's lesson from its first page, and returns the contents of
/// resources/web/export/lesson.html. `data` has what the page needs to know about the course. `beginPage` is
/// called with each page's index. Throws what the recorder throws. Thread: GUI only.
PageContents packedLesson(LessonRecorder& recorder, const Glossary& glossary, QJsonObject data,
                          const std::function<void(int)>& beginPage);

}  // namespace rondo::ui
