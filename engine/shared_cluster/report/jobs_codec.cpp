// The contents of a cluster's recording (RECORDING.md).
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <map>

#include "engine/base/byte_fields.h"
#include "engine/base/json/read_json.h"
#include "engine/base/version.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/jobs_rules.h"
#include "engine/shared_cluster/report/jobs_recording.h"

namespace rondo {

namespace {

/// The parts of a plan that are not stored as they are in memory.
struct StoredPlan {
    std::string settings;
    std::vector<std::string> runs;
    std::vector<int> runOfJob;  ///< an index in `runs`, or kNone
};

/// Lists every stored field once, for a FieldWriter and a FieldReader.
template <class Io>
class JobsFields {
  public:
    explicit JobsFields(Io& io) : io_(io) {}
    void operator()(auto&... values) { (field(values), ...); }

  private:
    template <class T>
    using Of = In<Io, T>;

    void field(Of<StoredPlan>& p) { (*this)(p.settings, p.runs, p.runOfJob); }
    void field(Of<GoodputPoint>& p) { (*this)(p.batch, p.samplesPerSecond, p.efficiency); }
    void field(Of<PlannedJob>& j) {
        (*this)(j.name, j.arrival, j.devices, j.work, j.unit, j.hostTime, j.speeds, j.memoryGb,
                j.stepMemoryGb, j.stateBytes, j.shares, j.goodput);
    }
    void field(Of<Interruption>& i) { (*this)(i.step, i.resumesAt); }
    void field(Of<TrainedJob>& t) { (*this)(t.weightsSha256, t.testAccuracy, t.resumes); }
    void field(Of<JobOutcome>& j) {
        for (auto& time : j.spent) field(time);
        (*this)(j.start, j.end, j.preemptions, j.migrations, j.failures, j.checkpoints, j.computeSeconds,
                j.runningOn, j.stepSeconds, j.uplinkBytes, j.interruptions, j.trained);
    }
    void field(Of<Migration>& m) {
        (*this)(m.at, m.job, m.byPolicy, m.from, m.to, m.bytes, m.costSeconds, m.secondsPerUnitBefore,
                m.secondsPerUnitAfter, m.remainingUnits);
    }
    void field(Of<JobSegment>& s) {
        (*this)(s.job, s.state, s.placement, s.begin, s.end, s.doneBefore, s.doneAfter);
    }
    void field(Of<MachineFailure>& f) { (*this)(f.at, f.machine); }
    void field(Of<StepActivity>& a) {
        auto kind = static_cast<std::uint8_t>(a.kind);
        (*this)(kind, a.job, a.worker, a.device, a.step, a.begin, a.end);
        if constexpr (Io::reads) a.kind = static_cast<StepActivity::Kind>(kind);
    }
    void field(Of<UplinkShare>& u) { (*this)(u.machine, u.job, u.outgoing, u.begin, u.end, u.gbitPerS); }
    void field(Of<JobsHistory>& h) {
        (*this)(h.segments, h.placements, h.failures, h.activities, h.uplinks, h.segmentsEnd,
                h.stepDetailsEnd);
    }
    void field(Of<JobsOutcome>& o) {
        (*this)(o.jobs, o.end, o.meanCompletionSeconds, o.utilisation, o.allocation, o.failures, o.migrations,
                o.notes, o.history);
    }

    template <class T>
    void field(const std::vector<T>& items) {
        io_.varint(items.size());
        for (const T& item : items) field(item);
    }
    template <class T>
    void field(std::vector<T>& items) {
        for (std::size_t left = io_.length(1); left > 0 && !io_.wrong; --left) field(items.emplace_back());
    }
    template <class T>
    void field(const std::optional<T>& value) {
        io_.value(value.has_value());
        if (value) field(*value);
    }
    template <class T>
    void field(std::optional<T>& value) {
        bool present = false;
        io_.value(present);
        if (present) field(value.emplace());
    }
    void field(Of<std::string>& text) { io_.value(text); }
    void field(Of<Nanoseconds>& time) {
        io_.value(time);
        if constexpr (Io::reads)
            if (time.count() < 0 || time.count() > kLongestRun.count()) io_.fail("a time is out of range");
    }
    template <class T>
    requires std::is_scalar_v<T>
    void field(T& value) {
        io_.value(value);
        if constexpr (Io::reads && std::is_floating_point_v<T>)
            if (!(std::abs(value) < 1e30)) io_.fail("a number is out of range");
    }

