#include "engine/outside/profiler/what_if.h"

#include <algorithm>
#include <cstdlib>

#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"

namespace rondo::profiler {

namespace {

struct WhatIfOption {
    const char *name, *title;
    bool WhatIf::*flag = nullptr;
    double WhatIf::*factor = nullptr;
};
constexpr WhatIfOption kWhatIfOptions[]{
    {"no_straggler", "No straggler", &WhatIf::noStraggler},
    {"no_loading", "No wait for data", &WhatIf::noLoading},
    {"no_transfers", "Instant transfers", &WhatIf::noTransfers},
    {"no_cpu_overhead", "No CPU overhead", &WhatIf::noCpuOverhead},
    {"overlap", "Perfect overlap", &WhatIf::overlap},
    {"bandwidth", "× the bandwidth", nullptr, &WhatIf::bandwidth},
    {"speed", "× the device speed", nullptr, &WhatIf::speed},
    {"loading", "× the data loading speed", nullptr, &WhatIf::loading},
};

}  // namespace

Result<WhatIf> WhatIf::parse(const std::vector<std::string>& changes) {
    WhatIf all;
    for (const std::string& change : changes) {
        const std::size_t equals = change.find('=');
        const TypedNumber typed = typedNumber(change.substr(equals + 1), false);
        const double factor = typed.sure() ? std::strtod(typed.plain.c_str(), nullptr) : 0;
        const auto* option = std::ranges::find_if(kWhatIfOptions, [&](const WhatIfOption& one) {
            return one.flag
                       ? sameName(change, one.name)
                       : sameName(change.substr(0, equals), one.name) && factor >= 0.001 && factor <= 1e6;
        });
        if (option == std::end(kWhatIfOptions))
            return Problem{"--what-if",
                           change +
                               ", expected no_straggler, no_loading, no_transfers, no_cpu_overhead, overlap, "
                               "bandwidth=FACTOR, "
                               "speed=FACTOR or loading=FACTOR, with a factor from 0.001 to 1000000"};
        if (option->flag)
            all.*option->flag = true;
        else
            all.*option->factor = factor;
    }
    return all;
}

WhatIfEstimate WhatIf::estimateOf(double stepSeconds) const {
    WhatIfEstimate result{{}, {}, stepSeconds};
    for (const auto& [name, title, flag, factor] : kWhatIfOptions) {
        if (flag ? !(this->*flag) : this->*factor == 1) continue;
        const std::string number = flag ? "" : plainNumber(this->*factor);
        result.change.append(result.change.empty() ? "" : " ")
            .append(name)
            .append(flag ? "" : "=")
            .append(number);
        result.title.append(result.title.empty() ? "" : " + ").append(number).append(title);
    }
    return result.change.empty() ? WhatIfEstimate{"speed=1", "Unchanged", stepSeconds} : result;
}

}  // namespace rondo::profiler
