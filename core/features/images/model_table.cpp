// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to the log and the state.
#include "core/features/images/model/event_images.h"
#include "core/features/images/model/kept_image.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr EventRow kImageEvents[] = {event_row<ImagePushed>(),        event_row<ImageNameDeleted>(),
                                     event_row<ImageCopiesChanged>(), event_row<ImagesSwept>(),
                                     event_row<KeptImageChanged>(),   event_row<KeptImageSwept>()};
constexpr RecordRow kImageRecordRows[] = {
    record_row<PushedImage>(), record_row<ImageTag>(),
    record_row<NodeImages>(),  record_row<KeptImage>(),
    record_row<NodeExports>(), single_record_row<ImageBudget>(ImageBudget::kPlace.prefix)};

}  // namespace

extern const FeatureTable kImagesTable{kImageEvents, kImageRecordRows};

}  // namespace core::model
