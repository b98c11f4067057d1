// SPDX-License-Identifier: MPL-2.0
// What the events of the feature `images` do to the state; see store/state/apply/apply.h.
#pragma once

#include "core/features/images/model/event_images.h"
#include "core/features/images/model/kept_image.h"
#include "store/state/apply/apply.h"

namespace store::state {

// images.cpp
Status apply(model::ImagePushed event, Draft& draft, Applied& applied);
Status apply(const model::ImageNameDeleted& event, Draft& draft, Applied& applied);
Status apply(const model::ImageCopiesChanged& event, Draft& draft, Applied& applied);
Status apply(model::KeptImageChanged event, Draft& draft, Applied& applied);
Status apply(const model::KeptImageSwept& event, Draft& draft, Applied& applied);
Status apply(const model::ImagesSwept& event, Draft& draft, Applied& applied);
// Adds the job to the records of the pushed images that it uses.
void note_image_user(const model::Job& job, Draft& draft);

}  // namespace store::state
