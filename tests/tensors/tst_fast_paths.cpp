// The optimised layers and the fused optimiser step, each against LibTorch's plain operations.
#include <QTest>
#include <limits>

#include "engine/training/tensors/accumulating_conv.h"
#include "engine/training/tensors/accumulating_linear.h"
#include "engine/training/tensors/fused_updates.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"
#include "engine/training/tensors/thread_team.h"
#include "tests/support/runs/small_models.h"
#include "tests/support/test_main.h"

namespace tst_fast_paths {

using namespace rondo;

bool isClose(const torch::Tensor& actual, const torch::Tensor& expected) {
    const double scale = expected.abs().max().item<double>();
    return actual.sizes() == expected.sizes() &&
           (actual - expected).abs().max().item<double>() <= 1e-4 * scale;
}

std::span<float> valuesOf(const torch::Tensor& flat) {
    return {flat.data_ptr<float>(), static_cast<std::size_t>(flat.numel())};
}

class TestFastPaths : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void backwardOnly_accumulatesTheGradientsOfPlainAutograd() {
        for (const std::string& name : kSmallModels) {
            const SmallModel small = smallModel(name);
            const auto gradientsOfTwoPasses = [&](Differentiation differentiation) {
                Replica replica(small.plan, 3);
                for (int pass = 0; pass < 2; ++pass)
                    replica.lossSum(replica.forward(small.x, differentiation), small.y).backward();
                return replica.flatGradients();
            };
            const torch::Tensor expected = gradientsOfTwoPasses(Differentiation::Any);
            QVERIFY(expected.abs().max().item<double>() > 0);
            QVERIFY2(isClose(gradientsOfTwoPasses(Differentiation::BackwardOnly), expected), name.c_str());
        }
    }

    // A dimension of size 1 makes the two layouts ambiguous, and small inputs use another backend than large
    // ones.
    void channelsLastConvolution_equalsTheContiguousOne_data() {
        QTest::addColumn<QList<int>>("sizes");
        for (const int batch : {1, 20})
            for (const int in : {1, 3})
                for (const int out : {1, 6})
                    for (const auto& [side, kernel] :
                         {std::pair{1, 1}, {9, 1}, {14, 1}, {3, 3}, {9, 3}, {12, 5}})
                        for (const int stride : {1, 2})
                            QTest::addRow("batch=%d in=%d out=%d side=%d kernel=%d stride=%d", batch, in, out,
                                          side, kernel, stride)
                                << QList<int>{batch, in, out, side, kernel, stride};
    }
    void channelsLastConvolution_equalsTheContiguousOne() {
        QFETCH(QList<int>, sizes);
        const int batch = sizes[0], in = sizes[1], out = sizes[2], side = sizes[3], kernel = sizes[4];
        ConvPlan conv;
        conv.stride = sizes[5];
        conv.padding = 0;
        conv.bias = true;
        torch::manual_seed(1);
        const torch::Tensor x = torch::rand({batch, in, side, side}).requires_grad_();
        const std::vector<torch::Tensor> p{torch::rand({out, in, kernel, kernel}).requires_grad_(),
                                           torch::rand({out}).requires_grad_()};
        const torch::Tensor expected = torch::conv2d(x, p[0], p[1], conv.stride.list());
        const torch::Tensor actual = rondo::apply(OpPlan{.kind = conv}, p, Flow{x}).front();
        QVERIFY(isClose(actual, expected));
        const torch::Tensor dy = torch::rand(expected.sizes());
        const auto expectedGradients = torch::autograd::grad({expected}, {x, p[0], p[1]}, {dy});
        const auto gradients = torch::autograd::grad({actual}, {x, p[0], p[1]}, {dy});
        for (std::size_t i = 0; i < gradients.size(); ++i)
            QVERIFY(isClose(gradients[i], expectedGradients[i]));
    }

    void accumulatingConv_hasTheBitsOfLibTorch() {
        const ThreadTeam team(3);
        for (const auto& [batch, side, kernel, stride] :
             {std::array{1, 1, 3, 1}, {4, 1, 3, 1}, {4, 7, 3, 2}, {17, 4, 2, 1}, {2, 6, 5, 1}}) {
            const torch::Tensor x =
                torch::empty({batch, 101, side, side}, torch::kFloat, torch::MemoryFormat::ChannelsLast)
                    .normal_()
                    .requires_grad_();
            const torch::Tensor weight = torch::randn({99, 101, kernel, kernel}).requires_grad_(),
                                bias = torch::randn({99}).requires_grad_();
            const torch::Tensor expected = torch::conv2d(x, weight, bias, stride, 1),
                                dy = torch::randn(expected.sizes());
            const auto gradients = torch::autograd::grad({expected}, {x, weight, bias}, {dy});
            weight.mutable_grad() = torch::ones_like(weight);
            const torch::Tensor actual = accumulatingConv(x, weight, bias, {stride, stride}, {1, 1}, 1);
            actual.backward(dy);
            QVERIFY(actual.equal(expected) && x.grad().equal(gradients[0]));
            QVERIFY(weight.grad().equal(gradients[1] + 1) && bias.grad().equal(gradients[2]));
        }
    }

