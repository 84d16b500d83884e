#include "ui/pages/shared_cluster/cluster_files.h"

#include <QDir>
#include <QFileDialog>
#include <QFileInfo>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/base/text_file.h"
#include "engine/base/user_path.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/trace/job_trace.h"
#include "ui/kit/save_file.h"
#include "ui/kit/toast.h"
#include "ui/pages/document_files.h"
#include "ui/pages/shared_cluster/cluster_words.h"
#include "ui/pages/shared_cluster/trace_dialog.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

constexpr int kMaxJobsSetAside = 200;  ///< more would slow the session down
constexpr const char *kClusterFileKey = "cluster/file", *kClusterDirtyKey = "cluster/dirty",
                     *kClusterExampleKey = "cluster/example";

JobsSpec newClusterSettings() {
    JobsSpec spec;
    spec.jobs.resize(3);
    for (int i = 0; i < 3; ++i) {
        spec.jobs[i].arrivalSeconds = i;
        spec.jobs[i].devices = 4;
        spec.jobs[i].seconds = 10 - 3 * i;
    }
    return spec;
}

Result<JobsSpec> clusterIn(const Result<boost::json::value>& json, const std::string& file) {
    if (!json) return json.problems();
    auto spec = jobsSpecFrom(*json);
    if (!spec) return Problem{file, spec.error()};
    if (spec->jobs.empty()) return Problem{file, "jobs: empty, expected at least one job"};
    return spec;
}

QByteArray compactJobsText(const ClusterSettings& settings) {
    return QByteArray::fromStdString(boost::json::serialize(toJson(settings.assembled())));
}

}  // namespace

bool isClusterFile(const QString& file) {
    constexpr qint64 kSniffedBytes = 4096, kMaxParsedBytes = 1 << 20;
    QFile in(file);
    if (!QFileInfo(file).isFile() || !in.open(QIODevice::ReadOnly)) return false;
    if (isJobsRecording(file.toStdString())) return true;
    if (!file.endsWith(u".json") && !in.read(kSniffedBytes).trimmed().startsWith('{'))
        return looksLikeJobTrace(file.toStdString());
    // Parsing a long file here would hold up the window.
    if (in.size() > kMaxParsedBytes && in.seek(0)) {
        const QByteArray head = in.read(kMaxParsedBytes);
        return head.contains("\"jobs\"") || head.contains("\"machines\"");
    }
    const auto json = loadJobsJson(file.toStdString());
    return json && isJobsDocument(*json);
}

bool isTableFile(const QString& file) {
    constexpr qint64 kSniffedBytes = 4096;
    QFile in(file);
    if (!QFileInfo(file).isFile() || !in.open(QIODevice::ReadOnly)) return false;
    const std::string head = in.read(kSniffedBytes).toStdString();
    return isTraceText(file.toStdString(), head) && textFrom(head).find('\0') == std::string::npos;
}

ClusterFiles::ClusterFiles(QWidget& window, ClusterDocument& document, Session& session, MessageBar& messages,
                           QString draftFile)
    : window_(window),
      document_(document),
      session_(session),
      messages_(messages),
      draftFile_(std::move(draftFile)) {
    connect(&document, &ClusterDocument::changed, &keepSoon_, &DebounceTimer::start);
    connect(&document, &ClusterDocument::saved, &keepSoon_, &DebounceTimer::start);
}

Result<ClusterFiles::Loaded> ClusterFiles::read(const QString& file) {
    const std::string path = file.toStdString();
    const QString absolute = QFileInfo(file).absoluteFilePath();
    if (isJobsRecording(path)) {
        auto jobs = readJobsRecording(path);
        if (!jobs) return jobs.problems();
        const auto recording = std::make_shared<const SimulatedJobs>(std::move(*jobs));
        return Loaded{ClusterSettings(recording->plan.spec), {.recording = recording}};
    }
    auto spec = clusterIn(loadJobsJson(path), path);
    if (!spec) return spec.problems();
    return Loaded{ClusterSettings(std::move(*spec)), {.file = absolute}};
}

