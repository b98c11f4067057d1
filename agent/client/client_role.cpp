// SPDX-License-Identifier: MPL-2.0
#include "agent/client/client_role.h"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "agent/client/artifacts/fetch_step.h"
#include "agent/client/attachments/seeds.h"
#include "agent/client/drivers/barred.h"
#include "agent/client/drivers/container_drivers.h"
#include "agent/client/drivers/exec.h"
#include "agent/client/drivers/java.h"
#include "agent/client/drivers/mock.h"
#include "agent/client/drivers/qemu.h"
#include "agent/client/drivers/raw_exec.h"
#include "agent/client/identities/secrets_dir.h"
#include "agent/client/logs/forwarding.h"
#include "agent/client/networks/network_options.h"
#include "agent/client/orphans.h"
#include "agent/client/prefetcher.h"
#include "agent/client/services/proxy_setup.h"
#include "agent/client/state/record_store.h"
#include "agent/client/strays.h"
#include "agent/discovery/consul_options.h"
#include "core/base/text/integer.h"
#include "core/client/disks/disk_offer.h"
#include "core/client/lease/reboot.h"
#include "core/model/node/advertised.h"
#include "core/model/node/instance.h"
#include "net/secure/keys.h"
#include "store/when_free.h"

namespace agent::client {
namespace {

bool option(const config::Config& config, const char* key) {
  const auto it = config.client.options.find(key);
  return it != config.client.options.end() && (it->second == "1" || it->second == "true");
}

// Parses a comma-separated list of names. Unset if there is no such option.
std::optional<std::set<std::string>> listed_names(const config::Config& config,
                                                  std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    const auto it = config.client.options.find(key);
    if (it == config.client.options.end()) continue;
    std::set<std::string> out;
    std::string_view rest = it->second;
    while (!rest.empty()) {
      auto name = rest.substr(0, rest.find(','));
      rest.remove_prefix(std::min(rest.size(), name.size() + 1));
      while (name.starts_with(' ')) name.remove_prefix(1);
      while (name.ends_with(' ')) name.remove_suffix(1);
      if (!name.empty()) out.emplace(name);
    }
    return out;
  }
  return std::nullopt;
}

core::client::Config rules_of(const config::Client& client) {
  core::client::Config rules;
  if (client.max_kill_timeout > core::Duration::zero())
    rules.allocs.max_kill_timeout = client.max_kill_timeout;
  if (client.max_kill_timeout_given) rules.allocs.max_grace_period = rules.allocs.max_kill_timeout;
  auto& collection = rules.collection;
  if (client.gc_interval > core::Duration::zero()) collection.interval = client.gc_interval;
  if (client.gc_max_allocs > 0) collection.allocs_max = static_cast<std::size_t>(client.gc_max_allocs);
  if (client.gc_disk_usage_threshold > 0) collection.disk_used_percent = client.gc_disk_usage_threshold;
  if (client.gc_inode_usage_threshold > 0) collection.inodes_used_percent = client.gc_inode_usage_threshold;
  if (client.gc_parallel_destroys > 0)
    collection.parallel = static_cast<std::size_t>(client.gc_parallel_destroys);
  return rules;
}

core::logs::KeepRules keep_rules(const config::TaskLogs& settings) {
  core::logs::KeepRules rules;
  if (!settings.disk_budget.empty()) rules.disk_budget = settings.disk_budget.bytes().value();
  rules.max_age = settings.max_age.value_or(rules.max_age);
  return rules;
}

std::int64_t offer_disk(std::int64_t free_mb, const core::client::Restored& restored,
                        store::client_state::ClientDb& db) {
  constexpr std::string_view kKey = "disk_mb";
  const auto text = db.value(kKey);
  const auto before = text.ok() && *text ? core::parse_integer<std::int64_t>(**text).value_or(0) : 0;
  const auto offer = core::client::disk_to_offer(free_mb, before, restored);
  if (offer.remember)
    (void)db.put_value(kKey, std::to_string(offer.mb));  // the agent also starts on a full disk
  return offer.mb;
}

oci::Hub::Options container_options(const config::Config& config, const config::DockerSettings& settings,
                                    const NetworkOptions& networks) {
  const auto& client = config.client;
  return {client.state_dir,
          networks,
          {.directory = client.state_dir + "/images",
           .settings = settings,
           .layer_bytes_max = limits_for(core::model::Getter::http, client.artifact).unpacked_bytes,
           .disk_used_percent = rules_of(client).collection.disk_used_percent}};
}

}  // namespace

