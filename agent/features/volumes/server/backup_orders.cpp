// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/server/backup_orders.h"

#include "core/features/volumes/backups/orders.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {

// Not from a server that lags behind: it would not know a volume that the node has just made. If a secret is
// not at hand, the node asks for the backups on their own, which waits for it.
void answer_orders(Secrets& secrets, ServerDriver& driver, const core::server::FetchOrders& asked,
                   core::WallTime now, net::uv::Done<core::Bytes> done) {
  driver.barrier([&secrets, &driver, asked, now,
                  done = std::move(done)](const core::Result<core::server::Answer>& current) {
    if (!current.ok()) return done(current.error());
    const auto view = driver.view();
    if (const auto known = core::server::check_node(*view, asked.node, asked.secret_id); !known.ok())
      return done(known.error());
    auto orders = core::server::orders_for(*view, asked.node);
    orders.cluster = driver.cluster_id();
    orders.time = {now};
    core::server::add_backup_orders(
        *view, asked.node, [&](const core::model::Variable& variable) { return secrets.open(variable); },
        orders);
    done(core::to_compact_json(orders));
  });
}

// If several servers make the secret at once, the first is stored. The node asks again.
void answer_backup_orders(Secrets& secrets, ServerDriver& driver, core::server::FetchBackupOrders asked,
                          net::uv::Done<core::Bytes> done) {
  if (const auto known = core::server::check_node(*driver.view(), asked.node, asked.secret_id); !known.ok())
    return done(known.error());
  const auto answer = [&secrets, &driver, asked = std::move(asked),
                       done = std::move(done)](const core::Status& ready) {
    if (!ready.ok()) return done(ready.error());
    const auto view = driver.view();
    const auto orders = core::server::backup_orders(
        *view, asked.node, [&](const core::model::Variable& variable) { return secrets.open(variable); });
    if (orders.ok()) return done(orders->empty() ? "[]" : core::to_compact_json(*orders));
    secrets.store(core::server::kBackupSeed, net::secure::random_bytes(net::secure::kKeyBytes), core::Index{},
                  [done, why = orders.error()](const core::Status&) { done(why); });
  };
  secrets.when_ready(answer);
}

}  // namespace agent::server
