#pragma once

#include "app/desktop/command_line.h"

namespace rondo::desktop {

/// Runs --export-html or --export-course, and returns the exit code. It needs a QApplication.
int exportPages(const Request& request, const QString& resources);

}  // namespace rondo::desktop
