#include "ui/pages/lab/experiment_runs.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFileInfo>
#include <utility>

#include "engine/base/version.h"
#include "engine/events/recording_ends.h"
#include "engine/settings/run_inputs.h"
#include "engine/stored/runs/stored_events.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/session.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

QByteArray hashOfPath(const QString& file) {
    return QCryptographicHash::hash(file.toUtf8(), QCryptographicHash::Sha1).toHex();
}

QByteArray runsKeyOf(const QString& file) {
    return "runsOfFile/" + hashOfPath(file);
}

/// Each of its texts has a run's start time, its slot, and 1 if it is ticked.
QByteArray looksKeyOf(const QString& file) {
    return "looksOfFile/" + hashOfPath(file);
}

ExperimentLabel labelOfFile(const SettingsDocument& document) {
    return {document.hasAutomaticName() ? QFileInfo(document.file()).completeBaseName() : document.name(),
            QString::fromLatin1(hashOfPath(document.file()))};
}

QString runMarkOf(const RunStore& store) {
    return QString::fromStdString(std::to_string(store.started()->unixMilliseconds) + ' ' + programVersion());
}

qint64 startOfMark(const QString& mark) {
    return mark.section(u' ', 0, 0).toLongLong();
}

/// Spans and messages are nearly all of a recording, and only the curves of efficiency and bandwidth need
/// them. A long run does without its spans, and a very long one without its messages too.
std::vector<Event> eventsOfCurves(const QString& file, const std::stop_token& stop) {
    constexpr std::size_t kMaxDetailedEvents = 150'000;
    bool keepsSpans = true, keepsMessages = true;
    const auto isLeftOut = [&](const Event& event) {
        return (!keepsSpans && std::holds_alternative<Span>(event)) ||
               (!keepsMessages && std::holds_alternative<Message>(event));
    };
    std::vector<Event> events;
    const auto end = readStoredEvents(file.toStdString(), [&](std::vector<Event>& batch) {
        for (Event& event : batch)
            if (!isLeftOut(event)) events.push_back(std::move(event));
        while (keepsMessages && events.size() > kMaxDetailedEvents) {
            keepsMessages = std::exchange(keepsSpans, false);
            std::erase_if(events, isLeftOut);
        }
        return !stop.stop_requested() && events.size() < kMostEventsInMemory;
    });
    if (end) sortByTime(events);
    return events;
}

}  // namespace

ExperimentRuns::ExperimentRuns(const Parts& parts, QObject* parent) : QObject(parent), parts_(parts) {
    connect(&parts_.document, &SettingsDocument::exampleChanged, this, [this](bool isReplaced) {
        if (isReplaced) reopen();
    });
    connect(&parts_.document, &SettingsDocument::titleChanged, this, &ExperimentRuns::onFileChanged);
    connect(&parts_.kept, &KeptRuns::changed, this, &ExperimentRuns::noteLooks);
    // KeptRuns has connected to the store earlier, so it has the run by then.
    connect(&parts_.controller.store(), &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.state || changes.reset) onShownRun();
    });
    connect(&parts_.kept, &KeptRuns::dropped, this, [this](qint64 begun) {
        runs_.removeIf([begun](const QString& mark) { return startOfMark(mark) == begun; });
        save();
    });
    connect(&parts_.answers, &ExampleAnswers::addedInBackground, this, [this](const QString& recording) {
        if (const auto ends = readEnds(recording.toStdString()); ends && ends->started)
            fileRun(ends->started->unixMilliseconds);
        read({recording}, [this](const QString&, const RunStore& store) {
            if (auto run = KeptRun::of(store)) parts_.kept.record(std::move(*run));
            note(store);
        });
    });
}

void ExperimentRuns::fileRun(qint64 begun) {
    filed_.insert(begun);
    parts_.controller.recordings().noteExperiment(begun, labelFor(begun));
}

/// Settings without a name or a file are called after their first run.
ExperimentLabel ExperimentRuns::labelFor(qint64 begun) {
    if (!file_.isEmpty()) return labelOfFile(parts_.document);
    const QString name =
        parts_.kept.experiment().isEmpty() ? parts_.document.loadedName() : parts_.kept.experiment();
    if (!name.isEmpty() && name != tr("New experiment")) return {name};
    if (!unsaved_) unsaved_ = {parts_.document.name(), QString::number(begun)};
    return *unsaved_;
}

/// Saving the settings gives their runs to the file.
void ExperimentRuns::onFileChanged() {
    if (std::exchange(file_, parts_.document.file()) == file_ || file_.isEmpty()) return;
    for (const QString& mark : runs_) filed_.insert(startOfMark(mark));
    for (const qint64 begun : filed_)
        parts_.controller.recordings().noteExperiment(begun, labelOfFile(parts_.document));
    save();
}

void ExperimentRuns::noteLooks() {
    // The ticks also change while the list passes from one experiment to the next.
    if (file_ != parts_.document.file() || search_.pending()) return;
    for (const KeptRuns::Entry& entry : parts_.kept.entries())
        looks_[entry.run->begun] = {entry.slot, entry.shown};
    save();
}

void ExperimentRuns::onShownRun() {
    const RunController& controller = parts_.controller;
    const RunStore& store = controller.store();
    if (!store.hasRun()) return;
    const qint64 begun = store.started()->unixMilliseconds;
    const bool isNew = std::exchange(shownBegun_, begun) != begun;
    if (controller.source() == RunController::Source::Replay && isNew)
        takeFileName(controller.recordingFile(), store);
    if (controller.source() != RunController::Source::Live) return;
    // Only a lesson's runs have no entry.
    if (isNew && !parts_.kept.entryOf(store))
        controller.recordings().noteExperiment(begun, {tr("Course")});
    else if (isNew)
        fileRun(begun);
    note(store);
}

