#include "engine/results/report.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/version.h"
#include "engine/estimate/predict.h"
#include "engine/results/class_scores.h"
#include "engine/results/outside_report.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/origin_traits.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace json = boost::json;

namespace {

/// The report's keys, in the order in which they are written. `Io` is a JsonFieldWriter or JsonFieldReader.
template <class Io>
struct ReportFields {
    /// A key that is absent if the value is empty, and null if it is NaN or infinite.
    static void ifSet(Io& io, std::string_view key, auto& value) {
        if (io.has(key, value.has_value())) io(key, value);
    }
    /// A key that is computed from other fields, and so is never read.
    static void derived(Io& io, std::string_view key, const auto& value) {
        if constexpr (!Io::reads) io(key, value);
    }
    /// True if an optional part exists. A reader creates it if it finds `key`.
    static bool hasPart(Io& io, std::string_view key, auto& part) {
        if constexpr (Io::reads)
            if (io.has(key, false)) part.emplace();
        return part.has_value();
    }

    static void history(Io& io, auto& entry) {
        io("step", entry.step);
        io("round", entry.round);
        io("seconds", entry.seconds);
        io("payload_bytes", entry.payloadBytes);
        io("train_loss", entry.trainLoss);
        io("test_accuracy", entry.testAccuracy);
        io("test_loss", entry.testLoss);
        ifSet(io, "test_rmse", entry.testRmse);
        ifSet(io, "test_r2", entry.testR2);
        ifSet(io, "macro_f1", entry.macroF1);
        ifSet(io, "auc", entry.auc);
        ifSet(io, "consensus_distance", entry.consensusDistance);
        ifSet(io, "backdoor_accuracy", entry.backdoorAccuracy);
        ifSet(io, "epsilon", entry.epsilon);
        ifSet(io, "learning_rate", entry.learningRate);
    }

    static void traffic(Io& io, auto& report) {
        const auto totals = [](Io& into, auto& sum) {
            into("payload_bytes", sum.payloadBytes);
            into("wire_bytes", sum.wireBytes);
            into("messages", sum.messages);
        };
        totals(io, report.traffic);
        io.objects("per_rank", report.rankTraffic, [&](Io& item, auto& rank) {
            derived(item, "rank", &rank - report.rankTraffic.data());
            item("sent", rank.sent);
            item("received", rank.received);
        });
        if (io.has("sites", !report.siteTraffic.empty()))
            io.objects("sites", report.siteTraffic, [](Io& item, auto& site) {
                item("name", site.name);
                item("sent", site.sent);
                item("received", site.received);
            });
        io.objects("links", report.links, [&](Io& item, auto& link) {
            item("from", link.from.value);
            item("to", link.to.value);
            totals(item, link.traffic);
        });
    }

    static void phases(Io& io, auto& ranks) {
        for (std::size_t rank = 0; io.has(std::to_string(rank), rank < ranks.size()); ++rank) {
            if constexpr (Io::reads) ranks.emplace_back();
            io.object(std::to_string(rank), [&](Io& inner) {
                for (int i = 0; i < kPhases; ++i) {
                    const auto phase = static_cast<Phase>(i);
                    if (!inner.has(nameOf(phase), ranks[rank].contains(phase))) continue;
                    if constexpr (Io::reads) ranks[rank].emplace(phase, 0);
                    inner(nameOf(phase), ranks[rank].at(phase));
                }
            });
        }
    }

    static void stages(Io& io, auto& stages) {
        io("bubble_fraction", stages.bubbleFraction);
        io("peak_activations", stages.peakActivations);
        io("weight_versions", stages.weightVersions);
        io("weight_delay", stages.weightDelay);
    }

    static void client(Io& io, auto& client, std::ptrdiff_t index) {
        derived(io, "client", index);
        io("rounds", client.rounds);
        io("counted", client.counted);
        io("received", client.bytesDown);
        io("sent", client.bytesUp);
        io("seconds", client.seconds);
        io("joules", client.joules);
    }

