#include "engine/explanation/ladder_search.h"

#include <cstdlib>

namespace rondo {

LadderSearch::State LadderSearch::next() const {
    State state;
    const std::optional<double> start = scoreAt(0);
    if (!start) return {0, {0}};
    double best = *start;
    // False if a score is missing.
    const auto tryAround = [&](int centre, int distance) {
        for (const int rung : {centre - distance, centre + distance}) {
            if (std::abs(rung) > maxRung) continue;
            const std::optional<double> score = scoreAt(rung);
            if (!score) state.missing.push_back(rung);
            if (!score || *score <= best + minGain) continue;
            best = *score;
            state.best = rung;
        }
        return state.missing.empty();
    };
    if (best >= enough || !tryAround(0, 1)) return state;
    // A model that has not learnt scatters by several times the smallest gain.
    constexpr double kNoiseInGains = 10;
    for (int far = 2; far <= maxRung && best < lostBelow && best < *start + kNoiseInGains * minGain; far += 2)
        if (!tryAround(0, far)) return state;
    for (int centre = 0; centre != state.best && best < enough;) {
        centre = state.best;
        if (!tryAround(centre, 1)) break;
    }
    return state;
}

}  // namespace rondo
