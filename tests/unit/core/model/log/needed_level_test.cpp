// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/needed_level.h"

#include <catch2/catch.hpp>

#include "core/model/feature_table.h"
#include "core/model/log/event.h"
#include "core/model/settings/cluster_level.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

Job plain() { return test::JobBuilder("web").type("batch").group("api", 1).task("server").build(); }

NeededLevel of_registration(const Job& job) {
  JobRegistered event;
  event.job = job;
  return needed_level(event);
}

// Lists the members of a type that an agent of kLevel2 knows, as "path:level".
struct ReleasedMembers {
  std::string list;

  template <class T>
  void add(const T*, const std::string& path, FeatureLevel level) {
    if constexpr (HasFields<T>)
      T::fields([&]<class M, class Of>(const char* name, M Of::*, auto... marks) {
        auto own = level;
        [[maybe_unused]] const auto take = [&]<class Mark>(Mark mark) {
          if constexpr (std::is_same_v<Mark, FeatureLevel>) own = std::max(own, mark);
        };
        (take(marks), ...);
        if (own > kLevel2) return;
        list += path + "." + name + ":" + to_string(own) + "\n";
        add(static_cast<const M*>(nullptr), path + "." + name, own);
      });
  }
  template <class T>
  void within(const std::string& path, FeatureLevel level) {
    add(static_cast<const T*>(nullptr), path, level);
  }
  template <class T>
  void add(const std::optional<T>*, const std::string& path, FeatureLevel level) {
    within<T>(path, level);
  }
  template <class T>
  void add(const std::vector<T>*, const std::string& path, FeatureLevel level) {
    within<T>(path, level);
  }
  template <class T>
  void add(const Shared<T>*, const std::string& path, FeatureLevel level) {
    within<T>(path, level);
  }
  template <class T>
  void add(const std::shared_ptr<const T>*, const std::string& path, FeatureLevel level) {
    within<T>(path, level);
  }
  template <class K, class T>
  void add(const std::map<K, T>*, const std::string& path, FeatureLevel level) {
    within<T>(path, level);
  }
};

}  // namespace

TEST_CASE("a job needs the level of the newest thing that it uses", "[model][level]") {
  auto job = plain();
  CHECK(of_registration(job).level == kLevel1);
  auto& task = job.groups[0].tasks[0];
  std::string feature;
  SECTION("a member") {
    task.templates.emplace_back();
    feature = "Templates";
  }
  SECTION("a member that is kept as text") {
    task.vault = {R"({"Role":"a"})"};
    feature = "Vault";
  }
  for (const auto& needed : {of_registration(job), needed_level(job, job.groups[0])}) {
    CHECK(needed.level == kLevel2);
    CHECK(needed.feature == feature);
  }
}

TEST_CASE("defaults that are spelled out need no level", "[model][level]") {
  auto job = plain();
  auto& task = job.groups[0].tasks[0];
  task.vault = {"null"};
  task.resources->devices.text = "[]";
  task.log_config.emplace().disabled = false;
  job.node_pool = "";
  CHECK(of_registration(job).level == kLevel1);
}

TEST_CASE("a node needs only the level of the group that it runs", "[model][level]") {
  auto job = test::JobBuilder("web").group("old", 1).task("a").group("new", 1).task("b").build();
  job.groups[1].tasks[0].artifacts.emplace_back();
  CHECK(needed_level(job, job.groups[0]).level == kLevel1);
  CHECK(needed_level(job, job.groups[1]).level == kLevel2);
}

TEST_CASE("events need their own level", "[model][level]") {
  CHECK(needed_level(EvalsUpdated{}).level == kLevel1);
  CHECK(needed_level(VariableSet{}).level == kLevel2);
}

// If this fails, a member was added to an event or a job without the mark of its level: see needed_level.h.
TEST_CASE("the events and members of released levels are fixed", "[model][level]") {
  ReleasedMembers members;
  EventKinds::each([&]<class T>(std::type_identity<T>) {
    if (T::kSince <= kLevel2) members.within<T>(T::kName, T::kSince);
  });
  each_row(&Feature::model, &model::FeatureTable::events,
           [](const EventRow& row) { CHECK(row.since > kLevel2); });
  CHECK(std::count(members.list.begin(), members.list.end(), '\n') == 1761);
  CHECK(to_hex(digest({members.list})) == "16dc2881b6904cadb395505f01b7ffd4");
}
