#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

namespace rondo {

/// A machine of a class. What was not measured is empty.
struct MeasuredMachine {
    std::string name;
    std::optional<double> upMbitPerS = {}, downMbitPerS = {};
    bool atLeast = false;  ///< the link may be faster
    std::optional<double> roundTripMs = {};
    std::optional<double> gflops = {};  ///< what it achieved on this run's model
    bool relayed = false;
    std::optional<std::int64_t> site = {};       ///< an index into MeasuredClass::sites
    std::optional<double> peerRoundTripMs = {};  ///< to other workers, whereas `roundTripMs` is to the host

    /// The slower direction.
    std::optional<double> mbitPerS() const { return std::min(upMbitPerS, downMbitPerS); }
    /// "94 Mbit/s" or "at least 57 Mbit/s"; empty if it is unknown.
    std::string bandwidthText() const;
    /// "94 Mbit/s, 0.3 ms round trip, 12 GFLOP/s, relayed"
    std::string text() const;

    static void linkFields(auto& io, auto& machine) {
        if constexpr (!std::remove_reference_t<decltype(io)>::reads) io("mbit_per_s", machine.mbitPerS());
        io("at_least", machine.atLeast);
        io("up_mbit_per_s", machine.upMbitPerS, 1e-3, 1e9);
        io("down_mbit_per_s", machine.downMbitPerS, 1e-3, 1e9);
    }
};

/// Machines that reach the host and all others through one slow uplink.
struct MeasuredSite {
    double upMbitPerS = 1, downMbitPerS = 1;  ///< out of the site, and into it
    /// False if the probe had no time to confirm the site, or the run's traffic has contradicted it.
    bool isCertain = true;
    bool atLeast = false;  ///< the uplink has become faster, and no longer limits the traffic

    /// The slower direction.
    double mbitPerS() const { return std::min(upMbitPerS, downMbitPerS); }
};

/// The bytes that a run sent besides its payload.
struct OverheadBytes {
    std::int64_t data = 0, evaluations = 0, relaying = 0, states = 0, events = 0, probe = 0;
};

/// The machines on which a run trains now, or trained last.
struct MeasuredClass {
    std::vector<MeasuredMachine> machines;  ///< by rank; empty outside a class
    MeasuredMachine host;                   ///< only its link
    std::optional<double> mediumMbitPerS;   ///< that all machines share
    std::vector<MeasuredSite> sites;        ///< the certain ones first, and of those the slowest
    OverheadBytes overhead;
    std::vector<std::string> remedies;  ///< that a simulation of the class found for the run's bottleneck

    std::vector<std::string> names() const;
    /// Restores the order of the sites, and drops those without a machine.
    void sortSites();
    /// "Site 1", or "Slow together" for slow machines that may not share an uplink.
    std::string nameOfSite(std::size_t site) const;
    bool hasLinks() const { return !machines.empty() && host.mbitPerS(); }

    /// The report's keys (base/json/json_fields.h).
    static void fields(auto& io, auto& all) {
        constexpr bool kReads = std::remove_reference_t<decltype(io)>::reads;
        io.objects("measured_sites", all.sites, [](auto& item, auto& site) {
            double slower = site.mbitPerS();
            item("mbit_per_s", slower, 1e-3, 1e9);
            if constexpr (kReads)
                site.upMbitPerS = site.downMbitPerS = slower;  // all that older reports have
            item.defaulted("up_mbit_per_s", site.upMbitPerS, 1e-3, 1e9);
            item.defaulted("down_mbit_per_s", site.downMbitPerS, 1e-3, 1e9);
            item.defaulted("at_least", site.atLeast);
            item("certain", site.isCertain);
        });
        // `uplink_mbit_per_s` and `second_switch` describe the slowest site. Older reports have only these.
        std::optional<double> slowest;
        if (!all.sites.empty() && all.sites.front().isCertain) slowest = all.sites.front().mbitPerS();
        io("uplink_mbit_per_s", slowest, 1e-3, 1e9);
        if constexpr (kReads)
            if (slowest && all.sites.empty()) all.sites.push_back({*slowest, *slowest});
        io.objects("machines", all.machines, [&](auto& item, auto& machine) {
            item("name", machine.name);
            if constexpr (!kReads) item("rank", &machine - all.machines.data());
            MeasuredMachine::linkFields(item, machine);
            item("round_trip_ms", machine.roundTripMs, 0.0, 1e6);
            item("gflops", machine.gflops, 1e-3, 1e9);
            item("relayed", machine.relayed);
            item.defaulted("site", machine.site, 0, std::ssize(all.sites) - 1);
            bool isInSlowest = slowest && machine.site == 0;
            item("second_switch", isInSlowest);
            if constexpr (kReads)
                if (isInSlowest && slowest) machine.site = 0;
            item("peer_round_trip_ms", machine.peerRoundTripMs, 0.0, 1e6);
        });
        io.object("host_link", [&](auto& link) { MeasuredMachine::linkFields(link, all.host); });
        io("medium_mbit_per_s", all.mediumMbitPerS, 1e-3, 1e9);
        io.object("overhead_bytes", [&](auto& bytes) {
            bytes("data", all.overhead.data);
            bytes("evaluations", all.overhead.evaluations);
            bytes("relaying", all.overhead.relaying);
            bytes("states", all.overhead.states);
            bytes("events", all.overhead.events);
            bytes("probe", all.overhead.probe);
        });
        io("class_remedies", all.remedies);
    }
};

}  // namespace rondo
