// SPDX-License-Identifier: MPL-2.0
// The part of Secrets for the variables that servers keep for themselves.
#include "agent/server/secrets.h"
#include "core/base/text/base64.h"

namespace agent::server {
namespace {

std::string internal_context(const core::model::VariableKey& key) {
  return "variable\n" + key.ns + "\n" + key.path;
}

}  // namespace

void Secrets::when_ready(net::uv::Done<core::Unit> done) {
  barrier_.pass(lifetime_.guard([this, done = std::move(done)](const core::Status& current) mutable {
    if (!current.ok()) return done(current);
    with_active([done = std::move(done)](const core::Result<Active>& key) mutable {
      done(key.ok() ? core::ok_status() : key.error());
    });
  }));
}

core::Result<core::model::SealedItems> Secrets::seal(const core::model::VariableKey& key,
                                                     core::ByteView plain) {
  TRY(const auto now, active());
  return core::model::SealedItems{now.meta->id, core::to_base64(net::secure::seal(
                                                    now.key.for_variables(), internal_context(key), plain))};
}

core::Result<core::Bytes> Secrets::open(const core::model::Variable& variable) {
  TRY(const auto root, opened(variable.sealed.key_id));
  auto plain = net::secure::open(root.for_variables(), internal_context(variable.key),
                                 core::from_base64(variable.sealed.bytes).value_or(""));
  if (!plain.ok()) return core::Error{core::Errc::corrupt, "the stored content cannot be decrypted"};
  return plain;
}

void Secrets::store(const core::model::VariableKey& key, core::ByteView plain,
                    std::optional<core::Index> check_index, net::uv::Done<core::Unit> done) {
  auto sealed = seal(key, plain);
  if (!sealed.ok()) return done(sealed.error());
  forwarder_.submit(
      core::server::SetVariable{
          .variable = key, .items = {}, .sealed = std::move(*sealed), .check_index = check_index},
      [done = std::move(done)](const core::Result<core::server::Answer>& answer) mutable {
        done(answer.ok() ? core::ok_status() : core::Status(answer.error()));
      });
}

core::model::AttachmentKeys Secrets::attachment_keys() {
  return {
      .open = [this](const core::model::Variable& variable) { return open(variable); },
      .seal = [this](const core::model::VariableKey& key, core::ByteView plain) { return seal(key, plain); },
      .draw_revision = net::secure::random_uuid};
}

}  // namespace agent::server
