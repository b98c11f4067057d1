// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/image_store.h"

#include <csignal>
#include <format>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/drivers/oci/images/order.h"
#include "agent/client/drivers/oci/images/registry_sources.h"
#include "agent/client/posix.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client::images {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;

constexpr core::Duration kDownloadKept = 1h;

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

// The process `nomad images`. Its first report with a result counts.
class ImageStore::Pull final : public SetupStep {
 public:
  Pull(const ImageStore& store, docker::Images::Say progress, net::uv::Done<std::string> done)
      : store_(store), progress_(std::move(progress)), done_(std::move(done)) {}
  ~Pull() override {
    if (process_) (void)process_->kill(SIGKILL);
  }

  core::Status spawn(const Wanted& wanted, const ExportRequest& exported = {}) {
    const auto& name = wanted.name;
    TRY(check_name(name));
    const int archive = wanted.archive ? wanted.archive->number() : -1;
    TRY(const auto sources, wanted.archive || wanted.blobs
                                ? core::Result<std::vector<Source>>(std::vector<Source>())
                                : registry_sources(name.registry(), wanted.login.value_or(docker::Login{}),
                                                   store_.options_.settings));
    const PullRequest order{store_.files_.directory(),
                            full_name(name),
                            sources,
                            repository_of(name),
                            name.digest.empty() ? name.tag : name.digest,
                            store_.options_.layer_bytes_max,
                            wanted.blobs ? wanted.blobs->directory : "",
                            wanted.blobs ? wanted.blobs->content : core::model::ImageContent{},
                            wanted.may_be_exported ? wanted.ns : exported.ns,
                            exported.directory,
                            exported.stock,
                            exported.bytes_max};
    TRY(auto in, net::uv::pipe_to_child(store_.loop_));
    TRY(auto out, net::uv::pipe_from_child(store_.loop_));
    const net::uv::ProcessOptions options{.file = "/proc/self/exe",
                                          .args = {"nomad", "images"},
                                          .env = fetching_environment(),
                                          .cwd = "/",
                                          .stdio = {in.theirs.number(), out.theirs.number(), -1, archive},
                                          .detached = true};
    TRY(process_, net::uv::Process::spawn(store_.loop_, options, [](net::uv::ProcessExit) {}));
    reports_.emplace(std::move(out.ours))
        .read([this](core::ByteView bytes) { on_bytes(bytes); },
              [this](const core::Status&) {
                finish(Error{Errc::unavailable, "the process that pulls the image was killed"});
              });
    order_.emplace(std::move(in.ours))
        .write(core::to_compact_json(order),
               lifetime_.guard([this](const core::Status&) { order_.reset(); }));
    return core::ok_status();
  }
  void finish(core::Result<std::string> result) {
    if (done_) std::exchange(done_, nullptr)(std::move(result));
  }

 private:
  void on_bytes(core::ByteView bytes) {
    unread_ += bytes;
    for (auto end = unread_.find('\n'); end != unread_.npos; end = unread_.find('\n')) {
      const auto report = core::from_json<Report>(std::string_view(unread_).substr(0, end));
      unread_.erase(0, end + 1);
      if (!report.ok()) continue;
      if (!report->error.empty())
        finish(Error{core::errc_from(report->code).value_or(Errc::io), report->error});
      else if (!report->record.empty())
        finish(report->record);
      else
        progress_(std::format("{} of {} MiB", report->bytes >> 20, report->total >> 20));
    }
  }

  const ImageStore& store_;
  docker::Images::Say progress_;
  net::uv::Done<std::string> done_;
  std::string unread_;
  std::optional<net::uv::Process> process_;
  std::optional<net::uv::Stream> order_, reports_;
  net::uv::Lifetime lifetime_;
};

