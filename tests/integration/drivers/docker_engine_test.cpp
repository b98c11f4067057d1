// SPDX-License-Identifier: MPL-2.0
// Images that come and go, stray containers, and options, with a real Docker engine and without one.
#include <catch2/catch.hpp>

#include "core/base/json_text.h"
#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

ContainerEngine& engine() { return shared_engine(); }

struct Node {
  // `settings`: HCL for the plugin's block.
  explicit Node(const BackEnd& on, const std::string& settings = "")
      : agent({.arguments = {"-dev"}, .config = on.config(settings), .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  // Runs a batch job to its end, and returns the output of its task "t".
  std::string output_of(const std::string& job, const std::string& group) const {
    run_job(agent, group_job(job, "batch", group));
    const bool complete = reaches(agent, job, "complete");
    INFO(alloc_status(agent, job));
    REQUIRE(complete);
    return agent.cli({"alloc", "logs", newest_alloc(agent, job), "t"}).out;
  }

  Directory data;
  Agent agent;
};

// The task "t". `options`: HCL for the driver's block.
std::string container(const std::string& image, const std::string& script, const std::string& options = "") {
  return "task \"t\" {\ndriver = \"docker\"\nconfig {\nimage = \"" + image +
         "\"\ncommand = \"sh\"\nargs = [\"-c\", " + core::json::quoted(script) + "]\n" + options +
         "\n}\nresources {\ncpu = 20\nmemory = 32\n}\n}\n";
}

bool has_image(const std::string& name) { return !engine().docker({"images", "-q", name}).empty(); }

// Makes an image with an id of its own: "busy:1", after a script, with its name in the variable IMAGE.
void make_image(const std::string& name, const std::string& script = "") {
  const auto source = engine().docker({"create", "--network=none", "busy:1", "sh", "-c", script});
  if (!script.empty()) engine().docker({"start", "-a", source});
  engine().docker({"commit", "--change", "ENV IMAGE=" + name, source, name});
  engine().docker({"rm", source});
  REQUIRE(has_image(name));
}

// Starts a registry, and returns the name of an image that only the registry has.
std::string published_image(int port, const std::string& script = "") {
  const auto name = "127.0.0.1:" + std::to_string(port) + "/published:1";
  engine().start_registry(port, false);
  make_image(name, script);
  REQUIRE_THAT(engine().docker({"push", name}), Contains("digest: "));
  engine().docker({"rmi", name});
  REQUIRE_FALSE(has_image(name));
  return name;
}

// How often the manifest of that registry's image was fetched, also by pulls that found it up to date.
std::size_t pulls_from(const BackEnd& on, int port) {
  const auto asked = run({"grep", "-cE",
                          on.builtin() ? R"("(GET|HEAD) /v2/published/manifests/1 HTTP.*"nomad"$)"
                                       : R"("HEAD /v2/published/manifests/1 HTTP)",
                          engine().registry_log(port)});
  return std::stoul(asked.out);
}

// A running container that no agent has started.
struct Stray {
  explicit Stray(const std::string& label)
      : id(engine().docker({"run", "-d", "--network=none", "--label", label, "busy:1", "sleep", "1000"})) {
    REQUIRE_FALSE(id.empty());
  }
  ~Stray() { engine().docker({"rm", "-f", id}); }
  bool exists() const { return !engine().docker({"ps", "-aq", "--filter", "id=" + id}).empty(); }

  std::string id;
};

std::string label_of(const Node& node) { return "com.hashicorp.nomad.node_id=" + node_id_of(node.agent); }

std::string dangling(const std::string& more) {
  return "gc {\ndangling_containers {\nperiod = \"200ms\"\ncreation_grace = \"1m\"\n" + more + "\n}\n}";
}

}  // namespace

