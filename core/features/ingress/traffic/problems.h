// SPDX-License-Identifier: MPL-2.0
// The problems of routes: one for each URL that a job has, or has lost.
#pragma once

#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/traffic/judge.h"
#include "core/model/log/event.h"

namespace core::ingress {

class RouteWatch {
 public:
  struct Findings {
    std::vector<health::Suspicion> problems = {};
    model::RecordsChanged memories = {};  // mostly none
  };

  void note(const usage::RouteSample& sample, Instant now) { judge_.note(sample, now); }
  Findings look(const model::StateView& view, Instant now, WallTime wall);

 private:
  struct Look;
  struct Known {
    Entry entry = {};
    std::optional<RouteLoss> loss = {};
  };

  void add_lost_routes(Look& look);
  void judge_route(const usage::RouteKey& key, const Known& known, Look& look);

  TrafficJudge judge_;
  std::map<usage::RouteKey, Known> known_;  // at the last look
};

// Why visitors of the URL do not get its service; empty if they do.
std::string route_trouble(const model::StateView& view, const Routing& routing, const usage::RouteKey& url);

}  // namespace core::ingress
