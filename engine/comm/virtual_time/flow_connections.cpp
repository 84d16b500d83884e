#include "engine/comm/virtual_time/flow_connections.h"

#include <algorithm>

namespace rondo {

namespace {

std::uint64_t connectionKey(Rank from, Rank to, bool afterRelay) {
    return from.index() << 32 | to.index() << 1 | (afterRelay ? 1 : 0);
}

}  // namespace

void FlowConnections::send(Rank from, Rank to, std::int64_t bytes, std::uint32_t message) {
    enqueue(from, to, {message, bytes});
}

void FlowConnections::enqueue(Rank from, Rank to, const Waiting& message) {
    const auto [entry, added] = indices_.try_emplace(connectionKey(from, to, message.onward.has_value()),
                                                     static_cast<std::uint32_t>(connections_.size()));
    if (added) connections_.push_back({from, to});
    Connection& connection = connections_[entry->second];
    connection.waiting.push_back(message);
    if (connection.waiting.size() == 1) happen(entry->second);
}

void FlowConnections::happen(std::uint32_t index) {
    Connection& connection = connections_[index];
    if (connection.waiting.empty()) return;
    const Waiting& first = connection.waiting.front();
    const FlowRoutes::Route route =
        first.onward ? *first.onward : routes_.between(connection.from, connection.to);
    if (route.opens == LinkState::kNeverOpen) return;
    if (route.opens > scheduler_.now())
        return scheduler_.callAt(route.opens, connection.from.value, *this, index);
    connection.latency = route.latency;
    connection.longPath = route.longPath;
    connection.flow = routes_.links().start(route.path, static_cast<double>(first.bytes), *this, index);
}

// The sender does not wait for it, because its socket buffers the message.
Picoseconds FlowConnections::slowStartDelay(const Connection& connection, Picoseconds begin) {
    if (!connection.longPath) return {};
    const Waiting& message = connection.waiting.front();
    CongestionWindow& window = windowOf(connection.from, connection.to, message.onward.has_value());
    window.send(begin, static_cast<double>(message.bytes), *connection.longPath);
    window.keepBusyUntil(scheduler_.now());
    return std::max(Picoseconds{0}, window.lastSent - scheduler_.now());
}

Picoseconds FlowConnections::expectedEnd(Rank from, Rank to) const {
    const Connection& connection = connections_[indices_.at(connectionKey(from, to, false))];
    return connection.flow ? routes_.links().expectedEnd(*connection.flow) : Picoseconds{0};
}

CongestionWindows FlowConnections::windowsOf(Rank from) const {
    const auto found = windows_.find(from.value);
    return found == windows_.end() ? CongestionWindows() : found->second;
}

void FlowConnections::setWindows(Rank from, CongestionWindows windows) {
    windows_[from.value] = std::move(windows);
}

void FlowConnections::flowEnded(std::uint32_t index, Picoseconds begin) {
    Connection& connection = connections_[index];
    const Waiting ended = connection.waiting.front();
    connection.latency += slowStartDelay(connection, begin);
    if (ended.onward) begin = ended.departed;
    connection.waiting.erase(connection.waiting.begin());
    connection.flow.reset();
    const Picoseconds now = scheduler_.now(), holds = now - begin;
    connection.lastArrival = std::max(connection.lastArrival, now + connection.latency);
    const NetworkModel::Departure departure{begin, now, connection.lastArrival - holds, holds};
    if (!ended.onward) onSent_(ended.message, departure);
    if (auto onward = ended.onward ? std::nullopt : routes_.afterRelay(connection.from, connection.to)) {
        onward->latency += connection.latency;
        enqueue(connection.from, connection.to, {ended.message, ended.bytes, onward, begin});
    } else {
        onLastHop_(ended.message, departure);
    }
    happen(index);
}

void FlowConnections::flowCarried(std::uint32_t index, Picoseconds begin, double bytesPerSecond) {
    routes_.carried(connections_[index].from, connections_[index].to, begin, bytesPerSecond);
}

void FlowConnections::cancel() {
    for (Connection& connection : connections_) {
        if (connection.flow) routes_.links().cancel(*connection.flow);
        connection.flow.reset();
        connection.waiting.clear();
    }
}

}  // namespace rondo
