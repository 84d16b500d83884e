#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/names.h"
#include "engine/base/result.h"
#include "engine/data/file_record.h"
#include "engine/spec/data_spec.h"

namespace rondo {

enum class ColumnRole : std::uint8_t { Feature, Label, Client, Ignored };
constexpr auto namesOf(ColumnRole) {
    return nameList("feature", "label", "client", "ignored");
}

enum class ColumnType : std::uint8_t { Number, Date, Category, Pixel };
constexpr auto namesOf(ColumnType) {
    return nameList("number", "date", "category", "pixel");
}

/// One column of a table, or of an array of rows. The model's inputs are the feature columns in order:
///
/// - A number, or a date as days since 1970, is one input: (value − mean) / std if the schema is
///   `standardised`, otherwise the value itself. A missing value is replaced by `mean` first.
/// - A category is one-hot encoded, with one input for each of `categories`. A rare or unknown value
///   sets none.
/// - A pixel is one input, scaled as ImageSchema describes.
struct ColumnSchema {
    std::string name;           ///< empty if the column has none
    std::int64_t position = 0;  ///< in the file, from 1
    ColumnRole role = ColumnRole::Feature;
    ColumnType type = ColumnType::Number;
    std::string reason = {};   ///< why the column is ignored
    std::int64_t missing = 0;  ///< number of cells without a value
    double mean = 0, std = 1;
    /// Of a category or client column, in order. The empty text is the category of missing values.
    std::vector<std::string> categories = {};
    DateOrder dateOrder = DateOrder::Auto;  ///< how dates such as 01/02/2024 were read
    bool poolsRareValues = false;           ///< the data had values that are too rare for `categories`
    std::int64_t withheldCategories = 0;    ///< their number, if withoutCells() has emptied `categories`
    std::int64_t firstYear = 0;  ///< of the hundred that a year of two digits can mean; 0 stands for 1969

    /// The name, or "column 3" if there is none.
    std::string title() const;
    /// The number of model inputs that the column provides.
    std::int64_t inputs() const;
    bool operator==(const ColumnSchema&) const = default;
};

/// The brightness along the border of most images. Photographs usually have a mixed one.
enum class Background : std::uint8_t { Dark, Light, Mixed };
constexpr auto namesOf(Background) {
    return nameList("dark", "light", "mixed");
}

/// How stored pixel values become inputs: (value − black) / (white − black), clamped to [0, 1] and rounded to
/// one of 256 levels. For image files, `white` refers to the deepest files: it is above 255 if they have 16
/// bits per channel, and 8-bit files always use 0 to 255.
struct ImageSchema {
    double black = 0, white = 255;
    Background background = Background::Mixed;
    bool keepsValues =
        false;  ///< the stored values are the inputs, and `black` and `white` only serve to draw them
    Normalisation normalisation = {};  ///< applied last

    /// A sentence without a full stop: "Pixels range from 0 to 1".
    std::string inputsText() const;
    bool operator==(const ImageSchema&) const = default;
};

/// The most frequent class of a test set, and the accuracy of always predicting it.
struct MajorityBaseline {
    std::int64_t label = 0;
    double accuracy = 0;
    bool operator==(const MajorityBaseline&) const = default;
};

/// The number that a regression predicts. The model learns (value − mean) / std.
struct TargetSchema {
    double mean = 0, std = 1;
    std::vector<double> deciles = {};  ///< the nine boundaries between the samples' labels

