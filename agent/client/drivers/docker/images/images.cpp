// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/images.h"

#include <algorithm>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

#include "core/base/fields.h"
#include "net/http/target.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using net::http::Method;

constexpr core::Duration kLook = std::chrono::seconds(5);  // interval for checking a pull
// Progress is told at the first look, then rarely, because a task keeps only its last ten events.
constexpr core::Duration kToldEvery = std::chrono::minutes(2);
constexpr std::size_t kPieceBytes = 256 << 10;

struct ImageFound {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Id", &ImageFound::id);
  }
};

std::string key_of(const Images::Wanted& wanted) {
  return wanted.archive ? "archive " + std::to_string(wanted.archive->number()) : wanted.name.text();
}

std::string image_path(const std::string& name) { return "/images/" + net::http::percent_encode(name, true); }

}  // namespace

Images::Ticket Images::get(Wanted wanted, Say say, net::uv::Done<Found> done) {
  const auto key = key_of(wanted);
  const auto ticket = ++last_ticket_;
  const auto [it, first] = pulls_.try_emplace(key);
  it->second.waiters.push_back({ticket, std::move(say), std::move(done)});
  if (!first) return ticket;
  it->second.wanted = std::move(wanted);
  const auto& pull = it->second.wanted;
  if (pull.archive)
    load(key);
  else if (pull.force_pull || pull.name.tag == "latest")
    log_in(key);
  else
    look_for(key);
  return ticket;
}

void Images::give_up(Ticket ticket) {
  for (auto it = pulls_.begin(); it != pulls_.end(); ++it) {
    auto& waiters = it->second.waiters;
    const auto mine = std::find_if(waiters.begin(), waiters.end(),
                                   [&](const auto& waiter) { return waiter.ticket == ticket; });
    if (mine == waiters.end()) continue;
    waiters.erase(mine);
    if (!waiters.empty()) return;
    if (it->second.call) engine_.cancel(*it->second.call);  // this cancels the pull in the engine too
    pulls_.erase(it);
    return;
  }
}

void Images::look_for(const std::string& key) {
  auto& pull = pulls_.at(key);
  pull.call =
      engine_.ask({.target = image_path(pull.wanted.name.text()) + "/json"},
                  [this, key](const Result<core::Bytes>& answer) {
                    if (!answer.ok() && answer.error().code == Errc::not_found) return log_in(key);
                    if (!answer.ok()) return finish(key, answer.error());
                    const auto image = core::from_json<ImageFound>(*answer);
                    finish(key, image.ok() ? Result<Found>(found(image->id, pulls_.at(key).wanted, false))
                                           : image.error());
                  });
}

void Images::log_in(const std::string& key) {
  auto& pull = pulls_.at(key);
  pull.call.reset();
  for (const auto& waiter : pull.waiters) waiter.say("Downloading image " + pull.wanted.name.text());
  logins_.find(pull.wanted.name.registry(), pull.wanted.login,
               lifetime_.guard([this, key](const Result<std::optional<Login>>& login) {
                 const auto it = pulls_.find(key);
                 if (it == pulls_.end() || it->second.call) return;  // cancelled, and maybe started again
                 if (!login.ok() && !it->second.wanted.may_lack_login)
                   return finish(
                       key, Error{Errc::denied, "no login for registry " + it->second.wanted.name.registry() +
                                                    ": " + login.error().detail});
                 this->pull(key, login.ok() ? *login : std::nullopt);
               }));
}

void Images::load(const std::string& key) {
  auto& pull = pulls_.at(key);
  for (const auto& waiter : pull.waiters) waiter.say("Loading image " + pull.wanted.name.text());
  const auto file = pull.wanted.archive;
  struct stat info {};
  const auto size = static_cast<std::size_t>(::fstat(file->number(), &info) == 0 ? info.st_size : 0);
  const auto more = [file] {
    core::Bytes piece(kPieceBytes, '\0');
    const auto n = ::read(file->number(), piece.data(), piece.size());
    piece.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
    return piece;
  };
  net::http::Headers headers;
  headers.set("Content-Type", "application/x-tar");
  pull.call = engine_.ask(
      {.method = Method::post,
       .target = "/images/load?quiet=1",
       .headers = std::move(headers),
       .timeout = pull.wanted.timeout,
       .more = more,
       .more_bytes = size},
      [this, key](const Result<core::Bytes>& answer) {
        if (!answer.ok()) return finish(key, answer.error());
        inspect(key, true,
                Error{Errc::not_found,
                      "the image archive contains no image with the name in the option \"image\""});
      });
}

void Images::pull(const std::string& key, const std::optional<Login>& login) {
  auto& pull = pulls_.at(key);
  const auto& name = pull.wanted.name;
  net::http::Headers headers;
  if (login) headers.set("X-Registry-Auth", registry_auth(*login));
  pull.call = engine_.stream(
      {.method = Method::post,
       .target = "/images/create?fromImage=" + net::http::percent_encode(name.repository) +
                 "&tag=" + net::http::percent_encode(name.digest.empty() ? name.tag : name.digest),
       .headers = std::move(headers),
       .timeout = pull.wanted.timeout},
      [this, key](core::ByteView piece) {
        auto& heard = pulls_.at(key);
        heard.heard_at = loop_.now();
        heard.progress.feed(piece);
      },
      [this, key](const Result<core::Bytes>& answer) { on_pulled(key, answer); });
  pull.heard_at = pull.tell_at = loop_.now();
  watch(key);
}

