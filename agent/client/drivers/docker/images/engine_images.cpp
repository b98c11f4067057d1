// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/engine_images.h"

#include <unistd.h>

#include "agent/client/drivers/docker/images/engine_export.h"
#include "agent/client/drivers/docker/images/pull_progress.h"
#include "agent/client/drivers/docker/images/repack.h"
#include "agent/client/drivers/docker/images/saved_archive.h"
#include "agent/client/drivers/images/facts.h"
#include "core/client/container/engine_trouble.h"
#include "net/http/target.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using net::http::Method;
using Digest = Images::Wanted::Digest;

constexpr std::size_t kPieceBytes = 256 << 10, kSavedAtOnceBytes = 4 << 20;
constexpr core::Duration kConfirmTimeout = std::chrono::seconds(20);

struct EngineImage {
  std::string id;
  std::vector<std::string> tags, digests;
  core::json::Raw config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Id", &EngineImage::id);
    visit("RepoTags", &EngineImage::tags);
    visit("RepoDigests", &EngineImage::digests);
    visit("Config", &EngineImage::config);
  }
  // The digest in the repository of `name`; empty if it has none.
  std::string digest_for(const std::string& name) const {
    const auto own = parse_image_name(name);
    std::string digest = own.ok() ? own->digest : "";
    for (const auto& text : digests)
      if (const auto one = parse_image_name(text); own.ok() && one.ok() && digest.empty() &&
                                                   one->registry() == own->registry() &&
                                                   repository_of(*one) == repository_of(*own))
        digest = one->digest;
    return digest;
  }
  // As JSON. Empty if the configuration cannot be read.
  std::string facts(const std::string& name) const {
    const auto read = core::from_json<core::oci::ImageConfig>(config.given() ? config.text : "{}");
    return read.ok() ? core::to_compact_json(images::facts_of(digest_for(name), *read)) : "";
  }
  bool is_only_loaded() const {
    return !tags.empty() &&
           std::ranges::all_of(tags, [](const std::string& tag) { return tag.starts_with(kLoadedPrefix); });
  }
};

std::string image_path(const std::string& name) { return "/images/" + net::http::percent_encode(name, true); }

net::http::Headers login_headers(const Images::Wanted& wanted) {
  net::http::Headers out;
  if (wanted.login) out.set("X-Registry-Auth", registry_auth(*wanted.login));
  return out;
}

}  // namespace

// A sequence of requests to the engine.
class EngineImages::Work final : public SetupStep {
 public:
  explicit Work(EngineImages& owner) : owner_(owner) {}
  // The engine stops a pull when its connection is closed.
  ~Work() override {
    if (call_) owner_.engine_.cancel(*call_);
  }

  // A name may be the beginning of an id, which must not lead to what another job has loaded.
  void find(const std::string& name, bool fetched, Found done, Digest use = Digest::unused) {
    inspect_named(name, [=, this, done = std::move(done)](const Result<EngineImage>& image) mutable {
      if (image.ok() && (fetched || !image->is_only_loaded()))
        return done(
            manager::Image{image->id, name, fetched, image->facts(name), doubt_of(*image, name, use)});
      if (!image.ok() && (!fetched || image.error().code != Errc::not_found)) return done(image.error());
      done(Error{Errc::not_found, fetched
                                      ? "the container engine reported success, but does not have the image"
                                      : "the image is not on this node"});
    });
  }

  void pull(const Images::Wanted& wanted, const Images::Say& say, Found done, core::Duration timeout = {}) {
    const auto& name = wanted.name;
    say(progress_.text());
    transfer({.method = Method::post,
              .target = "/images/create?fromImage=" + net::http::percent_encode(name.repository) +
                        "&tag=" + net::http::percent_encode(name.digest.empty() ? name.tag : name.digest),
              .headers = login_headers(wanted),
              .timeout = timeout},
             name.text(), say, std::move(done));
  }

  // Docker may answer a pull by digest from its cache. Podman always asks the registry, and lacks the route
  // that only asks.
  void confirm(Images::Wanted wanted, const std::string& digest, net::uv::Done<core::Unit> done) {
    wanted.name.digest = digest;
    auto answered = [done = std::move(done)](const auto& answer) mutable {
      done(answer.ok() ? core::ok_status() : answer.error());
    };
    if (owner_.podman_)
      return pull(
          wanted, [](const std::string&) {}, std::move(answered), kConfirmTimeout);
    ask({.target = "/distribution/" + net::http::percent_encode(wanted.name.text(), true) + "/json",
         .headers = login_headers(wanted),
         .timeout = kConfirmTimeout},
        {}, std::move(answered));
  }

