#include "engine/results/simulated_class.h"

#include <boost/json/serialize.hpp>
#include <cmath>

#include "engine/base/json/json_fields.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/estimate/predict_delay.h"
#include "engine/results/report.h"
#include "engine/results/speed_remedies.h"
#include "engine/settings/validate.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

// Ratios below these arise by chance.
constexpr double kLinkNoise = 1.25, kSpeedNoise = 1.3, kLatencyNoise = 2;
constexpr double kNoticeableUs = 500;

constexpr const char* kErrorInName = " (the simulation is ";

/// Rounded to significant digits, and within the limits of the settings.
double settingValue(double value, int digits = 3) {
    value = std::clamp(value, 1e-6, 1e6);
    const double exponent = digits - 1 - std::floor(std::log10(value)),
                 scale = std::pow(10, std::abs(exponent));
    return exponent >= 0 ? std::round(value * scale) / scale : std::round(value / scale) * scale;
}

bool differBy(double factor, double a, double b) {
    return std::max(a, b) > factor * std::min(a, b);
}

/// The higher of the middle values that `valueOf` finds.
std::optional<double> medianMachine(const MeasuredClass& measured, auto valueOf) {
    std::vector<double> values;
    for (const MeasuredMachine& machine : measured.machines)
        if (const std::optional<double> value = std::invoke(valueOf, machine)) values.push_back(*value);
    std::ranges::sort(values);
    return values.empty() ? std::nullopt : std::optional(values[values.size() / 2]);
}

double leastRoundTripToHost(const MeasuredClass& measured) {
    std::optional<double> least;
    for (const MeasuredMachine& machine : measured.machines)
        if (machine.roundTripMs) least = std::min(least.value_or(*machine.roundTripMs), *machine.roundTripMs);
    return least.value_or(0);
}

void setMeasuredLinks(ClusterSpec& cluster, const MeasuredClass& measured, int servers) {
    const auto gigabits = [](double mbitPerS) { return settingValue(mbitPerS / 1e3); };
    const double medium = measured.mediumMbitPerS.value_or(0);
    const auto rateOf = [&](const MeasuredMachine& machine) {
        return machine.atLeast ? std::max(machine.mbitPerS(), measured.mediumMbitPerS) : machine.mbitPerS();
    };
    const double usual = medianMachine(measured, rateOf).value_or(*measured.host.mbitPerS());
    // The host's distance from a room, as from a laptop at home, does not lie between the room's machines.
    const double toHost = leastRoundTripToHost(measured);
    const double amongPeers = medianMachine(measured, &MeasuredMachine::peerRoundTripMs).value_or(toHost);
    const bool hostIsDistant = toHost > kLatencyNoise * amongPeers + 2 * kNoticeableUs / 1e3;
    const auto latencyOf = [&](const MeasuredMachine& machine) {
        const double roundTripMs = machine.roundTripMs.value_or(0);
        const bool isInRoom = hostIsDistant && roundTripMs < kLatencyNoise * toHost;
        return 500 * (isInRoom ? machine.peerRoundTripMs.value_or(amongPeers) : roundTripMs);
    };
    const double latency =
        -*medianMachine(measured, [&](const auto& machine) { return -latencyOf(machine); });
    cluster.link = {.latencyUs = settingValue(latency), .gbitPerS = gigabits(usual)};
    if (medium > 0) cluster.mediumGbitPerS = gigabits(medium);

    // All servers run on the host, and send and receive at the same time.
    const MeasuredMachine& host = measured.host;
    const double floor = host.atLeast ? std::max(medium, usual) : 0, parts = std::max(1, servers);
    cluster.serverLink = {hostIsDistant ? settingValue(500 * toHost) : 0,
                          gigabits(std::max(floor, *host.upMbitPerS) / parts)};
    if (host.downMbitPerS != host.upMbitPerS)
        cluster.serverLink.downGbitPerS = gigabits(*host.downMbitPerS / parts);

    for (WorkerOverride& own : cluster.overrides) {
        const MeasuredMachine& machine = measured.machines[static_cast<std::size_t>(own.worker)];
        own.relayed = machine.relayed;
        if (std::abs(latencyOf(machine) - latency) > kNoticeableUs &&
            differBy(kLatencyNoise, latencyOf(machine), latency))
            own.latencyUs = settingValue(latencyOf(machine));
        // A lower bound far below the others has had faster partners, so it says something about the link.
        const bool mayBeUsual =
            machine.atLeast && machine.mbitPerS() < usual && machine.mbitPerS() > usual / 2;
        if (!machine.mbitPerS() || mayBeUsual) continue;
        const auto denoised = [&](double rate) {
            return gigabits(differBy(kLinkNoise, rate, usual) ? rate : usual);
        };
        if (denoised(*machine.upMbitPerS) != cluster.link.gbitPerS)
            own.gbitPerS = denoised(*machine.upMbitPerS);
        if (machine.downMbitPerS != machine.upMbitPerS) own.downGbitPerS = denoised(*machine.downMbitPerS);
    }
    // The racks of a class only group the workers of a hierarchical collective.
    if (cluster.groups.size > 0) cluster.groups = {cluster.groups.size, 0, 1e6};
}

