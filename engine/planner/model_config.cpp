#include "engine/planner/model_config.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cctype>
#include <filesystem>
#include <span>
#include <utility>

#include "engine/base/json/read_json.h"
#include "engine/base/quantity.h"
#include "engine/base/text_file.h"
#include "engine/planner/model_types.h"
#include "engine/settings/described.h"

namespace rondo {

namespace {

/// Long-context models were pretrained on shorter sequences than they accept.
constexpr std::int64_t kMaxPretrainingSequence = 8192;

/// "GPTNeoX" and "gpt_neox" both become "gptneox". Empty for anything but a string.
std::string bareTypeName(const boost::json::value* name) {
    std::string bare;
    for (const unsigned char c : name && name->is_string() ? std::string_view(name->get_string()) : "")
        if (std::isalnum(c)) bare += static_cast<char>(std::tolower(c));
    return bare;
}

/// A multimodal model has its language model in an object of its own.
ConfigKeys languageModelKeys(const ConfigKeys& file) {
    for (const char* key : {"text_config", "llm_config", "language_config"})
        if (auto inner = file.inner(key)) return *std::move(inner);
    return file;
}

/// Code of its own may add experts to a dense type, which transformers' class would not count.
void refuseExperts(const ConfigKeys& config, std::string_view type) {
    for (const char* key : {"num_local_experts", "num_experts", "n_routed_experts", "moe_num_experts"})
        if (config.number(key) > 1)
            config.refuse(key,
                          "mixture-of-experts layers are not part of the model_type " + std::string(type));
}

/// True if a word of the key suggests a size, and none says that it is about something without parameters.
bool looksLikeSize(const std::string& key) {
    const auto hasAny = [words = '_' + key + '_'](std::initializer_list<const char*> wanted) {
        return std::ranges::any_of(wanted, [&](const char* word) {
            return words.find('_' + std::string(word) + '_') != std::string::npos;
        });
    };
    return hasAny({"size", "dim", "dims", "width", "rank", "channels", "num", "n", "d", "heads", "layers",
                   "experts"}) &&
           !hasAny({"window", "chunk", "block", "blocks", "rotary", "rope", "position", "positions", "seq",
                    "batch", "beams", "ep", "tp", "topk", "image", "patch", "vision", "audio", "mm"});
}

/// Python writes these words for numbers that JSON lacks. They become texts, which only matter as a size.
std::string withQuotedNonFinite(std::string_view json) {
    std::string quoted;
    bool inText = false;
    while (!json.empty()) {
        std::size_t length = inText && json.front() == '\\' ? 2 : 1;
        if (json.front() == '"') inText = !inText;
        for (const std::string_view word : {"-Infinity", "Infinity", "NaN"})
            if (!inText && json.starts_with(word)) length = word.size();
        const std::string_view quote = length > 2 ? "\"" : "", piece = json.substr(0, length);
        quoted.append(quote).append(piece).append(quote);
        json.remove_prefix(piece.size());
    }
    return quoted;
}

/// Reads one configuration, and throws BadInput at the first problem.
class ModelConfigReader {
  public:
    explicit ModelConfigReader(const boost::json::object& file)
        : file_(file, omitted_), config_(languageModelKeys(file_)) {}

    ImportedModel read() {
        const ModelType& type = modelType();
        if (!type.mixture)
            for (const ConfigKeys* keys : {&file_, &config_}) refuseExperts(*keys, type.name);
        const ModelType::Defaults& usual = type.defaults;
        LanguageModel model{type.parts};
        model.layers =
            size({"num_hidden_layers", "n_layer", "n_layers", "num_layers"}, kMaxDecoderLayers, usual.layers);
        model.width = size({"hidden_size", "n_embd", "n_embed", "d_model"}, 1 << 17, usual.width);
        model.heads = size({"num_attention_heads", "n_head", "n_heads", "num_heads"}, 1024, usual.heads);
        model.vocabulary = size({"vocab_size"}, 1 << 22, usual.vocabulary);
        model.mlpWidth = usual.mlpWidth > 0
                             ? size({type.keys.mlpWidth}, 1 << 20, usual.mlpWidth)
                             : config_.size({type.keys.mlpWidth}, 1 << 20).value_or(4 * model.width);
        model.kvHeads = model.heads;
        if (type.keys.groupedQueries) readHeads(model, usual.kvHeads);
        readContext(model, usual.context);
        model.tiedEmbeddings =
            config_.flag("tie_word_embeddings", usual.tiedEmbeddings || file_.flag("tie_word_embeddings"));
        if (type.readOptions) type.readOptions(config_, model);
        if (model.parts.experts.count == 0) model.parts.experts = {};
        for (const LayerModule* module : {&model.parts.linearAttention, &model.parts.extraAttention})
            if (module->parameters > kMaxExtraParameters)
                config_.refuse("model_type",
                               "the attention of one layer has " + groupedDigits(module->parameters) +
                                   " parameters, but the limit is " + groupedDigits(kMaxExtraParameters));
        noteOmittedKeys();
        noteOtherArchitecture(type);
        noteIgnoredKeys(model);
        noteUnknownSizes();
        return {model, std::move(notes_), sequenceNote_};
    }

