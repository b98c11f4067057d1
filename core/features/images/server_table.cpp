// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to a server.
#include "core/features/images/model/node_api.h"
#include "core/features/images/model/pinning.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/kept_upkeep.h"
#include "core/features/images/server/upkeep.h"
#include "core/model/job/large_attachment.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kImagesCommands[] = {command_row<PushImage>(), command_row<DeleteImage>(),
                                          command_row<ReportImage>(), command_row<ReportImageExport>(),
                                          command_row<SetImageBudget>()};
constexpr RpcRequest kImageRequests[] = {
    request_row<model::ListNodeImages>(), request_row<model::LocateImage>(),
    request_row<model::FetchRegistryLogin>(), request_row<model::FindKeptImage>()};
constexpr Duty kImageDuties[] = {FeatureDuty<ImageUpkeep>::duty(), FeatureDuty<KeptImageUpkeep>::duty()};

// A plan brings no contents, so it works before the push.
Status check_large_attachments(const model::JobRegistered& event, const model::StateView& view) {
  for (const auto& [revision, sealed] : event.attachments)
    if (const auto digest = model::image_of_revision(revision);
        !digest.empty() && !view.record(model::image_key({event.job.ns, digest})))
      return Error{Errc::rejected, "namespace " + quoted(event.job.ns) +
                                       " lacks the files of a large attachment; run the command again"};
  return Unit{};
}

Status pin_pushed_images(model::Job& job, bool as_written, const model::StateView& view, Answer& answer) {
  if (as_written)
    for (auto& warning : model::pin_images(job, view)) answer.warnings.push_back(std::move(warning));
  return ok_status();
}

// A node learns with its allocations that its images have changed.
void add_image_watch(const model::Change& change, const Topics& watched, std::vector<WatchKey>& out) {
  const auto* record = model::record_in(change);
  if (record == nullptr || !is_watched(watched, Topic::assignment) ||
      record->kind != model::RecordKind::cluster)
    return;
  for (const auto prefix : {model::kNodeImagesRecords, model::NodeExports::kPlace.prefix})
    if (record->name.starts_with(prefix))
      out.push_back({Topic::assignment, record->name.substr(prefix.size())});
}

}  // namespace

extern const FeatureTable kImagesTable{.commands = kImagesCommands,
                                       .requests = kImageRequests,
                                       .duties = kImageDuties,
                                       .check_job = check_large_attachments,
                                       .complete_job = pin_pushed_images,
                                       .stamp_images = model::node_images_stamp,
                                       .add_watch_keys = add_image_watch};

}  // namespace core::server
