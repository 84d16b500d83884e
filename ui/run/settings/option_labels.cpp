#include "ui/run/settings/option_labels.h"

#include <QStringList>
#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/model/named_models.h"
#include "engine/settings/run_spec_json.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/large_models.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

struct OptionName {
    std::string_view path, option;
    const char* label;
};

/// Options that are not listed are capitalised, with spaces for underscores.
constexpr OptionName kOptionNames[]{
    {"task", "train", "Training"},
    {"task", "serve", "Inference serving"},
    {"run_on", "threads", "This PC (threads)"},
    {"run_on", "processes", "This PC (processes)"},
    {"run_on", "gloo", "This PC (Gloo)"},
    {"batch_split", "speed", "By speed"},
    {"requests.arrivals", "burst", "Bursts"},
    {"requests.arrivals", "file", "From a file"},
    {"serving.kind", "tensor", "Tensor parallel"},
    {"serving.autoscaling.metric", "queue", "Queue length"},
    {"data.kind", "idx", "MNIST format (IDX)"},
    {"data.kind", "csv", "Table (CSV)"},
    {"data.kind", "images", "Image folder"},
    {"data.kind", "npy", "NumPy arrays"},
    {"data.kind", "cifar", "CIFAR"},
    {"data.missing", "refuse", "Report an error"},
    {"data.missing", "fill", "Impute"},
    {"data.missing", "drop", "Drop the row"},
    {"split.kind", "iid", "IID"},
    {"split.kind", "same", "Identical shards"},
    {"split.kind", "shards", "Label shards"},
    {"split.kind", "labels", "Few labels each"},
    {"split.kind", "writers", "By writer"},
    {"split.kind", "column", "By column"},
    {"model.kind", "logistic", "Logistic regression"},
    {"model.kind", "mlp", "MLP"},
    {"model.kind", "cnn", "CNN"},
    {"model.kind", "lenet", "LeNet-5"},
    {"model.kind", "small_cnn", "Small CNN"},
    {"model.kind", "resnet20", "ResNet-20"},
    {"model.kind", "layers", "Custom layers"},
    {"model.kind", "gpt", "GPT"},
    {"model.kind", "decoder", "Other decoder"},
    {"model.norm_kind", "layer", "LayerNorm"},
    {"model.norm_kind", "rms", "RMSNorm"},
    {"algorithm.framework", "pytorch", "PyTorch"},
    {"algorithm.overlap_gradients", "true", "On"},
    {"algorithm.overlap_gradients", "false", "Off"},
    {"model.norm", "batch", "Batch norm"},
    {"model.norm", "group", "Group norm"},
    {"model.weights", "shape_only", "Shape-only"},
    {"optimizer.kind", "sgd", "SGD"},
    {"optimizer.schedule", "step", "Step decay"},
    {"algorithm.kind", "single", "Single worker"},
    {"algorithm.kind", "all_reduce", "All-reduce"},
    {"algorithm.kind", "map_reduce", "MapReduce"},
    {"algorithm.kind", "tensor", "Tensor parallelism"},
    {"algorithm.kind", "hybrid", "Hybrid (3D)"},
    {"algorithm.kind", "federated", "Federated (FedAvg)"},
    {"algorithm.kind", "large_batch", "FedSGD"},
    {"algorithm.kind", "zero", "ZeRO (FSDP)"},
    {"algorithm.kind", "local_sgd", "Local SGD"},
    {"algorithm.outer.kind", "sgd", "SGD"},
    {"algorithm.outer.kind", "nesterov", "Nesterov (DiLoCo)"},
    {"algorithm.collective", "halving_doubling", "Halving-doubling"},
    {"algorithm.collective", "auto", "Automatic"},
    {"algorithm.collective", "send_first", "Send-first ring"},
    {"algorithm.mode", "stale", "Stale (SSP)"},
    {"algorithm.graph", "full", "Full graph"},
    {"algorithm.graph", "edges", "Custom edges"},
    {"algorithm.schedule", "gpipe", "GPipe"},
    {"algorithm.schedule", "1f1b", "1F1B"},
    {"algorithm.schedule", "interleaved", "Interleaved 1F1B"},
    {"algorithm.schedule", "zb_h1", "Zero bubble H1"},
    {"algorithm.schedule", "zb_h2", "Zero bubble H2"},
    {"algorithm.schedule", "pipedream", "PipeDream"},
    {"algorithm.schedule", "pipedream_2bw", "PipeDream-2BW"},
    {"algorithm.schedule", "zb_v", "ZB-V"},
    {"algorithm.schedule", "dualpipe_v", "DualPipeV"},
    {"algorithm.partition", "time", "Compute time"},
    {"algorithm.correction", "scaffold", "SCAFFOLD"},
    {"algorithm.correction", "fednova", "FedNova"},
    {"algorithm.server.kind", "average", "Average (FedAvg)"},
    {"algorithm.server.kind", "momentum", "Momentum (FedAvgM)"},
    {"algorithm.server.kind", "adagrad", "FedAdagrad"},
    {"algorithm.server.kind", "adam", "FedAdam"},
    {"algorithm.server.kind", "yogi", "FedYogi"},
    {"compression.kind", "fp16", "FP16"},
    {"compression.kind", "top_k", "Top-k"},
    {"compression.kind", "dgc", "DGC"},
    {"compression.kind", "quantize", "Quantisation"},
    {"compression.kind", "sign", "Sign (1 bit)"},
    {"compression.kind", "power_sgd", "PowerSGD"},
    {"attack.kind", "label_flip", "Label flipping"},
    {"attack.kind", "sign_flip", "Sign flipping"},
    {"attack.kind", "scale", "Scaling"},
    {"attack.kind", "noise", "Gaussian noise"},
    {"attack.kind", "alie", "A little is enough"},
    {"defence.kind", "multi_krum", "Multi-Krum"},
    {"defence.kind", "held_out", "Held-out loss"},
    {"privacy.kind", "dp", "Differential privacy"},
    {"privacy.secure_mode", "true", "On"},
    {"privacy.secure_mode", "false", "Off"},
    {"cluster.gpu.kind", "a100-80gb", "A100 80 GB"},
    {"cluster.gpu.kind", "a100-40gb", "A100 40 GB"},
    {"cluster.gpu.kind", "h100-80gb", "H100 80 GB"},
    {"cluster.gpu.kind", "h200", "H200"},
    {"cluster.gpu.kind", "b200", "B200"},
    {"cluster.gpu.kind", "l40s", "L40S"},
    {"cluster.gpu.kind", "a40", "A40"},
    {"cluster.gpu.kind", "a6000", "RTX A6000"},
    {"cluster.gpu.kind", "a10g", "A10G"},
    {"cluster.gpu.kind", "l4", "L4"},
    {"cluster.gpu.kind", "t4", "T4"},
    {"cluster.gpu.kind", "v100-32gb", "V100 32 GB"},
    {"cluster.gpu.kind", "v100-16gb", "V100 16 GB"},
    {"cluster.gpu.kind", "rtx5090", "RTX 5090"},
    {"cluster.gpu.kind", "rtx4090", "RTX 4090"},
    {"cluster.gpu.kind", "rtx3090", "RTX 3090"},
    {"cluster.devices.*.kind", "raspberry", "Raspberry Pi"},
    {"faults.*.kind", "slow", "Straggler"},
    {"faults.*.kind", "degrade_link", "Slow link"},
    {"faults.*.kind", "kill", "Crash"},
};

