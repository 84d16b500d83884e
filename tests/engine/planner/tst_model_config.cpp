// Hugging Face configurations against the parameter counts of their models.
#include <QFile>
#include <QJsonDocument>
#include <QJsonObject>

#include "engine/model/language_model_plan.h"
#include "engine/model/named_models.h"
#include "engine/planner/model_config.h"
#include "engine/planner/model_parts.h"
#include "engine/planner/model_types.h"
#include "engine/planner/plan_json.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_model_config {

using namespace rondo;

LanguageModel named(std::string_view name) {
    return findNamedModel(name)->model;
}

ImportedModel modelIn(const QString& config) {
    return valueOrThrow(parseModelConfig("config.json", config.toStdString()));
}

QList<QJsonObject> transformersCounts() {
    QFile file(test::sourcePath("tests/engine/planner/transformers_counts.jsonl"));
    if (!file.open(QIODevice::ReadOnly)) throw std::runtime_error("the counts cannot be read");
    QList<QJsonObject> counts;
    while (!file.atEnd()) counts << QJsonDocument::fromJson(file.readLine()).object();
    return counts;
}

const std::string kLlamaConfig =
    R"({"architectures": ["LlamaForCausalLM"], "model_type": "llama", "hidden_size": 4096,
  "intermediate_size": 14336, "max_position_embeddings": 131072, "num_attention_heads": 32, "num_hidden_layers": 32,
  "num_key_value_heads": 8, "rope_scaling": {"factor": 8.000}, "tie_word_embeddings": false, "vocab_size": 128256})";

