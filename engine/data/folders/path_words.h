#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rondo {

enum class DataPart : std::uint8_t { Train, Validation, Test };
enum class FileContent : std::uint8_t { Samples, Features, Labels };

/// What the name of a file (without its ending) or of a folder says about the data in it. Words are divided
/// by separators, by a change of case, and between letters and digits: `Site1Val` has three.
struct NameMeaning {
    std::optional<DataPart> part = {};
    bool beginsWithPart = false;
    FileContent content = FileContent::Samples;
    std::string withoutPart = {};     ///< `site_1_X` of `site_1_X_train`
    std::string withoutContent = {};  ///< `site_1`
};
NameMeaning meaningOfName(const std::string& name, bool isFolder);

/// Turns `easttest.csv` into `east_test.csv` if another path has the word `east` or, say, `easttrain`.
/// Without that evidence, a name such as `contest.csv` stays as it is.
std::vector<std::string> withGluedPartsSeparated(std::vector<std::string> paths);

/// meaningOfName() for CsvData::earlierNames: only "train", "training", "test", "testing" and "validation"
/// count, and only between separators.
NameMeaning earlierMeaningOfName(const std::string& name);

/// Equal for names that differ only in case, separators, leading zeros and fillers such as "data" or "set".
/// Empty if the name has nothing else.
std::string keyOfName(const std::string& name);
/// The numbers in a key, as a key.
std::string numbersInKey(const std::string& key);
/// True if a key has only words such as "global" or "server", which stand for all clients.
bool meansAllClients(const std::string& key);

}  // namespace rondo
