#include <optional>

#include "app/command_line/gpu_trainer.h"
#include "app/command_line/interrupt.h"
#include "app/command_line/joining.h"
#include "app/command_line/poll_console.h"
#include "app/command_line/program.h"
#include "app/room/worker_session.h"
#include "app/trainer/commands.h"
#include "engine/data/sources/private_data.h"

namespace rondo::cli {

namespace {

RemoteRank::OwnData ownData(const std::string& path) {
    if (path.empty()) return nullptr;
    try {
        checkPrivateData(path);
    } catch (const BadInput& bad) {
        throw BadInput(Problem{"--data", bad.what()});
    }
    return [path](const DataSchema& schema, const SampleShape& shape) {
        return std::make_shared<const Dataset>(readPrivateData(path, schema, shape));
    };
}

std::string offeredGpu(const WorkerOptions& options) {
    if (!options.gpu) return {};
    const GpuOffer offer = gpuOffer();
    if (!isGpuTrainer()) throw BadInput(Problem{"--gpu", "use this option with rondo-cli"});
    if (offer.gpus.empty()) throw BadInput(Problem{"--gpu", offer.problem});
    return offer.gpus.front();
}

}  // namespace

int workerCommand(const WorkerOptions& options) {
    const HostToJoin host =
        hostToJoin(options.join, codeGiven(options.code), options.fingerprint, options.plain);
    const JoinReport report("rondo-cli worker", options.parent, options.quiet);
    PollConsole polls({.host = host, .name = options.name});
    const auto onStatus = [&](const JoinStatus& status) {
        report.tell(status);
        if (status.kind == JoinStatus::Kind::Joined && !options.quiet && isAttended(options.parent))
            polls.start();
    };
    WorkerSession session({.url = host.url,
                           .code = host.code,
                           .fingerprint = host.fingerprint,
                           .name = nameOrComputer(options.name),
                           .byRelayOnly = options.relay,
                           .returns = !options.once,
                           .ownData = ownData(options.data),
                           .onStatus = onStatus,
                           .waits = options.wait,
                           .peerPort = static_cast<std::uint16_t>(options.port),
                           .tunnelledPort = static_cast<std::uint16_t>(options.tunnelledPort),
                           .giveUpAfter = std::optional<std::chrono::seconds>(options.giveUpSeconds),
                           .gpu = offeredGpu(options)});
    const Interrupt interrupt([&] { session.leave(); });
    std::optional<InputReader> parent;
    if (options.parent.leaveOnEof) parent.emplace([&] { session.leave(); });
    const net::MemberEnd end = session.run();
    return report.over(end.why, end.joined && end.code == net::CloseCode::Normal, end.mayRetry);
}

}  // namespace rondo::cli
