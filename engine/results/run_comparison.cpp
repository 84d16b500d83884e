#include "engine/results/run_comparison.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <iterator>
#include <tuple>
#include <utility>

#include "engine/results/run_names.h"
#include "engine/results/time_shares.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace json = boost::json;

namespace {

MetricValues comparedMetrics(const RecordedRun& run) {
    MetricValues values = MetricValues::measuredIn(run.report);
    if (run.hasReport) return values;
    for (const Metric metric : {Metric::Seconds, Metric::StepSeconds, Metric::Messages})
        values[metric].reset();
    if (run.report.steps == 0) values[Metric::Steps] = values[Metric::Traffic] = std::nullopt;
    return values;
}

/// Adds a metric unless neither run has it.
void addIfKnown(std::vector<FigurePair>& pairs, std::string_view name, std::optional<double> a,
                std::optional<double> b) {
    if (a || b) pairs.push_back({std::string(name), jsonNumber(a), jsonNumber(b)});
}

std::vector<FigurePair> figuresOf(const RecordedRun& a, const RecordedRun& b) {
    // Scripts rely on these keys even if they are null.
    constexpr std::array kAlways{Metric::Steps,    Metric::Seconds,          Metric::TrainLoss,
                                 Metric::TestLoss, Metric::TestAccuracy,     Metric::Traffic,
                                 Metric::Messages, Metric::LongestStageIdle, Metric::Parameters};
    const auto statusOf = [](const RecordedRun& run) {
        return json::value(run.cut ? "cut" : nameOf(run.report.status));
    };
    const auto textOf = [](const std::string& text) {
        return text.empty() ? json::value() : json::value(text);
    };
    std::vector<FigurePair> figures{{"status", statusOf(a), statusOf(b)},
                                    {"error", textOf(a.report.error), textOf(b.report.error)}};
    const MetricValues ofA = comparedMetrics(a), ofB = comparedMetrics(b);
    for (const Metric metric : metricsIn(kInCompare))
        if (ofA[metric] || ofB[metric] || std::ranges::count(kAlways, metric) > 0)
            figures.push_back({infoOf(metric).column, metricJson(metric, ofA[metric]),
                               metricJson(metric, ofB[metric]), metric});
    figures.push_back({"weights_sha256", textOf(a.report.weightsSha256), textOf(b.report.weightsSha256)});
    return figures;
}

/// Mean seconds per worker and step; empty if the run had no such phase, or has no report.
std::optional<double> meanOf(Phase phase, const RecordedRun& run) {
    const auto& ranks = run.report.phases;
    double seconds = 0;
    for (std::size_t rank = 0; rank < ranks.size() && std::cmp_less(rank, run.spec.workers); ++rank)
        if (ranks[rank].contains(phase)) seconds += ranks[rank].at(phase);
    if (seconds <= 0 || run.report.steps <= 0) return std::nullopt;
    return seconds / static_cast<double>(run.spec.workers) / static_cast<double>(run.report.steps);
}

std::vector<FigurePair> phasesOf(const RecordedRun& a, const RecordedRun& b) {
    std::vector<FigurePair> phases;
    for (int i = 0; i < kPhases; ++i) {
        const auto phase = static_cast<Phase>(i);
        addIfKnown(phases, nameOf(phase), meanOf(phase, a), meanOf(phase, b));
    }
    return phases;
}

bool sameBits(double a, double b) {
    return std::bit_cast<std::uint64_t>(a) == std::bit_cast<std::uint64_t>(b);
}

WeightsComparison weightsOf(const RecordedRun& a, const RecordedRun& b) {
    WeightsComparison weights;
    const bool sameTests = a.spec.data == b.spec.data;
    for (const auto& [key, lossA] : a.losses) {
        if (key.of == LossKey::Of::Test && !sameTests) continue;
        const auto other = b.losses.find(key);
        if (other == b.losses.end() || (std::isnan(lossA) && std::isnan(other->second))) continue;
        if (!sameBits(lossA, other->second)) {
            weights.firstDifferent = {key, lossA, other->second};
            break;
        }
        ++weights.equalLosses;
    }
    const std::string &sumA = a.report.weightsSha256, &sumB = b.report.weightsSha256;
    if (!sumA.empty() && !sumB.empty() && (sumA == sumB || a.report.steps == b.report.steps)) {
        weights.equalAtEnd = sumA == sumB;
        weights.steps = static_cast<std::int32_t>(a.report.steps);
    }
    return weights;
}

/// By the end first: the earliest end that only one run has is where they part, while a wait for it may have
/// begun before.
auto orderOf(const Span& span) {
    return std::tuple(span.stamp.at, span.phase, span.begin, span.stamp.rank, span.lane, span.bucket);
}
bool isBefore(const Span& a, const Span& b) {
    return orderOf(a) < orderOf(b);
}

/// Where a recording is cut, what it lacks is no difference.
bool differAt(const RecordedRun::Place& place, const RecordedRun& a, const RecordedRun& b) {
    const bool comparesWaits = a.separatesWaiting == b.separatesWaiting;
    const auto inA = a.spans.find(place), inB = b.spans.find(place);
    if (inA == a.spans.end()) return !a.cut && (comparesWaits || inB->second.ofComputation != 0);
    if (inB == b.spans.end()) return !b.cut && (comparesWaits || inA->second.ofComputation != 0);
    if (!comparesWaits) return inA->second.ofComputation != inB->second.ofComputation;
    return inA->second.checksum != inB->second.checksum;
}

/// Of the wanted spans those that only one run has, in order.
struct OnlyIn {
    std::vector<Span> a, b;
    OnlyIn(const RecordedRun& runA, const RecordedRun& runB, FunctionRef<bool(const Span&)> wanted) {
        std::vector<Span> allA = spansIn(runA.file, wanted), allB = spansIn(runB.file, wanted);
        std::sort(allA.begin(), allA.end(), isBefore);
        std::sort(allB.begin(), allB.end(), isBefore);
        std::set_difference(allA.begin(), allA.end(), allB.begin(), allB.end(), std::back_inserter(a),
                            isBefore);
        std::set_difference(allB.begin(), allB.end(), allA.begin(), allA.end(), std::back_inserter(b),
                            isBefore);
    }
};

using Differs = FunctionRef<bool(const RecordedRun::Place&)>;

/// `by`: when the first rank has ended a step that differs, in both runs.
std::optional<TimesComparison::Pair> firstPair(const RecordedRun& a, const RecordedRun& b, Nanoseconds by,
                                               Differs differs) {
    const OnlyIn early(a, b, [&](const Span& span) {
        const bool comparable = a.separatesWaiting == b.separatesWaiting || computesIn(span.phase);
        return comparable && span.stamp.at <= by && differs({span.step, span.stamp.rank.value});
    });
    if (early.a.empty() && early.b.empty()) return std::nullopt;  // a file has changed meanwhile
    const bool fromA = early.b.empty() || (!early.a.empty() && isBefore(early.a.front(), early.b.front()));
    const Span first = fromA ? early.a.front() : early.b.front();
    const auto placeOf = [](const Span& span) {
        return std::tuple(span.step, span.stamp.rank, span.phase, span.lane, span.bucket);
    };
    const OnlyIn same(a, b, [&](const Span& span) { return placeOf(span) == placeOf(first); });
    const auto frontOf = [](const std::vector<Span>& spans) {
        return spans.empty() ? std::nullopt : std::optional(spans.front());
    };
    return TimesComparison::Pair{frontOf(same.a), frontOf(same.b)};
}

TimesComparison timesOf(const RecordedRun& a, const RecordedRun& b) {
    TimesComparison times;
    times.sameClock = (a.spec.runOn == RunOn::Virtual) == (b.spec.runOn == RunOn::Virtual);
    if (!a.exactTimes || !b.exactTimes || a.spans.empty() || b.spans.empty()) return times;
    // One run may be longer, or go on at a checkpoint.
    const std::int32_t first = std::max(a.spans.begin()->first.step, b.spans.begin()->first.step),
                       last = std::min(a.spans.rbegin()->first.step, b.spans.rbegin()->first.step);
    times.compared = first <= last;
    const auto differs = [&](const RecordedRun::Place& place) {
        return place.step >= first && place.step <= last && differAt(place, a, b);
    };
    // Ranks may be in different steps, so the first difference in time needn't be in the first step.
    std::optional<Nanoseconds> by;
    for (const auto& [run, other] : {std::pair(&a, &b), std::pair(&b, &a)})
        for (const auto& [place, spans] : run->spans) {
            if (!differs(place)) continue;
            const auto same = other->spans.find(place);
            const Nanoseconds end =
                same == other->spans.end() ? spans.end : std::max(spans.end, same->second.end);
            by = std::min(by.value_or(end), end);
        }
    if (by) times.firstDifferent = firstPair(a, b, *by, differs);
    if (by && !times.firstDifferent) times.compared = false;
    return times;
}

json::value weightsJson(const WeightsComparison& weights) {
    if (weights.equalAtEnd == true) return nullptr;
    if (const auto& loss = weights.firstDifferent)
        return {{"step", loss->key.step},
                {"seen_in", nameOf(loss->key.of)},
                {"a", jsonNumber(loss->a)},
                {"b", jsonNumber(loss->b)}};
    if (weights.equalAtEnd == false) return {{"step", weights.steps}, {"seen_in", "weights_sha256"}};
    return nullptr;
}

json::value timesJson(const TimesComparison& times) {
    if (!times.firstDifferent) return nullptr;
    const auto spanJson = [](const std::optional<Span>& span) -> json::value {
        if (!span) return nullptr;
        return {{"begin", secondsOf(span->begin)}, {"end", secondsOf(span->stamp.at)}};
    };
    const Span& span = times.firstDifferent->either();
    return {{"step", span.step},
            {"rank", span.stamp.rank.value},
            {"phase", nameOf(span.phase)},
            {"a", spanJson(times.firstDifferent->a)},
            {"b", spanJson(times.firstDifferent->b)}};
}

json::object pairsJson(const std::vector<FigurePair>& pairs) {
    json::object out;
    for (const FigurePair& pair : pairs) out[pair.name] = {{"a", pair.a}, {"b", pair.b}};
    return out;
}

}  // namespace

RunComparison compareRuns(const RecordedRun& a, const RecordedRun& b) {
    return {
        settingDifferences(withLiveFaults(a.spec, a.report.faults), withLiveFaults(b.spec, b.report.faults)),
        figuresOf(a, b), phasesOf(a, b), weightsOf(a, b), timesOf(a, b)};
}

json::object toJson(const RunComparison& comparison) {
    json::array settings;
    for (const SettingDifference& one : comparison.settings)
        settings.push_back({{"path", releasedPath(one.row.path)},
                            {"a", withReleasedNames(one.a.value_or(nullptr), one.row.path)},
                            {"b", withReleasedNames(one.b.value_or(nullptr), one.row.path)}});
    return {{"settings", std::move(settings)},
            {"figures", pairsJson(comparison.figures)},
            {"phases", pairsJson(comparison.phases)},
            {"first_difference",
             {{"weights", weightsJson(comparison.weights)}, {"times", timesJson(comparison.times)}}}};
}

}  // namespace rondo
