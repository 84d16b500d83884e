// TableReading: which rows are tested.
#include <algorithm>
#include <cmath>

#include "engine/base/text.h"
#include "engine/data/data_words.h"
#include "engine/data/hold_out/late_dates.h"
#include "engine/data/tables/table_checks.h"
#include "engine/data/tables/table_reading.h"

namespace rondo {

namespace {

constexpr std::uint64_t kDefaultSeed = 1;

/// True for many short texts with digits, such as voice_S012_3.
bool mayHaveNumberedNames(const ColumnSchema& column, const TableColumn& cells) {
    constexpr std::size_t kMaxNameBytes = 200;
    const bool isFree = column.role == ColumnRole::Feature || column.role == ColumnRole::Ignored;
    if (!isFree || cells.words.size() < kMinIdentifiers || column.reason == kAmbiguousDates ||
        isNamedLikeDate(column.name))
        return false;
    const auto isNumbered = [](const std::string& word) {
        return word.size() <= kMaxNameBytes && word.find_first_of("0123456789") != std::string::npos;
    };
    return 2 * std::ranges::count_if(cells.words, isNumbered) > std::ssize(cells.words);
}

}  // namespace

void TableReading::chooseRows(SampleChoice kept, const ColumnChoices& choices) {
    if (const std::size_t unknown = std::erase_if(
            kept.train, [&](std::uint32_t row) { return !schema_.target && !train_->label(row); }))
        schema_.warnings.push_back("Dropped " + counted(unknown, "training row") +
                                   " whose label is in no test row. Under differential privacy, the test "
                                   "rows must contain every class");
    if (kept.train.empty()) train_->file().refuse("has no training row whose label occurs in the test rows");
    usableRows_ = kept.train.size() + (data_.testPath.empty() ? kept.test.size() : 0);
    rows_ = drawRows(kept.train, seed_);
    if (schema_.rowsByClient) rows_.train = kept.train;  // each client shuffles its own in every epoch
    if (test_) rows_.test = std::move(kept.test);
    std::optional<LabelledSamples> samples;
    TestChoice choice{.set = TestSet::Files};
    const HoldOutRules rules{data_.holdOut, data_.groupCopies, data_.use, choices.group};
    if (!data_.use.privateRows) {
        samples = samplesOf(kept.train);
        if (test_)
            choice.copies = copiesAmong(kept.train);
        else
            choice = holdOutRows(*samples, rules, choices);
        // `auto` has looked for subjects already. In a series, such as the sales of some shops, they are a
        // feature.
        if (test_ || data_.holdOut == HoldOut::Random)
            findSubjects(*samples, test_ ? choice.copies : copiesAmong(kept.train));
        if (!test_) warnOfLabelsByClient(schema_, *train_, rows_.train);
    }
    if (data_.train > 0 && data_.train < std::ssize(rows_.train))
        rows_.train.resize(static_cast<std::size_t>(data_.train));
    if (samples && data_.use.validates)
        validation_ = validationAmong(rows_.train, std::move(choice), *samples, rules, seed_);
    schema_.train = std::ssize(rows_.train);
    schema_.test = std::ssize(rows_.test);
}

SampleChoice TableReading::drawRows(const SampleNumbers& kept, std::uint64_t seed) const {
    const auto count = std::ssize(kept);
    SampleChoice rows =
        drawSamples(count, test_ ? 0 : heldBackOf(count, data_.test, data_.path, "row"), 0, seed);
    for (SampleNumbers* drawn : {&rows.train, &rows.test})
        for (std::uint32_t& row : *drawn) row = kept[row];
    return rows;
}

TestChoice TableReading::holdOutRows(const LabelledSamples& samples, const HoldOutRules& rules,
                                     const ColumnChoices& choices) {
    TestChoice choice = chooseTestSet(samples, copiesAmong(samples.numbers), rules, rows_.test.size());
    const bool hasGroups = choice.set == TestSet::Groups;
    if (hasGroups && choice.column) subjects_ = sourceOf(samples.columns[*choice.column]);
    if (subjects_ && ignoreGroupColumn(*subjects_, choices)) choice.copies = copiesAmong(samples.numbers);
    drawTestSet(rows_, choice, samples, seed_);
    countedRows_ = rows_.train;
    const auto hasCategories = [](const ColumnSchema& own) {
        return own.inputs() > 0 && !own.categories.empty();
    };
    if (seed_ != kDefaultSeed && std::ranges::any_of(schema_.columns, hasCategories)) {
        SampleChoice usual = drawRows(samples.numbers, kDefaultSeed);
        drawTestSet(usual, choice, samples, kDefaultSeed);
        countedRows_ = std::move(usual.train);
    }
    choice.describeIn(schema_, samples);
    testSetText_ = choice.sentence(samples);
    hasCopies_ = choice.copies.areReal || choice.copies.stayTogether;
    ignoreLateDates(samples, choice, choices);
    if (!client_) return choice;
    const std::size_t client = *client_;
    if (hasGroups)
        dropClientsWithoutTraining(client);
    else
        keepOneRowPerClient(rows_, schema_.columns[client].categories.size(), [&](std::uint32_t row) {
            return static_cast<std::size_t>(train_->category(client, row));
        });
    return choice;
}

LabelledSamples TableReading::samplesOf(const SampleNumbers& kept) const {
    constexpr std::size_t kMaxNameColumns = 3;
    LabelledSamples::Parts parts{.columns = {},
                                 .numbers = kept,
                                 .labels = {},
                                 .classes = {},
                                 .areImages = schema_.image.has_value(),
                                 .noun = "row"};
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
        parts.columns.push_back({schema_.columns[i], {std::shared_ptr<void>(), &train_->cells()[i]}});
        parts.columns.back().about.categories.clear();
    }
    if (!schema_.target) {
        parts.classes = schema_.classes;
        parts.labels.resize(train_->size());
        for (const std::uint32_t row : kept) parts.labels[row] = train_->label(row).value_or(0);
    }
    if (const std::optional<std::size_t> client = client_) {
        parts.clients.resize(train_->size());
        for (const std::uint32_t row : kept)
            parts.clients[row] = static_cast<std::uint32_t>(std::max(0, train_->category(*client, row)));
    }
    LabelledSamples samples(std::move(parts));
    for (std::size_t i = 0, found = 0; i < schema_.columns.size() && found < kMaxNameColumns; ++i) {
        if (!mayHaveNumberedNames(schema_.columns[i], train_->cells()[i])) continue;
        samples.addLeadingParts(schema_.columns[i], train_->textsOf(i));
        ++found;
    }
    return samples;
}

