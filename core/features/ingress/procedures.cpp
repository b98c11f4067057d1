// SPDX-License-Identifier: MPL-2.0
// Orders of certificates as procedures.
#include "core/features/ingress/records.h"
#include "core/procedures/feature_table.h"

namespace core::procedures {
namespace {

constexpr Stage kOrderStages[] = {{"placing", "Placing the job of lego", "ordering failed", 1h, kCancelable},
                                  {"ordering", "Asking the CA", "done failed", 1h, kCancelable},
                                  kDone,
                                  kFailed};

Procedure of_order(const ingress::Certificate& certificate) {
  const auto& order = *certificate.order;
  return {.id = order.job.text,
          .kind = Kind::certificate,
          .subject = certificate.name,
          .title = "order of a certificate for " + certificate.name,
          .stage = order.released ? "ordering" : "placing",
          .since = order.began};
}

std::vector<Procedure> orders_in(const model::Record& record) {
  const auto* certificate = model::contents_of<ingress::Certificate>(record);
  return certificate != nullptr && certificate->order ? std::vector{of_order(*certificate)}
                                                      : std::vector<Procedure>();
}

void explain_end_of_order(const model::Record& record, Procedure& order) {
  const auto* certificate = model::contents_of<ingress::Certificate>(record);
  if (certificate == nullptr) return;
  if (certificate->failures > 0) {
    order.error = certificate->failure;
  } else if (certificate->issued) {
    order.stage = "done";
    order.error.clear();
  }
}

constexpr KindRow kIngressKinds[] = {{Kind::certificate, kOrderStages}};
constexpr Source kIngressSources[] = {
    {{.prefix = ingress::kOrderedRecords}, orders_in, nullptr, explain_end_of_order}};

}  // namespace

extern const FeatureTable kIngressTable{kIngressKinds, kIngressSources};

}  // namespace core::procedures
