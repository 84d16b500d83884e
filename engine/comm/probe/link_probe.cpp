#include "engine/comm/probe/link_probe.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstring>
#include <map>
#include <numeric>

#include "engine/base/random.h"
#include "engine/comm/probe/site_search.h"

namespace rondo {

namespace {

constexpr int kProbeGroup = 3;
constexpr double kMinRoundSeconds = 0.25, kSearchRoundSeconds = 0.3, kSlowRoundSeconds = 0.5,
                 kMaxRoundSeconds = 0.7;
/// No round begins later than this.
constexpr double kProbeSeconds = 4.5;
/// The same for the search for sites. Workers wait for up to 15 s for their next message.
constexpr double kSiteSearchSeconds = 12, kSiteCheckSeconds = 14;
/// For each sender. It ends a round early on a fast network.
constexpr double kMaxRoundBytes = 24e6;
/// Above 2 Gbit/s, a CPU is as likely to be the limit as a link.
constexpr double kMaxMeasurableRate = 250e6;
constexpr std::size_t kMinChunk = 2048, kMaxChunk = 256 << 10;
/// It fits into TCP's first window. Chunks that waited for slow start would look like a full link's queue.
constexpr double kMaxFirstWindow = 6 * kMinChunk;

/// A single remaining worker joins the last group.
int probeGroupOf(int rank, int workers) {
    return std::min(rank, std::max(0, workers - 2)) / kProbeGroup;
}

/// The start of every message. A Data message continues with random bytes.
struct ProbeNote {
    enum class Kind : std::int32_t { Indirect, Ready, Order, Data, Ack, Result, Done };
    Kind kind = Kind::Done;
    std::int32_t peer = 0;
    double seconds = 0, bytes = 0, detail = 0;
    /// Of a Result, from the kernel. `backlog` is the fraction of the time for which data waited for the
    /// network.
    double backlog = 0, segments = 0, lost = 0, roundTrip = 0;
};

/// The sending end of a flow. Acknowledgements limit the bytes in flight, because a socket's buffers alone
/// could keep a slow link busy for many seconds.
class ProbeSender {
  public:
    ProbeSender(double now, double seconds, double roundTrip)
        : begin_(now),
          end_(now + seconds),
          roundTrip_(roundTrip),
          window_(std::min(4 * kMinChunk + 1e6 * roundTrip, kMaxFirstWindow)) {}

    /// The size of the next chunk, or 0 if none may leave now.
    std::size_t takeChunk(double now, bool mayContinue) {
        if (sent_ > 0 && (now >= end_ || !mayContinue || sent_ - acknowledged_ >= window_)) return 0;
        const std::size_t bytes = std::clamp(static_cast<std::size_t>(window_ / 32), kMinChunk, kMaxChunk);
        sent_ += static_cast<double>(bytes);
        return bytes;
    }
    void acknowledge(double now, const ProbeNote& ack) {
        constexpr double kWantedQueueSeconds = 0.04, kHeaderBytes = 56;
        acknowledged_ += ack.bytes;
        if (now - ack.seconds < 1.5 * roundTrip_ + kWantedQueueSeconds)
            window_ += ack.bytes;
        else if (now < std::midpoint(begin_, end_))
            queued_ = true;
        arrivals_.push_back(
            {now, ack.detail, acknowledged_ + kHeaderBytes * static_cast<double>(arrivals_.size())});
    }
    double begin() const { return begin_; }
    bool isIdle() const { return acknowledged_ >= sent_; }

    /// Leaves out the start, with its slow start or a shaper's burst, and the end, when other flows have
    /// stopped. All flows of a round count the same interval, so their rates add up even if they took turns.
    ProbeNote result(int peer) const {
        const auto lastBy = [this](double seconds) {
            const auto next = std::ranges::upper_bound(arrivals_, seconds, {}, &Arrival::acknowledged);
            return next == arrivals_.begin() ? Arrival{begin_, next->at, 0} : *std::prev(next);
        };
        const double until = std::min(end_ + roundTrip_ / 2, arrivals_.back().acknowledged);
        const double from =
            std::min(std::lerp(begin_, until, 0.25) + roundTrip_, std::midpoint(begin_, until));
        const Arrival first = lastBy(from), last = lastBy(until);
        // The receiver's clock is free of the acknowledgements' jitter.
        const double seconds = std::clamp(last.at - first.at, 0.95 * (until - from), 1.05 * (until - from));
        const double rate = seconds > 0 ? (last.bytes - first.bytes) / seconds : 0;
        const bool saturated = rate < kMaxMeasurableRate && (queued_ || first.bytes > rate * roundTrip_);
        return {ProbeNote::Kind::Result, peer, saturated ? 1.0 : 0.0, sent_, rate};
    }

