// SPDX-License-Identifier: MPL-2.0
// Decides the commands of the ingress.
#include "core/server/commands/commands.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/features/ingress/backends.h"
#include "core/features/ingress/event.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/server/settings_trial.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/settings/trial.h"

namespace core::server {
namespace {

void add_namespace(const model::StateView& view, model::IngressChanged& event) {
  model::Namespace ns;
  ns.name = model::kIngressNamespace;
  ns.description = "The proxies and certificates of the ingress";
  if (!view.record({model::RecordKind::name_space, ns.name}))
    event.records.records.push_back(model::to_record(std::move(ns)));
}

// Adds the certificate's record to the event, on condition that the leader's duty has not changed it
// meanwhile.
void add_certificate(const model::StateView& view, const ingress::Certificate& next,
                     model::IngressChanged& event) {
  auto record = ingress::record_of(next);
  const auto stored = view.record(key(record));
  event.records.only_if.push_back({key(record), stored ? stored->modify_index : Index{}});
  event.records.records.push_back(std::move(record));
}

Status add_variable(model::VariableKey key, model::SealedItems items, model::IngressChanged& event) {
  if (items.key_id.empty()) return invalid("keys must be encrypted before they are stored");
  event.variables.push_back({.variable = std::move(key), .items = std::move(items), .check_index = {}});
  return Unit{};
}

// A task of `exec` sees only these folders of its node.
bool is_seen_by_exec(const std::string& path) {
  return std::ranges::any_of(std::array{"/bin/", "/etc/", "/lib/", "/lib64/", "/sbin/", "/usr/"},
                             [&](const char* folder) { return path.starts_with(folder); });
}

Status choose_driver(const model::StateView& view, ingress::Program& program) {
  if (program.path.empty()) program.driver.clear();
  if (program.path.empty() || !program.driver.empty()) return Unit{};
  bool all_raw = view.node_count() > 0;
  view.each_node([&](const model::NodePtr& node) {
    const auto driver = node->drivers->find("raw_exec");
    all_raw = all_raw && (node->away() || (driver != node->drivers->end() && driver->second.healthy));
  });
  program.driver = all_raw ? "raw_exec" : "exec";
  if (all_raw || is_seen_by_exec(program.path)) return Unit{};
  return invalid("the driver exec does not see " + program.path +
                 ": put the program below /usr, enable raw_exec on all nodes, or name the driver");
}

Status check_ingress_ports(const ingress::Book& book, const ingress::Settings& settings) {
  for (const auto& [job, claim] : book.claims)
    for (const auto port : claim.tcp_ports)
      if (port == settings.http_port || port == settings.https_port)
        return invalid("port " + std::to_string(port) + " is the tcp_port of job " + quoted(job.id.text) +
                       " in namespace " + quoted(job.ns));
  return Unit{};
}

// Refuses a new node pool without an eligible node. All proxies outside the pool stop at once, so a trial of
// the settings would not prevent the outage.
Status check_pool_has_nodes(const model::StateView& view, const std::string& pool) {
  bool found = pool == ingress::settings_of(view).node_pool || pool == "all" ||
               ingress::proxies_of(view).ready.empty();
  view.each_node([&](const model::NodePtr& node) { found |= node->node_pool == pool && node->takes_work(); });
  return found ? ok_status()
               : invalid("node pool " + quoted(pool) + " has no eligible node, so no proxy would be left");
}

Result<Prepared> add_own(ChangeCertificate& command, Setting& s) {
  const auto& issued = command.files.issued;
  if (!issued) return invalid("the certificate has not been examined");
  if (issued->until.at <= s.now)
    return invalid("the certificate has expired at " + format_rfc3339(issued->until.at));
  if (s.now < issued->from.at)
    return invalid("the certificate is not valid before " + format_rfc3339(issued->from.at) +
                   "; add it then");
  const auto book = ingress::Book::of(s.view);
  if (!book.own.contains(command.name) &&
      book.own.size() + book.ordered.size() >= limits::kIngressCertificatesMax)
    return Error{Errc::too_large, "the ingress has " + std::to_string(limits::kIngressCertificatesMax) +
                                      " certificates already"};
  model::IngressChanged event;
  add_namespace(s.view, event);
  if (!s.view.record(ingress::kSettingsRecord)) {
    event.records.only_if.push_back({ingress::kSettingsRecord, Index{}});
    event.records.records.push_back(ingress::record_of(ingress::Settings{}));
  }
  add_certificate(s.view, {.name = command.name, .own = true, .issued = issued}, event);
  TRY(add_variable(ingress::certificate_variable(command.name, true), std::move(command.files.sealed),
                   event));
  return Prepared(Write{std::move(event), Answer{}});
}

// A CA may date a certificate from the second of its order, and the leader's clock may lag a little.
bool would_replace_too_early(const ingress::Certificate& stored, const ingress::Issued& next, WallTime now) {
  constexpr Duration kClockSkew = 1min;
  return stored.issued && now < stored.issued->until.at && now + kClockSkew < next.from.at;
}

// The record of an ordered certificate stays, since it has the times that the rate limits depend on.
Result<Prepared> remove_certificate(const std::string& name, Setting& s) {
  model::IngressChanged event;
  const bool own = s.view.record(ingress::certificate_key(name, true)) != nullptr;
  auto ordered = ingress::find_certificate(s.view, name, false);
  if (own) {
    event.records.removed.push_back(ingress::certificate_key(name, true));
    event.records.records.push_back(ingress::next_revision(s.view));
  } else if (ordered && ordered->issued) {
    ordered->issued.reset();
    add_certificate(s.view, *ordered, event);
  } else {
    return Error{Errc::not_found, "the ingress has no certificate named " + quoted(name)};
  }
  event.removed_variables.push_back(ingress::certificate_variable(name, own));
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> retry_order(const std::string& host, Setting& s) {
  const auto book = ingress::Book::of(s.view);
  if (!book.wanted().contains(host))
    return Error{Errc::not_found, "the ingress orders no certificate for " + quoted(host)};
  if (const auto why = ingress::obstacle(book.settings, host); !why.empty()) return invalid(why);
  auto certificate = ingress::find_certificate(s.view, host, false);
  if (!certificate || certificate->order) return Prepared(Answer{});
  if (certificate->failures == 0) return invalid("the last order for " + host + " has not failed");
  if (const auto allowed = ingress::allowed_time(*certificate); s.now < allowed)
    return Error{Errc::conflict, std::to_string(limits::kFailedOrdersPerHourMax) + " orders for " + host +
                                     " have failed within an hour. The CA's rate limit allows the next at " +
                                     format_rfc3339(allowed)};
  certificate->retry_at = {};
  model::IngressChanged event;
  add_certificate(s.view, *certificate, event);
  return Prepared(Write{std::move(event), Answer{}});
}

// The CA may have counted the order, so it counts as a failure.
Result<Prepared> cancel_order(const std::string& host, Setting& s) {
  const auto certificate = ingress::find_certificate(s.view, host, false);
  if (!certificate || !certificate->order)
    return Error{Errc::rejected, "no certificate for " + host + " is being ordered"};
  model::IngressChanged event;
  add_certificate(s.view, ingress::with_failure(*certificate, {"the order was canceled"}, s.now), event);
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace

Result<Prepared> prepare(ConfigureIngress&& command, Setting& s) {
  auto& settings = command.settings;
  const auto book = ingress::Book::of(s.view);
  model::IngressChanged event;
  if (!settings.enabled) {
    if (!book.settings.enabled) return Prepared(Answer{});
    const auto* untried = running_settings_trial(s.view);
    settings = untried != nullptr ? untried->before : book.settings;
    settings.enabled = false;
    begin_settings_trial(settings, s, event.records);
    event.records.records.push_back(ingress::record_of(settings));
    return Prepared(Write{std::move(event), Answer{}});
  }
  if (!settings.proxy) settings.proxy = ingress::next_proxy_settings(s.view);
  TRY(ingress::check_settings(settings));
  TRY(check_ingress_ports(book, settings));
  if (!model::is_built_in_pool(settings.node_pool) &&
      !s.view.record({model::RecordKind::node_pool, settings.node_pool}))
    return invalid("there is no node pool " + quoted(settings.node_pool));
  TRY(check_pool_has_nodes(s.view, settings.node_pool));
  TRY(choose_driver(s.view, settings.traefik));
  TRY(choose_driver(s.view, settings.lego));
  begin_settings_trial(settings, s, event.records);
  add_namespace(s.view, event);
  event.records.records.push_back(ingress::record_of(settings));
  if (!s.view.variable(ingress::account_variable()))
    TRY(add_variable(ingress::account_variable(), std::move(command.sealed_account), event));
  const bool new_environment = !command.sealed_environment.key_id.empty();
  if (new_environment)
    TRY(add_variable(ingress::environment_variable(), std::move(command.sealed_environment), event));
  else if (command.clears_environment)
    event.removed_variables.push_back(ingress::environment_variable());
  // New settings may remove the cause of a failure.
  if (settings != book.settings || new_environment || command.clears_environment)
    for (const auto& [host, stored] : book.ordered) {
      if (!stored.order && stored.failures == 0) continue;
      auto next = stored.order && stored.order->released
                      ? ingress::with_failure(stored, {"the settings were changed during the order"}, s.now)
                      : stored;
      next.order.reset();
      next.retry_at = {};
      add_certificate(s.view, next, event);
    }
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(ChangeCertificate&& command, Setting& s) {
  switch (command.verb) {
    case CertificateVerb::add:
      return add_own(command, s);
    case CertificateVerb::remove:
      return remove_certificate(command.name, s);
    case CertificateVerb::retry:
      if (model::is_trial(s.view)) return invalid("a trial cluster orders no certificates");
      return retry_order(command.name, s);
    case CertificateVerb::cancel:
      return cancel_order(command.name, s);
  }
  UNREACHABLE();
}

Result<Prepared> prepare(ReportOrder&& command, Setting& s) {
  TRY(authenticated(command.node, command.secret_id, s));
  const auto alloc = s.view.alloc(command.alloc);
  const auto stored = ingress::find_certificate(s.view, command.host, false);
  if (!alloc || !stored || !stored->order || alloc->job_key() != ingress::job_key(stored->order->job.text))
    return Prepared(Answer{});
  if (alloc->node_id != command.node)
    return Error{Errc::denied, "allocation " + alloc->id.text + " is not on this node"};
  const auto settings = ingress::settings_of(s.view);
  const auto& issued = command.files.issued;
  model::IngressChanged event;
  if (issued && would_replace_too_early(*stored, *issued, s.now)) {
    const ingress::Failure early{"the new certificate is not valid before " +
                                 format_rfc3339(issued->from.at)};
    add_certificate(s.view, ingress::with_failure(*stored, early, s.now), event);
  } else if (issued && issued->covers(command.host) && s.now < issued->until.at) {
    add_certificate(s.view, ingress::with_success(*stored, *issued, settings, s.now), event);
    TRY(add_variable(ingress::certificate_variable(command.host, false), std::move(command.files.sealed),
                     event));
  } else {
    const auto failure = issued ? ingress::Failure{"the new certificate is for another host, or has expired"}
                                : ingress::failure_of(s.view, settings, command.host, command.output,
                                                      std::move(command.resolved), command.reaching_proxy);
    add_certificate(s.view, ingress::with_failure(*stored, failure, s.now), event);
  }
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace core::server
