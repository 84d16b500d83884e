#pragma once

#include <boost/json/array.hpp>
#include <span>
#include <string>
#include <vector>

#include "engine/base/output_check.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The contents of a file or folder that runs read.
struct InputPrint {
    std::string setting;  ///< "data.path"
    std::string path;
    std::string sha256;  ///< empty if it cannot be read
};
boost::json::array toJson(std::span<const InputPrint> prints);
/// The `inputs` of a report.
std::vector<InputPrint> inputPrintsIn(const boost::json::value& report);

/// The first of `stored` that `present` has with other contents; null if there is none.
const InputPrint* changedInput(std::span<const InputPrint> stored, std::span<const InputPrint> present);
/// True if both have the same settings with the same contents, wherever the files are.
bool haveSameContents(std::span<const InputPrint> a, std::span<const InputPrint> b);

/// The files of some runs. Pipes are left out, since they can be read only once.
class WatchedInputs {
  public:
    /// Reads all of them. A run's report has a fingerprint of its data, so that may be left out.
    explicit WatchedInputs(std::span<const RunSpec> specs, bool withData = true);

    const std::vector<InputPrint>& prints() const { return prints_; }
    /// True if a file was written, added or removed since the last reading. It opens no file.
    bool wereTouched() const { return stamp() != stamp_; }
    void readAgain();

  private:
    struct Input {
        InputFile source;
        bool readsAnyFile = false;  ///< as a folder of tables or texts does
    };
    /// In the order of their names.
    static std::vector<std::string> filesOf(const Input& input);
    std::size_t stamp() const;

    std::vector<Input> inputs_;
    std::vector<InputPrint> prints_;
    std::size_t stamp_ = 0;
};

}  // namespace rondo
