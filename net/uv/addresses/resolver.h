// SPDX-License-Identifier: MPL-2.0
// Resolves names to addresses with the system's resolver, without blocking the loop.
#pragma once

#include <memory>
#include <vector>

#include "net/uv/address.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace net::uv {

// One lookup. `done` gets at least one address, in the system's order of preference, or an error; destroying
// the lookup cancels it. A numeric address is returned without a lookup.
class Resolve {
 public:
  struct State;

  Resolve(Loop& loop, const HostPort& name, Done<std::vector<Address>> done);
  Resolve(Resolve&&) noexcept;
  Resolve& operator=(Resolve&&) noexcept;
  ~Resolve();

 private:
  std::unique_ptr<State> state_;
};

// The synchronous version, for use before a loop runs. Blocks for as long as the system's resolver takes.
core::Result<std::vector<Address>> resolve_now(const HostPort& name);

}  // namespace net::uv
