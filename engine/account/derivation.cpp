#include "engine/account/derivation.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cmath>

#include "engine/account/step_formula.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/model/cost_model.h"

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
    if (count >= 100 || std::abs(count - whole) < 4e-3 * count) return counted(std::llround(whole), noun);
    return roundedNumber(count, 3) + ' ' + noun + 's';
}

bool isAbout(double seconds, double other) {
    return std::abs(seconds - other) < 0.01 * other;
}
std::string overBandwidth(double bytesPerSecond) {
    return " ÷ " + formatBandwidth(bytesPerSecond * 8 / 1e9);
}

class StepDeriver {
  public:
    StepDeriver(const ResolvedRun& run, const Prediction& prediction, const StepWork& work)
        : run_(run), prediction_(prediction), work_(work), network_(run, work.connections) {}

    std::vector<DerivationLine> ofLargestPieces() {
        const std::vector<StepPiece>& pieces = work_.pieces;
        std::size_t count = 0;
        for (double sum = 0; count < pieces.size() && sum < kExplained * step_; ++count)
            sum += pieces[count].seconds;
        const bool needsRest = count > kMaxDerivationLines;
        for (const StepPiece& piece : std::span(pieces).first(needsRest ? kMaxDerivationLines - 1 : count))
            addPiece(piece);
        if (needsRest) addRest("The rest is in smaller parts");
        if (const auto formula =
                count < kMaxDerivationLines ? stepFormulaOf(run_, prediction_) : std::nullopt)
            add({formula->values.empty() ? "In symbols" : "In symbols, with " + formula->values,
                 formula->equation, step_, "s", true});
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
            subject.connection ? network_.pathOf(*subject.connection) : std::vector<LinkDirection>();
        const LinkWork* link = busiest([&](const LinkWork& one) {
            const NetworkLink& own = one.direction.link;
            if (!fits(one.seconds())) return false;
            if (own.kind == NetworkLink::Kind::Machine && own.index == subject.rank) return true;
            if (own.kind == NetworkLink::Kind::Uplink && network_.siteOfUplink(own) == subject.site)
                return true;
            return std::ranges::count(path, one.direction) > 0;
        });
        if (!link) return {};
        const LinkWork back = network_.loadOf({link->direction.link, !link->direction.outgoing});
        const bool takesTurns = serversOf(spec_) > 0 || passesOneBatch();
        const bool countsBoth =
            takesTurns && back.seconds() >= kNotableFraction * step_ &&
            link->seconds() + back.seconds() <= 1.01 * secondsIn(work_.account, StepResource::Bandwidth) &&
            fits(link->seconds() + back.seconds());
        if (countsBoth)
            addLink(*link, &back, link->seconds() + back.seconds());
        else
            addLink(*link, nullptr, link->seconds());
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

    const LinkWork* busiest(auto isCandidate) const {
        const LinkWork* found = nullptr;
        for (const auto& [direction, link] : network_.loads())
            if (isCandidate(link) && link.seconds() > (found ? kTie * found->seconds() : 0)) found = &link;
        if (!found) return nullptr;
        // Of two equal directions, the one that sends is easier to follow.
        const auto sending = network_.loads().find({found->direction.link, true});
        const bool isEqual = sending != network_.loads().end() && isCandidate(sending->second) &&
                             kTie * sending->second.seconds() >= found->seconds();
        return isEqual ? &sending->second : found;
    }

    void add(DerivationLine line, std::optional<DerivationLine> merged = {}) {
        if (line.unit == "s" && !line.isSymbolic) explained_ += line.value;
        entries_.push_back({std::move(line), std::move(merged)});
    }
    static DerivationLine timeLine(std::string label, const std::string& terms, double seconds) {
        return {std::move(label), terms + " = " + timeText(seconds), seconds, "s"};
    }

    void addPiece(const StepPiece& piece) {
        using enum StepResource;
        const double count = piece.secondsEach > 0 ? piece.seconds / piece.secondsEach : 0;
        const auto repeated = [&](const char* label, const char* noun) {
            add(timeLine(label, amountText(count, noun) + " × " + timeText(piece.secondsEach),
                         piece.seconds));
        };
        if (piece.kind == Compute) return addCompute(piece);
        if (piece.kind == Bubble) return addBubble(piece);
        if (piece.kind == Bandwidth && !piece.links.empty()) return addBandwidth(piece);
        if (piece.kind == Latency && count > 0)
            return repeated("Messages that wait for each other add their latency", "message");
        if (piece.kind == SlowStart && count > 0)
            return repeated("In TCP's slow start, the window doubles only once per round trip", "round trip");
        if (piece.kind == Window && count > 0)
            return repeated("TCP sends at most 4\u00a0MiB per round trip", "round trip");
        const std::string label = capitalised(resourceNoun(piece.kind)) + " takes";
        if (!(piece.flopsPerSecond > 0)) return add({label, timeText(piece.seconds), piece.seconds, "s"});
        const double flop = piece.seconds * piece.flopsPerSecond;
        const auto parameters = static_cast<double>(run_.model().trainedParameters());
        const bool updatesAll =
            (piece.kind == Server || piece.kind == Update) && !traitsOf(spec_).shardsModel();
        const std::string work =
            updatesAll ? amountText(parameters, "parameter") + " × " + flopText(flop / parameters)
                       : flopText(flop);
        add(timeLine(label, work + " ÷ " + flopText(piece.flopsPerSecond) + "/s", piece.seconds));
    }

    void addCompute(const StepPiece& piece) {
        const int rank = piece.ranks.front();
        const std::string name = asSubject(network_.nameOfWorker(rank));
        if (meshOf(spec_).pipeline > 1) {
            const std::int64_t microBatches = stagesOf(spec_)->microBatches;
            const std::string label = name + " is the busiest, and computes for";
            if (microBatches == 1) return add({label, timeText(piece.seconds), piece.seconds, "s"});
            const std::string each = timeText(piece.seconds / static_cast<double>(microBatches));
            return add(
                timeLine(label, groupedDigits(microBatches) + " micro-batches × " + each, piece.seconds));
        }
        const auto known = work_.workers.find(rank);
        if (known != work_.workers.end() && traitsOf(spec_).lockStep() && !clientsOf(spec_) &&
            piece.seconds < 1.01 * known->second.passSeconds)
            return addPasses(name, known->second, piece.seconds);
        const double samples = piece.seconds * piece.flopsPerSecond / (1e9 * gflopPerSample(run_.model()));
        const bool isOneClient = piece.ranks.size() == 1 || !clientsOf(spec_);
        addPasses(isOneClient ? name : "The last client", {samples, piece.seconds, 0, piece.flopsPerSecond},
                  piece.seconds);
    }

    /// The step waits for `seconds` of the worker's passes.
    void addPasses(const std::string& name, const StepWork::Worker& worker, double seconds) {
        const bool isWhole = isAbout(seconds, worker.passSeconds);
        const std::string takes =
            name + (isWhole ? "'s forward and backward passes take" : "'s passes hold up the step for");
        if (!(worker.flopsPerSecond > 0 && worker.samples > 0))
            return add({takes, timeText(seconds), seconds, "s"});
        const double flop = worker.passSeconds * worker.flopsPerSecond;
        const std::string product =
            amountText(worker.samples, "sample") + " × " + flopText(flop / worker.samples);
        const std::string exposed = flopText(seconds * worker.flopsPerSecond),
                          speed = " ÷ " + flopText(worker.flopsPerSecond) + "/s";
        add({name + "'s forward and backward passes need", product + " = " + flopText(flop), flop, "FLOP"},
            timeLine(takes, (isWhole ? product : exposed) + speed, seconds));
        add(timeLine(isWhole ? "At its speed, that takes"
                             : "Some of that overlaps other work. At its speed, the remainder takes",
                     exposed + speed, seconds));
    }

    void addWorker(int rank) {
        const StepWork::Worker& worker = work_.workers.at(rank);
        if (worker.passSeconds > 0)
            addPasses(asSubject(network_.nameOfWorker(rank)), worker, worker.passSeconds);
        if (worker.otherSeconds < kNotableFraction * step_) return;
        std::vector<std::string> others;
        if (!clientsOf(spec_) && serversOf(spec_) == 0) others.emplace_back("its optimiser step");
        if (chargesCompression(spec_)) others.emplace_back("its compression");
        if (stagesOf(spec_)) others.emplace_back("the fixed time of its passes");
        add({capitalised(joinedWithAnd(others)) + (others.size() > 1 ? " add" : " adds"),
             timeText(worker.otherSeconds), worker.otherSeconds, "s"});
    }

    void addBubble(const StepPiece& bubble) {
        constexpr double kSmallestTerm = 0.003;
        std::string terms = timeText(step_);
        for (const AccountEntry& entry : summedByKind(work_.account))
            if (entry.kind != StepResource::Bubble && entry.seconds > kSmallestTerm * step_)
                terms += " − " + timeText(entry.seconds);
        const std::string name = network_.nameOfWorker(bubble.ranks.front());
        add(timeLine(passesOneBatch() ? asSubject(name) + " waits while the other stages take their turn"
                                      : "In the bubble, " + name + " waits for the other stages",
                     terms, bubble.seconds));
    }

    /// From the link's whole traffic if the step waits for all of it, as it does if pulls follow pushes.
    void addBandwidth(const StepPiece& piece) {
        const NetworkLink link = piece.links.front();
        const LinkWork out = network_.loadOf({link, true}), in = network_.loadOf({link, false});
        if (in.bytes > 0 && out.bytes > 0 && isAbout(piece.seconds, out.seconds() + in.seconds()))
            return addLink(out, &in, piece.seconds);
        for (const LinkWork& load : {out, in})
            if (isAbout(piece.seconds, load.seconds())) return addLink(load, nullptr, piece.seconds);
        std::string terms;
        for (const auto& [seconds, messages, bytes, bytesPerSecond] : piece.directions) {
            if (seconds < 0.003 * piece.seconds) continue;
            const bool hadLinkAlone = isAbout(bytes / bytesPerSecond, seconds) && messages > 1.5;
            terms += terms.empty() ? "" : " + ";
            terms += hadLinkAlone ? amountText(messages, "message") + " × " + sizeText(bytes / messages)
                                  : sizeText(seconds * bytesPerSecond);
            terms += overBandwidth(bytesPerSecond);
        }
        const std::string name =
            piece.links.size() > 1 ? network_.nameOfLinksLike(link) : network_.nameOfLink(link);
        add(timeLine("The " + stepNoun() + " waits for these bytes on " + name, terms, piece.seconds));
    }

    /// With `back`, the other direction counts too.
    void addLink(const LinkWork& link, const LinkWork* back, double seconds) {
        const auto count = static_cast<double>(link.connections);
        const std::string name = asSubject(network_.nameOfLink(link.direction.link)),
                          bytes = sizeText(link.bytes), each = sizeText(link.bytes / count),
                          average = link.isEven() ? "" : ", on average";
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

        const auto over = [](const LinkWork& one) { return overBandwidth(one.bytesPerSecond); };
        const std::string twice = isSymmetric ? "2 × " : "";
        const std::string other = showsBoth ? " + " + sizeText(back->bytes) + over(*back) : "";
        const DerivationLine whole = timeLine(name + (back ? " needs for both directions" : " needs"),
                                              twice + product + over(link) + other, seconds);
        if (showsBoth || product == bytes) return add(whole);
        add(total, whole);
        add(timeLine(back ? "At its bandwidth, both directions take" : "At its bandwidth, that takes",
                     twice + bytes + over(link) + other, seconds));
    }

    void addRest(std::string label) {
        if (explained_ >= kExplained * step_) return;
        add({std::move(label), timeText(step_ - explained_), step_ - explained_, "s"});
    }

    /// The smaller pieces are shortened first.
    std::vector<DerivationLine> finish() {
        while (entries_.size() > kMaxDerivationLines) {
            std::size_t i = entries_.size();
            while (i > 0 && !entries_[i - 1].merged) --i;
            if (i == 0) break;
            // A chain of three lines loses its first one first.
            if (i > 1 && entries_[i - 2].merged) --i;
            entries_[i].line = *entries_[i - 1].merged;
            entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(i - 1));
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
    const double step_ = work_.step;
    const StepNetwork network_;
    std::vector<Entry> entries_;
    double explained_ = 0;
};

}  // namespace

std::vector<DerivationLine> deriveStep(const ResolvedRun& run, const Prediction& prediction,
                                       const StepWork& work, const DerivationSubject& subject) {
    StepDeriver deriver(run, prediction, work);
    return subject == DerivationSubject{} ? deriver.ofLargestPieces() : deriver.of(subject);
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
