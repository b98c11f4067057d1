// SPDX-License-Identifier: MPL-2.0
// Stored receivers, decided by the leader and applied by the state machine.
#include <catch2/catch.hpp>

#include "core/base/limits/alerts.h"
#include "core/features/alerts/receiver_commands.h"
#include "core/features/alerts/rules.h"
#include "core/model/log/needed_level.h"
#include "core/server/cluster/backups.h"
#include "core/server/cluster/takeover.h"
#include "tests/support/memory_state.h"
#include "tests/unit/store/state/feed.h"

namespace {

using core::server::RemoveReceiver;
using core::server::StoreReceiver;

struct StoredReceivers : test::Fed {
  template <class Command>
  core::Result<core::model::Event> event_of(Command command) {
    core::server::Setting setting{
        .view = view(), .rng = rng, .eval_ids = ids, .now = feed.time(), .region = "eu"};
    TRY(auto prepared, prepare(std::move(command), setting));
    return std::get<core::server::Write>(std::move(prepared)).event;
  }
  static StoreReceiver storing(const std::string& name, const std::string& bytes = "first",
                               bool replace = false) {
    return {{.name = name}, {"key", bytes}, replace};
  }
  std::string sealed() { return view().variable(core::health::destination_variable("ops"))->sealed.bytes; }

  core::Rng rng{1};
  core::UuidSeries ids{0};
};

}  // namespace

TEST_CASE("a receiver is replaced only on request, also by a command that was in flight", "[alerts]") {
  StoredReceivers c;
  const auto first = c.event_of(c.storing("ops")).value(),
             rival = c.event_of(c.storing("ops", "rival")).value();
  CHECK(core::model::needed_level(first).level == core::kLevel6);
  c.done(first);
  CHECK(!c.apply(rival).outcome.ok());
  CHECK(c.event_of(c.storing("ops", "second")).error().code == core::Errc::conflict);
  CHECK(c.sealed() == "first");
  c.done(c.event_of(c.storing("ops", "second", true)).value());
  CHECK(c.sealed() == "second");
}

TEST_CASE("a receiver is removed with its secrets and its messages", "[alerts]") {
  StoredReceivers c;
  c.done(c.event_of(c.storing("ops")).value());
  c.done(core::model::RecordsChanged{
      {}, {core::server::cluster_record(core::health::Ledger::kPlace.key("ops"), "{}")}, {}});
  c.done(c.event_of(RemoveReceiver{"ops"}).value());
  CHECK(core::server::alert::rules_of({}, c.view()).empty());
  CHECK(!c.view().variable(core::health::destination_variable("ops")));
  CHECK(core::health::stored_ledger(c.view(), "ops") == nullptr);
  CHECK(c.event_of(RemoveReceiver{"ops"}).error().code == core::Errc::not_found);
}

TEST_CASE("receivers are limited in number, and a block hides one of its name", "[alerts]") {
  StoredReceivers c;
  for (std::size_t i = 0; i < core::limits::kReceiversMax; ++i)
    c.done(c.event_of(c.storing(std::to_string(i))).value());
  CHECK(!c.event_of(c.storing("more")).ok());
  CHECK(c.event_of(c.storing("7", "new", true)).ok());
  const auto rules = core::server::alert::rules_of({{{.sender = {"eu", "7"}, .heartbeat = true}}}, c.view());
  CHECK(rules.size() == core::limits::kReceiversMax);
  CHECK(rules.front().heartbeat);
}

TEST_CASE("a trial restore drops the receivers, and a takeover keeps them", "[alerts]") {
  StoredReceivers c;
  c.done(c.event_of(c.storing("ops")).value());
  const auto key = core::health::Receiver::kPlace.key("ops");
  core::model::SnapshotRestored event;
  event.takeover = true;
  CHECK(!core::server::plan_takeover(test::MemoryState(), c.view(), event).records.contains(key));
  event.trial = true;
  CHECK(core::server::plan_takeover(test::MemoryState(), c.view(), event).records.at(key) == nullptr);
}
