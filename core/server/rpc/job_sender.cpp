// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/job_sender.h"

#include "core/model/log/stripped_job.h"

namespace core::server {
namespace {

struct SenderLevel {
  std::optional<FeatureLevel> level;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FeatureLevel", &SenderLevel::level);
  }
};

}  // namespace

Bytes with_own_level(Bytes body) {
  body.back() = ',';
  body += to_json(SenderLevel{kOwnLevel}).substr(1);
  return body;
}

Status check_job_sender(const RegisterJob& command, ByteView body, const model::StateView& view) {
  const auto stored = view.job(model::key(command.job));
  if (!stored) return Unit{};
  TRY(const auto sender, from_json<SenderLevel>(body, {.bytes = body.size()}));
  return model::check_not_stripped(*stored, command.job, {.level = sender.level});
}

}  // namespace core::server
