// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/host_volume_role.h"

#include "agent/client/alloc_dir/volumes.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "core/features/network/model/cluster_network.h"
#include "core/features/volumes/client/users.h"

namespace agent::client {

HostVolumeRole::HostVolumeRole(net::uv::Loop& loop, const VolumePlaces& places, std::string state,
                               core::Duration standby_lease, ServerLink& link, const core::Logger& logger)
    : log_(logger.named("host_volumes")),
      standby_lease_(standby_lease),
      tools_{loop, link, std::make_shared<VolumeDisk>(places, std::move(state), log_)},
      transfers_(std::make_shared<transfer::NodeEnd>(tools_.disk, places.volumes)),
      stager_(std::make_shared<transfer::Stager>(tools_.disk)) {
  tools_.on_trashed = [this] { report_trash(); };
}

void HostVolumeRole::prepare(core::model::Node& node) {
  auto attributes = node.attributes.to_map();
  for (const auto& [plugin, version] : tools_.disk->plugins().versions(log_))
    attributes["plugins.host_volume." + plugin + ".version"] = version;
  const auto pools = pool::check_support(tools_.disk->pool().volumes());
  for (const auto* name : {core::model::kStandbyAttribute, core::model::kSnapshotsAttribute})
    attributes[name] = pools.ok() ? "true" : pools.error().detail;
  node.attributes = core::model::StringMap(attributes);
  tools_.disk->mount_pool();
  auto offers = core::client::volumes::first_offers(*tools_.disk, log_);
  for (const auto& [id, volume] : offers)
    if (node.host_volumes.contains(volume.name))
      LOG(log_, error, "a host volume is not offered: the configuration has one of that name",
          {"volume", volume.name}, {"id", id});
  core::client::volumes::put_offers(offers, node);
  awaiting_dumps_ = core::client::volumes::awaiting_dumps(*tools_.disk);
  syncer_.emplace(
      tools_.loop, [this](Syncer::Output& out) { carry_out(out); }, node.id, std::move(offers),
      tools_.disk->has_files(), log_);
}

void HostVolumeRole::serve(NodeDriver& node, Outlets outlets) {
  node_ = &node;
  outlets_ = std::move(outlets);
  snapshots_.emplace(tools_, node, [this] {
    if (primary_) primary_->gate().look();
  });
  primary_.emplace(tools_, node, standby_lease_, std::bind_front(&SnapshotRole::may_start, &*snapshots_),
                   log_);
  replicas_.emplace(
      tools_, node, [this] { syncer_->tell(Syncer::Imported{}); }, log_);
  moves_.emplace(tools_, node, *replicas_, log_);
  watch_.emplace(tools_.loop, tools_.disk, node);
  node.copy_source()->find_volume = [this](const std::string& id,
                                           bool last) -> core::Result<copy::CopySource::Offer> {
    TRY(const auto path, syncer_->machine().source_of(id, last));
    return copy::CopySource::Offer{{copy::Tree{place_of_host_volume(path, node_->node())}}};
  };
  node.find_volume = [this](const std::string& ns, const std::string& name) -> std::optional<paths::Place> {
    for (const auto& [id, volume] : syncer_->machine().offers())
      if (volume.ns == ns && volume.name == name)
        return place_of_host_volume(volume.host_path, node_->node());
    return std::nullopt;
  };
  node.check_start = [this](const core::model::Allocation& alloc) {
    auto sound = core::client::volumes::check_copies(*tools_.disk, syncer_->machine().offers(), alloc);
    if (!sound.ok()) syncer_->tell(Syncer::CopyRefused{});
    return sound;
  };
  node.follow_allocs([this](const core::AllocId&, const core::client::AllocRunner*) { close_users(); });
  syncer_->tell(Syncer::Wake{});
  tools_.link.follow_volumes([this](const std::string& stamp) { syncer_->tell(Syncer::Hinted{stamp}); });
  close_users();
}

void HostVolumeRole::announce_stop(std::function<void()> done) {
  primary_->announce_stop([this, done = std::move(done)] { replicas_->announce_stop(done); });
}

void HostVolumeRole::serve_transfer(transfer::NodeEnd::Request request, core::Bytes body,
                                    net::uv::Done<core::Bytes> done) {
  const auto message = transfer::decode_message(body);
  if (!message.ok()) return done(message.error());
  const auto step = message->step;
  if (const auto own = node_->node().host_volumes.find(request.name);
      own != node_->node().host_volumes.end() && !node_->find_volume(request.ns, request.name))
    return done(core::Error{core::Errc::conflict, "another host volume of this node has that name"});
  request.node = node_->node().id;
  request.in_use = core::client::volumes::names_in_use(node_->runners()).contains({request.ns, request.name});
  for (const auto& [id, volume] : syncer_->machine().offers())
    if (volume.ns == request.ns && volume.name == request.name) request.offered = volume;
  tools_.worker.submit(
      [end = transfers_, request,
       place = node_->find_volume(request.ns, request.name).value_or(paths::Place{}), body = std::move(body),
       now = tools_.loop.wall()] { return end->answer(request, place, body, now); },
      [this, step, imports = request.imports,
       done = std::move(done)](core::Result<core::Bytes> answer) mutable {
        // At `begin`, this starts the periodic passes, which remove the data of an abandoned import. At
        // `finish`, it reports the new trash entry.
        if (imports && (step == transfer::Step::begin || step == transfer::Step::finish))
          syncer_->tell(Syncer::Imported{});
        done(std::move(answer));
      });
}

void HostVolumeRole::serve_staging(transfer::Stager::Request request,
                                   net::uv::Done<transfer::Stager::Staged> done) {
  request.node = node_->node().id;
  request.orders = orders_ ? orders_ : std::make_shared<const core::model::NodeOrders>();
  request.in_use = core::client::volumes::names_in_use(node_->runners())
                       .contains({request.permitted.ns, request.permitted.name});
  tools_.worker.submit(
      [stager = stager_, request, now = tools_.loop.wall()] { return stager->answer(request, now); },
      [this, done = std::move(done)](core::Result<transfer::Stager::Staged> answer) mutable {
        if (!answer.ok() || !answer->entry.empty()) report_trash();
        done(std::move(answer));
      });
}

void HostVolumeRole::close_users() {
  auto users = core::client::volumes::users_of(awaiting_dumps_, node_->runners());
  const auto before = std::exchange(closed_, users);
  if (before == users) return;
  for (const auto& id : before)
    if (!users.contains(id)) outlets_.firewall->detach(core::client::volumes::closed_ports_id(id));
  for (const auto& id : users)
    outlets_.firewall->attach(ports_to_close(*node_->alloc({id})), [](const core::Status&) {});
  outlets_.firewall->set_closed(std::move(users));
}

std::optional<fw::Endpoint> HostVolumeRole::ports_to_close(const core::model::Allocation& alloc) const {
  if (!closed_.contains(alloc.id.text) || !core::model::has_firewall(node_->node())) return std::nullopt;
  return core::client::volumes::closed_ports(alloc);
}

MakeStep HostVolumeRole::step() {
  struct Closing final : SetupStep {
    net::uv::Lifetime lifetime;
  };
  return [this](TaskSpec& spec, const SetupOutlets& outlets) -> std::unique_ptr<SetupStep> {
    if (watch_) watch_->on_starting(spec, syncer_->machine().offers());
    const auto ports = ports_to_close(*spec.alloc);
    if (!ports) return nullptr;
    auto closing = std::make_unique<Closing>();
    outlets_.firewall->attach(ports,
                              closing->lifetime.guard([done = outlets.done](const core::Status& closed) {
                                closed.ok() ? done(std::nullopt) : done(SetupFailure{closed.error(), true});
                              }));
    return closing;
  };
}

MakeStep HostVolumeRole::standby_step() {
  return [this](TaskSpec& spec, const SetupOutlets& outlets) -> std::unique_ptr<SetupStep> {
    if (!primary_) return nullptr;
    snapshots_->on_starting(spec.id);
    return primary_->gate().await(spec.id, [done = outlets.done] { done(std::nullopt); });
  };
}

void HostVolumeRole::carry_out(Syncer::Output& out) {
  if (out.offers) watch_->follow(*out.offers, syncer_->machine().epoch());
  if (out.offers)
    node_->change_node(
        [&](core::model::Node& node) { return core::client::volumes::put_offers(*out.offers, node); }, true);
  for (auto& stop : core::client::volumes::stops_for(out.superseded, node_->runners()))
    node_->tell_soon(std::move(stop));
  if (out.reported) node_->tell_soon(*out.reported);
  for (const auto& call : out.calls.started) start(call.id, call.request);
  if (!out.orders) return;
  orders_ = out.orders;
  awaiting_dumps_ = core::client::volumes::awaiting_dumps(*out.orders);
  close_users();
  primary_->follow(out.orders);
  replicas_->follow(out.orders);
  snapshots_->follow(out.orders);
  moves_->follow(out.orders->moves);
  outlets_.backups(*out.orders);
}

void HostVolumeRole::start(core::CallId call, const Syncer::Request& request) {
  if (const auto* pass = std::get_if<core::client::volumes::Pass>(&request))
    tools_.worker.submit(
        [disk = tools_.disk, pass = *pass, in_use = core::client::volumes::names_in_use(node_->runners()),
         transfers = transfers_, stager = stager_, now = tools_.loop.wall()] {
          disk->mount_pool();
          transfers->tidy(now);
          stager->tidy(now);
          return reconcile(*disk, pass, in_use, now);
        },
        syncer_->reply_to<Syncer::Replied>(call));
  else if (const auto* report = std::get_if<core::model::OrderReport>(&request))
    tools_.report(*report, syncer_->reply_to<Syncer::Replied>(call));
  else if (std::holds_alternative<Syncer::Fetch>(request))
    tools_.fetch<core::model::NodeOrders>(core::server::FetchOrders{},
                                          syncer_->reply_to<Syncer::Replied>(call));
  else
    tools_.fetch<std::vector<core::model::BackupOrder>>(core::server::FetchBackupOrders{},
                                                        syncer_->reply_to<Syncer::Replied>(call));
}

}  // namespace agent::client
