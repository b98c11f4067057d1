// SPDX-License-Identifier: MPL-2.0
// Runs simulations. Each seed determines the options and all events of a run: faults first, then healing and
// the final checks. Every fourth seed runs twice, and both runs must be identical.
//   sim --seeds 200 [--from 1]     runs these seeds, ends with "N passed, N failed"
//   sim --seed 4711                replays one seed and prints what happens
//   sim --crash-points 20          this many short runs, with a crash at every change on disk
//   sim --gossip [--seeds 100]     gossip members instead of whole servers
//   sim --client [--seeds 2000]    one client instead of servers
//   sim --cluster [--seeds 200]    servers with clients, their data and an operator
//   sim --gossip-figures           how fast gossip detects changes, and what it costs
// --servers N: number of servers or members, otherwise chosen by the seed. --jobs N: number of parallel
// processes. --failures N: stops after this many failed seeds. --shrink N: searches shorter runs for this
// many of them. --only 3,7 and --trouble-ms N: only these of the seed's faults, and this duration of the
// faulty phase, as printed by such a search.
#include <malloc.h>
#include <sys/resource.h>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>
#include <thread>

#include "core/base/text/integer.h"
#include "tests/sim/checks/interruptions.h"
#include "tests/sim/client/history.h"
#include "tests/sim/crash_points.h"
#include "tests/sim/feature.h"
#include "tests/sim/firewall.h"
#include "tests/sim/gossip/figures.h"
#include "tests/sim/gossip/history.h"
#include "tests/sim/history.h"
#include "tests/sim/log_forwarding.h"
#include "tests/sim/overload/overload.h"
#include "tests/sim/pool.h"
#include "tests/sim/shrinking.h"

namespace {

constexpr std::uint64_t kTwiceEvery = 4, kOverloadEvery = 10;

struct Asked {
  std::uint64_t seeds = 200, from = 1, servers = 0, jobs = std::max(1u, std::thread::hardware_concurrency());
  std::uint64_t failures = UINT64_MAX, shrink = 2;
  std::uint64_t seed = 0;          // not 0: only this seed
  std::uint64_t crash_points = 0;  // not 0: run these instead
  std::uint64_t trouble_ms = sim::kTrouble / std::chrono::milliseconds(1);
  std::string only;
  sim::Subject subject = sim::Subject::servers;
  bool gossip_figures = false;