class TestModelConfig : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void expertsInALatentSpace_haveNarrowMatricesAndTwoProjections() {
        const QString config(
            R"({%1 "model_type": "kimi_linear", "num_hidden_layers": 3, "hidden_size": 2048, "num_experts": 16, "moe_intermediate_size": 512})");
        const LanguageModel wide = modelIn(config.arg("")).model,
                            narrow = modelIn(config.arg(R"("routed_expert_hidden_size": 256,)")).model;
        constexpr std::int64_t kSavedInALayer = 16 * 3 * 512 * (2048 - 256) - 2 * 2048 * 256;
        QCOMPARE(wide.parameters() - narrow.parameters(), 2 * kSavedInALayer);
        QVERIFY(withParts(wide, partAssignments(narrow))->parts == narrow.parts);
    }

    void anUnknownKeyThatLooksLikeASize_isNamed_butNoneInAModelThatIsCountedExactly() {
        const auto doubts = [](const QString& config) {
            std::string all;
            for (const std::string& note : modelIn(config).notes)
                if (note.find("may be wrong") != std::string::npos) all += note;
            return all;
        };
        VERIFY_FACTS(doubts(R"({"model_type": "llama", "adapter_dim": 64, "bos_token_id": 7})"),
                     "…because \"adapter_dim\" looks like a size…");
        std::string falseAlarms;
        for (const QJsonObject& row : transformersCounts())
            falseAlarms += doubts(QJsonDocument(row["config"].toObject()).toJson());
        QVERIFY2(falseAlarms.empty(), falseAlarms.c_str());
    }

    void publishedModels_areCountedExactly_data() {
        QTest::addColumn<QString>("config");
        QTest::addColumn<qint64>("parameters");
        const auto row = [](const char* name, qint64 parameters, const char* type, std::array<int, 3> shape,
                            const char* more = "") {
            const QString config(
                R"({%1 "model_type": "%2", "n_layer": %3, "hidden_size": %4, "n_head": %5})");
            QTest::newRow(name) << config.arg(more, type).arg(shape[0]).arg(shape[1]).arg(shape[2])
                                << parameters;
        };
        row("Qwen3 0.6B", 596'049'920, "qwen3", {28, 1024, 16},
            R"("num_key_value_heads": 8, "intermediate_size": 3072, "tie_word_embeddings": true,)");
        row("Qwen2 7B", 7'615'616'512, "qwen2", {28, 3584, 28},
            R"("num_key_value_heads": 4, "intermediate_size": 18944, "vocab_size": 152064,)");
        row("Mistral NeMo", 12'247'782'400, "mistral", {40, 5120, 32},
            R"("head_dim": 128, "vocab_size": 131072,)");
        row("Phi-2", 2'779'683'840, "phi", {32, 2560, 32}, R"("intermediate_size": 10240,)");
        row("Phi-3 mini", 3'821'079'552, "phi3", {32, 3072, 32});
        row("Gemma 7B", 8'537'680'896, "gemma", {28, 3072, 16});
        row("Gemma 2 2B", 2'614'341'888, "gemma2", {26, 2304, 8});
        row("Gemma 3 1B", 999'885'952, "gemma3_text", {26, 1152, 4},
            R"("num_key_value_heads": 1, "intermediate_size": 6912, "vocab_size": 262144,)");
        row("OLMo 7B", 6'888'095'744, "olmo", {32, 4096, 32});
        row("OLMo 2 7B", 7'298'617'344, "olmo2", {32, 4096, 32}, R"("vocab_size": 100352,)");
        row("Pythia 70M", 70'426'624, "gpt_neox", {6, 512, 8},
            R"("intermediate_size": 2048, "vocab_size": 50304,)");
        row("OPT 125M", 125'239'296, "opt", {12, 768, 12});
        row("OPT 350M", 331'196'416, "opt", {24, 1024, 16},
            R"("ffn_dim": 4096, "word_embed_proj_dim": 512, "do_layer_norm_before": false,)");
        row("Falcon 7B", 6'921'720'704, "falcon", {32, 4544, 71});
        row("Falcon 40B", 41'303'293'952, "falcon", {60, 8192, 128},
            R"("new_decoder_architecture": true, "num_kv_heads": 8,)");
        row("BLOOM", 176'247'271'424, "bloom", {70, 14336, 112});
        row("MPT 7B", 6'649'286'656, "mpt", {32, 4096, 32}, R"("vocab_size": 50432,)");
        row("GPT-J", 6'050'882'784, "gptj", {28, 4096, 16});
        row("SantaCoder", 1'124'886'528, "gpt_bigcode", {24, 2048, 16},
            R"("n_positions": 2048, "vocab_size": 49280,)");
        row("StarCoder2 3B", 3'030'371'328, "starcoder2", {30, 3072, 24});
    }
    void publishedModels_areCountedExactly() {
        QFETCH(QString, config);
        QFETCH(qint64, parameters);
        const LanguageModel model = modelIn(config).model;
        QCOMPARE(model.parameters(), parameters);
        QCOMPARE(planLanguageModel(model).parameters(), parameters);
    }

    /// count_with_transformers.py wrote the file.
    void variedConfigs_areCountedAsInTransformers() {
        for (const QJsonObject& expected : transformersCounts()) {
            const QByteArray config = QJsonDocument(expected["config"].toObject()).toJson();
            const LanguageModel model = modelIn(config).model;
            QVERIFY2(model.parameters() == expected["parameters"].toInteger(), config);
            QVERIFY2(model.activeParameters() == expected["active"].toInteger(), config);
            QVERIFY2(planLanguageModel(model).parameters() == model.parameters(), config);
        }
    }

    void everyType_survivesSettingsAndTheCommandLine() {
        QMultiMap<QString, QJsonObject> configs;
        for (const QJsonObject& counted : transformersCounts())
            configs.insert(counted["config"]["model_type"].toString().remove("_text"),
                           counted["config"].toObject());
        for (const ModelType& type : mixedModelTypes())
            QVERIFY2(configs.contains(type.name.data()), type.name.data());
        for (const ModelType& type : modelTypes())
            if (!configs.contains(type.name.data()))
                configs.insert(type.name.data(), {{"model_type", type.name.data()}});
        for (const QJsonObject& config : std::as_const(configs)) {
            const LanguageModel model = modelIn(QJsonDocument(config).toJson()).model;
            QVERIFY(languageModelOf(valueOrThrow(runSpecFrom(settingsJsonOf({model}, {}))).model) == model);
            LanguageModel plain = model;
            plain.parts = model.isGpt() ? gptParts() : DecoderParts();
            QVERIFY(valueOrThrow(withParts(plain, partAssignments(model))) == model);
        }
    }

    void pythonsInfinityAndNan_areRead_unlessTheyAreASize() {
        const QString config = QString::fromStdString(kLlamaConfig);
        QVERIFY(modelIn(QString(config).replace("8.000", "[-Infinity, NaN, \"NaN \\\" Infinity\"]")).model ==
                named("llama3-8b"));
        VERIFY_FACTS(
            parseModelConfig("c.json", QString(config).replace("4096", "Infinity").toStdString()).error(),
            "c.json: hidden_size: …Infinity…");
    }

    void guesses_areNoted() {
        const ImportedModel llava = modelIn(
            R"({"model_type": "llava", "architectures": ["Own"], "text_config": {"max_sequence_length": 4096}})");
        QVERIFY(llava.model == named("llama2-7b") && llava.notes.size() == 3);
        VERIFY_FACTS(llava.notes[0] + llava.notes[1] + llava.notes[2],
                     "…vocab_size = 32000…Only the language model…architectures…Own…");
    }

    void shorterSequences_keepTheLearnedPositions() {
        LanguageModel model = named("gpt2");
        model.sequence = 128;
        QCOMPARE(languageModelOf(modelSpecOf(model))->parameters(), named("gpt2").parameters());
    }

    void aConfig_givesTheNamedModel_howeverItWasSaved() {
        std::string utf16 = "\xFF\xFE";
        for (const char letter : kLlamaConfig) utf16.append({letter, '\0'});
        for (const std::string& bytes : {kLlamaConfig, "\xEF\xBB\xBF" + kLlamaConfig + "\r\n", utf16}) {
            const ImportedModel imported = valueOrThrow(parseModelConfig("config.json", bytes));
            QVERIFY(imported.model == named("llama3-8b"));
            QCOMPARE(
                imported.notes,
                std::vector<std::string>{
                    "The model accepts 131,072 tokens, but training sequences of 8,192 tokens are assumed."});
        }
        const auto gpt2 = parseModelConfig(
            "c",
            R"({"model_type": "gpt2", "n_layer": 12, "n_embd": 768, "n_head": 12, "n_inner": null, "n_positions": 1024, "vocab_size": 50257})");
        QVERIFY(gpt2->model == named("gpt2") && gpt2->notes.empty());
    }

    void aConfigThatWouldBeMiscounted_isRefused() {
        const auto refusal = [](const char* from, const char* to) {
            const auto imported = parseModelConfig(
                "c.json", QString::fromStdString(kLlamaConfig).replace(from, to).toStdString());
            return imported ? QString() : QString::fromStdString(imported.error());
        };
        QVERIFY(refusal("\"rope_scaling", "\"num_local_experts\": 8, \"rope_scaling")
                    .startsWith("c.json: num_local_experts: mixture"));
        QVERIFY(refusal("\"llama\"", "\"bert\"").startsWith("c.json: model_type: \"bert\" is not supported"));
        QVERIFY(refusal("4096", "-1").startsWith("c.json: hidden_size: -1, expected"));
        QVERIFY(parseModelConfig("c.json", "{}").error().starts_with("c.json: num_hidden_layers: missing"));
    }
};

RONDO_TEST(TestModelConfig)

}  // namespace tst_model_config

#include "tst_model_config.moc"
