#include "engine/data/repeated_samples.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>
#include <numeric>
#include <unordered_map>

#include "engine/data/copies.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

constexpr std::int64_t kMinSamples = 10;

std::span<const std::byte> bytesOfSample(const Samples& samples, std::int64_t index) {
    const auto bytes = samples.pixels.empty() ? std::as_bytes(std::span(samples.values))
                                              : std::as_bytes(std::span(samples.pixels));
    const std::size_t size = bytes.size() / static_cast<std::size_t>(samples.size());
    return bytes.subspan(static_cast<std::size_t>(index) * size, size);
}

std::size_t hashOf(const Samples& samples, std::int64_t index) {
    return hashOfBytes(bytesOfSample(samples, index));
}

/// The number of bytes in a sample that belong to each column. A one-hot category is one column.
std::vector<std::size_t> bytesByColumn(const Dataset& data) {
    const auto features = static_cast<std::size_t>(data.train.shape.features());
    const std::size_t each = bytesOfSample(data.train, 0).size() / features;
    std::vector<std::size_t> sizes;
    for (const ColumnSchema& column : data.schema.columns)
        if (column.inputs() > 0) sizes.push_back(each * static_cast<std::size_t>(column.inputs()));
    if (std::accumulate(sizes.begin(), sizes.end(), std::size_t{0}) != each * features)
        sizes.assign(features, each);
    return sizes;
}

/// For each of these test samples, the probability that the training set would have its features if the
/// columns were independent. Only the first few thousand training samples are counted.
std::vector<double> chancesOfTwins(const Dataset& data, std::span<const std::int64_t> tests) {
    constexpr std::int64_t kMaxCounted = 4000;
    constexpr double kNegligible = 1e-4;
    const std::int64_t counted = std::min(data.train.size(), kMaxCounted);
    std::vector<double> expected(tests.size(), static_cast<double>(data.train.size()));
    std::size_t offset = 0;
    for (const std::size_t size : bytesByColumn(data)) {
        const auto cellOf = [&](const Samples& samples, std::int64_t i) {
            return hashOfBytes(bytesOfSample(samples, i).subspan(offset, size));
        };
        std::unordered_map<std::size_t, double> counts;
        for (std::int64_t i = 0; i < counted; ++i) ++counts[cellOf(data.train, i)];
        for (std::size_t i = 0; i < tests.size(); ++i)
            expected[i] *= std::max(1.0, counts[cellOf(data.test, tests[i])]) / static_cast<double>(counted);
        offset += size;
        if (std::ranges::max(expected) < kNegligible) break;
    }
    for (double& one : expected) one = -std::expm1(-one);
    return expected;
}

/// True if test samples with rare features have twins. Dependent columns make features rarer than they are,
/// but such twins then differ in their labels, which copies do not.
bool areCopies(const Dataset& data, std::span<const std::int64_t> twins,
               std::span<const std::int64_t> ofOtherLabel) {
    constexpr std::size_t kMaxExamined = 1000;
    constexpr double kRare = 0.02, kMinCopies = 3, kMinFraction = 0.02, kMaxOtherLabels = 0.1;
    if (twins.empty()) return false;
    const auto examined = twins.first(std::min(twins.size(), kMaxExamined));
    const std::vector<double> chances = chancesOfTwins(data, examined);
    double rare = 0, rareOfOtherLabel = 0;
    for (std::size_t i = 0; i < examined.size(); ++i) {
        if (chances[i] >= kRare) continue;
        ++rare;
        if (std::ranges::binary_search(ofOtherLabel, examined[i])) ++rareOfOtherLabel;
    }
    const double fraction = rare / static_cast<double>(examined.size()) * static_cast<double>(twins.size()) /
                            static_cast<double>(data.test.size());
    return rare >= kMinCopies && fraction > kMinFraction && rareOfOtherLabel <= kMaxOtherLabels * rare;
}

/// How often the samples of clients repeat, within each client and between them.
class ClientRepeats {
  public:
    explicit ClientRepeats(const Dataset& data)
        : sizes_(data.schema.clients().size()), withTwin_(sizes_.size()) {
        add(data.train, data.train.writers);
        add(data.test, data.testClients);
        std::ranges::sort(samples_);
        for (auto first = samples_.begin(); first != samples_.end();) {
            const auto last = std::find_if(first, samples_.end(),
                                           [&](const Sample& one) { return one.first != first->first; });
            count({first, last});
            first = last;
        }
    }

    /// For each client, the smaller clients of which it has most samples, and far more than by chance.
    std::map<std::size_t, std::vector<std::size_t>> copies() const {
        std::map<std::size_t, std::vector<std::size_t>> found;
        for (const auto& [pair, shared] : shared_) {
            const auto [holder, client] = pair;
            // A new sample would be among the holder's about as often as its own samples have a twin.
            const double chance = withTwin_[holder] / sizes_[holder];
            if (sizes_[client] >= kMinSamples && shared / sizes_[client] > 0.5 + chance)
                found[holder].push_back(client);
        }
        return found;
    }

