#include "ui/views/curves/comparison_file.h"

#include <zlib.h>

#include <QFile>
#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <cstring>
#include <string_view>
#include <utility>

#include "engine/base/atomic_file.h"
#include "engine/base/byte_fields.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/text_file.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::ui {

namespace {

constexpr std::string_view kMagic = "rondocmp";
/// Version 2 only allows more runs, so it is written only when they are needed.
constexpr std::uint32_t kVersion = 1, kLargeVersion = 2;
constexpr std::size_t kHeaderBytes = 16, kPrefixBytes = 8;
constexpr std::size_t kMostBytes = 256u << 20;
constexpr std::size_t kLeastPointBytes = 2 + 3 * sizeof(double);
constexpr int kMostSlot = 4096;  // far above the number of kept runs

using Bytes = std::vector<std::byte>;

void putNumber(Bytes& out, std::uint32_t v) {
    for (int i = 0; i < 4; ++i) out.push_back(static_cast<std::byte>(v >> (8 * i)));
}

std::uint32_t takeNumber(std::span<const std::byte>& bytes) {
    std::uint32_t v = 0;
    for (std::size_t i = 4; i-- > 0;) v = v << 8 | std::to_integer<std::uint32_t>(bytes[i]);
    bytes = bytes.subspan(4);
    return v;
}

std::uint32_t checksum(std::span<const std::byte> bytes) {
    return static_cast<std::uint32_t>(
        crc32(0, reinterpret_cast<const Bytef*>(bytes.data()), static_cast<uInt>(bytes.size())));
}

/// What a run has besides its settings, in types that have an encoding. The same lines write and read it.
struct RunFields {
    KeptRuns::Entry& entry;
    KeptRun& run;

    void pass(auto& io) {
        text(io, entry.name);
        whole(io, entry.slot);
        io.value(entry.shown);
        io.value(entry.apart);
        whole(io, run.begun);
        text(io, run.algorithm);
        text(io, run.status);
        io.value(run.stepsPerEpoch);
        whole(io, run.stepsAPoint);
        points(io, run.loss);
        points(io, run.accuracy);
        numbers(io, {Metric::TestAccuracy, Metric::TrainLoss, Metric::Seconds});
        for (const Metric metric : {Metric::Steps, Metric::Traffic})
            optional(io, run.metrics[metric], [&](double& number) {
                std::int64_t rounded = std::llround(number);
                io.value(rounded);
                number = static_cast<double>(rounded);
            });
        bool hasClients = run.metrics[Metric::ClientDownload].has_value();
        io.value(hasClients);
        for (const Metric metric : {Metric::ClientDownload, Metric::ClientUpload, Metric::ClientEnergy})
            if (hasClients) io.value(run.metrics[metric].emplace(run.metrics[metric].value_or(0)));
        // A file may end before each group of fields from here on.
        if (hasEnded(io)) return;
        for (auto* some : {&run.serving, &run.predictedServing}) figures(io, *some);
        run.takeServing();
        if (hasEnded(io)) return;
        numbers(io, {Metric::BackdoorAccuracy, Metric::Epsilon});
        if (hasEnded(io)) return;
        numbers(io, {Metric::LongestStageIdle, Metric::Activations});
        if (hasEnded(io)) return;
        for (auto* curve : {&run.backdoor, &run.privacy, &run.progress}) points(io, *curve);
        whole(io, entry.archive);
        text(io, entry.experiment);
        if (hasEnded(io)) return;
        forks(io, run.forks);
        if (hasEnded(io)) return;
        numbers(io, {Metric::Bubble});
        if (hasEnded(io)) return;
        numbers(io, {Metric::StepSeconds, Metric::PeakMemory});
        optional(io, run.memoryCapacity, [&](double& v) { io.value(v); });
        if (!hasEnded(io)) namedMetrics(io);
        if (!hasEnded(io)) namedCurves(io);
    }

