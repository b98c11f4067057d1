// SPDX-License-Identifier: MPL-2.0
#include "core/api/diff.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

constexpr const char* kMark[] = {" ", "+", "-", "~"};

void tell(const std::vector<FieldDiff>& fields, const std::string& indent, std::string& out) {
  for (const auto& f : fields)
    out += indent + kMark[static_cast<int>(f.type)] + f.name + ": " + f.old + " => " + f.now + "\n";
}
void tell(const std::vector<ObjectDiff>& objects, const std::string& indent, std::string& out) {
  for (const auto& o : objects) {
    out += indent + kMark[static_cast<int>(o.type)] + o.name + " {\n";
    tell(o.members, indent + "  ", out);
    tell(o.objects, indent + "  ", out);
    out += indent + "}\n";
  }
}

// The diff as lines, each with its mark.
std::string told(const Job& old, const Job& now) {
  const auto all = diff(&old, now);
  std::string out;
  tell(all.members, "", out);
  tell(all.objects, "", out);
  for (const auto& group : all.groups) {
    tell(group.members, "  ", out);
    tell(group.objects, "  ", out);
    for (const auto& task : group.tasks) {
      tell(task.members, "    ", out);
      tell(task.objects, "    ", out);
    }
  }
  return out;
}

Job job(const std::function<void(Job&)>& change = [](Job&) {}) {
  auto out = test::JobBuilder("web").group("api", 2).task("server").port("http").build();
  out.groups[0].tasks[0].config["image"].text = "\"shop:1\"";
  out.groups[0].tasks[0].config["args"].text = R"(["-v",{"a":1}])";
  change(out);
  return out;
}

}  // namespace

TEST_CASE("jobs that are the same differ in nothing, whatever servers wrote into them", "[model][diff]") {
  const auto same = diff(nullptr, job()).id;
  CHECK(same.text == "web");
  const auto old = job(), now = job([](Job&j) {
                            j.version = 7;
                            j.status = JobStatus::running;
                            j.modify_index = {9};
                          });
  CHECK(diff(&old, now).type == DiffType::none);
  CHECK(told(old, now).empty());
  REQUIRE(diff(&old, now).groups.size() == 1);
  CHECK(diff(&old, now).groups[0].type == DiffType::none);
}

TEST_CASE("a changed object shows beside what changed what stays", "[model][diff]") {
  CHECK(told(job(), job([](Job& j) { j.groups[0].tasks[0].config["image"].text = "\"shop:2\""; })) ==
        "    ~Config {\n       args[0]: -v => -v\n       args[1][a]: 1 => 1\n       command: /bin/true => "
        "/bin/true\n  "
        "    ~image: shop:1 => shop:2\n    }\n");
  CHECK(told(job(), job([](Job& j) { j.groups[0].ephemeral_disk->sticky = true; })) ==
        "  ~EphemeralDisk {\n     Migrate: false => false\n     SizeMB: 300 => 300\n    ~Sticky: false => "
        "true\n  }\n");
}

TEST_CASE("plain members of jobs, groups and tasks are told only where they change", "[model][diff]") {
  CHECK(told(job([](Job& j) {
               j.meta = {{"a", "1"}, {"b", "1"}};
             }),
             job([](Job& j) {
               j.meta = {{"b", "2"}, {"c", "3"}};
             })) == "-Meta[a]: 1 => \n~Meta[b]: 1 => 2\n+Meta[c]:  => 3\n");
  CHECK(told(job(), job([](Job& j) {
               j.groups[0].count = 3;
               j.groups[0].tasks[0].user = "bob";
             })) == "  ~Count: 2 => 3\n    +User:  => bob\n");
}

TEST_CASE("what has no name is another one when it changes, and lists of texts are sets", "[model][diff]") {
  CHECK(told(job(), job([](Job& j) {
               j.datacenters = {"dc2", "dc1"};
             })) == "+Datacenters {\n  +Datacenters:  => dc2\n   Datacenters: dc1 => dc1\n}\n");
  const auto ports = told(job(), job([](Job& j) { j.groups[0].networks[0].dynamic_ports[0].to = 80; }));
  CHECK(ports.find("  +Network {") != std::string::npos);
  CHECK(ports.find("  -Network {") != std::string::npos);
  CHECK(
      ports.find(
          "+Dynamic Port {\n      +HostNetwork:  => default\n      +Label:  => http\n      +To:  => 80\n") !=
      std::string::npos);
}

TEST_CASE("annotations say what a change forces", "[model][diff]") {
  const auto effect = [](const std::function<void(Job&)>& change) {
    const auto old = job(), now = job(change);
    auto all = diff(&old, now);
    annotate(all, {{"api", {.ignore = 1, .destructive = 1}}});
    CHECK(all.groups[0].updates ==
          std::map<std::string, std::uint64_t>{{"ignore", 1}, {"create/destroy update", 1}});
    const auto& task = all.groups[0].tasks[0];
    return task.annotations.empty() ? std::string() : task.annotations[0];
  };
  CHECK(effect([](Job&) {}).empty());
  CHECK(effect([](Job& j) { j.groups[0].tasks[0].env["A"] = "b"; }) == "forces create/destroy update");
  CHECK(effect([](Job& j) { j.groups[0].tasks[0].log_config = LogConfig{.max_files = 3}; }) ==
        "forces in-place update");
  const auto old = job(), now = job([](Job&j) { j.groups[0].count = 1; });
  auto fewer = diff(&old, now);
  annotate(fewer, {});
  CHECK(fewer.groups[0].members.at(0).annotations.at(0) == "forces destroy");
}

TEST_CASE("jobs are compared though their whole form is larger than any request", "[model][diff]") {
  const auto old = job([](Job& j) { j.groups.resize(3000, j.groups.front()); });
  auto now = old;
  now.priority = 70;
  REQUIRE(job_to_api(now).size() > 4U << 20);
  CHECK(told(old, now).find("Priority: ") != std::string::npos);
}
