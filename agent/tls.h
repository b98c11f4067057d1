// SPDX-License-Identifier: MPL-2.0
// The certificates of an agent, from its `tls` settings.
#pragma once

#include <optional>

#include "agent/config/config.h"
#include "net/rpc/tls.h"
#include "net/tls/context.h"

namespace agent {

struct Certificates {
  net::tls::ContextPtr port;          // of the HTTP port; null: it speaks plain HTTP
  net::tls::ContextPtr other_agents;  // for requests to the HTTP ports of other agents; null: none are known
  std::optional<core::Error> unusable;  // why `other_agents` is null though there are files for it
};
// Reads the files. Errors name the file and what is wrong with it. An agent that speaks plain HTTP can do
// without them, so for it this is no error.
core::Result<Certificates> load_certificates(const config::Config& config);
// The same for RPC; off without `tls.rpc`. It is also an error if the agent's own certificate does not allow
// its role, since no peer would accept it.
core::Result<net::rpc::TlsSettings> load_rpc_tls(const config::Config& config);

// Warnings about `tls` settings that do less than they seem to, given the others.
config::Texts tls_warnings(const config::Tls& tls);

}  // namespace agent
