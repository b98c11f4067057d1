// SPDX-License-Identifier: MPL-2.0
#include "agent/server/history/historian.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "agent/server/history/past_thread.h"
#include "agent/server/history/remembered.h"
#include "agent/server/queries/answer_from.h"
#include "agent/server/queries/sql_on_snapshot.h"
#include "core/base/json_members.h"
#include "core/base/limits.h"
#include "core/history/difference.h"
#include "core/history/why.h"
#include "core/model/settings/epochs.h"
#include "core/model/volume/own_volumes.h"
#include "store/history/verify.h"

namespace agent::server {
namespace {

using core::Index;
using core::Result;
using core::history::Subject;
using core::model::Epochs;
namespace cs = core::server;
using store::history::Late;
using StatePtr = std::shared_ptr<const core::model::StateView>;

// The kernel's estimate of the memory available without swapping; unlimited if it gives none.
std::uint64_t available_memory(store::Env& env) {
  constexpr std::string_view kName = "MemAvailable:";
  std::string text(1024, '\0');
  const auto file = env.open("/proc/meminfo", store::Open::read);
  const auto at =
      file.ok() && (*file)->read_at(0, text.data(), text.size()).ok() ? text.find(kName) : text.npos;
  return at == text.npos ? UINT64_MAX
                         : std::strtoull(text.c_str() + at + kName.size(), nullptr, 10) * core::limits::kKiB;
}

bool is_shown_of_the_past(const core::server::Query& query) {
  using core::model::RecordKind;
  constexpr RecordKind kShown[] = {
      RecordKind::name_space, RecordKind::node_pool,       RecordKind::scheduler_config,
      RecordKind::autopilot,  RecordKind::acl_policy,      RecordKind::acl_role,
      RecordKind::acl_token,  RecordKind::acl_auth_method, RecordKind::acl_binding_rule};
  const auto is_shown = [&](RecordKind kind) {
    return std::find(std::begin(kShown), std::end(kShown), kind) != std::end(kShown);
  };
  if (const auto* one = query.request.get_if<cs::GetRecord>()) return is_shown(one->kind);
  if (const auto* list = query.request.get_if<cs::ListRecords>()) return is_shown(list->kind);
  return !query.is<cs::GetVariable, cs::ListRootKeys, cs::ResolveToken>();
}

// Moments and answers have the indexes of the API; the past counts entries of the log.
Result<Index> entry_of(store::history::Past& past, const Moment& moment, const Epochs& epochs) {
  if (moment.time) return past.index_at(*moment.time);
  if (!moment.index) return past.last();
  if (const auto entry = epochs.entry_at(*moment.index); entry <= past.last()) return entry;
  return core::Error{core::Errc::not_found, "there is no log entry " + to_string(*moment.index) +
                                                " yet: the log ends with " +
                                                to_string(epochs.index_of(past.last()))};
}

// If `since` is older than the retained history, starts at the oldest entry.
Result<Index> first_after(store::history::Past& past, const std::optional<Moment>& since,
                          const Epochs& epochs) {
  if (since && since->index) return std::min(epochs.entry_at(*since->index), past.last()).next();
  const auto index = since ? entry_of(past, *since, epochs) : Index{};
  if (!index.ok() && index.error().code != core::Errc::not_found) return index;
  return index.ok() ? std::min(*index, past.last()).next() : Index{};
}

// A job of that name comes first.
Subject with_node_named(Subject subject, const core::model::StateView& now,
                        const core::history::Sight& sight) {
  if (subject.id.empty()) return subject;
  const bool sees_job = !sight.jobs_in || sight.jobs_in(subject.ns);
  if (sees_job && now.job({subject.ns, core::JobId{subject.id}})) return subject;
  core::model::NodePtr newest;
  now.each_node([&](const core::model::NodePtr& node) {
    if (node->name == subject.id && (!newest || node->create_index > newest->create_index)) newest = node;
  });
  if (newest && sight.nodes) return {subject.ns, newest->id.text};
  const auto volumes = core::model::volumes_named(now, subject.ns, subject.id);
  if (volumes.size() == 1 && !now.variable({subject.ns, subject.id}) &&
      (!sight.volumes_in || sight.volumes_in(subject.ns)))
    subject.id = volumes.front().id;
  return subject;
}

// An empty list is "[]", not null.
std::string history_entries_json(const core::history::HistoryEntries& history_entries) {
  return history_entries.empty() ? "[]" : core::to_compact_json(history_entries);
}

Result<std::string> changes_json(store::history::Past& past, core::history::Page page, const Epochs& epochs,
                                 const core::model::StateView& now, const Late& late) {
  if (std::ranges::any_of(page.history_entries, [](const auto& one) { return !one.by.accessor.empty(); })) {
    TRY(const auto walk, past.history_entries_from({}, late));
    TRY(core::history::name_askers(page.history_entries, walk, past.last(), now));
  }
  for (auto& one : page.history_entries) one.index = epochs.index_of(one.index);
  core::json::Writer w(true);
  core::JsonMembers(w)
      .raw("Changes", history_entries_json(page.history_entries))
      .add("Older", epochs.index_of(page.older))
      .add("Begins", epochs.index_of(past.archive().begin()));
  return w.take();
}

Result<std::string> replay_json(store::history::Past& past, Index entry, const Late& late,
                                const std::optional<core::Digest>& stored, const Epochs& epochs) {
  TRY(const auto replayed, store::history::replay_to(past, entry, late));
  core::json::Writer w;
  core::JsonMembers(w)
      .add("Index", epochs.index_of(entry))
      .add("LogDigest", to_hex(replayed.log))
      .add("StateDigest", to_hex(replayed.state))
      .add("StoredDigest", stored && replayed.comparable ? to_hex(*stored) : std::string());
  return w.take();
}

class Historian final : public History {
 public:
  Historian(net::uv::Loop& loop, store::Env& env, ServerDriver& driver, Queries& queries,
            const HistoryOptions& options, core::Logger logger)
      : loop_(loop),
        driver_(driver),
        queries_(queries),
        thread_(loop, env,
                {.directory = options.directory,
                 .retention = {options.retention, options.retention_bytes},
                 .last = driver.status().applied,
                 .free_memory = [&env] { return available_memory(env); }},
                driver.view(), std::move(logger)) {
    driver_.on_applied([this](const core::server::Applied& applied) { thread_.applied(applied); });
  }
  ~Historian() override { driver_.on_applied({}); }

