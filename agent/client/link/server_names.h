// SPDX-License-Identifier: MPL-2.0
// Server addresses of a client, given as addresses or names. Names are resolved off the loop and all their
// addresses are used. They are resolved again from time to time, because they may change; old addresses are
// kept until a lookup succeeds.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/log.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/timer.h"

namespace agent::client {

class ServerNames {
 public:
  ServerNames(net::uv::Loop& loop, core::Logger logger);

  // Replaces all entries. Errc::invalid if one is neither "host" nor "host:port"; then nothing changes.
  core::Status set(const std::vector<std::string>& texts);
  // Like set(), but takes effect only when every name has an address. If a name cannot be resolved, `done`
  // gets Errc::invalid with the name, and nothing changes. If called again meanwhile, the later call replaces
  // the earlier one.
  void change(const std::vector<std::string>& texts, net::uv::Done<core::Unit> done);
  // In the order of the names. Names that are not resolved yet have no address.
  std::vector<net::uv::Address> addresses() const;
  // No address is known yet, but the first lookups are still running.
  bool looking() const;
  // Sets a function that is called when the first lookups have ended.
  void on_known(std::function<void()> fn) { on_known_ = std::move(fn); }

 private:
  struct Name {
    net::uv::HostPort host;
    std::vector<net::uv::Address> addresses;
    std::optional<net::uv::Resolve> lookup;  // under way
    bool numeric = false;
    bool tried = false;
    bool failed = false;  // the failure was logged
  };
  struct Change {
    std::vector<Name> names;
    std::size_t looking = 0;
    std::optional<core::Error> first_error;
    net::uv::Done<core::Unit> done;
  };
  static core::Result<std::vector<Name>> read(const std::vector<std::string>& texts);
  void use(std::vector<Name> names);
  void found(std::size_t at, core::Result<std::vector<net::uv::Address>> result);
  void look_up();
  void answered(std::size_t at, core::Result<std::vector<net::uv::Address>> result);

  net::uv::Loop& loop_;
  core::Logger log_;
  std::function<void()> on_known_;
  core::Backoff retry_{std::chrono::seconds(1), std::chrono::seconds(30)};
  std::vector<Name> names_;
  std::optional<Change> change_;
  net::uv::Timer again_;
};

}  // namespace agent::client
