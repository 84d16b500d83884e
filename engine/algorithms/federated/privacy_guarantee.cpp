#include "engine/algorithms/federated/privacy_guarantee.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "engine/algorithms/federated/client_faults.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/data/schema.h"
#include "engine/events/event.h"
#include "engine/spec/settings_in_use.h"

namespace rondo {

namespace {

struct PrivateSetting : SettingInUse {
    const RunSpec& spec;

    bool splitsByColumn() const { return std::holds_alternative<ColumnSplit>(spec.split); }
    bool hasDeadline() const { return clientsOf(spec)->deadline.has_value(); }
};

struct AccountingRule {
    std::string_view stem, names;  ///< each of the space-separated names completes the stem
    bool (*holds)(const PrivateSetting&) = [](const PrivateSetting&) { return true; };
    std::string_view otherwise = {};  ///< what the setting does if the accounting does not hold
};

constexpr std::string_view kDecidesRounds = "lets one client's data decide the number of rounds",
                           kDecidesSamples = "lets one client's rows decide the other clients' samples",
                           kCancelsRound =
                               "lets one client's data cancel a whole round of secure aggregation",
                           kTimesFault =
                               "lets other clients' data decide in which round a fault costs an update",
                           kNotAnalysed = "is not covered by the privacy accounting";

bool neverHolds(const PrivateSetting&) {
    return false;
}

/// One missing update can leave too few to unmask the sum, which removes all the others as well.
bool updatesAreUnmasked(const PrivateSetting& use) {
    return !usesSecureAggregation(use.spec.privacy);
}

/// Without local epochs, the rounds in an epoch depend on the number of samples.
bool epochLengthIsPublic(const PrivateSetting& use) {
    return use.number == 0 || traitsOf(use.spec).localEpochs > 0 || !isFromFiles(use.spec.data);
}

bool holdsOutPerClient(const PrivateSetting& use) {
    const auto* table = std::get_if<CsvData>(&use.spec.data);
    return !table || !use.splitsByColumn() || table->test.value_or(kDefaultTestFraction) < 1 ||
           !table->testPath.empty();
}

/// The settings of a private run, and the conditions under which the accounting holds for them.
std::vector<AccountingRule> accountingRules() {
    using Use = const PrivateSetting&;
    return {
        // These apply within one client, or to the noisy sum, or change only the time that a round takes.
        {"",
         "name origin task seed run_on workers worker_threads device batch batch_split accumulation "
         "evaluate_every"},
        {"data.kind=", "digits spirals moons idx sequences csv images npy cifar linear"},
        {"data.",
         "path test_path arms noise task length vocab_size label standardise missing header ignore numeric "
         "categorical client date_order read_as pixel_max side colour coarse keep_totals keep_values "
         "group_copies earlier_names earlier_reading hold_out group encoding ignore_files target features "
         "normalise mean std random_crop random_flip share_samples"},
        {"split.kind=", "iid same shards dirichlet labels writers column"},
        {"split.", "quantity_skew missing per_worker alpha column"},
        {"model.kind=", "logistic mlp cnn lenet least_squares small_cnn transformer resnet20 layers"},
        {"model.", "start_from frozen weights megabytes hidden norm layers width heads output_bias output"},
        {"distill.", "teacher temperature weight"},
        {"optimizer.kind=", "sgd adam nesterov"},
        {"optimizer.",
         "learning_rate momentum weight_decay beta1 beta2 epsilon warmup_steps schedule decay_steps "
         "milestones decay_factor final_fraction clip_norm"},
        {"algorithm.kind=", "federated large_batch"},
        {"algorithm.", "clients fraction local_epochs local_steps proximal_mu baselines"},
        {"algorithm.server.kind=", "average momentum adagrad adam yogi"},
        {"algorithm.server.", "learning_rate momentum beta1 beta2 tau"},
        {"compression.kind=", "none fp16 top_k dgc quantize sign power_sgd random_mask"},
        {"compression.", "density error_feedback clipping_norm bits levels rank"},
        {"attack.kind=", "none label_flip sign_flip scale noise backdoor"},
        {"attack.", "fraction factor deviations target_label"},
        {"defence.", "kind=none fraction"},
        {"privacy.",
         "kind=dp added_by clipping_norm noise_multiplier delta max_epsilon secure_aggregation secure_mode"},
        {"cluster.", "device_gflops memory_gb shaped paced medium_gbit_per_s clients_on_workers"},
        {"cluster.", "pass_overhead_ms compression_cost slow_motion"},
        {"cluster.gpu.", "kind tflops memory_gb_per_s nvlink_gb_per_s machine_gbit_per_s per_machine"},
        {"cluster.link.", "latency_us gbit_per_s second_gbit_per_s jitter_us sharing"},
        {"cluster.server_link.", "gbit_per_s latency_us down_gbit_per_s"},
        {"cluster.groups.", "size latency_us gbit_per_s"},
        {"cluster.", "server_site"},
        {"cluster.sites.", "name workers gbit_per_s down_gbit_per_s latency_us medium_gbit_per_s"},
        {"cluster.overrides.", "worker name speed latency_us gbit_per_s memory_gb down_gbit_per_s relayed"},
        {"cluster.devices.",
         "kind fraction gflops down_mbit_per_s up_mbit_per_s joules_per_gflop joules_per_mb available "
         "dropout "
         "broken"},
        {"cluster.times.",
         "forward_ms backward_input_ms backward_weight_ms update_ms message_ms samples stages"},
        {"cluster.times.layers.", "forward_ms backward_input_ms backward_weight_ms"},
        {"faults.", "kind worker peer at_step factor"},
        {"stop.", "steps rounds"},

        {"stop.", "seconds", neverHolds, kDecidesRounds},
        {"stop.", "epochs", epochLengthIsPublic, kDecidesRounds},
        {"stop.", "accuracy",
         [](Use use) { return use.spec.cluster.devices.empty() || hasRoundLimit(use.spec); },
         "without stop.rounds lets the last client's battery decide the number of rounds"},
        {"compression.", "warmup_epochs", epochLengthIsPublic,
         "lets one client's data decide how the other updates are compressed"},
        {"algorithm.", "deadline_seconds", updatesAreUnmasked, kCancelsRound},
        {"cluster.devices.", "battery_joules", updatesAreUnmasked, kCancelsRound},
        {"faults.", "at_second",
         [](Use use) { return !use.hasDeadline() && !losesClient(use.spec.faults[use.item]); }, kTimesFault},
        {"faults.", "for_seconds", [](Use use) { return !use.hasDeadline(); }, kTimesFault},
        {"data.", "train", [](Use use) { return !use.splitsByColumn() || use.number == 0; }, kDecidesSamples},
        {"data.", "client_folders", [](Use use) { return !use.splitsByColumn(); }, kDecidesSamples},
        {"data.", "test", holdsOutPerClient, kDecidesSamples},
        {"attack.", "poison_fraction", [](Use use) { return !use.splitsByColumn() || use.number == 1; },
         kDecidesSamples},
        {"attack.kind=", "alie", neverHolds, "computes the attackers' updates from the honest clients' data"},
        {"algorithm.", "late_updates", [](Use use) { return use.choice == "drop"; }, kNotAnalysed},
        {"algorithm.", "correction", [](Use use) { return use.choice == "none"; }, kNotAnalysed},
        {"algorithm.", "buffer", [](Use use) { return use.number == 0; }, kNotAnalysed},
        {"algorithm.", "site_rounds", [](Use use) { return use.number == 0; }, kNotAnalysed},
    };
}

const AccountingRule* accountingRuleFor(std::string_view setting) {
    static const auto bySetting = [] {
        std::map<std::string, AccountingRule, std::less<>> all;
        for (const AccountingRule& rule : accountingRules())
            for (std::string_view rest = rule.names; !rest.empty();) {
                const std::string_view name = rest.substr(0, rest.find(' '));
                all.emplace(std::string(rule.stem).append(name), rule);
                rest.remove_prefix(std::min(rest.size(), name.size() + 1));
            }
        return all;
    }();
    const auto found = bySetting.find(setting);
    return found == bySetting.end() ? nullptr : &found->second;
}

bool isPrivateRun(const RunSpec& spec) {
    return std::holds_alternative<DifferentialPrivacySpec>(spec.privacy) && traitsOf(spec).privacy;
}

}  // namespace

std::string whyNoiseIsUnrepeatable(const RunSpec& spec) {
    if (!isPrivateRun(spec) || !usesSecureNoise(spec)) return {};
    return "the secure noise of differential privacy cannot be drawn again. For experiments on data that "
           "needs no "
           "protection, set privacy.secure_mode to false";
}

bool isClassifiedForPrivacy(std::string_view setting) {
    return accountingRuleFor(setting) != nullptr;
}

std::string whyEpsilonIsVoid(const RunSpec& spec) {
    if (!isPrivateRun(spec)) return {};
    std::string reasons;
    std::vector<const AccountingRule*> named;  // a long list names only its first item
    for (const SettingInUse& setting : settingsInUse(spec)) {
        const AccountingRule* rule = accountingRuleFor(setting.name);
        if ((rule && rule->holds({setting, spec})) || std::ranges::count(named, rule) > 0) continue;
        named.push_back(rule);
        reasons.append(reasons.empty() ? "" : ", and ").append(setting.path + ' ');
        reasons += rule ? rule->otherwise : kNotAnalysed;
    }
    if (isUsersOwn(spec.data) && !usesSecureNoise(spec))
        reasons.append(reasons.empty() ? "" : ", and ")
            .append("privacy.secure_mode is off, so anyone who knows the seed can remove the noise");
    return reasons;
}

std::string whyEpsilonIsVoid(const RunSpec& spec, const DataSchema& data,
                             std::span<const FaultHappened> faults) {
    if (!isPrivateRun(spec)) return {};
    if (std::string reasons = whyEpsilonIsVoid(spec); !reasons.empty()) return reasons;
    if (data.poolsPrivateRows())
        return "the rows of all clients in split.column were shuffled together, which " +
               std::string(kDecidesSamples);
    const auto hasDuration = [](const FaultHappened& fault) { return std::isfinite(fault.seconds); };
    if (clientsOf(spec)->deadline && std::ranges::any_of(faults, hasDuration))
        return "algorithm.deadline_seconds with a temporary fault " + std::string(kTimesFault);
    return {};
}

}  // namespace rondo
