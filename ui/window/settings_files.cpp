#include "ui/window/settings_files.h"

#include <QDir>
#include <QDropEvent>
#include <QFileDialog>
#include <QFileInfo>
#include <QJsonDocument>
#include <QJsonObject>
#include <QMimeData>
#include <QRegularExpression>
#include <utility>

#include "engine/base/text_file.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"
#include "engine/studies/study.h"
#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/kit/toast.h"
#include "ui/pages/document_files.h"
#include "ui/pages/lab/outside_lab.h"
#include "ui/pages/shared_cluster/cluster_files.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

constexpr int kRecentRuns = 10;

/// True also for a damaged file with the suffix of recordings, so that the error message is about a
/// recording.
bool isRecording(const QString& file) {
    return looksLikeRecording(file) || file.endsWith(QStringLiteral(".rondo"));
}

bool isComparison(const QString& file) {
    return looksLikeComparison(file) || file.endsWith('.' + kComparisonSuffix) ||
           looksLikeReport(file.toStdString());
}

/// The only lecture in that folder; empty if it has none or several, or is no folder.
QString lectureIn(const QString& folder) {
    if (!QFileInfo(folder).isDir()) return {};
    static const QRegularExpression kFormat(QStringLiteral(R"((?m)^Format: *3\s*$)"));
    QStringList lectures;
    for (const QFileInfo& file : QDir(folder).entryInfoList({QStringLiteral("*.md")}, QDir::Files))
        if (const auto head = beginningOf(file.filePath().toStdString(), 4096);
            head && QString::fromStdString(*head).contains(kFormat))
            lectures << file.filePath();
    return lectures.size() == 1 ? lectures.front() : QString();
}

QString asMenuText(QString name) {
    return name.replace('&', QStringLiteral("&&"));
}

/// The name of their file, else the one that they give to their run.
QString nameOfSettings(const Session::Settings& settings) {
    if (!settings.file.isEmpty()) return QFileInfo(settings.file).fileName();
    const QJsonObject json = QJsonDocument::fromJson(settings.text.toUtf8()).object();
    return json[QStringLiteral("name")].toString(SettingsFiles::tr("Settings"));
}

}  // namespace

SettingsFiles::SettingsFiles(QWidget& window, SettingsDocument& document, RunController& controller,
                             Session& session, MessageBar& messages)
    : QObject(&window),
      window_(window),
      document_(document),
      controller_(controller),
      session_(session),
      messages_(messages) {
    connect(&document_, &SettingsDocument::changed, &keepSoon_, &DebounceTimer::start);
    connect(&document_, &SettingsDocument::changed, this, &SettingsFiles::showTitle);
    connect(&document_, &SettingsDocument::titleChanged, this, &SettingsFiles::showTitle);
    connect(&controller_, &RunController::recordingOpened, this, &SettingsFiles::onRecordingOpened);
    showTitle();
    window_.setAcceptDrops(true);
    window_.installEventFilter(this);
}

bool SettingsFiles::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::DragEnter && event->type() != QEvent::Drop)
        return QObject::eventFilter(watched, event);
    auto* drop = static_cast<QDropEvent*>(event);  // a QDragEnterEvent is one, too
    const QString file = droppedFile(*drop);
    const QStringList traces = file.isEmpty() ? tracesAmong(drop->mimeData()->urls()) : QStringList();
    if (file.isEmpty() && traces.isEmpty()) return true;
    if (event->type() == QEvent::DragEnter)
        drop->acceptProposedAction();
    else if (file.isEmpty())
        Q_EMIT tracesChosen(traces);
    else
        open(file);
    return true;
}

void SettingsFiles::setShowsTitle(bool on) {
    showsTitle_ = on;
    showTitle();
}

void SettingsFiles::setOtherTitle(const QString& title) {
    if (std::exchange(otherTitle_, title) != title) showTitle();
}

void SettingsFiles::showTitle() {
    if (!showsTitle_) return;
    if (!otherTitle_.isEmpty()) return showDocumentTitle(window_, otherTitle_, false);
    showDocumentTitle(window_, documentName(document_.file(), document_.name()), document_.dirty());
}

Session::Settings SettingsFiles::present() const {
    return {document_.text(), document_.file(), document_.dirty(), seen_.value(document_.file())};
}

void SettingsFiles::keep() {
    keepSoon_.stop();
    session_.keepSettings(present());
    session_.flush();
}

