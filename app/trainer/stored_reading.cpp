#include "app/trainer/stored_reading.h"

#include <utility>

#include "engine/settings/run_inputs.h"
#include "engine/stored/earlier_readings.h"

namespace rondo::cli {

namespace {

Problem changedDataProblem(const DataSpec& data) {
    std::string path, testPath;
    for (const InputFile& input : inputsOf(data))
        if (std::string& first = input.name == "data.path" ? path : testPath; first.empty())
            first = input.path;
    return {testPath.empty() ? path : path + " and " + testPath,
            "the data differs from that of the stored run. Restore it, or add --set data.path=" + path +
                " to start anew with the present data"};
}

}  // namespace

DataSource readingAsStored(DataSource source, DataSchema stored) {
    return [source = std::move(source), stored = std::move(stored)](const RunSpec& spec,
                                                                    const LoadWatch& watch) {
        const auto read = [&](const DataSpec& data) {
            RunSpec reading = spec;
            reading.data = data;
            return source(reading, watch);
        };
        std::shared_ptr<const Dataset> data;
        try {
            data = read(spec.data);  // other runs can share this reading
        } catch (const BadInput&) {
            data = nullptr;  // the stored decisions may avoid the problem
        }
        if (!data || data->schema.fingerprint != stored.fingerprint)
            data = readAsTrained(spec.data, stored, read);
        if (data->schema.fingerprint != stored.fingerprint) throw BadInput(changedDataProblem(spec.data));
        return data;
    };
}

}  // namespace rondo::cli
