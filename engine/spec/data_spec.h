#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/names.h"
#include "engine/base/text.h"

namespace rondo {

class SpecVisitor;
struct Dataset;
struct LoadOptions;

/// In regression, a sample's label is the decile of its target. Non-IID splits and colours use it.
inline constexpr std::int64_t kTargetQuantiles = 10;

/// The fraction of the user's samples that is held out for testing unless `test` is given.
inline constexpr double kDefaultTestFraction = 0.2;

/// Shape of one sample, {1, 28, 28}, {2}, or {T} of a sequence, and the classes its labels are from.
struct SampleShape {
    std::vector<std::int64_t> dims;
    std::int64_t classes = 0;    ///< also the number of outputs, so it is 1 in regression
    std::int64_t positions = 1;  ///< with a label each; more than one in sequences, where dims is {T}

    bool isSequence() const { return positions > 1; }
    /// True if the model predicts a number instead of a class.
    bool isRegression() const { return classes == 1 && !isSequence(); }
    /// The number of different labels.
    std::int64_t labels() const { return isRegression() ? kTargetQuantiles : classes; }
    /// Numbers without an order, like those of a table.
    bool isPoint() const { return !isSequence() && dims.size() == 1; }
    bool isInPlane() const { return isPoint() && dims[0] == 2; }
    bool isImage() const { return dims.size() == 3; }
    std::int64_t features() const {
        std::int64_t n = 1;
        for (const auto d : dims) n *= d;
        return n;
    }
    /// In memory: coordinates of points are floats, pixels and symbols bytes, and so are labels.
    std::int64_t bytes() const { return features() * (isPoint() ? 4 : 1) + positions; }
    bool operator==(const SampleShape&) const = default;
};

// Kinds of data. Each states its name, the shape of a sample and how the samples are made; all else in the
// program asks it. A kind with a `path` reads its samples from files.

struct DigitsData {
    static constexpr std::string_view kind = "digits";
    std::int64_t train = 8000, test = 2000;
    SampleShape shape() const { return {{1, 28, 28}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const DigitsData&) const = default;
};
struct SpiralsData {
    static constexpr std::string_view kind = "spirals";
    std::int64_t train = 2000, test = 1000, arms = 2;
    double noise = 0.1;
    SampleShape shape() const { return {{2}, arms}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const SpiralsData&) const = default;
};
struct MoonsData {
    static constexpr std::string_view kind = "moons";
    std::int64_t train = 2000, test = 1000;
    double noise = 0.1;
    SampleShape shape() const { return {{2}, 2}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const MoonsData&) const = default;
};
/// Regression: the target is a random linear function of the features, plus noise.
struct LinearData {
    static constexpr std::string_view kind = "linear";
    std::int64_t train = 2000, test = 1000, features = 20;
    double noise = 0.3;
    SampleShape shape() const { return {{features}, 1}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const LinearData&) const = default;
};
/// MNIST's own file format, plain or .gz, from a folder. 0 = all samples there are.
struct IdxData {
    static constexpr std::string_view kind = "idx";
    static constexpr std::string_view expectedPath = "the folder with the IDX files";
    /// Known only once the files are there: `shape` is that of MNIST, as most sets have it.
    static constexpr bool filesDecideShape = true;
    std::string path;
    std::int64_t train = 0, test = 0;
    SampleShape shape() const { return {{1, 28, 28}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const IdxData&) const = default;
};
enum class SequenceTask { Copy, Sort };
constexpr auto namesOf(SequenceTask) {
    return nameList("copy", "sort");
}
/// Symbols drawn evenly, a mark, and the answer: the same symbols again, or in order.
struct SequencesData {
    static constexpr std::string_view kind = "sequences";
    SequenceTask task = SequenceTask::Copy;
    std::int64_t length = 8;    ///< symbols of a task; a sample is twice as long
    std::int64_t symbols = 10;  ///< different ones, without the mark
    std::int64_t train = 4000, test = 500;
    SampleShape shape() const { return {{2 * length}, symbols + 1, 2 * length}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const SequencesData&) const = default;
};
/// Pieces of a file, each character to be followed by the next; the last tenth of the file is for the test.
struct TextData {
    static constexpr std::string_view kind = "text";
    static constexpr std::string_view expectedPath = "a text file";
    std::string path;
    std::int64_t length = 32;
    std::int64_t train = 4000, test = 400;
    std::string encoding = kDefaultEncoding;  ///< unless the file is Unicode
    /// With 65 different characters, as English prose has about; the file may have others.
    SampleShape shape() const { return {{length}, 65, length}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const TextData&) const = default;
};
/// What becomes of rows in which cells are empty, or say that they are ("NA", "?").
enum class MissingCells { Refuse, Fill, LeaveOut };
constexpr auto namesOf(MissingCells) {
    return nameList("refuse", "fill", "drop");
}
/// Whether the first row of a table has the names of the columns.
enum class HeaderRow { Auto, Yes, No };
constexpr auto namesOf(HeaderRow) {
    return nameList("auto", "yes", "no");
}
/// How to read dates such as 01/02/2024. With `auto`, the column must contain a date that settles it.
enum class DateOrder : std::uint8_t { Auto, DayFirst, MonthFirst };
constexpr auto namesOf(DateOrder) {
    return nameList("auto", "day_first", "month_first");
}
/// Whether a row of n·n numbers is a flattened image.
enum class ReadAs : std::uint8_t { Auto, Table, Image };
constexpr auto namesOf(ReadAs) {
    return nameList("auto", "table", "image");
}
/// Whether the model predicts a class (classification) or a number (regression).
enum class TargetKind : std::uint8_t { Auto, Class, Number };
constexpr auto namesOf(TargetKind) {
    return nameList("auto", "class", "number");
}
/// Which of the user's own samples become the test set, unless their files have one.
enum class HoldOut : std::uint8_t { Auto, Random, Latest, Groups };
constexpr auto namesOf(HoldOut) {
    return nameList("auto", "random", "latest", "groups");
}
struct DataSchema;
/// What the rest of a run's settings require of its data. These are not settings themselves: dataOf(RunSpec)
/// derives them from `split` and `privacy`.
struct DataUse {
    std::string clientColumn = {};  ///< the column that names each row's client; empty if there is none
    /// True under differential privacy: the schema must not depend on the training samples.
    bool privateRows = false;
    /// Shuffles and holds out the private rows of all clients together. Runs that were saved that way need
    /// it.
    bool pooledRows = false;
    bool needsClasses = false;  ///< TargetKind::Auto then finds classes wherever it can
    /// The decisions of a saved model's schema, which then replace the guesses (asRecorded in
    /// data/same_data.h).
    std::shared_ptr<const DataSchema> recorded = {};
    bool recordsDecisions = true;  ///< false for a reading that a schema cannot express
    /// The schema of a model that will get the samples. A table keeps that model's categories.
    std::shared_ptr<const DataSchema> ofModel = {};
    bool validates = false;  ///< asks for Dataset::validation
    bool operator==(const DataUse&) const = default;
};
/// Rows of a table, comma-separated or as spreadsheets save it: a label, and numbers and categories to tell
/// it by.
struct CsvData {
    static constexpr std::string_view kind = "csv";
    static constexpr std::string_view expectedPath = "a CSV file or a spreadsheet";
    static constexpr bool filesDecideShape = true;
    std::string path;
    std::string label = {};           ///< its column, by name or by number from 1; guessed if empty
    std::optional<double> test = {};  ///< held-out rows: a fraction if below 1, otherwise a count
    std::string testPath = {};  ///< a table of its own with the rows held back; `test` is then without effect
    std::int64_t train = 0;     ///< the max number of training rows; 0 uses all
    bool standardise = true;    ///< number columns to mean 0 and variance 1
    MissingCells missing = MissingCells::Fill;
    HeaderRow header = HeaderRow::Auto;
    /// Columns, by name or number, whose role or type is not left to the guess.
    std::vector<std::string> ignore = {}, numeric = {}, categorical = {};
    std::string client = {};  ///< the column that names each row's client, whatever the split does with it
    bool keepTotals = false;  ///< "Total" at the end of a column of text is an ordinary value
    DateOrder dateOrder = DateOrder::Auto;
    ReadAs readAs = ReadAs::Auto;
    std::optional<double> pixelMax = {};  ///< the pixel value that means white; guessed if not given
    DataUse use = {};
    /// Rows with equal features stay on one side when test rows are held out. By default they do, unless
    /// they repeat by chance.
    std::optional<bool> groupCopies = {};
    /// Takes only train and test in a path for a part, so that val.csv is trained on
    /// (stored/earlier_readings.h).
    bool earlierNames = false;
    TargetKind target = TargetKind::Auto;
    HoldOut holdOut = HoldOut::Auto;
    /// Guesses the label, and reads amounts and folders, by simpler rules; likewise.
    bool earlierReading = false;
    std::string group = {};  ///< the column that names each row's subject, for HoldOut::Groups
    std::string encoding = kDefaultEncoding;     ///< of files that are not Unicode
    std::vector<std::string> ignoredFiles = {};  ///< by their paths within the folder
    /// Of a file that isn't there. Pictures fit most models, so no rule refuses one before the file is known.
    SampleShape shape() const { return {{1, 28, 28}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const CsvData&) const = default;
};
/// Pictures of any size in folders named after what they show (data/images/image_folder.h).
struct ImagesData {
    static constexpr std::string_view kind = "images";
    static constexpr std::string_view expectedPath = "a folder with one subfolder of images per class";
    static constexpr bool filesDecideShape = true;
    std::string path;
    std::int64_t side = 28;           ///< pixels to which all pictures are scaled, in height and width
    bool colour = false;              ///< three channels instead of one
    std::optional<double> test = {};  ///< as in CsvData, unless there is a test folder
    std::int64_t train = 0;           ///< see CsvData
    std::optional<double> pixelMax =
        {};                      ///< the value that means white in 16-bit files; guessed if not given
    bool clientFolders = false;  ///< each subfolder is a client, with class folders of its own
    /// Not a setting: takes raw/v2/CLASS beside docs/ for two classes, as some saved models do.
    bool shallowSearch = false;
    DataUse use = {};
    bool earlierNames = false;    ///< see CsvData
    bool earlierReading = false;  ///< reduces 16-bit PGM and PPM files to 8 bits, and keeps stray folders
    std::optional<bool> groupCopies = {};  ///< see CsvData
    HoldOut holdOut = HoldOut::Auto;
    /// With ten classes until the folder is there.
    SampleShape shape() const { return {{colour ? 3 : 1, side, side}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const ImagesData&) const = default;
};
/// Arrays of NumPy's, as Keras and many courses hand them out (data/arrays/arrays.cpp).
struct NpyData {
    static constexpr std::string_view kind = "npy";
    static constexpr std::string_view expectedPath = "an .npz file, or a folder with .npy files";
    static constexpr bool filesDecideShape = true;
    std::string path;
    std::optional<double> test = {};  ///< as in CsvData, unless there are test arrays
    std::int64_t train = 0;           ///< see CsvData
    bool standardise = true;          ///< scale each feature of a row to mean 0 and variance 1
    ReadAs readAs = ReadAs::Auto;
    std::optional<double> pixelMax = {};  ///< the pixel value that means white; guessed if not given
    std::optional<bool> keepValues = {};  ///< images are neither rescaled nor rounded; guessed if not given
    DataUse use = {};
    std::optional<bool> groupCopies = {};  ///< see CsvData
    bool earlierNames = false;             ///< likewise
    TargetKind target = TargetKind::Auto;
    HoldOut holdOut = HoldOut::Auto;
    std::string group = {};  ///< the array that names each sample's subject, for HoldOut::Groups
    /// Of a file that isn't there: pictures, as for tables.
    SampleShape shape() const { return {{1, 28, 28}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const NpyData&) const = default;
};
/// The binary version of CIFAR-10 or CIFAR-100 (data/images/cifar.cpp).
struct CifarData {
    static constexpr std::string_view kind = "cifar";
    static constexpr std::string_view expectedPath =
        "the folder with the .bin files of CIFAR-10 or CIFAR-100";
    static constexpr bool filesDecideShape = true;
    std::string path;
    std::int64_t train = 0, test = 0;  ///< use only the first samples; 0 uses all
    bool coarse = false;               ///< use CIFAR-100's 20 superclasses
    SampleShape shape() const { return {{3, 32, 32}, 10}; }
    Dataset load(const LoadOptions&) const;
    void describe(SpecVisitor&);
    bool operator==(const CifarData&) const = default;
};
using DataSpec = std::variant<DigitsData, SpiralsData, MoonsData, IdxData, SequencesData, TextData, CsvData,
                              ImagesData, NpyData, CifarData, LinearData>;

/// Maps each channel's values to (value − mean) / std. Empty lists leave them as they are.
struct Normalisation {
    std::vector<double> mean = {}, std = {};
    bool empty() const { return mean.empty() && std.empty(); }
    bool operator==(const Normalisation&) const = default;
};

/// What happens to images on their way to the model. These are keys of "data", whatever its kind.
struct ImageTransforms {
    bool normalise = false;    ///< computes what `given` lacks from the training images
    Normalisation given = {};  ///< one value can stand for all channels
    std::int64_t cropPadding = 0;
    bool flip = false;

