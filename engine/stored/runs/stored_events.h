#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/events/recording.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Inserts WorkersPlaced into recordings of the releases that did not say who holds each rank. That is
/// inferred from the kills and from the names of the machines.
class PlacesRepair {
  public:
    /// Takes a recording's events in order. It holds back those at the start of a generation, which may yet
    /// name its machines, and returns them from a later call.
    std::vector<Event> take(std::vector<Event> events);
    /// The events that are still held back.
    std::vector<Event> finish();

  private:
    void follow(const Event& event);
    void inferNumbers(const WorldChanged& world);
    void identify(Rank rank, const std::string& machine);

    RunSpec spec_;
    bool isNeeded_ = false;
    int generations_ = 0;
    Nanoseconds since_{0};                          ///< the start of the latest generation
    std::vector<std::int32_t> numbers_;             ///< of its workers, by rank
    std::vector<Rank> killed_;                      ///< in it
    std::map<std::string, std::int32_t> machines_;  ///< their numbers
    int firstWorkers_ = 0;
    std::vector<Event> held_;  ///< begins with a WorldChanged
};

/// Like readEvents(), but with the events that an older recording lacks.
Result<RecordingEnd> readStoredEvents(const std::string& file, FunctionRef<bool(std::vector<Event>&)> take);

}  // namespace rondo
