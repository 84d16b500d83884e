#pragma once

#include <QStringList>
#include <span>

#include "engine/spec/cluster_spec.h"

namespace rondo::ui {

/// "3 sites, uplinks of 5 Mbit/s to 20 Mbit/s", and shorter wordings of it. `sites` is not empty.
QStringList siteWordings(std::span<const SiteSpec> sites);

}  // namespace rondo::ui