// Cancels a pull that makes no progress: the engine stops it when the connection is closed.
void Images::watch(const std::string& key) {
  auto& pull = pulls_.at(key);
  pull.watch.emplace(loop_, [this, key] {
    auto& watched = pulls_.at(key);
    const auto now = loop_.now();
    if (now - watched.heard_at >= settings_.pull_activity_timeout) {
      engine_.cancel(*watched.call);
      return finish(key, Error{Errc::timeout, "image pull made no progress for " +
                                                  core::format_duration(settings_.pull_activity_timeout)});
    }
    if (now >= watched.tell_at) {
      watched.tell_at = now + kToldEvery;
      for (const auto& waiter : watched.waiters)
        waiter.say("Pulling image " + watched.wanted.name.text() + ": " + watched.progress.text());
    }
    watched.watch->arm(now + kLook);
  });
  pull.watch->arm(loop_.now() + kLook);
}

void Images::on_pulled(const std::string& key, const Result<core::Bytes>& answer) {
  const auto& pull = pulls_.at(key);
  if (!answer.ok() && answer.error().code == Errc::timeout)
    return finish(key, Error{Errc::timeout, "the pull took longer than image_pull_timeout (" +
                                                core::format_duration(pull.wanted.timeout) + ")"});
  const auto told = answer.ok() ? pull.progress.result()
                                : core::Status(image_error(answer.error().detail, answer.error().code));
  if (told.ok())
    return inspect(
        key, true,
        Error{Errc::not_found, "the container engine reported success, but does not have the image"});
  // The image may have been built on this node and be in no registry.
  if (told.error().code == Errc::not_found && !pull.wanted.force_pull)
    return inspect(key, false, told.error());
  finish(key, told.error());
}

void Images::inspect(const std::string& key, bool fetched, const Error& missing) {
  auto& pull = pulls_.at(key);
  pull.call =
      engine_.ask({.target = image_path(pull.wanted.name.text()) + "/json"},
                  [this, key, fetched, missing](const Result<core::Bytes>& answer) {
                    if (!answer.ok())
                      return finish(key, answer.error().code == Errc::not_found ? missing : answer.error());
                    const auto image = core::from_json<ImageFound>(*answer);
                    if (!image.ok()) return finish(key, image.error());
                    const auto& wanted = pulls_.at(key);
                    if (!fetched)
                      for (const auto& waiter : wanted.waiters)
                        waiter.say("Image " + wanted.wanted.name.text() +
                                   " was not found in a registry: using the copy on this node");
                    finish(key, found(image->id, wanted.wanted, fetched));
                  });
}

// An image that a task has pulled may have further names, which an operator gave it.
Images::Found Images::found(const std::string& id, const Wanted& wanted, bool fetched) const {
  const auto name = wanted.name.text();
  const auto kept = kept_.find(id);
  return {id, name, fetched || (kept != kept_.end() && kept->second.names.contains(name))};
}

void Images::finish(const std::string& key, const Result<Found>& result) {
  const auto over = std::make_shared<decltype(pulls_)::node_type>(pulls_.extract(key));
  loop_.defer([over] {});  // it may be executing this callback
  auto& pull = over->mapped();
  if (pull.watch) pull.watch->disarm();
  for (const auto& waiter : std::exchange(pull.waiters, {})) {
    if (result.ok())
      waiter.done(result);
    else
      waiter.done(core::within(
          "Failed to " + std::string(pull.wanted.archive ? "load " : "pull ") + pull.wanted.name.text(),
          result.error()));
  }
}

void Images::use(const std::string& user, const Found& image) {
  if (!image.fetched || !settings_.remove_images) return;
  auto& kept = kept_[image.id];
  ++kept.users[user];
  kept.names.insert(image.name);
  kept.removal.reset();
}

void Images::release(const std::string& user) {
  for (auto& [id, kept] : kept_) {
    const auto it = kept.users.find(user);
    if (it == kept.users.end() || --it->second > 0) continue;
    kept.users.erase(it);
    if (!kept.users.empty()) continue;
    kept.removal.emplace(loop_, [this, image = id] { remove(image); });
    kept.removal->arm(loop_.now() + settings_.image_delay);
  }
}

// Removes only the names under which tasks pulled the image; other names were given by other users. The
// engine refuses while a container uses the image.
void Images::remove(const std::string& id) {
  const auto gone = std::make_shared<decltype(kept_)::node_type>(kept_.extract(id));
  loop_.defer([gone] {});  // its timer is executing this call
  for (const auto& name : gone->mapped().names)
    engine_.ask({.method = Method::delete_, .target = image_path(name)},
                [log = log_, name](const Result<core::Bytes>& removed) {
                  if (removed.ok())
                    LOG(log, debug, "an image that no task uses any more was removed", {"image", name});
                  else if (removed.error().code != Errc::not_found && removed.error().code != Errc::conflict)
                    LOG(log, warn, "cannot remove an image", {"image", name}, {"error", removed.error()});
                });
}

}  // namespace agent::client::docker
