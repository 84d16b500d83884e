#include "engine/training/checkpoint/checkpoint_json.h"

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <concepts>
#include <map>
#include <utility>

#include "engine/base/json/json_fields.h"
#include "engine/base/version.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/results/worker_numbers.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::int64_t kMostCount = std::int64_t{1} << 62;
/// How data files are read today.
constexpr std::int64_t kDataEdition = 2;

/// The encoding of a checkpoint's header. Reals are stored as strings, so that NaN and infinity survive.
/// Unknown keys are ignored, so that later versions can add some.
struct CheckpointFormat : PlainJson {
    static constexpr bool refusesUnknownKeys = false;
    using Links = std::map<Rank, LinkTraffic>;
    using Counts = decltype(RankState::counts);

    static json::value write(std::same_as<double> auto value) {
        char text[32];
        return json::string(text, std::to_chars(text, text + sizeof text, value).ptr);
    }
    static void read(auto& in, const std::string& path, const json::value& found, double& value) {
        const json::string* text = found.if_string();
        if (!text || text->empty() || std::from_chars(text->begin(), text->end(), value).ptr != text->end())
            in.refuse(path, found, "a number in quotes");
    }
    /// Integers are counts, except that a 32-bit index may be kNone.
    template <std::integral T>
    static void read(auto& in, const std::string& path, const json::value& found, T& value) {
        in.readPlain(path, found, value, std::same_as<T, std::int32_t> ? kNone : 0, kMostCount);
    }
    template <class Period>
    static json::value write(std::chrono::duration<std::int64_t, Period> time) {
        return time.count();
    }
    template <class Period>
    static void read(auto& in, const std::string& path, const json::value& found,
                     std::chrono::duration<std::int64_t, Period>& time) {
        std::int64_t count = 0;
        in.readPlain(path, found, count, 0, kLongestRun.count());
        time = std::chrono::duration<std::int64_t, Period>{count};
    }
    static json::value write(const Links& links) {
        json::array array;
        for (const auto& [to, traffic] : links)
            array.push_back(json::array{to.value, traffic.payloadBytes, traffic.wireBytes, traffic.messages});
        return array;
    }
    static void read(auto& in, const std::string& path, const json::value& found, Links& links) {
        std::vector<std::array<std::int64_t, 4>> rows;
        in.read(path, found, rows);
        for (const auto& [to, payloadBytes, wireBytes, messages] : rows) {
            if (!std::in_range<std::int32_t>(to) || (!links.empty() && to <= links.rbegin()->first.value))
                return in.refuse(path, found, "links to valid ranks, in order of rank");
            links[Rank{static_cast<std::int32_t>(to)}] = {payloadBytes, wireBytes, messages};
        }
    }
    /// A rank's named integers may have any value: some are states of random number generators.
    static json::value write(const Counts& counts) {
        json::object object;
        for (const auto& [name, value] : counts) object[name] = value;
        return object;
    }
    static void read(auto& in, const std::string& path, const json::value& found, Counts& counts) {
        if (!found.is_object()) return in.refuse(path, found, "an object");
        for (const auto& [name, value] : found.get_object())
            in.readPlain(path + '.' + std::string(name), value, counts.emplace_back(name, 0).second);
    }
    /// An entry that is left out if it is empty.
    template <class T>
    static void newer(auto& io, std::string_view key, T& value) {
        if (io.has(key, value != T{})) io(key, value);
    }

    // Each list unpacks its struct, so that a new field doesn't compile until it is added here.