    bool augments() const { return cropPadding > 0 || flip; }
    void describe(SpecVisitor&, const DataSpec& data, bool trains);
    bool operator==(const ImageTransforms&) const = default;
};

/// Has no effect on kinds of data whose schema never depends on their samples.
void setUse(DataSpec& data, const DataUse& use);
DataUse useOf(const DataSpec& data);

/// Auto for kinds of data that have no such setting.
TargetKind targetOf(const DataSpec& data);
/// `data` with this target in the place of Auto.
DataSpec withTarget(DataSpec data, TargetKind target);

bool usesEarlierReading(const DataSpec& data);
bool readsEarlierNames(const DataSpec& data);
/// Has no effect on kinds of data that do not depend on the names in a folder.
void setEarlierNames(DataSpec& data, bool on);

/// Whether the samples lie in files, which may change and are not on every machine. Data that is made from
/// the settings is the same everywhere.
bool isFromFiles(const DataSpec& data);
/// True for the user's own files. Generated data is not, and neither are the public formats idx and cifar.
bool isUsersOwn(const DataSpec& data);
/// `data.test` of the user's own files, if it was given.
std::optional<double> givenTestOf(const DataSpec& data);
/// Whether a sample's shape and labels are known only from the files.
bool filesDecideShape(const DataSpec& data);

struct IidSplit {
    static constexpr std::string_view kind = "iid";
    bool operator==(const IidSplit&) const = default;
};
/// A mistake to look at: every worker gets the slice of worker 0.
struct SameSplit {
    static constexpr std::string_view kind = "same";
    bool operator==(const SameSplit&) const = default;
};
// With the others each client, or each worker, has samples of its own for the whole run.
/// Samples in order of their labels, cut into equal shards, dealt out.
struct ShardsSplit {
    static constexpr std::string_view kind = "shards";
    std::int64_t perWorker = 2;  ///< shards of each client or worker
    void describe(SpecVisitor&);
    bool operator==(const ShardsSplit&) const = default;
};
/// Of each label, all have shares drawn from a Dirichlet distribution.
struct DirichletSplit {
    static constexpr std::string_view kind = "dirichlet";
    double alpha = 0.5;
    void describe(SpecVisitor&);
    bool operator==(const DirichletSplit&) const = default;
};
/// Each has samples of so many labels.
struct LabelsSplit {
    static constexpr std::string_view kind = "labels";
    std::int64_t perWorker = 2;
    void describe(SpecVisitor&);
    bool operator==(const LabelsSplit&) const = default;
};
/// Each has the samples of some of the writers.
struct WritersSplit {
    static constexpr std::string_view kind = "writers";
    bool operator==(const WritersSplit&) const = default;
};
/// One client, or worker, for each value in a column of a table, such as a hospital or a user.
struct ColumnSplit {
    static constexpr std::string_view kind = "column";
    std::string column;  ///< its name, or its number from 1; empty for the data's own clients
    void describe(SpecVisitor&);
    bool operator==(const ColumnSplit&) const = default;
};
using SplitSpec =
    std::variant<IidSplit, SameSplit, ShardsSplit, DirichletSplit, LabelsSplit, WritersSplit, ColumnSplit>;

}  // namespace rondo
