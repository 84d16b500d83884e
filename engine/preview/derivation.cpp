#include "engine/preview/derivation.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cmath>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/results/step_formula.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Parts of a step below this fraction get no line, and lines that explain less than kExplained get a rest.
constexpr double kNotableFraction = 0.05, kExplained = 0.8;
/// A time that exceeds the step by less is a rounding error.
constexpr double kRounding = 1 + 1e-6;
/// Of links whose times differ by less, the first is named.
constexpr double kTie = 1.001;

std::string timeText(double seconds) {
    return quantityText(seconds, Quantity::Time);
}
std::string sizeText(double bytes) {
    return quantityText(bytes, Quantity::Bytes);
}
std::string flopText(double flop) {
    for (const auto& [size, unit] :
         {std::pair(1e12, "TFLOP"), {1e9, "GFLOP"}, {1e6, "MFLOP"}, {1e3, "kFLOP"}})
        if (flop >= 0.9995 * size) return roundedNumber(flop / size, 3) + "\u00a0" + unit;
    return roundedNumber(flop, 3) + "\u00a0FLOP";
}
/// A mean may have a fraction: "14 messages", "0.25 messages".
std::string amountText(double count, const std::string& noun) {
    const double whole = std::round(count);
    if (count >= 100 || std::abs(count - whole) < 1e-3 * count) return counted(std::llround(whole), noun);
    return roundedNumber(count, 3) + ' ' + noun + 's';
}

/// What one direction of a link carries in a step.
struct LinkWork {
    LinkDirection direction;
    double bytesPerSecond = 0, bytes = 0, messages = 0;
    std::int64_t connections = 0;
    double smallest = HUGE_VAL, largest = 0;  ///< the bytes of one connection

    double seconds() const { return bytes / bytesPerSecond; }
    bool isEven() const { return largest < 1.01 * smallest; }
};

class StepDeriver {
  public:
    StepDeriver(const ResolvedRun& run, const Prediction& prediction, const StepWork& work)
        : run_(run), prediction_(prediction), work_(work), step_(work.parts.step) {
        if (spec_.cluster.times.messageMs) return;  // messages then occupy no link
        if (clientsOf(spec_)) devices_ = profilesOfClients(asSimulation(spec_));
        for (const auto& [ends, traffic] : work.connections)
            for (const LinkDirection direction : pathOf(ends)) {
                LinkWork& link =
                    loads_.try_emplace(direction, LinkWork{direction, rateOf(direction)}).first->second;
                link.bytes += traffic.bytes;
                link.messages += traffic.messages;
                ++link.connections;
                link.smallest = std::min(link.smallest, traffic.bytes);
                link.largest = std::max(link.largest, traffic.bytes);
            }
    }

    std::vector<DerivationLine> ofLargestPart() {
        const StepParts& parts = work_.parts;
        const LinkWork* link = busiest([this](const LinkWork& one) { return fits(one.seconds()); });
        const auto worker = slowestWorker();
        const double computing = worker ? work_.workers.at(*worker).seconds() : 0;
        const double sending = (link ? link->seconds() : 0) + work_.chainLatency;
        const bool waitsMost = parts.waiting() > std::max(parts.compute, parts.communication);
        const bool computesMost = waitsMost ? computing >= sending : parts.compute >= parts.communication;
        std::optional<DerivationLine> symbolic = symbolicLine();
        if (worker && meshOf(spec_).pipeline > 1 && (waitsMost || computesMost))
            addBubble(*worker);
        else if (worker && (computesMost || sending == 0))
            addWorker(*worker);
        else
            addNetwork(link);
        addRest(restOfStep());
        if (symbolic) add(*std::move(symbolic));
        return finish();
    }

