// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/order_reporter.h"

#include "agent/client/paths/beneath.h"
#include "agent/features/ingress/client/file_end.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/traefik_files.h"

namespace agent::client {
namespace {

using core::server::ReportOrder;

// Blocks.
std::string lego_output(int root) {
  for (const char* stream : {".stderr.0", ".stdout.0"})
    if (auto end = end_of_file(root, std::string("alloc/logs/") + core::ingress::kLegoTask + stream,
                               core::limits::kReportedTextBytesMax);
        !end.text.empty())
      return std::move(end.text);
  return {};
}

// Blocks. `report.output` stays if lego has printed nothing.
core::Result<ReportOrder> with_files(ReportOrder report, const std::string& directory) {
  TRY(const auto root, paths::open_root(directory));
  const auto read = [&](const std::string& path, std::size_t bytes) {
    return end_of_file(root.number(), path, bytes).text;
  };
  report.files.chain = read(core::ingress::lego_file(report.host, ".crt"), core::limits::kVariableBytesMax);
  report.files.key = read(core::ingress::lego_file(report.host, ".key"), core::limits::kVariableBytesMax);
  if (auto text = lego_output(root.number()); !text.empty()) report.output = std::move(text);
  return report;
}

std::string last_events(const core::client::AllocRunner& runner) {
  constexpr std::size_t kShown = 3;
  std::string out = "lego did not run to its end";
  runner.each_task([&](const std::string&, const core::model::TaskState& state) {
    for (auto i = state.events.size() - std::min(kShown, state.events.size()); i < state.events.size(); ++i)
      out += "; " + core::model::display_message(state.events[i]);
  });
  return out;
}

}  // namespace

OrderReporter::OrderReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers)
    : loop_(loop), node_(node), servers_(servers), reports_(loop, [this](Reports::Output& calls) {
        for (const auto& call : calls.started)
          if (const auto* send = std::get_if<Reports::Send>(&call.request))
            read(call.id, send->alloc);
          else
            check(call.id, std::get<Reports::Check>(call.request).alloc);
        for (const auto call : calls.cancelled) lookups_.erase(call);
      }) {
  node_.follow_allocs(lifetime_.guard(
      [this](const core::AllocId& id, const core::client::AllocRunner* runner) { observe(id, runner); }));
  for (const auto& [id, runner] : node_.runners()) observe(id, &runner);
}

void OrderReporter::observe(const core::AllocId& id, const core::client::AllocRunner* runner) {
  if (runner == nullptr) {
    if (reports_.machine().knows(id)) reports_.tell_soon(Reports::Seen{id, Reports::Stage::unwanted});
    return;
  }
  const auto& alloc = *runner->alloc();
  if (!alloc.job || core::ingress::ordered_host(*alloc.job).empty()) return;
  reports_.tell_soon(Reports::Seen{id, alloc.server_terminal() || runner->removing()
                                           ? Reports::Stage::unwanted
                                       : runner->done() ? Reports::Stage::ended
                                                        : Reports::Stage::running});
}

void OrderReporter::check(core::CallId call, const core::AllocId& id) {
  if (node_.runner(id) == nullptr) return reports_.tell_soon(Reports::Seen{id, Reports::Stage::unwanted});
  const auto submitted = node_.slow_worker().submit(
      [directory = node_.directory(id).path()]() -> core::Result<Reports::Checked> {
        TRY(const auto root, paths::open_root(directory));
        return Reports::Checked{core::ingress::ends_with_rate_limit(lego_output(root.number()))};
      },
      net::uv::Done<Reports::Checked>(reports_.reply_to<Reports::Replied>(call)));
  if (!submitted.ok()) reports_.tell_soon(Reports::Replied{call, submitted.error()});
}

void OrderReporter::read(core::CallId call, const core::AllocId& id) {
  const auto* runner = node_.runner(id);
  if (runner == nullptr) return reports_.tell_soon(Reports::Seen{id, Reports::Stage::unwanted});
  const ReportOrder report{.node = node_.node().id,
                           .secret_id = node_.node().secret_id,
                           .alloc = id,
                           .host = core::ingress::ordered_host(*runner->alloc()->job),
                           .output = last_events(*runner)};
  const auto submitted = node_.slow_worker().submit(
      [report, directory = node_.directory(id).path()] { return with_files(report, directory); },
      lifetime_.guard([this, call, report](core::Result<ReportOrder> filled) {
        resolve(call, filled.ok() ? std::move(*filled) : report);
      }));
  if (!submitted.ok()) reports_.tell_soon(Reports::Replied{call, submitted.error()});
}

void OrderReporter::resolve(core::CallId call, ReportOrder report) {
  if (!report.files.chain.empty() || report.host.starts_with('*') ||
      core::ingress::ends_with_rate_limit(report.output))
    return send(call, std::move(report));
  const core::HostPort name{report.host, 80};
  lookups_.try_emplace(call, loop_, name,
                       [this, call, report](const core::Result<std::vector<net::uv::Address>>& found) {
                         auto whole = report;
                         if (auto tried = core::ingress::address_tried_by_ca(report.output); !tried.empty())
                           whole.resolved = {std::move(tried)};
                         else if (found.ok())
                           for (const auto& address : *found) whole.resolved.push_back(address.ip);
                         probe(call, std::move(whole), 0);
                       });
}

void OrderReporter::probe(core::CallId call, ReportOrder report, std::size_t next) {
  constexpr std::size_t kProbed = 8;
  const auto tls = net::tls::Context::of_client({.skip_verify = true});
  if (!tls.ok() || next >= std::min(report.resolved.size(), kProbed)) return send(call, std::move(report));
  client_.send({report.resolved[next], 443},
               {.target = core::ingress::kHealthPath,
                .tls = *tls,
                .timeout = std::chrono::seconds(2),
                .body_bytes_max = core::limits::kReportedTextBytesMax},
               [this, call, report, next](const core::Result<net::http::Response>& answer) mutable {
                 if (answer.ok() && answer->status == 200 && answer->body.text() == "OK")
                   report.reaching_proxy.push_back(report.resolved[next]);
                 probe(call, std::move(report), next + 1);
               });
}

void OrderReporter::send(core::CallId call, ReportOrder report) {
  servers_.command(std::move(report),
                   lifetime_.guard([this, call](const core::Result<core::server::Answer>& answer) {
                     loop_.defer(lifetime_.guard([this, call] { lookups_.erase(call); }));
                     reports_.tell_soon(answer.ok() ? Reports::Replied{call, {core::Unit{}}}
                                                    : Reports::Replied{call, answer.error()});
                   }));
}

}  // namespace agent::client
