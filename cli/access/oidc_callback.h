// SPDX-License-Identifier: MPL-2.0
// Waits for the browser to come back from a provider (OIDC) to a small web server on this machine.
#pragma once

#include <functional>
#include <string>

#include "core/base/result.h"
#include "core/base/time.h"

namespace cli {

struct OidcCallback {
  std::string code, state, issuer;
};

class OidcListener {
 public:
  // "localhost:4649". Errc::invalid unless it is an address of this machine only.
  static core::Result<OidcListener> at(const std::string& address);
  // Where the provider has to send the browser.
  const std::string& redirect_uri() const { return redirect_uri_; }

  // Listens, calls `ready`, and waits for the browser. `state` comes back with it; requests with another one
  // are answered and ignored. Errc::denied: the provider refused; timeout; in_use: another program listens
  // there.
  core::Result<OidcCallback> wait(const std::string& state, core::Duration timeout,
                                  const std::function<void()>& ready) const;

 private:
  std::string ip_, redirect_uri_;
  std::uint16_t port_ = 0;
};

}  // namespace cli
