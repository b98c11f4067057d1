// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/engine_images.h"

#include <unistd.h>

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

constexpr std::size_t kPieceBytes = 256 << 10;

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
  // As JSON, with the digest in the repository of `name`. Empty if the configuration cannot be read.
  std::string facts(const std::string& name) const {
    const auto own = parse_image_name(name);
    std::string digest;
    for (const auto& text : digests)
      if (const auto one = parse_image_name(text); own.ok() && one.ok() && digest.empty() &&
                                                   one->registry() == own->registry() &&
                                                   repository_of(*one) == repository_of(*own))
        digest = one->digest;
    const auto read = core::from_json<core::oci::ImageConfig>(config.given() ? config.text : "{}");
    return read.ok() ? core::to_compact_json(images::facts_of(digest, *read)) : "";
  }
  bool is_only_loaded() const {
    return !tags.empty() &&
           std::ranges::all_of(tags, [](const std::string& tag) { return tag.starts_with(kLoadedPrefix); });
  }
};

std::string image_path(const std::string& name) { return "/images/" + net::http::percent_encode(name, true); }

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
  void find(const std::string& name, bool fetched, const Found& done) {
    inspect(name, [=](const Result<EngineImage>& image) {
      if (image.ok() && (fetched || !image->is_only_loaded()))
        return done(manager::Image{image->id, name, fetched, image->facts(name)});
      if (!image.ok() && (!fetched || image.error().code != Errc::not_found)) return done(image.error());
      done(Error{Errc::not_found, fetched
                                      ? "the container engine reported success, but does not have the image"
                                      : "the image is not on this node"});
    });
  }

  void pull(const Images::Wanted& wanted, const Images::Say& say, const Found& done) {
    const auto& name = wanted.name;
    net::http::Headers headers;
    if (wanted.login) headers.set("X-Registry-Auth", registry_auth(*wanted.login));
    say(progress_.text());
    transfer({.method = Method::post,
              .target = "/images/create?fromImage=" + net::http::percent_encode(name.repository) +
                        "&tag=" + net::http::percent_encode(name.digest.empty() ? name.tag : name.digest),
              .headers = std::move(headers),
              .timeout = {}},
             name.text(), say, done);
  }

  void load(const Images::Wanted& wanted, const Found& done) {
    repacking_ = repack(owner_.loop_, wanted.archive->number(), wanted.name, wanted.control_dir,
                        [this, done](const Result<Repacked>& archive) {
                          archive.ok() ? upload(*archive, done) : done(archive.error());
                        });
  }

  void load_pushed(const Images::Wanted& wanted, const Found& done) {
    const auto archive = images::SavedArchive::open(*wanted.blobs, wanted.name.text());
    if (!archive.ok()) return done(archive.error());
    upload(
        wanted.name.text(), (*archive)->bytes(), [from = *archive] { return from->next(); }, done);
  }

  // Removes a name only while it means the image that was fetched, and an image whose name has moved on only
  // if it has no other. The engine refuses while a container uses the image.
  void remove(manager::Listing images, const net::uv::Done<core::Unit>& done, bool by_id = false) {
    if (images.empty()) return done(core::ok_status());
    const auto image = images.back();
    const auto target = by_id ? image.digest : image.name;
    const auto next = [=, this](const core::Status& status) {
      if (!status.ok() && core::client::container::is_lost(status.error())) return done(status);
      if (!status.ok() && status.error().code != Errc::not_found && status.error().code != Errc::conflict)
        LOG(owner_.log_, warn, "cannot remove an image", {"image", target}, {"error", status.error()});
      remove({images.begin(), images.end() - 1}, done);
    };
    inspect(target, [=, this](const Result<EngineImage>& found) {
      if (!found.ok() && (by_id || found.error().code != Errc::not_found)) return next(found.error());
      if (!by_id && (!found.ok() || found->id != image.digest)) return remove(images, done, true);
      if (by_id && !found->tags.empty()) return next(core::ok_status());
      ask({.method = Method::delete_, .target = image_path(target)}, {},
          [next](const Result<core::Bytes>& answer) {
            next(answer.ok() ? core::ok_status() : answer.error());
          });
    });
  }

 private:
  void ask(Engine::Asked asked, Engine::OnPiece on_piece, Engine::Answered done) {
    call_ = owner_.engine_.stream(std::move(asked), std::move(on_piece),
                                  [this, done = std::move(done)](const Result<core::Bytes>& answer) {
                                    call_.reset();
                                    done(answer);
                                  });
  }

  void inspect(const std::string& name, const net::uv::Done<EngineImage>& done) {
    ask({.target = image_path(name) + "/json"}, {}, [done](const Result<core::Bytes>& answer) {
      done(answer.ok() ? core::from_json<EngineImage>(*answer) : answer.error());
    });
  }

  // The engine reports a failure in the body, after the status 200.
  void transfer(Engine::Asked asked, const std::string& name, const Images::Say& say, const Found& done) {
    ask(
        std::move(asked),
        [this, say](core::ByteView piece) {
          progress_.feed(piece);
          if (say) say(progress_.text());
        },
        [this, name, done](const Result<core::Bytes>& answer) {
          if (!answer.ok()) return done(image_error(answer.error().detail, answer.error().code));
          const auto told = progress_.result();
          told.ok() ? find(name, true, done) : done(told.error());
        });
  }

  void upload(const Repacked& archive, const Found& done) {
    const auto more = [file = archive.file] {
      core::Bytes piece(kPieceBytes, '\0');
      const auto n = ::read(file->number(), piece.data(), piece.size());
      piece.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
      return piece;
    };
    upload(archive.name, archive.bytes, more, done);
  }

  void upload(const std::string& name, std::size_t bytes, const std::function<core::Bytes()>& more,
              const Found& done) {
    net::http::Headers headers;
    headers.set("Content-Type", "application/x-tar");
    transfer({.method = Method::post,
              .target = "/images/load?quiet=1",
              .headers = std::move(headers),
              .timeout = {},
              .more = more,
              .more_bytes = bytes},
             name, {}, done);
  }

  EngineImages& owner_;
  std::optional<Engine::Call> call_;
  PullProgress progress_;
  std::unique_ptr<SetupStep> repacking_;
};

std::unique_ptr<SetupStep> EngineImages::find(const Images::Wanted& wanted, Found done) {
  auto work = std::make_unique<Work>(*this);
  work->find(wanted.name.text(), !wanted.pushed.empty(), done);
  return work;
}

std::unique_ptr<SetupStep> EngineImages::fetch(const Images::Wanted& wanted, Images::Say progress,
                                               Found done) {
  auto work = std::make_unique<Work>(*this);
  if (wanted.blobs)
    work->load_pushed(wanted, done);
  else
    wanted.archive ? work->load(wanted, done) : work->pull(wanted, progress, done);
  return work;
}

std::unique_ptr<SetupStep> EngineImages::remove(const manager::Remove& request,
                                                net::uv::Done<core::Unit> done) {
  auto work = std::make_unique<Work>(*this);
  work->remove(request.images, done);
  return work;
}

}  // namespace agent::client::docker
