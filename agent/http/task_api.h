// SPDX-License-Identifier: MPL-2.0
// The HTTP API for tasks, which reach it through a socket in their directory (agent/client/task_sockets.h).
// Tasks are not trusted, so each request needs a token, also without ACLs: that of an ACL or the identity of
// a task.
#pragma once

#include "agent/http/api.h"
#include "net/http/server/router.h"

namespace agent::http {

// Both outlive the handler.
net::http::Handler for_tasks(const Api& api, const net::http::Router& router);

}  // namespace agent::http