/// Settings that cannot have sites get none.
void setMeasuredSites(RunSpec& spec, const MeasuredClass& measured) {
    ClusterSpec& cluster = spec.cluster;
    if (measured.sites.empty() || !cluster.sites.empty()) return;
    // The machines' measured latencies already include the uplinks.
    for (const MeasuredSite& site : measured.sites) {
        // An uplink that no longer limits anything must not do so in the simulation.
        const double floor = site.atLeast ? measured.host.mbitPerS().value_or(0) : 0;
        const double up = settingValue(std::max(floor, site.upMbitPerS) / 1e3),
                     down = settingValue(std::max(floor, site.downMbitPerS) / 1e3);
        cluster.sites.push_back({.name = measured.nameOfSite(cluster.sites.size()),
                                 .gbitPerS = up,
                                 .latencyUs = 0,
                                 .downGbitPerS = down == up ? std::nullopt : std::optional(down)});
    }
    for (std::int64_t worker = 0; const MeasuredMachine& machine : measured.machines) {
        if (machine.site) cluster.sites.at(static_cast<std::size_t>(*machine.site)).workers.push_back(worker);
        ++worker;
    }
    const GroupsSpec racks = cluster.groups;
    if (traitsOf(spec).collective != Collective::Hierarchical) cluster.groups = {};
    if (validate(spec).empty()) return;
    cluster.sites.clear();
    cluster.groups = racks;
}

void takeTimes(Prediction& into, const Prediction& from) {
    into.seconds = from.seconds;
    into.secondsBound = from.secondsBound;
    into.stepSeconds = from.stepSeconds;
    into.computeSeconds = from.computeSeconds;
    into.collectiveSeconds = from.collectiveSeconds;
    into.samplesPerSecond = from.samplesPerSecond;
    into.delay = from.delay;
}

bool mostLinksAreLowerBounds(const MeasuredClass& measured) {
    return 2 * std::ranges::count(measured.machines, true, &MeasuredMachine::atLeast) >=
           std::ssize(measured.machines);
}

}  // namespace

RunSpec simulatedClass(const RunSpec& real, const MeasuredClass& measured) {
    RunSpec spec = withoutSiteLinks(real);
    spec.runOn = RunOn::Virtual;
    spec.workers = std::ssize(measured.machines);
    spec.faults.clear();
    ClusterSpec& cluster = spec.cluster;
    cluster.clientsOnWorkers = traitsOf(spec).hasClients();
    cluster.deviceGflops =
        settingValue(medianMachine(measured, &MeasuredMachine::gflops).value_or(cluster.deviceGflops));
    cluster.overrides.clear();
    for (const MeasuredMachine& machine : measured.machines) {
        WorkerOverride own{.worker = std::ssize(cluster.overrides)};
        if (const auto given = std::ranges::find(real.cluster.overrides, own.worker, &WorkerOverride::worker);
            given != real.cluster.overrides.end())
            own = cluster.shaped ? *given : WorkerOverride{.worker = own.worker, .memoryGb = given->memoryGb};
        const double speed = machine.gflops.value_or(cluster.deviceGflops) / cluster.deviceGflops;
        own.speed = differBy(kSpeedNoise, speed, 1) ? settingValue(speed, 2) : 1;
        cluster.overrides.push_back(own);
    }
    if (!std::exchange(cluster.shaped, false)) {
        setMeasuredLinks(cluster, measured, serversOf(spec));
        setMeasuredSites(spec, measured);
    }
    std::erase_if(cluster.overrides,
                  [](const WorkerOverride& own) { return own == WorkerOverride{.worker = own.worker}; });
    return spec;
}

