// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to the store.
#include "store/feature.h"
#include "store/features/images/apply.h"

namespace store::state {
namespace {

constexpr ApplyRow kImagesEvents[] = {
    apply_row<model::ImagePushed>(),        apply_row<model::ImageNameDeleted>(),
    apply_row<model::ImageCopiesChanged>(), apply_row<model::ImagesSwept>(),
    apply_row<model::KeptImageChanged>(),   apply_row<model::KeptImageSwept>()};

}  // namespace

extern const Feature kImagesFeature{
    .name = "images", .events = kImagesEvents, .on_job_version = note_image_user};

}  // namespace store::state
