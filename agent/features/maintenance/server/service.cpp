// SPDX-License-Identifier: MPL-2.0
// Gives clients their orders and the files of an upgrade.
#include "agent/features/maintenance/server/uploads.h"
#include "agent/server/feature_table.h"
#include "agent/server/node_requests.h"
#include "core/features/maintenance/server/commands.h"
#include "core/features/maintenance/server/orders.h"
#include "net/uv/worker.h"

namespace agent::server {
namespace {

using core::server::FetchMaintenanceOrder;
using core::server::FetchProgramPiece;

core::Result<core::Bytes> order_of_client(const core::model::StateView& view,
                                          const FetchMaintenanceOrder& asked) {
  return core::to_compact_json(
      core::maintenance::order_for(view, core::maintenance::MachineStatus::machine_id(asked.node, {})));
}

class MaintenanceService final : public FeatureService {
 public:
  explicit MaintenanceService(const ServiceParts& parts) : parts_(parts), uploads_(parts.data_dir) {}

  bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) override {
    if (method == FetchMaintenanceOrder::kMethod)
      answer_from_current_state<FetchMaintenanceOrder>(parts_.driver, body, std::move(done), order_of_client);
    else if (method != FetchProgramPiece::kMethod)
      return false;
    else if (const auto begun = send_piece(body, done); !begun.ok())
      done(begun.error());
    return true;
  }

 private:
  net::uv::Worker& worker() {
    // Bounds the memory of pieces. Clients that are refused ask again.
    constexpr std::size_t kPiecesWaitingMax = 32;
    if (!worker_)
      worker_.emplace(parts_.loop,
                      net::uv::Worker::Options{.name = "programs", .queue_max = kPiecesWaitingMax});
    return *worker_;
  }

  // Takes `done` only if it succeeds.
  core::Status send_piece(core::ByteView body, net::uv::Done<core::Bytes>& done) {
    TRY(const auto asked, core::from_json<FetchProgramPiece>(body));
    TRY(core::server::check_node(*parts_.driver.view(), asked.node, asked.secret_id));
    worker().submit_or_refuse(
        [uploads = uploads_, asked] { return uploads.piece(asked.digest, asked.offset); }, std::move(done));
    return core::ok_status();
  }

  ServiceParts parts_;
  Uploads uploads_;
  std::optional<net::uv::Worker> worker_;
};

std::unique_ptr<FeatureService> make_maintenance_service(const ServiceParts& parts) {
  return std::make_unique<MaintenanceService>(parts);
}

}  // namespace

extern const FeatureTable kMaintenanceServerTable{.make_service = make_maintenance_service};

}  // namespace agent::server
