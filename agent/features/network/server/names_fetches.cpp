// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/server/names_fetches.h"

#include "core/features/network/server/directory.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {

void NamesFetches::fetch(const core::model::FetchNames& asked, core::Instant until,
                         const net::uv::SharedDone<core::Bytes>& done) {
  driver_.work().run(core::server::Lane::watches,
                     lifetime_.guard([this, asked, until, done] { look(asked, until, done); }));
}

void NamesFetches::look(const core::model::FetchNames& asked, core::Instant until,
                        const net::uv::SharedDone<core::Bytes>& done) {
  if (const auto known = core::server::check_node(*driver_.view(), asked.node, asked.secret_id); !known.ok())
    return done(known.error());
  if (const auto update = driver_.features().get<core::server::NameDirectory>().since(asked.place))
    return done(core::to_compact_json(*update));
  if (loop_.now() >= until) return done(core::to_compact_json(core::model::NamesUpdate{asked.place}));
  driver_.watch({core::server::Topic::names, {}}, until - loop_.now(),
                lifetime_.guard([this, asked, until, done] { fetch(asked, until, done); }));
}

}  // namespace agent::server
