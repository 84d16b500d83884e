#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/cells/categories.h"
#include "engine/data/held_back.h"
#include "engine/data/hold_out/test_choice.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/table_rows.h"

namespace rondo {

/// A training table, its test rows, and the schema that describes them.
///
/// The schema is fitted to reference rows: normally all rows, with means and standard deviations from the
/// training rows. Under differential privacy (DataUse::privateRows) the reference is the test rows alone, so
/// that one training row cannot change how any other is encoded.
class TableReading {
  public:
    /// Reads the first `most` bytes of each file. `seed` chooses the held-out rows and the order of the
    /// others. Throws BadInput that names the setting, and DataCancelled.
    TableReading(const CsvData& data, std::size_t most, std::uint64_t seed, const LoadWatch& watch);

    const DataSchema& schema() const { return schema_; }  ///< without its summary
    SampleShape shape() const;
    const TableRows& train() const { return *train_; }
    const TableRows& test() const { return test_ ? *test_ : *train_; }
    const SampleChoice& rows() const { return rows_; }
    std::size_t usableRows() const { return usableRows_; }     ///< in the file at data.path
    bool hasTestInFolder() const { return hasTestInFolder_; }  ///< the folder at data.path has the test files
    std::optional<std::size_t> clientColumn() const { return client_; }
    /// Which rows are the test set, and why. A sentence without its full stop.
    const std::string& testSetText() const { return testSetText_; }
    const SampleNumbers& validation() const { return validation_; }  ///< as in Dataset
    bool hasCopies() const { return hasCopies_; }
    /// A column that is more likely meant than the guessed label (label_doubt.h).
    std::optional<std::size_t> likelierLabel() const;

  private:
    ColumnChoices open(std::size_t most, const LoadWatch& watch);
    void openTestFiles(const TableFile& train, std::size_t most, const LoadWatch& watch);
    /// True if the encoding of the features must not depend on the test rows.
    bool sealsTest() const { return hasTestInFolder_ && !data_.earlierNames && !data_.use.privateRows; }
    SampleNumbers holdOutPrivateRows(const Table& table, const LoadWatch& watch);
    void guessColumns(const ColumnChoices& choices, const LoadWatch& watch);
    void findCategories(const ColumnChoices& choices);
    void describeSpellings(const ColumnChoices& choices);
    /// The numeric labels of the reference rows.
    std::vector<double> labelValues(const SampleChoice& kept) const;
    bool predictsNumber(const ColumnChoices& choices, const SampleChoice& kept) const;
    bool hasTrend(const SampleChoice& kept) const;
    void findClasses(const ColumnChoices& choices, const SampleChoice& kept);
    SampleChoice dropIncompleteRows();
    void countMissing(const SampleChoice& kept);
    void findClients(const SampleNumbers& kept);
    void chooseRows(SampleChoice kept, const ColumnChoices& choices);
    SampleChoice drawRows(const SampleNumbers& kept, std::uint64_t seed) const;
    LabelledSamples samplesOf(const SampleNumbers& kept) const;
    /// The column of the schema that it is, or whose leading part it is.
    std::size_t sourceOf(const SampleColumn& column) const;
    Copies copiesAmong(const SampleNumbers& kept) const;
    TestChoice holdOutRows(const LabelledSamples& samples, const HoldOutRules& rules,
                           const ColumnChoices& choices);
    void findSubjects(const LabelledSamples& samples, const Copies& copies);
    void ignoreLateDates(const LabelledSamples& samples, const TestChoice& choice,
                         const ColumnChoices& choices);
    void limitCategories(const SampleChoice& kept, const ColumnChoices& choices);
    bool ignoreGroupColumn(std::size_t column, const ColumnChoices& choices);
    void dropClientsWithoutTraining(std::size_t column);
    void measureColumns();
    void bind();
    const DataSchema* savedModel() const {
        return (data_.use.ofModel ? data_.use.ofModel : data_.use.recorded).get();
    }
    const TableRows& reference() const { return data_.use.privateRows ? test() : train(); }

    CsvData data_;
    std::uint64_t seed_;
    DataSchema schema_;
    std::unique_ptr<TableRows> train_, test_;  ///< test_ is null if its rows are held out from train_
    std::size_t label_ = 0, usableRows_ = 0;
    std::optional<std::size_t> client_;
    std::vector<std::size_t> rivals_;  ///< of a guessed label
    bool hasTestInFolder_ = false, hasCopies_ = false;
    std::optional<std::size_t> subjects_;  ///< the column that names them
    std::string testSetText_ = "The test set has the rows of the test files";
    SampleNumbers validation_;
    SampleChoice rows_;
    std::vector<Categories> spellings_;  ///< by column, before any value is dropped
    /// The training rows of the default seed. All seeds count categories in them, and so have the same
    /// inputs.
    SampleNumbers countedRows_;
};

}  // namespace rondo
