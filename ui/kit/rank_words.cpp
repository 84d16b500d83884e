
#include "ui/kit/rank_words.h"

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/ids.h"
#include "engine/serving/serving_parts.h"
#include "engine/spec/sites.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/machine_names.h"
#include "ui/run/store/run_store.h"
#include "ui/tr.h"

namespace rondo::ui {

MeshShape shownMesh(const RunSpec& spec) {
    if (!serves(spec)) return meshOf(spec);
    const ServingShape shape = servingShape(spec);
    return {shape.replicas, shape.stages, shape.tensor};
}

RankNames RankNames::of(const MeshShape& mesh) {
    return {0, mesh.cutsModel() && mesh.data * mesh.tensor == 1};
}

RankNames RankNames::of(const RunSpec& spec) {
    RankNames names(static_cast<int>(watchedRanks(spec)), of(shownMesh(spec)).stages);
    names.clients = traitsOf(spec).hasClients() && spec.runOn == RunOn::Virtual;
    if (clientsOf(spec) && !names.clients) names.hostedClients = static_cast<int>(clientsOf(spec)->clients);
    names.plainRanks = isOutside(spec);
    names.given = machineNamesOf(spec);
    if (traitsOf(spec).siteRounds > 0)
        for (const SiteSpec& site : spec.cluster.sites) names.aggregators.push_back(site.name);
    names.dispatcher = traitsOf(spec).layout == RankLayout::Dispatcher;
    return names;
}

RankNames RankNames::of(const RunStore& store) {
    RankNames names = of(store.spec());
    names.workers = store.workers();
    names.numbers = &store.places().numbers();
    if (clientsOf(store.spec()) && std::holds_alternative<ColumnSplit>(store.spec().split))
        names.clientsIn = &store;
    if (!store.all<MemberChanged>().empty()) names.machines = &store.all<MemberChanged>();
    if (store.places().joined() > 0) names.servers = store.places().servers();
    return store.ranksAreClients() ? names.ofClients() : names;
}

RankNames RankNames::ofClients() const {
    if (hostedClients == 0) return *this;
    RankNames names(hostedClients);
    names.clients = true;
    names.clientsIn = clientsIn;
    return names;
}

QString RankNames::machineOf(int rank) const {
    return machines ? machineAt(*machines, rank, moment) : QString();
}

namespace {

/// Workers and servers are counted separately.
int numberOf(int rank, const RankNames& names) {
    if (names.isServer(rank)) return rank - names.workers;
    const int index = names.workers == 0 || rank < names.workers ? rank : rank - names.servers;
    return names.numbers ? names.numbers->numberOf(index) : index;
}

QString roleOfRank(int rank, const RankNames& names) {
    if (names.plainRanks) return tr("Rank %1").arg(rank);
    if (names.dispatcher && names.isServer(rank)) return tr("Dispatcher");
    if (names.clients && names.clientsIn && !names.isServer(rank)) return clientTitle(*names.clientsIn, rank);
    const QString kind = names.isServer(rank) ? tr("Server %1")
                         : names.stages       ? tr("Stage %1")
                         : names.clients      ? tr("Client %1")
                                              : tr("Worker %1");
    return kind.arg(numberOf(rank, names));
}

QString withMachine(const QString& role, int rank, const RankNames& names) {
    if (const int site = rank - names.workers - 1; site >= 0 && site < std::ssize(names.aggregators))
        return tr("%1's aggregator")
            .arg(QString::fromStdString(names.aggregators[static_cast<std::size_t>(site)]));
    const QString machine = rank >= 0 && rank < std::ssize(names.given)
                                ? QString::fromStdString(names.given[static_cast<std::size_t>(rank)])
                                : names.machineOf(rank);
    if (machine.isEmpty()) return role;
    return names.stages || names.isServer(rank) ? tr("%1 (%2)").arg(role, machine) : machine;
}

}  // namespace

QString rankName(int rank, const RankNames& names) {
    return withMachine(roleOfRank(rank, names), rank, names);
}

QString rankNumber(int rank, const RankNames& names) {
    if (names.dispatcher && names.isServer(rank)) return tr("D");
    return (names.isServer(rank) ? tr("S%1") : QStringLiteral("%1")).arg(numberOf(rank, names));
}

QString rankWord(int rank, const RankNames& names) {
    return withMachine(roleOfRank(rank, names).toLower(), rank, names);
}

QString linkName(NetworkLink link, const RunStore& store) {
    const std::vector<SiteSpec>& sites = store.capacities().cluster().sites;
    const auto nameOfSite = [&](int site) {
        return QString::fromStdString(sites.at(static_cast<std::size_t>(site)).name);
    };
    if (link.kind == NetworkLink::Kind::Medium)
        return link.index == 0 ? tr("Shared medium")
                               : tr("%1's shared medium").arg(nameOfSite(link.index - 1));
    const RankNames names = RankNames::of(store);
    if (link.kind == NetworkLink::Kind::Uplink && link.index < std::ssize(sites))
        return tr("%1's uplink").arg(nameOfSite(link.index));
    if (link.kind == NetworkLink::Kind::Uplink)
        return tr("%1's uplink")
            .arg(store.capacities().takesTurns() ? rankName(link.index, names)
                                                 : tr("Rack %1").arg(link.index));
    const int servers = serversOf(store.spec());
    if (link.index == store.workers() && (servers > 0 || store.places().joined() == 0) && !names.dispatcher) {
        if (servers == 0 || store.capacities().machineOf(link.index)) return tr("Host's link");
        if (servers == 1) return tr("Server's link");
    }
    const QString machine = names.machineOf(link.index);
    return tr("%1's link").arg(machine.isEmpty() ? rankName(link.index, names) : machine);
}

QString layersText(const ModelPlan& model, const LayerRange& part) {
    const auto name = [&](int layer) {
        return QString::fromStdString(model.layers[static_cast<std::size_t>(layer)].name);
    };
    if (part.end - part.first > 2) return QStringLiteral("%1–%2").arg(name(part.first), name(part.end - 1));
    QStringList names;
    for (int layer = part.first; layer < part.end; ++layer) names << name(layer);
    return names.join(QStringLiteral(", "));
}

std::optional<StageWords> StageWords::of(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const MeshShape mesh = shownMesh(spec);
    if (serves(spec) ? !mesh.cutsModel() : !cutsModel(spec)) return {};
    try {
        const ModelPlan& model = run.model();
        if (serves(spec)) {
            StageWords words{mesh, {}};
            const std::vector<ModelPart> parts = servingParts(spec, model);
            for (int stage = 0; stage < mesh.pipeline; ++stage) {
                const ModelPart& part = parts[static_cast<std::size_t>(rankOf(mesh, {0, stage, 0}).value)];
                words.layers << layersText(model, {part.firstLayer, part.endLayer});
            }
            return words;
        }
        const StagePlan plan = planStages(spec, model);
        StageWords words{plan.mesh, {}};
        for (int stage = 0; stage < plan.mesh.pipeline; ++stage) {
            QStringList parts;
            for (int chunk = 0; chunk < plan.chunks(); ++chunk)
                parts << layersText(model, plan.parts[static_cast<std::size_t>(plan.partOf(stage, chunk))]);
            words.layers << parts.join(QStringLiteral(" + "));
        }
        return words;
    } catch (const BadInput&) {
        return {};  // the data in a file may have another shape than the settings assume
    }
}

QString StageWords::title(int rank) const {
    return rankName(rank, RankNames::of(mesh));
}

QString StageWords::tip(int rank) const {
    if (RankNames::of(mesh).stages)
        return tr("%1 of %2\n%3").arg(title(rank)).arg(mesh.pipeline).arg(layers[rank]);
    const MeshPlace place = placeOf(mesh, Rank{rank});
    QStringList where;
    if (mesh.data > 1) where << tr("replica %1").arg(place.data);
    if (mesh.pipeline > 1) where << tr("stage %1").arg(place.stage);
    if (mesh.tensor > 1) where << tr("tensor rank %1 of %2").arg(place.tensor).arg(mesh.tensor);
    return tr("%1: %2\n%3").arg(title(rank), where.join(QStringLiteral(", ")), layers[place.stage]);
}

}  // namespace rondo::ui
