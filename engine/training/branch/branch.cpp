#include "engine/training/branch/branch.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <functional>
#include <limits>
#include <optional>
#include <tuple>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/text.h"
#include "engine/comm/control/world_settings.h"
#include "engine/data/batches/client_split.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

bool areDistinctBelow(std::vector<std::int64_t> numbers, std::int64_t limit) {
    std::ranges::sort(numbers);
    return std::ranges::adjacent_find(numbers) == numbers.end() &&
           (numbers.empty() || (numbers.front() >= 0 && numbers.back() < limit));
}

std::optional<Fork> readFork(const RunBranched& event) {
    const JsonText text = readJson(event.parent);
    const boost::json::object* object = text.value.if_object();
    const boost::json::value* settings = object ? object->if_contains("settings") : nullptr;
    if (!settings || !settings->is_object()) return {};
    Fork fork{event.step, secondsOf(event.stamp.at), {}};
    Problems problems;
    readStored(fork.parent, settings->get_object(), problems);
    JsonFieldReader reader(*object, "branch", problems);
    reader.optional("begun", fork.parentBegun);
    reader.optional("killed", fork.killed);
    const bool possible = problems.empty() && areDistinctBelow(fork.killed, fork.parent.workers) &&
                          std::ssize(fork.killed) < fork.parent.workers;
    return possible ? std::optional(std::move(fork)) : std::nullopt;
}

/// The numbers in the branch of a fork, which has this many workers.
WorkerNumbers numbersAfter(const Fork& fork, std::int64_t workers) {
    std::vector<std::int32_t> survivors;
    for (std::int64_t rank = 0; rank < std::min<std::int64_t>(fork.parent.workers, WorkerNumbers::kMaxNumber);
         ++rank)
        if (std::ranges::count(fork.killed, rank) == 0) survivors.push_back(fork.numberOf(rank));
    return std::ssize(survivors) == workers ? WorkerNumbers(std::move(survivors)) : WorkerNumbers();
}

/// A checkpoint without states, which is enough to compare settings.
Checkpoint checkpointWith(RunSpec spec) {
    Checkpoint checkpoint;
    checkpoint.spec = std::move(spec);
    return checkpoint;
}

std::string whySettingIsFixed(const std::string& path) {
    if (path.starts_with("model")) return "the trained weights belong to this model";
    if (path.starts_with("data") || path.starts_with("split") || path == "seed")
        return "the branch continues at the same place in the same shuffled data";
    if (path == "optimizer.kind") return "the optimiser's state belongs to this optimiser";
    if (path == "workers") return "each worker has a state of its own";
    return "the state of the ranks depends on it";
}

Problems killingProblems(const RunSpec& parent, const BranchChoice& choice) {
    const auto refuse = [](std::string why) { return Problems{{"kill", std::move(why)}}; };
    if (choice.killed.empty()) return {};
    if (std::string why = whyNoKill(parent); !why.empty()) return refuse(std::move(why));
    const ClientsSpec* clients = clientsOf(parent);
    const std::int64_t count = clients ? clients->clients : parent.workers;
    const std::string noun = clients ? "client" : "worker";
    if (!areDistinctBelow(choice.killed, count))
        return refuse("expected different " + noun + "s from 0 to " + std::to_string(count - 1));
    if (std::ssize(choice.killed) == count) return refuse("at least one " + noun + " must survive");
    if (clients) return {};
    if (choice.spec.workers != parent.workers)
        return refuse("a branch can either kill workers or change their number, but not both");
    if (!std::holds_alternative<NoAttack>(choice.spec.attack))
        return refuse(
            "the Byzantine workers would be drawn again from the survivors; turn off the attack as well");
    return {};
}

RunSpec survivorsOf(const BranchChoice& choice) {
    if (!clientsOf(choice.spec)) return withoutWorkers(choice.spec, choice.killed);
    RunSpec spec = choice.spec;
    for (const std::int64_t client : choice.killed)
        spec.faults.push_back({.kind = FaultKind::Kill, .worker = client, .atStep = choice.step});
    return spec;
}

Problems stopProblems(const RunSpec& spec, std::int64_t step) {
    Problems problems;
    for (const auto& [path, limit, shared] :
         {std::tuple{"stop.steps", spec.stop.steps, step},
          {"stop.rounds", spec.stop.rounds, step / traitsOf(spec).stepsPerRound}})
        if (limit && *limit <= shared)
            problems.push_back({path, std::to_string(*limit) + ", expected more than the " +
                                          std::to_string(shared) +
                                          " that the branch shares with its parent"});
    return problems;
}

}  // namespace

RunBranched eventOf(const Fork& fork) {
    boost::json::object parent{{"settings", toStoredJson(fork.parent)}};
    JsonFieldWriter writer(parent);
    writer.optional("begun", fork.parentBegun);
    writer.optional("killed", fork.killed);
    return {.stamp = {.at = nanosecondsOf(picosecondsOf(fork.seconds))},
            .step = static_cast<std::int32_t>(fork.step),
            .parent = boost::json::serialize(parent)};
}

