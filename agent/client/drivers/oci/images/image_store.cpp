// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/image_store.h"

#include <fmt/format.h>

#include <csignal>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/drivers/oci/images/process.h"
#include "agent/client/drivers/oci/images/registry_sources.h"
#include "agent/client/posix.h"
#include "net/uv/pipe.h"
#include "net/uv/process.h"

namespace agent::client::images {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;

// A task keeps only its last ten events.
constexpr core::Duration kFirstProgress = 5s, kNextProgress = 2min;
constexpr core::Duration kCollectEvery = 30s, kDownloadKept = 1h;

// The parts of an image name become parts of a URL, so they are checked.
core::Status check_name(const docker::ImageName& name) {
  const auto fits = [](std::string_view text, std::string_view more) {
    return text.find("..") == text.npos && std::ranges::all_of(text, [&](char c) {
             return std::isalnum(static_cast<unsigned char>(c)) != 0 || more.find(c) != more.npos;
           });
  };
  if (fits(name.registry(), ".-:[]") && fits(repository_of(name), "._-/") && fits(name.tag, "._-") &&
      (name.digest.empty() || core::oci::is_digest(name.digest)))
    return core::ok_status();
  return core::invalid(core::quoted(name.text()) + " is not a valid image name");
}

}  // namespace

struct ImageStore::Pull {
  Wanted wanted;
  std::string key;
  std::vector<Waiter*> waiters = {};
  std::string said = {}, unread = {};
  core::Instant progress_at = {};
  std::optional<net::uv::Timer> timeout = {};
  std::optional<net::uv::Process> process = {};
  std::optional<net::uv::Stream> order = {}, reports = {};

  void on_progress(const std::string& text);
  void stop() {
    timeout.reset();
    order.reset();
    reports.reset();
    if (process) (void)process->kill(SIGKILL);
  }
  ~Pull() { stop(); }
};

// A waiter's callbacks run in loop turns of their own, so they may destroy any waiter.
class ImageStore::Waiter final : public SetupStep {
 public:
  Waiter(net::uv::Loop& loop, std::shared_ptr<Pull> pull, docker::Images::Say on_progress,
         net::uv::Done<Held> done)
      : loop_(loop), pull_(std::move(pull)), on_progress_(std::move(on_progress)), done_(std::move(done)) {
    pull_->waiters.push_back(this);
  }
  ~Waiter() override { std::erase(pull_->waiters, this); }
  void on_progress(const std::string& text) {
    loop_.defer(lifetime_.guard([on_progress = on_progress_, text] { on_progress(text); }));
  }
  void end(const core::Result<Held>& result) {
    loop_.defer(lifetime_.guard([done = done_, result] { done(result); }));
  }

 private:
  net::uv::Loop& loop_;
  std::shared_ptr<Pull> pull_;
  docker::Images::Say on_progress_;
  net::uv::Done<Held> done_;
  net::uv::Lifetime lifetime_;
};

void ImageStore::Pull::on_progress(const std::string& text) {
  said = text;
  for (auto* waiter : waiters) waiter->on_progress(text);
}

