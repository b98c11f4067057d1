// SPDX-License-Identifier: MPL-2.0
// Times and texts of ImageManager. The client simulator checks its invariants.
#include "core/client/images/image_manager.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::client::images;

namespace {

struct Keeping {
  explicit Keeping(bool own_store = false, const AccessList& access = {})
      : manager({own_store, true, 10s, 1min}, access), stored(access) {}

  const Output& tell(const Input& input) {
    out = manager.step(input, {now, WallTime{now.time_since_epoch().count()}});
    if (!out.calls.started.empty()) last = out.calls.started.back();
    if (out.access) stored = *out.access;
    return out;
  }
  const Output& wake() {
    now = manager.next_deadline().value();
    return tell(client::Woke{});
  }
  const Output& want(Ticket ticket, Duration timeout = {}) {
    return tell(Want{ticket, {"app:latest", Wanted::From::registry, "", timeout}});
  }
  const Output& reply(Result<Response> response) { return tell(Replied{last.id, std::move(response)}); }
  const Output& pulled(const char* id) { return reply(Response(Image{id, "app:latest", true})); }
  // The node has the image "id" under the name.
  const Output& find(Ticket ticket, const char* ns, const char* name = "app:1") {
    tell(Want{ticket, {.name = name, .ns = ns}});
    return reply(Response(Image{"id", name}));
  }
  void pull_for_owner(bool by_login) {
    tell(Want{1, {.name = "app:1", .from = Wanted::From::registry, .ns = "owner"}});
    reply(Response(Image{.id = "id", .name = "app:1", .fetched = true, .by_login = by_login}));
  }

  ImageManager manager;
  AccessList stored;
  Instant now{};
  Output out;
  Call<Request> last;
};

}  // namespace

TEST_CASE("a pull is repeated twice after a passing error, and never after a refusal", "[client][images]") {
  const auto code = GENERATE(Errc::unavailable, Errc::rejected, Errc::busy, Errc::denied, Errc::corrupt);
  Keeping k;
  k.want(1);
  int pulls = 1;
  for (; k.reply(Error{code, "no"}).found.empty(); ++pulls) REQUIRE(k.wake().calls.started.size() == 1);
  CHECK(pulls == (code == Errc::unavailable || code == Errc::rejected ? 3 : 1));
  CHECK(k.out.found.at(0).second.error().detail == "Failed to pull app:latest: no");
  CHECK(k.manager.empty());
}

TEST_CASE("a shared pull outlasts the shorter timeout, and ends when it stalls", "[client][images]") {
  Keeping k;
  k.want(1, 3s);
  CHECK(k.want(2).calls.started.empty());
  CHECK(k.wake().found.at(0).first == 1);
  CHECK(k.out.calls.cancelled.empty());
  k.tell(Progress{k.last.id, "1 of 2 layers"});
  CHECK(k.wake().remarks.at(0).second == "Pulling image app:latest: 1 of 2 layers");
  CHECK_THAT(k.wake().found.at(0).second.error().detail, Catch::Contains("made no progress for 1m"));
  CHECK(k.now == Instant{} + 63s);
  CHECK(k.out.calls.cancelled == std::vector{k.last.id});
}

TEST_CASE("an image that is in no registry is taken from the node", "[client][images]") {
  Keeping k;
  k.want(1);
  k.reply(Error{Errc::not_found, "manifest unknown"});
  REQUIRE(std::holds_alternative<Find>(k.last.request));
  CHECK_FALSE(k.reply(Response(Image{"built", "app:latest"})).found.at(0).second->fetched);
  k.tell(Release{1});
  CHECK_FALSE(k.manager.next_deadline());
}

TEST_CASE("the cluster's copy is used when the registry does not give the image", "[client][images]") {
  const auto code = GENERATE(Errc::not_found, Errc::denied, Errc::unavailable, Errc::busy, Errc::timeout);
  Keeping k;
  k.tell(Want{
      1, {.name = "app:latest", .from = Wanted::From::registry, .timeout = 30s, .copy_prefix = "copy:"}});
  code == Errc::timeout ? k.wake() : k.reply(Error{code, "no"});
  if (code == Errc::not_found) k.reply(Error{code, "not on this node"});
  REQUIRE(std::holds_alternative<FetchCopy>(k.last.request));
  SECTION("and the task is told why") {
    CHECK(k.reply(Response(Image{"id", "copy:1", true})).found.at(0).second->name == "copy:1");
    CHECK_THAT(k.out.remarks.at(0).second, Catch::StartsWith("Using the cluster's copy of image app:latest"));
  }
  SECTION("without one, the registry's error counts") {
    k.reply(Error{Errc::not_found, "no copy"});
    CHECK((code == Errc::unavailable ? k.out.found.empty() : k.out.found.at(0).second.error().code == code));
  }
  SECTION("one that cannot be had now makes the failure a passing one") {
    k.reply(Error{Errc::unavailable, "its nodes are down"});
    CHECK((code == Errc::unavailable ? k.out.found.empty()
                                     : k.out.found.at(0).second.error().code == Errc::unavailable));
  }
}

