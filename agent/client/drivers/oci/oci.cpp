// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/oci.h"

#include "agent/client/drivers/docker/health.h"
#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/images/facts.h"
#include "agent/client/drivers/oci/oci_task.h"
#include "agent/client/drivers/processes.h"
#include "core/model/job/containers.h"

namespace agent::client::oci {

void Oci::withdraw(std::string reason) {
  const bool first = std::exchange(withdrawn_, std::move(reason)).empty();
  if (first && changed_) hub_.loop().defer(lifetime_.guard(changed_));
}

core::Status Oci::usable() {
  if (!withdrawn_.empty()) return core::Error{core::Errc::denied, withdrawn_};
  return hub_.runtime().ok() ? core::ok_status() : hub_.runtime().error();
}

core::model::DriverInfo Oci::fingerprint() {
  core::model::DriverInfo info;
  const auto works = usable();
  info.detected = info.healthy = works.ok();
  info.health_description = works.ok() ? "Healthy" : works.error().detail;
  if (!works.ok() && name_ != core::model::kOciDriver)
    info.health_description =
        "no container engine was found, and containers cannot run without one: " + info.health_description;
  if (!works.ok()) return info;
  const auto& runtime = hub_.runtime();
  const auto driver = "driver." + name_;
  info.attributes = docker::common_attributes(driver, settings_);
  info.attributes[driver + ".os_type"] = "linux";
  info.attributes[driver + ".engine"] = core::model::kBuiltinEngine;
  info.attributes[driver + ".runtimes"] = runtime->name;
  info.attributes[driver + ".runtime.version"] = runtime->version;
  return info;
}

std::unique_ptr<SetupStep> Oci::prefetch(TaskSpec spec, SetupOutlets outlets) {
  auto wanted = docker::image_to_prefetch(std::move(spec), settings_);
  if (!wanted) return nullptr;
  return hub_.images().get(
      std::move(*wanted), [](const std::string&) {},
      [done = outlets.done](const core::Result<images::ImageStore::Held>& image) {
        done(image.ok() ? std::nullopt : std::optional(docker::prefetch_failure(image.error())));
      });
}

core::Result<std::unique_ptr<SetupStep>> Oci::look_up(const std::string& ns, const ImageQuery& asked,
                                                      LookupOutlets outlets) {
  TRY(usable());
  TRY(auto wanted, docker::image_to_look_up(ns, asked, settings_));
  return hub_.images().get(std::move(wanted), outlets.progress,
                           [done = outlets.done](const core::Result<images::ImageStore::Held>& image) {
                             if (!image.ok()) return done(image.error());
                             done(images::facts_of((*image)->digest, (*image)->config));
                           });
}

std::unique_ptr<RunningTask> Oci::start(TaskSpec spec, Tell tell) {
  const auto fail = [&](core::Error error, bool invalid) {
    return refuse(hub_.loop(), spec, std::move(error), invalid, std::move(tell));
  };
  if (const auto works = usable(); !works.ok()) return fail(works.error(), false);
  auto options = docker::options_of(spec);
  if (!options.ok()) return fail(core::within("failed to decode driver config", options.error()), true);
  if (const auto allowed = docker::check_task(spec, *options, settings_, denied_users_); !allowed.ok())
    return fail(allowed.error(), false);
  // The scheduler could not judge values with variables.
  auto config = spec.task->config;
  for (auto& [name, value] : config) value = spec.env.replace(value);
  auto option = core::model::engine_only_option(config);
  if (option.empty())  // the type may be the node's default
    option = core::model::engine_only_option(
        {{"logging", {core::to_json(docker::TextMap{{"type", options->spec.engine.logging.type}})}}});
  if (!option.empty())
    return fail({core::Errc::unsupported, option + " needs a container engine, and this node uses none"},
                false);
  if (settings_.volumes) docker::replace_missing_sockets(*options);
  auto task =
      std::make_unique<OciTask>(hub_, settings_, std::move(spec), std::move(*options), std::move(tell));
  task->start();
  return task;
}

std::unique_ptr<RunningTask> Oci::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  auto options = docker::options_of(spec);
  auto task =
      std::make_unique<OciTask>(hub_, settings_, std::move(spec),
                                options.ok() ? std::move(*options) : docker::Options{}, std::move(tell));
  task->attach(handle);
  return task;
}

}  // namespace agent::client::oci
