#include "engine/spec/data_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

// What several kinds describe in the same words is the same setting to them, and stays when one is chosen
// instead of another (setKind in settings/run_spec_json.h). So it stands in a function of its own.

void generated(SpecVisitor& v, std::int64_t& train, std::int64_t& test) {
    v.integer({"train", "Training samples", "Number of generated training samples"}, train,
              {1, RunLimits::samples});
    v.integer({"test", "Test samples", "Number of generated test samples"}, test, {1, RunLimits::samples});
}
/// Of people's own files, which often have no samples for the test.
void ownSamples(SpecVisitor& v, std::optional<double>& test, std::int64_t& train) {
    v.optionalReal(
        {.key = "test",
         .label = "Test samples",
         .help = "Samples held out if the files have no test set: a fraction if below 1, otherwise a "
                 "count; 0.2 if empty",
         .unset = !test},
        test, {.low = 0, .high = RunLimits::samples, .aboveLow = true});
    v.integer(
        {"train", "Training samples", "Train on a random subset of at most this size; 0 uses all samples"},
        train, {0, RunLimits::samples});
}
void imageOrTable(SpecVisitor& v, ReadAs& readAs) {
    choose(v,
           {.key = "read_as",
            .label = "Read rows as",
            .help = "Whether each row is a list of features or a flattened square image",
            .unset = readAs == ReadAs::Auto},
           readAs);
}
void classOrNumber(SpecVisitor& v, TargetKind& target) {
    choose(v,
           {.key = "target",
            .label = "Label type",
            .help = "Whether the model predicts a class (classification) or a number (regression); auto "
                    "guesses it from the label's values",
            .unset = target == TargetKind::Auto},
           target);
}
void whiteLevel(SpecVisitor& v, std::optional<double>& pixelMax) {
    v.optionalReal({"pixel_max", "White level", "The pixel value that means white; guessed if empty"},
                   pixelMax, RealLimits::positive());
}
void nameListSetting(SpecVisitor& v, Field field, std::vector<std::string>& names) {
    constexpr std::size_t kMaxNames = 10'000;
    field.unset = names.empty();
    v.texts(field, names, kMaxNames);
}
void copiesOfSamples(SpecVisitor& v, std::optional<bool>& groupCopies) {
    v.optionalBoolean({"group_copies", "Keep copies together",
                       "When test samples are held out, keep samples with equal or nearly equal features on "
                       "one side of the "
                       "split; auto does so unless they repeat by chance"},
                      groupCopies);
}
void testSetOfSamples(SpecVisitor& v, HoldOut& holdOut) {
    choose(
        v,
        {.key = "hold_out",
         .label = "Test set",
         .help = "Unless the files have a test set: random holds out samples at random; latest holds out the "
                 "last ones; groups holds out whole subjects; auto chooses among them",
         .unset = holdOut == HoldOut::Auto},
        holdOut);
}
void textEncoding(SpecVisitor& v, std::string& encoding) {
    v.text({.key = "encoding",
            .label = "Encoding",
            .help = "The encoding of files that are not Unicode, such as windows-1250 or shift_jis; auto "
                    "takes windows-1252",
            .unset = encoding == kDefaultEncoding},
           encoding);
}
void strayingPoints(SpecVisitor& v, double& noise) {
    v.real({"noise", "Noise", "Amount of random scatter around each curve"}, noise, {.low = 0, .high = 1});
}

}  // namespace

void DigitsData::describe(SpecVisitor& v) {
    generated(v, train, test);
}

void SpiralsData::describe(SpecVisitor& v) {
    generated(v, train, test);
    v.integer({"arms", "Arms", "Number of interleaved spirals, one per class"}, arms, {2, 10});
    strayingPoints(v, noise);
}

void MoonsData::describe(SpecVisitor& v) {
    generated(v, train, test);
    strayingPoints(v, noise);
}

