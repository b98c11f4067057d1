// SPDX-License-Identifier: MPL-2.0
// Variables and root keys, as the state keeps them: sealed, and as their writers expect them.
#include "tests/unit/store/state/reading.h"

using core::Errc;
using core::Index;
using core::model::RootKeyAdded;
using core::model::RootKeyRemoved;
using core::model::VariableDeleted;
using core::model::VariableKey;
using core::model::VariableLocked;
using core::model::VariableSet;
using core::model::VariableUnlocked;
using test::Json;

namespace {

VariableSet set(const std::string& path, const std::string& sealed, std::optional<Index> check = {},
                const std::string& key = "k1") {
  return {.variable = {"default", path}, .items = {key, sealed}, .check_index = check};
}
VariableLocked lock(const std::string& path, const std::string& id,
                    core::Duration delay = std::chrono::seconds(15)) {
  return {.variable = {"default", path},
          .lock = {.id = id, .ttl = std::chrono::seconds(15), .delay = delay},
          .items = {"k1", "nothing"},
          .keep_items = true};
}
VariableUnlocked release(const std::string& path, const std::string& id) {
  return {.variable = {"default", path}, .lock_id = id, .modify_index = {}};
}
VariableUnlocked lapse(const std::string& path, Index index) {
  return {.variable = {"default", path}, .lock_id = {}, .modify_index = index};
}
RootKeyAdded key(const std::string& id) {
  RootKeyAdded out;
  out.key.id = id;
  out.key.sealed = "sealed-" + id;
  return out;
}

struct Variables : test::Reading {
  store::state::Answer answer(core::server::Query query) {
    return test::good(store::state::answer(reader, query));
  }
  store::state::Answer list(const std::string& prefix = "", std::uint64_t per_page = 0,
                            const std::string& token = "", bool reverse = false) {
    core::server::Query query{.request = core::server::ListVariables{},
                              .prefix = prefix,
                              .per_page = per_page,
                              .next_token = token,
                              .reverse = reverse};
    return answer(query);
  }
  store::state::Answer one(const std::string& path) {
    core::server::Query query{core::server::GetVariable{path}};
    return answer(query);
  }
  std::vector<std::string> paths(const store::state::Answer& listed) {
    auto out = Json(listed.json).column("Path");
    for (auto& path : out) path = path.substr(1, path.size() - 2);  // its quotes
    return out;
  }
};
using Paths = std::vector<std::string>;

}  // namespace

TEST_CASE("a variable is written only if it is as its writer expects", "[state][variables]") {
  Variables v;
  const auto created = v.scene.done(set("a", "one", Index{0}));
  CHECK(v.scene.refused(set("a", "two", Index{0})).code == Errc::conflict);
  CHECK(v.scene.refused(set("a", "two", Index{created.value + 1})).code == Errc::conflict);
  CHECK(v.scene.refused(set("b", "two", created)).code == Errc::conflict);
  CHECK(v.scene.view().variable({"default", "a"})->sealed.bytes == "one");
  const auto changed = v.scene.done(set("a", "two", created));
  const auto now = v.scene.view().variable({"default", "a"});
  CHECK(now->sealed.bytes == "two");
  CHECK(now->create_index == created);
  CHECK(now->modify_index == changed);
  CHECK(v.scene.refused(VariableDeleted{{"default", "a"}, created}).code == Errc::conflict);
  v.scene.done(VariableDeleted{{"default", "a"}, changed});
  CHECK(v.scene.view().variable({"default", "a"}) == nullptr);
  CHECK_FALSE(v.one("a").found);
}

TEST_CASE("variables are listed by prefix and in pages, without what they hold", "[state][variables]") {
  Variables v;
  for (const auto path : {"app/b", "app/a", "other", "app"}) v.scene.done(set(path, "c2VjcmV0"));
  CHECK(v.paths(v.list()) == Paths{"app", "app/a", "app/b", "other"});
  CHECK(v.paths(v.list("app/")) == Paths{"app/a", "app/b"});
  CHECK(v.list().json.find("c2VjcmV0") == std::string::npos);
  const auto first = v.list("", 3);
  CHECK(v.paths(first) == Paths{"app", "app/a", "app/b"});
  CHECK(v.paths(v.list("", 3, first.next_token)) == Paths{"other"});
  const auto last = v.list("", 2, "", true);
  CHECK(v.paths(last) == Paths{"other", "app/b"});
  CHECK(v.paths(v.list("", 2, last.next_token, true)) == Paths{"app/a", "app"});
}

TEST_CASE("variables and root keys are there again after a restart", "[state][variables]") {
  test::TempDir dir;
  const auto path = dir / "state.db";
  Index index;
  {
    test::Scene scene(path);
    scene.done(key("k1"));
    index = scene.done(set("a", "one"));
  }
  test::Scene scene(path);
  const auto variable = scene.view().variable({"default", "a"});
  REQUIRE(variable != nullptr);
  CHECK(variable->sealed == core::model::SealedItems{"k1", "one"});
  CHECK(variable->modify_index == index);
  CHECK(variable->modify_time.set());
  REQUIRE(scene.view().root_keys().size() == 1);
  CHECK(scene.view().root_keys().front()->sealed == "sealed-k1");
}

