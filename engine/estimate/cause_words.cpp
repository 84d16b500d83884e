#include "engine/estimate/cause_words.h"

#include <algorithm>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

using CauseWhat = CausePart::What;

/// Words as within a sentence.
struct CausePhrase {
    std::string text;
    bool beginsWithName = false;  ///< of a machine or client, which keeps its spelling

    CausePhrase operator+(const std::string& more) const { return {text + more, beginsWithName}; }
    std::string asSentence() const { return beginsWithName ? text : capitalised(text); }
};

/// More than three links of sites become one part for the uplinks and one for the media. Its value is 0
/// unless they have the same bandwidth, and its site is the last of them.
std::vector<CausePart> withSitesMerged(std::span<const CausePart> all) {
    constexpr std::ptrdiff_t kMaxNamed = 3;
    const bool merges =
        std::ranges::count_if(all, [](const CausePart& one) { return one.site.has_value(); }) > kMaxNamed;
    std::vector<CausePart> parts;
    for (const CausePart& part : all) {
        const auto same = std::ranges::find_if(
            parts, [&](const CausePart& one) { return one.site && one.what == part.what; });
        if (!merges || !part.site || same == parts.end()) {
            parts.push_back(part);
            continue;
        }
        ++same->count;
        same->site = std::max(same->site, part.site);
        if (same->value != part.value) same->value = 0;
    }
    return parts;
}

class CauseWords {
  public:
    CauseWords(std::span<const CausePart> parts, const RunSpec& spec, const RealMachines& real)
        : parts_(parts), spec_(spec), real_(real) {}

    std::string sentence() const {
        return (parts_.size() == 1 ? single(parts_.front()) : joint()).asSentence() + notesOnLinks();
    }

  private:
    bool isReal() const { return !real_.names.empty(); }
    bool workersAreStages() const { return mesh_.pipeline > 1 && mesh_.pipeline == spec_.workers; }

    CausePhrase worker(std::int32_t rank) const {
        const auto index = static_cast<std::size_t>(rank);
        if (isReal()) return {real_.names.at(index), true};
        if (index < given_.size() && !given_[index].empty()) return {given_[index], true};
        if (workersAreStages()) return {"stage " + std::to_string(rank)};
        return {"worker " + std::to_string(real_.numbers.empty() ? rank : real_.numbers.at(index))};
    }
    CausePhrase stage(std::int32_t rank) const {
        const CausePhrase name{"stage " + std::to_string(placeOf(mesh_, Rank{rank}).stage)};
        if (worker(rank).beginsWithName) return name + " (" + worker(rank).text + ")";
        return workersAreStages() ? name : name + " (worker " + std::to_string(rank) + ")";
    }
    LinkNotes notesOf(std::int32_t rank) const {
        return rank < std::ssize(real_.links) ? real_.links[static_cast<std::size_t>(rank)] : LinkNotes{};
    }

    CausePhrase slowLink(const CausePart& part) const {
        const std::string rate = formatBandwidth(part.value);
        const LinkNotes notes = notesOf(*part.rank);
        if (isLinkOfPair(part, real_))
            return {"the " + rate + " connection between " + worker(*part.rank).text + " and " +
                    notes.onlyPeer};
        return worker(*part.rank) + "'s " + rate + (notes.peerIsFastHost ? " link to the host" : " link");
    }
    bool hasSeveralServerLinks() const { return !isReal() && servers_ > 1; }
    CausePhrase serverLink(double gbitPerS) const {
        if (isReal()) return {"the host's " + formatBandwidth(gbitPerS * servers_) + " link"};
        if (hasSeveralServerLinks()) return {"the servers' " + formatBandwidth(gbitPerS) + " links"};
        return {"the server's " + formatBandwidth(gbitPerS) + " link"};
    }
    std::string namesOf(std::span<const std::int64_t> ranks) const {
        constexpr std::size_t kMaxNamed = 4;
        if (ranks.size() > kMaxNamed) return counted(ranks.size(), isReal() ? "machine" : "worker");
        std::vector<std::string> names;
        for (const std::int64_t rank : ranks) names.push_back(worker(static_cast<std::int32_t>(rank)).text);
        return joinedWithAnd(names);
    }
    static CausePhrase uplink(double gbitPerS) {
        return {"the " + formatBandwidth(gbitPerS) + " links between the racks"};
    }
    bool isUncertain(const CausePart& part) const {
        return real_.certainSites && part.site && *part.site >= *real_.certainSites;
    }
    CausePhrase linkOfSite(const CausePart& part) const {
        const bool isUplink = part.what == CauseWhat::Uplink;
        const std::string rate = part.value > 0 ? "the " + formatBandwidth(part.value) : "the";
        if (part.count > 1)
            return {rate + (isUplink ? " uplinks of " : " shared media of ") + counted(part.count, "site")};
        const SiteSpec& site = spec_.cluster.sites.at(static_cast<std::size_t>(part.site.value_or(kNone)));
        if (isUncertain(part)) return {"the slow traffic of " + namesOf(site.workers)};
        if (real_.certainSites) return {rate + " uplink to the switch of " + namesOf(site.workers)};
        return {rate + (isUplink ? " uplink of " : " shared medium of ") + site.name};
    }
    /// "3 slow links", or "3 more slow links" after a single one.
    CausePhrase several(const CausePart& part, const char* noun) const {
        const bool isRest = std::ranges::count(parts_, part.what, &CausePart::what) > 1;
        return {groupedDigits(part.count) + (isRest ? " more " : " ") + noun};
    }

