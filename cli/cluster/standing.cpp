// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/standing.h"

#include <unistd.h>

#include <cerrno>

#include "core/base/version.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "net/tls/certificates.h"
#include "net/uv/addresses/resolver.h"

namespace cli::enroll {
namespace {

constexpr core::Duration kStandingTimeout = std::chrono::seconds(10);

// Errc::denied: the server refuses the certificate.
core::Status greet_as_client(const core::HostPort& server, const std::string& region,
                             const net::tls::ContextPtr& context) {
  net::uv::Loop loop;
  net::rpc::PoolOptions options;
  options.hello = {.role = net::rpc::Role::client,
                   .cluster = region,
                   .name = "client",
                   .version = std::string(core::kVersion)};
  options.tls = std::make_shared<const net::rpc::Tls>(
      net::rpc::Tls{.settings = {.accepting = context, .dialing = context, .verify_names = true}});
  net::rpc::ClientPool pool(loop, std::move(options), core::Rng(1));
  std::optional<core::Status> outcome;
  const auto end = [&](const core::Status& status) {
    if (!outcome) outcome = status;
    loop.stop();
  };
  pool.on_down([&](const net::uv::Address&, const core::Error& error) { end(error); });
  const net::uv::Resolve lookup(loop, server, [&](core::Result<std::vector<net::uv::Address>> found) {
    if (!found.ok()) return end(found.error());
    pool.request(std::move(*found), core::server::kMethodOf<core::server::AskStatus>,
                 core::to_compact_json(core::server::AskStatus{false}), {.timeout = kStandingTimeout},
                 [&](const core::Result<core::Bytes>& answer) {
                   end(answer.ok() ? core::ok_status() : answer.error());
                 });
  });
  loop.run();
  return outcome.value_or(core::Error{core::Errc::unavailable, "no answer"});
}

}  // namespace

// The request needs a leader, because a server that was removed itself does not learn of revocations.
core::Result<std::optional<std::string>> certificate_refusal(const Call& call, const std::string& tls_dir,
                                                             const std::string& host,
                                                             const core::server::ClusterInfo& server) {
  using Refusal = std::optional<std::string>;
  const auto certificate = tls_dir + "/agent.pem", key = tls_dir + "/agent-key.pem";
  if (::access(key.c_str(), R_OK) != 0 && errno == EACCES)
    return core::Error{core::Errc::permission, "cannot read " + key + ". Use sudo."};
  const auto pem = net::tls::read_pem(certificate);
  const auto facts = pem.ok() ? net::tls::read_certificate(*pem) : pem.error();
  if (facts.ok() && facts->not_after <= call.context.now())
    return Refusal("This machine's certificate expired at " + core::format_rfc3339(facts->not_after));
  const auto context = net::tls::Context::of_client(
      {.cert_file = certificate, .key_file = key, .any_name = true, .ca_pem = server.authority});
  if (!context.ok()) return Refusal("This machine's certificate is unusable: " + context.error().detail);
  const auto greeted =
      greet_as_client({host, static_cast<std::uint16_t>(server.rpc_port)}, server.region, *context);
  if (greeted.ok()) return Refusal();
  if (greeted.error().code != core::Errc::denied) return greeted.error();
  return Refusal("The cluster refuses this machine: " + plain_word(greeted.error().detail));
}

}  // namespace cli::enroll
