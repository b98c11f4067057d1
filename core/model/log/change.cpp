// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/change.h"

template class core::OneOf<core::model::FactKinds>;
