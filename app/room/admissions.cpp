#include "app/room/admissions.h"

#include <algorithm>
#include <array>

#include "engine/base/text.h"
#include "engine/comm/control/progress_rule.h"

namespace rondo::cli {

namespace {

/// A failure stops the others for 5 to 10 s, so these pauses leave them over 80% of any two minutes.
constexpr std::array kPauseSeconds{5, 40, 120, 300};
constexpr std::chrono::seconds kBriefPause{2};
constexpr std::chrono::minutes kForgivenAfter{10};

}  // namespace

std::chrono::seconds Admissions::Failures::pause() const {
    return std::chrono::seconds(kPauseSeconds.at(std::min<std::size_t>(count, kPauseSeconds.size()) - 1));
}

void Admissions::noteFailure(const std::string& name, std::string why, Nanoseconds now) {
    const int before = failuresOf(name, now);
    failures_[name] = {before + 1, now, std::move(why)};
}

void Admissions::noteFailedProof(const Candidate& candidate, Nanoseconds now) {
    if (left_.contains(candidate.member)) return;
    const auto before = failures_.find(candidate.name);
    failedProof_ = {candidate.member, now, before == failures_.end() ? Failures{} : before->second};
    noteFailure(candidate.name, "its link did not carry a test transfer", now);
}

/// The goodbye may arrive after the proof's own connection has closed.
void Admissions::noteGoodbye(net::MemberId member, const std::string& name, Nanoseconds now) {
    left_.insert(member);
    if (!failedProof_ || failedProof_->member != member || now - failedProof_->at > kBriefPause) return;
    failures_.erase(name);
    if (failedProof_->before.count > 0) failures_[name] = failedProof_->before;
    failedProof_.reset();
}

int Admissions::failuresOf(const std::string& name, Nanoseconds now) const {
    const auto found = failures_.find(name);
    return found == failures_.end() || now - found->second.latest > kForgivenAfter ? 0 : found->second.count;
}

std::string Admissions::whyWaiting(const std::string& name, Nanoseconds now) const {
    const auto found = failures_.find(name);
    if (found == failures_.end()) return {};
    const Failures& failures = found->second;
    const auto left = std::chrono::ceil<std::chrono::seconds>(failures.latest + failures.pause() - now);
    if (left.count() <= 0) return {};
    return kHeldBackDetail + std::to_string(left.count()) + " s, because " + failures.why +
           (failures.count > 1 ? " (" + counted(failures.count, "failure") + " so far)" : "");
}

void Admissions::add(Candidate candidate) {
    remove(candidate.member);
    left_.erase(candidate.member);
    candidates_.push_back(std::move(candidate));
}

void Admissions::remove(net::MemberId member) {
    std::erase_if(candidates_, [member](const Candidate& one) { return one.member == member; });
}

bool Admissions::holds(net::MemberId member) const {
    return std::ranges::count(candidates_, member, &Candidate::member) > 0;
}

std::optional<Admissions::Candidate> Admissions::next(Nanoseconds now, bool runIsWaiting) const {
    for (const Candidate& candidate : candidates_) {
        const auto found = failures_.find(candidate.name);
        if (found == failures_.end()) return candidate;
        if (now >= found->second.latest + (runIsWaiting ? kBriefPause : found->second.pause()))
            return candidate;
    }
    return std::nullopt;
}

}  // namespace rondo::cli
