#pragma once

#include <cstdint>
#include <string>

#include "engine/base/names.h"
#include "engine/studies/study_grid.h"

namespace rondo {

/// Curve: a line for each evaluation of each run. Bands: their mean and standard deviation over the seeds.
/// Summary: the same for the final results.
enum class StudyTable : std::uint8_t { Curve, Bands, Summary };
constexpr auto namesOf(StudyTable /*table*/) {
    return nameList("curve", "bands", "summary");
}
/// A table for spreadsheets (RFC 4180). Missing values are empty cells.
std::string studyCsv(const Study& study, StudyTable table);

/// The score by round or step, with a band of one standard deviation. The values of the first key are curves,
/// and each combination of the others has a plot. Throws BadInput if there are no scores, or too many curves.
std::string studySvg(const Study& study);

/// A table with booktabs' rules, and a caption.
std::string studyLatex(const StudyGrid& grid);
std::string studyMarkdown(const StudyGrid& grid);

}  // namespace rondo
