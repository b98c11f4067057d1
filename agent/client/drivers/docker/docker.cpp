// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/docker.h"

#include <cstdlib>

#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/processes.h"

namespace agent::client {
namespace {

using core::Error;
using core::Result;

constexpr core::Duration kLookEvery = std::chrono::seconds(30);
constexpr core::Duration kLookSooner = std::chrono::seconds(5);  // when the engine is slow, or ran before

Result<docker::Endpoint> endpoint_of(const Docker::Kind& kind, const config::DockerSettings& settings) {
  if (!settings.endpoint.empty()) return docker::parse_endpoint(settings.endpoint);
  const char* given = std::getenv(kind.variable.c_str());
  return docker::parse_endpoint(given != nullptr && *given != '\0' ? given : kind.endpoint.c_str());
}

}  // namespace

Docker::Docker(net::uv::Loop& loop, Kind kind, config::DockerSettings settings,
               std::vector<std::string> denied_users, KeptContainers& kept, const std::string& state_dir,
               core::Logger logger)
    : loop_(loop),
      kind_(std::move(kind)),
      settings_(std::move(settings)),
      denied_users_(std::move(denied_users)),
      log_(logger.named(kind_.name)),
      endpoint_(endpoint_of(kind_, settings_)),
      engine_(loop, endpoint_.ok() ? *endpoint_ : docker::Endpoint{}),
      engine_images_(loop, engine_, kind_.name == "podman", log_),
      images_(loop, engine_images_, settings_, false, state_dir + "/images-access-" + kind_.name + ".json",
              log_),
      holders_(engine_),
      files_(loop, {.name = kind_.name + "-logs", .queue_max = 65536}),
      looks_(loop, {.name = kind_.name + "-health"}),
      hub_{.loop = loop,
           .settings = settings_,
           .engine = engine_,
           .images = images_,
           .holders = holders_,
           .kept = kept,
           .files = files_,
           .log = log_,
           .podman = kind_.name == "podman"} {
  kept.remove_with(kind_.name, lifetime_.guard([this](const auto& name, auto done) {
    remove_kept(name, std::move(done));
  }));
}

void Docker::remove_kept(const std::string& name, net::uv::Done<core::Unit> done) {
  if (!settings_.remove_containers) return done(core::ok_status());
  engine_.ask({.method = net::http::Method::delete_, .target = "/containers/" + name + "?force=1&v=1"},
              [done = std::move(done)](const Result<core::Bytes>& answer) mutable {
                done(answer.ok() || answer.error().code == core::Errc::not_found ? core::ok_status()
                                                                                 : answer.error());
              });
}

core::model::DriverInfo Docker::fingerprint() {
  if (!endpoint_.ok()) {
    core::model::DriverInfo info;
    info.health_description = endpoint_.error().detail;
    return info;
  }
  if (!changed_)  // the loop does not run yet, so this may block
    if (const auto found = docker::looking_at(engine_, kind_.name, settings_)(); found.ok()) {
      health_.take(*found);
      engine_.set_version(found->api_version);
    }
  // The policy may have changed since the engine was asked.
  auto info = health_.info();
  const auto driver = "driver." + kind_.name;
  if (info.attributes.empty()) return info;
  for (const char* name : {".privileged.enabled", ".volumes.enabled"}) info.attributes.erase(driver + name);
  for (auto& [name, value] : docker::common_attributes(driver, settings_))
    info.attributes[name] = std::move(value);
  return info;
}

void Docker::set_policy(core::container::Policy policy) {
  static_cast<core::container::Policy&>(settings_) = std::move(policy);
  if (changed_) changed_();
}

void Docker::begin(const core::NodeId& node, std::function<void()> changed) {
  if (!endpoint_.ok()) return;
  changed_ = std::move(changed);
  if (settings_.end_dangling) remains_ = std::make_unique<docker::Remains>(hub_, node);
  timer_.emplace(loop_, [this] { look(); });
  timer_->arm(loop_.now() + (health_.expected() ? kLookSooner : kLookEvery));
}

// While the engine is healthy, a ping is enough.
void Docker::look() {
  if (!health_.info().healthy) return look_closely();
  engine_.ask({.target = "/_ping", .timeout = kLookSooner}, [this](const Result<core::Bytes>& answer) {
    if (!answer.ok()) return look_closely();
    timer_->arm(loop_.now() + kLookSooner);
  });
}

void Docker::look_closely() {
  engine_.set_version("");  // the engine may have been upgraded
  const auto found = [this](const Result<docker::EngineFound>& now) {
    if (now.ok()) take(*now);
    timer_->arm(loop_.now() + (health_.expected() ? kLookSooner : kLookEvery));
  };
  if (!looks_.submit(docker::looking_at(engine_, kind_.name, settings_), lifetime_.guard(found)).ok())
    timer_->arm(loop_.now() + kLookEvery);
}

void Docker::take(const docker::EngineFound& found) {
  const bool was_healthy = health_.info().healthy;
  engine_.set_version(found.api_version);
  if (!health_.take(found)) return;
  if (was_healthy && !found.info.healthy)
    LOG(log_, warn, "the container engine is not available", {"why", found.info.health_description});
  if (!was_healthy && found.info.healthy) LOG(log_, info, "the container engine is available");
  changed_();
}

std::unique_ptr<SetupStep> Docker::prefetch(TaskSpec spec, SetupOutlets outlets) {
  auto wanted = docker::image_to_prefetch(std::move(spec), settings_);
  if (!endpoint_.ok() || !wanted) return nullptr;
  return images_.get(
      std::move(*wanted), [](const std::string&) {},
      [done = outlets.done](const Result<docker::Images::Held>& image) {
        done(image.ok() ? std::nullopt : std::optional(docker::prefetch_failure(image.error())));
      });
}

core::Result<std::unique_ptr<SetupStep>> Docker::look_up(const std::string& ns, const ImageQuery& asked,
                                                         LookupOutlets outlets) {
  if (!endpoint_.ok()) return endpoint_.error();
  TRY(auto wanted, docker::image_to_look_up(ns, asked, settings_));
  return images_.get(
      std::move(wanted), outlets.progress, [done = outlets.done](const Result<docker::Images::Held>& image) {
        auto facts = image.ok() ? core::from_json<core::model::ImageFacts>((*image)->record) : image.error();
        // A digest that no registry knows would be gone after the next build, so the image is used by its
        // name.
        if (facts.ok() && !(*image)->doubt.empty()) facts->digest.clear();
        done(facts);
      });
}

std::unique_ptr<RunningTask> Docker::start(TaskSpec spec, Tell tell) {
  if (!endpoint_.ok()) return refuse(loop_, spec, endpoint_.error(), false, std::move(tell));
  auto options = docker::options_of(spec);
  if (!options.ok())
    return refuse(loop_, spec, core::within("failed to decode driver config", options.error()), true,
                  std::move(tell));
  const auto allowed = docker::check_task(spec, *options, settings_, denied_users_);
  if (!allowed.ok()) return refuse(loop_, spec, allowed.error(), false, std::move(tell));
  return docker::ContainerTask::start(hub_, std::move(spec), std::move(*options), std::move(tell));
}

std::unique_ptr<RunningTask> Docker::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  auto options = docker::options_of(spec);
  return docker::ContainerTask::attach(
      hub_, std::move(spec), options.ok() ? std::move(*options) : docker::Options{}, handle, std::move(tell));
}

}  // namespace agent::client
