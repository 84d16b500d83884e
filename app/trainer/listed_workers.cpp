#include "app/trainer/listed_workers.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>

#include "engine/base/text_file.h"

namespace rondo::cli {

namespace {

void printMachine(const LaunchStatus& status, const OutputOptions& output) {
    if (status.kind == LaunchStatus::Kind::Ended) return;
    const std::string state(nameOf(status.kind));
    if (output.json) {
        const boost::json::object line{
            {"news", "machine"}, {"name", status.machine}, {"state", state}, {"detail", status.text}};
        std::fprintf(stderr, "%s\n", boost::json::serialize(line).c_str());
    } else if (!output.quiet || status.isOver()) {
        const char* separator = status.text.empty() ? "" : status.isOver() ? ": " : ", ";
        std::fprintf(stderr, "%s: %s%s%s\n", status.machine.c_str(), state.c_str(), separator,
                     status.text.c_str());
    }
}

}  // namespace

ListedWorkers::ListedWorkers(const HostOptions& options, int needed) : options_(options), needed_(needed) {
    if (options.hosts.empty()) return;
    const std::string text =
        valueOrThrow(readTextFile(options.hosts, std::size_t{256} << 10, "a list of machines"));
    hosts_ = valueOrThrow(parseHostList(text, options.hosts));
}

void ListedWorkers::start(const net::HostPlace& place) {
    if (hosts_.empty()) return;
    std::vector<net::Url> addresses{valueOrThrow(net::readUrl(place.url))};
    for (const std::string& other : place.others) addresses.push_back(valueOrThrow(net::readUrl(other)));
    launcher_.emplace(WorkerLauncher::Options{
        options_.ssh, addresses, shown(place.code), askOnTerminal,
        [this](const LaunchStatus& status) { printMachine(status, options_.output); }});
    for (const ListedHost& host : hosts_) launcher_->start(host);
    const int listed = launcher_->counts().listed;
    if (listed != needed_ && !options_.output.quiet && !options_.output.json)
        std::fprintf(stderr,
                     "note: the run has workers=%d, but %s starts %d; to train with exactly those, pass "
                     "--set workers=%d\n",
                     needed_, options_.hosts.c_str(), listed, listed);
}

int ListedWorkers::expected() {
    if (!launcher_) return needed_;
    const WorkerLauncher::Counts counts = launcher_->counts();
    if (counts.gone == counts.listed)
        throw std::runtime_error("no worker could be started on the machines of " + options_.hosts);
    return std::min(needed_, std::max(needed_, counts.listed) - counts.gone);
}

void ListedWorkers::awaitSpares() {
    if (!launcher_ || launcher_->counts().listed <= needed_) return;
    constexpr int kMaxPauses = 3;
    for (int pauses = 0, starting = 1; starting > 0 && pauses < kMaxPauses; ++pauses) {
        starting = launcher_->counts().starting;
        std::this_thread::sleep_for(
            std::chrono::seconds(1));  // a worker measures its speed after it has joined
    }
}

}  // namespace rondo::cli
