#include "engine/outside/script/model_conversion.h"

#include <filesystem>

#include "engine/outside/script/python_choice.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

Result<RunSpec> convertModel(const ModelSource& source, const std::string& folder,
                             const std::stop_token& stop) {
    const std::string file = normalPath(source.file);
    std::vector<std::string> arguments{"--convert", file, source.expression, folder};
    for (const std::int64_t size : source.input.dims) arguments.push_back(std::to_string(size));
    try {
        const auto python =
            startPython({.script = file, .folder = std::filesystem::path(file).parent_path().string()},
                        arguments, {[](const std::string&, bool) {}, [&] { return stop.stop_requested(); }},
                        PythonProcess::Gpus::Hidden);
        if (const std::string why = python->exchange({}).back().text; !why.empty()) return Problem{"", why};
        RunSpec spec;
        Problems problems;
        readInto(spec, valueOrThrow(loadJson(folder + "/run.json")).as_object(), problems);
        if (!problems.empty()) return problems;
        return spec;
    } catch (const std::exception& error) {
        return Problem{"", error.what()};
    }
}

}  // namespace rondo
