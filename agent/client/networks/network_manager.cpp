// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/network_manager.h"

#include <utility>

#include "core/client/env/env.h"
#include "core/model/job/job.h"
#include "core/model/network/checked_ports.h"

namespace agent::client {
namespace {

// Enough for one job per allocation that is added or removed.
constexpr std::size_t kJobsMax = 65536;

struct NetworkCheck final : SetupStep {
  std::unique_ptr<SetupStep> launch;
  net::uv::Lifetime lifetime;
};

bool has_plugins(const std::optional<fw::Endpoint>& endpoint) {
  using enum fw::Endpoint::Origin;
  return endpoint && endpoint->origin != bridge && endpoint->origin != cluster;
}

}  // namespace

net::uv::Worker& NetworkManager::worker() {
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(
        loop_, net::uv::Worker::Options{.name = "client-network", .queue_max = kJobsMax});
  return *worker_;
}

void NetworkManager::begin(const std::set<core::AllocId>& going_on) {
  if (!networks_ || !networks_->any()) return;
  may_have_one_ = going_on;
  for (const auto& id : networks_->ids())
    if (!going_on.contains({id})) detach({id});
  remove([networks = networks_, going_on] { return networks->take_down_but(going_on); });
}

void NetworkManager::release(const core::AllocId& alloc) {
  connected_.erase(alloc);
  guarded_.erase(alloc);
  const bool beside = without_plugins_.erase(alloc) > 0 || removing_.contains(alloc);
  if (may_have_one_.erase(alloc) == 0) return;
  detach(alloc);
  if (beside) return remove_beside(alloc);
  remove([networks = networks_, alloc] { return networks->take_down(alloc); });
}

void NetworkManager::detach(const core::AllocId& alloc) {
  if (auto* firewall = networks_->firewall()) firewall->detach(alloc.text);
}

void NetworkManager::warn_if_failed(const core::Status& removal) {
  if (!removal.ok())
    LOG(log_, warn, "cannot remove a network; will retry at the next start", {"error", removal.error()});
}

void NetworkManager::remove(std::function<core::Status()> job) {
  warn_if_failed(worker().submit(
      std::move(job), lifetime_.guard([this](const core::Status& removed) { warn_if_failed(removed); })));
}

void NetworkManager::remove_beside(const core::AllocId& alloc) {
  if (!remover_)
    remover_ = std::make_unique<net::uv::Worker>(
        loop_, net::uv::Worker::Options{.name = "network-removal", .queue_max = kJobsMax});
  const auto submitted =
      remover_->submit([networks = networks_, alloc] { return networks->take_down(alloc); },
                       lifetime_.guard([this, alloc](const core::Status& removed) {
                         removing_.erase(removing_.find(alloc));
                         warn_if_failed(removed);
                       }));
  if (submitted.ok()) removing_.insert(alloc);
  warn_if_failed(submitted);
}

void NetworkManager::connect_after_removals(const core::AllocId& alloc,
                                            std::function<void(net::uv::Done<core::Unit>)> connect,
                                            net::uv::Done<core::Unit> done) {
  remover_->submit_or_defer([] { return core::ok_status(); },
                            lifetime_.guard([this, alloc, connect = std::move(connect),
                                             done = std::move(done)](const core::Status& waited) mutable {
                              waited.ok() && may_have_one_.contains(alloc) ? connect(std::move(done))
                                                                           : done(waited);
                            }));
}

void NetworkManager::connect(const core::model::AllocPtr& alloc, const core::model::Node& node,
                             const std::string& region, net::uv::Done<core::Unit> done) {
  if (!alloc->shared->networks.front().in_cluster() || !cluster_.ask)
    return connect(alloc, node, region, {}, std::move(done));
  cluster_.ask(
      alloc->id,
      lifetime_.guard([=, this, done = std::move(done)](const core::Result<JoinCluster>& join) mutable {
        join.ok() ? connect(alloc, node, region, *join, std::move(done)) : done(join.error());
      }));
}

void NetworkManager::attach(const core::AllocId& alloc, const std::optional<fw::Endpoint>& endpoint,
                            net::uv::Done<core::Unit> done) {
  auto* firewall = networks_->firewall();
  if (firewall == nullptr || !may_have_one_.contains(alloc)) return done(core::ok_status());
  // A group of release 0.3 keeps the rules of its plugins on a node without nft.
  if (endpoint && endpoint->needs_table() && endpoint->origin != fw::Endpoint::Origin::inherited)
    guarded_.insert(alloc);
  firewall->attach(endpoint, std::move(done));
}

std::unique_ptr<SetupStep> NetworkManager::before_launch(const TaskSpec& spec, const SetupOutlets& outlets) {
  const auto go = [done = outlets.done] { done(std::nullopt); };
  const bool missing = asks_for_network(*spec.alloc) && find(spec.id.alloc) == nullptr;
  if (!missing && !guarded_.contains(spec.id.alloc)) return spec.await_launch(go);
  auto step = std::make_unique<NetworkCheck>();
  net::uv::Done<core::Unit> checked =
      step->lifetime.guard([check = step.get(), await_launch = spec.await_launch, done = outlets.done, go,
                            missing](const core::Status& status) {
        if (!status.ok()) return done(SetupFailure{status.error(), !missing});
        check->launch = await_launch(go);
        if (!check->launch) go();
      });
  if (missing) {
    loop_.defer([checked = std::move(checked)]() mutable {
      checked(core::Error{core::Errc::unavailable, "the group's network is not set up"});
    });
    return step;
  }
  // The group's own endpoint is known, and would be answered at once. One without ports adds no rule, and is
  // answered when the whole table is in the kernel.
  const fw::Endpoint empty{"check", fw::Endpoint::Origin::closed_host};
  networks_->firewall()->attach(empty, std::move(checked));
  networks_->firewall()->detach(empty.id);
  return step;
}

std::unique_ptr<SetupStep> NetworkManager::check_ports(const TaskSpec& spec, const SetupOutlets& outlets) {
  if (!networks_) return nullptr;
  const auto& job = *spec.alloc->job;
  auto step = std::make_unique<NetworkCheck>();
  const auto submitted = worker().submit(
      [networks = networks_,
       ports = core::model::checked_ports(nullptr, job, *job.group(spec.alloc->task_group))] {
        return check_ports_free(ports, networks->own_ports());
      },
      step->lifetime.guard([done = outlets.done](const core::Status& free) {
        if (free.ok()) return done(std::nullopt);
        done(SetupFailure{core::within("the new version could not start", free.error())});
      }));
  if (!submitted.ok()) outlets.done(SetupFailure{submitted.error(), true});
  return step;
}

void NetworkManager::connect(const core::model::AllocPtr& alloc, const core::model::Node& node,
                             const std::string& region, const JoinCluster& join,
                             net::uv::Done<core::Unit> done) {
  const auto fail = [&](core::Error error) {
    loop_.defer(
        lifetime_.guard([done = std::move(done), error = std::move(error)]() mutable { done(error); }));
  };
  if (!networks_) return fail({core::Errc::unsupported, "this node cannot create group networks"});
  const auto& network = alloc->shared->networks.front();
  const core::client::TaskEnv env({.alloc = *alloc,
                                   .task = alloc->job->group(alloc->task_group)->tasks.front(),
                                   .node = node,
                                   .region = region,
                                   .alloc_dir = {},
                                   .task_dir = {},
                                   .secrets_dir = {}});
  auto asked = network;
  asked.dns = env.replace(asked.dns);
  const auto dns = core::model::dns_of(asked);
  if (!dns.ok()) return fail(core::within("network dns", dns.error()));
  auto made = std::make_shared<TaskNetwork>(TaskNetwork{.name_space = {},
                                                        .hostname = env.replace(network.hostname),
                                                        .dns = *dns,
                                                        .ip = {},
                                                        .resolver_file = {},
                                                        .hosts_file = {}});
  made->cluster_dns = cluster_dns();
  made->remapped_root = node.attributes.find("driver.docker.userns_remap").value_or("");
  auto told = std::make_shared<core::model::Allocation>(*alloc);  // plugin arguments may contain variables
  told->shared.change([&](auto& shared) { shared.networks.front().cni = env.replace(network.cni); });
  may_have_one_.insert(alloc->id);
  without_plugins_.erase(alloc->id);                     // its removal must follow this setup
  std::function<void(net::uv::Done<core::Unit>)> again;  // set only while networks are being removed
  if (!removing_.empty())
    again = [=, this](net::uv::Done<core::Unit> then) {
      connect(alloc, node, region, join, std::move(then));
    };
  if (removing_.contains(alloc->id)) return connect_after_removals(alloc->id, again, std::move(done));
  const auto redirect = core::client::services::traffic_redirect(*alloc, node);
  using Wired = core::Result<std::optional<fw::Endpoint>>;
  worker().submit_or_defer(
      [networks = networks_, told, region, made, join, redirect]() -> Wired {
        TRY(*made, networks->set_up(*told, region, *made, redirect, join));
        const auto& own = told->shared->networks.front();
        if (own.is_host() || own.mode == core::model::NetworkMode::none) return std::optional<fw::Endpoint>();
        TRY(auto endpoint, networks->required_endpoint(told->id.text));
        return std::optional(std::move(endpoint));
      },
      lifetime_.guard([this, id = alloc->id, made, again, done = std::move(done),
                       redirects = redirect.has_value()](const Wired& wired) mutable {
        // The networks that are being removed may have had the last addresses of the subnet.
        if (!wired.ok() && wired.error().code == core::Errc::no_space && again)
          return connect_after_removals(id, again, std::move(done));
        auto finish =
            lifetime_.guard([this, id, made, done = std::move(done)](const core::Status& connected) mutable {
              if (connected.ok() && may_have_one_.contains(id)) connected_[id] = *made;
              done(connected);
            });
        if (!wired.ok()) return finish(core::Status(wired.error()));
        const auto& endpoint = *wired;
        if (!redirects && !has_plugins(endpoint) && may_have_one_.contains(id)) without_plugins_.insert(id);
        if (!endpoint || endpoint->origin != fw::Endpoint::Origin::cluster || !cluster_.joined)
          return attach(id, endpoint, std::move(finish));
        cluster_.joined(id, endpoint->address.ipv4,
                        lifetime_.guard([this, id, endpoint, finish = std::move(finish)](
                                            const core::Result<JoinCluster>& joined) mutable {
                          joined.ok() ? attach(id, endpoint, std::move(finish))
                                      : finish(core::Status(joined.error()));
                        }));
      }));
}

const TaskNetwork* NetworkManager::find(const core::AllocId& alloc) const {
  const auto found = connected_.find(alloc);
  return found == connected_.end() ? nullptr : &found->second;
}

}  // namespace agent::client
