// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/images.h"

#include <utility>

#include "core/model/job/ingress.h"

namespace agent::client::docker {
namespace {

struct ImageWait final : SetupStep {
  std::shared_ptr<manager::Image> image;
  net::uv::Lifetime lifetime;
};

// The blobs must outlast the work of the back end.
struct PushedFetch final : SetupStep {
  std::unique_ptr<SetupStep> blobs, load;
};

bool has_own_login(const Images::Wanted& wanted) {
  return wanted.login && !(wanted.login->user.empty() && wanted.login->password.empty());
}

manager::Wanted for_manager(const Images::Wanted& wanted) {
  using From = manager::Wanted::From;
  if (!wanted.pushed.empty()) return {wanted.name.text(), From::pushed, "", wanted.timeout, wanted.shown};
  const auto login = wanted.login.value_or(Login{});
  // The ingress must start while the registry is away.
  const bool refreshes =
      wanted.refresh || (wanted.name.tag == "latest" && wanted.ns != core::model::kIngressNamespace);
  return {wanted.name.text(),
          wanted.archive      ? From::archive
          : wanted.force_pull ? From::registry_only
          : refreshes         ? From::registry
                              : From::node,
          core::to_json(std::vector<std::string>{login.user, login.password, login.server,
                                                 login.identity_token, wanted.may_lack_login ? "soft" : "",
                                                 has_own_login(wanted) ? "" : wanted.ns}),
          wanted.timeout};
}

}  // namespace

// Without an engine, the process that pulls detects a stalled connection itself.
Images::Images(net::uv::Loop& loop, BackEnd& back_end, const config::DockerSettings& settings, bool own_store)
    : loop_(loop),
      back_end_(back_end),
      logins_(loop, settings),
      machine_(
          loop, [this](manager::Output& out) { carry_out(out); },
          manager::ImageManager::Settings{
              own_store, settings.remove_images, settings.image_delay,
              own_store ? core::Duration::zero() : settings.pull_activity_timeout}) {
  machine_.tell(core::client::Woke{});
}

// The last copy of the result releases the ticket.
std::shared_ptr<manager::Image> Images::released_with(manager::Ticket ticket) {
  auto release = lifetime_.guard([this, ticket] {
    loop_.defer(lifetime_.guard([this, ticket] {
      machine_.tell(manager::Release{ticket});
      waiters_.erase(ticket);
    }));
  });
  return {new manager::Image, [release](const manager::Image* image) mutable {
            delete image;
            release();
          }};
}

std::unique_ptr<SetupStep> Images::get(Wanted wanted, Say say, net::uv::Done<Held> done) {
  const manager::Want input{++last_ticket_, for_manager(wanted)};
  auto wait = std::make_unique<ImageWait>();
  wait->image = released_with(input.ticket);
  const auto found = [&image = wait->image,
                      done = std::move(done)](const core::Result<manager::Image>& result) {
    if (!result.ok()) return done(result.error());
    *image = *result;
    done(Held(image));
  };
  waiters_[input.ticket] = {std::move(wanted), wait->lifetime.guard(std::move(say)),
                            wait->lifetime.guard(found)};
  machine_.tell(input);
  return wait;
}

Images::Held Images::hold(manager::Image image) {
  auto held = released_with(++last_ticket_);
  *held = image;
  machine_.tell(manager::Hold{last_ticket_, std::move(image)});
  return held;
}

void Images::prune(net::uv::Done<manager::Listing> done) {
  prunes_.push_back(std::move(done));
  machine_.tell(manager::Prune{});
}

void Images::carry_out(manager::Output& out) {
  for (const auto& image : out.used) back_end_.note_use(image.name);
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) calls_.erase(call);
  for (const auto& remark : out.remarks)
    loop_.defer([say = waiters_.at(remark.first).say, text = remark.second] { say(text); });
  for (const auto& found : out.found)
    loop_.defer([done = waiters_.extract(found.first).mapped().done, image = found.second] { done(image); });
  for (const auto& removed : out.pruned) {
    prunes_.front()(removed);
    prunes_.pop_front();
  }
}