  private:
    const boost::json::value* typeName() const {
        return (config_.given("model_type") ? config_ : file_).given("model_type");
    }

    const ModelType& modelType() {
        const boost::json::value* name = typeName();
        if (!name) {
            const bool gpt = config_.given("n_embd") != nullptr;
            notes_.push_back(std::string("The file has no model_type, so it is read as a ") +
                             (gpt ? "GPT." : "Llama."));
            return *findModelType(gpt ? "gpt2" : "llama");
        }
        if (const ModelType* type = name->is_string() ? findModelType(name->get_string()) : nullptr)
            return *type;
        std::string known;
        for (const ModelType& type : modelTypes()) known.append(known.empty() ? "" : ", ").append(type.name);
        config_.refuse("model_type", shown(*name) + " is not supported; expected one of " + known);
    }

    std::int64_t size(ConfigKeys::Names keys, std::int64_t max, std::int64_t usual) {
        if (!typeName() && !config_.size(keys, max))
            config_.refuse(*keys.begin(), "missing; a Hugging Face config.json gives the model's shape");
        return config_.sizeOr(keys, usual, max);
    }

    void readHeads(LanguageModel& model, std::int64_t usualKvHeads) {
        const char* const key = "num_key_value_heads";
        const bool hasDefault = usualKvHeads > 0 && model.heads % usualKvHeads == 0 && !config_.isNull(key);
        model.kvHeads =
            hasDefault ? size({key}, 1024, usualKvHeads) : config_.size({key}, 1024).value_or(model.heads);
        if (const auto headSize = config_.size({"head_dim"}, 4096)) model.parts.headSize = headSize;
        if (model.queryWidth() == model.width) model.parts.headSize.reset();
    }

    void readContext(LanguageModel& model, std::int64_t usual) {
        const auto context = config_.size({"max_position_embeddings", "n_positions", "n_ctx", "max_seq_len",
                                           "max_sequence_length", "seq_length", "model_max_length"});
        model.sequence = std::min(context.value_or(usual), kMaxPretrainingSequence);
        if (model.parts.learnedPositions) {
            model.parts.positions =
                config_.size({"max_position_embeddings", "n_positions"}, 1 << 20).value_or(usual);
            model.sequence = std::min(context.value_or(usual), model.parts.positions);
        }
        const std::string assumed =
            "training sequences of " + groupedDigits(model.sequence) + " tokens are assumed.";
        if (!context)
            sequenceNote_ = "The file gives no context length, so " + assumed;
        else if (*context > model.sequence)
            sequenceNote_ = "The model accepts " + groupedDigits(*context) + " tokens, but " + assumed;
        if (!sequenceNote_.empty()) notes_.push_back(sequenceNote_);
    }

    void noteOmittedKeys() {
        std::string keys;
        for (const std::string& entry : omitted_) keys.append(keys.empty() ? "" : ", ").append(entry);
        if (!keys.empty()) notes_.push_back("Omitted keys take the defaults of transformers: " + keys + '.');
    }

