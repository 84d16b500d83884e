#include "engine/results/numbered_events.h"

#include <algorithm>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/results/report.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

EventNumbering::EventNumbering(const std::optional<RunEnded>& end) {
    const auto report = end ? readReport(end->report) : std::nullopt;
    // Where the ranks are simulated clients, a report's phases are still those of the workers.
    if (!report || report->phases.empty() || watchedRanks(report->spec) != report->spec.workers) return;
    const AlgorithmTraits traits = traitsOf(report->spec);
    if (traits.trains && !traits.outside)
        reportedWorkers_ = static_cast<int>(report->phases.size()) - traits.servers;
}

void EventNumbering::begin(const RunStarted& started) {
    const auto spec = parseRecordedSpec(started.spec);
    places_ = spec ? RankPlaces(started.workers, serversOf(*spec), clientsOf(*spec) != nullptr)
                   : RankPlaces(started.workers, 0);
    hostsClients_ = spec && clientsOf(*spec) && spec->runOn != RunOn::Virtual;
}

Rank EventNumbering::numberAt(Rank place) const {
    if (place.value < 0 || place.value > WorkerNumbers::kMaxNumber) return place;
    const WorkerNumbers& numbers = places_.numbers();
    const int firstServer = reportedWorkers_.value_or(numbers.numberOf(places_.workers()));
    if (places_.isServer(place.value)) return Rank{firstServer + place.value - places_.workers()};
    const int number = numbers.numberOf(places_.indexAt(place.value));
    return Rank{number < firstServer ? number : number + places_.servers()};
}

bool EventNumbering::translate(Event& event) {
    if (hostsClients_ && std::holds_alternative<FaultHappened>(event)) return false;
    std::visit(
        [this]<class Kind>(Kind& one) {
            if constexpr (std::is_same_v<Kind, RunStarted>) begin(one);
            if constexpr (std::is_same_v<Kind, WorkersPlaced>) places_.take(one);
            if constexpr (std::is_same_v<Kind, WorldChanged>) places_.take(one);
            if constexpr (RankPlaces::kHasRanks<Kind>) {
                one = places_.placed(std::move(one));
                places_.replaceRanks(one, [this](Rank place) { return numberAt(place); });
            }
        },
        event);
    return true;
}

}  // namespace rondo
