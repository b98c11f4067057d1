// SPDX-License-Identifier: MPL-2.0
// What agent/features/volumes/client/volume_tools.h is to an agent.
#pragma once

#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/order_reports.h"
#include "tests/sim/fleet/link.h"

namespace sim::fleet {

struct VolumeTools {
  Machine& machine;
  AgentProcess& process;
  Link& link;
  core::Instant busy_until = {};

  core::client::volumes::Copies copies() const { return {machine.volumes, machine.fleet.world.wall()}; }

  // After the jobs before it. Sometimes the disk is slow, so that newer orders come first.
  void on_worker(AgentProcess::Event job) {
    const auto now = machine.fleet.world.now();
    const auto most = std::chrono::milliseconds(process.rng().chance(50) ? 2000 : 30);
    busy_until = std::max(busy_until, now) + core::Duration(1) + process.rng().jitter(most);
    process.in(busy_until - now, std::move(job));
  }

  void report(const core::model::OrderReport& what, const Done<core::Unit>& done) {
    const auto send = [&](const auto& one) {
      auto request = core::server::request_for(one);
      request.node = machine.node.id;
      request.secret_id = machine.node.secret_id;
      link.command(std::move(request), [done](const core::Result<Answer>& heard) {
        heard.ok() ? done(core::ok_status()) : done(heard.error());
      });
    };
    std::visit(send, what);
  }
};

}  // namespace sim::fleet
