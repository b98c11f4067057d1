// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/ingress.h"

#include <algorithm>

#include "core/features/ingress/jobs.h"
#include "core/features/ingress/owners.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/model/settings/name_space.h"
#include "tests/support/builders.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace ingress = core::ingress;

constexpr core::Duration kIngressCertificateLife = 90s, kReportPauseMost = 45s;
// The CA refuses the first of these hosts, and the last needs a DNS provider.
constexpr std::array kIngressHosts{"elsewhere.example", "shop.example", "a.sites.example", "*.sites.example"};
constexpr std::array kIngressNamespaces{"default", "team"};
constexpr std::array kIngressJobs{"site-0", "site-1"};
const core::model::SealedItems kIngressSealed{"ingress", "AAAA"};

void ignore_answer(const core::Result<Answer>&) {}

}  // namespace

void Ingress::strike(core::Rng rng) {
  if (!used_) used_ = rng.chance(333);
  if (!*used_ || !fleet_.observed.founded() || !rng.chance(600)) return;
  const bool enabled = ingress::settings_of(fleet_.observed.state()).enabled;
  rng.chance(enabled ? 50 : 600) ? configure(!enabled) : run_job(rng);
}

void Ingress::configure(bool enabled) {
  fleet_.world.say(enabled ? "the operator enables the ingress" : "the operator disables the ingress");
  reconfigured_ = reconfigured_ || !enabled;
  core::server::ConfigureIngress command;
  command.settings = {.enabled = enabled,
                      .traefik = {.path = "/bin/traefik", .driver = "raw_exec"},
                      .lego = {.path = "/bin/lego", .driver = "raw_exec"},
                      .email = "operator@example.com"};
  command.sealed_account = kIngressSealed;
  fleet_.submit(std::move(command), ignore_answer);
}

// The jobs have no instances: a claim does not need any.
void Ingress::run_job(core::Rng& rng) {
  auto job = test::JobBuilder(kIngressJobs[rng.below(kIngressJobs.size())]).count(0).port("http").build();
  job.ns = kIngressNamespaces[rng.below(kIngressNamespaces.size())];
  if (!fleet_.observed.state().record({core::model::RecordKind::name_space, job.ns})) {
    core::model::Namespace ns;
    ns.name = job.ns;
    return fleet_.submit(core::server::ChangeRecords{{{}, {core::model::to_record(ns)}, {}}}, ignore_answer);
  }
  if (rng.chance(150))
    return fleet_.submit(core::server::DeregisterJob{key(job), rng.chance(500)}, ignore_answer);
  const std::string host = kIngressHosts[rng.below(kIngressHosts.size())];
  auto& service = job.groups[0].services.emplace_back();
  service.name = "site";
  service.port_label = "http";
  service.provider = "nomad";
  if (rng.chance(400))
    service.tags = {"traefik.enable=true", "traefik.http.routers.site.rule=Host(`" + host + "`)"};
  else
    service.ingress = {{.host = host}};
  if (rng.chance(200)) service.ingress.push_back({.tcp_port = 5432});
  fleet_.world.say(job.ns + "/" + job.id.text + " asks for " + host);
  fleet_.submit(core::server::RegisterJob{.job = std::move(job), .job_modify_index = {}}, ignore_answer);
}

void Ingress::look() {
  if (!used_.value_or(false)) return;
  const auto book = ingress::Book::of(fleet_.observed.state());
  fleet_.require(check_owners(book));
  fleet_.require(check_pauses(book));
  for (const auto& machine : fleet_.machines) watch(*machine, book);
  for (const auto& machine : fleet_.machines) care_for_proxies(*machine);
}

// ---- the agent -----------------------------------------------------------------------------------

