// SPDX-License-Identifier: MPL-2.0
#include "net/tls/tickets.h"

#include <openssl/core_names.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <limits>

#include "core/base/digests/digest.h"
#include "net/tls/certificates.h"

namespace net::tls {
namespace {

constexpr std::size_t kKeyNameBytes = 16, kTicketKeyBytes = 32;

core::WallTime system_time() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()};
}

std::int64_t seconds_of(core::WallTime time) { return time.ns / std::nano::den; }

std::int64_t seconds_of(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

core::Bytes random_secret(std::size_t size) {
  core::Bytes out(size, '\0');
  const int made = RAND_bytes(reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(size));
  ASSERT(made == 1);
  return out;
}

// ---- How long a session may be resumed ----

// A resumption verifies no certificate, so the session notes when the first one of the peer's chain expires.
// A session that was resumed has the note already.
bool note_expiry(const SSL* ssl, SSL_SESSION* session) {
  if (SSL_session_reused(ssl) == 1) return true;
  auto until = std::numeric_limits<std::int64_t>::max();
  if (SSL_get_verify_mode(ssl) != SSL_VERIFY_NONE) {
    const auto* chain = SSL_get0_verified_chain(ssl);
    if (sk_X509_num(chain) <= 0) until = 0;
    for (int i = 0; i < sk_X509_num(chain); ++i)
      until = std::min(until, seconds_of(X509_get0_notAfter(sk_X509_value(chain, i))));
  }
  const auto note = std::to_string(until);
  return SSL_SESSION_set1_ticket_appdata(session, note.data(), note.size()) == 1;
}

bool peer_is_valid(SSL_SESSION* session, core::WallTime now) {
  void* note = nullptr;
  std::size_t size = 0;
  SSL_SESSION_get0_ticket_appdata(session, &note, &size);
  std::int64_t until = 0;
  if (size > 0) std::from_chars(static_cast<const char*>(note), static_cast<const char*>(note) + size, until);
  return seconds_of(now) < until;
}

// A client that resumes does not see this server's certificate, and so could not refuse it.
bool own_is_valid(const SSL* ssl, core::WallTime now) {
  const auto* own = SSL_get_certificate(ssl);
  return own != nullptr && seconds_of(X509_get0_notBefore(own)) <= seconds_of(now) &&
         seconds_of(now) < seconds_of(X509_get0_notAfter(own));
}

// ---- Keys ----

std::string text_of(const std::string& path) {
  auto text = path.empty() ? std::string() : read_pem(path);
  return text.ok() ? std::move(*text) : "";
}

// Of the authorities that verify clients, in whatever order and format their file has them.
core::Bytes digest_of_trusted(const SSL_CTX* context) {
  const auto* trusted = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context));
  std::vector<core::Bytes> digests;
  for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i) {
    const auto* one = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i));
    unsigned char* bytes = nullptr;
    const int size = one == nullptr ? 0 : i2d_X509_AUX(one, &bytes);
    if (size > 0)
      digests.push_back(core::sha256({reinterpret_cast<char*>(bytes), static_cast<std::size_t>(size)}));
    OPENSSL_free(bytes);
  }
  std::ranges::sort(digests);
  core::Bytes all;
  for (const auto& one : digests) all += one;
  return core::sha256(all);
}

// Whoever knows the secret can make a ticket for any certificate. So it is a key whose holder gains nothing
// by that: the authority's, or this server's own. The gossip key would not do.
core::Bytes shared_secret(const SSL_CTX* context, const ServerOptions& options) {
  if (options.tickets.scope.empty()) return {};
  const auto own = text_of(options.cert_file);
  const auto authorities = certificates_in(text_of(options.ca_file));
  const auto authority_keys = text_of(options.tickets.ca_key_file);
  const bool member = !authority_keys.empty() &&
                      std::ranges::any_of(authorities, [&](const auto& one) { return signed_by(own, one); });
  auto key = member ? key_for(authorities.front(), authority_keys) : core::invalid("not a member");
  if (!key.ok()) key = key_for(own, text_of(options.key_file));
  if (!key.ok()) return {};
  return core::sha256(core::sha256(*key) + digest_of_trusted(context) + "tickets of " +
                      options.tickets.scope);
}

core::Bytes key_name(const core::Bytes& secret, std::int64_t period) {
  return core::sha512(secret + "n" + std::to_string(period)).substr(0, kKeyNameBytes);
}
core::Bytes key_pair(const core::Bytes& secret, std::int64_t period) {
  return core::sha512(secret + "k" + std::to_string(period));
}

// The next period counts too, since the clocks of servers differ.
std::optional<std::int64_t> period_named(core::ByteView name, const core::Bytes& secret,
                                         std::int64_t present) {
  for (auto period = present + 1; period >= present - kTicketLife / kTicketKeyPeriod; --period)
    if (key_name(secret, period) == name) return period;
  return std::nullopt;
}

// Clients that came at once do not all get their next ticket at once.
core::WallTime renewal_after(core::WallTime issued) {
  std::uint32_t chance = 0;
  std::memcpy(&chance, random_secret(sizeof chance).data(), sizeof chance);
  return issued + (kTicketRenewal + std::chrono::seconds(chance % kTicketRenewal.count()));
}

int host_index() {
  static const int kIndex = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return kIndex;
}

}  // namespace

