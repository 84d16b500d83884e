#include "engine/data/images/cifar.h"

#include <filesystem>
#include <fstream>

#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/data/data_memory.h"
#include "engine/data/dataset.h"
#include "engine/data/file_problem.h"
#include "engine/data/sample_summary.h"

namespace rondo {

namespace {

constexpr std::int64_t kCifarPixels = std::int64_t{3} * 32 * 32;

std::int64_t cifarRecords(const std::vector<std::string>& files, std::int64_t labelBytes,
                          std::int64_t limit) {
    std::int64_t records = 0;
    for (const std::string& file : files) {
        std::error_code error;
        const auto size = static_cast<std::int64_t>(std::filesystem::file_size(file, error));
        if (error || size == 0 || size % (labelBytes + kCifarPixels) != 0)
            refuseFile("data.path", file + " is missing or has an incomplete CIFAR record");
        records += size / (labelBytes + kCifarPixels);
    }
    return limit > 0 ? std::min(limit, records) : records;
}

Samples readCifar(const CifarFiles& set, const std::vector<std::string>& files, std::int64_t count) {
    Samples samples;
    samples.shape = {{3, 32, 32}, set.classes};
    samples.pixels.reserve(static_cast<std::size_t>(count * kCifarPixels));
    std::string record(static_cast<std::size_t>(set.labelBytes + kCifarPixels), 0);
    for (const std::string& file : files)
        for (std::ifstream in(file, std::ios::binary);
             samples.size() < count && in.read(record.data(), std::ssize(record));) {
            samples.labels.push_back(
                static_cast<std::uint8_t>(record[static_cast<std::size_t>(set.labelAt)]));
            if (samples.labels.back() >= set.classes)
                refuseFile("data.path", file + " has a label that is out of range");
            samples.pixels.insert(samples.pixels.end(), record.begin() + set.labelBytes, record.end());
        }
    return samples;
}

}  // namespace

CifarFiles findCifar(const CifarData& data) {
    std::filesystem::path folder = resolvedPath(data.path);
    std::error_code ignored;
    if (std::filesystem::is_regular_file(folder, ignored))
        refuseFile(
            "data.path",
            data.path + " is a file. Extract the CIFAR archive and choose the folder with the .bin files");
    for (const char* inner :
         {"cifar-10-binary", "cifar-10-batches-bin", "cifar-100-binary", "cifar-100-binary"})
        if (std::filesystem::is_directory(folder / inner, ignored)) folder /= inner;
    const auto has = [&](const char* name) { return std::filesystem::exists(folder / name, ignored); };
    if (!has("train.bin") && !has("data_batch_1.bin") &&
        (has("data_batch_1") || has("meta") || has("cifar-10-batches-py") || has("cifar-100-python")))
        refuseFile("data.path", data.path +
                                    " contains the Python version of CIFAR. Rondo never opens pickle files, "
                                    "because they can run code; download the binary version");
    CifarFiles set;
    if (std::error_code error; std::filesystem::exists(folder / "train.bin", error)) {
        set = {{folder / "train.bin"}, {folder / "test.bin"}, 2, data.coarse ? 0 : 1, data.coarse ? 20 : 100};
    } else {
        for (int i = 1; i <= 5; ++i)
            set.train.push_back(folder / ("data_batch_" + std::to_string(i) + ".bin"));
        set.test.push_back(folder / "test_batch.bin");
    }
    if (data.coarse && set.labelBytes == 1 && has("data_batch_1.bin"))
        throw BadInput(
            Problem{"data.coarse", "only CIFAR-100 has superclasses, but " + data.path + " is CIFAR-10"});
    set.namesFile = folder / (set.labelBytes == 1 ? "batches.meta.txt"
                              : data.coarse       ? "coarse_label_names.txt"
                                                  : "fine_label_names.txt");
    set.trainSamples = cifarRecords(set.train, set.labelBytes, data.train);
    set.testSamples = cifarRecords(set.test, set.labelBytes, data.test);
    return set;
}

Dataset CifarData::load(const LoadOptions& /*options*/) const {
    const CifarFiles set = findCifar(*this);
    requireMemoryForData(static_cast<std::uint64_t>((set.trainSamples + set.testSamples) * kCifarPixels),
                         "the images of " + path);
    Dataset data{readCifar(set, set.train, set.trainSamples), readCifar(set, set.test, set.testSamples)};
    std::vector<std::string>& names = data.schema.classes;
    std::ifstream list(set.namesFile);
    for (std::string name; std::ssize(names) <= set.classes && list >> name;) names.push_back(name);
    if (std::ssize(names) != set.classes) {
        names.clear();
        for (std::int64_t label = 0; label < set.classes; ++label) names.push_back(std::to_string(label));
        data.schema.notes.push_back("The classes are numbered, because " + set.namesFile +
                                    " is missing or does not list their names");
    }
    data.schema.summary = summaryOfSamples(data.train.shape, names, {set.trainSamples, set.testSamples});
    return data;
}

}  // namespace rondo