  // The engine waits while a worker writes.
  void save(const SavedByEngine& image, net::uv::Done<core::model::ImageContent> done) {
    const net::uv::SharedDone<core::model::ImageContent> end(lifetime_.guard(
        [this, done = std::move(done)](const Result<core::model::ImageContent>& content) mutable {
          if (call_) owner_.engine_.cancel(*std::exchange(call_, std::nullopt));
          done(content);
        }));
    const auto write = [this, image, end] {
      saved_bytes_ += unwritten_.size();
      owner_.exports_.submit([image, piece = std::exchange(unwritten_, {}),
                              total = saved_bytes_] { return append_saved(image, piece, total); },
                             lifetime_.guard([this, end](const core::Status& written) {
                               if (!written.ok()) return end(written.error());
                               if (call_) owner_.engine_.resume(*call_);
                             }));
    };
    const auto on_piece = [this, write](core::ByteView piece) {
      unwritten_ += piece;
      if (unwritten_.size() < kSavedAtOnceBytes) return;
      owner_.engine_.pause(*call_);
      write();
    };
    ask({.target = image_path(image.id) + "/get", .connect_anew = true, .timeout = {}}, on_piece,
        [this, image, write, end](const Result<core::Bytes>& answer) {
          if (!answer.ok()) return end(answer.error());
          write();
          owner_.exports_.submit([image] { return unpack_saved(image); }, end);
        });
  }

  void load(const Images::Wanted& wanted, Found done) {
    repacking_ = repack(owner_.loop_, wanted.archive->number(), wanted.name, wanted.control_dir,
                        [this, done = std::move(done)](const Result<Repacked>& archive) mutable {
                          archive.ok() ? upload(*archive, std::move(done)) : done(archive.error());
                        });
  }

  void load_pushed(const Images::Wanted& wanted, Found done) {
    const auto archive = images::SavedArchive::open(*wanted.blobs, wanted.name.text());
    if (!archive.ok()) return done(archive.error());
    upload(
        wanted.name.text(), (*archive)->bytes(), [from = *archive] { return from->next(); }, std::move(done));
  }

  // Removes a name only while it means the image that was fetched, and an image whose name has moved on only
  // if it has no other. The engine refuses while a container uses the image.
  void remove(manager::Listing images, net::uv::Done<core::Unit> done, bool by_id = false) {
    if (images.empty()) return done(core::ok_status());
    const auto image = images.back();
    const auto target = by_id ? image.digest : image.name;
    inspect(target, [=, this, done = std::move(done)](const core::Result<EngineImage>& found) mutable {
      if (!by_id && (found.ok() ? found->id != image.digest : found.error().code == Errc::not_found))
        return remove(images, std::move(done), true);
      auto next = [=, this, done = std::move(done)](const core::Status& status) mutable {
        if (!status.ok() && core::client::container::is_lost(status.error())) return done(status);
        if (!status.ok() && status.error().code != Errc::not_found && status.error().code != Errc::conflict)
          LOG(owner_.log_, warn, "cannot remove an image", {"image", target}, {"error", status.error()});
        remove({images.begin(), images.end() - 1}, std::move(done));
      };
      if (!found.ok()) return next(found.error());
      if (by_id && !found->tags.empty()) return next(core::ok_status());
      ask({.method = Method::delete_, .target = image_path(target)}, {},
          [next = std::move(next)](const Result<core::Bytes>& answer) mutable {
            next(answer.ok() ? core::ok_status() : answer.error());
          });
    });
  }

  // An image outlasts the removal of one of its names if it has another, or a container.
  void find_removed(manager::Listing images, net::uv::Done<manager::Removed> done) {
    if (images.empty()) return done(removed_);
    inspect(images.back().digest,
            [=, this, done = std::move(done)](const Result<EngineImage>& found) mutable {
              if (!found.ok() && found.error().code == Errc::not_found)
                removed_.ids.push_back(images.back().digest);
              find_removed({images.begin(), images.end() - 1}, std::move(done));
            });
  }

 private:
  void ask(Engine::Asked asked, Engine::OnPiece on_piece, Engine::Answered done) {
    call_ = owner_.engine_.stream(std::move(asked), std::move(on_piece),
                                  [this, done = std::move(done)](const Result<core::Bytes>& answer) mutable {
                                    call_.reset();
                                    done(answer);
                                  });
  }

  void inspect(const std::string& name, net::uv::Done<EngineImage> done) {
    ask({.target = image_path(name) + "/json"}, {},
        [done = std::move(done)](const Result<core::Bytes>& answer) mutable {
          done(answer.ok() ? core::from_json<EngineImage>(*answer) : answer.error());
        });
  }