std::vector<Fork> forksOf(std::span<const RunBranched> events) {
    std::vector<Fork> forks;
    for (const RunBranched& event : events)
        if (auto fork = readFork(event); fork && fork->step > (forks.empty() ? 0 : forks.back().step)) {
            if (!forks.empty())
                fork->parentNumbers = numbersAfter(forks.back(), fork->parent.workers).first();
            forks.push_back(*std::move(fork));
        }
    return forks;
}

std::int32_t Fork::numberOf(std::int64_t rank) const {
    return static_cast<std::int32_t>(
        rank < std::ssize(parentNumbers) ? parentNumbers[static_cast<std::size_t>(rank)] : rank);
}

WorkerNumbers Lineage::numbers() const {
    return forks.empty() ? WorkerNumbers() : numbersAfter(forks.back(), spec.workers);
}

Lineage Lineage::upTo(std::int64_t steps) const {
    const auto later = std::ranges::lower_bound(forks, steps, {}, &Fork::step);
    if (later == forks.end()) return *this;
    return {{forks.begin(), later}, later->parent, later->parentBegun};
}

std::int64_t commonSteps(const Lineage& a, const Lineage& b) {
    // The i-th run of a lineage, and the step at which the lineage leaves it.
    const auto legOf = [](const Lineage& lineage, std::size_t i) {
        return i < lineage.forks.size() ? std::pair(lineage.forks[i].parentBegun, lineage.forks[i].step)
                                        : std::pair(lineage.begun, std::numeric_limits<std::int64_t>::max());
    };
    std::int64_t common = 0;
    for (std::size_t i = 0; i <= std::min(a.forks.size(), b.forks.size()); ++i) {
        const auto [runOfA, endOfA] = legOf(a, i);
        const auto [runOfB, endOfB] = legOf(b, i);
        if (runOfA == 0 || runOfA != runOfB || (i == a.forks.size() && i == b.forks.size())) break;
        common = std::min(endOfA, endOfB);
    }
    return common;
}

std::string whyNoBranch(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.outside) return "Rondo cannot restore the state of a script or a traced job";
    if (!traits.trains) return "inference serving has no training steps to branch from";
    if (const Problems problems = savingProblems(spec); !problems.empty()) return problems.front().what;
    if (std::string why = whyNoiseIsUnrepeatable(spec); !why.empty()) return why;
    if (spec.runOn != RunOn::Virtual && (traits.synchrony != Synchrony::Synchronous || traits.skipsSteps()))
        return "this run's updates depend on the timing of real workers, so its steps cannot be recomputed; "
               "branch from a simulated run instead";
    return {};
}

std::string whyNoKill(const RunSpec& spec) {
    if (cutsModel(spec))
        return "each worker holds a part of the model, so the others cannot continue without it";
    if (spec.workers == 1 && !clientsOf(spec)) return "the run has only one worker";
    return {};
}

RunSpec withoutWorkers(RunSpec spec, std::vector<std::int64_t> killed) {
    std::ranges::sort(killed, std::greater());
    for (const std::int64_t worker : killed) {
        if (workersOwnSamples(spec)) {
            spec.missingParts.push_back(partsOfWorkers(spec)[static_cast<std::size_t>(worker)]);
            std::ranges::sort(spec.missingParts);
        }
        NextPlaces places(static_cast<std::size_t>(spec.workers + serversOf(spec)));
        for (std::int32_t rank = 0; rank < std::ssize(places); ++rank)
            if (rank != worker) places[Rank{rank}.index()] = Rank{rank < worker ? rank : rank - 1};
        // No fault counts as struck here: the checkpoint knows which have.
        spec = settingsOfNextWorld(spec, places, spec.workers - 1, Step{0}, -1);
    }
    return spec;
}

Result<RunSpec> branchSettings(const RunSpec& parent, const BranchChoice& choice) {
    Problems problems = resumeProblems(checkpointWith(parent), choice.spec);
    for (const SettingChange& moved : movedData(checkpointWith(parent), choice.spec))
        problems.push_back({moved.path, {}});
    for (Problem& problem : problems)
        if (problem.where != "stop.rounds")
            problem.what = "a branch cannot change this setting, because " + whySettingIsFixed(problem.where);
    if (problems.empty()) problems = validate(choice.spec);
    if (problems.empty()) problems = savingProblems(choice.spec);
    if (problems.empty()) problems = stopProblems(choice.spec, choice.step);
    if (problems.empty()) problems = killingProblems(parent, choice);
    if (!problems.empty()) return problems;
    RunSpec spec = survivorsOf(choice);
    if (problems = validate(spec); problems.empty()) return spec;
    return Problem{"kill", "the survivors cannot run with these settings (" + problems.front().text() + ")"};
}

std::vector<std::string> changesAt(const Fork& fork, const RunSpec& spec) {
    std::vector<std::string> changes;
    for (const std::int64_t worker : fork.killed)
        changes.push_back("kill=" + std::to_string(fork.numberOf(worker)));
    for (SettingChange& change :
         changedSettings(checkpointWith(withoutWorkers(fork.parent, fork.killed)), spec))
        changes.push_back(std::move(change.assignment));
    return changes;
}

}  // namespace rondo