  private:
    struct Arrival {
        double acknowledged, at;  ///< by the sender's and the receiver's clock
        double bytes;             ///< so far
    };
    double begin_, end_, roundTrip_, window_, sent_ = 0, acknowledged_ = 0;
    bool queued_ = false;  ///< the window outgrew the path early
    std::vector<Arrival> arrivals_;
};

/// Sends and acknowledges flows. Every rank has one, including the host.
class ProbeNode {
  public:
    explicit ProbeNode(const ProbeRank& own) : own_(own), chunk_(kMaxChunk) {
        Random random(0);  // a tunnel may compress
        for (std::byte& one : chunk_) one = static_cast<std::byte>(random.below(256));
        own_.comm.setDeadline(std::chrono::seconds(isHost() ? 5 : 15));
        for (const int peer : own_.indirect) tell(host(), {ProbeNote::Kind::Indirect, peer});
        tell(host(), {ProbeNote::Kind::Ready});
    }
    int host() const { return own_.comm.worldSize() - 1; }

    void tell(int to, const ProbeNote& note, std::size_t bytes = sizeof(ProbeNote)) {
        std::memcpy(chunk_.data(), &note, sizeof note);
        own_.comm.sendBuffered(Rank{to},
                               {.bytes = std::span(chunk_).first(bytes),
                                .payloadBytes = static_cast<std::int64_t>(bytes),
                                .traffic = to == own_.comm.rank().value ? Traffic::Control : Traffic::Data});
    }

    /// Works until a message arrives that is not part of a flow, and returns it with its sender.
    std::pair<int, ProbeNote> next() {
        using enum ProbeNote::Kind;
        for (;;) {
            const auto [from, note] = receive();
            if (note.kind == Data) {
                tell(from, {Ack, 0, note.seconds, note.bytes, own_.now()});
            } else if (note.kind == Ack && flows_.contains(from) && note.bytes >= kMinChunk) {
                flows_.at(from).acknowledge(own_.now(), note);
                advance(from);
            } else if (note.kind == Order && from == host() &&
                       areProbePartners(own_.comm.rank().value, note.peer, host() + 1)) {
                if (flows_.empty()) sentInRound_ = 0;
                flows_.try_emplace(note.peer, own_.now(), std::min(note.seconds, kMaxRoundSeconds),
                                   std::min(note.detail, 1.0));
                if (own_.transferredTo) transferredBefore_[note.peer] = own_.transferredTo(note.peer);
                advance(note.peer);
            } else {
                return {from, note};
            }
        }
    }

  private:
    bool isHost() const { return own_.comm.rank().value == host(); }

    std::pair<int, ProbeNote> receive() {
        ProbeNote note{.bytes = -1};
        const Rank from = own_.comm.receiveAny(0, [&](Rank, ReceivedBytes bytes) {
            if (bytes.size() >= sizeof note)
                std::memcpy(static_cast<void*>(&note), bytes.data(), sizeof note);
        });
        for (const double number :
             {note.seconds, note.bytes, note.detail, note.backlog, note.segments, note.lost, note.roundTrip})
            if (std::isnan(number) || number < 0 || number > 1e14)
                throw CommError(CommError::Kind::WrongSize, "a machine sent an invalid probe message");
        if (own_.now() > began_ + 4 * kProbeSeconds)
            throw CommError(CommError::Kind::Deadline, "the probe took too long");
        return {from.value, note};
    }

    void advance(int peer) {
        ProbeSender& flow = flows_.at(peer);
        while (const std::size_t bytes = flow.takeChunk(own_.now(), sentInRound_ < kMaxRoundBytes)) {
            sentInRound_ += static_cast<double>(bytes);
            tell(peer, {ProbeNote::Kind::Data, 0, own_.now(), static_cast<double>(bytes)}, bytes);
        }
        if (!flow.isIdle()) return;
        tell(host(), withKernelStatistics(flow.result(peer), own_.now() - flow.begin()));
        flows_.erase(peer);
    }

    /// A busy CPU at either end delays the probe's acknowledgements, but leaves no backlog in the kernel.
    ProbeNote withKernelStatistics(ProbeNote result, double seconds) {
        constexpr double kMinBacklog = 0.4;
        if (!own_.transferredTo) {
            result.backlog = 1;
            return result;
        }
        const auto before = transferredBefore_[result.peer], after = own_.transferredTo(result.peer);
        if (!before || !after) return result;
        result.backlog = static_cast<double>(after->backlogUs - before->backlogUs) * 1e-6 / seconds;
        result.segments = static_cast<double>(after->segments - before->segments);
        result.lost = std::max(0.0, static_cast<double>(after->lost - before->lost));
        result.roundTrip = static_cast<double>(after->minRoundTripUs) * 1e-6;
        if (result.backlog < kMinBacklog) result.seconds = 0;
        return result;
    }