    void convolutionWithOneOutputPixel_hasTheBitsOfLibTorch() {
        for (const auto& [batch, height, width, kernel, stride, padding] : {std::array{32, 1, 1, 3, 1, 1},
                                                                            {5, 1, 1, 3, 1, 1},
                                                                            {32, 2, 2, 3, 2, 1},
                                                                            {3, 1, 2, 3, 2, 1},
                                                                            {20, 2, 2, 5, 2, 2},
                                                                            {4, 3, 3, 3, 3, 1}}) {
            const torch::Tensor x =
                torch::empty({batch, 256, height, width}, torch::kFloat, torch::MemoryFormat::ChannelsLast)
                    .normal_()
                    .requires_grad_();
            const torch::Tensor weight = torch::randn({96, 256, kernel, kernel}).requires_grad_();
            const torch::Tensor expected = torch::conv2d(x, weight, {}, stride, padding),
                                dy = torch::randn(expected.sizes());
            weight.mutable_grad() = torch::zeros_like(weight);
            const torch::Tensor actual =
                accumulatingConv(x, weight, {}, {stride, stride}, {padding, padding}, 1);
            actual.backward(dy);
            QVERIFY(actual.equal(expected) &&
                    x.grad().equal(torch::autograd::grad({expected}, {x}, {dy})[0]));
        }
    }

    void convolutionOfTinyImages_equalsLibTorch() {
        for (const int threads : {1, 3})
            for (const auto& [batch, height, width, stride, padding] : {std::array{1, 1, 1, 1, 1},
                                                                        {5, 1, 1, 1, 1},
                                                                        {32, 2, 2, 1, 1},
                                                                        {7, 4, 3, 2, 1},
                                                                        {3, 1, 4, 1, 1},
                                                                        {4, 3, 4, 1, 0}}) {
                const ThreadTeam team(threads);
                const torch::Tensor x =
                    torch::empty({batch, 64, height, width}, torch::kFloat, torch::MemoryFormat::ChannelsLast)
                        .normal_();
                const torch::Tensor weight = torch::randn({99, 64, 3, 3}).requires_grad_(),
                                    bias = torch::randn({99}).requires_grad_();
                const torch::Tensor y = torch::conv2d(x, weight, bias, stride, padding),
                                    dy = torch::randn(y.sizes());
                const auto expected = torch::autograd::grad({y}, {weight, bias}, {dy});
                weight.mutable_grad() = torch::ones_like(weight);
                accumulatingConv(x, weight, bias, {stride, stride}, {padding, padding}, 1).backward(dy);
                QVERIFY(isClose(weight.grad(), expected[0] + 1) && isClose(bias.grad(), expected[1]));
                QVERIFY(threads > 1 ||
                        (weight.grad().equal(expected[0] + 1) && bias.grad().equal(expected[1])));
            }
    }

    void linearLayerOfATeam_equalsLibTorch() {
        const ThreadTeam team(3);
        for (const auto& [batch, in, out] : {std::array{1, 1, 1}, {31, 701, 257}, {2001, 50, 41}}) {
            const torch::Tensor x = torch::randn({batch, in}).requires_grad_(),
                                weight = torch::randn({out, in}).requires_grad_();
            const torch::Tensor bias = torch::randn({out}), dy = torch::randn({batch, out});
            weight.mutable_grad() = torch::ones_like(weight);
            const torch::Tensor y = accumulatingLinear(x, weight, bias);
            y.backward(dy);
            QVERIFY(isClose(y, torch::linear(x, weight, bias)));
            QVERIFY(isClose(x.grad(), dy.mm(weight)) && isClose(weight.grad(), dy.t().mm(x) + 1));
        }
    }

    void adam_hasTheBitsOfSeparateOperations_onAnyTeam() {
        for (const int threads : {1, 3}) {
            const ThreadTeam team(threads);
            AdamOptimizer spec;
            spec.weightDecay = 0.1;
            const auto adam = makeOptimizer(spec);
            torch::Tensor weights = torch::randn({200'003});
            const torch::Tensor expected = weights.clone(), mean = torch::zeros_like(weights),
                                square = mean.clone();
            for (int step = 1; step <= 4; ++step) {
                const torch::Tensor gradients = torch::randn_like(weights).pow(9);
                adam->update(weights, gradients, 1);
                expected.mul_(1 - spec.learningRate * spec.weightDecay);
                mean.mul_(spec.beta1).add_(gradients, 1 - spec.beta1);
                square.mul_(spec.beta2).addcmul_(gradients, gradients, 1 - spec.beta2);
                expected.addcdiv_(
                    mean, square.sqrt().div_(std::sqrt(1 - std::pow(spec.beta2, step))).add_(spec.epsilon),
                    -spec.learningRate / (1 - std::pow(spec.beta1, step)));
                QVERIFY(weights.equal(expected));
            }
        }
    }

    void fusedStep_equalsThreeOperations() {
        torch::manual_seed(2);
        const torch::Tensor gradients = torch::randn({1003}), weights = torch::randn({1003}),
                            velocity = torch::randn({1003});
        const torch::Tensor expectedVelocity = velocity.mul(0.9).add(gradients);
        const torch::Tensor expectedWeights = weights.sub(expectedVelocity, 0.05);
        sgdMomentumStep(valuesOf(weights), valuesOf(velocity), valuesOf(gradients), 0.9F, 0.05F);
        QVERIFY(velocity.equal(expectedVelocity));
        QVERIFY(weights.allclose(expectedWeights, 1e-6, 1e-7));
    }

    void fusedStep_flushesSubnormals_andKeepsNan() {
        std::vector<float> weights{1, 1}, velocity{std::numeric_limits<float>::min(), 0};
        const std::vector<float> gradients{0, std::numeric_limits<float>::quiet_NaN()};
        sgdMomentumStep(weights, velocity, gradients, 0.9F, 0.1F);
        QCOMPARE(std::fpclassify(velocity[0]), FP_ZERO);
        QVERIFY(weights[0] == 1 && std::isnan(weights[1]));
    }
};

RONDO_TEST(TestFastPaths)

}  // namespace tst_fast_paths

#include "tst_fast_paths.moc"
