// SPDX-License-Identifier: MPL-2.0
#include "core/client/images/image_manager.h"

#include <algorithm>

namespace core::client::images {
namespace {

using From = Wanted::From;

// A task keeps only its last ten events.
constexpr Duration kFirstProgress = 5s, kNextProgress = 2min;
constexpr Duration kCollectEvery = 30s;
constexpr unsigned kPullRetries = 2;

// A registry that limits its rate (Errc::busy) is left alone until the task's next start.
bool may_pass(const Error& error) { return error.code == Errc::unavailable || error.code == Errc::rejected; }

const std::string& shown_name(const Wanted& wanted) {
  return wanted.shown.empty() ? wanted.name : wanted.shown;
}

// An engine reports no progress while it loads an image.
bool reports_progress(const Wanted& wanted) {
  return wanted.from != From::archive && wanted.from != From::pushed;
}

// An image that was fetched by its tag may be used by its digest. An engine removes both names together.
bool uses(const Image& held, const std::string& name, const std::string& id) {
  return held.id == id && (held.name == name || held.name.find('@') != std::string::npos);
}

// The names of archives, pushed images and the cluster's copies belong to one user already. An export runs
// nothing, and has the registry confirm the image.
bool is_from_registry(const Wanted& wanted, const Image& image) {
  return wanted.from != From::archive && wanted.from != From::pushed && wanted.from != From::node_only &&
         (wanted.copy_prefix.empty() || !image.name.starts_with(wanted.copy_prefix));
}

bool names_digest(const Wanted& wanted) { return wanted.name.find('@') != std::string::npos; }

std::string announcement(const Wanted& wanted) {
  if (wanted.from == From::pushed) return "Fetching pushed image " + shown_name(wanted);
  return (wanted.from == From::archive ? "Loading image " : "Downloading image ") + wanted.name;
}

}  // namespace

Output ImageManager::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  for (auto it = pulls_.begin(); it != pulls_.end();) {
    auto& pull = it->second;
    if (!pull.waiters.empty()) look_at(pull);
    if (pull.waiters.empty() && pull.call != 0) outbox_.cancel(pull.call);
    it = pull.waiters.empty() ? pulls_.erase(it) : std::next(it);
  }
  collect();
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

std::optional<Instant> ImageManager::next_deadline() const {
  auto next = collect_at_;
  for (const auto& [key, pull] : pulls_) {
    for (const auto& [ticket, waiter] : pull.waiters) next = earlier(next, timeout_of(pull, waiter));
    if (pull.stage == Stage::pausing) next = earlier(next, pull.retry_at);
    if (pull.stage != Stage::fetching) continue;
    if (!pull.progress.empty()) next = earlier(next, pull.report_at);
    if (settings_.stall_timeout > Duration::zero() && reports_progress(pull.wanted))
      next = earlier(next, pull.heard_at + settings_.stall_timeout);
  }
  return next;
}

// ---- users ---------------------------------------------------------------------------------------

void ImageManager::on(const Want& in) {
  const auto& wanted = in.wanted;
  const Key key{wanted.name,
                wanted.from,
                wanted.login,
                wanted.ns,
                wanted.copy_prefix,
                wanted.confirms,
                wanted.from == From::archive ? in.ticket : 0};
  auto& pull = pulls_.try_emplace(key, Pull{wanted}).first->second;
  pull.waiters.emplace(in.ticket, Waiter{wanted.timeout, now_.at});
  if (pull.began) out_.remarks.emplace_back(in.ticket, announcement(wanted));
}

void ImageManager::on(const Release& in) {
  for (auto& [key, pull] : pulls_) pull.waiters.erase(in.ticket);
  const auto held = held_.extract(in.ticket);
  if (!held) return;
  const auto& image = out_.used.emplace_back(std::move(held.mapped()));
  for (auto& [own, last_used] : fetched_)
    if (uses(image, own.first, own.second)) last_used = now_.wall;
}

void ImageManager::hold(Ticket ticket, const Image& image) {
  held_.emplace(ticket, image);
  out_.used.push_back(image);
  if (image.fetched && settings_.removes) fetched_[{image.name, image.id}] = now_.wall;
}

// ---- access --------------------------------------------------------------------------------------

// An earlier release has not noted with which login it pulled an image.
void ImageManager::on(const Adopt& in) {
  grant(in.image.id, in.ns, in.image.fetched ? Origin::login : Origin::unknown);
}

// An engine also has the operator's own images, which are for all. The own store has only those of tasks.
bool ImageManager::may_use(const Wanted& wanted, const Image& image) const {
  if (!is_from_registry(wanted, image)) return true;
  const auto found = access_.find(image.id);
  const auto access = found == access_.end() ? Access{} : found->second;
  return access.origin == Origin::open || (access.origin == Origin::unknown && !settings_.own_store) ||
         std::ranges::count(access.namespaces, wanted.ns) > 0;
}

// An engine has an image a moment before it answers the pull.
bool ImageManager::may_be_arriving(const Pull& pull, const Image& image) const {
  return is_from_registry(pull.wanted, image) && !access_.contains(image.id) &&
         std::ranges::any_of(pulls_, [&](const auto& other) {
           return other.second.stage == Stage::fetching && other.second.wanted.name == pull.wanted.name &&
                  other.second.wanted.ns != pull.wanted.ns;
         });
}

// An image that the registry has given without a namespace's login stays open.
void ImageManager::grant(const std::string& id, const std::string& ns, Origin origin) {
  auto& access = access_[id];
  const auto before = access;
  if (access.origin == Origin::unknown || origin == Origin::open) access.origin = origin;
  if (access.origin == Origin::open)
    access.namespaces.clear();
  else if (std::ranges::count(access.namespaces, ns) == 0)
    access.namespaces.push_back(ns);
  if (access != before) out_.access = access_;
}

void ImageManager::forget_access(const std::function<bool(const std::string& id)>& is_gone) {
  const auto is_obsolete = [&](const auto& entry) {
    return is_gone(entry.first) &&
           std::ranges::none_of(held_, [&](const auto& held) { return held.second.id == entry.first; });
  };
  if (std::erase_if(access_, is_obsolete) > 0) out_.access = access_;
}

// ---- pulls ---------------------------------------------------------------------------------------

// Sets the stage and makes its call.
void ImageManager::enter(Pull& pull, Stage stage) {
  pull.stage = stage;
  const auto ticket = pull.waiters.begin()->first;
  const bool asks_registry = stage == Stage::confirming || stage == Stage::authorizing;
  pull.call = outbox_.call(stage == Stage::fetching  ? Request(Fetch{ticket})
                           : stage == Stage::copying ? Request(FetchCopy{ticket})
                           : asks_registry           ? Request(Confirm{ticket, pull.found})
                                                     : Request(Find{ticket}));
  pull.heard_at = now_.at;
  if (stage != Stage::fetching || pull.began) return;
  pull.began = now_.at;
  pull.report_at = now_.at + kFirstProgress;
  say(pull, announcement(pull.wanted));
}

void ImageManager::on(const Progress& in) {
  for (auto& [key, pull] : pulls_)
    if (pull.call == in.call) {
      pull.heard_at = now_.at;
      pull.progress = in.text;
    }
}

void ImageManager::on(const Replied& in) {
  if (in.call == collecting_ && !removing_) return on_surveyed(in.as<Stock>());
  if (in.call == collecting_) {
    if (const auto* removed = in.result.ok() ? std::get_if<Removed>(&*in.result) : nullptr)
      forget_access([&](const std::string& id) { return std::ranges::count(removed->ids, id) > 0; });
    return end_collection(in.result.ok() ? Result<Listing>(*removing_) : in.result.error());
  }
  for (auto& [key, pull] : pulls_) {
    if (pull.call != in.call) continue;
    pull.call = 0;
    if (pull.stage == Stage::confirming)
      on_confirmed(pull, in.as<Unit>());
    else if (pull.stage == Stage::authorizing)
      on_authorized(pull, in.as<Unit>());
    else
      on_reply(pull, in.as<Image>());
  }
}

void ImageManager::on_reply(Pull& pull, const Result<Image>& image) {
  const auto from = pull.wanted.from;
  const bool missing = !image.ok() && image.error().code == Errc::not_found;
  if (pull.stage == Stage::finding) return on_found(pull, image);
  if (pull.stage == Stage::copying) return on_copied(pull, image);
  if (pull.stage == Stage::falling_back) {
    if (image.ok() && !may_use(pull.wanted, *image)) return on_failed(pull, pull.failure);
    if (image.ok())
      say(pull, "Image " + pull.wanted.name + " was not found in a registry: using the copy on this node");
    return missing ? on_failed(pull, pull.failure) : finish(pull, image);
  }
  // The image may have been built on this node.
  if (missing && (from == From::node || from == From::registry)) {
    pull.failure = image.error();
    return enter(pull, Stage::falling_back);
  }
  if (!image.ok()) return on_failed(pull, image.error());
  from == From::archive || from == From::pushed ? finish(pull, image) : on_pulled(pull, *image);
}

void ImageManager::on_pulled(Pull& pull, const Image& image) {
  const auto& wanted = pull.wanted;
  pull.found = image;
  // An engine may answer a repeated pull of a digest without asking the registry.
  const bool may_be_cached = !settings_.own_store && names_digest(wanted);
  if (may_be_cached && !may_use(wanted, image)) return enter(pull, Stage::authorizing);
  if (!may_be_cached || !access_.contains(image.id))
    grant(image.id, wanted.ns, image.by_login ? Origin::login : Origin::open);
  wanted.from == From::node || !names_digest(wanted) ? on_confirmed(pull, ok_status()) : finish(pull, image);
}

// The registry may have dropped the node's image, and give another for the tag. Otherwise the pull fails as
// on a node that lacks the image.
void ImageManager::on_authorized(Pull& pull, const Status& answer) {
  if (answer.ok()) return on_confirmed(pull, answer);
  pull.began ? on_failed(pull, answer.error()) : enter(pull, Stage::fetching);
}

void ImageManager::on_found(Pull& pull, const Result<Image>& image) {
  if (!image.ok() && image.error().code == Errc::not_found && pull.wanted.from != From::node_only)
    return enter(pull, Stage::fetching);
  if (image.ok() && (!may_use(pull.wanted, *image) || may_be_arriving(pull, *image))) {
    pull.found = *image;
    return enter(pull, Stage::authorizing);
  }
  if (!image.ok() || image->doubt.empty() || !pull.wanted.confirms) return finish(pull, image);
  pull.found = *image;
  const auto known = entitled_.find(image->id);
  if (known != entitled_.end() && known->second.contains(pull.wanted.ns))
    return on_confirmed(pull, ok_status());
  enter(pull, Stage::confirming);
}

void ImageManager::on_confirmed(Pull& pull, const Status& answer) {
  if (answer.ok() && !settings_.own_store) entitled_[pull.found.id].insert(pull.wanted.ns);
  pull.found.doubt = answer.ok() ? "" : pull.found.doubt + ": " + answer.error().detail;
  finish(pull, pull.found);
}

// The registry has not given the image, or not in time.
void ImageManager::on_failed(Pull& pull, const Error& error) {
  if (pull.call != 0) outbox_.cancel(std::exchange(pull.call, 0));
  if (pull.wanted.copy_prefix.empty() || error.code == Errc::no_space) return retry_or_finish(pull, error);
  pull.failure = error;
  enter(pull, Stage::copying);
}

// If the cluster has a copy that it cannot give now, the task's next start may succeed.
void ImageManager::on_copied(Pull& pull, const Result<Image>& image) {
  if (image.ok()) {
    say(pull, "Using the cluster's copy of image " + pull.wanted.name +
                  ", because the registry did not give it: " + pull.failure.detail);
    return finish(pull, image);
  }
  auto error = pull.failure;
  if (image.error().code == Errc::not_found) return retry_or_finish(pull, error);
  error.detail += "; the cluster's copy: " + image.error().detail;
  if (may_pass(error)) return retry_or_finish(pull, error);
  if (may_pass(image.error())) error.code = Errc::unavailable;
  finish(pull, error);
}

void ImageManager::retry_or_finish(Pull& pull, const Error& error) {
  if (pull.wanted.from == From::archive || !may_pass(error) || pull.retry.failures() == kPullRetries)
    return finish(pull, error);
  pull.stage = Stage::pausing;
  pull.retry_at = now_.at + pull.retry.next();
}

// Each waiter has its own timeout, which counts from when it waits for a pull.
std::optional<Instant> ImageManager::timeout_of(const Pull& pull, const Waiter& waiter) const {
  if (!pull.began || waiter.timeout <= Duration::zero()) return std::nullopt;
  return std::max(*pull.began, waiter.since) + waiter.timeout;
}

// When the last waiter's time is up, the cluster's copy gets as much time again.
void ImageManager::expire_waiters(Pull& pull) {
  const auto has_expired = [&](const auto& one) {
    const auto end = timeout_of(pull, one.second);
    return end && *end <= now_.at;
  };
  const auto too_slow = [](const Waiter& waiter) {
    return Error{Errc::timeout,
                 "the pull took longer than image_pull_timeout (" + format_duration(waiter.timeout) + ")"};
  };
  if (pull.stage == Stage::fetching && !pull.wanted.copy_prefix.empty() &&
      std::ranges::all_of(pull.waiters, has_expired)) {
    pull.began = now_.at;
    return on_failed(pull, too_slow(pull.waiters.begin()->second));
  }
  std::erase_if(pull.waiters, [&](const auto& one) {
    if (has_expired(one)) fail(pull, one.first, too_slow(one.second));
    return has_expired(one);
  });
}

void ImageManager::look_at(Pull& pull) {
  expire_waiters(pull);
  if (pull.waiters.empty()) return;
  const auto from = pull.wanted.from;
  if (pull.stage == Stage::queued && !(removing_ && overlaps(pull, *removing_)))
    enter(pull, from == From::node || from == From::node_only || from == From::pushed ? Stage::finding
                                                                                      : Stage::fetching);
  if (pull.stage == Stage::pausing && pull.retry_at <= now_.at) enter(pull, Stage::fetching);
  if (pull.stage != Stage::fetching) return;
  const auto stall = settings_.stall_timeout;
  if (stall > Duration::zero() && reports_progress(pull.wanted) && pull.heard_at + stall <= now_.at)
    return on_failed(pull, Error{Errc::timeout, "image pull made no progress for " + format_duration(stall)});
  if (pull.progress.empty() || pull.report_at > now_.at) return;
  pull.report_at = now_.at + kNextProgress;
  say(pull, "Pulling image " + shown_name(pull.wanted) + ": " + pull.progress);
}

void ImageManager::say(const Pull& pull, const std::string& text) {
  for (const auto& [ticket, waiter] : pull.waiters) out_.remarks.emplace_back(ticket, text);
}

void ImageManager::fail(const Pull& pull, Ticket ticket, const Error& error) {
  if (pull.wanted.from == From::node_only) return void(out_.found.emplace_back(ticket, error));
  const auto* verb = pull.wanted.from == From::archive ? "Failed to load " : "Failed to pull ";
  out_.found.emplace_back(ticket, within(verb + shown_name(pull.wanted), error));
}

// step() erases the pull, which has no waiters left.
void ImageManager::finish(Pull& pull, Result<Image> image) {
  if (image.ok() && is_from_registry(pull.wanted, *image)) grant(image->id, pull.wanted.ns, Origin::unknown);
  if (image.ok()) image->fetched |= fetched_.contains({image->name, image->id});
  for (const auto& [ticket, waiter] : std::exchange(pull.waiters, {})) {
    if (!image.ok()) {
      fail(pull, ticket, image.error());
      continue;
    }
    hold(ticket, *image);
    out_.found.emplace_back(ticket, image);
  }
}

// ---- removal -------------------------------------------------------------------------------------

Listing ImageManager::with_holders(Listing images) const {
  for (auto& listed : images)
    for (const auto& [ticket, image] : held_) listed.in_use |= uses(image, listed.name, listed.digest);
  return images;
}

// The name of the image in an archive is known only after it is loaded.
bool ImageManager::overlaps(const Pull& pull, const Listing& removed) const {
  return settings_.own_store || std::ranges::any_of(removed, [&](const oci::ListedImage& image) {
           const auto& wanted = pull.wanted;
           return wanted.from == From::archive || wanted.name == image.name ||
                  (!wanted.copy_prefix.empty() && image.name.starts_with(wanted.copy_prefix));
         });
}

void ImageManager::collect() {
  const bool due = collect_at_ && *collect_at_ <= now_.at;
  if (due) collect_at_.reset();
  if (collecting_ != 0) return;
  if (due || prunes_asked_ > 0) {
    prunes_begun_ = std::exchange(prunes_asked_, 0);
    collecting_ = outbox_.call(Survey{});
  } else if (!collect_at_ && (settings_.own_store || !fetched_.empty())) {
    collect_at_ = now_.at + std::clamp<Duration>(settings_.removal_delay, 1s, kCollectEvery);
  }
}

void ImageManager::on_surveyed(const Result<Stock>& stock) {
  if (!stock.ok()) return end_collection(stock.error());
  if (settings_.own_store && !pulls_.empty())
    return end_collection(Error{
        Errc::busy, "cannot remove unused images while an image is being pulled; try again after the pull"});
  auto all = stock->images;
  if (settings_.own_store)
    forget_access(
        [&](const std::string& id) { return std::ranges::count(all, id, &oci::ListedImage::digest) == 0; });
  for (const auto& [image, last_used] : fetched_)
    all.push_back({.name = image.first, .digest = image.second, .last_used = {last_used}});
  for (auto& image : all)
    for (const auto& [key, pull] : pulls_) image.in_use |= overlaps(pull, {image});
  const bool disk_short = settings_.removes && stock->disk_short;
  const auto delay = prunes_begun_ > 0   ? Duration::zero()
                     : settings_.removes ? settings_.removal_delay
                                         : Duration::max();
  Remove request{oci::images_to_remove(with_holders(std::move(all)), now_.wall, delay, disk_short),
                 {},
                 disk_short || delay == Duration::zero()};
  for (const auto& [ticket, image] : held_) request.held.push_back(image);
  removing_ = request.images;
  collecting_ = outbox_.call(std::move(request));
}

// A failed removal is repeated with the next collection.
void ImageManager::end_collection(const Result<Listing>& removed) {
  if (removed.ok())
    for (const auto& image : with_holders(*removed))
      if (!image.in_use) {
        fetched_.erase({image.name, image.digest});
        entitled_.erase(image.digest);
      }
  for (; prunes_begun_ > 0; --prunes_begun_) out_.pruned.push_back(removed);
  collecting_ = 0;
  removing_.reset();
}

}  // namespace core::client::images