// A pull takes a second, and the registry is often away.
void Ingress::care_for_proxies(Machine& machine) {
  if (!machine.agent) return;
  auto& carer = carers_[machine.name];
  if (carer.agent != machine.agents) carer = {machine.agents};
  for (const auto call : std::exchange(carer.asked, {})) {
    const bool found = registry_.chance(500);
    if (found) carer.holds.insert(call);
    step(carer, found ? Care::Replied{call, {core::Unit{}}}
                      : Care::Replied{call, core::Error{core::Errc::unavailable, "away"}});
  }
  for (const auto& [id, start] : machine.launched) {
    if (start.alloc->ns != core::model::kIngressNamespace || start.task.task != ingress::kProxyTask) continue;
    if (!machine.processes.runs(start.task)) {
      if (carer.proxies.erase(id) > 0) step(carer, Care::Seen{id});
    } else if (carer.proxies.insert(id).second) {
      step(carer, Care::Seen{id, {ingress::kLegoImage}});
    }
  }
  if (const auto due = carer.care.next_deadline(); due && *due <= fleet_.world.now())
    step(carer, Care::Wake{});
  if (!carer.proxies.empty() && carer.asked.empty() && !carer.care.next_deadline())
    fleet_.world.fail("I51: " + machine.name + " gives up the image of lego");
}

void Ingress::step(Carer& carer, const Care::Input& input) {
  const bool held = !carer.holds.empty();
  const auto out = carer.care.step(input, {fleet_.world.now(), fleet_.world.wall()});
  for (const auto& call : out.started) carer.asked.insert(call.id);
  for (const auto call : out.dropped) {
    carer.asked.erase(call);
    carer.holds.erase(call);
  }
  if (carer.holds.empty() && (!out.present.empty() || (held && !carer.proxies.empty())))
    fleet_.world.fail("I51: the image of lego may be removed from a node that needs it");
}

// A real lego waits for the release of its order before it starts.
void Ingress::watch(Machine& machine, const ingress::Book& book) {
  if (!machine.agent) return;
  auto& reporter = reporters_[machine.name];
  if (reporter.agent != machine.agents) reporter = {machine.agents, std::make_unique<Reports>(), {}, {}};
  for (const auto& [id, start] : machine.launched) {
    const auto host = ingress::ordered_host(*start.alloc->job);
    if (host.empty() || machine.processes.runs(start.task)) continue;
    const auto alloc = fleet_.observed.state().alloc(id);
    const auto stored = book.ordered.find(host);
    if (!alloc || alloc->server_terminal()) {
      reporter.owed.erase(id);
      reporter.settled.erase(id);
      if (reporter.reports->knows(id)) step(machine, Reports::Seen{id, Reports::Stage::unwanted});
    } else if (stored == book.ordered.end() || !stored->second.order || stored->second.order->released) {
      step(machine, Reports::Seen{id, Reports::Stage::ended});
    }
  }
  step(machine, Reports::Wake{});
  for (const auto& [id, since] : reporter.owed)
    if (fleet_.world.now() - since > kReportPauseMost)
      fleet_.world.fail("I51: " + machine.name + " gives up the report of an order");
}

void Ingress::step(Machine& machine, const Reports::Input& input) {
  auto& reporter = reporters_.at(machine.name);
  for (const auto& call : reporter.reports->step(input, {fleet_.world.now(), fleet_.world.wall()}).started) {
    const auto& alloc = std::get<Reports::Send>(call.request).alloc;
    if (reporter.settled.contains(alloc))
      fleet_.world.fail("I51: " + machine.name + " sends a report that the servers have");
    reporter.owed.erase(alloc);
    send(machine, call.id, alloc);
  }
}

