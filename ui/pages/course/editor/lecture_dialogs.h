#pragma once

#include <QString>

class QWidget;

namespace rondo::ui {

class Session;

/// Asks for a lecture's name, and returns the file that it has or would have in a folder of that name. Empty
/// if the user has cancelled.
QString askForLectureFile(QWidget& window, Session& session);

}  // namespace rondo::ui
