#pragma once

#include "ui/html/run_page.h"

namespace rondo::ui {

inline constexpr qsizetype kMaxGifBytes = 3'000'000;

struct RunSlides {
    QByteArray bytes;
    QString warning;  ///< what is missing from the recording, if anything
};

/// The narration of one step of a recording: a PDF with a page for each stop, or a GIF that moves from stop
/// to stop. Throws BadInput. Thread: GUI only.
RunSlides runSlides(const QString& recording, const RunPageOptions& options, bool asGif);

}  // namespace rondo::ui
