#include <boost/json/object.hpp>
#include <filesystem>
#include <stdexcept>

#include "app/cli/commands.h"
#include "app/command_line/program.h"
#include "engine/algorithms/federated/device_inference.h"
#include "engine/base/atomic_file.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/text.h"
#include "engine/quantization/c_export.h"
#include "engine/quantization/quantization_report.h"
#include "engine/quantization/quantization_samples.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/model_data.h"

namespace rondo::cli {

int quantizeCommand(const QuantizeOptions& options) {
    const SavedModel model = modelIn(options.file, options.settings, options.data);
    const ActivationRanges ranges = rangesOf(model, options.file);
    const Dataset data = dataOf(model, options.file);
    const QuantizationReport report = evaluateQuantization(model.plan, model.weights, ranges, data.test);
    const std::vector<std::string>& classes = data.schema.classes;
    if (!options.json) {
        print(textOf(report) + classesText(classes) + "\n");
        return kDone;
    }
    boost::json::value json = toJson(report);
    json.as_object()["classes"] = boost::json::array(classes.begin(), classes.end());
    json.as_object()["weight_sample"] = weightSampleOf(model.plan, model.weights, ranges);
    json.as_object()["c_excerpt"] = cExcerptOf(cFileOf(model, options.file));
    print(prettyPrint(json) + "\n");
    return kDone;
}

int exportWeightsCommand(const ExportModelOptions& options) {
    const int bits = options.bits.value_or(32);
    if (bits != 32 && bits != 16)
        throw BadInput(Problem{"--bits", std::to_string(bits) + ", expected 32 or 16"});
    const SavedModel model = modelIn(options.file, options.settings);
    const std::string out =
        options.out.empty() ? newFileName(std::filesystem::path(options.file).stem().string(), ".safetensors")
                            : options.out;
    if (Problems problems = writeWeights(out, model.spec, model.plan, model.weights, model.trained,
                                         bits == 16 ? Precision::Half : Precision::Float);
        !problems.empty())
        throw std::runtime_error(textOf(problems));
    const std::string said = options.json ? prettyPrint({{"to", options.to}, {"file", out}, {"bits", bits}})
                                          : out + ": " + counted(model.plan.parameters(), "parameter") +
                                                " in fp" + std::to_string(bits);
    print(said + "\n");
    return kDone;
}

int exportCCommand(const ExportModelOptions& options) {
    const int bits = options.bits.value_or(8);
    if (bits != 8 && bits != 4) throw BadInput(Problem{"--bits", std::to_string(bits) + ", expected 8 or 4"});
    const Precision precision = bits == 4 ? Precision::Int4 : Precision::Int8;
    const SavedModel model = modelIn(options.file, options.settings, options.data);
    const std::string text = cFileOf(model, options.file, precision, options.rawInputs.value_or(false));
    if (options.out == "-") {
        print(text);
        return kDone;
    }
    const std::string out = options.out.empty()
                                ? newFileName(std::filesystem::path(options.file).stem().string(), ".c")
                                : options.out;
    if (!writeFile(out, text)) return kRunFailed;
    const ModelFootprint footprint = footprintOf(model.plan, precision);
    const std::vector<DeviceInference> devices = estimateDeviceInference(footprint, model.plan.input);
    const std::string avr = avrLimitOf(model.plan, precision);
    if (options.json) {
        boost::json::object json{{"to", "c"},
                                 {"file", out},
                                 {"bits", bits},
                                 {"flash_bytes", footprint.flash},
                                 {"ram_bytes", footprint.ram},
                                 {"multiplications", footprint.multiplications},
                                 {"compiles_for_avr", avr.empty()}};
        JsonFieldWriter writer(json);
        writer("devices", devices);
        print(prettyPrint(json) + "\n");
        return kDone;
    }
    const std::string figures = ": " + std::to_string(footprint.flash) + " bytes of flash, " +
                                std::to_string(footprint.ram) + " bytes of RAM, " +
                                counted(footprint.multiplications, "multiplication") +
                                " per inference; compile it with cc -std=c99\n";
    print(out + figures + (avr.empty() ? "" : avr + "\n") + "\n" + textOf(devices));
    return kDone;
}

}  // namespace rondo::cli
