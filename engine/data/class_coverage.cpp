#include "engine/data/class_coverage.h"

#include <algorithm>

#include "engine/base/text.h"
#include "engine/data/data_words.h"

namespace rondo {

void warnOfUnseenClasses(DataSchema& schema, std::span<const std::uint8_t> trainLabels,
                         std::span<const std::uint8_t> testLabels) {
    std::vector<std::string> unseen;
    std::ptrdiff_t affected = 0;
    for (std::size_t label = 0; label < schema.classes.size(); ++label) {
        if (std::ranges::find(trainLabels, label) != trainLabels.end()) continue;
        unseen.push_back('"' + schema.classes[label] + '"');
        affected += std::ranges::count(testLabels, label);
    }
    if (!unseen.empty())
        schema.warnings.push_back(
            "The model cannot learn classes that have no training samples: " + listOfNames(unseen) + " (" +
            std::to_string(affected) + " of " + counted(testLabels.size(), "test sample") +
            "). Check the labels, data.train and data.test");
}

void checkClassCoverage(Dataset& data) {
    if (!data.schema.fromTestRows)
        return warnOfUnseenClasses(data.schema, data.train.labels, data.test.labels);
    for (std::size_t label = 0; label < data.schema.classes.size(); ++label)
        if (std::ranges::find(data.test.labels, label) == data.test.labels.end())
            throw BadInput(
                Problem{"data.test",
                        "under differential privacy the class list must come from the test samples, but some "
                        "classes have none. Use a test set that contains every class"});
}

}  // namespace rondo
