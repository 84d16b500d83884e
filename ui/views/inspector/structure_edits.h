#pragma once

#include "ui/run/settings/settings_document.h"
#include "ui/run/settings/site_edits.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

// Edits of the cluster's structure on the picture. Each is one undo step, and does nothing if the settings
// have no such structure.

bool hasGossipEdge(const RunSpec& spec, LinkId edge);
/// Adds or removes an edge. A named graph, such as a ring, becomes a list of edges first.
void setGossipEdge(SettingsDocument& document, LinkId edge, bool present);

// These two say so if the links' sharing becomes fair.
void moveMachines(SettingsDocument& document, const SiteMove& move);
void removeSite(SettingsDocument& document, int site);

/// Makes `firstLayer` the first layer after a stage boundary, and keeps the other boundaries where they are.
void moveStageBoundary(SettingsDocument& document, int boundary, int firstLayer);

}  // namespace rondo::ui
