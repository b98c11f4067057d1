// SPDX-License-Identifier: MPL-2.0
#include "cli/features/volumes/docker.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"

namespace cli::docker {
namespace {

constexpr core::Duration kDockerCommandTimeout = std::chrono::seconds(30);

core::Error docker_failure(int number) {
  return {core::Errc::io, std::string("cannot run docker: ") + std::strerror(number)};
}

}  // namespace

bool may_be_there(const Context& context) {
  const auto settings =
      context.env("DOCKER_CONFIG").empty() ? context.env("HOME") + "/.docker" : context.env("DOCKER_CONFIG");
  return !context.env("DOCKER_HOST").empty() || ::access("/var/run/docker.sock", W_OK) == 0 ||
         ::access((settings + "/contexts").c_str(), F_OK) == 0;
}

core::Status Run::start(Words words, int input) {
  errors_ = net::uv::Descriptor(::memfd_create("errors", MFD_CLOEXEC));
  if (errors_.number() < 0) return docker_failure(errno);
  words.insert(words.begin(), "docker");
  TRY(child_,
      net::uv::Child::start({std::move(words), {}, {input, net::uv::Child::kOutput, errors_.number()}}));
  return core::ok_status();
}

core::Result<std::string> Run::finish(std::optional<core::Duration> patience) {
  auto out = child_.read_all(patience);
  if (!out.ok()) return core::within("docker", out.error());
  if (child_.wait().ok()) return out;
  return core::Error{core::Errc::unavailable,
                     "docker: " + (complaint().empty() ? "it has failed" : complaint())};
}

std::string Run::complaint() const {
  std::string out(4096, '\0');
  out.resize(
      static_cast<std::size_t>(std::max<ssize_t>(0, ::pread(errors_.number(), out.data(), out.size(), 0))));
  return out.erase(out.find_last_not_of(" \r\n") + 1);
}

core::Result<Words> ask(Words words, int input) {
  Run run;
  TRY(run.start(std::move(words), input));
  TRY(const auto text, run.finish(kDockerCommandTimeout));
  Words lines;
  for (const auto line : core::ascii::split(text, '\n'))
    if (!line.empty()) lines.emplace_back(line);
  return lines;
}

core::Result<std::vector<Container>> containers(const std::string& filter) {
  TRY(auto words, ask({"ps", "--all", "--quiet", "--filter", filter}));
  std::vector<Container> out;
  if (words.empty()) return out;
  words.insert(
      words.begin(),
      {"container", "inspect", "--format",
       R"({"Name":{{json .Name}},"StartedAt":{{json .State.StartedAt}},"Running":{{.State.Running}},)"
       R"("Hostname":{{json .Config.Hostname}},"Labels":{{json .Config.Labels}},"Mounts":{{json .Mounts}}})"});
  TRY(const auto lines, ask(std::move(words)));
  for (const auto& line : lines) {
    TRY(out.emplace_back(), core::from_json<Container>(line, {.bytes = line.size()}));
    if (out.back().name.starts_with('/')) out.back().name.erase(0, 1);
  }
  return out;
}

bool can_write_to(const Container::Mount& mount, const std::string& path) {
  return mount.writable && !mount.source.empty() &&
         ((mount.source + "/").starts_with(path + "/") || path.starts_with(mount.source + "/"));
}

Holder::Holder(std::string volume)
    : volume_(std::move(volume)), name_(kPrefix + core::to_hex(core::digest({volume_})).substr(0, 12)) {}

// Its image is empty. So none is pulled, and no VOLUME of an image leaves a volume behind.
core::Status Holder::make(bool writable) {
  remove();  // of an interrupted command
  const net::uv::Descriptor empty_archive(::memfd_create("image", MFD_CLOEXEC));
  if (::ftruncate(empty_archive.number(), 1024) != 0) return docker_failure(errno);
  TRY(ask({"import", "-", name_}, empty_archive.number()));
  TRY(ask({"create", "--name", name_, "--network", "none", "--volume",
           volume_ + ":" + kMountPoint + (writable ? ":nocopy" : ":ro,nocopy"), name_, "none"}));
  return core::ok_status();
}

void Holder::remove() const {
  (void)ask({"rm", name_});
  (void)ask({"rmi", name_});
}

}  // namespace cli::docker
