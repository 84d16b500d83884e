#pragma once

#include <QByteArray>
#include <QString>
#include <optional>

namespace rondo::ui {

class RunStore;
struct StepPoint;

struct RunPageOptions {
    std::optional<int> step;  ///< counted from 1, as it is shown; by default a typical step
    bool withSource = false;  ///< of a script
    bool hideAttackers = false;
    bool onTimeline = false;  ///< a narrated step is shown there, and without its demo
};

/// Waits until the recording is in the store, and returns what is missing from it. Throws BadInput.
QString loadRecording(const QString& file, RunStore& store);
/// The step that --step names. Throws BadInput.
const StepPoint& numberedStep(const RunStore& store, int number);

/// A recording as one HTML file: its verdict, picture, timeline and curves, with a replay of one step. Throws
/// BadInput. Thread: GUI only.
QByteArray runPage(const QString& recording, const RunPageOptions& options, const QString& resources);

}  // namespace rondo::ui
