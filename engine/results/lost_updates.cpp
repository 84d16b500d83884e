#include "engine/results/lost_updates.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

ClientFigures totalOf(const Report& report) {
    ClientFigures total;
    for (const ClientFigures& client : report.clients) {
        total.rounds += client.rounds;
        total.counted += client.counted;
    }
    return total;
}

/// What can keep a finite update from being aggregated in this run.
std::vector<std::string> causesOfLoss(const Report& report) {
    const RunSpec& spec = report.spec;
    const auto anyDevice = [&](double DeviceSpec::*chance) {
        return std::ranges::any_of(spec.cluster.devices,
                                   [&](const DeviceSpec& device) { return device.*chance > 0; });
    };
    std::vector<std::string> causes;
    if (const auto deadline = clientsOf(spec)->deadline)
        causes.push_back("the deadline of " + quantityText(*deadline, Quantity::Time));
    if (anyDevice(&DeviceSpec::dropout)) causes.emplace_back("dropouts");
    if (anyDevice(&DeviceSpec::broken)) causes.emplace_back("corrupt updates");
    if (!report.faults.empty()) causes.emplace_back("faults");
    if (rejectsUpdates(spec.defence)) causes.emplace_back("the defence");
    return causes;
}

bool isJudgedByUpdates(const Report& report) {
    return clientsOf(report.spec) && !report.clients.empty() && report.steps > 0 && !report.signs.phones;
}

}  // namespace

std::string clientName(const RunSpec& spec, const DataSchema& data, std::size_t client) {
    const bool isNamed = std::holds_alternative<ColumnSplit>(spec.split) && client < data.clients().size();
    const std::string name = isNamed ? data.clients()[client] : std::to_string(client);
    return name.find_first_not_of("0123456789") == std::string::npos ? "client " + name : name;
}

bool lostEveryUpdate(const Report& report) {
    return isJudgedByUpdates(report) && totalOf(report).counted == 0;
}

std::string lostUpdatesSentence(const Report& report) {
    const ClientFigures total = totalOf(report);
    if (!isJudgedByUpdates(report) || (total.rounds > 0 && 4 * total.counted >= total.rounds)) return {};
    if (total.rounds == 0) return "No client was available in any round, so the server received no update.";
    std::string text = "The server aggregated " +
                       (total.counted == 0 ? "none" : "only " + groupedDigits(total.counted)) + " of the " +
                       counted(total.rounds, "update") + " that it asked for";
    for (const char* lead = ", because of "; const std::string& cause : causesOfLoss(report))
        text += std::exchange(lead, " or ") + cause;
    return text + '.';
}

std::string rejectedClientsSentence(const Report& report) {
    constexpr std::size_t kMaxNamed = 3;
    const RunSpec& spec = report.spec;
    if (!isJudgedByUpdates(report)) return {};
    // A buffer leaves updates under way at the end, a battery may run out, and a machine may leave.
    const bool losesOthers = !causesOfLoss(report).empty() || traitsOf(spec).updateBuffer > 0 ||
                             !spec.cluster.devices.empty() || ranksAreProcesses(spec) ||
                             !report.liars.empty() || !std::holds_alternative<NoPrivacy>(spec.privacy);
    if (losesOthers || report.status != RunState::Finished || report.branch ||
        report.signs.resumedWithChanges)
        return {};
    std::vector<std::string> names;
    ClientFigures total;
    for (std::size_t client = 0; client < report.clients.size(); ++client) {
        const ClientFigures& figures = report.clients[client];
        if (figures.counted == figures.rounds) continue;
        names.push_back(clientName(spec, report.data, client));
        total.rounds += figures.rounds;
        total.counted += figures.counted;
    }
    if (names.empty()) return {};
    const std::string which = total.counted == 0 ? "every update"
                                                 : groupedDigits(total.rounds - total.counted) + " of the " +
                                                       counted(total.rounds, "update");
    return "The server rejected " + which + " from " + listOfNames(names, kMaxNamed) +
           ", whose local training ended in NaN or infinity.";
}

}  // namespace rondo
