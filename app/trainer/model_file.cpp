#include "app/trainer/model_file.h"

#include <stdexcept>

#include "app/trainer/onnx_file.h"
#include "engine/base/atomic_file.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/tensors/torch_script.h"

namespace rondo::cli {

std::string exportModel(const SavedModel& model, std::string_view kind, const std::string& file,
                        std::optional<bool> rawInputs) {
    if (kind != "onnx" && kind != "torch" && kind != "c")
        throw BadInput(Problem{"--to", std::string(kind) + ", expected onnx, torch or c"});
    std::string bytes, inputs;
    if (kind == "c") {
        bytes = cFileOf(model, file, Precision::Int8, rawInputs.value_or(false));
    } else {
        const ExportedData data =
            exportedDataOf(model, file, rawInputs.value_or(model.trained && !model.plan.input.isSequence()));
        bytes = kind == "onnx" ? onnxOf(model.plan, model.weights, data)
                               : torchScriptOf(model.plan, model.weights, data);
        if (data.schema) inputs = data.inputFormat();
    }
    AtomicFile out(file);
    out.write(std::as_bytes(std::span(bytes)));
    if (Problems problems = out.finish(); !problems.empty()) throw std::runtime_error(textOf(problems));
    return inputs;
}

std::string_view modelKindOf(std::string_view file) {
    if (file.ends_with(".onnx")) return "onnx";
    if (file.ends_with(".c")) return "c";
    if (file.ends_with(".pt") || file.ends_with(".torchscript")) return "torch";
    return {};
}

}  // namespace rondo::cli
