// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/messages.h"

#include "core/base/binary.h"

namespace agent::client::transfer {

core::Bytes encode(const Message& message) {
  core::Writer w;
  w.u8(static_cast<std::uint8_t>(message.step));
  w.string(message.secret);
  w.raw(message.data);
  return w.take();
}

core::Result<Message> decode_message(core::ByteView bytes) {
  core::Reader r(bytes);
  const auto step = r.u8();
  const auto secret = r.string(64);
  if (!step.ok() || !secret.ok() || *step > static_cast<std::uint8_t>(Step::finish))
    return core::invalid("the body is no message of a transfer");
  return Message{static_cast<Step>(*step), *secret, bytes.substr(r.offset())};
}

core::Result<std::vector<core::ByteView>> decode_list(core::ByteView bytes) {
  std::vector<core::ByteView> out;
  for (core::Reader r(bytes); r.remaining() > 0;) {
    TRY(out.emplace_back(), r.string(bytes.size()));
  }
  return out;
}

void add_to_list(core::Bytes& list, core::ByteView item) {
  core::Writer w;
  w.u32(static_cast<std::uint32_t>(item.size()));
  list.append(w.bytes()).append(item);
}

core::Result<core::Bytes> stamp_of_tree(const copy::Tree& tree) {
  TRY(auto listing, copy::list_tree(tree));
  core::Digest stamp;
  for (auto& entry : listing.entries) {
    entry.accessed = {};
    stamp = core::chain(stamp, {copy::encode(entry)});
  }
  return core::Bytes(stamp.view());
}

}  // namespace agent::client::transfer
