#include "engine/algorithms/parameter_server.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/server_clock.h"
#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/base/scope_exit.h"
#include "engine/base/text.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

constexpr Tag kPush = 1, kPull = 2, kClock = 3;

/// Pushed by a worker that leaves. One byte long, which no gradient of floats can be.
const std::byte kGoodbye[1]{};

Parcel pullFrom(Server& server) {
    return parcelFrom(server.replays() ? Values::counted(server.weights().size()) : server.weights(), kPull);
}

/// The server's weights after an SGD step with each of the worker's pending gradients.
std::vector<float> withOwnWrites(Server& server, const ServerClock& clock, Rank worker,
                                 const RunningStatistics& statistics) {
    const std::span<const float> applied = server.weights().floats();
    std::vector<float> weights(applied.begin(), applied.end());
    clock.forEachPending(worker, [&](std::int64_t step, std::span<const float> gradient) {
        const auto rate = static_cast<float>(server.learningRate(step));
        for (std::size_t i = 0; i < gradient.size(); ++i) weights[i] -= rate * gradient[i];
    });
    statistics.scatter(statistics.gather(applied), weights);
    return weights;
}

}  // namespace

std::optional<Rank> ParameterServer::receivePush(Server& server,
                                                 FunctionRef<void(Rank, std::span<const float>)> push) const {
    std::optional<Rank> leaver;
    const std::size_t elements = server.weights().floats().size();
    server.await([&](Communicator& comm) {
        comm.receiveAny(kPush, [&](Rank from, ReceivedBytes bytes) {
            if (bytes.size() == sizeof kGoodbye) {
                leaver = from;
            } else if (bytes.empty() && server.replays()) {
                push(from, {});
            } else if (!codec_ || elements == 0) {
                push(from, floatsOf(bytes, elements));
            } else {
                push(from, pipeline_.decode(bytes, elements, server.index()).values);
            }
        });
    });
    if (!leaver) server.decompress(flopsPerValue_.times(std::ssize(server.weights())).decode);
    return leaver;
}

double ParameterServer::retention() const {
    return std::pow(1 - kBatchNormMomentum, static_cast<double>(accumulation_));
}

void ParameterServer::apply(Server& server, std::span<float> gradient, std::vector<float> contribution,
                            std::int64_t step, double factor) const {
    if (clipNorm_) clipGradient(gradient, *clipNorm_);
    const std::vector<float> before =
        pipeline_.statisticsAt(server.index()).gather(server.weights().floats());
    for (std::size_t i = 0; i < contribution.size(); ++i)
        contribution[i] += static_cast<float>(retention() * static_cast<double>(before[i]));
    server.update(gradient, contribution, step, factor);
}

void ParameterServer::train(DataParallelWorker& worker) const {
    const int servers = static_cast<int>(spec_.servers);
    const auto rankOf = [&](int server) { return Rank{workers_ + server}; };
    const double encoding = flopsPerValue_.times(std::ssize(worker.weights())).encode;

    while (worker.beginStep()) {
        worker.forward();
        worker.backward();
        if (spec_.mode == ServerMode::Async) worker.scaleForMean();
        if (robust_.enabled()) worker.scaleToLocalMean();
        const RunningStatistics& statistics = pipeline_.statistics();
        statistics.scatter(worker.runningStatistics().floats(), worker.gradients().floats());
        statistics.add(statistics.gather(worker.weights().floats()), -retention(),
                       worker.gradients().floats());
        worker.compress(encoding);
        Step next{worker.step().value + 1};
        worker.synchronise([&](Communicator& comm) {
            OutgoingUpdate update{.sender = worker.rank().value,
                                  .round = {worker.step().value},
                                  .values = worker.gradients(),
                                  .tag = kPush,
                                  .compressor = worker.replays() ? nullptr : worker.compressor()};
            pipeline_.apply(update);
            worker.beforePush(update.messages);
            std::vector<SendTicket> pushes;
            for (int server = 0; server < servers; ++server) {
                Parcel& push = update.messages[static_cast<std::size_t>(server)];
                push.chunk = server;
                pushes.push_back(comm.beginSend(rankOf(server), push));
            }
            if (spec_.backup > 0)
                receiveInto(comm, rankOf(0), kClock, std::as_writable_bytes(std::span(&next, 1)));
            // Received in order of arrival. In a fixed order two workers could wait for different servers,
            // each of which waits for the other worker.
            for (int answers = 0; answers < servers; ++answers)
                comm.receiveAny(kPull, [&](Rank from, ReceivedBytes bytes) {
                    if (bytes.empty() && worker.replays()) return;
                    copyFloats(shardOf(worker.weights(), servers, from.value - workers_), bytes);
                });
            for (const SendTicket push : pushes) comm.finishSend(push);
        });
        worker.endStep();
        if (next.value > worker.step().value + 1) worker.skipTo(next);
    }
    worker.synchronise([&](Communicator& comm) {
        for (int server = 0; server < servers; ++server)
            send(comm, rankOf(server), {.tag = kPush, .bytes = kGoodbye, .traffic = Traffic::Control});
    });
}

void ParameterServer::serve(Server& server) const {
    if (spec_.mode == ServerMode::Async)
        serveAsynchronously(server);
    else
        serveByClock(server);
}

