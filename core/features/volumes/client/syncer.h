// SPDX-License-Identifier: MPL-2.0
// The step function through which a node gets all orders about its host volumes.
//
//   a new stamp ─> Fetch ─> withdraw what the orders forbid ─> Pass ─> offer what the marks allow ─> report
//                             └─> Output::orders, for moves and backups
//
// One pass is under way at a time.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/client/orders/channel.h"
#include "core/features/volumes/client/reconcile.h"

namespace core::client::volumes {

class Syncer {
 public:
  // Fetch is answered by NodeOrders. FetchBackups follows if NodeOrders::backups may be incomplete, and is
  // answered by that list. A Pass is answered by Passed, a report by Unit.
  struct Fetch {};
  struct FetchBackups {};
  using Request = std::variant<Fetch, FetchBackups, Pass, model::OrderReport>;
  using Replied = Reply<std::variant<model::NodeOrders, std::vector<model::BackupOrder>, Passed, Unit>>;
  // NodeOrders::stamp, with each assignment.
  struct Hinted {
    std::string stamp;
  };
  struct CopyRefused {};  // a task has not started on an offered copy
  struct Imported {};     // an import or a standby has changed the disk; the servers may have to know
  using Input = std::variant<Hinted, CopyRefused, Imported, Replied, Woke>;
  using Wake = Woke;
  // To be carried out in this order.
  struct Output {
    std::optional<Offers> offers;
    Names superseded;  // see Passed
    Calls<Request> calls;
    Orders orders;                           // null: no news
    std::optional<CopiesReported> reported;  // for the Client
  };

  // `has_files`: an earlier agent has left marks or other files, so the orders are fetched even if there are
  // none.
  // Step it once before the Client hears of the servers.
  Syncer(NodeId self, Offers offers, bool has_files, Logger logger);
  Syncer(const Syncer&) = delete;
  Syncer& operator=(const Syncer&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const {
    return earlier(waits_.next_deadline(), channel_.next_deadline());
  }
  const Offers& offers() const { return offers_; }
  Index epoch() const { return orders_ ? orders_->epoch : Index{}; }
  // The directory from which the target of a move gets a pass. `copy`: "MOVE.VOLUME". Errc::busy: not now.
  Result<std::string> source_of(const std::string& copy, bool last) const;

 private:
  enum class Work { pass };

  void on(const CopyRefused& in);
  void on(const Hinted& in);
  void on(const Imported& in);
  void on(const Replied& in);
  void on(const Woke&);
  void on_fetched(const Replied& in);
  void follow(model::NodeOrders orders);
  void pass();
  void on_passed(Result<Passed> passed);
  void offer(Offers offers);

  NodeId self_;
  Logger log_;
  Instant now_;
  Output out_;
  Outbox<Request> outbox_;
  Waits<Work, Request> waits_{outbox_};
  OrderChannel<Request> channel_{outbox_, {.retry = {250ms, 10s}, .in_order = true}};
  std::optional<std::string> hint_;
  Orders orders_, passing_;
  std::optional<model::NodeOrders> without_backups_;
  Offers offers_;
  Names superseded_;
  std::map<std::string, std::string> at_rest_;
  std::map<std::string, Index> answered_;
  std::vector<std::string> logged_;
  Backoff pass_retry_{1s, 1min};
};

}  // namespace core::client::volumes