  void locate(View view, Done done) override {
    ask<std::string>(view, std::move(done),
                     [epochs = epochs()](store::history::Past& past, Index at, const Late&) {
                       core::json::Writer w;
                       core::JsonMembers(w)
                           .add("Index", epochs.index_of(at))
                           .add("Begins", epochs.index_of(past.archive().begin()))
                           .add("Ends", epochs.index_of(past.last()));
                       return w.take();
                     });
  }

  void query(View view, core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) override {
    using core::server::QueryAnswer;
    if (!is_shown_of_the_past(query))
      return done(core::invalid("secrets cannot be read from an earlier state"));
    ask<QueryAnswer>(view, std::move(done),
                     [query = std::move(query)](store::history::Past& past, Index at,
                                                const Late& late) -> Result<QueryAnswer> {
                       TRY(auto* const replica, past.state_at(at, late));
                       if (auto known = answer_from_memory(*replica->machine().view(), query))
                         return std::move(*known);
                       TRY(auto* const db, replica->database());
                       return answer_from(*replica->machine().view(), *db, query);
                     });
  }

  // The history's thread only starts the statement, so that a slow one holds up no other question.
  void sql(View view, std::string sql, core::Duration allowed, Done done) override {
    using net::isolate::Started;
    ask<Started>(
        view,
        [this, done = std::move(done)](Result<Started> started) mutable {
          started.ok() ? await_sql(*started, std::move(done)) : done(started.error());
        },
        [sql = std::move(sql), allowed, alive = std::weak_ptr(alive_)](store::history::Past& past, Index at,
                                                                       const Late& late) -> Result<Started> {
          TRY(auto* const replica, past.state_at(at, late));
          TRY(replica->database());
          return start_sql(replica->path(), sql, allowed, [alive] { return alive.expired(); });
        });
  }