std::string assumptionsOfSimulation(const RunSpec& real, const MeasuredClass& measured) {
    std::string text;
    const auto add = [&text](bool applies, const std::string& sentence) {
        if (applies) text += (text.empty() ? "" : " ") + sentence;
    };
    const auto unknown =
        std::ranges::count(measured.machines, std::optional<double>(), &MeasuredMachine::mbitPerS);
    add(unknown > 0, "The median link stands in for " + counted(unknown, "unmeasured link") + ".");
    const bool bounds = !measured.mediumMbitPerS && !real.cluster.shaped;
    add(bounds && mostLinksAreLowerBounds(measured), "The links may be faster than the measurements show.");
    add(bounds && !mostLinksAreLowerBounds(measured) && measured.host.atLeast,
        "The host's link carries " + measured.host.bandwidthText() + ", and may be faster.");
    add(std::ranges::any_of(measured.sites, &MeasuredSite::atLeast),
        "An uplink that has become faster is at least as fast as the host's link here.");
    add(std::ranges::any_of(measured.sites,
                            [](const auto& site) { return !site.isCertain && !site.atLeast; }),
        "Machines that are slow together share an uplink here, although their own links may be the cause.");
    add(real.cluster.shaped, "The links are those of the traffic shaping.");
    add(!medianMachine(measured, &MeasuredMachine::gflops), "The machines' speeds were not measured.");
    add(meshOf(real).pipeline > 1, "Each machine's speed holds only for its own stage.");
    return text;
}

std::string errorOfSimulation(const Report& report) {
    constexpr double kTolerance = 0.25;
    const boost::json::value* stored = report.predicted.if_contains(kClassStepRatioKey);
    const double ratio = stored && stored->is_number() ? stored->to_number<double>() : 1;
    if (!(ratio > 0) || std::abs(ratio - 1) <= kTolerance) return {};
    return ratio < 1 ? roundedNumber(1 / ratio, 2) + "× too fast" : roundedNumber(ratio, 2) + "× too slow";
}

RunSpec simulationOf(const Report& report, const std::string& name) {
    RunSpec spec = simulatedClass(report.spec, report.measuredClass);
    spec.name = name.substr(0, name.find(kErrorInName));
    if (const std::string error = errorOfSimulation(report); !error.empty())
        spec.name = (spec.name.empty() ? "Class" : spec.name) + kErrorInName + error + ')';
    return spec;
}

Prediction predictOnClass(Prediction real, const ResolvedRun& run, const MeasuredClass& measured,
                          std::span<const std::int64_t> amounts) {
    const RunSpec spec = simulatedClass(run.spec(), measured);
    const std::int64_t samples = run.data().trainSamples.value();
    real.machines = measured.names();
    try {
        if (!validate(run.with(spec)).empty()) return real;
        Prediction simulated = predict(spec, samples, run.data().shape, amounts);
        simulated.delay =
            predictDelay(spec, run.model(), samples, amounts, simulated.steps, realMachinesOf(measured));
        takeTimes(real, simulated);
    } catch (
        const std::runtime_error&) {  // NOLINT(bugprone-empty-catch): the steps would outlast simulated time
    }
    return real;
}

RealMachines realMachinesOf(const MeasuredClass& measured) {
    return {.names = measured.names(),
            .linksAreLowerBounds = mostLinksAreLowerBounds(measured),
            .serverLinkIsLowerBound = measured.host.atLeast,
            .certainSites = std::ranges::count(measured.sites, true, &MeasuredSite::isCertain)};
}

std::vector<RunRemedy> remediesOnClass(const ResolvedRun& run, const MeasuredClass& measured,
                                       const MinorDelay& cause, const std::stop_token& stop) {
    const ResolvedRun simulated = run.with(simulatedClass(run.spec(), measured));
    std::vector<RunRemedy> remedies;
    if (!validate(simulated).empty()) return remedies;
    for (RunRemedy& remedy : speedRemedies(simulated, cause, stop)) {
        const auto changed = withRemedy(run.spec(), remedy);
        if (!changed || remedy.price == RunRemedy::Price::NeedsHardware) continue;
        remedy.spec = *changed;
        remedies.push_back(std::move(remedy));
    }
    return remedies;
}

std::string classEventText(const MeasuredClass& measured, const Prediction& prediction) {
    boost::json::object json;
    JsonFieldWriter writer(json);
    MeasuredClass::fields(writer, measured);
    Prediction times;
    takeTimes(times, prediction);
    writer.object("predicted", [&](JsonFieldWriter& io) { Prediction::fields(io, times); });
    return boost::json::serialize(json);
}

MeasuredClass readClassEvent(const ClassMeasured& event, Prediction& prediction) {
    MeasuredClass measured;
    const JsonText read = readJson(event.measured);
    if (!read.value.is_object()) return measured;
    Problems ignored;
    JsonFieldReader reader(read.value.get_object(), "class", ignored);
    MeasuredClass::fields(reader, measured);
    Prediction times;
    reader.object("predicted", [&](JsonFieldReader& io) { Prediction::fields(io, times); });
    takeTimes(prediction, times);
    prediction.machines = measured.names();
    return measured;
}

}  // namespace rondo