ImageStore::ImageStore(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      log_(std::move(logger)),
      files_(options_.directory),
      removals_(loop, {.name = "image-removal", .queue_max = 2}),
      images_(loop, *this, options_.settings, true, options_.directory + "-access.json", log_) {}

void ImageStore::adopt(const Image& image, const std::string& ns) {
  namespaces_[image.name].insert(ns);
  images_.adopt({image.digest, image.name}, ns);
}

std::unique_ptr<SetupStep> ImageStore::get(Wanted wanted, docker::Images::Say on_progress,
                                           net::uv::Done<Held> done) {
  auto found = [this, ns = wanted.ns,
                done = std::move(done)](const core::Result<docker::Images::Held>& held) mutable {
    if (!held.ok()) return done(held.error());
    namespaces_[(*held)->name].insert(ns);
    const auto both = std::make_shared<std::pair<docker::Images::Held, Image>>(
        *held, core::from_json<Image>((*held)->record).value());
    done(Held(both, &both->second));
  };
  return images_.get(std::move(wanted), std::move(on_progress), std::move(found));
}

core::Result<docker::manager::Image> ImageStore::stored(const std::string& name) const {
  const auto image = files_.find(name);
  if (!image) return Error{Errc::not_found, "the image is not in this node's image store"};
  return docker::manager::Image{image->digest, image->name, false, core::to_compact_json(*image)};
}

std::unique_ptr<SetupStep> ImageStore::find(const Wanted& wanted, Found done) {
  const auto valid = check_name(wanted.name);
  if (valid.ok() && !wanted.name.digest.empty()) files_.name_by_digest(full_name(wanted.name));
  done(valid.ok() ? stored(full_name(wanted.name)) : valid.error());
  return nullptr;
}

std::unique_ptr<SetupStep> ImageStore::fetch(const Wanted& wanted, docker::Images::Say progress, Found done) {
  auto pull =
      std::make_unique<Pull>(*this, std::move(progress),
                             [this, done = std::move(done)](const core::Result<std::string>& record) mutable {
                               done(record.ok() ? stored(*record) : record.error());
                             });
  if (const auto spawned = pull->spawn(wanted); !spawned.ok()) pull->finish(spawned.error());
  return pull;
}

// The store has the layers, so a pull of the digest only asks for the manifest.
std::unique_ptr<SetupStep> ImageStore::confirm(const Wanted& wanted, const docker::manager::Image& image,
                                               net::uv::Done<core::Unit> done) {
  auto pinned = wanted;
  pinned.name.digest = image.id;
  files_.name_by_digest(full_name(pinned.name));
  return fetch(
      pinned, [](const std::string&) {},
      [done = std::move(done)](const core::Result<docker::manager::Image>& pulled) mutable {
        done(pulled.ok() ? core::ok_status() : pulled.error());
      });
}

// The store has only unpacked layers, so the blobs are those that the namespace's pull has retained, or else
// come from the registry again, with the namespace's login.
std::unique_ptr<SetupStep> ImageStore::save(const Wanted& wanted, const docker::manager::Image& image,
                                            const ExportRequest& request,
                                            net::uv::Done<core::model::ImageContent> done) {
  auto pinned = wanted;
  pinned.name.digest = image.id;
  auto pull = std::make_unique<Pull>(
      *this, [](const std::string&) {},
      [done = std::move(done)](const core::Result<std::string>& content) mutable {
        done(content.ok() ? core::from_json<core::model::ImageContent>(*content) : content.error());
      });
  if (const auto spawned = pull->spawn(pinned, request); !spawned.ok()) pull->finish(spawned.error());
  return pull;
}

docker::manager::Stock ImageStore::survey() const {
  auto all = files_.list();
  for (const auto& used : options_.in_use())
    for (auto& image : all) image.in_use |= image.name == used.name;
  for (auto& image : all)
    if (const auto known = namespaces_.find(image.name); known != namespaces_.end())
      image.namespaces = known->second;
  return {std::move(all), files_.is_fuller_than(options_.disk_used_percent)};
}

std::unique_ptr<SetupStep> ImageStore::remove(const docker::manager::Remove& request,
                                              net::uv::Done<docker::manager::Removed> done) {
  auto used = options_.in_use();
  for (const auto& held : request.held) used.push_back(core::from_json<Image>(held.record).value());
  std::set<std::string> kept;
  for (const auto& image : used) kept.insert(image.layers.begin(), image.layers.end());
  const auto discarded =
      files_.discard(request.images, std::move(kept),
                     loop_.wall() + (request.at_once ? core::Duration::zero() : -kDownloadKept));
  if (!discarded.ok()) LOG(log_, warn, "cannot remove images", {"error", discarded.error()});
  for (const auto& image : request.images) {
    LOG(log_, info, "image removed", {"image", image.name});
    namespaces_.erase(image.name);
  }
  if (posix::exists(files_.directory()))
    removals_.submit([files = files_] { return files.empty_trash(); },
                     net::uv::Done<core::Unit>([log = log_](const core::Status& emptied) {
                       if (!emptied.ok() && emptied.error().code != Errc::busy)
                         LOG(log, warn, "cannot remove a layer", {"error", emptied.error()});
                     }));
  discarded.ok() ? done(docker::manager::Removed{}) : done(discarded.error());
  return nullptr;
}

}  // namespace agent::client::images
