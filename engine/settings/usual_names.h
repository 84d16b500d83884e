#pragma once

#include <boost/json/object.hpp>
#include <span>
#include <string>
#include <string_view>

namespace rondo {

// Papers and PyTorch have names for many of Rondo's settings. A name with an exact meaning is accepted. Any
// other is refused with the settings to write. Unlike released names, these are never written.
//
// A `stem` is the standard path that precedes a name: "optimizer." for a key, "optimizer.kind=" for a value.

struct AcceptedName {
    std::string_view stem, name;
    std::string_view value;  ///< the standard one
    /// Other members of the same object that define the method, as JSON. Members that are given take
    /// priority.
    std::string_view implied = "{}";
    /// Like `implied`, but only defaults: a change of kind keeps the values that were there before.
    std::string_view defaults = "{}";
    /// The implied member with the method's own parameters. A change of kind keeps it if it has the method
    /// turned on already.
    std::string_view tunable = {};

    /// `given`, with the implied and default members that it lacks.
    boost::json::object completed(boost::json::object given) const;
    /// True if a change to this kind drops the value that this member has had.
    bool replaces(std::string_view key, const boost::json::value& given) const;
};
std::span<const AcceptedName> acceptedNames();
/// Null if there is none. Names match as people type them, also after a module such as "torch.optim.".
const AcceptedName* findAcceptedName(std::string_view stem, std::string_view name);

struct SuggestedName {
    std::string_view stem, name;
    std::string_view settings;     ///< assignments for --set, separated by spaces; for a key, a path
    std::string_view remark = {};  ///< continues the sentence that lists them
};
std::span<const SuggestedName> suggestedNames();
/// The end of an error message, such as "; for DiLoCo, set …". Empty if the name is not a usual one.
std::string suggestionFor(std::string_view stem, std::string_view name);

}  // namespace rondo