/// A name that the user has given to the recording in Runs replaces the automatic one.
void ExperimentRuns::takeFileName(const QString& file, const RunStore& store) {
    const QString own = QString::fromStdString(store.spec().name), name = RecordingsFolder::nameOf(file, own);
    const KeptRuns::Entry* entry = parts_.kept.entryOf(store);
    const bool isInRuns = QFileInfo(file).dir() == QDir(parts_.controller.recordings().path());
    if (entry && entry->automaticName && isInRuns && name != own)
        parts_.kept.takeName(entry->run->begun, name);
}

void ExperimentRuns::note(const RunStore& store) {
    if (!store.over() || !parts_.kept.entryOf(store) || isOutside(store.spec())) return;
    if (!runs_.contains(runMarkOf(store))) runs_ << runMarkOf(store);
    if (std::cmp_greater(runs_.size(), KeptRuns::kMost)) runs_.removeFirst();
    save();
}

void ExperimentRuns::save() {
    if (file_.isEmpty()) return;
    QStringList looks;
    for (const QString& mark : runs_)
        if (const auto found = looks_.find(startOfMark(mark)); found != looks_.end())
            looks << QStringLiteral("%1 %2 %3")
                         .arg(found->first)
                         .arg(found->second.slot)
                         .arg(found->second.shown);
    for (const auto& [key, texts] : {std::pair(runsKeyOf(file_), runs_), {looksKeyOf(file_), looks}})
        if (parts_.session.texts(key) != texts) parts_.session.keep(key, texts);
}

void ExperimentRuns::reopen() {
    search_.cancel();
    reader_.cancel();
    queue_.clear();
    unsaved_.reset();
    filed_.clear();
    file_.clear();  // so that clearing the list changes nothing that is stored
    parts_.kept.clearHistory();
    file_ = parts_.document.file();
    runs_ = parts_.session.texts(runsKeyOf(file_));
    looks_.clear();
    for (const QString& text : parts_.session.texts(looksKeyOf(file_)))
        looks_[startOfMark(text)] = {text.section(u' ', 1, 1).toInt(), text.section(u' ', 2) == u"1"};
    if (runs_.isEmpty()) return;
    search_.start(
        [marks = runs_, folder = parts_.controller.recordings()](const std::stop_token& stop) {
            QStringList found;
            for (const QString& file : folder.newestFirst()) {
                if (stop.stop_requested() || found.size() == marks.size()) break;
                const auto ends = readEnds(file.toStdString());
                const std::optional<RunStarted> started = ends ? ends->started : std::nullopt;
                if (started && std::ranges::count(marks, started->unixMilliseconds, startOfMark) > 0)
                    found << file;
            }
            return found;
        },
        [this](const QStringList& files) {
            read(files, std::bind_front(&ExperimentRuns::takeEarlier, this));
        });
}

/// An earlier result can answer the question only if running again would give the same one. A demo shows
/// neither it nor its curves, which would give the answer away.
void ExperimentRuns::takeEarlier(const QString& file, const RunStore& store) {
    auto run = KeptRun::of(store);
    if (!run) return;
    if (const auto looks = looks_.find(run->begun); looks != looks_.end())
        parts_.kept.relist(std::move(*run), looks->second);
    else
        parts_.kept.record(std::move(*run));
    if (const KeptRuns::Entry* entry = parts_.kept.entryOf(store);
        entry && !parts_.kept.question().text.empty())
        parts_.kept.setShown(entry->id, false);
    takeFileName(file, store);
    const RunSpec& spec = store.spec();
    const bool isRepeatable =
        runs_.contains(runMarkOf(store)) && spec.runOn == RunOn::Virtual && !isFromFiles(spec.data) &&
        std::ranges::all_of(inputsOf(spec), [](const InputFile& input) { return input.path.empty(); });
    if (const auto outcome = parts_.answers.outcomeIn(store);
        outcome && isRepeatable && !parts_.answers.resultOf(spec))
        parts_.answers.remember({*outcome, file});
}

void ExperimentRuns::compare(const QStringList& files) {
    KeptRuns& kept = parts_.kept;
    if (std::cmp_greater(files.size(), kept.room()))
        return parts_.messages.show(Severity::Warning,
                                    tr("You selected %1 runs, but the Compare tab has room for only %2 more.")
                                        .arg(files.size())
                                        .arg(kept.room()));
    for (const KeptRuns::Entry& entry : kept.entries()) kept.setShown(entry.id, false);
    read(files, [this, &kept](const QString& file, const RunStore& store) {
        if (!KeptRun::canBeKept(store))
            return parts_.messages.show(
                Severity::Warning,
                tr("%1 has no completed step to compare.").arg(QFileInfo(file).fileName()));
        kept.keep(store);
        if (const KeptRuns::Entry* entry = kept.entryOf(store)) kept.setShown(entry->id, true);
        takeFileName(file, store);
    });
}

void ExperimentRuns::read(const QStringList& files, const Take& take) {
    for (const QString& file : files) queue_.emplace_back(file, take);
    readNext();
}

void ExperimentRuns::readNext() {
    if (queue_.empty() || reader_.pending()) return;
    reader_.start(
        [file = queue_.front().first](const std::stop_token& stop) { return eventsOfCurves(file, stop); },
        [this](const std::vector<Event>& events) {
            const auto [file, take] = queue_.front();
            queue_.erase(queue_.begin());
            RunStore store;
            store.apply(events);
            if (store.hasRun() && !store.over()) store.interrupt();
            take(file, store);
            readNext();
        });
}

}  // namespace rondo::ui