  sim::Setup setup(bool talk) const;
};

// Comma-separated numbers; text that is not a number means "no fault".
std::vector<std::size_t> numbers(const std::string& text) {
  std::vector<std::size_t> out;
  for (std::size_t begin = 0; begin < text.size();
       begin = std::min(text.find(',', begin), text.size() - 1) + 1)
    out.push_back(std::strtoull(text.c_str() + begin, nullptr, 10));
  return out;
}

sim::Setup Asked::setup(bool talk) const {
  sim::Setup out{.subject = subject,
                 .servers = servers,
                 .only = std::nullopt,
                 .trouble = std::chrono::milliseconds(trouble_ms),
                 .talk = talk};
  if (!only.empty()) out.only = numbers(only);
  return out;
}

core::Result<Asked> read_arguments(int argc, char** argv) {
  Asked asked;
  const std::map<std::string_view, std::uint64_t*> numbers{{"--seeds", &asked.seeds},
                                                           {"--from", &asked.from},
                                                           {"--seed", &asked.seed},
                                                           {"--servers", &asked.servers},
                                                           {"--jobs", &asked.jobs},
                                                           {"--failures", &asked.failures},
                                                           {"--shrink", &asked.shrink},
                                                           {"--crash-points", &asked.crash_points},
                                                           {"--trouble-ms", &asked.trouble_ms}};
  for (int i = 1; i < argc; ++i) {
    const std::string flag = argv[i];
    const auto number = numbers.find(flag);
    if (flag == "--gossip" || flag == "--client") {
      asked.subject = flag == "--gossip" ? sim::Subject::gossip : sim::Subject::client;
    } else if (flag == "--cluster") {
      if (sim::feature_list().cluster_history == nullptr)
        return core::invalid("--cluster needs the features");
      asked.subject = sim::Subject::cluster;
    } else if (flag == "--gossip-figures") {
      asked.gossip_figures = true;
    } else if (flag == "--only" && i + 1 < argc) {
      asked.only = argv[++i];
    } else if (number == numbers.end()) {
      return core::invalid("unknown flag " + flag + "; tests/sim/explore.cpp begins with the list");
    } else if (const auto value = core::parse_integer<std::uint64_t>(++i < argc ? argv[i] : "")) {
      *number->second = *value;
    } else {
      return core::invalid(flag + " needs a number");
    }
  }
  return asked;
}

// Calls `use` with a new history of the setup's subject.
template <class Use>
auto with_history(std::uint64_t seed, const sim::Setup& setup, Use use) {
  if (setup.subject == sim::Subject::gossip) return use(sim::gossip::History(seed, setup));
  if (setup.subject == sim::Subject::client) return use(sim::client::History(seed, setup));
  if (setup.subject == sim::Subject::cluster) return use(*sim::feature_list().cluster_history(seed, setup));
  return use(sim::History(seed, setup));
}

std::string overload_of(std::uint64_t seed, const sim::Setup& setup) {
  const bool has_one = setup.subject == sim::Subject::servers && seed % kOverloadEvery == 1;
  return has_one ? sim::check_overload(seed, setup.talk) : "";
}

std::vector<sim::SeedCheck> client_checks() {
  std::vector<sim::SeedCheck> out{sim::check_log_forwarding, sim::check_firewall, sim::check_interruptions};
  const auto& more = sim::feature_list().client_checks;
  out.insert(out.end(), more.begin(), more.end());
  return out;
}

std::string run_seed(std::uint64_t seed, const sim::Setup& setup) {
  const auto run = [](auto&& history) {
    const auto outcome = history.run();
    return std::pair(outcome.broken, outcome.history);
  };
  if (setup.subject == sim::Subject::client)
    for (const auto check : client_checks())
      if (auto broken = check(seed); !broken.empty()) return broken;
  if (setup.subject == sim::Subject::servers)
    for (const auto check : sim::feature_list().server_checks)
      if (auto broken = check(seed); !broken.empty()) return broken;
  if (auto broken = overload_of(seed, setup); !broken.empty()) return broken;
  const auto first = with_history(seed, setup, run);
  if (!first.first.empty() || seed % kTwiceEvery != 0) return first.first;
  return first == with_history(seed, setup, run) ? "" : "two runs of the seed differ";
}

std::size_t planned_faults(std::uint64_t seed, const sim::Setup& setup) {
  return with_history(seed, setup, [](auto&& history) { return history.planned().size(); });
}

std::string words(const sim::Outcome& o) {
  return std::to_string(o.entries) + " entries, " + std::to_string(o.acknowledged) + " acknowledged, " +
         std::to_string(o.reads) + " reads, " + std::to_string(o.faults) + " faults";
}

std::string words(const sim::gossip::Outcome& o) {
  return std::to_string(o.steps) + " steps, " + std::to_string(o.events) + " events, " +
         std::to_string(o.faults) + " faults, " + std::to_string(o.forgeries) + " forgeries, agreed " +
         core::format_duration(o.took_to_agree) + " after healing";
}

std::string words(const sim::client::Outcome& o) {
  return std::to_string(o.allocs) + " allocations, " + std::to_string(o.faults) + " faults";
}

std::string words(const sim::ClusterOutcome& o) {
  return std::to_string(o.allocs) + " allocations, " + std::to_string(o.writes) + " writes, " +
         std::to_string(o.faults) + " faults and procedures";
}

int replay(const Asked& asked) {
  const auto broken = with_history(asked.seed, asked.setup(true), [&asked](auto&& history) {
    const auto outcome = history.run();
    std::printf("seed %lu: %s, history %s\n", asked.seed, words(outcome).c_str(),
                core::to_hex(outcome.history).c_str());
    return outcome.broken.empty() ? overload_of(asked.seed, asked.setup(true)) : outcome.broken;
  });
  const bool good = broken.empty();
  if (!good) std::printf("seed %lu: %s\n", asked.seed, broken.c_str());
  std::printf("%d passed, %d failed\n", good ? 1 : 0, good ? 0 : 1);
  return good ? 0 : 1;
}

void print_shrunk(const std::string& program, std::uint64_t seed, const sim::Shrunk& shrunk) {
  std::printf("seed %lu, shrunk in %lu runs to %lu of %lu faults and %.2f s of trouble: %s\n", seed,
              shrunk.tries, shrunk.setup.only->size(), shrunk.of,
              std::chrono::duration<double>(shrunk.setup.trouble).count(), shrunk.broken.c_str());
  std::printf("  replay with: %s %s\n", program.c_str(), sim::arguments(seed, shrunk.setup).c_str());
}

sim::Shrunk shrink(const std::pair<std::uint64_t, std::string>& failed, const sim::Setup& setup) {
  return sim::shrink(run_seed, failed.first, setup, planned_faults(failed.first, setup), failed.second);
}

// Speed of the runs that passed; a seed that ran twice counts twice.
void print_speed(std::uint64_t seeds) {
  rusage used{};
  getrusage(RUSAGE_CHILDREN, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  const double cpu = seconds(used.ru_utime) + seconds(used.ru_stime);
  const double hours = static_cast<double>(seeds) * (1 + 1.0 / kTwiceEvery) *
                       std::chrono::duration<double>(sim::kHistory).count() / 3600;
  std::printf("%.1f simulated hours of a cluster in %.0f s of processor time: %.0f hours per core and day\n",
              hours, cpu, hours / cpu * 86400);
}

// A run creates and deletes many in-memory files of some hundred KiB. Keeps malloc from returning their
// memory to the system each time.
void keep_memory() {
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_TOP_PAD, 16 << 20);
}

}  // namespace

