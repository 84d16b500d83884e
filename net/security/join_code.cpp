#include "net/security/join_code.h"

#include <openssl/hmac.h>

#include "net/security/authentication.h"
#include "net/security/certificate.h"

namespace rondo::net {

static_assert(kCodeAlphabet.size() == 32, "five bits a character, without bias");

namespace {

JoinCode codeOfBytes(std::span<const unsigned char> bytes) {
    JoinCode code;
    for (const unsigned char byte : bytes.first<JoinCode::kSecret>())
        code.secret += kCodeAlphabet[byte % kCodeAlphabet.size()];
    return code;
}

}  // namespace

JoinCode makeJoinCode() {
    return codeOfBytes(randomSecret());
}

JoinCode pageCodeOf(const JoinCode& code, const Identity& identity) {
    const std::string key = identity.text(), message = "rondo page" + code.secret;
    Secret32 bytes{};
    requireOpenSsl(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                        reinterpret_cast<const unsigned char*>(message.data()), message.size(), bytes.data(),
                        nullptr) != nullptr,
                   "derive the page's code");
    return codeOfBytes(bytes);
}

std::string codeOfFingerprint(std::span<const unsigned char, 32> fingerprint) {
    std::string text;
    unsigned held = 0;
    int bits = 0;
    for (std::size_t at = 0; text.size() < JoinCode::kFingerprint;) {
        if (bits < 5) {
            held = held << 8 | fingerprint[at++];
            bits += 8;
        }
        bits -= 5;
        text += kCodeAlphabet[held >> bits & 31];
    }
    return text;
}

std::string joinLine(std::string_view url, const JoinCode& code) {
    const std::string plain = url.starts_with("ws:") ? "--plain " : "";
    return "rondo-cli worker " + plain + "--join " + std::string(url) + " --code " + shown(code);
}

}  // namespace rondo::net
