// Layers that only answer: the model's own outputs, to the bit, from weights that are shared.
#include <QTest>

#include "engine/training/serving_ranks/served_model.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/runs/small_models.h"
#include "tests/support/test_main.h"

namespace tst_served_model {

using namespace rondo;

namespace {

torch::Tensor plainPass(const Replica& model, const torch::Tensor& x) {
    const torch::NoGradGuard noGrad;
    return model.forward(x);
}

}  // namespace

class TestServedModel : public QObject {
    Q_OBJECT
    void eachModel() {
        QTest::addColumn<QString>("model");
        for (const std::string& name : kSmallModels)
            QTest::newRow(name.c_str()) << QString::fromStdString(name);
    }

  private Q_SLOTS:
    void outputs_matchAPlainForwardPass_data() { eachModel(); }
    void outputs_matchAPlainForwardPass() {
        QFETCH(QString, model);
        const SmallModel small = smallModel(model.toStdString());
        Replica replica(small.plan, 3);
        const ServedModel served = servedModelOf(small.plan, replica.weights());
        const torch::Tensor outputs = served.forward(small.x);
        QVERIFY(!outputs.requires_grad());
        QVERIFY(torch::equal(outputs, plainPass(replica, small.x)));
    }

    void stages_passOnWhatTheWholeModelComputes_data() { eachModel(); }
    void stages_passOnWhatTheWholeModelComputes() {
        QFETCH(QString, model);
        const SmallModel small = smallModel(model.toStdString());
        Replica replica(small.plan, 3);
        torch::Tensor flow = small.x;
        for (int layer = 0; layer < static_cast<int>(small.plan.layers.size()); ++layer)
            flow = ServedModel(partOf(small.plan, layer, layer + 1), replica.weights()).forward(flow);
        QVERIFY(torch::equal(flow, plainPass(replica, small.x)));
    }

    void weights_areSharedNotCopied() {
        const SmallModel small = smallModel("mlp");
        Replica replica(small.plan, 3);
        const ServedModel served = servedModelOf(small.plan, replica.weights());
        replica.flatWeights().zero_();
        QCOMPARE(served.forward(small.x).abs().sum().item<float>(), 0.0f);
    }

    void accuracy_isPerSample() {
        Samples samples;
        samples.shape = {{4}, 3, 1};
        samples.labels = {2, 0, 1};
        const std::vector<std::int64_t> chosen{1, 2, 0};
        const auto predictions =
            predictedClasses(torch::tensor({{9.f, 9.f, 1.f}, {1.f, 2.f, 3.f}, {0.f, 1.f, 2.f}}));
        QCOMPARE(predictions, (std::vector<std::uint8_t>{0, 2, 2}));
        QCOMPARE(accuracyPerSample(samples, chosen, predictions), (std::vector<float>{1, 0, 1}));
    }
    void sequenceAccuracy_isTheFractionOfCountedPositions() {
        Samples samples;
        samples.shape = {{3}, 5, 3};
        samples.labels = {kNotCounted, 1, 2, 0, 1, 2, kNotCounted, kNotCounted, kNotCounted};
        const std::vector<std::int64_t> chosen{0, 1, 2};
        const std::vector<std::uint8_t> predictions{4, 1, 1, 0, 1, 2, 0, 0, 0};
        QCOMPARE(accuracyPerSample(samples, chosen, predictions), (std::vector<float>{0.5f, 1, 0}));
    }
};

RONDO_TEST(TestServedModel)

}  // namespace tst_served_model

#include "tst_served_model.moc"