    std::vector<DerivationLine> of(const DerivationSubject& subject) {
        if (subject.rank && work_.workers.contains(*subject.rank)) {
            if (!fits(work_.workers.at(*subject.rank).seconds())) return {};
            addWorker(*subject.rank);
            addRest("It communicates or waits for the rest of the " + stepNoun());
            return finish();
        }
        const std::vector<LinkDirection> path =
            subject.connection ? pathOf(*subject.connection) : std::vector<LinkDirection>();
        const LinkWork* link = busiest([&](const LinkWork& one) {
            const NetworkLink& own = one.direction.link;
            if (!fits(one.seconds())) return false;
            if (own.kind == NetworkLink::Kind::Machine && own.index == subject.rank) return true;
            if (own.kind == NetworkLink::Kind::Uplink && siteOfUplink(own) == subject.site) return true;
            return std::ranges::count(path, one.direction) > 0;
        });
        if (!link) return {};
        addLink(*link);
        addRest("It has spare capacity for the rest of the " + stepNoun());
        return finish();
    }

  private:
    /// A line that only prepares the next one gives way if there are too many. `merged` then replaces both.
    struct Entry {
        DerivationLine line;
        std::optional<DerivationLine> merged = {};
    };

    bool fits(double seconds) const { return seconds <= kRounding * step_; }
    /// Its stages then take turns, as in split learning.
    bool passesOneBatch() const {
        return meshOf(spec_).pipeline > 1 && stagesOf(spec_)->microBatches == 1 && traitsOf(spec_).flushes;
    }
    std::string stepNoun() const { return clientsOf(spec_) ? "round" : "step"; }
    int workers() const {
        return static_cast<int>(clientsOf(spec_) ? clientsOf(spec_)->clients : spec_.workers);
    }

    std::vector<LinkDirection> pathOf(std::pair<int, int> ends) const {
        const auto relay = links_.relayOf(ends.first, ends.second);
        const ClusterLinks::Path first = links_.path(ends.first, relay.value_or(ends.second));
        std::vector<LinkDirection> path(first.begin(), first.end());
        if (relay) std::ranges::copy(links_.path(*relay, ends.second), std::back_inserter(path));
        return path;
    }
    double rateOf(LinkDirection direction) const {
        const NetworkLink& link = direction.link;
        if (link.kind != NetworkLink::Kind::Machine || link.index >= std::ssize(devices_))
            return links_.terms(direction).bytesPerSecond;
        const DeviceProfile& device = devices_[static_cast<std::size_t>(link.index)];
        return direction.outgoing ? device.upPerSecond : device.downPerSecond;
    }
    int siteOfUplink(const NetworkLink& link) const {
        return spec_.cluster.link.sharing == LinkSharing::Fifo ? links_.siteOf(link.index) : link.index;
    }
    const LinkWork* busiest(auto isCandidate) const {
        const LinkWork* found = nullptr;
        for (const auto& [direction, link] : loads_)
            if (isCandidate(link) && link.seconds() > (found ? kTie * found->seconds() : 0)) found = &link;
        if (!found) return nullptr;
        // Of two equal directions, the one that sends is easier to follow.
        const auto sending = loads_.find({found->direction.link, true});
        const bool isEqual = sending != loads_.end() && isCandidate(sending->second) &&
                             kTie * sending->second.seconds() >= found->seconds();
        return isEqual ? &sending->second : found;
    }
    std::optional<int> slowestWorker() const {
        std::optional<int> found;
        for (const auto& [rank, worker] : work_.workers)
            if (fits(worker.seconds()) &&
                worker.seconds() > (found ? kRounding * work_.workers.at(*found).seconds() : 0))
                found = rank;
        return found;
    }

