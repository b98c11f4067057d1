// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/counts.h"

#include <csignal>
#include <filesystem>
#include <fstream>

#include "core/server/rpc/methods.h"
#include "tests/bench/load/played_tasks.h"
#include "tests/bench/load/site.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace placing;

// The number after this word in a file; 0 if there is none.
double number_after(const std::string& path, const std::string& key) {
  std::ifstream file(path);
  double number = 0;
  for (std::string word; file >> word && word != key;) {
  }
  file >> number;
  return number;
}

// One server under callgrind, which counts for all its threads.
class CountedServer : public Round {
 public:
  CountedServer() {
    auto& server = cluster.server(0);
    const auto wrapper = files_.file(
        "nomad", "#!/bin/sh\nexec valgrind -q --tool=callgrind --callgrind-out-file=" + files_.path() +
                     "/out --vgdb-prefix=" + files_.path() + "/vgdb '" + integration::nomad({})[0] +
                     "' \"$@\"\n");
    std::filesystem::permissions(wrapper, std::filesystem::perms::owner_all);
    server.signal(SIGTERM);
    server.wait();
    server.use_program(wrapper);
    server.start();
    expect(cluster.await_voters(), "the start under valgrind");
  }

  // Includes what follows within two seconds: the database's rows, and the verdicts on health.
  void count(const std::string& what, std::uint64_t times, const std::function<bool()>& work) {
    const auto io = "/proc/" + std::to_string(cluster.server(0).pid()) + "/io";
    take_instructions();
    const auto written = number_after(io, "wchar:");
    expect(work(), what);
    std::this_thread::sleep_for(2s);
    expect(User(cluster.api(0)).ask("/v1/namespaces").ok(), "writing the database");
    const auto bytes = number_after(io, "wchar:") - written;
    add(what + ", instructions", take_instructions() / static_cast<double>(times) / 1000, "k");
    add(what + ", bytes to disk and sockets", bytes / static_cast<double>(times), "B");
  }

 private:
  // Since the last call.
  double take_instructions() {
    expect(run_and_read({"/usr/bin/vgdb", "--vgdb-prefix=" + files_.path() + "/vgdb", "dump"}, {}).ok,
           "asking valgrind");
    return number_after(files_.path() + "/out." + std::to_string(++dumps_), "summary:");
  }

  integration::Directory files_;
  int dumps_ = 0;

 public:
  Cluster cluster{Cluster::Kind::plain, *this, "  heartbeat_grace = \"1h\"\n"};
};

struct Listed {
  core::AllocId id;
  core::NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Listed::id);
    visit("NodeID", &Listed::node);
  }
};

// One report for each allocation, which says that it runs.
std::vector<RpcRequest> reports_of(const std::string& list, std::uint64_t nodes) {
  std::map<core::NodeId, std::string> secrets;
  for (std::uint64_t number = 0; number < nodes; ++number) secrets[node(number).id] = node(number).secret_id;
  std::vector<RpcRequest> out;
  const auto now = net::uv::Loop().wall();
  if (const auto allocs = core::from_json<std::vector<Listed>>(list, {.bytes = list.size()}); allocs.ok())
    for (const auto& alloc : *allocs)
      out.push_back({cs::UpdateAllocs::kMethod,
                     core::to_compact_json(cs::UpdateAllocs{
                         alloc.node, secrets.at(alloc.node), {report_of_running(alloc.id, now)}})});
  return out;
}

}  // namespace

void counts() {
  constexpr std::uint64_t kFewNodes = 50, kTimes = 1000;
  CountedServer server;
  const auto api = server.cluster.api(0);
  const auto rpc = server.cluster.rpc_ports()[0];
  rpc_load(rpc, kFewNodes, 1, [](std::uint64_t number) {
    return RpcRequest{cs::RegisterNode::kMethod, core::to_compact_json(cs::RegisterNode{node(number)})};
  });
  const Jobs empty{.name = "empty", .count = 0}, large{.name = "large", .count = kTimes};
  server.count("a placement", kTimes, [&] {
    return http_placements(
               api, 1, 1, [&](auto) { return large.request(0); }, 1min)
               .failed == 0;
  });
  const auto reports = reports_of(User(api).ask("/v1/allocations").body, kFewNodes);
  server.count("a report", kTimes, [&] {
    return reports.size() == kTimes &&
           rpc_load(rpc, kTimes, 16, [&](std::uint64_t number) { return reports[number]; }).failed == 0;
  });
  server.count("a read of a job", kTimes, [&] {
    return http_load(api, kTimes, 1, [](auto) { return HttpRequest{"/v1/job/large-0", ""}; }).failed == 0;
  });
  server.count("a registration of a job", kTimes / 4, [&] {
    return http_load(api, kTimes / 4, 1, [&](std::uint64_t number) {
             return empty.request(number);
           }).failed == 0;
  });
}

}  // namespace bench