// The hooks outlive the drivers, whose tasks use them. Their scripts and seedings must not.
ClientRole::~ClientRole() {
  if (hooks_) hooks_->end_work();
  for (auto role = roles_.rbegin(); role != roles_.rend(); ++role) (*role)->detach();
}

std::vector<std::unique_ptr<Driver>> ClientRole::make_drivers(const config::Config& config) {
  const auto settings = config::driver_settings(config).value();  // the configuration was checked before
  std::vector<std::unique_ptr<Driver>> drivers;
  drivers.push_back(
      std::make_unique<RawExec>(loop_, *launcher_,
                                RawExec::Options{.enabled = settings.raw_exec,
                                                 .no_cgroups = settings.raw_exec_no_cgroups,
                                                 .denied_users = settings.denied_users_of("raw_exec"),
                                                 .denied_ids = settings.raw_exec_denied_ids}));
  const auto isolation = [&](const char* driver, const config::IsolationSettings& own) {
    return Exec::Options{.chroot_env = config.client.chroot_env,
                         .denied_users = settings.denied_users_of(driver),
                         .private_pids = own.private_pids,
                         .private_ipc = own.private_ipc,
                         .allowed_capabilities = own.allowed_capabilities,
                         .host_pids = own.host_pids,
                         .host_ipc = own.host_ipc,
                         .hidden = config.files,
                         .denied_ids = own.denied_ids};
  };
  drivers.push_back(std::make_unique<Exec>(loop_, *launcher_, isolation("exec", settings.exec)));
  drivers.push_back(std::make_unique<Java>(loop_, *launcher_, isolation("java", settings.java)));
  drivers.push_back(
      std::make_unique<Qemu>(loop_, *launcher_, isolation("qemu", settings.qemu), settings.image_paths));
  drivers.push_back(std::make_unique<Mock>(
      loop_, Mock::Options{.enabled = settings.mock_driver || option(config, "driver.mock_driver.enable")}));
  containers_ = std::make_unique<oci::Hub>(
      loop_, *launcher_, container_options(config, settings.docker, network_options_), log_);
  grants_.emplace(config.client.state_dir, log_);
  for (auto& driver : container_drivers(*containers_, settings, *grants_, log_))
    drivers.push_back(std::move(driver));
  each_table([&](const FeatureTable& table) {
    if (table.make_driver != nullptr) drivers.push_back(table.make_driver(loop_, *launcher_, config));
  });
  for (auto& driver : drivers)
    if (!settings.drivers.has(driver->name())) driver = std::make_unique<Barred>(loop_, std::move(driver));
  return drivers;
}

MakeStep ClientRole::artifact_step(const config::Config& config) {
  auto hidden = config.files;
  hidden.insert(hidden.end(), {config.client.state_dir, config.client.alloc_dir, config.server.data_dir,
                               config.tls.key_file, config.consul.key_file, config.vault.key_file,
                               config.log_file, config.client.task_logs.syslog.key_file});
  return fetch_artifacts(loop_, {.limits = config.client.artifact,
                                 .hidden = std::move(hidden),
                                 .isolate = ::geteuid() == 0 && launcher_->host().isolate.empty()});
}

