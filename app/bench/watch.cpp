#include <future>

#include "app/bench/bench.h"
#include "app/bench/python_peer.h"

namespace rondo::cli::watch_bench {

static boost::json::object run() {
    const std::string script = pythonPeer("watched_ddp.py"), steps = isBrief() ? "2" : "100";
    std::vector<double> plain, ratios;
    for (int round = 0; round < (isBrief() ? 1 : 5); ++round) {
        // Both jobs run at once, because a shared machine's speed drifts by more than their difference.
        auto watched = std::async(std::launch::async, pythonFigure, script, steps + " watched");
        plain.push_back(pythonFigure(script, steps));
        ratios.push_back(plain.back() > 0 ? watched.get() / plain.back() : 0);
    }
    return {{"seconds", median(plain)}, {"ratio", median(ratios)}};
}

static std::string describe(const boost::json::value& r) {
    if (!(numberAt(r, "ratio") > 0)) return "Watching cannot be measured, because PyTorch is not installed.";
    return formatText(
        "A DDP step takes {:.1f} ms of CPU time. Under rondo_watch.py, that changes by {:+.1f}%.",
        1e3 * numberAt(r, "seconds"), 100 * (numberAt(r, "ratio") - 1));
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::watch_bench