TEST_CASE("an image is loaded from an archive in the task's directory", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const Node node(on);
  const auto archive = node.data.path() + "/image.tar";
  make_image("archived:1");
  engine().docker({"save", "-o", archive, "archived:1"});
  engine().docker({"rmi", "archived:1"});
  REQUIRE_FALSE(has_image("archived:1"));
  const auto task = container("archived:1", "echo $IMAGE", "load = \"image.tar\"");

  run_job(node.agent, group_job("without", "batch", task));
  CHECK(reaches(node.agent, "without", "failed"));
  CHECK_THAT(alloc_status(node.agent, "without"), Contains("Failed to load archived:1: there is no archive"));

  const auto bring = shell_task("bring", "raw_exec", "mkdir -p ../t/local && cp " + archive + " ../t/local",
                                "lifecycle { hook = \"prestart\" }");
  CHECK(node.output_of("with", bring + task) == "archived:1\n");
}

TEST_CASE("four tasks that start together cause one pull, and force_pull another", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const auto image = published_image(5111);
  const auto before = pulls_from(on, 5111);
  const Node node(on);
  run_job(node.agent, group_job("four", "batch", "count = 4\n" + container(image, "true")));
  REQUIRE(await(
      [&] { return node.agent.get("/v1/job/four/summary").body.find("\"Complete\":4") != std::string::npos; },
      60s));
  CHECK(pulls_from(on, 5111) == before + 1);
  node.output_of("forced", container(image, "true", "force_pull = true"));
  CHECK(pulls_from(on, 5111) == before + 2);
}

TEST_CASE("a pulled image is removed after its last task, and one that the node had before is kept",
          "[integration][docker]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  const auto pulled = published_image(5112);
  make_image("homemade:1");
  const Node node(on, "gc { image_delay = \"100ms\" }");
  CHECK(node.output_of("first", container("homemade:1", "echo $IMAGE")) == "homemade:1\n");
  CHECK(node.output_of("second", container(pulled, "echo $IMAGE")) == pulled + "\n");
  CHECK(await([&] { return !has_image(pulled); }, 60s));
  CHECK(has_image("homemade:1"));  // its task ended earlier
}

TEST_CASE("a pulled image is kept if the gc options say so", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const auto kept = published_image(5121), removed = published_image(5122);
  const Node keeping(on, "gc {\nimage = false\nimage_delay = \"100ms\"\n}"),
      tidy(on, "gc { image_delay = \"100ms\" }");
  keeping.output_of("first", container(kept, "true"));
  tidy.output_of("second", container(removed, "true"));
  CHECK(await([&] { return !on.has_image(tidy.agent, removed); }, 60s));
  CHECK(on.has_image(keeping.agent, kept));  // its task ended earlier
}

TEST_CASE("a task event tells how far a slow pull is", "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const auto image = published_image(5123, "head -c 3200000 /dev/urandom >/noise");
  const Node node(on);
  const auto slowed = engine().within({"tc", "qdisc", "add", "dev", "lo", "root", "tbf", "rate", "800kbit",
                                       "burst", "200kb", "latency", "5s"});
  if (skipped(slowed.code == 0 ? "" : "this kernel cannot slow down a network device")) return;
  run_job(node.agent, group_job("slow", "batch", container(image, "test -s /noise")));
  const auto events = [&] { return node.agent.get("/v1/job/slow/allocations").body; };
  await([&] { return events().find("Pulling image") != std::string::npos; }, 60s);
  engine().within({"tc", "qdisc", "del", "dev", "lo", "root"});
  CHECK_THAT(events(),
             Contains("Pulling image " + image + ": ") && Contains(on.builtin() ? " MiB" : " layers"));
  CHECK(reaches(node.agent, "slow", "complete"));
}

TEST_CASE("a name that an operator gave to a pulled image is kept", "[integration][docker]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  const auto pulled = published_image(5119);
  const Node node(on, "gc { image_delay = \"100ms\" }");
  run_job(node.agent, group_job("first", "service", container(pulled, "exec sleep 600")));
  REQUIRE(reaches(node.agent, "first", "running"));
  engine().docker({"tag", pulled, "mine:1"});
  CHECK(node.output_of("second", container("mine:1", "echo $IMAGE")) == pulled + "\n");
  REQUIRE(node.agent.cli({"job", "stop", "-detach", "first"}).code == 0);
  CHECK(await([&] { return !has_image(pulled); }, 60s));
  CHECK(has_image("mine:1"));
}

