#include "app/trainer/listed_workers.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>

#include "engine/base/text_file.h"

namespace rondo::cli {

namespace {

std::vector<net::Url> urlsOf(const net::HostPlace& place) {
    std::vector<net::Url> urls{valueOrThrow(net::readUrl(place.url))};
    for (const std::string& other : place.others) urls.push_back(valueOrThrow(net::readUrl(other)));
    return urls;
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
    const std::lock_guard lock(startMutex_);
    launcher_.emplace(WorkerLauncher::Options{urlsOf(place), shown(place.code), askOnTerminal,
                                              std::bind_front(&ListedWorkers::print, this)});
    for (const ListedHost& host : hosts_) launcher_->start(host, options_.ssh);
    const int listed = launcher_->counts().listed;
    if (listed != needed_ && !options_.output.quiet && !options_.output.json)
        std::fprintf(stderr,
                     "note: the run has workers=%d, but %s starts %d; to train with exactly those, pass "
                     "--set workers=%d\n",
                     needed_, options_.hosts.c_str(), listed, listed);
}

void ListedWorkers::print(const LaunchStatus& status) {
    if (status.kind == LaunchStatus::Kind::Ended) return;
    // A machine that is being retried is named again once it is ready, or once Rondo gives up.
    if (status.kind == LaunchStatus::Kind::Ready) namedAsFailed_.erase(status.machine);
    if (namedAsFailed_.contains(status.machine) && (status.retries || !status.isOver())) return;
    if (status.retries) namedAsFailed_.insert(status.machine);

    const std::string state(nameOf(status.kind));
    std::string text = status.text;
    if (!status.detail.empty()) text += " (" + status.detail + ")";
    if (options_.output.json) {
        const boost::json::object line{
            {"news", "machine"}, {"name", status.machine}, {"state", state}, {"detail", text}};
        std::fprintf(stderr, "%s\n", boost::json::serialize(line).c_str());
    } else if (!options_.output.quiet || status.isOver()) {
        if (!text.empty()) text.insert(0, status.isOver() ? ": " : ", ");
        std::fprintf(stderr, "%s: %s%s\n", status.machine.c_str(), state.c_str(), text.c_str());
    }
}

void ListedWorkers::follow(const net::HostPlace& place) {
    const std::lock_guard lock(startMutex_);
    if (launcher_) launcher_->setAddresses(urlsOf(place));
}

std::vector<std::string> ListedWorkers::workerNames() const {
    std::vector<std::string> names;
    for (const ListedHost& host : hosts_)
        for (int slot = 0; slot < host.workers; ++slot) names.push_back(host.workerName(slot));
    return names;
}

int ListedWorkers::expected() {
    if (!launcher_) return needed_;
    const WorkerLauncher::Counts counts = launcher_->counts();
    if (counts.gone == counts.listed)
        throw std::runtime_error("no worker could be started on the machines of " + options_.hosts);
    return std::min(needed_, std::max(needed_, counts.listed) - counts.gone);
}

bool ListedWorkers::firstMachinesHaveSettled() {
    int ready = 0;
    for (const ListedHost& host : hosts_) {
        const LaunchStatus status = launcher_->statusOf(host);
        if (ready < needed_ && !status.isSettled()) return false;
        if (!status.isOver()) ready += host.workers;
    }
    return true;
}

void ListedWorkers::awaitSpares(const std::stop_token& stop) {
    if (!launcher_ || launcher_->counts().listed <= needed_) return;
    while (!firstMachinesHaveSettled() && !stop.stop_requested())
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    constexpr int kMaxPauses = 3;
    for (int pauses = 0, starting = 1; starting > 0 && pauses < kMaxPauses; ++pauses) {
        starting = launcher_->counts().starting;
        std::this_thread::sleep_for(
            std::chrono::seconds(1));  // a worker measures its speed after it has joined
    }
}

}  // namespace rondo::cli
