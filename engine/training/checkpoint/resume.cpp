#include "engine/training/checkpoint/resume.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/outer_optimizer.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/functions.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/comm/control/recovery.h"
#include "engine/data/same_data.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/earlier_readings.h"
#include "engine/studies/answer.h"
#include "engine/training/checkpoint/federated_resume.h"
#include "engine/training/checkpoint/server_restart.h"

namespace rondo {

namespace json = boost::json;

namespace {

/// JSON on one line, with numbers as short as people write them.
std::string assignedText(const json::value& value) {
    if (value.is_string()) return std::string(value.get_string());
    std::string text;
    bool indent = false;
    for (const char c : prettyPrint(value)) {
        indent = c == '\n' || (indent && c == ' ');
        if (!indent) text += c;
    }
    return text;
}

json::value kindOf(const json::value& value) {
    const json::value* kind = value.is_object() ? value.get_object().if_contains("kind") : nullptr;
    return kind ? *kind : value;
}

/// Equal but for the last bits of a number: a checkpoint may hold settings that are
/// an ulp or two off.
bool sameSetting(const json::value& a, const json::value& b) {
    if ((a.is_double() && b.is_number()) || (a.is_number() && b.is_double())) {
        const double one = a.to_number<double>(), other = b.to_number<double>();
        return std::abs(one - other) <= 4 * std::numeric_limits<double>::epsilon() * std::abs(one);
    }
    if (a.is_array() && b.is_array())
        return std::equal(a.get_array().begin(), a.get_array().end(), b.get_array().begin(),
                          b.get_array().end(), sameSetting);
    if (!a.is_object() || !b.is_object()) return a == b;
    return a.get_object().size() == b.get_object().size() &&
           std::all_of(a.get_object().begin(), a.get_object().end(), [&](const json::key_value_pair& member) {
               const json::value* other = b.get_object().if_contains(member.key());
               return other && sameSetting(member.value(), *other);
           });
}

/// A group of settings is named by its kind, and a long list is cut short.
std::string briefText(const json::value& value) {
    if (value.is_null()) return "not set";
    std::string text = assignedText(kindOf(value));
    constexpr std::size_t kMaxListLength = 80;
    if (const std::size_t comma = text.find(',', kMaxListLength);
        value.is_array() && comma != std::string::npos)
        text.replace(comma, std::string::npos, ", …]");
    return text;
}

/// Adds each setting at or below `path` that differs. A list, or an object of another kind, counts as a
/// whole.
void addChanges(const std::string& path, const json::value& before, const json::value& now,
                std::vector<SettingChange>& changes) {
    if (sameSetting(before, now)) return;
    if (!before.is_object() || !now.is_object() ||
        (now.get_object().contains("kind") && kindOf(before) != kindOf(now)))
        return changes.push_back({path, briefText(before), briefText(now), path + '=' + assignedText(now)});
    const std::string prefix = path.empty() ? path : path + '.';
    for (const auto& [key, value] : now.get_object()) {
        const json::value* earlier = before.get_object().if_contains(key);
        addChanges(prefix + std::string(key), earlier ? *earlier : json::value(), value, changes);
    }
    for (const auto& [key, value] : before.get_object())
        if (!now.get_object().contains(key)) addChanges(prefix + std::string(key), value, {}, changes);
}

/// Calls `visit` with the name and both values of each path that the data of both settings has.
void forEachDataPath(const DataSpec& before, DataSpec& now,
                     FunctionRef<void(const char*, const std::string&, std::string&)> visit) {
    std::visit(
        [&](auto& data) {
            const auto* other = std::get_if<std::remove_reference_t<decltype(data)>>(&before);
            if constexpr (requires { data.path; })
                if (other) visit("data.path", other->path, data.path);
            if constexpr (requires { data.testPath; })
                if (other) visit("data.test_path", other->testPath, data.testPath);
        },
        now);
}

/// `now` with the paths of the checkpoint, because files may move.
RunSpec withItsPath(RunSpec now, const Checkpoint& checkpoint) {
    forEachDataPath(checkpoint.spec.data, now.data,
                    [](const char*, const std::string& before, std::string& path) {
                        if (before.empty() == path.empty()) path = before;
                    });
    now.weights.startFrom = checkpoint.spec.weights.startFrom;  // the checkpoint has newer weights
    if (usesGpu(now) == usesGpu(checkpoint.spec)) now.device = checkpoint.spec.device;
    now.data = withReadingOf(checkpoint.spec.data, checkpoint.schema, std::move(now.data));
    // Naming the target that was guessed changes nothing. The fingerprint shows whether it is the same.
    if (checkpoint.schema && withTarget(checkpoint.spec.data, targetOf(now.data)) == now.data)
        now.data = checkpoint.spec.data;
    return now;
}

class Comparison {
  public:
    Comparison(const Checkpoint& before, const RunSpec& now)
        : before_(toStandardJson(before.spec).as_object()),
          now_(toStandardJson(withItsPath(now, before)).as_object()) {}
    void same(const char* setting) { compare(setting, at(before_, setting), at(now_, setting)); }
    void sameKind(const char* setting) {
        compare(std::string(setting) + ".kind", kindOf(at(before_, setting)), kindOf(at(now_, setting)));
    }
    void compare(const std::string& where, const json::value& before, const json::value& now) {
        std::vector<SettingChange> changes;
        addChanges(where, before, now, changes);
        for (const SettingChange& change : changes)
            problems.push_back(
                {change.path, change.now + ", expected " + change.before + " as in the checkpoint"});
    }
    Problems problems;

