// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/docker_data.h"

#include <catch2/catch.hpp>

namespace {

void mount_created(core::model::Job& job, const std::string& service, const std::string& volume,
                   bool per_alloc = false) {
  if (job.groups.empty() || job.groups.back().name != service) {
    job.groups.emplace_back().name = service;
    job.groups.back().tasks.emplace_back().name = service;
  }
  auto& request = job.groups.back().volumes[volume];
  request.source = volume;
  request.per_alloc = per_alloc;
  request.create.emplace();
  auto& mount = job.groups.back().tasks.back().volume_mounts.emplace_back();
  mount.volume = volume;
  mount.destination = "/" + volume;
}

core::compose::DockerContainer cache_container(const char* number, char digit,
                                               const char* one_off = "False") {
  return {.labels = {{"com.docker.compose.service", "cache"},
                     {"com.docker.compose.container-number", number},
                     {"com.docker.compose.oneoff", one_off}},
          .mounts = {{.volume = std::string(64, digit), .destination = "/own"}}};
}

}  // namespace

TEST_CASE("the data of Docker is imported where all services that share it can run", "[compose][volume]") {
  core::compose::Translation next;
  mount_created(next.job, "web", "uploads");
  mount_created(next.job, "web", "new");
  mount_created(next.job, "worker", "uploads");
  mount_created(next.job, "worker", "queue");
  mount_created(next.job, "cache", "own", true);
  next.job.groups.back().count = 3;
  next.nodes = {{"web", {{"a"}, {"b"}, {"c"}}}, {"worker", {{"c"}, {"b"}}}, {"cache", {{"a"}, {"b"}}}};
  const core::compose::DockerData docker{
      {"uploads", "queue", "other"},
      {cache_container("10", 'b'), cache_container("1", 'f', "True"), cache_container("2", 'a')}};
  const auto listed = [&](const std::map<std::string, core::NodeId>& existing) {
    std::string out;
    for (const auto& one : docker_imports(next, existing, docker))
      out += one.volume + "<" + one.source.substr(0, 7) + "@" + one.node.text + " ";
    return out;
  };
  CHECK(listed({}) == "uploads<uploads@b queue<queue@b own[0]<aaaaaaa@a own[1]<bbbbbbb@b ");
  CHECK(listed({{"queue", {"c"}}, {"own[0]", {"b"}}}) == "uploads<uploads@c own[1]<bbbbbbb@b ");
  CHECK(core::compose::created_volumes(next.job) ==
        std::set<std::string>{"new", "own[0]", "own[1]", "own[2]", "queue", "uploads"});
}