    static void score(Io& io, auto& scores, std::size_t index, bool isRegression) {
        if (!io.has("name", index < scores.size())) return;
        if constexpr (requires { scores.resize(index); }) scores.resize(index + 1);
        io("name", scores[index].name);
        io("test_samples", scores[index].testSamples);
        const std::string measure = io.has("test_rmse", isRegression) ? "_rmse" : "_accuracy";
        io("test" + measure, scores[index].federated);
        io.optional("alone" + measure, scores[index].alone);
        io.optional("personalised" + measure, scores[index].personalised);
        io.optional("pooled" + measure, scores[index].pooled);
    }

    static void classScores(Io& io, auto& r) {
        const auto scores = [](Io& item, const std::string& prefix, const std::optional<ClassScores>& known) {
            const ClassScores all = known.value_or(ClassScores{NAN, NAN, NAN});
            derived(item, prefix + "precision", all.precision);
            derived(item, prefix + "recall", all.recall);
            derived(item, prefix + "f1", all.f1);
        };
        scores(io, "macro_", macroAverage(r.classes));
        io.objects("class_scores", r.classes, [&](Io& item, auto& one) {
            derived(item, "name", r.data.className(&one - r.classes.data()));
            item("test_samples", one.testSamples);
            item("predicted", one.predicted);
            item("correct", one.correct);
            scores(item, "", scoresOf(one));
        });
    }

    static void fault(Io& io, auto& fault) {
        io("kind", fault.kind);
        io("worker", fault.stamp.rank.value);
        io("step", fault.step);
        double at = secondsOf(fault.stamp.at);
        io("at_second", at);
        if constexpr (Io::reads) fault.stamp.at = Nanoseconds{std::llround(std::clamp(at, 0.0, 9e9) * 1e9)};
        io("for_seconds", fault.seconds);
        if (io.has("peer", fault.peer.value != kNone)) io("peer", fault.peer.value);
        if (fault.kind == FaultKind::Slow || fault.kind == FaultKind::DegradeLink) io("factor", fault.factor);
    }

