// SPDX-License-Identifier: MPL-2.0
// Signals by their names in job files and images.
#pragma once

#include "core/model/job/signals.h"

namespace agent::client {

using core::model::signal_names;
using core::model::signal_number;

}  // namespace agent::client
