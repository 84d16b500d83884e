#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/result.h"

struct evp_pkey_st;  // OpenSSL's, as its headers call them
struct x509_st;

namespace rondo::net {

using Fingerprint = std::array<std::uint8_t, 32>;  ///< SHA-256 of a certificate (DER)

/// Throws std::runtime_error, "OpenSSL can't …", unless it is done.
void requireOpenSsl(bool done, const char* what);
Fingerprint fingerprintOf(const x509_st* certificate);
/// "3F:A0:…", as browsers and `openssl x509 -fingerprint` show it.
std::string hexOf(const Fingerprint& fingerprint);
/// 64 hexadecimal digits, with colons or without.
Result<Fingerprint> readFingerprint(std::string_view hex);

/// The fingerprint that a client expects: all of it (from a file) or its beginning (from a code).
struct ExpectedCertificate {
    std::optional<Fingerprint> whole;
    std::string beginning;  ///< see codeOfFingerprint; empty: unknown
    bool empty() const { return !whole && beginning.empty(); }
    /// Any certificate fits if none is expected. The proofs of the code still cover it, but an attacker who
    /// intercepts the connection can search for the code with the client's proof.
    bool fits(const Fingerprint& fingerprint) const;
};

/// A key (EC P-256) and a self-signed certificate. Clients know its fingerprint from the person at the front.
class Identity {
  public:
    Identity();  ///< a new one, valid for a year; throws if OpenSSL fails
    /// Key and certificate as PEM. Must be kept secret.
    std::string text() const;
    static Result<Identity> read(const std::string& text);
    ~Identity();
    Identity(Identity&&) noexcept;
    Identity& operator=(Identity&&) noexcept;

    const Fingerprint& fingerprint() const { return fingerprint_; }
    /// For OpenSSL; owned by this object.
    evp_pkey_st* key() const;
    x509_st* certificate() const;

  private:
    struct Parts;
    explicit Identity(std::unique_ptr<Parts> parts);
    std::unique_ptr<Parts> parts_;
    Fingerprint fingerprint_{};
};

}  // namespace rondo::net