    static void fields(auto& io, MaybeConst<HistoryEntry> auto& entry) {
        auto& [step, round, payloadBytes, seconds, trainLoss, testAccuracy, testLoss, consensusDistance,
               backdoorAccuracy, epsilon, learningRate, testRmse, testR2, macroF1, auc] = entry;
        io("step", step);
        io("round", round);
        io("payload_bytes", payloadBytes);
        io("seconds", seconds);
        io("train_loss", trainLoss);
        io("test_accuracy", testAccuracy);
        io("test_loss", testLoss);
        io("consensus_distance", consensusDistance);
        newer(io, "backdoor_accuracy", backdoorAccuracy);
        newer(io, "epsilon", epsilon);
        newer(io, "learning_rate", learningRate);
        newer(io, "test_rmse", testRmse);
        newer(io, "test_r2", testR2);
        newer(io, "macro_f1", macroF1);
        newer(io, "auc", auc);
    }
    static void fields(auto& io, MaybeConst<FaultHappened> auto& fault) {
        auto& [stamp, kind, peer, step, seconds, factor] = fault;
        auto& [run, rank, sequence, at] = stamp;
        io("run", run);
        io("worker", rank);
        io("sequence", sequence);
        io("at_ns", at);
        io("kind", kind);
        io("peer", peer);
        io("step", step);
        io("for_seconds", seconds);
        io("factor", factor);
    }
    static void fields(auto& io, MaybeConst<CompressionTally> auto& tally) {
        auto& [denseBytes, encodedBytes, error] = tally;
        io("dense_bytes", denseBytes);
        io("encoded_bytes", encodedBytes);
        io("error", error);
    }
    static void fields(auto& io, MaybeConst<ClientFigures> auto& client) {
        auto& [rounds, counted, bytesDown, bytesUp, messages, messagesDown, seconds, joules] = client;
        io("rounds", rounds);
        io("counted", counted);
        io("bytes_down", bytesDown);
        io("bytes_up", bytesUp);
        io("messages", messages);
        io("messages_down", messagesDown);
        io("seconds", seconds);
        io("joules", joules);
    }
    static void fields(auto& io, MaybeConst<JudgedUpdates> auto& updates) {
        auto& [all, leftOut] = updates;
        io("all", all);
        io("left_out", leftOut);
    }
    static void fields(auto& io, MaybeConst<RankFigures> auto& figures) {
        auto& [firstStepBegan, lastStepEnded, phaseSeconds, transferSeconds, sentTo, faults, compression,
               errorSum, errorSteps, residentBytes, peakActivations, weightVersions, weightDelay, staleness,
               clockSpread, clients, judged, aggregators, epsilon, secureRounds, machinePrivacy,
               privateWorkers, trainedSamples, slowestStep] = figures;
        io("first_step_began_ps", firstStepBegan);
        io("last_step_ended_ps", lastStepEnded);
        io("phase_seconds", phaseSeconds);
        io("sent_to", sentTo);
        io("faults", faults);
        io("compression", compression);
        io("compression_error_sum", errorSum);
        io("compression_steps", errorSteps);
        io("peak_activations", peakActivations);
        io("weight_versions", weightVersions);
        io("weight_delay", weightDelay);
        io("staleness", staleness);
        io("clock_spread", clockSpread);
        io("clients", clients);
        newer(io, "transfer_seconds", transferSeconds);
        newer(io, "slowest_step_ps", slowestStep);
        newer(io, "judged", judged);
        newer(io, "epsilon", epsilon);
    }
    static void fields(auto& io, MaybeConst<WorldFigures> auto& world) {
        auto& [workers, ranks, numbers, sites] = world;
        io("workers", workers);
        io("ranks", ranks);
        newer(io, "numbers", numbers);
        newer(io, "sites", sites);
    }
    static void fields(auto& io, MaybeConst<RunProgress> auto& progress) {
        auto& [history, payloadBytes, samples, seconds, wallSeconds, bubbleSum, bubbleSteps, worlds,
               epsilonVoidBecause, numbers] = progress;
        io("history", history);
        io("payload_bytes", payloadBytes);
        io("samples", samples);
        io("seconds", seconds);
        io("wall_seconds", wallSeconds);
        io("bubble_sum", bubbleSum);
        io("bubble_steps", bubbleSteps);
        io("worlds", worlds);
        newer(io, "epsilon_void_because", epsilonVoidBecause);
        newer(io, "numbers", numbers);
    }
    static void fields(auto& io, MaybeConst<DataPlace> auto& place) {
        auto& [epoch, used] = place;
        io("epoch", epoch);
        io("used", used);
    }
    static void fields(auto& io, MaybeConst<RankState> auto& state) {
        io("steps_done", state.stepsDone);
        io("counts", state.counts);
    }
    /// The entries that every version writes after the settings.
    static void fields(auto& io, MaybeConst<Checkpoint> auto& checkpoint) {
        io("steps_done", checkpoint.stepsDone);
        io("place", checkpoint.place);
        io("workers", checkpoint.states.workers);
        io("common", checkpoint.states.common);
        io("ranks", checkpoint.states.own);
        io("books", checkpoint.progress);
    }
    static void fields(auto& io, MaybeConst<WorkerInFlight> auto& worker) {
        io("next_push", worker.nextPush);
        io("push_sizes", worker.pushSizes);
    }
    static void fields(auto& io, MaybeConst<ReplayPoint> auto& point) {
        io("arrivals", point.arrivals);
        io("at_ps", point.at);
        io("fingerprint", point.fingerprint);
        io("loss_steps", point.losses.steps);
        io("losses", point.losses.ofSteps);
        io("open_losses", point.losses.open);
        io("workers", point.workers);
    }
    static void fields(auto& io, MaybeConst<SampleShape> auto& input) {
        io("input_dims", input.dims);
        io("input_classes", input.classes);
        io("input_positions", input.positions);
    }
};

void require(bool valid, const std::string& where, const std::string& what) {
    if (!valid) throw BadInput(Problem{where, what});
}

