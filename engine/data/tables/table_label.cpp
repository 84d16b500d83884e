// TableReading: whether the label is a number or a class.
#include <algorithm>
#include <set>

#include "engine/base/text.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/table_classes.h"
#include "engine/data/tables/table_reading.h"

namespace rondo {

std::vector<double> TableReading::labelValues(const SampleChoice& kept) const {
    std::vector<double> values;
    if (!data_.use.privateRows)
        for (const std::uint32_t row : kept.train) values.push_back(train_->target(row));
    for (const std::uint32_t row : kept.test) values.push_back(test_->target(row));
    return values;
}

bool TableReading::predictsNumber(const ColumnChoices& choices, const SampleChoice& kept) const {
    const ColumnType type = schema_.columns[label_].type;
    if (data_.target == TargetKind::Number) {
        const auto refuse = [&](const std::string& why) {
            throw BadInput(Problem{"data.target", "regression needs a numeric label, but " +
                                                      train_->file().table.nameOf(label_) + " of " +
                                                      data_.path + why});
        };
        if (choices.ranges > 0) refuse(" is binned into ranges by data.label; remove the ranges");
        if (choices.categorical[label_]) refuse(" is listed in data.categorical; remove it there");
        if (type == ColumnType::Date) refuse(" contains dates; choose another data.label");
        if (type == ColumnType::Category) refuse(" contains text; choose another data.label");
        return true;
    }
    if (data_.target == TargetKind::Class || choices.ranges > 0 || type != ColumnType::Number) return false;
    const std::size_t rows = kept.train.size();
    const bool rowsLimitClasses = rows >= kFewRows && !data_.use.privateRows;
    return looksLikeQuantity(labelValues(sealsTest() ? SampleChoice{kept.train, {}} : kept),
                             rowsLimitClasses ? std::min(kMaxClasses, rows / 2) : kMaxClasses, data_.use) ||
           hasTrend(kept);
}

bool TableReading::hasTrend(const SampleChoice& kept) const {
    constexpr std::size_t kMaxRows = 5000, kMaxInputs = 2'000'000;
    const std::string name = foldedSpelling(schema_.columns[label_].name);
    const bool isNamedLikeClass = name.contains("class") || name.contains("label");
    if (data_.earlierReading || data_.use.needsClasses || schema_.image || isNamedLikeClass) return false;
    const SampleNumbers& rows = data_.use.privateRows ? kept.test : kept.train;
    const auto width = static_cast<std::size_t>(std::max<std::int64_t>(1, shape().features()));
    const std::size_t count = std::min({rows.size(), kMaxRows, std::max(kFewRows, kMaxInputs / width)});
    std::vector<double> labels;
    std::vector<float> inputs;
    for (std::size_t i = 0; i < count; ++i) {
        const std::uint32_t row = rows[i * rows.size() / count];
        labels.push_back(reference().target(row));
        reference().appendInputs(schema_, row, inputs);
    }
    return std::set(labels.begin(), labels.end()).size() > kFewClasses && followsTrend(labels, inputs);
}

void TableReading::findClasses(const ColumnChoices& choices, const SampleChoice& kept) {
    const ColumnSchema& column = schema_.columns[label_];
    const bool numeric = column.type != ColumnType::Category;
    const std::string rangesHint =
        (column.type == ColumnType::Number ? "data.target number predicts its value, and the label \""
                                           : "the label \"") +
        plainCell(schema_.label) + " in 4 ranges\" bins it into classes";
    const auto refuse = [&](const std::string& why) {
        throw BadInput(
            Problem{"data.label", train_->file().table.nameOf(label_) + " of " + data_.path + why +
                                      (data_.use.privateRows ? ". Under differential privacy, the classes "
                                                               "come from the test rows alone"
                                                             : "")});
    };
    if (!numeric && choices.ranges > 0) refuse(" contains text, but only numbers can be binned into ranges");
    const bool binsTrainingRows = choices.ranges > 0 && sealsTest();
    if (numeric)
        schema_.classes = numericClasses(labelValues(binsTrainingRows ? SampleChoice{kept.train, {}} : kept),
                                         choices.ranges, column.type == ColumnType::Date);
    const std::size_t classes = schema_.classes.size(), rows = kept.train.size();
    const bool tooMany = classes > kMaxClasses || reference().cells()[label_].words.size() > kMaxCategories;
    if (tooMany || (rows >= kFewRows && 2 * classes > rows))
        refuse(" has " +
               (tooMany ? "more than " + std::to_string(kMaxClasses) + " distinct values"
                        : std::to_string(classes) + " distinct values in " + counted(rows, "row")) +
               ", too many for a class label. Choose another column" + (numeric ? "; " + rangesHint : ""));
    if (classes < 2) refuse(" has the same value in all rows; choose a column with at least two classes");
    if (numeric && choices.ranges == 0 && classes > kFewClasses && !schema_.image &&
        data_.target == TargetKind::Auto)
        schema_.warnings.push_back("Each of the " + std::to_string(classes) + " numbers in " +
                                   plainCell(schema_.label) +
                                   " is treated as a class. If it is a quantity, " + rangesHint);
}

}  // namespace rondo
