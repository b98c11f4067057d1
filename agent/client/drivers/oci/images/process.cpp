// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "agent/client/artifacts/checksum.h"
#include "agent/client/artifacts/confinement.h"
#include "agent/client/drivers/images/export.h"
#include "agent/client/drivers/oci/images/files.h"
#include "agent/client/drivers/oci/images/layer.h"
#include "agent/client/drivers/oci/images/layer_ids.h"
#include "agent/client/drivers/oci/images/layer_parents.h"
#include "agent/client/drivers/oci/images/registry.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/oci/saved.h"
#include "net/http/client/proxy.h"

namespace agent::client::images {
namespace {

namespace oci = core::oci;
using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using posix::Descriptor;

constexpr std::size_t kLayersAtOnce = 3, kMessageMax = 64 << 20;

void send_report(int to, const Report& report) {
  (void)posix::write_all(to, core::to_compact_json(report) + "\n", "a report");
}
Report report_of(const Error& error) {
  return {.error = error.detail, .code = std::string(to_string(error.code))};
}

Result<std::string> read_from_start(int file) {
  ::lseek(file, 0, SEEK_SET);
  return paths::read_all(file, kMessageMax, "a message");
}

Result<Descriptor> open_work(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) return posix::failure("open " + path);
  return file;
}

// Not if the registry has spoken TLS, and not around a proxy that has refused.
bool may_try_without_tls(const Source& plain, const Error& with_tls) {
  const auto where = net::http::parse_location(plain.url);
  if (with_tls.code == Errc::rejected)
    return where.ok() && !net::http::ProxySettings::of(::getenv).proxy_for(*where).empty();
  return with_tls.code == Errc::unavailable;
}

class Pull {
 public:
  explicit Pull(PullRequest request) : request_(std::move(request)), files_(request_.store) {}

  Result<std::string> run() {
    TRY(files_.create());
    if (!request_.export_to.empty()) return export_blobs();
    TRY(auto image, !request_.blobs.empty() ? load_pushed() : request_.sources.empty() ? load() : fetch());
    TRY(add_parents_layer(image));
    TRY(files_.record(image));
    return image.name;
  }

 private:
  // Another pull may hold the lock of the same layer. Without `wait`, that is no error and nothing is done.
  Status with_layer_lock(const std::string& digest, bool wait, const std::function<Status()>& make) const {
    if (files_.has_layer(digest)) return core::ok_status();
    TRY(const auto lock, open_work(files_.work(digest) + ".lock"));
    if (::flock(lock.number(), LOCK_EX | (wait ? 0 : LOCK_NB)) != 0)
      return wait ? posix::failure("lock a layer") : core::ok_status();
    const auto made = files_.has_layer(digest) ? core::ok_status() : make();
    return made.ok() ? made : core::within("layer " + digest.substr(0, 19), made.error());
  }

  Status install(int blob, const std::string& digest) const {
    const auto unpacked = files_.work(digest) + ".layer";
    TRY(paths::remove_tree(unpacked));
    auto done = unpack_layer(blob, unpacked, request_.layer_bytes_max);
    // To the callers of a pull, Errc::denied means that the registry has refused the login.
    if (!done.ok() && done.error().code == core::Errc::denied) done = core::invalid(done.error().detail);
    if (done.ok()) done = files_.commit_layer(unpacked, digest);
    (void)paths::remove_tree(unpacked);
    return done;
  }

  // Its name is made of those of the layers below it. An unchanged image has it already.
  Status add_parents_layer(Image& image) const {
    if (unchanged_) return core::ok_status();
    const auto digest = oci::digest_of("parents " + core::to_compact_json(image.layers));
    const auto make = [&]() -> Status {
      oci::Texts directories;
      for (const auto& layer : image.layers) directories.push_back(files_.layer(layer));
      const auto made = files_.work(digest) + ".layer";
      TRY(paths::remove_tree(made));
      TRY(const bool needed, make_parents_layer(directories, made));
      return needed ? files_.commit_layer(made, digest) : core::ok_status();
    };
    TRY(with_layer_lock(digest, true, make));
    if (files_.has_layer(digest)) image.layers.push_back(digest);
    return core::ok_status();
  }

  // ---- from a registry

  Status without_rights(const std::function<Status()>& step) const {
    return in_child([&, parent = ::getpid()]() -> Status {
      TRY(enter_fetching_root(request_.store + "/root", {}));
      for (const int talk : {STDIN_FILENO, STDOUT_FILENO}) ::dup2(STDERR_FILENO, talk);
      TRY(give_up_rights(Identity{kUnprivilegedId, kUnprivilegedId, {}}, parent, {}));
      return step();
    });
  }

