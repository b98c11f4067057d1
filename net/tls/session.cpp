// SPDX-License-Identifier: MPL-2.0
#include "net/tls/session.h"

#include <arpa/inet.h>
#include <openssl/err.h>

#include <array>
#include <utility>

#include "core/base/limits.h"
#include "net/tls/native.h"

namespace net::tls {
namespace {

constexpr std::size_t kRecordBytesMax = 16 * core::limits::kKiB;  // RFC 8446, 5.1

// OpenSSL's buffers grow and never shrink: one that had more than a record is replaced, so that an idle
// connection holds little memory.
BIO* make_buffer() {
  BIO* out = BIO_new(BIO_s_mem());
  ASSERT(out != nullptr);
  BIO_set_mem_eof_return(out, -1);  // an empty buffer is no end: more will come
  return out;
}

bool is_address(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> ignored{};
  return ::inet_pton(AF_INET, host.c_str(), ignored.data()) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), ignored.data()) == 1;
}

void expect_name(SSL* ssl, const ClientOptions& options, const std::string& host) {
  const auto& shown = options.names.empty() ? host : options.names.front();
  if (!shown.empty() && !is_address(shown)) SSL_set_tlsext_host_name(ssl, shown.c_str());
  if (options.skip_verify || options.any_name) return;
  if (options.names.empty() && is_address(host)) {
    X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host.c_str());
    return;
  }
  SSL_set_hostflags(ssl, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (options.names.empty()) SSL_set1_host(ssl, host.c_str());
  for (const auto& name : options.names) SSL_add1_host(ssl, name.c_str());
}

std::string listed(const std::vector<std::string>& words) {
  std::string out;
  for (const auto& word : words) out += (out.empty() ? "" : ", ") + word;
  return out;
}

std::string other_name(const Subjects& shown, const ClientOptions& options, const std::string& host) {
  auto valid = shown.names;
  valid.insert(valid.end(), shown.addresses.begin(), shown.addresses.end());
  return "x509: certificate is valid for " + (valid.empty() ? "no name" : listed(valid)) + ", not " +
         (options.names.empty() ? host : listed(options.names));
}

}  // namespace

struct Session::State {
  ContextPtr context;
  std::string host;
  std::unique_ptr<SSL, FreeWith<SSL_free>> ssl;
  BIO* in = nullptr;  // both belong to `ssl`
  BIO* out = nullptr;
  bool any = false;  // something has arrived
  Subjects shown;    // of a certificate that is for somebody else

  // Called for each certificate of the peer. OpenSSL drops a certificate when it refuses it.
  static int on_verified(int fine, X509_STORE_CTX* store) {
    const auto* ssl =
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    const auto* certificate = X509_STORE_CTX_get_current_cert(store);
    if (fine == 0 && certificate != nullptr && X509_STORE_CTX_get_error_depth(store) == 0)
      static_cast<State*>(SSL_get_app_data(ssl))->shown = subjects_of(*certificate);
    return fine;
  }

  core::Error failure() const {
    const auto code = take_error();
    const auto verified = SSL_get_verify_result(ssl.get());
    const auto reason = ERR_GET_LIB(code) == ERR_LIB_SSL ? ERR_GET_REASON(code) : 0;
    if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED) return {core::Errc::denied, distrust(verified)};
    if (reason == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE)
      return {core::Errc::denied, "tls: client didn't provide a certificate"};
    if (reason >= SSL_AD_REASON_OFFSET && reason < SSL_AD_REASON_OFFSET + 256)
      return {core::Errc::denied, "remote error: tls: " + alert(reason - SSL_AD_REASON_OFFSET)};
    return {core::Errc::unavailable, "tls: " + error_text(code)};
  }
  static std::string alert(int number) {
    if (number == TLS13_AD_CERTIFICATE_REQUIRED) return "certificate required";
    return SSL_alert_desc_string_long(number);
  }
  std::string distrust(long verified) const {
    switch (verified) {
      case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
      case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
      case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        return "x509: certificate signed by unknown authority";
      case X509_V_ERR_CERT_HAS_EXPIRED:
      case X509_V_ERR_CERT_NOT_YET_VALID:
        return "x509: certificate has expired or is not yet valid";
      case X509_V_ERR_HOSTNAME_MISMATCH:
      case X509_V_ERR_IP_ADDRESS_MISMATCH:
        return other_name(shown, context->native().client, host);
      default:
        return std::string("x509: ") + X509_verify_cert_error_string(verified);
    }
  }
  void take(core::ByteView arrived) const {
    ERR_clear_error();
    if (!arrived.empty()) BIO_write(in, arrived.data(), static_cast<int>(arrived.size()));
  }
};

