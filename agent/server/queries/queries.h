// SPDX-License-Identifier: MPL-2.0
// Answers queries of the state. core/server/queries/reading.h decides when; this reads: single objects on the
// loop, lists on reader threads (readers.h), plans and simulations in child processes (dry_runs.h).
//
// Lists with the same query are read once for all callers that asked before the read begins, so a change
// that wakes thousands of blocking queries costs one read. WorkQueue spreads the answers over several turns
// of the loop. Single jobs, allocations, nodes and evaluations are answered from memory (kept_answers.h), and
// so are their lists while the database is far behind (store/state/read/from_view.h).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "agent/server/queries/dry_runs.h"
#include "agent/server/queries/kept_answers.h"
#include "agent/server/queries/readers.h"
#include "agent/server/secrets.h"
#include "agent/server/server_driver.h"
#include "core/server/queries/reading.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "store/state/read/reader.h"

namespace agent::server {

class Queries {
 public:
  using Done = net::uv::Done<core::server::QueryAnswer>;

  // `driver` and `secrets` outlive this. The state database must exist and be readable.
  static core::Result<std::unique_ptr<Queries>> open(net::uv::Loop& loop, ServerDriver& driver,
                                                     Secrets& secrets, core::Rng rng);
  ~Queries();

  // Heeds Query::cancellation. Errc::busy: too many reads are waiting for a thread.
  void ask(core::server::Query query, Done done);
  // Counts the jobs in this server's database, on a reader thread; see store/state/read/reader.h.
  void count_jobs(core::Index known, std::size_t jobs_max,
                  net::uv::Done<std::optional<store::state::JobCounts>> done);
  // Reads nothing; answers once this server has applied all writes that were acknowledged before the call.
  void confirm(Done done);

 private:
  using Ticket = core::server::Ticket;
  using Reading = core::server::Reading;
  struct Asked {
    core::server::Query query;
    Done done;
    core::Instant at;
    bool reads = true;                 // false: confirm()
    Ticket watch = 0;                  // the driver's, while one is set
    core::server::QueryAnswer answer;  // of the last read
    bool blocked = false;              // it was read, and only its watch refers to it
    bool cancelled = false;            // it ends after the read that is under way
  };
  struct ListRead;  // for all callers with the same query

  Queries(net::uv::Loop& loop, ServerDriver& driver, Secrets& secrets, core::Rng rng);
  Ticket admit(core::server::Query&& query, Done&& done, bool reads);
  void cancel(Ticket ticket, core::server::Cancellation::Mode mode);
  void stop_waiting(Ticket ticket);
  void act(Ticket ticket, Reading::Move move);
  void start(Ticket ticket, Reading::Confirm);
  void start(Ticket ticket, const Reading::Read& read);
  void start(Ticket, Reading::Wait) { arm(); }
  void start(Ticket ticket, Reading::Finish);
  void start(Ticket ticket, Reading::GiveUp over) { finish(ticket, std::move(over.error)); }
  void confirm_all();
  void watch(Ticket ticket, core::Instant until);
  void wake(Ticket ticket);
  void act_on_due();
  void arm();

  void read(Ticket ticket);
  bool is_for_view(const core::server::Query& query) const;
  void read_stored(Ticket ticket);
  void read_service(Ticket ticket);
  // `version`: see KeptAnswers.
  void read_list(Ticket ticket, const core::server::Query& query, std::optional<core::Index> version = {});
  template <class Work>
  void queue(Ticket ticket, Work work);
  Readers::Work begin_list_read(const std::shared_ptr<ListRead>& read);
  void end_list_read(const ListRead& read);
  void dry_run(Ticket ticket, const core::server::Query& query);
  void end_read(Ticket ticket, core::Result<core::server::QueryAnswer> answer);
  void note_leader(core::server::QueryAnswer& answer) const;
  void finish(Ticket ticket, core::Result<core::server::QueryAnswer> answer);
  // All reads on the loop between two writes of the database share one transaction: locking and unlocking the
  // database took longer than finding a row.
  core::Status begin_view();
  core::server::QueryAnswer settings() const;  // the scheduler's configuration

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Secrets& secrets_;
  core::Rng rng_;
  Reading reading_;
  Ticket last_ticket_ = 0;
  std::unordered_map<Ticket, Asked> open_;
  std::unique_ptr<store::Connection> own_;  // used on the loop
  std::optional<store::Transaction> view_;  // a read transaction on own_
  // Those that wait for a thread; shared with the job on it.
  std::unordered_map<std::string, std::shared_ptr<ListRead>> by_key_;
  std::unique_ptr<Readers> readers_;
  DryRuns dry_runs_;
  KeptAnswers kept_;
  std::vector<Ticket> unconfirmed_;  // they need a barrier, which is not asked for yet
  net::uv::Deferred confirm_all_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