  private:
    template <class Io>
    static bool hasEnded(Io& io) {
        if constexpr (Io::reads)
            return io.rest().empty();
        else
            return false;
    }
    void numbers(auto& io, std::initializer_list<Metric> metrics) {
        for (const Metric metric : metrics)
            optional(io, run.metrics[metric], [&](double& v) { io.value(v); });
    }
    /// All metrics by their keys, so that a new one needs no field.
    template <class Io>
    void namedMetrics(Io& io) {
        constexpr std::size_t kMinBytes = 1 + sizeof(double);
        std::vector<std::pair<std::string, double>> named;
        for (const Metric metric : metricsIn(kEverywhere))
            if (const auto value = run.metrics[metric]) named.emplace_back(infoOf(metric).key, *value);
        if constexpr (Io::reads)
            named.resize(io.length(kMinBytes));
        else
            io.varint(named.size());
        for (auto& [key, value] : named) {
            io.value(key);
            io.value(value);
            for (const Metric metric : metricsIn(kEverywhere))
                if (key == infoOf(metric).key) run.metrics[metric] = value;
        }
    }
    template <class Io>
    void namedCurves(Io& io) {
        constexpr std::size_t kMinBytes = 2;
        std::vector<std::pair<QString, std::vector<CurvePoint>>> named(run.otherCurves.begin(),
                                                                       run.otherCurves.end());
        if constexpr (Io::reads)
            named.resize(io.length(kMinBytes));
        else
            io.varint(named.size());
        for (auto& [name, curve] : named) {
            text(io, name);
            points(io, curve);
        }
        run.otherCurves = {named.begin(), named.end()};
    }
    template <class Io>
    static void text(Io& io, QString& text) {
        std::string bytes = text.toStdString();
        io.value(bytes);
        if constexpr (Io::reads) text = QString::fromStdString(bytes);
    }
    /// Of any integer type.
    template <class Io, class T>
    static void whole(Io& io, T& number) {
        auto v = static_cast<std::int64_t>(number);
        io.value(v);
        if constexpr (Io::reads) {
            if (!std::in_range<T>(v)) io.fail("it holds a value outside of its field's range");
            number = static_cast<T>(v);
        }
    }
    template <class Io, class T, class Pass>
    static void optional(Io& io, std::optional<T>& value, const Pass& pass) {
        bool there = value.has_value();
        io.value(there);
        if (there && !value) value = T{};
        if (there) pass(*value);
    }
    template <class Io>
    static void figures(Io& io, std::optional<ServingFigures>& figures) {
        boost::json::object object;
        JsonFieldWriter writer(object);
        if (figures) ServingFigures::fields(writer, *figures);
        std::string text = figures ? boost::json::serialize(object) : std::string();
        io.value(text);
        if constexpr (Io::reads)
            if (const JsonText json = readJson(text); json.value.is_object())
                figures = readServing(json.value.get_object());
    }
    template <class Io>
    static void forks(Io& io, std::vector<Fork>& forks) {
        constexpr std::size_t kMinForkBytes = 3;
        std::vector<RunBranched> events(forks.size());
        std::ranges::transform(forks, events.begin(), [](const Fork& fork) { return eventOf(fork); });
        if constexpr (Io::reads)
            events.resize(io.length(kMinForkBytes));
        else
            io.varint(events.size());
        for (RunBranched& event : events) {
            std::int64_t nanoseconds = event.stamp.at.count();
            whole(io, event.step);
            io.value(nanoseconds);
            io.value(event.parent);
            event.stamp.at = Nanoseconds{nanoseconds};
        }
        if constexpr (Io::reads) forks = forksOf(events);
    }
    template <class Io>
    static void points(Io& io, std::vector<CurvePoint>& points) {
        if constexpr (Io::reads)
            points.resize(io.length(kLeastPointBytes));
        else
            io.varint(points.size());
        for (CurvePoint& point : points) {
            whole(io, point.step);
            io.value(point.seconds);
            io.value(point.value);
            io.value(point.bytes);
            whole(io, point.done);
        }
    }
};

/// What drawing and comparing rely on.
const char* whyImpossible(const KeptRuns::Entry& entry, const KeptRun& run) {
    if (entry.slot < 0 || entry.slot > kMostSlot) return "its style has an impossible number";
    if (!(run.stepsPerEpoch >= 1) || !std::isfinite(run.stepsPerEpoch) || run.stepsAPoint < 1)
        return "its steps are impossible";
    std::vector curves{&run.loss, &run.accuracy, &run.backdoor, &run.privacy, &run.progress};
    curves.reserve(curves.size() + run.otherCurves.size());
    for (const auto& [name, points] : run.otherCurves) curves.push_back(&points);
    for (const auto* points : curves)
        for (const CurvePoint& point : *points)
            if (!std::isfinite(point.seconds) || !std::isfinite(point.bytes))
                return "its curves are impossible";
    return nullptr;
}

Result<KeptRuns::Entry> runFrom(std::span<const std::byte> bytes) {
    FieldReader reader(bytes);
    std::string settings;
    reader.value(settings);
    KeptRuns::Entry entry;
    auto run = std::make_shared<KeptRun>();
    RunFields{entry, *run}.pass(reader);
    if (reader.wrong) return Problem{{}, reader.wrong};
    if (const char* why = whyImpossible(entry, *run)) return Problem{{}, why};
    // Not validated: rules may change, and this run has been.
    const JsonText json = readJson(settings);
    if (!json || !json.value.is_object()) return Problem{{}, "its settings are not valid JSON"};
    Problems problems;
    readStored(run->spec, json.value.as_object(), problems);
    if (!problems.empty()) return problems;
    entry.run = std::move(run);
    return entry;
}

Problem runProblem(const QString& file, std::size_t run, const std::string& why) {
    return {file.toStdString(), "run " + std::to_string(run + 1) + " can't be read: " + why};
}

}  // namespace

