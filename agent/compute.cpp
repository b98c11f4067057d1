// SPDX-License-Identifier: MPL-2.0
// `nomad compute`: the child process in which an agent runs one computation on a caller's input.
#include "agent/http/computations.h"
#include "agent/run.h"
#include "agent/server/queries/sql_queries.h"

namespace agent {

int run_compute() {
  const net::isolate::Function functions[] = {http::kParseJob,  http::kTryJob,       http::kTrySimulation,
                                              http::kTryPolicy, http::kDiffVersions, server::kSqlFunction};
  return net::isolate::serve(functions);
}

}  // namespace agent