    static void all(Io& io, auto& r) {
        io("status", r.status);
        io.optional("error", r.error);
        io("spec", r.spec);
        derived(io, "data", r.data);  // read by schemaFrom()
        io("steps", r.steps);
        io("rounds", r.rounds);
        io("test_accuracy", r.testAccuracy);
        io("test_loss", r.testLoss);
        io("train_loss", r.trainLoss);
        ifSet(io, "test_rmse", r.testRmse);
        ifSet(io, "test_r2", r.testR2);
        ifSet(io, "auc", r.auc);
        ifSet(io, "exact_test_loss", r.exactTestLoss);
        io.optional("jackknife_score", r.jackknife.score);
        io.optional("jackknife_loss", r.jackknife.loss);
        io.optional("jackknife_macro_f1", r.jackknife.macroF1);
        io.optional("jackknife_auc", r.jackknife.auc);
        if (io.has("class_scores", !r.classes.empty())) classScores(io, r);
        io("seconds", r.seconds);
        io("wall_seconds", r.wallSeconds);
        io("samples_per_second", r.samplesPerSecond);
        io("device", r.device);
        io.optional("gpu", r.gpu);
        io.optional("libtorch", r.libTorch);
        io("parameters", r.parameters);
        io("weights_sha256", r.weightsSha256);
        io("weights_l2", r.weightsL2);
        io("update_l2", r.updateL2);
        io.objects("history", r.history, [](Io& item, auto& entry) { history(item, entry); });
        io.object("traffic", [&](Io& inner) { traffic(inner, r); });
        io.object("phases", [&](Io& inner) { phases(inner, r.phases); });
        if (io.has("time_split", true))
            io.objects("time_split", r.timeSplit, [&](Io& item, auto& rank) {
                if (r.outside) derived(item, "rank", &rank - r.timeSplit.data());
                item("compute", rank.compute);
                item("transfer", rank.transfer);
                item("waiting", rank.waiting);
                if (item.has("idle", r.outside != nullptr)) item("idle", rank.idle);
            });
        if (hasPart(io, "bubble_fraction", r.stages)) stages(io, *r.stages);
        io.optional("batch_sizes", r.batchSizes);
        if (hasPart(io, "branch", r.branch))
            io.object("branch", [&](Io& inner) {
                inner("step", r.branch->step);
                inner("seconds", r.branch->seconds);
                inner("changes", r.branch->changes);
            });
        if (hasPart(io, "memory", r.memory))
            io.object("memory", [&](Io& inner) { MemoryReport::fields(inner, *r.memory); });
        if (hasPart(io, "large_model", r.largeModel))
            io.object("large_model", [&](Io& inner) {
                inner("gpus", r.largeModel->gpus);
                inner("mfu", r.largeModel->mfu);
                inner("tokens_per_second", r.largeModel->tokensPerSecond);
            });
        if (io.has("clients", !r.clients.empty()))
            io.objects("clients", r.clients, [&](Io& item, auto& one) {
                client(item, one, &one - r.clients.data());
                score(item, r.clientScores, static_cast<std::size_t>(&one - r.clients.data()),
                      r.data.target.has_value());
            });
        io.optional("worst_client_accuracy", r.worstClientAccuracy);
        io.optional("client_scores_are_estimates", r.clientScoresAreEstimates);
        if (hasPart(io, "compression", r.compression))
            io.object("compression", [&](Io& inner) {
                inner("dense_bytes", r.compression->denseBytes);
                inner("encoded_bytes", r.compression->encodedBytes);
                derived(inner, "ratio", r.compression->ratio());
                inner("error", r.compression->error);
            });
        if (hasPart(io, "answered", r.serving)) ServingFigures::fields(io, *r.serving);
        if (io.has("faults", !r.faults.empty()))
            io.objects("faults", r.faults, [](Io& item, auto& one) { fault(item, one); });
        if (hasPart(io, "staleness", r.staleness))
            io.object("staleness", [&](Io& inner) {
                derived(inner, "mean", meanStaleness(*r.staleness));
                derived(inner, "max", std::max<std::size_t>(1, r.staleness->size()) - 1);
                inner("histogram", *r.staleness);
            });
        io("clock_spread_max", r.clockSpreadMax);
        ifSet(io, "slowest_step_seconds", r.slowestStepSeconds);
        ifSet(io, "second_eigenvalue", r.secondEigenvalue);
        ifSet(io, "backdoor_accuracy", r.backdoorAccuracy);
        ifSet(io, "epsilon", r.epsilon);
        if constexpr (!Io::reads)
            if (const auto privacy =
                    summarisePrivacy(r.spec, r.rounds, r.secureRounds, r.epsilon, r.machinePrivacy))
                io("privacy", *privacy);
        if constexpr (Io::reads)
            io.object("privacy", [&](Io& inner) {
                bool secure = false;
                if (inner.has("secure", false)) inner("secure", secure);
                r.secureRounds = secure ? r.rounds : 0;
                if (!inner.has("machine_clients", false)) return;
                r.machinePrivacy = {0, kUnboundedEpsilon};
                inner("machine_clients", r.machinePrivacy->clients);
                std::optional<double> epsilon;
                inner("machine_epsilon", epsilon);
                if (epsilon) r.machinePrivacy->epsilon = *epsilon;
            });
        io.optional("liars", r.liars);
        ifSet(io, "left_out", r.leftOut);
        io("bottleneck", r.bottleneck);
        io.optional("diverged", r.signs.diverged);
        io.optional("deadlocked", r.deadlocked);
        io.optional("resumed", r.signs.resumed);
        io.optional("resumed_with_changes", r.signs.resumedWithChanges);
        io.optional("data_skew", r.signs.skew);
        io.optional("phones", r.signs.phones);
        io.optional("worker_threads", r.signs.threads);
        if (io.has("machines", !r.measuredClass.machines.empty())) MeasuredClass::fields(io, r.measuredClass);
        derived(io, "predicted", r.predicted);  // kept as JSON
        io("events_dropped", r.eventsDropped);
        io("notices", r.notices);
    }
};

Report abridged(Report report, const ReportLimits& limits) {
    if (report.links.size() > limits.links) report.links.clear();
    if (report.clients.size() > limits.links) {
        report.clients.clear();
        report.timeSplit.clear();
    }
    if (report.history.size() <= limits.history) return report;
    const std::size_t last = report.history.size() - 1, stride = last / limits.history + 1;
    std::vector<HistoryEntry> thinned;
    for (std::size_t i = last % stride; i <= last; i += stride) thinned.push_back(report.history[i]);
    report.history = std::move(thinned);
    return report;
}

/// Adds the keys of a script or trace, and removes what it has not measured.
void writeOutside(const Report& report, json::object& out) {
    std::vector<std::string_view> unknown{
        "data",           "rounds",     "test_accuracy", "test_loss", "samples_per_second", "parameters",
        "weights_sha256", "weights_l2", "update_l2",     "history",   "clock_spread_max",   "predicted",
        "device"};
    if (!hasTraffic(report.spec.origin)) unknown.emplace_back("traffic");
    if (!mayHaveLoss(report.spec.origin)) unknown.emplace_back("train_loss");
    json::object known;
    for (auto& member : out)
        if (std::ranges::count(unknown, std::string_view(member.key())) == 0)
            known[member.key()] = std::move(member.value());
    out = std::move(known);
    json::array found;
    for (const std::int32_t rank : report.outside->ranks)
        found.push_back(out["time_split"].at(static_cast<std::size_t>(rank)));
    if (isThinned(report.spec.origin) && report.outside->analysedSteps.empty()) found.clear();
    out["time_split"] = std::move(found);
    JsonFieldWriter writer(out);
    OutsideReport::fields(writer, *report.outside);
}

/// `time_split` lists only the ranks that were found, but Report::timeSplit is indexed by rank.
void readOutside(JsonFieldReader& reader, Report& report) {
    OutsideReport details;
    OutsideReport::fields(reader, details);
    std::erase_if(details.ranks,
                  [&](std::int32_t rank) { return rank < 0 || rank >= std::ssize(report.phases); });
    std::vector<TimeSplit> byRank(report.phases.size());
    for (std::size_t i = 0; i < std::min(details.ranks.size(), report.timeSplit.size()); ++i)
        byRank[static_cast<std::size_t>(details.ranks[i])] = report.timeSplit[i];
    report.timeSplit = std::move(byRank);
    if (details.analysedSteps.size() != 2) details.analysedSteps.clear();
    report.outside = std::make_shared<const OutsideReport>(std::move(details));
}

}  // namespace

