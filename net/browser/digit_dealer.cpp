#include "net/browser/digit_dealer.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/ports/remote_clients.h"

namespace rondo::net {

bool DigitDealer::deal(std::int64_t phone) {
    const Digits before = digitsOf(phone);
    release(phone);
    Digits best = before;
    for (std::int64_t turn = 0; turn < kDigits; ++turn) {
        Digits offer;
        for (std::int64_t i = 0; i < kClassesPerPhone; ++i)
            offer.push_back((nextFirst_ + turn * kClassesPerPhone + i) % kDigits);
        if (best.empty() || overlapOf(offer) < overlapOf(best)) best = std::move(offer);
    }
    const bool changed = best != before;
    if (changed) nextFirst_ = best.back() + 1;
    hold(phone, std::move(best));
    return changed;
}

bool DigitDealer::claim(std::int64_t phone, const Digits& digits) {
    const auto isDigit = [](std::int64_t digit) { return digit >= 0 && digit < kDigits; };
    if (std::ssize(digits) != kClassesPerPhone || !std::ranges::all_of(digits, isDigit)) return false;
    if (digits == digitsOf(phone)) return false;
    release(phone);
    hold(phone, digits);
    return true;
}

void DigitDealer::release(std::int64_t phone) {
    for (const std::int64_t digit : digitsOf(phone)) --holders_.at(static_cast<std::size_t>(digit));
    held_.erase(phone);
}

DigitDealer::Digits DigitDealer::digitsOf(std::int64_t phone) const {
    const auto found = held_.find(phone);
    return found == held_.end() ? Digits() : found->second;
}

void DigitDealer::hold(std::int64_t phone, Digits digits) {
    if (held_.size() >= kMaxPhones) release(held_.begin()->first);
    for (const std::int64_t digit : digits) ++holders_.at(static_cast<std::size_t>(digit));
    held_[phone] = std::move(digits);
}

std::int64_t DigitDealer::overlapOf(const Digits& digits) const {
    std::int64_t overlap = 0;
    for (const std::int64_t digit : digits) overlap += holders_.at(static_cast<std::size_t>(digit));
    return overlap;
}

}  // namespace rondo::net
