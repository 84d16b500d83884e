#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "engine/events/event.h"

namespace rondo {

/// "ring.py:17"; empty without a file.
inline std::string sourcePlace(const std::string& file, std::int32_t line) {
    return file.substr(file.rfind('/') + 1) + (line > 0 ? ':' + std::to_string(line) : "");
}

/// The label of a span or message of a script or trace; null if it has none.
inline const LabelDefined* labelOf(std::span<const LabelDefined> labels, std::int32_t bucket) {
    return bucket >= 0 && bucket < std::ssize(labels) ? &labels[static_cast<std::size_t>(bucket)] : nullptr;
}

/// "send · ring.py:17"
inline std::string labelText(const LabelDefined& label) {
    return label.name + (label.name.empty() || label.file.empty() ? "" : " · ") +
           sourcePlace(label.file, label.line);
}

}  // namespace rondo
