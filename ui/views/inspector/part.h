#pragma once

#include <QString>
#include <optional>
#include <string>

#include "engine/spec/run_spec.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

/// In the units of the settings: a factor, Gbit/s, µs and GB.
enum class PartSetting { Speed, Bandwidth, Latency, Memory };
/// The value of PartSetting::Memory for a device without a capacity. It is more than the settings accept.
inline constexpr double kUnlimitedMemoryGb = 1e7;

/// A part of the cluster that the user selected in the picture, and the settings that describe it.
struct Part {
    enum class Kind {
        Worker,
        WorkerLink,  ///< the settings describe a link by the NIC of one of its workers
        ServerLink,  ///< of every server
        Uplink,      ///< of a site, or of every rack
        Clients      ///< the settings describe all clients together
    };
    Kind kind = Kind::Worker;
    int worker = 0;                   ///< the owner of a Worker's or WorkerLink's settings
    std::optional<LinkId> link = {};  ///< as selected
    QString title = {};
    std::optional<MeasuredMachine> measured = {};  ///< in a class
    std::optional<std::size_t> site = {};          ///< of an Uplink, in `cluster.sites`

    /// `shown` has the settings of the picture in which the rank or link was selected.
    static Part ofRank(const RunSpec& shown, int rank);
    static Part ofLink(const RunSpec& shown, LinkId link);

    bool hasOwner() const { return kind == Kind::Worker || kind == Kind::WorkerLink; }
    /// Why `spec` has no settings for this part; empty if it has.
    QString whyFixed(const RunSpec& spec) const;
    double valueIn(const RunSpec& spec, PartSetting quantity) const;
    /// Also makes the change take effect, as linkAdjustmentIn() says. A real worker is slowed down by a
    /// fault.
    void setIn(RunSpec& spec, PartSetting quantity, double value) const;
    /// The path of the setting that setIn() changes.
    std::string pathIn(const RunSpec& spec, PartSetting quantity) const;
    /// Removes the part's own values and planned faults.
    void resetIn(RunSpec& spec) const;
    bool isStruckBy(const FaultSpec& fault) const;
};

/// A sentence about the other settings that change with a bandwidth or latency; empty if none do.
QString linkAdjustmentIn(const RunSpec& spec);
/// True if links have the bandwidth and latency of the settings.
bool linksAreModelled(const RunSpec& spec);

}  // namespace rondo::ui