std::vector<std::byte> comparisonBytes(const std::vector<KeptRuns::Entry>& runs) {
    Bytes bytes;
    for (const char c : kMagic) bytes.push_back(static_cast<std::byte>(c));
    putNumber(bytes, runs.size() > KeptRuns::kMost ? kLargeVersion : kVersion);
    putNumber(bytes, static_cast<std::uint32_t>(runs.size()));
    for (KeptRuns::Entry entry : runs) {
        Bytes fields;
        {
            FieldWriter writer(fields);
            writer.value(prettyPrint(toStoredJson(entry.run->spec)));
            KeptRun copy = *entry.run;  // RunFields reads as well, so it takes no constant
            RunFields{entry, copy}.pass(writer);
        }
        putNumber(bytes, static_cast<std::uint32_t>(fields.size()));
        putNumber(bytes, checksum(fields));
        bytes.insert(bytes.end(), fields.begin(), fields.end());
    }
    return bytes;
}

Problems writeComparison(const QString& file, const std::vector<KeptRuns::Entry>& runs) {
    AtomicFile out(file.toStdString());
    out.write(comparisonBytes(runs));
    return out.finish();
}

Result<std::vector<KeptRuns::Entry>> readComparison(const QString& file) {
    const std::string name = file.toStdString();
    const auto content = readBytes(name, kMostBytes, "a comparison");
    if (!content) return content.problems();
    std::span<const std::byte> rest = std::as_bytes(std::span(*content));
    if (!content->starts_with(kMagic) || rest.size() < kHeaderBytes)
        return Problem{name, "not a comparison of runs: it doesn't begin with \"rondocmp\""};
    rest = rest.subspan(kMagic.size());
    const std::uint32_t version = takeNumber(rest), count = takeNumber(rest);
    if (version != kVersion && version != kLargeVersion)
        return Problem{name, "this comparison has format version " + std::to_string(version) +
                                 ", but this program reads versions up to " + std::to_string(kLargeVersion)};
    const std::size_t allowed = version == kVersion ? KeptRuns::kMost : KeptRuns::kMaxStored;
    if (count > allowed)
        return Problem{name, "it says it has " + std::to_string(count) + " runs, at most " +
                                 std::to_string(allowed) + " are allowed"};
    std::vector<KeptRuns::Entry> runs;
    for (std::size_t i = 0; i < count; ++i) {
        if (rest.size() < kPrefixBytes) return runProblem(file, i, "the file is cut before it");
        const std::uint32_t length = takeNumber(rest), sum = takeNumber(rest);
        if (length > rest.size()) return runProblem(file, i, "the file is cut within it");
        const auto fields = rest.first(length);
        if (checksum(fields) != sum) return runProblem(file, i, "it was changed: its checksum doesn't match");
        auto run = runFrom(fields);
        if (!run) return runProblem(file, i, run.error());
        runs.push_back(std::move(run.value()));
        rest = rest.subspan(length);
    }
    if (!rest.empty()) return Problem{name, "more bytes follow after its last run"};
    return runs;
}

bool looksLikeComparison(const QString& file) {
    QFile in(file);
    return in.open(QIODevice::ReadOnly) &&
           in.read(kMagic.size()) == QByteArray(kMagic.data(), static_cast<qsizetype>(kMagic.size()));
}

}  // namespace rondo::ui
