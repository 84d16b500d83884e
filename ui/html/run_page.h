#pragma once

#include <QByteArray>
#include <QString>
#include <optional>

namespace rondo::ui {

struct RunPageOptions {
    std::optional<int> step;  ///< counted from 1, as it is shown; by default a typical step
    bool withSource = false;  ///< of a script
    bool hideAttackers = false;
};

/// A recording as one HTML file: its verdict, picture, timeline and curves, with a replay of one step. Throws
/// BadInput. Thread: GUI only.
QByteArray runPage(const QString& recording, const RunPageOptions& options, const QString& resources);

}  // namespace rondo::ui
