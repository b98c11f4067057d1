// SPDX-License-Identifier: MPL-2.0
// How kept images give way on a node. The cluster simulator checks the Depot's other invariants.
#include "core/features/images/client/depot.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::client::depot;

namespace {

// A node with complete copies of three images, of one blob each. The size is the name.
struct StockedDepot {
  Depot depot{false};
  Instant now{};
  std::uint64_t shortage = 0;
  std::set<std::string> on_disk{"10", "20", "30"}, given_up;

  StockedDepot() { tell(Announced{"1"}); }
  void tell(const Input& input) {
    for (const auto& call : depot.step(input, {now, {}}).calls.started)
      tell(Replied{call.id,
                   std::visit([this](const auto& request) { return answer(request); }, call.request)});
  }
  static Response answer(const List&) {
    model::ListedNodeImages out{.images = {}, .spare = {{"ns", "10"}, {"ns", "20"}}};
    for (const char* name : {"10", "20", "30"})
      out.images.push_back({{"ns", name}, model::CopyState::complete});
    return out;
  }
  static Response answer(const Locate& asked) {
    return model::LocatedImage{{{asked.image.digest, std::stoull(asked.image.digest)}, {}}, {}};
  }
  static Response answer(const Check&) { return Missing{}; }
  Response answer(const MeasureDisk&) const { return Shortage{shortage}; }
  Response answer(const Report& report) {
    if (!report.error.empty()) given_up.insert(report.image.digest);
    return Unit{};
  }
  Response answer(const Sweep& sweep) {
    std::erase_if(on_disk, [&](const std::string& blob) { return !sweep.kept.contains({"ns", blob}); });
    return Swept{};
  }
  template <class Other>
  static Response answer(const Other&) {
    FAIL("an unexpected request");
    return Unit{};
  }
};
using DepotBlobs = std::set<std::string>;

}  // namespace

TEST_CASE("kept images make room for a push, as far as that helps", "[images]") {
  StockedDepot d;
  d.tell(NeedRoom{31});
  CHECK(d.on_disk == DepotBlobs{"10", "20", "30"});
  d.tell(NeedRoom{15});
  CHECK(d.on_disk == DepotBlobs{"10", "30"});
  CHECK(d.given_up == DepotBlobs{"20"});
}

TEST_CASE("kept images leave a disk that fills, unless a task holds them", "[images]") {
  StockedDepot d;
  d.tell(Need{1, {"ns", "10"}});
  d.shortage = 1000;
  d.now = d.depot.next_deadline().value();
  d.tell(client::Woke{});
  CHECK(d.on_disk == DepotBlobs{"10", "30"});
  CHECK(d.given_up == DepotBlobs{"20"});
}
