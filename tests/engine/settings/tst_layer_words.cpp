#include <QTest>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value_from.hpp>

#include "engine/base/typed_input.h"
#include "engine/model/layer_outline.h"
#include "engine/model/model_part.h"
#include "engine/model/model_plan.h"
#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/spec/layer_words.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_layer_words {

using namespace rondo;

namespace {

using Texts = std::vector<std::string>;
const SampleShape kDigits{{1, 28, 28}, 10};
const Texts kFedAvgCnn{"conv 32 5x5 same", "relu",       "pool 2", "conv 64 5x5 same", "relu",
                       "pool 2",           "linear 512", "relu"};

/// All that cost, weights and division of a model depend on.
QString textOf(const ModelPlan& plan) {
    QString text;
    const auto add = [&text](const auto&... values) { ((text += QString::number(values) + ' '), ...); };
    for (const LayerPlan& layer : plan.layers) {
        text += '\n' + QString::fromStdString(layer.name) + ": ";
        for (const auto side : layer.outputShape) add(side);
        for (const OpPlan& op : layer.ops) {
            text += "\n  ";
            for (const FixedPlan& fixed : op.before)
                add(static_cast<int>(fixed.kind), fixed.size.area(), fixed.stride.area());
            add(op.kind.index(), op.forwardFlops, op.backwardInputFlops, op.backwardWeightFlops,
                op.outputElements, op.keptElements);
            if (const auto* conv = std::get_if<ConvPlan>(&op.kind))
                add(conv->padding.area(), conv->stride.area());
            if (const auto* norm = std::get_if<GroupNormPlan>(&op.kind)) add(norm->groups);
            for (const TensorPlan& tensor : op.tensors) {
                text += QString::fromStdString(tensor.name) + ' ';
                for (const auto side : tensor.shape) add(side);
            }
        }
    }
    return text;
}

QString problemsOf(const char* settings, Texts layers) {
    auto json = boost::json::parse(settings).as_object();
    json["stop"] = {{"steps", 1}};
    json["model"] = {{"kind", "layers"}, {"layers", boost::json::value_from(layers)}};
    const auto spec = runSpecFrom(json);
    return spec ? QString() : QString::fromStdString(spec.error());
}

}  // namespace

