#include "engine/data/cifar.h"

#include <filesystem>
#include <fstream>

#include "engine/core/user_path.h"
#include "engine/data/dataset.h"

namespace rondo {

namespace {

constexpr std::int64_t kCifarPixels = 3 * 32 * 32;

std::int64_t cifarRecords(const std::vector<std::string>& files, std::int64_t labelBytes,
                          std::int64_t limit) {
    std::int64_t records = 0;
    for (const std::string& file : files) {
        std::error_code error;
        const auto size = static_cast<std::int64_t>(std::filesystem::file_size(file, error));
        if (error || size == 0 || size % (labelBytes + kCifarPixels) != 0)
            throw BadInput(Problem{"data.path", file + " is missing or does not hold whole CIFAR records"});
        records += size / (labelBytes + kCifarPixels);
    }
    return limit > 0 ? std::min(limit, records) : records;
}

Samples readCifar(const CifarFiles& set, const std::vector<std::string>& files, std::int64_t count) {
    Samples samples;
    samples.shape = {{3, 32, 32}, set.classes};
    std::string record(static_cast<std::size_t>(set.labelBytes + kCifarPixels), 0);
    for (const std::string& file : files)
        for (std::ifstream in(file, std::ios::binary);
             samples.size() < count && in.read(record.data(), std::ssize(record));) {
            samples.labels.push_back(
                static_cast<std::uint8_t>(record[static_cast<std::size_t>(set.labelAt)]));
            if (samples.labels.back() >= set.classes)
                throw BadInput(Problem{"data.path", file + " has a label that is out of range"});
            samples.pixels.insert(samples.pixels.end(), record.begin() + set.labelBytes, record.end());
        }
    return samples;
}

}  // namespace

CifarFiles findCifar(const CifarData& data) {
    const std::filesystem::path folder = resolvedPath(data.path);
    CifarFiles set;
    if (std::error_code error; std::filesystem::exists(folder / "train.bin", error)) {
        set = {{folder / "train.bin"}, {folder / "test.bin"}, 2, data.coarse ? 0 : 1, data.coarse ? 20 : 100};
    } else {
        for (int i = 1; i <= 5; ++i)
            set.train.push_back(folder / ("data_batch_" + std::to_string(i) + ".bin"));
        set.test.push_back(folder / "test_batch.bin");
    }
    set.trainSamples = cifarRecords(set.train, set.labelBytes, data.train);
    set.testSamples = cifarRecords(set.test, set.labelBytes, data.test);
    return set;
}

Dataset CifarData::load(const LoadOptions& /*options*/) const {
    const CifarFiles set = findCifar(*this);
    return {readCifar(set, set.train, set.trainSamples), readCifar(set, set.test, set.testSamples)};
}

}  // namespace rondo
