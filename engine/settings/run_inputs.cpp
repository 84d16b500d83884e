#include "engine/settings/run_inputs.h"

#include <filesystem>
#include <type_traits>

#include "engine/base/user_path.h"
#include "engine/data/images/idx.h"
#include "engine/data/images/picture.h"

namespace rondo {

namespace {

/// Deeper than any reader looks for samples.
constexpr int kMaxDataFolderDepth = 10;

/// NumPy's arrays, and binary batches with their lists of class names.
bool hasArrayFileName(std::string_view name) {
    return name.ends_with(".npy") || name.ends_with(".bin") || name.ends_with("meta.txt") ||
           name.ends_with("label_names.txt");
}

void addIdxInputs(const std::string& path, std::vector<InputFile>& inputs) {
    try {
        const IdxSet set = findIdxSet(path, true);
        for (const std::string& file : {set.trainImages, set.trainLabels, set.testImages, set.testLabels})
            inputs.push_back({"data.path", file});
    } catch (const BadInput&) {
        return;  // the run will refuse this data before it writes anything
    }
}

}  // namespace

std::vector<InputFile> inputsOf(const DataSpec& data) {
    std::vector<InputFile> inputs;
    std::visit(
        [&]<class Kind>(const Kind& kind) {
            if constexpr (requires { kind.testPath; })
                inputs.push_back({"data.test_path", resolvedPath(kind.testPath)});
            if constexpr (requires { kind.path; }) {
                const std::string path = resolvedPath(kind.path);
                inputs.push_back({"data.path", path});
                std::error_code error;
                if (std::is_same_v<Kind, IdxData>)
                    addIdxInputs(path, inputs);
                else if (std::filesystem::is_directory(path, error))
                    inputs.push_back({"data.path", path,
                                      std::is_same_v<Kind, ImagesData> ? hasPictureName : hasArrayFileName,
                                      kMaxDataFolderDepth});
                else if (hasArrayFileName(path))  // one file stands for those beside it
                    inputs.push_back({"data.path",
                                      std::filesystem::absolute(path, error).parent_path().string(),
                                      hasArrayFileName});
            }
        },
        data);
    return inputs;
}

std::vector<InputFile> inputsOf(const RunSpec& spec) {
    std::vector<InputFile> inputs = inputsOf(spec.data);
    inputs.push_back({"model.start_from", resolvedPath(spec.weights.startFrom)});
    inputs.push_back({"distill.teacher", resolvedPath(spec.distill.from)});
    inputs.push_back({"requests.path", resolvedPath(spec.requests.path)});
    return inputs;
}

}  // namespace rondo
