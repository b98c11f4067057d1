// SPDX-License-Identifier: MPL-2.0
// Times and texts of ImageManager. The client simulator checks its invariants.
#include "core/client/images/image_manager.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::client::images;

namespace {

struct Keeping {
  explicit Keeping(bool own_store = false) : manager({own_store, true, 10s, 1min}) {}

  const Output& tell(const Input& input) {
    out = manager.step(input, {now, WallTime{now.time_since_epoch().count()}});
    if (!out.calls.started.empty()) last = out.calls.started.back();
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

  ImageManager manager;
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
