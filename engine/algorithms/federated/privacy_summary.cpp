#include "engine/algorithms/federated/privacy_summary.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

std::string trustUnderNoise(const DifferentialPrivacySpec& noise, std::optional<double> serverEpsilon) {
    const std::string models = "The (ε, δ) guarantee holds against anyone who sees only the global models. ";
    if (serverEpsilon)
        return models +
               "The server sees only noisy sums, but it knows which clients it sampled. Against an "
               "honest-but-curious server, ε is " +
               (std::isfinite(*serverEpsilon) ? roundedNumber(*serverEpsilon) : "infinite") + ".";
    if (noise.secureAggregation)
        return models + "The server must be trusted, because it sees the exact sum before it adds the noise.";
    if (noise.at == NoiseAddedBy::Clients)
        return models +
               "The server must be trusted, because it sees each update with only that client's share of the "
               "noise.";
    return models + "The server must be trusted, because it sees each update before it adds the noise.";
}

std::string trustAfterChange(double epsilon) {
    if (!std::isfinite(epsilon))
        return "There is no (ε, δ) guarantee, because some rounds had no noise or reproducible noise, or "
               "used settings or faults "
               "that the accounting does not cover.";
    return "The privacy settings changed when the run was resumed, and ε composes the rounds of all "
           "settings. The "
           "(ε, δ) guarantee holds against anyone who sees only the global models. The server must be "
           "trusted.";
}

std::string notCoveredByEpsilon(bool secure) {
    const std::string always =
        "which clients took part, their sample counts, timings and traffic, compression errors, whether an "
        "update or a round failed, gradient inversion and the test set.";
    return "The guarantee does not cover the other information that Rondo shows and records: " +
           (secure ? always : "the training loss, label histograms, update norms and angles, " + always);
}

std::string epsilonWords(double epsilon) {
    return std::isfinite(epsilon) ? roundedNumber(epsilon, 3) : "infinite";
}

constexpr std::string_view kOneClientEach =
    " To make each machine one client, set algorithm.clients to the number of workers.";

std::string splitMachineText(std::int64_t clients) {
    return "ε protects one client, but a machine splits its own data among up to " +
           counted(clients, "client") + ".";
}

std::string machineTrust(const MachinePrivacy& machine) {
    if (machine.clients == 1)
        return "Each machine with its own data is one client, so ε also holds for all of that data.";
    return splitMachineText(machine.clients) + " For all data of that machine, ε is " +
           epsilonWords(machine.epsilon) + "." + std::string(kOneClientEach);
}

}  // namespace

std::string machinePrivacyWarning(const RunSpec& spec, std::int64_t clients, std::int64_t rounds,
                                  const PrivacyHistory& earlier) {
    const auto accountant = clients > 1 ? machineAccountantOf(spec, clients, earlier) : std::nullopt;
    if (!accountant || !whyEpsilonIsVoid(spec).empty()) return {};
    const std::string spent = rounds == 0 ? " The report gives the larger ε for all data of that machine."
                                          : " For all data of that machine, ε will be " +
                                                epsilonWords(accountant->after(rounds)) + " after " +
                                                counted(rounds, "round") + ".";
    return splitMachineText(clients) + spent + std::string(kOneClientEach);
}

std::string privacyOfThisMachine(const RunSpec& spec, Rank rank, std::int64_t rounds) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!noise || !traitsOf(spec).hasClients()) return {};
    if (const std::string flaw = whyEpsilonIsVoid(spec); !flaw.empty())
        return std::string(kNoGuarantee) + ", because " + flaw + ".";
    if (noise->secure == false)
        return "This run has no privacy guarantee for this machine's data, because privacy.secure_mode is "
               "off: anyone who knows the seed can remove the noise.";
    const std::int64_t clients = std::ssize(clientsAt(rank, spec)),
                       length = std::max<std::int64_t>(rounds, 1);
    if (clients == 0) return {};
    const std::string spent = epsilonWords(machineAccountantOf(spec, clients)->after(length)) + " after " +
                              counted(length, "round") +
                              (rounds == 0 ? ", and grows with each further one" : "");
    const std::string trust =
        " It holds against anyone who sees only the global models, but not against the host.";
    if (clients == 1) return "This machine's data is one client, whose ε is " + spent + "." + trust;
    return "The run's ε protects one client, but this machine's data is split among " +
           counted(clients, "client") + ". For all of it, ε is " + spent + "." + trust +
           " The host can make each machine one client by setting algorithm.clients to the number of "
           "workers.";
}

