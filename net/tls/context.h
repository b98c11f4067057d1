// SPDX-License-Identifier: MPL-2.0
// One side's certificates, the authorities it trusts, and the versions and ciphers it takes. Connections keep
// the context they began with, so a new one can replace it while they go on.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace net::tls {

// Who else accepts the session tickets of a server. See tickets.h.
struct TicketOptions {
  // Names the listener. Tickets are valid for all contexts with this scope, the same trusted authorities and
  // the same secret, also in other processes. Empty: only for this context.
  std::string scope = {};
  // The secret is the key in this file of the first authority of `ca_file`. Without that, it is the server's
  // own key.
  std::string ca_key_file = {};
  bool reused = false;  // clients use a ticket more than once, so a resumption needs no new one
  std::function<core::WallTime()> clock = {};  // called on any thread; not set: the system's
};

struct ServerOptions {
  std::string cert_file, key_file;
  std::string ca_file;             // who signs the certificates of clients
  bool verify_client = false;      // refuse clients without such a certificate
  std::string min_version = {};    // "tls10" to "tls13"; empty: "tls12"
  std::string cipher_suites = {};  // IANA names, separated by commas, for TLS 1.2 and older; empty: OpenSSL's
  bool prefer_own_ciphers = false;  // this side's order counts, not the client's
  TicketOptions tickets = {};
};

struct ClientOptions {
  std::string ca_file = {}, ca_path = {};     // all empty: the authorities that the system trusts
  std::string cert_file = {}, key_file = {};  // shown to servers that ask for a certificate
  // The server's certificate must have one of these names; if there are none, the name of the host.
  std::vector<std::string> names = {};
  bool any_name = false;     // it is enough that a trusted authority has signed it
  bool skip_verify = false;  // take any certificate
  std::string ca_pem = {};   // authorities as text; then ca_file and ca_path do not count
  std::string min_version = {}, cipher_suites = {};  // as in ServerOptions; empty: OpenSSL's
  bool also_system = false;                          // trust the system's authorities beside those of ca_pem
  // Keep the newest session in memory, and offer it to the next server that is called by the same name. If
  // that is another server, Session::peer_names() are still those of the first.
  bool resume = false;
  std::string cert_pem = {}, key_pem = {};  // as text, in place of cert_file and key_file
};

class Context;
using ContextPtr = std::shared_ptr<const Context>;  // shared by the connections made with it

class Context {
 public:
  // Errors name the file and what is wrong with it.
  static core::Result<ContextPtr> of_server(const ServerOptions& options);
  static core::Result<ContextPtr> of_client(const ClientOptions& options);
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;
  ~Context();

  // The DNS names and the common name of this side's own certificate.
  std::vector<std::string> own_names() const;

  // The handshakes that were completed with this context.
  struct Handshakes {
    std::uint64_t full = 0, resumed = 0;
  };
  Handshakes handshakes() const;

  struct Native;
  const Native& native() const { return *native_; }

 private:
  explicit Context(std::unique_ptr<Native> native);
  std::unique_ptr<Native> native_;
};

}  // namespace net::tls
