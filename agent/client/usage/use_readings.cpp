// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/use_readings.h"

#include <utility>
#include <vector>

namespace agent::client {
namespace {

struct Running {
  core::model::AllocPtr alloc;
  std::string task;
  ReadUse read;
};

std::vector<Running> running_tasks(const NodeDriver& driver) {
  std::vector<Running> all;
  for (const auto& [id, runner] : driver.runners())
    for (auto& [task, read] : driver.use(id)) all.push_back({runner.alloc(), task, std::move(read)});
  return all;
}

}  // namespace

void UseReadings::read(const NodeDriver& driver, net::uv::Worker& files) {
  if (reading_ || !gauges_) return;
  const auto submitted = files.submit(
      [tasks = running_tasks(driver)]() -> core::Result<std::vector<Used>> {
        std::vector<Used> all;
        for (const auto& task : tasks)
          if (auto use = task.read(); use.ok()) all.push_back({task.alloc, task.task, std::move(*use)});
        return all;
      },
      lifetime_.guard([this](const core::Result<std::vector<Used>>& all) {
        reading_ = false;
        if (all.ok()) set_gauges(*all);
      }));
  reading_ = submitted.ok();
}

void UseReadings::set_gauges(const std::vector<Used>& all) {
  gauges_->begin();
  for (const auto& one : all) gauges_->set(*one.alloc, one.task, one.use, loop_.now());
  gauges_->end();
}

}  // namespace agent::client
