// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/groups.h"

#include "core/features/network/model/peer.h"
#include "core/features/network/server/directory.h"
#include "core/server/rpc/rpc_rights.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kLastRequestMost = 5s, kNoNewsFor = 700ms;

// Of the group's instances that run, as the state has them.
std::set<core::model::Ipv4> running_addresses(const core::model::StateView& state, const std::string& group) {
  std::set<core::model::Ipv4> out;
  for (const auto& alloc : state.allocs_of(job_key(Service::named))) {
    const auto tasks = alloc->task_states.unpack();
    const auto* presence = core::model::presence_in(tasks);
    if (alloc->task_group == group && !alloc->terminal() && presence != nullptr &&
        alloc->client_status == core::model::ClientStatus::running)
      out.insert(core::model::ipv4_from_text(presence->address).value_or(0));
  }
  return out;
}

std::optional<core::model::Ipv4> group_address(const core::model::StateView& state,
                                               const std::string& group) {
  const auto job = job_key(Service::named);
  const auto scope = group == "g" ? core::model::segment_scope(job, {"front"}) : core::model::job_scope(job);
  const auto record =
      state.record({core::model::RecordKind::name_address, core::model::name_key(scope, group)});
  return record ? core::model::address_in(*record) : std::nullopt;
}

}  // namespace

Groups::Groups(Machine& machine, AgentProcess& process, Link& link, const core::client::Client& client,
               Link::Tell tell)
    : machine_(machine),
      process_(process),
      link_(link),
      client_(client),
      tell_(std::move(tell)),
      names_(
          machine.fleet.world, [this](Names::Output& out) { carry_out(out); }, machine.saved_names) {
  for (const auto& [id, runner] : client_.allocs()) observe(id);
  for (const auto& [id, address] : machine_.group_addresses) names_.tell(Names::Found{id, address});
  look_at_link();
  names_.tell(core::client::Woke{});
}

// The tunnels (mesh.h) put their subnet into the node.
void Groups::look_at_link() {
  process_.in(1s, [this] { look_at_link(); });
  const auto& observed = machine_.fleet.observed;
  const auto range =
      observed.begun() ? core::model::ClusterNetwork::of(observed.state()).active_range() : std::nullopt;
  const auto subnet = core::model::Ipv4Range::parse(
      machine_.node.attributes.find(core::model::kPeerSubnetAttribute).value_or(""));
  core::client::mesh::Link link{core::client::mesh::Link::State::waiting, "it has no subnet"};
  if (range && subnet)
    link = {core::client::mesh::Link::State::ready, "",     true, *range,
            core::model::service_range(*range),     *subnet};
  if (std::exchange(tunnels_, link) != link) names_.tell(Names::LinkChanged{link});
}

void Groups::follow(const core::client::Output& out) {
  for (const auto& id : out.looked_at) observe(id);
  for (const auto& action : out.save.then)
    if (const auto* kill = std::get_if<core::client::KillTask>(&action)) check_kill(kill->task.alloc);
}

void Groups::observe(const core::AllocId& id) {
  const auto* runner = client_.alloc(id);
  if (runner == nullptr || runner->done()) {
    machine_.group_addresses.erase(id);
    return names_.tell(Names::Seen{id});
  }
  if (service_of(*runner->alloc()) != Service::named) return;
  if (serving_.erase(id) > 0 && runner->stopping() && runner->task(client::kMain)->has_process())
    busy_until_[id] = machine_.fleet.world.now() + process_.rng().jitter(kLastRequestMost);
  if (!runner->ending() && runner->task(client::kMain)->phase() == core::client::Phase::running)
    serving_.insert(id);
  names_.tell(Names::Seen{id, runner->alloc(), runner->report().task_states, runner->ending()});
}

void Groups::check_kill(const core::AllocId& alloc) {
  const auto busy = busy_until_.find(alloc);
  const auto address = machine_.group_addresses.find(alloc);
  if (busy == busy_until_.end() || address == machine_.group_addresses.end() || !rules_ ||
      !rules_->site.subnet.contains(address->second))
    return;
  const auto who = "names: " + label(*client_.alloc(alloc)->alloc());
  if (machine_.fleet.world.now() < busy->second)
    machine_.fleet.world.fail(who + " is stopped during a request");
  for (const auto& [name, backends] : rules_->backends)
    if (std::ranges::find(backends, address->second) != backends.end())
      machine_.fleet.world.fail(who + " is stopped while it gets new connections");
}

void Groups::connect(const core::AllocId& alloc, const Done<core::Unit>& done) {
  waiting_[++tickets_] = [=, this](const core::Result<core::client::mesh::Link>& link) {
    link.ok() ? join(alloc, *link, done) : done(link.error());
  };
  names_.tell(Names::Ask{tickets_, alloc});
}

void Groups::join(const core::AllocId& alloc, const core::client::mesh::Link& link,
                  const Done<core::Unit>& done) {
  auto& address = machine_.group_addresses[alloc];
  if (address == 0)
    address = link.address() + 1 +
              static_cast<core::model::Ipv4>(machine_.leases_given++ % (link.subnet.size() - 3));
  waiting_[++tickets_] = [done](const core::Result<core::client::mesh::Link>& joined) {
    joined.ok() ? done(core::Unit{}) : done(joined.error());
  };
  names_.tell(Names::Joined{tickets_, alloc, address});
}