    Io& io_;
};

bool isIndexIn(int index, const auto& items) {
    return index >= 0 && index < std::ssize(items);
}

bool areJobsConsistent(const SimulatedJobs& jobs) {
    const JobsPlan& plan = jobs.plan;
    if (plan.jobs.empty() || plan.jobs.size() != plan.spec.jobs.size() ||
        plan.jobs.size() != jobs.outcome.jobs.size())
        return false;
    const std::size_t types = plan.cluster.types.size();
    for (std::size_t i = 0; i < plan.jobs.size(); ++i) {
        const PlannedJob& job = plan.jobs[i];
        const JobOutcome& outcome = jobs.outcome.jobs[i];
        if (job.devices < 1 || job.work < 1 || (!job.speeds.empty() && job.speeds.size() != types) ||
            std::ranges::any_of(job.speeds, [](double speed) { return speed < 1e-6 || speed > 1e6; }) ||
            outcome.runningOn.size() != (types > 1 ? types : 0) || job.arrival > outcome.start ||
            outcome.start > outcome.end || outcome.end > jobs.outcome.end)
            return false;
    }
    return placementProblems(plan).empty();
}

bool isHistoryConsistent(const JobsPlan& plan, const JobsOutcome& outcome) {
    using std::ranges::all_of;
    const JobsHistory& history = outcome.history;
    const auto isPlacement = [&](const Placement& devices) {
        return all_of(devices, [&](int device) { return isIndexIn(device, plan.cluster.machineOf); });
    };
    const auto isOfJob = [&](const Placement& devices, int job) {
        return std::ssize(devices) == plan.jobs[job].devices;
    };
    const auto isSpan = [&](const auto& span) {
        return isIndexIn(span.job, plan.jobs) && span.begin <= span.end && span.end <= outcome.end;
    };
    const auto isSegment = [&](const JobSegment& s) {
        return isSpan(s) &&
               (s.state == JobState::Queued ? s.placement == kNone
                                            : isIndexIn(s.placement, history.placements) &&
                                                  isOfJob(history.placements[s.placement], s.job));
    };
    const auto isActivity = [&](const StepActivity& a) {
        return isSpan(a) && a.kind <= StepActivity::Kind::Host && a.worker >= 0 &&
               a.worker < plan.jobs[a.job].devices && isIndexIn(a.device, plan.cluster.machineOf) &&
               a.step >= 0 && a.step <= plan.jobs[a.job].work;
    };
    const auto isMigration = [&](const Migration& m) {
        return isIndexIn(m.job, plan.jobs) && isPlacement(m.from) && isPlacement(m.to) &&
               isOfJob(m.from, m.job) && isOfJob(m.to, m.job);
    };
    const auto isOnMachine = [&](const auto& item) { return isIndexIn(item.machine, plan.cluster.machines); };
    return all_of(history.placements, isPlacement) && all_of(history.segments, isSegment) &&
           all_of(history.activities, isActivity) && all_of(history.uplinks, isSpan) &&
           all_of(history.uplinks, isOnMachine) && all_of(history.failures, isOnMachine) &&
           all_of(outcome.migrations, isMigration);
}

/// Gives the plan its settings, its layout and its runs.
Problems restorePlan(const StoredPlan& stored, JobsPlan& plan) {
    boost::json::value written = readJson(stored.settings).value;
    if (written.is_object()) written.get_object().erase(kVersionKey);
    auto spec = jobsSpecFrom(written);
    if (!spec) return spec.problems();
    if (Problems problems = machineProblems(spec->cluster); !problems.empty()) return problems;
    plan.spec = *std::move(spec);
    plan.cluster = ClusterLayout(plan.spec.cluster);
    if (stored.runs.size() > JobsLimits::runs || stored.runOfJob.size() != plan.jobs.size())
        return {{"", "its runs do not match its jobs"}};
    std::vector<std::shared_ptr<const ResolvedRun>> runs;
    runs.reserve(stored.runs.size());
    for (const std::string& text : stored.runs) {
        const JsonText settings = readJson(text);
        if (!settings.value.is_object()) return {{"", "the settings of a run are not a JSON object"}};
        RunSpec run;
        Problems unknown;  // the run is only shown, so settings of later versions do no harm
        readStored(run, settings.value.get_object(), unknown);
        runs.push_back(std::make_shared<ResolvedRun>(ResolvedRun().with(std::move(run))));
    }
    for (std::size_t job = 0; job < plan.jobs.size(); ++job) {
        if (stored.runOfJob[job] == kNone) continue;
        if (!isIndexIn(stored.runOfJob[job], runs)) return {{"", "its runs do not match its jobs"}};
        plan.jobs[job].run = runs[stored.runOfJob[job]];
    }
    return {};
}

/// A recording may have fractions of the time since 0, instead of since the first arrival.
void countFromFirstArrival(SimulatedJobs& jobs) {
    JobsOutcome& outcome = jobs.outcome;
    outcome.begin = jobs.plan.firstArrival();
    const double utilisation = std::min(1.0, outcome.utilisationOf(jobs.plan.cluster.devices()));
    if (outcome.begin.count() == 0 || outcome.utilisation <= 0 || utilisation <= outcome.utilisation) return;
    outcome.allocation = std::clamp(outcome.allocation / outcome.utilisation * utilisation, 0.0, 1.0);
    outcome.utilisation = utilisation;
}

StoredPlan storedPlanOf(const JobsPlan& plan) {
    boost::json::value settings = toJson(plan.spec);
    settings.as_object()[kVersionKey] = programVersion();
    StoredPlan stored{.settings = boost::json::serialize(settings)};
    std::map<const ResolvedRun*, int> indices{{nullptr, kNone}};
    stored.runOfJob.reserve(plan.jobs.size());
    for (const PlannedJob& job : plan.jobs) {
        const auto [entry, added] = indices.try_emplace(job.run.get(), static_cast<int>(stored.runs.size()));
        if (added) stored.runs.push_back(boost::json::serialize(toStoredJson(job.run->spec())));
        stored.runOfJob.push_back(entry->second);
    }
    return stored;
}

}  // namespace

std::vector<std::byte> encodeJobs(const SimulatedJobs& jobs) {
    std::vector<std::byte> bytes;
    FieldWriter writer(bytes);
    const StoredPlan stored = storedPlanOf(jobs.plan);
    JobsFields{writer}(stored, jobs.plan.jobs, jobs.plan.notes, jobs.outcome);
    writer.flush();
    return bytes;
}

Result<SimulatedJobs> decodeJobs(std::span<const std::byte> bytes) {
    const auto damaged = [](const std::string& why) {
        return Problem{"", "the recording is damaged: " + why};
    };
    SimulatedJobs jobs;
    StoredPlan stored;
    FieldReader reader(bytes);
    JobsFields{reader}(stored, jobs.plan.jobs, jobs.plan.notes, jobs.outcome);
    if (reader.wrong) return damaged(reader.wrong);
    if (!reader.rest().empty()) return damaged("it continues after its end");
    if (const Problems problems = restorePlan(stored, jobs.plan); !problems.empty())
        return damaged(problems.front().text());
    if (!areJobsConsistent(jobs) || !isHistoryConsistent(jobs.plan, jobs.outcome))
        return damaged("its outcome does not match its cluster and jobs");
    countFromFirstArrival(jobs);
    return jobs;
}

}  // namespace rondo
