// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/overload.h"

#include <csignal>
#include <deque>
#include <future>

#include "net/uv/timer.h"

namespace bench {
namespace {

using namespace placing;

// Users with open connections to all servers, who pay no heed to refusals.
class Flood {
 public:
  struct Outcome {
    std::uint64_t accepted = 0, refused = 0, failed = 0;
    std::vector<double> waits_ms = {};  // of the accepted
    double seconds = 0;
    double rate(std::uint64_t count) const { return static_cast<double>(count) / seconds; }
  };
  using Make = std::function<HttpRequest()>;

  Flood(const Cluster& cluster, std::size_t users) {
    for (std::size_t i = 0; i < users; ++i)
      idle_.push_back(&users_.emplace_back(loop_, cluster.api(i % cluster.size())));
    const auto greeting = [] { return HttpRequest{"/v1/status/peers", ""}; };
    for (std::size_t opened = 0; opened < users;)
      opened += std::max<std::size_t>(1, offer(greeting, 1s, 1e6, 16).accepted);
  }

  // Sends at this rate, as long as fewer than `in_flight` requests are open.
  Outcome offer(const Make& make, Seconds lasts, double per_second, std::size_t in_flight) {
    Outcome out;
    double sent = 0;
    const auto begun = Clock::now();
    net::uv::Timer timer(loop_, [&] {
      out.seconds = seconds_since(begun);
      const bool over = out.seconds >= lasts.count();
      if (over && idle_.size() == users_.size()) return loop_.stop();
      for (; !over && sent < out.seconds * per_second && !idle_.empty() &&
             users_.size() - idle_.size() < in_flight;
           ++sent)
        send_one(make(), out);
      timer.arm(loop_.now() + 1ms);
    });
    timer.arm(loop_.now());
    loop_.run();
    return out;
  }

 private:
  struct Sender {
    Sender(net::uv::Loop& loop, Target to) : client(loop), server(std::move(to)) {}
    net::http::Client client;
    Target server;
  };

  void send_one(HttpRequest request, Outcome& out) {
    auto* const user = idle_.front();
    idle_.pop_front();
    send(user->client, user->server, std::move(request),
         [this, user, &out, asked = Clock::now()](const core::Result<net::http::Response>& answer) {
           idle_.push_back(user);
           if (answer.ok() && answer->status == 200) {
             ++out.accepted;
             out.waits_ms.push_back(seconds_since(asked) * 1000);
           } else if (answer.ok() && answer->status == 429 && answer->headers.find("Retry-After")) {
             ++out.refused;
           } else if (out.failed++ == 0) {
             std::fprintf(stderr, "%s\n",
                          (answer.ok() ? answer->body.text() : answer.error().detail).c_str());
           }
         });
  }

  net::uv::Loop loop_;
  std::deque<Sender> users_;
  std::deque<Sender*> idle_;
};

}  // namespace

Steadiness::Steadiness(Site& site)
    : site_(site),
      term_(site.cluster.term()),
      dialed_(site.clients->counts().dialed),
      failed_(site.clients->counts().failed) {}

void Steadiness::check(const std::string& what) const {
  const auto& counts = site_.clients->counts();
  const auto down = User(site_.api).ask("/v1/nodes?filter=Status!=ready");
  site_.expect(down.ok(), "listing the nodes");
  for (const auto& [name, count] : std::vector<std::pair<std::string, std::uint64_t>>{
           {"elections", site_.cluster.term() - term_},
           {"failed requests of clients", counts.failed - failed_},
           {"nodes falsely down", counts.revived + count_of(down.body, "\"NodePool\"")},
           {"new connections of clients", counts.dialed - dialed_}}) {
    site_.expect(count == 0, "avoiding " + name);
    site_.add(what + ", " + name, static_cast<double>(count), "");
  }
}

void force_election(Site& site) {
  const auto& counts = site.clients->counts();
  const std::uint64_t dialed = counts.dialed, beats = counts.beats;
  User user(site.api);
  const auto old = user.ask("/v1/status/leader").body;
  site.agent.signal(SIGSTOP);
  site.expect(await([&] {
                const auto now = user.ask("/v1/status/leader?stale").body;
                return count_of(now, "127.0.0.1") > 0 && now != old;
              }),
              "the election");
  site.agent.signal(SIGCONT);
  site.expect(await([&] { return counts.beats >= beats + kNodes / 2; }), "sending heartbeats");
  site.add("secured: an election, new connections of clients", static_cast<double>(counts.dialed - dialed),
           "");
}

void overload() {
  constexpr std::size_t kFlooding = 4500;
  Site site(scaled(500), Cluster::Kind::initialized, true);
  if (!site.valid()) return site.add("overload", 0, "");
  const Jobs jobs{.name = "flood", .type = "batch"};
  std::uint64_t made = 0;
  const auto make = [&] { return jobs.request(made++); };
  const auto latency = [&] {
    const auto rate = http_placements(
        site.api, 100, 1, [&](auto) { return make(); }, 5s);
    site.expect(rate.failed == 0, "placing single jobs");
    return rate.p50_ms;
  };
  const Steadiness steadiness(site);
  Flood flood(site.cluster, kFlooding);
  const auto before = latency();
  double best = 0;
  for (const std::size_t in_flight : {32, 128}) {
    const auto calm = flood.offer(make, 8s, 1e6, in_flight);
    best = std::max(best, calm.rate(calm.accepted));
  }
  auto beside = std::async(std::launch::async, [&] {
    const Jobs own{.name = "beside", .type = "batch"};
    std::this_thread::sleep_for(15s);  // the figure is of the lasting flood, not of its onset
    return http_placements(
        site.cluster.managed_api(site.cluster.follower()), 30, 1,
        [&](auto number) { return own.request(number); }, 5s);
  });
  const auto flooded = flood.offer(make, 1min, 3 * best, kFlooding);
  const auto other = beside.get();
  std::this_thread::sleep_for(10s);
  const auto after = latency();
  site.expect(flooded.failed == 0, "answering " + std::to_string(flooded.failed) + " requests");
  site.add("overload: best rate of jobs without it", best, "/s");
  site.add("overload: offered, against the best",
           flooded.rate(flooded.accepted + flooded.refused + flooded.failed) / best, "x");
  site.add("overload: accepted, against the best", flooded.rate(flooded.accepted) / best, "x");
  site.add("overload: wait of an accepted job, p99", percentile(flooded.waits_ms, 99), "ms");
  site.add("overload: until another token's job is placed", other.p50_ms, "ms");
  site.add("overload: another token's jobs that failed, of 30", static_cast<double>(other.failed), "");
  site.add("overload: until a single job is placed, before", before, "ms");
  site.add("overload: until a single job is placed, 10 s after", after, "ms");
  steadiness.check("overload");
}

}  // namespace bench