void LinearData::describe(SpecVisitor& v) {
    generated(v, train, test);
    v.integer({"features", "Features", "Number of inputs, of which the target is a linear function"},
              features, {1, 10'000});
    v.real({"noise", "Noise",
            "Standard deviation of the noise in the target, which has a variance of 1 without it"},
           noise, {.low = 0, .high = 10});
}

void IdxData::describe(SpecVisitor& v) {
    v.folder(
        {"path", "Folder", "Folder with the four IDX files of MNIST or a similar dataset, plain or gzipped"},
        path);
    v.integer({"train", "Training samples", "Use only the first samples of the training file; 0 uses all"},
              train, {0, RunLimits::samples});
    v.integer({"test", "Test samples", "Use only the first samples of the test file; 0 uses all"}, test,
              {0, RunLimits::samples});
}

void SequencesData::describe(SpecVisitor& v) {
    choose(v, {"task", "Task", "copy repeats the input tokens; sort outputs them in ascending order"}, task);
    v.integer(
        {"length", "Input length", "Number of tokens to copy or sort; a sample is twice as long", "tokens"},
        length, {1, 512});
    v.integer(
        {"vocab_size", "Vocabulary size", "Number of distinct tokens, not counting the separator", "tokens"},
        symbols, {2, 200});
    generated(v, train, test);
}

void TextData::describe(SpecVisitor& v) {
    v.file({"path", "File", "Text file for next-character prediction"}, path);
    v.integer({"length", "Context length",
               "Number of characters in a sample, which is how far the model can look back", "characters"},
              length, {2, 1024});
    v.integer({"train", "Training samples", "Number of excerpts from the first 90% of the file"}, train,
              {1, 1'000'000});
    v.integer({"test", "Test samples", "Number of excerpts from the last 10% of the file"}, test,
              {1, 1'000'000});
    textEncoding(v, encoding);
}

TargetKind targetOf(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.target; }) return kind.target;
            return TargetKind::Auto;
        },
        data);
}

DataSpec withTarget(DataSpec data, TargetKind target) {
    std::visit(
        [target](auto& kind) {
            if constexpr (requires { kind.target; })
                if (kind.target == TargetKind::Auto) kind.target = target;
        },
        data);
    return data;
}

bool readsEarlierNames(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.earlierNames; }) return kind.earlierNames;
            return false;
        },
        data);
}

bool usesEarlierReading(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.earlierReading; }) return kind.earlierReading;
            return false;
        },
        data);
}

void setEarlierNames(DataSpec& data, bool on) {
    std::visit(
        [on](auto& kind) {
            if constexpr (requires { kind.earlierNames; }) kind.earlierNames = on;
        },
        data);
}