void Groups::carry_out(Names::Output& out) {
  if (out.rules) rules_ = *out.rules;
  if (out.save) machine_.saved_names = names_.machine().saved();
  for (auto& answer : out.answers)
    process_.soon(
        [done = std::move(waiting_.extract(answer.ticket).mapped()), link = answer.link] { done(link); });
  for (const auto& report : out.reports) process_.in({}, [this, report] { tell_(report); });
  for (const auto& unhealthy : out.unhealthy) process_.in({}, [this, unhealthy] { tell_(unhealthy); });
  if (out.fetch) process_.when_awake([this, place = *out.fetch] { fetch(place); });
  if (out.read_refusals) process_.soon([this] { names_.tell(Names::RefusalsRead{}); });
  for (const auto& id : out.read_use)
    process_.soon([this, id] {
      const auto busy = busy_until_.find(id);
      names_.tell(Names::UseRead{
          id, Names::Use{true, busy != busy_until_.end() && machine_.fleet.world.now() < busy->second}});
    });
}

void Groups::fetch(const core::model::NamesPlace& place) {
  const auto update = std::make_shared<std::optional<core::model::NamesUpdate>>();
  link_.serve(
      [update, place, id = machine_.node.id, secret = machine_.node.secret_id](Node& server,
                                                                               const Done<Answer>& reply) {
        if (const auto known = core::server::check_node(*server.server().view(), id, secret); !known.ok())
          return reply(known.error());
        *update = server.server().features().get<core::server::NameDirectory>().since(place);
        reply(Answer{});
      },
      [this, update, place](const core::Result<const Node*>& server) {
        if (!server.ok()) return names_.tell(Names::Fetched{server.error()});
        if (*update) return names_.tell(Names::Fetched{**update});
        process_.in(kNoNewsFor,
                    [this, place] { names_.tell(Names::Fetched{core::model::NamesUpdate{place}}); });
      });
}

std::string Groups::check_converged() const {
  if (machine_.group_addresses.empty()) return "";
  const auto& state = machine_.fleet.observed.state();
  const auto who = "names: " + machine_.name;
  if (!rules_) return who + " has groups and no rules";
  const auto in_segment = running_addresses(state, "g"), outside = running_addresses(state, "db");
  const bool has_segment =
      std::ranges::any_of(rules_->groups, [&](const auto& one) { return in_segment.contains(one.first); });
  for (const std::string group : {"g", "db"}) {
    if (group == "g" && !has_segment) continue;
    const auto backends = rules_->backends.find(group_address(state, group).value_or(0));
    if (backends == rules_->backends.end() ||
        !std::ranges::equal(backends->second, group == "g" ? in_segment : outside))
      return who + " does not send the connections of " + group + " to its instances";
  }
  auto all = in_segment;
  all.insert(outside.begin(), outside.end());
  if (rules_->members != all) return who + " knows other members than there are";
  for (const auto& [address, group] : rules_->groups) {
    std::set<core::model::Ipv4> admitted;
    for (const auto& one : group.admitted)
      admitted.insert(rules_->audiences.at(one.audience).begin(), rules_->audiences.at(one.audience).end());
    if (admitted != (in_segment.contains(address) ? in_segment : all))
      return who + " admits the wrong instances";
  }
  return "";
}

void NameChecks::look() {
  const auto& state = fleet_.observed.state();
  if (std::exchange(restores_, fleet_.observed.restores()) != fleet_.observed.restores()) addresses_.clear();
  if (!core::model::ClusterNetwork::of(state).enabled) return;
  if (!state.job(job_key(Service::named))) {
    auto job = job_of(Service::named, 0);
    if (auto& task = job.groups.back().tasks[0]; fleet_.has_containers) {
      task.driver = "docker";
      task.config = {{"image", {"\"postgres:17\""}}};
    }
    fleet_.submit(core::server::RegisterJob{std::move(job), false, {}}, [](const auto&) {});
  }
  std::map<std::string, core::model::Ipv4> stored;
  std::set<core::model::Ipv4> taken;
  state.each_record(core::model::RecordKind::name_address, [&](const core::model::RecordPtr& record) {
    stored[record->name] = *core::model::address_in(*record);
    if (!taken.insert(stored[record->name]).second) fleet_.world.fail("names: two names have one address");
  });
  for (const auto& [key, address] : addresses_)
    if (!stored.contains(key) || stored.at(key) != address)
      fleet_.world.fail("names: " + key + " has lost its address");
  addresses_ = std::move(stored);
}

std::string NameChecks::check_converged() const {
  const auto& state = fleet_.observed.state();
  if (!core::model::ClusterNetwork::of(state).enabled) return "";
  const auto job = state.job(job_key(Service::named));
  if (!job) return "names: there is no job";
  for (const auto& key : core::model::name_keys(*job))
    if (!addresses_.contains(key)) return "names: " + key + " has no address";
  for (const auto& group : job->groups)
    if (const auto running = running_addresses(state, group.name);
        running.contains(0) || std::ssize(running) != group.count)
      return "names: not all instances of " + group.name + " run at addresses of their own";
  for (const auto& machine : fleet_.machines)
    if (auto breach = machine->agent ? machine->agent->groups().check_converged() : ""; !breach.empty())
      return breach;
  return "";
}

}  // namespace sim::fleet
