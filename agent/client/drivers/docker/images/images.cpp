// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/images.h"

#include <utility>

#include "agent/client/posix.h"
#include "core/model/job/ingress.h"

namespace agent::client::docker {
namespace {

struct ImageWait final : SetupStep {
  std::shared_ptr<manager::Image> image;
  net::uv::Lifetime lifetime;
};

// The first outlasts the second, as the blobs of a pushed image must outlast the work of the back end.
struct TwoSteps final : SetupStep {
  std::unique_ptr<SetupStep> first, second;
};

bool has_own_login(const Images::Wanted& wanted) {
  return wanted.login && !(wanted.login->user.empty() && wanted.login->password.empty());
}

// A clause for the error of a pull that the registry has denied. Registries also deny unknown images.
std::string login_refusal(const Images::Wanted& with, bool is_own_login) {
  const auto registry = with.name.registry();
  const auto cause =
      with.login ? "; the login for " + registry + " is wrong or has expired, or may not read this image"
                 : "; the image needs a login, or does not exist";
  if (is_own_login) return cause;
  return cause + " (nomad registry login " + (with.ns == "default" ? "" : "-namespace " + with.ns + " ") +
         registry + ")";
}

// The cluster's copy is loaded as a pushed image is, so it gets neither the registry's name nor its digest on
// this node, and only its namespace finds it. The copy of a digest has the same name whatever its content.
Images::Wanted as_copy(Images::Wanted wanted, const std::string& content) {
  wanted.name = name_of_pushed(wanted.name, wanted.ns,
                               wanted.name.digest.empty() ? content : "copy of " + wanted.name.digest);
  wanted.pushed = content;
  return wanted;
}

manager::Wanted for_manager(const Images::Wanted& wanted) {
  using From = manager::Wanted::From;
  using Digest = Images::Wanted::Digest;
  if (!wanted.pushed.empty()) return {wanted.name.text(), From::pushed, "", wanted.timeout, wanted.shown};
  const auto login = wanted.login.value_or(Login{});
  // The ingress must start while the registry is away.
  const bool refreshes =
      wanted.refresh || (wanted.name.tag == "latest" && wanted.ns != core::model::kIngressNamespace);
  return {wanted.name.text(),
          wanted.archive                      ? From::archive
          : wanted.digest == Digest::exported ? From::node_only
          : wanted.force_pull                 ? From::registry_only
          : refreshes                         ? From::registry
                                              : From::node,
          core::to_json(std::vector<std::string>{login.user, login.password, login.server,
                                                 login.identity_token, wanted.may_lack_login ? "soft" : ""}),
          wanted.timeout,
          "",
          wanted.ns,
          wanted.kept_as.empty() ? "" : as_copy(wanted, "").name.repository + ":",
          wanted.digest != Digest::unused};
}

manager::AccessList read_image_access(const std::string& path, const core::Logger& log) {
  if (!posix::exists(path)) return {};
  const auto text = posix::read_file(path);
  auto list = text.ok() ? core::from_json<manager::AccessList>(*text, {.bytes = text->size()}) : text.error();
  if (list.ok()) return std::move(*list);
  LOG(log, warn, "cannot read which namespaces may use the images", {"path", path}, {"error", list.error()});
  return {};
}

}  // namespace

// Without an engine, the process that pulls detects a stalled connection itself.
Images::Images(net::uv::Loop& loop, BackEnd& back_end, const config::DockerSettings& settings, bool own_store,
               std::string access_file, core::Logger logger)
    : loop_(loop),
      back_end_(back_end),
      access_file_(std::move(access_file)),
      log_(std::move(logger)),
      logins_(loop, settings),
      machine_(
          loop, [this](manager::Output& out) { carry_out(out); },
          manager::ImageManager::Settings{
              own_store, settings.remove_images, settings.image_delay,
              own_store ? core::Duration::zero() : settings.pull_activity_timeout},
          read_image_access(access_file_, log_)) {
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
  if (has_own_login(wanted) && !wanted.kept_as.empty())
    task_logins_[{wanted.ns, wanted.name.repository}] = *wanted.login;
  auto wait = std::make_unique<ImageWait>();
  wait->image = released_with(input.ticket);
  auto found = [&image = wait->image,
                done = std::move(done)](const core::Result<manager::Image>& result) mutable {
    if (!result.ok()) return done(result.error());
    *image = *result;
    done(Held(image));
  };
  waiters_[input.ticket] = {std::move(wanted), wait->lifetime.guard(std::move(say)),
                            wait->lifetime.guard(std::move(found))};
  machine_.tell(input);
  return wait;
}

// Holds the image while the back end saves it.
class Images::Export final : public SetupStep {
 public:
  Export(Images& owner, images::ExportRequest request, net::uv::Done<images::Exported> done)
      : owner_(owner), request_(std::move(request)), done_(lifetime_.guard(std::move(done))) {
    auto name = parse_image_name(request_.image);
    if (!name.ok() || is_name_of_pushed(*name)) {
      end(not_from_registry());
      return;
    }
    const auto login = owner.task_logins_.find({request_.ns, name->repository});
    wanted_ = {.name = std::move(*name),
               .archive = {},
               .login = login == owner.task_logins_.end() ? std::nullopt : std::optional(login->second),
               .may_lack_login = true,
               .ns = request_.ns,
               .alloc = request_.alloc,
               .supply = request_.supply,
               .digest = Wanted::Digest::exported};
    finding_ = owner.get(
        wanted_, [](const std::string&) {}, [this](const core::Result<Held>& image) { on_found(image); });
  }