core::Result<std::unique_ptr<ClientRole>> ClientRole::start(net::uv::Loop& loop, const config::Config& config,
                                                            Lent lent,
                                                            std::function<void(const core::Error&)> on_failed,
                                                            core::Logger logger) {
  auto log = logger.named("client");
  std::unique_ptr<ClientRole> role(new ClientRole(loop, config, log));
  core::Rng rng(net::secure::random_seed());
  TRY(auto db,
      store::when_free(
          [&] { return open_records(role->env_, config.client.state_dir); },
          [&](const core::Error& error) {
            LOG(log, warn,
                "another program has the client's state locked: waiting for the lock before starting",
                {"error", error});
          }));
  if (db.set_aside()) LOG(log, warn, "client state was damaged and is set aside", {"what", *db.set_aside()});
  LOG(log, info, "using state directory", {"state_dir", config.client.state_dir});
  LOG(log, info, "using alloc directory", {"alloc_dir", config.client.alloc_dir});
  TRY(role->env_.make_directories(config.client.alloc_dir));  // its free space is read below
  TRY(auto restored, restore_records(db, log));
  std::set<core::AllocId> known;
  for (const auto& alloc : restored.allocs) known.insert(alloc.alloc->id);
  end_orphans(config.client.state_dir + "/tasks", known, log);
  end_strays(config.client.state_dir + "/tasks", config.client.alloc_dir, known, log);
  role->launcher_ = std::make_unique<Launcher>(loop, Launcher::Options{}, log);
  if (const auto& host = role->launcher_->host(); ::geteuid() == 0 && !host.mount.empty())
    LOG(log, warn, "secrets of tasks are kept on disk, not in memory", {"why", host.mount});
  auto& networks = role->network_options_ = network_options(config);
  networks.firewall = &role->firewall_.emplace(
      loop, Firewall::Options{networks.bridge, networks.own_ports, config.client.state_dir},
      log.named("firewall"));
  auto drivers = role->make_drivers(config);
  role->networks_ = std::make_shared<GroupNetworks>(role->network_options_);
  TRY(auto node, role->make_node(config, drivers, db, rng));
  role->state_dir_ = config.client.state_dir;
  role->instance_ = core::model::instance_of(node);
  if (const auto last = role->read_state_file(role->state_dir_ + "/" + kInstanceFile);
      last.ok() && *last != role->instance_)
    restored = core::client::after_reboot(std::move(restored));
  node.resources.disk_mb = offer_disk(node.resources.disk_mb, restored, db);
  node.conditions = first_conditions(config.client, node);
  TRY(auto meta, load_meta(db, config.client.meta));
  node.meta = core::model::StringMap(meta.merged());
  if (!lent.own_server_id.empty()) {
    auto attributes = node.attributes.to_map();
    attributes[std::string(core::model::kServerAttribute)] = lent.own_server_id.text;
    node.attributes = core::model::StringMap(attributes);
  }
  role->node_id_ = node.id.text;
  TRY(role->connect(config, lent, node, rng.fork()));
  role->containers_->kept().ask_with([&link = *role->link_](auto request, auto done) {
    link.ask(std::move(request), std::chrono::seconds(30), std::move(done));
  });
  NodeAdditions additions{node};
  role->make_roles({loop, config, *role->link_, *role->gateway_, role->networks_, *role->containers_,
                    lent.metrics, lent.other_agents, logger},
                   additions);
  NodeDriver::Options options;
  options.region = config.region;
  options.node = std::move(node);
  options.meta = std::move(meta);
  options.seed = rng.next();
  options.state_dir = config.client.state_dir;
  options.alloc_root = config.client.alloc_dir;
  options.control_root = config.client.state_dir + "/tasks";
  options.client = rules_of(config.client);
  options.env_denied = listed_names(config, {"env.denylist", "env.blacklist"});
  options.networks = role->networks_;
  options.images = &role->containers_->images();
  options.image_supply = additions.image_supply;
  options.roles = role->roles_;
  options.cores = role->cores_;
  const auto kept_logs = std::make_shared<KeptLogs>(
      LogArchive(config.client.state_dir + "/logs", keep_rules(config.client.task_logs), known, log));
  options.kept_logs = kept_logs;
  options.remote_commands = !config.client.disable_remote_exec;
  options.other_agents = std::move(lent.other_agents);
  TRY(role->add_steps(config, rng, logger, additions, options));
  options.on_failed = std::move(on_failed);
  role->driver_ = std::make_unique<NodeDriver>(loop, std::move(options), std::move(db), std::move(restored),
                                               std::move(drivers), *role->link_, logger);
  role->make_gauges(config, lent.metrics);
  if (role->task_counters_) role->count_tasks();  // counting starts here
  role->begin(config, logger);
  role->follow_network(config);
  role->forward_logs(config, kept_logs, lent.metrics);
  return role;
}

