#pragma once

#include "ui/html/recorded_demo.h"
#include "ui/html/run_page.h"

namespace rondo::ui {

struct Panel;

inline constexpr qsizetype kMaxGifBytes = 3'000'000;

struct RunSlides {
    QByteArray bytes;
    QString warning;  ///< what is missing from the recording, if anything
};

/// What the window knows beyond the recording.
struct LabSlides {
    SlideDemo demo;
    const Panel* picture = nullptr;  ///< the demo's own, or else the one that is featured
    bool lacksRuns = false;          ///< of simulated alternatives, which the export then runs itself
};

/// The narration of one step of a recording: a PDF with a page for each stop, or a GIF that moves from stop
/// to stop. The PDF of a demo has the same slides as its presentation. Throws BadInput. Thread: GUI only.
RunSlides runSlides(const QString& recording, const RunPageOptions& options, bool asGif,
                    const std::optional<LabSlides>& lab = {});

}  // namespace rondo::ui
