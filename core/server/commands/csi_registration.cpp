// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/csi_registration.h"

#include <utility>

#include "core/base/calls.h"

namespace core::server {

CsiRegistration::Output CsiRegistration::step(const Input& response) {
  return std::visit(
      Overloaded{
          [&](const Reading&) -> Output {
            before_ = std::get<CsiVolumeBefore>(*response);
            secrets_replaced_ = false;
            return needs_secrets_first() ? store_secrets(false) : after_secrets(false);
          },
          [&](const StoringSecrets& state) { return after_secrets(state.accepted); },
          [&](const Submitting&) {
            if (!response.ok()) return undo(response.error(), false);
            index_ = std::get<Index>(*response);
            return store_secrets(true);
          },
          [&](const Awaiting&) -> Output {
            if (!response.ok()) return Finished{response.error(), index_};
            return on_settled(std::get<Settled>(*response));
          },
          [&](const RestoringSecrets& state) { return restore_volume(state.cause, state.accepted); },
          [&](const RestoringVolume& state) -> Output {
            state_ = Settling{state.cause};
            return AwaitController{};
          },
          [&](const Settling& state) -> Output {
            return Finished{state.cause, index_};
          },
      },
      decltype(state_)(state_));
}

bool CsiRegistration::needs_secrets_first() const {
  const auto& stored = before_.stored;
  if (!stored) return true;
  return before_.has_controller &&
         (create_ ? stored->state == model::CsiVolumeState::failed : stored->claims.empty());
}

CsiRegistration::Output CsiRegistration::store_secrets(bool accepted) {
  auto secrets = std::exchange(volumes_.at(done_.size()).secrets, {});
  if (secrets.empty()) return after_secrets(accepted);
  secrets_replaced_ = true;
  state_ = StoringSecrets{accepted};
  return StoreSecrets{std::move(secrets)};
}

CsiRegistration::Output CsiRegistration::after_secrets(bool accepted) {
  if (accepted) {
    state_ = Awaiting{};
    return AwaitController{};
  }
  state_ = Submitting{};
  ChangeCsiVolume command;
  command.operation = create_ ? CsiOperation::create : CsiOperation::enroll;
  command.volume = current();
  return command;
}

CsiRegistration::Output CsiRegistration::on_settled(const Settled& settled) {
  const auto name = "volume " + current().id;
  if (!settled.json) return Finished{Error{Errc::rejected, name + " was deregistered meanwhile"}, index_};
  if (settled.failure) return undo({Errc::rejected, name + ": " + *settled.failure}, true);
  done_.push_back(*settled.json);
  if (done_.size() == volumes_.size()) return Finished{done_, index_};
  state_ = Reading{};
  return ReadVolume{};
}

CsiRegistration::Output CsiRegistration::undo(Error cause, bool accepted) {
  if (!secrets_replaced_) return restore_volume(std::move(cause), accepted);
  state_ = RestoringSecrets{std::move(cause), accepted};
  return RestoreSecrets{before_.secrets};
}

CsiRegistration::Output CsiRegistration::restore_volume(Error cause, bool accepted) {
  const auto& stored = before_.stored;
  if (!accepted || (stored && stored->state == model::CsiVolumeState::failed))
    return Finished{std::move(cause), index_};
  state_ = RestoringVolume{std::move(cause)};
  ChangeCsiVolume command;
  command.operation = stored ? CsiOperation::enroll : CsiOperation::deregister;
  command.volume = stored.value_or(current());
  return command;
}

}  // namespace core::server