    /// These begin a sentence.
    std::string nameOfWorker(int rank) const {
        const auto index = static_cast<std::size_t>(rank);
        if (index < titles_.size() && !titles_[index].empty())
            return titles_[index].starts_with("client ") ? capitalised(titles_[index]) : titles_[index];
        if (clientsOf(spec_)) return "Client " + std::to_string(rank);
        const bool isStage = meshOf(spec_).pipeline > 1 && meshOf(spec_).pipeline == watchedRanks(spec_);
        return (isStage ? "Stage " : "Worker ") + std::to_string(rank);
    }
    std::string nameOfSite(int site) const {
        const auto& sites = spec_.cluster.sites;
        return site < std::ssize(sites) ? sites[static_cast<std::size_t>(site)].name
                                        : "rack " + std::to_string(site);
    }
    std::string nameOfLink(const NetworkLink& link) const {
        if (link.kind == NetworkLink::Kind::Medium)
            return link.index == 0 ? "The shared medium"
                                   : "The shared medium of " + nameOfSite(link.index - 1);
        if (link.kind == NetworkLink::Kind::Uplink) {
            const bool isShared = spec_.cluster.link.sharing != LinkSharing::Fifo;
            return isShared ? "The uplink of " + nameOfSite(link.index)
                            : nameOfWorker(link.index) + "'s uplink";
        }
        if (link.index < workers()) return nameOfWorker(link.index) + "'s link";
        if (links_.isAggregator(link.index))
            return "The link of the aggregator in " + nameOfSite(links_.siteOf(link.index));
        if (serversOf(spec_) == 0) return "The relay's link";
        return serversOf(spec_) > 1 ? "Server " + std::to_string(link.index - workers()) + "'s link"
                                    : "The server's link";
    }

    void add(DerivationLine line, std::optional<DerivationLine> merged = {}) {
        if (line.unit == "s" && !line.isSymbolic) explained_ += line.value;
        entries_.push_back({std::move(line), std::move(merged)});
    }
    static DerivationLine timeLine(std::string label, const std::string& terms, double seconds) {
        return {std::move(label), terms + " = " + timeText(seconds), seconds, "s"};
    }

    void addWorker(int rank) {
        const StepWork::Worker& worker = work_.workers.at(rank);
        const std::string name = nameOfWorker(rank);
        explainsCompute_ = true;
        if (worker.flopsPerSecond > 0 && worker.samples > 0) {
            const double flop = worker.passSeconds * worker.flopsPerSecond;
            const std::string product = amountText(worker.samples, "sample") + " × " +
                                        flopText(flop / worker.samples),
                              speed = " ÷ " + flopText(worker.flopsPerSecond) + "/s";
            add({name + "'s forward and backward passes need", product + " = " + flopText(flop), flop,
                 "FLOP"},
                timeLine(name + "'s forward and backward passes take", product + speed, worker.passSeconds));
            add(timeLine("At its speed, that takes", flopText(flop) + speed, worker.passSeconds));
        } else {
            add({name + "'s forward and backward passes take", timeText(worker.passSeconds),
                 worker.passSeconds, "s"});
        }
        if (worker.otherSeconds < kNotableFraction * step_) return;
        std::vector<std::string> others;
        if (!clientsOf(spec_) && serversOf(spec_) == 0) others.emplace_back("its optimiser step");
        if (chargesCompression(spec_)) others.emplace_back("its compression");
        if (stagesOf(spec_)) others.emplace_back("the fixed time of its passes");
        add({capitalised(joinedWithAnd(others)) + (others.size() > 1 ? " add" : " adds"),
             timeText(worker.otherSeconds), worker.otherSeconds, "s"});
    }

    void addBubble(int rank) {
        const double busy = work_.workers.at(rank).seconds(), bubble = work_.parts.waiting();
        const auto microBatches = stagesOf(spec_)->microBatches;
        explainsCompute_ = explainsWaiting_ = true;
        const std::string label = nameOfWorker(rank) + " is the busiest, and computes for";
        if (microBatches == 1)
            add({label, timeText(busy), busy, "s"});
        else
            add(timeLine(label,
                         groupedDigits(microBatches) + " micro-batches × " +
                             timeText(busy / static_cast<double>(microBatches)),
                         busy));
        if (bubble < kNotableFraction * step_) return;
        const double transfers = step_ - busy - bubble;
        std::string terms = timeText(step_) + " − " + timeText(busy);
        if (transfers > 0.002 * step_) terms += " − " + timeText(transfers) + " of transfers";
        add(timeLine(passesOneBatch() ? "It waits while the other stages take their turn"
                                      : "In the bubble, it waits for the other stages",
                     terms, bubble));
    }