    /// A model's output in the target's units.
    double valueOf(double output) const { return mean + std * output; }
    bool operator==(const TargetSchema&) const = default;
};

/// What a dataset's files were understood to mean, and how their values become a model's inputs. It is shown
/// before training, appears in the report as `data`, and is saved with the model.
struct DataSchema {
    /// One sentence: "150 rows with 4 numeric features; the label is …". Empty for generated data.
    std::string summary;
    std::string label;                  ///< the label column, as `data.label` would name it; empty if none
    std::vector<std::string> classes;   ///< the name of each model output; empty in regression
    std::vector<ColumnSchema> columns;  ///< empty unless the data is a table or an array of rows
    std::optional<ImageSchema> image;   ///< set if the samples are images
    std::optional<MajorityBaseline> majority;  ///< set for files whose test set is imbalanced
    bool standardised = false;
    /// True under differential privacy: everything above was derived from the test rows alone.
    bool fromTestRows = false;
    bool rowsByClient = false;         ///< each client's samples and their order depend on its own rows alone
    std::int64_t train = 0, test = 0;  ///< numbers of samples
    std::string fingerprint;           ///< of all samples, in hexadecimal; empty for generated data
    std::vector<std::string> notes;    ///< decisions that are probably right; a sentence each, no full stop
    std::vector<std::string> warnings;        ///< doubtful guesses, each naming the setting that overrides it
    std::vector<std::string> clientFolders;   ///< of images that lie in a folder for each client
    std::optional<TargetSchema> target = {};  ///< set in regression
    /// Empty if the decisions about the files are not recorded, as for generated data.
    std::optional<TestSet> testSet = {};
    std::vector<FileRecord> files = {}, testFiles = {};  ///< at `data.path`, and at `data.test_path`
    /// The position of the column that names the test set's groups, or that orders the rows; 0 if none does.
    std::int64_t testColumn = 0;
    bool copiesTogether = false;  ///< samples with equal features are on one side of the split
    std::string encoding = {};    ///< `data.encoding`, unless it has its default
    /// What may inflate the score, to be shown beside it. A clause each: "alive gives the label away".
    std::vector<std::string> leaks = {};
    std::string testArray =
        {};  ///< takes the place of `testColumn` for an array beside the samples and labels
    /// The groups are named by this many leading parts of a name; −1 for all but the last, and 0 for all.
    std::int64_t testNameParts = 0;
    bool testsEachClass = false;      ///< the latest samples were taken from each class
    bool nearCopiesTogether = false;  ///< `copiesTogether` also holds for nearly equal features

    /// The class's name, or its number if the schema has no name for it. In regression, the decile's range.
    std::string className(std::int64_t label) const;
    TargetKind targetKind() const { return target ? TargetKind::Number : TargetKind::Class; }
    /// The names of the data's own clients, in order; empty if it has none.
    const std::vector<std::string>& clients() const;
    /// True if private rows have a client column, but were shuffled together.
    bool poolsPrivateRows() const;
    /// The part that may be published with a model. Under differential privacy this leaves out what describes
    /// the training rows: counts, client names, files, notes, warnings, leaks and the fingerprint.
    DataSchema shareable() const;
    /// The part for recordings and viewers, in which a feature has only the number of its categories.
    DataSchema withoutCells() const;
    /// A sentence about the data with "…" for its quotes, unless they name only classes and columns.
    std::string withoutCells(std::string sentence) const;
    bool operator==(const DataSchema&) const = default;
};

boost::json::object toJson(const DataSchema& schema);
/// Reads what toJson() wrote, and skips keys that a later version may add. `where` names the file in
/// problems.
Result<DataSchema> schemaFrom(const boost::json::value& json, const std::string& where);

/// "3 classes (setosa, versicolor, virginica)"; only the first few if there are many. No classes mean
/// regression.
std::string classesText(const std::vector<std::string>& classes);

/// True if one of two classes is so rare that accuracy says little. `majority` is the other one's fraction.
bool hasRareClass(double majority);
/// By how much an accuracy must exceed this one, which takes no learning, to count as better.
double marginOver(double baseline);
/// 'always predicting the most frequent class, "healthy", gives 89%'. The schema must have a majority.
std::string majorityText(const DataSchema& schema);

/// `data` with the choices that its run made for it (see DataUse), as the schema records them. Reading
/// the result with the run's seed gives the run's samples again.
DataSpec asDescribed(DataSpec data, const DataSchema& schema);

}  // namespace rondo
