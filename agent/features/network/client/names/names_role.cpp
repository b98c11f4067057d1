// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/names/names_role.h"

#include <utility>

#include "agent/client/networks/task_dns.h"
#include "agent/features/network/client/cluster_link.h"
#include "agent/features/network/client/names/hosts_files.h"
#include "core/features/network/model/admission.h"
#include "net/rpc/answer.h"

namespace agent::client {
namespace {

constexpr const char* kNamesFile = "cluster_names";  // in the state directory
constexpr core::Duration kNamesAnswerTimeout = core::model::kNamesWait + std::chrono::seconds(15);
constexpr std::size_t kNamesJobsMax = 65536;

// If the file is missing or damaged, the result is empty, and the names are fetched again.
core::client::names::Saved saved_names(const std::string& state_dir) {
  const auto text = posix::read_file(state_dir + "/" + kNamesFile);
  if (!text.ok()) return {};
  auto saved = core::from_json<core::client::names::Saved>(*text, {.bytes = text->size()});
  return saved.ok() ? std::move(*saved) : core::client::names::Saved{};
}

core::Status save_names(const std::string& state_dir, const core::client::names::Saved& saved) {
  return posix::replace_file(state_dir, kNamesFile, core::to_compact_json(saved), false);
}

JoinCluster join_with(const core::client::mesh::Link& link) {
  return [link](const std::string& leases, const std::string& id, const std::string& name_space,
                bool from_loopback) {
    return join_cluster({leases, link, from_loopback}, id, name_space);
  };
}

}  // namespace

NamesRole::NamesRole(net::uv::Loop& loop, Options options, NodeDriver& node, ServerLink& servers,
                     core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      node_(node),
      servers_(servers),
      log_(std::move(logger)),
      machine_(
          loop, [this](Names::Output& out) { carry_out(out); }, saved_names(options_.state_dir)) {
  worker_.emplace(loop, net::uv::Worker::Options{.name = "names", .queue_max = kNamesJobsMax});
  node_.use_cluster({[this](const core::AllocId& id, auto done) {
                       machine_.tell(Names::NodeResolver{first_ipv4_name_server()});
                       machine_.tell(Names::Ask{ticket_for(std::move(done)), id});
                     },
                     [this](const core::AllocId& id, const std::string& ip, auto done) {
                       machine_.tell(Names::Joined{ticket_for(std::move(done)), id,
                                                   core::model::ipv4_from_text(ip).value_or(0)});
                     }});
  node_.follow_allocs([this](const auto& id, const auto* runner) { observe(id, runner); });
  for (const auto& [id, runner] : node_.runners()) {
    observe(id, &runner);
    if (core::model::cluster_network_of(*runner.alloc()) == nullptr) continue;
    if (const auto found = options_.networks->endpoint(id.text))
      machine_.tell(Names::Found{id, core::model::ipv4_from_text(found->address.ipv4).value_or(0)});
  }
  machine_.tell(Names::NodeResolver{first_ipv4_name_server()});
  set_link(options_.link);
  machine_.tell(core::client::Woke{});
}

NamesRole::~NamesRole() {
  worker_.reset();
  if (machine_.machine().unsaved())
    report("cannot save the names of the cluster network",
           save_names(options_.state_dir, machine_.machine().saved()));
}

void NamesRole::observe(const core::AllocId& id, const core::client::AllocRunner* runner) {
  Names::Seen seen{id};
  if (runner != nullptr && !runner->done()) {
    seen.alloc = runner->alloc();
    seen.stopping = runner->ending();
    if (Names::needs_tasks(*seen.alloc)) seen.tasks = runner->report().task_states;
  }
  machine_.tell(std::move(seen));
}

core::client::names::Names::Ticket NamesRole::ticket_for(NetworkManager::ClusterGate::Done done) {
  waiting_[++tickets_] = std::move(done);
  return tickets_;
}

void NamesRole::report(const char* what, const core::Status& done) {
  if (!done.ok()) LOG(log_, warn, what, {"error", done.error()});
}

void NamesRole::carry_out(Names::Output& out) {
  auto& firewall = *options_.networks->firewall();
  if (const auto rules = out.rules.value_or(nullptr);
      out.rules && (has_nft() || !rules || !rules->groups.empty())) {
    firewall.set_cluster(rules ? fw::cluster_part(*rules) : nullptr);
    gateway_ = rules && !rules->groups.empty() ? core::model::ipv4_text(rules->site.address()) : "";
    open_dns();
  }
  for (const auto& [id, lines] : out.hosts) write_hosts(id, lines);
  // Deferred, so that the firewall rules that open_dns() causes are applied first.
  for (auto& answer : out.answers)
    loop_.defer(lifetime_.guard(
        [done = std::move(waiting_.extract(answer.ticket).mapped()), link = answer.link]() mutable {
          link.ok() ? done(join_with(*link)) : done(link.error());
        }));
  for (auto& report : out.reports) node_.tell_soon(std::move(report));
  for (auto& remark : out.remarks) node_.tell_soon(std::move(remark));
  for (auto& unhealthy : out.unhealthy) node_.tell_soon(std::move(unhealthy));
  for (auto& condition : out.conditions) node_.tell_soon(std::move(condition));
  if (out.fetch)
    servers_.ask(core::model::FetchNames{{}, {}, *out.fetch}, kNamesAnswerTimeout,
                 lifetime_.guard([this](const core::Result<core::Bytes>& body) {
                   machine_.tell(Names::Fetched{net::rpc::decoded<core::model::NamesUpdate>(body)});
                 }));
  if (out.save)
    worker_->submit(
        [directory = options_.state_dir, saved = machine_.machine().saved()] {
          return save_names(directory, saved);
        },
        [this](const core::Status& done) { report("cannot save the names of the cluster network", done); });
  if (out.read_refusals)
    firewall.read_refusals(lifetime_.guard([this](const core::Result<Firewall::Refusals>& read) {
      machine_.tell(Names::RefusalsRead{read.ok() ? *read : Firewall::Refusals()});
    }));
  if (out.read_node_sockets) read_node_sockets(*out.read_node_sockets);
  for (const auto& id : out.read_use) {
    const auto* runner = node_.runner(id);
    const auto ports =
        runner != nullptr ? core::client::names::ports_on_host(*runner->alloc()) : std::nullopt;
    worker_->submit(
        [ports, path = ports ? "" : options_.networks->container_name_space(id.text)] {
          return socket_use(path, ports);
        },
        [this, id](const core::Result<Names::Use>& use) {
          machine_.tell(Names::UseRead{id, use});
        });
  }
  for (const auto& id : out.read_listeners)
    worker_->submit([path = options_.networks->container_name_space(id.text)] { return tcp_listeners(path); },
                    [this, id](const core::Result<core::client::names::Listeners>& found) {
                      machine_.tell(Names::ListenersRead{id, found});
                    });
}

void NamesRole::read_node_sockets(const core::client::names::NodePorts::Look& look) {
  std::map<std::string, core::AllocId> tasks;
  for (const auto& id : look.allocs)
    if (const auto* runner = node_.runner(id))
      runner->each_task([&](const std::string& task, const core::model::TaskState&) {
        if (const auto group = node_.control_group({id, task}); !group.empty()) tasks[group] = id;
      });
  worker_->submit([look, tasks] { return node_sockets(look, tasks); },
                  [this](const core::Result<std::vector<core::client::names::NodeSocket>>& found) {
                    if (!found.ok()) report("cannot open the ports of jobs to groups", found.error());
                    machine_.tell(Names::NodeSocketsRead{found});
                  });
}

void NamesRole::write_hosts(const core::AllocId& id, const std::string& lines) {
  std::vector<std::string> paths{options_.networks->hosts_file(id)};
  if (const auto* runner = node_.runner(id))
    runner->each_task([&](const std::string& task, const core::model::TaskState&) {
      for (auto& path : options_.hosts_files({id, task})) paths.push_back(std::move(path));
    });
  worker_->submit(
      [paths, lines]() -> core::Status {
        for (const auto& path : paths) TRY(put_cluster_names(path, lines));
        return core::ok_status();
      },
      [this](const core::Status& done) {
        report("cannot write the names of the cluster network for a task", done);
      });
}

void NamesRole::serve_dns_with(OpenDns open) {
  open_dns_ = std::move(open);
  open_dns();
}

// Opens the DNS socket on the gateway address. That address exists only while a group or the tunnel device
// does, but the socket stays open without it.
void NamesRole::open_dns() {
  if (!open_dns_ || gateway_.empty() || gateway_ == dns_address_) return;
  const auto port = open_dns_(gateway_);
  if (!port.ok()) return report("cannot answer DNS queries in the cluster network", port.error());
  dns_address_ = gateway_;
  machine_.tell(Names::DnsOpened{*port});
}

const core::model::Allocation* NamesRole::asker(const std::string& ip) const {
  const auto address = core::model::ipv4_from_text(ip);
  return address ? machine_.machine().asker(*address) : nullptr;
}

std::optional<core::dns::Reply> NamesRole::answer(const std::string& ip,
                                                  const core::dns::Question& question) const {
  const auto* alloc = asker(ip);
  if (alloc == nullptr) return std::nullopt;
  core::dns::Reply reply;
  if (const auto address = resolve(machine_.machine().catalogue(), *alloc, question.name)) {
    if (question.type == core::dns::Type::a || question.type == core::dns::Type::any)
      reply.answers.push_back({question.name, core::dns::Type::a, core::model::ipv4_text(*address)});
    return reply;
  }
  if (!core::client::names::resolves_outside(*alloc))
    return core::dns::Reply{.code = core::dns::Code::refused};
  return std::nullopt;
}

void NamesRole::set_link(const core::client::mesh::Link& link) { machine_.tell(Names::LinkChanged{link}); }

}  // namespace agent::client
