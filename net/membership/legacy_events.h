#pragma once

#include <optional>
#include <vector>

#include "engine/events/event.h"

namespace rondo::net {

/// Appends what a viewer that has announced no version gets instead of `event`. Such a viewer may be the
/// first release of Rondo 0.1, which stops at an event type or a value that it does not know. So newer types
/// are left out, newer values are replaced by the nearest old one, and a run that uses a newer feature starts
/// with a warning.
void appendForLegacyViewer(const Event& event, std::vector<Event>& out);

/// Empty unless the event has settings with `sharing: auto` or slow motion, which a released viewer would
/// refuse as a whole. It then has the sharing in effect, and no factor.
std::optional<Event> withReleasedSettings(const Event& event);

}  // namespace rondo::net
