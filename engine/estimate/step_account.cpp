#include "engine/estimate/step_account.h"

#include <array>

namespace rondo {

std::string resourceNoun(StepResource kind) {
    constexpr std::array<const char*, namesOf(StepResource{}).size()> kNouns{"computation",
                                                                             "the optimiser step",
                                                                             "the fixed time of the passes",
                                                                             "encoding and decoding",
                                                                             "the server's update",
                                                                             "sending the bytes",
                                                                             "latency",
                                                                             "TCP's slow start",
                                                                             "TCP's limited window",
                                                                             "the pipeline bubble",
                                                                             "waiting"};
    return kNouns.at(static_cast<std::size_t>(kind));
}

double secondsIn(const StepAccount& account) {
    double sum = 0;
    for (const AccountEntry& entry : account) sum += entry.seconds;
    return sum;
}

double secondsIn(const StepAccount& account, StepResource kind) {
    double sum = 0;
    for (const AccountEntry& entry : account) sum += entry.kind == kind ? entry.seconds : 0;
    return sum;
}

StepAccount summedByKind(const StepAccount& account) {
    StepAccount sums;
    for (std::size_t index = 0; index < namesOf(StepResource{}).size(); ++index) {
        const auto kind = static_cast<StepResource>(index);
        if (const double seconds = secondsIn(account, kind); seconds > 0)
            sums.push_back({kind, resourceNoun(kind), seconds});
    }
    return sums;
}

}  // namespace rondo