json::object toJson(const Report& report, const ReportLimits& limits) {
    json::object out;
    JsonFieldWriter writer(out);
    const Report written = abridged(report, limits);
    ReportFields<JsonFieldWriter>::all(writer, written);
    out[kVersionKey] = programVersion();
    if (report.weightsSha256.empty()) out["weights_sha256"] = nullptr;
    if (report.stages)  // whole micro-batches are written as integers
        for (json::value& peak : out["peak_activations"].as_array())
            if (peak.is_double() && peak.get_double() == std::floor(peak.get_double()))
                peak = std::llround(peak.get_double());
    if (report.outside) writeOutside(report, out);
    out["verdict"] = toJson(verdictOn(report));
    return out;
}

std::optional<Report> readReport(std::string_view text) {
    JsonText read = readJson(text);
    json::object* object = read.value.if_object();
    if (!object) return std::nullopt;
    if (json::value* settings = object->if_contains("spec")) *settings = settingsOfReport(*object);
    Report report;
    Problems ignored;
    JsonFieldReader reader(*object, "report", ignored);
    ReportFields<JsonFieldReader>::all(reader, report);
    if (isOutside(report.spec)) readOutside(reader, report);
    // A stored report may say so only in the error.
    if (!isOutside(report.spec) && report.error.find("deadlock: ") != std::string::npos)
        report.deadlocked = true;
    if (const json::value* data = object->if_contains("data"))
        if (auto schema = schemaFrom(*data, "report")) report.data = *std::move(schema);
    if (const json::value* predicted = object->if_contains("predicted"); predicted && predicted->is_object())
        report.predicted = predicted->get_object();
    return report;
}

