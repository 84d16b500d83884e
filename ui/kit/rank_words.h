#pragma once

#include <QString>
#include <QStringList>
#include <limits>
#include <optional>
#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/resolved_run.h"

namespace rondo {
struct MemberChanged;
struct NetworkLink;
class WorkerNumbers;
}  // namespace rondo

namespace rondo::ui {

class RunStore;

/// How the ranks share the model, also of a run that serves.
MeshShape shownMesh(const RunSpec& spec);

/// How the ranks of a run are named everywhere in the window.
struct RankNames {
    int workers = 0;  ///< the ranks from this number on are servers; 0: there are no servers
    int servers =
        std::numeric_limits<int>::max();  ///< the ranks after the servers are workers that joined later
    bool stages = false;                  ///< each rank is one stage of a pipeline
    bool clients = false;                 ///< a rank is a client of a federated run
    int hostedClients = 0;                ///< of a federated run whose ranks are the clients' hosts
    bool dispatcher = false;              ///< the rank after the workers hands requests to them
    bool plainRanks = false;              ///< of a script or trace, whose roles are unknown
    /// The MachineLog of a class's run, which belongs to its store.
    const std::vector<MemberChanged>* machines = nullptr;
    const WorkerNumbers* numbers = nullptr;  ///< of a run; they belong to its store
    const RunStore* clientsIn = nullptr;     ///< whose data may name the clients
    std::vector<std::string> given;          ///< the names that the settings give the workers' machines
    std::vector<std::string> aggregators;    ///< the names of the sites whose aggregators follow the server
    std::optional<double> moment;            ///< in run seconds: name only the machine that had the rank then

    /// For a run that doesn't split its model.
    RankNames(int count = 0, bool areStages = false) : workers(count), stages(areStages) {}
    static RankNames of(const MeshShape& mesh);
    static RankNames of(const RunSpec& spec);
    static RankNames of(const RunStore& store);
    /// For the faults and the picture of a federated run, which are of its clients. These names in other
    /// runs.
    RankNames ofClients() const;
    bool isServer(int rank) const { return workers != 0 && rank >= workers && rank - workers < servers; }
    /// The name of the student's machine; empty outside a class.
    QString machineOf(int rank) const;
};

/// "Worker 3", "Stage 3", or "Server 0" for the first rank after the workers. A machine of a class has its
/// own name: "Ada", or "Stage 3 (Ada)".
QString rankName(int rank, const RankNames& names);
/// In little space: "3", or "S0".
QString rankNumber(int rank, const RankNames& names);
/// Within a sentence: "worker 3".
QString rankWord(int rank, const RankNames& names);
/// "Worker 3's link", "Host's link", "Rack 1's uplink" or "Shared medium".
QString linkName(NetworkLink link, const RunStore& store);

/// "fc3", "fc3, fc4"; for more layers "block2 … block5".
QString layersText(const ModelPlan& model, const LayerRange& part);

/// Which layers each rank holds when a model is split, for the topology's tooltips.
struct StageWords {
    MeshShape mesh;
    QStringList layers;  ///< by stage; chunks of one stage joined by " + "

    /// Empty when every worker has the whole model, or the model can't be built.
    static std::optional<StageWords> of(const ResolvedRun& run);
    QString title(int rank) const;  ///< "Stage 2"; when several ranks share a stage, "Worker 5"
    QString layersOf(int rank) const { return layers[placeOf(mesh, Rank{rank}).stage]; }
    QString tip(int rank) const;  ///< "Worker 5: replica 1, stage 2, tensor rank 0 of 2\nfc3, fc4"
};

}  // namespace rondo::ui
