// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/receiver_commands.h"

#include "core/base/limits/alerts.h"
#include "core/server/cluster/backups.h"

namespace core::server {

Result<Prepared> prepare(StoreReceiver&& command, Setting& s) {
  const auto& name = command.receiver.name;
  if (name.empty() || name.size() > limits::kReceiverNameBytesMax)
    return invalid("the name of a receiver must have 1 to " + std::to_string(limits::kReceiverNameBytesMax) +
                   " characters");
  if (command.destination.key_id.empty())
    return invalid("the addresses of a receiver must be encrypted before they are stored");
  const auto key = health::Receiver::kPlace.key(name);
  const auto stored = s.view.record(key);
  if (stored && !command.replace)
    return Error{Errc::conflict,
                 "the receiver " + quoted(name) + " exists: replace it, or choose another name"};
  std::size_t count = 0;
  s.view.each_record_in(health::Receiver::kPlace, [&](const model::RecordPtr&) { ++count; });
  if (!stored && count >= limits::kReceiversMax)
    return invalid("the cluster stores at most " + std::to_string(limits::kReceiversMax) + " receivers");
  command.receiver.stored = {s.now};
  model::RecordsChanged records{.only_if = {{key, stored ? stored->modify_index : Index{}}},
                                .records = {cluster_record(key, to_json(command.receiver))},
                                .removed = {}};
  return Prepared(
      Write{model::ReceiverChanged{name, std::move(records), std::move(command.destination)}, Answer{}});
}

// The ledger goes too, so that a later receiver of this name gets no messages that were meant for this one.
Result<Prepared> prepare(RemoveReceiver&& command, Setting& s) {
  const auto key = health::Receiver::kPlace.key(command.name);
  if (!s.view.record(key))
    return Error{Errc::not_found, "the cluster stores no receiver " + quoted(command.name)};
  model::RecordsChanged records{
      .only_if = {}, .records = {}, .removed = {key, health::Ledger::kPlace.key(command.name)}};
  return Prepared(
      Write{model::ReceiverChanged{std::move(command.name), std::move(records), std::nullopt}, Answer{}});
}

}  // namespace core::server
