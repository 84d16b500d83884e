#include "ui/run/settings/topologies.h"

#include "ui/run/settings/strategies.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The present algorithm if it is of this kind, else the defaults of the kind.
template <class Kind>
Kind startingFrom(const RunSpec& now) {
    const auto* same = std::get_if<Kind>(&now.algorithm);
    return same ? *same : Kind{};
}

/// Adds an entry for each value of the setting that chooses the algorithm's variant.
template <class Kind, class Choice>
void addVariants(std::vector<Topology>& all, const RunSpec& now, Choice Kind::*setting,
                 std::initializer_list<std::pair<const char*, Choice>> entries) {
    for (const auto& [name, choice] : entries) {
        auto one = startingFrom<Kind>(now);
        one.*setting = choice;
        // Drop the settings that the variant would refuse.
        if constexpr (requires { one.backup; }) one.backup = choice == ServerMode::Sync ? one.backup : 0;
        if constexpr (requires { one.edges; }) one.edges.clear();
        all.push_back({QString::fromStdString(std::string(traitsOf(one).title)), tr(name), one});
    }
}

/// The menu has one entry for schedules that differ little.
ScheduleChoice entryOf(ScheduleChoice schedule) {
    switch (schedule) {
        case ScheduleChoice::ZbH2:
        case ScheduleChoice::ZbV:
        case ScheduleChoice::DualPipeV:
            return ScheduleChoice::ZbH1;
        case ScheduleChoice::PipeDream2bw:
            return ScheduleChoice::PipeDream;
        default:
            return schedule;
    }
}

/// The same stages under another schedule.
StagesSpec stagesWith(StagesSpec stages, ScheduleChoice schedule) {
    if (entryOf(stages.schedule) == schedule) return stages;
    stages.schedule = schedule;
    stages.order.clear();
    stages.chunks = schedule == ScheduleChoice::Interleaved ? 2 : 1;
    if (schedule == ScheduleChoice::PipeDream) stages.freezeLayers = stages.freezeAfter = 0;
    return stages;
}

void addParts(const RunSpec& now, std::vector<Topology>& all) {
    const QString family = tr("Model parallelism");
    const StagesSpec stages = std::get<PipelineAlgorithm>(algorithmFor(Strategy::Pipeline, now)).stages;
    const auto pipes = [&](const char* name, ScheduleChoice schedule) {
        all.push_back({family, tr(name), PipelineAlgorithm{stagesWith(stages, schedule)}});
    };
    pipes("Pipeline, GPipe", ScheduleChoice::GPipe);
    pipes("Pipeline, 1F1B", ScheduleChoice::OneFOneB);
    pipes("Pipeline, interleaved", ScheduleChoice::Interleaved);
    pipes("Pipeline, zero bubble", ScheduleChoice::ZbH1);
    pipes("Pipeline, PipeDream", ScheduleChoice::PipeDream);
    all.push_back({family, tr("Tensor parallelism"), TensorAlgorithm{}});
    all.push_back({family, tr("Hybrid"), algorithmFor(Strategy::Hybrid, now)});
}

void addClients(const RunSpec& now, std::vector<Topology>& all) {
    const QString family = tr("Federated learning");
    all.push_back({family, tr("Federated averaging"), algorithmFor(Strategy::Federated, now)});
    all.push_back({family, tr("Large batch (FedSGD)"), algorithmFor(Strategy::FedSgd, now)});
}

}  // namespace

std::vector<Topology> topologiesFor(const RunSpec& now) {
    std::vector<Topology> all;
    addVariants(all, now, &AllReduceAlgorithm::collective,
                {{"Ring", Collective::Ring},
                 {"Tree", Collective::Tree},
                 {"Halving-doubling", Collective::HalvingDoubling},
                 {"Hierarchical", Collective::Hierarchical},
                 {"Naive", Collective::Naive},
                 {"Automatic", Collective::Auto}});
    addVariants(all, now, &ParameterServerAlgorithm::mode,
                {{"Synchronous", ServerMode::Sync},
                 {"Asynchronous", ServerMode::Async},
                 {"Stale-synchronous", ServerMode::Stale}});
    addVariants(all, now, &GossipAlgorithm::graph,
                {{"Ring", GraphKind::Ring},
                 {"Torus", GraphKind::Torus},
                 {"Star", GraphKind::Star},
                 {"Line", GraphKind::Line},
                 {"Full graph", GraphKind::Full}});
    addVariants(all, now, &MapReduceAlgorithm::reduce,
                {{"Tree", ReduceShape::Tree}, {"Star", ReduceShape::Star}});
    const QString family = tr("More data parallelism");
    all.push_back({family, tr("ZeRO (FSDP)"), startingFrom<ZeroAlgorithm>(now)});
    all.push_back({family, tr("Local SGD (DiLoCo)"), startingFrom<LocalSgdAlgorithm>(now)});
    addClients(now, all);
    addParts(now, all);
    return all;
}

bool sameTopology(const AlgorithmSpec& a, const AlgorithmSpec& b) {
    if (a.index() != b.index()) return false;
    if (traitsOf(a).sharding) return true;  // all stages use the same ring
    const auto* pipeline = std::get_if<PipelineAlgorithm>(&a);
    return pipeline
               ? entryOf(pipeline->stages.schedule) == entryOf(std::get<PipelineAlgorithm>(b).stages.schedule)
               : traitsOf(a).variant == traitsOf(b).variant;
}

QString glossaryName(const AlgorithmSpec& algorithm) {
    const AlgorithmTraits traits = traitsOf(algorithm);
    return QString::fromStdString(traits.variant.empty() || traits.sharding
                                      ? "algorithm=" + std::string(nameOf(algorithm))
                                      : "algorithm." + std::string(traits.variantKey) + "=" +
                                            std::string(traits.variant));
}

}  // namespace rondo::ui