    /// As one of several causes.
    CausePhrase subject(const CausePart& part) const {
        if (part.site) return linkOfSite(part);
        switch (part.what) {
            case CauseWhat::Straggler:
                if (part.count > 1) return several(part, "stragglers");
                return {"the straggler " + worker(*part.rank).text};
            case CauseWhat::SlowLink:
                return part.count > 1 ? several(part, "slow links") : slowLink(part);
            case CauseWhat::DistantLink:
                if (part.count > 1) return several(part, "links with high latency");
                return worker(*part.rank) + "'s latency of " + formatLatency(part.value);
            case CauseWhat::Fault:
                if (part.count > 1) return several(part, "faults");
                return {"the fault of " + (clientsOf(spec_) ? "client " + std::to_string(*part.rank)
                                                            : worker(*part.rank).text)};
            case CauseWhat::Medium:
                return {"the shared medium of " + formatBandwidth(part.value)};
            case CauseWhat::Uplink:
                return uplink(part.value);
            case CauseWhat::AllLinks:
                return {"the other links, of " + formatBandwidth(part.value) + ","};
            default:
                return serverLink(part.value);
        }
    }

    CausePhrase joint() const {
        const bool onlyStragglers =
            std::ranges::count(parts_, CauseWhat::Straggler, &CausePart::what) == std::ssize(parts_);
        const auto nameOfPart = [&](const CausePart& part) {
            if (!onlyStragglers) return subject(part);
            return part.count > 1 ? several(part, "workers") : worker(*part.rank);
        };
        std::vector<std::string> names;
        names.reserve(parts_.size());
        for (const CausePart& part : parts_) names.push_back(nameOfPart(part).text);
        const CausePhrase all{joinedWithAnd(names), nameOfPart(parts_.front()).beginsWithName};
        if (!onlyStragglers)
            return all + (clientsOf(spec_) ? " limit the round together" : " limit the step together");
        return all + " are stragglers that compute up to " +
               roundedNumber(std::ranges::max(parts_, {}, &CausePart::value).value, 2) +
               "× slower than the others";
    }

