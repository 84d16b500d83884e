#pragma once

#include <vector>

#include "engine/studies/study.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// The runs of a report for the Compare tab. The values of a sweep's first key have a colour each, and the
/// combinations of its other keys a dash pattern. They are not kept, since the file has them, and count as
/// begun shortly before `written`.
std::vector<KeptRuns::Entry> entriesOfStudy(const Study& study, qint64 written);

}  // namespace rondo::ui
