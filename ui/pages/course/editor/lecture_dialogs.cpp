#include "ui/pages/course/editor/lecture_dialogs.h"

#include <QDir>
#include <QFileDialog>

#include "ui/pages/session.h"
#include "ui/tr.h"

namespace rondo::ui {

QString askForLectureFile(QWidget& window, Session& session) {
    const auto outsideOfLecture = [](QDir folder) {
        if (folder.exists(folder.dirName() + QStringLiteral(".md"))) folder.cdUp();
        return folder;
    };
    QString file =
        QFileDialog::getSaveFileName(&window, tr("Name the lecture, and choose where to keep its folder"),
                                     outsideOfLecture(session.folder()).filePath(tr("Lecture")),
                                     tr("Lectures (*.md)"), nullptr, QFileDialog::DontConfirmOverwrite);
    if (file.isEmpty()) return {};
    session.keepFolderOf(file);
    const QFileInfo chosen(file);
    if (chosen.isFile()) return file;
    const QString title =
        file.endsWith(u".md", Qt::CaseInsensitive) ? chosen.completeBaseName() : chosen.fileName();
    return outsideOfLecture(chosen.dir()).filePath(title + u'/' + title + QStringLiteral(".md"));
}

}  // namespace rondo::ui
