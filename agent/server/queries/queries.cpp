// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/queries.h"

#include <utility>

#include "agent/server/queries/answer_from.h"
#include "core/base/fields.h"
#include "core/base/json_text.h"
#include "core/base/limits.h"
#include "core/server/queries/view_answers.h"
#include "store/state/read/from_view.h"

namespace agent::server {
namespace {

namespace cs = core::server;
using core::server::Query;
using core::server::QueryAnswer;
using core::server::ReadFrom;

core::Result<QueryAnswer> converted(core::Result<store::state::Answer> read) {
  TRY(auto answer, std::move(read));
  QueryAnswer out;
  if (answer.found)
    out.json = std::make_shared<const std::string>(core::json::with_controls_escaped(std::move(answer.json)));
  out.index = answer.index;
  out.next_token = std::move(answer.next_token);
  return out;
}

core::Result<QueryAnswer> from_rows(store::Connection& db, const Query& query) {
  return converted(store::state::answer(db, query));
}

core::Result<QueryAnswer> from_view(const core::model::StateView& view, const Query& query) {
  return converted(store::state::answer_from_view(view, query));
}

// So many instances of a service are encoded in less time than a round trip to a thread takes.
constexpr std::size_t kInstancesOnLoopMax = 64;

}  // namespace

core::Result<QueryAnswer> answer_from(const core::model::StateView& view, store::Connection& db,
                                      const Query& query) {
  // In memory, a filter needs no decoding, and the state stays the same from page to page.
  if (query.is<cs::ListAllocs>() && store::state::view_can_answer(query)) return from_view(view, query);
  const auto source = query.info().source;
  const bool in_memory = source == ReadFrom::view || source == ReadFrom::child;
  return in_memory ? cs::view_answer(view, query) : from_rows(db, query);
}

struct Queries::ListRead {
  Query query;
  std::string key;
  std::vector<Ticket> askers;
  bool in_memory = false;                                // one of them has not waited for the database
  std::optional<core::Index> version;                    // set if the answer is to be kept
  std::optional<core::Result<QueryAnswer>> answer = {};  // set by the thread
};

// The driver calls on_leader during a step: queries go on when the timer fires.
Queries::Queries(net::uv::Loop& loop, ServerDriver& driver, Secrets& secrets, core::Rng rng)
    : loop_(loop),
      driver_(driver),
      secrets_(secrets),
      rng_(rng),
      reading_(rng_.fork()),
      dry_runs_(loop),
      kept_(loop),
      confirm_all_(loop, [this] { confirm_all(); }),
      timer_(loop, [this] { act_on_due(); }) {
  driver_.on_leader([this] {
    reading_.leader_changed(driver_.leadership(), loop_.now());
    arm();
  });
  driver_.on_write([this] { view_.reset(); });
}
Queries::~Queries() {
  driver_.on_leader({});
  driver_.on_write({});
}

core::Result<std::unique_ptr<Queries>> Queries::open(net::uv::Loop& loop, ServerDriver& driver,
                                                     Secrets& secrets, core::Rng rng) {
  std::unique_ptr<Queries> queries(new Queries(loop, driver, secrets, rng));
  TRY(auto own, store::state::open_reader(driver.state_path()));
  queries->own_ = std::make_unique<store::Connection>(std::move(own));
  TRY(queries->readers_, Readers::open(loop, driver.state_path()));
  return queries;
}

// A query that does not block is not the last behind thousands that did.
template <class Work>
void Queries::queue(Ticket ticket, Work work) {
  const auto lane = open_.at(ticket).query.min_index == 0 ? cs::Lane::answers : cs::Lane::watches;
  driver_.work().run(lane, lifetime_.guard(std::move(work)));
}

Queries::Ticket Queries::admit(Query&& query, Done&& done, bool reads) {
  open_.try_emplace(++last_ticket_, Asked{.query = std::move(query),
                                          .done = std::move(done),
                                          .at = loop_.now(),
                                          .reads = reads,
                                          .answer = {}});
  return last_ticket_;
}

void Queries::ask(Query query, Done done) {
  if (driver_.loading())
    return driver_.when_loaded(
        lifetime_.guard([this, query, done = std::move(done)](const core::Status& loaded) mutable {
          loaded.ok() ? ask(query, std::move(done)) : done(loaded.error());
        }));
  driver_.meters().rpc_queries.add();
  if (Reading::at_once(query, driver_.leadership())) {
    const auto began = loop_.now();
    if (auto found = kept_.object(*driver_.view(), query)) {
      note_leader(*found);
      driver_.meters().of(query.request).add(loop_.now() - began);
      return done(std::move(*found));
    }
  }
  const auto ticket = admit(std::move(query), std::move(done), true);
  const auto& asked = open_.at(ticket).query;
  if (asked.cancellation)
    asked.cancellation->on_cancel(lifetime_.guard([this, ticket](auto mode) { cancel(ticket, mode); }));
  act(ticket, reading_.ask(ticket, asked, driver_.leadership(), loop_.now()));
}

void Queries::cancel(Ticket ticket, core::server::Cancellation::Mode mode) {
  auto& asked = open_.at(ticket);
  asked.cancelled = true;
  if (mode == core::server::Cancellation::Mode::drop) asked.done = nullptr;
  if (asked.blocked) stop_waiting(ticket);
}

void Queries::stop_waiting(Ticket ticket) {
  reading_.failed(ticket);
  start(ticket, Reading::Finish{});
}

void Queries::confirm(Done done) {
  const auto ticket = admit({}, std::move(done), false);
  act(ticket, reading_.confirm(ticket, driver_.leadership(), loop_.now()));
}

void Queries::act(Ticket ticket, Reading::Move move) {
  std::visit([this, ticket](auto& next) { start(ticket, std::move(next)); }, move);
}

void Queries::act_on_due() {
  while (auto due = reading_.take_due(driver_.leadership(), loop_.now()))
    act(due->ticket, std::move(due->move));
  arm();
}

void Queries::arm() {
  if (const auto next = reading_.next_wake()) timer_.arm(*next);
}

void Queries::start(Ticket ticket, Reading::Confirm) {
  unconfirmed_.push_back(ticket);
  confirm_all_.schedule();
}

// The queries of one turn share a barrier, which is asked for after all of them.
void Queries::confirm_all() {
  driver_.barrier(lifetime_.guard([this, tickets = std::exchange(unconfirmed_, {})](
                                      const core::Result<core::server::Answer>& current) {
    const auto status = current.ok() ? core::ok_status() : current.error();
    for (const auto ticket : tickets)
      queue(ticket, [this, ticket, status] { act(ticket, reading_.confirmed(ticket, status, loop_.now())); });
  }));
}

void Queries::start(Ticket ticket, const Reading::Read& read) {
  if (read.watch_until) watch(ticket, *read.watch_until);
  this->read(ticket);
}

void Queries::watch(Ticket ticket, core::Instant until) {
  auto& asked = open_.at(ticket);
  if (asked.watch != 0) driver_.unwatch(asked.watch);
  asked.watch = driver_.watch(core::server::watch_key(asked.query), until - loop_.now(),
                              lifetime_.guard([this, ticket] { wake(ticket); }));
}

// Many queries may wake at once.
void Queries::wake(Ticket ticket) {
  open_.at(ticket).watch = 0;
  open_.at(ticket).blocked = false;
  auto next = reading_.woken(ticket, loop_.now());
  if (std::holds_alternative<Reading::Wait>(next)) return;
  queue(ticket, [this, ticket, next = std::move(next)] { act(ticket, next); });
}

// A watch wakes as soon as a change is in memory, but the database may not have it yet. What only the
// database can answer waits for that. If the disk is full it stays behind; then only stale queries are
// answered.
void Queries::read(Ticket ticket) {
  const auto& query = open_.at(ticket).query;
  if (auto found = kept_.object(*driver_.view(), query)) return end_read(ticket, std::move(*found));
  if (query.is<cs::GetService>()) return queue(ticket, [this, ticket] { read_service(ticket); });
  if (const auto* record = query.request.get_if<cs::GetRecord>();
      record != nullptr && record->kind == core::model::RecordKind::scheduler_config)
    return end_read(ticket, settings());
  const auto source = query.info().source;
  if (source == ReadFrom::child) return dry_run(ticket, query);
  if (source == ReadFrom::view || query.state || is_for_view(query)) return read_list(ticket, query);
  if (source == ReadFrom::keyring)
    return secrets_.keys(query, lifetime_.guard([this, ticket](core::Result<QueryAnswer> keys) {
      end_read(ticket, std::move(keys));
    }));
  driver_.when_stored(lifetime_.guard([this, ticket](const core::Status& stored) {
    const auto& asked = open_.at(ticket).query;
    if (!stored.ok() && is_for_view(asked)) return read_list(ticket, asked);
    if (!stored.ok() && !asked.stale) return end_read(ticket, stored.error());
    queue(ticket, [this, ticket, behind = !stored.ok()] {
      if (const auto again = behind ? reading_.behind(ticket, loop_.now()) : std::nullopt)
        watch(ticket, *again);
      read_stored(ticket);
    });
  }));
}

// A database that is up to date has most of the JSON ready.
bool Queries::is_for_view(const Query& query) const {
  return driver_.database_far_behind() && store::state::view_can_answer(query);
}

void Queries::read_stored(Ticket ticket) {
  const auto& query = open_.at(ticket).query;
  if (const auto begun = begin_view(); !begun.ok()) return end_read(ticket, begun.error());
  const auto version = KeptAnswers::version_of(*own_, query);
  if (const auto* kept = version ? kept_.find(query, *version) : nullptr) return end_read(ticket, *kept);
  if (query.info().source != ReadFrom::row) return read_list(ticket, query, version);
  end_read(ticket, from_rows(*own_, query));
}

// Only the first watchers of a large service count its instances: the others find a read
// that waits for a thread.
void Queries::read_service(Ticket ticket) {
  const auto& query = open_.at(ticket).query;
  const auto& view = *driver_.view();
  const bool waits = !by_key_.empty() && by_key_.contains(cache_key(query));
  const bool cheap = !waits && query.filter.empty() &&
                     view.services_named(query.ns, query.id()).size() <= kInstancesOnLoopMax;
  if (!cheap) return read_list(ticket, query);
  end_read(ticket, core::server::view_answer(view, query));
}

void Queries::read_list(Ticket ticket, const Query& query, std::optional<core::Index> version) {
  auto key = cache_key(query) + (query.state ? to_string(query.state->index()) : "");
  if (const auto same = by_key_.find(key); same != by_key_.end()) {
    same->second->in_memory |= is_for_view(query);
    return same->second->askers.push_back(ticket);
  }
  const bool costly = !query.filter.empty() || query.is<cs::FuzzySearch>();
  const auto lane = costly ? Readers::costly : Readers::plain;
  const auto queued_max = costly ? core::limits::kCostlyReadsQueuedMax : core::limits::kReadsQueuedMax;
  // Blocking queries that have woken are not refused: they hold their memory already, and one change may wake
  // more than the limit.
  const bool woken = open_.at(ticket).answer.index != core::Index{};
  if (!woken && readers_->waiting(lane) >= queued_max)
    return end_read(ticket,
                    core::Error{core::Errc::busy, "too many queries are waiting: the limit is " +
                                                      std::to_string(queued_max) + "; try again later"});
  const auto read = std::make_shared<ListRead>(ListRead{query, key, {ticket}, is_for_view(query), version});
  by_key_.emplace(std::move(key), read);
  readers_->submit(lane, {.begin = [this, read] { return begin_list_read(read); },
                          .done = [this, read] { end_list_read(*read); }});
}

Readers::Work Queries::begin_list_read(const std::shared_ptr<ListRead>& read) {
  by_key_.erase(read->key);
  return [read, view = read->query.state ? read->query.state : driver_.view()](store::Connection& db) {
    auto& answer = read->answer.emplace(read->in_memory ? from_view(*view, read->query)
                                                        : answer_from(*view, db, read->query));
    if (answer.ok() && read->query.is<cs::ListAllocs>() && !answer->next_token.empty()) answer->state = view;
  };
}

void Queries::end_list_read(const ListRead& read) {
  const auto& answer = *read.answer;
  if (answer.ok() && read.version) kept_.keep(read.query, *read.version, *answer);
  for (const auto ticket : read.askers) queue(ticket, [this, ticket, answer] { end_read(ticket, answer); });
}

void Queries::dry_run(Ticket ticket, const Query& query) {
  auto done = [this, ticket](core::Result<QueryAnswer> answer) { end_read(ticket, std::move(answer)); };
  if (!query.is<cs::PlanJob>()) return dry_runs_.simulate(driver_.view(), query, std::move(done));
  dry_runs_.plan(driver_.view(), query, driver_.scheduler_config(), rng_.fork(), std::move(done));
}

void Queries::count_jobs(core::Index known, std::size_t jobs_max,
                         net::uv::Done<std::optional<store::state::JobCounts>> done) {
  // Shared with the job on the thread.
  const auto read = std::make_shared<core::Result<std::optional<store::state::JobCounts>>>(core::Error{});
  const Readers::Work count = [=](store::Connection& db) {
    *read = store::state::count_jobs(db, known, jobs_max);
  };
  readers_->submit(Readers::plain, {.begin = [count] { return count; },
                                    .done =
                                        [this, read, done = std::move(done)]() mutable {
                                          if (!read->ok() && read->error().code == core::Errc::corrupt)
                                            driver_.state_damaged(read->error());
                                          done(std::move(*read));
                                        }});
}

core::Status Queries::begin_view() {
  if (view_) return core::ok_status();
  TRY(auto begun, store::Transaction::begin(*own_, store::Transaction::Kind::read));
  view_.emplace(std::move(begun));
  return core::ok_status();
}

// Not from the database: a cluster of an earlier release has stored none, and goes by the leader's
// configuration.
QueryAnswer Queries::settings() const {
  const auto stored = driver_.view()->record(core::model::kSchedulerRecord);
  const auto record = stored ? *stored : core::model::to_record(driver_.scheduler_config());
  core::json::Writer w;
  w.begin_object();
  core::encode_members(w, driver_.scheduler_config());
  w.key("CreateIndex");
  core::encode(w, record.create_index);
  w.key("ModifyIndex");
  core::encode(w, record.modify_index);
  w.end_object();
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(w.take());
  out.index = record.modify_index;
  return out;
}

void Queries::end_read(Ticket ticket, core::Result<QueryAnswer> answer) {
  if (!answer.ok()) {
    if (answer.error().code == core::Errc::corrupt) driver_.state_damaged(answer.error());
    reading_.failed(ticket);
    return finish(ticket, answer.error());
  }
  const auto index = answer->index;
  auto& asked = open_.at(ticket);
  asked.answer = std::move(*answer);
  if (asked.cancelled) return stop_waiting(ticket);
  auto next = reading_.read(ticket, index, loop_.now());
  asked.blocked = std::holds_alternative<Reading::Wait>(next);
  act(ticket, std::move(next));
}

void Queries::note_leader(QueryAnswer& answer) const {
  answer.known_leader = driver_.leads();
  if (answer.known_leader) return;
  const auto status = driver_.status();
  answer.known_leader = status.leader.has_value();
  if (status.heard_from_leader_at) answer.last_contact = loop_.now() - *status.heard_from_leader_at;
}

void Queries::start(Ticket ticket, Reading::Finish) {
  auto answer = std::move(open_.at(ticket).answer);
  note_leader(answer);
  finish(ticket, std::move(answer));
}

void Queries::finish(Ticket ticket, core::Result<QueryAnswer> answer) {
  const auto node = open_.extract(ticket);
  auto& asked = node.mapped();
  if (asked.watch != 0) driver_.unwatch(asked.watch);
  if (asked.reads) driver_.meters().of(asked.query.request).add(loop_.now() - asked.at);
  if (asked.query.cancellation) asked.query.cancellation->on_cancel({});
  if (!asked.done) return;
  // Decrypted only now, so that a blocking query decrypts nothing before it returns.
  if (answer.ok() && answer->json && asked.query.is<cs::GetVariable>())
    return secrets_.open_variable(std::move(*answer), std::move(asked.done));
  asked.done(std::move(answer));
}

}  // namespace agent::server
