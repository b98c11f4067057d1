// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/command_wire.h"

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/server/rpc/methods.h"

template class core::OneOf<core::server::CommandKinds>;

namespace core::server {

WireCommand to_wire(const Command& command) {
  return command.visit([]<class T>(const T& c) { return WireCommand{T::kMethod, to_compact_json(c)}; });
}

Result<Command> command_from_wire(std::uint16_t method, ByteView body) {
  auto command = Command::first_where([&]<class T>(std::type_identity<T>) { return T::kMethod == method; });
  if (!command) return Error{Errc::unsupported, "unknown method " + std::to_string(method)};
  TRY(const auto document, json::parse(body, {.bytes = limits::kFrameBytesMax}));
  TRY(command->visit([&](auto& c) { return decode(document.root(), c); }));
  return std::move(*command);
}

}  // namespace core::server
