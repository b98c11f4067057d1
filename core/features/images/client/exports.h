// SPDX-License-Identifier: MPL-2.0
// The part of Depot that carries out the servers' orders to export an image, one at a time.
//
//   queued ─> exporting ─> adopting ─> reporting
//                 └───────────────────────^
//
// An export lasts while the servers list its order. They end the order and list the copy in one event, so the
// blobs are protected throughout.
#pragma once

#include <list>

#include "core/client/orders/channel.h"
#include "core/features/images/client/depot_io.h"

namespace core::client::depot {

class Exports {
 public:
  Exports(Outbox<Request>& outbox, OrderChannel<Request>& channel) : outbox_(outbox), channel_(channel) {}

  void on_listed(const std::vector<model::ImageExport>& orders);
  // Returns false if the call is not one of an export.
  bool take(const Replied& in);
  // The blobs that a sweep must leave.
  void add_blobs(std::set<BlobKey>& kept) const;
  bool empty() const { return all_.empty(); }

 private:
  enum class Stage { queued, exporting, adopting, reporting };
  struct One {
    model::ImageExport order;
    model::ImageExportResult result;
    Stage stage = Stage::queued;
    CallId call = 0;
  };
  void begin_next();
  void report(One& one);

  Outbox<Request>& outbox_;
  OrderChannel<Request>& channel_;
  std::list<One> all_;
};

}  // namespace core::client::depot
