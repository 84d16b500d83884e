#include "engine/data/tables/table_classes.h"

#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

std::vector<std::string> numericClasses(std::vector<double> values, std::size_t ranges, bool areDates) {
    std::ranges::sort(values);
    std::vector<std::size_t> starts;  // the first value of each class
    for (std::size_t row = 0, next = 0; row < values.size() && starts.size() <= kMaxClasses; row = next) {
        while (next < values.size() && values[next] == values[row]) ++next;
        if (ranges > 0 && !starts.empty()) {
            // A bin is full once the middle of the next value lies beyond its fair share of the remaining
            // rows.
            const std::size_t first = starts.back(), binsLeft = ranges - starts.size() + 1;
            if (binsLeft == 1 || (2 * (row - first) + next - row) * binsLeft <= 2 * (values.size() - first))
                continue;
        }
        starts.push_back(row);
    }
    const auto nameOf = [&](double value) { return areDates ? dateText(value) : plainNumber(value + 0.0); };
    std::vector<std::string> names;
    for (std::size_t i = 0; i < starts.size(); ++i) {
        const double first = values[starts[i]];
        const double last = values[(i + 1 < starts.size() ? starts[i + 1] : values.size()) - 1];
        names.push_back(nameOf(first) + (last > first ? " to " + nameOf(last) : ""));
    }
    return names;
}

}  // namespace rondo
