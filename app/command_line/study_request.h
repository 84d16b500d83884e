#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "app/command_line/options.h"
#include "engine/studies/study.h"

namespace rondo::cli {

/// What `run` is to do for `--sweep`, or with the report of a study.
struct StudyRequest {
    enum class Use : std::uint8_t {
        New,       ///< no stored run is reused, since there is none, or since the settings have changed
        Repeats,   ///< the stored study is complete, and all its runs are made again
        Continues  ///< only the runs that it lacks are made
    };
    StudyPlan plan = {};
    Use use = Use::New;
    std::shared_ptr<const Study> stored =
        {};                 ///< the report or recording that gives the settings, if one does
    std::string file = {};  ///< to write; may be empty

    /// Throws BadInput.
    static StudyRequest of(const RunOptions& options);
};

/// Throws BadInput if the settings are a stored run that cannot be repeated.
bool isSweep(const RunOptions& options);

/// True if `--set` names this setting, or a group around it.
bool isSetAnew(const SettingsOptions& options, const std::string& setting);
/// Throws BadInput if an input of the stored runs has other contents now, unless it is set anew.
void requireStoredInputs(const Study& stored, std::span<const InputPrint> present,
                         const SettingsOptions& options);

}  // namespace rondo::cli