void ClientRole::make_roles(const RoleContext& context, NodeAdditions& additions) {
  each_table([&](const FeatureTable& table) {
    if (table.make_role != nullptr) roles_.push_back(table.make_role(context, additions));
  });
}

void ClientRole::await_roles(void (FeatureRole::*call)(const std::function<void()>&),
                             const std::function<void()>& done, std::size_t first) {
  if (first == roles_.size()) return done();
  (*roles_[first].*call)([=, this] { await_roles(call, done, first + 1); });
}

GroupResolver* ClientRole::resolver() {
  for (const auto& role : roles_)
    if (auto* found = role->resolver()) return found;
  return nullptr;
}

void ClientRole::forward_logs(const config::Config& config, std::shared_ptr<const KeptLogs> kept,
                              core::metrics::Registry& metrics) {
  const auto live = [this] {
    std::vector<LiveLogs> out;
    for (const auto& [id, runner] : driver_->runners())
      out.push_back(
          {runner.alloc(), driver_->directory(id), runner.done(), runner.removing() && runner.done()});
    return out;
  };
  for (auto& one : LogForwarding::start(loop_, config.client.task_logs,
                                        {driver_->node().name, std::move(kept), live, metrics}, log_))
    log_forwarding_.push_back(std::move(one));
}

core::Status ClientRole::add_steps(const config::Config& config, core::Rng& rng, const core::Logger& logger,
                                   NodeAdditions& additions, NodeDriver::Options& options) {
  if (auto consul = discovery::consul_options(config.consul);
      consul.ok() && config.consul.has_access_control())
    consul_tokens_ = std::make_unique<services::ConsulTokens>(
        loop_,
        services::ConsulTokens::Options{
            .consul = std::move(*consul),
            .directory = config.client.state_dir + "/consul_tokens",
            .task_method = config.consul.task_auth_method,
            .service_method = config.consul.service_auth_method,
            .sign = [this](auto identity,
                           auto done) { link_->sign({std::move(identity)}, std::move(done)); }},
        log_);
  for (auto* made : {&hooks_, &rehearsed_hooks_}) {
    TRY(auto vault, vault::Api::open(loop_, config.vault));
    *made = std::make_unique<TaskHookDriver>(loop_, config, std::move(vault), consul_tokens_.get(), *link_,
                                             *gateway_, rng.fork(), logger, made == &rehearsed_hooks_);
  }
  sockets_ = std::make_unique<TaskSockets>(loop_, logger);
  csi_ = std::make_unique<csi::CsiRole>(loop_, config.client.state_dir + "/csi", *link_, logger);
  auto proxies = services::proxy_setup_options(config.consul);
  proxies.tokens = consul_tokens_.get();
  using core::client::StartStep;
  options.steps = hooks_->steps();
  options.rehearsed = rehearsed_hooks_->steps();
  options.steps[StartStep::artifacts] = options.rehearsed[StartStep::artifacts] = artifact_step(config);
  options.steps[StartStep::secrets_dir] = close_secrets(loop_, config.client.alloc_dir);
  options.steps[StartStep::task_api] = sockets_->step();
  options.steps[StartStep::proxy] = services::set_up_proxies(loop_, std::move(proxies));
  options.steps[StartStep::csi_plugin] = csi_->step();
  options.steps[StartStep::seeds] = seed_volumes(loop_, std::move(additions.seed_trash));
  options.steps.merge(additions.steps);
  ASSERT(additions.steps.empty());  // a role cannot replace a step of the client
  options.read_job = job_reader(*gateway_, options.node);
  options.volumes = &csi_->volumes();
  return core::ok_status();
}