int main(int argc, char** argv) {
  keep_memory();
  const auto arguments = read_arguments(argc, argv);
  if (!arguments.ok()) {
    std::fprintf(stderr, "%s\n", arguments.error().detail.c_str());
    return 2;
  }
  const auto& asked = *arguments;
  if (asked.gossip_figures) return sim::gossip::print_figures();
  if (asked.seed != 0) return replay(asked);
  const bool points = asked.crash_points != 0;
  const auto count = points ? asked.crash_points : asked.seeds;
  std::vector<std::pair<std::uint64_t, std::string>> failed;
  const auto tally = sim::run_jobs(
      {asked.from, asked.from + count - 1, static_cast<unsigned>(asked.jobs), asked.failures},
      [&](std::uint64_t seed) {
        return points ? sim::crash_everywhere(seed) : run_seed(seed, asked.setup(false));
      },
      [&](std::uint64_t seed, const std::string& wrong) {
        std::printf("seed %lu: %s\n", seed, wrong.c_str());
        if (points)
          std::printf("  replay with: build/release/sim --crash-points 1 --from %lu\n", seed);
        else
          std::printf("  replay with: %s %s\n", argv[0], sim::arguments(seed, asked.setup(false)).c_str());
        if (!points) failed.emplace_back(seed, wrong);
      });
  if (!points && asked.subject == sim::Subject::servers) print_speed(tally.passed);
  for (std::size_t i = 0; i < std::min<std::size_t>(asked.shrink, failed.size()); ++i)
    print_shrunk(argv[0], failed[i].first, shrink(failed[i], asked.setup(false)));
  std::printf("%lu passed, %lu failed\n", tally.passed, tally.failed);
  return tally.failed == 0 ? 0 : 1;
}
