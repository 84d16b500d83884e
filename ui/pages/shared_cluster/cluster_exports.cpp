#include "ui/pages/shared_cluster/cluster_exports.h"

#include <QClipboard>
#include <QDir>
#include <QFileInfo>
#include <QGuiApplication>
#include <QMenu>
#include <algorithm>

#include "engine/exports/jobs_export.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "ui/kit/toast.h"
#include "ui/pages/lab/picture_dialog.h"
#include "ui/pages/lab/picture_menu.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

/// A view in the size and theme of an exported image.
class ClusterViewCopy final : public QWidget {
  public:
    ClusterViewCopy(const ClusterView& view, const Theme& theme, QWidget& stage)
        : QWidget(&stage), view_(view), theme_(theme) {
        resize(stage.size());
        show();
    }

  protected:
    void paintEvent(QPaintEvent* /*event*/) override {
        QPainter painter(this);
        const int margin = theme_.space(2);
        view_.paint(painter, rect().adjusted(margin, margin, -margin, -margin), theme_);
    }

  private:
    const ClusterView& view_;
    const Theme& theme_;
};

Panel panelOfClusterView(ClusterView* view) {
    Panel made{"", {}, PanelPlace::Picture, view, {}, {}, {}, {}, {}, {}, {}, {}};
    made.mirror = [view](QWidget& stage, Focus&, const Theme& theme) {
        return new ClusterViewCopy(*view, theme, stage);
    };
    return made;
}

}  // namespace

ClusterExports::ClusterExports(ClusterPage& page, const ClusterSimulator& simulator,
                               const ClusterFocus& focus, Session& session, MessageBar& messages)
    : QObject(&page),
      page_(page),
      simulator_(simulator),
      focus_(focus),
      session_(session),
      messages_(messages) {
    panels_.reserve(page.views().size());
    for (ClusterView* view : page.views()) panels_.push_back(panelOfClusterView(view));
    for (const Panel& panel : panels_) {
        QWidget& view = *panel.widget;
        enabledWithResults(view.addAction(tr("Save image…"), this, [this, &panel] { saveImage(panel); }));
        enabledWithResults(view.addAction(tr("Copy image"), this, [this, &panel] { copyImage(panel); }));
        view.installEventFilter(this);
    }
}

QAction* ClusterExports::enabledWithResults(QAction* action) {
    connect(&simulator_, &ClusterSimulator::changed, action,
            [this, action] { action->setEnabled(simulator_.current()); });
    return action;
}

bool ClusterExports::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::ContextMenu) return false;
    openContextMenu(*watched, *event);  // a machine has a menu of its own
    return true;
}

void ClusterExports::fillMenu(QMenu& menu) {
    addFileEntry(menu, tr("Sa&ve recording as…"), {}, {tr("Recordings"), QStringLiteral("rondo")},
                 writeJobsRecording);
    QMenu& formats = *menu.addMenu(tr("&Export"));
    const auto addExport = [&](const QString& text, const char* suffix, const QString& what,
                               std::string (*bytesOf)(const SimulatedJobs&)) {
        addFileEntry(formats, text, what, {QString::fromLatin1(suffix).toUpper(), QLatin1String(suffix)},
                     [bytesOf](const std::string& file, const SimulatedJobs& jobs) {
                         const QString problem =
                             saveFile(QString::fromStdString(file), QByteArray::fromStdString(bytesOf(jobs)));
                         if (problem.isEmpty()) return Problems();
                         return Problems{{{}, problem.toStdString()}};
                     });
    };
    addExport(tr("&Jobs as CSV…"), "csv", tr("jobs"), jobsCsv);
    addExport(tr("&Spans as CSV…"), "csv", tr("spans"), jobSpansCsv);
    addExport(tr("&Perfetto trace…"), "pftrace", {}, jobsPerfetto);
    addExport(tr("&Gantt chart as SVG…"), "svg", tr("Gantt chart"), jobsSvg);
    menu.addSeparator();
    enabledWithResults(menu.addAction(tr("Save &image…"), this, [this] {
        saveImage(currentPanel());
    }))->setShortcut(Qt::CTRL | Qt::Key_P);
    enabledWithResults(menu.addAction(tr("Cop&y image"), this, [this] {
        copyImage(currentPanel());
    }))->setShortcut(Qt::CTRL | Qt::SHIFT | Qt::Key_P);
}

void ClusterExports::addFileEntry(QMenu& menu, const QString& text, const QString& what, const FileKind& kind,
                                  const Writer& write) {
    enabledWithResults(menu.addAction(text, this, [this, what, kind, write] {
        const std::shared_ptr<const ClusterIndex> index = focus_.index();
        const QString file = askForFile(what, {kind});
        if (file.isEmpty()) return;
        auto* job = new SideJob(this);
        job->start([index, file, write] { return write(file.toStdString(), index->simulated()); },
                   [this, file, job](const QString& problem) {
                       report(file, problem);
                       job->deleteLater();
                   });
    }));
}

QString ClusterExports::clusterName() const {
    return QString::fromStdString(focus_.index()->plan().spec.name);
}

QString ClusterExports::askForFile(const QString& what, const std::vector<FileKind>& kinds) {
    const QString name = fileNameFor(clusterName(), what) + '.' + kinds.front().suffix;
    return askWhereToSave(page_.window(), tr("Save %1").arg(clusterName()),
                          QDir(session_.folder()).filePath(name), kinds);
}

void ClusterExports::report(const QString& file, const QString& problem) {
    if (!problem.isEmpty()) return messages_.show(Severity::Error, problem);
    session_.keepFolderOf(file);
    if (file.endsWith(u".rondo")) session_.addRecent(file);
    announceExport({file});
    showToast(*this, tr("Saved %1.").arg(QFileInfo(file).fileName()));
}

/// The picture with the keyboard, or else that of the current tab.
const Panel& ClusterExports::currentPanel() const {
    const Panel* found = &panels_.front();
    for (const Panel& panel : panels_) {
        if (panel.widget == page_.window()->focusWidget()) return panel;
        if (panel.widget->parentWidget() == page_.tabs().currentWidget()) found = &panel;
    }
    return *found;
}

void ClusterExports::saveImage(const Panel& panel) {
    std::vector<Panel> visible;  // a hidden tab may not have been simulated
    std::ranges::copy_if(panels_, std::back_inserter(visible),
                         [](const Panel& one) { return one.widget->isVisible(); });
    const auto first = std::ranges::find(visible, panel.widget, &Panel::widget);
    if (first == visible.end()) return;
    const Focus nothingSelected;
    PictureDialog dialog(visible, *first, nothingSelected, clusterName(), session_, page_.window());
    connect(&focus_, &ClusterFocus::indexChanged, &dialog, &QDialog::reject);
    if (dialog.exec() != QDialog::Accepted) return;
    const QString file = askForFile(titleOf(dialog.panel()), pictureKinds(dialog.format()));
    if (!file.isEmpty() && focus_.index())
        report(file, saveFile(file, dialog.file(formatOfFile(file, dialog.format()))));
}

void ClusterExports::copyImage(const Panel& panel) {
    const ViewPicture picture(panel, Focus(), PictureDialog::lastUse(session_),
                              titleOf(panel, clusterName()));
    QGuiApplication::clipboard()->setImage(picture.image());
    showToast(*this, tr("Copied an image of %1.").arg(titleOf(panel)));
}

}  // namespace rondo::ui