 private:
  static core::Error not_from_registry() {
    return {core::Errc::unsupported,
            "the node's image is not from a registry; send it with \"nomad image push\""};
  }
  void end(const core::Result<images::Exported>& result) {
    if (done_) owner_.loop_.defer([done = std::exchange(done_, nullptr), result]() mutable { done(result); });
  }

  // A node that lacks an image of which the cluster has a copy has run the task from that copy.
  void on_found(const core::Result<Held>& found) {
    if (!found.ok() && found.error().code == core::Errc::not_found && !request_.known.empty())
      return end(images::Exported{request_.known});
    if (!found.ok()) return end(found.error());
    const auto image = **found;
    const auto digest = owner_.back_end_.digest_of(image);
    if (digest.empty()) return end(not_from_registry());
    if (digest == request_.known) return end(images::Exported{digest});
    if (!image.doubt.empty()) return end(core::Error{core::Errc::denied, image.doubt});
    const auto saved = [this, digest](const core::Result<core::model::ImageContent>& content) {
      content.ok() ? end(images::Exported{digest, *content}) : end(content.error());
    };
    owner_.log_in(
        wanted_, lifetime_.guard([this, image, saved](const core::Result<Wanted>& with, const core::Status&) {
          if (!with.ok()) return end(with.error());
          saving_ = owner_.back_end_.save(*with, image, request_, saved);
        }));
  }

