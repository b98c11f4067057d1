// SPDX-License-Identifier: MPL-2.0
#include "core/server/duties/root_key_duties.h"

#include <catch2/catch.hpp>

#include "tests/support/memory_state.h"

using namespace core;
using Duties = server::RootKeyDuties;

namespace {

struct Keys : test::MemoryState {
  std::vector<model::RootKeyPtr> root_keys() const override { return keys; }
  void each_variable(const std::function<void(const model::VariablePtr&)>& visit) const override {
    for (const auto& [path, variable] : variables) visit(variable);
  }
  std::vector<model::RootKeyPtr> keys;
  std::map<std::string, model::VariablePtr> variables;
};

// A leader whose key "old" is retired, with the variables a, b and c.
struct Rig {
  Rig() {
    for (const bool retired : {true, false}) {
      model::RootKey key;
      key.id = retired ? "old" : "new";
      key.rekeying = retired;
      key.publish_time = key.create_time = {retired ? 1 : 2};
      view->keys.push_back(std::make_shared<const model::RootKey>(key));
    }
    for (const char* path : {"a", "b", "c"}) {
      model::Variable variable;
      variable.key.path = path;
      variable.sealed.key_id = "old";
      variable.modify_index = {view->variables.size() + 1};
      view->variables[path] = std::make_shared<const model::Variable>(variable);
    }
  }
  // Answers calls until there are no more, and returns what they were.
  std::vector<std::string> run(Duration after) {
    now = {now.at + after, now.wall + after};
    std::vector<std::string> story;
    auto calls = duties.step(after == 0s ? Duties::Input(Duties::Changed{}) : Duties::Wake{}, now).started;
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const auto* write = std::get_if<Duties::Reencrypt>(&calls[i].request);
      const auto what = write != nullptr                ? write->variable->key.path
                        : calls[i].request.index() == 0 ? "fetch"
                                                        : "rotate";
      story.push_back(what);
      Duties::Replied reply{calls[i].id, {Unit{}}};
      if (failures.contains(what))
        reply.result = Error{failures[what], "failed"};
      else
        view->variables.erase(what);
      for (auto& next : duties.step(reply, now).started) calls.push_back(next);
    }
    return story;
  }

  std::shared_ptr<Keys> view = std::make_shared<Keys>();
  Duties::ServerState server{view, {"old", "new"}, true};
  Duties::Now now{{}, {3}};
  std::map<std::string, Errc> failures;
  Duties duties{[this] { return server; }, {}};
};

using Story = std::vector<std::string>;

}  // namespace

TEST_CASE("a variable that cannot be decrypted does not keep the others from the new key", "[server][keys]") {
  Rig rig;
  rig.failures = {{"a", Errc::corrupt}, {"b", Errc::conflict}};
  CHECK(rig.run(0s) == Story{"a", "b", "c"});
  rig.failures.erase("b");
  CHECK(rig.run(1s) == Story{"b"});
  CHECK(rig.run(1h).empty());
}

TEST_CASE("only the leader rotates and encrypts again; every server fetches what it lacks",
          "[server][keys]") {
  Rig rig;
  rig.server.leads = false;
  rig.server.readable = {"new"};
  CHECK(rig.run(0s) == Story{"fetch"});
  CHECK(rig.run(1s).empty());
  CHECK(rig.run(1s) == Story{"fetch"});
  rig.server.readable.insert("old");
  CHECK(rig.run(721h).empty());
  rig.server.leads = true;
  CHECK(rig.run(0s) == Story{"rotate", "a", "b", "c"});
}