  private:
    static json::value at(const json::object& object, const char* key) {
        const json::value* value = object.if_contains(key);
        return value ? *value : json::value(nullptr);
    }
    const json::object before_, now_;
};

/// Whether another number of workers can continue with the weights and the data of these.
bool workersMayChange(const RunSpec& spec) {
    return !cutsModel(spec) && traitsOf(spec).replicasAgree && !workersOwnSamples(spec);
}

/// True if the rounds so far were not all as long as those of `spec`.
bool changesPeriod(const Checkpoint& checkpoint, const RunSpec& spec) {
    const std::int64_t period = traitsOf(spec).stepsPerRound;
    const auto rounds = outerRoundsIn(checkpoint.states.common);
    return period != traitsOf(checkpoint.spec).stepsPerRound ||
           (rounds && *rounds != checkpoint.stepsDone / period);
}

std::int64_t weightsIn(const RankState& state) {
    for (const auto& [name, values] : state.floats)
        if (name == "weights") return static_cast<std::int64_t>(values.size());
    return 0;
}

/// The parameters that the ranks of the first replica have together. Tensor ranks each have a copy of what
/// isn't divided among them.
std::int64_t parametersIn(const RankStates& states, const MeshShape& mesh) {
    std::int64_t all = 0;
    for (int rank = 0; rank < std::min(mesh.pipeline * mesh.tensor, states.workers); ++rank)
        all += weightsIn(states.common) + weightsIn(states.own[static_cast<std::size_t>(rank)]);
    return all;
}

/// The same for ranks that train this model.
std::int64_t parametersFor(const RunSpec& spec, const ModelPlan& model) {
    const MeshShape mesh = meshOf(spec);
    if (mesh.tensor == 1) return model.parameters();
    const StagePlan plan = planStages(spec, model);
    std::int64_t all = 0;
    for (int rank = 0; rank < mesh.pipeline * mesh.tensor; ++rank)
        for (const ModelPart& part : partsOf(model, plan, placeOf(mesh, Rank{rank})))
            all += part.parameters();
    return all;
}

}  // namespace

Problems resumeProblems(const Checkpoint& checkpoint, const RunSpec& spec) {
    Comparison comparison(checkpoint, spec);
    comparison.same("model");
    // The place in the epoch refers to this data in this order.
    comparison.same("data");
    comparison.same("split");
    comparison.same("seed");
    comparison.sameKind("optimizer");
    comparison.sameKind("algorithm");
    // Each server has its own shard.
    comparison.compare("algorithm.servers", serversOf(checkpoint.spec), serversOf(spec));
    if (const ClientsSpec* before = clientsOf(checkpoint.spec), *now = clientsOf(spec); before && now)
        comparison.compare("algorithm.clients", before->clients, now->clients);
    if (!workersMayChange(spec) || !workersMayChange(checkpoint.spec))
        comparison.compare("workers", checkpoint.spec.workers, spec.workers);
    if (comparison.problems.empty() && spec.stop.rounds && changesPeriod(checkpoint, spec))
        comparison.problems.push_back(
            {"stop.rounds", "cannot be used once algorithm.period has changed; use stop.steps instead"});
    // The algorithm decides which rank has which weights.
    if (comparison.problems.empty() && cutsModel(spec)) comparison.same("algorithm");
    return comparison.problems;
}

std::vector<SettingChange> changedSettings(const Checkpoint& checkpoint, const RunSpec& spec) {
    RunSpec now = withItsPath(spec, checkpoint);
    now.name = checkpoint.spec.name;
    now.cluster.slowMotion = checkpoint.spec.cluster.slowMotion;  // it does not change a run
    std::vector<SettingChange> changes;
    addChanges({}, toStandardJson(checkpoint.spec), toStandardJson(now), changes);
    return changes;
}

std::vector<SettingChange> changedTrainingSettings(const Checkpoint& checkpoint, const RunSpec& spec) {
    RunSpec now = spec;
    now.stop = checkpoint.spec.stop;
    now.evaluateEvery = checkpoint.spec.evaluateEvery;
    return changedSettings(checkpoint, now);
}

std::vector<SettingChange> movedData(const Checkpoint& checkpoint, const RunSpec& spec) {
    std::vector<SettingChange> moved;
    DataSpec data = spec.data;
    // Paths are relative to the folder of the settings, or in some checkpoints to the working directory.
    forEachDataPath(checkpoint.spec.data, data,
                    [&](const char* name, const std::string& before, std::string& now) {
                        if (!mayBeSamePath(before, now))
                            addChanges(name, json::value(before), json::value(now), moved);
                    });
    return moved;
}

const Checkpoint* replayStartOf(const Checkpoint& checkpoint, const RunSpec& spec) {
    if (checkpoint.replay) return &checkpoint;
    return checkpoint.moment && changedTrainingSettings(checkpoint, spec).empty() ? checkpoint.moment.get()
                                                                                  : nullptr;
}

const Checkpoint& startOf(const Checkpoint& checkpoint, const RunSpec& spec) {
    const Checkpoint* const exact = replayStartOf(checkpoint, spec);
    return exact ? *exact : checkpoint;
}

bool keepsCompressionState(const RunSpec& before, const RunSpec& now) {
    if (before.compression.index() != now.compression.index()) return false;
    if (std::holds_alternative<NoCompression>(now.compression)) return true;
    // The state is kept for each bucket, or in gossip for each neighbour.
    const AlgorithmTraits traits = traitsOf(now);
    if (traits.replicasAgree ? traitsOf(before).overlapBucketMb != traits.overlapBucketMb
                             : before.algorithm != now.algorithm)
        return false;
    // A method that all-reduces, such as PowerSGD, keeps factors whose shape its settings decide.
    const CompressionMethod method = methodOf(now.compression);
    return method.route == CompressedRoute::Reduce
               ? before.compression == now.compression
               : method.copiesKept == methodOf(before.compression).copiesKept;
}

void dropCompressionState(RankState& state) {
    const auto ofCompression = [](const auto& entry) {
        return entry.first.find("compression.") != std::string::npos;
    };
    std::erase_if(state.floats, ofCompression);
    std::erase_if(state.counts, ofCompression);
}

void dropCompressionState(RankStates& states) {
    dropCompressionState(states.common);
    for (RankState& state : states.own) dropCompressionState(state);
}

Problems resumeProblems(const Checkpoint& checkpoint, const RunSpec& spec, const ModelPlan& model) {
    Problems problems = resumeProblems(checkpoint, spec);
    if (!problems.empty() || spec.weights.modelled) return problems;
    const std::int64_t there = parametersIn(checkpoint.states, meshOf(spec)),
                       expected = parametersFor(spec, model);
    if (there != expected)
        problems.push_back({"model", "has " + counted(expected, "parameter") + ", but the checkpoint has " +
                                         std::to_string(there)});
    return problems;
}

Problems changedDataProblems(const Checkpoint& checkpoint, const DataSchema& now) {
    if (!checkpoint.schema) return {};
    const std::vector<std::string> changes = dataChanges(*checkpoint.schema, now);
    if (changes.empty()) return {};
    return {{"data", "the data has changed since the checkpoint was written: " + changesText(changes) +
                         ". Restore the original data, or start a new run with model.start_from set to the "
                         "checkpoint"}};
}

StepTimes stepTimes(const RunProgress& progress) {
    std::optional<StepTimes> all;
    for (const WorldFigures& world : progress.worlds)
        for (const auto& rank : world.ranks) {
            if (!rank || rank->lastStepEnded.count() == 0) continue;
            if (!all) all = {rank->firstStepBegan, rank->lastStepEnded};
            all->began = std::min(all->began, rank->firstStepBegan);
            all->ended = std::max(all->ended, rank->lastStepEnded);
        }
    return all.value_or(StepTimes{});
}

std::string metStopCondition(const Checkpoint& checkpoint, const RunSpec& spec) {
    for (const HistoryEntry& entry : checkpoint.progress.history)
        if (spec.stop.accuracy && entry.score() >= spec.stop.accuracy)
            return "the run had already reached " +
                   testScoreText(mainScoreFor(entry.testR2.has_value()), *spec.stop.accuracy) + " after " +
                   counted(entry.step, traitsOf(spec).hasClients() ? "round" : "step");
    const StepTimes times = stepTimes(checkpoint.progress);
    if (spec.stop.seconds && secondsOf(times.ended - times.began) >= *spec.stop.seconds)
        return "the run has already trained for " + plainNumber(*spec.stop.seconds) + " s";
    return {};
}

bool hasFinished(const Checkpoint& checkpoint) {
    RunSpec spec = checkpoint.spec;
    const bool knowsSamples = checkpoint.schema && checkpoint.schema->train > 0;
    if (!knowsSamples) spec.stop.epochs.reset();
    if (sharesBudget(spec) && knowsSamples) {
        const std::int64_t samples = checkpoint.schema->train;
        const BatchPlan::Start furthest{Step{static_cast<std::int32_t>(checkpoint.stepsDone)},
                                        checkpoint.place};
        // In the last checkpoint of a simulated run, the other workers still have a step in flight.
        if (sharedStepsLeft(spec, samples, furthest, ownStarts(checkpoint, spec, samples)) < spec.workers)
            return true;
    }
    const auto planned =
        plannedSteps(spec, knowsSamples ? checkpoint.schema->train : 0, [&](std::int64_t epochs) {
            return std::optional(checkpoint.place.epoch >= epochs ? checkpoint.stepsDone : kMostSteps);
        });
    return (planned && *planned <= checkpoint.stepsDone) || !metStopCondition(checkpoint, spec).empty();
}

WorkerNumbers numbersToResume(const Checkpoint& checkpoint, int workers) {
    const bool keeps = checkpoint.states.workers == workers && !clientsOf(checkpoint.spec);
    return keeps ? WorkerNumbers(checkpoint.progress.numbers) : WorkerNumbers();
}

std::optional<FaultHappened> withRanksOf(const Checkpoint& checkpoint, const WorldFigures& world,
                                         FaultHappened fault) {
    if (clientsOf(checkpoint.spec)) return fault;
    const int workers = checkpoint.states.workers;
    const WorkerNumbers before(world.numbers), now(checkpoint.progress.numbers);
    for (Rank* end : {&fault.stamp.rank, &fault.peer}) {
        if (end->value == kNone) continue;
        const bool isServer = end->value >= world.workers;
        end->value =
            isServer ? end->value - world.workers + workers : now.indexOf(before.numberOf(end->value));
        if (!isServer && (end->value == kNone || end->value >= workers)) return std::nullopt;
    }
    return fault;
}

std::vector<FaultHappened> faultsOf(const Checkpoint& checkpoint) {
    std::vector<FaultHappened> all;
    for (const WorldFigures& world : checkpoint.progress.worlds) {
        std::vector<FaultHappened> own;
        for (const auto& rank : world.ranks) {
            if (!rank) continue;
            for (const FaultHappened& fault : rank->faults)
                if (const auto kept = withRanksOf(checkpoint, world, fault)) own.push_back(*kept);
        }
        appendNewFaults(all, own);
    }
    return all;
}

bool continuesWorld(const Checkpoint& checkpoint, int workers, int servers) {
    const auto ranks = static_cast<std::size_t>(workers) + static_cast<std::size_t>(servers);
    const auto& worlds = checkpoint.progress.worlds;
    return checkpoint.states.workers == workers && checkpoint.states.own.size() == ranks && !worlds.empty() &&
           worlds.back().workers == workers && worlds.back().ranks.size() == ranks;
}

RankFigures figuresBefore(const Checkpoint& checkpoint, int workers, int servers, Rank rank) {
    if (continuesWorld(checkpoint, workers, servers))
        return checkpoint.progress.worlds.back().ranks[rank.index()].value_or(RankFigures{});
    RankFigures before;
    if (rank.value >= workers) return before;
    const StepTimes times = stepTimes(checkpoint.progress);
    before.firstStepBegan = times.began;
    before.lastStepEnded = times.ended;
    if (!checkpoint.progress.worlds.empty())
        for (const auto& other : checkpoint.progress.worlds.back().ranks)
            if (other) before.slowestStep = std::max(before.slowestStep, other->slowestStep);
    return before;
}

std::vector<WorldFigures> worldsBefore(const Checkpoint& checkpoint, int workers, int servers) {
    std::vector<WorldFigures> worlds = checkpoint.progress.worlds;
    if (continuesWorld(checkpoint, workers, servers)) worlds.pop_back();
    return worlds;
}

std::vector<float> weightsOfServers(const RankStates& states) {
    std::vector<float> whole;
    for (std::size_t rank = static_cast<std::size_t>(states.workers); rank < states.own.size(); ++rank)
        for (const auto& [name, values] : states.own[rank].floats)
            if (name == "weights") whole.insert(whole.end(), values.begin(), values.end());
    for (const RankState* worker : {&states.common, &states.own.front()})
        for (const auto& [name, values] : worker->floats)
            if (name == "weights" && values.size() > whole.size())
                whole.insert(whole.begin(), values.begin(),
                             values.end() - static_cast<std::ptrdiff_t>(whole.size()));
    return whole;
}

RankState stateFor(const Checkpoint& checkpoint, int workers, int servers, Rank rank) {
    if (traitsOf(checkpoint.spec).hasClients()) return federatedStateFor(checkpoint, workers, rank);
    const RankStates& states = checkpoint.states;
    if (continuesWorld(checkpoint, workers, servers)) return states.of(rank);
    const int was = states.workers, server = rank.value - workers;
    if (server >= 0) return withoutOwn(states.of(Rank{was + server}));
    RankState state = rank.value < was ? states.of(rank) : states.ofNewcomer();
    if (servers == 0) return state;
    std::erase_if(state.floats, [](const auto& entry) { return entry.first == "weights"; });
    if (auto weights = weightsOfServers(states); !weights.empty())
        state.floats.emplace_back("weights", std::move(weights));
    return state;
}

}  // namespace rondo
