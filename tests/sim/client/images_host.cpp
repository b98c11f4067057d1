// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/images_host.h"

#include "tests/sim/client/allocs.h"

namespace sim::client {
namespace {

namespace images = core::client::images;

constexpr core::Duration kImageDelay = 3s, kStallTimeout = 4s, kPullTimeout = 10s;
constexpr const char* kCopyPrefix = "copy of ";

bool is_same_pull(const images::Wanted& a, const images::Wanted& b) {
  return a.name == b.name && a.from == b.from && a.login == b.login;
}

}  // namespace

ImagesHost::ImagesHost(Machine& machine, bool own_store)
    : machine_(machine),
      own_store_(own_store),
      store_(own_store ? machine.own_images : machine.engine_images),
      timers_(machine.world),
      manager_(
          machine.world, [this](images::Output& out) { carry_out(out); },
          images::ImageManager::Settings{own_store, true, kImageDelay,
                                         own_store ? core::Duration::zero() : kStallTimeout},
          store_.access) {
  store_.owed.clear();
  manager_.tell(core::client::Woke{});
}

ImagesHost::Use ImagesHost::released_with(Ticket ticket) {
  return {nullptr, timers_.guard([this, ticket](const void*) {
            held_.erase(ticket);
            if (const auto waiter = waiters_.find(ticket); waiter != waiters_.end()) waiter->second.done = {};
            timers_.in({}, [this, ticket] {
              manager_.tell(images::Release{ticket});
              waiters_.erase(ticket);
            });
          })};
}

ImagesHost::Use ImagesHost::get(const core::model::Task& task, const std::string& login, Done<Image> done) {
  const auto name = option_of(task, "image");
  const Wanted wanted{name,
                      name == kFixedImage    ? Wanted::From::node
                      : name == kMovingImage ? Wanted::From::registry
                                             : Wanted::From::registry_only,
                      login,
                      kPullTimeout,
                      "",
                      "default",
                      name == kFixedImage ? kCopyPrefix : ""};
  const auto ticket = ++last_ticket_;
  waiters_[ticket] = {wanted, std::move(done), machine_.world.now()};
  manager_.tell(images::Want{ticket, wanted});
  timers_.in(kPullTimeout + 2s, [this, ticket, name] {
    check(waiters_.contains(ticket) ? "a task still waits for " + name + " after its timeout" : "");
  });
  return released_with(ticket);
}

ImagesHost::Use ImagesHost::hold(const Image& image) {
  manager_.tell(images::Hold{++last_ticket_, image});
  return released_with(last_ticket_);
}

void ImagesHost::carry_out(images::Output& out) {
  if (out.access) store_.access = *out.access;
  for (const auto& image : out.used) store_.used[image.name] = machine_.world.wall();
  for (const auto call : out.calls.cancelled)
    if (pulls_.contains(call)) failed_[pulls_.at(call).name] = machine_.world.now();
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) {
    pulls_.erase(call);
    copying_.erase(call);
  }
  for (const auto& [ticket, image] : out.found) {
    const auto waiter = waiters_.extract(ticket).mapped();
    check(check_answer(waiter, image));
    if (image.ok() && image->fetched) store_.owed.insert(image->id);
    if (!waiter.done) continue;
    if (image.ok()) held_[ticket] = *image;
    waiter.done(image);
  }
  check(check_images_in_use());
}

void ImagesHost::begin(core::CallId call, const images::Find& request) {
  const Done<Image> reply = manager_.reply_to<images::Replied>(call);
  const auto& name = waiters_.at(request.ticket).wanted.name;
  if (!own_store_ && machine_.engine.away()) return reply(no_engine());
  if (!store_.names.contains(name)) return reply(core::Error{core::Errc::not_found, "no such image"});
  reply(Image{store_.names.at(name), name});
}

void ImagesHost::begin(core::CallId call, const images::Fetch& request) {
  const Done<Image> reply = manager_.reply_to<images::Replied>(call);
  const auto& waiter = waiters_.at(request.ticket);
  check(check_fetch(waiter));
  const auto wanted = pulls_[call] = waiter.wanted;
  const auto pulled = [=, this](const core::Result<std::string>& id) {
    if (pulls_.erase(call) == 0) return;
    if (const auto asker = waiters_.find(request.ticket); asker != waiters_.end())
      asker->second.limited = !id.ok() && id.error().code == core::Errc::busy;
    if (!id.ok()) failed_[wanted.name] = machine_.world.now();
    if (!id.ok()) return reply(id.error());
    store_.ids.insert(store_.names[wanted.name] = *id);
    store_.used[wanted.name] = machine_.world.wall();
    reply(Image{*id, wanted.name, !own_store_, wanted.login});
  };
  machine_.registry.pull(wanted.name, wanted.login, timers_.guard([this, call] {
    manager_.tell(images::Progress{call, "some layers"});
  }),
                         timers_.guard(pulled));
}