void CsvData::describe(SpecVisitor& v) {
    v.file({"path", "File",
            "Table with one sample per row and the label in one column, or a folder with training and test "
            "tables, or with tables for each client"},
           path);
    v.text({"label", "Label column",
            "Name or number of the column to predict; detected if empty, usually the last one. To bin a "
            "numeric column into classes, write: price in 4 ranges"},
           label);
    classOrNumber(v, target);
    v.optionalReal(
        {.key = "test",
         .label = "Test rows",
         .help = "Rows held out for testing: a fraction if below 1, otherwise a count; 0.2 if empty",
         .applies = testPath.empty(),
         .unset = !test},
        test, {.low = 0, .high = RunLimits::samples, .aboveLow = true});
    choose(
        v,
        {.key = "hold_out",
         .label = "Test set",
         .help =
             "random holds out rows at random; latest holds out each client's latest rows, by the date "
             "column or else by the file's order; groups holds out whole subjects; auto chooses among them",
         .applies = testPath.empty(),
         .unset = holdOut == HoldOut::Auto},
        holdOut);
    v.text({.key = "group",
            .label = "Group column",
            .help = "The column that names each row's subject, such as a patient; detected if empty",
            .applies = testPath.empty() && (holdOut == HoldOut::Groups || !group.empty()),
            .unset = group.empty()},
           group);
    v.file({"test_path", "Test file",
            "Separate table with the test rows; if empty, rows of the main table are held out"},
           testPath);
    v.integer({"train", "Training rows",
               "Train on a random subset of at most this many rows; 0 uses all rows that are not held out"},
              train, {0, RunLimits::samples});
    v.boolean({"standardise", "Standardise", "Scale each numeric column to mean 0 and variance 1"},
              standardise);
    choose(v,
           {"missing", "Missing values",
            "refuse reports an error; fill imputes the column mean, or adds a category for missing values; "
            "drop removes the row"},
           missing);
    choose(v, {"header", "Header", "Whether the first row holds the column names; auto detects it"}, header);
    nameListSetting(
        v, {"ignore", "Ignored columns", "Columns that the model must not see, by name or number"}, ignore);
    nameListSetting(
        v,
        {"numeric", "Numeric columns", "Columns to read as numbers or dates, overriding the detected type"},
        numeric);
    nameListSetting(
        v,
        {"categorical", "Categorical columns",
         "Columns to one-hot encode, such as postal codes; their values are taken exactly as written"},
        categorical);
    v.text({.key = "client",
            .label = "Clients",
            .help = "The column that names each row's client, such as a hospital. It is never a feature",
            .unset = client.empty()},
           client);
    nameListSetting(
        v, {"ignore_files", "Ignored files", "Tables to leave out of a folder, by their paths in it"},
        ignoredFiles);
    textEncoding(v, encoding);
    v.boolean({.key = "keep_totals",
               .label = "Keep totals",
               .help = "Read a last row as a sample even if it has Total or Mean in a column of text",
               .unset = !keepTotals},
              keepTotals);
    choose(v,
           {.key = "date_order",
            .label = "Date order",
            .help = "How to read a date such as 01/02/2024 if no other date in its column settles it",
            .unset = dateOrder == DateOrder::Auto},
           dateOrder);
    imageOrTable(v, readAs);
    whiteLevel(v, pixelMax);
    copiesOfSamples(v, groupCopies);
    v.unlistedSwitch("earlier_names", earlierNames);
    v.unlistedSwitch("earlier_reading", earlierReading);
}

void ImagesData::describe(SpecVisitor& v) {
    v.folder({"path", "Folder",
              "Folder or zip file with one subfolder of images per class: PNG, JPEG, WebP, BMP, GIF or PGM"},
             path);
    v.integer({"side", "Image size", "Images are resized to this height and width", "pixels"}, side,
              {4, 128});
    v.boolean({"colour", "Colour", "Keep three colour channels instead of converting to greyscale"}, colour);
    v.boolean({.key = "client_folders",
               .label = "Client folders",
               .help = "Each subfolder belongs to one client, and holds that client's class folders",
               .unset = !clientFolders},
              clientFolders);
    ownSamples(v, test, train);
    testSetOfSamples(v, holdOut);
    whiteLevel(v, pixelMax);
    copiesOfSamples(v, groupCopies);
    v.unlistedSwitch("earlier_names", earlierNames);
    v.unlistedSwitch("earlier_reading", earlierReading);
}

void NpyData::describe(SpecVisitor& v) {
    v.file({"path", "File", "NumPy arrays named x_train, y_train, x_test and y_test, or x and y"}, path);
    classOrNumber(v, target);
    ownSamples(v, test, train);
    testSetOfSamples(v, holdOut);
    v.text({.key = "group",
            .label = "Group array",
            .help = "The array beside x and y that names each sample's subject; detected if empty",
            .applies = holdOut == HoldOut::Groups || !group.empty(),
            .unset = group.empty()},
           group);
    v.boolean({.key = "standardise",
               .label = "Standardise",
               .help = "Scale each feature, and a regression target, to mean 0 and variance 1; images are "
                       "not affected"},
              standardise);
    imageOrTable(v, readAs);
    whiteLevel(v, pixelMax);
    v.optionalBoolean({"keep_values", "Keep values",
                       "Pass images to the model as they are stored, without rescaling them to the range 0 "
                       "to 1; auto does so for floats that look normalised"},
                      keepValues);
    copiesOfSamples(v, groupCopies);
    v.unlistedSwitch("earlier_names", earlierNames);
}