RunSpec specIn(const json::object& all, const std::string& where) {
    auto spec = runnableStoredSpec(all.at("spec"));
    if (spec) return *spec;
    if (auto stored = storedSpecFrom(all.at("spec"))) return std::move(*stored);
    Problems problems = spec.problems();
    for (Problem& problem : problems)
        problem.where = problem.where.empty() ? where : where + '.' + problem.where;
    throw BadInput(std::move(problems));
}

/// The sum of all counts that a report may add up.
double sumOfCounts(const RankFigures& figures) {
    double sum = static_cast<double>(figures.compressionSteps);
    const auto add = [&](std::int64_t count) { sum += static_cast<double>(count); };
    for (const auto& [to, traffic] : figures.sentTo)
        for (const auto count : {traffic.payloadBytes, traffic.wireBytes, traffic.messages}) add(count);
    if (figures.compression)
        for (const auto count : {figures.compression->denseBytes, figures.compression->encodedBytes})
            add(count);
    for (const std::int64_t count : figures.staleness) add(count);
    for (const ClientFigures& client : figures.clients)
        for (const auto count : {client.bytesDown, client.bytesUp, client.messages}) add(count);
    return sum;
}

void checkNumbers(const std::vector<std::int32_t>& numbers, int workers, const std::string& where) {
    require(numbers.empty() || (std::ssize(numbers) == workers && WorkerNumbers::areValid(numbers)),
            where + ".numbers", "expected a different number for each worker");
}

/// A report must not index ranks that don't exist, and its sums must not overflow.
void checkProgress(const RunProgress& progress, int workers) {
    checkNumbers(progress.numbers, workers, "books");
    double sum = static_cast<double>(progress.payloadBytes) + static_cast<double>(progress.samples);
    for (std::size_t i = 0; i < progress.worlds.size(); ++i) {
        const WorldFigures& world = progress.worlds[i];
        const std::string where = "books.worlds." + std::to_string(i);
        const auto ranks = static_cast<std::int64_t>(world.ranks.size());
        require(world.workers >= 0 && world.workers <= ranks, where + ".workers",
                std::to_string(world.workers) + ", expected at most " + std::to_string(ranks));
        checkNumbers(world.numbers, world.workers, where);
        require(world.sites.empty() || std::ssize(world.sites) == world.workers, where + ".sites",
                "expected a site for each of the " + std::to_string(world.workers) + " workers");
        for (const auto& figures : world.ranks) {
            if (!figures) continue;
            sum += sumOfCounts(*figures);
            if (figures->sentTo.empty()) continue;
            const std::int32_t to = figures->sentTo.rbegin()->first.value;
            require(to < ranks, where,
                    "lists messages to rank " + std::to_string(to) + ", but the world size is " +
                        std::to_string(ranks));
        }
    }
    require(sum < static_cast<double>(kMostCount), "books", "the counters are too large for any run");
}

/// Reads the entries of CheckpointFormat::fields, and checks them. `prefix` is their path.
void readState(const json::object& all, const std::string& prefix, Checkpoint& checkpoint) {
    Problems problems;
    JsonReaderFor<CheckpointFormat> in(all, "", problems, prefix);
    CheckpointFormat::fields(in, checkpoint);
    in.require("steps_done", checkpoint.stepsDone <= kMostSteps, "at most " + std::to_string(kMostSteps));
    const RankStates& states = checkpoint.states;
    in.require("workers", states.workers >= 0 && states.workers <= std::ssize(states.own),
               "0 to " + std::to_string(states.own.size()) + ", the number of saved ranks");
    if (!problems.empty()) throw BadInput(problems.front());
    require(std::in_range<std::int32_t>(checkpoint.place.epoch), prefix + "place.epoch",
            "too large for any run");
    checkProgress(checkpoint.progress, checkpoint.states.workers);
}

void checkReplay(const ReplayPoint& point, const Checkpoint& checkpoint) {
    require(needsTimingReplay(checkpoint.spec), "replay",
            "unexpected, because the steps of this run do not overlap");
    const std::int64_t workers = serversOf(checkpoint.spec) > 0 ? checkpoint.spec.workers : 0;
    require(std::ssize(point.workers) == workers, "replay.workers",
            "has " + std::to_string(point.workers.size()) + " entries, expected " + std::to_string(workers));
    require(point.losses.steps.size() == point.losses.ofSteps.size(), "replay.losses",
            "expected one loss for each entry of loss_steps");
    for (const std::int64_t step : point.losses.steps)
        require(step < checkpoint.stepsDone, "replay.loss_steps", "lists a step after the checkpoint");
    constexpr std::int64_t kMaxPushBytes = std::int64_t{1} << 44;
    for (const WorkerInFlight& worker : point.workers)
        for (const auto& [step, server, bytes] : worker.pushSizes)
            require(bytes <= kMaxPushBytes, "replay.workers", "a push is too large for any run");
}

