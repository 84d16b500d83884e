#include "engine/data/class_coverage.h"

#include <algorithm>

namespace rondo {

void checkClassCoverage(Dataset& data) {
    DataSchema& schema = data.schema;
    std::vector<bool> present(schema.classes.size());
    for (const std::uint8_t label : (schema.fromTestRows ? data.test : data.train).labels)
        present[label] = true;
    const auto absent = std::count(present.begin(), present.end(), false);
    if (absent == 0) return;
    if (schema.fromTestRows)
        throw BadInput(Problem{"data.test",
                               "under differential privacy the class list must come from the test samples, "
                               "but some classes have none. Use a test set that contains every class"});
    const std::string example =
        schema.className(std::find(present.begin(), present.end(), false) - present.begin());
    schema.warnings.push_back(
        "The training samples lack " + std::to_string(absent) + " of the " + std::to_string(present.size()) +
        " classes (for example " + example +
        "), so the model cannot learn them. Check the labels, data.train and data.test");
}

}  // namespace rondo
