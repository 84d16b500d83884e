#pragma once

#include "ui/html/run_page.h"

namespace rondo::ui {

struct RunSlides {
    QByteArray bytes;
    QString warning;  ///< what is missing from the slides, if anything
};

/// The narration of one step of a recording: a PDF with a page for each stop, or a GIF that moves from stop
/// to stop. A recording of a demo gets the demo's lesson, and `file` may also be a lesson. Throws BadInput.
/// Thread: GUI only.
RunSlides runSlides(const QString& file, const RunPageOptions& options, bool asGif, const QString& resources);

}  // namespace rondo::ui