/// The origin has the settings of an earlier run.
std::shared_ptr<const Checkpoint> originFrom(const json::value& found, const Checkpoint& later) {
    require(found.is_object() && found.get_object().contains("spec"), "replay_origin",
            "expected a checkpoint");
    auto origin = std::make_shared<Checkpoint>();
    origin->spec = specIn(found.get_object(), "replay_origin.spec");
    readState(found.get_object(), "replay_origin.", *origin);
    require(origin->stepsDone <= later.stepsDone, "replay_origin.steps_done", "after the checkpoint");
    require(std::ssize(origin->states.own) - origin->states.workers == serversOf(later.spec),
            "replay_origin.ranks", "has another number of servers than the checkpoint");
    return origin;
}

std::shared_ptr<const Checkpoint> momentFrom(const json::value& found, const Checkpoint& owner) {
    require(
        found.is_object() && found.get_object().contains("replay") && !found.get_object().contains("moment"),
        "moment", "expected a checkpoint with a replay");
    auto moment = std::make_shared<const Checkpoint>(plainFromJson(found.get_object()));
    require(moment->stepsDone == owner.stepsDone && moment->states.workers == owner.states.workers &&
                moment->states.own.size() == owner.states.own.size(),
            "moment", "has other steps or ranks than the checkpoint");
    return moment;
}

}  // namespace

json::object plainToJson(const Checkpoint& checkpoint) {
    json::object all{{"spec", toStoredJson(checkpoint.spec)}};
    JsonWriterFor<CheckpointFormat> out(all);
    CheckpointFormat::fields(out, checkpoint);
    if (!checkpoint.dataAsFirstEdition) out("data_edition", kDataEdition);
    if (checkpoint.schema) all["schema"] = toJson(*checkpoint.schema);
    if (checkpoint.input) CheckpointFormat::fields(out, *checkpoint.input);
    if (checkpoint.replay) out("replay", *checkpoint.replay);
    if (checkpoint.replay && checkpoint.replay->origin)
        all["replay_origin"] = plainToJson(*checkpoint.replay->origin);
    if (checkpoint.moment) all["moment"] = plainToJson(*checkpoint.moment);
    return all;
}

Checkpoint plainFromJson(const json::object& all) {
    Checkpoint checkpoint;
    require(all.contains("spec"), "spec", "missing");
    checkpoint.spec = specIn(all, "spec");
    const json::value* writer = all.at("spec").get_object().if_contains(kVersionKey);
    checkpoint.isOfThisVersion = writer && *writer == json::value(programVersion());
    checkpoint.notice = changedCostsNotice(all.at("spec"), checkpoint.spec);
    readState(all, "", checkpoint);

    Problems problems;
    JsonReaderFor<CheckpointFormat> in(all, "", problems);
    if (all.contains("input_dims")) CheckpointFormat::fields(in, checkpoint.input.emplace());
    if (all.contains("replay")) in("replay", checkpoint.replay.emplace());
    checkpoint.dataAsFirstEdition = !all.contains("data_edition");
    std::int64_t edition = kDataEdition;
    in.optional("data_edition", edition);
    in.require("data_edition", edition == kDataEdition, std::to_string(kDataEdition));
    if (!problems.empty()) throw BadInput(problems.front());

    if (checkpoint.replay) {
        checkReplay(*checkpoint.replay, checkpoint);
        if (const json::value* origin = all.if_contains("replay_origin"))
            checkpoint.replay->origin = originFrom(*origin, checkpoint);
    }
    if (const json::value* moment = all.if_contains("moment"))
        checkpoint.moment = momentFrom(*moment, checkpoint);
    if (const json::value* written = all.if_contains("schema")) {
        auto schema = schemaFrom(*written, "schema");
        if (!schema) throw BadInput(schema.problems());
        checkpoint.schema = std::move(*schema);
    }
    if (checkpoint.input) {
        const SampleShape& input = *checkpoint.input;
        const auto plausible = [](std::int64_t count) { return count > 0 && count <= 1'000'000; };
        require((input.dims.size() == 1 || input.dims.size() == 3) &&
                    std::ranges::all_of(input.dims, plausible) && input.features() <= 10'000'000 &&
                    plausible(input.classes) && plausible(input.positions) &&
                    (!input.isSequence() || input.dims == std::vector{input.positions}) &&
                    input.isSequence() == std::holds_alternative<TransformerModel>(checkpoint.spec.model),
                "input_dims", "not a valid input shape for this model");
    }
    return checkpoint;
}

}  // namespace rondo
