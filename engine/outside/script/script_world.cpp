#include "engine/outside/script/script_world.h"

#include <algorithm>
#include <cmath>

#include "engine/base/quantity.h"
#include "engine/outside/script/mistakes.h"
#include "engine/outside/script/script_verdict.h"

namespace rondo {

Picoseconds requestedTime(const RankRequest& request, const ClusterSpec& cluster, Rank rank) {
    const double amount = std::max(0.0, request.amount.value_or(0));
    if (request.action == RankRequest::Action::Sleep) return picosecondsOf(amount);
    if (request.action != RankRequest::Action::Compute) return Picoseconds{0};
    const auto own = std::ranges::find(cluster.overrides, rank.value, &WorkerOverride::worker);
    return picosecondsOf(amount /
                         (cluster.deviceGflops * 1e9 * (own == cluster.overrides.end() ? 1 : own->speed)));
}

ScriptWorld::ScriptWorld(const RunSpec& spec, bool records)
    : record_(spec, records),
      network_(scheduler_, spec, transferObserver()),
      matcher_(static_cast<int>(spec.workers)),
      collectives_(scheduler_, network_, [this](PostedCall& call) { complete(call); }),
      newGroups_(static_cast<std::size_t>(spec.workers)) {
    for (Rank rank{0}; rank.value < spec.workers; ++rank.value) ranks_.push_back({{record_, rank}});
}

PortNetwork::Observer ScriptWorld::transferObserver() {
    const auto started = [this](const PortNetwork::Transfer& transfer) {
        for (const PostedCall* end : {transfer.sender.get(), transfer.receiver.get()})
            ranks_[end->rank.index()].lanes.transfer(transfer.begin, transfer.end, end->label);
    };
    const auto arrived = [this](const PortNetwork::Transfer& transfer) {
        record_.add(Delivery{.from = transfer.sender->rank,
                             .to = transfer.receiver->rank,
                             .payloadBytes = transfer.bytes,
                             .wireBytes = transfer.bytes,
                             .bucket = transfer.sender->label,
                             .begin = nanosecondsOf(transfer.begin),
                             .end = nanosecondsOf(transfer.end)});
    };
    return {started, arrived};
}

void ScriptWorld::run(PythonProcess& python, std::vector<RankRequest> first) {
    // Fibers start in this order, so rank 0 takes `first`.
    for (Rank rank{0}; rank.index() < ranks_.size(); ++rank.value)
        scheduler_.spawn([&, rank] { runRank(rank, python, std::exchange(first, {})); }, {});
    try {
        scheduler_.run([this] {
            bufferBlockedSends();
            resumeTestingRanks();
        });
    } catch (const CommError& error) {
        if (error.kind() != CommError::Kind::Deadlock) throw;
        throw MistakeFound(deadlock());
    }
}

void ScriptWorld::runRank(Rank rank, PythonProcess& python, std::vector<RankRequest> batch) {
    for (;;) {
        for (RankRequest& request : batch) play(rank, request);
        if (exited_.contains(rank)) return;
        running_ = rank;
        batch = python.exchange(answerFor(rank));
    }
}

void ScriptWorld::play(Rank rank, RankRequest& request) {
    using Action = RankRequest::Action;
    RankState& state = ranks_[rank.index()];
    if (request.action != Action::Poll && request.action != Action::Clock) state.futilePolls = 0;
    switch (request.action) {
        case Action::Compute:
        case Action::Sleep:
            return compute(rank, request);
        case Action::Group:
            return matcher_.defineGroup(request.group, request.members);
        case Action::NewGroup:
            return newGroups_[rank.index()].push_back(request);
        case Action::Remark:
            return remark(rank, request);
        case Action::Post:
            return post(rank, std::move(request));
        case Action::Wait:
        case Action::Poll:
            return await(rank, request);
        case Action::Step:
            return endStep(state);
        case Action::Loss: {
            LossSum& loss = losses_[static_cast<std::size_t>(request.step)];
            loss.sum += request.amount.value_or(HUGE_VAL);  // NaN stands for a step without a loss
            ++loss.count;
            return;
        }
        case Action::Notice:
            return record_.warn(request.text);
        case Action::Target:
            return targets_.push_back(request);
        case Action::Case:
            cases_[rank] = request;
            return;
        case Action::Clock:
            return;
        case Action::Exit:
            exited_[rank] = request;
            return;
        case Action::Fail:
            throw MistakeFound(reportedMistake(rank, request));
        case Action::Spawn:
            return requireProtocol(false, "a rank spawns after the others have started");
    }
}

std::int32_t ScriptWorld::labelFor(const std::string& name, const RankRequest& place) {
    return record_.label(place.span + (place.span.empty() || name.empty() ? "" : ": ") + name, place.file,
                         place.line);
}

void ScriptWorld::compute(Rank rank, const RankRequest& request) {
    ScriptLanes& lanes = ranks_[rank.index()].lanes;
    lanes.beginComputing(now(), request.phase, labelFor(request.name, request));
    scheduler_.sleepUntil(now() + requestedTime(request, record_.spec().cluster, rank), rank.value);
    if (request.action == RankRequest::Action::Compute) flops_ += std::max(0.0, request.amount.value_or(0));
    lanes.end(now());
}

void ScriptWorld::post(Rank rank, RankRequest request) {
    const std::int32_t label = labelFor(request.name, request);
    const auto call = std::make_shared<PostedCall>(PostedCall{rank, std::move(request), label});
    requireProtocol(ranks_[rank.index()].calls.emplace(call->request.call, call).second,
                    "a call is posted twice");
    futileResumes_ = 0;
    MatchedCalls matched = matcher_.post(call);
    for (const auto& probe : matcher_.takeAnsweredProbes()) complete(*probe);
    if (matched.empty()) return;
    if (!call->isMessage()) return collectives_.enqueue(std::move(matched));
    sentMessages_ = true;
    const auto onArrival = [this, matched](std::int64_t round) {
        for (const auto& end : matched) {
            end->round = round;
            complete(*end);
        }
    };
    const RankRequest &sent = matched.front()->request, &received = matched.back()->request;
    if (sent.sequence && received.sequence && sent.sequence != received.sequence)
        remarkOnTags(*matched.back());
    network_.send({matched.front(), matched.back(), sent.elements * sent.elementBytes, onArrival,
                   std::max(sent.round, received.round)});
}

void ScriptWorld::remarkOnTags(const PostedCall& receive) {
    RankRequest request = receive.request;
    request.text =
        "relies on a tag to receive messages in another order than they were sent. NCCL ignores tags, "
        "and would give this " +
        request.name + "() another message. Receive in the order of sending.";
    remark(receive.rank, request);
}

void ScriptWorld::complete(PostedCall& call) {
    RankState& state = ranks_[call.rank.index()];
    if (state.buffered.erase(call.request.call) > 0) return;
    call.complete = true;
    state.completed.push_back(call.request.call);
    state.callCompleted.notify(scheduler_);
}

/// MPI may buffer a small message, but need not. Doing so only when no rank can continue runs the scripts
/// that work in practice, and shows exactly which of them depend on it.
void ScriptWorld::bufferBlockedSends() {
    const bool mayContinue = std::ranges::any_of(
        ranks_, [](const RankState& state) { return state.blockedIn && isMpiTest(*state.blockedIn); });
    for (RankState& state : ranks_) {
        if (!state.blockedIn) continue;
        const auto& call = state.calls.at(state.blockedIn->call);
        if (!call->request.bufferable || call->complete) continue;
        if (!avoidedDeadlock_ && !mayContinue) avoidedDeadlock_ = deadlock();
        complete(*call);
        state.buffered[call->request.call] = {call, *state.blockedIn};
    }
}

/// NumPy takes no simulated time, so a rank that calls Test() between pieces of work looks like one that only
/// waits.
void ScriptWorld::resumeTestingRanks() {
    constexpr int kMaxFutileResumes = 500;
    for (RankState& state : ranks_) {
        if (!state.blockedIn || !isMpiTest(*state.blockedIn) || futileResumes_ >= kMaxFutileResumes) continue;
        ++futileResumes_;
        state.futilePolls = 0;
        state.callCompleted.notify(scheduler_);
    }
}

void ScriptWorld::await(Rank rank, const RankRequest& request) {
    // Polling takes no time, so a rank that does nothing else has to sleep until any of its calls completes.
    constexpr int kMaxFutilePolls = 100;
    RankState& state = ranks_[rank.index()];
    if (!state.calls.contains(request.call)) return;  // its completion crossed with this request
    const PostedCall& call = *state.calls.at(request.call);
    const bool polls = request.action == RankRequest::Action::Poll;
    if (!call.complete && (!polls || ++state.futilePolls > kMaxFutilePolls + std::ssize(state.calls))) {
        const Picoseconds began = now();
        state.blockedIn = request;
        state.lanes.beginWaiting(now(), labelFor(call.request.name, request));
        state.callCompleted.await(scheduler_, [&] {
            return polls ? !state.completed.empty() || state.futilePolls == 0 : call.complete;
        });
        state.lanes.end(now(), call.partner);
        state.blockedIn.reset();
        state.futilePolls = 0;
        if (request.amount && secondsOf(now() - began) > *request.amount)
            remarkOnTimeout(rank, request, call.request.name);
    }
}

/// Only the first rank with a remark is named.
void ScriptWorld::remark(Rank rank, const RankRequest& request) {
    if (remarks_.emplace(request.file, request.line, request.text).second)
        record_.warn(sentenceAbout(rank, request));
}

void ScriptWorld::remarkOnTimeout(Rank rank, RankRequest wait, const std::string& callName) {
    wait.text = "waits in " + callName + "() for longer than its timeout of " +
                quantityText(wait.amount.value_or(0), Quantity::Time) +
                ". Rondo keeps waiting, but a real backend would raise an error.";
    remark(rank, wait);
}

std::vector<RankRequest> ScriptWorld::exits() const {
    std::vector<RankRequest> all;
    all.reserve(exited_.size());
    for (const auto& entry : exited_) all.push_back(entry.second);
    return all;
}

/// It names every call that has completed, so that waiting for those costs no further exchange.
boost::json::object ScriptWorld::answerFor(Rank rank) {
    RankState& state = ranks_[rank.index()];
    boost::json::array completed;
    for (const std::int64_t id : std::exchange(state.completed, {})) {
        const auto call = state.calls.extract(id).mapped();
        completed.push_back(
            boost::json::array{id, call->request.kind == CallKind::Receive ? call->partner.value : kNone,
                               call->partnerCall, call->round});
    }
    return {
        {"rank", rank.value}, {"now_ns", nanosecondsOf(now()).count()}, {"completed", std::move(completed)}};
}

void ScriptWorld::endStep(RankState& state) {
    stepEnds_.resize(std::max(stepEnds_.size(), state.steps + 1));
    stepEnds_[state.steps++] = nanosecondsOf(now());
}

void ScriptWorld::print(const std::string& line) {
    constexpr std::size_t kMaxBytes = 1'000'000, kBytesPerLine = 32;
    printedBytes_ += line.size() + kBytesPerLine;
    if (printedBytes_ <= kMaxBytes)
        record_.attach(OutputWritten{{.rank = running_, .at = nanosecondsOf(now())}, line});
    else
        record_.warn("A recording holds only the first 1 MB of a script's output.");
}

ScriptMistake ScriptWorld::deadlock() const {
    std::vector<BlockedRank> blocked;
    std::map<Rank, RankRequest> exited = exited_;
    const auto add = [&](const PostedCall& call, const RankRequest& wait) {
        blocked.push_back({call, wait, matcher_.awaitedRanks(call)});
        exited.erase(call.rank);
    };
    for (const RankState& state : ranks_) {
        // If buffering has not helped, the send that nothing receives is closer to the cause.
        if (const auto send = state.buffered.begin(); send != state.buffered.end())
            add(*send->second.call, send->second.wait);
        else if (state.blockedIn)
            add(*state.calls.at(state.blockedIn->call), *state.blockedIn);
    }
    return explainDeadlock(blocked, exited);
}

Report ScriptWorld::finish(std::optional<ScriptMistake> mistake) {
    constexpr double kShortestDefaultTimeout = 600;
    const bool isDeadlock = mistake && mistake->kind == MistakeKind::Deadlock;
    for (Rank rank{0}; isDeadlock && rank.index() < ranks_.size(); ++rank.value) {
        const RankState& state = ranks_[rank.index()];
        if (state.blockedIn && state.blockedIn->amount.value_or(HUGE_VAL) < kShortestDefaultTimeout)
            remarkOnTimeout(rank, *state.blockedIn, state.calls.at(state.blockedIn->call)->request.name);
    }
    if (const std::string notice = groupOrderNotice(newGroups_, exited_.size() == ranks_.size());
        !notice.empty())
        record_.warn(notice);
    if (avoidedDeadlock_ && !isDeadlock) record_.warn(bufferingNotice(*avoidedDeadlock_));
    OutsideReport details;
    details.problem = std::move(mistake);
    details.messageRounds = network_.busiestPortMessages();
    details.dependentRounds = network_.rounds();
    for (RankState& state : ranks_) details.overlap.push_back(state.lanes.finish(now()));
    if (stepEnds_.empty()) stepEnds_.push_back(nanosecondsOf(now()));
    for (std::size_t step = 0; step < stepEnds_.size(); ++step) {
        const LossSum& loss = losses_[step];
        record_.completeStep(stepEnds_[step], loss.count > 0 ? loss.sum / loss.count : std::nan(""));
    }
    Report report = record_.measure(secondsOf(now()), std::move(details));
    report.bottleneck = diagnoseScript(report, network_.latencyFraction(), sentMessages_);
    return report;
}

}  // namespace rondo
