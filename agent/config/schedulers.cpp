// SPDX-License-Identifier: MPL-2.0
#include "agent/config/schedulers.h"

#include <algorithm>
#include <iterator>

#include "core/base/limits.h"

namespace agent::config {
namespace {

constexpr const char* kJobSchedulers[] = {"batch", "service", "sysbatch", "system"};

}  // namespace

Schedulers Schedulers::of(const Server& server) {
  return {server.num_schedulers.value_or(Schedulers().workers), server.enabled_schedulers};
}

core::Status Schedulers::check() const {
  if (workers < 0 || workers > core::limits::kSchedulersMax)
    return core::invalid("num_schedulers cannot be " + std::to_string(workers) + ". Must be between 0 and " +
                         std::to_string(core::limits::kSchedulersMax));
  for (const auto& type : enabled)
    if (type != "_core" && std::count(std::begin(kJobSchedulers), std::end(kJobSchedulers), type) == 0)
      return core::invalid("enabled_schedulers: there is no scheduler " + core::quoted(type));
  return core::ok_status();
}

std::set<std::string> Schedulers::off() const {
  if (workers != 0 && enabled.empty()) return {};
  std::set<std::string> out(std::begin(kJobSchedulers), std::end(kJobSchedulers));
  if (workers != 0)
    for (const auto& type : enabled) out.erase(type);
  return out;
}

std::vector<std::string> Schedulers::on() const {
  std::vector<std::string> out{"_core"};
  std::copy_if(std::begin(kJobSchedulers), std::end(kJobSchedulers), std::back_inserter(out),
               [off = off()](const char* type) { return !off.contains(type); });
  return out;
}

std::uint32_t Schedulers::threads() const {
  return static_cast<std::uint32_t>(workers > 0 ? workers : Schedulers().workers);
}

}  // namespace agent::config
