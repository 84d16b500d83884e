#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <string_view>

#include "engine/base/result.h"
#include "engine/model/resolved_run.h"
#include "engine/settings/validate.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Reads and validates (validate.h) settings. All problems are reported at once, each with its path, the
/// value found and what is allowed: `algorithm.bucket_mb: -1, expected more than 0`. Names, choices and
/// numbers are read as people type them (base/typed_input.h): "All-Reduce", "0,05". Released names are
/// accepted too, and a problem spells its path as the settings do. JSON nested deeper than kMostJsonDepth
/// (base/json/read_json.h) is refused.
Result<RunSpec> parseRunSpec(std::string_view text);
Result<RunSpec> runSpecFrom(const boost::json::value& json);
/// Like runSpecFrom(), for stored settings (stored/stored_settings.h) that are to run again.
Result<RunSpec> runnableStoredSpec(const boost::json::value& json);
Result<ResolvedRun> resolvedRunFrom(const boost::json::value& json);
/// Reads the settings in a recording or a checkpoint. Their data files may have been edited since, so files
/// that no longer fit the settings are treated as missing.
Result<RunSpec> storedSpecFrom(const boost::json::value& json);
Result<RunSpec> parseStoredSpec(std::string_view text);
/// resolveRun() for such settings.
ResolvedRun resolveStoredRun(RunSpec spec);
/// Reads the settings that a host has sent, and validates them for the `shape` of the host's samples. It
/// opens no file, because their paths mean something else on this machine, or nothing.
Result<RunSpec> parseSpecOfHost(std::string_view text, const SampleShape& shape);

/// Fills `spec` from `json`, the object with all settings. Adds a problem for every unknown key, wrong type
/// and value outside of its limits; settings with a problem keep their default. Rules between settings are
/// not checked.
void readInto(RunSpec& spec, const boost::json::object& json, Problems& problems);
void readInto(FaultSpec& fault, const boost::json::object& json, Problems& problems);
/// The same for what toStoredJson() has written, in any version.
void readStored(RunSpec& spec, const boost::json::object& stored, Problems& problems);

/// Every setting, including defaults, in the order of `describe`; without those that are `unset`. For
/// documents that people read and edit.
boost::json::value toStandardJson(const RunSpec& spec);
/// The same with released names (stored/released_names.h), for what is reported or sent.
boost::json::value toJson(const RunSpec& spec);
/// The same with this program's version, for the settings of a run in a recording, checkpoint or comparison.
boost::json::value toStoredJson(const RunSpec& spec);
boost::json::value toJson(const FaultSpec& fault);
/// The same as indented text.
std::string toText(const RunSpec& spec);

/// Reads a file's JSON without checking the settings. Relative paths in it start at the file's folder
/// (base/user_path.h). Problems name the file.
Result<boost::json::value> loadJson(const std::string& file);
/// Reads and validates a file; `where` of a problem starts with the file's name.
Result<RunSpec> loadRunSpec(const std::string& file);

// The same settings with other paths: resolved from a file in `folder`, or as they should be written in a
// file there.
boost::json::value withPathsFrom(boost::json::value settings, const std::string& folder);
boost::json::value withPathsFor(boost::json::value settings, const std::string& folder);

/// Changes one setting, as --set does. `assignment` is `path=value`: a path with dots (`data.train`,
/// `cluster.overrides.0.speed`), and a value in JSON or else a plain word. Missing objects on the path are
/// added; an index in a list must exist or be the next one. Nothing is validated, so that several changes can
/// be made first. Changing a `kind` keeps the settings that both kinds have (setKind); an item of a list,
/// such as a fault, keeps all its settings, since they are the same for every kind.
Result<boost::json::value> withAssignment(boost::json::value settings, std::string_view assignment);
Result<boost::json::value> withValue(boost::json::value settings, std::string_view path,
                                     boost::json::value value);

/// Gives the object at `path` ("optimizer", "algorithm.server") another kind. It keeps the settings that both
/// kinds have, which are those that engine/spec describes in the same words. A key with another
/// description has another meaning (Adam's learning rate; labels instead of shards of a client) and is
/// removed, as are settings that the new kind can't run with. `settings` need not be valid.
void setKind(boost::json::value& settings, std::string_view path, std::string_view kind);

/// A value as indented JSON. Numbers are as short as possible without loss.
std::string prettyPrint(const boost::json::value& value);

}  // namespace rondo