void Ingress::send(Machine& machine, core::CallId call, const core::AllocId& alloc) {
  const auto host = ingress::ordered_host(*machine.launched.at(alloc).alloc->job);
  core::server::ReportOrder report{machine.node.id, machine.node.secret_id, alloc, host};
  const auto now = fleet_.world.wall();
  if (host == kIngressHosts[0])
    report.output = "acme: error: 400 :: urn:ietf:params:acme:error:connection :: 203.0.113.9: Timeout";
  else
    report.files = {.issued = ingress::Issued{{host}, "CA", {now}, {now + kIngressCertificateLife}},
                    .sealed = kIngressSealed};
  const bool arrives = machine.answers() && fleet_.world.rng().chance(700);
  fleet_.submit(arrives ? fleet_.cluster.any() : nullptr, std::move(report),
                [this, &machine, call, alloc, agent = machine.agents](const core::Result<Answer>& answer) {
                  auto& reporter = reporters_.at(machine.name);
                  if (!machine.agent || machine.agents != agent) return;
                  if (reporter.reports->knows(alloc) && fleet_.observed.restores() == 0) {
                    if (answer.ok())
                      reporter.settled.insert(alloc);
                    else
                      reporter.owed[alloc] = fleet_.world.now();
                  }
                  step(machine, answer.ok() ? Reports::Replied{call, {core::Unit{}}}
                                            : Reports::Replied{call, answer.error()});
                });
}

// ---- checks --------------------------------------------------------------------------------------

std::string Ingress::check_owners(const ingress::Book& book) const {
  for (const auto& [job, one] : book.claims)
    for (const auto& [other_job, other] : book.claims) {
      if (job.ns == other_job.ns) continue;
      for (const auto& [host, secure] : one.hosts)
        if (other.hosts.contains(host) || other.hosts.contains("*" + host.substr(host.find('.'))))
          return "I50: two namespaces have " + host;
      if (!one.tcp_ports.empty() && !other.tcp_ports.empty()) return "I50: two namespaces have a TCP port";
    }
  return "";
}

std::string Ingress::check_pauses(const ingress::Book& book) const {
  for (const auto& [host, one] : book.ordered) {
    if (one.issued && !fleet_.observed.state().variable(ingress::certificate_variable(host, false)))
      return "I51: the certificate of " + host + " has no key";
    for (const auto& failed : one.failed)
      for (const auto& ordered : one.ordered)
        if (!reconfigured_ && failed < ordered && ordered.at - failed.at < 1min)
          return "I51: " + host + " is ordered again within a minute of a failure";
  }
  return "";
}

std::string Ingress::check_jobs(const ingress::Book& book) const {
  std::set<std::string> needed, present;
  if (book.settings.enabled) needed.insert(ingress::kProxyJob);
  for (const auto& [job, claim] : book.claims)
    if (book.settings.enabled && !claim.tcp_ports.empty()) needed.insert("tcp-5432");
  for (const auto& [host, one] : book.ordered)
    if (one.order) needed.insert(one.order->job.text);
  fleet_.observed.state().each_job([&](const core::model::JobPtr& job) {
    if (job->ns == core::model::kIngressNamespace) present.insert(job->id.text);
  });
  return needed == present ? "" : "the ingress has other jobs than it needs";
}

std::string Ingress::check_converged() const {
  if (!used_.value_or(false)) return "";
  const auto& state = fleet_.observed.state();
  const auto book = ingress::Book::of(state);
  for (const auto* ns : kIngressNamespaces)
    for (const auto* id : kIngressJobs) {
      const core::model::JobKey job{ns, {id}};
      const auto requested = ingress::current_requested_routes(state, job, book.settings.enabled);
      const auto claim = book.claims.find(job);
      if (requested.has_value() != (claim != book.claims.end()) ||
          (requested && ingress::Owners(book).grant(job, *requested) != claim->second))
        return std::string("the claim of ") + ns + "/" + id + " is outdated";
    }
  for (const auto& [host, ns] : book.wanted()) {
    const auto one = book.ordered.find(host);
    const bool valid =
        one != book.ordered.end() && one->second.issued && fleet_.world.wall() < one->second.issued->until.at;
    const bool hopeless = host.starts_with('*') || (one != book.ordered.end() && one->second.failures > 0);
    const auto problem = "certificate/" + host + "/certificate_unavailable";
    if (!valid && !(hopeless && state.record({core::model::RecordKind::problem, problem})))
      return host + " has neither a certificate nor a problem";
  }
  return check_jobs(book);
}

}  // namespace sim::fleet