/// Three or more equal neighbours are counted: "48, 8 × 192".
QString listLabel(const boost::json::array& items) {
    QStringList parts;
    for (auto item = items.begin(); item != items.end();) {
        const auto same =
            std::find_if(item, items.end(), [&](const auto& other) { return other != *item; }) - item;
        const QString text = valueLabel({}, *item);
        parts << (same > 2 ? QStringLiteral("%1 × %2").arg(same).arg(text) : text);
        item += same > 2 ? same : 1;
    }
    return parts.join(QStringLiteral(", "));
}

}  // namespace

QString optionLabel(std::string_view path, std::string_view option) {
    if (const NamedModel* named = path == kNamedModelPath ? findNamedModel(option) : nullptr)
        return QString::fromUtf8(named->title);
    const std::string generic = genericPath(path);
    for (const OptionName& name : kOptionNames)
        if (name.option == option && name.path == generic) return tr(name.label);
    const QString words = QString::fromStdString(std::string(option)).replace('_', ' ');
    return words.left(1).toUpper() + words.mid(1);
}

QString valueLabel(const FormRow& row, const boost::json::value& value) {
    if (value.is_null()) return tr("none");
    if (value.is_bool()) return value.get_bool() ? tr("on") : tr("off");
    if (value.is_array()) return listLabel(value.get_array());
    if (value.is_string())
        return row.choices.empty() ? QString::fromUtf8(value.get_string().c_str())
                                   : optionLabel(row.path, value.get_string());
    if (!value.is_number()) return QString::fromStdString(prettyPrint(value));
    const QString number = QString::fromStdString(plainNumber(value.to_number<double>()));
    QString unit = QString::fromStdString(row.unit);
    if (unit.isEmpty() || unit == u'×') return number + unit;
    if (unit == QLatin1String("1/s")) return tr("%1 per second").arg(number);
    return number + ' ' +
           (number == u'1' && row.editor == FormRow::Editor::Integer ? singularOf(unit) : unit);
}

QString singularOf(const QString& noun) {
    return noun.chopped(noun.endsWith(u"ches") || noun.endsWith(u"sses") ? 2 : noun.endsWith(u's') ? 1 : 0);
}

}  // namespace rondo::ui