  // In the containerd store the digest is the id, and an image loses its name when its tag moves on.
  void inspect_named(const std::string& name, net::uv::Done<EngineImage> done) {
    inspect(name, [=, this, done = std::move(done)](const Result<EngineImage>& named) mutable {
      const auto digest = name.substr(std::min(name.find('@'), name.size() - 1) + 1);
      if (named.ok() || named.error().code != Errc::not_found || !core::oci::is_digest(digest))
        return done(named);
      inspect(digest, [=, done = std::move(done)](const Result<EngineImage>& image) mutable {
        done(image.ok() && image->id == digest ? image : named);
      });
    });
  }

  // Podman and the containerd store give a digest to an image that was built, imported or tagged here. With
  // any engine, the image may have come with the login of another namespace.
  std::string doubt_of(const EngineImage& image, const std::string& name, Digest use) const {
    const auto digest = image.digest_for(name);
    const bool may_be_local = name.find('@') == name.npos && (owner_.podman_ || digest == image.id);
    if (digest.empty() || use == Digest::unused || (use == Digest::pinned && !may_be_local)) return "";
    return "the node has the image, but its registry does not confirm it to this namespace";
  }

  // The engine reports a failure in the body, after the status 200.
  void transfer(Engine::Asked asked, const std::string& name, const Images::Say& say, Found done) {
    ask(
        std::move(asked),
        [this, say](core::ByteView piece) {
          progress_.feed(piece);
          if (say) say(progress_.text());
        },
        [this, name, done = std::move(done)](const Result<core::Bytes>& answer) mutable {
          if (!answer.ok()) return done(image_error(answer.error().detail, answer.error().code));
          const auto told = progress_.result();
          told.ok() ? find(name, true, std::move(done)) : done(told.error());
        });
  }

  void upload(const Repacked& archive, Found done) {
    const auto more = [file = archive.file] {
      core::Bytes piece(kPieceBytes, '\0');
      const auto n = ::read(file->number(), piece.data(), piece.size());
      piece.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
      return piece;
    };
    upload(archive.name, archive.bytes, more, std::move(done));
  }

  void upload(const std::string& name, std::size_t bytes, const std::function<core::Bytes()>& more,
              Found done) {
    net::http::Headers headers;
    headers.set("Content-Type", "application/x-tar");
    transfer({.method = Method::post,
              .target = "/images/load?quiet=1",
              .headers = std::move(headers),
              .timeout = {},
              .more = more,
              .more_bytes = bytes},
             name, {}, std::move(done));
  }

  EngineImages& owner_;
  std::optional<Engine::Call> call_;
  PullProgress progress_;
  manager::Removed removed_;
  std::unique_ptr<SetupStep> repacking_;
  core::Bytes unwritten_;  // of an image that is being saved
  std::uint64_t saved_bytes_ = 0;
  net::uv::Lifetime lifetime_;
};

std::unique_ptr<SetupStep> EngineImages::find(const Images::Wanted& wanted, Found done) {
  auto work = std::make_unique<Work>(*this);
  work->find(wanted.name.text(), !wanted.pushed.empty(), std::move(done), wanted.digest);
  return work;
}

std::unique_ptr<SetupStep> EngineImages::fetch(const Images::Wanted& wanted, Images::Say progress,
                                               Found done) {
  auto work = std::make_unique<Work>(*this);
  if (wanted.blobs)
    work->load_pushed(wanted, std::move(done));
  else
    wanted.archive ? work->load(wanted, std::move(done)) : work->pull(wanted, progress, std::move(done));
  return work;
}

std::unique_ptr<SetupStep> EngineImages::confirm(const Images::Wanted& wanted, const manager::Image& image,
                                                 net::uv::Done<core::Unit> done) {
  auto work = std::make_unique<Work>(*this);
  work->confirm(wanted, digest_of(image), std::move(done));
  return work;
}

std::string EngineImages::digest_of(const manager::Image& image) const {
  const auto facts = core::from_json<core::model::ImageFacts>(image.record);
  return facts.ok() ? facts->digest : "";
}

std::unique_ptr<SetupStep> EngineImages::save(const Images::Wanted&, const manager::Image& image,
                                              const images::ExportRequest& request,
                                              net::uv::Done<core::model::ImageContent> done) {
  auto work = std::make_unique<Work>(*this);
  work->save({request.directory, image.id, digest_of(image), podman_, request.bytes_max}, std::move(done));
  return work;
}

std::unique_ptr<SetupStep> EngineImages::remove(const manager::Remove& request,
                                                net::uv::Done<manager::Removed> done) {
  auto work = std::make_unique<Work>(*this);
  work->remove(request.images, [&own = *work, images = request.images,
                                done = std::move(done)](const core::Status& status) mutable {
    status.ok() ? own.find_removed(images, std::move(done)) : done(status.error());
  });
  return work;
}

}  // namespace agent::client::docker