ImageStore::ImageStore(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      log_(std::move(logger)),
      files_(options_.directory),
      logins_(loop, options_.settings),
      timer_(loop, [this] { on_timer(); }) {
  if (posix::exists(files_.directory())) schedule_collection();
}
ImageStore::~ImageStore() = default;

std::unique_ptr<SetupStep> ImageStore::get(Wanted wanted, docker::Images::Say on_progress,
                                           net::uv::Done<Held> done) {
  const auto login = wanted.login.value_or(docker::Login{});
  const auto key = core::to_json(std::vector<std::string>{
      full_name(wanted.name), login.user, login.password,
      fmt::format("{} {}", wanted.force_pull, wanted.archive ? wanted.archive->number() : -1)});
  std::erase_if(pulls_, [](const auto& one) { return one.second.expired(); });
  auto pull = pulls_[key].lock();
  const bool first = !pull;
  if (first) pulls_[key] = pull = std::shared_ptr<Pull>(new Pull{std::move(wanted), key});
  auto waiter = std::make_unique<Waiter>(loop_, pull, std::move(on_progress), std::move(done));
  if (!pull->said.empty()) waiter->on_progress(pull->said);
  if (first) begin(pull);
  return waiter;
}

void ImageStore::begin(const std::shared_ptr<Pull>& pull) {
  const auto& wanted = pull->wanted;
  if (const auto valid = check_name(wanted.name); !valid.ok()) return finish(pull, valid.error());
  if (!wanted.archive && !wanted.force_pull && wanted.name.tag != "latest")
    if (auto image = files_.find(full_name(wanted.name))) return finish(pull, std::move(*image));
  if (!timer_.armed()) schedule_collection();
  pull->on_progress((wanted.archive ? "Loading image " : "Downloading image ") + wanted.name.text());
  pull->progress_at = loop_.now() + kFirstProgress;
  pull->timeout.emplace(loop_, [this, weak = std::weak_ptr(pull), time = wanted.timeout] {
    finish(weak.lock(), Error{Errc::timeout, "the pull took longer than image_pull_timeout (" +
                                                 core::format_duration(time) + ")"});
  });
  if (wanted.timeout > core::Duration::zero()) pull->timeout->arm(loop_.now() + wanted.timeout);
  const auto with_login = [this, weak = std::weak_ptr(pull)](
                              const core::Result<std::optional<docker::Login>>& login) {
    const auto wanting = weak.lock();
    if (!wanting || !wanting->timeout) return;
    if (!login.ok() && !wanting->wanted.may_lack_login)
      return finish(wanting, Error{Errc::denied, "no login for registry " + wanting->wanted.name.registry() +
                                                     ": " + login.error().detail});
    if (const auto spawned = spawn(wanting, login.ok() ? *login : std::nullopt); !spawned.ok())
      finish(wanting, spawned.error());
  };
  wanted.archive ? with_login(std::optional<docker::Login>())
                 : logins_.find(wanted.name.registry(), wanted.login, with_login);
}

core::Status ImageStore::spawn(const std::shared_ptr<Pull>& pull, const std::optional<docker::Login>& login) {
  const auto& name = pull->wanted.name;
  const auto& archive = pull->wanted.archive;
  TRY(const auto sources,
      archive ? core::Result<std::vector<Source>>(std::vector<Source>())
              : registry_sources(name.registry(), login.value_or(docker::Login{}), options_.settings));
  const PullRequest order{files_.directory(),
                          full_name(name),
                          sources,
                          repository_of(name),
                          name.digest.empty() ? name.tag : name.digest,
                          options_.layer_bytes_max};
  TRY(auto in, net::uv::pipe_to_child(loop_));
  TRY(auto out, net::uv::pipe_from_child(loop_));
  const net::uv::ProcessOptions options{
      .file = "/proc/self/exe",
      .args = {"nomad", "images"},
      .env = fetching_environment(),
      .cwd = "/",
      .stdio = {in.theirs.number(), out.theirs.number(), -1, archive ? archive->number() : -1},
      .detached = true};
  TRY(pull->process, net::uv::Process::spawn(loop_, options, [](net::uv::ProcessExit) {}));
  const std::weak_ptr weak = pull;
  const auto on_bytes = [this, weak](core::ByteView bytes) {
    const auto reading = weak.lock();
    auto& unread = reading->unread += bytes;
    for (auto end = unread.find('\n'); end != unread.npos && reading->reports;
         unread.erase(0, end + 1), end = unread.find('\n'))
      if (const auto report = core::from_json<Report>(std::string_view(unread).substr(0, end)); report.ok())
        on_report(reading, *report);
  };
  pull->reports.emplace(std::move(out.ours)).read(on_bytes, [this, weak](const core::Status&) {
    finish(weak.lock(), Error{Errc::unavailable, "the process that pulls the image was killed"});
  });
  pull->order.emplace(std::move(in.ours)).write(core::to_compact_json(order), [weak](const core::Status&) {
    if (const auto ordered = weak.lock()) ordered->order.reset();
  });
  return core::ok_status();
}

void ImageStore::on_report(const std::shared_ptr<Pull>& pull, const Report& report) {
  const auto& wanted = pull->wanted;
  if (report.record.empty() && report.error.empty()) {
    if (loop_.now() < pull->progress_at) return;
    pull->progress_at = loop_.now() + kNextProgress;
    return pull->on_progress(fmt::format("Pulling image {}: {} of {} MiB", wanted.name.text(),
                                         report.bytes >> 20, report.total >> 20));
  }
  const Error error{core::errc_from(report.code).value_or(Errc::io),
                    report.error.empty() ? "the image is not in this node's image store" : report.error};
  const bool falls_back = error.code == Errc::not_found && !wanted.force_pull && !wanted.archive;
  auto image = files_.find(falls_back ? full_name(wanted.name) : report.record);
  if (!image) return finish(pull, error);
  if (falls_back)
    pull->on_progress("Image " + wanted.name.text() +
                      " was not found in a registry: using the copy on this node");
  finish(pull, std::move(*image));
}

void ImageStore::finish(const std::shared_ptr<Pull>& pull, core::Result<Image> result) {
  pulls_.erase(pull->key);
  pull->stop();
  const auto& wanted = pull->wanted;
  core::Result<Held> out =
      result.ok()
          ? core::Result<Held>(std::make_shared<const Image>(std::move(*result)))
          : core::within((wanted.archive ? "Failed to load " : "Failed to pull ") + wanted.name.text(),
                         result.error());
  std::erase_if(held_, [](const auto& one) { return one.expired(); });
  if (out.ok()) {
    held_.push_back(*out);
    files_.touch((*out)->name);
  }
  for (auto* waiter : pull->waiters) waiter->end(out);
}

// ---- removal

std::vector<Image> ImageStore::in_use() const {
  auto out = options_.in_use();
  for (const auto& weak : held_)
    if (const auto image = weak.lock()) out.push_back(*image);
  return out;
}

ImageStore::Listing ImageStore::list() const {
  auto all = files_.list();
  for (const auto& used : in_use())
    for (auto& image : all) image.in_use |= image.name == used.name;
  return all;
}

core::Result<ImageStore::Listing> ImageStore::collect(core::Duration delay, bool disk_short) {
  if (std::ranges::any_of(pulls_, [](const auto& one) { return !one.second.expired(); }))
    return Error{Errc::busy,
                 "cannot remove unused images while an image is being pulled; try again after the pull"};
  auto gone = core::oci::images_to_remove(list(), loop_.wall(), delay, disk_short);
  std::set<std::string> kept;
  for (const auto& image : in_use()) kept.insert(image.layers.begin(), image.layers.end());
  const bool at_once = disk_short || delay == core::Duration::zero();
  TRY(files_.discard(gone, std::move(kept),
                     loop_.wall() + (at_once ? core::Duration::zero() : -kDownloadKept)));
  for (const auto& image : gone) LOG(log_, info, "image removed", {"image", image.name});
  if (!removals_) removals_.emplace(loop_, net::uv::Worker::Options{.name = "image-removal", .queue_max = 2});
  (void)removals_->submit([files = files_] { return files.empty_trash(); },
                          [log = log_](const core::Status& done) {
                            if (!done.ok()) LOG(log, warn, "cannot remove a layer", {"error", done.error()});
                          });
  return gone;
}

core::Result<ImageStore::Listing> ImageStore::prune() { return collect({}, false); }

void ImageStore::schedule_collection() {
  timer_.arm(loop_.now() + std::clamp<core::Duration>(options_.settings.image_delay, 1s, kCollectEvery));
}

void ImageStore::on_timer() {
  schedule_collection();
  const bool removes = options_.settings.remove_images;
  const auto done = collect(removes ? options_.settings.image_delay : core::Duration::max(),
                            removes && files_.is_fuller_than(options_.disk_used_percent));
  if (!done.ok() && done.error().code != Errc::busy)
    LOG(log_, warn, "cannot remove images", {"error", done.error()});
}

}  // namespace agent::client::images