  void changes(View view, Subject subject, std::optional<Moment> since, std::size_t count,
               Done done) override {
    ask<std::string>(view, std::move(done),
                     [=, now = driver_.view(), epochs = epochs()](store::history::Past& past, Index at,
                                                                  const Late& late) -> Result<std::string> {
                       TRY(const auto first, first_after(past, since, epochs));
                       TRY(const auto walk, past.history_entries_from(first, late));
                       TRY(const auto page,
                           core::history::history_entries_of(
                               walk, {with_node_named(subject, *now, view.sight), view.sight, at, count}));
                       return changes_json(past, page, epochs, *now, late);
                     });
  }

  void why(View view, Subject subject, Done done) override {
    ask<std::string>(view, std::move(done),
                     [=, now = driver_.view(), epochs = epochs()](store::history::Past& past, Index at,
                                                                  const Late& late) -> Result<std::string> {
                       TRY(const auto walk, past.history_entries_from({}, late));
                       TRY(auto chain, core::history::why(walk, {with_node_named(subject, *now, view.sight),
                                                                 view.sight, at}));
                       return changes_json(past, {std::move(chain), {}}, epochs, *now, late);
                     });
  }

  // The first state is kept over the slices in which the second is made.
  void difference(View view, Moment from, Done done) override {
    ask<std::string>(
        view, std::move(done),
        [=, first = StatePtr(), since = Index(), epochs = epochs()](
            store::history::Past& past, Index at, const Late& late) mutable -> Result<std::string> {
          if (!first) {
            TRY(since, entry_of(past, from, epochs));
            TRY(auto* const replica, past.state_at(since, late));
            first = replica->machine().view();
          }
          TRY(auto* const second, past.state_at(at, late));
          const auto changes = core::history::difference(*first, *second->machine().view(), view.sight,
                                                         core::history::Detail::full);
          core::json::Writer w(true);
          core::JsonMembers(w)
              .add("From", epochs.index_of(since))
              .add("To", epochs.index_of(at))
              .raw("Changes", history_entries_json(changes))
              .add("Truncated", changes.size() > core::limits::kDifferencesMax);
          return w.take();
        });
  }

  // Indexes of the API are ahead of the log's by what the last restore added.
  void events(Index from, net::uv::Done<Events> done) override {
    const auto ahead = driver_.view()->index().value - driver_.status().applied.value;
    ask<Events>({.at = {}, .stale = true}, std::move(done),
                [from, ahead](store::history::Past& past, Index last, const Late& late) -> Result<Events> {
                  const core::Error gone{core::Errc::not_found,
                                         "the requested write is not in the retained Raft log"};
                  if (from.value <= ahead || from.value - ahead > last.value) return gone;
                  TRY(const auto applied, past.applied_after(Index{from.value - ahead - 1}, late));
                  if (applied.replaced || applied.entries.front().index != from) return gone;
                  Events out{std::make_shared<core::server::EventRing>(applied.entries.size()),
                             applied.view->index().next()};
                  out.writes->add(applied);
                  for (auto write = out.writes->first(); write < out.writes->end(); ++write)
                    out.writes->at(write).events();
                  return out;
                });
  }

  void replay(View view, Done done) override {
    ask<std::string>(view, std::move(done),
                     [epochs = epochs()](store::history::Past& past, Index at, const Late& late) {
                       return replay_json(past, at, late, std::nullopt, epochs);
                     });
  }

