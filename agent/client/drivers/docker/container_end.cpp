// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container_end.h"

#include "agent/client/posix.h"

namespace agent::client::docker {
namespace {

using core::client::ExitResult;

struct ContainerEnd {
  std::uint64_t run = 0;
  ExitResult result;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Run", &ContainerEnd::run);
    visit("Result", &ContainerEnd::result);
  }
};
constexpr const char* kEndFile = "container_end";

}  // namespace

core::Status keep_end(const TaskSpec& spec, const ExitResult& result) {
  TRY(posix::make_directories(spec.dirs.control, 0700));
  return posix::replace_file(spec.dirs.control, kEndFile, core::to_json(ContainerEnd{spec.run, result}),
                             false);
}

std::optional<ExitResult> kept_end(const TaskSpec& spec) {
  const auto text = posix::read_file(spec.dirs.control + "/" + kEndFile);
  if (!text.ok()) return std::nullopt;
  const auto end = core::from_json<ContainerEnd>(*text);
  return end.ok() && end->run == spec.run ? std::optional(end->result) : std::nullopt;
}

}  // namespace agent::client::docker