std::size_t TableReading::sourceOf(const SampleColumn& column) const {
    return static_cast<std::size_t>(
        std::ranges::find(schema_.columns, column.about.position, &ColumnSchema::position) -
        schema_.columns.begin());
}

Copies TableReading::copiesAmong(const SampleNumbers& kept) const {
    std::vector<const TableColumn*> features;
    for (std::size_t i = 0; i < schema_.columns.size(); ++i)
        if (schema_.columns[i].role == ColumnRole::Feature) features.push_back(&train_->cells()[i]);
    std::vector<float> inputs;
    const auto hashOf = [&](std::uint32_t row) {
        inputs.clear();
        train_->appendInputs(schema_, row, inputs);
        return hashOfBytes(std::as_bytes(std::span(inputs)));
    };
    return findCopies({.numbers = kept,
                       .hashOf = hashOf,
                       .labelOf = [&](std::uint32_t row) { return train_->cells()[label_].value(row); },
                       .columns = features.size(),
                       .valueOf = [&](std::uint32_t row, std::size_t i) { return features[i]->value(row); }},
                      data_.groupCopies, data_.use);
}

/// Where the test set does not follow them, they still are no feature, and may inflate the score.
void TableReading::findSubjects(const LabelledSamples& samples, const Copies& copies) {
    const std::optional<std::size_t> column = subjectsAmong(samples, copies);
    if (!column) return;
    const std::size_t source = sourceOf(samples.columns[*column]);
    subjects_ = source;
    if (test_ && test_->has(source))
        addLeak(schema_,
                sharedSubjectsText(samples, *column, train_->textsOf(source), test_->textsOf(source)));
}

/// A saved model decides by itself which inputs it has.
void TableReading::ignoreLateDates(const LabelledSamples& samples, const TestChoice& choice,
                                   const ColumnChoices& choices) {
    const DataSchema* const model = savedModel();
    std::vector<std::size_t> dates =
        model ? std::vector<std::size_t>() : harmfulDates(samples, choice, rows_);
    for (std::size_t i = 0; model && i < std::min(model->columns.size(), schema_.columns.size()); ++i)
        if (model->columns[i].reason == kLateDates && model->columns[i].name == schema_.columns[i].name)
            dates.push_back(i);
    std::vector<std::string> names;
    for (const std::size_t i : dates) {
        ColumnSchema& column = schema_.columns[i];
        if (choices.numeric[i] || column.role != ColumnRole::Feature) continue;
        column.role = ColumnRole::Ignored;
        column.reason = kLateDates;
        names.push_back(column.title());
    }
    if (!names.empty())
        schema_.notes.push_back(
            "Ignored: " + listOfNames(names) +
            ", because a model would have to extrapolate to later times, and that does not help on the "
            "latest training rows. To use such a column, list it in data.numeric");
}

/// The name of a group says nothing about a new one. Returns false if the column stays as it is.
bool TableReading::ignoreGroupColumn(std::size_t column, const ColumnChoices& choices) {
    ColumnSchema& own = schema_.columns[column];
    const TableColumn& cells = train_->cells()[column];
    // A measurement that never changes, such as a patient's height, can also tell the groups apart.
    const auto hasDecimals = [](double value) { return value > std::floor(value); };
    const bool isMeasured = isNamedLikeQuantity(own.name) || std::ranges::any_of(cells.numbers, hasDecimals);
    const bool isOnlyFeature =
        std::ranges::count(schema_.columns, ColumnRole::Feature, &ColumnSchema::role) == 1;
    if (own.role != ColumnRole::Feature || isMeasured || isOnlyFeature || choices.numeric[column] ||
        choices.categorical[column])
        return false;
    own.role = ColumnRole::Ignored;
    own.reason = kNamesGroups;
    own.categories.clear();
    return true;
}

void TableReading::dropClientsWithoutTraining(std::size_t column) {
    std::vector<std::string>& names = schema_.columns[column].categories;
    std::vector<bool> trains(names.size());
    for (const std::uint32_t row : rows_.train)
        trains.at(static_cast<std::size_t>(train_->category(column, row))) = true;
    std::vector<std::string> training, heldOut;
    for (std::size_t client = 0; client < names.size(); ++client)
        (trains[client] ? training : heldOut).push_back(names[client]);
    if (!heldOut.empty())
        schema_.notes.push_back("Held out for testing, and therefore no clients: " + listOfNames(heldOut));
    names = std::move(training);
    bind();
}

}  // namespace rondo