  private:
    using Sample = std::pair<std::size_t, std::size_t>;  ///< its hash and its client

    void add(const Samples& samples, const std::vector<std::int32_t>& clients) {
        for (std::size_t i = 0; i < clients.size(); ++i)
            if (const auto client = static_cast<std::size_t>(clients[i]); client < sizes_.size()) {
                samples_.emplace_back(hashOf(samples, static_cast<std::int64_t>(i)), client);
                ++sizes_[client];
            }
    }
    void count(std::span<const Sample> equal) {
        const std::size_t holder =
            std::ranges::max(equal, {}, [this](const Sample& one) { return sizes_[one.second]; }).second;
        for (const Sample& sample : equal) {
            if (std::ranges::equal_range(equal, sample).size() > 1) ++withTwin_[sample.second];
            if (sample.second != holder) ++shared_[{holder, sample.second}];
        }
    }

    std::vector<double> sizes_, withTwin_;  ///< by client
    std::vector<Sample> samples_;
    std::map<std::pair<std::size_t, std::size_t>, double> shared_;
};

/// " in test.csv"; empty if the test set has no files of its own.
std::string testFilesText(const DataSchema& schema, const DataSpec& spec) {
    std::vector<std::string> names;
    for (const auto* files : {&schema.files, &schema.testFiles})
        for (const FileRecord& file : *files)
            if (file.role == FileRole::Test && !file.name.empty()) names.push_back(file.name);
    if (const auto* table = std::get_if<CsvData>(&spec); table && names.empty() && !table->testPath.empty())
        names.push_back(std::filesystem::path(table->testPath).filename().string());
    return names.empty() ? "" : " in " + listOfNames(names, 2);
}

const char* testScoreOf(const Dataset& data) {
    return data.schema.target ? "test error" : "test accuracy";
}

}  // namespace

void warnOfTestOverlap(Dataset& data, const DataSpec& spec) {
    if (data.train.size() < kMinSamples || data.test.size() < kMinSamples || data.train.shape.isSequence() ||
        data.schema.copiesTogether)
        return;
    using Sample = std::pair<std::size_t, std::uint8_t>;  // the hash of its features, and its label
    const auto sampleOf = [](const Samples& samples, std::int64_t i) {
        return Sample(hashOf(samples, i), samples.labels[static_cast<std::size_t>(i)]);
    };
    std::vector<Sample> train;
    train.reserve(static_cast<std::size_t>(data.train.size()));
    for (std::int64_t i = 0; i < data.train.size(); ++i) train.push_back(sampleOf(data.train, i));
    std::ranges::sort(train);
    const auto countTwins = [&train](const Sample& one) {
        return std::ranges::equal_range(train, one.first, {}, &Sample::first).size();
    };
    const auto inTrain = std::ranges::count_if(train, [&](const Sample& one) { return countTwins(one) > 1; });
    std::vector<std::int64_t> twins, ofOtherLabel;
    for (std::int64_t i = 0; i < data.test.size(); ++i) {
        const Sample sample = sampleOf(data.test, i);
        if (countTwins(sample) == 0) continue;
        twins.push_back(i);
        if (!std::ranges::binary_search(train, sample)) ofOtherLabel.push_back(i);
    }
    const auto fraction = [](std::int64_t part, const Samples& all) {
        return static_cast<double>(part) / static_cast<double>(all.size());
    };
    // The last term allows for chance in a small test set.
    const bool repeatsMoreThanTraining =
        fraction(std::ssize(twins), data.test) >
        fraction(inTrain, data.train) + 0.2 + 1 / std::sqrt(static_cast<double>(data.test.size()));
    if (!repeatsMoreThanTraining && !areCopies(data, twins, ofOtherLabel)) return;
    const std::string leak = std::to_string(twins.size()) + " of the " + std::to_string(data.test.size()) +
                             " test samples" + testFilesText(data.schema, spec) +
                             " are also training samples";
    data.schema.leaks.push_back(leak);
    std::string warning = leak + ", so the " + testScoreOf(data) + " is too optimistic";
    if (data.schema.fromTestRows)
        warning += ". ε does not cover them, because test samples are treated as public";
    data.schema.warnings.push_back(std::move(warning));
}

void warnOfCopiedClients(Dataset& data) {
    const std::vector<std::string>& names = data.schema.clients();
    if (names.size() < 2) return;
    const auto copies = ClientRepeats(data).copies();
    if (copies.empty()) return;
    const auto& [holder, clients] =
        *std::ranges::max_element(copies, {}, [](const auto& one) { return one.second.size(); });
    std::vector<std::string> others;
    for (const std::size_t client : clients) others.push_back(names[client]);
    data.schema.warnings.push_back(
        "The client " + listOfNames({names[holder]}) + " has copies of the samples of " +
        listOfNames(others) + ". They count twice, and copies of test samples make the " + testScoreOf(data) +
        " too optimistic. " +
        (others.size() > 1 ? "If it is the file that the others were cut from, move it out of the data"
                           : "Remove one of the two"));
}

}  // namespace rondo