Tickets::Tickets(SSL_CTX* context, const ServerOptions& options)
    : options_(options.tickets),
      local_secret_(random_secret(kTicketKeyBytes)),
      shared_secret_(shared_secret(context, options)) {
  SSL_CTX_set_app_data(context, this);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 1);
  SSL_CTX_set_timeout(context, kTicketLife.count());
  // Early data could be replayed, and without a new key exchange a ticket's key would open recorded traffic.
  SSL_CTX_set_max_early_data(context, 0);
  SSL_CTX_clear_options(context, SSL_OP_ALLOW_NO_DHE_KEX);
  constexpr std::string_view kName = "nomad";
  SSL_CTX_set_session_id_context(context, reinterpret_cast<const unsigned char*>(kName.data()), kName.size());
  SSL_CTX_set_tlsext_ticket_key_evp_cb(context, use_key);
  const auto on_issue = [](SSL* ssl, void*) { return note_expiry(ssl, SSL_get_session(ssl)) ? 1 : 0; };
  SSL_CTX_set_session_ticket_cb(context, on_issue, judge, this);
}

core::WallTime Tickets::now() const { return options_.clock ? options_.clock() : system_time(); }

// Returns 1: done, 0: the ticket is not of a known key, -1: failed.
int Tickets::use_key(SSL* ssl, unsigned char* name, unsigned char* iv, EVP_CIPHER_CTX* cipher,
                     EVP_MAC_CTX* mac, int encrypting) {
  const auto& self = *static_cast<const Tickets*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
  // A ticket of TLS 1.2 has the keys of the traffic, so no secret on a disk may open it.
  const bool shared = SSL_version(ssl) >= TLS1_3_VERSION && !self.shared_secret_.empty();
  const auto& secret = shared ? self.shared_secret_ : self.local_secret_;
  std::optional period = seconds_of(self.now()) / kTicketKeyPeriod.count();
  if (encrypting != 0) {
    std::memcpy(name, key_name(secret, *period).data(), kKeyNameBytes);
    if (RAND_bytes(iv, EVP_CIPHER_get_iv_length(EVP_aes_256_cbc())) != 1) return -1;
  } else {
    period = period_named({reinterpret_cast<const char*>(name), kKeyNameBytes}, secret, *period);
    if (!period) return 0;
  }
  auto keys = key_pair(secret, *period);
  auto* const bytes = reinterpret_cast<unsigned char*>(keys.data());
  std::string digest = "SHA256";
  const std::array parameters{
      OSSL_PARAM_construct_octet_string(OSSL_MAC_PARAM_KEY, bytes + kTicketKeyBytes, kTicketKeyBytes),
      OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest.data(), 0), OSSL_PARAM_construct_end()};
  const bool ready = EVP_CipherInit_ex(cipher, EVP_aes_256_cbc(), nullptr, bytes, iv, encrypting) == 1 &&
                     EVP_MAC_CTX_set_params(mac, parameters.data()) == 1;
  return ready ? 1 : -1;
}

SSL_TICKET_RETURN Tickets::judge(SSL* ssl, SSL_SESSION* session, const unsigned char*, std::size_t,
                                 SSL_TICKET_STATUS status, void* self) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW)
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  const auto& tickets = *static_cast<const Tickets*>(self);
  const auto now = tickets.now();
  if (!peer_is_valid(session, now) || !own_is_valid(ssl, now)) return SSL_TICKET_RETURN_IGNORE_RENEW;
  // To make a ticket, OpenSSL decodes the client's certificate once more, which is a large part of the cost.
  const bool renews = SSL_version(ssl) >= TLS1_3_VERSION && !tickets.options_.reused;
  return renews ? SSL_TICKET_RETURN_USE_RENEW : SSL_TICKET_RETURN_USE;
}

std::optional<core::WallTime> Tickets::first_renewal(const SSL* ssl) const {
  if (SSL_version(ssl) < TLS1_3_VERSION || shared_secret_.empty()) return std::nullopt;
#if OPENSSL_VERSION_PREREQ(3, 3)
  const auto began = SSL_SESSION_get_time_ex(SSL_get_session(ssl));
#else
  const auto began = SSL_SESSION_get_time(SSL_get_session(ssl));
#endif
  return renewal_after({began * std::nano::den});
}

core::WallTime Tickets::renew(SSL* ssl, core::WallTime due) const {
  const auto time = now();
  return time >= due && SSL_new_session_ticket(ssl) == 1 ? renewal_after(time) : due;
}

KeptSession::KeptSession(SSL_CTX* context) {
  SSL_CTX_set_app_data(context, this);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
  SSL_CTX_sess_set_new_cb(context, keep);
}

// Connections get copies, because OpenSSL spoils a session that it has used, or whose connection breaks.
void KeptSession::offer(SSL* ssl, std::string& host) {
  SSL_set_ex_data(ssl, host_index(), &host);
  const std::lock_guard lock(mutex_);
  if (session_ == nullptr || host != host_ || !peer_is_valid(session_.get(), system_time())) return;
  if (const OwnedSession copy{SSL_SESSION_dup(session_.get())}) SSL_set_session(ssl, copy.get());
}

// Returns 0: OpenSSL still owns `session`.
int KeptSession::keep(SSL* ssl, SSL_SESSION* session) {
  if (SSL_version(ssl) < TLS1_3_VERSION) return 0;
  OwnedSession copy(SSL_SESSION_dup(session));
  if (copy == nullptr || !note_expiry(ssl, copy.get())) return 0;
  auto& self = *static_cast<KeptSession*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
  const std::lock_guard lock(self.mutex_);
  self.host_ = *static_cast<const std::string*>(SSL_get_ex_data(ssl, host_index()));
  self.session_ = std::move(copy);
  return 0;
}

}  // namespace net::tls