    const ProbeRank& own_;
    const double began_ = own_.now();
    std::vector<std::byte> chunk_;
    std::map<int, ProbeSender> flows_;  ///< by receiver
    std::map<int, std::optional<TransferCounts>> transferredBefore_;
    double sentInRound_ = 0;
};

class ProbeLeader {
  public:
    ProbeLeader(const ProbeRank& own, std::span<const double> roundTrips)
        : own_(own), node_(own), host_(node_.host()), roundTrips_(roundTrips.begin(), roundTrips.end()) {
        roundTrips_.push_back(0);
        for (std::set<int> ready; std::ssize(ready) <= host_;) {
            const auto [from, note] = node_.next();
            if (note.kind == ProbeNote::Kind::Ready) ready.insert(from);
            if (note.kind == ProbeNote::Kind::Indirect && areProbePartners(from, note.peer, host_ + 1))
                indirect_.insert(std::minmax(from, note.peer));
        }
    }

    ProbeResult run(std::span<const int> computers) {
        const double began = own_.now(), end = began + kProbeSeconds;
        std::vector<ProbeRound> done;
        for (ProbeRound& round : plan())
            if (!round.flows.empty() && own_.now() < end)
                done.push_back(play(std::move(round), secondsAfter(done)));
        std::vector<ProbeRound> further;
        const auto playFurther = [&](ProbeRound round,
                                     SiteRoundPurpose purpose) -> std::optional<ProbeRound> {
            const bool isCheck = purpose == SiteRoundPurpose::Check;
            if (own_.now() >= began + (isCheck ? kSiteCheckSeconds : kSiteSearchSeconds)) return std::nullopt;
            // Few flows are faster than those of the first rounds, and need less time.
            const bool isCrowded = round.flows.size() > kProbeGroup + 2;
            return further.emplace_back(
                play(std::move(round), isCrowded ? secondsAfter(done) : kSearchRoundSeconds));
        };
        const ProbedSites sites = findSites(host_ + 1, done, oneOfEachComputer(computers), playFurther);
        done.insert(done.end(), further.begin(), further.end());
        finish();
        ProbeResult result{estimateLinks(host_ + 1, done, sites), static_cast<std::int64_t>(bytes_)};
        // A worker on the host's computer has the host's link.
        for (const int rank : own_.indirect)
            if (LinkEstimate& link = result.network.machines.at(static_cast<std::size_t>(rank)); link.up == 0)
                link = result.network.machines.back();
        return result;
    }

    void prove(std::int64_t bytes, LinkProof& proof) {
        const auto carry = [&](LinkProof::Direction& direction, const ProbeFlow& flow) {
            if (direction.covers(bytes)) return;
            const double before = bytes_;
            const ProbeRound round =
                play({{flow}}, direction.bytes > 0 ? kMaxRoundSeconds : kSlowRoundSeconds);
            direction.bytes += bytes_ - before;
            direction.fastest =
                std::ranges::max(direction.fastest, round.flows.front(), {}, &ProbeFlow::bytesPerSecond);
        };
        for (const double end = own_.now() + kProbeSeconds; !proof.covers(bytes) && own_.now() < end;) {
            carry(proof.down, {host_, 0});
            carry(proof.up, {0, host_});
        }
        finish();
    }

  private:
    void finish() {
        for (int rank = 0; rank < host_; ++rank) node_.tell(rank, {ProbeNote::Kind::Done});
        own_.comm.flushSends();
    }

    bool isDirect(int a, int b) const { return a != b && !indirect_.contains(std::minmax(a, b)); }

    static void addBothWays(std::vector<ProbeRound>& rounds, ProbeRound round) {
        rounds.push_back(round);
        for (ProbeFlow& flow : round.flows) std::swap(flow.from, flow.to);
        rounds.push_back(std::move(round));
    }

