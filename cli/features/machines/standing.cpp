// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/standing.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "core/base/version.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "net/tls/member_certificate.h"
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
    // The request fails first with a generic error. Only the connection's error, which follows, has
    // Errc::denied.
    if (!outcome || (!status.ok() && status.error().code == core::Errc::denied)) outcome = status;
    loop.stop();
  };
  pool.on_down([&](const net::uv::Address&, const core::Error& error) { end(error); });
  const net::uv::Resolve lookup(loop, server, [&](core::Result<std::vector<net::uv::Address>> found) {
    if (!found.ok()) return end(found.error());
    pool.request(std::move(*found), core::server::AskStatus::kMethod,
                 core::to_compact_json(core::server::AskStatus{false}), {.timeout = kStandingTimeout},
                 [&](const core::Result<core::Bytes>& answer) {
                   end(answer.ok() ? core::ok_status() : answer.error());
                 });
  });
  loop.run();
  return outcome.value_or(core::Error{core::Errc::unavailable, "no answer"});
}

core::Result<net::tls::ContextPtr> context_with(const std::string& certificate, const std::string& tls_dir,
                                                const core::server::ClusterInfo& server) {
  return net::tls::Context::of_client({.cert_file = certificate,
                                       .key_file = tls_dir + "/agent-key.pem",
                                       .any_name = true,
                                       .ca_pem = server.authority});
}

// A server signs itself a new certificate when it starts, so it stays a member after expiry unless its key is
// revoked. This temporary certificate only tests for that revocation, and is not stored.
core::Result<net::tls::ContextPtr> self_signed_context(const std::string& tls_dir, const std::string& host,
                                                       const core::server::ClusterInfo& server) {
  TRY(const auto authority_key, net::tls::read_pem(tls_dir + "/ca-key.pem"));
  TRY(const auto key, net::tls::read_pem(tls_dir + "/agent-key.pem"));
  TRY(const auto public_key, net::tls::public_key_of(key));
  TRY(const auto id, net::tls::key_id(public_key));
  TRY(const auto pem, net::tls::certify_member({public_key, server.region,
                                                core::server::member_name(id, server.region), false, host},
                                               {server.authority, authority_key}));
  const int file = ::memfd_create("certificate", MFD_CLOEXEC);
  auto context = file >= 0 && std::cmp_equal(::write(file, pem.data(), pem.size()), pem.size())
                     ? context_with("/proc/self/fd/" + std::to_string(file), tls_dir, server)
                     : core::Error{core::Errc::io, "cannot hold a certificate in memory"};
  ::close(file);
  return context;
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
  const bool expired = facts.ok() && facts->not_after <= call.context.now();
  const auto context =
      expired ? self_signed_context(tls_dir, host, server) : context_with(certificate, tls_dir, server);
  if (expired && !context.ok())
    return Refusal("This machine's certificate expired at " + core::format_rfc3339(facts->not_after));
  if (!context.ok()) return Refusal("This machine's certificate is unusable: " + context.error().detail);
  const auto greeted =
      greet_as_client({host, static_cast<std::uint16_t>(server.rpc_port)}, server.region, *context);
  if (greeted.ok()) return Refusal();
  if (greeted.error().code != core::Errc::denied) return greeted.error();
  return Refusal("The cluster refuses this machine: " + plain_word(greeted.error().detail));
}

}  // namespace cli::enroll