// Two nodes share the wait, because creation_grace is at least a minute.
TEST_CASE("a node removes only its own containers that belong to no task, and with dry_run only logs them",
          "[integration][docker]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  const Node tidy(on, dangling("")), timid(on, dangling("dry_run = true"));
  run_job(tidy.agent,
          group_job("known", "service", container("busy:1", "trap exit TERM; sleep 1000 & wait")));
  REQUIRE(reaches(tidy.agent, "known", "running"));
  const auto of_task = [&] {
    return engine().docker({"ps", "-q", "--filter", "name=" + newest_alloc(tidy.agent, "known")});
  };
  const auto before = of_task();
  REQUIRE_FALSE(before.empty());
  // The one that must go is the youngest, so its age protects none of the others.
  const Stray of_user("made=by-hand"), of_timid(label_of(timid)), of_tidy(label_of(tidy));
  CHECK(await([&] { return tidy.agent.said(of_tidy.id) > 0; }, 180s));
  CHECK(await([&] { return !of_tidy.exists(); }, 60s));
  const auto logged = timid.agent.said(of_timid.id);
  CHECK(await([&] { return timid.agent.said(of_timid.id) >= logged + 3; }, 60s));
  CHECK(of_timid.exists());
  CHECK(of_user.exists());
  CHECK(of_task() == before);
}

TEST_CASE("an ended container is kept if the gc options say so", "[integration][docker]") {
  const BackEnd on(false);
  if (skipped(on.missing())) return;
  const Node node(on, "gc { container = false }");
  node.output_of("ended", container("busy:1", "true"));
  const auto name = "t-" + newest_alloc(node.agent, "ended");
  CHECK(engine().docker({"inspect", "-f", "{{.State.Status}}", name}) == "exited");
  engine().docker({"rm", "-f", name});
}

TEST_CASE("a container sees the effect of its options for network, files and limits",
          "[integration][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const Node node(on);
  const auto script = R"sh(
    echo interfaces $(ip -o -4 addr | awk '{ print $2 }')
    cat /etc/resolv.conf
    echo host $(grep -w db /etc/hosts)
    echo files $(ulimit -Sn) $(ulimit -Hn)
    for place in /scratch /dev/shm; do echo $place $(df -k $place | awk 'END { print $2 }'); done
    touch /scratch/a && echo scratch is writable
    chown 7 /scratch/a 2>&1
    echo ttl $(cat /proc/sys/net/ipv4/ip_default_ttl)
    echo device $(head -c 2 /dev/naught | od -An -tx1)
    touch /a 2>&1
    true)sh";
  const auto seen = node.output_of("options", container("busy:1", script, R"(
    network_mode       = "none"
    dns_servers        = ["192.0.2.53"]
    dns_search_domains = ["shop.example"]
    dns_options        = ["ndots:3"]
    extra_hosts        = ["db:192.0.2.7"]
    ulimit { nofile = "321:654" }
    tmpfs              = ["/scratch:size=2m"]
    shm_size           = 3145728
    cap_drop           = ["chown"]
    sysctl             = { "net.ipv4.ip_default_ttl" = "77" }
    devices            = [{ host_path = "/dev/zero", container_path = "/dev/naught" }]
    readonly_rootfs    = true)"));
  for (const std::string line :
       {"interfaces lo", "nameserver 192.0.2.53", "search shop.example", "options ndots:3",
        "host 192.0.2.7 db", "files 321 654", "/scratch 2048", "/dev/shm 3072", "scratch is writable",
        "chown: /scratch/a: Operation not permitted", "ttl 77", "device 00 00",
        "touch: /a: Read-only file system"})
    CHECK_THAT(seen, Contains(line + "\n"));
}
