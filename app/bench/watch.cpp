#include "app/bench/bench.h"
#include "app/bench/python_peer.h"

namespace rondo::cli::watch_bench {

static boost::json::object run() {
    const std::string script = pythonPeer("watched_ddp.py"), steps = isBrief() ? "2" : "100";
    std::vector<double> plain, watched;
    for (int round = 0; round < (isBrief() ? 1 : 5); ++round) {
        plain.push_back(pythonFigure(script, steps));
        watched.push_back(pythonFigure(script, steps + " watched"));
    }
    return {{"seconds", median(plain)},
            {"watched_seconds", median(watched)},
            {"ratio", median(plain) > 0 ? median(watched) / median(plain) : 0}};
}

static std::string describe(const boost::json::value& r) {
    if (!(numberAt(r, "ratio") > 0)) return "Watching cannot be measured, because PyTorch is not installed.";
    return formatText("A DDP step takes %.2f ms of CPU time, and %.2f ms under rondo_watch.py: %+.1f%%.",
                      1e3 * numberAt(r, "seconds"), 1e3 * numberAt(r, "watched_seconds"),
                      100 * (numberAt(r, "ratio") - 1));
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::watch_bench