void readPrediction(const json::object& json, Prediction& prediction) {
    Problems problems;
    JsonFieldReader io(json, "predicted", problems);
    Prediction::fields(io, prediction);
    if (json.contains("peak_activations")) Prediction::Parts::fields(io, prediction.parts.emplace());
    if (const auto serving = readServing(json)) prediction.serving = serving;

    problems.clear();  // from here on, a problem means a missing total or one beyond 64 bits
    Prediction::Totals totals;
    std::int64_t steps = 0;
    io("steps", steps, 1);
    io("messages_per_step", prediction.messagesPerStep);
    io.object("traffic", [&](JsonFieldReader& traffic) {
        traffic("messages", totals.messages);
        traffic.objects("per_rank", totals.sent, [](auto& rank, auto& sent) { rank("sent", sent); });
    });
    if (!problems.empty() || totals.sent.empty()) return;
    prediction.sentPerStep = totals.sent;
    for (std::int64_t& sent : prediction.sentPerStep) sent /= steps;
    prediction.totals = std::move(totals);
}

std::optional<ServingFigures> readServing(const json::object& json) {
    Problems ignored;
    JsonFieldReader io(json, "serving", ignored);
    ServingFigures serving;
    ServingFigures::fields(io, serving);
    return serving == ServingFigures{} ? std::nullopt : std::optional(serving);
}

std::optional<double> predictedSeconds(const Prediction& prediction, const Report& report) {
    if (report.serving ? report.status == RunState::Finished : report.steps == prediction.steps)
        return prediction.seconds;
    if (!prediction.stepSeconds || report.steps <= 0) return std::nullopt;
    return *prediction.stepSeconds * static_cast<double>(report.steps);
}

std::optional<double> CompressionReport::ratio() const {
    if (encodedBytes <= 0) return std::nullopt;
    return static_cast<double>(denseBytes) / static_cast<double>(encodedBytes);
}

std::optional<double> meanStaleness(const std::vector<std::int64_t>& histogram) {
    double sum = 0, count = 0;
    for (std::size_t updates = 0; updates < histogram.size(); ++updates) {
        count += static_cast<double>(histogram[updates]);
        sum += static_cast<double>(histogram[updates]) * static_cast<double>(updates);
    }
    return count > 0 ? std::optional(sum / count) : std::nullopt;
}

json::value jsonNumber(const std::optional<double>& value) {
    return value && std::isfinite(*value) ? json::value(*value) : json::value(nullptr);
}

Evaluated evaluationOf(const HistoryEntry& entry, const Stamp& stamp, const SampleShape& shape) {
    Evaluated event{stamp,
                    static_cast<std::int32_t>(entry.step),
                    entry.trainLoss.value_or(NAN),
                    entry.testLoss.value_or(NAN),
                    entry.testAccuracy.value_or(NAN),
                    entry.payloadBytes};
    if (shape.isRegression()) event.regression = {entry.testRmse.value_or(NAN), entry.testR2.value_or(NAN)};
    event.auc = entry.auc;
    return event;
}

}  // namespace rondo
