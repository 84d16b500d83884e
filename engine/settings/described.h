#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/settings/form.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

// Reading, writing and the form for any struct that has `describe` (spec/spec_visitor.h). The
// released names of a run's settings (released_names.h) do not apply here.

/// Calls `describe` of one struct.
using Description = std::function<void(SpecVisitor&)>;

/// Adds a problem for every unknown key, wrong type and value outside its limits.
void readDescribed(const Description& describe, const boost::json::object& json, Problems& problems);
boost::json::object writeDescribed(const Description& describe);
/// Each row's path starts with `prefix`.
std::vector<FormRow> formRowsOf(const Description& describe, std::string prefix = {});
/// The numbers and list lengths that are outside their limits, in a struct that was not read from JSON.
Problems limitProblems(const Description& describe);

/// A visitor that also handles a setting whose value is any JSON, to be checked later.
class JsonValueVisitor : public SpecVisitor {
  public:
    virtual void anyJson(const Field&, boost::json::value&) = 0;
};
/// Other visitors skip the setting.
inline void describeJson(SpecVisitor& v, const Field& field, boost::json::value& value) {
    if (auto* visitor = dynamic_cast<JsonValueVisitor*>(&v)) visitor->anyJson(field, value);
}

/// Parses the bytes of a settings file in any common encoding. Problems name `file`.
Result<boost::json::value> parseSettingsFile(const std::string& file, std::string bytes);

}  // namespace rondo
