// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/release_reporter.h"

#include "agent/client/paths/beneath.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/release/probes.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/server/queries.h"

namespace agent::client {
namespace {

using core::ingress::ProbeEnd;
using core::ingress::ReleaseWatcher;

constexpr core::Duration kReleaseOrdersAwaited = std::chrono::minutes(5);
// A download counts as answered once so much of it has arrived.
constexpr std::size_t kProbedBodyRead = 4 * core::limits::kMiB;

core::Result<ReleaseWatcher::Orders> release_orders(const core::Result<core::server::QueryAnswer>& answer) {
  if (!answer.ok()) return answer.error();
  ReleaseWatcher::Orders out{{}, answer->index};
  if (!answer->json) return out;
  TRY(const auto text, core::from_json<std::string>(*answer->json, {.bytes = answer->json->size()}));
  if (text == "null") return out;
  TRY(out.watches, core::from_json<std::vector<core::ingress::ReleaseWatch>>(text, {.bytes = text.size()}));
  return out;
}

net::http::Outgoing probe_request(const ReleaseWatcher::SendProbe& asked) {
  const auto& probe = asked.probe;
  net::http::Outgoing out{.target = core::ingress::target_of(probe),
                          .connect_anew = true,
                          .timeout = asked.timeout,
                          .body_bytes_max = kProbedBodyRead};
  out.headers.add("Host", probe.host);
  out.headers.add("User-Agent", "nomad-release-check");
  out.headers.add("Accept", "*/*");
  out.headers.add("Connection", "close");
  out.headers.add("X-Forwarded-Host", probe.host);
  out.headers.add("X-Forwarded-Proto", probe.https ? "https" : "http");
  out.headers.add("X-Forwarded-Port", probe.https ? "443" : "80");
  if (!probe.stripped.empty()) out.headers.add("X-Forwarded-Prefix", probe.stripped);
  if (!asked.cookies.empty()) out.headers.add("Cookie", asked.cookies);
  return out;
}

// `status` is that of a streamed answer's head, or 0.
ReleaseWatcher::ProbeAnswer probe_answer(const core::Result<net::http::Response>& answer, int status) {
  if (answer.ok()) {
    ReleaseWatcher::ProbeAnswer out{ProbeEnd::answered, answer->status,
                                    std::string(answer->headers.find("Location").value_or(""))};
    answer->headers.for_each([&](std::string_view name, std::string_view value) {
      if (core::ascii::same_word(name, "Set-Cookie")) out.cookies.emplace_back(value);
    });
    return out;
  }
  if (answer.error().code == core::Errc::timeout) return {ProbeEnd::timed_out, status};
  const bool connected = status != 0 || answer.error().code != core::Errc::unavailable;
  return {connected ? ProbeEnd::broke_off : ProbeEnd::unreachable, status};
}

}  // namespace

ReleaseReporter::ReleaseReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers)
    : node_(node),
      servers_(servers),
      worker_(loop, {.name = "access-log"}),
      client_(loop),
      watcher_(loop, [this](Watcher::Output& out) {
        for (const auto& call : out.started)
          std::visit([&](const auto& request) { start(call.id, request); }, call.request);
      }) {
  node_.follow_allocs(lifetime_.guard(std::bind_front(&ReleaseReporter::observe, this)));
  for (const auto& [id, runner] : node_.runners()) observe(id, &runner);
}

ReleaseReporter::~ReleaseReporter() { drop_query(); }

void ReleaseReporter::drop_query() {
  if (const auto query = std::exchange(query_, nullptr))
    query->cancel(core::server::Cancellation::Mode::drop);
}

void ReleaseReporter::observe(const core::AllocId& id, const core::client::AllocRunner* runner) {
  const bool is_proxy = runner != nullptr && runner->alloc()->ns == core::model::kIngressNamespace &&
                        runner->alloc()->job_id.text == core::ingress::kProxyJob && !runner->done() &&
                        !runner->alloc()->server_terminal();
  if (is_proxy == (watcher_.machine().proxy() == id)) return;
  drop_query();
  watcher_.tell(Watcher::Proxy{is_proxy ? id : core::AllocId{}});
}