void ClusterFiles::restore(const std::vector<Preset>& examples) {
    const QString file = session_.text(kClusterFileKey);
    const bool dirty = session_.text(kClusterDirtyKey) == u"true",
               fromFile = !dirty && QFileInfo(file).isFile();
    const Result<Loaded> last = read(fromFile ? file : draftFile_);
    if (last && session_.has(kClusterDirtyKey)) {
        const auto example = std::ranges::find(examples, session_.text(kClusterExampleKey), &Preset::title);
        document_.load(last->settings, {.file = file,
                                        .example = example == examples.end() ? Preset() : *example,
                                        .unsaved = dirty || (!file.isEmpty() && !fromFile)});
    } else if (const auto first = read(examples.empty() ? QString() : examples.front().file)) {
        document_.load(first->settings, {.example = examples.front()});
    } else {
        document_.load(ClusterSettings(newClusterSettings()), {});
    }
    document_.undoStack().clear();
    if (last && dirty && QFileInfo(file).lastModified() > QFileInfo(draftFile_).lastModified())
        messages_.show(Severity::Warning, tr("%1 was changed by another program. The form shows your "
                                             "settings, and saving overwrites the file.")
                                              .arg(QFileInfo(file).fileName()));
    if (!last && (dirty || fromFile))
        messages_.show(Severity::Warning, tr("The cluster of the last session cannot be restored. %1")
                                              .arg(QString::fromStdString(last.error())));
}

void ClusterFiles::open(const QString& file) {
    if (isTableFile(file)) return openTrace(file, {});
    reader_.start([file](const std::stop_token&) { return read(file); },
                  [this, file](const Result<Loaded>& loaded) {
                      if (!replaceWith(loaded)) return;
                      session_.addRecent(QFileInfo(file).absoluteFilePath());
                      session_.keepFolderOf(file);
                  });
}

void ClusterFiles::openTrace(const QString& file, const TraceOptions& options) {
    reader_.start(
        [=](const std::stop_token& stop) { return readTraceFile(file, options, stop); },
        [this, file](TraceReading read) {
            if (!read.trace) return void(replaceWith(read.spec.problems()));
            const bool usable = read.spec.ok();
            // Save must never write to the table, so the document has no file.
            if (usable && !replaceWith(Loaded{ClusterSettings(std::move(*read.spec)), {.trace = read.trace}}))
                return;
            if (isClusterFile(file)) session_.addRecent(read.trace->file);
            session_.keepFolderOf(file);
            messages_.withdraw(std::exchange(traceMessage_, read.trace->summary));
            messages_.offer(
                traceMessage_, tr("Choose columns…"), [this, trace = read.trace] { chooseColumns(trace); },
                usable ? Severity::Information : Severity::Error);
        });
}

void ClusterFiles::openTraceByDialog() {
    const QString file = QFileDialog::getOpenFileName(&window_, tr("Open a job trace"), session_.folder(),
                                                      tr("Tables (*.csv *.tsv *.txt *.log);;All files (*)"));
    if (!file.isEmpty()) openTrace(file, {});
}

void ClusterFiles::chooseColumns(const std::shared_ptr<const OpenedTrace>& trace) {
    auto* dialog = new TraceDialog(*trace, &window_);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    connect(dialog, &QDialog::accepted, this,
            [this, dialog, trace] { openTrace(trace->file, dialog->options()); });
    dialog->open();
}

void ClusterFiles::openFirst(const QString& file, const std::vector<Preset>& examples) {
    const auto example = std::ranges::find_if(
        examples, [&file](const Preset& one) { return QFileInfo(one.file) == QFileInfo(file); });
    asks_ = false;
    example == examples.end() ? open(file) : openExample(*example);
    reader_.finish();
    asks_ = true;
}

void ClusterFiles::openExample(const Preset& example) {
    Result<Loaded> loaded = read(example.file);
    if (loaded) (*loaded).origin = {.example = example};
    replaceWith(loaded);
}

void ClusterFiles::openSettings(JobsSpec spec) {
    replaceWith(Loaded{ClusterSettings(std::move(spec)), {}});
}

void ClusterFiles::startNew() {
    openSettings(newClusterSettings());
}

void ClusterFiles::openAside(const Session::Settings& settings) {
    boost::system::error_code error;
    auto spec = jobsSpecFrom(boost::json::parse(settings.text.toStdString(), error));
    if (!spec) return messages_.show(Severity::Error, QString::fromStdString(spec.error()));
    if (replaceWith(Loaded{ClusterSettings(std::move(*spec)), {.file = settings.file, .unsaved = true}}))
        session_.takeFromAside(settings);
}

