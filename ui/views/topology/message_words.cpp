#include "ui/views/topology/message_words.h"

#include <QStringList>

#include "engine/algorithms/shard_names.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/collectives/chunk_subject.h"

namespace rondo::ui {

namespace {

/// The exchange that a message belongs to: "ring all-reduce", "gradient push".
QString exchangeWords(const ResolvedRun& run, const Message& message, const RankNames& names) {
    const AlgorithmTraits traits = traitsOf(run.spec());
    const auto text = [](std::string_view name) { return QString::fromStdString(std::string(name)); };
    if (const auto shards = ShardNames::of(run); shards && message.bucket >= 0)
        return text(shards->name(message.bucket));
    if (traits.servers > 0 && names.isServer(message.from.value)) return text(traits.serverMessage);
    if (traits.servers > 0 && names.isServer(message.to.value)) return text(traits.workerMessage);
    if (message.carries == Carries::Activations) return tr("activations for the next stage");
    if (message.carries == Carries::ActivationGradients)
        return tr("activation gradients for the previous stage");
    if (message.carries == Carries::PartialSums) return tr("ring all-reduce between tensor ranks");
    if (!traits.collective) return text(traits.workerMessage);
    if (!std::holds_alternative<NoCompression>(run.spec().compression))
        return tr("exchange of compressed gradients");
    Collective collective = *traits.collective;
    // "Auto" selects one of the others, depending on the cluster.
    if (collective == Collective::Auto) collective = chunkSubjectOf(run).collective.value_or(collective);
    return tr("%1 all-reduce").arg(collectiveName(collective));
}

}  // namespace

QString messageWords(const ResolvedRun& run, const Message& message, const RankNames& names) {
    QString what = exchangeWords(run, message, names);
    what[0] = what[0].toUpper();
    QStringList parts{what};
    const auto add = [&parts](const QString& words, std::int32_t number) {
        if (number != kNone) parts << words.arg(number);
    };
    if (message.step != kNone)
        parts << (serves(run.spec()) ? tr("batch %1") : tr("step %1")).arg(stepNumber(message.step));
    add(tr("micro-batch %1"), message.microBatch);
    if (!traitsOf(run.spec()).sharding && !isOutside(run.spec())) add(tr("bucket %1"), message.bucket);
    add(tr("chunk %1"), message.chunk);
    return tr("%1 to %2: %3")
               .arg(rankName(message.from.value, names), rankWord(message.to.value, names),
                    bytesText(static_cast<double>(message.payloadBytes))) +
           QLatin1Char('\n') + parts.join(QStringLiteral(", "));
}

}  // namespace rondo::ui
