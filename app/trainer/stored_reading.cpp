#include "app/trainer/stored_reading.h"

#include <utility>

#include "engine/stored/earlier_readings.h"

namespace rondo::cli {

DataSource readingAsStored(DataSource source, DataSchema stored) {
    return [source = std::move(source), stored = std::move(stored)](const RunSpec& spec,
                                                                    const LoadWatch& watch) {
        return readAsTrained(spec.data, stored, [&](const DataSpec& data) {
            RunSpec reading = spec;
            reading.data = data;
            return source(reading, watch);
        });
    };
}

}  // namespace rondo::cli
