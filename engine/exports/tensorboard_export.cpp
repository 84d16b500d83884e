// An event file is a sequence of records (TFRecord): length, its checksum, a protobuf message, its checksum.
// The messages are described in TensorFlow's event.proto and summary.proto, and in plugin_data.proto of
// TensorBoard's hparams plugin.
#include <array>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <protozero/pbf_builder.hpp>

#include "engine/base/json/read_json.h"
#include "engine/base/svg.h"
#include "engine/exports/run_export.h"
#include "engine/results/metrics.h"
#include "engine/results/report.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

namespace tensorboard {

namespace {

using protozero::pbf_builder;
using protozero::pbf_tag_type;

enum class LogEvent : pbf_tag_type { wallTime = 1, step = 2, fileVersion = 3, summary = 5 };
enum class Summary : pbf_tag_type { value = 1 };
enum class Scalar : pbf_tag_type { tag = 1, value = 2, tensor = 8, metadata = 9 };
enum class Metadata : pbf_tag_type { plugin = 1, dataClass = 4 };
enum class Plugin : pbf_tag_type { name = 1, content = 2 };
enum class Tensor : pbf_tag_type { type = 1, shape = 2, text = 8 };
enum class HparamsData : pbf_tag_type { sessionStart = 3, sessionEnd = 4 };
enum class SessionStart : pbf_tag_type { hparams = 1, startTime = 5 };
enum class SessionEnd : pbf_tag_type { status = 1, endTime = 2 };
enum class MapEntry : pbf_tag_type { key = 1, value = 2 };
enum class HparamValue : pbf_tag_type { number = 2, text = 3, boolean = 4 };
constexpr int kTextType = 7, kTensorClass = 2, kSessionSucceeded = 1, kSessionFailed = 2;

/// CRC-32C by bytes: the polynomial is 0x1EDC6F41, with its bits reversed.
constexpr auto kChecksumTable = [] {
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t i = 0; i < table.size(); ++i) {
        table[i] = i;
        for (int bit = 0; bit < 8; ++bit) table[i] = (table[i] >> 1) ^ (table[i] & 1 ? 0x82F63B78u : 0);
    }
    return table;
}();
/// Masked as TFRecord wants it, so that the checksum of data that has checksums in it stays useful.
std::uint32_t maskedChecksum(std::string_view bytes) {
    std::uint32_t sum = ~0u;
    for (const char c : bytes)
        sum = (sum >> 8) ^ kChecksumTable[(sum ^ static_cast<unsigned char>(c)) & 0xFF];
    sum = ~sum;
    return ((sum >> 15) | (sum << 17)) + 0xA282EAD8u;
}

std::string littleEndianOf(std::uint64_t value, int bytes) {
    std::string out;
    for (int i = 0; i < bytes; ++i) out += static_cast<char>(value >> (8 * i));
    return out;
}

/// Adds each setting under its path, as --set writes it: "optimizer.learning_rate". A list becomes JSON text.
void addHparams(pbf_builder<SessionStart>& session, const std::string& path,
                const boost::json::value& setting) {
    if (const auto* group = setting.if_object()) {
        for (const auto& [key, value] : *group)
            addHparams(session, (path.empty() ? "" : path + ".") + std::string(key), value);
        return;
    }
    if (setting.is_null()) return;
    pbf_builder<MapEntry> entry(session, SessionStart::hparams);
    entry.add_string(MapEntry::key, svg::plain(path));
    pbf_builder<HparamValue> value(entry, MapEntry::value);
    if (setting.is_number())
        value.add_double(HparamValue::number, setting.to_number<double>());
    else if (setting.is_bool())
        value.add_bool(HparamValue::boolean, setting.get_bool());
    else
        value.add_string(HparamValue::text,
                         svg::plain(setting.is_string() ? std::string(setting.get_string())
                                                        : boost::json::serialize(setting)));
}

class TensorboardExport final : public RunExport {
  public:
    TensorboardExport() {
        std::string first;
        pbf_builder<LogEvent>(first).add_string(LogEvent::fileVersion, "brain.Event:2");
        record(first);
    }

    void take(const Event& event) override {
        if (const auto* started = std::get_if<RunStarted>(&event)) {
            began_ = static_cast<double>(started->unixMilliseconds) / 1000;
            origin_ = recordedOrigin(started->spec);
            addSettings(started->spec);
            startSession(started->spec);
        } else if (const auto* step = std::get_if<StepCompleted>(&event)) {
            add(step->stamp, std::int64_t{step->step} + 1, [&](auto& summary) {
                if (origin_ == RunOrigin::BuiltIn || !std::isnan(step->loss))
                    scalar(summary, "train_loss", step->loss);
                if (hasTraffic(origin_))
                    scalar(summary, "payload_bytes", static_cast<double>(step->payloadBytes));
            });
        } else if (const auto* test = std::get_if<Evaluated>(&event)) {
            add(test->stamp, test->step, [&](auto& summary) {
                scalar(summary, "test_loss", test->testLoss);
                for (const auto& [metric, value] : scoresIn(*test))
                    scalar(summary, infoOf(metric).column, value);
            });
        } else if (const auto* trust = std::get_if<TrustMeasured>(&event)) {
            add(trust->stamp, trust->step, [&](auto& summary) {
                scalarIfKnown(summary, "epsilon", trust->epsilon);
                scalarIfKnown(summary, "backdoor_accuracy", trust->backdoorAccuracy);
            });
        } else if (const auto* serving = std::get_if<ServingMeasured>(&event)) {
            addServing(*serving);
        } else if (const auto* ended = std::get_if<RunEnded>(&event)) {
            addLearningRates(*ended);
            endSession(*ended);
        }
    }
    void finish() override {}

