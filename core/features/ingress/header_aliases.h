// SPDX-License-Identifier: MPL-2.0
// CGI, PHP and WSGI turn all punctuation in the name of a header into "_", so they read a visitor's
// Remote_User or Remote.User as the Remote-User that a middleware sets. Traefik passes such aliases on unless
// it is told otherwise.
#pragma once

#include <string_view>

#include "core/features/ingress/options.h"

namespace core::ingress {

// Whether the image's tag names a Traefik that has the option aliasHeadersStrategy of entry points. An
// earlier one does not start with it.
bool has_alias_strategy(std::string_view image);

// Makes a forwardauth middleware remove the aliases of the headers that it takes from the login service. This
// works with every Traefik 3. Other middlewares stay as they are.
void remove_login_aliases(Options& middleware);

}  // namespace core::ingress