TEST_CASE("a root key stays while a variable needs it", "[state][variables]") {
  Variables v;
  v.scene.done(key("k1"));
  auto first = key("k0");
  first.only_first = true;
  CHECK(v.scene.refused(first).code == Errc::conflict);
  v.scene.done(set("a", "one"));
  auto full = key("k2");
  full.rekey = true;
  v.scene.done(full);
  for (const auto& one : v.scene.view().root_keys()) CHECK(one->rekeying == (one->id == "k1"));
  CHECK(v.scene.refused(RootKeyRemoved{"k1", false}).detail == "root key in use, cannot delete");
  v.scene.done(set("a", "two", {}, "k2"));
  v.scene.done(RootKeyRemoved{"k1", false});
  v.scene.done(RootKeyRemoved{"k2", true});
  CHECK(v.scene.refused(RootKeyRemoved{"k2", true}).code == Errc::not_found);
  CHECK(v.scene.view().root_keys().empty());
}

TEST_CASE("only who holds the lock of a variable changes it", "[state][variables]") {
  Variables v;
  const auto before = v.scene.done(set("a", "one"));
  v.scene.done(lock("a", "mine"));
  const auto locked = v.scene.view().variable({"default", "a"});
  CHECK(locked->sealed.bytes == "one");
  CHECK(locked->create_index == before);
  CHECK(locked->holder() == "mine");
  CHECK(v.scene.refused(lock("a", "yours")).code == Errc::conflict);
  CHECK(v.scene.refused(set("a", "two")).detail == "attempting to modify locked variable");
  CHECK(v.scene.refused(VariableDeleted{{"default", "a"}, {}}).code == Errc::conflict);
  CHECK(v.scene.refused(release("a", "yours")).code == Errc::conflict);
  auto mine = set("a", "two");
  mine.lock_id = "mine";
  v.scene.done(mine);
  CHECK(v.scene.view().variable({"default", "a"})->holder() == "mine");
  v.scene.done(lock("a", "mine"));
  v.scene.done(release("a", "mine"));
  CHECK_FALSE(v.scene.view().variable({"default", "a"})->lock);
  CHECK(v.scene.refused(release("a", "mine")).detail == "variable doesn't hold a lock");
  CHECK(v.scene.refused(mine).detail == "variable doesn't hold a lock");
  v.scene.done(lock("a", "yours"));

  // Without a variable there is one afterwards; who deletes it ends the lock.
  v.scene.done(lock("b", "mine"));
  CHECK(v.scene.view().variable({"default", "b"})->sealed.bytes == "nothing");
  v.scene.done(VariableDeleted{{"default", "b"}, {}, "mine"});
  v.scene.done(lock("b", "yours"));
}

TEST_CASE("a lapsed lock cannot be acquired until its delay is over", "[state][variables]") {
  Variables v;
  const auto locked = v.scene.done(lock("a", "mine"));
  const auto lapsed = v.scene.done(lapse("a", locked));
  CHECK(v.scene.view().variable({"default", "a"})->holder().empty());
  CHECK(v.scene.refused(lock("a", "yours")).code == Errc::conflict);
  CHECK(v.scene.refused(lock("a", "mine")).code == Errc::conflict);
  CHECK(v.scene.refused(release("a", "mine")).code == Errc::conflict);
  CHECK(v.scene.refused(VariableDeleted{{"default", "a"}, {}, ""}).code == Errc::conflict);
  const auto written = v.scene.done(set("a", "two"));  // the delay is only about the lock
  CHECK(v.scene.refused(lapse("a", lapsed)).code == Errc::conflict);
  v.scene.done(lapse("a", written));
  v.scene.done(lock("a", "yours"));

  // The leader decided, but the holder has written meanwhile.
  const auto again = v.scene.done(lock("b", "mine", {}));
  const auto renewed = v.scene.done(lock("b", "mine", {}));
  CHECK(v.scene.refused(lapse("b", again)).code == Errc::conflict);
  v.scene.done(lapse("b", renewed));
  v.scene.done(lock("b", "yours"));  // there was no delay
}

TEST_CASE("who holds a lock can be seen, but not in lists", "[state][variables]") {
  Variables v;
  v.scene.done(lock("a", "mine"));
  CHECK(v.one("a").json.find(R"("Lock":{"ID":"mine","TTL":"15s","LockDelay":"15s"})") != std::string::npos);
  CHECK(v.list().json.find(R"("Lock":{"ID":"","TTL":"15s","LockDelay":"15s"})") != std::string::npos);
  core::server::Query query{.request = core::server::ListVariables{}, .filter = "Lock.ID == \"mine\""};
  CHECK(v.paths(v.answer(query)).empty());
}

TEST_CASE("locks are there again after a restart, and variables of a release without locks have none",
          "[state][variables]") {
  test::TempDir dir;
  const auto path = dir / "state.db";
  { test::Scene(path).done(lock("a", "mine")); }
  CHECK(test::Scene(path).view().variable({"default", "a"})->lock == lock("a", "mine").lock);
  {
    auto db = store::Connection::open(path, {});
    REQUIRE(db.ok());
    REQUIRE(
        db->execute("DROP VIEW services; ALTER TABLE service DROP COLUMN meta; "
                    "DROP VIEW host_volumes; ALTER TABLE variable DROP COLUMN lock; PRAGMA user_version = 12")
            .ok());
  }
  const test::Scene scene(path);
  const auto variable = scene.view().variable({"default", "a"});
  REQUIRE(variable != nullptr);
  CHECK(variable->sealed.bytes == "nothing");
  CHECK_FALSE(variable->lock);
}
