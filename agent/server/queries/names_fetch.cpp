// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/names_fetch.h"

#include "core/server/names/directory.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {

void fetch_names(net::uv::Loop& loop, ServerDriver& driver, const core::model::FetchNames& asked,
                 core::Instant until, const net::uv::Done<core::Bytes>& done) {
  if (const auto known = core::server::check_node(*driver.view(), asked.node, asked.secret_id); !known.ok())
    return done(known.error());
  if (const auto update = driver.names().since(asked.place)) return done(core::to_compact_json(*update));
  if (loop.now() >= until) return done(core::to_compact_json(core::model::NamesUpdate{asked.place}));
  driver.watch({core::server::Topic::names, {}}, until - loop.now(),
               [&loop, &driver, asked, until, done] { fetch_names(loop, driver, asked, until, done); });
}

}  // namespace agent::server
