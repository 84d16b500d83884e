#include "ui/views/topology/federated_round.h"

#include <QStringList>
#include <algorithm>
#include <limits>

#include "ui/kit/number_text.h"
#include "ui/run/settings/option_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

UpdateFate fateOf(const ClientReturned& result) {
    switch (result.outcome) {
        case ClientReturned::Outcome::Counted:
            return UpdateFate::Aggregated;
        case ClientReturned::Outcome::Late:
            return UpdateFate::Late;
        case ClientReturned::Outcome::Dropped:
            return UpdateFate::DroppedOut;
        default:
            return UpdateFate::Rejected;
    }
}

FederatedRound FederatedRound::at(const RunStore& store, std::optional<double> seconds) {
    constexpr double kNever = std::numeric_limits<double>::infinity();
    const auto& results = store.all<ClientReturned>();
    // A client that was lost names the round that selected it, which may lie before the round that gave up on
    // it. Only the time tells these apart.
    const auto endOfRound = [&](int round, double end) {
        return std::partition_point(results.begin(), results.end(), [&](const ClientReturned& result) {
            return result.round + result.staleness <= round && secondsOf(result.stamp.at) <= end;
        });
    };
    const auto index = stepIndexAt(store.steps(), seconds.value_or(kNever));
    if (!index) {
        const int round = store.clients().round().number;
        return {round, {endOfRound(round - 1, kNever), results.end()}};
    }
    const StepPoint& step = store.steps()[*index];
    const auto first = endOfRound(step.step - 1, step.begin);
    return {step.step, {first, std::max(first, endOfRound(step.step, step.seconds))}};
}

int FederatedRound::count(UpdateFate fate) const {
    return static_cast<int>(std::count_if(results.begin(), results.end(),
                                          [fate](const auto& result) { return fateOf(result) == fate; }));
}

QString federatedMethodName(const RunSpec& spec) {
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    if (!federated) return tr("FedSGD");
    if (federated->buffer > 0) return tr("FedBuff");
    if (federated->correction == ClientCorrection::Scaffold) return tr("SCAFFOLD");
    if (federated->correction == ClientCorrection::Nova) return tr("FedNova");
    if (federated->proximalMu > 0) return tr("FedProx");
    static_assert(std::variant_size_v<ServerRuleSpec> == 5);
    const QStringList names{tr("FedAvg"), tr("FedAvgM"), tr("FedAdagrad"), tr("FedAdam"), tr("FedYogi")};
    return names[static_cast<qsizetype>(federated->server.index())];
}

QString aggregationName(const RunSpec& spec) {
    if (std::holds_alternative<NoDefence>(spec.defence))
        return usesSecureAggregation(spec.privacy) ? tr("Secure aggregation") : tr("Averaging");
    return optionLabel("defence.kind", std::visit([](const auto& rule) { return rule.kind; }, spec.defence));
}

QString attackName(const RunSpec& spec) {
    if (std::holds_alternative<NoAttack>(spec.attack)) return {};
    return optionLabel("attack.kind",
                       std::visit([](const auto& attack) { return attack.kind; }, spec.attack));
}

}  // namespace rondo::ui