  // Tries the sources from `first` on. The last is the registry itself, and its error counts.
  Status from_any(std::size_t first, const std::function<Status(std::size_t source)>& attempt) const {
    const auto& sources = request_.sources;
    auto done = attempt(first);
    for (auto i = first + 1; i < sources.size() && !done.ok() && done.error().code != Errc::no_space; ++i)
      if (sources[i - 1].is_mirror || may_try_without_tls(sources[i], done.error())) done = attempt(i);
    return done;
  }

  // The child writes the documents that it gets, and its authorization, each after a zero byte. It writes
  // nothing if the reference still names the manifest `known`; then the result has only that digest.
  Result<oci::ResolvedImage> resolve(const Source& source, const std::string& known) {
    const Descriptor notes(::memfd_create("documents", MFD_CLOEXEC));
    const auto note = [&](const std::string& text) {
      return posix::write_all(notes.number(), '\0' + text, "a manifest");
    };
    const auto fetch_documents = [&]() -> Status {
      Registry registry(source, request_.repository, "");
      if (!known.empty()) {
        TRY(const auto current, registry.current_digest(request_.reference));
        if (current == known) return core::ok_status();
      }
      const auto get = [&](bool is_blob, const std::string& reference) -> Result<std::string> {
        TRY(auto text, registry.document(is_blob, reference));
        TRY(note(text));
        return text;
      };
      TRY(oci::resolve_image(request_.reference, architecture(), get));
      return note(registry.authorization());
    };
    TRY(without_rights(fetch_documents));
    TRY(const auto all, read_from_start(notes.number()));
    unchanged_ = all.empty() && !known.empty();
    if (unchanged_) return oci::ResolvedImage{known, {}, {}};
    std::string_view rest = all;
    const auto next = [&] {
      rest.remove_prefix(std::min<std::size_t>(1, rest.size()));
      const auto piece = rest.substr(0, rest.find('\0'));
      rest.remove_prefix(piece.size());
      return std::string(piece);
    };
    auto image = oci::resolve_image(request_.reference, architecture(),
                                    [&](bool, const std::string&) -> Result<std::string> {
                                      auto text = next();
                                      retain_document(text);
                                      return text;
                                    });
    authorization_ = next();
    return image;
  }

  // Leaves the verified blob at `path`. A partial download of an earlier attempt may be corrupt after a power
  // failure.
  Result<Descriptor> download(const oci::Descriptor& layer, std::size_t source,
                              const std::string& path) const {
    TRY(auto blob, open_work(path));
    const bool resumed = ::lseek(blob.number(), 0, SEEK_END) > 0;
    auto done = without_rights([&] {
      return Registry(request_.sources[source], request_.repository, source == source_ ? authorization_ : "")
          .download(layer, blob.number());
    });
    if (!done.ok() && done.error().code != Errc::corrupt && done.error().code != Errc::no_space)
      return done.error();
    if (done.ok()) done = compare_checksum(blob.number(), "sha256", oci::hex_of(layer.digest));
    if (done.ok()) return blob;
    ::unlink(path.c_str());
    if (done.error().code != Errc::corrupt) return done.error();
    if (resumed) return download(layer, source, path);
    return Error{Errc::corrupt, "the layer does not match its digest; " + done.error().detail};
  }

  Status fetch_layer(const oci::Descriptor& layer, std::size_t source) const {
    if (layer.size > request_.layer_bytes_max)
      return Error{Errc::too_large,
                   "the layer is larger than " + std::to_string(request_.layer_bytes_max) + " bytes"};
    const auto path = files_.work(layer.digest) + ".blob";
    TRY(const auto blob, download(layer, source, path));
    if (!retains() || ::rename(path.c_str(), retained(layer.digest).c_str()) != 0) ::unlink(path.c_str());
    auto installed = install(blob.number(), layer.digest);
    if (!installed.ok()) ::unlink(retained(layer.digest).c_str());
    return installed;
  }

  [[noreturn]] void work_on(const std::vector<oci::Descriptor>& layers, int parent) const {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    if (::getppid() != parent) ::_exit(1);
    const auto fetch_from_any = [&](const oci::Descriptor& layer) {
      // A source after the mirrors has answered in its protocol, so no other is tried.
      if (!request_.sources[source_].is_mirror) return fetch_layer(layer, source_);
      return from_any(source_, [&](std::size_t source) { return fetch_layer(layer, source); });
    };
    for (const bool wait : {false, true})
      for (const auto& layer : layers)
        if (const auto done = with_layer_lock(layer.digest, wait, [&] { return fetch_from_any(layer); });
            !done.ok()) {
          send_report(STDOUT_FILENO, report_of(done.error()));
          ::_exit(1);
        }
    ::_exit(0);
  }

