#include "engine/shared_cluster/planned_run.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <filesystem>

#include "engine/base/json/read_json.h"
#include "engine/base/resources.h"
#include "engine/base/text.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/estimate/predict_quickly.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/spec/spec_visitor.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace json = boost::json;

namespace {

/// Finds the smallest number from `low` to `high` for which `holds` is true, or `high`.
std::int64_t firstThatHolds(std::int64_t low, std::int64_t high, const auto& holds) {
    while (low < high) {
        const std::int64_t middle = low + (high - low) / 2;
        if (holds(middle))
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

/// Without `times.samples`, typed-in times are those of the run's own batch size, so the passes are scaled
/// with it.
ResolvedRun withBatchSize(const ResolvedRun& run, std::int64_t batch) {
    RunSpec spec = run.spec();
    const double factor = static_cast<double>(batch) / static_cast<double>(std::exchange(spec.batch, batch));
    TimesSpec& times = spec.cluster.times;
    if (times.samples) return run.with(std::move(spec));
    for (std::optional<double>* time : {&times.forwardMs, &times.backwardInputMs, &times.backwardWeightMs})
        if (*time) **time *= factor;
    for (LayerTimesSpec& layer : times.layers)
        for (double* time : {&layer.forwardMs, &layer.backwardInputMs, &layer.backwardWeightMs})
            *time *= factor;
    return run.with(std::move(spec));
}

/// Each step throws BadInput if the run cannot be a job.
class RunPlanner {
  public:
    RunPlanner(const JobsPlan& plan, const JobSpec& job, const std::string& where)
        : plan_(plan), job_(job), where_(where) {}

    PlannedRun plan() {
        ResolvedRun run = resolve(onCluster(load()));
        run = withStepCount(run, countSteps(run));
        PlannedRun planned = measure(run, run.spec().batch);
        if (job_.noiseScale) planned = withBestGoodput(run);
        planned.notes = std::move(notes_);
        return planned;
    }

  private:
    [[noreturn]] void refuse(Problems problems, const char* key = ".run") const {
        for (Problem& problem : problems)
            problem.where = where_ + key +
                            (problem.where.empty()  ? ""
                             : job_.run.is_object() ? "."
                                                    : ": ") +
                            problem.where;
        throw BadInput(std::move(problems));
    }
    [[noreturn]] void refuse(const std::string& where, const std::string& what) const {
        refuse({{where, what}});
    }
    void note(const std::string& text) { notes_.push_back(where_ + ".run: " + text); }

    json::value load() const {
        Result<json::value> settings = job_.run;
        if (const std::string file = runFileOf(job_); !file.empty())
            settings = loadJson(file);
        else if (job_.run.is_string())
            refuse("", shown(job_.run) + " is neither a file nor a preset such as welcome");
        if (!settings) refuse(settings.problems());
        if (!settings->is_object())
            refuse("", shown(*settings) +
                           ", expected a preset, a settings file or an object with a run's settings");
        for (const std::string& assignment : job_.set) {
            settings = withAssignment(*std::move(settings), assignment);
            if (!settings) refuse(settings.problems(), ".set");
        }
        return *settings;
    }

    /// Replaces the settings that the cluster decides, before they can fail validation.
    json::value onCluster(json::value settings) {
        std::string replaced;
        const auto clear = [&](const char* path, const json::value& empty) {
            json::value* given = findSetting(settings, path);
            if (!given || *given == empty) return;
            *given = empty;
            replaced.append(replaced.empty() ? "" : ", ").append(path);
        };
        clear("cluster.link", json::object());
        clear("cluster.server_link", json::object());
        clear("cluster.server_site", "");
        clear("cluster.medium_gbit_per_s", nullptr);
        clear("cluster.shaped", false);
        clear("cluster.paced", false);
        clear("cluster.slow_motion", 1);
        clear("cluster.overrides", json::array());
        clear("cluster.times.message_ms", nullptr);
        clear("faults", json::array());
        if (!replaced.empty()) note("the cluster's links, devices and failures replace " + replaced);
        if (const json::value* workers = findSetting(settings, "workers");
            workers && job_.devices && *workers != *job_.devices)
            note("it has one worker per device, so " + std::to_string(*job_.devices) + " instead of " +
                 shown(*workers));
        if (job_.devices) settings = *withValue(std::move(settings), "workers", *job_.devices);
        return *withValue(std::move(settings), "run_on", "simulated");
    }

    ResolvedRun resolve(const json::value& settings) {
        auto run = resolvedRunFrom(settings);
        if (!run) refuse(run.problems());
        const RunSpec& spec = run->spec();
        const AlgorithmTraits traits = traitsOf(spec);
        const std::string instead =
            " cannot be a job; use rondo-cli run for it, or give the job its duration in seconds";
        if (!traits.trains) refuse("task", "a serving run has no steps, so it" + instead);
        if (traits.hasClients())
            refuse("algorithm.kind", "a federated run trains on its clients' devices, so it" + instead);
        if (traits.represented)
            refuse("algorithm.kind", "large_model simulates its own GPUs and network, so it" + instead);
        if (traits.collective == Collective::SendFirst)
            refuse("algorithm.collective", "send_first deadlocks, so the job would never end; use ring");
        if (!run->data().shapeKnown)
            refuse("data.path", "the dataset cannot be read, so the model's size is unknown");
        if (spec.cluster.groups.size > 0) note("the cluster's links replace those of cluster.groups");
        if (!spec.cluster.sites.empty()) note("the cluster's links replace those of cluster.sites");
        if (workersOwnSamples(spec)) note("its steps are timed as if all workers had equally many samples");
        return *std::move(run);
    }

    std::int64_t countSteps(const ResolvedRun& run) {
        const std::optional<std::int64_t> steps = predictQuickly(run, std::nullopt).steps;
        if (!steps || *steps < 1)
            refuse("stop",
                   "a job needs a known number of steps, because it is scheduled before it trains; set "
                   "stop.steps");
        if (run.spec().stop.accuracy || run.spec().stop.seconds)
            note(std::string(run.spec().stop.accuracy ? "stop.accuracy" : "stop.seconds") +
                 " is ignored, so it runs for all " + counted(*steps, "step"));
        return *steps;
    }

    ResolvedRun withStepCount(const ResolvedRun& run, std::int64_t steps) const {
        if (steps > RunLimits::steps)
            refuse("stop", counted(steps, "step") + ", expected at most " + std::to_string(RunLimits::steps));
        RunSpec spec = run.spec();
        spec.stop = {.steps = steps};
        return run.with(std::move(spec));
    }

    /// The closed-form prediction on the links that a packed job gets.
    Prediction predictPacked(const ResolvedRun& run) const {
        const SharedClusterSpec& cluster = plan_.spec.cluster;
        RunSpec spec = run.spec();
        const bool oneMachine = spec.workers <= cluster.devicesPerMachine;
        spec.cluster.link = {.latencyUs = oneMachine ? 0 : cluster.latencyUs,
                             .gbitPerS = oneMachine ? cluster.internalGbitPerS : cluster.gbitPerS};
        spec.cluster.groups.latencyUs = spec.cluster.link.latencyUs;
        spec.cluster.groups.gbitPerS = spec.cluster.link.gbitPerS;
        spec.split = {};
        spec.quantitySkew = 0;
        spec.missingParts.clear();
        const ResolvedRun packed = run.with(std::move(spec));
        const Prediction quick = predictQuickly(packed, std::nullopt);
        return quick.stepSeconds || quick.seconds ? quick : predict(packed);
    }

    PlannedRun measure(const ResolvedRun& run, std::int64_t ownBatch) const {
        const RunSpec& spec = run.spec();
        const Prediction prediction = predictPacked(run);
        if (!prediction.stepSeconds && !prediction.seconds)
            refuse("",
                   "the time of its steps cannot be predicted; give the job its duration in seconds instead");
        PlannedRun planned{.run = std::make_shared<ResolvedRun>(run), .steps = *spec.stop.steps};
        planned.stepSeconds = prediction.stepSeconds
                                  ? *prediction.stepSeconds
                                  : *prediction.seconds / static_cast<double>(planned.steps);
        const std::int64_t passes = stagesOf(spec) ? 2 * stagesOf(spec)->microBatches : 2;
        planned.eventsPerStep = static_cast<double>(prediction.messagesPerStep + spec.workers * (passes + 1));
        measureMemory(run, planned);
        if (job_.noiseScale && job_.stepMemoryGb)
            planned.stepBytes =
                *job_.stepMemoryGb * 1e9 * static_cast<double>(spec.batch) / static_cast<double>(ownBatch);
        return planned;
    }

    static void measureMemory(const ResolvedRun& run, PlannedRun& planned) {
        const MemoryLedger ledger(run);
        // Parameter servers run on the CPU, so they need no device memory.
        for (Rank rank{0}; rank.value < run.spec().workers; ++rank.value) {
            const MemoryLevel standing = ledger.standing(rank);
            const std::int64_t state = standing.total() - standing[MemoryKind::Gradients];
            planned.stateBytes = std::max(planned.stateBytes, static_cast<double>(state));
            planned.stepBytes =
                std::max(planned.stepBytes, static_cast<double>(ledger.ranks()[rank.index()].peak - state));
        }
    }

    /// The most memory that each of `devices` devices of the cluster has.
    double memoryBytesFor(std::int64_t devices) const {
        std::vector<double> all(plan_.cluster.machineOf.size());
        for (int device = 0; device < std::ssize(all); ++device)
            all[device] = plan_.cluster.types[plan_.cluster.typeOf(device)].memoryGb;
        const auto place = all.begin() + std::min<std::int64_t>(devices, std::ssize(all)) - 1;
        std::ranges::nth_element(all, place, std::greater());
        return (*place + kMemoryRoundingGb) * 1e9;
    }

    /// Goodput is samples per second × (φ + B₀)/(φ + B), where B₀ is the run's own global batch size.
    PlannedRun withBestGoodput(const ResolvedRun& run) {
        const RunSpec& spec = run.spec();
        const std::int64_t replicas = meshOf(spec).data,
                           grain = stagesOf(spec) ? stagesOf(spec)->microBatches : 1;
        const auto measureAt = [&](std::int64_t batch) {
            return measure(withBatchSize(run, batch), spec.batch);
        };
        const auto pointAt = [&](std::int64_t batch) {
            const auto global = static_cast<double>(batch * replicas);
            const double seconds = std::max(measureAt(batch).stepSeconds + job_.hostMs / 1000, 1e-9);
            return GoodputPoint{batch * replicas, global / seconds,
                                (*job_.noiseScale + static_cast<double>(spec.batch * replicas)) /
                                    (*job_.noiseScale + global)};
        };
        constexpr std::int64_t kMaxBatch = 1'000'000;
        const std::int64_t largest =
            std::min(kMaxBatch, run.data().trainSamples.value_or(kMaxBatch) / replicas);
        const double memory = memoryBytesFor(spec.workers);
        const std::int64_t batch =
            grain * firstThatHolds(spec.batch / grain, largest / grain, [&](std::int64_t grains) {
                const PlannedRun next = measureAt((grains + 1) * grain);
                return (job_.memoryGb ? *job_.memoryGb * 1e9 : next.stateBytes) + next.stepBytes > memory ||
                       pointAt((grains + 1) * grain).goodput() <= pointAt(grains * grain).goodput();
            });

        const GoodputPoint best = pointAt(batch);
        const double samples = static_cast<double>(*spec.stop.steps * spec.batch) / best.efficiency;
        const auto steps = static_cast<std::int64_t>(std::ceil(samples / static_cast<double>(batch) - 1e-9));
        PlannedRun planned = measure(withStepCount(withBatchSize(run, batch), steps), spec.batch);
        if (Problems problems = validate(*planned.run); !problems.empty()) refuse(std::move(problems));
        planned.goodput = {best};
        for (std::int64_t other = spec.batch;
             other <= std::min(largest, std::max(32 * spec.batch, 4 * batch)); other *= 2)
            planned.goodput.push_back(pointAt(other));
        if (batch + grain > largest) note("its batch size is limited by the size of the dataset");
        if (job_.train && batch != spec.batch)
            note("it trains with a larger batch size, but with the same learning rate");
        return planned;
    }

    const JobsPlan& plan_;
    const JobSpec& job_;
    const std::string& where_;
    std::vector<std::string> notes_;
};

}  // namespace

std::string runFileOf(const JobSpec& job) {
    if (!job.run.is_string()) return {};
    std::string name(job.run.get_string());
    std::error_code error;
    if (std::filesystem::is_regular_file(name, error)) return name;
    const std::string preset = presetNamed(name);
    return preset.empty() ? presetNamed(standardPresetName(name)) : preset;
}

std::string runKeyOf(const JobSpec& job) {
    json::array key{job.run, job.devices.value_or(0), json::array(job.set.begin(), job.set.end())};
    if (job.noiseScale)
        key.push_back({*job.noiseScale, job.hostMs, job.memoryGb.value_or(-1), job.stepMemoryGb.value_or(-1),
                       job.train});
    return json::serialize(key);
}

Result<PlannedRun> planRun(const JobsPlan& plan, const JobSpec& job, const std::string& where) {
    try {
        return RunPlanner(plan, job, where).plan();
    } catch (const BadInput& bad) {
        return bad.problems();
    }
}

}  // namespace rondo
