// SPDX-License-Identifier: MPL-2.0
// A server that answers each request over TLS with the same bytes, and does nothing else. Its cost is the
// least that a secured read can have with this event loop, OpenSSL and kernel.
#pragma once

#include <sys/types.h>

#include <string>

#include "net/tls/context.h"

namespace bench {

// Runs in a child process, so that its processor time is its own. It may not listen yet when the constructor
// returns. Requests must have no body, and must each come in one TLS record.
class BareTlsServer {
 public:
  BareTlsServer(const net::tls::ServerOptions& tls, const std::string& response);
  ~BareTlsServer();
  BareTlsServer(const BareTlsServer&) = delete;
  BareTlsServer& operator=(const BareTlsServer&) = delete;

  int port() const { return port_; }
  pid_t pid() const { return pid_; }

 private:
  int port_;
  pid_t pid_;
};

}  // namespace bench