  Report progress(const std::vector<oci::Descriptor>& layers) const {
    Report out;
    for (const auto& layer : layers) {
      struct stat info {};
      const auto work = files_.work(layer.digest);
      const bool whole = files_.has_layer(layer.digest) || posix::exists(work + ".layer");
      out.total += layer.size;
      out.bytes += whole                                          ? layer.size
                   : ::stat((work + ".blob").c_str(), &info) == 0 ? static_cast<std::uint64_t>(info.st_size)
                                                                  : 0;
    }
    return out;
  }

  // A worker that fails reports why itself; the agent takes the first error and ends this process.
  Status fetch_layers(std::vector<oci::Descriptor> layers) const {
    std::erase_if(layers, [&](const auto& layer) { return files_.has_layer(layer.digest); });
    std::ranges::stable_sort(layers, std::ranges::greater(), &oci::Descriptor::size);
    sigset_t ends;
    ::sigemptyset(&ends);
    ::sigaddset(&ends, SIGCHLD);
    ::sigprocmask(SIG_BLOCK, &ends, nullptr);
    std::size_t workers = 0;
    for (const int self = ::getpid(); workers < std::min(kLayersAtOnce, layers.size()); ++workers) {
      const int pid = ::fork();
      if (pid < 0) return posix::failure("fork");
      if (pid == 0) work_on(layers, self);
    }
    while (workers > 0) {
      const timespec second{1, 0};
      if (::sigtimedwait(&ends, nullptr, &second) < 0) send_report(STDOUT_FILENO, progress(layers));
      for (int status = 0; ::waitpid(-1, &status, WNOHANG) > 0; --workers)
        if (status != 0) return Error{Errc::unavailable, "the process that fetches a layer was killed"};
    }
    return core::ok_status();
  }

  Result<Image> fetch() {
    const auto stored = files_.find(request_.name);
    oci::ResolvedImage found;
    const auto resolve_at = [&](std::size_t source) -> Status {
      source_ = source;
      TRY(found, resolve(request_.sources[source], stored ? stored->digest : ""));
      return core::ok_status();
    };
    TRY(from_any(0, resolve_at));
    if (unchanged_) return *stored;
    TRY(fetch_layers(found.layers));
    Image image{request_.name, found.digest, {}, found.config};
    for (const auto& layer : found.layers) image.layers.push_back(layer.digest);
    return image;
  }

  // ---- for the cluster's copy

  std::string retained(const std::string& digest) const {
    return files_.retained(request_.retained_for, digest);
  }
  bool retains() const {
    if (request_.retained_for.empty()) return false;
    const auto shortage = disk_shortage(request_.store, 0, DiskReserve::kept);
    return shortage.ok() && *shortage == 0;
  }
  void retain_document(const std::string& text) const {
    if (!retains()) return;
    const auto path = retained(oci::digest_of(text)), own = path + std::to_string(::getpid());
    if (const auto file = open_work(own); file.ok() && posix::write_all(file->number(), text, own).ok())
      ::rename(own.c_str(), path.c_str());
  }

  // Asks the registry for no manifest, which would count against its quota, if the pull was recent.
  Result<std::string> export_blobs() {
    const auto& to = request_.export_to;
    const auto get = [&](bool is_blob, const std::string& digest) -> Result<std::string> {
      TRY(auto text, posix::read_file(retained(digest)));
      if (is_blob) TRY(posix::replace_file(to, oci::hex_of(digest), text, false));
      return text;
    };
    auto content = content_below(request_.reference, architecture(), get);
    if (!content.ok()) {
      TRY(check_export_size(to, 0, 0, request_.export_bytes_max));
      const auto fetch_manifest = [&](std::size_t source) -> Status {
        TRY(resolve(request_.sources[source_ = source], ""));
        return core::ok_status();
      };
      TRY(from_any(0, fetch_manifest));
      content = content_below(request_.reference, architecture(), get);
    }
    if (!content.ok()) return content.error();
    for (const auto& layer : content->layers) {
      const auto name = "/" + oci::hex_of(layer.digest), path = to + name;
      TRY(check_export_size(to, content->bytes(), 0, request_.export_bytes_max));
      if (posix::exists(path) || ::rename(retained(layer.digest).c_str(), path.c_str()) == 0 ||
          ::link((request_.stock + name).c_str(), path.c_str()) == 0)
        continue;
      TRY(check_export_size(to, 0, layer.size, request_.export_bytes_max));
      const auto fetch_layer = [&](std::size_t source) -> Status {
        TRY(download({"", layer.digest, layer.size}, source, path));
        return core::ok_status();
      };
      TRY(from_any(source_, fetch_layer));
    }
    return core::to_compact_json(*content);
  }