void ClientRole::begin(const config::Config& config, const core::Logger& logger) {
  hooks_->serve(*driver_);
  rehearsed_hooks_->serve(*driver_);
  sockets_->serve(*driver_);
  csi_->serve(*driver_);
  services_ = std::make_unique<services::ServiceDriver>(
      loop_, discovery::consul_options(config.consul), consul_tokens_.get(), *driver_, *gateway_,
      [this](bool present) {
        hooks_->on_consul(present);
        rehearsed_hooks_->on_consul(present);
      },
      logger);
  link_->follow_restores([this] {
    if (services_) services_->on_servers_ready();
  });
  const auto consul = config::consul_url(config.consul);
  mesh_ = std::make_unique<services::MeshSockets>(
      loop_, config.consul.grpc_address,
      consul.ok() ? net::uv::join_host_port(consul->server.host, consul->server.port) : "", *driver_, logger);
  watch_ = std::make_unique<NodeWatch>(loop_, *driver_, config.client, log_);
  const NodeParts parts{*driver_, *watch_, *hooks_};
  for (const auto& role : roles_) role->attach(parts);
  firewall_->begin([this](const std::optional<core::model::Condition>& fault) {
    driver_->change_node([&](core::model::Node& node) {
      return core::model::set_condition(node.conditions, core::model::ConditionKind::firewall, fault);
    });
  });
  driver_->begin();
  if (consul_tokens_) follow_consul_tokens();
  for (const auto& role : roles_) role->begin(parts);
}

void ClientRole::follow_consul_tokens() {
  const auto sweep = [this] {
    consul_tokens_->sweep([this](const core::AllocId& alloc) {
      const auto* runner = driver_->runner(alloc);
      return runner != nullptr && !runner->done();
    });
  };
  driver_->follow_tasks([sweep](const core::client::TaskTransition& transition) {
    if (transition.kind == core::client::TaskTransition::Kind::stopped) sweep();
  });
  sweep();
}

void ClientRole::make_gauges(const config::Config& config, core::metrics::Registry& metrics) {
  const auto& node = driver_->node();
  gauges_ = std::make_unique<NodeGauges>(loop_, metrics,
                                         config.telemetry.publish_node_metrics ? gateway_.get() : nullptr);
  if (config.telemetry.publish_node_metrics)
    host_gauges_ = std::make_unique<HostGauges>(metrics, driver_->slow_worker(), config.client.alloc_dir);
  const auto mhz = node.attributes.find("cpu.frequency").value_or("0");
  if (!config.telemetry.publish_allocation_metrics) return;
  use_.publish(TaskGauges(metrics, node_labels(node), core::parse_integer<std::uint32_t>(mhz).value_or(0)));
  task_counters_ = std::make_unique<TaskCounters>(metrics, node_labels(node));
}

void ClientRole::set_gauges(net::uv::Worker& files) {
  gauges_->set(driver_->node(), driver_->runners());
  if (host_gauges_) host_gauges_->set(gauges_->labels(driver_->node()));
  use_.read(*driver_, files);
  if (task_counters_) count_tasks();
}

void ClientRole::count_tasks() {
  task_counters_->begin();
  for (const auto& [id, runner] : driver_->runners())
    runner.each_task([this, &runner = runner](const std::string& task, const core::model::TaskState& state) {
      task_counters_->set(*runner.alloc(), task, state);
    });
  task_counters_->end();
}

std::map<std::string, std::string> ClientRole::stats() const {
  std::string known;
  for (const auto& server : servers()) known += (known.empty() ? "" : ",") + server;
  const auto heard = driver_->heard_at();
  return {{"node_id", node_id_},
          {"known_servers", known},
          {"num_allocations", std::to_string(driver_->allocations())},
          {"last_heartbeat",
           heard ? core::format_duration(std::chrono::round<std::chrono::milliseconds>(loop_.now() - *heard))
                 : "never"},
          {"heartbeat_ttl", core::format_duration(driver_->heartbeat_ttl())}};
}

void ClientRole::destroy_all(std::function<void()> done) {
  driver_->destroy_all([this, done = std::move(done)] {
    csi_->let_go();
    containers_->kept().drop_all(
        [this, done] { services_->settle([this, done] { await_roles(&FeatureRole::tear_down, done); }); });
  });
}

}  // namespace agent::client