    /// The other direction counts too if the step has time for both, as when a pull follows a push.
    const LinkWork* directionInTurn(const LinkWork& link) const {
        const auto other = loads_.find({link.direction.link, !link.direction.outgoing});
        if (other == loads_.end() || other->second.seconds() < kNotableFraction * step_) return nullptr;
        const double both = link.seconds() + other->second.seconds();
        const double exposed = step_ - work_.parts.compute + work_.parts.hidden();
        return fits(both) && both <= 1.001 * exposed ? &other->second : nullptr;
    }

    void addLink(const LinkWork& link) {
        const bool takesTurns = traitsOf(spec_).servers > 0 || clientsOf(spec_) || passesOneBatch();
        const LinkWork* back = takesTurns ? directionInTurn(link) : nullptr;
        const auto count = static_cast<double>(link.connections);
        const std::string name = nameOfLink(link.direction.link), bytes = sizeText(link.bytes),
                          each = sizeText(link.bytes / count), average = link.isEven() ? "" : ", on average";
        std::string carries = link.direction.outgoing ? " sends" : " receives";
        if (link.direction.link.kind == NetworkLink::Kind::Medium) carries = " carries";
        const bool isSymmetric = back && back->bytesPerSecond == link.bytesPerSecond &&
                                 std::abs(back->bytes - link.bytes) < 1e-3 * link.bytes;
        if (isSymmetric) carries = " carries in each direction";

        const double messages = link.messages / count;
        const std::string ofMessages =
            amountText(messages, "message") + " × " + sizeText(link.bytes / link.messages);
        const bool isOneMessage = std::abs(link.messages - 1) < 1e-3;
        std::string product = isOneMessage ? bytes : ofMessages;
        if (link.connections > 1) product = counted(link.connections, "connection") + " × " + each;
        const DerivationLine total{name + carries + average, product + " = " + bytes, link.bytes, "bytes"};
        const bool showsBoth = back && !isSymmetric;
        if (!showsBoth && link.connections > 1 && std::abs(messages - 1) > 1e-3)
            add({"A connection carries" + average, ofMessages + " = " + each, link.bytes / count, "bytes"},
                total);

        const auto over = [](const LinkWork& one) {
            return " ÷ " + formatBandwidth(one.bytesPerSecond * 8 / 1e9);
        };
        const std::string twice = isSymmetric ? "2 × " : "";
        const std::string other = showsBoth ? " + " + sizeText(back->bytes) + over(*back) : "";
        const double seconds = link.seconds() + (back ? back->seconds() : 0);
        const DerivationLine whole = timeLine(name + (back ? " needs for both directions" : " needs"),
                                              twice + product + over(link) + other, seconds);
        if (showsBoth || product == bytes) return add(whole);
        add(total, whole);
        add(timeLine(back ? "At its bandwidth, both directions take" : "At its bandwidth, that takes",
                     twice + bytes + over(link) + other, seconds));
    }

    /// Latency and bytes may overlap. The step then has time for only the longer one.
    void addNetwork(const LinkWork* link) {
        const double latency = work_.chainLatency;
        if (link && (fits(link->seconds() + latency) || link->seconds() >= latency || !fits(latency)))
            addLink(*link);
        if (latency < kNotableFraction * step_ || !fits(explained_ + latency)) return;
        add(timeLine(
            "Messages that wait for each other add their latency",
            amountText(work_.chainMessages, "message") + " × " + timeText(latency / work_.chainMessages),
            latency));
    }