void SettingsFiles::restore() {
    const auto last = session_.settings();
    if (!last || !document_.restore(last->text, last->file, last->dirty)) {
        document_.startNew();
        return document_.undoStack().clear();
    }
    if (last->file.isEmpty()) return;
    seen_[last->file] = last->seen;
    const QByteArray now = fingerprintOf(last->file);
    if (now == last->seen || (last->dirty && last->seen.isEmpty())) return;
    if (!last->dirty && !now.isEmpty() && load(last->file)) return document_.undoStack().clear();
    // No file holds the shown settings any more, so they count as unsaved.
    document_.restore(last->text, last->file, true);
    messages_.show(Severity::Warning, (now.isEmpty() ? tr("%1 can no longer be read. The form shows its last "
                                                          "settings, and saving recreates the file.")
                                                     : tr("%1 was changed by another program. The form shows "
                                                          "your settings, and saving overwrites the file."))
                                          .arg(QFileInfo(last->file).fileName()));
}

void SettingsFiles::open(const QString& file, bool play) {
    if (const QString lecture = lectureIn(file); !lecture.isEmpty()) return open(lecture, play);
    if (isScriptOrTrace(file)) {
        session_.keepFolderOf(file);
        session_.addRecent(QFileInfo(file).absoluteFilePath());
        return Q_EMIT outsideChosen(file);
    }
    if (isLessonFile(file)) {
        session_.keepFolderOf(file);
        return Q_EMIT lessonChosen(file);
    }
    if (isComparison(file)) return Q_EMIT comparisonChosen(file);
    if (isClusterFile(file)) return Q_EMIT clusterChosen(file);
    Q_EMIT opening();
    if (isRecording(file)) {
        // Files aren't looked for or saved in the window's own folder.
        if (QFileInfo(file).absoluteDir() != QDir(controller_.recordings().path()))
            session_.keepFolderOf(file);
        wanted_ = controller_.openRecording(file, play) ? file : QString();
        if (!wanted_.isEmpty()) Q_EMIT recordingChosen();
    } else if (mayReplace() && openSettings(file)) {
        Q_EMIT dataOpened();
    }
}

/// The controller also opens recordings that the user didn't choose: the one of last time, and that of a run
/// which is played again. Those leave the form alone, and get no toast.
void SettingsFiles::onRecordingOpened(const QString& file, const QString& settings) {
    if (std::exchange(wanted_, {}) != file) return;
    showToast(*this, tr("Opened %1.").arg(QFileInfo(file).fileName()) + takeSettings(settings));
}

/// Returns what the user should know.
QString SettingsFiles::takeSettings(const QString& settings) {
    const auto spec = parseRecordedSpec(settings.toStdString());
    if (!spec) {
        messages_.show(Severity::Warning,
                       tr("This run's settings are not valid here, so the form keeps yours.\n%1")
                           .arg(QString::fromStdString(spec.error())));
        return {};
    }
    if (isOutside(*spec) || toStandardJson(*spec) == withoutValue(document_.json(), "demo")) return {};
    // Undo ends with the window, the settings that are set aside don't.
    if (document_.dirty()) {
        session_.setAside(present());
        session_.flush();
    }
    document_.load(*spec);
    Q_EMIT takenFromRun();
    return tr(" Its settings replaced yours; Undo (Ctrl+Z) restores them.");
}

void SettingsFiles::openFirst(const QString& file, bool play) {
    if (isRecording(file) || isComparison(file) || isLessonFile(file) || !lectureIn(file).isEmpty())
        return open(file, play);
    const Session::Settings before = present();
    Q_EMIT opening();
    openSettings(file);
    setAside(before, play);
}

void SettingsFiles::openFirstTemplate(const QString& file, bool play) {
    const Session::Settings before = present();
    loadTemplate(file);
    setAside(before, play);
}

/// Keeps changes that were not saved and that others have replaced without a question.
void SettingsFiles::setAside(const Session::Settings& before, bool play) {
    if (!before.dirty || document_.text() == before.text) return;
    session_.setAside(before);
    session_.flush();
    const QString words = setAsideText(nameOfSettings(before));
    // Undo brings back a changed preset as well, and a message would hide the hint of the next one.
    if (before.file.isEmpty()) return showToast(*this, words);
    aside_ = words;
    if (!play) showAside();
}

void SettingsFiles::showAside() {
    if (!aside_.isEmpty()) messages_.show(Severity::Warning, std::exchange(aside_, {}));
}