TEST_CASE("a doubtful digest is confirmed for each namespace that has not pulled it", "[client][images]") {
  Keeping k;
  const auto find_for = [&](Ticket ticket, const char* ns) {
    k.tell(Want{ticket, {.name = "app:latest", .from = Wanted::From::node_only, .ns = ns, .confirms = true}});
    k.reply(Response(Image{.id = "id", .name = "app:latest", .doubt = "whose?"}));
  };
  k.tell(Want{1, {.name = "app:latest", .from = Wanted::From::registry, .ns = "owner"}});
  k.pulled("id");
  find_for(2, "owner");
  CHECK(k.out.found.at(0).second->doubt.empty());
  find_for(3, "other");
  REQUIRE(std::holds_alternative<Confirm>(k.last.request));
  CHECK(k.reply(Error{Errc::denied, "status 401"}).found.at(0).second->doubt == "whose?: status 401");
  find_for(4, "other");
  CHECK(k.reply(Response()).found.at(0).second->doubt.empty());
  find_for(5, "other");
  CHECK(k.out.found.at(0).second->doubt.empty());
}

TEST_CASE("the image behind a moved tag is removed, and the new one stays", "[client][images]") {
  Keeping k;
  k.want(1);
  k.pulled("old");
  k.want(2);
  k.pulled("new");
  k.tell(Release{1});
  k.wake();
  k.reply(Response(Stock{}));
  const auto removed = std::get<Remove>(k.last.request).images;
  REQUIRE(removed.size() == 1);
  CHECK(removed[0].digest == "old");
  CHECK(k.want(3).calls.started.empty());
  CHECK(k.reply(Response()).calls.started.size() == 1);
}

TEST_CASE("the own store is not pruned during a pull", "[client][images]") {
  Keeping k(true);
  k.want(1);
  k.tell(Prune{});
  CHECK(k.reply(Response(Stock{{{.name = "other:1", .digest = "1", .last_used = {}}}}))
            .pruned.at(0)
            .error()
            .code == Errc::busy);
}

TEST_CASE("an image that came with a login stays with its namespace, also after a restart",
          "[client][images]") {
  const bool own_store = GENERATE(false, true);
  const auto* name = GENERATE("app:1", "app@sha256:1");
  Keeping before(own_store);
  before.pull_for_owner(true);
  Keeping k(own_store, before.stored);
  CHECK(k.find(1, "owner", name).found.at(0).second.ok());
  CHECK(k.find(2, "other", name).found.empty());
  REQUIRE(std::holds_alternative<Confirm>(k.last.request));
  SECTION("until the registry confirms it to another") {
    CHECK(k.reply(Response()).found.at(0).second.ok());
    CHECK(Keeping(own_store, k.stored).find(1, "other", name).found.at(0).second.ok());
  }
  SECTION("if the registry refuses") {
    k.reply(Error{Errc::denied, "status 401"});
    CHECK(k.reply(Error{Errc::denied, "status 401"}).found.at(0).second.error().code == Errc::denied);
  }
  SECTION("if the registry hides it") {
    k.reply(Error{Errc::not_found, "status 404"});
    k.reply(Error{Errc::not_found, "status 404"});
    CHECK_FALSE(k.reply(Response(Image{"id", name})).found.at(0).second.ok());
  }
}

TEST_CASE("an engine's answer to the pull of a digest does not unlock a private image", "[client][images]") {
  Keeping k;
  k.pull_for_owner(true);
  k.tell(Want{2, {.name = "app@sha256:1", .from = Wanted::From::registry_only, .ns = "other"}});
  k.reply(Response(Image{"id", "app@sha256:1", true}));
  REQUIRE(std::holds_alternative<Confirm>(k.last.request));
  CHECK_FALSE(k.reply(Error{Errc::denied, "status 401"}).found.at(0).second.ok());
}

TEST_CASE("an image that came without a login is for all namespaces", "[client][images]") {
  Keeping k(GENERATE(false, true));
  k.pull_for_owner(false);
  CHECK(k.find(2, "other").found.at(0).second.ok());
}

TEST_CASE("an image of an earlier release stays with the namespaces that run it", "[client][images]") {
  const bool own_store = GENERATE(false, true);
  Keeping k(own_store);
  k.tell(Adopt{{"id", "app:1", false}, "first"});
  k.tell(Adopt{{"id", "app:1", !own_store}, "second"});
  CHECK(k.find(1, "first").found.at(0).second.ok());
  CHECK(k.find(2, "second").found.at(0).second.ok());
  CHECK(k.find(3, "other").found.empty());
}

TEST_CASE("the access to an image is forgotten only when the engine no longer has it", "[client][images]") {
  const bool is_gone = GENERATE(false, true);
  Keeping k;
  k.pull_for_owner(true);
  k.tell(Release{1});
  k.wake();
  k.reply(Response(Stock{}));
  k.reply(Response(is_gone ? Removed{{"id"}} : Removed{}));
  CHECK(k.stored.empty() == is_gone);
}