Session::Session(const ContextPtr& context, const std::string& host) : state_(std::make_unique<State>()) {
  auto& s = *state_;
  s.context = context;
  s.host = host;
  s.ssl.reset(SSL_new(context->native().context.get()));
  ASSERT(s.ssl != nullptr);
  s.in = make_buffer();
  s.out = make_buffer();
  SSL_set_bio(s.ssl.get(), s.in, s.out);
  if (context->native().server) {
    SSL_set_accept_state(s.ssl.get());
    return;
  }
  SSL_set_connect_state(s.ssl.get());
  SSL_set_app_data(s.ssl.get(), &s);
  SSL_set_verify(s.ssl.get(), SSL_get_verify_mode(s.ssl.get()), State::on_verified);
  expect_name(s.ssl.get(), context->native().client, host);
}
Session::~Session() = default;

void Session::offer(std::string_view protocol) {
  const auto list = static_cast<char>(protocol.size()) + std::string(protocol);
  const int failed =
      SSL_set_alpn_protos(state_->ssl.get(), reinterpret_cast<const unsigned char*>(list.data()),
                          static_cast<unsigned>(list.size()));
  ASSERT(failed == 0);
}

core::Result<bool> Session::shake_hands(core::ByteView arrived) {
  auto& s = *state_;
  if (!arrived.empty() && !std::exchange(s.any, true) && !begins_handshake(arrived.front()))
    return core::Error{core::Errc::unsupported, s.context->native().server
                                                    ? "tls: first record does not look like a TLS handshake"
                                                    : "http: server gave HTTP response to HTTPS client"};
  s.take(arrived);
  const int done = SSL_do_handshake(s.ssl.get());
  if (done == 1) return true;
  if (SSL_get_error(s.ssl.get(), done) == SSL_ERROR_WANT_READ) return false;
  return s.failure();
}

core::Result<Session::Received> Session::receive(core::ByteView arrived) {
  auto& s = *state_;
  s.take(arrived);
  Received out;
  std::array<char, kRecordBytesMax> piece;
  while (true) {
    const int size = SSL_read(s.ssl.get(), piece.data(), static_cast<int>(piece.size()));
    if (size > 0) {
      out.bytes.append(piece.data(), static_cast<std::size_t>(size));
      continue;
    }
    const int why = SSL_get_error(s.ssl.get(), size);
    if (why == SSL_ERROR_WANT_READ && arrived.size() > kRecordBytesMax && BIO_ctrl_pending(s.in) == 0)
      SSL_set0_rbio(s.ssl.get(), s.in = make_buffer());
    if (why == SSL_ERROR_WANT_READ) return out;
    if (why != SSL_ERROR_ZERO_RETURN) return s.failure();
    out.finished = true;
    return out;
  }
}

std::vector<std::string> Session::peer_names() const {
  return names_of(SSL_get0_peer_certificate(state_->ssl.get()));
}

void Session::send(core::ByteView bytes) {
  if (bytes.empty()) return;
  ERR_clear_error();
  // The buffer takes everything. After a fatal error nothing is sent, and the peer knows why.
  SSL_write(state_->ssl.get(), bytes.data(), static_cast<int>(bytes.size()));
}

void Session::finish() {
  ERR_clear_error();
  SSL_shutdown(state_->ssl.get());
}

core::Bytes Session::take_output() {
  auto& s = *state_;
  core::Bytes out(BIO_ctrl_pending(s.out), '\0');
  if (!out.empty()) BIO_read(s.out, out.data(), static_cast<int>(out.size()));
  if (out.size() > kRecordBytesMax) SSL_set0_wbio(s.ssl.get(), s.out = make_buffer());
  return out;
}

bool begins_handshake(char first) { return first == SSL3_RT_HANDSHAKE || first == SSL3_RT_ALERT; }

}  // namespace net::tls