    CausePhrase single(const CausePart& part) const {
        using enum CausePart::What;
        const std::string largest = " the largest overhead";
        if (part.site) return linkOfSite(part) + (part.count > 1 ? " are" : " is") + largest;
        const std::string serverIs = hasSeveralServerLinks() ? " are" : " is";
        const std::string workers =
            groupedDigits(spec_.workers) + (spec_.workers == 1 ? " worker" : " workers");
        const bool takesTurns = stagesOf(spec_) && stagesOf(spec_)->microBatches == 1 &&
                                meshOf(spec_).pipeline == spec_.workers,
                   isPair = takesTurns && spec_.workers == 2;
        switch (part.what) {
            case Straggler:
                // With one micro-batch the stages take turns, so none can lag behind.
                return worker(*part.rank) + (takesTurns ? "" : " is a straggler that") + " computes " +
                       roundedNumber(part.value, 2) + "× slower than the other" + (isPair ? " stage" : "s");
            case LargerShard:
                return worker(*part.rank) + " is a straggler that has more samples than the others";
            case UnevenSplit:
                return worker(*part.rank) +
                       " computes longer than the others, although the batch is split by speed";
            case Stage:
                return stage(*part.rank) + " is the bottleneck, with " + roundedNumber(part.value, 2) +
                       (isReal() ? "× the average compute time" : "× the average work");
            case CoreWait:
                return worker(*part.rank) + " is a straggler that waits for a CPU core for " +
                       formatPercent(part.value) + " of the time";
            case Standstill:
                return worker(*part.rank) + " is a straggler that stands still for " +
                       formatPercent(part.value) + " of the time";
            case SlowLink:
                return slowLink(part) + " is the bottleneck";
            case LossyLink:
                return worker(*part.rank) + "'s link is the bottleneck";
            case DistantLink:
                return worker(*part.rank) + "'s link is the bottleneck, with a latency of " +
                       formatLatency(part.value) + (isReal() ? " each way" : "");
            case ServerLink:
                return serverLink(part.value) + serverIs + largest + ", shared by " + workers;
            case SaturatedServerLink:
                return serverLink(part.value) + serverIs + " saturated by " + workers;
            case Medium:
                return {"all machines compete for a shared medium of " + formatBandwidth(part.value) +
                        ", as in Wi-Fi" +
                        (isReal() ? "; other people's traffic on wired links would look the same" : "")};
            case Uplink:
                return uplink(part.value) + " are" + largest;
            case AllLinks:
                if (real_.linksAreLowerBounds) return {"the transfers are" + largest};
                return {"the " + formatBandwidth(part.value) + " links are" + largest};
            case Hub:
                return {"all traffic passes through " + worker(*part.rank).text + ", so its link is" +
                        largest};
            case Relay:
                return (part.rank ? worker(*part.rank) + " reaches its"
                                  : CausePhrase{groupedDigits(part.count) + " machines reach their"}) +
                       " peers only through the host's relay";
            case Latency:
                return {"network latency is" + largest + ", not bandwidth"};
            case ServerUpdate:
                return {"the server's optimiser step is" + largest};
            case Compression:
                return {"encoding and decoding the gradients is" + largest};
            case PassOverhead:
                return {"the fixed time of each pass is" + largest};
            case Fault:
                return subject(part) + " is the bottleneck";
            case Bubble:
                break;
        }
        return {"the pipeline bubble is" + largest};
    }

    /// The part that names this machine's link; null if none does.
    const CausePart* partWithLinkOf(std::int32_t rank) const {
        const auto found = std::ranges::find_if(parts_, [rank](const CausePart& part) {
            using enum CausePart::What;
            const bool isLink = part.what == SlowLink || part.what == LossyLink || part.what == DistantLink ||
                                part.what == ServerLink || part.what == SaturatedServerLink;
            return isLink && part.rank == rank && part.count == 1;
        });
        return found == parts_.end() ? nullptr : &*found;
    }

    /// Clauses such as "; it has been this slow since step 4".
    std::string notesOnLinks() const {
        constexpr int kMaxClauses = 2;
        std::string text;
        if (std::ranges::any_of(parts_, [this](const CausePart& part) { return isUncertain(part); }))
            text =
                "; the measurements cannot tell whether these machines share a slow uplink, or each has a "
                "slow link";
        for (int rank = 0, clauses = 0; rank < std::ssize(real_.links) && clauses < kMaxClauses; ++rank) {
            const LinkNotes notes = notesOf(rank);
            const CausePart* named = partWithLinkOf(rank);
            const bool isLossy = notes.packetLoss > 0;
            if (!isLossy && (!named || notes.slowSince.empty())) continue;
            std::string link = (rank < spec_.workers ? worker(rank).text : "the host") + "'s link";
            if (named && !isLossy && isLinkOfPair(*named, real_)) link = "the one to " + worker(rank).text;
            if (named && parts_.size() == 1 && clauses == 0) link = "it";
            text += "; " + link +
                    (isLossy ? " has " + formatPercent(notes.packetLoss) + " packet loss"
                             : " has been this slow since " + notes.slowSince);
            ++clauses;
        }
        return text;
    }

    const std::span<const CausePart> parts_;
    const RunSpec& spec_;
    const RealMachines& real_;
    const MeshShape mesh_ = meshOf(spec_);
    const int servers_ = serversOf(spec_);
    const std::vector<std::string> given_ = machineNamesOf(spec_);
};

}  // namespace

std::string describeCause(std::span<const CausePart> parts, const RunSpec& spec, const RealMachines& real) {
    return parts.empty() ? std::string() : CauseWords(withSitesMerged(parts), spec, real).sentence();
}

bool isLinkOfPair(const CausePart& part, const RealMachines& real) {
    if (part.what != CauseWhat::SlowLink || part.count > 1 || !part.rank ||
        *part.rank >= std::ssize(real.links))
        return false;
    const LinkNotes& notes = real.links[static_cast<std::size_t>(*part.rank)];
    return !notes.onlyPeer.empty() && !notes.peerIsFastHost;
}

}  // namespace rondo
