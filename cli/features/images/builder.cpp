// SPDX-License-Identifier: MPL-2.0
#include "cli/features/images/builder.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "core/base/text/ascii.h"
#include "net/uv/processes/child.h"

namespace cli::image {
namespace {

constexpr std::size_t kBuilderTailBytes = 4096;

core::Result<std::vector<Builder>> possible_builders(const Context& context) {
  using Kind = Builder::Kind;
  std::vector<Builder> all{{Kind::docker, "docker"}, {Kind::podman, "podman"}, {Kind::buildah, "buildah"}};
  const auto named = context.env("NOMAD_BUILDER");
  if (named.empty()) return all;
  for (const auto& one : all)
    if (std::filesystem::path(named).filename() == one.program)
      return std::vector<Builder>{{one.kind, named}};
  return core::invalid("NOMAD_BUILDER must be docker, podman or buildah, or the path of one of them");
}

// The first builder with which the command succeeds.
core::Result<Builder> first_builder(const Context& context,
                                    Words (*command)(const Builder&, const std::string&),
                                    const std::string& image, const std::string& otherwise) {
  TRY(const auto all, possible_builders(context));
  std::string said;
  for (const auto& one : all) {
    const auto ran = run_builder(context, command(one, image), true);
    if (ran.ok()) return one;
    const auto& text = ran.error().detail;
    said += "\n  " + (ran.error().code == core::Errc::not_found
                          ? text
                          : one.program + ": " + text.substr(text.rfind('\n') + 1));
  }
  return core::Error{core::Errc::not_found, otherwise + said};
}

}  // namespace

Words Builder::saving(const std::string& image, const std::string& archive) const {
  if (kind == Kind::buildah) return {program, "push", "--quiet", image, "docker-archive:" + archive};
  return {program, "save", "-o", archive, image};
}

core::Result<Builder> find_builder(const Context& context) {
  const auto version = [](const Builder& one, const std::string&) { return Words{one.program, "version"}; };
  return first_builder(context, version, "",
                       "building an image needs docker, podman or buildah on this machine:");
}

core::Result<Builder> builder_with(const Context& context, const std::string& image) {
  const auto inspect = [](const Builder& one, const std::string& name) {
    return one.kind == Builder::Kind::buildah ? Words{one.program, "inspect", "--type", "image", name}
                                              : Words{one.program, "image", "inspect", name};
  };
  return first_builder(context, inspect, image,
                       core::quoted(image) + " is neither a file nor an image of docker, podman or buildah:");
}

// Docker's legacy builder rejects --load.
bool builds_with_buildx(const Context& context, const Builder& builder) {
  return builder.kind == Builder::Kind::docker &&
         run_builder(context, {builder.program, "build", "--load", "--help"}, true).ok();
}

// The files of registries.conf.d are still read, and override this one.
core::Result<std::string> search_docker_hub(const Context& context, const Scratch& scratch) {
  std::ifstream own;
  for (const auto& path : {context.env("CONTAINERS_REGISTRIES_CONF"),
                           context.env("HOME") + "/.config/containers/registries.conf",
                           std::string("/etc/containers/registries.conf")})
    if (!own.is_open()) own.open(path);
  std::string text = "unqualified-search-registries = [\"docker.io\"]\n";
  for (std::string line; std::getline(own, line); text += line + "\n")
    if (const auto setting = core::ascii::trim(line);
        setting.starts_with("unqualified-search-registries") || setting.starts_with("[registries."))
      return std::string();
  return scratch.write("registries.conf", text);
}

core::Status run_builder(const Context& context, const Words& words, bool quiet) {
  using net::uv::Child;
  auto builder = Child::start({words, {}, {Child::kNull, Child::kOutput, Child::kOutput}});
  if (!builder.ok() && builder.error().code == core::Errc::not_found)
    return core::Error{core::Errc::not_found, words[0] + ": not installed"};
  if (!builder.ok()) return builder.error();
  std::string said;
  for (auto piece = builder->read(); piece.ok() && !piece->empty(); piece = builder->read()) {
    quiet ? (void)said.append(*piece) : (void)context.ui.raw_err(*piece);
    said.erase(0, said.size() - std::min(said.size(), kBuilderTailBytes));
  }
  const auto exit = builder->wait();
  if (exit.ok()) return core::ok_status();
  said.erase(said.find_last_not_of(" \r\n") + 1);
  return core::Error{core::Errc::io,
                     (exit.signal == 0 ? "the builder ended with exit code " + std::to_string(exit.status)
                                       : "the builder was killed") +
                         (said.empty() ? "" : ":\n" + said)};
}

std::string scratch_root(const Context& context) {
  if (auto named = context.env("TMPDIR"); !named.empty()) return named;
  return ::access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp";
}

Scratch::~Scratch() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

core::Status Scratch::make(const Context& context) {
  auto path = scratch_root(context) + "/nomad-image-XXXXXX";
  if (::mkdtemp(path.data()) == nullptr)
    return core::Error{core::Errc::io,
                       "cannot make a directory in " + scratch_root(context) + ": " + std::strerror(errno)};
  path_ = std::move(path);
  return core::ok_status();
}

core::Result<std::string> Scratch::write(const std::string& name, std::string_view text) const {
  std::ofstream out(file(name), std::ios::binary);
  if (!(out << text << std::flush)) return core::Error{core::Errc::io, "cannot write " + file(name)};
  return file(name);
}

}  // namespace cli::image
