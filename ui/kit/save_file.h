#pragma once

#include <QByteArray>
#include <QEvent>
#include <QObject>
#include <QString>
#include <QStringList>
#include <functional>
#include <vector>

#include "engine/base/output_check.h"

class QWidget;

namespace rondo::ui {

/// What files with a suffix are called: {"Recordings", "rondo"}.
struct FileKind {
    QString name, suffix;
};

/// Tells askWhereToSave() which files the settings in a window refer to, so that it does not offer to replace
/// them. It belongs to that window.
class ProtectedInputs final : public QObject {
  public:
    ProtectedInputs(QObject* window, std::function<std::vector<InputFile>()> inputs);
    /// Why `file` must not be saved from `widget`, whose window need not have inputs; empty if it may be.
    static QString whyRefused(const QWidget* widget, const QString& file);

  private:
    const std::function<std::vector<InputFile>()> inputs_;
};

/// Asks where to save a file; empty if the user cancels. `proposed`: folder and name, whose suffix says which
/// kind is chosen at first. A name that ends in none of these suffixes gets that of the chosen kind.
/// Asks again if the file is an input of the run or is being recorded.
QString askWhereToSave(QWidget* parent, const QString& title, const QString& proposed,
                       const std::vector<FileKind>& kinds);

/// Empty when the file was written, else why not. A file that can't be written whole stays as it was.
QString saveFile(const QString& file, const QByteArray& bytes);

/// What the application receives from announceExport().
struct ExportEvent final : QEvent {
    static const Type kType;
    explicit ExportEvent(QStringList written) : QEvent(kType), files(std::move(written)) {}
    QStringList files;
};

/// Call it when the files that a user has asked for are complete, so that a browser tab can offer them.
/// Thread: GUI only.
void announceExport(const QStringList& files);

/// "ring-of-four-timeline": a name, without suffix, for a file about a run or a schedule.
QString fileNameFor(const QString& subject, const QString& what = {});

}  // namespace rondo::ui