    std::string restOfStep() const {
        const StepParts& parts = work_.parts;
        const double compute = explainsCompute_ ? 0 : parts.compute - parts.hidden();
        const double waiting = explainsWaiting_ ? 0 : parts.waiting();
        const double rest = step_ - explained_;
        std::string transfers = "communication";
        constexpr double kLongPathSeconds = 1e-3;
        const bool startsSlowly = spec_.cluster.link.sharing != LinkSharing::Fifo &&
                                  !spec_.cluster.times.messageMs &&
                                  work_.chainLatency >= kLongPathSeconds * std::max(1.0, work_.chainMessages);
        if (!explainsCompute_)
            transfers = startsSlowly ? "TCP's slow start or other transfers" : "other transfers";
        std::vector<std::pair<double, std::string>> all{{std::min(compute, rest), "compute"},
                                                        {rest - compute - waiting, transfers},
                                                        {std::min(waiting, rest), "waiting"}};
        std::ranges::stable_sort(all, std::greater(), [](const auto& part) { return part.first; });
        std::vector<std::string> names;
        for (const auto& [seconds, name] : all)
            if (seconds >= 0.1 * rest) names.push_back(name);
        return "The rest is " + joinedWithAnd(names);
    }

    void addRest(std::string label) {
        if (explained_ >= kExplained * step_) return;
        add({std::move(label), timeText(step_ - explained_), step_ - explained_, "s"});
    }

    std::optional<DerivationLine> symbolicLine() const {
        const auto formula = stepFormulaOf(run_, prediction_);
        if (!formula) return std::nullopt;
        return DerivationLine{formula->values.empty() ? "In symbols" : "In symbols, with " + formula->values,
                              formula->equation, step_, "s", true};
    }

    std::vector<DerivationLine> finish() {
        for (std::size_t i = 0; entries_.size() > kMaxDerivationLines && i + 1 < entries_.size();) {
            if (!entries_[i].merged) {
                ++i;
                continue;
            }
            entries_[i + 1].line = *entries_[i].merged;
            entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(i));
        }
        if (entries_.size() > kMaxDerivationLines) throw std::logic_error("a derivation has too many lines");
        std::vector<DerivationLine> lines;
        lines.reserve(entries_.size());
        for (Entry& entry : entries_) lines.push_back(std::move(entry.line));
        return lines;
    }

    const ResolvedRun& run_;
    const RunSpec& spec_ = run_.spec();
    const Prediction& prediction_;
    const StepWork& work_;
    const double step_;
    const ClusterLinks links_ = ClusterLinks::ofTraffic(spec_);
    const std::vector<std::string> titles_ = rankTitles(spec_, run_.data().clientNames);
    std::vector<DeviceProfile> devices_;
    std::map<LinkDirection, LinkWork> loads_;
    std::vector<Entry> entries_;
    double explained_ = 0;
    bool explainsCompute_ = false, explainsWaiting_ = false;
};

}  // namespace

std::vector<DerivationLine> deriveStep(const ResolvedRun& run, const Prediction& prediction,
                                       const StepWork& work, const DerivationSubject& subject) {
    StepDeriver deriver(run, prediction, work);
    return subject == DerivationSubject{} ? deriver.ofLargestPart() : deriver.of(subject);
}

std::string derivationTitle(const RunSpec& spec, double stepSeconds) {
    return std::string(clientsOf(spec) ? "Why a round takes " : "Why a step takes ") + timeText(stepSeconds) +
           (spec.faults.empty() ? "" : " without faults");
}

boost::json::array toJson(std::span<const DerivationLine> lines) {
    boost::json::array array;
    for (const DerivationLine& line : lines)
        array.push_back(
            boost::json::object{{"text", line.text()}, {"value", line.value}, {"unit", line.unit}});
    return array;
}

}  // namespace rondo