/// Also accepts a dataset. Returns true if the form now holds settings that were made for one.
bool SettingsFiles::openSettings(const QString& file) {
    const auto forData = settingsForData(file.toStdString());
    if (forData) {
        const auto spec = runSpecFrom(*withValue(*forData, "worker_threads", "auto"));
        if (!spec) {
            messages_.show(Severity::Error, QString::fromStdString(spec.error()));
            return false;
        }
        document_.load(*spec);
    } else {
        if (!load(file)) return false;
        session_.addRecent(document_.file());
    }
    session_.keepFolderOf(file);
    Q_EMIT replaced();
    Q_EMIT baselineWanted();
    warnOfDemoProblems();
    return forData.has_value();
}

void SettingsFiles::warnOfDemoProblems() {
    if (const Problems& problems = document_.example().problems; !problems.empty())
        messages_.show(Severity::Warning, tr("The demo in %1 needs a correction.\n%2")
                                              .arg(QFileInfo(document_.file()).fileName(),
                                                   QString::fromStdString(problems.front().text())));
}

bool SettingsFiles::load(const QString& file) {
    const QByteArray seen = fingerprintOf(file);
    const auto spec = document_.open(file);
    if (!spec) {
        messages_.show(Severity::Error, QString::fromStdString(spec.error()));
        return false;
    }
    seen_[document_.file()] = seen;
    const auto written = loadJson(file.toStdString());
    if (const std::string notice = written ? droppedSettingNotice(*written) : ""; !notice.empty())
        messages_.show(Severity::Warning, QString::fromStdString(notice));
    return true;
}

bool SettingsFiles::openTemplate(const QString& file, bool runsBaseline) {
    return mayReplace() && loadTemplate(file, runsBaseline);
}

bool SettingsFiles::openTemplate(const RunSpec& spec) {
    if (!mayReplace()) return false;
    const Session::Settings before = present();
    Q_EMIT opening();
    document_.load(spec);
    Q_EMIT replaced();
    if (before.file.isEmpty()) setAside(before, false);
    return true;
}

bool SettingsFiles::loadTemplate(const QString& file, bool runsBaseline) {
    const auto spec = document_.open(file, true);
    if (!spec) {
        messages_.show(Severity::Error, QString::fromStdString(spec.error()));
        return false;
    }
    Q_EMIT replaced();
    if (runsBaseline) Q_EMIT baselineWanted();
    return true;
}

void SettingsFiles::openAside(const Session::Settings& settings) {
    if (QJsonDocument::fromJson(settings.text.toUtf8()).object().contains(u"scheduler"))
        return Q_EMIT clusterAsideChosen(settings);
    if (!mayReplace()) return;
    const Session::Settings before = present();
    if (!document_.restore(settings.text, settings.file, true)) return;
    session_.takeFromAside(settings);
    // mayReplace() doesn't ask about settings without a file, and undo doesn't bring them back.
    if (before.dirty && before.file.isEmpty()) session_.setAside(before);
    Q_EMIT replaced();
}

void SettingsFiles::startNew() {
    if (!mayReplace()) return;
    const Session::Settings before = present();
    Q_EMIT opening();
    document_.startNew();
    if (before.file.isEmpty()) setAside(before, false);
    Q_EMIT replaced();
}

void SettingsFiles::openByDialog() {
    const QString own = QStringLiteral("*.json *.rondo *.%1").arg(kComparisonSuffix);
    const QString datasets = QStringLiteral("*.csv *.tsv *.arff *.npz *.npy *.zip");
    const QStringList files = QFileDialog::getOpenFileNames(
        &window_, tr("Open settings, a recording, a comparison, a lesson, a dataset, a script or traces"),
        session_.folder(),
        tr("Supported files (%1 %2 *.md *.py *.ipynb *.gz);;Settings, recordings, comparisons (%1);;Lessons "
           "(*.md);;Datasets "
           "(%2);;Scripts and profiler traces (*.py *.ipynb *.json *.gz);;All files (*)")
            .arg(own, datasets),
        nullptr, QFileDialog::HideNameFilterDetails);
    if (files.isEmpty()) return;
    if (files.size() == 1) return open(files.front());
    QList<QUrl> urls;
    for (const QString& file : files) urls << QUrl::fromLocalFile(file);
    const QStringList traces = tracesAmong(urls);
    if (traces.isEmpty())
        return messages_.show(
            Severity::Warning,
            tr("Choose one file. Only the profiler traces of one job can be opened together."));
    session_.keepFolderOf(traces.front());
    Q_EMIT tracesChosen(traces);
}

bool SettingsFiles::save() {
    commitTypedText();
    return document_.file().isEmpty() ? saveAs() : saveTo(document_.file());
}

