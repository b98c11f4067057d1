// SPDX-License-Identifier: MPL-2.0
// The queries about the ingress.
#pragma once

#include <string>

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

// The state of the ingress (core/features/ingress/report.h), or of one job in it.
struct GetIngress {
  static constexpr QueryInfo kInfo{"ingress", "ingress.status", ReadFrom::view, Topic::ingress};
  std::string job = {};
  WallTime now = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &GetIngress::job);
    visit("Now", &GetIngress::now);
  }
};

// A text for the templates of the ingress's own jobs (core/features/ingress/jobs.h), as a JSON string.
struct GetIngressPart {
  static constexpr QueryInfo kInfo{"ingress-part", "ingress.part", ReadFrom::view, Topic::ingress};
  static constexpr std::string_view kTaskNamespace = model::kIngressNamespace;
  std::string id = {};
};

Result<QueryAnswer> view_answer(const model::StateView&, const GetIngress&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetIngressPart&, const Query&);

}  // namespace core::server
