#pragma once

#include <QString>
#include <optional>

#include "engine/lessons/answers/answers_file.h"
#include "ui/pages/course/worksheet.h"

class QMenu;
class QWidget;

namespace rondo::ui {

class MessageBar;
class Session;

/// The dialogs that save a worksheet. Everything it refers to must outlive it. Thread: GUI only.
struct WorksheetSaver {
    QWidget& window;
    Session& session;
    MessageBar& messages;

    /// Asks for the student's name and for a file, writes it, and reports how that went. Returns the name, or
    /// nothing if the user cancelled.
    std::optional<QString> save(const WorksheetSource& source) const;
    /// The same for an answers file. `answers` comes from blankAnswers().
    std::optional<QString> saveAnswers(const WorksheetSource& source, AnswersFile answers) const;

    /// Adds a submenu with the worksheets of the first edition of the built-in lessons, if the session has
    /// work in any of them. `recordings` is the folder that holds the lessons' folders.
    void addEarlierEdition(QMenu& menu, const QString& resources, const QString& recordings) const;
};

}  // namespace rondo::ui