  // ---- from an archive

  static Result<Descriptor> open_member(const std::string& directory, const std::string& path) {
    TRY(const auto root, paths::open_root(directory));
    return paths::open_file(root.number(), path, O_RDONLY, paths::Links::follow);
  }
  static Result<std::string> read_member(const std::string& directory, const std::string& path) {
    TRY(const auto file, open_member(directory, path));
    return paths::read_all(file.number(), core::limits::kManifestBytesMax, path);
  }

  Result<oci::SavedImage> saved_image(const std::string& directory) const {
    const auto is_name = [&](const std::string& text) {
      const auto name = docker::parse_image_name(text);
      return name.ok() && full_name(*name) == request_.name;
    };
    // Podman puts "localhost/" before the name of what it has built.
    const auto is_wanted = [&](const std::string& tag) {
      return is_name(tag) || (tag.starts_with("localhost/") && is_name(tag.substr(tag.find('/') + 1)));
    };
    return oci::image_to_load(std::bind_front(read_member, directory), architecture(),
                              [&](const oci::SavedImage& one) {
                                return std::ranges::any_of(one.tags, is_wanted) &&
                                       one.layers.size() <= core::limits::kImageLayersMax;
                              });
  }

  // The record's name contains the digest of the archive's content, so a job cannot pass its image off as
  // another's.
  Result<Image> load_from(const std::string& directory) const {
    TRY(unpack_confined(kArchiveDescriptor, directory, request_.layer_bytes_max));
    TRY(const auto saved, saved_image(directory));
    TRY(const auto text, read_member(directory, saved.config));
    TRY(auto config, oci::parse_config(text, saved.has_platform ? "" : architecture()));
    Image image{"", oci::digest_of(text), {}, std::move(config)};
    for (const auto& path : saved.layers) {
      TRY(const auto blob, open_member(directory, path));
      TRY(const auto sum, checksum_of(blob.number(), "sha256"));
      const auto layer = "sha256:" + sum;
      if (!path.starts_with("blobs/sha256/"))
        TRY(client::images::check_layer_file(text, image.layers.size(), blob.number(), layer,
                                             request_.layer_bytes_max));
      else if (!path.ends_with(sum))
        return core::invalid("layer " + core::quoted(path) + " does not match its digest");
      TRY(with_layer_lock(layer, true, [&] { return install(blob.number(), layer); }));
      image.layers.push_back(layer);
    }
    image.name =
        request_.name + " (archive " + oci::hex_of(oci::digest_of(core::to_json(image))).substr(0, 32) + ")";
    return image;
  }

  Result<Image> load() const {
    const auto directory = request_.store + "/work/archive-" + std::to_string(::getpid());
    TRY(paths::remove_tree(directory));
    auto image = load_from(directory);
    (void)paths::remove_tree(directory);
    return image;
  }

  // ---- from the blobs of a push

  Result<Image> load_pushed() const {
    const auto& content = request_.pushed;
    TRY(const auto text, read_member(request_.blobs, oci::hex_of(content.config.digest)));
    TRY(auto config, oci::parse_config(text, architecture()));
    Image image{request_.name, content.digest(), {}, std::move(config)};
    for (const auto& layer : content.layers) {
      const auto unpack = [&]() -> Status {
        TRY(const auto blob, open_member(request_.blobs, oci::hex_of(layer.digest)));
        TRY(compare_checksum(blob.number(), "sha256", oci::hex_of(layer.digest)));
        return install(blob.number(), layer.digest);
      };
      TRY(with_layer_lock(layer.digest, true, unpack));
      image.layers.push_back(layer.digest);
    }
    return image;
  }

  PullRequest request_;
  Files files_;
  std::size_t source_ = 0;  // the source that has the manifest
  bool unchanged_ = false;  // the store has the image already
  std::string authorization_;
};

}  // namespace

int images_main() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  ::prctl(PR_SET_NAME, "nomad-images", 0, 0, 0);
  ::signal(SIGPIPE, SIG_IGN);
  shed_privileged_treatment();
  leave_keyring();
  ::umask(022);
  const auto text = paths::read_all(STDIN_FILENO, kMessageMax, "the agent's image request");
  auto request = text.ok() ? core::from_json<PullRequest>(*text) : text.error();
  if (!request.ok()) {
    std::fputs("nomad images is started by the agent, not by hand\n", stderr);
    return 1;
  }
  const auto record = Pull(std::move(*request)).run();
  send_report(STDOUT_FILENO, record.ok() ? Report{.record = *record} : report_of(record.error()));
  return 0;
}

}  // namespace agent::client::images
