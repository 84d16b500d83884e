#pragma once

#include <QByteArray>
#include <QTemporaryDir>
#include <functional>
#include <memory>
#include <vector>

#include "ui/html/course_site.h"

namespace rondo::desktop {

/// A process writes its lesson's PDF beside its HTML file, with this added to the name.
inline constexpr QLatin1String kSlidesEnding(".pdf");

/// Draws the lessons of a site side by side. Each gets a process of this program, with `--draw-lesson`,
/// because widgets paint on one thread only. Returns their files, or throws the first lesson's error.
///
/// `checkCancelled` is called several times a second, and may throw. `onPage` gets the title of the first
/// unfinished lesson whenever a process begins a page. No process outlives the call.
std::vector<ui::CourseSite::Files> drawLessons(const ui::CourseSite& site,
                                               const std::shared_ptr<QTemporaryDir>& scratch,
                                               const std::function<void()>& checkCancelled,
                                               const std::function<void(const QString&)>& onPage);

}  // namespace rondo::desktop
