// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/csi_registration.h"

#include <catch2/catch.hpp>

#include "core/base/calls.h"

using namespace core;
using namespace core::server;

namespace {

using Story = std::vector<std::string>;
enum class Refuser { nobody, leader, controller };

// The requests of one registration of a volume with the secret "new".
Story register_volume(const CsiVolumeBefore& before, Refuser refuser) {
  model::CsiVolume volume;
  volume.id = "vol";
  CsiRegistration registration({{volume, {{"key", "new"}}}}, false);
  using R = CsiRegistration;
  using Response = std::variant<Unit, CsiVolumeBefore, Index, R::Settled>;
  Story story;
  const auto note = [&](std::string what, R::Input response) {
    story.push_back(std::move(what));
    return response;
  };
  const auto secret = [](const CsiSecrets& secrets) { return secrets.empty() ? "none" : secrets.at("key"); };
  for (R::Output request = R::ReadVolume{};;) {
    if (const auto* end = std::get_if<R::Finished>(&request)) {
      story.push_back(end->volumes.ok() ? "ok" : end->volumes.error().detail);
      return story;
    }
    request = registration.step(std::visit(
        Overloaded{
            [&](const R::StoreSecrets& asked) { return note("store " + secret(asked.secrets), Response{}); },
            [&](const R::RestoreSecrets& asked) {
              return note("restore " + secret(asked.secrets), Response{});
            },
            [&](const ChangeCsiVolume& asked) {
              return note(std::string(to_word(asked.operation)), refuser == Refuser::leader
                                                                     ? R::Input(invalid("refused"))
                                                                     : R::Input(Response{Index{7}}));
            },
            [&](const R::AwaitController&) {
              return R::Input(Response{R::Settled{
                  "{}", refuser == Refuser::controller ? std::optional("no disk") : std::nullopt}});
            },
            [&](const auto&) { return R::Input(Response{before}); },
        },
        request));
  }
}

}  // namespace

TEST_CASE("a new volume that is refused leaves nothing behind", "[server][csi]") {
  CHECK(register_volume({}, Refuser::nobody) == Story{"store new", "register", "ok"});
  CHECK(register_volume({}, Refuser::leader) == Story{"store new", "register", "restore none", "refused"});
  CHECK(register_volume({}, Refuser::controller) ==
        Story{"store new", "register", "restore none", "deregister", "volume vol: no disk"});
}

TEST_CASE("an existing volume that is refused keeps its secrets", "[server][csi]") {
  CsiVolumeBefore before{model::CsiVolume{}, {{"key", "old"}}, false};
  CHECK(register_volume(before, Refuser::nobody) == Story{"register", "store new", "ok"});
  CHECK(register_volume(before, Refuser::leader) == Story{"register", "refused"});
  before.has_controller = true;
  CHECK(register_volume(before, Refuser::controller) ==
        Story{"store new", "register", "restore old", "register", "volume vol: no disk"});
}
