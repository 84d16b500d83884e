#pragma once

#include <QString>
#include <optional>
#include <string>

#include "engine/spec/run_spec.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

/// In the units of the settings: a factor, Gbit/s twice, µs, GB, Gbit/s and rounds.
enum class PartSetting { Speed, Bandwidth, Download, Latency, Memory, Medium, SiteRounds };
/// The value of PartSetting::Memory for a device without a capacity. It is more than the settings accept.
inline constexpr double kUnlimitedMemoryGb = 1e7;
/// The value of PartSetting::Medium for a site without one.
inline constexpr double kNoMedium = 1e7;

/// A part of the cluster that the user selected in the picture, and the settings that describe it.
struct Part {
    enum class Kind {
        Worker,
        WorkerLink,  ///< the settings describe a link by the NIC of one of its workers
        ServerLink,  ///< of every server
        Uplink,      ///< of a site or a rack
        Client,      ///< it has settings only if it has a worker to itself
        AllClients   ///< their link
    };
    Kind kind = Kind::Worker;
    int worker = 0;                   ///< the owner of a Worker's or WorkerLink's settings
    std::optional<LinkId> link = {};  ///< as selected
    QString title = {};
    std::optional<MeasuredMachine> measured = {};  ///< in a class
    std::optional<std::size_t> site = {};          ///< of an Uplink, among the sites or racks
    bool isInMap = false;     ///< then it can be renamed, and a site has all of its settings
    bool hasClients = false;  ///< a Worker in the Map whose clients have its speed and link

    /// `shown` has the settings of the picture in which the rank or link was selected.
    static Part ofRank(const RunSpec& shown, int rank);
    static Part ofLink(const RunSpec& shown, LinkId link);
    // For the Map.
    static Part ofSite(const RunSpec& shown, int site);
    static Part ofServer(const RunSpec& shown, int rank);

    bool hasOwner() const { return kind == Kind::Worker || kind == Kind::WorkerLink || kind == Kind::Client; }
    /// The name that `spec` gives it, which may be empty; nothing if it cannot be renamed.
    std::optional<QString> nameIn(const RunSpec& spec) const;
    /// Returns why it cannot have this name, or an empty text if it now has it.
    QString renameIn(RunSpec& spec, const QString& name) const;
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

/// True if a federated run has a worker for each client, which gives that client its speed and link.
bool hasWorkerForEachClient(const RunSpec& spec);
/// A sentence about the other settings that change with a bandwidth or latency; empty if none do.
QString linkAdjustmentIn(const RunSpec& spec);
/// True if links have the bandwidth and latency of the settings.
bool linksAreModelled(const RunSpec& spec);

}  // namespace rondo::ui
