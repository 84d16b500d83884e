#include "ui/run/sources/recordings.h"

#include <QDateTime>
#include <QDir>
#include <QFile>
#include <QRegularExpression>
#include <algorithm>
#include <compare>
#include <limits>
#include <new>
#include <utility>

#include "engine/base/random.h"
#include "engine/events/event_blocks.h"
#include "engine/events/recording_ends.h"
#include "engine/stored/runs/stored_epsilon.h"
#include "engine/stored/runs/stored_events.h"

namespace rondo::ui {

namespace {
constexpr std::size_t kUsualBytesPerEvent = 8;  ///< at least, in a file

/// The events of a recording, as many as fit in memory. Only messages can be too many: a thousand workers
/// send two million in a step. Whenever memory is full, a random half of them is left out.
class Gathered {
  public:
    Gathered(std::vector<Event>& all, std::size_t most) : all_(all), most_(most) {}

    /// False: the events don't fit, even without messages.
    bool take(std::vector<Event>& some) {
        for (Event& event : some) {
            if (leavesOut(event, share_)) continue;
            if (all_.size() >= most_ && !makeRoom()) return false;
            all_.push_back(std::move(event));
        }
        return true;
    }
    /// Adds the number of missing messages to the recording.
    void finish() {
        if (leftOut_ == 0) return;
        EventsDropped gap;
        gap.stamp = stampOf(all_.back());
        gap.count = leftOut_;
        all_.emplace_back(gap);
    }

  private:
    /// Keeps one message in `share`.
    bool leavesOut(const Event& event, std::uint64_t share) {
        if (share == 1 || !std::holds_alternative<Message>(event) || lot_.below(share) == 0) return false;
        ++leftOut_;
        return true;
    }
    bool makeRoom() {
        share_ *= 2;
        std::erase_if(all_, [this](const Event& event) { return leavesOut(event, 2); });
        return all_.size() < most_;
    }

