#include <boost/json/array.hpp>
#include <cmath>

#include "app/bench/bench.h"
#include "engine/base/random.h"
#include "engine/shared_cluster/simulation/simulate_jobs.h"

namespace rondo::cli::jobs_bench {

namespace {

/// Poisson arrivals of jobs with 1 to 32 devices and exponential durations, at 95% of the cluster's capacity.
JobsSpec trace(int jobs, PolicyKind kind) {
    constexpr double kMeanSeconds = 300, kMeanDevices = 10.5, kLoad = 0.95;
    JobsSpec spec{.cluster = {.machines = 128, .devicesPerMachine = 8}, .scheduler = {.kind = kind}};
    Random random(1);
    const auto exponential = [&](double mean) { return -mean * std::log(1 - random.uniform()); };
    spec.jobs.resize(static_cast<std::size_t>(jobs));
    double now = 0;
    for (JobSpec& job : spec.jobs) {
        job.arrivalSeconds = now += exponential(kMeanSeconds * kMeanDevices / (kLoad * 1024));
        job.devices = std::int64_t{1} << random.below(6);
        job.seconds = 1 + exponential(kMeanSeconds - 1);
    }
    return spec;
}

double secondsToSimulate(int jobs, PolicyKind kind) {
    std::vector<double> seconds(isBrief() ? 1 : 3);
    for (double& round : seconds) {
        JobsSpec spec = trace(jobs, kind);
        const auto begin = std::chrono::steady_clock::now();
        if (const auto simulated = simulateJobs(std::move(spec)); !simulated)
            throw BadInput(simulated.problems());
        round = secondsSince(begin);
    }
    return median(seconds);
}

}  // namespace

static boost::json::object run() {
    const int jobs = isBrief() ? 200 : 10'000;
    boost::json::array results;
    for (const PolicyKind kind : {PolicyKind::Fifo, PolicyKind::Srtf, PolicyKind::Las}) {
        const double few = secondsToSimulate(jobs, kind), many = secondsToSimulate(10 * jobs, kind);
        results.push_back(
            {{"policy", nameOf(kind)}, {"seconds", few}, {"tenfold_seconds", many}, {"ratio", many / few}});
    }
    return {{"jobs", jobs}, {"devices", 1024}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = formatText("policy {:7.0f} jobs {:7.0f} jobs  ratio\n", numberAt(r, "jobs"),
                                  10 * numberAt(r, "jobs"));
    for (const auto& o : r.at("results").as_array())
        text += formatText("{:<6} {:10.3f} s {:10.3f} s {:6.1f}\n", o.at("policy").as_string().c_str(),
                           numberAt(o, "seconds"), numberAt(o, "tenfold_seconds"), numberAt(o, "ratio"));
    return text + "Wall-clock time to validate and simulate plain jobs on 1,024 devices at 95% load.";
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::jobs_bench