void ReleaseReporter::start(core::CallId call, const Watcher::FetchOrders& request) {
  net::uv::Done<Watcher::Orders> done = watcher_.reply_to<Watcher::Replied>(call);
  const auto& node = node_.node();
  query_ = std::make_shared<core::server::Cancellation>();
  servers_.query(
      {.request = core::server::GetIngressPart{std::string(core::ingress::kWatchesPart) + node.id.text},
       .ns = std::string(core::model::kIngressNamespace),
       .stale = true,
       .min_index = request.after.value,
       .wait = kReleaseOrdersAwaited,
       .sender = {node.id, node.secret_id,
                  core::model::workload_of(*node_.alloc(request.proxy), core::ingress::kProxyTask)},
       .cancellation = query_},
      [done = std::move(done)](const core::Result<core::server::QueryAnswer>& answer) mutable {
        done(release_orders(answer));
      });
}

void ReleaseReporter::start(core::CallId call, const Watcher::ReadLog& request) {
  using Requests = std::vector<core::ingress::EndedRequest>;
  net::uv::Done<Requests> done = watcher_.reply_to<Watcher::Replied>(call);
  worker_.submit(
      [log = log_, look_back = request.look_back,
       directory = node_.directory(request.proxy).path()]() -> core::Result<Requests> {
        TRY(const auto root, paths::open_root(directory));
        if (look_back) log->rewind();
        return core::ingress::read_ended_requests(log->read_on(root.number(), directory));
      },
      std::move(done));
}

// The body is read only to see whether it is whole, and is discarded.
void ReleaseReporter::start(core::CallId call, const Watcher::SendProbe& request) {
  net::uv::Done<Watcher::ProbeAnswer> done = watcher_.reply_to<Watcher::Replied>(call);
  const auto server = core::parse_host_port(request.probe.address, 0);
  if (!server.ok()) return done(server.error());
  auto outgoing = probe_request(request);
  if (request.probe.tls && !tls_) {
    // Nothing secret is sent, and an instance's certificate does not name its address.
    auto made = net::tls::Context::of_client({.skip_verify = true});
    if (!made.ok()) return done(made.error());
    tls_ = std::move(*made);
  }
  if (request.probe.tls) outgoing.tls = tls_;
  struct Arrived {
    net::http::Client::CallId id = 0;
    int status = 0;
    std::size_t bytes = 0;
  };
  const auto arrived = std::make_shared<Arrived>();
  const auto read_no_more = [this, call, arrived] {
    client_.cancel(arrived->id);
    watcher_.tell_soon(Watcher::Replied{call, {Watcher::ProbeAnswer{ProbeEnd::answered, arrived->status}}});
  };
  arrived->id = client_.stream(
      *server, std::move(outgoing),
      [arrived, read_no_more](const net::http::Response& head) {
        arrived->status = head.status;
        if (core::ingress::is_endless_stream(head.headers.find("Content-Type").value_or(""))) read_no_more();
      },
      [arrived, read_no_more](core::ByteView piece) {
        if ((arrived->bytes += piece.size()) > kProbedBodyRead) read_no_more();
      },
      [done = std::move(done), arrived](const core::Result<net::http::Response>& answer) mutable {
        done(probe_answer(answer, arrived->status));
      });
}

void ReleaseReporter::start(core::CallId call, const Watcher::Report& request) {
  net::uv::Done<core::Unit> done = watcher_.reply_to<Watcher::Replied>(call);
  servers_.command(
      core::server::ReportReleases{node_.node().id, node_.node().secret_id, request.samples},
      [done = std::move(done)](const core::Result<core::server::Answer>&) mutable { done(core::Unit{}); });
}

}  // namespace agent::client