    std::vector<ProbeRound> plan() const {
        // With at most one other computer, no flow can tell the host's link from that computer's. The workers
        // on the host then count, so that the other computer gets the capacity of the whole path.
        const bool countsLocal = host_ - std::ssize(own_.indirect) <= 1;
        ProbeRound star, ring{.disjoint = true};
        for (int rank = 0; rank <= host_; ++rank) {
            if (rank < host_ && (countsLocal || isDirect(rank, host_))) star.flows.push_back({host_, rank});
            const int right = (rank + 1) % (host_ + 1);
            const auto isLocal = [this](int one) { return own_.indirect.contains(one); };
            if (isDirect(rank, right) && !isLocal(rank) && !isLocal(right))
                ring.flows.push_back({rank, right});
        }
        std::vector<ProbeRound> rounds;
        addBothWays(rounds, star);
        rounds.push_back(ring);
        std::map<int, ProbeRound> turns;
        for (int rank = 0; rank < host_; ++rank)
            for (const int helper : helpersOf(rank))
                turns[rank - probeGroupOf(rank, host_) * kProbeGroup].flows.push_back({rank, helper});
        for (const auto& [turn, round] : turns) addBothWays(rounds, round);
        return rounds;
    }

    /// Workers on one computer share its link, which is no uplink.
    std::vector<int> oneOfEachComputer(std::span<const int> computers) const {
        std::vector<int> workers;
        std::set<int> seen;
        for (int rank = 0; rank < host_; ++rank)
            if (isDirect(rank, host_) &&
                seen.insert(computers.empty() ? rank : computers[static_cast<std::size_t>(rank)]).second)
                workers.push_back(rank);
        return workers;
    }

    /// The rest of its group, and the host.
    std::vector<int> helpersOf(int rank) const {
        const int group = probeGroupOf(rank, host_);
        std::vector<int> helpers;
        for (int other = group * kProbeGroup; other < host_ && probeGroupOf(other, host_) == group; ++other)
            if (isDirect(rank, other)) helpers.push_back(other);
        if (isDirect(rank, host_)) helpers.push_back(host_);
        return helpers;
    }

    double roundTripOf(const ProbeFlow& flow) const {
        return roundTrips_.at(static_cast<std::size_t>(flow.from)) +
               roundTrips_.at(static_cast<std::size_t>(flow.to));
    }

    /// A slow link needs longer to carry enough chunks. The first two rounds show whether there is one.
    static double secondsAfter(std::span<const ProbeRound> done) {
        constexpr double kSlowRate = 25 * kMinChunk / kMinRoundSeconds;
        for (const ProbeRound& star : done.first(std::min<std::size_t>(2, done.size())))
            for (const ProbeFlow& flow : star.flows)
                if (flow.bytesPerSecond < kSlowRate) return kSlowRoundSeconds;
        return kMinRoundSeconds;
    }

    ProbeRound play(ProbeRound round, double seconds) {
        std::map<std::pair<int, int>, ProbeFlow*> running;
        for (ProbeFlow& flow : round.flows) {
            seconds = std::max(seconds, 8 * roundTripOf(flow));
            running[{flow.from, flow.to}] = &flow;
        }
        for (const ProbeFlow& flow : round.flows)
            node_.tell(flow.from, {ProbeNote::Kind::Order, flow.to, seconds, 0, roundTripOf(flow)});
        while (!running.empty()) {
            const auto [from, note] = node_.next();
            const auto ended = running.find({from, note.peer});
            if (note.kind != ProbeNote::Kind::Result || ended == running.end()) continue;
            ended->second->bytesPerSecond = note.detail;
            ended->second->saturated = note.seconds != 0 && isDirect(from, note.peer);
            ended->second->backlog = note.backlog;
            ended->second->segments = std::llround(note.segments);
            ended->second->lost = std::llround(note.lost);
            ended->second->roundTrip = note.roundTrip;
            bytes_ += note.bytes;
            running.erase(ended);
        }
        return round;
    }

    const ProbeRank& own_;
    ProbeNode node_;
    const int host_;
    std::vector<double> roundTrips_;  ///< by rank
    std::set<std::pair<int, int>> indirect_;
    double bytes_ = 0;
};

}  // namespace

bool areProbePartners(int a, int b, int ranks) {
    const auto [low, high] = std::minmax(a, b);
    if (low < 0 || low == high || high >= ranks) return false;
    return high == ranks - 1 || high == low + 1 ||
           probeGroupOf(low, ranks - 1) == probeGroupOf(high, ranks - 1);
}

ProbeResult leadProbe(const ProbeRank& host, std::span<const double> roundTrips,
                      std::span<const int> computers) {
    return ProbeLeader(host, roundTrips).run(computers);
}

void proveLink(const ProbeRank& host, double roundTrip, std::int64_t bytes, LinkProof& proof) {
    ProbeLeader(host, {&roundTrip, 1}).prove(bytes, proof);
}

void followProbe(const ProbeRank& worker) {
    ProbeNode node(worker);
    while (node.next().first != node.host()) continue;
}

}  // namespace rondo
