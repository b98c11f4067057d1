// SPDX-License-Identifier: MPL-2.0
// Translates a service's resource limits and reservations. Compose's limits reserve nothing, so a service
// without reservations gets small ones.
#include <algorithm>

#include "core/base/limits.h"
#include "core/features/compose/job/draft.h"

namespace core::compose::drafting {
namespace {

constexpr std::int64_t kUsualMemoryMb = 64, kUsualMhz = 50, kMhzOfCpu = 1000;
constexpr std::int64_t kUsualShares = 1024, kUsualPeriodUs = 100000;

// Marks both keys for one setting as handled, and returns the one that is set. The reader has checked that
// they agree.
const Node& either(Draft& draft, const Node& newer, const Node& older) {
  draft.take(older);
  return draft.take(newer).number() != 0 ? newer : older;
}

double bounded_cpus(const Node& node) { return std::clamp(node.number(), 0.0, 65536.0); }

void draft_memory(Draft& draft, Service& service, Block& resources) {
  const auto& asked = service["deploy"]["resources"];
  const auto limit = either(draft, asked["limits"]["memory"], service["mem_limit"]).integer();
  const auto reserved = either(draft, asked["reservations"]["memory"], service["mem_reservation"]).integer();
  const auto limit_mb = limit > 0 ? std::max(limit >> 20, limits::kMemoryMbMin) : model::kNoMemoryLimit;
  const auto reserved_mb = reserved > 0 ? std::max(reserved >> 20, limits::kMemoryMbMin) : kUsualMemoryMb;
  resources.number("memory", limit > 0 ? std::min(reserved_mb, limit_mb) : reserved_mb);
  service.config.number("memory_hard_limit", limit_mb);
  if (draft.take(service["memswap_limit"]).integer() != limit)
    draft.warn(service["memswap_limit"], "has no effect: a container with a memory limit uses no swap");
  draft.warn(service["mem_swappiness"], "has no effect: a container with a memory limit uses no swap");
  draft.warn(service["oom_kill_disable"],
             "has no effect: a container that exceeds its memory limit is killed");
  if (const auto score = draft.take(service["oom_score_adj"]).integer(); score != 0)
    service.config.number("oom_score_adj", score);
  if (const auto size = draft.take(service["shm_size"]).integer(); size > 0)
    service.config.number("shm_size", size);
}

void draft_cpu(Draft& draft, Service& service, Block& resources) {
  const auto& asked = service["deploy"]["resources"];
  const auto cpus = bounded_cpus(either(draft, asked["limits"]["cpus"], service["cpus"]));
  const auto period = std::clamp<std::int64_t>(draft.take(service["cpu_period"]).integer(), 0, 1000000);
  const auto quota =
      cpus > 0
          ? static_cast<std::int64_t>(cpus * static_cast<double>(period > 0 ? period : kUsualPeriodUs) + 0.5)
          : service["cpu_quota"].integer();
  draft.take(service["cpu_quota"]);
  if (quota > 0) service.config.number("cpu_cfs_quota", std::max<std::int64_t>(quota, 1000));
  if (quota > 0 && period > 0) service.config.number("cpu_cfs_period", period);
  service.config.text("cpuset_cpus", literal(draft.take(service["cpuset"]).text));
  const auto reserved = bounded_cpus(draft.take(asked["reservations"]["cpus"]));
  const auto shares = std::clamp<std::int64_t>(draft.take(service["cpu_shares"]).integer(), 0, 262144);
  resources.number("cpu",
                   std::max<std::int64_t>(1, reserved > 0 ? static_cast<std::int64_t>(reserved * kMhzOfCpu)
                                             : shares > 0 ? kUsualMhz * shares / kUsualShares
                                                          : kUsualMhz));
  for (const auto* key : {"cpu_count", "cpu_percent"})
    draft.refuse(service[key], "is for Windows containers; use `cpus`");
  for (const auto* key : {"cpu_rt_period", "cpu_rt_runtime"})
    draft.refuse(service[key], "real-time scheduling is not supported; remove this");
}

void draft_gpus(Draft& draft, Service& service, const Node& requests, Block& resources) {
  for (const auto& request : requests.children) {
    const auto& capabilities = draft.take(request["capabilities"]).children;
    const auto& driver = draft.take(request["driver"]);
    const bool gpu = capabilities.empty() || driver.text == "nvidia" ||
                     std::ranges::count(capabilities, "gpu", &Node::text) > 0;
    if (!gpu || (is_given(driver) && driver.text != "nvidia")) {
      draft.refuse(request, "only NVIDIA GPUs can be reserved; name other devices in `devices`");
      continue;
    }
    const auto count = draft.take(request["count"]).integer();
    const auto ids = static_cast<std::int64_t>(request["device_ids"].children.size());
    draft.warn(request["device_ids"],
               "the scheduler chooses the GPUs; the service gets as many as this names");
    draft.warn(request["options"], "has no effect");
    if (count <= 0 && ids == 0)
      draft.warn(request, "the service gets one GPU, not all; set `count` for more");
    resources.add("device", "nvidia/gpu").number("count", std::max({count, ids, std::int64_t{1}}));
    service.config.text("runtime", "nvidia");
    service.group.needs.push_back(
        {"attr.driver.DRIVER.runtimes", "set_contains_any", "nvidia", &request,
         "no node's engine has NVIDIA's container runtime; install it, or remove this"});
  }
}

void draft_other_limits(Draft& draft, Service& service) {
  const auto& asked = service["deploy"]["resources"];
  if (const auto pids = either(draft, asked["limits"]["pids"], service["pids_limit"]).integer(); pids != 0)
    service.config.number("pids_limit", pids);
  TextMap ulimits;
  for (const auto& limit : draft.take(service["ulimits"]).children)
    ulimits[limit.key] = !limit.is_map() ? std::to_string(limit.integer())
                                         : std::to_string(limit["soft"].integer()) + ":" +
                                               std::to_string(limit["hard"].integer());
  service.config.map("ulimit", ulimits);
  service.config.map("storage_opt", draft.text_map(service["storage_opt"]));
  if (is_given(service["storage_opt"])) service.group.need_engine(service["storage_opt"]);
  for (const auto& setting : service["blkio_config"].children)
    if (setting.key.starts_with("weight"))
      draft.warn(setting, "has no effect: all tasks have the same weight on a disk");
    else
      draft.refuse(setting, "the use of disks cannot be limited; remove this to run without the limit");
  draft.refuse(asked["reservations"]["generic_resources"],
               "nodes have no such resources; ask for a GPU with `gpus`");
}

}  // namespace

void draft_limits(Draft& draft, Service& service) {
  auto& resources = service.add("resources");
  draft_cpu(draft, service, resources);
  draft_memory(draft, service, resources);
  draft_gpus(draft, service, service["gpus"], resources);
  draft_gpus(draft, service, service["deploy"]["resources"]["reservations"]["devices"], resources);
  draft_other_limits(draft, service);
}

}  // namespace core::compose::drafting
