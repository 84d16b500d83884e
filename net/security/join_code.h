#pragma once

#include <span>
#include <string>
#include <string_view>

#include "engine/base/join_code.h"

namespace rondo::net {

class Identity;

using rondo::JoinCode;
using rondo::readJoinCode;

/// A new code: 30 random bits, all codes equally likely.
JoinCode makeJoinCode();

/// The code for browsers in an encrypted class. It follows from the certificate's private key, so it is kept
/// whenever that is, and it reveals nothing about `code`.
JoinCode pageCodeOf(const JoinCode& code, const Identity& identity);

/// The first 50 bits of a certificate's fingerprint as ten characters, five bits each, high bits first.
std::string codeOfFingerprint(std::span<const unsigned char, 32> fingerprint);

/// The command by which a machine joins; with --plain for a ws:// URL.
std::string joinLine(std::string_view url, const JoinCode& code);

}  // namespace rondo::net
