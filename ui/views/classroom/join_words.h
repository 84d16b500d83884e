#pragma once

#include <QString>

#include "ui/run/sources/join_process.h"

namespace rondo::ui {

// Texts for joining or watching a class. Pure functions, tested without a window.

enum class Entry { Incomplete, Wrong, Right };

/// The check of an unfinished text; `words` stand below its field.
struct Judged {
    Entry entry = Entry::Incomplete;
    QString words;
};
/// The address to connect to. For the voting page's address, http(s):// becomes ws(s):// and #CODE is
/// dropped.
QString socketAddressOf(const QString& typed);
Judged judgeAddress(const QString& typed);
Judged judgeCode(const QString& typed, bool plain);
/// The fingerprint of a wss host's certificate: 64 hexadecimal digits, separated in any way, or a file.
Judged judgeFingerprint(const QString& typed);
/// May be empty: the host then chooses a name.
Judged judgeName(const QString& typed);
/// The folder with this computer's own samples; may be empty.
Judged judgeFolder(const QString& typed);

/// Address and code from a command line that a host shows, "rondo-cli worker --join wss://… --code …".
/// The voting page's link gives only the address, because its code is for browsers. Empty for any other text.
struct JoinLine {
    QString address, code;
    bool plain = false;
    bool empty() const { return address.isEmpty(); }
};
JoinLine readJoinLine(const QString& pasted);

/// Why an attempt to join has failed, and what to do; empty if it was cancelled.
QString joinErrorText(const JoinProcess& process);
bool isWrongCode(const JoinProcess& process);

/// The state of the connection to a class: a title and details.
struct CardWords {
    QString title, detail;
    bool trouble = false;  ///< an error, shown as such
};
/// `lost`: samples that this viewer missed because it was too slow.
CardWords cardWords(const JoinProcess& process, quint64 lost = 0);

}  // namespace rondo::ui