  net::uv::Lifetime lifetime_;
  Images& owner_;
  images::ExportRequest request_;
  net::uv::Done<images::Exported> done_;
  Wanted wanted_;
  std::unique_ptr<SetupStep> finding_, saving_;
};

std::unique_ptr<SetupStep> Images::export_image(images::ExportRequest request,
                                                net::uv::Done<images::Exported> done) {
  return std::make_unique<Export>(*this, std::move(request), std::move(done));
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

// After a failure, the next image that a task gets brings another attempt.
void Images::store_access() {
  const auto slash = access_file_.rfind('/');
  const auto stored = posix::replace_file(access_file_.substr(0, slash), access_file_.substr(slash + 1),
                                          core::to_compact_json(*unstored_access_), true);
  if (stored.ok()) return unstored_access_.reset();
  LOG(log_, warn, "cannot store which namespaces may use the images", {"error", stored.error()});
}

void Images::carry_out(manager::Output& out) {
  if (out.access) unstored_access_ = *out.access;
  if (unstored_access_ && (out.access || !out.found.empty())) store_access();
  for (const auto& image : out.used) back_end_.note_use(image.name);
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) calls_.erase(call);
  for (const auto& remark : out.remarks)
    loop_.defer([say = waiters_.at(remark.first).say, text = remark.second] { say(text); });
  for (const auto& found : out.found)
    loop_.defer([done = std::move(waiters_.extract(found.first).mapped().done),
                 image = found.second]() mutable { done(image); });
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

// A node that has loaded the cluster's copy of a digest does not ask the registry or the servers again.
void Images::begin(core::CallId call, const manager::Find& request) {
  const auto& wanted = waiters_.at(request.ticket).wanted;
  auto work = std::make_unique<TwoSteps>();
  auto found = [this, wanted, &second = work->second,
                done = reply<manager::Image>(call)](const core::Result<manager::Image>& image) mutable {
    if (image.ok() || image.error().code != core::Errc::not_found || wanted.kept_as.empty() ||
        wanted.name.digest.empty())
      return done(image);
    second = back_end_.find(as_copy(wanted, wanted.name.digest), std::move(done));
  };
  work->first = back_end_.find(wanted, std::move(found));
  calls_[call] = std::move(work);
}

Images::Say Images::progress_of(core::CallId call) {
  return [this, call](const std::string& text) { machine_.tell_soon(manager::Progress{call, text}); };
}

// The task's own login comes first, then that of its namespace, then the node's.
void Images::log_in(Wanted wanted, const LoggedIn& done) {
  const auto complete = [this, done](Wanted with, const core::Status& asked_servers) {
    with.has_private_login = has_own_login(with);
    auto found = [done, with, asked_servers](const core::Result<std::optional<Login>>& login) mutable {
      if (!login.ok() && !with.may_lack_login)
        return done(core::Error{core::Errc::denied, "no login for registry " + with.name.registry() + ": " +
                                                        login.error().detail},
                    asked_servers);
      with.login = login.ok() ? *login : std::nullopt;
      done(with, asked_servers);
    };
    logins_.find(with.name.registry(), with.login, lifetime_.guard(found));
  };
  if (wanted.supply == nullptr || has_own_login(wanted))
    return complete(std::move(wanted), core::ok_status());
  const auto answered = [complete, wanted](const core::Result<core::model::RegistryLogin>& login) {
    auto with = wanted;
    if (login.ok() && !login->user.empty())
      with.login =
          Login{.user = login->user, .password = login->password, .server = "", .identity_token = ""};
    complete(std::move(with), login.ok() ? core::ok_status() : login.error());
  };
  wanted.supply->login(wanted.alloc, wanted.name.registry(), lifetime_.guard(answered));
}

// If the servers have not said whether there is a login, a refusal by the registry may pass.
void Images::begin(core::CallId call, const manager::Fetch& request) {
  const auto& wanted = waiters_.at(request.ticket).wanted;
  calls_[call] = nullptr;
  if (!wanted.pushed.empty()) return fetch_pushed(call, wanted);
  if (wanted.archive) {
    calls_[call] = back_end_.fetch(wanted, progress_of(call), reply<manager::Image>(call));
    return;
  }
  log_in(wanted, [this, call, is_own = has_own_login(wanted)](const core::Result<Wanted>& with,
                                                              const core::Status& asked_servers) {
    if (!calls_.contains(call)) return;
    auto done = [asked_servers, refusal = with.ok() ? login_refusal(*with, is_own) : "",
                 by_login = with.ok() && with->has_private_login,
                 reply = reply<manager::Image>(call)](core::Result<manager::Image> image) mutable {
      if (image.ok()) image->by_login = by_login;
      if (image.ok() || image.error().code != core::Errc::denied) return reply(image);
      if (asked_servers.ok()) return reply(core::Error{core::Errc::denied, image.error().detail + refusal});
      reply(core::Error{core::Errc::unavailable, image.error().detail +
                                                     "; the servers did not give the namespace's login: " +
                                                     asked_servers.error().detail});
    };
    if (!with.ok()) return done(with.error());
    calls_[call] = back_end_.fetch(*with, progress_of(call), std::move(done));
  });
}

void Images::begin(core::CallId call, const manager::Confirm& request) {
  calls_[call] = nullptr;
  log_in(waiters_.at(request.ticket).wanted,
         [this, call, image = request.image](const core::Result<Wanted>& with, const core::Status&) {
           if (!calls_.contains(call)) return;
           if (!with.ok()) return reply<core::Unit>(call)(with.error());
           if (back_end_.digest_of(image).empty())
             return reply<core::Unit>(call)(
                 core::Error{core::Errc::denied, "the node's image is not from this repository"});
           calls_[call] = back_end_.confirm(*with, image, reply<core::Unit>(call));
         });
}

void Images::begin(core::CallId call, const manager::FetchCopy& request) {
  const auto& wanted = waiters_.at(request.ticket).wanted;
  calls_[call] = nullptr;
  const auto located = [this, call, wanted](const core::Result<core::model::ImageKey>& key) {
    if (!calls_.contains(call)) return;
    if (!key.ok()) return reply<manager::Image>(call)(key.error());
    const auto copy = as_copy(wanted, key->digest);
    calls_[call] = back_end_.find(copy, [this, call, copy](const core::Result<manager::Image>& image) {
      if (image.ok()) return reply<manager::Image>(call)(image);
      loop_.defer(lifetime_.guard([this, call, copy] {
        if (calls_.contains(call)) fetch_pushed(call, copy);
      }));
    });
  };
  wanted.supply->find_kept(wanted.alloc, wanted.kept_as, lifetime_.guard(located));
}

void Images::fetch_pushed(core::CallId call, const Wanted& wanted) {
  auto work = std::make_unique<TwoSteps>();
  const auto supplied = [this, call, wanted,
                         &load = work->second](const core::Result<images::Supplied>& blobs) {
    if (!blobs.ok()) return reply<manager::Image>(call)(blobs.error());
    auto with = wanted;
    with.blobs = *blobs;
    load = back_end_.fetch(with, progress_of(call), reply<manager::Image>(call));
  };
  work->first = wanted.supply->get({wanted.ns, wanted.pushed}, progress_of(call), supplied);
  calls_[call] = std::move(work);
}

void Images::begin(core::CallId call, const manager::Survey&) {
  reply<manager::Stock>(call)(back_end_.survey());
}

void Images::begin(core::CallId call, const manager::Remove& request) {
  calls_[call] = back_end_.remove(request, reply<manager::Removed>(call));
}

}  // namespace agent::client::docker