    std::vector<Event>& all_;
    const std::size_t most_;
    std::uint64_t share_ = 1, leftOut_ = 0;
    Random lot_{1};
};
}  // namespace

namespace {

const QString kExperimentsFile = QStringLiteral(".experiments");
constexpr qsizetype kMostGivenWords = 60, kMostTypedWords = 70;  // a file name has 255 bytes

/// In the name of a file, where each other character becomes "_".
QString fileWords(const QString& runName) {
    static const QRegularExpression others(QStringLiteral("[^\\w \\-]+"),
                                           QRegularExpression::UseUnicodePropertiesOption);
    return QString(runName).replace(others, QStringLiteral("_")).simplified().left(kMostGivenWords);
}

/// The date at the beginning of a name that newFile() made; empty in others.
QString dateIn(const QString& stem) {
    static const QRegularExpression date(QStringLiteral("^\\d{4}-\\d\\d-\\d\\d \\d\\d-\\d\\d-\\d\\d( |$)"));
    return date.match(stem).captured();
}

QString freeFile(const QDir& folder, const QString& stem) {
    QString file = folder.filePath(stem + QStringLiteral(".rondo"));
    for (int i = 2; QFile::exists(file) || QFile::exists(RecordingsFolder::weightsOf(file)); ++i)
        file = folder.filePath(QStringLiteral("%1 (%2).rondo").arg(stem).arg(i));
    return file;
}

}  // namespace

QStringList RecordingsFolder::newestFirst() const {
    QStringList files;
    const QDir folder(path_);
    for (const QFileInfo& file : folder.entryInfoList({QStringLiteral("*.rondo")}, QDir::Files, QDir::Time))
        if (file.size() > 0) files << file.absoluteFilePath();
    return files;
}

QString RecordingsFolder::fileOf(qint64 begun, const std::stop_token& stop) const {
    for (const QString& file : newestFirst()) {
        if (stop.stop_requested()) break;
        const auto ends = readEnds(file.toStdString());
        if (ends && ends->started && ends->started->unixMilliseconds == begun) return file;
    }
    return {};
}

qint64 RecordingsFolder::bytes() const {
    qint64 sum = 0;
    for (const QFileInfo& file : QDir(path_).entryInfoList({QStringLiteral("*.rondo")}, QDir::Files))
        sum += file.size() + QFileInfo(weightsOf(file.filePath())).size();
    return sum;
}

void RecordingsFolder::noteExperiment(qint64 begun, const ExperimentLabel& experiment) const {
    QFile file(QDir(path_).filePath(kExperimentsFile));
    const QString name = experiment.name.simplified();
    // Each line is appended in one write, so several windows can share the file.
    if (!name.isEmpty() && file.open(QIODevice::Append))
        file.write(QByteArray::number(begun) + ' ' + name.toUtf8() + '\t' + experiment.key.toUtf8() + '\n');
}

QHash<qint64, ExperimentLabel> RecordingsFolder::experiments() const {
    QHash<qint64, ExperimentLabel> experiments;
    QFile file(QDir(path_).filePath(kExperimentsFile));
    if (!file.open(QIODevice::ReadOnly)) return experiments;
    while (!file.atEnd()) {
        const QString line = QString::fromUtf8(file.readLine()),
                      named = line.section(u'\t', 0, 0).simplified();
        if (const qint64 begun = named.section(u' ', 0, 0).toLongLong(); begun > 0)
            experiments.insert(begun, {named.section(u' ', 1), line.section(u'\t', 1).trimmed()});
    }
    return experiments;
}

QString RecordingsFolder::newFile(const QString& runName) const {
    if (!QDir().mkpath(path_)) return {};
    const QString stem =
        QDateTime::currentDateTime().toString(QStringLiteral("yyyy-MM-dd HH-mm-ss ")) + fileWords(runName);
    for (;;) {
        QFile file(freeFile(QDir(path_), stem));
        if (file.open(QIODevice::NewOnly)) return file.fileName();
        if (!file.exists()) return {};  // otherwise, another window has just taken the name
    }
}

QString RecordingsFolder::weightsOf(const QString& recording) {
    const QFileInfo file(recording);
    return file.dir().filePath(file.completeBaseName() + QStringLiteral(".safetensors"));
}

bool RecordingsFolder::remove(const QString& recording) {
    if (recording.isEmpty() || !QFile::remove(recording)) return false;
    QFile::remove(weightsOf(recording));
    return true;
}

QString RecordingsFolder::nameOf(const QString& file, const QString& runName) {
    static const QRegularExpression number(QStringLiteral(" \\(\\d+\\)$"));
    const QString stem = QFileInfo(file).completeBaseName(), name = stem.mid(dateIn(stem).size());
    const QString given = fileWords(runName);
    const bool same = name == given || QString(name).remove(number) == given;
    return same && !given.isEmpty() ? runName.simplified() : name;
}

Result<QString> RecordingsFolder::rename(const QString& file, const QString& name) {
    // What no file system allows in names, and what FAT and Windows don't: the file may be copied there.
    static const QRegularExpression refused(QStringLiteral("[\\x00-\\x1f/\\\\:*?\"<>|]"));
    QString wanted = name.simplified().left(kMostTypedWords).replace(refused, QStringLiteral("_")).trimmed();
    if (wanted.isEmpty()) return Problem{"name", "empty, expected at least one character"};
    const QFileInfo old(file);
    const QString date = dateIn(old.completeBaseName());
    if (date.isEmpty() && wanted.startsWith('.')) wanted[0] = '_';  // else the file would be hidden
    if (old.completeBaseName().mid(date.size()) == wanted) return file;
    QFile recording(file);
    const QString renamed =
        freeFile(old.absoluteDir(), date + (date.isEmpty() || date.endsWith(' ') ? "" : " ") + wanted);
    if (!recording.rename(renamed))
        return Problem{file.toStdString(), "can't be renamed: " + recording.errorString().toStdString()};
    if (QFile weights(weightsOf(file)); weights.exists() && !weights.rename(weightsOf(renamed))) {
        recording.rename(file);
        return Problem{weightsOf(file).toStdString(),
                       "can't be renamed: " + weights.errorString().toStdString()};
    }
    return renamed;
}

bool looksLikeRecording(const QString& file) {
    QFile in(file);
    const std::string header = BlockWriter::header();
    return in.open(QIODevice::ReadOnly) && in.read(5) == QByteArray(header.data(), 5);
}

void sortByTime(std::vector<Event>& events) {
    struct Key {
        std::int64_t at;
        std::size_t from;
        auto operator<=>(const Key&) const = default;
    };
    const auto timeOf = [](const Event& event) {
        if (std::holds_alternative<RunStarted>(event)) return std::numeric_limits<std::int64_t>::min();
        if (std::holds_alternative<RunEnded>(event)) return std::numeric_limits<std::int64_t>::max();
        return static_cast<std::int64_t>(stampOf(event).at.count());
    };
    std::vector<Key> keys;
    keys.reserve(events.size());
    for (std::size_t i = 0; i < events.size(); ++i) keys.push_back({timeOf(events[i]), i});
    std::sort(keys.begin(), keys.end());
    // Moves the events in place, along the cycles of the permutation: std::stable_sort would need half of
    // them twice.
    for (std::size_t start = 0; start < keys.size(); ++start) {
        if (keys[start].from == start) continue;
        Event first = std::move(events[start]);
        std::size_t to = start;
        while (keys[to].from != start) {
            events[to] = std::move(events[keys[to].from]);
            to = std::exchange(keys[to].from, to);
        }
        events[to] = std::move(first);
        keys[to].from = to;
    }
}

namespace {

struct LoadedRecording {
    std::shared_ptr<Recording> recording;
    std::string problem;  ///< why nothing could be read
};

LoadedRecording loadInTimeOrder(const QString& file, std::size_t mostEvents, const std::stop_token& stop) {
    const auto recording = std::make_shared<Recording>();
    std::vector<Event>& all = recording->events;
    // Reserved memory that isn't used costs nothing, but growing would need the old and the new memory at
    // once.
    all.reserve(1 +
                std::min(mostEvents, static_cast<std::size_t>(QFileInfo(file).size()) / kUsualBytesPerEvent));
    Gathered gathered(all, mostEvents);
    bool full = false;
    StoredEpsilonCheck epsilon;
    const auto end = readStoredEvents(file.toStdString(), [&](std::vector<Event>& some) {
        epsilon.annotate(some);
        full = !gathered.take(some);
        return !full && !stop.stop_requested();
    });
    if (!end) return {nullptr, end.error()};
    if (stop.stop_requested()) return {};
    recording->cut = end->cut;
    if (full)
        recording->cut =
            Problem{file.toStdString(), "has more than " + std::to_string(mostEvents) +
                                            " events, so the window shows only the start of the run"};
    gathered.finish();
    sortByTime(all);
    return {recording, {}};
}

}  // namespace

void RecordingLoader::load(const QString& file) {
    job_.start(
        [file, mostEvents = mostEvents_](const std::stop_token& stop) -> LoadedRecording {
            try {
                return loadInTimeOrder(file, mostEvents, stop);
            } catch (const std::bad_alloc&) {
                return {nullptr, "There is not enough memory for it."};
            }
        },
        [this, file](const LoadedRecording& result) {
            if (result.recording)
                Q_EMIT loaded(file, result.recording);
            else
                Q_EMIT failed(file, QString::fromStdString(result.problem));
        });
}

}  // namespace rondo::ui