void ParameterServer::serveByClock(Server& server) const {
    const int quorum = workers_ - static_cast<int>(spec_.backup);
    ServerClock clock(workers_, quorum, spec_.mode == ServerMode::Stale ? spec_.staleness : 0,
                      server.weights().floats().size(), pipeline_.statisticsAt(server.index()));
    std::vector<std::int64_t> answered;
    for (int worker = 0; worker < workers_; ++worker) answered.push_back(server.startsWith(Rank{worker}));
    clock.goOn(server.firstStep().value, answered);
    ClockSpread spread(workers_, server.firstStep().value);
    server.exposePending(&clock);
    const ScopeExit hidePending([&] { server.exposePending(nullptr); });
    const auto collect = [&](Rank from, std::span<const float> gradient) {
        clock.push(from, gradient.empty() ? server.savedGradient(from, clock.clockOf(from)) : gradient);
    };
    for (int left = 0; left < workers_;) {
        if (const auto leaver = receivePush(server, collect)) {
            clock.leave(*leaver);
            ++left;
        }
        while (auto update = clock.takeUpdate(robust_.enabled())) {
            // The gradients are weighted so that all N add up to the batch's mean: scale up if some were
            // dropped.
            const float missing = static_cast<float>(workers_) / static_cast<float>(update->gradients);
            const std::int64_t step = clock.version() - 1;
            if (robust_.enabled() && !server.replays())
                update->gradient = robust_.aggregate(*update, step, pipeline_, server);
            else if (update->gradients < workers_)
                for (float& value : update->gradient) value *= missing;
            apply(server, update->gradient, std::move(update->statistics), step, 1);
            for (const auto& [rank, updates] : update->staleness) server.noteStaleness(rank, updates);
        }
        const std::vector<Rank> answers = clock.takeAnswers();
        if (const auto missed = clock.missed())
            throw CommError(CommError::Kind::PeerGone,
                            "worker " + std::to_string(missed->value) + " has left, but update " +
                                std::to_string(clock.version()) + " needs gradients from " +
                                counted(quorum, "worker"));
        if (answers.empty()) continue;
        for (const Rank worker : answers) spread.advance(worker, clock.clockOf(worker));
        spread.measure();
        server.noteClockSpread(spread.most());
        for (const Rank worker : answers) server.noteAnswer(worker, clock.version());
        server.answer([&](Communicator& comm) {
            for (const Rank worker : answers) {
                const Step next{static_cast<std::int32_t>(clock.clockOf(worker))};
                if (spec_.backup > 0)
                    send(comm, worker,
                         {.tag = kClock,
                          .bytes = std::as_bytes(std::span(&next, 1)),
                          .traffic = Traffic::Control});
                reply(comm, server, clock, worker);
            }
            // In the other modes, a worker with a slow link must not hold up the next update.
            if (spec_.mode == ServerMode::Sync && spec_.backup == 0) comm.flushSends();
        });
    }
}

void ParameterServer::reply(Communicator& comm, Server& server, const ServerClock& clock, Rank worker) const {
    const bool hasPending = clock.clockOf(worker) > clock.version();
    if (!spec_.readMyWrites || !hasPending || server.replays() || server.weights().onlyCounted())
        return comm.sendBuffered(worker, pullFrom(server));
    std::vector<float> weights = withOwnWrites(server, clock, worker, pipeline_.statisticsAt(server.index()));
    comm.sendBuffered(worker, parcelFrom(Values(weights), kPull));
}

void ParameterServer::serveAsynchronously(Server& server) const {
    std::vector<std::int64_t> answered(static_cast<std::size_t>(workers_));
    std::vector<std::int64_t> pushes(answered.size());
    for (Rank worker{0}; worker.value < workers_; ++worker.value)
        pushes[worker.index()] = server.startsWith(worker);
    ClockSpread spread(workers_, std::ranges::min(pushes));
    for (Rank worker{0}; worker.value < workers_; ++worker.value)
        spread.advance(worker, pushes[worker.index()]);
    std::int64_t version = 0, furthest = std::max<std::int64_t>(0, std::ranges::max(pushes) - 1);
    std::vector<float> gradient;
    for (int left = 0; left < workers_;) {
        Rank from;
        if (receivePush(server, [&](Rank worker, std::span<const float> values) {
                from = worker;
                gradient.assign(values.begin(), values.end());
            })) {
            ++left;
            continue;
        }
        const std::int64_t staleness = version - answered[from.index()];
        server.noteStaleness(from, staleness);
        furthest = std::max(furthest, pushes[from.index()]);
        apply(server, gradient, pipeline_.statisticsAt(server.index()).extract(gradient), furthest,
              rateFor(staleness));
        answered[from.index()] = ++version;
        spread.advance(from, ++pushes[from.index()]);
        spread.measure();
        server.noteClockSpread(spread.most());
        server.answer([&](Communicator& comm) { comm.sendBuffered(from, pullFrom(server)); });
    }
}

double ParameterServer::rateFor(std::int64_t staleness) const {
    switch (spec_.divideBy) {
        case DivideBy::Nothing:
            return 1;
        case DivideBy::Workers:
            return 1.0 / workers_;
        case DivideBy::Staleness:
            return 1.0 / static_cast<double>(std::max<std::int64_t>(1, staleness));
    }
    return 1;
}

}  // namespace rondo
