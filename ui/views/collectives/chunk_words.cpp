#include "ui/views/collectives/chunk_words.h"

#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// What the rounds of one phase have in common.
struct RoundPhase {
    bool added = false;
    bool whole = false;    ///< all chunks at once
    bool between = false;  ///< groups
    bool operator==(const RoundPhase&) const = default;
};

RoundPhase phaseOf(const ChunkHistory& history, std::size_t round, int groupSize) {
    const auto& messages = history.rounds[round].messages;
    RoundPhase phase;
    for (const ChunkMessage& message : messages) {
        phase.added |= message.added;
        phase.whole |= history.chunks() > 1 && message.count == history.chunks();
        phase.between |= groupSize > 0 && message.from.value / groupSize != message.to.value / groupSize;
    }
    return phase;
}

/// The number of a round within its phase, from 1, and of how many.
std::pair<int, int> placeIn(const ChunkHistory& history, std::size_t round, int groupSize) {
    const RoundPhase phase = phaseOf(history, round, groupSize);
    std::size_t first = round, end = round + 1;
    while (first > 0 && phaseOf(history, first - 1, groupSize) == phase) --first;
    while (end < history.rounds.size() && phaseOf(history, end, groupSize) == phase) ++end;
    return {static_cast<int>(round - first) + 1, static_cast<int>(end - first)};
}

QString chunkCount(int count) {
    return count == 1 ? tr("one chunk") : tr("%1 chunks").arg(count);
}

RoundWords ringWords(const ChunkMessage&, const RoundPhase& phase) {
    if (phase.added)
        return {tr("Reduce-scatter"),
                tr("Each worker sends one chunk to the next worker, which adds it to its own.")};
    return {tr("All-gather"),
            tr("Each worker sends one fully reduced chunk to the next worker, which copies it.")};
}

RoundWords naiveWords(const ChunkMessage& message, const RoundPhase& phase) {
    if (phase.added)
        return {tr("Reduce, worker by worker"),
                tr("Worker %1 sends its gradient to worker %2, which adds it. The others wait.")
                    .arg(message.from.value)
                    .arg(message.to.value)};
    return {tr("Broadcast, worker by worker"), tr("Worker %1 sends the result to worker %2. The others wait.")
                                                   .arg(message.from.value)
                                                   .arg(message.to.value)};
}

RoundWords treeWords(const ChunkMessage& message, const RoundPhase& phase, std::size_t messages) {
    if (phase.added) {
        return {
            tr("Up the tree (reduce)"),
            messages == 1
                ? tr("Worker %1 sends its partial sum to worker %2, which adds it.")
                      .arg(message.from.value)
                      .arg(message.to.value)
                : tr("%1 workers send their partial sums to their parents, which add them.").arg(messages)};
    }
    return {tr("Down the tree (broadcast)"),
            messages == 1
                ? tr("Worker %1 sends the result to worker %2.").arg(message.from.value).arg(message.to.value)
                : tr("%1 workers each send the result to a child.").arg(messages)};
}

RoundWords halvingWords(const ChunkMessage& message, const RoundPhase& phase, std::size_t messages) {
    if (phase.whole && phase.added)
        return {tr("Fold to a power of two"),
                countedText(static_cast<qint64>(messages),
                            tr("The extra worker sends its gradient to a neighbour and sits out."),
                            tr("The %1 extra workers send their gradients to a neighbour and sit out."))};
    if (phase.whole) return {tr("Unfold"), tr("The workers that sat out receive the result.")};
    const QString count = chunkCount(message.count);
    if (phase.added)
        return {tr("Reduce-scatter by halving"),
                tr("Workers pair up. Each sends %1 to its partner and reduces the other half.").arg(count)};
    return {tr("All-gather by doubling"),
            tr("Workers pair up. Each sends %1 to its partner, which doubles what both hold.").arg(count)};
}

RoundWords hierarchicalWords(const ChunkMessage& message, const RoundPhase& phase) {
    const QString count = chunkCount(message.count);
    if (phase.between)
        return {phase.added ? tr("Reduce-scatter between racks") : tr("All-gather between racks"),
                tr("Each worker sends %1 to the next rack, over the slower link.").arg(count)};
    return {phase.added ? tr("Reduce-scatter inside racks") : tr("All-gather inside racks"),
            tr("Each worker sends %1 to the next worker in its rack.").arg(count)};
}

RoundWords wordsOf(const ChunkRound& round, const RoundPhase& phase, Collective collective) {
    const ChunkMessage& message = round.messages.front();
    switch (collective) {
        case Collective::Naive:
            return naiveWords(message, phase);
        case Collective::Tree:
            return treeWords(message, phase, round.messages.size());
        case Collective::HalvingDoubling:
            return halvingWords(message, phase, round.messages.size());
        case Collective::Hierarchical:
            return hierarchicalWords(message, phase);
        default:
            return ringWords(message, phase);
    }
}

}  // namespace

RoundWords roundWords(const ChunkHistory& history, Collective collective, int groupSize, std::size_t done) {
    if (done == 0)
        return {tr("Before the first round"),
                history.chunks() > 1 ? tr("Each worker holds its own gradient, split into %1 chunks. A cell "
                                          "counts the workers whose values it has summed.")
                                           .arg(history.chunks())
                                     : tr("Each worker holds its own gradient, in one piece.")};
    const int group = collective == Collective::Hierarchical ? groupSize : 0;
    const RoundPhase phase = phaseOf(history, done - 1, group);
    const auto [place, count] = placeIn(history, done - 1, group);
    RoundWords round = wordsOf(history.rounds[done - 1], phase, collective);
    round.phase = tr("%1, round %2 of %3").arg(round.phase).arg(place).arg(count);
    if (done == history.rounds.size())
        round.action += QLatin1Char(' ') + tr("Now every worker holds the full sum.");
    return round;
}

}  // namespace rondo::ui
