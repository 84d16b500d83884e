#include "net/security/certificate.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509.h>

#include <algorithm>
#include <stdexcept>

#include "net/security/authentication.h"
#include "net/security/join_code.h"

namespace rondo::net {
namespace {

template <auto release>
struct Release {
    template <class T>
    void operator()(T* thing) const {
        release(thing);
    }
};

}  // namespace

void requireOpenSsl(bool done, const char* what) {
    if (!done) throw std::runtime_error(std::string("OpenSSL can't ") + what);
}

Fingerprint fingerprintOf(const X509* certificate) {
    Fingerprint fingerprint{};
    unsigned size = 0;
    requireOpenSsl(
        X509_digest(certificate, EVP_sha256(), fingerprint.data(), &size) == 1 && size == fingerprint.size(),
        "compute a certificate's fingerprint");
    return fingerprint;
}

struct Identity::Parts {
    std::unique_ptr<EVP_PKEY, Release<EVP_PKEY_free>> key;
    std::unique_ptr<X509, Release<X509_free>> certificate;
};

Identity::Identity() : parts_(std::make_unique<Parts>()) {
    parts_->key.reset(EVP_EC_gen("P-256"));
    requireOpenSsl(parts_->key != nullptr, "generate a key");
    parts_->certificate.reset(X509_new());
    X509* certificate = parts_->certificate.get();
    requireOpenSsl(certificate != nullptr, "create a certificate");
    std::uint64_t serial = 0;
    requireOpenSsl(RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1,
                   "generate a serial number");
    constexpr long kHour = 3600, kYear = 365 * 24 * kHour;
    X509_NAME* name = X509_get_subject_name(certificate);
    // Begins a day ago, since the clock of another machine may be behind.
    const bool made =
        X509_set_version(certificate, 2) == 1 &&
        ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial >> 1) == 1 &&
        X509_gmtime_adj(X509_getm_notBefore(certificate), -24 * kHour) != nullptr &&
        X509_gmtime_adj(X509_getm_notAfter(certificate), kYear) != nullptr &&
        X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, reinterpret_cast<const unsigned char*>("rondo"),
                                   -1, -1, 0) == 1 &&
        X509_set_issuer_name(certificate, name) == 1 &&
        X509_set_pubkey(certificate, parts_->key.get()) == 1 &&
        X509_sign(certificate, parts_->key.get(), EVP_sha256()) > 0;
    requireOpenSsl(made, "sign a certificate");
    fingerprint_ = fingerprintOf(certificate);
}

Identity::Identity(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {
    fingerprint_ = fingerprintOf(parts_->certificate.get());
}

std::string Identity::text() const {
    const std::unique_ptr<BIO, Release<BIO_free_all>> out(BIO_new(BIO_s_mem()));
    requireOpenSsl(out &&
                       PEM_write_bio_PrivateKey(out.get(), parts_->key.get(), nullptr, nullptr, 0, nullptr,
                                                nullptr) == 1 &&
                       PEM_write_bio_X509(out.get(), parts_->certificate.get()) == 1,
                   "write a certificate");
    const char* bytes = nullptr;
    const long size = BIO_get_mem_data(out.get(), &bytes);
    return {bytes, static_cast<std::size_t>(size)};
}

Result<Identity> Identity::read(const std::string& text) {
    const std::unique_ptr<BIO, Release<BIO_free_all>> in(
        BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
    requireOpenSsl(in != nullptr, "read a certificate");
    auto parts = std::make_unique<Parts>();
    parts->key.reset(PEM_read_bio_PrivateKey(in.get(), nullptr, nullptr, nullptr));
    parts->certificate.reset(PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr));
    if (!parts->key || !parts->certificate ||
        X509_check_private_key(parts->certificate.get(), parts->key.get()) != 1) {
        ERR_clear_error();
        return Problem{"certificate", "expected a private key and its certificate in PEM format"};
    }
    return Identity(std::move(parts));
}

evp_pkey_st* Identity::key() const {
    return parts_->key.get();
}
x509_st* Identity::certificate() const {
    return parts_->certificate.get();
}

Identity::~Identity() = default;
Identity::Identity(Identity&&) noexcept = default;
Identity& Identity::operator=(Identity&&) noexcept = default;

std::string hexOf(const Fingerprint& fingerprint) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string text;
    for (const std::uint8_t byte : fingerprint) {
        if (!text.empty()) text += ':';
        text += kDigits[byte >> 4];
        text += kDigits[byte & 15];
    }
    return text;
}

Result<Fingerprint> readFingerprint(std::string_view hex) {
    Fingerprint fingerprint{};
    std::size_t digits = 0;
    for (const char c : hex) {
        if (c == ':' || c == ' ' || c == '\n' || c == '\r' || c == '\t') continue;
        const int value = c >= '0' && c <= '9'   ? c - '0'
                          : c >= 'a' && c <= 'f' ? c - 'a' + 10
                          : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                                 : -1;
        if (value < 0 || digits >= 2 * fingerprint.size()) {
            digits = 0;
            break;
        }
        fingerprint[digits / 2] = static_cast<std::uint8_t>(fingerprint[digits / 2] << 4 | value);
        ++digits;
    }
    if (digits != 2 * fingerprint.size())
        return Problem{"fingerprint", "expected the 64 hexadecimal digits that the host shows"};
    return fingerprint;
}

bool ExpectedCertificate::fits(const Fingerprint& fingerprint) const {
    if (whole && !same(*whole, fingerprint)) return false;
    return beginning.empty() || beginning == codeOfFingerprint(fingerprint);
}

}  // namespace rondo::net
