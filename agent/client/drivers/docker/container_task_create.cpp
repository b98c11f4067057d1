// SPDX-License-Identifier: MPL-2.0
// The requests that make a task's container ready for its start: its network, its mounts and itself.
#include "agent/client/drivers/docker/container.h"
#include "agent/client/drivers/docker/container_end.h"
#include "agent/client/drivers/docker/container_task.h"
#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/posix.h"
#include "agent/client/templates/place.h"
#include "core/container/docker_request.h"

namespace agent::client::docker {
namespace {

using core::Result;
using core::container::Network;
using net::http::Method;

struct Created {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Id", &Created::id);
  }
};

struct EngineSecurity {
  std::vector<std::string> options;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SecurityOptions", &EngineSecurity::options);
  }
};

// Empty if the task wants none, or the default.
std::string named_apparmor_profile(const core::container::Rights& rights) {
  std::string out;
  for (const auto& option : rights.security_options)
    if (option.starts_with("apparmor=") || option.starts_with("apparmor:"))
      out = option.substr(option.find_first_of("=:") + 1);
  return out == "unconfined" || out == "docker-default" ? "" : out;
}

}  // namespace

// Each container gets a hosts file of its own, with the name that it has and its extra hosts.
core::Status ContainerTask::add_hosts() {
  auto& network = spec_.network;
  network.hostname = options_.spec.network.hostname;
  auto text = hosts_text(network.ip, network.hostname);
  for (const auto& host : options_.spec.network.extra_hosts)
    text += (host.address == "host-gateway" ? network.gateway : host.address) + " " + host.name + "\n";
  TRY(posix::make_directories(spec_.dirs.control, 0700));
  // The container's user must be able to read it.
  TRY(write_to({spec_.dirs.control, "hosts"}, text, {.mode = 0644, .uid = {}, .gid = {}}));
  network.hosts_file = spec_.dirs.control + "/hosts";
  // Docker gives the pause container its own resolvers, and the group's containers share that file.
  const auto& dns = network.dns;
  if (!hub_.podman && dns.servers.empty() && dns.searches.empty() && dns.options.empty())
    network.resolver_file.clear();
  return core::ok_status();
}

void ContainerTask::begin(CallId call, const life::JoinNetwork&) {
  if (options_.spec.network.kind != Network::Kind::group) return reply(call, life::Response());
  if (const auto added = add_hosts(); !added.ok()) return reply(call, added.error());
  if (hub_.podman) return reply(call, life::Response());
  hub_.holders.hold({.name = holder_,
                     .alloc = spec_.id.alloc,
                     .name_space = spec_.network.name_space,
                     .hostname = spec_.network.hostname,
                     .node_id = spec_.env.replace("${node.unique.id}")},
                    call_lifetime_.guard([this, call](const core::Status& held) {
                      held.ok() ? reply(call, life::Response()) : reply(call, held.error());
                    }));
}

// An engine without AppArmor ignores the name of a profile.
void ContainerTask::begin(CallId call, const life::Create& request) {
  const auto profile = named_apparmor_profile(options_.spec.rights);
  if (profile.empty()) return create(call, request);
  call_ =
      hub_.engine.ask({.target = "/info"}, [this, call, request, profile](const Result<core::Bytes>& body) {
        call_.reset();
        const auto engine = body.ok() ? core::from_json<EngineSecurity>(*body) : body.error();
        if (!engine.ok()) return reply(call, engine.error());
        if (std::ranges::any_of(engine->options,
                                [](const auto& one) { return one.find("apparmor") != one.npos; }))
          return create(call, request);
        reply(call, core::invalid("the AppArmor profile " + core::quoted(profile) +
                                  " cannot be applied: the container engine has no AppArmor"));
      });
}

Result<core::container::Spec> ContainerTask::whole_spec(Pins& pins) const {
  TRY(auto container, container_spec(spec_, options_, hub_.settings, pins));
  add_labels(container.engine.labels, spec_, hub_.settings.extra_labels);
  if (kept_) container.engine.labels[kKeptLabel] = name_;
  if (auto& logging = container.engine.logging; attaches() && !logging.given()) logging.type = "none";
  const auto mount_in_etc = [&](const std::string& file, const char* target, const char* access) {
    if (!file.empty() && container.network.kind == Network::Kind::group)
      container.mounts.push_back({.source = file, .target = target, .options = {access}, .short_form = true});
  };
  mount_in_etc(spec_.network.resolver_file, "/etc/resolv.conf", "ro");
  mount_in_etc(spec_.network.hosts_file, "/etc/hosts", "rw");
  return container;
}

void ContainerTask::prepare(CallId call, const std::optional<life::Reuse>& reuse,
                            const std::function<void(const core::container::Spec&)>& then) {
  Pins pins(spec_.dirs.alloc(), spec_.id.task);
  auto container = whole_spec(pins);
  if (!container.ok()) return reply(call, container.error());
  std::optional<KeptMounts> links;
  if (kept_) links.emplace(kept_->directory, spec_, *container);
  const auto write = [pins, links, reuse, control = spec_.dirs.control, mark = RunMark{spec_.run, "", {}, ""},
                      now = hub_.loop.wall()]() mutable -> Result<RunMark> {
    TRY(pins.mount());
    if (!links) return mark;
    TRY(links->link(reuse.has_value()));
    if (reuse) mark = {mark.run, reuse->state.started_at, now, last_oom_kill(kernel_log(), reuse->id)};
    TRY(write_mark(control, mark));
    return mark;
  };
  const auto written = [this, call, then, container = std::move(*container)](const Result<RunMark>& mark) {
    if (!mark.ok()) return reply(call, mark.error());
    mark_ = *mark;
    then(container);
  };
  const auto submitted = hub_.files.submit(write, call_lifetime_.guard(written));
  if (!submitted.ok()) reply(call, submitted.error());
}

void ContainerTask::create(CallId call, const life::Create& request) {
  prepare(call, std::nullopt, [this, call, image = request.image.name](const auto& container) {
    ask(call,
        {.method = Method::post,
         .target = "/containers/create?name=" + name_,
         .body =
             core::container::docker_request(container, {image, hub_.podman, hub_.holders.address(holder_)},
                                             {spec_.stop.signal, spec_.stop.timeout})},
        [](const core::Bytes& answer) -> Result<life::Response> {
          TRY(const auto created, core::from_json<Created>(answer));
          return life::Response(created.id);
        });
  });
}

void ContainerTask::begin(CallId call, const life::Reuse& request) {
  prepare(call, request, [this, call](const auto&) { reply(call, life::Response()); });
}

void ContainerTask::begin(CallId call, const life::Halt& request) {
  const auto stop = [this, call, id = request.id](const core::Status&) {
    ask(call, {.method = Method::post, .target = "/containers/" + id + "/stop?t=0"});
  };
  const auto submitted =
      hub_.files.submit([kept = kept_->directory] { return bar_start(kept); }, call_lifetime_.guard(stop));
  if (!submitted.ok()) stop(submitted);
}

}  // namespace agent::client::docker
