#pragma once

#include <QString>
#include <vector>

#include "ui/run/form/form_state.h"

namespace rondo::ui {

/// For each row, whether a search for `query` shows it. Every word must occur in the row's label, path, help,
/// options or standard terms, in British or American spelling. The headings above a match are shown too. If
/// nothing matches, the choices that would bring up such a setting are shown instead.
std::vector<bool> searchSettings(const std::vector<ShownRow>& rows, const QString& query);

}  // namespace rondo::ui
