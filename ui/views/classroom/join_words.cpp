#include "ui/views/classroom/join_words.h"

#include <QFileInfo>
#include <QRegularExpression>

#include "engine/base/join_code.h"
#include "engine/comm/control/progress_rule.h"
#include "ui/kit/number_text.h"
#include "ui/kit/rank_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString sentence(QString words) {
    if (!words.isEmpty()) words[0] = words[0].toUpper();
    return words;
}

/// Ends a text with a full stop if it has none.
QString closed(const QString& words) {
    return words.endsWith('.') || words.endsWith('!') || words.endsWith('?') ? words : words + '.';
}

QString moreCharacters(qsizetype count) {
    return count == 1 ? tr("1 more character") : tr("%1 more characters").arg(count);
}

}  // namespace

QString socketAddressOf(const QString& typed) {
    static const QRegularExpression page(QStringLiteral("^http(s?://[^/#]*)/?(#.*)?$"),
                                         QRegularExpression::CaseInsensitiveOption);
    const QRegularExpressionMatch match = page.match(typed.trimmed());
    return match.hasMatch() ? QStringLiteral("ws") + match.captured(1).toLower() : typed.trimmed();
}

Judged judgeAddress(const QString& typed) {
    const QString address = socketAddressOf(typed);
    if (address.isEmpty()) return {Entry::Incomplete, tr("Enter the address that the host shows.")};
    static const QRegularExpression blank(QStringLiteral("\\s"));
    if (address.contains(blank)) return {Entry::Wrong, tr("An address cannot contain spaces.")};
    const qsizetype scheme = address.indexOf(QStringLiteral("://"));
    const QString word = address.left(std::max<qsizetype>(scheme, 0)).toLower();
    if (scheme >= 0 && word != QStringLiteral("ws") && word != QStringLiteral("wss"))
        return {Entry::Wrong, tr("The address must start with ws:// or wss://, not %1://.").arg(word)};
    if (scheme >= 0 && address.size() == scheme + 3)
        return {Entry::Incomplete, tr("The host's name or IP address is missing")};
    return {Entry::Right, {}};
}

Judged judgeCode(const QString& typed, bool plain) {
    const auto characters = charactersOfCode(typed.toStdString());
    if (!characters) {
        // Only the reason; what is expected stands below the field all the time.
        const QString what = QString::fromStdString(characters.problems().front().what);
        return {Entry::Wrong, sentence(what.section(';', 0, 0))};
    }
    const auto size = static_cast<qsizetype>(characters->size());
    const qsizetype shortOne = JoinCode::kSecret, longOne = shortOne + JoinCode::kFingerprint;
    if (size == 0) return {Entry::Incomplete, tr("Codes never contain 0, O, 1 or I.")};
    if (size < shortOne) return {Entry::Incomplete, moreCharacters(shortOne - size)};
    if (size > longOne) return {Entry::Wrong, tr("Too long for a code")};
    if (size > shortOne && plain)
        return {Entry::Wrong, tr("A class without encryption has a code of six characters")};
    if (size != shortOne && size != longOne) return {Entry::Incomplete, moreCharacters(longOne - size)};
    const auto code = readJoinCode(typed.toStdString());
    return {Entry::Right, QString::fromStdString(shown(*code))};
}

Judged judgeFingerprint(const QString& typed) {
    const QString text = typed.trimmed();
    if (text.isEmpty()) return {Entry::Right, tr("Optional: identifies the host, as a long code does")};
    if (QFileInfo(text).isFile()) return {Entry::Right, tr("A file")};
    QString digits = text;
    digits.remove(QRegularExpression(QStringLiteral("[\\s:]")));
    static const QRegularExpression hex(QStringLiteral("^[0-9a-fA-F]*$"));
    if (!hex.match(digits).hasMatch()) return {Entry::Wrong, tr("Neither hexadecimal digits nor a file")};
    if (digits.size() > 64) return {Entry::Wrong, tr("More than 64 digits")};
    if (digits.size() < 64) return {Entry::Incomplete, tr("%1 of 64 digits").arg(digits.size())};
    return {Entry::Right, {}};
}

Judged judgeName(const QString& typed) {
    constexpr int kMostBytes = 64;  // net/PROTOCOL.md
    if (typed.trimmed().toUtf8().size() > kMostBytes) return {Entry::Wrong, tr("Longer than 64 bytes")};
    return {Entry::Right, tr("The name that the host shows for this computer")};
}