class TestLayerWords final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void spellings_meanTheSame() {
        const LayerWords plain = ConvWords{16, 5}, padded = ConvWords{16, 5, true, 2}, pool = PoolWords{3, 2},
                         norm = NormWords{1};
        const std::pair<const char*, LayerWords> rows[] = {
            {"conv 16 5x5", plain},
            {"  Conv  16   5X5 ", plain},
            {"CONV 16 5×5", plain},
            {"conv 16 5 x 5", plain},
            {"conv 16 5x5 same stride 2", padded},
            {"conv 16 5x5 Stride 2 Same", padded},
            {"pool 3 stride 2", pool},
            {"pool 2", PoolWords{2, 2}},
            {"linear 64", LinearWords{64}},
            {"ReLU", ReluWords{}},
            {"gelu", GeluWords{}},
            {"norm layer", norm},
            {"norm group 1", norm},
            {"Conv2d(16, 5)", plain},
            {"nn.Conv2d(16, kernel_size=5)", plain},
            {"Conv2D(16, (5, 5))", plain},
            {"conv 16 5x5 padding valid", plain},
            {"Conv2d(16, 5, padding=2, stride=2)", padded},
            {"layers.Conv2D(16, (5, 5), strides=(2, 2), padding='same')", padded},
            {"maxpool 2", PoolWords{2, 2}},
            {"max pool 2x2", PoolWords{2, 2}},
            {"MaxPool2d(3, 2)", pool},
            {"MaxPool2d(kernel_size=3, stride=2)", pool},
            {"MaxPooling2D(pool_size=(2, 2))", PoolWords{2, 2}},
            {"dense 64", LinearWords{64}},
            {"Dense(64)", LinearWords{64}},
            {"fc 10", LinearWords{10}},
            {"torch.nn.ReLU()", ReluWords{}},
            {"LayerNorm", norm},
            {"layer norm", norm},
            {"GroupNorm(8)", NormWords{8}},
            {"Flatten()", FlattenWords{}},
            {"ReLU(inplace=True)", ReluWords{}},
            {"Dropout(p=0.25, inplace=False)", DropoutWords{0.25}},
            {"dropout .1", DropoutWords{0.1}},
            {"nn.Dropout2d()", DropoutWords{0.5, true}},
            {"BatchNorm1d(8, eps=1e-05, momentum=0.1, affine=True, track_running_stats=True)",
             LayerName::BatchNorm},
            {"MaxPool2d(kernel_size=3, stride=2, padding=1, dilation=1, ceil_mode=False)",
             PoolWords{3, 2, 1}},
            {"AvgPool2d(2)", PoolWords{2, 2, 0, true}},
            {"AdaptiveAvgPool2d((1, 1))", PoolWords{1, 1, 0, true, true}},
        };
        for (const auto& [text, words] : rows) {
            const auto read = listedLayers(Texts{text});
            QVERIFY2(read.front().words == words, text);
        }
    }

    void settings_haveOneTextForEachLayer() {
        const Texts typed{"CONV 16 5×5",     "Conv2d(16, 5, padding=2)",
                          "MaxPool2d(2, 2)", "Dense(64)",
                          "GroupNorm(4)",    "norm group 1",
                          "pool 3 stride 2", "conv 8 3x3 stride 2 same"};
        Texts plain = typed;
        makePlain(plain);
        QCOMPARE(plain, (Texts{"conv 16 5x5", "conv 16 5x5 same", "pool 2", "linear 64", "norm group 4",
                               "norm layer", "pool 3 stride 2", "conv 8 3x3 same stride 2"}));
        const auto read = [](const char* layers) {
            return *runSpecFrom(boost::json::parse(
                std::string(R"({"stop":{"steps":1},"model":{"kind":"layers","layers":)") + layers + "}}"));
        };
        QVERIFY(read(R"(["Conv 16  5×5", "ReLU"])") == read(R"(["conv 16 5x5", "relu"])"));
        QVERIFY(read("\"Conv2d(16, 5), ReLU()\"") == read(R"(["conv 16 5x5", "relu"])"));
        QVERIFY(!(read(R"(["conv 16 5x5"])") == read(R"(["conv 16 3x3"])")));
    }

    void commasOfACall_separateNoLayers() {
        QCOMPARE(typedTexts("[Conv2D(16, (5, 5)), relu; pool 2]"),
                 (Texts{"Conv2D(16, (5, 5))", "relu", "pool 2"}));
        QCOMPARE(typedTexts("(conv 16 5x5, relu)"), (Texts{"conv 16 5x5", "relu"}));
        QCOMPARE(typedTexts(""), Texts{});
    }

    void badLayers_areNamedWithWhatIsAllowed_data() {
        QTest::addColumn<QString>("layer");
        QTest::addColumn<QString>("expected");
        const QString conv = "channels (1 to 65536)…kernel size (1 to 255)…conv 16 5x5…same…stride 2…";
        const QString pool = "…1 to 255…pool 2…stride 2…";
        const QString linear = "…1 to 65536…linear 64";
        const QString any =
            "a layer such as conv 16 5x5, pool 2, linear 64, relu, gelu, norm layer or norm group 8";
        const auto row = [](const char* layer, const QString& expected) {
            QTest::newRow(layer) << QString::fromUtf8(layer) << expected;
        };
        row("conv 16", conv);
        row("conv 0 5x5", conv);
        row("Conv2d(1, 16, 5)", "…output channels…: conv 16 5x5");
        row("conv 16 5x5 activation relu", "…activation…separate layer…");
        row("Linear(784, 64)", "…output width…: linear 64");
        row("conv 16 5x3x2", conv);
        row("conv 65537 5x5", conv);
        row("conv 16 256x256", conv);
        row("conv 16 5x5 stride 0", conv);
        row("conv 16 5x5 same same", conv);
        row("conv 16 4x4 same", "…odd kernel…same…");
        row("pool", pool);
        row("pool 2 2 2", pool);
        row("linear", linear);
        row("linear 0", linear);
        row("linear -5", linear);
        row("linear 99999999999999999999", linear);
        row("relu 7", "relu without arguments");
        row("norm group", "norm layer…1 to 65536 groups…norm group 8");
        row("BatchNorm2d(16, momentum=0.15)", "norm batch…default momentum…");
        row("dropout 1", "a probability…");
        row("nn.Conv2d(1, 8, kernel_size=3, padding=1)", "…output channels…: conv 8 3x3 same");
        row("Conv2d(3, 8, 4, 2, 1, bias=False)", "…: conv 8 4x4 stride 2 padding 1 no bias");
        row("Conv2d(in_channels=3, out_channels=8, (3, 3), (2, 2))", "…: conv 8 3x3 stride 2");
        row("Conv2d(3, 8, 3, dilation=2)", conv);
        row("Linear(in_features=784, out_features=64, bias=False)", "…: linear 64 no bias");
        row("add", "branch and a layer…");
        row("branch", "add at the end…");
        row("softmax", "no softmax…loss…");
        row("elu", "relu, relu6, leaky relu, gelu, silu, tanh or sigmoid");
        row("lstm 64", any);
        row("", any);
    }
    void badLayers_areNamedWithWhatIsAllowed() {
        QFETCH(QString, layer);
        QFETCH(QString, expected);
        VERIFY_FACTS(problemsOf("{}", {"relu", "linear 8", layer.toStdString()}).toStdString(),
                     ("model.layers.2: \"" + layer + "\", expected " + expected).toStdString());
    }

    void layersThatDontFit_areRefusedWithTheReason_data() {
        QTest::addColumn<QByteArray>("settings");
        QTest::addColumn<QString>("layers");
        QTest::addColumn<QString>("problem");
        const auto row = [](const char* name, const char* settings, const char* layers, const char* problem) {
            QTest::newRow(name) << QByteArray(settings) << QString(layers) << QString::fromUtf8(problem);
        };
        row("points", R"({"data":{"kind":"moons"}})", "linear 8,relu,pool 2",
            "model.layers.2: \"pool 2\", expected no conv or pool…not images");
        row("sequences", R"({"data":{"kind":"sequences"}})", "linear 8",
            "model.kind: …sequences…transformer");
        row("flattened", "{}", "linear 8,conv 8 3x3",
            "model.layers.1: \"conv 8 3x3\", expected conv and pool…before the first linear layer…");
        row("flattened by hand", "{}", "flatten,pool 2",
            "model.layers.1: \"pool 2\", expected conv and pool…before the first linear layer…");
        row("rows of a table", R"({"data":{"kind":"moons"}})", "conv 8 3x3,relu,pool 2,linear 8",
            "model.layers.0: \"conv 8 3x3\", expected no conv or pool…not images\nmodel.layers.2: \"pool "
            "2\", expected no conv or pool…not images");
        row("one point", "{}", "pool 28,pool 2", "model.layers.1: \"pool 2\", expected …at most 1,…1×1");
        row("small", "{}", "conv 8 5x5,pool 8,relu,conv 8 5x5",
            "model.layers.3: \"conv 8 5x5\", expected …at most 3,…3×3");
        row("groups", "{}", "conv 8 5x5,norm group 3",
            "model.layers.1: \"norm group 3\", expected …divides the 8 channels…2 values per group");
        row("single values", "{}", "linear 8,norm group 8",
            "model.layers.1: \"norm group 8\", expected …divides the 8 features…2 values per group");
        row("unequal sum", "{}", "branch,conv 8 3x3,add",
            "model.layers.2: \"add\", expected equal shapes…8×26×26 to 1×28×28…");
        row("immense", "{}", "conv 65536 1x1,linear 65536",
            "model.layers.1: \"linear 65536\", expected at most 10000000000 parameters and "
            "outputs…3367254425600 and 65536");
    }
    void layersThatDontFit_areRefusedWithTheReason() {
        QFETCH(QByteArray, settings);
        QFETCH(QString, layers);
        QFETCH(QString, problem);
        Texts texts;
        for (const QString& layer : layers.split(',')) texts.push_back(layer.toStdString());
        VERIFY_FACTS(problemsOf(settings.constData(), texts).toStdString(), problem.toStdString());
    }

    void tooManyLayers_areRefused() {
        QCOMPARE(problemsOf("{}", Texts(1024, "relu")), QString());
        QCOMPARE(problemsOf("{}", Texts(1025, "relu")),
                 "model.layers: a list of 1025, expected a list of at most 1024 strings");
    }

    void knownModelsInWords_haveTheSamePlans() {
        const std::pair<ModelSpec, Texts> rows[] = {
            {LogisticModel{}, {}},
            {MlpModel{{200, 200}}, {"linear 200", "relu", "linear 200", "relu"}},
            {CnnModel{}, kFedAvgCnn},
            {SmallCnnModel{},
             {"conv 32 3x3", "relu", "pool 2", "conv 64 3x3", "pool 2", "relu", "linear 64", "relu"}},
            {LenetModel{},
             {"conv 6 5x5 same", "relu", "pool 2", "conv 16 5x5", "relu", "pool 2", "linear 120", "relu",
              "linear 84", "relu"}},
            {LenetModel{Norm::Group},
             {"conv 6 5x5 same", "norm group 2", "relu", "pool 2", "conv 16 5x5", "norm group 8", "relu",
              "pool 2", "linear 120", "norm group 8", "relu", "linear 84", "norm group 4", "relu"}},
        };
        for (const auto& [named, layers] : rows) {
            QCOMPARE(textOf(planModel(LayersModel{layers}, kDigits)), textOf(planModel(named, kDigits)));
            QCOMPARE(textOf(planModel(LayersModel{*inWords(named)}, kDigits)),
                     textOf(planModel(named, kDigits)));
        }
        QVERIFY(!inWords(Resnet20Model{}) && !inWords(TransformerModel{}) && !inWords(LeastSquaresModel{}));
        QCOMPARE(planModel(LayersModel{kFedAvgCnn}, kDigits).parameters(), 1'663'370);
    }

    void flatten_isWhatTheFirstLinearLayerDoesAnyway() {
        QCOMPARE(textOf(planModel(LayersModel{{"conv 8 5x5", "relu", "flatten", "linear 9"}}, kDigits)),
                 textOf(planModel(LayersModel{{"conv 8 5x5", "relu", "linear 9"}}, kDigits)));
        QCOMPARE(textOf(planModel(LayersModel{{"flatten"}}, kDigits)),
                 textOf(planModel(LogisticModel{}, kDigits)));
    }

    void outline_hasTheShapeAndParametersOfEachLayer() {
        const LayerOutline outline =
            outlineOf(LayersModel{{"conv 16 5x5", "norm group 4", "relu", "pool 2", "linear 10"}}, kDigits);
        QVERIFY(outline.problems.empty());
        const std::vector<std::int64_t> shapes[] = {{16, 24, 24}, {16, 24, 24}, {16, 24, 24},
                                                    {16, 12, 12}, {10},         {10}};
        const std::int64_t parameters[] = {416, 32, 0, 0, 23'050, 110};
        QCOMPARE(outline.layers.size(), std::size(shapes));
        for (std::size_t i = 0; i < std::size(shapes); ++i) {
            QCOMPARE(outline.layers[i].shape, shapes[i]);
            QCOMPARE(*outline.layers[i].parameters, parameters[i]);
            QCOMPARE(!outline.layers[i].hint.empty(), i == 4);  // the classes are added by themselves
        }
    }

    void outline_knowsWhatProblemsLeave() {
        const LayerOutline outline = outlineOf(
            LayersModel{{"conv 8 5x5", "elu", "relu", "pool 25", "relu", "linear 9", "pool 2", "linear 4"}},
            kDigits);
        QStringList places;
        for (const Problem& problem : outline.problems) places << QString::fromStdString(problem.where);
        QCOMPARE(places, (QStringList{"model.layers.1", "model.layers.3", "model.layers.6"}));
        const auto& layers = outline.layers;
        QCOMPARE(layers[2].shape, (std::vector<std::int64_t>{8, 24, 24}));  // ELU changes no shape
        QVERIFY(layers[3].shape.empty() && layers[4].shape.empty() && !layers[4].parameters);
        QCOMPARE(layers[5].shape, std::vector<std::int64_t>{9});
        QVERIFY(!layers[5].parameters);
        QCOMPARE(layers[8].shape, std::vector<std::int64_t>{10});
        QCOMPARE(*layers[8].parameters, 50);
    }

    void shapes_followTheWords() {
        const ModelPlan plan = planModel(
            LayersModel{{"conv 8 3x3 same stride 2", "gelu", "pool 3 stride 2", "pool 2", "linear 5"}},
            SampleShape{{3, 32, 32}, 7});
        QCOMPARE(plan.layers[0].outputShape, (std::vector<std::int64_t>{8, 3, 3}));  // 16, 7, 3 points
        QCOMPARE(plan.parameters(), (3 * 9 + 1) * 8 + (8 * 3 * 3 + 1) * 5 + (5 + 1) * 7);
        const ModelPlan pooled =
            planModel(LayersModel{{"pool 2", "pool 7", "linear 3", "norm layer", "relu"}}, kDigits);
        QCOMPARE(pooled.layers.size(), std::size_t{2});
        QCOMPARE(pooled.parameters(), (2 * 2 + 1) * 3 + 2 * 3 + (3 + 1) * 10);
    }

    void tensorRanks_shareLinearLayers() {
        const ModelPlan plan = planModel(LayersModel{{"linear 4", "gelu", "linear 9"}}, kDigits);
        QCOMPARE(partOf(plan, 0, 3, 4, 1).plan.layers[0].parameters(), 784 + 1);
        try {
            partOf(plan, 0, 3, 3, 0);
            QFAIL("shared");
        } catch (const BadInput& problem) {
            VERIFY_FACTS(problem.what(), "model.layers.0: …4 outputs of fc1…3 tensor ranks…");
        }
    }

    void typedList_isReadAndWrittenAsTexts() {
        auto json = boost::json::parse(R"({"stop":{"steps":1}})");
        for (const char* assignment : {"model.kind=layers", "model.layers=conv 16 5×5, relu"})
            json = *withAssignment(json, assignment);
        const auto spec = runSpecFrom(json);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(std::get<LayersModel>(spec->model).layers, (Texts{"conv 16 5x5", "relu"}));
        QVERIFY(*runSpecFrom(toJson(*spec)) == *spec);
        const auto rows = formRows(*spec);
        const auto row = std::ranges::find(rows, "model.layers", &FormRow::path);
        QVERIFY(row != rows.end() && row->editor == FormRow::Editor::Texts);
        QVERIFY(row->value == boost::json::parse(R"(["conv 16 5x5", "relu"])"));
        json = *withAssignment(json, "model.layers=linear 64");
        QCOMPARE(std::get<LayersModel>(runSpecFrom(json)->model).layers, Texts{"linear 64"});
        json = *withAssignment(json, "model.layers=[\"relu\", 64]");
        QCOMPARE(runSpecFrom(json).error(), std::string("model.layers.1: 64, expected a string"));
    }
};

RONDO_TEST(TestLayerWords)

}  // namespace tst_layer_words

#include "tst_layer_words.moc"