bool ClusterFiles::replaceWith(const Result<Loaded>& loaded) {
    reader_.cancel();
    if (!loaded) messages_.show(Severity::Error, QString::fromStdString(loaded.error()));
    if (!loaded || !mayReplace()) return false;
    document_.load(loaded->settings, loaded->origin);
    Q_EMIT opened();
    return true;
}

bool ClusterFiles::mayReplace() {
    if (!document_.dirty()) return true;
    const QString name = documentName(document_.file(), document_.name());
    if (document_.jobCount() > kMaxJobsSetAside || (asks_ && !document_.file().isEmpty()))
        return askToSaveFirst(window_, name, [this] { return save(); });
    session_.setAside({QString::fromUtf8(compactJobsText(document_.settings())), document_.file(), true, {}});
    session_.flush();
    showToast(window_, setAsideText(name));
    return true;
}

bool ClusterFiles::readyToSave() {
    commitTypedText();
    const Problems rejected = document_.rejected();
    if (rejected.empty()) return true;
    messages_.show(
        Severity::Error,
        tr("Correct this value before saving. %1").arg(clusterProblemText(rejected.front(), document_)));
    return false;
}

bool ClusterFiles::save() {
    return document_.file().isEmpty() ? saveAs() : readyToSave() && saveTo(document_.file());
}

bool ClusterFiles::saveAs() {
    if (!readyToSave()) return false;
    const QString proposed = document_.file().isEmpty()
                                 ? QDir(session_.folder()).filePath(fileNameFor(document_.name()) + ".json")
                                 : document_.file();
    const QString file =
        askWhereToSave(&window_, tr("Save cluster"), proposed, {{tr("Jobs files"), QStringLiteral("json")}});
    if (file.isEmpty() || !saveTo(file)) return false;
    session_.addRecent(document_.file());
    session_.keepFolderOf(file);
    return true;
}

bool ClusterFiles::saveTo(const QString& file) {
    const QFileInfo info(file);
    const std::string folder = info.absolutePath().toStdString();
    JobsSpec spec = document_.settings().assembled();
    for (JobSpec& job : spec.jobs)
        if (job.run.is_object())
            job.run = withPathsFor(std::move(job.run), folder);
        else if (job.run.is_string())
            job.run = relativePath(folder, std::string(job.run.get_string()));
    const std::string text = prettyPrint(toJson(spec));
    const auto reopened = clusterIn(parseJobsJson(file.toStdString(), text), info.fileName().toStdString());
    const QString problem = reopened ? saveFile(file, QByteArray::fromStdString(text))
                                     : tr("The cluster was not saved, because it would not open again. %1")
                                           .arg(QString::fromStdString(reopened.error()));
    if (!problem.isEmpty()) {
        messages_.show(Severity::Error, problem);
        return false;
    }
    document_.markSaved(info.absoluteFilePath());
    announceExport({file});
    showToast(window_, tr("Saved %1.").arg(info.fileName()));
    return true;
}

void ClusterFiles::writeDraft() {
    keepSoon_.stop();
    if (!session_.keeps()) return;
    draftWriter_.start(
        [file = draftFile_, settings = document_.settings()](const std::stop_token&) {
            QDir().mkpath(QFileInfo(file).absolutePath());
            return saveFile(file, compactJobsText(settings));
        },
        [this, file = document_.file(), dirty = document_.dirty(),
         title = document_.example().title](const QString& problem) {
            // The session must never pair this file with an older draft.
            if (problem.isEmpty() || !dirty) {
                session_.keep(kClusterFileKey, file);
                session_.keep(kClusterDirtyKey, dirty);
                session_.keep(kClusterExampleKey, title);
                session_.flush();
            }
            if (!problem.isEmpty() && document_.dirty())
                messages_.show(
                    Severity::Warning,
                    tr("Save the cluster, because it cannot be kept for the next start. %1").arg(problem));
        });
}

void ClusterFiles::keep() {
    if (keepSoon_.isActive()) writeDraft();
    draftWriter_.finish();
}

}  // namespace rondo::ui
