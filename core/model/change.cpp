// SPDX-License-Identifier: MPL-2.0
#include "core/model/change.h"

template class core::OneOf<core::model::FactKinds>;