std::string publicRowsText(const RunSpec& spec) {
    const auto* table = std::get_if<CsvData>(&spec.data);
    if (table && !table->testPath.empty() && table->testPath == table->path)
        return "ε covers no row, because data.test_path is the training file, and test rows are treated as "
               "public. Set data.test_path to another, public table.";
    const double test = givenTestOf(spec.data).value_or(kDefaultTestFraction);
    if (table && table->testPath.empty())
        return "ε does not cover the rows that are held out for testing (" +
               (test < 1 ? roundedNumber(100 * test) + "%" : plainNumber(test)) +
               " of the file's rows). They are treated as public, and their categories and statistics are "
               "stored with the model. Set data.test_path to a public table to protect all rows.";
    if (table || !isFromFiles(spec.data)) return {};
    return "ε does not cover the test samples, including any that are held out from your files. They are "
           "treated as public.";
}

std::string describeRandomness(bool secure) {
    return secure
               ? "Secure mode is on: the noise and the client sampling come from OpenSSL and cannot be "
                 "reproduced. The training loss, sample throughput and update norms are withheld."
               : "The noise is reproducible and for teaching only: anyone who knows the seed can remove it. "
                 "Set privacy.secure_mode to true for real data.";
}

std::optional<PrivacySummary> summarisePrivacy(const RunSpec& spec, std::int64_t rounds,
                                               std::int64_t secureRounds, std::optional<double> epsilon,
                                               std::optional<MachinePrivacy> machine) {
    if (!traitsOf(spec).privacy || std::holds_alternative<NoPrivacy>(spec.privacy)) return std::nullopt;
    PrivacySummary summary;
    summary.secureAggregation = usesSecureAggregation(spec.privacy);
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!noise) {
        summary.trust = "Secure aggregation hides individual updates from an honest-but-curious server.";
        summary.notCovered =
            "It does not protect the exact sum, the model, or each client's sample count and training loss.";
        return summary;
    }
    summary.differentialPrivacy = true;
    summary.secure = secureRounds > 0 ? secureRounds >= rounds : usesSecureNoise(spec);
    summary.delta = noise->delta.value_or(kUsualDelta);
    const double implied = accountantOf(spec)->after(rounds);
    const auto server = serverAccountantOf(spec);
    const bool changed = epsilon && *epsilon != implied && !(std::abs(*epsilon - implied) < 1e-9 * *epsilon);
    const std::string flaw = whyEpsilonIsVoid(spec);
    if (server && !changed && flaw.empty()) summary.serverEpsilon = server->after(rounds);
    summary.trust = changed ? trustAfterChange(*epsilon) : trustUnderNoise(*noise, summary.serverEpsilon);
    const bool holds = flaw.empty() && (!changed || std::isfinite(*epsilon));
    summary.machine = machine;
    if (machine && !holds) summary.machine->epsilon = kUnboundedEpsilon;
    if (machine && holds) summary.trust += ' ' + machineTrust(*machine);
    if (const std::string rows = publicRowsText(spec); !rows.empty() && holds) summary.trust += ' ' + rows;
    if (!flaw.empty()) summary.trust = "There is no (ε, δ) guarantee, because " + flaw + ".";
    summary.randomness = describeRandomness(summary.secure);
    if (!summary.secure && secureRounds > 0)
        summary.randomness =
            "Only " + std::to_string(secureRounds) + " of " + counted(rounds, "round") +
            " used secure mode. The noise of the other rounds is reproducible and for teaching only.";
    summary.notCovered = notCoveredByEpsilon(summary.secure);
    return summary;
}

std::string PrivacySummary::text() const {
    return trust + "\n" + (randomness.empty() ? "" : randomness + "\n") + notCovered + "\n";
}

boost::json::object toJson(const PrivacySummary& summary) {
    boost::json::object json{{"differential_privacy", summary.differentialPrivacy},
                             {"secure_aggregation", summary.secureAggregation},
                             {"trust", summary.trust},
                             {"not_covered", summary.notCovered}};
    if (!summary.differentialPrivacy) return json;
    json["secure"] = summary.secure;
    json["randomness"] = summary.randomness;
    json["delta"] = *summary.delta;
    const auto finiteOrNull = [](double epsilon) {
        return std::isfinite(epsilon) ? boost::json::value(epsilon) : boost::json::value();
    };
    if (summary.serverEpsilon) json["server_epsilon"] = finiteOrNull(*summary.serverEpsilon);
    if (summary.machine) {
        json["machine_clients"] = summary.machine->clients;
        json["machine_epsilon"] = finiteOrNull(summary.machine->epsilon);
    }
    return json;
}

}  // namespace rondo
