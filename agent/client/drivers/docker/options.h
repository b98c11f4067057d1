// SPDX-License-Identifier: MPL-2.0
// The names of core/container that the drivers of containers use throughout.
#pragma once

#include "core/container/options.h"

namespace agent::client::docker {

using core::container::Login;
using core::container::Options;
using core::container::TextMap;
using core::container::Texts;

}  // namespace agent::client::docker
