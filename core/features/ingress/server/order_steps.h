// SPDX-License-Identifier: MPL-2.0
// The order of a certificate as a procedure:
//
//   order stored ─> job of lego placed ─> released ─> the node reports
#pragma once

#include "core/server/duties/turn.h"

namespace core::server {

NextStep next_in_order(Turn& turn);
// Registers a job of the ingress, with the rights of a management token.
Result<Prepared> prepare_own_job(model::Job job, Setting& s);

}  // namespace core::server
