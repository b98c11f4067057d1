// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/directory.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "core/base/limits.h"
#include "net/uv/timer.h"

namespace agent::dns {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;
using core::server::QueryAnswer;

constexpr core::Duration kWait = 5min, kForgottenAfter = 10min, kNoneFor = 1s, kRetry = 1s,
                         kLookupTimeout = 3s;
// For a service that is in the copy. Resolvers wait for a second or more.
constexpr core::Duration kLookupTimeoutWithCopy = 500ms;

}  // namespace

struct Directory::Service {
  Service(net::uv::Loop& loop, std::function<void()> on_time) : timer(loop, std::move(on_time)) {}
  ~Service() { cancellation->cancel(core::server::Cancellation::Mode::drop); }

  bool watched() const { return known && !known->empty(); }
  void answer_waiting() {
    const auto instances = known;
    for (auto& done : std::exchange(waiting, {})) done(instances);
  }

  Instances known;  // null until the first answer
  core::Index index;
  core::Instant used;
  std::shared_ptr<core::server::Cancellation> cancellation = std::make_shared<core::server::Cancellation>();
  std::vector<net::uv::Done<Instances>> waiting;  // for the first answer
  net::uv::Timer timer;  // repeats a failed query of a watched service; forgets one that is not watched
  net::uv::Lifetime lifetime;
};

Directory::Directory(net::uv::Loop& loop, Gateway& gateway)
    : loop_(loop), gateway_(gateway), copy_(loop, gateway) {}
Directory::~Directory() = default;

void Directory::find(const std::string& ns, const std::string& service, net::uv::Done<Instances> done) {
  const Name name = copy_.spelling_of({ns, service});
  const auto found = services_.find(name);
  if (found != services_.end()) {
    auto& one = *found->second;
    one.used = loop_.now();
    if (one.known) return done(one.known);
    return one.waiting.push_back(std::move(done));
  }
  if (!make_room()) return done(Error{Errc::busy, "too many services are being looked up"});
  auto& one = *services_.emplace(name, std::make_unique<Service>(loop_, [this, name] { on_time(name); }))
                   .first->second;
  one.used = loop_.now();
  one.waiting.push_back(std::move(done));
  one.timer.arm(loop_.now() + (copy_.find(name) ? kLookupTimeoutWithCopy : kLookupTimeout));
  ask(name, one);
}

// Forgets the service that was not asked for the longest, unless all are being looked up for the first time.
// Those without instances go first, since anybody can ask for any number of them.
bool Directory::make_room() {
  if (services_.size() < core::limits::kDnsServicesMax) return true;
  const auto worth = [](const Service& service) { return std::pair(service.watched(), service.used); };
  auto oldest = services_.end();
  for (auto one = services_.begin(); one != services_.end(); ++one)
    if (one->second->known && (oldest == services_.end() || worth(*one->second) < worth(*oldest->second)))
      oldest = one;
  if (oldest == services_.end()) return false;
  services_.erase(oldest);
  return true;
}

void Directory::ask(const Name& name, Service& service) {
  auto query = query_of(name);
  query.min_index = service.index.value;
  query.cancellation = service.cancellation;
  if (service.index.value != 0) query.wait = kWait;
  gateway_.query(
      std::move(query),
      service.lifetime.guard([this, name](const core::Result<QueryAnswer>& answer) { heard(name, answer); }));
}

void Directory::heard(const Name& name, const core::Result<QueryAnswer>& answer) {
  const auto at = services_.find(name);
  auto& service = *at->second;
  const auto instances = instances_in(answer);
  if (!instances.ok() && !service.known) service.known = copy_.find(name);
  if (!instances.ok() && service.watched()) {
    service.timer.arm(loop_.now() + kRetry);
    return service.answer_waiting();
  }
  auto waiting = std::exchange(service.waiting, {});
  if (instances.ok()) {
    service.known = *instances;
    // If the index decreases, the state was restored from a snapshot.
    service.index = answer->index < service.index ? core::Index{} : answer->index;
  }
  if (!instances.ok() || (service.watched() && loop_.now() - service.used > kForgottenAfter)) {
    services_.erase(at);
  } else if (service.watched()) {
    service.timer.disarm();
    ask(name, service);
  } else {
    service.timer.arm(loop_.now() + kNoneFor);
  }
  for (auto& done : waiting) done(instances);
}

void Directory::on_time(const Name& name) {
  const auto at = services_.find(name);
  if (at->second->watched()) return ask(name, *at->second);
  if (!at->second->known) at->second->known = copy_.find(name);
  if (at->second->watched()) return at->second->answer_waiting();  // its query is still under way
  auto waiting = std::exchange(at->second->waiting, {});
  services_.erase(at);
  for (auto& done : waiting)
    done(Error{Errc::timeout, "the service lookup timed out: no server has responded yet"});
}

}  // namespace agent::dns