Judged judgeFolder(const QString& typed) {
    if (typed.trimmed().isEmpty()) return {Entry::Right, tr("Optional: private data for federated learning")};
    if (!QFileInfo::exists(typed.trimmed())) return {Entry::Wrong, tr("There is no such file or folder")};
    return {Entry::Right, tr("The data never leaves this computer")};
}

JoinLine readJoinLine(const QString& pasted) {
    static const QRegularExpression join(QStringLiteral("--(?:join|watch)[ =]+(\\S+)")),
        code(QStringLiteral("--code[ =]+(\\S+)"));
    // A link that is being typed stays in its field until the code is complete.
    const QString fragment = pasted.trimmed().section('#', 1), address = socketAddressOf(pasted);
    if (!address.contains('#') && readJoinCode(fragment.toStdString())) return {address, {}};
    return {join.match(pasted).captured(1), code.match(pasted).captured(1), pasted.contains(u" --plain")};
}

bool isWrongCode(const JoinProcess& process) {
    return process.away() && process.whyAway().contains(QStringLiteral("wrong code"), Qt::CaseInsensitive);
}

QString joinErrorText(const JoinProcess& process) {
    if (isWrongCode(process))
        return tr("Wrong code. Use the one in the workers' command on the host's screen.");
    if (!process.away()) return cardWords(process).detail;
    if (process.whyAway().isEmpty()) return {};
    return tr("Could not join the class. %1").arg(closed(sentence(process.whyAway())));
}

namespace {

CardWords connectionWords(const JoinProcess& process, quint64 lost) {
    using State = JoinProcess::State;
    const bool worker = process.role() == JoinProcess::Role::Worker;
    const QString host = process.place().address.trimmed();
    switch (process.state()) {
        case State::Dialling:
            return {
                worker ? tr("Joining the class at %1").arg(host) : tr("Watching the class at %1").arg(host),
                tr("Waiting for the host to accept this computer…")};
        case State::Joined: {
            if (!worker) {
                QString detail = tr("Its runs are shown here, but can't be controlled.");
                if (lost > 0)
                    detail = countedText(static_cast<qint64>(lost),
                                         tr("1 event of this run was dropped, because this computer was too "
                                            "slow to receive it."),
                                         tr("%1 events of this run were dropped, because this computer "
                                            "was too slow to receive them."));
                return {tr("Watching the class at %1").arg(host), detail};
            }
            const QString title = tr("This computer is “%1” in the class at %2").arg(process.name(), host);
            if (!process.part() && process.whyWithoutPart().startsWith(kHeldBackDetail))
                return {title, closed(tr("This computer is %1").arg(process.whyWithoutPart()))};
            if (!process.part() && !process.whyWithoutPart().isEmpty())
                return {title,
                        tr("Waiting for the next run. %1").arg(closed(sentence(process.whyWithoutPart())))};
            if (!process.part()) return {title, tr("Waiting for the host to start a run.")};
            const auto& part = *process.part();
            const QString as = rankName(part.rank, part.workers);
            const QString role =
                part.run.isEmpty()
                    ? tr("Training as %1 of %2.").arg(as).arg(part.workers)
                    : tr("Training as %1 of %2 in “%3”.").arg(as).arg(part.workers).arg(part.run);
            return {title, part.privacy.isEmpty() ? role : role + u' ' + part.privacy};
        }
        case State::Lost:
            return {worker ? tr("This computer has lost the connection to the class at %1").arg(host)
                           : tr("The connection to the class at %1 is lost").arg(host),
                    closed(sentence(process.whyLost())) + ' ' +
                        (process.againIn() == 0 ? tr("Waiting for the host.")
                                                : tr("Reconnecting in %1 s.").arg(process.againIn())),
                    true};
        case State::Away:
            break;
    }
    if (process.whyAway().isEmpty()) return {};
    const QString why = closed(sentence(process.whyAway()));
    if (process.endedWell()) return {tr("The class at %1 is over").arg(host), why};
    return {worker ? tr("This computer is not in the class at %1").arg(host)
                   : tr("The class at %1 can't be watched").arg(host),
            why, true};
}

}  // namespace

CardWords cardWords(const JoinProcess& process, quint64 lost) {
    CardWords words = connectionWords(process, lost);
    if (!words.detail.isEmpty() && !process.ownDataNote().isEmpty())
        words.detail += u' ' + process.ownDataNote();
    return words;
}

}  // namespace rondo::ui
