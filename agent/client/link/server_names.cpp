// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/server_names.h"

#include <algorithm>
#include <utility>

#include "agent/config/ports.h"

namespace agent::client {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kRefresh = 60s;
// Retry delay for a name that cannot be resolved; grows from min to max.

}  // namespace

ServerNames::ServerNames(net::uv::Loop& loop, core::Logger logger)
    : loop_(loop), log_(std::move(logger)), again_(loop, [this] { look_up(); }) {}

core::Result<std::vector<ServerNames::Name>> ServerNames::read(const std::vector<std::string>& texts) {
  std::vector<Name> names;
  for (const auto& text : texts) {
    Name name;
    TRY(name.host, net::uv::parse_host_port(text, config::kRpcPort));
    if (name.host.port == 0)
      return core::Error{core::Errc::invalid,
                         "\"" + text + "\" is not a server's address: port 0 is not valid"};
    name.numeric = name.tried = net::uv::is_ip(name.host.host);
    if (name.numeric) name.addresses = {{name.host.host, name.host.port}};
    names.push_back(std::move(name));
  }
  return names;
}

void ServerNames::use(std::vector<Name> names) {
  const bool was_looking = looking();
  names_ = std::move(names);
  retry_.reset();
  again_.disarm();
  look_up();
  if (was_looking && !looking() && on_known_) on_known_();
}

core::Status ServerNames::set(const std::vector<std::string>& texts) {
  TRY(auto names, read(texts));
  use(std::move(names));
  return core::ok_status();
}

void ServerNames::change(const std::vector<std::string>& texts, net::uv::Done<core::Unit> done) {
  const auto answer = [this](net::uv::Done<core::Unit> to, core::Status status) {
    loop_.defer([to = std::move(to), status = std::move(status)]() mutable { to(status); });
  };
  auto names = read(texts);
  if (!names.ok()) return answer(std::move(done), std::move(names).error());
  if (change_)
    answer(std::move(std::exchange(change_, std::nullopt)->done),
           core::Error{core::Errc::conflict,
                       "the list of servers was replaced by a newer one during the lookup"});
  if (names->empty()) {
    use({});
    return answer(std::move(done), core::ok_status());
  }
  auto& change = change_.emplace(Change{});
  change.names = std::move(*names);
  change.looking = change.names.size();
  change.done = std::move(done);
  for (std::size_t at = 0; at < change.names.size(); ++at)
    change.names[at].lookup.emplace(loop_, change.names[at].host,
                                    [this, at](auto result) { found(at, std::move(result)); });
}

void ServerNames::found(std::size_t at, core::Result<std::vector<net::uv::Address>> result) {
  auto& name = change_->names[at];
  name.tried = true;
  if (result.ok())
    name.addresses = std::move(*result);
  else if (!change_->first_error)
    change_->first_error =
        core::Error{core::Errc::invalid,
                    "cannot resolve the server name \"" + name.host.host + "\": " + result.error().detail};
  if (--change_->looking > 0) return;
  auto change = std::move(*std::exchange(change_, std::nullopt));
  for (auto& known : change.names) known.lookup.reset();
  if (!change.first_error) use(std::move(change.names));
  change.done(change.first_error ? core::Status(*change.first_error) : core::ok_status());
}

std::vector<net::uv::Address> ServerNames::addresses() const {
  std::vector<net::uv::Address> out;
  for (const auto& name : names_)
    for (const auto& address : name.addresses)
      if (std::find(out.begin(), out.end(), address) == out.end()) out.push_back(address);
  return out;
}

bool ServerNames::looking() const {
  return addresses().empty() &&
         std::any_of(names_.begin(), names_.end(), [](const Name& name) { return !name.tried; });
}

void ServerNames::look_up() {
  for (std::size_t at = 0; at < names_.size(); ++at) {
    auto& name = names_[at];
    if (name.numeric || name.lookup) continue;
    name.lookup.emplace(loop_, name.host, [this, at](auto result) { answered(at, std::move(result)); });
  }
}

void ServerNames::answered(std::size_t at, core::Result<std::vector<net::uv::Address>> result) {
  auto& name = names_[at];
  name.lookup.reset();
  const bool was_looking = looking();
  name.tried = true;
  if (result.ok()) {
    name.addresses = std::move(*result);
    name.failed = false;
  } else if (!std::exchange(name.failed, true)) {
    LOG(log_, warn, "cannot look up server", {"name", name.host.host}, {"error", result.error()});
  }
  const bool busy =
      std::any_of(names_.begin(), names_.end(), [](const Name& other) { return other.lookup.has_value(); });
  if (!busy) {
    const bool failed =
        std::any_of(names_.begin(), names_.end(), [](const Name& other) { return other.failed; });
    again_.arm(loop_.now() + (failed ? retry_.next() : kRefresh));
    if (!failed) retry_.reset();
  }
  if (was_looking && !looking() && on_known_) on_known_();
}

}  // namespace agent::client
