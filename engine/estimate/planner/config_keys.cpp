#include "engine/estimate/planner/config_keys.h"

#include <cmath>
#include <utility>

#include "engine/base/json/read_json.h"
#include "engine/base/result.h"
#include "engine/base/typed_input.h"

namespace rondo {

ConfigKeys::ConfigKeys(const boost::json::object& config, std::string prefix)
    : config_(config), prefix_(std::move(prefix)) {}

const boost::json::value* ConfigKeys::given(std::string_view key) const {
    const boost::json::value* value = config_.if_contains(key);
    return value && !value->is_null() ? value : nullptr;
}

double ConfigKeys::number(std::string_view key, double otherwise) const {
    const boost::json::value* value = given(key);
    if (value && value->is_string())
        if (const TypedNumber typed = typedNumber(value->as_string(), true); typed.sure())
            return typed.value();
    return value && value->is_number() ? value->to_number<double>() : otherwise;
}

std::optional<std::int64_t> ConfigKeys::size(Names keys, std::int64_t max) const {
    for (const std::string_view key : keys) {
        if (!given(key)) continue;
        const double value = number(key);
        if (!(value >= 1 && value <= static_cast<double>(max)) || value != std::floor(value))
            refuse(key, shown(*given(key)) + ", expected a whole number from 1 to " + std::to_string(max));
        return static_cast<std::int64_t>(value);
    }
    return std::nullopt;
}

bool ConfigKeys::flag(std::string_view key, bool otherwise) const {
    const boost::json::value* value = given(key);
    if (value && !value->is_bool()) refuse(key, shown(*value) + ", expected true or false");
    return value ? value->as_bool() : otherwise;
}

void ConfigKeys::refuse(std::string_view key, std::string why) const {
    throw BadInput(Problem{prefix_ + std::string(key), std::move(why)});
}

}  // namespace rondo
