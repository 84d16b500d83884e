#include <chrono>

#include "app/bench/bench.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/torch.h"

namespace rondo::cli::blas_bench {

namespace {

constexpr int kSize = 768;

double gflopsOf(const auto& multiply) {
    std::vector<double> rates;
    multiply();
    for (int round = 0; round < 5; ++round) {
        const auto begin = std::chrono::steady_clock::now();
        multiply();
        rates.push_back(2.0 * kSize * kSize * kSize / secondsSince(begin) / 1e9);
    }
    return median(rates);
}

}  // namespace

static boost::json::object run() {
    useOneTorchThread();
    const BlasInfo info = blasInfo();
    const torch::Tensor a = torch::randn({kSize, kSize}), b = torch::randn({kSize, kSize});
    torch::Tensor c = torch::empty({kSize, kSize});
    const double fast = gflopsOf([&] { torch::mm_out(c, a, b); });
    // To compare with: the same product in three plain loops, about as fast as the reference BLAS.
    std::vector<float> plain(static_cast<std::size_t>(kSize) * kSize);
    const float *x = a.data_ptr<float>(), *y = b.data_ptr<float>();
    const double loops = gflopsOf([&] {
        std::fill(plain.begin(), plain.end(), 0.0f);
        for (int i = 0; i < kSize; ++i)
            for (int k = 0; k < kSize; ++k)
                for (int j = 0; j < kSize; ++j)
                    plain[static_cast<std::size_t>(i * kSize + j)] += x[i * kSize + k] * y[k * kSize + j];
    });
    return {{"openblas", info.openblas},
            {"optimised", info.optimised},
            {"description", info.description},
            {"threads", torch::get_num_threads()},
            {"matrix", kSize},
            {"gflops", fast},
            {"plain_loops_gflops", loops},
            {"ratio_to_plain_loops", fast / loops}};
}

static std::string describe(const boost::json::value& r) {
    return formatText(
        "{}\n{} × {} matrix multiplication on one thread: {:.1f} GFLOP/s, {:.1f}× a naive triple loop "
        "({:.1f} GFLOP/s){}",
        r.at("description").as_string().c_str(), kSize, kSize, numberAt(r, "gflops"),
        numberAt(r, "ratio_to_plain_loops"), numberAt(r, "plain_loops_gflops"),
        r.at("optimised").as_bool()
            ? ""
            : "\nWARNING: the slow reference BLAS is in use; install libopenblas0-pthread");
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::blas_bench
