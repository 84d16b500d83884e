#pragma once

#include <QString>

#include "engine/lessons/lecture/lecture.h"
#include "ui/run/settings/presets.h"

namespace rondo::ui {

/// A demo with its conclusion. `recordings` has a complete one for each value of the first control, or an
/// empty name where that value is invalid; it is empty if they have not all run. `shown` is the recording to
/// narrate, and may be empty.
DemoSubject subjectOfDemo(const Preset& demo, const QStringList& recordings, const QString& shown);

/// Writes the demo's pages into an empty folder.
Result<Lecture> lectureOfDemo(const DemoSubject& demo, const QString& folder, const QString& resources);

}  // namespace rondo::ui