// The cluster has a copy half of the time.
void ImagesHost::begin(core::CallId call, const images::FetchCopy& request) {
  const Done<Image> reply = manager_.reply_to<images::Replied>(call);
  const auto& waiter = waiters_.at(request.ticket);
  const auto& wanted = waiter.wanted;
  check(wanted.copy_prefix.empty() ? "a task with force_pull gets the cluster's copy" : "");
  check(failed_.contains(wanted.name) ? ""
                                      : "the cluster's copy is used although the registry has not failed");
  copying_.insert(call);
  timers_.in(timers_.rng().jitter(500ms), [this, call, reply, name = kCopyPrefix + wanted.name] {
    if (copying_.erase(call) == 0) return;
    if (timers_.rng().chance(500)) return reply(core::Error{core::Errc::not_found, "no copy"});
    store_.ids.insert(store_.names[name] = name);
    store_.used[name] = machine_.world.wall();
    reply(Image{name, name, !own_store_});
  });
}

// The store may have an image whose pull the agent has not seen end.
void ImagesHost::begin(core::CallId call, const images::Confirm& request) {
  const bool is_unnoted = own_store_ && !store_.access.contains(request.image.id);
  check(is_unnoted ? "" : "a task asks the registry about an image that it has");
  const Done<core::Unit> reply = manager_.reply_to<images::Replied>(call);
  reply(core::ok_status());
}

void ImagesHost::begin(core::CallId call, const images::Survey&) {
  images::Stock stock;
  if (own_store_)
    for (const auto& [name, id] : store_.names)
      stock.images.push_back({.name = name, .digest = id, .last_used = {store_.used.at(name)}});
  stock.disk_short = own_store_ && timers_.rng().chance(200);
  manager_.reply_to<images::Replied>(call)(core::Result<images::Stock>(stock));
}

// An engine takes its time, and the agent's store also drops what has neither a name nor a holder.
void ImagesHost::begin(core::CallId call, const images::Remove& request) {
  const Done<core::Unit> reply = manager_.reply_to<images::Replied>(call);
  timers_.in(timers_.rng().jitter(own_store_ ? 10ms : 1000ms), [=, this] {
    if (!own_store_ && machine_.engine.away()) return reply(no_engine());
    check(own_store_ && !(pulls_.empty() && copying_.empty()) ? "layers are removed during a pull" : "");
    for (const auto& image : request.images) {
      machine_.world.say(image.digest + " is removed");
      store_.ids.erase(image.digest);
      store_.owed.erase(image.digest);
      std::erase_if(store_.names, [&](const auto& one) { return one.second == image.digest; });
    }
    if (own_store_) {
      store_.ids.clear();
      for (const auto& [name, id] : store_.names) store_.ids.insert(id);
      for (const auto& image : request.held) store_.ids.insert(image.id);
    }
    check(check_images_in_use());
    reply(core::ok_status());
  });
}

void ImagesHost::check(std::string breach) const {
  if (!breach.empty()) machine_.world.fail(std::move(breach));
}

// Tasks with the same login share a pull, and a registry that limits its rate is not asked again at once.
std::string ImagesHost::check_fetch(const Waiter& waiter) const {
  for (const auto& [call, other] : pulls_)
    if (is_same_pull(other, waiter.wanted)) return waiter.wanted.name + " is pulled twice at the same time";
  return waiter.limited ? waiter.wanted.name + " is pulled again right after status 429" : "";
}

// A task neither gains nor suffers by the login of another, and a moved tag is noticed.
std::string ImagesHost::check_answer(const Waiter& waiter, const core::Result<Image>& image) const {
  const auto& wanted = waiter.wanted;
  if (!image.ok())
    return image.error().code == core::Errc::denied &&
                   !image.error().detail.ends_with("login:" + wanted.login)
               ? wanted.name + " is refused for the login of another task"
               : "";
  if (image->name == kCopyPrefix + wanted.name) return "";
  if (wanted.from == Wanted::From::registry_only && image->record != wanted.login)
    return wanted.name + " is pulled with the login of another task";
  return machine_.registry.had_since(wanted.name, image->id, waiter.since - 100ms)
             ? ""
             : "a task gets " + image->id + " after the tag has moved";
}

std::string ImagesHost::check_images_in_use() const {
  for (const auto& [ticket, image] : held_)
    if (!store_.ids.contains(image.id)) return image.id + " is removed while a task holds it";
  return "";
}

}  // namespace sim::client
