// SPDX-License-Identifier: MPL-2.0
// Instances of services in the cluster's own catalogue, answered from the state in memory. Lists are sorted
// by id, and have the index of the last change to any service. Errc::invalid: the query's filter or `choose`
// is.
#pragma once

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

// Ask::service: "[]" if there are none. Those that Query::choose picks come in the order of its preference.
Result<QueryAnswer> service_instances(const model::StateView& view, const Query& query);
// Ask::alloc_services and Ask::job_services: no JSON if there is no such allocation or job.
Result<QueryAnswer> alloc_services(const model::StateView& view, const Query& query);
Result<QueryAnswer> job_services(const model::StateView& view, const Query& query);

}  // namespace core::server
