#pragma once

#include <QStringList>
#include <string_view>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

/// The pages behind the form's front page. All lists every setting, and is the only page for name and seed.
enum class Section { Strategy, Cluster, Data, Model, Optimiser, Compression, Faults, Privacy, All };
inline constexpr std::size_t kSectionCount = static_cast<std::size_t>(Section::All) + 1;

QString sectionTitle(Section section);
Section sectionOf(std::string_view path);
/// The position of a setting's top-level group in the form, for sorting rows.
std::size_t formOrderOf(std::string_view path);

/// What a section is set to, in wordings from the longest to the shortest: "SGD · 0.05 · batch 32", …, "SGD".
QStringList sectionSummary(Section section, const ResolvedRun& run, bool hideAttack);

}  // namespace rondo::ui