bool SettingsFiles::saveTo(const QString& file) {
    const QString problem = document_.save(file);
    if (!problem.isEmpty()) {
        messages_.show(Severity::Error, problem);
        return false;
    }
    seen_[document_.file()] = fingerprintOf(document_.file());
    showToast(*this, tr("Saved %1.").arg(QFileInfo(file).fileName()));
    announceExport({file});
    warnOfDemoProblems();
    keepSoon_.start();
    return true;
}

bool SettingsFiles::saveAs() {
    commitTypedText();
    QString start = document_.file();
    if (start.isEmpty()) {
        // Students may keep a demo on a file system that does not allow these characters.
        QString name = QString::fromStdString(document_.example().question.text)
                           .remove(QRegularExpression(QStringLiteral(R"([?:*"<>|\\])")))
                           .left(60)
                           .trimmed();
        if (name.isEmpty() || !document_.example().subtitle.isEmpty()) name = document_.name();
        name.replace(QRegularExpression(QStringLiteral("[/\\x00-\\x1f]")), QStringLiteral("_"));
        if (name.isEmpty()) name = tr("Run");
        start = session_.folder() + '/' + name + QStringLiteral(".json");
    }
    const QString file =
        askWhereToSave(&window_, tr("Save settings"), start, {{tr("Settings"), QStringLiteral("json")}});
    if (file.isEmpty() || !saveTo(file)) return false;
    session_.addRecent(document_.file());
    session_.keepFolderOf(document_.file());
    return true;
}

/// Doesn't ask about settings without a file, which are a preset or changes of one: undo restores them.
/// A demo with a question of the user's own is set aside as well, because undo ends with the window.
bool SettingsFiles::mayReplace() {
    if (const Preset& demo = document_.example(); document_.file().isEmpty() && document_.dirty() &&
                                                  !demo.question.text.empty() && demo.subtitle.isEmpty())
        session_.setAside(present());
    if (!document_.dirty() || document_.file().isEmpty()) return true;
    return askToSaveFirst(window_, QFileInfo(document_.file()).fileName(), [this] { return save(); });
}

void SettingsFiles::fillMenu(QMenu& menu, QMenu& presets) {
    menu.addAction(tr("&New"), this, &SettingsFiles::startNew)->setShortcut(QKeySequence::New);
    addOpenEntries(menu);
    menu.addMenu(&presets);
    menu.addSeparator();
    menu.addAction(tr("&Save settings"), this, &SettingsFiles::save)->setShortcut(QKeySequence::Save);
    menu.addAction(tr("Save settings &as…"), this, &SettingsFiles::saveAs)
        ->setShortcut(QKeySequence(Qt::CTRL | Qt::SHIFT | Qt::Key_S));
}

void SettingsFiles::addOpenEntries(QMenu& menu) {
    menu.addAction(tr("&Open…"), this, &SettingsFiles::openByDialog)->setShortcut(QKeySequence::Open);
    menu.addAction(tr("Open folder…"), this, [this] {
        const QString folder = QFileDialog::getExistingDirectory(
            &window_, tr("Open a folder of images, clients' tables or profiler traces"), session_.folder());
        if (!folder.isEmpty()) open(folder);
    });
    QMenu* recent = menu.addMenu(tr("Open &recent"));
    connect(recent, &QMenu::aboutToShow, this, [this, recent] { fillRecent(*recent); });
}

void SettingsFiles::fillRecent(QMenu& menu) {
    menu.clear();
    menu.setToolTipsVisible(true);
    const auto add = [this, &menu](const QString& file) {
        QAction* entry = menu.addAction(asMenuText(QFileInfo(file).fileName()));
        entry->setToolTip(plainTip(file));
        connect(entry, &QAction::triggered, this, [this, file] { open(file); });
    };
    for (const QString& file : session_.recent()) add(file);
    const std::vector<Session::Settings> aside = session_.aside();
    if (!aside.empty()) menu.addSection(tr("Unsaved changes"));
    for (const Session::Settings& one : aside) {
        QAction* entry = menu.addAction(tr("%1 (unsaved)").arg(asMenuText(nameOfSettings(one))));
        entry->setToolTip(plainTip(one.file));
        connect(entry, &QAction::triggered, this, [this, one] { openAside(one); });
    }
    const QStringList runs = controller_.recordings().newestFirst().mid(0, kRecentRuns);
    if (!runs.isEmpty()) menu.addSection(tr("Runs on this computer"));
    for (const QString& file : runs) add(file);
    if (menu.isEmpty()) menu.addAction(tr("No recent files"))->setEnabled(false);
}

}  // namespace rondo::ui
