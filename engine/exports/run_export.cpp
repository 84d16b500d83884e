#include "engine/exports/run_export.h"

#include "engine/base/json/read_json.h"
#include "engine/base/svg.h"

namespace rondo {

std::string nameOfRun(const RunStarted& started) {
    const JsonText spec = readJson(started.spec);
    if (spec && spec.value.is_object())
        if (const auto* name = spec.value.as_object().if_contains("name"); name && name->is_string())
            return svg::plain(name->as_string());
    return "Run";
}

}  // namespace rondo
