#include "ui/pages/runs/deleted_runs.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <utility>

#include "ui/run/sources/recordings.h"

namespace rondo::ui {

QStringList DeletedRuns::remove(const QStringList& files) {
    QStringList left;
    std::vector<Deleted> gone;
    for (const QString& file : files) {
        QString place;
        if (!QFile::moveToTrash(file, &place) || place.isEmpty()) {
            if (QFile::exists(file)) left << file;
            continue;
        }
        gone.push_back({file, place});
        const QString weights = RecordingsFolder::weightsOf(file);
        if (QFile::exists(weights) && QFile::moveToTrash(weights, &place)) gone.push_back({weights, place});
    }
    if (!gone.empty()) latest_ = std::move(gone);
    return left;
}

QStringList DeletedRuns::putBack() {
    QStringList missing;
    for (const Deleted& one : std::exchange(latest_, {})) {
        if (!QFile::rename(one.inTrash, one.file)) {
            missing << one.file;
            continue;
        }
        // Beside the files of a trash lies a note for each, with its former place (freedesktop.org).
        const QFileInfo trashed(one.inTrash);
        QFile::remove(QDir(trashed.absolutePath() + QStringLiteral("/../info"))
                          .filePath(trashed.fileName() + QStringLiteral(".trashinfo")));
    }
    return missing;
}

}  // namespace rondo::ui
