#include "ui/pages/runs/recorded_runs.h"

#include <QAction>
#include <QDir>
#include <QFileInfo>
#include <QMenu>

#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/kit/themed.h"
#include "ui/kit/toast.h"
#include "ui/pages/runs/model_export.h"
#include "ui/pages/runs/run_limit.h"
#include "ui/pages/runs/run_list.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

RecordedRuns::RecordedRuns(QWidget& window, RunController& controller, const KeptRuns& kept,
                           const RoomStore& room, Session& session, MessageBar& messages)
    : QObject(&window),
      window_(window),
      controller_(controller),
      kept_(kept),
      room_(room),
      session_(session),
      messages_(messages),
      show_(windowAction(window, tr("Recorded ru&ns"), {QKeySequence(Qt::CTRL | Qt::Key_R)},
                         tr("Find, open, rename and delete the runs on this computer"))),
      save_(new QAction(tr("Sa&ve run as…"), this)) {
    connect(show_, &QAction::triggered, this, [this] {
        Q_EMIT listWanted();
        list().present();
    });
    connect(save_, &QAction::triggered, this, &RecordedRuns::saveAs);
    connect(&controller_, &RunController::stateChanged, this, &RecordedRuns::refresh);
    connect(&controller_, &RunController::runEnded, this, [this] {
        completeCopies();
        checkSpace();
    });
    connect(&copy_, &RunCopy::done, this, [this](const QString& to, const QString& problem) {
        if (!problem.isEmpty()) return messages_.show(Severity::Error, problem);
        announceExport({to});
        const QString name = QFileInfo(to).fileName();
        showToast(*this,
                  copiesOfLive_.contains(to)
                      ? tr("Saved the run so far as %1. The rest is added when the run ends.").arg(name)
                      : tr("Saved %1.").arg(name));
    });
    refresh();
}

void RecordedRuns::fillMenu(QMenu& menu) {
    menu.addActions({show_, save_});
}

int RecordedRuns::limit() const {
    const int gigabytes = session_.text("recordingsLimit").toInt();
    return gigabytes > 0 ? gigabytes : kUsualGigabytes;
}

RunList& RecordedRuns::list() {
    if (list_) return *list_;
    list_ = new RunList(controller_, kept_, limit(), &window_);
    applyTheme(*list_);
    connect(list_, &RunList::chosen, this, &RecordedRuns::chosen);
    connect(list_, &RunList::comparisonWanted, this, &RecordedRuns::comparisonWanted);
    connect(list_, &RunList::modelWanted, this, &RecordedRuns::exportModel);
    connect(list_, &RunList::limitChanged, this, [this](int gigabytes) {
        session_.keep("recordingsLimit", gigabytes);
        toldSpace_ = false;
    });
    connect(&list_->model(), &RunListModel::renamed, this, [this](const QString& from, const QString& to) {
        if (session_.recording() == from) session_.keepRecording(to);
        if (const RecordedRun* run = list_->model().find(to); run && run->spec)
            Q_EMIT renamed(run->begun, list_->model().nameOf(*run));
    });
    return *list_;
}

void RecordedRuns::refresh() {
    const bool watching = controller_.source() == RunController::Source::Watch;
    save_->setEnabled(!controller_.recordingFile().isEmpty());
    save_->setToolTip(watching ? tr("Only the host records the runs of a class. To record them here, use "
                                    "rondo-cli watch --record")
                      : save_->isEnabled() ? tr("Save a copy of this recording")
                                           : tr("No recorded run is open"));
}

void RecordedRuns::saveAs() {
    const QString from = controller_.recordingFile();
    const QString proposed =
        QDir(session_.folder()).filePath(RecordingsFolder::nameOf(from) + QStringLiteral(".rondo"));
    const QString to =
        askWhereToSave(&window_, tr("Save run"), proposed, {{tr("Recordings"), QStringLiteral("rondo")}});
    if (to.isEmpty()) return;
    if (QFileInfo(to) == QFileInfo(from))
        return messages_.show(Severity::Error,
                              tr("%1 is the recording itself. Choose another name.").arg(to));
    session_.keepFolderOf(to);
    // The run may have ended while the dialog was open.
    const bool live = controller_.recording() && controller_.recordingFile() == from;
    copiesOfLive_.removeAll(to);
    if (live) live_ = from, copiesOfLive_ << to;
    copy_.start(from, to);
}

void RecordedRuns::exportModel(const QString& recording) {
    const RecordedRun* listed = list().model().find(recording);
    if (!listed) return;
    const RecordedRun run = *listed;  // the list may change while the dialog is open
    const QString file = askWhereToSaveModel(&window_, session_.folder(), list().model().nameOf(run));
    if (file.isEmpty()) return;
    session_.keepFolderOf(file);
    auto* job = new ModelExport(controller_.engine().program(), this);
    connect(job, &ModelExport::done, this, [this, job](const QString& saved, const QString& problem) {
        job->deleteLater();
        if (!problem.isEmpty())
            return messages_.show(Severity::Error, tr("The model was not exported. %1").arg(problem));
        announceExport({saved});
        showToast(*this, tr("Saved %1.").arg(QFileInfo(saved).fileName()));
    });
    job->start(run, file);
}

/// Except for those that the user has removed. A copy isn't there yet while it is made.
void RecordedRuns::completeCopies() {
    const bool making = copy_.busy();
    for (const QString& to : std::exchange(copiesOfLive_, {}))
        if ((making || QFileInfo::exists(to)) && QFileInfo::exists(live_)) copy_.start(live_, to);
}

void RecordedRuns::checkSpace() {
    if (toldSpace_ || room_.open() || controller_.watching()) return;
    const QString folder = controller_.recordings().path();
    const qint64 taken = controller_.recordings().bytes();
    const QString words = spaceWords(taken, limit(), freeSpaceAt(folder));
    if (words.isEmpty()) return;
    toldSpace_ = true;
    const bool beyond = taken > limit() * kGigabyte;
    messages_.offer(words, beyond ? tr("Free up space…") : tr("Show runs"), [this, beyond] {
        show_->trigger();
        if (beyond) list().offerRoom();
    });
}

}  // namespace rondo::ui
