// SPDX-License-Identifier: MPL-2.0
// Ends an answer with its token. The guard stands between a handler and the client, so it covers every stream
// and blocking query, also those that another agent answers, and no handler has to think of it.
//
// - A stream ends when the token expires, is deleted or loses the right. One that would have had an end of
// its
//   own, such as a file, is cut off, so that the client does not take it for complete.
// - A blocking query is begun anew, without waiting, if that happens, or if the token's rights have changed
// in
//   any way by the time it is answered: its filters were made for the former rights.
// - The same holds for a request without a token on a server that learns meanwhile that ACLs are enforced.
//
// A server looks at the token before each piece of a stream; for tasks' identities, whose signatures are
// costly, for proofs, and on clients, it is looked at in intervals (token_watch.h).
#pragma once

#include <functional>

#include "agent/http/token_watch.h"

namespace agent::http {

// Calls `handler` with a call that is answered through the guard. `again` gets the call that is begun anew;
// it has to check the token. REQUIRES: the request only reads.
void guard_answer(const Call& call, Entitled entitled, Handler handler,
                  std::function<void(const Call&)> again);

}  // namespace agent::http
