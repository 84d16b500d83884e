#pragma once

#include <chrono>
#include <string_view>

namespace rondo {

/// How long Rondo waits for another process or machine before it gives up or tries another way.
struct Timeouts {
    using Seconds = std::chrono::seconds;

    // Starting workers over SSH.
    Seconds sshLogin{30};
    /// After the last prompt. A gateway may wait for a confirmation on the user's phone.
    Seconds gatewayLogin{120};
    Seconds sshScript{120};
    /// Before a worker is given a tunnel. A firewall that drops packets gives no answer.
    Seconds directJoin{8};
    /// After the host's address has changed. By then, a connection that works has sent a heartbeat, and the
    /// host has dropped the old workers, so that the new ones get their names.
    Seconds addressChange{6};
    /// An address that has vanished without a successor may return, and the workers with their state.
    Seconds addressReturn{30};

    // Connections.
    Seconds nameLookup{5};
    Seconds handshake{5};
    /// From dialling the host to its welcome. A wrong join code is refused after up to 8 s.
    Seconds join{20};
    /// A connection that carries no byte for this long is closed.
    Seconds silence{5};
    Seconds peerDial{5};
    /// Longer than the host waits for the second rank of a relay.
    Seconds relay{15};
    /// A wait for another machine lasts as long as bytes move, and ends this long after the last one. No
    /// fixed deadline would fit both a small model on loopback and a large one on Wi-Fi.
    Seconds noProgress{20};
    Seconds glooStore{10};

    // Runs on processes and in a class.
    /// A rank may notice a lost peer first. The coordinator waits this long for its own news of the loss.
    Seconds lossNews{6};
    /// After one worker has ended, others count as lost if they send nothing for this long.
    Seconds silentWorker{60};
    /// If no worker is left. A laptop needs some seconds to find its network again, and a worker's attempt to
    /// dial may take 28 s.
    Seconds workerReturn{60};
    /// Workers dial every 8 s, so the others are not far behind the first. Later ones join like new workers.
    Seconds othersReturn{20};
    /// A spare waits this long for the worker that still has the state of a lost part. That worker dials
    /// again after 1, 3 and 7 s.
    Seconds stateReturn{10};
    /// Shorter than `noProgress`, because only metrics for the report are still missing.
    Seconds lastMetrics{3};
    /// For each worker's model, when the user asks for a prediction during a run.
    Seconds workerModels{2};
    /// Before the fork server is killed.
    Seconds forkServerExit{5};
};

/// The defaults with the changes in a text such as "direct_join=1,silence=600". Throws BadInput.
Timeouts parseTimeouts(std::string_view changes);

/// This process's timeouts, with the changes in RONDO_TIMEOUTS. A test may assign to them while no other
/// thread runs.
Timeouts& timeouts();

}  // namespace rondo