  private:
    void record(const std::string& message) {
        const std::string length = littleEndianOf(message.size(), 8);
        bytes_ += length + littleEndianOf(maskedChecksum(length), 4);
        bytes_ += message + littleEndianOf(maskedChecksum(message), 4);
    }

    template <class Fill>
    void add(const Stamp& stamp, std::int64_t step, const Fill& fill) {
        std::string message;
        {
            pbf_builder<LogEvent> event(message);
            event.add_double(LogEvent::wallTime, began_ + secondsOf(stamp.at));
            event.add_int64(LogEvent::step, step);
            pbf_builder<Summary> summary(event, LogEvent::summary);
            fill(summary);
        }
        record(message);
    }

    static void scalar(pbf_builder<Summary>& summary, const char* tag, double value) {
        pbf_builder<Scalar> scalar(summary, Summary::value);
        scalar.add_string(Scalar::tag, tag);
        scalar.add_float(Scalar::value, static_cast<float>(value));
    }

    static void scalarIfKnown(pbf_builder<Summary>& summary, const char* tag, double value) {
        if (!std::isnan(value)) scalar(summary, tag, value);
    }

    /// Serving has no steps, so the number of responses so far takes their place.
    void addServing(const ServingMeasured& serving) {
        const double seconds = secondsOf(serving.stamp.at - servedUntil_);
        add(serving.stamp, serving.answered, [&](auto& summary) {
            scalarIfKnown(summary, "serving/latency_p50_ms", serving.p50);
            scalarIfKnown(summary, "serving/latency_p95_ms", serving.p95);
            scalarIfKnown(summary, "serving/latency_p99_ms", serving.p99);
            if (seconds > 0)
                scalar(summary, "serving/throughput",
                       (static_cast<double>(serving.answered) - served_) / seconds);
            scalar(summary, "serving/queue_length", static_cast<double>(serving.waiting));
            scalar(summary, "serving/utilisation", serving.busy);
            scalar(summary, "serving/replicas", serving.replicas);
        });
        served_ = static_cast<double>(serving.answered);
        servedUntil_ = serving.stamp.at;
    }

    void addHparamsData(const Stamp& stamp, const char* tag, HparamsData field, const std::string& message) {
        std::string content;
        pbf_builder<HparamsData>(content).add_message(field, message);
        add(stamp, 0, [&](auto& summary) {
            pbf_builder<Scalar> value(summary, Summary::value);
            value.add_string(Scalar::tag, tag);
            pbf_builder<Metadata> metadata(value, Scalar::metadata);
            pbf_builder<Plugin> plugin(metadata, Metadata::plugin);
            plugin.add_string(Plugin::name, "hparams");
            plugin.add_bytes(Plugin::content, content);
        });
    }

    /// TensorBoard works out the columns of its table from the sessions and scalars of all runs.
    void startSession(const std::string& spec) {
        JsonText json = readJson(spec);
        if (!json || !json.value.is_object()) return;
        json.value.get_object().erase("demo");
        std::string message;
        pbf_builder<SessionStart> session(message);
        addHparams(session, "", json.value);
        session.add_double(SessionStart::startTime, began_);
        addHparamsData({}, "_hparams_/session_start_info", HparamsData::sessionStart, message);
    }

    /// Only the report has them, one for each evaluation.
    void addLearningRates(const RunEnded& ended) {
        const auto report = readReport(ended.report);
        if (!report) return;
        for (const HistoryEntry& entry : report->history)
            if (entry.learningRate)
                add({.at = nanosecondsOf(picosecondsOf(entry.seconds))}, entry.step,
                    [&](auto& summary) { scalar(summary, "learning_rate", *entry.learningRate); });
    }

    void endSession(const RunEnded& ended) {
        std::string message;
        pbf_builder<SessionEnd> session(message);
        session.add_enum(SessionEnd::status,
                         ended.state == RunState::Failed ? kSessionFailed : kSessionSucceeded);
        session.add_double(SessionEnd::endTime, began_ + secondsOf(ended.stamp.at));
        addHparamsData(ended.stamp, "_hparams_/session_end_info", HparamsData::sessionEnd, message);
    }

    /// As Markdown, in which an indented block is shown as it is.
    void addSettings(const std::string& spec) {
        const JsonText json = readJson(spec);
        std::string text = "    ";
        for (const char c : json ? prettyPrint(json.value) : svg::plain(spec))
            text += c == '\n' ? std::string("\n    ") : std::string(1, c);
        add({}, 0, [&](auto& summary) {
            pbf_builder<Scalar> value(summary, Summary::value);
            value.add_string(Scalar::tag, "settings");
            {
                pbf_builder<Metadata> metadata(value, Scalar::metadata);
                pbf_builder<Plugin>(metadata, Metadata::plugin).add_string(Plugin::name, "text");
                metadata.add_enum(Metadata::dataClass, kTensorClass);
            }
            pbf_builder<Tensor> tensor(value, Scalar::tensor);
            tensor.add_enum(Tensor::type, kTextType);
            tensor.add_message(Tensor::shape, std::string());
            tensor.add_bytes(Tensor::text, text);
        });
    }

    RunOrigin origin_ = RunOrigin::BuiltIn;
    double began_ = 0;   ///< seconds since 1970
    double served_ = 0;  ///< responses until `servedUntil_`
    Nanoseconds servedUntil_{0};
};

}  // namespace

}  // namespace tensorboard

std::unique_ptr<RunExport> tensorboardExport() {
    return std::make_unique<tensorboard::TensorboardExport>();
}

}  // namespace rondo
