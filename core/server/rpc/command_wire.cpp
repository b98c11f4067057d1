// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/command_wire.h"

#include "core/base/calls.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/server/rpc/methods.h"

template class core::OneOf<core::server::CommandKinds>;

namespace core::server {

WireCommand to_wire(const Command& command) {
  return command.visit(Overloaded{[](const FeatureCommand& c) {
                                    return WireCommand{c.row().method, c.row().codec.encode(c.value())};
                                  },
                                  []<class T>(const T& c) {
                                    return WireCommand{T::kMethod, to_compact_json(c)};
                                  }});
}

Result<Command> command_from_wire(std::uint16_t method, ByteView body) {
  auto command = Command::first_where([&]<class T>(std::type_identity<T>) { return T::kMethod == method; });
  const auto* row = command ? nullptr : CommandRow::find(method);
  if (!command && row == nullptr) return Error{Errc::unsupported, "unknown method " + std::to_string(method)};
  TRY(const auto document, json::parse(body, {.bytes = limits::kFrameBytesMax}));
  if (row != nullptr) command = FeatureCommand(*row, {});
  const auto of_feature = [&](FeatureCommand& c) -> Status {
    TRY(c.value(), row->codec.decode(document.root()));
    return ok_status();
  };
  TRY(command->visit(Overloaded{of_feature, [&](auto& c) { return decode(document.root(), c); }}));
  return std::move(*command);
}

}  // namespace core::server
