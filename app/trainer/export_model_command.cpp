#include <boost/json/value.hpp>
#include <filesystem>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/model_file.h"
#include "engine/base/atomic_file.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

int exportModelCommand(const ExportModelOptions& options) {
    const bool onnx = options.to == "onnx";
    const std::string out =
        options.out.empty()
            ? newFileName(std::filesystem::path(options.file).stem().string(), onnx ? ".onnx" : ".pt")
            : options.out;
    const std::string inputs =
        exportModel(modelIn(options.file, options.settings), options.to, out, options.rawInputs);
    const std::string hint = onnx ? "open it with ONNX Runtime" : "open it with torch.jit.load";
    const std::string said =
        options.json ? prettyPrint({{"to", options.to}, {"file", out}}) : out + ": " + hint;
    print(said + "\n");
    if (!options.json && !inputs.empty()) print("Inputs: " + inputs + "\n");
    return kDone;
}

}  // namespace rondo::cli