    void noteOtherArchitecture(const ModelType& type) {
        const bool multimodal =
            file_.given("text_config") || file_.given("vision_config") || file_.given("mm_vision_tower");
        if (multimodal)
            notes_.emplace_back("Only the language model is planned, without the vision or audio encoder.");
        const boost::json::value* listed = file_.given("architectures");
        if (!listed || !listed->is_array()) return;
        const boost::json::value name(type.name);
        for (const boost::json::value& architecture : listed->get_array()) {
            const std::string bare = bareTypeName(&architecture);
            if (bare == bareTypeName(&name) + "forcausallm" || bare == bareTypeName(&name) + "lmheadmodel" ||
                bare == bareTypeName(file_.given("model_type")) + "forconditionalgeneration")
                continue;
            return notes_.push_back("The architectures entry " + shown(architecture) +
                                    " is not known, so the model is counted as the standard " +
                                    std::string(type.name) + " language model.");
        }
    }

    void noteIgnoredKeys(const LanguageModel& model) {
        const boost::json::value* slides = config_.given("use_sliding_window");
        if (const double window = config_.number("sliding_window");
            window > 0 && (!slides || *slides != false))
            notes_.push_back(
                "Sliding-window attention is planned as full attention, which overestimates the time of "
                "sequences above " +
                quantityText(window, Quantity::Count) + " tokens.");
        if (const double chunk = config_.number("attention_chunk_size"); chunk > 0)
            notes_.push_back(
                "Chunked attention is planned as full attention, which overestimates the time of sequences "
                "above " +
                quantityText(chunk, Quantity::Count) + " tokens.");
        if (config_.given("index_topk") || config_.given("index_topk_blocks") ||
            config_.given("sparse_attention_config"))
            notes_.emplace_back(
                "Sparse attention is planned as full attention, which overestimates the time of long "
                "sequences.");
        if (config_.number("num_nextn_predict_layers") > 0 || config_.number("mtp_num_hidden_layers") > 0)
            notes_.emplace_back("The multi-token prediction module is left out, as in transformers.");
        if (config_.number("expansion_ratio", 4) != 4 && model.mlpWidth == 4 * model.width)
            notes_.emplace_back(
                "expansion_ratio is ignored, as in transformers. Set the MLP width to apply it.");
        if (const boost::json::value* cross = config_.given("add_cross_attention"); cross && *cross == true)
            notes_.emplace_back("add_cross_attention is ignored, so the parameter count is too low.");
    }

    void noteUnknownSizes() {
        constexpr std::size_t kMaxNamedKeys = 8;
        std::vector<std::string> keys = config_.unreadNumbers();
        std::erase_if(keys, [](const std::string& key) { return !looksLikeSize(key); });
        if (keys.empty()) return;
        std::string named;
        for (const std::string& key : std::span(keys).first(std::min(keys.size(), kMaxNamedKeys)))
            named.append(named.empty() ? "" : ", ").append(shown(boost::json::value(key)));
        if (keys.size() > kMaxNamedKeys)
            named += " and " + std::to_string(keys.size() - kMaxNamedKeys) + " more";
        notes_.push_back("The parameter count may be wrong, because " + named +
                         (keys.size() == 1 ? " looks like a size but is" : " look like sizes but are") +
                         " not known for this model_type.");
    }

    std::vector<std::string> omitted_, notes_;
    std::string sequenceNote_;
    const ConfigKeys file_, config_;
};

}  // namespace

Result<ImportedModel> parseModelConfig(const std::string& file, std::string bytes) {
    auto json = parseSettingsFile(file, bytes);
    if (!json) {
        const std::string text = textFrom(std::move(bytes));
        if (std::string quoted = withQuotedNonFinite(text); quoted != text)
            json = parseSettingsFile(file, std::move(quoted));
    }
    if (!json) return json.problems();
    if (!json->is_object())
        return Problem{file, shown(*json) + ", expected the object of a Hugging Face config.json"};
    try {
        return ModelConfigReader(json->as_object()).read();
    } catch (const BadInput& bad) {
        return Problem{file, bad.what()};
    }
}

Result<ImportedModel> readModelConfig(const std::string& path) {
    constexpr std::size_t kMaxConfigBytes = 4U << 20U;
    std::error_code unknown;
    const std::string file = std::filesystem::is_directory(path, unknown)
                                 ? (std::filesystem::path(path) / "config.json").string()
                                 : path;
    auto bytes = readBytes(file, kMaxConfigBytes, "a model configuration");
    if (!bytes) return bytes.problems();
    return parseModelConfig(file, std::move(bytes).value());
}

}  // namespace rondo
