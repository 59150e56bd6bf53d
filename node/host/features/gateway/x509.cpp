#include "node/host/features/gateway/x509.h"

#include "node/base/ascii.h"
#include "node/platform/sys/secret.h"

#include <array>
#include <ctime>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <utility>

namespace shoal::host::gateway {
namespace {

using X509Pointer = Owned<X509, X509_free>;
using Extensions = std::vector<std::pair<int, std::string>>;

std::vector<X509Pointer> read_chain(const std::string& pem) {
    const Buffer in{pem};
    std::vector<X509Pointer> out;
    const auto no_password = [](char*, int, int, void*) { return -1; };
    while (X509Pointer next{PEM_read_bio_X509(in.get(), nullptr, no_password, nullptr)}) {
        out.push_back(std::move(next));
    }
    ERR_clear_error();
    return out;
}

std::string chain_text(const std::vector<X509Pointer>& chain) {
    const Buffer out;
    for (const auto& certificate : chain) {
        PEM_write_bio_X509(out.get(), certificate.get());
    }
    return out.text();
}

WallTime wall_time_of(const ASN1_TIME* time) {
    std::tm parts{};
    return {ASN1_TIME_to_tm(time, &parts) == 1 ? std::int64_t{::timegm(&parts)} * 1000 : 0};
}

Certificate describe_chain(const std::vector<X509Pointer>& chain, const Key& key) {
    X509* leaf = chain.front().get();
    std::array<char, 128> issuer{};
    X509_NAME_get_text_by_NID(X509_get_issuer_name(leaf), NID_commonName, issuer.data(),
                              issuer.size());
    return {chain_text(chain) + private_pem(key), issuer.data(),
            wall_time_of(X509_get0_notBefore(leaf)), wall_time_of(X509_get0_notAfter(leaf))};
}

std::string name_list(const std::vector<std::string>& names, const std::string& prefix) {
    return prefix + join(names, "," + prefix);
}

struct Signing {
    std::string subject{};
    Key key{};
    X509* issuer = nullptr;  // null: the certificate is self-signed
    Key issuer_key{};
    WallTime now{};
    int days = 0;
    Extensions extensions{};
};

X509Pointer sign_certificate(const Signing& signing) {
    X509Pointer out{X509_new()};
    if (!out || !signing.key) return {};
    X509* certificate = out.get();
    X509* issuer = signing.issuer == nullptr ? certificate : signing.issuer;
    std::time_t now = signing.now.ms / 1000;
    const auto subject = to_bytes(signing.subject);
    X509V3_CTX context{};
    X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
    // It is valid from yesterday, because the clocks of clients differ.
    bool good =
        X509_set_version(certificate, X509_VERSION_3) == 1 &&
        ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), random_u64() | 1U) == 1 &&
        X509_time_adj_ex(X509_getm_notBefore(certificate), -1, 0, &now) != nullptr &&
        X509_time_adj_ex(X509_getm_notAfter(certificate), signing.days, 0, &now) != nullptr &&
        X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                   MBSTRING_UTF8, subject.data(), static_cast<int>(subject.size()),
                                   -1, 0) == 1 &&
        X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
        X509_set_pubkey(certificate, signing.key.get()) == 1;
    for (const auto& [kind, value] : signing.extensions) {
        const Owned<X509_EXTENSION, X509_EXTENSION_free> extension{
            good ? X509V3_EXT_nconf_nid(nullptr, &context, kind, value.c_str()) : nullptr};
        good = extension && X509_add_ext(certificate, extension.get(), -1) == 1;
    }
    const Key& signer = signing.issuer == nullptr ? signing.key : signing.issuer_key;
    return good && X509_sign(certificate, signer.get(), EVP_sha256()) > 0 ? std::move(out)
                                                                          : X509Pointer{};
}

// libssl refuses weak keys and signatures, as it would inside HAProxy.
bool is_usable_for_tls(const std::vector<X509Pointer>& chain, const Key& key) {
    const Owned<SSL_CTX, SSL_CTX_free> context{SSL_CTX_new(TLS_server_method())};
    if (!context) return false;
    SSL_CTX_set_security_level(context.get(), 2);
    bool good = SSL_CTX_use_certificate(context.get(), chain.front().get()) == 1 &&
                SSL_CTX_use_PrivateKey(context.get(), key.get()) == 1;
    for (std::size_t i = 1; i < chain.size(); ++i) {
        good = good && SSL_CTX_add1_chain_cert(context.get(), chain[i].get()) == 1;
    }
    return good;
}

}  // namespace