// In the next turn of the loop, because the work that calls this is destroyed then.
template <class T>
net::uv::Done<T> Images::reply(core::CallId call) {
  return lifetime_.guard([this, call](const core::Result<T>& result) {
    loop_.defer(lifetime_.guard([this, call, result] {
      calls_.erase(call);
      machine_.reply_to<manager::Replied>(call)(result);
    }));
  });
}

void Images::begin(core::CallId call, const manager::Find& request) {
  calls_[call] = back_end_.find(waiters_.at(request.ticket).wanted, reply<manager::Image>(call));
}

Images::Say Images::progress_of(core::CallId call) {
  return [this, call](const std::string& text) { machine_.tell_soon(manager::Progress{call, text}); };
}

// The task's own login comes first, then that of its namespace, then the node's.
void Images::begin(core::CallId call, const manager::Fetch& request) {
  const auto& wanted = waiters_.at(request.ticket).wanted;
  calls_[call] = nullptr;
  if (!wanted.pushed.empty()) return fetch_pushed(call, wanted);
  if (wanted.archive) {
    calls_[call] = back_end_.fetch(wanted, progress_of(call), reply<manager::Image>(call));
    return;
  }
  if (wanted.supply == nullptr || has_own_login(wanted)) return pull(call, wanted, core::ok_status());
  const auto answered = [this, call, wanted](const core::Result<core::model::RegistryLogin>& login) {
    auto with = wanted;
    if (login.ok() && !login->user.empty())
      with.login =
          Login{.user = login->user, .password = login->password, .server = "", .identity_token = ""};
    pull(call, std::move(with), login.ok() ? core::ok_status() : login.error());
  };
  wanted.supply->login(wanted.alloc, wanted.name.registry(), lifetime_.guard(answered));
}

// If the servers have not said whether there is a login, a refusal by the registry may pass.
void Images::pull(core::CallId call, Wanted wanted, const core::Status& asked_servers) {
  if (!calls_.contains(call)) return;
  const auto done = [asked_servers,
                     reply = reply<manager::Image>(call)](const core::Result<manager::Image>& image) {
    if (image.ok() || asked_servers.ok() || image.error().code != core::Errc::denied) return reply(image);
    reply(core::Error{core::Errc::unavailable, image.error().detail +
                                                   "; the servers did not give the namespace's login: " +
                                                   asked_servers.error().detail});
  };
  const auto registry = wanted.name.registry();
  const auto own = wanted.login;
  auto fetch = [this, call, done,
                with = std::move(wanted)](const core::Result<std::optional<Login>>& login) mutable {
    if (!calls_.contains(call)) return;
    if (!login.ok() && !with.may_lack_login)
      return done(core::Error{core::Errc::denied,
                              "no login for registry " + with.name.registry() + ": " + login.error().detail});
    with.login = login.ok() ? *login : std::nullopt;
    calls_[call] = back_end_.fetch(with, progress_of(call), done);
  };
  logins_.find(registry, own, lifetime_.guard(fetch));
}

void Images::fetch_pushed(core::CallId call, const Wanted& wanted) {
  auto work = std::make_unique<PushedFetch>();
  const auto supplied = [this, call, wanted,
                         &load = work->load](const core::Result<images::Supplied>& blobs) {
    if (!blobs.ok()) return reply<manager::Image>(call)(blobs.error());
    auto with = wanted;
    with.blobs = *blobs;
    load = back_end_.fetch(with, progress_of(call), reply<manager::Image>(call));
  };
  work->blobs = wanted.supply->get({wanted.ns, wanted.pushed}, progress_of(call), supplied);
  calls_[call] = std::move(work);
}

void Images::begin(core::CallId call, const manager::Survey&) {
  reply<manager::Stock>(call)(back_end_.survey());
}

void Images::begin(core::CallId call, const manager::Remove& request) {
  calls_[call] = back_end_.remove(request, reply<core::Unit>(call));
}

}  // namespace agent::client::docker
