// SPDX-License-Identifier: MPL-2.0
// Answers a node's FetchOrders and FetchBackupOrders, and makes the cluster's secret for backups when it is
// first needed.
#include "agent/server/feature_table.h"
#include "agent/server/node_requests.h"
#include "agent/server/secrets.h"
#include "core/features/volumes/backups/orders.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {
namespace {

// Not from a server that lags behind: it would not know a volume that the node has just made. If a secret is
// not at hand, the node asks for the backups on their own, which waits for it.
void answer_orders(Secrets& secrets, ServerDriver& driver, const core::server::FetchOrders& asked,
                   core::WallTime now, net::uv::Done<core::Bytes> done) {
  driver.barrier([&secrets, &driver, asked, now,
                  done = std::move(done)](const core::Result<core::server::Answer>& current) mutable {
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
  auto answer = [&secrets, &driver, asked = std::move(asked),
                 done = std::move(done)](const core::Status& ready) mutable {
    if (!ready.ok()) return done(ready.error());
    const auto view = driver.view();
    const auto orders = core::server::backup_orders(
        *view, asked.node, [&](const core::model::Variable& variable) { return secrets.open(variable); });
    if (orders.ok()) return done(orders->empty() ? "[]" : core::to_compact_json(*orders));
    secrets.store(core::server::kBackupSeed, net::secure::random_bytes(net::secure::kKeyBytes), core::Index{},
                  [done = std::move(done), why = orders.error()](const core::Status&) mutable { done(why); });
  };
  secrets.when_ready(std::move(answer));
}

std::string volume_orders_stamp(const core::model::StateView& view, const core::NodeId& node) {
  return core::server::orders_for(view, node).stamp;
}

class OrdersService final : public FeatureService {
 public:
  explicit OrdersService(const ServiceParts& parts) : parts_(parts) {}

  bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) override {
    if (method == core::server::FetchOrders::kMethod) {
      const auto asked = decode_body<core::server::FetchOrders>(body);
      asked.ok() ? answer_orders(parts_.secrets, parts_.driver, *asked, parts_.loop.wall(), std::move(done))
                 : done(asked.error());
      return true;
    }
    if (method != core::server::FetchBackupOrders::kMethod) return false;
    auto asked = decode_body<core::server::FetchBackupOrders>(body);
    asked.ok() ? answer_backup_orders(parts_.secrets, parts_.driver, std::move(*asked), std::move(done))
               : done(asked.error());
    return true;
  }

 private:
  ServiceParts parts_;
};

std::unique_ptr<FeatureService> make_volumes_service(const ServiceParts& parts) {
  return std::make_unique<OrdersService>(parts);
}

}  // namespace

extern const FeatureTable kVolumesServerTable{.make_service = make_volumes_service,
                                              .orders_stamp = volume_orders_stamp};

}  // namespace agent::server