Result<Certificate> read_certificate(const std::string& pem, const std::string& host) {
    const auto chain = read_chain(pem);
    if (chain.empty()) return fail(Errc::Malformed, "there is no certificate in PEM format");
    const auto key = read_private_key(pem);
    if (!key) return fail(Errc::Malformed, "there is no unencrypted private key in PEM format");
    if (X509_check_private_key(chain.front().get(), key.get()) != 1) {
        return fail(Errc::Malformed, "the key does not belong to the first certificate");
    }
    const auto name = host.starts_with('*') ? "any-name" + host.substr(1) : host;
    if (X509_check_host(chain.front().get(), name.data(), name.size(), 0, nullptr) != 1) {
        return fail(Errc::Malformed, "the certificate is not valid for " + host);
    }
    if (!is_usable_for_tls(chain, key)) {
        return fail(Errc::Malformed, "the certificate cannot be used: " + crypto_error());
    }
    auto out = describe_chain(chain, key);
    const auto replica = "any-name." + name;
    out.covers_replicas =
        X509_check_host(chain.front().get(), replica.data(), replica.size(), 0, nullptr) == 1;
    return out;
}

std::string chain_of(const std::string& pem) {
    return chain_text(read_chain(pem));
}

Result<std::string> make_ca(const std::vector<std::string>& suffixes, WallTime now) {
    const auto key = generate_key();
    std::vector<X509Pointer> chain;
    chain.push_back(
        sign_certificate({.subject = "shoal cluster CA " + std::to_string(random_u64() % 1'000'000),
                          .key = key,
                          .now = now,
                          .days = 3650,
                          .extensions = {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                         {NID_key_usage, "critical,keyCertSign"},
                                         {NID_subject_key_identifier, "hash"},
                                         {NID_name_constraints,
                                          "critical," + name_list(suffixes, "permitted;DNS:") +
                                              ",excluded;IP:0.0.0.0/0.0.0.0,excluded;IP:::/::"}}}));
    if (!chain.front()) return fail(Errc::Io, "cannot make the cluster's CA: " + crypto_error());
    return chain_text(chain) + private_pem(key);
}

Result<Certificate> issue_certificate(const std::string& ca, const std::vector<std::string>& names,
                                      WallTime now) {
    const auto issuers = read_chain(ca);
    Signing signing{.subject = "shoal gateway",
                    .key = generate_key(),
                    .now = now,
                    .days = 90,
                    .extensions = {{NID_basic_constraints, "critical,CA:FALSE"},
                                   {NID_key_usage, "critical,digitalSignature"},
                                   {NID_ext_key_usage, "serverAuth"},
                                   {NID_subject_alt_name, name_list(names, "DNS:")}}};
    if (!ca.empty()) {
        signing.issuer_key = read_private_key(ca);
        if (issuers.empty() || !signing.issuer_key) {
            return fail(Errc::Malformed, "the cluster's CA is damaged");
        }
        signing.issuer = issuers.front().get();
        signing.extensions.emplace_back(NID_authority_key_identifier, "keyid");
    }
    std::vector<X509Pointer> chain;
    chain.push_back(sign_certificate(signing));
    if (!chain.front()) return fail(Errc::Io, "cannot issue a certificate: " + crypto_error());
    return describe_chain(chain, signing.key);
}

Result<std::string> signing_request(const Key& key, const std::vector<std::string>& hosts) {
    const Owned<X509_REQ, X509_REQ_free> request{X509_REQ_new()};
    const Owned<X509_EXTENSION, X509_EXTENSION_free> names{X509V3_EXT_nconf_nid(
        nullptr, nullptr, NID_subject_alt_name, ("critical," + name_list(hosts, "DNS:")).c_str())};
    STACK_OF(X509_EXTENSION)* extensions = nullptr;
    const Buffer out;
    const bool good = request && names && key &&
                      X509v3_add_ext(&extensions, names.get(), -1) != nullptr &&
                      X509_REQ_add_extensions(request.get(), extensions) == 1 &&
                      X509_REQ_set_pubkey(request.get(), key.get()) == 1 &&
                      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) > 0 &&
                      i2d_X509_REQ_bio(out.get(), request.get()) == 1;
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
    if (!good) return fail(Errc::Io, "cannot make a signing request: " + crypto_error());
    return out.text();
}

}  // namespace shoal::host::gateway