  // The database may have entries that the thread learns of only with the next slice.
  void verify(Index after, Done done) override {
    auto work = [after = epochs().entry_at(after), epochs = epochs(), database = driver_.state_path(),
                 stored = std::optional<store::history::Stored>()](
                    store::history::Past& past, Index, const Late& late) mutable -> Result<std::string> {
      if (!stored) {
        TRY(stored,
            store::history::stored_after(past.archive(), std::max(after, past.archive().begin()), database));
      }
      if (stored->index > past.last())
        return core::Error{core::Errc::timeout,
                           "the history has not caught up with the Raft log yet; try again later"};
      return replay_json(past, stored->index, late, stored->digest, epochs);
    };
    driver_.when_stored(
        lifetime_.guard([this, work, done = std::move(done)](const core::Status& written) mutable {
          written.ok() ? ask<std::string>({.at = {}, .stale = true}, std::move(done), work)
                       : done(written.error());
        }));
  }

 private:
  Epochs epochs() const { return Epochs::of(*driver_.view()); }

  // `work` gets the same index in every slice, although the log grows meanwhile.
  template <class T>
  void ask(const View& view, net::uv::Done<T> done,
           std::function<Result<T>(store::history::Past&, Index, const Late&)> work) {
    const auto answer = std::make_shared<T>();  // written on the thread, and read when that is done
    when_current(
        view.stale,
        [answer, moment = view.at, epochs = epochs(), at = std::optional<Index>(), work = std::move(work)](
            store::history::Past& past, const Late& late) mutable -> core::Status {
          if (!at) {
            TRY(at, entry_of(past, moment, epochs));
          }
          TRY(*answer, work(past, *at, late));
          return core::ok_status();
        },
        [answer, done = std::move(done)](const core::Status& status) mutable {
          status.ok() ? done(std::move(*answer)) : done(status.error());
        });
  }

  void when_current(bool stale, PastThread::Question question, net::uv::Done<core::Unit> done) {
    if (stale) return thread_.ask(std::move(question), std::move(done));
    queries_.confirm(lifetime_.guard([this, question = std::move(question), done = std::move(done)](
                                         const Result<core::server::QueryAnswer>& current) mutable {
      current.ok() ? thread_.ask(question, std::move(done)) : done(current.error());
    }));
  }

  void await_sql(net::isolate::Started result, Done done) {
    if (!statements_)
      statements_.emplace(loop_, net::uv::Worker::Options{.name = "sql",
                                                          .queue_max = core::limits::kPastStatementsMax,
                                                          .threads = core::limits::kPastStatementsMax});
    if (!statements_->room().ok())
      return done(core::Error{core::Errc::busy,
                              "too many SQL statements about the past are running: the limit is " +
                                  std::to_string(core::limits::kPastStatementsMax) + "; try again later"});
    statements_->submit_or_refuse(std::move(result), std::move(done));
  }

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Queries& queries_;
  PastThread thread_;
  std::optional<net::uv::Worker> statements_;                     // waits for their results
  std::shared_ptr<const char> alive_ = std::make_shared<char>();  // statements under way end with it
  net::uv::Lifetime lifetime_;
};

}  // namespace

core::Status retain(store::Env& env, const HistoryOptions& options, Recovered& recovered) {
  if (options.retention == core::Duration::zero()) return core::ok_status();
  const auto directory = store::history::history_directory(options.directory);
  TRY(env.make_directories(directory));
  recovered.log->retire_to(directory);
  recovered.snapshots->retire_to(directory);
  return core::ok_status();
}

std::unique_ptr<History> make_historian(net::uv::Loop& loop, store::Env& env, ServerDriver& driver,
                                        Queries& queries, const HistoryOptions& options,
                                        core::Logger logger) {
  return std::make_unique<Historian>(loop, env, driver, queries, options, std::move(logger));
}

}  // namespace agent::server
