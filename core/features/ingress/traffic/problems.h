// SPDX-License-Identifier: MPL-2.0
// The problems of routes: one for each URL of a job.
#pragma once

#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/traffic/judge.h"

namespace core::ingress {

std::vector<health::Suspicion> route_problems(const model::StateView& view, TrafficJudge& judge, Instant now,
                                              WallTime wall);
// Why visitors of the URL do not get its service; empty if they do.
std::string route_trouble(const model::StateView& view, const Routing& routing, const usage::RouteKey& url);

}  // namespace core::ingress
