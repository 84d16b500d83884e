#pragma once

#include "ui/kit/value_slider.h"

namespace rondo::ui {

/// The bandwidth of a site's shared medium, in Gbit/s. Its last stop is kNoMedium (part.h).
ValueSlider::Scale mediumScale();
/// `algorithm.site_rounds`, whose first stop is "Off".
ValueSlider::Scale siteRoundsScale();

}  // namespace rondo::ui
