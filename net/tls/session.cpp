// SPDX-License-Identifier: MPL-2.0
#include "net/tls/session.h"

#include <arpa/inet.h>
#include <openssl/err.h>

#include <array>
#include <optional>
#include <utility>

#include "net/tls/native.h"
#include "net/tls/tickets.h"

namespace net::tls {
namespace {

// What OpenSSL takes for the connection. It reads the caller's bytes where they are, and writes into the
// string that the caller gets.
struct Wire {
  core::ByteView unread;
  core::Bytes rest;  // owns `unread` between calls: what came behind the handshake
  core::Bytes written;

  void begin(core::ByteView arrived) {
    // An error that other code has left behind would be taken for this session's.
    if (ERR_peek_error() != 0) ERR_clear_error();
    unread = rest.empty() ? arrived : core::ByteView(rest.append(arrived));
  }
  void end() {
    core::Bytes(unread).swap(rest);
    unread = {};
  }

  static int read(BIO* bio, char* to, int most) {
    auto& from = static_cast<Wire*>(BIO_get_data(bio))->unread;
    BIO_clear_retry_flags(bio);
    if (from.empty()) {
      BIO_set_retry_read(bio);
      return -1;
    }
    const auto size = from.copy(to, static_cast<std::size_t>(most));
    from.remove_prefix(size);
    return static_cast<int>(size);
  }
  static int write(BIO* bio, const char* bytes, int size) {
    static_cast<Wire*>(BIO_get_data(bio))->written.append(bytes, static_cast<std::size_t>(size));
    return size;
  }
  static long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

  BIO* make_bio() {
    static const BIO_METHOD* const kMethod = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "session");
      ASSERT(made != nullptr);
      BIO_meth_set_read(made, read);
      BIO_meth_set_write(made, write);
      BIO_meth_set_ctrl(made, control);
      return made;
    }();
    BIO* out = BIO_new(kMethod);
    ASSERT(out != nullptr);
    BIO_set_data(out, this);
    BIO_set_init(out, 1);
    return out;
  }
};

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
  Wire wire;
  std::unique_ptr<SSL, FreeWith<SSL_free>> ssl;
  std::optional<core::WallTime> ticket_due;  // of a server: when the client gets a new one
  bool any = false;                          // something has arrived
  Subjects shown;                            // of a certificate that is for somebody else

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
  void on_complete() {
    const auto& native = context->native();
    ++(SSL_session_reused(ssl.get()) == 1 ? native.resumed_handshakes : native.full_handshakes);
    if (native.server) ticket_due = native.tickets->first_renewal(ssl.get());
  }
  core::Result<Received> read_records() {
    Received out;
    std::array<char, kRecordBytes> piece;
    // A read that finds nothing costs nearly as much as a small record.
    while (!wire.unread.empty() || SSL_has_pending(ssl.get()) == 1) {
      const int size = SSL_read(ssl.get(), piece.data(), static_cast<int>(piece.size()));
      if (size > 0) {
        if (out.bytes.empty()) out.bytes.reserve(static_cast<std::size_t>(size) + wire.unread.size());
        out.bytes.append(piece.data(), static_cast<std::size_t>(size));
        continue;
      }
      const int why = SSL_get_error(ssl.get(), size);
      if (why == SSL_ERROR_WANT_READ) break;
      wire.unread = {};
      if (why != SSL_ERROR_ZERO_RETURN) return failure();
      out.finished = true;
      break;
    }
    return out;
  }
};

Session::Session(const ContextPtr& context, const std::string& host) : state_(std::make_unique<State>()) {
  auto& s = *state_;
  s.context = context;
  s.host = host;
  s.ssl.reset(SSL_new(context->native().context.get()));
  ASSERT(s.ssl != nullptr);
  BIO* const bio = s.wire.make_bio();
  SSL_set_bio(s.ssl.get(), bio, bio);
  if (context->native().server) {
    SSL_set_accept_state(s.ssl.get());
    return;
  }
  SSL_set_connect_state(s.ssl.get());
  SSL_set_app_data(s.ssl.get(), &s);
  SSL_set_verify(s.ssl.get(), SSL_get_verify_mode(s.ssl.get()), State::on_verified);
  expect_name(s.ssl.get(), context->native().client, host);
  if (const auto& kept = context->native().kept) kept->offer(s.ssl.get(), s.host);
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
  s.wire.begin(arrived);
  const int done = SSL_do_handshake(s.ssl.get());
  s.wire.end();
  if (done == 1) {
    s.on_complete();
    return true;
  }
  if (SSL_get_error(s.ssl.get(), done) == SSL_ERROR_WANT_READ) return false;
  return s.failure();
}

bool Session::only_confirms() const {
  const auto* ssl = state_->ssl.get();
  char ignored = 0;
  const bool finished_here = SSL_get_finished(ssl, &ignored, 1) > 0;
  return finished_here && (SSL_get_verify_mode(ssl) == SSL_VERIFY_NONE || resumed());
}

core::Result<Session::Received> Session::receive(core::ByteView arrived) {
  auto& s = *state_;
  s.wire.begin(arrived);
  auto out = s.read_records();
  s.wire.end();
  return out;
}

bool Session::resumed() const { return SSL_session_reused(state_->ssl.get()) == 1; }

std::vector<std::string> Session::peer_names() const {
  return names_of(SSL_get0_peer_certificate(state_->ssl.get()));
}

void Session::send(core::ByteView bytes) {
  if (bytes.empty()) return;
  auto& s = *state_;
  if (s.ticket_due) s.ticket_due = s.context->native().tickets->renew(s.ssl.get(), *s.ticket_due);
  constexpr std::size_t kAroundRecord = 32;  // the header, the tag and TLS 1.2's nonce
  if (auto& to = s.wire.written; bytes.size() > kRecordBytes)
    to.reserve(to.size() + bytes.size() + (bytes.size() / kRecordBytes + 1) * kAroundRecord);
  // The wire takes everything. After a fatal error nothing is sent, and the peer knows why.
  SSL_write(s.ssl.get(), bytes.data(), static_cast<int>(bytes.size()));
}

void Session::finish() {
  ERR_clear_error();
  SSL_shutdown(state_->ssl.get());
}

core::Bytes Session::take_output() { return std::exchange(state_->wire.written, {}); }

bool begins_handshake(char first) { return first == SSL3_RT_HANDSHAKE || first == SSL3_RT_ALERT; }

}  // namespace net::tls
