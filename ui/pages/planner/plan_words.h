#pragma once

#include <QStringList>
#include <string>

#include "ui/pages/planner/planner_document.h"

namespace rondo::ui {

/// In the order of Recomputation.
QStringList recomputationNames();
/// Gives a text of the planner a capital letter and a full stop. A symbol such as t stays in lower case.
QString planSentence(const std::string& text);

/// "Llama 3 70B on 256 × H100 80 GB"
QString planSubject(const PlanRequest& request);
/// Says that the plans on the screen are outdated, and why.
QString outdatedPlansText(const Problems& problems);

}  // namespace rondo::ui