void ImageTransforms::describe(SpecVisitor& v, const DataSpec& data, bool trains) {
    constexpr std::size_t kMaxChannels = 3;
    const bool images = std::visit([](const auto& kind) { return kind.shape().isImage(); }, data);
    v.boolean({.key = "normalise",
               .label = "Normalise",
               .help = "Scale each channel to mean 0 and variance 1, with statistics from the training "
                       "images unless they are given",
               .applies = images,
               .unset = !normalise},
              normalise);
    v.reals(
        {.key = "mean",
         .label = "Channel means",
         .help =
             "Subtracted from pixels that range from 0 to 1, as in torchvision's Normalize: 0.1307 for MNIST",
         .applies = images},
        given.mean, {.low = -1e6, .high = 1e6}, kMaxChannels);
    v.reals({.key = "std",
             .label = "Channel std",
             .help = "The standard deviations by which the pixels are then divided: 0.3081 for MNIST",
             .applies = images},
            given.std, {.low = 1e-6, .high = 1e6}, kMaxChannels);
    v.integer({.key = "random_crop",
               .label = "Random crop",
               .help = "Pad each training image with this many black pixels, and crop it to its size at a "
                       "random position; 0 turns it off",
               .unit = "pixels",
               .applies = images && trains,
               .unset = cropPadding == 0},
              cropPadding, {0, 64});
    v.boolean({.key = "random_flip",
               .label = "Random flip",
               .help = "Mirror each training image horizontally with a probability of one half",
               .applies = images && trains,
               .unset = !flip},
              flip);
}

void CifarData::describe(SpecVisitor& v) {
    v.folder({"path", "Folder", "Folder with the binary version of CIFAR-10 or CIFAR-100"}, path);
    v.integer({"train", "Training samples", "Use only the first samples of the training batches; 0 uses all"},
              train, {0, RunLimits::samples});
    v.integer({"test", "Test samples", "Use only the first samples of the test batch; 0 uses all"}, test,
              {0, RunLimits::samples});
    v.boolean(
        {"coarse", "Superclasses", "Use the 20 coarse labels of CIFAR-100 instead of its 100 fine ones"},
        coarse);
}

void ColumnSplit::describe(SpecVisitor& v) {
    v.text({"column", "Client column",
            "The column that says which client each row belongs to, such as a hospital or a user. Leave it "
            "empty if the data names its clients"},
           column);
}

DataUse useOf(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.use; }) return kind.use;
            return DataUse();
        },
        data);
}

void setUse(DataSpec& data, const DataUse& use) {
    std::visit(
        [&](auto& kind) {
            if constexpr (requires { kind.use; }) kind.use = use;
        },
        data);
}

void ShardsSplit::describe(SpecVisitor& v) {
    v.integer(
        {"per_worker", "Shards per client",
         "The samples are sorted by label and cut into equal shards; each client or worker gets this many"},
        perWorker, {1, 10'000});
}

void DirichletSplit::describe(SpecVisitor& v) {
    v.real({"alpha", "Concentration (α)",
            "Dirichlet concentration: small values give strong label skew, large values approach IID"},
           alpha, {.low = 0, .high = 1e6, .aboveLow = true});
}

void LabelsSplit::describe(SpecVisitor& v) {
    v.integer(
        {"per_worker", "Labels per client", "Number of distinct labels that each client or worker holds"},
        perWorker, {1, 255});
}

bool isFromFiles(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            return requires {
                kind.path;
            };
        },
        data);
}

bool isUsersOwn(const DataSpec& data) {
    return isFromFiles(data) && !std::holds_alternative<IdxData>(data) &&
           !std::holds_alternative<CifarData>(data);
}

std::optional<double> givenTestOf(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) -> std::optional<double> {
            if constexpr (std::is_same_v<decltype(kind.test), std::optional<double>>) return kind.test;
            return std::nullopt;
        },
        data);
}

bool filesDecideShape(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            return requires {
                kind.filesDecideShape;
            };
        },
        data);
}

}  // namespace rondo
