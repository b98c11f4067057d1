// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/commands.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/server/cluster/backups.h"

namespace core::server {
namespace {

model::RecordKey silence_key(const std::string& id) {
  return {model::RecordKind::cluster, std::string(health::kSilenceRecords) + id};
}

Status check_silence(const health::Silence& silence) {
  if (silence.id.empty() || !silence.until.at.set()) return invalid("a silence needs an ID and an end");
  if (!silence.kind.empty() && !from_word<health::AlertKind>(silence.kind))
    return invalid("Kind must be job, node, server, backup or certificate, not " + quoted(silence.kind));
  if (silence.name.empty() || std::max({silence.name.size(), silence.ns.size(), silence.comment.size()}) >
                                  limits::kSilenceTextBytesMax)
    return invalid("Name must not be empty, and no field may be longer than " +
                   std::to_string(limits::kSilenceTextBytesMax) + " bytes");
  return ok_status();
}

}  // namespace

Result<model::Event> decide(const AddSilence& command, const model::StateView&, WallTime) {
  TRY(check_silence(command.silence));
  const auto key = silence_key(command.silence.id);
  return model::Event(model::RecordsChanged{
      .only_if = {{key, {}}}, .records = {cluster_record(key, to_json(command.silence))}, .removed = {}});
}

Result<model::Event> decide(const RemoveSilence& command, const model::StateView& view, WallTime) {
  const auto key = silence_key(command.silence);
  if (!view.record(key)) return Error{Errc::not_found, "silence not found"};
  return model::Event(model::RecordsChanged{.only_if = {}, .records = {}, .removed = {key}});
}

}  // namespace core::server
